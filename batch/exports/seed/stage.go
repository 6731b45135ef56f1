package seed

import (
	"bytes"
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/events/copyin"
	"reprise.dev/reprise/batch/record/logrange"
	"reprise.dev/reprise/schema/failpoint"
)

const (
	stageSQL = `
		set local idle_in_transaction_session_timeout = 0; -- while it waits for input
		set local statement_timeout = '6h';
		set local work_mem = '128MB';
		create temporary table semeadura (
			chave text not null, evento_id text not null, tipo_efeito text not null, conteudo text, saida timestamptz,
			recibo text
		) on commit drop;
		create temporary table semeadura_falha (
			chave text, evento_id text, tipo_efeito text, saida timestamptz, recibo text, arquivo bigint, linha bigint
		) on commit drop;
		create temporary table semeadura_reaberta (
			chave text primary key, version timestamptz, is_sure boolean, saida timestamptz, arquivo bigint,
			linha bigint, recibo text
		) on commit drop;
		create temporary table semeadura_retida (evento_id text, tipo_efeito text) on commit drop;
		create temporary table semeadura_listada (chave text, recibo text, primary key (chave, recibo)) on commit drop;
		create temporary table semeadura_incerta (
			chave text primary key, evento_id text not null, tipo_efeito text not null, causa text not null,
			arquivo bigint not null, linha bigint not null
		) on commit drop`
	copySQL  = `copy semeadura from stdin with (format binary)`
	indexSQL = `create index on semeadura (chave); analyze semeadura`

	// Selects the kinds, and whether any of the events is archived. An empty archive proves nothing.
	lookSQL = `
		select coalesce((select array_agg(distinct tipo_efeito) from semeadura), '{}'),
			exists (select from semeadura s join evento_arquivado a on a.id = s.evento_id)
			or not exists (select from` + logrange.View + `)`

	// If several lines have an effect, the last one with a content counts. Any of them may have the receipt.
	eachSQL = `
		select distinct on (chave) chave, evento_id, tipo_efeito, conteudo, saida,
			coalesce(recibo, max(recibo) over (partition by chave))
		from semeadura order by chave, conteudo is null, saida desc nulls last`

	writeSQL = `
		select novos, resolvidos, iguais, outros, pendentes, arquivados, coalesce(divergem, '{}')
		from semeadura_grava($1, $2, $3, $4, $5, $6)`
	receiptsSQL = `select semeadura_recibos($1, $2, $3)`
)

// stage holds the effects in a temporary table, so that each is written once, in the order of the ledger's index.
type stage struct {
	tx                          pgx.Tx
	effects, failures, withheld copier
	rows                        int64                // number of effects so far
	logs                        map[string]*logLines // by kind

	hasKeyedFailures bool
	// tellsOfLedger says that a failed line may be of an effect that the ledger has, as in a list of bounces.
	tellsOfLedger bool
}

// staged runs f with a stage, and drops it afterwards.
func staged(ctx context.Context, pool *pgxpool.Pool, f func(*stage) error) error {
	tx, err := pool.Begin(ctx)
	if err != nil {
		return fmt.Errorf("stage the sent effects: %w", err)
	}
	defer func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
		defer cancel()
		_ = tx.Rollback(ctx)
	}()
	s := &stage{
		tx: tx, effects: copier{sql: copySQL}, failures: copier{sql: copyFailuresSQL},
		withheld: copier{sql: copyWithheldSQL},
		logs:     map[string]*logLines{},
	}
	if err := s.script(ctx, stageSQL); err != nil {
		return err
	}
	return f(s)
}

func (s *stage) add(e effect) {
	s.rows++
	b := s.effects.row(6)
	b.Text([]byte(e.key))
	b.Text([]byte(e.event))
	b.Text([]byte(e.kind))
	optional(b, e.content)
	optionalTime(b, e.at)
	optional(b, e.receipt)
}

func (s *stage) waiting() int { return s.effects.held + s.failures.held + s.withheld.held }

func (s *stage) flush(ctx context.Context) error {
	for _, table := range []*copier{&s.effects, &s.failures, &s.withheld} {
		if err := table.flush(ctx, s.tx); err != nil {
			return err
		}
	}
	return nil
}

