package schema

import (
	"errors"
	"fmt"
	"strings"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5/pgconn"

	"reprise.dev/reprise/schema/bilingual"
)

// transactionTimeoutCode is the SQLSTATE of a session that transaction_timeout has ended.
const transactionTimeoutCode = "25P04"

// explained is a database error with its remedy.
type explained struct{ error }

func explain(err error, english, portuguese string) error {
	return &explained{bilingual.Errorf("%w: %w", "%w: %w", err, bilingual.New(english, portuguese))}
}

func (e *explained) Unwrap() error { return e.error }

// Explain adds the remedy to an error of a server that refuses a connection or a statement. It returns other errors
// unchanged.
func Explain(err error) error {
	var done *explained
	if err == nil || errors.As(err, &done) {
		return err
	}
	return advise(err)
}

func advise(err error) error {
	var said *pgconn.PgError
	switch {
	case refusesParameters(err):
		return explain(err,
			"is this a pooler? Then add default_query_exec_mode=exec to the database URL. If Reprise's tables have a "+
				"schema of their own, as for a repair file, also create that schema ("+UsualOwnSchema+"), and give Reprise "+
				"a role whose search_path has it before the application's schemas. Or connect to the server itself",
			"isto é um pooler? Então acrescente default_query_exec_mode=exec à URL do banco. Se as tabelas do Reprise têm "+
				"um schema próprio, como para um arquivo de reparo, crie também esse schema ("+UsualOwnSchema+"), e dê ao "+
				"Reprise um usuário cujo search_path o tenha antes dos schemas da aplicação. Ou conecte ao próprio servidor")
	case !errors.As(err, &said):
	case refusesLog(said):
		return explain(err,
			"this is a replica; name the primary in the database URL",
			"isto é uma réplica; indique o servidor primário na URL do banco")
	case said.Code == pgerrcode.TooManyConnections:
		return explain(err,
			"it has none left; raise max_connections or the role's connection limit, or lower run.pool_size of the runners",
			"não sobrou nenhuma; aumente max_connections ou o limite de conexões do usuário, ou diminua run.pool_size dos executores")
	case said.Code == pgerrcode.ReadOnlySQLTransaction:
		return explain(err,
			"it takes no writes; name the primary in the database URL, or end default_transaction_read_only",
			"ele não aceita gravações; indique o servidor primário na URL do banco, ou desligue default_transaction_read_only")
	case strings.HasSuffix(err.Error(), said.Error()): // nobody has added a remedy
		return adviseByClass(err, said)
	}
	return err
}

// adviseByClass adds what helps against a whole class of errors.
func adviseByClass(err error, said *pgconn.PgError) error {
	switch code := said.Code; {
	case strings.HasPrefix(code, "RP"): // of our own rules, which their callers explain
		return err
	case code == pgerrcode.InsufficientPrivilege && strings.HasPrefix(said.Routine, "aclcheck_error"):
		return explain(err,
			`this role lacks a right; run "reprise roles --apply", also after an upgrade, and make it a member of `+
				"the role for this work (grant reprise_runner to NAME)",
			`falta um direito a este usuário; execute "reprise roles --apply", também após uma atualização, e torne-o `+
				"membro do papel para este trabalho (grant reprise_runner to NOME)")
	case code == pgerrcode.InsufficientPrivilege, pgerrcode.IsIntegrityConstraintViolation(code):
		return explain(err,
			"a rule of the database forbids this, so trying again will not help",
			"uma regra do banco proíbe isto, e por isso tentar de novo não adianta")
	case pgerrcode.IsInvalidAuthorizationSpecification(code), pgerrcode.IsInvalidCatalogName(code):
		return explain(err,
			"check the user, the password and the name in the database URL",
			"confira o usuário, a senha e o nome na URL do banco")
	case code == pgerrcode.LockNotAvailable, pgerrcode.IsTransactionRollback(code):
		return explain(err,
			"another session uses the same data; try again when it has ended (pg_stat_activity lists it)",
			"outra sessão usa os mesmos dados; tente de novo quando ela terminar (pg_stat_activity a mostra)")
	case pgerrcode.IsInsufficientResources(code):
		return explain(err,
			"the database server lacks disk space or memory; free some, and try again",
			"falta espaço em disco ou memória ao servidor do banco; libere um pouco, e tente de novo")
	case pgerrcode.IsOperatorIntervention(code), pgerrcode.IsConnectionException(code):
		return explain(err,
			"a time-out, an administrator or a restart stopped it; try again",
			"um tempo limite, um administrador ou um reinício o interrompeu; tente de novo")
	case code == transactionTimeoutCode:
		return explain(err,
			"transaction_timeout ended the session; raise it in the database URL, or for this role "+
				"(alter role NAME set transaction_timeout = 0)",
			"transaction_timeout encerrou a sessão; aumente-o na URL do banco, ou para este usuário "+
				"(alter role NOME set transaction_timeout = 0)")
	case pgerrcode.IsDataException(code):
		return explain(err,
			"the database cannot take one of the values; check those that you gave",
			"o banco não aceita um dos valores; confira os que você informou")
	}
	return explain(err,
		`"reprise doctor" checks the database, and the server's log has the statement`,
		`"reprise doctor" confere o banco, e o log do servidor tem o comando`)
}

