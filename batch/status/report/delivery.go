package report

import (
	"context"
	"errors"
	"net/url"
	"time"
)

// Letter is a report in the forms that the targets need.
type Letter struct {
	Name    string // base name of its files; the same letter has the same name
	Subject string
	Brief   string // plain text, for a chat
	Text    string
	HTML    string
	JSON    []byte
}

// Target is a destination of letters. Sending a letter twice is harmless.
type Target interface {
	Send(ctx context.Context, l Letter) error
}

// timeout limits one attempt.
const timeout = 30 * time.Second

// quiet removes the URL, which may hold a secret, from an error.
func quiet(err error) error {
	var of *url.Error
	if errors.As(err, &of) {
		return of.Err
	}
	return err
}
