package action

import (
	"context"
	"maps"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/tui/component/form"
	"reprise.dev/reprise/tui/screen"
	"reprise.dev/reprise/tui/text"
)

// PartApprover is an [Approver] that can leave keys and kinds of effect out of an apply.
type PartApprover interface {
	PreviewOf(ctx context.Context, a replay.Approval) (replay.ApprovalPreview, error)
	ApproveAs(ctx context.Context, a replay.Approval) (replay.Replay, error)
}

const leftOutField = "without"

// kindsField asks for the kinds of effect that an apply is not to send.
func kindsField(e *screen.Env, sends []replay.KindToSend) form.Field {
	sent := make([]string, len(sends))
	for i, k := range sends {
		sent[i] = k.Kind
	}
	offered := text.Clean(strings.Join(sent, ", "))
	check := func(typed string) string {
		if slices.ContainsFunc(kindsOf(typed), func(kind string) bool { return !slices.Contains(sent, kind) }) {
			return e.S(text.LeftOutOnlyKinds, offered)
		}
		return ""
	}
	return form.Field{
		Name: leftOutField, Label: e.S(text.LeftOutField), Hint: e.S(text.LeftOutHint, offered), Check: check,
	}
}

func kindsOf(typed string) []string { return strings.Fields(strings.ReplaceAll(typed, ",", " ")) }

// withoutKinds returns a preview in which some kinds are suppressed, as they are typed.
func withoutKinds(p replay.ApprovalPreview, kinds []string) replay.ApprovalPreview {
	kinds = replay.WithCorrections(p.Rules, kinds)
	p.Effects, p.Rules, p.Sends = maps.Clone(p.Effects), maps.Clone(p.Rules), slices.Clone(p.Sends)
	p.Sends = slices.DeleteFunc(p.Sends, func(k replay.KindToSend) bool {
		if !slices.Contains(kinds, k.Kind) {
			return false
		}
		counted, rule := p.Effects[k.Kind], p.Rules[k.Kind]
		if replay.Corrections(p.Rules)[k.Kind] != "" {
			p.Totals.Corrected = max(0, p.Totals.Corrected-k.Effects)
		}
		counted.Applied, counted.Suppressed, rule.Mode = 0, counted.Suppressed+counted.Applied, replay.ModeSuppress
		p.Effects[k.Kind], p.Rules[k.Kind] = counted, rule
		return true
	})
	return p
}
