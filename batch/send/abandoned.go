package send

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/debt"
	"reprise.dev/reprise/batch/record/kinds"
	"reprise.dev/reprise/batch/send/binding"
	"reprise.dev/reprise/ledger"
)

// abandonedReservation is a reservation without an owner: its process died or gave it back, or a reviewer allowed a
// resend. A sweep sends the effect in the name of the run that reserved it, but with this host's rules.
type abandonedReservation struct {
	ledger.Retakable
	reservationFacts
	// isOwnKind says that the effect's kind belongs to a handler of this host. If it is false, this host cannot ask a
	// handler whether the effect is still wanted.
	isOwnKind bool
}

// reservationFacts is what the database knows about an abandoned reservation beyond its row in the ledger.
type reservationFacts struct {
	Position            *int64 // The position is nil if the event is not in the archive.
	EventType, EventKey string
	EventVersion        int64
	// IsOwed says that the effect did not arrive, and waits for a plan because its content is outdated.
	IsOwed bool
	// ApplyState is normally empty. If a paused or ended apply keeps the effect from being sent, ApplyState holds that
	// apply's state.
	ApplyState string
	WasPutOff  bool
	// ResentUnder is the configuration to which the effect's newest resend is bound. It is nil if there is none.
	ResentUnder binding.Meanings
	// ApprovedContent is set if a person has resent the effect as a debt. It is then sent as it was approved, whatever
	// the handler returns.
	ApprovedContent *string
	// IsResentAsPlanned says that a repair file's step has returned to review, that a person has then resent it, and
	// that no plan has brought other values since.
	IsResentAsPlanned bool
	// WasRefused says that a reviewer has resent the effect after a refusal, and that nothing of it has left since.
	WasRefused bool
}

var reservationFactsSQL = `
	select event.posicao as position, coalesce(event.tipo, '') as event_type,
		coalesce(event.pedido_id, '') as event_key, coalesce(event.versao, 0) as event_version,
		(select motivo = 'desatualizado' from efeito_aplicado where chave = asked.key) is true as is_owed,
		coalesce(case when asked.execution <> 'ao-vivo' then efeito_detido(asked.execution, asked.key) end, '')
			as apply_state,
		(select tipo = 'nao-enviado' from efeito_ocorrencia where chave = asked.key and tipo <> 'falha-listada'
			order by id desc limit 1) is true as was_put_off,
		` + binding.OfResendSQL("asked.key") + ` as resent_under,
		(select conteudo::text from efeito_aplicado where chave = asked.key and exists (
			select from efeito_revisao where chave = asked.key and decisao = 'reenviar' and motivo_antes = 'devido'))
			as approved_content,
		case when event.posicao < 0 then (
			select motivo_antes is distinct from 'devido' and criado_em > (
				select max((list.value ->> 'GrownAt')::timestamptz) from reparo, jsonb_each(listas) list
				where nome = split_part(substring(asked.key from '[^:]*$'), '.', 1))
			from efeito_revisao where chave = asked.key and decisao = 'reenviar' order by id desc limit 1)
			end is true as is_resent_as_planned,
		(select reaberto and not pode_ter_saido from efeito_aplicado where chave = asked.key) is true as was_refused
	from unnest(@keys::text[], @events::text[], @executions::text[])
			with ordinality asked(key, event_id, execution, ordinal)
		left join lateral (
			select posicao, tipo, pedido_id, versao
			from evento_arquivado where id = asked.event_id offset 0) event on true
	order by asked.ordinal`

// reservationGroup identifies the abandoned reservations of one run and handler, which a sweep sends together.
type reservationGroup struct {
	execution string
	handler   string // The name is empty if no handler of this host takes the events.
	// lacksConfiguration says that the effects are bound to another configuration than this host has.
	lacksConfiguration bool
}

// finishAbandoned sends or withdraws abandoned reservations, and counts in the report what became of them.
func (s *Sender) finishAbandoned(ctx context.Context, rows []ledger.Retakable, report *SweepReport) error {
	groups, err := s.groupAbandoned(ctx, rows, report)
	if err != nil {
		return err
	}
	oldestFirst := slices.SortedFunc(maps.Keys(groups), func(a, b reservationGroup) int {
		return compareReservations(groups[a][0], groups[b][0])
	})
	for _, group := range oldestFirst {
		remaining := groups[group]
		for len(remaining) > 0 {
			remaining, err = s.sendAbandoned(ctx, group, remaining, report)
			if err != nil {
				return err
			}
		}
	}
	return nil
}

