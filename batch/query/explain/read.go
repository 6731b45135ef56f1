package explain

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
)

// Finds an order by id, event or effect. $1: the given text; $2: the event of an effect with that key.
const orderSQL = `
	select coalesce(
		(select pedido_id from evento_arquivado where pedido_id = $1 limit 1),
		(select pedido_id from evento_arquivado where id = $1),
		(select pedido_id from evento_arquivado where id = $2), $1)`

func (r *reader) order(ctx context.Context) error {
	event, _, _ := ledger.SplitKey(r.ID)
	return r.tx.QueryRow(ctx, orderSQL, r.ID, event).Scan(&r.ID)
}

const (
	eventsSQL = `
		select posicao as position, id, tipo as type, pedido_id as order_id, versao as version, payload,
			case when isfinite(ocorrido_em) then ocorrido_em else 'epoch' end as occurred_at, metadados_origem as metadata
		from (select * from evento_arquivado where pedido_id = $1 order by versao desc limit 100) e order by versao`
	earlierSQL = `select count(*) from evento_arquivado where pedido_id = $1 and versao < $2`
)

func (r *reader) events(ctx context.Context) error {
	events, err := db.Collect(ctx, r.tx, pgx.RowToStructByNameLax[replay.Event], eventsSQL, r.ID)
	if err != nil || len(events) == 0 {
		return err
	}
	r.Events = make([]Event, len(events))
	for i, e := range events {
		r.Events[i].Event = e
	}
	return r.tx.QueryRow(ctx, earlierSQL, r.ID, events[0].Version).Scan(&r.Earlier)
}

// A replay has processed an event if its scope contains it. $2, $3, $4: positions, instants and types of the events.
const runsSQL = `
	select * from (
		select r.id, r.manipulador, r.modo, r.estado, coalesce(r.iniciado_em, r.criado_em), r.pedido_por,
			coalesce(r.aprovado_por, ''), r.revertido_em, t.posicoes,
			d.pedido_id is not null, d.antes, coalesce(d.depois, 0), d.antes_versao, d.depois_versao,
			d.antes_estado::text, d.depois_estado::text
		from reprocessamento r
			cross join lateral (
				select array_agg(e.posicao) as posicoes
				from unnest($2::bigint[], $3::timestamptz[], $4::text[]) e(posicao, em, tipo)
				where r.faixa @> e.posicao and (r.janela_de is null or e.em >= r.janela_de)
					and (r.janela_ate is null or e.em < r.janela_ate) and (r.tipos = '{}' or e.tipo = any(r.tipos))) t
			left join lateral (
				select * from reprocessamento_diff where execucao_id = r.id and pedido_id = $1 limit 1) d on true
		where t.posicoes is not null and (r.pedidos = '{}' or $1 = any(r.pedidos))
		order by r.criado_em desc limit 50) r
	order by 5, 1`

func (r *reader) runs(ctx context.Context) (err error) {
	var positions []int64
	var times []time.Time
	var types []string
	for _, e := range r.Events {
		positions, times, types = append(positions, e.Position), append(times, e.OccurredAt), append(types, e.Type)
	}
	r.Runs, err = db.Collect(ctx, r.tx, func(row pgx.CollectableRow) (run Run, err error) {
		var changed bool
		var before, after *string
		d := record.DiffRow{OrderID: r.ID}
		err = row.Scan(&run.ID, &run.Handler, &run.Mode, &run.State, &run.At, &run.RequestedBy, &run.ApprovedBy,
			&run.Reverted, &run.Positions, &changed, &d.Before, &d.After, &d.BeforeVersion, &d.AfterVersion,
			&before, &after)
		if changed {
			d.BeforeState, d.AfterState, run.Diff = raw(before), raw(after), &d
			if after != nil { // null is a deletion
				d.AfterState = json.RawMessage(*after)
			}
		}
		if t := r.tables[run.Handler]; t != nil {
			run.Shape = t.Shape()
		}
		return run, err
	}, runsSQL, r.ID, positions, times, types)
	return err
}

