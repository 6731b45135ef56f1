package upgrade

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/schema/roles"
)

const granteesSQL = `
	select distinct pg_get_userbyid(a.grantee)::text from pg_class c, aclexplode(c.relacl) a
	where c.oid in ('efeito_aplicado'::regclass, 'evento_arquivado'::regclass) and a.grantee not in (0, c.relowner)
	order by 1`

// granted returns the roles with rights on ledger or archive, and the prefixes under which "reprise roles" made some.
func granted(ctx context.Context, pool *pgxpool.Pool) (names, prefixes []string, err error) {
	names, err = db.Collect(ctx, pool, pgx.RowTo[string], granteesSQL)
	if err != nil {
		return nil, nil, fmt.Errorf("list the roles: %w", err)
	}
	for _, name := range names {
		if prefix, ok := strings.CutSuffix(name, "runner"); ok && slices.Contains(names, prefix+"operator") {
			prefixes = append(prefixes, prefix)
		}
	}
	return names, prefixes, nil
}

// adviseRoles names the prefix in use: the roles of another one may be those of another database.
func adviseRoles(ctx context.Context, pool *pgxpool.Pool, tell func(error)) error {
	names, prefixes, err := granted(ctx, pool)
	if len(names) == 0 {
		return err
	}
	command, prefix := "reprise roles --apply", roles.DefaultPrefix
	if len(prefixes) > 0 && !slices.Contains(prefixes, prefix) {
		prefix = prefixes[0]
		command += " --prefix '" + strings.ReplaceAll(prefix, "'", `'\''`) + "'"
	}
	tell(bilingual.Errorf(
		`these roles may lack rights on what is new: %s. Run "%s", and make each role `+
			"with grants of your own a member of one of its roles (grant %srunner to NAME)",
		`a estes usuários podem faltar direitos sobre o que é novo: %s. Execute "%s", e torne `+
			"cada usuário com direitos dados à mão membro de um dos papéis (grant %srunner to NOME)",
		strings.Join(names, ", "), command, prefix))
	return nil
}

// WarnOfPrefix tells if the database has its roles under another prefix, or if others use the roles under this one.
func WarnOfPrefix(ctx context.Context, pool *pgxpool.Pool, prefix string, tell func(error)) error {
	_, prefixes, err := granted(ctx, pool)
	if len(prefixes) > 0 && !slices.Contains(prefixes, prefix) {
		tell(bilingual.Errorf(
			"this database has roles with the --prefix %q, and %q makes a second set. Roles belong to the whole "+
				"server: if another database uses those, their members get rights here too",
			"este banco tem papéis com o --prefix %q, e %q cria um segundo conjunto. Os papéis são de todo o "+
				"servidor: se outro banco os usa, os membros deles ganham direitos aqui também", prefixes[0], prefix))
	}
	if err != nil || len(prefixes) > 0 {
		return err
	}
	return warnOfForeignRoles(ctx, pool, prefix, tell)
}

// foreignRolesSQL finds the roles under some names that somebody uses already, although they have no rights here.
const foreignRolesSQL = `
	select rolname::text from pg_roles
	where rolname = any(@names::text[]) and not has_table_privilege(oid, 'reprise_migracao'::regclass, 'select')
		and (rolcanlogin or exists (select from pg_auth_members where roleid = pg_roles.oid))
	order by 1`

// warnOfForeignRoles only warns, because an administrator may have created the roles for this very purpose.
func warnOfForeignRoles(ctx context.Context, pool *pgxpool.Pool, prefix string, tell func(error)) error {
	var names []string
	for _, role := range roles.All {
		names = append(names, prefix+role.Name)
	}
	foreign, err := db.Collect(ctx, pool, pgx.RowTo[string], foreignRolesSQL, pgx.StrictNamedArgs{"names": names})
	if len(foreign) > 0 {
		tell(bilingual.Errorf(
			"these roles exist already, and are in use: %s. They and their members get rights in this database. "+
				"If they serve something else, choose another --prefix",
			"estes papéis já existem, e estão em uso: %s. Eles e seus membros ganham direitos neste banco. "+
				"Se servem a outra coisa, escolha outro --prefix", strings.Join(foreign, ", ")))
	}
	return err
}
