package doctor

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/clock"
	"reprise.dev/reprise/batch/config"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/store/recovery"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/cmd/internal/setup"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/schema/roles"
)

// Run prints a line for each check, and fails if one of them has found a fault.
func Run(ctx context.Context, a *app.App) error {
	d := doctor{Sheet: a.Sheet()}
	a.Tell = func(what error) { d.warn(bilingual.Text{"caution", "cuidado"}, what) }
	c, err := a.Settings()
	if err != nil {
		d.fail(configuration, err)
	} else {
		d.configuration(ctx, a, c)
	}
	pool, err := a.Open(ctx, schema.Options{MaxConns: 4})
	if err != nil {
		d.fail(bilingual.Text{"database", "banco"}, err)
	} else {
		d.database(ctx, a, pool)
	}
	if d.bad > 0 {
		return exit.Silent(exit.Error)
	}
	return nil
}

var configuration = bilingual.Text{"configuration", "configuração"}

// doctor prints its findings, one a line.
type doctor struct {
	sheet.Sheet
	bad int
}

// check prints an error, or that the item is fine.
func (d *doctor) check(what bilingual.Text, err error, well bilingual.Text, args ...any) {
	if err != nil {
		d.fail(what, err)
		return
	}
	d.print("✓", what, d.Say(well, args...))
}

func (d *doctor) fail(what bilingual.Text, err error) {
	d.bad++
	d.print("✗", what, d.Lines(schema.Explain(err)))
}

// warn prints a risk that is not an error.
func (d *doctor) warn(what bilingual.Text, warning error) { d.print("!", what, d.Lines(warning)) }

func (d *doctor) print(mark string, what bilingual.Text, said string) {
	const width = 14
	said = strings.ReplaceAll(said, "\n", "\n"+strings.Repeat(" ", width+1))
	fmt.Fprintf(d.Writer, "%s %s %s\n", mark, text.Pad(d.S(what), width), said)
}

func (d *doctor) configuration(ctx context.Context, a *app.App, c *config.Config) {
	if c.Path == "" {
		d.check(configuration, nil, bilingual.Text{"none, defaults", "nenhuma, valem os padrões"})
	} else {
		d.check(configuration, nil, sheet.AsIs, c.Path)
	}
	_, err := a.OpenProviders(ctx, c)
	d.check(bilingual.Text{"providers", "provedores"}, err, sheet.AsIs, len(c.Providers))
	d.check(bilingual.Text{"handlers", "manipuladores"}, service.CheckHandlers(ctx, c), sheet.AsIs,
		strings.Join(slices.Sorted(maps.Keys(c.Handlers())), ", "))
}

func (d *doctor) database(ctx context.Context, a *app.App, pool *pgxpool.Pool) {
	var version, name, role string
	err := pool.QueryRow(ctx, `select current_setting('server_version'), current_database()::text, session_user::text`).
		Scan(&version, &name, &role)
	d.check(bilingual.Text{"database", "banco"}, err, bilingual.Text{
		"PostgreSQL %s, database %s, role %s", "PostgreSQL %s, banco %s, usuário %s",
	}, version, name, role)
	used, err := schema.InUse(ctx, pool)
	d.check(bilingual.Text{"schema", "schema"}, errors.Join(err, schema.Check(ctx, pool)), bilingual.Text{
		"%s, as this program needs it", "%s, como este programa precisa",
	}, used)
	if err := schema.CheckPlace(ctx, pool); err != nil {
		d.warn(bilingual.Text{"other schemas", "outros schemas"}, err)
	}
	d.jobQueue(ctx, pool)
	d.check(bilingual.Text{"encoding", "codificação"}, schema.CheckEncoding(ctx, pool), bilingual.Text{"UTF8", "UTF8"})
	d.check(bilingual.Text{"tables", "tabelas"}, schema.CheckSuitable(ctx, pool), bilingual.Text{
		"the consumer's tables accept all rows (tested, and rolled back)",
		"as do consumidor aceitam o que é gravado (testado, e desfeito)",
	})
	d.check(bilingual.Text{"functions", "funções"}, schema.CheckFunctions(ctx, pool), bilingual.Text{
		"none runs with its owner's rights for everybody", "nenhuma roda para todos com os direitos do dono",
	})
	d.check(bilingual.Text{"everybody", "todos"}, roles.CheckEverybody(ctx, pool), bilingual.Text{
		"no public right bypasses the limits of the roles", "nenhum direito público contorna os limites dos papéis",
	})
	d.check(bilingual.Text{"state", "estado"}, checkState(ctx, a), bilingual.Text{
		"the tables of all handlers are as they need them", "as tabelas de todos os manipuladores estão como eles precisam",
	})
	for _, warning := range tableWarnings(ctx, a) {
		d.warn(bilingual.Text{"state", "estado"}, warning)
	}
	if a.Config != nil && schema.Check(ctx, pool) == nil { // otherwise reported above
		d.environment(ctx, a, pool)
		d.recipients(ctx, a.Config, pool)
		d.statements(ctx, a.Config, pool)
		d.sources(ctx, a, pool)
	}
	if warning, err := roles.CheckShared(ctx, pool); warning != nil {
		d.warn(bilingual.Text{"role", "usuário"}, warning)
	} else {
		d.check(bilingual.Text{"role", "usuário"}, err, bilingual.Text{
			"one among others, with rights of its own", "um entre outros, com seus próprios direitos",
		})
	}
	d.check(bilingual.Text{"continuity", "continuidade"}, continuity(ctx, pool), bilingual.Text{
		"the ledger is on the server that it knows", "o registro de efeitos está no servidor que ele conhece",
	})
	d.pooler(ctx, pool)
	d.publications(ctx, pool)
	d.withheld(ctx, pool)
	d.durability(ctx, pool)
	d.clock(ctx, pool)
	var reserved, uncertain int64
	err = pool.QueryRow(ctx, `
		select (select count(*) from (select 1 from efeito_aplicado where estado = 'reservado' limit 100000) r),
			(select count(*) from (select 1 from efeito_aplicado where estado = 'incerto' limit 100000) u)`).Scan(&reserved, &uncertain)
	d.check(bilingual.Text{"ledger", "registro"}, err, bilingual.Text{"%s reserved, %s uncertain", "%s reservados, %s {incerto|incertos}"},
		reserved, uncertain)
	if a.Config != nil && schema.Check(ctx, pool) == nil {
		d.stops(ctx, a)
		d.replicaIdentities(ctx, a, pool)
		d.replicas(ctx, a, pool)
		d.lastPosition(ctx, pool)
		d.deletion(ctx, a)
		d.replays(ctx, a.Config, pool)
		d.hosts(ctx, a, pool)
		d.live(ctx, a)
		d.removal(ctx, pool)
	}
}

