package service

import (
	"context"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/bilingual"
)

// DefaultSchema returns the schema for a configuration in which nobody has named one. A new installation stays apart
// from the application's tables, and a ledger stays where it is. The result is "" if the search_path leads to that
// ledger anyway.
func DefaultSchema(ctx context.Context, pool *pgxpool.Pool) (string, error) {
	installed, err := schema.Installed(ctx, pool)
	if err != nil {
		return "", err
	}
	if installed == "" || installed == schema.UsualOwnSchema {
		return schema.UsualOwnSchema, nil
	}
	inUse, err := schema.InUse(ctx, pool)
	if err != nil || installed == inUse {
		return "", err
	}
	return installed, nil
}

// CheckInstallation refuses a first migration that would stop the team's replication, or give other roles the archive.
// It lets every later migration pass.
func CheckInstallation(ctx context.Context, a *app.App, pool *pgxpool.Pool, acceptsPublication bool) error {
	versions, err := schema.ReadStatus(ctx, pool)
	if err != nil || versions.Database > 0 {
		return err
	}
	place, err := schema.InUse(ctx, pool)
	if err != nil {
		return err
	}
	danger, err := dangerToSubscribers(ctx, pool)
	if err != nil {
		return err
	}
	if danger != nil && !acceptsPublication {
		return refuseInstallation(ctx, pool, danger, place, " --accept publication")
	}
	// The usual schema in a configuration is nobody's decision, because "init" and a repair file choose it unasked.
	isConfigured := a.Config != nil && a.Config.Schema != "" && a.Config.Schema != schema.UsualOwnSchema
	if a.Schema != "" || isConfigured {
		return nil
	}
	danger, err = dangerOfDefaultPrivileges(ctx, pool, place)
	if err != nil || danger == nil {
		return err
	}
	return refuseInstallation(ctx, pool, danger, place, "")
}

// refuseInstallation says how to install in spite of a danger. The flag --schema needs a schema that exists.
func refuseInstallation(ctx context.Context, pool *pgxpool.Pool, danger error, place, flags string) error {
	var quoted string
	var exists bool
	err := pool.QueryRow(ctx, `select quote_ident($1), to_regnamespace(quote_ident($1)) is not null`, place).
		Scan(&quoted, &exists)
	if err != nil {
		return err
	}
	command := "reprise migrate --schema " + console.ShellWord(place) + flags
	if exists {
		return bilingual.Errorf("nothing was installed: %w. To install all the same: %s",
			"nada foi instalado: %w. Para instalar mesmo assim: %s", danger, command).Because(record.ErrNotAllowed)
	}
	return bilingual.Errorf(
		`nothing was installed: %w. To install all the same, run "create schema %s" in psql, and then: %s`,
		`nada foi instalado: %w. Para instalar mesmo assim, execute "create schema %s" no psql, e depois: %s`,
		danger, quoted, command).Because(record.ErrNotAllowed)
}

// heirsSQL lists the roles that could use a table which this role creates in a schema. Such a role needs a default
// privilege on tables, and the use of the schema, which for a new schema only another default privilege gives. Members
// of this role and superusers gain nothing. The grantee 0 stands for everybody.
const heirsSQL = `
	with place as (select to_regnamespace(quote_ident(@schema))::oid as id),
	inherited as (
		select other.oid, other.rolname, defaults.defaclobjtype as kind
		from place, pg_default_acl defaults, aclexplode(defaults.defaclacl) privilege, pg_roles other
		where pg_get_userbyid(defaults.defaclrole) = current_user and defaults.defaclnamespace in (0, place.id)
			and case when privilege.grantee = 0 then true else pg_has_role(other.oid, privilege.grantee, 'member') end
			and not starts_with(other.rolname, 'pg_') and not pg_has_role(other.oid, current_user, 'usage'))
	select distinct heir.rolname::text from place, inherited heir
	where heir.kind = 'r' and coalesce(has_schema_privilege(heir.oid, place.id, 'usage'),
		exists (select from inherited usage where usage.oid = heir.oid and usage.kind = 'n'))
	order by 1 limit 5`

// dangerOfDefaultPrivileges returns why new tables in a schema would be open to other roles, or nil.
func dangerOfDefaultPrivileges(ctx context.Context, q db.Querier, place string) (danger, err error) {
	heirs, err := db.Collect(ctx, q, pgx.RowTo[string], heirsSQL, pgx.StrictNamedArgs{"schema": place})
	if err != nil || len(heirs) == 0 {
		return nil, err
	}
	remedy := bilingual.New(
		`Revoke them, or give a new ledger a schema of its own, with schema = "reprise" in the configuration`,
		`Revogue-os, ou dê a um registro novo um schema só dele, com schema = "reprise" na configuração`)
	if place == schema.UsualOwnSchema {
		remedy = bilingual.New("Revoke them, or migrate as a role that has none",
			"Revogue-os, ou migre com um usuário que não os tenha")
	}
	return bilingual.Errorf(
		"default privileges would open Reprise's tables in schema %s, with the payloads of events, to other roles: %s. %w",
		"privilégios padrão abririam as tabelas do Reprise no schema %s, com os payloads dos eventos, a outros papéis: %s. %w",
		place, strings.Join(heirs, ", "), remedy), nil
}
