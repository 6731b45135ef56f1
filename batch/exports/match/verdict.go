package match

import (
	"slices"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/exports/internal/cell"
	"reprise.dev/reprise/batch/exports/internal/outcome"
	"reprise.dev/reprise/ledger"
)

// verdict is what the list says of one uncertain effect.
type verdict struct {
	Effect
	of *effect
	// line is the effect's own, if it has arrived.
	line *line
}

func (v *verdict) doubt(cause Cause, about *line) {
	v.Verdict = ""
	v.Cause = cause
	v.Receipt = ""
	v.line = nil
	if about != nil {
		v.cite(about)
	}
}

// isDoubtOfAnswer is false for an effect that an export has shown to have failed since. Its line of success proves
// nothing.
func isDoubtOfAnswer(e *effect) bool {
	return !e.firstAttempt.IsZero() && !e.hasFailedLater
}

// judgeAll finds the arrived effects first, because their lines then need no other explanation.
func (j *judge) judgeAll() (verdicts []*verdict, err error) {
	fitsAny := false
	for _, e := range j.known {
		if e.kind != j.kind || !e.wasReviewed() {
			continue
		}
		inTime := slices.DeleteFunc(j.linesOf(e), func(one *line) bool {
			return (j.provenLines[one] && j.owners[one] != e) || !j.isInTimeOf(e)(one)
		})
		fitsAny = fitsAny || len(inTime) > 0
		if e.standing != isUncertain {
			continue
		}
		v := &verdict{of: e, Effect: Effect{
			Key: e.key, Value: e.values[j.links[0].member], Version: e.version, QuarantineLeft: e.quarantineLeft,
		}}
		verdicts = append(verdicts, v)
		switch {
		case !isDoubtOfAnswer(e):
			v.doubt(NoAttempt, nil)
		case v.Value == "":
			v.doubt(NoValue, nil)
		case len(j.linesByValue[v.Value]) > mostHolders:
			v.doubt(SharedLine, nil)
		case len(inTime) > 0:
			if other := j.otherReading(inTime[0]); other != "" {
				return nil, errSeveralKinds(j.kind, other)
			}
			j.judgeArrival(v, inTime)
		}
	}
	if !fitsAny {
		return nil, j.errNoOwnLine()
	}
	j.claimLines(verdicts)
	for _, v := range verdicts {
		if v.Verdict == "" && v.Cause == "" {
			j.judgeAbsence(v)
		}
	}
	j.noteLaterFailures()
	return verdicts, j.doubtArrivals(verdicts)
}

// errNoOwnLine says why no line with the value of an uncertain effect can be that effect's.
func (j *judge) errNoOwnLine() error {
	for _, e := range j.known {
		if e.kind != j.kind || e.standing != isUncertain {
			continue
		}
		for _, one := range j.linesByValue[e.values[j.links[0].member]] {
			if amounts := j.amounts.Contradiction(j.amountsOf(one), e.owed); amounts != "" {
				return refuse("the lines with the values of the uncertain effects of %s have other amounts, such as %s; is it the right list?",
					"as linhas com os valores dos efeitos incertos de %s têm outras quantias, como %s; é a lista certa?",
					j.kind, amounts)
			}
		}
	}
	return refuse("the lines with the values of the uncertain effects of %s have the receipts of other effects; is it the right list?",
		"as linhas com os valores dos efeitos incertos de %s têm os recibos de outros efeitos; é a lista certa?", j.kind)
}

// otherReading returns another kind whose list this may be as well. The steps of a row have the same values, and follow
// each other within seconds, so only a receipt or a person can tell their lists apart.
func (j *judge) otherReading(one *line) (kind string) {
	if j.options.Kind != "" {
		return ""
	}
	return j.rivalKind(one)
}

// rivalKind is [judge.otherReading] without regard to the kind that a person has named.
func (j *judge) rivalKind(one *line) (kind string) {
	if j.provenKinds[j.kind] {
		return ""
	}
	for _, other := range j.effectsByValue[j.valueOf(one)] {
		if other.kind != j.kind && j.isRival(other, one) {
			return other.kind
		}
	}
	return ""
}

// judgeArrival takes the lines that have the effect's values at the time of its attempt.
func (j *judge) judgeArrival(v *verdict, inTime []*line) {
	first := inTime[0]
	id := first.text(j.receiptColumn)
	isOfOtherMessage := func(one *line) bool {
		if j.receiptColumn >= 0 {
			return one.text(j.receiptColumn) != id
		}
		own := j.timing.stamps[first.index]
		other := j.timing.stamps[one.index]
		return other.delivery.Status == own.delivery.Status && !other.at.Equal(own.at)
	}
	_, unusable := ledger.ParseReceipt(id)
	switch {
	case slices.ContainsFunc(inTime, func(one *line) bool { return j.isShared(v.of, one) }):
		v.doubt(SharedLine, first)
	case slices.ContainsFunc(inTime, isOfOtherMessage):
		v.doubt(SeveralLines, first)
	case !j.hasSucceeded(v.of, id), j.isOutdated(v.of, first):
		v.doubt(OpenOutcome, first)
	case j.beganEarlier(v.of, id):
		v.doubt(OtherTime, first)
	case unusable != nil && j.needsReceipt:
		v.doubt(NoReceipt, first)
	default:
		v.Verdict = ledger.Confirm
		v.cite(first)
		v.line = first
		if unusable == nil {
			v.Receipt = id
		}
	}
}

