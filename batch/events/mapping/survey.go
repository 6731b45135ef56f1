package mapping

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/schema/lazy"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/heading"
	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
)

// survey finds the places of the archive's columns in some events.
type survey struct {
	Known
	events   []gjson.Result
	paths    []string
	values   map[string][]gjson.Result // by path
	found    map[string]Guess          // by column
	soleKind string                    // see [Proposal]
	prefix   string                    // path of what goes before the key, or ""
	warning  error                     // see [Proposal]
}

func (s *survey) texts(path string) []string {
	texts := make([]string, len(s.events))
	for i, v := range s.at(path) {
		texts[i] = decode.Written(v)
	}
	return texts
}

func distinct(texts []string) int { return len(slices.Compact(slices.Sorted(slices.Values(texts)))) }

// most reports whether all events but a few are among some: a table may have bad rows.
func (s *survey) most(some int) bool {
	others := len(s.events) - some
	return others*10 <= len(s.events) || others == 1 && some > 1
}

// place gives each column its place: the chosen one, else one with a usual name, else one whose values suit it.
func (s *survey) place() map[string]Guess {
	for column, path := range s.Chosen {
		g := Guess{From: path}
		if text, literal := strings.CutPrefix(path, "'"); literal && column == "tipo" {
			g = Guess{Value: strings.TrimSuffix(text, "'")}
		} else if column == "pedido_id" {
			g = s.chosenKey(path)
		} else if path != "" {
			g.More, _ = s.fits(column, path)
		}
		s.found[column] = g
	}
	if s.Table {
		s.found["posicao"] = Guess{}
		if s.Cursor != "" { // as positions of their own, its numbers would leave no room for another source
			s.found["posicao"] = Guess{More: "order = " + quoted(escaped(s.Cursor))}
		}
	}
	for _, named := range []bool{true, false} {
		for _, column := range []string{"posicao", "id", "payload", ocorridoEm, "tipo", "pedido_id"} {
			s.choose(column, named)
		}
	}
	s.qualifyKey()
	if parts := s.found["pedido_id"].Parts; parts != nil {
		s.warnOfSeparators(parts[:len(parts)-1])
	}
	s.choose("versao", true)
	return s.found
}

func escaped(column string) string { return strings.ReplaceAll(column, ".", `\.`) }

// candidate is a place for a column.
type candidate struct {
	Guess
	rank, depth int
}

// choose gives a column the best of the places that are left, with its rivals.
func (s *survey) choose(column string, named bool) {
	if _, done := s.found[column]; done {
		return
	}
	var all []candidate
	for _, path := range s.paths {
		c := s.candidate(column, path)
		if c.rank == unranked || named != (c.rank < byValues) || s.taken(column, path) {
			continue
		}
		if more, fits := s.fits(column, path); fits && s.likely(column, c) {
			c.More = more
			all = append(all, c)
		}
	}
	if len(all) == 0 {
		return
	}
	better := func(a, b candidate) int {
		if s.Table {
			return cmp.Or(a.depth-b.depth, a.rank-b.rank)
		}
		return cmp.Or(a.rank-b.rank, a.depth-b.depth)
	}
	slices.SortStableFunc(all, better)
	g := all[0].Guess
	for _, other := range all[1:] {
		if (better(all[0], other) == 0 && column != "id" || s.inDoubt(all[0], other)) && !slices.Equal(s.texts(g.From), s.texts(other.From)) {
			g.Rivals = append(g.Rivals, s.sampled(other.Guess))
		}
	}
	s.found[column] = g
}

// inDoubt reports whether a member of the JSON may be meant, although a column ranks before it: the event's own id, or
// a key beside a column that refers to something of which no type of event speaks, such as the user.
func (s *survey) inDoubt(best, other candidate) bool {
	if best.depth >= other.depth || best.rank == 0 {
		return false
	}
	if best.Column != "pedido_id" {
		return best.Column == "id" && other.rank == 0
	}
	name := heading.Stem(best.From)
	thing := strings.TrimPrefix(strings.TrimSuffix(name, "id"), "id")
	return !names()["pedido_id"][1].MatchString(name) && !slices.ContainsFunc(s.texts(s.found["tipo"].From),
		func(kind string) bool { return thing != "" && strings.Contains(heading.Fold(kind), thing) })
}