// states reads the handlers' tables, and determines the writer of each state.
func (r *reader) states(ctx context.Context) error {
	for _, name := range slices.Sorted(maps.Keys(r.tables)) {
		t := r.tables[name]
		if t == nil || t.CheckKey(r.ID) != nil {
			continue
		}
		found, err := db.Collect(ctx, r.tx, func(row pgx.CollectableRow) (s State, err error) {
			var key string
			var values *string
			err = row.Scan(&key, &s.Version, &values)
			s.Handler, s.Table, s.Values = name, t.Name, raw(values)
			return s, err
		}, t.States, []string{r.ID})
		if err != nil {
			return err
		}
		if len(found) == 0 {
			if err := r.nameRepair(ctx, t, &State{Handler: name}); err != nil {
				return err
			}
			tombstones, err := db.Pairs[string, int64](ctx, r.tx, t.Versions, []string{r.ID})
			if err != nil {
				return err
			}
			if version, ok := tombstones[r.ID]; version == state.MarkedVersion {
				r.deleted = append(r.deleted, message.StateMarked(t.Name))
			} else if ok {
				r.deleted = append(r.deleted, message.StateDeleted(t.Name, version))
			}
		}
		for _, s := range found {
			if t.Touched != "" {
				touched := `select ` + t.Touched + `::timestamptz from ` + t.Name + ` c where ` +
					t.MatchEvent("c", "$1::text")
				if err := r.tx.QueryRow(ctx, touched, r.ID).Scan(&s.At); err != nil {
					return err
				}
			}
			r.author(&s)
			if err := r.nameRepair(ctx, t, &s); err != nil {
				return err
			}
			r.States = append(r.States, s)
		}
	}
	return nil
}

const failuresSQL = `
	select execucao_id, posicao, motivo, motivo_msg from reprocessamento_falha
	where execucao_id = any($1) and posicao = any($2) order by criado_em`

func (r *reader) failures(ctx context.Context) error {
	ids := r.runIDs()
	for name := range r.handlers {
		ids = append(ids, record.LiveCheckpoint(name))
	}
	var positions []int64
	for _, e := range r.Events {
		positions = append(positions, e.Position)
	}
	r.failed = map[int64][]Outcome{}
	_, err := db.Collect(ctx, r.tx, func(row pgx.CollectableRow) (o Outcome, err error) {
		var position int64
		var text string
		var code []byte
		err = row.Scan(&o.Run, &position, &text, &code)
		o.Did, o.Reason = Failed, message.Read(text, code)
		r.failed[position] = append(r.failed[position], o)
		return o, err
	}, failuresSQL, ids, positions)
	return err
}

func (r *reader) runIDs() []string {
	ids := make([]string, len(r.Runs))
	for i, run := range r.Runs {
		ids[i] = run.ID
	}
	return ids
}

// Effects without a part are found by key, the others by event.
const effectsSQL = `
	select e.chave, e.evento_id, e.tipo_efeito, e.estado, coalesce(e.desfecho, ''), coalesce(e.motivo, ''),
		e.execucao_id, e.conteudo::text, coalesce(e.tentativa_em, e.criado_em), e.atualizado_em, e.resultado::text
	from (
		select e.* from unnest($1::text[]) i(id) cross join unnest($2::text[]) k(tipo)
			cross join lateral (select * from efeito_aplicado where chave = i.id || ':' || k.tipo limit 1) e
		union all
		select * from efeito_aplicado where evento_id = any($1) and chave <> evento_id || ':' || tipo_efeito) e
	order by e.criado_em, e.chave limit 1000`

// kindsOfRunsSQL finds the kinds that this host's configuration may lack, such as the steps of a repair file.
const kindsOfRunsSQL = `
	select distinct jsonb_object_keys(politica) from reprocessamento where id = any($1) and jsonb_typeof(politica) = 'object'`

