package provider

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"io"
	"net/http"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/nesting"
	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/ledger"
)

// maxAnswer is the number of bytes of an answer that are read.
const maxAnswer = 1 << 20

// reply is the answer to a request.
type reply struct {
	status int
	header http.Header
	body   json.RawMessage
	kept   json.RawMessage // the part that is stored
	mask   secret.Mask
	whole  bool   // body is complete
	err    error  // why it is incomplete
	asked  []byte // the body of the request
	waits  bool   // it asks for a pause
	// hasRowsLogin says that the request has had a looked-up credential.
	hasRowsLogin bool
}

// judge classifies an answer by the contract. Its "maybe" comes before all else. Then follow a rejected token and the
// listed statuses, the contract's program, the fallback of "like", and for a success finally the other signs.
func (w *web) judge(ctx context.Context, r reply) (json.RawMessage, error) {
	if err := w.doubtPartialSuccess(ctx, r); err != nil {
		return nil, err
	}
	reason := "resposta-" + strconv.Itoa(r.status)
	status, body := w.meaningOfStatus(r), w.meaningOfBody(r)
	// One status may stand for a faulty request and for a blocked account.
	isForLaterByContract := w.Like != "" && body == meansNotSent && r.status < http.StatusInternalServerError
	switch {
	case anySign(signsOf(w.like.KeyConflicts), r) && !w.isKeyInUse(r): // A retry would only meet the same answer.
		return nil, &ledger.AmbiguousError{Reason: ledger.ReasonRefusedRetry, Answer: r.kept}
	case body == meansMaybe, w.isKeyInUse(r):
		return nil, r.inDoubt(ReasonPending)
	case status == meansNotSent, w.tokenRejected(r), isForLaterByContract:
		return nil, w.notSent(ctx, r)
	case status == meansRefused:
		return nil, ledger.RefusedBy(reason, r.kept)
	case status == meansDoneBefore:
		return doneBefore(reason, r.kept), nil
	}
	if w.reader != nil && r.err == nil {
		if decided, kept, err := w.byProgram(ctx, w.reader, r); decided {
			return kept, err
		}
	}
	switch fallback := w.meaningByFallback(r); {
	case fallback == meansNotSent:
		return nil, w.notSent(ctx, r)
	case fallback == meansRefused && r.succeeded():
		return nil, ledger.RefusedBy(ReasonSaidNo, r.kept)
	// One revoked token among many is usual, and a server that rejects it has done nothing.
	case fallback == meansRefused, r.hasRowsLogin && r.status == http.StatusUnauthorized:
		return nil, ledger.RefusedBy(reason, r.kept)
	}
	mayHideNo := !r.whole && len(w.NotSentAnswers)+len(w.RefusedAnswers) > 0
	switch {
	case !r.succeeded(), r.err != nil, mayHideNo:
		return nil, r.inDoubt(reason)
	case body == meansNotSent:
		return nil, w.notSent(ctx, r)
	case body == meansRefused:
		return nil, ledger.RefusedBy(ReasonSaidNo, r.kept)
	case w.Receipt != "" && !w.Receipt.in(r):
		return nil, r.inDoubt(ReasonNoReceipt)
	case w.like.ReceiptHeader != "" && r.header.Get(w.like.ReceiptHeader) == "":
		return nil, r.inDoubt(ReasonNoReceipt)
	case !w.judgesBodies() && saysNo(r), reportsFailure(r):
		return nil, r.inDoubt(ReasonSaidNo)
	case w.like.ReceiptHeader != "":
		return withValue(r, "recibo", r.header.Get(w.like.ReceiptHeader)), nil
	case w.needsKnownSuccess() && !isKnownSuccess(r):
		return nil, r.inDoubt(ReasonUnknownStatus)
	default:
		return w.withReceipt(r), nil
	}
}

// doubtPartialSuccess outranks every list, because the resend of a refusal would repeat the part that has happened.
func (w *web) doubtPartialSuccess(ctx context.Context, r reply) error {
	// Without its body, a failure keeps the meaning of its status, and a success is in doubt anyway.
	isUnread := r.err != nil || (!r.whole && !r.succeeded())
	if w.readerOfParts == nil || isUnread {
		return nil
	}
	_, _, err := w.byProgram(ctx, w.readerOfParts, r)
	return err
}

func (r reply) succeeded() bool { return r.status >= 200 && r.status <= 299 }

// inDoubt returns the error of an answer that proves nothing. The given reason is for a success that was read in full.
func (r reply) inDoubt(reason string) error {
	switch {
	case !r.succeeded():
		reason = "resposta-" + strconv.Itoa(r.status)
	case r.err != nil:
		reason = ReasonIncomplete
	case !r.whole:
		reason = reasonLong
	}
	return &ledger.AmbiguousError{Reason: reason, Answer: r.kept, Err: r.err}
}

// unread returns why an answer did not say what it should: its length, or else the given reason.
func (r reply) unread(reason string) string {
	if !r.whole {
		return reasonLong
	}
	return reason
}

