package schema

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/schema/bilingual"
)

// A copy of a database has the same queue and the same ledger as the original, up to the moment of the copy, and looks
// the same to a program. So the owner gives the database a name, each configuration has the expected name, and
// processes that send effects compare the two.

const environmentSQL = `select coalesce((select nome from ambiente), '')`

// Environment returns the name of the database's environment; "" if it has none.
func Environment(ctx context.Context, pool *pgxpool.Pool) (name string, err error) {
	if err := pool.QueryRow(ctx, environmentSQL).Scan(&name); err != nil {
		return "", fmt.Errorf("read the environment: %w", err)
	}
	return name, nil
}

// SetEnvironment names the database's environment, and returns the previous name. Only the owner of the tables may do
// this.
func SetEnvironment(ctx context.Context, pool *pgxpool.Pool, name string) (was string, err error) {
	err = pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
		if err := tx.QueryRow(ctx, environmentSQL).Scan(&was); err != nil || was == name {
			return err
		}
		_, err := tx.Exec(ctx, `
			insert into ambiente (nome) values ($1)
			on conflict (unica) do update set nome = excluded.nome, definido_por = session_user, definido_em = clock_timestamp()`, name)
		return err
	})
	if err != nil {
		return "", fmt.Errorf("name the environment: %w", err)
	}
	return was, nil
}

// CheckEnvironment returns an [ErrEnvironment] if the database's environment is not the expected one.
func CheckEnvironment(ctx context.Context, pool *pgxpool.Pool, want string) error {
	name, err := Environment(ctx, pool)
	if err != nil {
		return err
	}
	return compareEnvironments(name, want)
}

func compareEnvironments(database, want string) error {
	copied := bilingual.Errorf(
		"if this database is a copy, its owner names it with \"reprise migrate --environment NAME\"",
		"se este banco é uma cópia, o dono dele lhe dá nome com \"reprise migrate --environment NOME\"",
	)
	switch {
	case database == want:
		return nil
	case want == "":
		return bilingual.Errorf(
			"%w: it is %q, and the configuration names none; set environment = %q if that is meant; %w",
			"%w: é %q, e a configuração não indica nenhum; se é isso mesmo, defina environment = %q; %w",
			ErrEnvironment, database, database, copied,
		)
	case database == "":
		return bilingual.Errorf(
			"%w: it has no name, and the configuration is for %q; name it with \"reprise migrate --environment %s\" if that is meant",
			"%w: ele não tem nome, e a configuração é para %q; se é isso mesmo, dê nome a ele com \"reprise migrate --environment %s\"",
			ErrEnvironment, want, want,
		)
	}
	return bilingual.Errorf(
		"%w: it is %q, and the configuration is for %q; correct the database URL or the key environment; %w",
		"%w: é %q, e a configuração é para %q; corrija a URL do banco ou a chave environment; %w",
		ErrEnvironment, database, want, copied,
	)
}

// checkEnvironment runs on each new connection of a pool that sends effects, because a copy may replace the database
// while a program runs. A database that is not migrated has no name.
func checkEnvironment(ctx context.Context, conn *pgx.Conn, want string) error {
	var name string
	err := conn.QueryRow(ctx, environmentSQL).Scan(&name)
	if isUnmigrated(err) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("read the environment: %w", err)
	}
	return compareEnvironments(name, want)
}

// isUnmigrated reports whether a statement has failed for want of its table, or of that table's schema.
func isUnmigrated(err error) bool {
	said, isOfServer := errors.AsType[*pgconn.PgError](err)
	return isOfServer && (said.Code == pgerrcode.UndefinedTable || said.Code == pgerrcode.InvalidSchemaName)
}
