package cmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/batch/config"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/flags"
	"reprise.dev/reprise/cmd/internal/setup"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/bilingual"
)

// initializer collects a first configuration from flags, answers and the database.
type initializer struct {
	*app.App
	out           sheet.Sheet
	choice        setup.Choice
	plan          setup.Plan
	path          string
	columns       []string // as the flags have them
	accepted      []string // the topics of --accept
	state         setup.StateChoice
	events        *pgxpool.Pool // the database that has them
	upToDate      bool          // the database needs no migration
	namesDatabase bool          // the plan has an environment that the database has yet to get
	ledgerPlace

	findings      setup.Findings
	flagged, kept map[string]bool // the topics of concerns that a flag has decided, and that an answer has
	declined      []string        // places that a person has not chosen when asked, as PART=PATH
}

func newInit(a *app.App) *cobra.Command {
	n := &initializer{App: a}
	c := &cobra.Command{
		Use:   "init",
		Short: "Look at a database, and write a first configuration",
		Long: "Finds an outbox, an event store or an archive, works out its columns, and writes a short configuration: " +
			"the source with its mapping, a handler skeleton for the types of its newest events, suppressed effects, and " +
			"a nightly check. With --state it describes your state table too. Then it shows one event as a handler will " +
			"get it, and prints the next commands. On a terminal it asks for what the flags leave open.\n\n" +
			"It tests its guesses against the rows. Where those speak for another key, time or order, it asks on a " +
			"terminal; elsewhere it stops, and names the flags. It works out at most 10000 columns and members of JSON.\n\n" +
			"Reprise's tables get the schema reprise, or that of --schema. A ledger that exists stays where it is.\n\n" +
			"With --repair it prepares for \"reprise repair\" instead: the rows of any table with an id and a time can stand " +
			"for the events, and the skeleton is a query.\n\n" +
			"It only reads the database, and overwrites no file. It writes to --config or $REPRISE_CONFIG, else for " +
			"root to /etc/reprise/reprise.toml, else to ~/.config/reprise/config.toml. The URL goes into " +
			"credentials/database beside it.",
		Example: "  reprise init\n  reprise init --database postgres://shop@localhost/shop --table outbox --zone UTC\n" +
			"  reprise init --state orders --column key=order_id\n  reprise init --repair --table bills",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			a.Config = new(config.Default()) // the file is yet to be written
			n.out = a.Sheet()
			return n.run(cmd.Context())
		},
	}
	f := c.Flags()
	f.BoolVar(&n.plan.Repair, "repair", false, "prepare for \"reprise repair\", with any table that has an id and a time")
	f.StringVar(&n.choice.Table, "table", "", "`table` or view with the events (default: the only one that is recognised)")
	f.StringVar(&n.choice.Cursor, "cursor", "",
		"`column` that grows with each row (default: a serial number, else a time)")
	f.StringVar(&n.choice.Mapping, "mapping", "", "`file` that maps the columns of --table (default: worked out)")
	f.StringArrayVar(&n.columns, "column", nil,
		"`PART=COLUMN`: where events have their id, type, key, version, payload or time; may be repeated. "+
			"A key may have several: key=tenant_id,order_id")
	f.StringVar(&n.state.Table, "state", "", "`table` with a row for each key, which the handler is to check and repair")
	f.StringVar(&n.state.Key, "state-key", "",
		"`column` of --state that has the events' key, or several with commas (default: the unique one that finds most rows)")
	f.StringVar(&n.state.Prefix, "state-prefix", "",
		"`text` with which the keys of --state's events begin, such as order- (default: the one whose versions fit the rows)")
	f.StringArrayVar(&n.state.Children, "child", nil,
		"`table` whose rows belong to one of --state; may be repeated (default: those called lines or items)")
	f.StringVar(&n.plan.Source, "source-url", "",
		"`URL` of another database that has the events; with a password, as env:NAME or file:PATH")
	f.StringVar(&n.plan.Zone, "zone", "", "time `zone` in which days begin (default: this machine's)")
	f.StringVar(&n.plan.SourceZone, "source-zone", "",
		"time `zone` of the table's times, if they have none (default: the one that another of its times shows)")
	f.StringArrayVar(&n.accepted, "accept", nil,
		"keep the guess with this `name`, although the rows speak against it: key, time, order, state-key or state-prefix; "+
			"may be repeated")
	return c
}

