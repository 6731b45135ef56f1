package approval

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/replayid"
	"reprise.dev/reprise/batch/send/hold"
	"reprise.dev/reprise/schema/bilingual"
)

// Whatever speaks against a part of an apply is a question with a name. That part is held back, unless the approver
// accepts the name. The answer is stored with the keys that were asked about, and holds for no other.

// questioner collects the questions of one approval.
type questioner struct {
	*record.ApprovalPreview
	accepted []string
	// toLeaveOut has the keys of the open questions about rows. They are left out at the end, so that an approver sees
	// all questions about a key at once.
	toLeaveOut []string
}

// ask adds a question about some keys, and reports whether it is open.
func (q *questioner) ask(name string, keys []string, reasons ...message.Message) (isOpen bool) {
	if len(keys) == 0 {
		return false
	}
	question := record.Question{
		Name: name, IsAccepted: slices.Contains(q.accepted, name),
		AllKeys: slices.Compact(slices.Sorted(slices.Values(keys))),
	}
	for _, key := range question.AllKeys {
		question.Keys.Add(key)
	}
	q.Questions = append(q.Questions, question)
	q.Warnings = slices.Concat(q.Warnings, reasons, []message.Message{question.Advice()})
	return !question.IsAccepted
}

// askAboutKeys is [questioner.ask] for a question that holds back the rows and all effects of its keys.
func (q *questioner) askAboutKeys(name string, keys []string, reasons ...message.Message) {
	if q.ask(name, keys, reasons...) {
		q.toLeaveOut = append(q.toLeaveOut, keys...)
	}
}

// askQuestions finds what speaks against the apply, and leaves out the keys that wait for an answer.
func (s Approver) askQuestions(ctx context.Context, preview *record.ApprovalPreview, approved record.Approval) error {
	q := &questioner{ApprovalPreview: preview, accepted: approved.Accepted}
	if err := s.leaveRepairedRows(ctx, preview, q.accepted); err != nil {
		return err
	}
	for _, ask := range []func(context.Context, *questioner) error{
		s.askAboutHistories, s.askAboutRows, s.askAboutRepeats, s.askAboutObjections,
	} {
		if err := ask(ctx, q); err != nil {
			return err
		}
	}
	if err := s.askAboutEffects(ctx, q, approved.CoveredKinds); err != nil {
		return err
	}
	before := len(preview.LeftOut.Orders)
	leftOut := slices.Compact(slices.Sorted(slices.Values(append(q.toLeaveOut, preview.LeftOut.Orders...))))
	preview.LeftOut.Orders = leftOut
	preview.Sheet.Hold(record.HeldBack{Reason: record.HoldQuestioned, Count: int64(len(leftOut) - before)})
	return nil
}

const repeatingKeysSQL = `
	select distinct event.pedido_id from reprocessamento_evento list, unnest(list.posicoes) listed(posicao),
		lateral (select pedido_id from evento_arquivado where posicao = listed.posicao offset 0) event
	where list.execucao_id = $1 and list.destino = 'repeats' and (event.pedido_id = any($2::text[])) is not true`

func (s Approver) askAboutRepeats(ctx context.Context, q *questioner) error {
	if q.Simulation.Summary == nil {
		return nil
	}
	var repeats int64
	for kind, counted := range q.Simulation.Summary.Effects {
		if q.Rules[kind].Mode == record.ModeApply {
			repeats += counted.Repeats
		}
	}
	if repeats == 0 {
		return nil
	}
	return db.LongTx(ctx, s.Pool, func(tx pgx.Tx) error {
		keys, err := db.Collect(ctx, tx, pgx.RowTo[string], repeatingKeysSQL, q.Simulation.ID, q.LeftOut.Orders)
		q.askAboutKeys(record.AcceptRepeat, keys, message.WouldRepeat(repeats))
		return err
	})
}

