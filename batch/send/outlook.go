package send

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/record"
)

// sectionHead is the first effect in a section of a queue. A section holds effects that wait for the same reason.
type sectionHead struct {
	waitingEffect
	SectionSize int64 // The count stops at mostCounted.
	DueIn       time.Duration
}

const mostCounted = 1000

// retriesUntilReported is the number of retries after which a run reports that a provider keeps putting an effect off.
const retriesUntilReported = 2

const sectionHeadsSQL = `
	select` + waitingColumnsSQL + `,
		(select count(*) from (select` + fromSectionSQL + ` order by vez limit @most) counted) as section_size,
		greatest(vez, now()) - now() as due_in
	from unnest(@sections::text[]) with ordinality section(name, ordinal),
		lateral (select *` + fromSectionSQL + ` order by vez, posicao limit 1) waiting
	order by section.ordinal`

// Outlook says what the run's queue waits for. Of several reasons it gives the one that is likely to end first. It
// returns nil if the queue is empty.
func (s *Sender) Outlook(ctx context.Context, r *Run) (*Blocked, error) {
	queue := r.Queue
	if queue.Counted.Waiting == 0 {
		return nil, nil
	}
	sections := append(queue.timedSections(func(string) bool { return false }), blockedSections...)
	heads, err := collectByIndex[sectionHead](ctx, s.Pool, sectionHeadsSQL, pgx.StrictNamedArgs{
		"checkpoint": queue.Checkpoint, "partition": queue.Partition, "sections": sections, "most": mostCounted,
	})
	if err != nil {
		return nil, fmt.Errorf("what effects wait for: %w", err)
	}
	blocked, err := s.chooseWaitReason(ctx, r, heads)
	if blocked != nil && len(heads) == 1 && heads[0].Reason == message.AwaitsDelivery {
		blocked.Rest = heads[0].DueIn
	}
	return blocked, err
}

// chooseWaitReason picks the one reason that a replay reports when its effects wait for different reasons. It prefers a
// short wait, such as for a call in flight. Next comes a closed provider, then an effect that is put off repeatedly,
// and last a blocker.
//
// The ranking matters because a replay gives up after a while if it reports a put-off effect. The replay must keep
// waiting if other effects only wait for their provider's sending hours. That is why a closed provider ranks above a
// put-off effect.
func (s *Sender) chooseWaitReason(ctx context.Context, run *Run, heads []sectionHead) (*Blocked, error) {
	var closed, putOff, behindOthers *Blocked
	for _, head := range heads {
		provider := run.Rules[head.Kind].Provider
		closure, isClosed := s.closureOfKind(run, head.Kind)
		if !isClosed && head.Reason == message.AwaitsDelivery {
			closure, isClosed = s.providerTrouble(provider)
		}
		switch {
		case head.Reason == message.AwaitsEarlier || head.Reason == message.AwaitsPerson:
			isStuck := head.Reason == message.AwaitsPerson
			behindOthers = cmp.Or(behindOthers, &Blocked{Why: head.describeWait(1), Follows: true, Stuck: isStuck})
		case head.Reason == message.AwaitsTenant:
			why := message.Reasoned(string(head.Reason), message.Text(head.Key))
			putOff = cmp.Or(putOff, &Blocked{Why: why, Closed: &record.ClosedError{Why: why, Failing: true}})
		case isClosed && head.Reason != message.AwaitsAnswer:
			closed = cmp.Or(closed, &closure.Blocked)
		case head.Reason == message.AwaitsProvider:
			return &Blocked{Why: message.Provider(provider, message.Backlog())}, nil
		case head.Reason == message.AwaitsDelivery && head.Retries >= retriesUntilReported:
			var err error
			putOff, err = s.describePutOff(ctx, provider, head.Key)
			if err != nil {
				return nil, err
			}
		case head.SectionSize == mostCounted:
			return &Blocked{Why: message.AtLeast(head.describeWait(mostCounted))}, nil
		default:
			return &Blocked{Why: head.describeWait(head.SectionSize)}, nil
		}
	}
	return cmp.Or(closed, putOff, behindOthers), nil
}

