package archive

import (
	"context"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/record/logrange"
)

// view is the part of the archive that concerns a batch. It grows by the rows that are judged new, so that the borders
// of batches do not matter.
type view struct {
	*Appender
	q db.Querier

	indexed   bool // new rows are added to the next four maps
	ids       map[string]*event
	origins   map[string][]*event
	positions map[int64]string
	versions  map[version]string

	newest map[string]*newest // by order, where versions are counted
	last   int64              // position
}

type event struct {
	id, kind, order, source string
	header                  string // the id in its metadata
	position, version, at   int64
	payload                 []byte
	history                 bool
	archived                bool // before this batch
}

type version struct {
	order  string
	number int64
}

type newest struct {
	version, at int64
	met         bool // it is among the rows that were judged
}

// Each statement looks its keys up one by one, whatever the planner estimates.
const (
	// The server compares payloads faster, and returns only those that differ from $2.
	byIDSQL = `
		select u.i, a.id, a.tipo, a.pedido_id, coalesce(a.metadados_origem->>'ce_source', ''), a.posicao, a.versao,
			a.ocorrido_em, a.historico is true, nullif(a.payload, u.payload::jsonb)::text,
			coalesce(a.metadados_origem->>'ce_id', a.metadados_origem->>'id', '')
		from unnest($1::text[], $2::text[]) with ordinality u(id, payload, i)
		cross join lateral (select * from evento_arquivado where id = u.id limit 1) a`

	byOriginSQL = `
		select u.origem, o.evento_id from unnest($1::text[]) u(origem)
		cross join lateral (select evento_id from evento_origem where origem = u.origem offset 0) o`

	anyOriginSQL = `select exists (select from evento_origem)`

	takenSQL = `
		select * from (
			select u.*, coalesce((select id from evento_arquivado where posicao = u.posicao limit 1), '') as na_posicao,
				coalesce((select id from evento_arquivado where pedido_id = u.pedido and versao = u.versao limit 1), '') as na_versao
			from unnest($1::bigint[], $2::text[], $3::bigint[]) u(posicao, pedido, versao) offset 0) t
		where na_posicao <> '' or na_versao <> ''`

	newestSQL = `
		select u.pedido, a.* from unnest($1::text[]) u(pedido)
		cross join lateral (
			select versao, ocorrido_em from evento_arquivado where pedido_id = u.pedido order by versao desc limit 1) a`

	lastSQL = `select coalesce(max(posicao), 0) from` + logrange.View
)

func (a *Appender) newView(q db.Querier) *view {
	return &view{
		Appender: a, q: q, ids: map[string]*event{}, origins: map[string][]*event{}, positions: map[int64]string{},
		versions: map[version]string{}, newest: map[string]*newest{},
	}
}

// each scans the rows of a statement into targets.
func (v *view) each(ctx context.Context, sql string, args, targets []any, f func()) error {
	if v.Dry {
		sql = strings.ReplaceAll(sql, "evento_arquivado", "importacao_tudo")
	}
	rows, err := v.q.Query(ctx, sql, args...)
	if err == nil {
		_, err = pgx.ForEachRow(rows, targets, func() error { f(); return nil })
	}
	return err
}

func (a *Appender) look(ctx context.Context, q db.Querier, rows []decode.Row) (*view, error) {
	v := a.newView(q)
	aliased, err := a.Aliased(ctx, q, rows)
	if v.indexed = aliased || a.careful; err == nil && v.indexed {
		err = v.readNames(ctx, rows, a.careful)
	}
	if err == nil && a.careful {
		err = v.readTaken(ctx, rows)
	}
	if err == nil {
		err = v.readEnds(ctx, rows)
	}
	return v, err
}

// Aliased reports whether the archive may have some rows under other ids.
func (a *Appender) Aliased(ctx context.Context, q db.Querier, rows []decode.Row) (aliased bool, err error) {
	carried := false
	for i := range rows {
		if len(a.aliases(&rows[i])) > 0 {
			return true, nil
		}
		carried = carried || namesOf(&rows[i]).Origin != ""
	}
	if carried {
		err = q.QueryRow(ctx, anyOriginSQL).Scan(&aliased)
	}
	return aliased, err
}

