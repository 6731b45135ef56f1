package cmd

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"strings"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/setup"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

// report prints what was found and written, and what to type next.
func (n *initializer) report(files []string) error {
	t, out := n.plan.Table, n.out
	for _, note := range t.Notes {
		n.Tell(fmt.Errorf("%s: %w", t.Name, note))
	}
	for _, g := range t.Columns {
		if g.ByValues {
			n.Tell(bilingual.Errorf("%s: only its values suggest that %s is the %s; --column %[3]s=NAME names another",
				"%s: só os valores sugerem que %s é o %s; --column %[3]s=NOME indica outra", t.Name, g.From, setup.Part(g.Column)))
		}
	}
	n.warnOfConcerns(n.findings.Concerns)
	if s := n.plan.State; s != nil {
		for _, note := range s.Notes {
			n.Tell(note)
		}
		n.warnOfConcerns(s.Concerns)
	}
	if n.plan.Repair {
		return n.reportRepair(files)
	}
	for _, name := range []string{"PGHOST", "PGPORT", "PGDATABASE", "PGUSER", "PGPASSWORD", "PGPASSFILE", "PGSERVICE"} {
		if os.Getenv(name) != "" {
			n.Tell(bilingual.Errorf("cron will not have $%s: see that the URL in credentials/database is complete",
				"o cron não terá $%s: confira se a URL em credentials/database está completa", name))
		}
	}
	console.Stderr().Flush(console.LastWords)
	program, err := os.Executable()
	if err != nil {
		return err
	}
	call, crontab, user := n.call(), "crontab -e", ""
	if setup.ForService(n.path) {
		crontab, user = "/etc/cron.d/reprise", "reprise "
	}
	pass := console.ShellWord(program) + " run --once --config " + console.ShellWord(n.path)
	cron := "*/10 * * * * " + user + strings.ReplaceAll(pass, "%", `\%`) // cron takes % for the end of a line
	next := []string{call + "migrate", call + "run --once", call + "schedule checks"}
	if n.namesDatabase {
		next[0] += " --environment " + n.plan.Environment
	} else if n.upToDate {
		next = next[1:]
	}
	if n.JSON {
		result := map[string]any{"table": t, "files": files, "next": next, "cron": cron}
		if n.plan.State != nil {
			result["state"] = n.plan.State
		}
		if n.plan.Schema != "" {
			result["schema"], result["search_path"] = n.plan.Schema, n.consumerPath
		}
		return console.PrintJSON(out.Writer, result)
	}
	out.Fact(bilingual.Text{"events", "eventos"}, bilingual.Text{"%s, sorted by %s", "%s, na ordem de %s"}, t.Name, t.Cursor)
	out.Fact(bilingual.Text{"types", "tipos"}, bilingual.Text{"%s, in a sample of %s {row|rows}", "%s, em uma amostra de %s {linha|linhas}"},
		n.types(t), t.Sampled)
	n.reportColumns()
	n.reportState()
	n.reportSchema()
	out.Fact(bilingual.Text{"written", "gravados"}, sheet.AsIs, strings.Join(files, ", "))
	out.Line(bilingual.Text{
		"\nA handler will get events like this one, whose key is %s:\n  %s",
		"\nUm manipulador receberá eventos como este, cuja chave é %s:\n  %s",
	}, t.Key, text.Truncate(t.Event, mostOfEvent))
	if !t.Archive {
		out.Line(bilingual.Text{
			"The first pull pins ids and keys. Until an effect or an apply uses them, \"reprise source reset\" takes it back.",
			"A primeira leitura fixa ids e chaves. Até um efeito ou uma aplicação usá-los, \"reprise source reset\" a desfaz.",
		})
	}
	n.reportVersion()
	n.reportConsumerPath()
	out.Line(bilingual.Text{
		"\nNext, check last night. No effect is sent:", "\nAgora verifique a última noite. Nenhum efeito é enviado:",
	})
	for _, command := range next {
		fmt.Fprintln(out.Writer, "  "+text.CleanLine(command))
	}
	out.Line(bilingual.Text{"\nFor every night (%s):\n  %s", "\nPara todas as noites (%s):\n  %s"}, crontab, cron)
	if !t.Commission {
		out.Line(bilingual.Text{
			"\nThe handler is a skeleton: so far a verdict says only that events arrive and can\n" +
				"be read. Give it your rules, best before the first pass: later ones count as a\n" +
				"deploy. To try it:\n  %[1]ssource pull\n  %[1]shandler try %s",
			"\nO manipulador é um esqueleto: por ora o veredito só diz que os eventos chegam e\n" +
				"podem ser lidos. Dê a ele suas regras, de preferência antes da primeira passada: depois\n" +
				"elas contam como um deploy. Para experimentar:\n  %[1]ssource pull\n  %[1]shandler try %s",
		}, call, console.ShellWord(t.Handled[0].Example))
	}
	return nil
}

