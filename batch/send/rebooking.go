package send

import (
	"context"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/provider/statement"
	"reprise.dev/reprise/ledger"
)

// barRepeatedBookings bars each unsent correction or retraction whose statement would book the whole amount once more.
// A message can simply be sent again with the right value. A booking has to take the earlier one into account.
func (s *Sender) barRepeatedBookings(ctx context.Context, work *chunkWork) error {
	for i := range work.tasks {
		task := &work.tasks[i]
		if task.correction == nil || task.outcome != outcomeUnsent {
			continue
		}
		correcting := s.statementOf(task.rule.Provider)
		if correcting == nil {
			continue
		}
		_, originalKind, _ := ledger.SplitKey(task.correction.Of)
		original := s.statementOf(work.Rules[originalKind].Provider)
		repeats, err := correcting.RepeatsBooking(ctx, s.Pool, original, task.correction.Body())
		if err != nil {
			return err
		}
		isNotice := s.Rules[task.effect.Kind].IsNotice && !correcting.AddsToColumn()
		if repeats && !isNotice {
			task.bar(message.NewError(message.RepeatsBooking(task.effect.Kind, originalKind)))
		}
	}
	return nil
}

// statementOf returns the statement of a provider, or nil if the provider is of another sort.
func (s *Sender) statementOf(name string) *statement.Statement {
	parsed, isKnown := s.statements.Load(name)
	if !isKnown {
		var its *statement.Statement
		if client, isClient := s.Providers[name].(interface{ StatementText() string }); isClient {
			its, _ = statement.Parse(client.StatementText()) // It fails only for the empty text of another sort.
		}
		parsed, _ = s.statements.LoadOrStore(name, its)
	}
	return parsed.(*statement.Statement)
}
