package cmd

import (
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/pgtest"
	"reprise.dev/reprise/schema/roles"
)

// trial is a command as each role tries it, on a database of that role's own.
type trial struct {
	args  string
	may   string // the roles that may; the others must be refused by the database. "*": it asks the database nothing
	codes []int  // with which it may end, where it may; else done or partial
	stay  bool   // it stays until it is interrupted
}

const (
	readers = "owner runner operator reviewer viewer auditor"
	anybody = readers + " consumer"
)

// trials are all commands, in the order in which they are tried.
var trials = map[string]trial{
	"config check": {args: "config check", may: "*"},
	// the test server has fsync turned off
	"doctor":          {args: "doctor", may: anybody, codes: []int{exitDone, exitError}},
	"roles":           {args: "roles", may: anybody},
	"migrate":         {args: "migrate", may: anybody}, // there is nothing to do, which every role may see
	"history":         {args: "history P-1", may: anybody},
	"replay compare":  {args: "replay compare a sim", may: readers},
	"explain":         {args: "explain P-1", may: readers},
	"replay list":     {args: "replay list", may: readers},
	"replay show":     {args: "replay show a", may: readers},
	"replay diff":     {args: "replay diff sim", may: readers},
	"replay events":   {args: "replay events a", may: readers},
	"review list":     {args: "review list", may: readers},
	"review log":      {args: "review log", may: readers},
	"review show":     {args: "review show ev-3:" + notify, may: readers},
	"status":          {args: "status", may: readers},
	"report":          {args: "report a", may: readers},
	"effects":         {args: "effects", may: anybody},
	"recover":         {args: "recover", may: anybody},
	"handler list":    {args: "handler list", may: "*"},
	"handler show":    {args: "handler show comissao", may: "*"},
	"handler test":    {args: "handler test --help", may: "*"},
	"handler try":     {args: "handler try ev-1", may: anybody},
	"live failures":   {args: "live failures", may: anybody},
	"schedule list":   {args: "schedule list", may: readers},
	"replay queue":    {args: "replay queue --id mine --positions 1:5", may: "owner runner operator"},
	"replay pause":    {args: "replay pause waiting", may: "owner runner operator"},
	"replay resume":   {args: "replay resume paused", may: "owner runner operator"},
	"replay cancel":   {args: "replay cancel doomed", may: "owner runner operator"},
	"replay approve":  {args: "replay approve sim --id fix", may: "owner runner operator"},
	"replay revert":   {args: "replay revert a --confirm a", may: "owner runner operator"},
	"replay throttle": {args: "replay throttle a --rows-per-second 100000", may: "owner runner operator"},
	"schedule run":    {args: "schedule run nightly", may: "owner runner operator"},
	"import":          {args: "import FILE", may: "owner operator"},
	"review resend":   {args: "review resend --all --dry-run", may: anybody}, // as effects, then review decide
	"review discard":  {args: "review discard --all --dry-run", may: anybody},
	"stop":            {args: "stop --kind other", may: "owner runner operator reviewer"},
	"lift":            {args: "lift --kind none --note n", may: "owner runner operator reviewer", codes: []int{exitRefused}},
	"review decide":   {args: "review decide ev-3:" + notify + " resend --note n --force", may: "owner reviewer"},
	"review match":    {args: "review match --help", may: "*"}, // Its decisions are those of review decide.
	"review undo":     {args: "review undo DECISION --note n", may: "owner reviewer"},
	// of checks
	"schedule close": {
		args: "schedule close nightly --all --note n", may: "owner runner operator", codes: []int{exitRefused},
	},
	"schedule checks":    {args: "schedule checks", may: readers},
	"replay acknowledge": {args: "replay acknowledge sim --note n", may: "owner runner operator"},
	"replay delete":      {args: "replay delete doomed", may: "owner runner operator"},
	"change list":        {args: "change list", may: readers},
	"change show":        {args: "change show gone", may: readers},
	"change accept":      {args: "change accept reworded --note n", may: "owner runner operator"},
	"change acknowledge": {args: "change acknowledge gone --note n", may: "owner runner operator"},
	// Whoever computes results reads the overrides, and so does a consumer.
	"override list":    {args: "override list", may: anybody},
	"override show":    {args: "override show override-1", may: anybody},
	"override add":     {args: "override add P-1 --member valor_centavos --note n", may: "owner runner operator"},
	"override approve": {args: "override approve override-1", may: "owner runner operator"},
	"override lift":    {args: "override lift override-2 --note n", may: "owner runner operator"},
	// there is no failure, and no such consumer
	"live dismiss": {
		args: "live dismiss --positions 1:1 --note n", may: "owner runner operator consumer", codes: []int{exitRefused},
	},
	"live forget": {args: "live forget other", may: "owner runner operator reviewer consumer", codes: []int{exitRefused}},
	// no source is configured; batch/events/source tests who may pull and decide
	"source list":    {args: "source list", may: readers},
	"source forget":  {args: "source forget a --note n", may: "owner operator", codes: []int{exitRefused}},
	"source reset":   {args: "source reset --help", may: "*"},
	"source pull":    {args: "source pull --help", may: "*"},
	"source verify":  {args: "source verify --help", may: "*"},
	"source rejects": {args: "source rejects --help", may: "*"},
	"source retry":   {args: "source retry --help", may: "*"},
	"source dismiss": {args: "source dismiss --help", may: "*"},
	"source accept":  {args: "source accept --help", may: "*"},
	// there is no provider to ask
	"review ask":   {args: "review ask ev-3:" + notify, may: "owner reviewer", codes: []int{exitRefused}},
	"sweep":        {args: "sweep", may: "owner runner consumer"},
	"replay run":   {args: "replay run fresh", may: "owner runner operator"},                      // a simulation
	"repair":       {args: "repair --positions 1:5 --nothing-sent", may: "owner runner operator"}, // only the plan
	"run":          {args: "run --once", may: "owner runner"},
	"live":         {args: "live", may: "owner runner consumer", stay: true},
	"verify":       {args: "verify", may: readers},
	"ledger cover": {args: "ledger cover notificar-vendedor --note n", may: "owner runner operator reviewer"},
	"ledger seed":  {args: "ledger seed SENT --apply --note n", may: "owner reviewer"},
	"purge":        {args: "purge --older-than 180d --apply", may: "owner"},
	"four-eyes":    {args: "four-eyes on resend", may: "owner"},
	"chain sign":   {args: "chain sign --key KEY", may: readers},
	"chain check":  {args: "chain check --help", may: "*"}, // it reads as chain sign does
	// without a terminal; it reads and commands as the others do
	"tui":                {args: "tui", may: "*", codes: []int{exitUsage}},
	"up":                 {args: "up --help", may: "*"},
	"demo":               {args: "demo --help", may: "*"},
	"init":               {args: "init --help", may: "*"}, // it reads the tables of a team
	"down":               {args: "down --help", may: "*"},
	"provider":           {args: "provider --help", may: "*"},
	"provider counts":    {args: "provider counts --help", may: "*"},
	"provider delivered": {args: "provider delivered --help", may: "*"},
	"provider faults":    {args: "provider faults --help", may: "*"},
}