// call returns the beginning of a command that uses the new configuration.
func (n *initializer) call() string {
	switch {
	case setup.ForService(n.path):
		return "sudo -u reprise reprise "
	case n.ConfigPath != "":
		return "reprise --config " + console.ShellWord(n.path) + " "
	}
	return "reprise "
}

// mostOfEvent is the width of the sample event: its payload comes last, and may be large.
const mostOfEvent = 600

// reportColumns says where each part of an event was found.
func (n *initializer) reportColumns() {
	for _, part := range setup.Parts {
		g, label := n.plan.Column(part[1]), bilingual.Text{part[0], part[0]}
		switch {
		case g.Column == "":
		case g.Value != "":
			n.out.Fact(label, bilingual.Text{"always %s", "sempre %s"}, g.Value)
		case g.Parts != nil:
			n.out.Fact(label, bilingual.Text{"%s, joined by /", "%s, unidas por /"}, strings.Join(g.Parts, ", "))
		case g.From == "":
			n.out.Fact(label, bilingual.Text{"counted for each key, from 1", "contada por chave, a partir de 1"})
		case g.More != "":
			n.out.Fact(label, bilingual.Text{"%s, with %s", "%s, com %s"}, g.From, g.More)
		default:
			n.out.Fact(label, sheet.AsIs, g.From)
		}
	}
	n.reportEvidence()
}

func (n *initializer) reportState() {
	s := n.plan.State
	if s == nil {
		return
	}
	n.out.Fact(bilingual.Text{"state", "estado"}, bilingual.Text{"%s: %s", "%s: %s"}, s.Table, strings.Join(s.Columns, ", "))
	n.out.Under(bilingual.Text{
		"key %sX is the row whose %s is X; %s of %s sampled {key has|keys have} one",
		"a chave %sX é a linha cujo %s é X; %s de %s {chave da amostra tem|chaves da amostra têm} uma",
	}, s.KeyPrefix, s.Key+strings.Join(s.KeyColumns, cmp.Or(s.KeySeparator, "/")), s.Rows, s.Keys)
	for _, c := range s.Children {
		n.out.Under(bilingual.Text{"list %s in %s, by %s: %s", "lista %s em %s, por %s: %s"},
			c.Name, c.Table, c.Parent+strings.Join(c.ParentColumns, " + "), strings.Join(c.Columns, ", "))
	}
	for _, evidence := range s.Evidence {
		n.out.Under(sheet.AsIs, evidence)
	}
}