func (n *initializer) run(ctx context.Context) error {
	if err := errors.Join(n.readFlags(), n.findPath()); err != nil {
		return exit.AsUsage(err)
	}
	defer func() {
		if n.events != nil && n.choice.Elsewhere {
			n.events.Close()
		}
	}()
	steps := []func(context.Context) error{
		n.askDatabase, n.placeTables, n.connect, n.useApplicationNames, n.findEvents, n.settleEvents,
		n.findState, n.findZone, n.findSourceZone, n.askEnvironment,
	}
	if n.plan.Repair {
		steps = []func(context.Context) error{
			n.askDatabase, n.placeTables, n.connect, n.findEvents, n.settleEvents, n.findZone, n.findSourceZone,
		}
	}
	for _, step := range steps {
		if err := step(ctx); err != nil {
			return err
		}
	}
	files, err := n.plan.Write(n.path)
	if err != nil {
		return exit.AsUsage(bilingual.Errorf("nothing was written: %w", "nada foi gravado: %w", err))
	}
	return n.report(files)
}

func (n *initializer) readFlags() (err error) {
	if n.plan.Repair && n.state.Table != "" {
		return bilingual.New("--repair and --state exclude each other: a query has no state",
			"--repair e --state se excluem: uma consulta não tem estado")
	}
	if err := n.readColumns(); err != nil {
		return err
	}
	if err := flags.CheckAccepted(n.accepted, setup.OfKey, setup.OfTime, setup.OfOrder, setup.OfStateKey,
		setup.OfStatePrefix); err != nil {
		return err
	}
	for _, topic := range n.accepted {
		n.kept[topic] = true
	}
	if n.state.Table == "" && n.state.Children != nil {
		return bilingual.New("--child goes with --state", "--child acompanha --state")
	}
	if n.state.Table == "" && n.state.Key != "" {
		return bilingual.New("--state-key goes with --state", "--state-key acompanha --state")
	}
	if n.state.Table == "" && n.state.Prefix != "" {
		return bilingual.New("--state-prefix goes with --state", "--state-prefix acompanha --state")
	}
	if n.choice.Mapping != "" {
		if n.choice.Mapping, err = filepath.Abs(n.choice.Mapping); err != nil {
			return err
		}
	}
	if n.choice.Elsewhere = n.plan.Source != ""; n.choice.Elsewhere {
		if n.plan.Source, err = secret.Ref(n.plan.Source).Read(); err != nil {
			return fmt.Errorf("--source-url: %w", err)
		}
	}
	return nil
}

// findPath chooses the file. It must neither hide one that is in use, nor be hidden by one.
func (n *initializer) findPath() (err error) {
	places := []string{setup.SystemFile}
	if dir, err := os.UserConfigDir(); err == nil {
		if places = append(places, filepath.Join(dir, "reprise", "config.toml")); os.Geteuid() != 0 {
			slices.Reverse(places)
		}
	}
	if named := cmp.Or(n.ConfigPath, os.Getenv("REPRISE_CONFIG")); named != "" {
		places = []string{named}
	}
	for _, place := range places {
		if _, err := os.Lstat(place); err == nil {
			return setup.Exists(place)
		}
	}
	n.path, err = filepath.Abs(places[0])
	return err
}

func (n *initializer) askDatabase(ctx context.Context) (err error) {
	if n.Database, err = n.NamedDatabase(); err != nil || n.Database.URL != "" || !n.Attended() {
		return err
	}
	typed, err := n.out.Ask(ctx, bilingual.Text{
		"Database, as postgres://user@host/name", "Banco, como postgres://usuário@máquina/nome",
	}, "")
	if err != nil {
		return err
	}
	if u, wrong := url.Parse(typed); wrong == nil && u.User != nil && !schema.HasPassword(typed) {
		password, err := n.out.AskHidden(ctx, bilingual.Text{"Password, if it needs one", "Senha, se precisar"})
		if err != nil {
			return err
		}
		if password != "" {
			u.User = url.UserPassword(u.User.Username(), password)
			typed = u.String()
		}
	}
	n.Database = app.Database{URL: typed, From: bilingual.New("as typed", "como digitado")}
	return nil
}

func (n *initializer) connect(ctx context.Context) error {
	pool, err := n.Open(ctx, schema.Options{MaxConns: 2})
	if err != nil {
		return n.unreached(err, "--database")
	}
	n.plan.Database = n.Database.URL
	err = schema.CheckTables(ctx, pool)
	if n.upToDate = err == nil; err != nil && !errors.Is(err, schema.ErrNotMigrated) {
		return err
	}
	n.plan.Environment, err = schema.Environment(ctx, pool)
	if refusal := (*pgconn.PgError)(nil); errors.As(err, &refusal) && refusal.Code == pgerrcode.UndefinedTable {
		return nil
	}
	return err
}

func (n *initializer) unreached(err error, flag string) error {
	if n.plan.Repair {
		flag = "--repair " + flag
	}
	return bilingual.Errorf(
		"%w\nNothing was written. Try again with: reprise init %s postgres://USER@HOST/NAME\n"+
			"To see Reprise without a database: reprise demo",
		"%w\nNada foi gravado. Tente de novo com: reprise init %s postgres://USUÁRIO@MÁQUINA/NOME\n"+
			"Para ver o Reprise sem um banco: reprise demo", schema.Explain(err), flag)
}

