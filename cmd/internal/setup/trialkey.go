package setup

import (
	"cmp"
	"slices"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/schema/bilingual"
)

// testKey looks for a sign that the key joins different things, or tears one apart. partsNamed says that a person
// has named all its parts.
func (x *trial) testKey(partsNamed bool) {
	if x.key = x.keyPlaces(); x.key == nil {
		return
	}
	remedies, proof := x.askIndexes()
	if proof == nil && remedies == nil && x.versionsCount() {
		proof = bilingual.New("the versions count each key's events without a repeat",
			"as versões contam os eventos de cada chave sem repetição")
	}
	if reason := x.needlessPrefix(); reason != nil && proof == nil && !partsNamed {
		x.doubt(OfKey, reason, nil)
		return
	}
	if proof == nil {
		remedies = append(remedies, x.askRows()...)
	}
	if remedies != nil {
		x.doubt(OfKey, bilingual.Errorf(
			"%s may be the wrong key, or only a part of it; things under one key share their state, and an erasure takes them all",
			"%s pode ser a chave errada, ou só parte dela; coisas sob uma chave dividem o estado, e um apagamento leva todas",
			joined(x.key)), withoutRepeats(remedies))
		return
	}
	if reason := x.kindsInTypes(); proof == nil && reason != nil {
		x.doubt(OfKey, reason, nil)
		return
	}
	if proof == nil && x.byKey.hasOpener() {
		proof = x.byKey.openedEvidence()
	}
	x.Evidence = append(x.Evidence, bilingual.Errorf("keys: %d in %d events; %w", "chaves: %d em %d eventos; %w",
		len(x.byKey.groups), len(x.rows), cmp.Or[error](proof, bilingual.New(
			"no other column divides them into histories", "nenhuma outra coluna as divide em históricos"))))
}

// lastWord splits a type into what it is about, and what happened to that.
var lastWord = lazy.Regexp(`^(.+?)[._: -]?(\p{Lu}\p{Ll}+|\p{Lu}+|\p{Ll}+)$`)

// kindsInTypes notices things of several kinds under one number, where only the types name the kind: a key begins with
// order.created, and has invoice.created later.
func (x *trial) kindsInTypes() error {
	if x.ownID().numbers() == nil || len(x.key) > 1 {
		return nil
	}
	parts := map[string][]string{}
	for _, t := range x.Types {
		parts[t.Name] = lastWord().FindStringSubmatch(t.Name)
	}
	keys, first, second := 0, "", ""
	for _, g := range x.byKey.groups {
		began := parts[x.rows[g[0]].kind]
		again := slices.IndexFunc(g, func(i int) bool {
			other := parts[x.rows[i].kind]
			return began != nil && other != nil && other[2] == began[2] && !strings.HasPrefix(other[1], began[1])
		})
		if again >= 0 {
			keys, first, second = keys+1, began[0], x.rows[g[again]].kind
		}
	}
	if !x.byKey.usual(keys) {
		return nil
	}
	return bilingual.Errorf(
		"%d of %d keys begin twice, as with %s and %s. If those are different things with one %s, they would share their "+
			"state: put the kind before the id, in a view or in the program of a --mapping",
		"%d de %d chaves começam duas vezes, como com %s e %s. Se são coisas diferentes com um só %s, elas dividiriam o "+
			"estado: ponha o tipo da coisa antes do id, em uma view ou no programa de um --mapping",
		keys, len(x.byKey.groups), first, second, x.ownID().path)
}

// needlessPrefix notices a prefix that was taken for its name, and cuts histories into parts without a beginning.
func (x *trial) needlessPrefix() error {
	if len(x.key) == 1 || x.Columns == nil {
		return nil
	}
	bare, counters := group(x.rows, x.every, false, x.ownID()), x.counters()
	cuts := bare.wholeBy(counters) != nil && x.byKey.wholeBy(counters) == nil
	if !cuts {
		return nil
	}
	return bilingual.Errorf(
		"%s alone gives whole histories, and %s before it cuts them; if so, write "+
			"pedido_id = { from = '%[1]s' } in the "+
			"mapping before the first pull",
		"%s sozinho dá históricos inteiros, e %s antes dele os corta; se for assim, "+
			"escreva pedido_id = { from = '%[1]s' } "+
			"no mapeamento antes da primeira leitura",
		x.ownID().path, x.key[0].path)
}