// readNames reads the events with the ids of rows, if own is set, and then those with the origins or aliases of the
// rows that are still in question.
func (v *view) readNames(ctx context.Context, rows []decode.Row, own bool) error {
	var ids, payloads, origins []string
	for i := 0; own && i < len(rows); i++ {
		ids, payloads = append(ids, string(rows[i].ID)), append(payloads, string(rows[i].Payload))
	}
	if err := v.readEvents(ctx, ids, payloads); err != nil {
		return err
	}
	ids = ids[:0]
	for i := range rows {
		r := &rows[i]
		if e := v.ids[string(r.ID)]; r.Place == nil || e != nil && e.source == r.Names.Source && e.differences(r) == "" {
			continue
		}
		if ids = append(ids, v.aliases(r)...); r.Names.Origin != "" {
			origins = append(origins, r.Names.Origin)
		}
	}
	var links [][2]string
	if len(origins) > 0 {
		var link [2]string
		if err := v.each(ctx, byOriginSQL, []any{origins}, []any{&link[0], &link[1]}, func() {
			links, ids = append(links, link), append(ids, link[1])
		}); err != nil {
			return err
		}
	}
	err := v.readEvents(ctx, ids, nil)
	for _, link := range links {
		if e := v.ids[link[1]]; e != nil {
			v.origins[link[0]] = append(v.origins[link[0]], e)
		}
	}
	return err
}

// readEvents reads events by their ids. payloads, unless nil, are those that they probably have.
func (v *view) readEvents(ctx context.Context, ids, payloads []string) error {
	if len(ids) == 0 {
		return nil
	}
	var i int
	var e event
	var at pgtype.Timestamptz
	targets := []any{
		&i, &e.id, &e.kind, &e.order, &e.source, &e.position, &e.version, &at, &e.history, &e.payload, &e.header,
	}
	return v.each(ctx, byIDSQL, []any{ids, payloads}, targets, func() {
		found := e
		found.archived = true
		if found.at = at.Time.UnixMicro(); found.payload == nil {
			found.payload = []byte(payloads[i-1])
		}
		if v.ids[e.id] == nil {
			v.ids[e.id] = &found
		}
	})
}

// readTaken reads who has the numbers that unknown rows bring.
func (v *view) readTaken(ctx context.Context, rows []decode.Row) error {
	var positions, numbers []int64
	var orders []string
	for i := range rows {
		r := &rows[i]
		if (r.Position != 0 || r.Version != 0) && v.identify(r).New {
			positions, numbers = append(positions, r.Position), append(numbers, r.Version)
			orders = append(orders, string(r.Order))
		}
	}
	var position int64
	var key version
	var atPosition, atVersion string
	return v.each(ctx, takenSQL, []any{positions, orders, numbers},
		[]any{&position, &key.order, &key.number, &atPosition, &atVersion},
		func() { v.positions[position], v.versions[key] = atPosition, atVersion })
}

// readEnds reads the numbers after which those of rows are counted.
func (v *view) readEnds(ctx context.Context, rows []decode.Row) error {
	var orders []string
	numbered := true
	for i := range rows {
		r := &rows[i]
		numbered = numbered && r.Position != 0 && r.Version != 0
		if r.Version == 0 && v.newest[string(r.Order)] == nil {
			order := string(r.Order)
			orders, v.newest[order] = append(orders, order), new(newest)
		}
	}
	if numbered {
		return nil
	}
	if err := v.each(ctx, lastSQL, nil, []any{&v.last}, func() {}); err != nil {
		return err
	}
	var order string
	var number int64
	var at pgtype.Timestamptz
	return v.each(ctx, newestSQL, []any{orders}, []any{&order, &number, &at}, func() {
		*v.newest[order] = newest{version: number, at: at.Time.UnixMicro()}
	})
}
