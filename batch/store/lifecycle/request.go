package lifecycle

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"time"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

var idPattern = lazy.Regexp(`^[A-Za-z0-9][A-Za-z0-9._:-]{0,99}$`)

// CompleteRequest fills in the defaults of a request and refuses invalid ones. It leaves an open number of partitions
// open, because the plan may then choose one.
func (s Keeper) CompleteRequest(request record.Request) (record.Request, error) {
	if request.Mode == "" {
		request.Mode = record.Simulate
	}
	if request.Priority == 0 {
		request.Priority = 2
	}
	if request.Handler == "" {
		name, err := s.Handlers.For(request.Scope.Types)
		if err != nil {
			return request, message.Refuse(message.RequestWrong([]message.Message{message.Of(err)}), record.ErrUsage)
		}
		request.Handler = name
	}
	handler, err := s.Handlers.Get(request.Handler)
	if err != nil {
		return request, message.Refuse(message.RequestWrong([]message.Message{message.Of(err)}), record.ErrUsage)
	}
	// The request uses a later name of a renamed handler, and the replay is stored under the first.
	if s.Handlers[request.Handler] == nil {
		request.Handler = handler.Name()
	}
	if request.ID == "" {
		request.ID = defaultID(request)
	}
	if last := int64(record.MaxPosition); request.Scope.LastPos != nil && *request.Scope.LastPos > last {
		request.Scope.LastPos = &last
	}
	if wrong := requestFaults(request); len(wrong) > 0 {
		return request, message.Refuse(message.RequestWrong(wrong), record.ErrUsage)
	}
	return request, nil
}

// requestFaults lists the errors of a request.
func requestFaults(request record.Request) (wrong []message.Message) {
	say := func(bad bool, m message.Message) {
		if bad {
			wrong = append(wrong, m)
		}
	}
	scope := request.Scope
	say(!idPattern().MatchString(request.ID), message.BadID(request.ID))
	say(request.ID == ledger.Live, message.LiveID(request.ID))
	say(request.Mode != record.Simulate && request.Mode != record.Apply, message.BadMode(string(request.Mode)))
	say(request.Partitions < 0 || request.Partitions > 4096, message.BadPartitions(request.Partitions))
	say(request.Priority < 1 || request.Priority > 4, message.BadPriority(request.Priority))
	say(request.Limits.Effects < 0, message.BadLimit(request.Limits.Effects))
	hasRange := scope.From != nil || scope.To != nil || scope.FirstPos != nil || scope.LastPos != nil
	say(!hasRange && len(scope.Orders) == 0, message.NoScope())
	say((scope.From == nil) != (scope.To == nil), message.HalfWindow())
	say((scope.FirstPos == nil) != (scope.LastPos == nil), message.HalfPositions())
	if scope.From != nil && scope.To != nil {
		say(!scope.From.Before(*scope.To), message.EmptyWindow(*scope.From, *scope.To))
	}
	if scope.FirstPos != nil && scope.LastPos != nil {
		say(*scope.FirstPos > *scope.LastPos, message.NoPositions(*scope.FirstPos, *scope.LastPos))
	}
	return wrong
}

// defaultID generates an id from mode and scope, e.g. "simular-2026-10-14-153012".
func defaultID(request record.Request) string {
	what := string(request.Mode)
	switch {
	case request.Scope.From != nil:
		loc := time.UTC
		if l, err := time.LoadLocation(request.Scope.Zone); err == nil {
			loc = l
		}
		what += "-" + request.Scope.From.In(loc).Format("2006-01-02")
	case request.Scope.FirstPos != nil:
		what += fmt.Sprintf("-%d-%d", *request.Scope.FirstPos, *cmp.Or(request.Scope.LastPos, new(int64)))
	case len(request.Scope.Orders) > 0:
		// A key may be personal data, or have characters that an id may not.
		what += fmt.Sprintf("-%08x", crc32.ChecksumIEEE(fmt.Append(nil, request.Scope.Orders)))
	}
	return what + "-" + time.Now().UTC().Format("150405")
}