// TestP14_Roles_EachCommand runs every command as each role, and prints the permissions.
func TestP14_Roles_EachCommand(t *testing.T) {
	t.Parallel()
	commands := leaves(newRoot(), "")
	for _, c := range commands {
		if _, tried := trials[c]; !tried {
			t.Errorf("reprise %s is not tried as each role", c)
		}
	}
	for c := range trials {
		if !slices.Contains(commands, c) {
			t.Errorf("there is no command %s", c)
		}
	}
	var mu sync.Mutex
	matrix := map[string]map[string]string{}
	t.Run("roles", func(t *testing.T) {
		for _, r := range roles.All {
			t.Run(r.Name, func(t *testing.T) {
				wholeMatrixCase(t, r.Name == "operator")
				s := siteAs(t, r.Name)
				for _, c := range commands {
					outcome := s.try(trials[c], r.Name, c)
					mu.Lock()
					if matrix[c] == nil {
						matrix[c] = map[string]string{}
					}
					matrix[c][r.Name] = outcome
					mu.Unlock()
				}
			})
		}
	})
	head := fmt.Sprintf("%-20s", "")
	for _, r := range roles.All {
		head += fmt.Sprintf("%-10s", r.Name)
	}
	table := head + "\n"
	for _, c := range commands {
		table += fmt.Sprintf("%-20s", c)
		for _, r := range roles.All {
			table += fmt.Sprintf("%-10s", matrix[c][r.Name])
		}
		table += "\n"
	}
	t.Logf("who may what:\n%s", table)
}