func (s *survey) candidate(column, path string) candidate {
	key, _, _ := strings.Cut(strings.ReplaceAll(path, `\.`, "_"), ".$") // MongoDB writes {"_id": {"$oid": …}}
	c := candidate{Guess: Guess{Column: column, From: path}, depth: strings.Count(key, ".")}
	c.rank = rank(column, key[strings.LastIndexByte(key, '.')+1:])
	c.ByValues = c.rank >= byValues
	switch {
	case column == "id" && c.rank == unranked && (s.unique(path) || path == s.found["posicao"].From):
		c.rank = len(names()[column])
	case column == "pedido_id" && heading.Stem(path) == "id":
		c.rank++ // more likely the number of the row
	case column == "versao" && c.rank == unranked && s.uniqueInKey(path):
		c.rank = 0
	case column == "id" && s.Table && c.depth > 0 && c.rank != 0, column == "versao" && s.Table && c.depth > 0:
		c.rank = unranked // those of a payload are the entity's
	case c.ByValues && column != ocorridoEm && (c.depth > 0 || !s.Table):
		c.rank = unranked
	case c.ByValues && column == ocorridoEm && s.Table && c.depth == 0 && s.setLater(path):
		c.rank = byValues + 2
	}
	return c
}

// setLater reports whether a column may get its time after its row was written: it may be null, and follows a time that
// may not.
func (s *survey) setLater(path string) bool {
	if slices.Contains(s.Required, path) || !s.timed(path) {
		return false
	}
	return slices.ContainsFunc(s.Required, func(column string) bool {
		if !s.timed(escaped(column)) || distinct(s.texts(escaped(column))) == 1 {
			return false
		}
		for i, first := range s.texts(escaped(column)) {
			if v := s.at(path)[i]; v.Str != "" && v.Str < first { // PostgreSQL writes times so that they sort as texts
				return false
			}
		}
		return true
	})
}

// timed reports whether the first text in a place is a time.
func (s *survey) timed(path string) bool {
	i := slices.IndexFunc(s.at(path), func(v gjson.Result) bool { return v.Str != "" })
	if i < 0 {
		return false
	}
	_, fault := value.ParseInstant([]byte(s.at(path)[i].Str), time.UTC)
	return fault == nil
}

// unique reports whether the database keeps some columns unique, or numbers its rows by them.
func (s *survey) unique(paths ...string) bool {
	slices.Sort(paths)
	return s.Cursor != "" && slices.Equal(paths, []string{escaped(s.Cursor)}) ||
		slices.ContainsFunc(s.Unique, func(set []string) bool {
			return slices.Equal(slices.Sorted(slices.Values(set)), paths)
		})
}

// uniqueInKey reports whether the database keeps a column unique among the events of each key.
func (s *survey) uniqueInKey(path string) bool {
	return s.unique(slices.Concat(s.found["pedido_id"].Paths(), []string{path})...)
}

// taken reports whether a place is another column's. A position or a version may be the id too.
func (s *survey) taken(column, path string) bool {
	for other, g := range s.found {
		if slices.Contains(g.Paths(), path) && (other != "posicao" && other != "versao" || column != "id") {
			return true
		}
	}
	return false
}

var (
	typeName = lazy.Regexp(`^\pL[\pL_.:/\\+-]*([._-]?[vV]?[0-9]{1,2})?$`)
	uuid     = lazy.Regexp(`^[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}$`)
)