func (r *reader) effects(ctx context.Context) error {
	kinds, err := db.Collect(ctx, r.tx, pgx.RowTo[string], kindsOfRunsSQL, r.runIDs())
	if err != nil {
		return err
	}
	ids, at := make([]string, len(r.Events)), map[string]int{}
	for _, h := range r.handlers {
		kinds = append(kinds, h.Kinds()...)
	}
	slices.Sort(kinds)
	for i, e := range r.Events {
		ids[i], at[e.ID] = e.ID, i
	}
	list, err := db.Collect(ctx, r.tx, func(row pgx.CollectableRow) (e Effect, err error) {
		var content, answer *string
		err = row.Scan(&e.Key, &e.EventID, &e.Kind, &e.State, &e.Result, &e.Reason, &e.Execution, &content, &e.At,
			&e.Since, &answer)
		if e.State == ledger.Done && e.Result == "" {
			e.Result = ledger.Applied // a consumer that stores no results
		}
		e.Content, e.Answer = raw(content), raw(answer)
		return e, err
	}, effectsSQL, ids, slices.Compact(kinds))
	for _, e := range list {
		event := &r.Events[at[e.EventID]]
		event.Effects = append(event.Effects, e)
	}
	return err
}

// each returns the effects of the order by key.
func (r *reader) each() map[string]*Effect {
	all := map[string]*Effect{}
	for i := range r.Events {
		for j := range r.Events[i].Effects {
			e := &r.Events[i].Effects[j]
			all[e.Key] = e
		}
	}
	return all
}

const divergencesSQL = `
	select chave, execucao_id, enviaria::text from reprocessamento_divergencia
	where execucao_id = any($1) and chave = any($2)`

// divergences reads the content that the newest ended replay would have sent instead. It overrides older replays.
func (r *reader) divergences(ctx context.Context) error {
	all := r.each()
	_, err := db.Collect(ctx, r.tx, func(row pgx.CollectableRow) (d Divergence, err error) {
		var key string
		var content *string
		err = row.Scan(&key, &d.Run, &content)
		d.Content = raw(content)
		if e := all[key]; e != nil && r.looked(e) == d.Run {
			e.Would = &d
		}
		return d, err
	}, divergencesSQL, r.runIDs(), slices.Collect(maps.Keys(all)))
	return err
}

// looked returns the newest ended replay that computed the effect; "" if there is none.
func (r *reader) looked(e *Effect) (id string) {
	at := slices.IndexFunc(r.Events, func(event Event) bool { return event.ID == e.EventID })
	for _, run := range r.Runs {
		if h := r.handlers[run.Handler]; (run.State == record.Done || run.State == record.Partial) && h != nil &&
			slices.Contains(h.Kinds(), e.Kind) && slices.Contains(run.Positions, r.Events[at].Position) {
			id = run.ID
		}
	}
	return id
}

// A shared log record counts for each of its effects.
const logSQL = `
	select * from (
		select chave, criado_em, tipo, '', detalhe from efeito_ocorrencia
		where chave = any($1) and tipo <> 'decisao-recusada' -- the decisions have it too
		union all
		select chave, criado_em, decisao, revisor, nota from efeito_revisao where chave = any($1)
		union all
		select e.chave, r.criado_em, r.decisao, r.revisor, r.nota from unnest($1::text[], $2::text[]) e(chave, execucao)
			join efeito_revisao r on r.id = substring(e.execucao from '^semeadura/([0-9]+)$')::bigint) l
	order by 2 limit 1000`

func (r *reader) log(ctx context.Context) error {
	all := r.each()
	keys, runs := slices.Sorted(maps.Keys(all)), []string{}
	for _, key := range keys {
		runs = append(runs, all[key].Execution)
	}
	_, err := db.Collect(ctx, r.tx, func(row pgx.CollectableRow) (l Entry, err error) {
		var key string
		err = row.Scan(&key, &l.At, &l.What, &l.By, &l.Note)
		if e := all[key]; e != nil {
			e.Log = append(e.Log, l)
		}
		return l, err
	}, logSQL, keys, runs)
	return err
}

// raw returns stored JSON; nil if there is none, or if it is null, the content of a retraction.
func raw(text *string) json.RawMessage {
	if text == nil || *text == "null" {
		return nil
	}
	return json.RawMessage(*text)
}
