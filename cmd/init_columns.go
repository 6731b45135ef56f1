package cmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/events/mapping"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/setup"
	"reprise.dev/reprise/schema/bilingual"
)

func (n *initializer) readColumns() error {
	if n.columns != nil && n.choice.Mapping != "" {
		return bilingual.New("--column and --mapping exclude each other", "--column e --mapping se excluem")
	}
	n.choice.Columns = map[string]string{}
	for _, flag := range n.columns {
		if err := n.readColumn(flag); err != nil {
			return err
		}
	}
	n.kept = map[string]bool{}
	n.flagged = map[string]bool{setup.OfKey: n.choice.Columns["pedido_id"] != "", setup.OfOrder: n.choice.Cursor != ""}
	return nil
}

func (n *initializer) readColumn(flag string) error {
	part, path, _ := strings.Cut(flag, "=")
	i := slices.IndexFunc(setup.Parts, func(p [2]string) bool { return p[0] == part })
	if i < 0 || (path == "" && flag != "version=") {
		return bilingual.Errorf("--column %s: write id, type, key, version, payload or time, then = and a column",
			"--column %s: escreva id, type, key, version, payload ou time, depois = e uma coluna", flag)
	}
	n.choice.Columns[setup.Parts[i][1]] = path
	return nil
}

// settleColumns has a person decide where several columns fit. One answer may settle another question.
func (n *initializer) settleColumns(ctx context.Context) error {
	for doubts := n.plan.Doubts(); len(doubts) > 0; doubts = n.plan.Doubts() {
		if !n.Attended() {
			return exit.AsUsage(n.undecided(doubts))
		}
		places := append([]mapping.Guess{doubts[0]}, doubts[0].Rivals...)
		part := setup.Part(doubts[0].Column)
		n.out.Line(bilingual.Text{
			"In %s, each of these could be an event's %s:", "Em %s, cada uma destas pode ser o %s de um evento:",
		}, n.plan.Name, part)
		for i, g := range places {
			n.out.Line(bilingual.Text{"  %s  %s: %s", "  %s  %s: %s"}, i+1, g.From, strings.Join(g.Samples, ", "))
		}
		i, err := n.askNumber(ctx, bilingual.Text{"Number of the column", "Número da coluna"}, "", len(places))
		if err != nil {
			return err
		}
		n.choice.Columns[doubts[0].Column] = places[i].From
		for _, other := range slices.Delete(places, i, i+1) {
			n.declined = append(n.declined, part+"="+other.From)
		}
		if err := n.survey(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (n *initializer) undecided(doubts []mapping.Guess) error {
	said := []error{bilingual.Errorf("several columns of %s fit; nothing was written",
		"várias colunas de %s servem; nada foi gravado", n.plan.Name)}
	for _, doubt := range doubts {
		part := setup.Part(doubt.Column)
		said = append(said, bilingual.Errorf("for the %s, add one of:", "para %s, acrescente uma destas:", part))
		for _, g := range append([]mapping.Guess{doubt}, doubt.Rivals...) {
			said = append(said, fmt.Errorf("  --column %s=%s   (%s)", part, console.ShellWord(g.From), strings.Join(g.Samples, ", ")))
		}
	}
	return errors.Join(said...)
}

// findState describes the table of --state.
func (n *initializer) findState(ctx context.Context) (err error) {
	if n.state.Table == "" {
		return nil
	}
	n.plan.Commission = false
	n.plan.State, err = n.plan.DescribeState(ctx, n.Pool, n.state)
	if parts, needed := errors.AsType[setup.PartsError](err); needed && n.choice.Columns["pedido_id"] != parts.Key {
		n.choice.Columns["pedido_id"] = parts.Key
		if err := n.survey(ctx); err != nil {
			return err
		}
		if err := n.settleEvents(ctx); err != nil {
			return err
		}
		return n.findState(ctx)
	}
	if err != nil {
		return exit.AsUsage(bilingual.Errorf("--state: %w; nothing was written", "--state: %w; nada foi gravado", err))
	}
	// A consumer cannot know what the archive counts, but it knows the number of the row that it has read.
	_, chosen := n.choice.Columns["versao"]
	if !chosen && n.plan.State.Unversioned && n.plan.Counted() && n.plan.Serial && n.plan.Columns != nil {
		n.choice.Columns["versao"] = n.plan.Cursor
		if err := n.survey(ctx); err != nil {
			return err
		}
		return n.findState(ctx)
	}
	if changed, err := n.askConcerns(ctx, n.plan.State.Concerns); err != nil {
		return err
	} else if changed {
		return n.findState(ctx)
	}
	ahead, err := n.plan.State.Ahead(ctx, n.Pool, &n.plan.Table)
	if ahead > 0 {
		n.plan.State.Notes = append(n.plan.State.Notes, bilingual.Errorf(
			"in %d rows of %s, %s is beyond the versions of their events, and Reprise would take them for newer. "+
				"It must hold the version of the row's last event; --column version=NAME says where events have that",
			"em %d linhas de %s, %s passa das versões dos eventos delas, e o Reprise as tomaria por mais novas. "+
				"Ela deve ter a versão do último evento da linha; --column version=NOME diz onde os eventos a têm",
			ahead, n.plan.State.Table, n.plan.State.Version))
	}
	return err
}
