package schema_test

import (
	"strings"
	"testing"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/schema/pgtest"
	"reprise.dev/reprise/schema/seedsql"
)

// Roles that a database has, with as much as each could ever be given short of being the owner.
const (
	readAll   = `grant select on all tables in schema public to %s`
	writeRows = `grant select, insert, update, delete on efeito_aplicado, efeito_ocorrencia to %s`
	mayDecide = `grant execute on function efeito_decide(text, text, text, timestamptz, boolean, text, interval),
		efeito_recusa(text, text, text, timestamptz, boolean, text, text) to %s`
)

func doubtful(t *testing.T, pool *pgxpool.Pool, id string) (key string) {
	t.Helper()
	key = id + ":" + seedsql.NotifySeller
	exec(t, pool, `
		insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, motivo, atualizado_em)
		values ($1, $2, $3, 'incerto', 'ao-vivo', 'sem-resposta', now() - interval '1 hour')`, key, id,
		seedsql.NotifySeller)
	return key
}

const decideHere = `
	select situacao from efeito_decide($1, $2, 'n', (select atualizado_em from efeito_aplicado where chave = $1), $3, 'test', interval '0')`

// TestP12_Uncertain_NotSettledByHand, with every right to the ledger's rows and even as the owner of the
// tables.
func TestP12_Uncertain_NotSettledByHand(t *testing.T) {
	t.Parallel()
	for _, partitioned := range []bool{false, true} {
		owner := pgtest.New(t)
		if partitioned {
			pgtest.Partition(t, owner)
		}
		clerk, _ := pgtest.As(t, owner, readAll, writeRows, mayDecide)
		key := doubtful(t, owner, "ev-1")
		inDoubt := doubtful(t, owner, "ev-2")
		// A former decision about the very version of another row, and about another version of the row.
		version := query[string](t, owner, `select atualizado_em::text from efeito_aplicado where chave = $1`, key)
		if got := query[string](t, clerk, decideHere, key, "reenviar", false); got != "decidido" {
			t.Fatal(got)
		}
		exec(t, owner, `update efeito_aplicado set estado = 'incerto', reenvio = false, motivo = 'x', atualizado_em = $2::text::timestamptz + interval '1 second' where chave = $1`, key, version)
		for _, attack := range map[string]string{
			"confirm":                     `update efeito_aplicado set estado = 'concluido', desfecho = 'confirmado', motivo = null where estado = 'incerto'`,
			"discard":                     `update efeito_aplicado set estado = 'concluido', desfecho = 'descartado', motivo = null where estado = 'incerto'`,
			"only the outcome":            `update efeito_aplicado set desfecho = 'confirmado'`,
			"send again":                  `update efeito_aplicado set estado = 'reservado', dono = null, livre = true, reenvio = true, motivo = null`,
			"free, without a permission":  `update efeito_aplicado set estado = 'reservado', livre = true, pode_ter_saido = false, motivo = null`,
			"a permission alone":          `update efeito_aplicado set reenvio = true`,
			"forget":                      `delete from efeito_aplicado where estado = 'incerto'`,
			"invent a settled effect":     `insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, desfecho) values ('n:k', 'n', 'k', 'concluido', 'x', 'confirmado')`,
			"invent a permission":         `insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, livre, reenvio) values ('n:k', 'n', 'k', 'reservado', 'x', true, true)`,
			"as an upsert":                `insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id) values ('ev-2:notificar-vendedor', 'ev-2', 'notificar-vendedor', 'reservado', 'x') on conflict (chave) do update set reenvio = true`,
			"the version of another time": `update efeito_aplicado set estado = 'reservado', livre = true, reenvio = true, atualizado_em = '` + version + `'`,
		} {
			refused(t, clerk, pgerrcode.InsufficientPrivilege, attack)
			refused(t, owner, pgerrcode.InsufficientPrivilege, attack)
		}
		// In two steps: first the version of which there is a decision. The owner of the function alone gets that far.
		exec(t, clerk, `update efeito_aplicado set atualizado_em = $2::text::timestamptz where chave = $1`, key,
			version)
		refused(t, clerk, pgerrcode.InsufficientPrivilege,
			`update efeito_aplicado set estado = 'reservado', livre = true, reenvio = true where chave = 'ev-1:notificar-vendedor'`)
		// Effects that need no person continue.
		exec(t, clerk, seedsql.Complete, inDoubt, "null")
		if state := query[string](t, owner, `select estado from efeito_aplicado where chave = $1`,
			inDoubt); state != "concluido" {
			t.Errorf("a late success of its owner is welcome: %s", state)
		}
		refused(t, clerk, pgerrcode.InsufficientPrivilege, `delete from efeito_aplicado where estado = 'concluido'`)
		// A row that is not uncertain gets no decision by hand either, even if it looks like a plain success.
		for _, change := range []string{`desfecho = 'confirmado'`, `desfecho = 'aplicado', reenvio = true`} {
			refused(t, clerk, pgerrcode.InsufficientPrivilege,
				`update efeito_aplicado set `+change+` where estado = 'concluido'`)
		}
	}
}

