package setup

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/schema/bilingual"
)

// findKey chooses the columns and the prefix under which the most keys of events have a row, as far as a person
// has not named them.
func (s *State) findKey(ctx context.Context, q db.Querier, t *Table, choice StateChoice) error {
	chosen := choice.Key
	keys, err := s.possibleKeys(ctx, q, chosen)
	if err != nil {
		return err
	}
	var ways []way
	byPrefix, err := t.keysByPrefix(choice.Prefix)
	if err != nil {
		return err
	}
	for _, key := range keys {
		for _, w := range key.variants(slices.Sorted(maps.Keys(byPrefix)), chosen == "") {
			if w, err = w.tried(ctx, q, byPrefix[w.prefix]); err != nil {
				return err
			}
			if len(w.asked) > 0 {
				ways = append(ways, w)
			}
		}
	}
	if len(ways) == 0 {
		return t.unlessHyphenJoins(keys, s.noWay(t, keys))
	}
	best := slices.MaxFunc(ways, func(a, b way) int { return slices.Compare(a.score(), b.score()) })
	if best, err = s.settlePrefix(ctx, q, t, best, ways); err != nil {
		return err
	}
	if chosen == "" {
		if best, err = s.settleTie(ctx, q, t, best, ways); err != nil {
			return err
		}
	}
	isFormatsPrefix := t.Columns == nil && best.prefix != "" // it is no part of the row's key
	if err := t.unlessHyphenJoins([]way{best}, nil); err != nil && !isFormatsPrefix {
		return err
	}
	s.adopt(best)
	if best.found == 0 {
		s.Notes = append(s.Notes, bilingual.Errorf(
			"no key of the sample has a row in %s, so key and key_prefix are guesses: check them in the configuration",
			"nenhuma chave da amostra tem linha em %s, e key e key_prefix são palpites: confira-os na configuração", s.Table))
	}
	if chosen != "" || (best.found > 0 && !s.numbersOtherThings(t, best)) {
		return nil
	}
	return s.noteBetterColumns(ctx, q, t, keys)
}

func (s *State) adopt(w way) {
	s.way, s.KeyPrefix = w, w.prefix
	if len(w.columns) == 1 {
		s.Key = w.columns[0].Name
		return
	}
	if s.KeyColumns = w.names(); w.separator != usualSeparator {
		s.KeySeparator = w.separator
	}
}

// possibleKeys returns a way for each unique index that a state can have as its key.
func (s *State) possibleKeys(ctx context.Context, q db.Querier, chosen string) (keys []way, err error) {
	indexes, err := uniqueIndexes(ctx, q, s.Table)
	if err != nil {
		return nil, err
	}
	for _, index := range indexes {
		names := index.Columns
		if chosen != "" && !slices.Equal(names, []string{chosen}) {
			names = strings.Split(chosen, ",")
		}
		w := way{table: s.Table, undeleted: index.Condition, mark: s.markIn(index.Condition)}
		for _, name := range names {
			usable := func(c state.FoundColumn) bool { return c.Name == name && canBeKey(c) }
			w.columns = append(w.columns, s.columns(usable)...)
		}
		hasAll := slices.Equal(slices.Sorted(slices.Values(w.names())), slices.Sorted(slices.Values(index.Columns)))
		coversStates := index.Condition == "" || w.mark != ""
		switch usable := hasAll && len(names) == len(w.columns) && index.Immediate; {
		case usable && coversStates:
			keys = append(keys, w)
		case usable:
			s.partial = append(s.partial, index)
		}
	}
	if chosen != "" && keys == nil && s.partial != nil {
		return nil, s.partial[0].unsupported()
	}
	if chosen != "" && keys == nil {
		return nil, bilingual.Errorf("--state-key %s: %s has no unique index on just those columns that a state can use",
			"--state-key %s: %s não tem índice único só nessas colunas que um estado possa usar", chosen, s.Table)
	}
	return keys, nil
}

// settleTie raises a concern if other columns find as many rows, but not the same ones. The table's own serial number
// then loses, unless the events are about the table's own things.
func (s *State) settleTie(ctx context.Context, q db.Querier, t *Table, best way, ways []way) (way, error) {
	tied := []way{best}
	for _, w := range ways {
		if w.prefix != best.prefix || !w.findsAsMany(best) || slices.Equal(w.names(), best.names()) {
			continue
		}
		same, err := w.findsSameRows(ctx, q, best)
		if err != nil {
			return best, err
		}
		if !same {
			tied = append(tied, w)
		}
	}
	if len(tied) == 1 {
		return best, nil
	}
	if s.numbersOtherThings(t, best) {
		tied[0], tied[1] = tied[1], tied[0]
	}
	concern := Concern{Topic: OfStateKey, Reason: bilingual.Errorf(
		"%s: its key is taken to be %s, which finds rows for %d of %d keys; other columns find other rows as well, and a "+
			"wrong key ties each event to another thing's row",
		"%s: supõe-se que a chave seja %s, que acha linhas para %d de %d chaves; outras colunas acham igualmente outras "+
			"linhas, e uma chave errada liga cada evento à linha de outra coisa",
		s.Table, tied[0], tied[0].found, len(tied[0].asked))}
	for _, w := range tied[1:] {
		concern.Remedies = append(concern.Remedies, Remedy{"--state-key", w.String(), w.evidence()})
	}
	s.Concerns = append(s.Concerns, concern)
	return tied[0], nil
}