// describeWait returns a message that explains why e waits. The argument is the number of effects that wait for the
// same reason.
func (e waitingEffect) describeWait(effects int64) message.Message {
	switch e.Reason {
	case message.AwaitsEarlier, message.AwaitsPerson:
		return message.Behind(e.Key, e.BlockerKey, e.BlockerPosition, e.Reason == message.AwaitsPerson)
	case message.AwaitsData:
		return message.WaitsForData(e.Key)
	case message.AwaitsAnswer:
		return message.InFlight(effects)
	}
	return message.Backoff(effects)
}

// providerTrouble reports whether a provider's circuit breaker is open. The breaker need not have rejected a call yet.
//
// While the breaker is open, the run names the provider as its reason for waiting. If the run named an effect that was
// put off, a reviewer might discard that effect, although the provider is at fault.
func (s *Sender) providerTrouble(name string) (closure providerClosure, isFailing bool) {
	if provider, ok := s.Providers[name].(interface{ Trouble() *record.ClosedError }); ok {
		closure.Closed = provider.Trouble()
	}
	if closure.Closed == nil {
		return closure, false
	}
	closure.Why = message.Provider(name, closure.Closed.Why)
	return closure, true
}

const lastPutOffAnswerSQL = `
	select coalesce((select detalhe from efeito_ocorrencia where chave = $1 and tipo = 'nao-enviado'
		order by id desc limit 1), '')`

// describePutOff describes an effect that its provider keeps putting off, and quotes the provider's last answer. The
// result has Closed.Failing set, so that a replay with nothing else to do gives up after a while.
func (s *Sender) describePutOff(ctx context.Context, name, key string) (*Blocked, error) {
	var answer string
	if err := s.Pool.QueryRow(ctx, lastPutOffAnswerSQL, key).Scan(&answer); err != nil {
		return nil, fmt.Errorf("why effect %s was not sent: %w", key, err)
	}
	quote := provider.ShortWords(message.Text(strings.TrimPrefix(answer, "not sent: ")))
	why := message.LastSaid(message.PutOff(key), quote)
	return &Blocked{Why: message.Provider(name, why), Closed: &record.ClosedError{Why: why, Failing: true}}, nil
}

// hasOnlyRetriesSQL is true if each effect in a replay's queues has been put off, has a failing tenant, needs a person,
// or waits behind another one in those queues.
const hasOnlyRetriesSQL = `
	select not exists (select from efeito_espera waiting where execucao_id = @checkpoint and not case motivo
		when 'nao-enviado' then voltas >= @retries
		when 'aguarda-provedor' then voltas > 0
		when 'aguarda-anterior' then (select true from efeito_espera
			where (execucao_id, posicao, chave) = (@checkpoint, waiting.atras_posicao, waiting.atras_chave)) is not null
		else motivo in ('aguarda-inquilino', 'aguarda-decisao') end)`

// LeavesRetries reports whether a replay that has read all its events is to end now. That is so if a repair attends
// it, and only retries are left. A replay of events without tenants waits, because it has no question about those.
func (s *Sender) LeavesRetries(ctx context.Context, r *Run, blocked *Blocked) (leaves bool, err error) {
	_, isOfFile := r.Handler.(sequenceKeeper)
	mayLeave := s.IsAttended && (isOfFile || s.HasTenants(r))
	if !mayLeave || !blocked.Closed.Failing || blocked.Follows {
		return false, nil
	}
	err = s.Pool.QueryRow(ctx, hasOnlyRetriesSQL,
		pgx.StrictNamedArgs{"checkpoint": r.Queue.Checkpoint, "retries": retriesUntilReported}).Scan(&leaves)
	return leaves, err
}
