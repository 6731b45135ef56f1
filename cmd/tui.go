package cmd

import (
	"errors"
	"io"
	"log/slog"
	"net"
	"os"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/mattn/go-isatty"
	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui"
)

func newTUI(a *app.App) *cobra.Command {
	var replay string
	var readOnly bool
	c := &cobra.Command{
		Use: "tui", Short: "The dashboard: watch replays, page through diffs, settle uncertain effects",
		Long:    "Opens the dashboard; ? shows the keys. It only watches and commands: closing it never stops work.",
		Example: "  reprise tui\n  reprise tui --replay fix-14",
		Args:    cobra.NoArgs,
		RunE:    func(cmd *cobra.Command, _ []string) error { return openDashboard(a, cmd, replay, readOnly) },
	}
	c.Flags().StringVar(&replay, "replay", "", "`replay` to open the screens with")
	c.Flags().BoolVar(&readOnly, "read-only", false, "only watch: refuse every command and decision")
	return c
}

func openDashboard(a *app.App, cmd *cobra.Command, replay string, readOnly bool) error {
	if !isatty.IsTerminal(os.Stdin.Fd()) || !isatty.IsTerminal(os.Stdout.Fd()) {
		return exit.AsUsage(bilingual.Errorf(
			"the dashboard needs a terminal; the commands do the same without one (reprise --help)",
			"o painel precisa de um terminal; os comandos fazem o mesmo sem um (reprise --help)",
		))
	}
	ctx := cmd.Context()
	c, err := a.Settings()
	if err != nil {
		return err
	}
	if err := tui.Check(c.Keys, c.Commands); err != nil {
		return exit.AsUsage(err)
	}
	pool, err := a.Open(ctx, schema.Options{MaxConns: c.PoolSize(), Lazy: true})
	if err != nil {
		return err
	}
	// From here on log lines would damage the dashboard's screen.
	a.Log = slog.New(slog.NewTextHandler(io.Discard, nil))
	store, err := a.NewStore(pool)
	if err != nil {
		return err
	}
	a.Effects = a.NewLedger(pool)
	d := service.Service{Store: store, Ledger: a.Effects, App: a, RepairCache: new(status.RepairCache)}
	if !readOnly { // Counting anew queues simulations, and a look at a sheet may ask for it.
		d.Recounter = service.NewRecounter(ctx, a)
	}
	defer a.Leave(d.Recounter.Close)
	o := tui.Options{
		Data: d, Language: c.Language, Theme: c.Theme, Mouse: c.Mouse, Zone: c.Location(), Version: a.Version,
		Replay: replay, ReadOnly: readOnly, Keys: c.Keys, Commands: c.Commands,
		Origin: app.Origin(a.Version),
	}
	o.Handlers = a.OwnHandlers()
	for name, contract := range c.Providers {
		if contract.Statement != "" {
			o.Statements = append(o.Statements, name)
		}
	}
	o.Host, _ = os.Hostname()
	// The dashboard waits for a database that is down. Errors that need a person end it here.
	if o.Identity, err = d.Identity(ctx); err != nil && !away(err) {
		return err
	}
	err = tui.Run(ctx, o)
	if errors.Is(err, tui.ErrInterrupted) {
		return exit.Silent(exit.Interrupted)
	}
	return err
}

// away reports whether the database cannot be reached or does not answer, as opposed to refusing a request.
func away(err error) bool {
	var refusal *pgconn.PgError
	if errors.As(err, &refusal) {
		return pgerrcode.IsOperatorIntervention(refusal.Code) || pgerrcode.IsInsufficientResources(refusal.Code) ||
			pgerrcode.IsConnectionException(refusal.Code)
	}
	var network net.Error
	return errors.As(err, &network) || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)
}
