package service

import (
	"context"
	"encoding/json"
	"errors"
	"strings"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/teamcode/jq"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// TriedRequest is the request that a provider's program builds for an effect.
type TriedRequest struct {
	Effect  string          // its key
	Request json.RawMessage `json:",omitempty"`
	Error   message.Message `json:",omitzero"`
	Needs   string          `json:",omitempty"` // a value from the database, which a trial lacks
	Barred  bool            `json:"-"`          // its program builds no request
}

func (t TriedRequest) Print(out sheet.Sheet) {
	switch {
	case t.Barred:
		out.Line(bilingual.Text{"    %s cannot be sent: %s", "    %s não pode ser enviado: %s"}, t.Effect, t.Error)
	case t.Needs != "":
		out.Line(bilingual.Text{
			"    %s is not tried: its request needs %s, from the database",
			"    %s não é testado: a chamada precisa de %s, que vem do banco",
		}, t.Effect, t.Needs)
	case t.Request == nil:
		out.Line(bilingual.Text{"    %s is not sent: %s", "    %s não é enviado: %s"}, t.Effect, t.Error)
	default:
		out.Line(bilingual.Text{"    %s is sent as %s", "    %s é enviado como %s"}, t.Effect, string(t.Request))
	}
}

// RequestsOf returns the requests for an event's effects, for providers with a program.
func RequestsOf(ctx context.Context, a *app.App, event string, said json.RawMessage) (all []TriedRequest) {
	var result struct {
		Effects []struct {
			Kind, Part string
			Content    json.RawMessage
		}
	}
	if json.Unmarshal(said, &result) != nil {
		return nil // a poison event has none
	}
	rules := a.Config.Rules()
	for _, e := range result.Effects {
		rule, known := record.RuleOf(rules, e.Kind)
		effect := ledger.Effect{
			EventID: event, Kind: record.StoredKind(rules, e.Kind), Part: e.Part, Content: e.Content,
		}
		if !known {
			all = append(all, TriedRequest{Effect: effect.Key(), Error: message.UnknownKind(e.Kind)})
			continue
		}
		request, err := a.Config.Providers[rule.Provider].Asked(ctx, effect)
		switch absent, ok := errors.AsType[*jq.AbsentError](err); {
		case ok && (absent.Name == "recipient" && rule.Recipient != "" ||
			strings.HasPrefix(absent.Name, "after_") && rule.After != "" ||
			strings.HasPrefix(absent.Name, "original_") && record.Corrections(rules)[e.Kind] != ""):
			all = append(all, TriedRequest{Effect: effect.Key(), Needs: absent.Name})
		case err != nil:
			all = append(all, TriedRequest{Effect: effect.Key(), Error: message.Of(err), Barred: true})
		case request != nil:
			all = append(all, TriedRequest{Effect: effect.Key(), Request: request})
		}
	}
	return all
}

// buildExamples turns the first effect of each kind on an approval's sheet into the request that would leave.
func buildExamples(ctx context.Context, a *app.App, preview *record.ApprovalPreview) error {
	effects, err := a.Ledger(ctx)
	if err != nil {
		return err
	}
	for i, kind := range preview.Sheet.Effects {
		example := &preview.Sheet.Effects[i].Example
		if example.Content, err = Body(ctx, effects, preview.Rules, example.Effect, example.Content); err != nil {
			return err
		}
		event, _, _ := ledger.SplitKey(example.Effect)
		example.Request, err = a.Config.Providers[kind.Provider].Asked(ctx, ledger.Effect{
			EventID: event, Kind: kind.Kind, Part: ledger.PartOf(example.Effect), Content: example.Content,
		})
		if absent, isAbsent := errors.AsType[*jq.AbsentError](err); isAbsent {
			example.Needs = absent.Name
		} else if err != nil {
			example.Error = message.Of(err)
		}
	}
	return nil
}
