package cmd

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/handler"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/flags"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

func newHandler(a *app.App) *cobra.Command {
	c := &cobra.Command{Use: "handler", Short: "List handlers, try them on events, and test them"}
	c.AddCommand(newHandlerList(a), newHandlerShow(a), newHandlerTry(a), newHandlerTest(a))
	return c
}

func newHandlerList(a *app.App) *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "List the handlers with their event types and state tables",
		Example: "  reprise handler list", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			c, err := a.Settings()
			if err != nil {
				return err
			}
			var rows [][]any
			var all []handlerView
			for _, name := range slices.Sorted(maps.Keys(c.Handlers())) {
				v := viewOf(c.Handlers()[name])
				all = append(all, v)
				rows = append(rows, []any{v.Name, strings.Join(v.Events, ", "), v.table(), v.way()})
			}
			if a.JSON {
				return console.PrintJSON(cmd.OutOrStdout(), all)
			}
			return a.Sheet().Table([]bilingual.Text{
				{"HANDLER", "MANIPULADOR"}, text.ColEvents, text.ColState, {"BY", "POR"},
			}, rows)
		},
	}
}

func newHandlerShow(a *app.App) *cobra.Command {
	return &cobra.Command{
		Use: "show [NAME]", Short: "Show a handler and the settings that determine its results",
		Example: "  reprise handler show order-mails",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			h, err := a.Handler(strings.Join(args, ""))
			if err != nil {
				return err
			}
			v, out := viewOf(h), a.Sheet()
			if a.JSON {
				return console.PrintJSON(out.Writer, v)
			}
			out.Line(bilingual.Text{"%s takes %s", "%s aceita %s"}, v.Name, strings.Join(v.Events, ", "))
			out.Indent = "  "
			out.Fact(bilingual.Text{"state", "estado"}, sheet.AsIs, v.table())
			rules := a.Config.Rules()
			for _, kind := range v.Effects {
				rule, known := record.RuleOf(rules, kind)
				if !known {
					out.Fact(text.LabelEffect, bilingual.Text{"%s: no policy, suppressed", "%s: sem política, suprimido"}, kind)
					continue
				}
				out.Fact(text.LabelEffect, bilingual.Text{"%s: %s, on failure %s", "%s: %s, em caso de falha %s"}, kind,
					message.Word(rule.Mode), rule.OnFailure)
			}
			for _, key := range slices.Sorted(maps.Keys(v.Meaning)) {
				fmt.Fprintf(out.Writer, "  %s %s\n", text.Pad(text.CleanLine(key), max(sheet.LabelWidth, text.Width(key))), indented(v.Meaning[key]))
			}
			return nil
		},
	}
}

func newHandlerTry(a *app.App) *cobra.Command {
	var name, encoding string
	c := &cobra.Command{
		Use: "try EVENT… | -", Short: "Print a handler's results for events; nothing is written or sent",
		Long: "Prints a handler's results for archived events, or for events from standard input (-): the new " +
			"state, the effects, or why there are none, and the requests that providers' programs build for the " +
			"effects. Nothing is written and nothing is sent. The handler processes the events twice, the second " +
			"time in reverse order. If the result of an event differs, a replay would not be repeatable: the event " +
			"is named, and the exit code is 1. For archived events it also checks that the state fits the handler's " +
			"table. The exit code is also 1 if an effect cannot be sent.",
		Example: "  reprise handler try ev-1001 ev-1002\n  head -3 day.ndjson | reprise handler try -",
		Args:    cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			h, err := a.Handler(name)
			if err != nil {
				return err
			}
			events, asked, fits, err := eventsToTry(a, cmd, h, args, encoding)
			if err != nil {
				return err
			}
			said, unstable, err := handler.Try(cmd.Context(), h, events, fits)
			if err != nil {
				return err
			}
			unsendable, err := printTrial(a, cmd, events, said, asked)
			if err != nil {
				return err
			}
			if len(unstable) > 0 {
				return bilingual.Errorf(
					"%d of %d events led to something else when they were tried again in the opposite order, first %s: "+
						"the results depend on more than the event",
					"%d de %d eventos levaram a outra coisa quando tentados de novo em ordem inversa, o primeiro %s: os resultados dependem de mais do que o evento",
					len(unstable), len(events),
					text.CleanLine(events[unstable[0]].ID),
				)
			}
			if unsendable > 0 {
				return bilingual.Errorf("effects that cannot be sent: %d", "efeitos que não podem ser enviados: %d",
					unsendable)
			}
			return nil
		},
	}
	c.Flags().StringVar(&name, "handler", "", "`handler` to use (default: the only one)")
	flags.DefineEncoding(c, &encoding)
	return c
}

