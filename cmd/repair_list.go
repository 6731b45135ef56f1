package cmd

import (
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

// listRepairs is "reprise repair --list". With a file or a name it shows that repair's account.
func listRepairs(cmd *cobra.Command, a *app.App, args []string) error {
	ctx := cmd.Context()
	var otherFlag string
	cmd.LocalNonPersistentFlags().VisitAll(func(given *pflag.Flag) {
		if given.Changed && given.Name != "list" {
			otherFlag = given.Name
		}
	})
	if otherFlag != "" {
		return exit.AsUsage(bilingual.Errorf("--list only shows, so leave out --%s", "--list só mostra, por isso omita --%s", otherFlag))
	}
	if _, err := a.Migrated(ctx); err != nil {
		return err
	}
	if len(args) > 0 {
		repair, err := status.ReadRepair(ctx, a.Pool, strings.TrimSuffix(filepath.Base(args[0]), file.Suffix))
		if err != nil {
			return err
		}
		if a.JSON {
			return console.PrintJSON(a.Stdout, []status.Repair{repair})
		}
		return printRepair(a.FittedSheet(), repair)
	}
	repairs, err := status.ReadRepairs(ctx, a.Pool)
	if err != nil {
		return err
	}
	if a.JSON {
		return console.PrintJSON(a.Stdout, repairs)
	}
	out := a.FittedSheet()
	if len(repairs) == 0 {
		out.Line(bilingual.Text{"no repair file has been planned", "nenhum arquivo de reparo foi planejado"})
		return nil
	}
	var rows [][]any
	for _, repair := range repairs {
		rows = append(rows, []any{
			repair.Name, out.RepairState(repair.State), repair.Rows, out.Completion(repair.Completion()),
			repair.CreatedAt,
			strings.Join(repair.Commands[:min(1, len(repair.Commands))], ""),
		})
	}
	return out.Table([]bilingual.Text{
		{"REPAIR", "REPARO"}, text.ColState, {"ROWS", "LINHAS"}, text.ColProgress, {"FIRST PLAN", "PRIMEIRO PLANO"}, {"NEXT", "A SEGUIR"},
	}, rows)
}

func printRepair(out sheet.Sheet, repair status.Repair) error {
	out.Line(bilingual.Text{"%s: %s, %s {row|rows}", "%s: %s, %s {linha|linhas}"}, repair.Name, out.RepairState(repair.State), repair.Rows)
	var rows [][]any
	for _, step := range repair.Steps {
		rows = append(rows, []any{step.Name, out.StepOutcomes(step), out.SumsByCurrency(step.Sums)})
	}
	err := out.Table([]bilingual.Text{
		{"STEP", "PASSO"}, {"OUTCOME", "RESULTADO"}, {"PLANNED VALUES OF WHAT IS DONE", "VALORES PLANEJADOS DO QUE FOI FEITO"},
	}, rows)
	for _, need := range repair.Needs {
		out.Fact(bilingual.Text{"needs", "requer"}, sheet.AsIs, need)
	}
	for _, note := range repair.Notes {
		out.Fact(bilingual.Text{"note", "nota"}, sheet.AsIs, note)
	}
	for _, command := range repair.Commands {
		out.Fact(bilingual.Text{"next", "a seguir"}, sheet.AsIs, command)
	}
	return err
}
