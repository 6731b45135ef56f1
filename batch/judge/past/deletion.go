package past

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/logrange"
	"reprise.dev/reprise/batch/record/scopesql"
	"reprise.dev/reprise/batch/replay"
)

// Deletion is the evidence that events were deleted or detached from the archive. Where Reprise counts versions, a key
// that has lost its events starts again at 1, and an apply keeps its stale row as the newer one.
type Deletion struct {
	Position *int64 `json:",omitempty"` // a source or a replay saw an event here, which is gone
	AtLeast  int64  `json:",omitempty"` // events that are gone, by the counts of imports and sources
	// Keys have a row that is newer than all their archived events; at most twenty of each table.
	Keys []KeyAhead `json:",omitempty"`
	// Unchecked is set if the role may not read the evidence.
	Unchecked bool `json:",omitempty"`
}

// KeyAhead is a key whose row has a version that its archived events do not reach.
type KeyAhead struct {
	OrderID                     string
	RowVersion, ArchivedVersion int64
	// Restarted is set if a replay has read a higher version than the archive has now. Without that proof the archive
	// may merely lag behind the row's writer.
	Restarted bool
}

func (d Deletion) hasRestartedKey() bool {
	return slices.ContainsFunc(d.Keys, func(key KeyAhead) bool { return key.Restarted })
}

// deletionSQL compares the archive with the oldest records of what it held. Where it begins proves nothing, because it
// may have begun mid-history. A purge keeps every row, and the reset of a source removes these records with the events.
//
// A partition begins at an event, unless it is the first of a scope of positions. A file that was imported twice counts
// once, because the second import may have restored its events.
const deletionSQL = `
	with held(first, last) as (
		select posicao, posicao
		from fonte, lateral (select de, ate from fonte_trecho where fonte = nome order by de limit 8) run,
			generate_series(0, 15) step, lateral (select de + (ate - de) * step / 15 as posicao) probe
		union
		select p.posicao_de,
			case when p.particao = 0 and r.posicao_de is not null then p.posicao_ate else p.posicao_de end
		from (select id, posicao_de from reprocessamento order by criado_em limit 8) r,
			lateral (select * from reprocessamento_particao where execucao_id = r.id order by particao limit 8) p
		where p.eventos > 0
	), added(events) as (
		select max(importados) from (select sha256, importados from importacao order by id limit 1000) i group by sha256
		union all select importados from fonte)
	select (select min(first) from held
			where ((select min(posicao) from evento_arquivado where posicao >= first) <= last) is not true),
		greatest(0, (select sum(events) from added)
			- (select coalesce(max(posicao)::numeric - min(posicao) + 1, 0) from` + logrange.View + `))::bigint`

// The keys of this many events are compared with their rows.
const (
	newestOfArchive = 10_000
	newestOfScope   = 1_000_000
)

// newestKeysSQL returns the keys of some types among the newest events of a scope.
const newestKeysSQL = `
	select distinct pedido_id
	from (select pedido_id, tipo from evento_arquivado event where` + scopesql.HasEvent + `
		order by ocorrido_em desc limit @newest) event
	where tipo = any(@types::text[])`

// keysAheadSQL is a format that takes the table, the condition that finds the row "c" of the key of "e", and its
// version. A witness is a replay whose first event is gone.
const keysAheadSQL = `
	with ahead as materialized (
		select e.pedido_id, c.%[3]s::bigint as row_version, archived.versao
		from unnest($1::text[]) e(pedido_id),
			lateral (select * from %[1]s c where %[2]s offset 0) c,
			lateral (select max(versao) as versao from evento_arquivado where pedido_id = e.pedido_id) archived
		where c.%[3]s > archived.versao order by e.pedido_id limit 20
	), witness as materialized (
		select id from (select id, faixa from reprocessamento order by criado_em limit 1000) r
		where not exists (select from evento_arquivado where posicao = lower(r.faixa) offset 0))
	select pedido_id as order_id, row_version, versao as archived_version, exists (
		select from witness, lateral (select from reprocessamento_diff d
			where d.execucao_id = witness.id and d.pedido_id = ahead.pedido_id and d.depois_versao > ahead.versao
			offset 0) seen) as restarted
	from ahead order by 1`

// FindDeletion looks for deleted events. If there are some, it compares the keys of the newest 10,000 events with the
// handlers' tables. It reads no more as the archive grows.
func FindDeletion(ctx context.Context, pool *pgxpool.Pool, reader *query.Reader) (Deletion, error) {
	var handlers []replay.Handler
	for _, name := range slices.Sorted(maps.Keys(reader.Handlers())) {
		handlers = append(handlers, reader.Handlers()[name])
	}
	v := Verifier{Pool: pool, Reader: reader}
	return v.findDeletion(ctx, handlers, record.Scope{}, newestOfArchive)
}

// checkDeletion reads the scope again only if events are gone and the comparison has met rows ahead of the archive.
func (v *Verifier) checkDeletion(ctx context.Context, h replay.Handler, s record.Scope, r Report) (Deletion, error) {
	var handlers []replay.Handler
	if r.Comparison.Omitted.Unexplained+r.Comparison.Differences.Unexplained > 0 {
		handlers = append(handlers, h)
	}
	return v.findDeletion(ctx, handlers, s, newestOfScope)
}

func (v *Verifier) findDeletion(ctx context.Context, handlers []replay.Handler, s record.Scope, newest int) (
	found Deletion, err error,
) {
	err = v.Pool.QueryRow(ctx, deletionSQL).Scan(&found.Position, &found.AtLeast)
	if refusal, ok := errors.AsType[*pgconn.PgError](err); ok && refusal.Code == pgerrcode.InsufficientPrivilege {
		return Deletion{Unchecked: true}, nil
	}
	if err != nil {
		return found, fmt.Errorf("look for deleted events: %w", err)
	}
	if found.Position == nil && found.AtLeast == 0 {
		return found, nil
	}
	for _, h := range handlers {
		keys, err := v.keysAhead(ctx, h, s, newest)
		if err != nil {
			return found, fmt.Errorf("look for restarted versions of %s: %w", h.Name(), err)
		}
		found.Keys = append(found.Keys, keys...)
	}
	return found, nil
}

func (v *Verifier) keysAhead(ctx context.Context, h replay.Handler, s record.Scope, newest int) (keys []KeyAhead,
	err error,
) {
	table, err := v.Reader.Table(ctx, h)
	if err != nil || table == nil {
		return nil, err
	}
	sql := fmt.Sprintf(keysAheadSQL, table.Name, table.MatchEvent("c", "e.pedido_id"), table.Version)
	err = db.LongTx(ctx, v.Pool, func(tx pgx.Tx) error {
		names, err := db.Collect(ctx, tx, pgx.RowTo[string], newestKeysSQL,
			scopesql.Args(s, pgx.StrictNamedArgs{"newest": newest, "types": h.Types()}))
		if err != nil {
			return err
		}
		// A key that does not fit the table's column would fail the statement.
		names = slices.DeleteFunc(names, func(name string) bool { return table.CheckKey(name) != nil })
		keys, err = db.Collect(ctx, tx, pgx.RowToStructByName[KeyAhead], sql, names)
		return err
	})
	return keys, err
}
