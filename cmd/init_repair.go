package cmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/setup"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

// surveyForRepair describes the table of a repair, with the columns that are chosen so far.
func (n *initializer) surveyForRepair(ctx context.Context, d app.Database) error {
	all, err := setup.Relations(ctx, n.events, n.plan.Schema)
	if err != nil {
		return err
	}
	r, err := n.chooseRelation(ctx, d, all)
	if err != nil {
		return err
	}
	n.choice.Table = r.Name
	if n.plan.Table, err = setup.ForRepair(ctx, n.events, *r, n.choice); err != nil || n.plan.Unfit == nil {
		return err
	}
	return exit.AsUsage(n.noEvents(d, []setup.Table{n.plan.Table}, nil))
}

func (n *initializer) chooseRelation(ctx context.Context, d app.Database, all []setup.Relation,
) (*setup.Relation, error) {
	if n.choice.Table != "" {
		meant, similar := setup.Named(all, n.choice.Table)
		if meant == nil {
			return nil, withTables(n.noEvents(d, nil, nil), similar)
		}
		return meant, nil
	}
	offered := slices.DeleteFunc(all, func(r setup.Relation) bool { return !r.Offered })
	switch {
	case len(offered) == 0:
		return nil, exit.AsUsage(bilingual.Errorf("%w has no table with a column of type timestamp or date; nothing was written",
			"%w não tem tabela com uma coluna do tipo timestamp ou date; nada foi gravado", d.Name()))
	case len(offered) == 1:
		return &offered[0], nil
	case !n.Attended():
		return nil, withTables(bilingual.New(
			"which table has a row for each thing to repair? Run it again with one of:",
			"qual tabela tem uma linha para cada coisa a reparar? Execute de novo com uma destas:"), offered)
	}
	for i, r := range offered {
		n.out.Line(bilingual.Text{"  %s  %s", "  %s  %s"}, i+1, r.Name)
	}
	i, err := n.askNumber(ctx, bilingual.Text{
		"Number of the table with a row for each thing to repair", "Número da tabela com uma linha para cada coisa a reparar",
	}, "", len(offered))
	return &offered[i], err
}

// withTables adds the flag for each of some tables to an error.
func withTables(err error, tables []setup.Relation) error {
	said := []error{err}
	for _, r := range tables {
		said = append(said, errors.New("--table "+console.ShellWord(r.Name)))
	}
	return exit.AsUsage(errors.Join(said...))
}

// reportRepair prints what was found and written for a repair, and what to do next.
func (n *initializer) reportRepair(files []string) error {
	console.Stderr().Flush(console.LastWords)
	t, out, next := n.plan.Table, n.out, n.call()+"repair --from FIRST-DAY --to DAY-AFTER"
	if n.JSON {
		return console.PrintJSON(out.Writer, map[string]any{"table": t, "schema": n.plan.Schema, "files": files, "next": []string{next}})
	}
	events := bilingual.Text{"events", "eventos"}
	if rows := t.Rows; rows != nil {
		out.Fact(events, bilingual.Text{
			"the rows of %s, sorted by %s; each is copied whole into the archive",
			"as linhas de %s, na ordem de %s; cada uma é copiada inteira para o arquivo de eventos",
		}, t.Name, t.Cursor)
		n.reportChosen("id", rows.ID, rows.OtherIDs)
		n.reportChosen("time", rows.Time, rows.OtherTimes)
	} else {
		out.Fact(events, bilingual.Text{"%s, sorted by %s: %s", "%s, na ordem de %s: %s"}, t.Name, t.Cursor, n.types(t))
		n.reportColumns()
	}
	n.reportSchema()
	out.Fact(bilingual.Text{"written", "gravados"}, sheet.AsIs, strings.Join(files, ", "))
	out.Line(bilingual.Text{
		"\nThe query will find events like this one in reprise_events:\n  %s",
		"\nA consulta achará eventos como este em reprise_events:\n  %s",
	}, text.Truncate(t.Event, mostOfEvent))
	out.Line(bilingual.Text{
		"\nNext, edit the query in %s, and give its effect a provider.\n" +
			"Then repair the days of the bug. It shows the plan, and asks before it sends anything:",
		"\nAgora edite a consulta em %s, e dê um provedor ao efeito dela.\n" +
			"Depois repare os dias do defeito. Ele mostra o plano, e pergunta antes de enviar algo:",
	}, n.path)
	fmt.Fprintln(out.Writer, "  "+text.CleanLine(next))
	return nil
}

// reportChosen names the column that was taken for a part of the events, and the flag for each other one that fits.
func (n *initializer) reportChosen(part, column string, others []string) {
	n.out.Fact(bilingual.Text{part, part}, sheet.AsIs, column)
	for _, other := range others {
		n.out.Under(bilingual.Text{"or --column %s", "ou --column %s"}, part+"="+console.ShellWord(other))
	}
}