func (n *initializer) findEvents(ctx context.Context) (err error) {
	n.events = n.Pool
	if n.choice.Elsewhere {
		n.events, err = schema.Open(ctx, n.plan.Source, schema.Options{ApplicationName: "reprise", MaxConns: 1})
		if err != nil {
			return n.unreached(err, "--source-url")
		}
	}
	return n.survey(ctx)
}

// survey finds the table of events, with the columns that are chosen so far.
func (n *initializer) survey(ctx context.Context) error {
	d := n.Database
	if n.choice.Elsewhere {
		d = app.Database{URL: n.plan.Source, From: errors.New("--source-url")}
	}
	if n.plan.Repair {
		return n.surveyForRepair(ctx, d)
	}
	line := n.StatusLine()
	tables, others, err := setup.Survey(ctx, n.events, n.choice, func(name string) {
		if n.plan.Name == "" { // else it reads the same table again
			line.Show(n.out.Say(bilingual.Text{"reading %s", "lendo %s"}, name))
		}
	})
	if line.Done(); err != nil {
		return err
	}
	fit := slices.DeleteFunc(slices.Clone(tables), func(t setup.Table) bool { return t.Unfit != nil })
	if len(fit) == 0 {
		return exit.AsUsage(n.noEvents(d, tables, others))
	}
	for _, t := range tables {
		if t.Unfit != nil && !t.Archive {
			n.Tell(bilingual.Errorf("%s is left out: %w", "%s fica de fora: %w", t.Name, t.Unfit))
		}
	}
	n.plan.Table, err = n.choose(ctx, n.preferKnown(fit))
	n.choice.Table = n.plan.Name
	return err
}

// preferKnown leaves out the tables whose columns are only guessed, if another has those of a known format.
func (n *initializer) preferKnown(tables []setup.Table) (preferred []setup.Table) {
	if !slices.ContainsFunc(tables, func(t setup.Table) bool { return t.Known }) {
		return tables
	}
	for _, t := range tables {
		if t.Known || t.Archive {
			preferred = append(preferred, t)
			continue
		}
		n.Tell(bilingual.Errorf("%s may have events too, but a table of a known format comes first; to take it: --table %s",
			"%s também pode ter eventos, mas uma tabela de formato conhecido vem antes; para usá-la: --table %s",
			t.Name, console.ShellWord(t.Name)))
	}
	return preferred
}

func (n *initializer) choose(ctx context.Context, tables []setup.Table) (setup.Table, error) {
	if len(tables) == 1 {
		return tables[0], nil
	}
	if !n.Attended() {
		said := []error{bilingual.New("several tables have events; run it again with one of:",
			"várias tabelas têm eventos; execute de novo com uma destas:")}
		for _, t := range tables {
			said = append(said, errors.New("--table "+console.ShellWord(t.Name)))
		}
		return setup.Table{}, exit.AsUsage(errors.Join(said...))
	}
	for i, t := range tables {
		n.out.Line(bilingual.Text{"  %s  %s: %s", "  %s  %s: %s"}, i+1, t.Name, n.types(t))
	}
	i, err := n.askNumber(ctx, bilingual.Text{"Number of the table", "Número da tabela"}, "1", len(tables))
	return tables[i], err
}

// askNumber asks until it gets a number from 1 to most, and returns its index.
func (n *initializer) askNumber(ctx context.Context, question bilingual.Text, proposal string, most int) (int, error) {
	for {
		answer, err := n.out.Ask(ctx, question, proposal)
		if err != nil {
			return 0, err
		}
		if i, err := strconv.Atoi(answer); err == nil && i >= 1 && i <= most {
			return i - 1, nil
		}
		n.out.Line(bilingual.Text{"Type a number from 1 to %s.", "Digite um número de 1 a %s."}, most)
	}
}

// askEnvironment asks for the name of a database that has none. Without one, a copy that was started from a base backup
// looks like the original, and would send its effects again.
func (n *initializer) askEnvironment(ctx context.Context) error {
	for n.Attended() && n.plan.Environment == "" {
		name, err := n.out.Ask(ctx, bilingual.Text{
			"Name of this environment, so that no copy of it sends",
			"Nome deste ambiente, para que nenhuma cópia dele envie",
		}, "production")
		if err != nil {
			return err
		}
		if config.IsEnvironmentName(name) {
			n.plan.Environment, n.namesDatabase = name, true
		} else {
			n.out.Line(bilingual.Text{
				"Type up to 63 letters, digits, dots, hyphens and underscores.",
				"Digite até 63 letras, dígitos, pontos, hífens e sublinhados.",
			})
		}
	}
	return nil
}
