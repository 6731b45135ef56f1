package setup

import (
	"context"
	"maps"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/schema/bilingual"
)

// PartsError says that the state's key has several columns, while a hyphen joins the parts of the events' key. Any later
// value with a hyphen would lead to another row, so the events must be read again with this key.
type PartsError struct {
	Key string // paths, with commas between them
}

func (e PartsError) Error() string { return "--column key=" + e.Key }

// unlessHyphenJoins returns [PartsError] if it holds for one of some ways, and else the other error.
func (t *Table) unlessHyphenJoins(ways []way, other error) error {
	hasSeveralColumns := slices.ContainsFunc(ways, func(w way) bool { return len(w.columns) > 1 })
	isSettled := t.Archive || t.Mapping != "" || t.Column("pedido_id").Parts != nil
	if !hasSeveralColumns || isSettled {
		return other
	}
	x := &trial{Table: t, places: placesOf(t.rows)}
	if parts := x.keyPlaces(); len(parts) > 1 {
		return PartsError{joined(parts)}
	}
	return other
}

// countRows looks up every sampled key that the handler will get. One that the key's columns cannot hold has no row.
func (s *State) countRows(ctx context.Context, q db.Querier, t *Table) error {
	handled, all, prefixed := map[string]bool{}, map[string]bool{}, map[string]bool{}
	for _, kind := range t.Handled {
		handled[kind.Name] = true
	}
	for _, e := range t.rows {
		if handled[e.kind] {
			all[e.key] = true
		}
		if key, has := strings.CutPrefix(e.key, s.KeyPrefix); has {
			prefixed[key] = true
		}
	}
	w, err := s.way.tried(ctx, q, slices.Collect(maps.Keys(prefixed)))
	s.Keys, s.Rows = len(all), w.found
	if manyLackRows := s.Rows*4 < s.Keys*3; manyLackRows && s.Rows > 0 { // findKey has noted that none has a row
		s.Notes = append(s.Notes, bilingual.Errorf(
			"warning: only %d of %d sampled keys have a row in %s. Unless the others have "+
				"lost theirs, or wait for the "+
				"consumer, the key is wrong, and an apply would invent rows: check --column key and --state-key",
			"atenção: só %d de %d chaves da amostra têm linha em %s. A menos que as outras a "+
				"tenham perdido, ou esperem o "+
				"consumidor, a chave está errada, e uma aplicação inventaria linhas: confira "+
				"--column key e --state-key",
			s.Rows, s.Keys, s.Table))
	}
	return err
}
