package show

import (
	"cmp"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/repair/counts"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/schema/bilingual"
)

var labelHost = bilingual.Text{"host", "host"}

// showSequence says whether the rows of a tenant keep the query's sequence, which a reader may take for granted.
func (p *Plan) showSequence() {
	f := p.Printer.File
	label := bilingual.Text{"sequence", "sequência"}
	hasTenants := func(step *file.Step) bool { return p.Printer.Planner.TenantFinder(step) != nil }
	switch {
	case p.List != rowstore.Rows || f.Rows.OrderBy() == "":
	case f.SequenceColumn() != "":
		column := text.CleanLine(f.SequenceColumn())
		p.Session.Out.Fact(label, bilingual.Text{"one for each %s", "uma para cada %s"}, column)
	case !f.KeepsSequence() && slices.ContainsFunc(f.Steps, hasTenants):
		p.Session.Out.Fact(label, bilingual.Text{
			`none; "order by" keeps one only if a step has tenant or sequence`,
			`nenhuma; "order by" só mantém uma se um passo tiver tenant ou sequence`,
		})
	}
}

// showHosts prints where the looked-up URLs of a plan lead.
func (p *Plan) showHosts() error {
	out := p.Session.Out
	for _, count := range p.Tally.Steps {
		shown := count.Hosts[:min(len(count.Hosts), counts.ShownTenants)]
		var rows [][]any
		for _, host := range shown {
			_, refusal := out.Reason(host.Refusal)
			if host.Refusal != "" {
				refusal = out.Say(bilingual.Text{"will be refused: %s", "será recusado: %s"}, out.Word(host.Refusal))
			}
			name := cmp.Or(text.CleanLine(host.Host), text.None)
			rows = append(rows, []any{p.Printer.titleOf(count.Step), name, host.Rows, refusal})
		}
		if rows == nil {
			continue
		}
		p.Session.BeginPart()
		if err := out.Table([]bilingual.Text{labelStep, labelHost, labelRows, {"remark", "observação"}}, rows); err != nil {
			return err
		}
		if more := len(count.Hosts) - len(shown); more > 0 {
			out.Line(bilingual.Text{"and %s more {host|hosts}; --json has all", "e mais %s {host|hosts}; --json tem todos"}, more)
		}
		p.explainRefusedHosts(count.Hosts)
	}
	return nil
}

func (p *Plan) explainRefusedHosts(hosts []counts.HostCount) {
	rowsOf := map[string]int64{}
	for _, host := range hosts {
		rowsOf[host.Refusal] += host.Rows
	}
	for _, host := range hosts {
		if rows := rowsOf[host.Refusal]; host.Refusal != "" && rows > 0 {
			_, meaning := p.Session.Out.Reason(host.Refusal)
			p.Session.Warn(bilingual.Text{"%s {row|rows} will be refused, because %s", "%s {linha será recusada|linhas serão recusadas}, pois %s"},
				rows, meaning)
			delete(rowsOf, host.Refusal)
		}
	}
}

// showTenants prints the tenants for which something is open, the worst first.
func (r *Printer) showTenants() error {
	out := r.Session.Out
	var rows [][]any
	var open int
	var done int64
	for _, count := range r.Report.Tenants {
		if count.Open == 0 {
			done += count.Done
			continue
		}
		open++
		if open > counts.ShownTenants {
			continue
		}
		var answers []string
		for _, failure := range count.Failures {
			answers = append(answers,
				r.outcomes(map[rowstore.Outcome]int64{failure.Outcome: failure.Rows})+", "+r.AnswerOf(failure.Leftover))
		}
		host := text.CleanLine(count.Host)
		if count.Host == count.Tenant {
			host = ""
		}
		rows = append(rows, []any{
			r.nameOfKind(count.Kind), text.CleanLine(count.Tenant), host, count.Done, count.Open, strings.Join(answers, "; "),
		})
	}
	if open == 0 {
		return nil
	}
	r.Session.BeginPart()
	err := out.Table([]bilingual.Text{
		labelStep, {"tenant", "inquilino"}, labelHost, {"done", "feitos"}, {"open", "em aberto"}, {"answer", "resposta"},
	}, rows)
	if more := open - len(rows); more > 0 {
		out.Line(bilingual.Text{"and %s more with open steps", "e mais %s com passos em aberto"}, more)
	}
	if others := len(r.Report.Tenants) - open; others > 0 {
		out.Line(bilingual.Text{
			"%s other {tenant has|tenants have} nothing open, and %s done.",
			"%s {outro inquilino não tem|outros inquilinos não têm} nada em aberto; feitos: %s.",
		}, others, done)
	}
	return err
}

// tenantsOf returns the words that name a group's tenants before its rows, or "".
func (r *Printer) tenantsOf(group *counts.Leftover) string {
	if len(group.Tenants) == 0 {
		return ""
	}
	names := text.CleanLine(r.someNames(firstTenantsOf(group), int64(len(group.Tenants))))
	if len(group.Tenants) == 1 {
		return r.Session.Out.Say(bilingual.Text{"tenant %s", "inquilino %s"}, names) + "; "
	}
	return r.Session.Out.Say(bilingual.Text{"tenants %s", "inquilinos %s"}, names) + "; "
}