// reportVersion prints what a state's table and its consumer need, so that neither overwrites the other's newer row.
func (n *initializer) reportVersion() {
	s, out := n.plan.State, n.out
	if s == nil || s.Alter == "" {
		return
	}
	statement := func(sql string) {
		for line := range strings.SplitSeq(sql, "\n") {
			fmt.Fprintln(out.Writer, "  "+text.CleanLine(line))
		}
	}
	out.Line(bilingual.Text{
		"\n%s needs a version in each row, so that no older event overwrites a row. Run this first:",
		"\n%s precisa de uma versão em cada linha, para que nenhum evento mais antigo sobrescreva uma linha. Execute antes:",
	}, s.Table)
	statement(s.Alter)
	version := out.S(bilingual.Text{"the event's version, as above", "a versão do evento, como acima"})
	if g := n.plan.Column("versao"); g.From != "" {
		version = g.From + strings.Replace(g.More, "add =", " +", 1)
	} else if n.plan.Counted() {
		version = out.S(bilingual.Text{"the number of the key's events so far", "o número de eventos da chave até ali"})
	}
	out.Line(bilingual.Text{
		"Your consumer then writes a row like this, with %s as %s:",
		"Seu consumidor passa a gravar uma linha assim, com %s como %s:",
	}, version, s.Version)
	statement(s.Upsert)
	if len(s.Children) > 0 {
		out.Line(bilingual.Text{
			"It writes the child rows in the same transaction, and only if that statement has changed a row.",
			"Ele grava as linhas filhas na mesma transação, e só se esse comando alterou uma linha.",
		})
	}
}

func (n *initializer) types(t setup.Table) string {
	counted := make([]string, len(t.Types))
	for i, e := range t.Types {
		counted[i] = e.Name + " (" + n.out.Int(int64(e.Events)) + ")"
	}
	return firstNames(counted)
}

func firstNames(names []string) string {
	const most = 6
	if len(names) > most {
		names = append(names[:most:most], fmt.Sprintf("+%d", len(names)-most))
	}
	return text.CleanLine(strings.Join(names, ", "))
}

// noEvents says what a database has in place of events, and what to do about it.
func (n *initializer) noEvents(d app.Database, unfit []setup.Table, others []string) error {
	elsewhere := bilingual.New(
		"Events in another database:  reprise init --source-url URL\n"+
			"Events in files:             reprise migrate; reprise import FILE; reprise init\n"+
			"No events yet:               reprise demo",
		"Eventos em outro banco:  reprise init --source-url URL\n"+
			"Eventos em arquivos:     reprise migrate; reprise import ARQUIVO; reprise init\n"+
			"Ainda sem eventos:       reprise demo")
	switch {
	case len(unfit) == 0 && n.choice.Table != "":
		return bilingual.Errorf("%w has no table or view %s: name its schema too, or leave --table out to see what it has",
			"%w não tem tabela nem view %s: indique também o schema, ou omita --table para ver o que há",
			d.Name(), n.choice.Table)
	case n.choice.Table != "":
		return bilingual.Errorf("%s: %w\nNothing was written.", "%s: %w\nNada foi gravado.", unfit[0].Name, unfit[0].Unfit)
	case len(unfit)+len(others) == 0:
		return bilingual.Errorf("%w has no tables; nothing was written\n%w", "%w não tem tabelas; nada foi gravado\n%w",
			d.Name(), elsewhere)
	}
	said := []error{bilingual.Errorf("no events are recognised in %w; nothing was written",
		"nenhum evento é reconhecido em %w; nada foi gravado", d.Name())}
	for _, t := range unfit {
		said = append(said, fmt.Errorf("  %s: %w", t.Name, t.Unfit))
	}
	if len(others) > 0 {
		said = append(said, bilingual.Errorf("  without columns for type and payload: %s",
			"  sem colunas de tipo e de conteúdo: %s", firstNames(others)))
	}
	return errors.Join(append(said, bilingual.New(
		"Events in one of these:      reprise init --table NAME, and --column for what it cannot find\n"+
			"Rows that need a repair:     reprise init --repair",
		"Eventos em uma destas:   reprise init --table NOME, e --column para o que ele não achar\n"+
			"Linhas a reparar:        reprise init --repair"), elsewhere)...)
}
