package roles

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/schema/internal/locks"
	"reprise.dev/reprise/schema/internal/rights"
)

// DefaultPrefix is the prefix of the roles' names in the database.
const DefaultPrefix = "reprise_"

// Place is the database and schema of the grants.
type Place struct {
	Database, Schema string
	Queue            string  // the schema of the job queue; "" means [schema.QueueSchema]
	State            []Table // state tables of handlers, beside the tables of Reprise
	Sources          []Table // that are pulled, with their sequences
	Recipients       []Table // that recipient queries read
	Queried          []Table // that the queries of handlers read
	Statements       []Use   // that the statements of providers name
}

// queue returns the SQL name of the job queue's schema.
func (p Place) queue() string {
	if p.Queue == "" || p.Queue == schema.QueueSchema {
		return schema.QueueSchema
	}
	return quote(p.Queue)
}

// Use is a team's table with the privileges that a statement needs on it.
type Use struct {
	Table
	Privileges []string
}

// Table is a team's own table, with its SQL name.
type Table struct {
	Schema, Name string
	ReadOnly     bool
}

// SQL returns the statements that create roles, and set their privileges on Reprise's objects exactly. On a team's own
// tables they only add privileges. They may be repeated at any time, also after an upgrade. They need the permission to
// create roles, and to grant privileges on the tables.
func SQL(place Place, prefix string, list []Role) string {
	var b strings.Builder
	// This comes first, because a grant to a role hides that a table has lost its rights.
	missing := rights.MissingSQL(literal(quote(place.Schema) + ".efeito_aplicado"))
	fmt.Fprintf(&b, "-- public: the rights that the migrations gave, which pg_restore --no-acl loses\n%s;\n",
		block("declare statement text; begin for statement in"+missing+"\n    loop execute statement; end loop; end"))
	for _, r := range list {
		b.WriteString("\n")
		r.write(&b, place, prefix)
	}
	return b.String()
}

func (r Role) write(b *strings.Builder, place Place, prefix string) {
	name := quote(prefix + r.Name)
	say := func(format string, args ...any) { fmt.Fprintf(b, format+";\n", args...) }
	fmt.Fprintf(b, "-- %s: %s\n", prefix+r.Name, r.Does[0])
	// Database, schemas and state tables may be another owner's, who may have granted the right already.
	share := func(privileges, kind, object string) { say("%s", grantShared(privileges, kind, object, prefix+r.Name)) }
	say("%s", block(fmt.Sprintf("begin if not exists (select from pg_roles where rolname = %s) then create role %s nologin; end if; end",
		literal(prefix+r.Name), name)))
	share("connect", "database", quote(place.Database))
	share("usage", "schema", quote(place.Schema))
	if r.temp {
		share("temporary", "database", quote(place.Database))
	}
	if r.makes {
		share("create", "database", quote(place.Database))
		share("create", "schema", quote(place.Schema))
		say("%s", handOver(place, prefix+r.Name))
		return
	}
	share("usage", "schema", place.queue())
	say("%s", block(fmt.Sprintf(revokeSQL, literal(quote(place.Schema)), literal(place.queue()), literal(name),
		ownTables(), literal(rights.OwnFunctions))))
	for _, g := range r.grants {
		what := make([]string, len(g.on))
		for i, object := range g.on {
			what[i] = quote(place.Schema) + "." + object // our own names need no quotes
		}
		kind := ""
		if g.privileges == "execute" {
			kind = "function "
		}
		say("grant %s on %s%s to %s", g.privileges, kind, strings.Join(what, ", "), name)
		if slices.Contains(g.on, state[0]) {
			for _, table := range place.State {
				privileges := g.privileges
				if table.ReadOnly {
					privileges = "select"
				}
				share("usage", "schema", table.Schema)
				share(privileges, "table", table.Name)
				if strings.Contains(privileges, "insert") {
					say("%s", block(fmt.Sprintf(grantSequencesSQL, literal(table.Name), literal(name))))
				}
			}
		}
	}
	if r.sends {
		for _, use := range place.Statements {
			share("usage", "schema", use.Schema)
			share(strings.Join(use.Privileges, ", "), "table", use.Name)
			if slices.Contains(use.Privileges, "insert") {
				say("%s", block(fmt.Sprintf(grantSequencesSQL, literal(use.Name), literal(name))))
			}
		}
	}
	for _, table := range r.Reads(place) {
		say("%s", block(fmt.Sprintf(grantReadSQL, literal(table.Schema), literal(table.Name), literal(prefix+r.Name),
			table.Schema, table.Name, name)))
	}
	say("grant %s on all tables in schema %s to %s", strings.Join(r.queue, ", "), place.queue(), name)
	if len(r.queue) > 1 {
		say("grant usage on all sequences in schema %s to %s", place.queue(), name)
	}
}

