package send

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/provider/recipient"
	"reprise.dev/reprise/ledger"
)

// The recipient's row may have a credential, of which the ledger gets only a digest. So each attempt looks the row up,
// and only the provider sees the values. Another credential may belong to another account, which does not know the key
// of an earlier attempt. So a retry with it needs a person.

// credentialFinder is a [Provider] whose requests have headers or a URL.
type credentialFinder interface {
	FindCredentials(ctx context.Context, e ledger.Effect) (columns []string)
}

// readRecipient gives a task today's row. If there is none, it returns why.
func (s *Sender) readRecipient(ctx context.Context, task *effectTask, sql string) (
	whyNoRow message.Message, err error,
) {
	parsed, err := recipient.Parse(sql)
	if err != nil {
		return whyNoRow, err
	}
	parsed.IsOfStep = task.rule.IsStep
	contents := []json.RawMessage{task.effect.Content}
	if task.correction != nil {
		// The SQL that finds the recipient may also take its parameters from the original effect's content. A retraction
		// depends on that, because it has no content of its own.
		contents = append(contents, task.correction.Told)
	}
	task.recipient, whyNoRow, err = parsed.Row(ctx, s.Pool, task.effect.EventID, contents...)
	if err != nil {
		return whyNoRow, fmt.Errorf("recipient of %s: %w", task.effect.Key(), err)
	}
	return whyNoRow, nil
}

// addRecipient completes the context of a first attempt from its other values. It bars an effect without a recipient.
func (s *Sender) addRecipient(ctx context.Context, task *effectTask, sql string, values map[string]any) error {
	whyNoRow, err := s.readRecipient(ctx, task, sql)
	if err != nil {
		return err
	}
	if !whyNoRow.IsZero() {
		task.bar(message.NewError(message.NoRequest(task.effect.Kind, whyNoRow)))
	}
	values[recipient.Member] = task.recipient
	task.effect.Context, err = json.Marshal(values)
	finder, hasEnvelope := s.Providers[task.rule.Provider].(credentialFinder)
	if err != nil || !hasEnvelope {
		return err
	}
	values[recipient.CredentialsMember] = finder.FindCredentials(ctx, task.requestEffect())
	revealed, err := json.Marshal(values)
	task.effect.Context = recipient.Conceal(task.effect.Key(), revealed)
	return err
}

// lookUpCredentials reads the row for a retry, if the stored context has digests in the place of some values.
func (s *Sender) lookUpCredentials(ctx context.Context, task *effectTask, sql string) (err error) {
	if sql != "" && recipient.Credentials(task.effect.Context) != nil {
		_, err = s.readRecipient(ctx, task, sql)
	}
	return err
}

const isResentForSQL = `
	select exists (select from efeito_aplicado where chave = $1 and livre and reenvio and $2 = (
		select motivo_antes from efeito_revisao where chave = $1 and decisao = 'reenviar' order by id desc limit 1))`

// confirmCredentials requires the recipient to have the credential of any attempt that may have arrived. Otherwise it
// gives the task its outcome.
func (s *Sender) confirmCredentials(ctx context.Context, run *Run, call *effectCall) (mayGoOn bool, err error) {
	task := &call.task
	key := task.effect.Key()
	if _, isSame := recipient.Reveal(key, task.effect.Context, task.recipient); isSame {
		return true, nil
	}
	err = s.Pool.QueryRow(ctx, isResentForSQL, key, string(message.OtherCredential)).Scan(&call.takesOtherCredential)
	switch {
	case err != nil:
		return false, fmt.Errorf("read the decisions about %s: %w", key, err)
	case call.takesOtherCredential && task.recipient != nil:
		return true, nil
	}
	return false, s.leaveToReviewer(ctx, run, task, message.OtherCredential)
}

var errOtherContext = errors.New("another process has tried the effect meanwhile, with another credential")

// reveal gives an attempt its credentials. The ledger has the last word on its context, as another process may have
// made a first attempt since this one has looked.
func (c *effectCall) reveal(attempt ledger.Attempt) (ledger.Attempt, error) {
	var isSame bool
	attempt.Context, isSame = recipient.Reveal(attempt.Key, attempt.Context, c.task.recipient)
	if !isSame && !c.takesOtherCredential {
		return attempt, &ledger.NotSentError{Err: errOtherContext, Wait: true}
	}
	return attempt, nil
}
