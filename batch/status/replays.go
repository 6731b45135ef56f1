package status

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status/remedy"
)

const (
	mostActive = 500              // unfinished replays to read
	mostPaces  = 20               // running replays whose progress is read
	mostEnded  = 50               // failed or partial replays to list
	mostOwing  = 1000             // such applies to read; many lack only what other findings cover
	mostNewest = 10               // ended replays to name
	stalled    = 15 * time.Minute // without progress, and without a harmless reason
)

const activeSQL = query.SelectReplaysSQL + `
	where estado in ('enfileirado', 'executando', 'pausado')
	order by estado <> 'executando', prioridade, criado_em limit $1`

// active reads the unfinished replays, and finds those that need a person.
func (r *reader) active(ctx context.Context) error {
	list, err := query.SelectReplays(ctx, r.from, activeSQL, mostActive)
	if err != nil {
		return err
	}
	for i, one := range list {
		a := Activity{Replay: one, Completion: record.CompletionOf(one, nil)}
		if one.PlannedAt != nil && i < mostPaces {
			if err := r.pace(ctx, &a); err != nil {
				return err
			}
		}
		r.Active = append(r.Active, a)
		f := Finding{Subject: one.ID, Since: one.UpdatedAt, Command: "reprise replay show " + one.ID}
		switch {
		case one.State == record.Paused:
			f.Kind, f.What, f.Command = Paused, message.Paused(one.ID), "reprise replay resume "+one.ID
		case one.Waiting.WaitsForPerson():
			f.Kind, f.What = Waits, message.About(message.Text(one.ID), one.Waiting)
		case one.State != record.Running || a.Speed.Still < stalled || a.Completion.IsAtEnd():
			continue
		case one.Waiting.IsZero():
			f.Kind, f.What = Stalled, message.StandsStill(one.ID)
			f.Since = new(r.At.Add(-a.Speed.Still))
		case one.Waiting.Troubled():
			f.Kind, f.What = Waits, message.WaitsAt(one.ID, a.Completion.Part*100/a.Completion.Whole, one.Waiting)
			f.Since = new(r.At.Add(-a.Speed.Still))
			if one.Waiting.ForProvider() {
				f.Details = []message.Message{message.ResumesBySelf()}
			}
		default:
			continue
		}
		r.need(f)
	}
	return nil
}

// pace reads the progress and speed of a replay.
func (r *reader) pace(ctx context.Context, a *Activity) error {
	p, err := query.ReadProgress(ctx, r.tx, a.Replay.ID)
	if err != nil {
		return err
	}
	a.Completion = record.CompletionOf(p.Replay, &p)
	a.Speed, a.owned = p.Speed, p.Signs().Owned
	return nil
}

const (
	endedSQL = `
	select modo as mode, estado as state, count(*) as replays,
		coalesce(sum(extract(epoch from terminado_em - iniciado_em)), 0)::float8 as seconds
	from reprocessamento where terminado_em >= $1 group by 1, 2 order by 1 desc, 2`
	newestSQL = `
	select id as name, terminado_em as at, estado as state from reprocessamento where terminado_em >= $1
	order by terminado_em desc, id limit $2`
	// An apply lacks what it lacks at any age, until it is cancelled, reverted or repaired.
	owingSQL = query.SelectReplaysSQL + ` r
	where modo = 'aplicar' and estado not in ('concluido', 'cancelado') and terminado_em is not null
		and reprocessamento_situacao(r) = 'aberto'
	order by terminado_em desc limit $1`
	// What a simulation lacks is of no interest once the same scope was replayed again.
	lackingSQL = query.SelectReplaysSQL + ` r
	where terminado_em >= $1 and (estado in ('parcial', 'falhou') and modo = 'simular'
		or estado = 'concluido' and (resumo->>'GapCount')::bigint > 0)
		and (modo = 'aplicar' or not exists (
			select from reprocessamento n
			where n.terminado_em > r.terminado_em and n.estado <> 'cancelado' and n.manipulador = r.manipulador
				and (n.janela_de, n.janela_ate, n.posicao_de, n.posicao_ate, n.tipos, n.pedidos)
					is not distinct from (r.janela_de, r.janela_ate, r.posicao_de, r.posicao_ate, r.tipos, r.pedidos)))
	order by estado = 'concluido', terminado_em desc limit $2`
)

