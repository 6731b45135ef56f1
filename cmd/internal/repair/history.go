package repair

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/scopesql"
)

// Name returns what the simulations of a repair are named after. It does not depend on how the scope was written.
func Name(q record.Request) string {
	scope := query.InUTC(q.Scope)
	scope.Zone = ""
	scope.Types = slices.Compact(slices.Sorted(slices.Values(scope.Types)))
	scope.Orders = slices.Compact(slices.Sorted(slices.Values(scope.Orders)))
	encoded, _ := json.Marshal([]any{q.Handler, scope, q.Rewrite}) // These values always have an encoding.
	sum := sha256.Sum256(encoded)
	return fmt.Sprintf("repair-%x", sum[:5])
}

// History is what earlier runs of a repair have left.
type History struct {
	// Simulation is the newest one, unless it was approved or cancelled.
	Simulation *record.Replay
	// Record has the plans that were shown, oldest first.
	Record []Entry
	// Shown is the simulation of the last of those; nil if there is none, or if it was removed.
	Shown *record.Replay
	// LeftOut is what the newest approval has left out, with the keys beyond its scope that earlier ones have.
	LeftOut record.Exclusion
	// Unfinished has the applies that still have something to do, whoever approved them; oldest first.
	Unfinished []record.Replay
	// Held are the other applies that have ended with effects which no approval covered.
	Held []record.Replay
	// Last is the newest apply; nil without one.
	Last *record.Replay
	// NextID is the name for a new simulation.
	NextID string

	name string
}

const historySQL = query.SelectReplaysSQL + `
	where starts_with(coalesce(simulacao_id, id), $1) order by criado_em, id`

// Read returns the history of the repair with this name.
func Read(ctx context.Context, q db.Querier, name string) (History, error) {
	prefix := name + "-"
	all, err := query.SelectReplays(ctx, q, historySQL, prefix)
	if err != nil {
		return History{}, err
	}
	h := History{name: name}
	var last int
	for _, r := range all {
		n, err := strconv.Atoi(strings.TrimPrefix(r.ID, prefix))
		switch {
		case r.Simulation != "":
			if h.Simulation != nil && h.Simulation.ID == r.Simulation {
				h.Simulation = nil
			}
			beyondScope := keysBeyond(r.Scope, h.LeftOut.Orders)
			h.Last = &r
			h.LeftOut = exclusionOf(r, all)
			h.LeftOut.Orders = slices.Concat(beyondScope, h.LeftOut.Orders)
			if IsUnfinished(r) {
				h.Unfinished = append(h.Unfinished, r)
			} else if r.State == record.Partial && !r.Closed() && r.Summary != nil && r.Summary.AllEffects().Held > 0 {
				h.Held = append(h.Held, r)
			}
		case err == nil:
			last, h.Simulation = max(last, n), nil
			if r.Mode == record.Simulate && r.State != record.Cancelled {
				h.Simulation = &r
			}
		}
	}
	if h.Record, err = readRecord(ctx, q, name, all); err != nil {
		return h, err
	}
	for _, entry := range h.Record {
		n, _ := strconv.Atoi(strings.TrimPrefix(entry.Plan, prefix)) // The name of a removed plan is not used again.
		last, h.Shown = max(last, n), find(all, entry.Plan)
	}
	h.NextID = prefix + strconv.Itoa(last+1)
	return h, nil
}

// keysBeyond returns those of some keys that a scope does not cover, and of which its approval therefore says nothing.
func keysBeyond(scope record.Scope, keys []string) []string {
	isCovered := func(key string) bool { return len(scope.Orders) == 0 || slices.Contains(scope.Orders, key) }
	return slices.DeleteFunc(slices.Clone(keys), isCovered)
}

// Unapproved returns the id of the plan that was shown last, or "" if that has an approval.
func (h History) Unapproved() string {
	if len(h.Record) == 0 || h.Record[len(h.Record)-1].Apply != "" {
		return ""
	}
	return h.Record[len(h.Record)-1].Plan
}

// entriesSQL joins the effects "entry" of the row "event" and the kind "kind.name". No index has the event alone, so
// a plain join would read the whole ledger.
const entriesSQL = `
	lateral (
		select * from efeito_aplicado where chave = event.id || ':' || kind.name
		union all
		select * from efeito_aplicado
		where evento_id = event.id and tipo_efeito = kind.name and chave <> evento_id || ':' || tipo_efeito
		offset 0) entry`

const movedSQL = `
	select exists (
		select from evento_arquivado event, unnest(@kinds::text[]) kind(name),` + entriesSQL + `
		where entry.atualizado_em > @queued_at and` + scopesql.HasEvent + `)`

// HasLedgerMoved reports whether an effect of a simulation's events was seeded, sent or decided since it was queued.
func HasLedgerMoved(ctx context.Context, q db.Querier, simulation record.Replay) (moved bool, err error) {
	kinds := record.KindNames(simulation.Rules, slices.Collect(maps.Keys(simulation.Rules))...)
	args := scopesql.Args(simulation.Scope, pgx.StrictNamedArgs{"queued_at": simulation.CreatedAt, "kinds": kinds})
	err = q.QueryRow(ctx, movedSQL, args).Scan(&moved)
	return moved, err
}

// Decided says which decisions about a handler's results have come into force since a replay was queued.
type Decided struct{ HasAcceptance, HasOverride bool }

const decidedSinceSQL = `
	select count(mudanca) > 0 as has_acceptance, count(*) > count(mudanca) as has_override
	from excecao where manipulador = $1 and vigente_em > $2`

// DecidedSince returns the decisions that a replay may not know of.
func DecidedSince(ctx context.Context, q db.Querier, r record.Replay) (Decided, error) {
	return db.One[Decided](ctx, q, decidedSinceSQL, r.Handler, r.CreatedAt)
}

var purgedSQL = `
	select exists (select from efeito_revisao where decisao = 'expurgar' and criado_em > @queued_at) and exists (
		select from evento_arquivado event
		where event.payload = expurgo_marca() and (event.metadados_origem ? 'apagado') is not true and` + scopesql.HasEvent + `)`

// WasPurged reports whether a purge by age may have taken the list or the events of a simulation. Its plan would then
// look empty, although its effects are still owed. An erasure takes only what nobody owes any more.
func WasPurged(ctx context.Context, q db.Querier, simulation record.Replay) (wasPurged bool, err error) {
	hasList, err := query.Binds(ctx, q, simulation)
	if err != nil || !hasList {
		return true, err
	}
	args := scopesql.Args(simulation.Scope, pgx.StrictNamedArgs{"queued_at": simulation.CreatedAt})
	err = q.QueryRow(ctx, purgedSQL, args).Scan(&wasPurged)
	return wasPurged, err
}

// A seed of a repair has its name as the note, and the repair's replays move only once that seed is complete. The
// record of "review match" names no files, and completes no seed.
const openSeedSQL = `
	select exists (
		select from (select id, nota, criado_em from efeito_revisao
			where decisao = 'semear' and motivo_antes is distinct from '' order by id desc limit 1) seed
		where nota = $1 and not semeadura_retirada('semeadura/' || id) and not exists (
			select from reprocessamento
			where starts_with(coalesce(simulacao_id, id), $1 || '-') and atualizado_em > seed.criado_em))`

// MayLackSeed reports whether the newest seed is this repair's, and may have been interrupted.
func MayLackSeed(ctx context.Context, q db.Querier, name string) (mayLack bool, err error) {
	err = q.QueryRow(ctx, openSeedSQL, name).Scan(&mayLack)
	return mayLack, err
}