func newHandlerTest(a *app.App) *cobra.Command {
	var name, encoding string
	c := &cobra.Command{
		Use: "test CASES…", Short: "Test a handler with events and their expected results",
		Long: "Tests a handler: each file has cases, JSON objects one after the other or in an array, with an event and its expected result. Prints " +
			"each difference with its path; the exit code is 1 if there is one. It needs no database.\n\n" +
			`  {"name": "a mail for each order", "event": {"type": "order.placed", "key": "O-1", "payload": {"email": "a@b.example"}},` + "\n" +
			`   "expect": {"effects": [{"kind": "order-mail", "content": {"to": "a@b.example"}}]}}`,
		Example: "  reprise handler test cases.ndjson", Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			h, err := a.Handler(name)
			if err != nil {
				return err
			}
			tested, failed := 0, 0
			for _, path := range args {
				cases, err := readCases(path, encoding)
				if err != nil {
					return err
				}
				for _, c := range cases {
					differences, err := c.Check(cmd.Context(), h)
					if err != nil {
						return fmt.Errorf("%s: %s: %w", path, c.Name, err)
					}
					tested++
					if len(differences) == 0 {
						continue
					}
					failed++
					fmt.Fprintf(cmd.OutOrStdout(), "✗ %s: %s\n", text.CleanLine(path), text.CleanLine(c.Name))
					for _, d := range differences {
						fmt.Fprintf(cmd.OutOrStdout(), "    %s\n", a.Printer().Error(d))
					}
				}
			}
			if tested == 0 {
				return exit.AsUsage(bilingual.Errorf("no case in %s", "nenhum caso em %s", strings.Join(args, ", ")))
			}
			a.Sheet().Line(bilingual.Text{"%s of %s {case|cases} as expected", "%s de %s {caso|casos} com o resultado esperado"}, tested-failed, tested)
			if failed > 0 {
				return exit.Silent(exit.Error)
			}
			return nil
		},
	}
	c.Flags().StringVar(&name, "handler", "", "`handler` to test (default: the only one)")
	flags.DefineEncoding(c, &encoding)
	return c
}

// handlerView is the printed form of a handler.
type handlerView struct {
	Name    string
	Events  []string
	Effects []string          // kinds
	State   *replay.Table     `json:",omitempty"`
	Meaning map[string]string // the settings that determine the results
}

func viewOf(h replay.Handler) handlerView {
	return handlerView{Name: h.Name(), Events: h.Types(), Effects: h.Kinds(), State: h.State(), Meaning: h.Meaning()}
}

// table returns the state's table, for a sheet.
func (v handlerView) table() any {
	if v.State == nil {
		return bilingual.Text{"none: effects only", "nenhum: só efeitos"}
	}
	columns := make([]string, len(v.State.Columns))
	for i, c := range v.State.Columns {
		columns[i] = c.Name
	}
	return fmt.Sprintf("%s (%s)", v.State.Name, strings.Join(columns, ", "))
}

// way returns the kind of handler, for a sheet.
func (v handlerView) way() any {
	switch {
	case v.Meaning["program"] != "":
		return bilingual.Text{"a program in jq", "um programa em jq"}
	case v.Meaning["query"] != "":
		return bilingual.Text{"a query", "uma consulta"}
	case v.Meaning["command"] != "":
		return v.Meaning["command"]
	}
	return "Go"
}

// indented indents all lines after the first.
func indented(s string) string {
	lines := strings.Split(strings.Trim(s, "\n"), "\n")
	for i := range lines {
		lines[i] = text.CleanLine(lines[i])
	}
	return strings.Join(lines, "\n"+strings.Repeat(" ", sheet.LabelWidth+3))
}

