package cmd

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/google/renameio/v2"
	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/flags"
	"reprise.dev/reprise/schema/bilingual"
)

func newProvider(a *app.App) *cobra.Command {
	var (
		o        faultprovider.Options
		listen   string
		portFile string
		faults   []string
	)
	c := &cobra.Command{
		Use:   "provider",
		Short: "A local provider for tests: fails as configured and counts deliveries per key",
		Long: "For demonstrations and tests. It takes effects as POST requests, counts requests and deliveries per idempotency key, " +
			"and fails as --fault says, NAME[:SHARE[:MATCH]]:\n\n" +
			"  NAME   {faults} or delay=DURATION\n" +
			"  SHARE  how many of the requests: 0.01 is one in a hundred\n" +
			"  MATCH  only requests whose key contains this text\n\n" +
			"What it counted can be read over HTTP (/_counts, /_deliveries, /lookup/KEY) or with the commands below.",
		Annotations: map[string]string{"faults": faultNames()},
		Example:     "  reprise provider --fault act-then-hang:0.01 --seed 7\n  reprise provider counts http://127.0.0.1:8080",
		Args:        cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if o.Window < 0 || o.Delay < 0 {
				return exit.AsUsage(bilingual.Errorf(
					"--window and --delay are not negative",
					"--window e --delay não podem ser negativos",
				))
			}
			if o.Window > 0 && !o.Dedup && !o.CacheErrors {
				return exit.AsUsage(bilingual.Errorf(
					"--window says when a provider that deduplicates forgets: it needs --dedup or --cache-errors",
					"--window diz quando um provedor que deduplica esquece: precisa de --dedup ou --cache-errors",
				))
			}
			var err error
			if o.Rules, err = parseRules(faults); err != nil {
				return err
			}
			server, err := faultprovider.Listen(listen, o)
			if err != nil {
				return exit.AsUsage(err)
			}
			if portFile != "" {
				// Written atomically, for scripts that wait for the file.
				if err := renameio.WriteFile(portFile, []byte(server.URL+"\n"), 0o600); err != nil {
					server.Close()
					return bilingual.Errorf("write the URL: %w", "gravar a URL: %w", err)
				}
			}
			out := a.Sheet()
			out.Line(bilingual.Text{"provider listening on %s", "provedor escutando em %s"}, server.URL)
			err = server.Wait(cmd.Context())
			out.Totals(server.Totals())
			return err
		},
	}
	f := c.Flags()
	f.StringVar(&listen, "listen", "127.0.0.1:0", "loopback `address` to listen on")
	f.StringVar(&portFile, "port-file", "", "write the URL to this `file`, for scripts")
	f.BoolVar(&o.Dedup, "dedup", false, "ignore a second request with the same key")
	flags.DurationVar(f, &o.Window, "window", 0,
		"with --dedup or --cache-errors: forget keys after this `time`, such as 10m (0: never)")
	f.BoolVar(&o.CacheErrors, "cache-errors", false, "repeat the first answer for a key, errors included")
	f.StringVar(&o.KeyHeader, "key-header", "Idempotency-Key", "`header` that carries the key")
	f.BoolVar(&o.KeepBodies, "keep-bodies", false, "remember the bodies of each key")
	flags.DurationVar(f, &o.Delay, "delay", 0, "`time` before every answer, such as 200ms")
	f.Uint64Var(&o.Seed, "seed", 0, "`seed` of the random shares")
	f.StringArrayVar(&faults, "fault", nil, "`NAME[:SHARE[:MATCH]]` (repeat the flag for more; the first that applies counts)")
	c.AddCommand(newProviderCounts(a), newProviderFaults(a), newProviderDelivered(a))
	return c
}

func faultNames() string {
	names := make([]string, len(faultprovider.Faults))
	for i, f := range faultprovider.Faults {
		names[i] = string(f)
	}
	return strings.Join(names, ", ")
}