func compareReservations(a, b abandonedReservation) int {
	if a.Position == nil || b.Position == nil {
		return cmp.Compare(a.Key, b.Key)
	}
	return cmp.Compare(*a.Position, *b.Position)
}

func (s *Sender) readReservationFacts(ctx context.Context, rows []ledger.Retakable) ([]reservationFacts, error) {
	var keys, eventIDs, executions []string
	for _, row := range rows {
		keys = append(keys, row.Key)
		eventIDs = append(eventIDs, row.EventID)
		executions = append(executions, row.Execution)
	}
	return collectByIndex[reservationFacts](ctx, s.Pool, reservationFactsSQL,
		pgx.StrictNamedArgs{"keys": keys, "events": eventIDs, "executions": executions})
}

// groupAbandoned withdraws the reservations of applies that have ended, and groups those that this host may send.
func (s *Sender) groupAbandoned(ctx context.Context, rows []ledger.Retakable, report *SweepReport) (
	map[reservationGroup][]abandonedReservation, error,
) {
	ctx, cancel := context.WithTimeout(ctx, s.Grace)
	defer cancel()
	facts, err := s.readReservationFacts(ctx, rows)
	if err != nil {
		return nil, fmt.Errorf("events of effects that were left: %w", err)
	}
	permissions := permissionFinder{Sender: s, ofRuns: map[runPermissionKey]runPermission{}}
	var leftAlone []binding.LeftAlone
	groups := map[reservationGroup][]abandonedReservation{}
	ofEndedApplies := withdrawalReasons{}
	for i, row := range rows {
		reservation := abandonedReservation{Retakable: row, reservationFacts: facts[i]}
		if reservation.IsOwed {
			continue
		}
		permission, permissionErr := permissions.permissionFor(ctx, reservation)
		if len(permission.differences) > 0 && reservation.ApplyState == "" {
			leftAlone = append(leftAlone, binding.LeftAlone{Key: row.Key, Differences: permission.differences})
		}
		needsConfiguration := row.Content == nil || row.Resend
		rule, hasRule := s.Rules[row.Kind]
		switch {
		case reservation.ApplyState == string(record.Paused):
			report.countUnfinished(message.HeldByPause(row.Execution))
		case reservation.ApplyState != "":
			ofEndedApplies[row.Key] = message.WithdrawnEnded
		case !hasRule:
			report.countUnfinished(message.UnknownKind(row.Kind))
		case rule.Mode == record.ModeApply && s.Providers[rule.Provider] == nil:
			report.countUnfinished(message.NoProvider(row.Kind, rule.Provider))
		case permissionErr != nil:
			report.countUnfinished(message.Of(permissionErr))
		case needsConfiguration && !permission.maySend:
			report.countUnfinished(message.LeftToOthers())
		case reservation.Position == nil && row.Content == nil:
			report.NoEvent++
		default:
			group := reservationGroup{execution: row.Execution, lacksConfiguration: !permission.mayWithdraw}
			group.handler, reservation.isOwnKind = s.findHandler(reservation)
			groups[group] = append(groups[group], reservation)
		}
	}
	if err := binding.NoteLeftAlone(ctx, s.Pool, leftAlone); err != nil {
		return nil, err
	}
	remaining, err := s.withdrawEffects(ctx, "", ofEndedApplies, nil)
	for key, reason := range ofEndedApplies {
		report.countWithdrawal(remaining[key].State, reason)
	}
	return groups, cmp.Or(err, ctx.Err())
}

// findHandler returns the handler that processes the reservation's event type and owns its kind of effect. If no
// handler does both, it returns the first handler that processes the event type, and ownsKind is false.
func (s *Sender) findHandler(reservation abandonedReservation) (name string, ownsKind bool) {
	kind := cmp.Or(record.Corrections(s.Rules)[reservation.Kind], record.StoredKind(s.Rules, reservation.Kind))
	for _, candidate := range slices.Sorted(maps.Keys(s.Handlers)) {
		handler := s.Handlers[candidate]
		if reservation.Position == nil || !slices.Contains(handler.Types(), reservation.EventType) {
			continue
		}
		if slices.Contains(kinds.Owned(handler, s.Handlers, s.Rules), kind) {
			return candidate, true
		}
		name = cmp.Or(name, candidate)
	}
	return name, false
}

