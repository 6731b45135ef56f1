package upgrade

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/config"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/bilingual"
)

// The first schemas whose programs do this.
const (
	leasesStored       = 15
	passesFire         = 45
	clientsAcceptLater = 71
	doubtNeedsTrust    = 80 // applies wait for doubted code since 74, but an acknowledgement released them
	runsAsInPsql       = 91
)

// announce tells what works otherwise than under the schema version before the migration.
func announce(from int64, c *config.Config, tell func(error)) {
	if from < clientsAcceptLater {
		tell(bilingual.New(
			"a consumer in Go that was built from release 0.3.0 or an earlier one keeps running, but cannot start "+
				"again. The safe order is: deploy the consumer with this version's package ledger, then migrate. "+
				"If you have not deployed it, do so now",
			"um consumidor em Go compilado com a versão 0.3.0 ou uma anterior continua no ar, mas não inicia de "+
				"novo. A ordem segura é: implante o consumidor com o pacote ledger desta versão, e depois migre. "+
				"Se ainda não o implantou, faça isso agora"))
	}
	var applies []string
	for _, s := range c.Schedules {
		if s.Task == "queue" && record.Mode(s.Mode) == record.Apply {
			applies = append(applies, s.Name)
		}
	}
	if from < doubtNeedsTrust {
		tell(waitingApplies(applies))
	}
	if from < runsAsInPsql && hasTeamSQL(c) {
		tell(asInPsql())
	}
	switch {
	case from >= passesFire:
	case len(applies) > 0:
		tell(bilingual.Errorf(
			`from now on "reprise run --once" fires schedules, and these queue applies, which send effects: %s. `+
				"Remove those that you do not want before the next pass",
			`daqui em diante "reprise run --once" dispara agendamentos, e estes põem na fila aplicações, que enviam `+
				"efeitos: %s. Remova os que você não quer antes da próxima passada", strings.Join(applies, ", ")))
	case len(c.Schedules) == 0:
		tell(bilingual.New(
			`from now on "reprise run --once" fires schedules, applies included. This configuration has none: `+
				`if the runners have another, look at it with "reprise config check" before the next pass`,
			`daqui em diante "reprise run --once" dispara agendamentos, inclusive aplicações. Esta configuração não `+
				`tem nenhum: se os executores têm outra, veja-a com "reprise config check" antes da próxima passada`))
	}
}

func asInPsql() error {
	return bilingual.New(
		"queries and statements now get the settings that their role has in psql, such as its order of dates. A text "+
			"stays a text where a parameter is json or jsonb: write @name::text::jsonb if it holds JSON",
		"consultas e comandos agora recebem as definições que o usuário tem no psql, como a ordem das datas. Um "+
			"texto continua texto onde o parâmetro é json ou jsonb: escreva @nome::text::jsonb se ele contém JSON")
}

// nameChangedQueries tells which handlers may compute other contents now, without a change of their code.
func nameChangedQueries(ctx context.Context, pool *pgxpool.Pool, c *config.Config, tell func(error)) error {
	var handlers []string
	for _, name := range slices.Sorted(maps.Keys(c.Described)) {
		if h := c.Described[name]; h.Query != "" || h.QueryFile != "" {
			handlers = append(handlers, name)
		}
	}
	if len(handlers) == 0 {
		return nil
	}
	differing, err := schema.DifferingSettings(ctx, pool)
	if len(differing) > 0 {
		tell(bilingual.Errorf(
			"this role's %s may change what these handlers compute: %s. A correction of one of their earlier effects "+
				"now leaves only from a simulation that a person has approved",
			"%s deste usuário pode mudar o que estes manipuladores calculam: %s. A correção de um efeito anterior deles "+
				"agora só sai de uma simulação que uma pessoa aprovou", strings.Join(differing, ", "), strings.Join(handlers, ", ")))
	}
	return err
}

func hasTeamSQL(c *config.Config) (has bool) {
	for _, p := range c.Providers {
		has = has || p.Statement != ""
	}
	for _, e := range c.Effects {
		has = has || e.Recipient != ""
	}
	for _, h := range c.Described {
		has = has || h.Query != "" || h.QueryFile != ""
	}
	return has
}

// waitingApplies tells that a deploy can stop these schedules, which an earlier release went on with.
func waitingApplies(schedules []string) error {
	concerned := bilingual.New("This configuration schedules no apply", "Esta configuração não agenda nenhuma aplicação")
	if len(schedules) > 0 {
		concerned = bilingual.Errorf("These schedules are concerned: %s", "Isso vale para estes agendamentos: %s",
			strings.Join(schedules, ", "))
	}
	return bilingual.Errorf(
		`after a deploy that changes a handler's past results, its code is in doubt: scheduled applies wait, and `+
			`approving a check needs "--accept change". "reprise change accept" or "reprise change acknowledge --trust" `+
			"ends that, and nothing is lost. %w",
		`depois de um deploy que muda resultados passados de um manipulador, o código dele fica em dúvida: aplicações `+
			`agendadas esperam, e aprovar uma verificação exige "--accept change". "reprise change accept" ou `+
			`"reprise change acknowledge --trust" encerra isso, e nada se perde. %w`, concerned)
}

const (
	// Any role may run a migration that has nothing to do.
	seesProcessesSQL = `select has_table_privilege('executor', 'select')`
	olderSQL         = `
		select id, papel as role, maquina as machine, pid, versao as version from executor
		where not reprise_atual(esquema) and visto_em > clock_timestamp() - interval '30 seconds' - $1::interval
		order by iniciado_em, id`
)

// NameOlder tells of each process that is older than the database. Heartbeats waited as long as the migration took.
func NameOlder(ctx context.Context, pool *pgxpool.Pool, took time.Duration, tell func(error)) error {
	var sees bool
	if err := pool.QueryRow(ctx, seesProcessesSQL).Scan(&sees); err != nil || !sees {
		return err
	}
	older, err := db.Collect(ctx, pool, pgx.RowToStructByNameLax[record.Host], olderSQL, took)
	if err != nil {
		return fmt.Errorf("look for older processes: %w", err)
	}
	for _, h := range older {
		tell(message.NewError(message.OlderProcess(h.Role, h.Machine, h.PID, h.Version)))
	}
	return nil
}