// TestP12_Decisions_OnlyByTheFunction.
func TestP12_Decisions_OnlyByTheFunction(t *testing.T) {
	t.Parallel()
	owner := pgtest.New(t)
	clerk, name := pgtest.As(t, owner, readAll, writeRows, mayDecide)
	key := doubtful(t, owner, "ev-1")
	for _, attack := range []string{
		`insert into efeito_revisao (chave, decisao, revisor, nota, estado_antes, versao_vista, criado_em, hash_anterior, hash)
			values ('k', 'confirmar', 'another', 'n', 'incerto', now(), now(), '', 'x')`,
		`update efeito_revisao set revisor = 'another'`, `delete from efeito_revisao`, `truncate efeito_revisao`,
		`select efeito_revisao_acrescenta('k', 'confirmar', '', 'n', false, 'incerto', null, now())`,
		`select efeito_revisao_espera()`,
		`insert into quatro_olhos (acao) values ('reenviar')`, `delete from quatro_olhos`,
		`do $$ begin lock table efeito_revisao in exclusive mode; end $$`,
		`do $$ begin lock table efeito_revisao_trava in share mode; end $$`,
		`select from efeito_revisao_trava for update`, `select from efeito_revisao_trava for key share`,
		`delete from efeito_revisao_trava`,
	} {
		refused(t, clerk, pgerrcode.InsufficientPrivilege, attack)
	}
	if got := query[string](t, clerk, decideHere, key, "confirmar", false); got != "decidido" {
		t.Fatal(got)
	}
	if by := query[string](t, owner, `select revisor from efeito_revisao`); by != name {
		t.Errorf("recorded as %s, who connected is %s", by, name)
	}
	// A role without grants can neither decide nor stop anything.
	nobody, _ := pgtest.As(t, owner)
	refused(t, nobody, pgerrcode.InsufficientPrivilege, decideHere, key, "confirmar", false)
	refused(t, nobody, pgerrcode.InsufficientPrivilege,
		`select efeito_recusa('k', 'confirmar', 'n', now(), false, '', 'x')`)
	refused(t, nobody, pgerrcode.InsufficientPrivilege, `select from efeito_revisao_trava for update`)
}

// TestP6_Quarantine_NotShortenedByTheCaller: also for a row that does not say how long a call may be in flight.
func TestP6_Quarantine_NotShortenedByTheCaller(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	key := doubtful(t, pool, "ev-1")
	exec(t, pool, `update efeito_aplicado set atualizado_em = clock_timestamp() - interval '4 minutes'`)
	if got := query[string](t, pool, decideHere, key, "reenviar", false); got != "quarentena" {
		t.Errorf("it was %s", got)
	}
	if got := query[string](t, pool, decideHere, key, "reenviar", nil); got != "quarentena" {
		t.Errorf("it was %s", got)
	}
}

// TestP12_TwoPeople: an action under the rule is carried out when a second role decides the same about the same row.
func TestP12_TwoPeople(t *testing.T) {
	t.Parallel()
	for action, c := range map[string]struct {
		verdict string
		force   bool
		age     string
	}{
		"reenviar": {"reenviar", false, "1 hour"},
		"forcar":   {"confirmar", true, "1 second"},
	} {
		owner := pgtest.New(t)
		ana, _ := pgtest.As(t, owner, readAll, mayDecide)
		bia, _ := pgtest.As(t, owner, readAll, mayDecide)
		exec(t, owner, `insert into quatro_olhos (acao) values ($1)`, action)
		refused(t, owner, pgerrcode.InsufficientPrivilege, `update quatro_olhos set definida_por = 'another'`)
		key := doubtful(t, owner, "ev-1")
		exec(t, owner, `update efeito_aplicado set atualizado_em = clock_timestamp() - $1::text::interval`, c.age)
		decide := func(who *pgxpool.Pool, verdict, want string) {
			t.Helper()
			if got := query[string](t, who, decideHere, key, verdict, c.force); got != want {
				t.Errorf("%s: %s: %s, want %s", action, verdict, got, want)
			}
		}
		decide(ana, c.verdict, "pedido")
		decide(ana, c.verdict, "pedido-antes")
		if state := query[string](t, owner, `select estado from efeito_aplicado`); state != "incerto" {
			t.Errorf("%s: one person made it %s", action, state)
		}
		// Of another version of the row the first person said nothing.
		exec(t, owner, `update efeito_aplicado set atualizado_em = atualizado_em - interval '1 microsecond'`)
		decide(bia, c.verdict, "pedido")
		decide(ana, c.verdict, "decidido")
		if chain := query[string](t, owner,
			`select string_agg(decisao, ' ' order by id) from efeito_revisao`); !strings.HasPrefix(chain, "ligar pedir-") {
			t.Errorf("%s: the chain holds %s", action, chain)
		}
		// Without the rule one is enough, and that it was taken back is on record.
		exec(t, owner, `delete from quatro_olhos`)
		key = doubtful(t, owner, "ev-2")
		decide(ana, "reenviar", "decidido")
		if n := query[int](t, owner, `select count(*) from efeito_revisao where decisao = 'desligar'`); n != 1 {
			t.Errorf("%s: %d times on record", action, n)
		}
	}
}

// TestP12_OnePerson: a rule about some decisions leaves the others to one person.
func TestP12_OnePerson(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	exec(t, pool, `insert into quatro_olhos (acao) values ('reenviar'), ('forcar'), ('aplicar')`)
	for _, verdict := range []string{"confirmar", "descartar"} {
		if got := query[string](t, pool, decideHere, doubtful(t, pool, verdict), verdict, true); got != "decidido" {
			t.Errorf("%s: %s", verdict, got)
		}
	}
}