// sendAbandoned sends the effects of a group of reservations. It returns the reservations whose calls it had no time to
// start.
//
// The function has a timeout, so that an unresponsive database cannot hang the sweep. It stops starting calls long
// before the timeout, so that even a slow provider has time to answer.
func (s *Sender) sendAbandoned(ctx context.Context, group reservationGroup, reservations []abandonedReservation,
	report *SweepReport,
) ([]abandonedReservation, error) {
	ctx, cancel := context.WithTimeout(ctx, s.Grace+s.Grace/2)
	defer cancel()
	reservations, err := s.skipIfCodeInDoubt(ctx, group, reservations, report)
	if err == nil && len(reservations) == 0 {
		return nil, nil
	}
	if err == nil {
		err = s.noteStatements(ctx, group, reservations)
	}
	var work *chunkWork
	if err == nil {
		work, err = s.newSweepWork(ctx, group, reservations, s.Grace/8)
	}
	if err == nil {
		err = s.passGate(ctx, work)
	}
	if err == nil {
		return s.reportSweepWork(work, reservations, report), nil
	}
	if ctx.Err() != nil {
		// When this function's timeout expires, the calls in flight are cancelled, so err may be context.Canceled. That
		// would look like an interrupt by the user. The result therefore wraps ctx.Err(), and has only the text of err.
		return nil, fmt.Errorf("%w: %s", ctx.Err(), err.Error())
	}
	// The error goes into the report and is not returned, so that the sweep continues with the reservations of other
	// runs.
	for range reservations {
		report.countUnfinished(message.Of(err))
	}
	return nil, nil
}

// reportSweepWork adds the result of each reservation to the report. If the round ran out of time before trying some
// reservations, the function returns them for another round.
//
// A round that leaves every reservation untried has made no progress, and could repeat forever. In that case the
// function counts all reservations as unfinished and returns none.
func (s *Sender) reportSweepWork(work *chunkWork, reservations []abandonedReservation,
	report *SweepReport,
) []abandonedReservation {
	tasks := make(map[string]*effectTask, len(work.tasks))
	for i := range work.tasks {
		tasks[work.tasks[i].effect.Key()] = &work.tasks[i]
	}
	var untried []abandonedReservation
	for _, reservation := range reservations {
		task := tasks[reservation.Key]
		if task != nil && task.isReady() && work.blocked == nil && !work.isStopped() {
			untried = append(untried, reservation)
		} else {
			s.reportReservation(work, reservation.Key, task, report)
		}
	}
	if len(untried) < len(reservations) {
		return untried
	}
	for range untried {
		report.countUnfinished(message.Backoff(int64(len(untried))))
	}
	return nil
}

// reportReservation counts what became of one reservation. The task is nil for a correction that is not needed any
// more.
func (s *Sender) reportReservation(work *chunkWork, key string, task *effectTask, report *SweepReport) {
	switch withdrawnFor := work.withdrawals.made[key]; {
	case withdrawnFor != "":
		report.countWithdrawal(work.withdrawals.stateAfter[key], withdrawnFor)
	case task == nil || task.isDropped():
		report.countUnfinished(message.LeftToOthers())
	case task.status.Reason == string(debt.Outdated):
	case task.outcome == outcomeBarred:
		report.countUnfinished(task.barMessage())
	case task.outcome.isConcluded() && task.outcome != outcomeElsewhere:
		report.Retried++
	case task.plan.blocker != nil:
		report.countUnfinished(message.Behind(key, task.plan.blocker.effectKey, task.plan.blocker.position, false))
	case task.tenantClosure != nil:
		report.countUnfinished(task.tenantClosure.Why)
	case task.stage == stageProviderClosed:
		closure, _ := s.closureOfKind(work.Run, task.effect.Kind)
		report.countUnfinished(closure.Why)
	case work.blocked != nil:
		report.countUnfinished(work.blocked.Why)
	case task.status.Reason != "":
		report.countUnfinished(message.Reasoned(task.status.Reason, message.Message{}))
	default:
		report.countUnfinished(message.Message{})
	}
}