// script runs statements without arguments.
func (s *stage) script(ctx context.Context, sql string) error {
	if _, err := s.tx.Exec(ctx, sql, pgx.QueryExecModeSimpleProtocol); err != nil {
		return fmt.Errorf("stage the sent effects: %w", err)
	}
	return nil
}

// copier collects the rows of a table for one COPY.
type copier struct {
	sql  string
	buf  copyin.Buffer
	held int // number of rows in buf
}

// row begins a row with that many values.
func (c *copier) row(values int) *copyin.Buffer {
	if c.held == 0 {
		c.buf.Begin()
	}
	c.held++
	c.buf.Row(values)
	return &c.buf
}

func (c *copier) flush(ctx context.Context, tx pgx.Tx) error {
	if c.held == 0 {
		return nil
	}
	c.buf.End()
	c.held = 0
	if _, err := tx.Conn().PgConn().CopyFrom(ctx, bytes.NewReader(c.buf), c.sql); err != nil {
		return fmt.Errorf("stage the sent effects: %w", err)
	}
	return nil
}

// optional writes a text, or null for nil.
func optional(b *copyin.Buffer, text []byte) {
	if text == nil {
		b.Null()
	} else {
		b.Text(text)
	}
}

// optionalTime writes microseconds since 1970, or null for 0.
func optionalTime(b *copyin.Buffer, micros int64) {
	if micros == 0 {
		b.Null()
	} else {
		b.Timestamptz(micros)
	}
}

// look returns the kinds of effect, and whether any of their events is archived.
func (s *stage) look(ctx context.Context) (kinds []string, archived bool, err error) {
	if err = s.tx.QueryRow(ctx, lookSQL).Scan(&kinds, &archived); err != nil {
		return nil, false, fmt.Errorf("look for the events in the archive: %w", err)
	}
	return kinds, archived, nil
}

// page is a batch of effects as statement arguments.
type page struct {
	keys, events, kinds []string
	contents            []*string
	times               []*time.Time
	receipted, receipts []string // the keys that have a receipt, and theirs
}

// each passes all effects to f, in pages.
func (s *stage) each(ctx context.Context, f func(*page) error) error {
	rows, err := s.tx.Query(ctx, eachSQL)
	if err != nil {
		return fmt.Errorf("read the sent effects: %w", err)
	}
	defer rows.Close()
	p := new(page)
	for rows.Next() {
		var key, event, kind string
		var content, receipt *string
		var at *time.Time
		if err := rows.Scan(&key, &event, &kind, &content, &at, &receipt); err != nil {
			return fmt.Errorf("read the sent effects: %w", err)
		}
		p.keys, p.events, p.kinds = append(p.keys, key), append(p.events, event), append(p.kinds, kind)
		p.contents, p.times = append(p.contents, content), append(p.times, at)
		if receipt != nil {
			p.receipted, p.receipts = append(p.receipted, key), append(p.receipts, *receipt)
		}
		if len(p.keys) == atOnce {
			if err := f(p); err != nil {
				return err
			}
			p = new(page)
		}
	}
	if err := rows.Err(); err != nil {
		return fmt.Errorf("read the sent effects: %w", err)
	}
	if len(p.keys) == 0 {
		return nil
	}
	return f(p)
}

// write writes a page under a record of the chain of decisions; without a record it only counts.
func (p *page) write(ctx context.Context, pool *pgxpool.Pool, record *int64) (c Counts, err error) {
	err = pool.QueryRow(ctx, writeSQL, record, p.keys, p.events, p.kinds, p.contents, p.times).
		Scan(&c.New, &c.Settled, &c.Known, &c.Differ, &c.Left, &c.Archived, &c.Keys)
	if c.Receipts = int64(len(p.receipts)); err == nil && record != nil && c.Receipts > 0 {
		_, err = pool.Exec(ctx, receiptsSQL, record, p.receipted, p.receipts)
	}
	if err != nil {
		return c, fmt.Errorf("record the sent effects: %w", err)
	}
	failpoint.Hit(failpoint.MidSeed)
	return c, nil
}
