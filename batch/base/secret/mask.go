package secret

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/json"
	"net/url"
	"slices"
	"strings"
)

// Mask finds secrets in foreign text, also as base64, in a URL or in JSON. The zero value finds none.
type Mask struct{ forms [][]byte }

// shortest is the minimum length of a secret to search for; a shorter one would match everywhere.
const shortest = 6

// NewMask returns a mask for the values of headers and other secrets. For "Bearer x" it also searches for x, for Basic
// credentials also for the password.
func NewMask(secrets ...string) Mask {
	forms := map[string]bool{}
	add := func(secret string) {
		if len(secret) < shortest {
			return
		}
		quoted, _ := json.Marshal(secret) // strings always have a JSON form
		for _, form := range []string{
			secret, url.QueryEscape(secret), url.PathEscape(secret), string(quoted[1 : len(quoted)-1]),
			base64.RawStdEncoding.EncodeToString([]byte(secret)), base64.RawURLEncoding.EncodeToString([]byte(secret)),
		} {
			forms[form] = true
		}
	}
	for _, secret := range secrets {
		add(secret)
		scheme, credentials, found := strings.Cut(secret, " ")
		if !found {
			continue
		}
		add(credentials)
		if plain, err := base64.StdEncoding.DecodeString(credentials); err == nil &&
			strings.EqualFold(scheme, "Basic") {
			_, password, _ := strings.Cut(string(plain), ":")
			add(password)
		}
	}
	var m Mask
	for form := range forms {
		m.forms = append(m.forms, []byte(form))
	}
	// longer forms before their parts
	slices.SortFunc(m.forms, func(a, b []byte) int { return cmp.Or(len(b)-len(a), bytes.Compare(a, b)) })
	return m
}

// In replaces the secrets in a text. Without any it returns the text itself.
func (m Mask) In(text []byte) []byte {
	for _, form := range m.forms {
		if bytes.Contains(text, form) {
			text = bytes.ReplaceAll(text, form, []byte(hidden))
		}
	}
	return text
}

// Error returns err with the secrets in its text replaced.
func (m Mask) Error(err error) error {
	if err == nil {
		return nil
	}
	text := err.Error()
	if masked := string(m.In([]byte(text))); masked != text {
		return &maskedError{masked, err}
	}
	return err
}

type maskedError struct {
	text string
	err  error
}

func (e *maskedError) Error() string { return e.text }
func (e *maskedError) Unwrap() error { return e.err }