// hasSucceeded is false if any line with the effect's values has failed since, because a reversal has an id of its own.
func (j *judge) hasSucceeded(e *effect, id string) (hasSuccess bool) {
	for _, one := range j.linesOf(e) {
		isAnothers := j.provenLines[one]
		if isAnothers || !j.list.mayBeSince(one, j.timing, e.from.Add(-skew)) {
			continue
		}
		read := j.timing.stamps[one.index]
		if !read.delivery.Step.CountsAsSent() || read.delivery.IsReversal || read.at.IsZero() {
			return false
		}
		isOwn := e.isInTime(read.at) || (id != "" && one.text(j.receiptColumn) == id)
		// An opening comes long after its message, which may be an earlier one.
		hasLeft := read.delivery.Step == outcome.Accepted || read.delivery.Step == outcome.Delivered
		hasSuccess = hasSuccess || (isOwn && hasLeft)
	}
	return hasSuccess
}

// beganEarlier recognises the late delivery of a message that the provider had before the attempt.
func (j *judge) beganEarlier(e *effect, id string) bool {
	return id != "" && slices.ContainsFunc(j.linesOf(e), func(one *line) bool {
		return one.text(j.receiptColumn) == id && j.timing.of(one).Before(e.firstAttempt.Add(-skew))
	})
}

// claimLines gives the arrived effects their lines. One receipt for several of them is that of a batch, or no receipt.
func (j *judge) claimLines(verdicts []*verdict) {
	holders := map[string]int{}
	for _, v := range verdicts {
		holders[v.Receipt]++
	}
	for _, v := range verdicts {
		if v.Receipt != "" && holders[v.Receipt] > 1 {
			v.doubt(SharedLine, nil)
		} else if v.line != nil {
			for _, one := range j.linesOf(v.of) {
				if j.isInTimeOf(v.of)(one) {
					j.owners[one] = v.of
				}
			}
		}
	}
}

// judgeAbsence takes an effect that has no line of its time.
func (j *judge) judgeAbsence(v *verdict) {
	e := v.of
	// A line from shortly before the attempt may be its own, by a wrong clock or a wrong zone.
	mayBeItsOwn := func(one *line) bool {
		return j.owners[one] == nil && j.list.mayBeSince(one, j.timing, e.firstAttempt.Add(-nearby-skew))
	}
	for _, one := range j.linesByValue[v.Value] {
		switch {
		case !mayBeItsOwn(one) && !j.list.mayBeSince(one, j.timing, e.firstAttempt.Add(-skew)):
			continue
		case j.owners[one] != nil:
			v.doubt(SharedLine, one)
		case j.mayOwn(e, one):
			v.doubt(OtherTime, one)
		default:
			v.doubt(SimilarLine, one)
		}
		return
	}
	for _, clue := range j.cluesOf(e) {
		if at := slices.IndexFunc(j.strays[clue], mayBeItsOwn); at >= 0 {
			v.doubt(SimilarLine, j.strays[clue][at])
			return
		}
	}
	if at := slices.IndexFunc(j.blankLines, j.isInTimeOf(e)); at >= 0 {
		v.doubt(SimilarLine, j.blankLines[at])
	} else if stranger := j.strangerLike(e); stranger != nil {
		v.doubt(SimilarLine, stranger)
	} else if cause := j.whySilenceSaysNothing(e); cause != "" {
		v.doubt(cause, nil)
	} else {
		v.Verdict = ledger.Resend
	}
}

func (j *judge) cluesOf(e *effect) (clues []int64) {
	for _, l := range slices.Concat(j.links, j.weakLinks) {
		value := e.values[l.member]
		if value == "" {
			continue
		}
		near, _ := cell.EffectClues([]gjson.Result{{Type: gjson.String, Str: value}}, nil)
		clues = append(clues, near...)
		if !l.isNumeric {
			clues = append(clues, clueOfWord(value))
		}
	}
	return clues
}

// whySilenceSaysNothing returns "" if the list would have an effect's line, had it arrived.
func (j *judge) whySilenceSaysNothing(e *effect) Cause {
	switch {
	case e.reason == "restaurado": // The ledger may have lost later attempts.
		return NoAttempt
	case e.reason == "pendente": // The provider has said that it has the request.
		return OpenOutcome
	case !j.timing.hasZone:
		return NoZone
	case j.damage != nil:
		return DamagedLine
	case j.list.lacksPage:
		return LacksPage
	case len(j.doneWithoutLine) > 0:
		return LacksDone
	case !j.coverage.BeginsBefore(e.firstAttempt.Add(-skew).UnixMicro()): // The provider's clock may be behind.
		return BeginsLate
	case !j.lastsUntil(j.neededUntil(e)):
		return EndsEarly
	}
	return ""
}

// findOvertaken returns the resent effects that have a line after all, as when support has stepped in since the last
// list.
func (j *judge) findOvertaken() (keys []string) {
	for _, e := range j.known {
		mayRepeat := func(one *line) bool {
			hasLeft := j.timing.stamps[one.index].delivery.Step.CountsAsSent()
			return hasLeft && j.owners[one] == nil && j.list.mayBeSince(one, j.timing, e.firstAttempt.Add(-skew))
		}
		if e.kind == j.kind && e.standing == isResent &&
			slices.ContainsFunc(j.linesByValue[e.values[j.links[0].member]], mayRepeat) {
			keys = append(keys, e.key)
		}
	}
	return keys
}
