package recovery

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/logrange"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/send/doubt"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// A recovery is often run from a host without the runners' configuration. The database knows which types of event
// their handlers take, so a stand-in puts their ranges in doubt. It doubts every kind of effect, because a deploy of
// the lost time may have added one. It cannot list the effects: each becomes uncertain when something first tries to
// send it.

// standIn has the types of a handler that this host cannot run.
type standIn struct {
	// name is empty if the database does not know it.
	name  string
	types []string
}

func (h standIn) Name() string { return h.name }

func (h standIn) Types() []string { return h.types }

func (standIn) Kinds() []string { return []string{doubt.Any} }

func (standIn) State() *replay.Table { return nil }

func (standIn) Meaning() map[string]string { return nil }

func (standIn) Project(context.Context, []replay.Event) ([]replay.Result, error) {
	return nil, errors.ErrUnsupported
}

const (
	// recordedSQL returns the newest settings of each handler that was at work: it has a live checkpoint or an open
	// apply, or a process or a replay had it in the last two days that the database knows of.
	recordedSQL = `
		with recorded as (
			select handler, meaning, visto_em as at
			from executor, jsonb_each(nullif(significado, 'null')) settings(handler, meaning)
			union all
			select manipulador, significado, criado_em from reprocessamento where experimento is null
		), at_work as (
			select substr(execucao_id, length(@checkpoint_prefix) + 1) as handler from reprocessamento_checkpoint
			where starts_with(execucao_id, @checkpoint_prefix)
			union
			select manipulador from reprocessamento where id in (` + openAppliesSQL + `)
			union
			select handler from recorded
			where meaning is not null and at > (select vista_em from efeito_continuidade) - interval '2 days')
		select handler, (select meaning from recorded where handler = at_work.handler and meaning is not null
			order by at desc limit 1) as meaning
		from at_work order by handler`

	// sampledSQL returns the types, other than @taken, of the newest events for which @consumer has sent effects. A
	// collation that ignores punctuation puts the keys of other events into the range; the limit bounds that cost.
	sampledSQL = `
		select event.tipo
		from (select id, tipo from evento_arquivado order by posicao desc limit 10000) event, lateral (
			select * from efeito_aplicado where chave > event.id || ':' and chave < event.id || ':zzzz'
			order by chave limit 64) entry
		where entry.evento_id = event.id and entry.execucao_id = @consumer and event.tipo <> all(@taken::text[])
		group by 1 order by 1`
)

// standIns returns one for each handler that was at work and that this host lacks, and one for the types of event that
// none takes although a live consumer has sent for them. It refuses if the database knows only the name of a handler: a
// recovery without it would let its consumer send effects again.
func (s Recoverer) standIns(ctx context.Context) (list []standIn, err error) {
	type recordedHandler struct {
		Handler string
		Meaning record.Meaning
	}
	atWork, err := db.Collect(ctx, s.Pool, pgx.RowToStructByName[recordedHandler], recordedSQL,
		pgx.StrictNamedArgs{"checkpoint_prefix": ledger.Live + "/"})
	if err != nil {
		return nil, fmt.Errorf("handlers that were at work: %w", err)
	}
	taken := []string{}
	for _, h := range s.Handlers {
		taken = append(taken, h.Types()...)
	}
	for _, settings := range atWork {
		if _, err := s.Handlers.Get(settings.Handler); err == nil || record.IsSchedule(settings.Handler) {
			continue
		}
		handler, isKnown := standInFor(settings.Handler, settings.Meaning)
		if !isKnown {
			return nil, unknownHandler(settings.Handler)
		}
		list = append(list, handler)
		taken = append(taken, handler.types...)
	}
	others, err := db.Collect(ctx, s.Pool, pgx.RowTo[string], sampledSQL,
		pgx.StrictNamedArgs{"taken": taken, "consumer": ledger.Live})
	if err != nil {
		return nil, fmt.Errorf("effects of the newest events: %w", err)
	}
	if len(others) > 0 {
		list = append(list, standIn{types: others})
	}
	// Without any configuration nothing rules out a handler, or a type, that began its work in the lost time.
	if len(list) > 0 && !record.Sends(s.Rules) {
		list = append(list, standIn{types: []string{doubt.Any}})
	}
	return list, nil
}

// standInFor reads the types from the stored settings of a handler.
func standInFor(name string, meaning record.Meaning) (handler standIn, isKnown bool) {
	handler.name = name
	for _, section := range []string{"handlers." + name, "commission"} {
		isKnown = isKnown || json.Unmarshal([]byte(meaning[section+".events"]), &handler.types) == nil
	}
	return handler, isKnown
}

func isStandIn(h replay.Handler) bool {
	_, is := h.(standIn)
	return is
}

// untakenSQL returns the types of the newest events beyond $1, and whether any event has one of $1.
const untakenSQL = `
	select coalesce(array_agg(distinct tipo) filter (where tipo <> all($1::text[])), '{}'),
		exists (select from evento_arquivado where tipo = any($1::text[]))
	from (select tipo from` + logrange.View + `order by posicao desc limit 10000) newest`

// untakenTypes returns the types of the newest events that none of some handlers takes. It refuses if they take no
// event at all: a recovery would then doubt nothing, and seem to have found nothing.
func (s Recoverer) untakenTypes(ctx context.Context, handlers []doubt.Range) (untaken []string, err error) {
	taken := []string{}
	for _, events := range handlers {
		taken = append(taken, events.Handler.Types()...)
	}
	var takesSome bool
	if err := s.Pool.QueryRow(ctx, untakenSQL, taken).Scan(&untaken, &takesSome); err != nil {
		return nil, fmt.Errorf("types of the newest events: %w", err)
	}
	if len(untaken) > 0 && !takesSome {
		return nil, bilingual.Errorf(
			"recover: neither this configuration nor the database knows a handler for the archived events, such as "+
				"those of type %q; use the configuration of the runners: %w",
			"recuperar: nem esta configuração nem o banco conhece um manipulador para os eventos arquivados, como os "+
				"do tipo %q; use a configuração dos executores: %w", untaken[0], record.ErrState)
	}
	if slices.Contains(taken, doubt.Any) {
		return nil, nil
	}
	return untaken, nil
}

func unknownHandler(name string) error {
	return bilingual.Errorf(
		"recover: this configuration lacks the handler %q, and the database does not know what it sends; use the "+
			"configuration of the runners, or run \"reprise live forget\" if its consumer is gone: %w",
		"recuperar: falta nesta configuração o manipulador %q, e o banco não sabe o que ele envia; use a "+
			"configuração dos executores, ou rode \"reprise live forget\" se o consumidor dele não existe mais: %w",
		name, record.ErrState)
}
