package provider

import (
	"cmp"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"reprise.dev/reprise/schema/lazy"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// Each answer with a status that no list has costs a person a decision. So a repair file stops after a few equal ones.
// It also stops at equal errors in a 2xx answer, as which some providers report an expired token.

const (
	longestStreak = 3
	// stopLasts counts from the end of the calls that are in flight.
	stopLasts = 30 * time.Second
)

// statusStreaks has the unlisted status that each apply has met last.
type statusStreaks struct {
	lock    sync.Mutex
	byApply map[string]statusStreak
}

type statusStreak struct {
	reason string
	length int
	// stop holds until a time, so that all partitions meet it, and a person can still resume the apply later.
	stop  error
	until time.Time
}

// ExplainUnlisted returns the status, the body and the line that would list it, for the stored reason of an uncertain
// effect. It is nil unless that reason is a status without a meaning, or a success with such an error.
func (c Config) ExplainUnlisted(reason string, answer json.RawMessage) error {
	if code := unlistedErrorOf(reason, answer); code != "" && c.way() == byHTTP {
		return c.explainUnlistedError(code)
	}
	status, _ := strconv.Atoi(strings.TrimPrefix(reason, "resposta-")) // Any other reason gives 0.
	got := reply{status: status, body: answer, whole: true}
	hasMeaning := c.meaningOfStatus(got) != meansNothing || c.meaningOfBody(got) == meansMaybe ||
		anySign(signsOf(c.like.KeyConflicts), got) || c.isKeyInUse(got)
	if status < http.StatusMultipleChoices || hasMeaning || c.way() != byHTTP {
		return nil
	}
	key := "refused_statuses"
	listed := slices.Concat(c.RefusedStatuses, c.like.fallback.RefusedStatuses)
	isTemporary := slices.Contains([]int{401, 403, 407, 408, 423, 425, 429}, status)
	if isTemporary || status >= http.StatusInternalServerError {
		key = "not_sent_statuses"
		listed = slices.Concat(c.NotSentStatuses, c.like.fallback.NotSentStatuses)
	}
	listed = slices.DeleteFunc(listed, func(other int) bool { return other == status })
	list, _ := json.Marshal(append(listed, status)) // Numbers always have a JSON form.
	body := strings.Join(strings.Fields(gjson.ParseBytes(answer).String()), " ")
	explanation := bilingual.Errorf(
		"the provider has answered with status %d, which the file does not list, and the body «%.300s». Only if it "+
			"promises that it does nothing then, give the step this line: %s = %s",
		"o provedor respondeu com o status %d, que o arquivo não lista, e o corpo «%.300s». Só se ele promete que "+
			"nada faz nesse caso, dê ao passo esta linha: %s = %s",
		status, body, key, strings.ReplaceAll(string(list), ",", ", "))
	if meaning := c.meaningOfBody(got); meaning == meansNotSent || meaning == meansRefused {
		return bilingual.Errorf(
			"%w. The body fits not_sent_answers or refused_answers, but those lists judge only answers with a 2xx status",
			"%w. O corpo se encaixa em not_sent_answers ou refused_answers, mas essas listas só julgam respostas com status 2xx",
			explanation)
	}
	return explanation
}

var errorCode = lazy.Regexp(`^[\w.-]{1,80}$`)

// unlistedErrorOf returns the code with which a 2xx answer has made its effect uncertain, or "".
func unlistedErrorOf(reason string, answer json.RawMessage) string {
	code := at(answer, "error").Str
	if (reason != ReasonNoReceipt && reason != ReasonSaidNo) || !errorCode().MatchString(code) {
		return ""
	}
	return code
}

func (c Config) explainUnlistedError(code string) error {
	listed := slices.Concat(c.NotSentAnswers, signsOf(c.like.fallback.NotSentAnswers), []Sign{Sign("error=" + code)})
	list, _ := json.Marshal(listed) // Texts always have a JSON form.
	return bilingual.Errorf(
		"the provider has answered with the error %s, which the file does not list. Only if it promises that it does "+
			"nothing then, give the step this line: not_sent_answers = %s",
		"o provedor respondeu com o erro %s, que o arquivo não lista. Só se ele promete que nada faz nesse caso, "+
			"dê ao passo esta linha: not_sent_answers = %s",
		code, strings.ReplaceAll(string(list), `","`, `", "`))
}

// NoteOutcome counts what has become of a step's call for an apply.
func (p *Provider) NoteOutcome(apply string, outcome ledger.Outcome) {
	if outcome.Attempt == 0 || outcome.Did == ledger.DidWait {
		return
	}
	p.streaks.lock.Lock()
	defer p.streaks.lock.Unlock()
	streak := p.streaks.byApply[apply]
	if time.Now().Before(streak.until) {
		return
	}
	failure, isUncertain := errors.AsType[*ledger.AmbiguousError](outcome.Err)
	if !isUncertain || p.ExplainUnlisted(failure.Reason, failure.Answer) == nil {
		delete(p.streaks.byApply, apply)
		return
	}
	code := unlistedErrorOf(failure.Reason, failure.Answer)
	if reason := cmp.Or(code, failure.Reason); streak.reason != reason {
		streak = statusStreak{reason: reason}
	}
	streak.length++
	mayStop := code == "" || p.Step != nil
	if streak.length >= longestStreak && mayStop {
		streak.until = time.Now().Add(p.Timeout + stopLasts)
		streak.stop = bilingual.Errorf("%s has stopped after %d equal answers in a row: %w",
			"%s parou após %d respostas iguais seguidas: %w",
			p.Name, streak.length, p.ExplainUnlisted(failure.Reason, failure.Answer)).
			Because(ErrUnlistedStatus)
	}
	if p.streaks.byApply == nil {
		p.streaks.byApply = map[string]statusStreak{}
	}
	p.streaks.byApply[apply] = streak
}

// StopOf returns why an apply must make no further call, or nil.
func (p *Provider) StopOf(apply string) error {
	p.streaks.lock.Lock()
	defer p.streaks.lock.Unlock()
	if streak := p.streaks.byApply[apply]; time.Now().Before(streak.until) {
		return streak.stop
	}
	return nil
}
