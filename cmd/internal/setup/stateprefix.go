package setup

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/schema/bilingual"
)

// An event store keeps all kinds of stream in one table, such as "cart-7" and "order-7". The numbers of each kind find
// rows in the state's table, so only the rows' versions show which kind has written them.

// keysByPrefix is [rowKeys], or has only the prefix that a person has chosen.
func (t *Table) keysByPrefix(chosen string) (map[string][]string, error) {
	if chosen == "" {
		return rowKeys(t.rows), nil
	}
	var keys []string
	for _, e := range slices.Backward(t.rows) {
		if key, has := strings.CutPrefix(e.key, chosen); has && len(keys) < lookedUp && !slices.Contains(keys, key) {
			keys = append(keys, key)
		}
	}
	if keys == nil {
		return nil, bilingual.Errorf("--state-prefix %s: no key of the newest events begins with that; one is %q",
			"--state-prefix %s: nenhuma chave dos eventos mais novos começa assim; uma delas é %q", chosen, t.Key)
	}
	return map[string][]string{chosen: keys}, nil
}

// fittedWay is a way with the number of its rows that have the version of their key's newest event.
type fittedWay struct {
	way
	fitting int
}

// share is the part of its rows whose versions fit.
func (w fittedWay) share() float64 { return float64(w.fitting) / float64(w.found) }

// settlePrefix chooses among the prefixes that find rows by the same columns. It raises a concern if neither the
// versions nor the table's name decide.
func (s *State) settlePrefix(ctx context.Context, q db.Querier, t *Table, best way, ways []way) (way, error) {
	rivals := []fittedWay{{way: best}}
	for _, w := range ways {
		isRival := w.prefix != best.prefix && w.prefix != "" && w.separator == best.separator && w.found > 0
		if isRival && best.prefix != "" && slices.Equal(w.names(), best.names()) {
			rivals = append(rivals, fittedWay{way: w})
		}
	}
	if len(rivals) == 1 {
		return best, nil
	}
	for i := range rivals {
		if err := s.countFitting(ctx, q, t, &rivals[i]); err != nil {
			return best, err
		}
	}
	// A few rows may fit by chance, and a consumer may lag.
	const nearly = 0.75
	fittest := slices.MaxFunc(rivals, func(a, b fittedWay) int { return cmp.Compare(a.fitting, b.fitting) })
	rivals = slices.DeleteFunc(rivals, func(w fittedWay) bool { return w.share() < nearly*fittest.share() })
	if len(rivals) == 1 || rivals[0].soundsLikeTable() {
		return rivals[0].way, nil
	}
	concern := Concern{Topic: OfStatePrefix, Reason: bilingual.Errorf(
		"%s: its rows are taken to be those of the keys that begin with %q; other keys fit its rows as well, and a wrong "+
			"prefix ties each row to another thing's events",
		"%s: supõe-se que suas linhas sejam as das chaves que começam com %q; outras chaves combinam igualmente com elas, e "+
			"um prefixo errado liga cada linha aos eventos de outra coisa", s.Table, rivals[0].prefix)}
	for _, w := range rivals[1:] {
		concern.Remedies = append(concern.Remedies, Remedy{"--state-prefix", w.prefix, w.evidence()})
	}
	s.Concerns = append(s.Concerns, concern)
	return rivals[0].way, nil
}

func (s *State) countFitting(ctx context.Context, q db.Querier, t *Table, w *fittedWay) error {
	columns := s.versionColumns()
	if len(columns) == 0 {
		return nil
	}
	stored, err := w.look(ctx, q, w.asked, "coalesce(s."+columns[0].Quoted+", 0)")
	newest := t.newestVersions(w.prefix)
	for _, row := range stored {
		if row.Value == strconv.FormatInt(newest[row.Key], 10) {
			w.fitting++
		}
	}
	return err
}

// newestVersions returns the newest sampled version of each key with a prefix, by the rest of the key.
func (t *Table) newestVersions(prefix string) map[string]int64 {
	newest := map[string]int64{}
	for _, e := range t.rows[max(len(t.rows)-sampleRows, 0):] {
		if key, ok := strings.CutPrefix(e.key, prefix); ok {
			newest[key] = max(newest[key], cmp.Or(e.version, newest[key]+1))
		}
	}
	return newest
}