// askAboutEffects asks about the effects that the gate of the apply would hold. Their rows are written all the same.
func (s Approver) askAboutEffects(ctx context.Context, q *questioner, coveredKinds []string) error {
	simulation := q.Simulation
	if !simulation.Abilities().MeetsConsumer || simulation.Summary == nil ||
		simulation.Summary.AllEffects().Applied == 0 {
		return nil
	}
	table, err := s.tableOf(ctx, simulation)
	if err != nil {
		return err
	}
	var coverable, sequenced []string
	for kind, rule := range q.Rules {
		stored := record.StoredKind(q.Rules, kind)
		if slices.Contains(hold.CoverableKinds(q.Rules), stored) && !slices.Contains(coveredKinds, stored) {
			coverable = append(coverable, kind)
		}
		if rule.Mode == record.ModeApply && hold.AsksIfOvertaken(s.Rules, simulation.Handler, kind) {
			sequenced = append(sequenced, kind)
		}
	}
	var unrecorded, overtaken hold.Found
	err = db.LongTx(ctx, s.Pool, func(tx pgx.Tx) error {
		consumers, err := hold.ReadConsumers(ctx, tx, q.Rules)
		if err != nil {
			return err
		}
		unrecorded, err = hold.InSimulation(simulation.ID, q.Rules, coverable, q.LeftOut.Orders).
			Unrecorded(ctx, tx, hold.Replay{ID: simulation.ID, Handler: simulation.Handler, Table: table}, consumers)
		if err != nil {
			return err
		}
		overtaken, err = hold.InSimulation(simulation.ID, q.Rules, sequenced, q.LeftOut.Orders).
			Overtaken(ctx, tx, q.Rules, simulation.ID)
		return err
	})
	q.HeldEffects = map[string]record.HoldReason{}
	if q.ask(record.AcceptOvertaken, overtaken.RowKeys(), message.Of(bilingual.Errorf(
		`effects that would arrive after a later one of their kind and key: %d. If that does no harm, give the kind `+
			`when = "always"; to drop them, give it when = "if-written"`,
		`efeitos que chegariam depois de um posterior do mesmo tipo e chave: %d. Se isso não faz mal, dê ao tipo `+
			`when = "always"; para descartá-los, dê-lhe when = "if-written"`, len(overtaken)))) {
		for key := range overtaken {
			q.HeldEffects[key] = record.HoldOvertaken
		}
	}
	if q.ask(record.AcceptUnrecorded, unrecorded.RowKeys(), record.DescribeUnrecorded(unrecorded.ByKind())...) {
		for key := range unrecorded {
			q.HeldEffects[key] = record.HoldUnrecorded
		}
	}
	return err
}

// answeredAppliesSQL says of each apply of a simulation whether it has all of some answers, and leaves out no keys but
// some.
const answeredAppliesSQL = `
	select id, not exists (
		select * from unnest(@names::text[], @keys::text[])
		except select nome, pedido_id from reprocessamento_aceite where execucao_id = apply.id and aceito)
		and not exists (select unnest(pedidos_excluidos) except select unnest(@left_out::text[]))
	from reprocessamento apply where simulacao_id = @simulation`

// nameForAnswers returns the name of the apply. An approval that is repeated returns the earlier apply, but that one
// holds what its own approver has not accepted. So a new answer needs a new apply, and so does a key that is no longer
// left out.
func (s Approver) nameForAnswers(ctx context.Context, preview record.ApprovalPreview, asked string) (string, error) {
	var names, keys []string
	for _, question := range preview.Questions {
		if question.IsAccepted {
			names = append(names, slices.Repeat([]string{question.Name}, len(question.AllKeys))...)
			keys = append(keys, question.AllKeys...)
		}
	}
	hasAnswers, err := db.Pairs[string, bool](ctx, s.Pool, answeredAppliesSQL, pgx.StrictNamedArgs{
		"simulation": preview.Simulation.ID, "names": names, "keys": keys, "left_out": preview.LeftOut.Orders,
	})
	if isAnswered, exists := hasAnswers[preview.NewID]; err != nil || !exists || isAnswered {
		return preview.NewID, err
	}
	if isChosenName(preview.Simulation.ID, asked) {
		return "", bilingual.Errorf("%s was approved without that answer; name another apply with --id: %w",
			"%s foi aprovada sem essa resposta; indique outra aplicação com --id: %w", asked, record.ErrState)
	}
	return replayid.Free(ctx, s.Pool, preview.NewID)
}

// storeAnswers lets a new apply write and send what its approver has accepted, and notes what it leaves out.
func (s Approver) storeAnswers(ctx context.Context, tx pgx.Tx, apply record.Replay, preview record.ApprovalPreview,
	approved record.Approval,
) error {
	for _, question := range slices.Concat(preview.Questions, approved.Shown) {
		var err error
		switch {
		case question.IsAccepted:
			err = hold.Accept(ctx, tx, apply.ID, question.Name, question.AllKeys)
		// The verdict of a check stays open for such rows, and closes whichever way they are answered.
		case question.Name == record.AcceptHistory && preview.Simulation.Verdict != nil:
		// The gate lists the effects of those two by itself.
		case question.Name != record.AcceptUnrecorded && question.Name != record.AcceptOvertaken:
			err = hold.NoteUnanswered(ctx, tx, apply, question.Name, question.AllKeys)
		}
		if err != nil {
			return err
		}
	}
	if err := hold.CoverScope(ctx, tx, apply.Simulation, approved.CoveredKinds); err != nil {
		return err
	}
	return s.releaseRepairedRows(ctx, tx, apply, approved.Accepted)
}