// notMigrated describes a migration that was rolled back, with its cause and remedy.
func notMigrated(err error, version int64) error {
	return bilingual.Errorf(
		"the migration failed, and the database stays at version %d with its data unchanged: %w",
		"a migração falhou, e o banco continua na versão %d, com os dados inalterados: %w",
		version, adviseMigration(err))
}

func adviseMigration(err error) error {
	var said *pgconn.PgError
	if !errors.As(err, &said) {
		return explain(err, `run "reprise migrate" again`, `execute "reprise migrate" de novo`)
	}
	detailed := err
	if said.Detail != "" {
		detailed = fmt.Errorf("%w: %s", err, said.Detail)
	}
	switch code := said.Code; {
	case code == pgerrcode.InsufficientPrivilege:
		return explain(err,
			"migrate as the owner of the tables, who must be allowed to create objects in the schema and the database",
			"migre como dono das tabelas, que precisa poder criar objetos no schema e no banco")
	case code == pgerrcode.LockNotAvailable: // locks.Explain has the remedy
		return err
	case code == pgerrcode.DependentObjectsStillExist:
		return explain(detailed,
			"drop what depends on it, migrate, and create that again",
			"remova o que depende disso, migre, e crie-o de novo")
	case pgerrcode.IsIntegrityConstraintViolation(code), pgerrcode.IsDataException(code):
		return explain(detailed, "correct these rows, and migrate again", "corrija essas linhas, e migre de novo")
	case code == pgerrcode.DuplicateTable:
		return explain(detailed,
			`Reprise needs that name in its schema. A new installation can have a schema of its own: create it, and run "reprise migrate `+
				`--schema reprise". For an upgrade, rename what is in the way, or move it to another schema, and migrate again`,
			`o Reprise precisa desse nome no seu schema. Uma instalação nova pode ter um schema próprio: crie-o, e execute "reprise migrate `+
				`--schema reprise". Numa atualização, renomeie o que está no caminho, ou mude-o de schema, e migre de novo`)
	case pgerrcode.IsSyntaxErrororAccessRuleViolation(code):
		return explain(detailed,
			"the schema was changed by hand; rename what is in the way, or restore what is missing, and migrate again",
			"o schema foi alterado à mão; renomeie o que está no caminho, ou restaure o que falta, e migre de novo")
	}
	return Explain(err)
}

// refusesParameters recognises a pooler's refusal of settings in the start-up packet. It has the code of a protocol
// violation and, unlike a server's error, never names a routine.
func refusesParameters(err error) bool {
	var said *pgconn.PgError
	return errors.As(err, &said) && said.Code == pgerrcode.ProtocolViolation && said.Routine == ""
}

// refusesLog recognises a replica's refusal to name the position of its write-ahead log. Its code has many causes, and
// its text is in the server's language, so the file that raised it tells.
func refusesLog(said *pgconn.PgError) bool {
	return said.Code == pgerrcode.ObjectNotInPrerequisiteState && said.File == "xlogfuncs.c"
}