// lastPosition names an event that SQL put where no range ends; an import rejects it.
func (d *doctor) lastPosition(ctx context.Context, pool *pgxpool.Pool) {
	const beyond int64 = record.MaxPosition + 1
	var id string
	// An error is no finding: there is no such event, or this role does not read the archive.
	if pool.QueryRow(ctx, `select id from evento_arquivado where posicao = $1`, beyond).Scan(&id) == nil {
		d.fail(sheet.LabelArchive, bilingual.Errorf(
			"event %q has position %d, which no replay reaches: give it a lower one",
			"o evento %q tem a posição %d, que nenhum replay alcança: dê a ele uma menor", id, beyond))
	}
}

// checkState checks the tables of the handlers, without requiring write permission.
func checkState(ctx context.Context, a *app.App) error {
	store, err := a.Store(ctx)
	if err != nil {
		return err
	}
	all, err := store.Tables(ctx)
	for name, t := range all {
		err = errors.Join(err, t.CheckSnapshot(name))
	}
	return err
}

// tableWarnings names the tables in which Reprise cannot create rows, leaves out nearly all, or has to read all.
func tableWarnings(ctx context.Context, a *app.App) (warnings []error) {
	store, err := a.Store(ctx)
	if err != nil {
		return nil // [checkState] has said so
	}
	all, _ := store.Tables(ctx)
	for _, name := range slices.Sorted(maps.Keys(all)) {
		tables := []*state.Table{all[name]}
		for _, child := range all[name].Children {
			tables = append(tables, child.Table)
		}
		if t := all[name]; t.MarksDeletions() {
			var rows, marked int64
			err := a.Pool.QueryRow(ctx, t.CountMarked()).Scan(&rows, &marked)
			if nearlyAll := 10*marked > 9*rows; err == nil && nearlyAll {
				warnings = append(warnings, bilingual.Errorf(
					"%d of %d rows of %s count as deleted, and are not checked: is deleted the right column?",
					"%d de %d linhas de %s contam como apagadas, e não são verificadas: deleted é a coluna certa?",
					marked, rows, t.Name))
			}
		}
		for _, t := range tables {
			if !t.IsKeyIndexed() {
				warnings = append(warnings, setup.Unindexed(t.Name, t.KeyNames()))
			}
			if required := t.Required(); len(required) > 0 {
				warnings = append(warnings, message.NewError(message.CreatesNoRows(t.Name, required)))
			}
		}
	}
	return warnings
}

// environment compares the names; without a name, a copy of the database cannot be detected.
func (d *doctor) environment(ctx context.Context, a *app.App, pool *pgxpool.Pool) {
	label := bilingual.Text{"environment", "ambiente"}
	err := schema.CheckEnvironment(ctx, pool, a.Config.Environment)
	if err == nil && a.Config.Environment == "" {
		d.warn(label, bilingual.New(
			"it has no name, so a copy of this database looks the same: name it with \"reprise migrate --environment NAME\", and set environment in each configuration",
			"ele não tem nome, e não há como distinguir este banco de uma cópia: dê nome a ele com "+
				"\"reprise migrate --environment NOME\", e defina environment em cada configuração",
		))
		return
	}
	d.check(label, err, sheet.AsIs, a.Config.Environment)
}

