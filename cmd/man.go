package cmd

import (
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/help"
)

// newMan writes the man pages for a package, in the reader's language.
func newMan(a *app.App) *cobra.Command {
	return &cobra.Command{
		Use: "__man FOLDER", Hidden: true, Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			translate(a, cmd.Root())
			help.PrepareMan(a.Printer(), cmd.Root())
			return writeMan(a, cmd.Root(), args[0])
		},
	}
}

func writeMan(a *app.App, c *cobra.Command, folder string) error {
	name, page, err := help.Man(a.Printer(), c)
	if err == nil {
		err = os.WriteFile(filepath.Join(folder, name+".1"), []byte(page), 0o644)
	}
	for _, sub := range c.Commands() {
		if err == nil && sub.IsAvailableCommand() {
			err = writeMan(a, sub, folder)
		}
	}
	return err
}
