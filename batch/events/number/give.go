package number

import (
	"context"
	"fmt"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
)

// Results for an event; the values of giveSQL.
const (
	fits = iota
	repeated
	differs
	mixed
	late
	held
)

// read starts reading the numbers, which sorts them again.
func (s *Stage) read(ctx context.Context) (err error) {
	if s.given, err = s.db.Query(ctx, giveSQL, s.place...); err != nil {
		return fmt.Errorf("read the numbers of events: %w", err)
	}
	s.more = s.given.Next()
	return nil
}

// End returns an error if some events were not given their numbers.
func (s *Stage) End() error {
	if s.more {
		return ErrChanged
	}
	return nil
}

// Give sets the numbers of an event, or returns why it gets none. Call it in the order of Add, after [Stage.Sort].
func (s *Stage) Give(files []string, r *decode.Row) (*value.Fault, error) {
	if !s.more {
		if s.given != nil && s.given.Err() != nil {
			return nil, fmt.Errorf("read the numbers of events: %w", s.given.Err())
		}
		return nil, ErrChanged
	}
	var n, digest, line int64
	var fate, file int
	var at struct{ position, version int64 }
	if err := s.given.Scan(&n, &fate, &digest, &at.position, &at.version, &file, &line); err != nil {
		return nil, fmt.Errorf("read the numbers of events: %w", err)
	}
	s.more = s.given.Next()
	switch fate {
	case repeated:
		return &value.Fault{Code: value.CodeRepeated}, nil
	case differs:
		return value.Faultf(value.CodeOtherContent,
			"event %s is there twice, with another content in line %d of %s",
			"o evento %s aparece duas vezes, com outro conteúdo na linha %d de %s",
			value.Excerpt(r.ID), line, files[file],
		), nil
	case mixed:
		return value.Faultf(value.CodeVersion,
			"order %s has events with a version, and this one without",
			"o pedido %s tem eventos com versão, e este está sem",
			value.Excerpt(r.Order),
		), nil
	case held:
		return value.Faultf(value.CodeHeld,
			"order %s waits for line %d of %s, whose version this event could take: correct or remove that line, and import again",
			"o pedido %s espera pela linha %d de %s, cuja versão este evento poderia tomar: corrija ou remova essa linha, e importe de novo",
			value.Excerpt(r.Order), line, files[file],
		), nil
	case late:
		return value.Faultf(value.CodeLate,
			"the archive holds later events of order %s, and no version is free before them; "+
				"if this one follows them all the same, import it without them, with --order-by file",
			"o arquivo de eventos tem eventos posteriores do pedido %s, e nenhuma versão livre antes deles; se mesmo assim este vem depois deles, importe-o sem eles, com --order-by file",
			value.Excerpt(r.Order),
		), nil
	}
	if digest != s.digest(r) {
		return nil, ErrChanged
	}
	r.Position, r.Version = at.position, at.version
	return nil, nil
}

// KeepsNumbers reports whether the events got their numbers in this log as positions. Call it after [Stage.Sort].
func (s *Stage) KeepsNumbers(log string) bool { return s.own != nil && *s.own == log }
