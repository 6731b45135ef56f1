package rowstore

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"
	"github.com/jackc/pgx/v5/pgxpool"
	"golang.org/x/sync/errgroup"

	"reprise.dev/reprise/batch/base/db"
)

// A page has at most so many events. Groups come in smaller pages, because each holds its rows.
const (
	PageOfRows   = 5000
	pageOfGroups = 500
)

const (
	selectEventSQL = `
		select event.posicao, event.versao, event.pedido_id, event.ocorrido_em, event.payload::text,
			(event.metadados_origem ? 'apagado') is true, coalesce(line.situacao, ''), line.saiu_de,
			coalesce(line.ausencia, ''), coalesce(line.consulta, ''), line.refaz is true, line.refeita is true`
	withMarksSQL = `
		left join lateral (select * from reparo_linha where posicao = event.posicao offset 0) line on true`
	atPositionsSQL = selectEventSQL + `
		from unnest($1::bigint[]) with ordinality wanted(position, place),
			lateral (select * from evento_arquivado where posicao = wanted.position offset 0) event` + withMarksSQL + `
		order by wanted.place`
	// inRangeSQL reads a range of events without searching for the marks of each. Whatever the statistics say, a full
	// join reads each of its sides once.
	inRangeSQL = selectEventSQL + `
		from (select * from evento_arquivado where posicao between $1 and $2) event
		full join (select * from reparo_linha where posicao between $1 and $2) line using (posicao)
		where coalesce(event.versao, 0) > 0 order by 1`
	withIDsSQL = selectEventSQL + `
		from unnest($1::text[]) wanted(id), lateral (select * from evento_arquivado where id = wanted.id offset 0) event` +
		withMarksSQL
	// newestOfKeysSQL finds the newest event of each key in a list. It tests "posicao + 0", so that PostgreSQL uses the
	// index on the key and not the one on the position.
	newestOfKeysSQL = selectEventSQL + `
		from unnest(@keys::text[]) wanted(key), lateral (
			select * from evento_arquivado where pedido_id = wanted.key and posicao + 0 between @first and @last
			order by versao desc limit 1) event` + withMarksSQL
	roundsOfKeysSQL = selectEventSQL + `
		from unnest(@keys::text[]) wanted(key), lateral (
			select * from evento_arquivado where pedido_id = wanted.key and posicao + 0 between @first and @last
			offset 0) event` + withMarksSQL + `
		order by event.versao`

	entriesSQL = `
		select wanted.place, case
				when entry.estado = 'incerto' then 'uncertain'
				when entry.estado = 'reservado' and entry.livre then 'unsent'
				when entry.estado = 'reservado' then 'in-flight'
				when entry.desfecho = 'recusado' then 'refused'
				when entry.desfecho = 'descartado' then 'discarded'
				when starts_with(entry.execucao_id, 'semeadura/') then 'sent-before'
				else 'done' end,
			has_begun, coalesce(entry.motivo, ''), entry.estado = 'reservado' and entry.livre and entry.reenvio,
			entry.estado = 'incerto' and not entry.pode_ter_saido,
			case when entry.estado = 'incerto' then (select resposta from efeito_ocorrencia
				where chave = entry.chave and tipo = 'falha-ambigua' order by id desc limit 1) else entry.resultado end::text,
			coalesce(case when entry.desfecho in ('aplicado', 'confirmado') or entry.estado = 'incerto'
				then coalesce(entry.tentativa_em, entry.primeira_tentativa_em) end, entry.atualizado_em),
			entry.execucao_id,
			case when entry.ao_falhar = 'liberar' and entry.tentativas > 1 and entry.reaberto is not true
				then entry.primeira_tentativa_em end,
			case when @with_contents then entry.conteudo::text end,
			case when @with_contents then entry.contexto::text end, coalesce(entry.contexto ->> 'sent as', ''),
			entry.desfecho is not distinct from 'confirmado',
			case when entry.reenvio then (select motivo_antes from efeito_revisao
				where chave = entry.chave and decisao = 'reenviar' order by id desc limit 1)
				end is not distinct from '` + ChangedReading + `',
			-- The margin lets a chunk's calls end while the provider still knows the key.
			(entry.ao_falhar = 'liberar'
				and coalesce(entry.deduplica_ate, 'infinity') > clock_timestamp() + interval '5 minutes') is true,
			(entry.desfecho = 'recusado' or (entry.livre and entry.reaberto and not entry.pode_ter_saido)) is true,
			case when entry.estado = 'incerto' or entry.desfecho = 'recusado' then entry.atualizado_em end,
			case when entry.estado = 'incerto'
				then coalesce(entry.quarentena_ate, entry.atualizado_em + interval '5 minutes') end,
			coalesce(case when entry.estado = 'reservado' and entry.livre then (
				select case when tipo = 'nao-enviado' then detalhe end from efeito_ocorrencia
				where chave = entry.chave order by id desc limit 1) end, ''),
			coalesce(entry.contexto ->> 'tenant', '')
		from unnest(@keys::text[]) with ordinality wanted(key, place), lateral (
			select found.*, reparo_iniciou(execucao_id, estado, desfecho, livre, pode_ter_saido) as has_begun
			from efeito_aplicado found where chave = wanted.key offset 0) entry`

	// byIndexSQL keeps PostgreSQL from scanning a whole table that was empty when it was last analyzed.
	byIndexSQL = `select set_config('enable_seqscan', 'off', true), set_config('jit', 'off', true)`
)