// hosts compares the configuration of running processes with this one: only processes with a replay's configuration
// work it.
func (d *doctor) hosts(ctx context.Context, a *app.App, pool *pgxpool.Pool) {
	st, err := a.NewStore(pool)
	var up []record.Host
	if err == nil {
		up, err = st.Hosts(ctx)
	}
	overview, _ := service.Status(ctx, a, "24h") // [doctor.live] reports its error.
	different := 0
	for _, h := range up {
		replaced, hasReplacedCode := overview.ReplacedCode(h)
		if h.Outdated {
			different++
			d.fail(bilingual.Text{"host", "máquina"}, message.NewError(message.OlderProcess(h.Role, h.Machine, h.PID, h.Version)))
		} else if hasReplacedCode {
			different++
			said := slices.Concat([]message.Message{replaced.What}, replaced.Details, query.OtherValues(h.Differs))
			d.warn(bilingual.Text{"host", "máquina"}, message.NewError(message.Join(said)))
		} else if len(h.Differs) > 0 {
			different++
			d.warn(bilingual.Text{"host", "máquina"}, bilingual.Errorf(
				"%s %s, pid %d, has another configuration than the one here: %w",
				"%s %s, pid %d, tem outra configuração que a daqui: %w",
				h.Machine, h.Role, h.PID, message.NewError(message.Join(query.OtherValues(h.Differs))),
			))
		}
	}
	if err != nil || different == 0 {
		d.check(bilingual.Text{"hosts", "máquinas"}, err, bilingual.Text{
			"%s running, configured as here", "%s no ar, configuradas como aqui",
		}, len(up))
	}
}

// durability checks the settings that the promises rely on.
func (d *doctor) durability(ctx context.Context, pool *pgxpool.Pool) {
	var commit, fsync string
	var replica bool
	err := pool.QueryRow(ctx, `select current_setting('synchronous_commit'), current_setting('fsync'), pg_is_in_recovery()`).Scan(&commit, &fsync, &replica)
	if err == nil && commit == "off" {
		err = bilingual.Errorf(
			"synchronous_commit is off: a crash of the server may forget reservations that were acknowledged; set it to on for this role or database",
			"synchronous_commit está off: uma queda do servidor pode esquecer reservas já confirmadas; mude para on neste usuário ou neste banco",
		)
	}
	if err == nil && fsync == "off" {
		err = bilingual.Errorf(
			"fsync is off: a crash of the machine loses the ledger; set fsync = on",
			"fsync está off: uma queda da máquina perde o registro de efeitos; defina fsync = on",
		)
	}
	if err == nil && replica {
		err = bilingual.Errorf(
			"this is a replica: the ledger must be read and written on the primary",
			"isto é uma réplica: o registro de efeitos precisa ser lido e gravado no servidor primário",
		)
	}
	d.check(bilingual.Text{"durability", "durabilidade"}, err, bilingual.Text{
		"synchronous_commit %s, fsync %s", "synchronous_commit %s, fsync %s",
	}, commit, fsync)
}

// clock warns of a difference. Scheduling is unaffected, because it uses the database's clock; log times are the
// host's.
func (d *doctor) clock(ctx context.Context, pool *pgxpool.Pool) {
	var c clock.Clock
	label := bilingual.Text{"clock", "relógio"}
	ahead, err := c.Read(ctx, pool)
	if err == nil && ahead.Abs() >= clock.Tolerance {
		d.warn(label, bilingual.Errorf(
			"this machine's differs from the database's by %s: set both by NTP (the database's decides what is due and too old; "+
				"times in logs are this machine's)",
			"o desta máquina difere do relógio do banco em %s: acerte os dois por NTP (o do banco decide o que está na hora e o "+
				"que é velho demais; os horários nos logs são os desta máquina)",
			ahead.Abs().Round(100*time.Millisecond),
		))
		return
	}
	d.check(label, err, bilingual.Text{"this machine's agrees with the database's", "o desta máquina bate com o do banco"})
}

// continuity returns an error after an unconfirmed restore or fail-over.
func continuity(ctx context.Context, pool *pgxpool.Pool) error {
	var known bool
	var seen time.Time
	if err := pool.QueryRow(ctx, recovery.ContinuitySQL).Scan(&known, &seen); err != nil || known {
		return err
	}
	return message.NewError(message.Interrupted())
}

// withheld warns where the server allows only a weaker check for restores.
func (d *doctor) withheld(ctx context.Context, pool *pgxpool.Pool) {
	var noLog, noControl bool
	if pool.QueryRow(ctx, `select sem_wal, sem_controle from efeito_continuidade`).Scan(&noLog, &noControl) != nil {
		return // the check of the schema has reported it
	}
	missing := bilingual.New("write-ahead log", "write-ahead log")
	if noControl {
		missing = bilingual.New("control file", "arquivo de controle")
	}
	if noLog || noControl {
		d.warn(bilingual.Text{"continuity", "continuidade"}, bilingual.Errorf(
			"the server withholds the functions of its %w, so a restore or a fail-over may go unnoticed: "+
				"after one, run \"reprise recover --snapshot\" before anything sends",
			"o servidor nega as funções do %w, e uma restauração ou um fail-over pode passar despercebido: "+
				"depois de um deles, execute \"reprise recover --snapshot\" antes de qualquer envio", missing))
	}
}