// likely reports whether the values of a place are what a column usually has, where its name proves little.
func (s *survey) likely(column string, c candidate) bool {
	texts := s.texts(c.From)
	switch column {
	case "tipo":
		named := count(texts, func(t string) bool {
			return typeName().MatchString(t) && (!c.ByValues || !strings.ContainsAny(t[len(t)-1:], "0123456789"))
		})
		return !s.Table || c.rank == 0 || distinct(texts) <= max(len(texts)/4, 5) && s.most(named)
	case "pedido_id":
		_, isTime := s.fits(ocorridoEm, c.From)
		varies := distinct(texts) > 1 || len(texts) == 1
		return (c.rank == 0 || !s.unique(c.From)) && (!c.ByValues || (!isTime && varies))
	case ocorridoEm:
		_, number := value.WholeNumber([]byte(texts[0]))
		return !c.ByValues || !number
	case "versao":
		if s.uniqueInKey(c.From) {
			return true
		}
		keys := s.keys()
		for i := range keys {
			keys[i] += "\x00" + texts[i]
		}
		// A number that is always the same may be the version of the event's format.
		return distinct(keys) == len(keys) && (!s.Table || !s.unique(c.From) && (distinct(texts) > 1 ||
			strings.HasPrefix(heading.Fold(c.From), "stream") || strings.HasPrefix(heading.Fold(c.From), "agg")))
	}
	return true
}

func count[T any](all []T, is func(T) bool) (n int) {
	for _, one := range all {
		if is(one) {
			n++
		}
	}
	return n
}

// qualifyKey puts the kind or the owner of a key before it, where keys of two of them would otherwise be one.
func (s *survey) qualifyKey() {
	key := s.found["pedido_id"]
	if key.From == "" {
		return
	}
	keys := s.texts(key.From)
	for _, path := range s.paths {
		name, prefixes := heading.Stem(path), s.texts(path)
		if !category.MatchString(name) && !owner.MatchString(name) || s.taken("pedido_id", path) ||
			slices.Contains(prefixes, "") || slices.Contains(prefixes, "null") {
			continue
		}
		s.prefix = path
		numbered := category.MatchString(name) && distinct(prefixes) > 1 && s.most(count(keys, func(k string) bool {
			_, number := value.WholeNumber([]byte(k))
			return number
		}))
		if numbered || distinct(s.keys()) > distinct(keys) && !uuid().MatchString(keys[0]) {
			s.joinKey(path, key, !owner.MatchString(name))
			return
		}
		s.prefix = ""
		if distinct(prefixes) == 1 && name != "partition" && !uuid().MatchString(keys[0]) {
			s.soleKind = path
		}
	}
}

// keys returns the key of each event.
func (s *survey) keys() []string {
	keys, paths := make([]string, len(s.events)), s.found["pedido_id"].Paths()
	if s.prefix != "" {
		paths = append([]string{s.prefix}, paths...)
	}
	for _, path := range paths {
		for i, part := range s.texts(path) {
			keys[i] += partSeparator + part
		}
	}
	return keys
}

// fits reports whether a column can be read from a place, and with which further settings.
func (s *survey) fits(column, path string) (more string, fits bool) {
	good := 0
	for _, v := range s.at(path) {
		setting, ok := settingFor(column, v)
		if ok {
			good++
		}
		if setting != "" && !strings.Contains(more, "day_first") {
			more = setting
		}
	}
	if s.Table && more == utc {
		more = "" // the source names the zone, for its cursor too
	}
	return more, s.most(good) && (column != "id" && column != "posicao" || s.most(distinct(s.texts(path))))
}

const utc = `zone = "UTC"`

// settingFor reports whether a column can have a value, and what the mapping has to say for that.
func settingFor(column string, v gjson.Result) (setting string, ok bool) {
	_, object := jsonIn(v)
	switch text := decode.Written(v); column {
	case "posicao", "versao":
		n, whole := value.WholeNumber([]byte(text))
		if whole && n == 0 {
			setting = "add = 1"
		}
		return setting, whole && n >= 0
	case "payload":
		switch {
		case object:
			return `decode = "json"`, true
		case strings.HasPrefix(v.Str, `\x7b`):
			return `decode = "hex"`, true
		}
		return "", v.IsObject()
	case ocorridoEm:
		return timeOf(v)
	default:
		return "", (v.Type == gjson.String || v.Type == gjson.Number) && text != "" && !object
	}
}

// sampled adds some values to a guess.
func (s *survey) sampled(g Guess) Guess {
	for i := 0; i < len(s.events) && i < 3 && g.From != ""; i++ {
		g.Samples = append(g.Samples, value.Excerpt(s.at(g.From)[i].String()))
	}
	return g
}
