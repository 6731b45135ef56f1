package setup

import (
	"cmp"
	"maps"
	"slices"
	"strconv"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/schema/bilingual"
)

// rival is a place that may belong to the key, with the histories of the events that have a value in it.
//
// Many columns differ within a key and mean no harm, such as the user who acted or the relay's status. So each of a
// rival's tests asks for a pattern that only separate things leave.
type rival struct {
	*trial
	other              *place
	keyed, alone, both histories // by the key, by the other place, and by the two
	later              histories // those of both that are not the first of their key
	splitKeys          int
}

// recurs reports whether the values of a place come several times, as those of a key or a version do.
func (p *place) recurs() bool {
	distinct := p.distinct()
	return distinct > 1 && distinct*4 <= len(p.filled())*3
}

// counters returns some columns that could be versions.
func (x *trial) counters() (counters []*place) {
	const most = 10
	for _, p := range x.places {
		if len(counters) < most && !p.nested && !slices.Contains(x.key, p) && p.numbers() != nil && p.recurs() {
			counters = append(counters, p)
		}
	}
	return counters
}

// mostRivals ends the search among the members of a wide payload.
const mostRivals = 50

// likeliestFirst returns the columns, then the members that are called like ids or describe the event, then the others.
func (x *trial) likeliestFirst() []*place {
	rank := func(p *place) int {
		switch {
		case !p.nested:
			return 0
		case idOfPair().MatchString(p.path) || aboutEvent().MatchString(p.column):
			return 1
		}
		return 2
	}
	return slices.SortedStableFunc(slices.Values(x.places), func(a, b *place) int { return rank(a) - rank(b) })
}

// askRows returns the keys that the rows suggest, the best founded first.
func (x *trial) askRows() (remedies []Remedy) {
	var rivals []rival
	counters := x.counters()
	for _, p := range x.likeliestFirst() {
		events := p.filled()
		if len(events)*2 < len(x.rows) || !p.recurs() || p.timed() || x.hasPart(p) {
			continue
		}
		if p.nested && len(rivals) >= mostRivals {
			break
		}
		r := rival{
			trial: x, other: p, keyed: group(x.rows, events, true), alone: group(x.rows, events, false, p),
			both: group(x.rows, events, true, p),
		}
		r.later, r.splitKeys = r.both.later()
		rivals = append(rivals, r)
	}
	// Of two that divide the keys alike, the one with fewer values does so less by chance.
	slices.SortStableFunc(rivals, func(a, b rival) int { return len(a.alone.groups) - len(b.alone.groups) })
	recounts := func(r rival) *Remedy { return r.recounts(counters) }
	// A member of the payload, such as a total, may tell things apart by chance. So columns come first.
	for _, nested := range []bool{false, true} {
		left := slices.DeleteFunc(slices.Clone(rivals), func(r rival) bool { return r.other.nested != nested })
		for _, test := range []func(rival) *Remedy{recounts, rival.opensBetter, rival.beginsAnew, rival.namesKinds} {
			left, remedies = sift(left, test, remedies)
		}
		if remedies != nil {
			return remedies
		}
	}
	if remedies = x.searchKey(rivals, counters); remedies == nil {
		_, remedies = sift(rivals, rival.dividesEvenly, nil)
	}
	return remedies
}

// searchKey tries combinations of columns, the smallest first, if the key itself gives no whole histories.
func (x *trial) searchKey(rivals []rival, counters []*place) (remedies []Remedy) {
	const mostColumns, mostParts = 10, 3
	if x.byKey.wholeBy(counters) != nil {
		return nil
	}
	columns := slices.Clone(x.key)
	for _, r := range rivals {
		if !r.other.nested && len(columns) < mostColumns {
			columns = append(columns, r.other)
		}
	}
	slices.SortStableFunc(columns, func(a, b *place) int { return a.distinct() - b.distinct() })
	for size := 1; size <= mostParts && remedies == nil; size++ {
		for _, parts := range combinations(columns, size) {
			hasWholeKey := !slices.ContainsFunc(x.key, func(p *place) bool { return !slices.Contains(parts, p) })
			if hasWholeKey {
				continue
			}
			if evidence := group(x.rows, x.every, false, parts...).wholeBy(counters); evidence != nil {
				remedies = append(remedies, x.keyOf(parts, evidence))
			}
		}
	}
	return remedies
}

// combinations returns each choice of some items, in their order.
func combinations[T any](items []T, size int) (all [][]T) {
	if size == 0 {
		return [][]T{nil}
	}
	for i, first := range items {
		for _, rest := range combinations(items[i+1:], size-1) {
			all = append(all, append([]T{first}, rest...))
		}
	}
	return all
}

// sift adds the remedies that a test finds, and returns the rivals for which it finds none.
func sift(rivals []rival, test func(rival) *Remedy, remedies []Remedy) (left []rival, _ []Remedy) {
	for _, r := range rivals {
		if found := test(r); found != nil {
			remedies = append(remedies, *found)
		} else {
			left = append(left, r)
		}
	}
	return left, remedies
}

func (r rival) instead(evidence error) *Remedy { return new(r.keyOf([]*place{r.other}, evidence)) }

func (r rival) beside(evidence error) *Remedy { return new(r.keyWith([]*place{r.other}, evidence)) }

// shared reports whether the values of the place serve several keys, as a tenant's do and a request's do not.
func (r rival) shared() bool { return len(r.both.groups) >= 2*len(r.alone.groups) }