// unproven returns an error if an answer that the contract takes for "done before" does not prove a delivery. Such a
// status only says that the key is known: also while its first request runs, and after that was refused.
func unproven(a ledger.Attempt, r reply) error {
	switch {
	case r.status < http.StatusBadRequest:
		return nil
	case a.RefusedBefore:
		return &ledger.AmbiguousError{Reason: "resposta-" + strconv.Itoa(r.status), Answer: r.kept}
	case a.Overlaps:
		return &ledger.AmbiguousError{
			Reason: ledger.ReasonOverlap, Answer: r.kept, Err: message.NewError(message.Answered(r.status)),
		}
	}
	return nil
}

func (c *Config) isKeyInUse(r reply) bool { return anySign(signsOf(c.like.KeysInUse), r) }

// notSent returns the error of a request that the provider did not accept.
func (w *web) notSent(ctx context.Context, r reply) error {
	whose := ofEither
	if r.status == http.StatusUnauthorized || r.status == http.StatusProxyAuthRequired {
		whose = ofProvider // not yet the account's: a token may just have expired
	}
	why := quoting(message.NewError(message.Answered(r.status)), gjson.ParseBytes(r.kept).String())
	return w.limits.turnedAway(ctx, why, whose, r.waits)
}

// doneBefore returns the result of an effect that the provider had processed already.
func doneBefore(reason string, answer json.RawMessage) json.RawMessage {
	result, err := json.Marshal(struct {
		Reason string          `json:"motivo"`
		Answer json.RawMessage `json:"resposta,omitempty"`
	}{reason, answer})
	if err != nil {
		return answer
	}
	return result
}

// maxAnswerOfRepair takes the place of maxAnswer for the steps and reads of a repair file.
const maxAnswerOfRepair = 16 << 20

func (c *Config) longestAnswer() int {
	if c.Step != nil || c.IsRead {
		return maxAnswerOfRepair
	}
	return maxAnswer
}

// readAtMost reads an answer's body. It stops without an error after most bytes; whole reports whether that was all.
func readAtMost(most int, body io.Reader) (answer json.RawMessage, whole bool, err error) {
	raw, err := io.ReadAll(io.LimitReader(body, int64(most)+1))
	if len(raw) > most {
		return storable(raw[:most]), false, nil
	}
	return storable(bytes.TrimPrefix(raw, []byte("\ufeff"))), err == nil, err
}

// longestKept is the number of bytes of an answer that are stored.
const longestKept = 8 << 10

// evidence returns the stored form of an answer: without secrets, and for a long one its beginning, length and hash.
func evidence(answer json.RawMessage, mask secret.Mask) json.RawMessage {
	kept := mask.In(answer)
	if len(kept) > longestKept {
		sum := sha256.Sum256(answer)
		kept, _ = json.Marshal(map[string]any{ // strings and a number always have a JSON form
			"trecho": strings.ToValidUTF8(string(kept[:longestKept]), ""), "bytes": len(answer),
			"sha256": hex.EncodeToString(sum[:]),
		})
	}
	return storable(kept) // masking a numeric secret breaks the JSON
}

// storable converts any answer to JSON that jsonb accepts: JSON stays as it is, other text becomes a string. NUL, half
// a surrogate pair and broken UTF-8, which PostgreSQL cannot store, become U+FFFD. nil stays nil.
func storable(raw []byte) json.RawMessage {
	if len(raw) == 0 {
		return nil
	}
	if utf8.Valid(raw) && !bytes.Contains(raw, []byte(`\u`)) && gjson.ValidBytes(raw) {
		return raw
	}
	text := strings.ToValidUTF8(string(raw), "\uFFFD")
	if gjson.Valid(text) {
		return harmless([]byte(text))
	}
	// JSON that is too deep to be checked must not pass for plain text, in which a program would find no refusal. It is
	// longer than longestKept, so it is never stored as it is.
	if gjson.Parse(text).Type == gjson.JSON && nesting.IsTooDeep(raw) {
		return []byte(text)
	}
	quoted, _ := json.Marshal(strings.ReplaceAll(text, "\x00", "\uFFFD")) // strings always have a JSON form
	return quoted
}

// harmless replaces the escapes that jsonb refuses in valid JSON. It works in place, because \u0000 and \ufffd have the
// same length.
func harmless(b []byte) []byte {
	for i := 0; i+1 < len(b); i++ {
		if b[i] != '\\' {
			continue
		}
		if b[i+1] != 'u' {
			i++ // the escaped character may be a backslash itself
			continue
		}
		switch u := hex4(b[i+2:]); {
		case u >= 0xD800 && u < 0xDC00 && lowSurrogate(b[i+6:]):
			i += 11
		case u == 0 || u >= 0xD800 && u < 0xE000:
			copy(b[i:], `\ufffd`)
			i += 5
		default:
			i += 5
		}
	}
	return b
}

// lowSurrogate reports whether b begins with the escape of a low surrogate.
func lowSurrogate(b []byte) bool {
	return len(b) >= 6 && b[0] == '\\' && b[1] == 'u' && hex4(b[2:])&0xFC00 == 0xDC00
}

// hex4 returns the value of the first four hexadecimal digits.
func hex4(b []byte) (u uint16) {
	for _, c := range b[:4] {
		u <<= 4
		switch {
		case c <= '9':
			u |= uint16(c - '0')
		default:
			u |= uint16(c|0x20-'a') + 10
		}
	}
	return u
}
