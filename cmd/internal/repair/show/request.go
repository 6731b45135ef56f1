package show

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/provider/recipient"
	"reprise.dev/reprise/batch/teamcode/jq"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/repair/counts"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// showRequest prints one effect of a step as it would leave. A receipt that is still to come is shown as its name in
// brackets.
func (p *Plan) showRequest(ctx context.Context, step *file.Step, example counts.Example) {
	future := map[string]any{}
	if step.Provider.StoresKeys() {
		future["sent as"] = "(key)"
	}
	for _, name := range step.Provider.OfEarlierSteps {
		if !p.Printer.IsUndo && !strings.HasSuffix(name, file.Answer) {
			future[name] = "(" + name + ")"
		}
	}
	ask := step.Provider.Asked
	// Without a row, the plan shows what the request still lacks. The simulation names that row.
	if query, err := recipient.Parse(step.Effect.Recipient); err == nil && !step.IsStatement() {
		query.IsOfStep = true
		if row, _, _ := query.Row(ctx, p.Session.Pool, example.EventID, example.Content); row != nil {
			future[recipient.Member] = row
			ask = step.Provider.AskedWithRow
		}
	}
	given, _ := json.Marshal(future) // Strings always have a JSON form, and the database has written the row.
	effect := ledger.Effect{EventID: example.EventID, Kind: step.Kind, Content: example.Content, Context: given}
	request, err := ask(ctx, effect)
	if request == nil {
		request = example.Content
	}
	shown := service.TriedRequest{Effect: effect.Key(), Request: request}
	said := text.Truncate(string(request), widestRequest)
	statement := strings.Join(strings.Fields(step.Provider.Statement), " ")
	hasOwnLines := len(statement) > widestStatement || strings.Contains(statement, "--")
	isLaidOut := p.Session.IsLaidOut() && gjson.ParseBytes(request).IsObject()
	switch {
	case isLaidOut:
		said = step.Route(request)
		hasOwnLines = step.IsStatement()
	case !hasOwnLines:
		said = strings.TrimSpace(statement + step.Route(request) + "  " + said)
	}
	awaited := slices.IndexFunc(step.Provider.OfEarlierSteps, func(name string) bool {
		return err != nil && strings.Contains(err.Error(), "("+name+")")
	})
	if awaited >= 0 { // The program has failed on the name that stands for a receipt.
		err = &jq.AbsentError{Name: step.Provider.OfEarlierSteps[awaited]}
	}
	if absent, isAbsent := errors.AsType[*jq.AbsentError](err); isAbsent {
		shown.Needs = absent.Name
		said += p.Session.Out.Say(bilingual.Text{"; it also takes %s, when it is sent", "; também recebe %s, na hora do envio"}, absent.Name)
	} else if err != nil {
		shown.Error = message.Of(err)
		said = p.Session.Out.Say(sheet.AsIs, shown.Error)
	}
	p.Session.Report.Requests = append(p.Session.Report.Requests, shown)
	p.Session.BeginPart()
	p.Session.Out.Line(sheet.AsIs, strings.TrimSpace(p.Session.Out.Say(bilingual.Text{"%s for %s: %s", "%s para %s: %s"},
		p.Printer.titleOf(step), example.Label, strings.TrimPrefix(said, "; "))))
	if hasOwnLines {
		for line := range strings.Lines(strings.Trim(step.Provider.Statement, "\r\n")) {
			line = strings.ReplaceAll(strings.TrimRight(line, " \t\r\n"), "\t", "  ")
			p.Session.Out.Line(bilingual.Text{"    %s", "    %s"}, line)
		}
	}
	if isLaidOut {
		p.layOutRequest(request)
	}
	p.warnOfShownSecret(step, request)
}

// secretPath matches the places of a request that usually carry a credential.
var secretPath = lazy.Regexp(`(?i)(api[-_]?key|token|secret|password)$`)

// warnOfShownSecret names a value that looks like a credential, and that the plan has printed with the step's request.
func (p *Plan) warnOfShownSecret(step *file.Step, request []byte) {
	if step.Provider.Request == "" {
		return
	}
	for _, one := range membersOf("", gjson.ParseBytes(request)) {
		if secretPath().MatchString(one.path) && strings.Trim(gjson.Parse(one.value).Str, "…") != "" {
			p.Session.Warn(bilingual.Text{
				"the request of step %s has %s, and plans and reviewers see its value. If that is a credential, give it " +
					`as secret = "env:NAME", or in the step's headers`,
				"a chamada do passo %s tem %s, e planos e revisores veem o valor. Se é uma credencial, informe-a " +
					`como secret = "env:NOME", ou em headers do passo`,
			}, p.Printer.titleOf(step), text.CleanLine(one.path))
		}
	}
}

// member is one value of a request, with its path.
type member struct{ path, value string }

// membersOf flattens a request.
func membersOf(path string, value gjson.Result) (members []member) {
	children := len(value.Map())
	if value.IsArray() {
		children = len(value.Array())
	}
	if children == 0 {
		return []member{{path, value.Raw}}
	}
	value.ForEach(func(name, child gjson.Result) bool {
		members = append(members, membersOf(strings.TrimPrefix(path+"."+name.String(), "."), child)...)
		return true
	})
	return members
}

// layOutRequest prints one value in each line.
func (p *Plan) layOutRequest(request []byte) {
	const mostMembers = 24
	members := membersOf("", gjson.ParseBytes(request))
	shown := members[:min(len(members), mostMembers)]
	var widestPath int
	for _, one := range shown {
		widestPath = max(widestPath, min(text.Width(one.path), widestCell))
	}
	for _, one := range shown {
		if one.path != "" {
			p.Session.Out.Line(bilingual.Text{"    %s = %s", "    %s = %s"},
				one.path+strings.Repeat(" ", max(0, widestPath-text.Width(one.path))), text.Truncate(one.value, widestRequest))
		}
	}
	if more := len(members) - len(shown); more > 0 {
		p.Session.Out.Line(bilingual.Text{"    and %s more {value|values}", "    e mais %s {valor|valores}"}, more)
	}
}