// Reader reads the events of a repair in one transaction. It needs no file, so it serves for other repairs too.
type Reader struct {
	Tx pgx.Tx
	Record
	// ReadsContents gives each entry the content with which it was sent.
	ReadsContents bool
}

// WithReader lends a reader whose statements see what has been committed when each begins.
func WithReader(ctx context.Context, pool *pgxpool.Pool, of Record, read func(Reader) error) error {
	return db.LongTx(ctx, pool, func(tx pgx.Tx) error {
		// The transaction may stand idle while the team's query runs, or while an export is read, so the server must
		// not end it for that.
		_, err := tx.Exec(ctx, byIndexSQL+`, set_config('idle_in_transaction_session_timeout', '0', true)`)
		if err != nil {
			return err
		}
		return read(Reader{Tx: tx, Record: of})
	})
}

func (r Reader) read(ctx context.Context, sql string, args ...any) ([]*Event, error) {
	events, err := db.Collect(ctx, r.Tx, func(row pgx.CollectableRow) (*Event, error) {
		e := new(Event)
		err := row.Scan(&e.Position, &e.Version, &e.Key, &e.At, &e.Text, &e.IsErased,
			&e.Marks.Standing, &e.Marks.LeftQueries, &e.Marks.Absence, &e.Marks.Query,
			&e.Marks.IsOfRedo, &e.Marks.IsRedone)
		if err == nil {
			e.List = r.listAt(e.Position)
			e.Payload, err = ParsePayload(e.List, e.Text)
		}
		return e, err
	}, sql, args...)
	if err == nil {
		err = r.addEntries(ctx, events)
	}
	if err != nil {
		return nil, fmt.Errorf("read the rows of repair %s: %w", r.Name, err)
	}
	return events, nil
}

func (r Reader) addEntries(ctx context.Context, events []*Event) error {
	type place struct {
		event *Event
		kind  string
	}
	var keys []string
	var places []place
	hasUndo := r.Lists[UndoOfRows].Events+r.Lists[UndoOfGroups].Events > 0
	for _, e := range events {
		forward := e.Version - 1 + e.Version%2
		for kind, step := range r.Steps {
			version := forward
			if step.IsUndo {
				version++
			}
			if (step.Per != "") == e.List.IsOfGroups() && (hasUndo || !step.IsUndo) {
				keys = append(keys, IDOfEvent(e.Key, version)+":"+kind)
				places = append(places, place{e, kind})
			}
		}
	}
	if len(keys) == 0 {
		return nil
	}
	rows, err := r.Tx.Query(ctx, entriesSQL, pgx.StrictNamedArgs{"keys": keys, "with_contents": r.ReadsContents})
	if err != nil {
		return err
	}
	var number int
	var found Entry
	var answer, content, requestContext []byte
	var version, quarantineEnd pgtype.Timestamptz
	cells := []any{
		&number, &found.Outcome, &found.HasBegun, &found.Reason, &found.IsResent, &found.TakesNewValues,
		&answer, &found.At, &found.Execution, &found.RetriedSince, &content, &requestContext, &found.SentKey,
		&found.IsConfirmed, &found.OverrulesReading, &found.IsKeyKnown, &found.WasRefused, &version, &quarantineEnd,
		&found.WhyNotSent, &found.Tenant,
	}
	_, err = pgx.ForEachRow(rows, cells, func() error {
		at := places[number-1]
		if at.event.Entries == nil {
			at.event.Entries = map[string]Entry{}
		}
		found.IsUndo = r.Steps[at.kind].IsUndo
		found.IsWithdrawn = found.Reason == "retirado"
		found.OverrulesReading = found.OverrulesReading && found.IsKeyKnown
		found.Version = version.Time
		found.QuarantineEnd = quarantineEnd.Time
		found.Answer = answer
		found.Content = content
		found.Context = requestContext
		at.event.Entries[at.kind] = found
		return nil
	})
	return err
}

// At returns the events at some positions, in that sequence.
func (r Reader) At(ctx context.Context, positions []int64) ([]*Event, error) {
	if len(positions) == 0 {
		return nil, nil
	}
	if isLongRun(positions) {
		return r.read(ctx, inRangeSQL, positions[0], positions[len(positions)-1])
	}
	return r.read(ctx, atPositionsSQL, positions)
}

func (r Reader) WithIDs(ctx context.Context, ids ...string) ([]*Event, error) {
	return r.read(ctx, withIDsSQL, ids)
}

// isLongRun reports whether many positions follow each other, so that one scan is quicker than a search for each.
func isLongRun(positions []int64) bool {
	const fewest = 100
	for i, position := range positions {
		if position != positions[0]+int64(i) {
			return false
		}
	}
	return len(positions) >= fewest
}