// recounts finds a column that counts like a version, but only with the other place.
func (r rival) recounts(counters []*place) *Remedy {
	for _, counter := range counters {
		numbers := counter.numbers()
		if _, repeated := r.keyed.steps(numbers); counter == r.other || repeated == 0 {
			continue
		}
		evidence := bilingual.Errorf("%s repeats within a key, and counts the events of each of these",
			"%s se repete em uma chave, e conta os eventos de cada uma destas", counter.path)
		if r.alone.long() && r.alone.countedBy(numbers) {
			return r.instead(evidence)
		}
		if r.both.long() && r.both.countedBy(numbers) {
			return r.beside(evidence)
		}
	}
	return nil
}

// opensBetter finds a place whose histories have a beginning, where those of the key have none.
func (r rival) opensBetter() *Remedy {
	if r.keyed.hasOpener() || !r.alone.allOpened() {
		return nil
	}
	return r.instead(r.alone.openedEvidence())
}

// beginsAnew finds a type that begins a key, and comes again only under another value of the place.
func (r rival) beginsAnew() *Remedy {
	// A payload differs from event to event by its nature, so single events prove nothing there.
	inPayload := r.other.nested && !aboutEvent().MatchString(r.other.column)
	likeRequest := !r.shared() && !r.both.allOpened()
	if r.splitKeys == 0 || likeRequest || (inPayload && !r.later.long()) {
		return nil
	}
	begun, likeFirst := r.keyed.beginnings(), 0
	for kind, n := range r.later.beginnings() {
		if r.keyed.usual(begun[kind]) {
			likeFirst += n
		}
	}
	if likeFirst*4 < len(r.later.groups)*3 {
		return nil
	}
	inKey, inBoth := r.keyed.repeating(), r.both.repeating()
	oftenFirst := func(a, b string) int { return cmp.Or(begun[b]-begun[a], cmp.Compare(a, b)) }
	for _, kind := range slices.SortedFunc(maps.Keys(inKey), oftenFirst) {
		if r.keyed.usual(begun[kind]) && inBoth[kind] == 0 {
			return r.beside(bilingual.Errorf("%d of %d keys begin anew with %s under another %s",
				"%d de %d chaves recomeçam com %s sob outro %s", inKey[kind], len(r.keyed.groups), kind, r.other.path))
		}
	}
	return nil
}

var (
	aboutEvent = lazy.Regexp(`(?i)meta|header|context`)
	idOfPair   = lazy.Regexp(`(?i)_?(id|pk|key|uuid)$`)
	kindOfPair = lazy.Regexp(`(?i)_?(type|kind|class|name|tipo)$`)
)

// namesKinds finds a column that says of which kind a thing is. Each kind usually numbers its things from 1.
func (r rival) namesKinds() *Remedy {
	own := r.ownID()
	paired := kindOfPair().MatchString(r.other.path) &&
		kindOfPair().ReplaceAllString(r.other.path, "") == idOfPair().ReplaceAllString(own.path, "")
	if r.other.nested || !r.mayCollide() || (!paired && !r.sortsTypes()) {
		return nil
	}
	if r.splitKeys > 0 {
		return r.beside(bilingual.Errorf("%s tells kinds of things apart, and %d of %d keys have more than one",
			"%s distingue tipos de coisas, e %d de %d chaves têm mais de um", r.other.path, r.splitKeys, len(r.keyed.groups)))
	}
	numbered := own.all(func(v string) bool { _, err := strconv.Atoi(v); return err == nil })
	if !numbered || len(r.key) > 1 {
		return nil
	}
	return r.beside(bilingual.Errorf("%s tells kinds of things apart, whose numbers may meet outside the sample",
		"%s distingue tipos de coisas, cujos números podem coincidir fora da amostra", r.other.path))
}

// sortsTypes reports whether each type has one value in the place, and each value could have histories of its own: it
// has several types, or begins keys. A topic that is named after the type says no more than the type.
func (r rival) sortsTypes() bool {
	valueOf, types, begun := map[string]string{}, map[string]int{}, map[string]int{}
	for _, i := range r.other.filled() {
		kind, v := r.rows[i].kind, r.other.values[i]
		if _, seen := valueOf[kind]; !seen {
			valueOf[kind] = v
			types[v]++
		}
	}
	for kind, n := range r.keyed.beginnings() {
		begun[valueOf[kind]] += n
	}
	for v, n := range types {
		if n == 1 && !r.keyed.usual(begun[v]) {
			return false
		}
	}
	return len(types) < len(valueOf) && r.followsType()
}

// followsType reports whether each type has one value in the place.
func (r rival) followsType() bool {
	valueOf := map[string]string{}
	for _, i := range r.other.filled() {
		kind, v := r.rows[i].kind, r.other.values[i]
		if known, seen := valueOf[kind]; seen && known != v {
			return false
		}
		valueOf[kind] = v
	}
	return true
}

// dividesEvenly finds a column of few values that divides keys into parts of like size. It is the last resort where no
// type marks a beginning, as in an account's deposits and withdrawals.
func (r rival) dividesEvenly() *Remedy {
	if r.other.nested || r.splitKeys == 0 || !r.mayCollide() || r.keyed.hasOpener() {
		return nil
	}
	severalEvents := r.later.size >= 2*len(r.later.groups)
	asLongAsOthers := 3*r.later.size*len(r.both.groups) >= 2*r.both.size*len(r.later.groups)
	if !r.shared() || r.followsType() || !severalEvents || !asLongAsOthers {
		return nil
	}
	return r.beside(bilingual.Errorf("%s divides %d of %d keys, and no type or version shows that the parts belong together",
		"%s divide %d de %d chaves, e nenhum tipo ou versão mostra que as partes são de uma só coisa",
		r.other.path, r.splitKeys, len(r.keyed.groups)))
}
