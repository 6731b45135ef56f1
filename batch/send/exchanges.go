package send

import (
	"context"

	"reprise.dev/reprise/batch/provider/sentkey"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/group"
)

// Each call reads what the ledger knows of its request just before it leaves. The calls that do so at the same time
// share their statements, because each of them would otherwise take a connection of its own.

// exchangeQuestion is what one call wants to know.
type exchangeQuestion struct {
	// keys has the effect's own key first, and then those of the effects that its request quotes.
	keys         []string
	needsHistory bool

	done chan struct{}
	// These have the answers for the whole group.
	exchanges map[string]ledger.Exchange
	histories map[string]sentkey.History
	err       error
}

// EffectKey is needed by package group.
func (q *exchangeQuestion) EffectKey() string { return q.keys[0] }

// readExchanges answers a question by statements that begin after this call.
func (s *Sender) readExchanges(ctx context.Context, question *exchangeQuestion) error {
	const mostQuestions = 256
	s.openQuestions.Do(func() { s.questions = group.New(mostQuestions, 1, s.answerQuestions) })
	question.done = make(chan struct{})
	s.questions.Add(question)
	if err := s.questions.Await(ctx, question, question.done); err != nil {
		return err
	}
	return question.err
}

func (s *Sender) answerQuestions(questions []*exchangeQuestion) {
	ctx, cancel := context.WithTimeout(context.Background(), s.Ledger.StatementTimeout)
	defer cancel()
	var keys, steps []string
	for _, question := range questions {
		keys = append(keys, question.keys...)
		if question.needsHistory {
			steps = append(steps, question.EffectKey())
		}
	}
	var histories map[string]sentkey.History
	exchanges, err := s.Ledger.Exchanges(ctx, keys)
	if err == nil {
		histories, err = sentkey.Read(ctx, s.Pool, steps...)
	}
	for _, question := range questions {
		question.exchanges = exchanges
		question.histories = histories
		question.err = err
		close(question.done)
	}
}
