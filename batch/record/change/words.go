package change

import (
	"slices"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record/trust"
	"reprise.dev/reprise/schema/bilingual"
)

// Headline says in one sentence where a change stands.
func (c Change) Headline() message.Message {
	code := c.Handler
	if c.StatedVersion != "" {
		code += " (" + ShortVersion(c.StatedVersion) + ")"
	}
	switch {
	case c.State == Broken:
		return message.CodeBroken(code)
	case c.State == Comparing:
		return message.CodeComparing(code, c.DaysDone, c.Days)
	case c.Since == nil:
		return message.CodeFirst(code)
	case c.DataChanged && (c.State == Open || c.State == Acknowledged):
		return message.DataDiffers(code, c.Differences.Count())
	case c.DataChanged:
		return message.DataDiffered(code, c.Found.Count())
	case c.State == Harmless:
		return message.CodeHarmless(code)
	case c.Differences.Unproven > 0:
		return message.CodeUnproven(code)
	case c.State == Open || c.State == Acknowledged:
		return message.CodeDiffers(code, c.Differences.Count())
	}
	return message.CodeDiffered(code, c.Found.Count())
}

// wholeCommit matches the full name of a commit in Git.
var wholeCommit = lazy.Regexp(`^[0-9a-f]{40,}$`)

// ShortVersion returns a stated version as people cite it.
func ShortVersion(stated string) string {
	const usualDigits = 12
	if wholeCommit().MatchString(stated) {
		return stated[:usualDigits]
	}
	return stated
}

// Details are the few facts that go with the headline of a finding.
func (c Change) Details() (said []message.Message) {
	if c.State == Broken {
		return []message.Message{message.Text(strings.Join(strings.Fields(c.Error), " "))}
	}
	if d := c.Differences; d.First != nil && d.Last != nil {
		said = append(said, message.Affected(*d.First, *d.Last))
	}
	if c.Doubted && c.State != Comparing {
		said = append(said, c.Doubt())
	}
	return said
}

// Doubt says why the code is in doubt.
func (c Change) Doubt() message.Message {
	agrees := func(v Version) bool { return v.Stance == Agrees }
	switch reason := trust.Reason(c.DoubtReason); {
	case c.DataChanged:
		return message.ReadsChangingData()
	case c.Overruled():
		return message.Overruled()
	case reason == trust.LostEvidence:
		return message.Of(bilingual.New(
			"results that spoke against it, or against the code before it, are erased or too old to compare",
			"resultados que depunham contra ele, ou contra o código anterior, foram apagados ou são antigos demais"))
	case slices.ContainsFunc(c.Versions, agrees):
		return message.OnlyDoubtedAgree()
	case reason == trust.Inherited:
		return message.Of(bilingual.New("it still gives results of an earlier version that was left in doubt",
			"ele ainda dá resultados de uma versão anterior que ficou em dúvida"))
	}
	return message.Unbacked()
}

// Counts describes each kind of difference.
func (t Tally) Counts() []message.Message {
	return counted([]count{
		{t.Wrong, message.StatesOther},
		{t.OtherValue, message.EffectsDiffer},
		{t.Unwanted, message.EffectsUnwanted},
		{t.Missing, message.EffectsMissing},
		{t.Absent, message.StatesBehind},
		{t.Unexplained, message.StatesUnexplained},
		{t.Failures, message.Poison},
		{t.Unproven, message.ResultsUnproven},
	})
}

// Counts describes each kind of omission.
func (o Omitted) Counts() []message.Message {
	return counted([]count{
		{o.Purged, message.OmittedPurged},
		{o.Unreadable, message.OmittedUnreadable},
		{o.Lag, message.OmittedLag},
		{o.Unknown, message.OmittedUnknown},
		{o.Suppressed, message.OmittedSuppressed},
		{o.Unexplained, message.StatesUnexplained},
		{o.Stateless, message.OmittedStateless},
		{o.Lost, message.OmittedLost},
		{o.Marked, message.OmittedMarked},
		{o.Accepted, message.OmittedAccepted},
		{o.Overridden, message.OmittedOverridden},
		{o.Earlier, message.OmittedEarlier},
	})
}

type count struct {
	n   int64
	say func(int64) message.Message
}

func counted(counts []count) (said []message.Message) {
	for _, c := range counts {
		if c.n > 0 {
			said = append(said, c.say(c.n))
		}
	}
	return said
}

// Message describes the differences in a member, with its sums.
func (m Member) Message() message.Message {
	name := m.Path()
	if m.Name == New {
		return message.KindIsNew(name, m.Count)
	}
	said := []message.Message{message.MemberDiffers(name, m.Count)}
	for _, sum := range m.Sums() {
		notation := m.Notation(sum)
		recorded, computed := notation.Amount(sum.Before).Message(), notation.Amount(sum.After).Message()
		if m.ByCurrency == nil {
			return message.MemberSums(name, m.Count, recorded, computed)
		}
		said = append(said, message.CurrencySums(recorded, computed))
	}
	if len(said) == 1 {
		return said[0]
	}
	return message.Join(said)
}

// Message describes an example.
func (e Example) Message() message.Message {
	what := e.Key
	if e.Member != "" && e.Member != Any {
		what += " " + e.Member
	}
	if e.Failure != "" {
		return message.About(message.Text(what), message.Text(e.Failure))
	}
	return message.Example(what, e.Recorded, e.Computed)
}

// nameVersions names consecutive versions as they state themselves, or else by when they were first seen.
func nameVersions(versions []Version) message.Message {
	n, first, last := int64(len(versions)), versions[0], versions[len(versions)-1]
	if first.StatedVersion == "" || last.StatedVersion == "" {
		return message.Versions(n, first.SeenAt, last.SeenAt)
	}
	return message.StatedVersions(n, ShortVersion(first.StatedVersion), ShortVersion(last.StatedVersion))
}

// Stances says with which earlier versions the code agrees. Neighbours with the same stance form one sentence.
func (c Comparison) Stances() (said []message.Message) {
	for first := 0; first < len(c.Versions); {
		v, last := c.Versions[first], first
		for last+1 < len(c.Versions) && c.Versions[last+1].Stance == v.Stance &&
			(v.Stance != Agrees || c.Versions[last+1].Settled == v.Settled) {
			last++
		}
		versions := nameVersions(c.Versions[first : last+1])
		switch {
		case v.Stance == Contradicts:
			said = append(said, message.ContradictsCode(versions))
		case v.Stance == AgreesAsAccepted:
			said = append(said, message.AgreesAsAccepted(versions))
		case v.Stance == Agrees && v.Settled:
			said = append(said, message.AgreesWithCode(versions))
		case v.Stance == Agrees:
			said = append(said, message.AgreesWithOpenCode(versions))
		default:
			said = append(said, message.NoCommonEvents(versions))
		}
		first = last + 1
	}
	return said
}
