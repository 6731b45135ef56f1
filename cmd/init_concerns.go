package cmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/setup"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

// settleEvents tests the guesses about the events against the rows. A remedy may raise another question.
func (n *initializer) settleEvents(ctx context.Context) error {
	for {
		if err := n.settleColumns(ctx); err != nil {
			return err
		}
		n.findings = n.plan.Test(n.choice.Columns)
		changed, err := n.askConcerns(ctx, n.findings.Concerns)
		if err != nil || !changed {
			return err
		}
		if err := n.survey(ctx); err != nil {
			return err
		}
	}
}

// askConcerns has a person at a terminal decide on each concern, until one decision changes a choice. A
// script stops instead, because the question has no default.
func (n *initializer) askConcerns(ctx context.Context, concerns []setup.Concern) (changed bool, err error) {
	var open []error
	for _, c := range concerns {
		isNew := func(r setup.Remedy) bool { return !slices.Contains(n.declined, r.Value) }
		if c.Remedies != nil && !slices.ContainsFunc(c.Remedies, isNew) {
			n.kept[c.Topic] = true
		}
		if n.kept[c.Topic] || n.flagged[c.Topic] {
			continue
		}
		if !n.Attended() {
			open = append(open, undecidedConcern(c))
			continue
		}
		n.out.Line(sheet.AsIs, c.Reason)
		for i, r := range c.Remedies {
			n.out.Line(bilingual.Text{"  %s  %s: %s", "  %s  %s: %s"}, i+1, flagOf(r), r.Evidence)
		}
		keep := len(c.Remedies)
		n.out.Line(bilingual.Text{"  %s  keep it as it is\n  %s  stop", "  %s  manter como está\n  %s  parar"}, keep+1, keep+2)
		i, err := n.askNumber(ctx, bilingual.Text{"Number of your choice", "Número da sua escolha"}, "", keep+2)
		switch {
		case err != nil:
			return false, err
		case i < keep:
			return true, n.take(c.Remedies[i])
		case i > keep:
			return false, exit.AsUsage(bilingual.New("nothing was written", "nada foi gravado"))
		}
		n.kept[c.Topic] = true
	}
	if open != nil {
		return false, exit.AsUsage(errors.Join(append(open, bilingual.New("nothing was written", "nada foi gravado"))...))
	}
	return false, nil
}

// undecidedConcern gives a concern with the flag for each answer.
func undecidedConcern(c setup.Concern) error {
	said := append([]error{c.Reason}, flagsOfRemedies(c)...)
	return errors.Join(append(said, bilingual.Errorf("  --accept %s   (keep it as it is)",
		"  --accept %s   (manter como está)", c.Topic))...)
}

func flagsOfRemedies(c setup.Concern) (lines []error) {
	for _, r := range c.Remedies {
		lines = append(lines, fmt.Errorf("  %s   (%w)", flagOf(r), r.Evidence))
	}
	return lines
}

// take does what the flag of a remedy would.
func (n *initializer) take(r setup.Remedy) error {
	switch r.Flag {
	case "--cursor":
		n.choice.Cursor = r.Value
	case "--state-key":
		n.state.Key = r.Value
	case "--state-prefix":
		n.state.Prefix = r.Value
	default:
		return n.readColumn(r.Value)
	}
	return nil
}

func flagOf(r setup.Remedy) string {
	if part, path, _ := strings.Cut(r.Value, "="); r.Flag == "--column" {
		return r.Flag + " " + part + "=" + console.ShellWord(path)
	}
	return r.Flag + " " + console.ShellWord(r.Value)
}

// warnOfConcerns prints what speaks against a choice that a person has made by a flag.
func (n *initializer) warnOfConcerns(concerns []setup.Concern) {
	for _, c := range slices.DeleteFunc(slices.Clone(concerns), func(c setup.Concern) bool { return n.kept[c.Topic] }) {
		said := []error{bilingual.Errorf("warning: %w", "atenção: %w", c.Reason)}
		if c.Remedies != nil {
			said = append(said, bilingual.New("to change it, remove the written files before the first pull, and add:",
				"para mudar isso, remova os arquivos gravados antes da primeira leitura, e acrescente:"))
		}
		n.Tell(errors.Join(append(said, flagsOfRemedies(c)...)...))
	}
}

// reportEvidence says what the rows showed for the guesses that passed.
func (n *initializer) reportEvidence() {
	for _, evidence := range n.findings.Evidence {
		n.out.Fact(bilingual.Text{"tested", "testado"}, sheet.AsIs, evidence)
	}
}
