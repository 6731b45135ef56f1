package seed

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/agnivade/levenshtein"
	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/exports/internal/cell"
)

// Pair is an effect beside a line of a log, for a person to compare.
type Pair struct {
	Key string    `json:"key"`
	At  time.Time `json:"at"` // This is the time of the effect's event.
	// Values has the effect's matched and told members, by the columns of the line.
	Values map[string]string `json:"values"`
	Line   Line              `json:"line"`
}

// neighboursSQL takes some effects without a message, each with the stray messages that follow its event, the last one
// before it, and the next one to its recipient. Effects that have the latter come first.
const neighboursSQL = `
	select wanted.n, wanted.chave, wanted.evento_id, wanted.ocorrido_em, wanted.conteudo,
		message.arquivo, message.linha, message.saida, message.celulas, message.recibo
	from (
		select wanted.*, (
			select found.n from unnest(near_clues) own(clue), lateral (
				select n from semeadura_pista where clue = own.clue and standing = ` + ownerless + `
					and saida >= wanted.ocorrido_em order by saida, n limit 1) found
			limit 1) as to_recipient
		from semeadura_falta wanted order by to_recipient, ocorrido_em, chave limit 500) wanted,
		lateral (
			select wanted.to_recipient as n
			union (select n from semeadura_aberta where saida >= wanted.ocorrido_em order by saida, n limit 10)
			union (select n from semeadura_aberta where saida < wanted.ocorrido_em
				order by saida desc, n desc limit 1)) near,
		lateral (select * from semeadura_mensagem where n = near.n offset 0) message
	order by wanted.chave, message.n`

// closestPairs returns the most similar leftovers, with each effect and each message once.
func (m *matcher) closestPairs(ctx context.Context) (closest []Pair, err error) {
	const mostPairs = 3
	type scoredPair struct {
		Pair
		distance float64
	}
	neighbours, err := db.Collect(ctx, m.stage.tx, func(row pgx.CollectableRow) (scoredPair, error) {
		found, err := pgx.RowToStructByName[pair](row)
		if err != nil {
			return scoredPair{}, err
		}
		shown := m.sideBySide(found)
		return scoredPair{*shown, m.distance(shown)}, nil
	}, neighboursSQL)
	slices.SortStableFunc(neighbours, func(a, b scoredPair) int { return cmp.Compare(a.distance, b.distance) })
	for _, next := range neighbours {
		overlaps := func(taken Pair) bool {
			return taken.Key == next.Key || (taken.Line.File == next.Line.File && taken.Line.Line == next.Line.Line)
		}
		if len(closest) < mostPairs && !slices.ContainsFunc(closest, overlaps) {
			closest = append(closest, next.Pair)
		}
	}
	return closest, err
}

func (m *matcher) sideBySide(found pair) *Pair {
	shown := &Pair{
		Key: found.Key, At: found.Occurred.UTC(), Values: map[string]string{}, Line: m.shown(found.stagedLine),
	}
	for _, columns := range []map[string]string{m.log.Match, m.log.Told} {
		for member, column := range columns {
			shown.Values[column] = cell.Text(cell.Member([]byte(found.Content), member))
		}
	}
	return shown
}

// distance is the share of characters that differ, times a measure of the time between the two. So it is small for a
// message to the same recipient at any time, and for one to another address in the second of the event.
func (m *matcher) distance(compared *Pair) float64 {
	const longestCompared = 200
	beginning := func(text string) string { return strings.ToLower(text[:min(len(text), longestCompared)]) }
	var differing, all int
	for column, wanted := range compared.Values {
		ours := beginning(wanted)
		theirs := beginning(compared.Line.Values[column])
		differing += levenshtein.ComputeDistance(ours, theirs)
		all += max(len(ours), len(theirs), 1)
	}
	apart := min(compared.Line.At.Sub(compared.At).Abs(), m.log.within()) + skew
	return float64(differing) / float64(all) * apart.Seconds()
}
