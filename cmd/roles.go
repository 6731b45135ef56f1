package cmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/upgrade"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/schema/roles"
)

func newRoles(a *app.App) *cobra.Command {
	var apply bool
	var prefix string
	var names []string
	var does [2]strings.Builder
	for _, r := range roles.All {
		names = append(names, r.Name)
		for language := range does {
			fmt.Fprintf(&does[language], "  %-9s %s\n", r.Name, r.Does[language])
		}
	}
	c := &cobra.Command{
		Use:   "roles [ROLE…]",
		Short: "Print the SQL for database roles with the least privileges that each needs",
		Long: "Prints the statements that make the roles and grant them their rights in the configured database; with --apply it runs them, all or none. " +
			"Run them again after each upgrade; they take back any other rights on the tables of Reprise. " +
			"On your own tables they keep all rights, and grant those that the configuration needs: for state, sources, queries and statements. " +
			"The roles cannot connect themselves: give each person and machine a role of its own that is a member, so that decisions carry names.\n\n" +
			"{roles}\n--apply needs the right to create roles, but no superuser. It gives the tables of Reprise to role owner, " +
			"and makes their former owner a member.",
		Annotations: map[string]string{"roles": does[0].String(), "papéis": does[1].String()},
		Example:     "  reprise roles | less\n  reprise roles --apply\n  psql -c \"create role ana login in role reprise_reviewer\"",
		ValidArgs:   names, Args: cobra.OnlyValidArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			list := roles.All
			if len(args) > 0 {
				list = nil
				for _, name := range args {
					r, _ := roles.Find(name)
					list = append(list, r)
				}
			}
			pool, err := a.Open(cmd.Context(), schema.Options{MaxConns: 2})
			if err != nil {
				return err
			}
			if err := schema.CheckTables(cmd.Context(), pool); err != nil {
				return err
			}
			place, err := roles.Here(cmd.Context(), pool)
			if err != nil {
				return err
			}
			if place.State, err = stateTables(cmd.Context(), a, pool); err != nil {
				return err
			}
			place.Sources, place.Recipients, err = a.Config.Reads(cmd.Context(), pool)
			if err = errors.Join(err, a.Config.Uses(cmd.Context(), pool, &place)); err != nil {
				a.Tell(bilingual.Errorf("no right is granted for: %w", "nenhum direito é concedido para: %w", err))
			}
			if err := upgrade.WarnOfPrefix(cmd.Context(), pool, prefix, a.Tell); err != nil {
				return err
			}
			statements := roles.SQL(place, prefix, list)
			if !apply {
				fmt.Fprint(cmd.OutOrStdout(), statements)
				return nil
			}
			if err := roles.Apply(cmd.Context(), pool, statements); err != nil {
				return err
			}
			for _, r := range list {
				a.Sheet().Line(bilingual.Text{"%s%s: %s", "%s%s: %s"}, prefix, r.Name, r.Does)
				if err := tellUnreadable(cmd.Context(), a, pool, prefix+r.Name, r.Reads(place)); err != nil {
					return err
				}
				if r.Name == "owner" {
					if err := tellOtherOwner(cmd.Context(), a, pool, prefix+r.Name); err != nil {
						return err
					}
				}
			}
			switch err := roles.CheckEverybody(cmd.Context(), pool); {
			case errors.Is(err, roles.ErrEverybody):
				a.Tell(err)
			case err != nil:
				return err
			}
			return nil
		},
	}
	c.Flags().BoolVar(&apply, "apply", false, "execute the statements instead of printing them")
	c.Flags().StringVar(&prefix, "prefix", roles.DefaultPrefix, "`prefix` of the roles' names")
	return c
}

// tellOtherOwner warns if the tables could not be given to the role that should own them.
func tellOtherOwner(ctx context.Context, a *app.App, pool *pgxpool.Pool, role string) error {
	var owner string
	err := pool.QueryRow(ctx, `select pg_get_userbyid(relowner) from pg_class where oid = 'reprise_migracao'::regclass`).
		Scan(&owner)
	if err == nil && owner != role {
		a.Tell(bilingual.Errorf(
			"the tables keep their owner %s, so members of %s cannot migrate or purge: "+
				"run this as that owner, with a --prefix that no other database of the server uses",
			"as tabelas continuam com o dono %s, e os membros de %s não podem migrar nem expurgar: "+
				"execute isto como esse dono, com um --prefix que nenhum outro banco do servidor use", owner, role))
	}
	return err
}

const readableSQL = `
	select has_schema_privilege($1::text, relnamespace, 'usage') and has_any_column_privilege($1::text, oid, 'select')
	from pg_class where oid = $2::text::regclass`

// tellUnreadable warns of the tables that a role needs, and that only their owner can grant.
func tellUnreadable(ctx context.Context, a *app.App, pool *pgxpool.Pool, role string, tables []roles.Table) error {
	for _, t := range tables {
		var readable bool
		if err := pool.QueryRow(ctx, readableSQL, role, t.Name).Scan(&readable); err != nil {
			return err
		}
		if !readable {
			a.Tell(bilingual.Errorf(
				"%s cannot read %s: have its owner grant select on it, and usage on schema %s",
				"%s não pode ler %s: peça ao dono que conceda select nela, e usage no schema %s", role, t.Name, t.Schema))
		}
	}
	return nil
}

// stateTables returns the state tables of configured handlers, except the built-in one.
func stateTables(ctx context.Context, a *app.App, pool *pgxpool.Pool) ([]roles.Table, error) {
	c, err := a.Settings()
	if err != nil {
		return nil, err
	}
	var tables []roles.Table
	for name, h := range c.Handlers() {
		if name == record.Original || h.State() == nil {
			continue
		}
		t, err := state.Read(ctx, pool, name, *h.State())
		if err != nil {
			return nil, err
		}
		tables = append(tables, roles.Table{Schema: t.Schema, Name: t.Name})
		for _, child := range t.Children {
			tables = append(tables, roles.Table{Schema: child.Schema, Name: child.Name})
		}
		if s := t.Snapshot; s != nil {
			tables = append(tables, roles.Table{Schema: s.Schema, Name: s.Name, ReadOnly: true})
		}
	}
	slices.SortFunc(tables, func(a, b roles.Table) int { return strings.Compare(a.Name, b.Name) })
	return tables, nil
}