func parseRules(texts []string) ([]faultprovider.Rule, error) {
	rules := make([]faultprovider.Rule, 0, len(texts))
	for _, text := range texts {
		r, err := faultprovider.ParseRule(text)
		if err != nil {
			return nil, exit.AsUsage(err)
		}
		rules = append(rules, r)
	}
	return rules, nil
}

func newProviderCounts(a *app.App) *cobra.Command {
	return &cobra.Command{
		Use: "counts URL", Short: "Print what the provider counted",
		Example: "  reprise provider counts http://127.0.0.1:8080 --json", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			var t faultprovider.Totals
			if err := askProvider(cmd.Context(), http.MethodGet, args[0], "/_counts", nil, &t); err != nil {
				return err
			}
			if a.JSON {
				return console.PrintJSON(cmd.OutOrStdout(), t)
			}
			a.Sheet().Totals(t)
			return nil
		},
	}
}

func newProviderFaults(a *app.App) *cobra.Command {
	return &cobra.Command{
		Use:   "faults URL [NAME[:SHARE[:MATCH]]…]",
		Short: "Replace the faults of a running provider; without any, it stops failing", Args: cobra.MinimumNArgs(1),
		Example: "  reprise provider faults http://127.0.0.1:8080 act-then-drop:0.02",
		RunE: func(cmd *cobra.Command, args []string) error {
			rules, err := parseRules(args[1:])
			if err != nil {
				return err
			}
			body, err := json.Marshal(rules)
			if err != nil {
				return err
			}
			if err := askProvider(cmd.Context(), http.MethodPut, args[0], "/_faults", body, &rules); err != nil {
				return err
			}
			a.Sheet().Line(bilingual.Text{"%s {fault|faults} in force", "%s {falha|falhas} em vigor"}, len(rules))
			return nil
		},
	}
}

func newProviderDelivered(a *app.App) *cobra.Command {
	return &cobra.Command{
		Use: "delivered URL KEY", Short: "Ask whether the provider delivered a key: exit 0 if so, 3 if not",
		Args:    cobra.ExactArgs(2),
		Example: "  reprise provider delivered http://127.0.0.1:8080 ev-17:notificar-vendedor",
		RunE: func(cmd *cobra.Command, args []string) error {
			var about faultprovider.Count
			if err := askProvider(cmd.Context(), http.MethodGet, args[0], "/_counts/"+url.PathEscape(args[1]), nil,
				&about); err != nil {
				return err
			}
			if a.JSON {
				if err := console.PrintJSON(cmd.OutOrStdout(), about); err != nil {
					return err
				}
			} else {
				a.Sheet().Line(bilingual.Text{"%s: %s {request|requests}, %s {delivery|deliveries}", "%s: %s {chamada|chamadas}, %s {entrega|entregas}"}, args[1],
					about.Requests, about.Delivered)
			}
			if about.Delivered == 0 {
				return exit.Silent(exit.Partial)
			}
			return nil
		},
	}
}

// askProvider sends a request to a running test provider, e.g. at http://127.0.0.1:8080, and reads its JSON answer.
func askProvider(ctx context.Context, method, base, path string, body []byte, into any) error {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	u, err := url.Parse(base)
	if err != nil || u.Scheme != "http" || u.Host == "" {
		return exit.AsUsage(bilingual.Errorf(
			"%q is not the URL of a provider: give what it printed, e.g. http://127.0.0.1:8080",
			"%q não é a URL de um provedor: dê a que ele mostrou, como http://127.0.0.1:8080",
			base,
		))
	}
	r, err := http.NewRequestWithContext(ctx, method, strings.TrimRight(base, "/")+path, bytes.NewReader(body))
	if err != nil {
		return exit.AsUsage(err)
	}
	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		return err
	}
	defer func() { _ = answer.Body.Close() }()
	if answer.StatusCode != http.StatusOK {
		text, _ := io.ReadAll(io.LimitReader(answer.Body, 1000))
		return bilingual.Errorf("provider answered %s: %s", "o provedor respondeu %s: %s", answer.Status, text)
	}
	return json.NewDecoder(answer.Body).Decode(into)
}
