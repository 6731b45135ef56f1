package approval

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/send/binding"
	"reprise.dev/reprise/schema/bilingual"
)

// planStop is a reason for which "reprise repair" has not sent a plan. Its kind is that of the need which it printed.
type planStop struct {
	Kind  string
	Count int64
	// Step and Earlier are the kinds of two equal steps.
	Step, Earlier string
}

// unrecordedExport is the one reason that no approver can answer. The ledger may lack effects that have left.
const unrecordedExport = "unrecorded-export"

var errUnrecordedExport = bilingual.New(
	"a later export could not be recorded, so what it shows would leave again; run the repair with that export until it is",
	"uma exportação posterior não pôde ser registrada, e o que ela mostra sairia de novo; repita o reparo com ela até que seja",
).Because(record.ErrNotAllowed)

// stopWarnings has the reasons that an approver may know better about. Each text takes the plan's name.
var stopWarnings = map[string]bilingual.Text{
	"unseen-kind": {
		"the repair stopped at %s, because nobody has said which of its requests left before; this approval says that none did",
		"o reparo parou em %s, porque ninguém disse quais das chamadas já saíram; esta aprovação diz que nenhuma saiu",
	},
	"out-of-sequence": {
		"the repair stopped at %s, because its rows would not leave in the sequence of the query",
		"o reparo parou em %s, porque as linhas não sairiam na ordem da consulta",
	},
	"stale-copy": {
		"the repair stopped at %s, because today's rows want other effects than their archived copies",
		"o reparo parou em %s, porque as linhas de hoje pedem outros efeitos que as cópias arquivadas",
	},
	"reversal": {
		"the repair stopped at %s, because changed data makes it take back an earlier repair",
		"o reparo parou em %s, porque dados alterados o fazem desfazer um reparo anterior",
	},
	"equal-step": mayRepeat, "renamed-step": mayRepeat, "moved-effects": mayRepeat, "renamed-source": mayRepeat,
	"purged-events": mayRepeat,
}

var mayRepeat = bilingual.Text{
	"the repair stopped at %s, because it may repeat effects that have left under other keys",
	"o reparo parou em %s, porque ele pode repetir efeitos que saíram com outras chaves",
}

func readStops(ctx context.Context, q db.Querier, simulation string) (stops []planStop, err error) {
	err = q.QueryRow(ctx, `select (select paradas from reparo_plano where simulacao_id = $1)`, simulation).Scan(&stops)
	if err != nil {
		return nil, fmt.Errorf("read why %s was stopped: %w", simulation, err)
	}
	return stops, nil
}

// warnOfStops repeats to an approver why the plan's own command has not sent it.
func (s Approver) warnOfStops(ctx context.Context, preview *record.ApprovalPreview) error {
	stops, err := readStops(ctx, s.Pool, preview.Simulation.ID)
	for _, stop := range stops {
		texts, isWarning := stopWarnings[stop.Kind]
		warning := message.Of(bilingual.Errorf(texts[0], texts[1], preview.Simulation.ID))
		if isWarning && !slices.ContainsFunc(preview.Warnings, warning.Equal) {
			preview.Warnings = append(preview.Warnings, warning)
			preview.IsStopped = true
		}
	}
	return err
}

// guardPlan refuses an apply that would be wrong whatever its approver knows. Call it in the transaction that queues
// the apply.
func (s Approver) guardPlan(ctx context.Context, tx pgx.Tx, request record.Request, apply record.Replay,
	accepted []string,
) error {
	stops, err := readStops(ctx, tx, apply.Simulation)
	lacksExport := slices.ContainsFunc(stops, func(stop planStop) bool { return stop.Kind == unrecordedExport })
	switch {
	case err != nil:
	case lacksExport:
		err = errUnrecordedExport
	case request.Scope.Abilities().HasSlips:
		err = guardPlanOfFile(ctx, tx, request.Handler, apply, stops)
		if err == nil {
			err = acceptSlips(ctx, tx, apply, accepted)
		}
	}
	if err != nil {
		return message.Wrap(message.Approving(apply.Simulation), err)
	}
	return nil
}

const (
	// approveInTurnSQL lets the second of two copies of a file see the apply of the first.
	approveInTurnSQL = `select pg_advisory_xact_lock('reparo'::regclass::oid::int, 1)`
	// repeatsOfPlanSQL spares what the approver leaves out.
	repeatsOfPlanSQL = `
		select 'equal-step' as kind, count(*), found.tipo as step, found.anterior as earlier
		from (
			select array_agg(position) as positions, array_agg(tipo_efeito) as kinds
			from reprocessamento_efeito, unnest(posicoes) position
			where execucao_id = @simulation and destino = 'applied') planned,
			reparo_repetidos(@repair, planned.positions, planned.kinds) found
		where found.igual and @rules::jsonb -> found.tipo ->> 'Mode' = 'aplicar' and not exists (
			select from evento_arquivado where posicao = found.posicao and pedido_id = any(@left_out::text[]))
		group by 3, 4 order by 3, 4`
)

const sendsKindSQL = `
	select exists (
		select from reprocessamento_efeito where execucao_id = $1 and destino = 'applied' and tipo_efeito = any($2))`

// refuseUnreadExport is for a run that was killed at an export's question, and so could not store why it stopped.
func refuseUnreadExport(ctx context.Context, tx pgx.Tx, repair, simulation string) error {
	kinds, err := binding.KindsWithUnreadExport(ctx, tx, repair)
	if err != nil || len(kinds) == 0 {
		return err
	}
	var sendsKind bool
	if err := tx.QueryRow(ctx, sendsKindSQL, simulation, kinds).Scan(&sendsKind); err != nil || !sendsKind {
		return err
	}
	return errUnrecordedExport
}

func guardPlanOfFile(ctx context.Context, tx pgx.Tx, repair string, apply record.Replay, shown []planStop) error {
	if _, err := tx.Exec(ctx, approveInTurnSQL); err != nil {
		return err
	}
	newest, err := binding.NewestFile(ctx, tx, repair)
	if err != nil {
		return err
	}
	if err := binding.RefuseReplacedFile(repair, newest.Differences(apply.Meaning)); err != nil {
		return err
	}
	if err := refuseUnreadExport(ctx, tx, repair, apply.Simulation); err != nil {
		return err
	}
	repeats, err := db.Collect(ctx, tx, pgx.RowToStructByName[planStop], repeatsOfPlanSQL, pgx.StrictNamedArgs{
		"simulation": apply.Simulation, "repair": repair, "rules": db.JSON(apply.Rules), "left_out": apply.LeftOut,
	})
	for _, repeat := range repeats {
		coversRepeat := func(stop planStop) bool {
			return stop.Step == repeat.Step && stop.Earlier == repeat.Earlier && stop.Count >= repeat.Count
		}
		if !slices.ContainsFunc(shown, coversRepeat) {
			return bilingual.Errorf(
				"%s is equal to %s, which may have run for %d of the same ids, and the plan did not show that; run the repair again",
				"%s é igual a %s, que pode ter sido executado para %d dos mesmos ids, e o plano não mostrou isso; repita o reparo",
				repeat.Step, repeat.Earlier, repeat.Count).Because(record.ErrNotAllowed)
		}
	}
	return err
}
