package status

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
)

// countLimit bounds the cost of counting effects.
const countLimit = 100_000

const uncertainSQL = `
	select consultada as asked, coalesce(motivo, '') as reason, count(*) as effects, min(atualizado_em) as oldest
	from (select motivo, atualizado_em, consultar_em is not null as consultada from efeito_aplicado
		where estado = 'incerto' order by atualizado_em, chave limit $1) e
	group by 1, 2 order by 3 desc, 2`

const matchCommand = "reprise review match FILE"

func commandForUncertain(effects int64) string {
	if effects > 1 {
		return matchCommand
	}
	return "reprise review list"
}

// uncertain counts the uncertain effects, separately for those that wait for a person and those with a pending look-up.
func (r *reader) uncertain(ctx context.Context) error {
	type group struct {
		Asked   bool
		Reason  message.Word
		Effects int64
		Oldest  time.Time
	}
	groups, err := db.Collect(ctx, r.from, pgx.RowToStructByName[group], uncertainSQL, countLimit)
	if err != nil {
		return fmt.Errorf("uncertain effects: %w", err)
	}
	toDecide := Finding{Kind: Uncertain, Command: "reprise review list"}
	inQuestion := toDecide
	for _, g := range groups {
		f := &toDecide
		if g.Asked {
			f = &inQuestion
		}
		f.Count += g.Effects
		if f.Since == nil || g.Oldest.Before(*f.Since) {
			f.Since = &g.Oldest
		}
		if g.Reason != "" {
			f.Details = append(f.Details, message.Counted(g.Effects, g.Reason))
		}
	}
	all := toDecide.Count + inQuestion.Count
	toDecide.What = bounded(message.Uncertain(toDecide.Count), all)
	inQuestion.What = bounded(message.Asked(inQuestion.Count), all)
	if toDecide.Count > 1 {
		toDecide.Details = append(toDecide.Details, inBothLanguages(
			"the provider's list settles many at once: %s", "a lista do provedor resolve muitos de uma vez: %s", matchCommand))
	}
	if toDecide.Count > 0 {
		r.need(toDecide)
	}
	if inQuestion.Count > 0 {
		r.note(inQuestion)
	}
	return nil
}

// bounded marks a count that reached the limit.
func bounded(what message.Message, counted int64) message.Message {
	if counted >= countLimit {
		return message.AtLeast(what)
	}
	return what
}

const refusedSQL = `
	select own_reason, count(*) as effects, min(atualizado_em) as oldest
	from (select atualizado_em,
			case when resultado ->> 'motivo' = any($2) then resultado ->> 'motivo' else '' end as own_reason from efeito_aplicado
		where desfecho = 'recusado' and motivo is distinct from 'retirado'
		order by atualizado_em, chave limit $1) e
	group by 1 order by 1`

// refused counts the refused effects that are still owed, however long ago. Those that were too old or overtaken
// count apart, because no provider has seen them.
func (r *reader) refused(ctx context.Context) error {
	type group struct {
		OwnReason message.Word
		Effects   int64
		Oldest    time.Time
	}
	groups, err := db.Collect(ctx, r.from, pgx.RowToStructByName[group], refusedSQL, countLimit,
		[]string{string(message.TooOld), string(message.Overtaken)})
	if err != nil {
		return fmt.Errorf("refused effects: %w", err)
	}
	var all int64
	for _, g := range groups {
		all += g.Effects
	}
	for _, g := range groups {
		f := Finding{
			Kind: Refused, Count: g.Effects, Since: &g.Oldest, What: bounded(message.Refused(g.Effects), all),
			Details: []message.Message{message.ResendOrDiscard()}, Command: "reprise effects --outcome refused",
		}
		switch f.Subject = string(g.OwnReason); g.OwnReason {
		case message.TooOld:
			f.What = bounded(message.EffectsTooOld(g.Effects), all)
			f.Command += " --reason " + f.Subject
		case message.Overtaken:
			f.What = bounded(message.EffectsOvertaken(g.Effects), all)
			f.Command += " --reason " + f.Subject
			f.Details = []message.Message{inBothLanguages(
				"to send them all the same: reprise review resend --all --reason overtaken --note TEXT; "+
					"to give them up, use discard in place of resend",
				"para enviá-los assim mesmo: reprise review resend --all --reason ultrapassado --note TEXTO; "+
					"para desistir deles, use discard em vez de resend")}
		}
		r.need(f)
	}
	return nil
}

// longReserved is much longer than any sweep age and period: no sweep settles such a reservation.
const longReserved = time.Hour

// Each try renews a reservation, so one that never leaves is as old as its first. A reviewer's resend starts anew.
const abandonedSQL = `
	select count(*), min(since)
	from (select since from efeito_aplicado,
			lateral (select least(atualizado_em, case when livre and not reenvio then criado_em end) as since) s
		where estado = 'reservado' and motivo is distinct from 'desatualizado'
			and since < clock_timestamp() - $2::bigint * interval '1 microsecond'
		order by atualizado_em, chave limit $1) e`

func (r *reader) abandoned(ctx context.Context) error {
	f := Finding{Kind: Abandoned, Command: "reprise sweep"}
	if err := r.from.QueryRow(ctx, abandonedSQL, countLimit, longReserved.Microseconds()).Scan(&f.Count,
		&f.Since); err != nil {
		return fmt.Errorf("old reservations: %w", err)
	}
	if f.Count > 0 {
		f.What = bounded(message.Abandoned(f.Count, longReserved), f.Count)
		f.Details = []message.Message{message.SweepOrDiscard()}
		r.need(f)
	}
	return nil
}