// revokeSQL takes back a role's rights on Reprise's objects. It leaves out those of other owners, on which a revoke
// fails. The arguments: the schema, the job queue's schema, the role, the tables, the names of the functions.
const revokeSQL = `declare home regnamespace := %[1]s; queue regnamespace := %[2]s; object text; begin
    for object in with own as (
            select c.oid from pg_class c join pg_class root on root.oid = coalesce(pg_partition_root(c.oid), c.oid)
            where root.relnamespace = queue or root.relnamespace = home and root.relname = any(%[4]s))
        select name from (
            select 'table ' || oid::regclass, relowner from pg_class where relkind in ('r', 'p', 'v', 'S') and (oid in (table own)
                or oid in (select objid from pg_depend where classid = 'pg_class'::regclass and refclassid = classid
                    and deptype in ('a', 'i') and refobjid in (table own)))
            union all select 'routine ' || oid::regprocedure, proowner from pg_proc
            where pronamespace = queue or pronamespace = home and proname = any(%[5]s)) o(name, owner)
        where pg_has_role(owner, 'usage')
    loop execute concat('revoke all on ', object, ' from ', %[3]s); end loop;
end`

// grantSequencesSQL lets a role use the sequences from which a table's defaults take numbers. The arguments: the table,
// the role.
const grantSequencesSQL = `declare numbers regclass; begin
    for numbers in select distinct s.seqrelid from pg_attrdef a
        join pg_depend d on d.classid = 'pg_attrdef'::regclass and d.objid = a.oid and d.refclassid = 'pg_class'::regclass
        join pg_sequence s on s.seqrelid = d.refobjid
        where a.adrelid = %s::regclass
    loop
        if has_sequence_privilege(numbers, 'usage with grant option') then
            execute concat('grant usage on sequence ', numbers, ' to ', %s);
        end if;
    end loop;
end`

// grantReadSQL lets a role read a team's table, where the connected role may allow that. A grant of single columns
// stays as narrow as it is. The arguments: schema, table and role as texts, and then as names.
const grantReadSQL = `begin
    if has_schema_privilege((parse_ident(%[1]s))[1], 'usage with grant option') then grant usage on schema %[4]s to %[6]s; end if;
    if has_table_privilege(%[2]s, 'select with grant option') and not has_any_column_privilege(%[3]s, %[2]s, 'select')
    then grant select on %[5]s to %[6]s; end if;
end`

// grantShared returns a grant that is left out if it is neither allowed nor needed. object is an SQL name.
func grantShared(privileges, kind, object, role string) string {
	asked, target := literal(object), object
	if kind != "table" {
		asked, target = "(parse_ident("+asked+"))[1]", kind+" "+object
	}
	return block(fmt.Sprintf(`begin if exists (select from unnest('{%[1]s}'::text[]) p
        where has_%[2]s_privilege(%[3]s, p || ' with grant option') or not has_%[2]s_privilege(%[4]s, %[3]s, p))
    then grant %[1]s on %[5]s to %[6]s; end if; end`, privileges, kind, asked, literal(role), target, quote(role)))
}

// block returns a "do" statement, in quotes that no name in its body can end.
func block(body string) string {
	tag := "$$"
	for strings.Contains(body, tag) {
		tag = "$_" + tag[1:]
	}
	return "do " + tag + " " + body + " " + tag
}

func quote(name string) string   { return pgx.Identifier{name}.Sanitize() }
func literal(text string) string { return "'" + strings.ReplaceAll(text, "'", "''") + "'" }

