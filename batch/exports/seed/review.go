package seed

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/send/doubt"
	"reprise.dev/reprise/schema/failpoint"
)

const (
	judgedSQL = `
		from semeadura_juizo j join semeadura_querido w on w.n = j.querido join semeadura_mensagem l on l.n = j.linha`
	reviewColumns = `select w.chave, j.causa, l.arquivo, l.linha, l.saida, l.celulas`

	// An effect needs no person if a file names its key, or if the ledger knows what became of it.
	unsettled = ` j.causa is not null and not exists (select from semeadura s where s.chave = w.chave) `
	stateSQL  = `coalesce((
		select case when exists (select from efeito_ocorrencia o where o.chave = e.chave and o.tipo = 'falhou-depois')
			then 'failed' else e.estado end
		from efeito_aplicado e where e.chave = w.chave), 'incerto')`

	stageReviewsSQL = `
		insert into semeadura_incerta
		select w.chave, w.evento_id, @stored, j.causa, l.arquivo, l.linha` + judgedSQL + `
		where` + unsettled + `and ` + stateSQL + ` = 'incerto' on conflict do nothing`
	reservedSQL = `select count(*)` + judgedSQL + ` where` + unsettled + `and ` + stateSQL + ` = 'reservado'`
	reviewsSQL  = reviewColumns + judgedSQL + `
		where j.causa is not null and w.chave in (select chave from semeadura_incerta)
		order by l.n, w.chave collate "C" limit @most`
	nearMissSQL = reviewColumns + judgedSQL + `
		where j.causa in (@outside, @spelling, '` + doubt.CutID + `') order by l.n, w.n limit 1`

	doubtsSQL = `
		select array_agg(chave), array_agg(evento_id), array_agg(tipo_efeito), max(chave)
		from (select * from semeadura_incerta where chave > $1 order by chave limit $2) page having count(*) > 0`
	groundsSQL = `select chave, causa, arquivo, linha from semeadura_incerta order by chave limit $1`
)

// stageReviews stages the effects that a person has to decide, and lists the first ones.
func (m *matcher) stageReviews(ctx context.Context) error {
	staged, err := m.stage.tx.Exec(ctx, stageReviewsSQL, m.args())
	if err != nil {
		return err
	}
	m.result.Review = staged.RowsAffected()
	if err := m.stage.tx.QueryRow(ctx, reservedSQL).Scan(&m.result.Reserved); err != nil {
		return err
	}
	m.result.Reviews, err = m.reviews(ctx, reviewsSQL)
	return err
}

func (m *matcher) reviews(ctx context.Context, sql string) (list []Review, err error) {
	type judged struct {
		stagedLine
		Key   string `db:"chave"`
		Cause string `db:"causa"`
	}
	rows, err := db.Collect(ctx, m.stage.tx, pgx.RowToStructByName[judged], sql, m.args())
	for _, j := range rows {
		list = append(list, reviewOf(j.Key, doubt.Ground{Cause: j.Cause, Line: j.Line}, m.shown(j.stagedLine)))
	}
	return list, err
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