// eventsToTry returns events from standard input or the archive. Events of a fold come with all earlier ones of their
// key; asked marks those to show. fits returns why the handler's table cannot store a state; nil: it is not known.
func eventsToTry(a *app.App, cmd *cobra.Command, h replay.Handler, ids []string, encoding string) (
	events []replay.Event, asked map[string]bool, fits func(key string, state any) error, err error,
) {
	asked = map[string]bool{}
	if slices.Equal(ids, []string{"-"}) {
		events, err = handler.ReadEvents(cmd.InOrStdin(), encoding)
		if err != nil {
			return nil, nil, nil, exit.AsUsage(bilingual.Errorf("standard input: %w", "entrada padrão: %w", err))
		}
		if len(events) == 0 {
			return nil, nil, nil, exit.AsUsage(bilingual.Errorf("no event on standard input", "nenhum evento na entrada padrão"))
		}
		for _, e := range events {
			asked[e.ID] = true
		}
		return events, asked, nil, nil
	}
	store, err := a.Store(cmd.Context())
	if err != nil {
		return nil, nil, nil, err
	}
	table, err := store.Table(cmd.Context(), h)
	if err != nil {
		return nil, nil, nil, err
	}
	if table != nil {
		fits = func(key string, state any) error {
			if err := table.CheckKey(key); err != nil {
				return err
			}
			_, _, err := table.EncodeFor(key, state)
			return err
		}
	}
	known := map[string]bool{}
	for _, id := range ids {
		asked[id] = true
		e, err := store.Event(cmd.Context(), id)
		if err != nil {
			return nil, nil, nil, err
		}
		all := []replay.Event{e}
		if h.State() != nil && h.State().Fold {
			before, version, err := store.Opening(cmd.Context(), h, e.OrderID)
			if err != nil {
				return nil, nil, nil, err
			}
			if e.Version <= version {
				return nil, nil, nil, fmt.Errorf("%s: %w", e.ID, message.NewError(message.InSnapshot(version)))
			}
			if all, err = store.EventsUpTo(cmd.Context(), e.OrderID, version, e.Version); err != nil {
				return nil, nil, nil, err
			}
			all[0].Before = before
		}
		for _, e := range all {
			if !known[e.ID] {
				known[e.ID] = true
				events = append(events, e)
			}
		}
	}
	return events, asked, fits, nil
}

// printTrial prints the results, and counts the effects for which no request can be made.
func printTrial(a *app.App, cmd *cobra.Command, events []replay.Event, said []json.RawMessage,
	asked map[string]bool,
) (unsendable int, err error) {
	out := a.Sheet()
	type trial struct {
		Event    string
		Result   json.RawMessage
		Requests []service.TriedRequest `json:",omitempty"`
	}
	var all []trial
	for i, e := range events {
		if !asked[e.ID] {
			continue
		}
		requests := service.RequestsOf(cmd.Context(), a, e.ID, said[i])
		all = append(all, trial{e.ID, said[i], requests})
		for _, r := range requests {
			if r.Barred {
				unsendable++
			}
		}
		if !a.JSON {
			out.Line(bilingual.Text{"%s  %s of %s, version %s", "%s  %s de %s, versão %s"}, e.ID, e.Type, e.OrderID, sheet.Digits(e.Version))
			out.Line(bilingual.Text{"    %s", "    %s"}, string(said[i]))
			for _, r := range requests {
				r.Print(out)
			}
		}
	}
	if a.JSON {
		err = console.PrintJSON(out.Writer, all)
	}
	return unsendable, err
}

// readCases reads a file, or standard input if its name is -.
func readCases(path, encoding string) (all []handler.Case, err error) {
	in := os.Stdin
	if path != "-" {
		if in, err = os.Open(path); err != nil {
			return all, err
		}
		defer in.Close()
	}
	if all, err = handler.ReadCases(in, encoding); err != nil {
		return all, exit.AsUsage(fmt.Errorf("%s: %w", path, err))
	}
	return all, nil
}
