package status

import (
	"cmp"
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/shellword"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/status/remedy"
)

// changes finds the new code that contradicts the past or does not start, and the overrides that wait. It notes how far
// comparisons are, and which code is in doubt.
func (r *reader) changes(ctx context.Context) error {
	current, err := query.CurrentChanges(ctx, r.from)
	for _, c := range current {
		switch apply := r.applyUnderWay(c.Simulation); {
		case c.NeedsPerson() && apply != nil:
			r.noteApproved(OfChange(c), *apply)
		case c.NeedsPerson():
			r.need(OfChange(c))
		case c.State == change.Comparing:
			r.note(OfChange(c))
		case c.Doubted:
			f := OfChange(c)
			f.What, f.Details, f.Count = message.StaysInDoubt(c.Handler), []message.Message{c.Doubt()}, 0
			r.note(f)
		default:
			continue
		}
		r.Changes = append(r.Changes, c)
	}
	if err != nil {
		return err
	}
	awaiting, err := query.AwaitingOverrides(ctx, r.from)
	for _, o := range awaiting {
		r.need(Finding{
			Kind: Override, What: message.OverrideAwaits(o.Name(), o.DecidedBy), Count: o.Keys, Since: &o.DecidedAt,
			Command: "reprise override show " + o.Name(), Decisions: remedy.OfOverride(o.Name()),
		})
	}
	return err
}

const unstoredValuesSQL = `select distinct manipulador from excecao where guardada_em is null and membros ? ''`

// unstoredValues notes the acceptances of columns that were made without the handler's configuration.
func (r *reader) unstoredValues(ctx context.Context) error {
	handlers, err := db.Collect(ctx, r.from, pgx.RowTo[string], unstoredValuesSQL)
	for _, handler := range handlers {
		r.note(Finding{Kind: Override, Subject: handler, Command: "reprise run --once", What: inBothLanguages(
			"the accepted values of %s are not stored yet; edits of its rows are accepted too until a pass stores them",
			"os valores aceitos de %s ainda não foram guardados; até uma passada guardá-los, edições também são aceitas",
			handler)})
	}
	return err
}

const spokenForSQL = `
	select execucao_id, true from mudanca where execucao_id = any($1)
	union select simulacao_id, true from reprocessamento where simulacao_id = any($1)
	-- A recount keeps the simulation that it replaces, and only the name then ties that one to its change.
	union select id, true from unnest($1::text[]) id
		join mudanca on numero = substring(id from '^change-([0-9]{1,18})(?:[.][0-9]+)?$')::bigint`

// spokenFor returns those of some partial simulations for which something else speaks: the finding of their change, or
// the apply that was approved from them.
func (r *reader) spokenFor(ctx context.Context, replays []record.Replay) (map[string]bool, error) {
	var ids []string
	for _, one := range replays {
		if one.State == record.Partial {
			ids = append(ids, one.ID)
		}
	}
	if len(ids) == 0 {
		return map[string]bool{}, nil
	}
	return db.Pairs[string, bool](ctx, r.from, spokenForSQL, ids)
}

// OfChange describes a change of code.
func OfChange(c change.Change) Finding {
	return Finding{
		Kind: Change, Subject: c.Name(), What: c.Headline(), Details: c.Details(), Count: c.Differences.Count(),
		Since: cmp.Or(c.OpenedAt, &c.SeenAt), Command: "reprise change show " + shellword.Quote(c.Handler),
		Ways: remedy.ForChange(c), Handler: c.Handler,
	}
}
