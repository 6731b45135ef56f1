package cmd

import (
	"errors"
	"strings"

	"github.com/agnivade/levenshtein"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/help"
	"reprise.dev/reprise/schema/bilingual"
)

// explainUsage prints usage and usage errors in the reader's language.
func explainUsage(a *app.App, root *cobra.Command) {
	root.PersistentFlags().BoolP("help", "h", false, "print this help")
	root.Flags().Bool("version", false, "print the version")
	root.SetHelpFunc(func(c *cobra.Command, _ []string) {
		// Cobra also prints help for an unknown command of a group.
		if given := c.Flags().Args(); !c.Runnable() && len(given) > 0 {
			a.Misuse = usageOf(c, unknownCommand(c, given[0]))
			return
		}
		translate(a, root)
		help.Print(c.OutOrStdout(), a.Printer(), c)
	})
	root.InitDefaultCompletionCmd()
	root.InitDefaultHelpCmd()
	for _, c := range root.Commands() {
		if c.Name() == "help" {
			c.Args = topic
		}
	}
	root.SetFlagErrorFunc(func(c *cobra.Command, err error) error { return usageOf(c, flagError(c, err)) })
	explainArgs(a, root)
}

// translate translates the definitions of the commands. It ignores warnings of the configuration, which names the
// language: the commands themselves print those.
func translate(a *app.App, root *cobra.Command) {
	a.Tell = func(error) {}
	if a.Printer().Language == message.Portuguese {
		if err := help.Translate(root); err != nil {
			a.Log.Error("the Portuguese help cannot be read", "error", err)
		}
	}
}

// topic refuses help about an unknown command.
func topic(c *cobra.Command, args []string) error {
	found, rest, err := c.Root().Find(args)
	if err == nil && len(rest) > 0 && found.HasSubCommands() {
		return unknownCommand(found, rest[0])
	}
	return err
}

// explainArgs turns wrong arguments into usage errors, for every command.
func explainArgs(a *app.App, c *cobra.Command) {
	if check := c.Args; check != nil {
		c.Args = func(cmd *cobra.Command, args []string) error {
			err := check(cmd, args)
			if err == nil {
				err = missingFlag(cmd)
			}
			if err == nil {
				return nil
			}
			if _, said := err.(*bilingual.Error); !said { //nolint:errorlint // else it is cobra's, in English
				translate(a, cmd.Root())
				err = argsError(cmd, args)
			}
			return usageOf(cmd, err)
		}
	}
	for _, sub := range c.Commands() {
		explainArgs(a, sub)
	}
}

// usageOf adds the command that prints the usage.
func usageOf(c *cobra.Command, err error) error {
	return exit.AsUsage(bilingual.Errorf("%w (see %s --help)", "%w (veja %s --help)", err, c.CommandPath()))
}

// missingFlag returns an error for a missing required flag.
func missingFlag(c *cobra.Command) (err error) {
	c.Flags().VisitAll(func(f *pflag.Flag) {
		if f.Annotations[cobra.BashCompOneRequiredFlag] != nil && !f.Changed {
			err = bilingual.Errorf("--%s is missing", "falta --%s", f.Name)
		}
	})
	return err
}

func argsError(c *cobra.Command, args []string) error {
	switch {
	case c.HasSubCommands() && len(args) > 0:
		return unknownCommand(c, args[0])
	case len(c.ValidArgs) > 0:
		return bilingual.Errorf("%q: choose from %s", "%q: escolha entre %s", strings.Join(args, " "),
			strings.Join(c.ValidArgs, ", "))
	}
	return bilingual.Errorf(`wrong arguments: write "%s"`, `argumentos errados: escreva "%s"`, help.Usage(c))
}

func unknownCommand(c *cobra.Command, name string) error {
	c.SuggestionsMinimumDistance = 2
	if near := c.SuggestionsFor(name); len(near) > 0 {
		return bilingual.Errorf("there is no command %q; did you mean %s?", "não existe o comando %q; você quis dizer %s?",
			name, strings.Join(near, ", "))
	}
	return bilingual.Errorf("there is no command %q", "não existe o comando %q", name)
}

func flagError(c *cobra.Command, err error) error {
	var (
		unknown *pflag.NotExistError
		bare    *pflag.ValueRequiredError
		wrong   *pflag.InvalidValueError
	)
	switch {
	case errors.As(err, &unknown):
		return unknownFlag(c, unknown)
	case errors.As(err, &bare):
		return bilingual.Errorf("--%s needs a value", "--%s precisa de um valor", bare.GetFlag().Name)
	case errors.As(err, &wrong):
		return bilingual.Errorf("--%s %q: %w", "--%s %q: %w", wrong.GetFlag().Name, wrong.GetValue(),
			valueOf(wrong.GetFlag().Value.Type()))
	}
	return err
}

func unknownFlag(c *cobra.Command, unknown *pflag.NotExistError) error {
	if unknown.GetSpecifiedShortnames() != "" {
		return bilingual.Errorf("there is no flag -%s", "não existe a opção -%s", unknown.GetSpecifiedName())
	}
	name, best, distance := unknown.GetSpecifiedName(), "", 3
	c.Flags().VisitAll(func(f *pflag.Flag) {
		if d := levenshtein.ComputeDistance(name, f.Name); d < distance && !f.Hidden {
			best, distance = f.Name, d
		}
	})
	if best == "" {
		return bilingual.Errorf("there is no flag --%s", "não existe a opção --%s", name)
	}
	return bilingual.Errorf("there is no flag --%s; did you mean --%s?", "não existe a opção --%s; você quis dizer --%s?",
		name, best)
}

// valueOf describes the valid values of a flag's type.
func valueOf(kind string) error {
	switch kind {
	case "duration":
		return bilingual.Errorf("write a duration such as 30s, 5m or 7d", "escreva uma duração como 30s, 5m ou 7d")
	case "bool":
		return bilingual.Errorf("write true or false", "escreva true ou false")
	}
	return bilingual.Errorf("write a whole number", "escreva um número inteiro")
}
