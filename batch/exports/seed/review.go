package seed

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/exports/matcher"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/send/doubt"
	"reprise.dev/reprise/schema/failpoint"
)

const (
	stageReviewsSQL = `
		insert into semeadura_incerta select * from jsonb_populate_recordset(null::semeadura_incerta, $1::jsonb)
		on conflict do nothing`
	doubtsSQL = `
		select array_agg(chave), array_agg(evento_id), array_agg(tipo_efeito), max(chave)
		from (select * from semeadura_incerta where chave > $1 order by chave limit $2) page having count(*) > 0`
	groundsSQL = `select chave, causa, arquivo, linha from semeadura_incerta order by chave limit $1`
)

// inDoubt returns some of the wanted effects that are unclear, as the files have their lines.
func (m *logSeed) inDoubt(holds func(*candidate) bool) (found []*candidate) {
	for _, c := range m.effects {
		if c.Verdict == matcher.Unclear && c.Event != 0 && holds(c) {
			found = append(found, c)
		}
	}
	slices.SortFunc(found, func(a, b *candidate) int {
		return cmp.Or(matcher.ByPlace(a.Message, b.Message), strings.Compare(a.Key, b.Key))
	})
	return found
}

// stageReviews stages the effects that a person has to decide, and lists the first ones. An effect needs no person if a
// file names its key, or if the ledger knows what became of it.
func (m *logSeed) stageReviews(ctx context.Context) error {
	result := m.result
	var rows []map[string]any
	for _, c := range m.inDoubt(func(c *candidate) bool {
		return !c.isKeyed && !c.Entry.WasReopened() &&
			!c.Entry.IsDone()
	}) {
		review := m.reviewOf(c)
		if c.Cause == matcher.OtherAmount {
			if result.OtherAmounts++; result.OtherAmounts <= mostKeys {
				result.FirstOtherAmounts = append(result.FirstOtherAmounts,
					Difference{c.Key, review.Line.File, review.Line.Line, c.Difference})
			}
		}
		switch {
		case c.row == nil || c.row.Standing == matcher.Uncertain:
			rows = append(rows, map[string]any{
				"chave": c.Key, "evento_id": c.eventID, "tipo_efeito": m.stored, "causa": review.Cause,
				"arquivo": c.Message.Line().File, "linha": review.Line.Line,
			})
			if len(result.Reviews) < mostKeys {
				result.Reviews = append(result.Reviews, review)
			}
		case c.row.Standing != matcher.Closed:
			result.Reserved++
		}
	}
	for page := range slices.Chunk(rows, atOnce) {
		staged, err := m.stage.tx.Exec(ctx, stageReviewsSQL, db.JSON(page))
		if err != nil {
			return err
		}
		result.Review += staged.RowsAffected()
	}
	return nil
}

// causesInLogs has the causes that the record of a seed knows by other names.
var causesInLogs = map[matcher.Cause]string{matcher.OtherTime: doubt.OutsideSpan, matcher.SimilarLine: doubt.Respelled}

func (m *logSeed) reviewOf(c *candidate) Review {
	line := m.shown(c.Message.Line())
	return reviewOf(c.Key, doubt.Ground{Cause: cmp.Or(causesInLogs[c.Cause], string(c.Cause)), Line: line.Line}, line)
}

// mostGrounds limits the size of a seed's record.
const mostGrounds = 1000

// grounds returns why the first effects are in doubt, by key, for the record.
func (s *stage) grounds(ctx context.Context) (map[string]doubt.Ground, error) {
	rows, err := s.tx.Query(ctx, groundsSQL, mostGrounds)
	if err != nil {
		return nil, err
	}
	var key string
	var g doubt.Ground
	grounds := map[string]doubt.Ground{}
	_, err = pgx.ForEachRow(rows, []any{&key, &g.Cause, &g.File, &g.Line}, func() error {
		grounds[key] = g
		return nil
	})
	return grounds, err
}

// groundSQL reads the record of the seed that has put an effect in doubt.
const groundSQL = `
	select ground, coalesce(sources->'arquivos'->(ground->>'arquivo')::int->>'arquivo', '')
	from efeito_aplicado e
		join efeito_revisao r on r.id = substring(e.execucao_id from '^semeadura/([0-9]+)$')::bigint,
		lateral (select r.motivo_antes::jsonb as sources where r.decisao = 'semear' offset 0) s,
		lateral (select sources->'incertos'->e.chave as ground) g
	where e.chave = $1 and ground is not null`

// ReviewOf returns why a log has put an effect in doubt; nil if no record says so. Its line has no time and no values.
func ReviewOf(ctx context.Context, pool *pgxpool.Pool, key string) (*Review, error) {
	var encoded, file string
	err := pool.QueryRow(ctx, groundSQL, key).Scan(&encoded, &file)
	if errors.Is(err, pgx.ErrNoRows) {
		return nil, nil
	}
	var g doubt.Ground
	if err == nil {
		err = json.Unmarshal([]byte(encoded), &g)
	}
	if err != nil {
		return nil, fmt.Errorf("read why a seed has put %s in doubt: %w", key, err)
	}
	review := reviewOf(key, g, Line{File: file, Line: g.Line})
	return &review, nil
}

func reviewOf(key string, g doubt.Ground, line Line) Review {
	why := g.Why(line.File)
	return Review{Key: key, Cause: g.Cause, Line: line, Reason: why.Error(), Why: why}
}

// markReviews makes the staged doubts uncertain in the ledger.
func (s *stage) markReviews(ctx context.Context, pool *pgxpool.Pool, record *int64) error {
	for after := ""; ; {
		var p doubt.Page
		err := s.tx.QueryRow(ctx, doubtsSQL, after, atOnce).Scan(&p.Keys, &p.Events, &p.Kinds, &after)
		if errors.Is(err, pgx.ErrNoRows) {
			return nil
		}
		if err == nil {
			_, err = p.Mark(ctx, pool, record)
		}
		if err != nil {
			return fmt.Errorf("put unclear effects in doubt: %w", err)
		}
		failpoint.Hit(failpoint.MidSeed)
	}
}
