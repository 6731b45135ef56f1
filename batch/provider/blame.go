package provider

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/ledger"
)

// blame says whose failure a call was, as far as the answer shows. It decides what the circuit breaker counts, and
// never what the ledger records.
type blame int

const (
	ofEither   blame = iota // only the answers to other effects can tell
	ofNobody                // we cancelled it, or the provider asks to wait
	ofEffect                // such as its recipient's domain
	ofProvider              // such as a refused connection
	ofAccount               // a quota or a refused login: every call would fail alike
)

// blamedError is a failure about which its transport knows more than the ledger's classes say.
type blamedError struct {
	error
	blame blame
	words string // that the error itself lacks
}

func (e blamedError) Unwrap() error { return e.error }

// blameOf judges a failed call. A request that was not sent, and that no provider turned away, has reached none.
func blameOf(err error) blame {
	blamed, known := errors.AsType[blamedError](err)
	unsent, isUnsent := errors.AsType[*ledger.NotSentError](err)
	switch {
	case errors.Is(err, context.Canceled), isUnsent && unsent.Wait:
		return ofNobody
	case known:
		return blamed.blame
	case isUnsent && !mayHaveLeft(err):
		return ofProvider
	}
	return ofEither
}

func mayHaveLeft(err error) bool { return errors.As(err, new(*ledger.AmbiguousError)) }

// wordsOf returns what the provider said in a failed call.
func wordsOf(err error) message.Message {
	if blamed, ok := errors.AsType[blamedError](err); ok && blamed.words != "" {
		return ShortWords(message.Text(blamed.words))
	}
	if unsent, ok := errors.AsType[*ledger.NotSentError](err); ok && !mayHaveLeft(err) {
		err = unsent.Err
	}
	return ShortWords(message.Of(err))
}

// quoting adds the beginning of an answer to an error.
func quoting(err error, answer string) error {
	answer = strings.TrimSpace(answer)
	if answer == "" {
		return err
	}
	return fmt.Errorf("%w: %.*s", err, LongestWords, answer)
}