func withoutRepeats(all []Remedy) (first []Remedy) {
	for _, r := range all {
		if !slices.ContainsFunc(first, func(other Remedy) bool { return other.Value == r.Value }) {
			first = append(first, r)
		}
	}
	return first
}

// keyPlaces returns what the keys are made of. A known format does not tell, so the values show it: one column ends
// each key, and another may begin it.
func (x *trial) keyPlaces() (key []*place) {
	g := x.Column("pedido_id")
	for _, path := range g.Paths() {
		if p := x.place(path); p != nil {
			key = append(key, p)
		}
	}
	if x.Columns == nil {
		key = x.longest(func(key, v string) bool { return strings.HasSuffix(key, v) || strings.HasSuffix(v, key) })
	}
	if len(key) != 1 || x.rows[0].key == key[0].values[0] {
		return key
	}
	return append(x.longest(func(whole, v string) bool {
		return strings.HasPrefix(strings.ToLower(whole), strings.ToLower(v)+"-")
	}), key...)
}

// longest returns the place, if there is any, with the longest values that stand in some relation to nearly all keys.
func (x *trial) longest(related func(key, v string) bool) (best []*place) {
	most := 0
	for _, p := range x.places {
		events, length := 0, 0
		for i, v := range p.values {
			if v != "" && related(x.rows[i].key, v) {
				events, length = events+1, length+len(v)
			}
		}
		if nearlyAll(events, len(x.rows)) && length > most {
			best, most = []*place{p}, length
		}
	}
	return best
}

// ownID returns the last part of the key.
func (x *trial) ownID() *place { return x.key[len(x.key)-1] }

// mayCollide reports whether two things can get one id by chance, which they cannot with random ones.
func (x *trial) mayCollide() bool { return !x.ownID().all(randomID().MatchString) }

var randomID = lazy.Regexp(`[0-9a-fA-F]{8}(-?[0-9a-fA-F]{4}){3}-?[0-9a-fA-F]{12}$|(^|[-_:])[0-9A-Za-z]{24,}$`)

// versionsCount reports whether the events' own versions show that each key is one history.
func (x *trial) versionsCount() bool {
	versions := make([]int64, len(x.rows))
	for i, e := range x.rows {
		versions[i] = e.version
	}
	numbersRows := nearlyAll(len(slices.Compact(slices.Sorted(slices.Values(versions)))), len(versions))
	return !numbersRows && x.byKey.countedBy(versions)
}

// keyOf returns the remedy that takes some places as the key.
func (x *trial) keyOf(places []*place, evidence error) Remedy {
	lacking := 0
	for i := range x.rows {
		if slices.ContainsFunc(places, func(p *place) bool { return p.values[i] == "" }) {
			lacking++
		}
	}
	if lacking > 0 {
		evidence = bilingual.Errorf("%w; rows that lack it, and would be rejected: %d",
			"%w; linhas sem ela, que seriam rejeitadas: %d", evidence, lacking)
	}
	return Remedy{"--column", "key=" + joined(places), evidence}
}

// keyWith returns the remedy that adds some places to the key. The part with the fewest values comes first.
func (x *trial) keyWith(more []*place, evidence error) Remedy {
	places := slices.Concat(more, x.key)
	if more[0].distinct() > x.ownID().distinct() && !more[0].all(randomID().MatchString) {
		places = slices.Concat(x.key, more)
	}
	return x.keyOf(places, evidence)
}