// Here returns the place of the database's tables.
func Here(ctx context.Context, pool *pgxpool.Pool) (Place, error) {
	var p Place
	err := pool.QueryRow(ctx, `
		select current_database(), nspname from pg_class c join pg_namespace n on n.oid = relnamespace
		where c.oid = to_regclass('efeito_aplicado')`).Scan(&p.Database, &p.Schema)
	if errors.Is(err, pgx.ErrNoRows) {
		return p, schema.ErrNotMigrated
	}
	if err != nil {
		return p, fmt.Errorf("find the tables: %w", err)
	}
	p.Queue, err = schema.FindQueue(ctx, pool)
	return p, err
}

// Apply runs the statements in one transaction. A grant without effect is an error, although PostgreSQL only warns.
func Apply(ctx context.Context, pool *pgxpool.Pool, statements string) error {
	var inVain []string
	config := pool.Config()
	config.MinConns, config.MinIdleConns, config.MaxConns = 0, 0, 1
	config.ConnConfig.OnNotice = func(_ *pgconn.PgConn, n *pgconn.Notice) {
		if n.Code == pgerrcode.PrivilegeNotGranted && !slices.Contains(inVain, n.Message) {
			inVain = append(inVain, n.Message)
		}
	}
	own, err := pgxpool.NewWithConfig(ctx, config)
	if err != nil {
		return fmt.Errorf("make the roles: %w", err)
	}
	defer own.Close()
	queue, err := schema.FindQueue(ctx, own)
	if err != nil {
		return err
	}
	tables := slices.Concat(everything, Internal, []string{queue + ".*"})
	err = pgx.BeginFunc(ctx, own, func(tx pgx.Tx) error {
		// Only a change of owner locks tables, and most runs have none.
		err := locks.Exec(ctx, tx, tables, "set local client_min_messages = warning;\n"+statements)
		var said *pgconn.PgError
		switch {
		case err == nil && len(inVain) == 0:
			return nil
		case err == nil:
			err = errors.New(strings.Join(inVain, "; "))
		case !errors.As(err, &said) || said.Code != pgerrcode.InsufficientPrivilege:
			return fmt.Errorf("make the roles: %w", err)
		}
		return bilingual.Errorf(
			"no role was changed: %w: connect as a role that may create roles, and that owns these objects or has "+
				"their rights \"with grant option\"",
			"nenhum papel foi alterado: %w: conecte-se com um usuário que possa criar papéis, e que seja dono desses "+
				"objetos ou tenha os direitos sobre eles \"with grant option\"", err)
	})
	return locks.Explain(ctx, own, tables, err)
}

// CheckShared warns if everybody connects as a superuser or as the owner of the tables: such a role bypasses the rules
// of the database, and all decisions are recorded under its name.
func CheckShared(ctx context.Context, pool *pgxpool.Pool) (warning, err error) {
	var role string
	var super, owner bool
	err = pool.QueryRow(ctx, `
		select session_user::text, coalesce((select rolsuper from pg_roles where rolname = session_user), false),
			exists (select from pg_class where oid = to_regclass('efeito_aplicado') and pg_has_role(session_user, relowner, 'usage'))`).Scan(&role, &super, &owner)
	switch {
	case err != nil:
		return nil, fmt.Errorf("ask for the role's rights: %w", err)
	case super:
		return bilingual.Errorf(
			"%s is a superuser: it passes every rule of the database, and decisions are recorded in its name for everybody; "+
				"give each person and machine a role of its own (\"reprise roles\")",
			"%s é um superusuário: passa por todas as regras do banco, e as decisões de todos ficam em nome dele; "+
				"dê a cada pessoa e a cada máquina um usuário próprio (\"reprise roles\")",
			role,
		), nil
	case owner:
		return bilingual.Errorf(
			"%s owns the tables: it can switch off every guard, and decisions are recorded in its name for everybody; "+
				"keep it for \"reprise migrate\", and give each person and machine a role of its own (\"reprise roles\")",
			"%s é o dono das tabelas: pode desligar todas as proteções, e as decisões de todos ficam em nome dele; "+
				"guarde-o para \"reprise migrate\", e dê a cada pessoa e a cada máquina um usuário próprio (\"reprise roles\")",
			role,
		), nil
	}
	return nil, nil
}
