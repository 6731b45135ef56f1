package send

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/batch/send/binding"
)

// holdUnplannedSteps bars the steps of a repair file that its newest plan does not stand for. They stay unsent, and the
// file's next plan has them.
func (s *Sender) holdUnplannedSteps(ctx context.Context, work *chunkWork) error {
	var steps []*effectTask
	for i := range work.tasks {
		task := &work.tasks[i]
		if task.rule.IsStep && task.outcome == outcomeUnsent && task.stage < stageAdmitted {
			steps = append(steps, task)
		}
	}
	if len(steps) == 0 || work.Mode != record.Apply {
		return nil
	}
	repair := work.Handler.Name()
	newest, err := binding.NewestFile(ctx, s.Pool, repair)
	if err != nil {
		return err
	}
	refusal := binding.RefuseReplacedFile(repair, s.Reader.Differences(record.Replay{Handler: repair, Meaning: newest}))
	if refusal != nil {
		for _, task := range steps {
			task.bar(refusal)
		}
		return nil
	}
	steps, err = holdOvertakenRows(ctx, work, steps)
	if err != nil || work.swept == nil || len(steps) == 0 {
		return err
	}
	return s.admitSweptSteps(ctx, work, steps)
}

const repeatedStepsSQL = `
	select posicao, tipo from reparo_repetidos(@repair, @positions::bigint[], @kinds::text[]) where igual`

// admitSweptSteps judges the resends among the steps of a sweep, because no approval has. It records the file of those
// that may leave.
func (s *Sender) admitSweptSteps(ctx context.Context, work *chunkWork, steps []*effectTask) error {
	type stepOfRow struct {
		Position int64
		Kind     string
	}
	var positions []int64
	var kinds []string
	for _, task := range steps {
		positions = append(positions, work.eventOf(task).Position)
		kinds = append(kinds, task.effect.Kind)
	}
	repair := work.Handler.Name()
	repeated, err := db.Collect(ctx, s.Pool, pgx.RowToStructByPos[stepOfRow], repeatedStepsSQL,
		pgx.StrictNamedArgs{"repair": repair, "positions": positions, "kinds": kinds})
	if err != nil {
		return err
	}
	kindsInDoubt, err := binding.KindsWithUnreadExport(ctx, s.Pool, repair)
	if err != nil {
		return err
	}
	records := map[string]slips.Record{}
	for _, kind := range slices.Compact(slices.Sorted(slices.Values(kinds))) {
		records[kind], err = slips.ReadRecord(ctx, s.Pool, kind)
		if err != nil {
			return err
		}
	}
	needsTwo, hasAgreedFile, err := s.readAgreement(ctx, work)
	if err != nil {
		return err
	}
	var admittedKeys []string
	for i, task := range steps {
		reservation := work.swept.byKey[task.effect.Key()]
		// A refused step is often mended in the file or in its table, and only a plan compares it with those.
		mayBeMended := reservation.Resend && reservation.WasRefused
		isInDoubt := reservation.Resend && len(records[kinds[i]].Stopping()) > 0
		mayBeInExport := reservation.Resend && slices.Contains(kindsInDoubt, kinds[i])
		lacksAgreement := needsTwo && (reservation.Resend || !hasAgreedFile)
		switch {
		case lacksAgreement, mayBeInExport, isInDoubt, mayBeMended:
			task.bar(message.NewError(message.ResendAwaitsPlan()))
		case reservation.Resend && slices.Contains(repeated, stepOfRow{positions[i], kinds[i]}):
			task.bar(message.NewError(message.ResendMayRepeat()))
		default:
			admittedKeys = append(admittedKeys, task.effect.Key())
		}
	}
	if len(admittedKeys) == 0 {
		return nil
	}
	return binding.NoteFile(ctx, s.Pool, work.Execution, repair, admittedKeys, s.Reader.StoredMeanings())
}

const agreementSQL = `
	select exists (select from quatro_olhos where acao = 'reparar'),
		(select significado from reprocessamento where id = $1)`

// readAgreement reports whether two people have to agree to the plans of repair files, and whether this process has the
// file of the apply whose steps it sweeps. A resend may have other values than that apply, so only a plan can show
// that the two have agreed to it.
func (s *Sender) readAgreement(ctx context.Context, work *chunkWork) (needsTwo, hasAgreedFile bool, err error) {
	agreed := record.Replay{Handler: work.Handler.Name()}
	err = s.Pool.QueryRow(ctx, agreementSQL, work.Execution).Scan(&needsTwo, &agreed.Meaning)
	return needsTwo, agreed.Meaning != nil && len(s.Reader.Differences(agreed)) == 0, err
}