// askIndexes reads the unique indexes. One that has a version says what a history is, even before the rows show it.
// One that has the event's id says in what ids are counted.
func (x *trial) askIndexes() (remedies []Remedy, proof error) {
	for _, u := range x.unique {
		index, places := strings.Join(u.Columns, ", "), x.placesIn(u)
		stream, versioned := x.withoutVersion(places)
		extra := slices.DeleteFunc(slices.Clone(stream), x.hasPart)
		streams, both := group(x.rows, x.every, false, stream...), group(x.rows, x.every, true, extra...)
		hasOwnID := slices.Contains(stream, x.ownID())
		splits := len(both.groups) > len(x.byKey.groups)
		sameHistories := !splits && len(streams.groups) == len(x.byKey.groups)
		says := bilingual.Errorf("the unique index on %s says so", "o índice único em %s diz isso", index)
		keyIsStream := len(extra) == 0 && hasOwnID && sameHistories
		keyIsAlias := sameHistories && !hasOwnID
		switch {
		case versioned && (keyIsStream || keyIsAlias):
			return nil, bilingual.Errorf("the unique index on %s makes each one history",
				"o índice único em %s faz de cada uma um só histórico", index)
		case versioned && len(extra) == 0 && len(x.key) > len(stream):
			remedies = append(remedies, x.keyOf(stream, says))
		case len(extra) == 0:
		case versioned && hasOwnID:
			if splits || x.mayCollide() {
				remedies = append(remedies, x.keyWith(extra, says))
			}
		case versioned && !x.byKey.hasOpener():
			remedies = append(remedies, x.keyOf(stream, says))
		case len(places) > len(extra) && x.mayCollide() && group(x.rows, x.every, false, extra...).single():
			remedies = append(remedies, x.keyWith(extra, says))
		}
	}
	return remedies, nil
}

// placesIn returns those columns of an index that could identify something. A partial index says nothing of all events.
func (x *trial) placesIn(u uniqueIndex) (places []*place) {
	for _, column := range u.Columns {
		p := x.place(pathOf(column))
		if p == nil || p.timed() || u.Condition != "" {
			continue
		}
		// Emmett puts every event into one partition, and Watermill orders events by their transaction.
		isUnusedPartition := column == "partition" && p.distinct() == 1 && !x.hasPart(p)
		if !isUnusedPartition && !slices.Contains(u.Transactions, column) {
			places = append(places, p)
		}
	}
	return places
}

// withoutVersion takes the version out of the places of a unique index, and reports whether they had one.
func (x *trial) withoutVersion(places []*place) (stream []*place, found bool) {
	stream, mostSteps := places, -1
	for i, p := range slices.Backward(places) {
		rest, numbers := slices.Delete(slices.Clone(places), i, i+1), p.numbers()
		isVersion := p.path == x.Column("versao").From
		comesFirst := i == 0 && !versionName().MatchString(p.column) // an index begins with the stream
		if numbers == nil || len(rest) == 0 || p.column == x.Cursor || comesFirst {
			continue
		}
		streams := group(x.rows, x.every, false, rest...)
		steps, _ := streams.steps(numbers)
		if isVersion {
			steps = len(x.rows)
		} else if slices.Contains(x.key, p) { // ids from 1 seem to count too
			steps = 0
		}
		onlyFirstVersions := slices.Min(numbers) == slices.Max(numbers) && numbers[0] <= 1
		counts := isVersion || onlyFirstVersions || streams.countedBy(numbers)
		if counts && steps > mostSteps { // so do tenants 1 and 2, but in fewer events
			stream, mostSteps = rest, steps
		}
	}
	return stream, mostSteps >= 0 && !slices.ContainsFunc(stream, x.identifiesEvent)
}

// identifiesEvent reports whether a place has the cursor, or each event's id.
func (x *trial) identifiesEvent(p *place) bool {
	return p.path == pathOf(x.Cursor) || x.equals(p, func(e sampled) string { return e.id })
}

// hasPart reports whether a place has a part of the events already: the key, the id, the type or the cursor.
func (x *trial) hasPart(p *place) bool {
	return slices.Contains(x.key, p) || x.identifiesEvent(p) || x.equals(p, func(e sampled) string { return e.kind })
}

func (x *trial) equals(p *place, part func(sampled) string) bool {
	for i, e := range x.rows {
		if p.values[i] != part(e) {
			return false
		}
	}
	return true
}