// ended counts the replays that ended since the given time, and lists incomplete ones.
func (r *reader) ended(ctx context.Context) error {
	var err error
	if r.Ended, err = db.Collect(ctx, r.from, pgx.RowToStructByName[Count], endedSQL, r.Since); err != nil {
		return fmt.Errorf("ended replays: %w", err)
	}
	r.Newest, err = db.Collect(ctx, r.from, pgx.RowToStructByName[Outcome], newestSQL, r.Since, mostNewest)
	if err != nil {
		return fmt.Errorf("newest ended replays: %w", err)
	}
	if err := r.completeNewest(ctx); err != nil {
		return err
	}
	list, err := query.SelectReplays(ctx, r.from, lackingSQL, r.Since, mostEnded)
	if err != nil {
		return err
	}
	owing, err := query.SelectReplays(ctx, r.from, owingSQL, mostOwing)
	if err != nil {
		return err
	}
	spokenFor, err := r.spokenFor(ctx, list)
	if err != nil {
		return fmt.Errorf("partial simulations: %w", err)
	}
	var short int64 // beyond those that are listed
	for _, c := range r.Ended {
		if len(list) == mostEnded && c.Mode == record.Simulate &&
			(c.State == record.Partial || c.State == record.Failed) {
			short += c.Replays
		}
	}
	listed := 0
	for _, one := range append(owing, list...) {
		if len(list) == mostEnded && one.Mode == record.Simulate && one.State != record.Done {
			short--
		}
		switch f := ofEnded(one); {
		case f.What.IsZero(), spokenFor[one.ID]:
		case listed < mostEnded:
			listed++
			r.need(f)
		default:
			short++
		}
		if one.Summary != nil && one.Summary.GapCount > 0 && !one.FinishedAt.Before(r.Since) {
			r.note(Finding{
				Kind: Gaps, Subject: one.ID, Since: one.FinishedAt, Command: "reprise replay show " + one.ID,
				Count: one.Summary.GapCount, What: message.NotInArchive(one.ID, one.Summary.GapCount),
			})
		}
	}
	if short > 0 {
		r.need(Finding{Kind: Replay, Count: short, What: message.MoreEnded(short), Command: "reprise replay list"})
	}
	return nil
}

// OfReplay returns the part of [Status.Needs] that is about one replay that has ended.
func OfReplay(one record.Replay, effects query.Undecided) (needs []Finding) {
	if f := ofEnded(one); !f.What.IsZero() && !one.Closed() {
		needs = append(needs, f)
	}
	if v := one.Verdict; v.Open() && (!v.Left.Unfinished || len(needs) == 0) { // else the first has the reason
		found := OfVerdict(*v)
		found.Handler = one.Handler
		needs = append(needs, found)
	}
	if n := effects.Owed; n > 0 {
		needs = append(needs, Finding{
			Kind: Owed, Subject: one.ID, Count: n, What: message.Owed(n),
			Command: "reprise effects --outcome owed --replay " + one.ID,
		})
	}
	if n := effects.Uncertain; n > 0 {
		needs = append(needs, Finding{
			Kind: Uncertain, Subject: one.ID, Count: n, What: message.Uncertain(n),
			Command: "reprise review list --replay " + one.ID,
		})
	}
	if n := effects.Refused; n > 0 {
		needs = append(needs, Finding{
			Kind: Refused, Subject: one.ID, Count: n, What: message.Refused(n),
			Details: []message.Message{message.ResendOrDiscard()},
			Command: "reprise effects --outcome refused --replay " + one.ID,
		})
	}
	return needs
}

// ofEnded describes a replay that failed or is partial; What is empty if it needs nobody.
func ofEnded(one record.Replay) Finding {
	f := Finding{Kind: Replay, Subject: one.ID, Since: one.FinishedAt, Command: "reprise replay show " + one.ID}
	if !one.Abilities().StandsAlone {
		f.Decisions = remedy.OfRepairFile(one.Handler, isOfUndo(one.Handler, one))
	}
	why := lacks(one)
	if one.State == record.Done || why.IsZero() {
		return f
	}
	if one.Summary != nil {
		why, f.Poison = message.PoisonOf(why, one.Summary.Events)
	}
	f.What = message.EndedBut(one.ID, why)
	if one.State == record.Failed {
		f.What = message.ReplayFailed(one.ID, why)
	}
	if one.Mode == record.Apply {
		f.Details = []message.Message{remedyOf(one)}
	}
	return f
}

// remedyOf names the ways to settle an apply that has ended early, without those that cannot help it.
func remedyOf(apply record.Replay) message.Message {
	sum := apply.Summary
	switch {
	case !apply.Abilities().StandsAlone:
		return inBothLanguages("run its \"reprise repair\" again, which says what is left",
			"repita o \"reprise repair\" dele, que diz o que falta")
	case sum == nil || apply.State == record.Failed:
		return message.StillOwed()
	case slices.ContainsFunc(sum.Missing, message.Message.IsLimit):
		return message.RaiseLimit()
	case sum.ReplayInVain:
		return message.OnlyCancel()
	case sum.ResumeInVain, len(record.UnknownKinds(apply.Rules, sum.Counters)) > 0: // it keeps its rules
		return message.SimulateAgain()
	}
	return message.StillOwed()
}

// lacks returns why a replay failed or is partial; empty if the findings about effects and checks cover it.
func lacks(r record.Replay) message.Message {
	if !r.Error.IsZero() {
		return r.Error
	}
	var why []message.Message
	for _, m := range r.Lacks() {
		if !m.Settles() {
			why = append(why, m)
		}
	}
	if len(why) == 0 {
		return message.Message{}
	}
	return message.Join(why)
}