// numbersOtherThings reports whether a way leads to a number that the table gives its rows itself, while neither the
// types nor the key of the events speak of that table. Any small number finds a row there.
func (s *State) numbersOtherThings(t *Table, w way) bool {
	own := w.columns[len(w.columns)-1]
	if !own.Automatic || !slices.Contains(wholeKinds, own.Kind) || w.soundsLikeTable() {
		return false
	}
	said := t.Column("pedido_id").Paths()
	for _, kind := range t.Types {
		said = append(said, kind.Name)
	}
	return !strings.Contains(folded(strings.Join(said, "")), strings.TrimSuffix(s.thing(), "ie"))
}

// noteBetterColumns looks at the columns that are not unique by themselves, where the key is in doubt.
func (s *State) noteBetterColumns(ctx context.Context, q db.Querier, t *Table, keys []way) error {
	const mostTried = 10
	others := s.columns(func(c state.FoundColumn) bool {
		return canBeKey(c) && !c.Key && !slices.Contains(s.way.names(), c.Name) && (c.Indexed || refers(c.Name))
	})
	for _, c := range others[:min(len(others), mostTried)] {
		w, err := way{table: s.Table, columns: []state.FoundColumn{c}, prefix: s.KeyPrefix}.tried(ctx, q, s.way.asked)
		if err != nil {
			return err
		}
		if !w.findsAsMany(s.way) || slices.ContainsFunc(keys, func(key way) bool { return key.String() == c.Name }) {
			continue
		}
		hasColumn := func(u uniqueIndex) bool { return slices.Contains(u.Columns, c.Name) }
		remedy := bilingual.New("create a unique index on it, and run init again",
			"crie um índice único nela, e execute init de novo")
		if i := slices.IndexFunc(keys, func(key way) bool { return slices.Contains(key.names(), c.Name) }); i >= 0 {
			remedy = keys[i].needsParts(t)
		} else if i := slices.IndexFunc(s.partial, hasColumn); i >= 0 {
			remedy = s.partial[i].unsupported()
		}
		s.Concerns = append(s.Concerns, Concern{Topic: OfStateKey, Reason: bilingual.Errorf(
			"%s: its key is taken to be %s, but %s finds rows for %d of %d keys; if that is the key, %w",
			"%s: supõe-se que a chave seja %s, mas %s acha linhas para %d de %d chaves; se a chave é essa, %w",
			s.Table, s.way, c.Name, w.found, len(w.asked), remedy)})
	}
	return nil
}

// noWay is the error for a table in which no key of the events can have a row.
func (s *State) noWay(t *Table, keys []way) error {
	if s.partial != nil {
		return fmt.Errorf("%s: %w", s.Table, error(s.partial[0].unsupported()))
	}
	if i := slices.IndexFunc(keys, func(w way) bool { return len(w.columns) > 1 }); i >= 0 {
		return bilingual.Errorf("a key such as %q does not fit the columns %s of %s; %w",
			"uma chave como %q não cabe nas colunas %s de %s; %w", t.Key, keys[i], s.Table, keys[i].needsParts(t))
	}
	return bilingual.Errorf(
		"%s has no unique column that can hold a key such as %q, or its end; check the events' key, or create a unique index",
		"%s não tem coluna única que guarde uma chave como %q, ou o fim dela; confira a chave dos eventos, ou crie um índice único",
		s.Table, t.Key)
}

// needsParts names the flag that gives the events a key with a part for each column of a way.
func (w way) needsParts(t *Table) *bilingual.Error {
	x := &trial{Table: t, places: placesOf(t.rows)}
	parts, own := w.names(), x.keyPlaces()
	for i, column := range parts {
		isLast := i == len(parts)-1
		if p := x.place(pathOf(column)); isLast && own != nil {
			parts[i] = own[len(own)-1].path
		} else if p == nil {
			parts[i] = fmt.Sprintf("COLUMN%d", i+1)
		}
	}
	return bilingual.Errorf("give the events a key with the same parts: --column key=%s",
		"dê aos eventos uma chave com as mesmas partes: --column key=%s", strings.Join(parts, ","))
}