// Newest returns, by key, the newest event that a list has for some keys. If that event is a redo which was undone, and
// something still stands of an earlier round, it returns that round's event. Otherwise the row would look as if nothing
// had happened for it.
func (r Reader) Newest(ctx context.Context, list List, keys []string) (map[string]*Event, error) {
	byKey := make(map[string]*Event, len(keys))
	if r.Lists[list].Events == 0 || len(keys) == 0 {
		return byKey, nil
	}
	first := r.FirstOf(list)
	events, err := r.read(ctx, newestOfKeysSQL, pgx.StrictNamedArgs{"keys": keys, "first": first, "last": first + MostRows})
	var undoneRedos []string
	for _, e := range events {
		byKey[e.Key] = e
		if e.Version > 1 && e.IsWhollyUndone() {
			undoneRedos = append(undoneRedos, e.Key)
		}
	}
	if err != nil || len(undoneRedos) == 0 {
		return byKey, err
	}
	rounds, err := r.read(ctx, roundsOfKeysSQL, pgx.StrictNamedArgs{
		"keys": undoneRedos, "first": first, "last": first + MostRows,
	})
	for _, round := range rounds {
		if round.HasBegun() && !round.IsWhollyUndone() {
			byKey[round.Key] = round
		}
	}
	return byKey, err
}

// Each visits the events of a list in pages. It leaves out the positions in skipped, which may be nil.
func (r Reader) Each(ctx context.Context, list List, skipped *PositionSet, visit func([]*Event) error) error {
	return r.eachPageOfPositions(list, skipped, func(positions []int64) error {
		events, err := r.At(ctx, positions)
		if err != nil {
			return err
		}
		return visit(events)
	})
}

func (r Reader) eachPageOfPositions(list List, skipped *PositionSet, visit func([]int64) error) error {
	size := PageOfRows
	if list.IsOfGroups() {
		size = pageOfGroups
	}
	first := r.FirstOf(list)
	end := first + r.Lists[list].Events
	var positions []int64
	for position := first; position < end; position++ {
		if !skipped.Has(position) {
			positions = append(positions, position)
		}
		if len(positions) < size && position < end-1 {
			continue
		}
		if err := visit(positions); err != nil {
			return err
		}
		positions = positions[:0]
	}
	return nil
}

// begunSQL finds the rows in a range for which [Event.HasBegun] is true.
const begunSQL = `
	select event.posicao from unnest(@kinds::text[]) kind,
		lateral (select posicao, id from evento_arquivado where posicao between @first and @last offset 0) event,
		lateral (select * from efeito_aplicado where chave = event.id || ':' || kind offset 0) entry
	where reparo_iniciou(execucao_id, estado, desfecho, livre, pode_ter_saido)`

// skipBegunRows adds the rows that have begun to a set. That is far quicker than to read them.
func (r Reader) skipBegunRows(ctx context.Context, skipped *PositionSet) error {
	var kinds []string
	for kind, step := range r.Steps {
		if step.Per == "" && !step.IsUndo {
			kinds = append(kinds, kind)
		}
	}
	return r.eachPageOfPositions(Rows, skipped, func(positions []int64) error {
		if len(positions) == 0 {
			return nil
		}
		begun, err := db.Collect(ctx, r.Tx, pgx.RowTo[int64], begunSQL,
			pgx.StrictNamedArgs{"first": positions[0], "last": positions[len(positions)-1], "kinds": kinds})
		for _, position := range begun {
			skipped.Add(position)
		}
		return err
	})
}

// ToldRows returns the rows that a group was told about. Their values are fixed even if they have no step of their own.
func (r Reader) ToldRows(ctx context.Context) (*PositionSet, error) {
	told := new(PositionSet)
	return told, r.Each(ctx, Groups, nil, func(groups []*Event) error {
		for _, group := range groups {
			if group.WasTold() && !group.IsWhollyUndone() {
				for _, row := range group.Members {
					told.Add(row.Position)
				}
			}
		}
		return nil
	})
}

// EachAhead is like [Reader.Each], but reads the next page of a long list while the visitor works on this one. So the
// visitor must write nothing that a later page has. The connection for reading ahead goes back to the pool after each
// page, because the visitor may need one too.
func (r Reader) EachAhead(ctx context.Context, pool *pgxpool.Pool, list List, visit func([]*Event) error) error {
	if r.Lists[list].Events <= PageOfRows {
		return r.Each(ctx, list, nil, visit)
	}
	var page []*Event
	err := r.eachPageOfPositions(list, nil, func(positions []int64) error {
		var next []*Event
		var both errgroup.Group
		both.Go(func() error {
			return WithReader(ctx, pool, r.Record, func(ahead Reader) (err error) {
				ahead.ReadsContents = r.ReadsContents
				next, err = ahead.At(ctx, positions)
				return err
			})
		})
		if page != nil {
			both.Go(func() error { return visit(page) })
		}
		err := both.Wait()
		page = next
		return err
	})
	if err != nil {
		return err
	}
	return visit(page)
}