// leaves are the commands that do something, without those of cobra itself.
func leaves(c *cobra.Command, path string) []string {
	var list []string
	for _, sub := range c.Commands() {
		if sub.Name() == "help" || sub.Name() == "completion" {
			continue
		}
		name := strings.TrimSpace(path + " " + sub.Name())
		if sub.Runnable() {
			list = append(list, name)
		}
		list = append(list, leaves(sub, name)...)
	}
	return list
}

// siteAs is a database that an owner without further rights migrated, with the roles as "reprise roles" makes them, in
// which something was done; and the program connects as a member of one of them.
func siteAs(t *testing.T, role string) *site {
	t.Helper()
	p, err := faultprovider.Start(faultprovider.Options{KeepBodies: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Close)
	super := pgtest.NewEmptyURL(t)
	s := &site{t: t, url: super, provider: p, config: filepath.Join(t.TempDir(), "reprise.toml")}
	if s.pool, err = schema.Open(t.Context(), super, schema.Options{MaxConns: 4, ApplicationName: "test"}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.pool.Close)
	s.writeConfig(ledger.Keep, `
[[schedule]]
name = "nightly"
spec = "30 `+fmt.Sprint((time.Now().UTC().Hour()+12)%24)+` * * *" # far from now, so that no pass fires it
task = "queue"
`)
	prefix := dropRolesAfter(t, s.pool)
	place := roles.Place{Database: s.text(`select current_database()`), Schema: s.text(`select current_schema()`)}
	ownerRole, _ := roles.Find("owner")
	if err := roles.Apply(t.Context(), s.pool, roles.SQL(place, prefix, []roles.Role{ownerRole})); err != nil {
		t.Fatal(err)
	}
	urls := map[string]string{}
	_, urls["owner"] = pgtest.Role(t, s.pool, `grant `+prefix+`owner to %s`)
	s.url = urls["owner"]
	s.want(exitDone, "migrate")
	s.url = super
	s.want(exitDone, "roles", "--apply", "--prefix", prefix)
	s.want(exitDone, "roles", "--apply", "--prefix", prefix) // once more changes nothing
	for _, r := range roles.All {
		if r.Name != "owner" {
			_, urls[r.Name] = pgtest.Role(t, s.pool, `grant `+prefix+r.Name+` to %s`)
		}
	}
	s.archive(20)
	p.Script(effectKey(3), faultprovider.ActThenDrop)
	s.want(exitDone, "replay", "queue", "--id", "a", "--positions", "1:20", "--apply")
	s.want(exitPartial, "replay", "run", "a")
	s.want(exitDone, "replay", "queue", "--id", "sim", "--positions", "1:20")
	s.want(exitDone, "replay", "run", "sim")
	s.exec(`update reprocessamento set agenda = 'nightly' where id = 'sim'`)
	s.exec(`insert into verificacao (execucao_id, agenda, dia, estado, julgada_em, revista_em)
		values ('sim', 'nightly', now(), 'aberta', now(), now())`)
	s.exec(`insert into mudanca (manipulador, codigo, estado, posicao, janela_de, janela_ate, dias, restante)
		select h, '', 'aberta', 20, now(), now(), 1, '{"Wrong": 1, "Members": [{"Name": "fee"}]}'
		from unnest('{reworded,gone}'::text[]) h`)
	s.exec(`select excecao_registra('comissao',
			jsonb_build_array(jsonb_build_object('Key', key, 'Version', 1, 'Values', '{"valor_centavos": 7}'::jsonb)),
			'n', 'test', waits)
		from (values ('P-19', true), ('P-20', false)) asked(key, waits)`)
	for _, id := range []string{"waiting", "paused", "fresh", "doomed"} {
		s.want(exitDone, "replay", "queue", "--id", id, "--positions", "1:20")
	}
	s.want(exitDone, "replay", "pause", "paused")
	s.url = urls[role]
	return s
}

// try runs a command, and judges whether the database refused it.
func (s *site) try(c trial, role, name string) string {
	s.t.Helper()
	args := strings.Fields(c.args)
	for i := range args {
		if args[i] == "KEY" {
			args[i] = newKey(s.t).private
		}
		if args[i] == "DECISION" {
			args[i] = fmt.Sprint(s.int(`select coalesce(max(id), 1) from efeito_revisao where decisao like '%reenviar'`))
		}
		if args[i] == "SENT" {
			args[i] = filepath.Join(s.t.TempDir(), "sent.csv")
			if err := os.WriteFile(args[i], []byte("key\n"+effectKey(1)+"\n"), 0o600); err != nil {
				s.t.Fatal(err)
			}
		}
		if args[i] == "FILE" {
			args[i] = filepath.Join(s.t.TempDir(), "one.ndjson")
			line := `{"posicao":900,"id":"ev-900","tipo":"pedido.pago","pedido_id":"P-900","versao":1,"payload":{"valorCentavos":100,"percentual":5},"ocorrido_em":"2026-10-14T12:30:05.120000Z"}`
			if err := os.WriteFile(args[i], []byte(line+"\n"), 0o600); err != nil {
				s.t.Fatal(err)
			}
		}
	}
	var r result
	if c.stay {
		r = s.untilItWorks(args...)
	} else {
		r = s.run(args...)
	}
	refused := slices.ContainsFunc([]string{"permission denied", "must be owner", "this database role may not"},
		func(said string) bool {
			return strings.Contains(r.out+r.errout, said)
		})
	codes := c.codes
	if codes == nil {
		codes = []int{exitDone, exitPartial}
	}
	may := c.may == "*" || slices.Contains(strings.Fields(c.may), role)
	switch {
	case may && (refused || !slices.Contains(codes, r.code)):
		s.t.Errorf("%s as %s must be allowed: exit %d\n%s%s", name, role, r.code, r.out, r.errout)
	case !may && (!refused || r.code == exitDone):
		s.t.Errorf("%s as %s must be refused: exit %d\n%s%s", name, role, r.code, r.out, r.errout)
	}
	switch {
	case c.may == "*":
		return "·"
	case refused:
		return "-"
	default:
		return "may"
	}
}

// untilItWorks starts what stays until it is interrupted, and interrupts it once it has brought an effect about, or was
// refused.
func (s *site) untilItWorks(args ...string) result {
	s.t.Helper()
	cmd, out, errout := s.start(args...)
	ended := make(chan struct{})
	go func() { _ = cmd.Wait(); close(ended) }()
	archived := false
	done := func() bool { return s.provider.Delivered(effectKey(1000)) > 0 }
	for deadline := time.Now().Add(60 * time.Second); time.Now().Before(deadline); time.Sleep(20 * time.Millisecond) {
		select {
		case <-ended:
			return result{cmd.ProcessState.ExitCode(), out.String(), errout.String()}
		default:
		}
		// It begins where the archive ends then.
		if !archived && s.int(`select count(*) from reprocessamento_checkpoint where execucao_id = 'ao-vivo'`) > 0 {
			s.exec(`insert into evento_arquivado values (1000, 'ev-1000', 'pedido.pago', 'P-1000', 1, '{"valorCentavos": 100, "percentual": 5}', now())`)
			archived = true
		}
		if done() || strings.Contains(errout.String(), "permission denied") {
			break
		}
	}
	_ = cmd.Process.Signal(syscall.SIGINT)
	<-ended
	code := exitError
	if done() {
		code = exitDone
	}
	return result{code, out.String(), errout.String()}
}

// dropRolesAfter is a prefix for roles of the test's own, which are dropped when it ends.
func dropRolesAfter(t *testing.T, pool *pgxpool.Pool) (prefix string) {
	t.Helper()
	prefix = "p_" + strings.ToLower(rand.Text()[:10]) + "_"
	t.Cleanup(func() {
		for _, r := range roles.All {
			for _, statement := range []string{`drop owned by ` + prefix + r.Name + ` cascade`, `drop role ` + prefix +
				r.Name} {
				if _, err := pool.Exec(context.Background(), statement); err != nil {
					t.Error(err)
				}
			}
		}
	})
	return prefix
}

// The tables and functions that have no role yet, and those of a role that are there no more.
func TestP14_Roles_EveryTable(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	place, err := roles.Here(t.Context(), pool)
	if err != nil {
		t.Fatal(err)
	}
	named := roles.SQL(place, roles.DefaultPrefix, roles.All)
	for _, table := range column(t, pool,
		`select relname from pg_class where relnamespace = current_schema()::regnamespace and relkind in ('r', 'p') and not relispartition`) {
		if !strings.Contains(named, quoteName(place.Schema)+"."+table) && !slices.Contains(roles.Internal, table) {
			t.Errorf("no role reads %s: name it in package roles", table)
		}
	}
}

func column(t *testing.T, pool *pgxpool.Pool, query string) (list []string) {
	t.Helper()
	if err := pool.QueryRow(t.Context(), `select array_agg(x) from (`+query+`) q(x)`).Scan(&list); err != nil {
		t.Fatal(err)
	}
	return list
}

func quoteName(name string) string { return `"` + name + `"` }
