package cmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/bilingual"
)

// ledgerPlace is what "init" has learnt about the place of Reprise's tables.
type ledgerPlace struct {
	// installedIn is the schema that has a ledger already, or "".
	installedIn string
	// consumerPath is the search_path of the URL or the role, with the ledger's own schema added. It is "" if
	// that path needs nothing.
	consumerPath string
}

// placeTables chooses the schema of Reprise's tables. Those that exist stay, because a second ledger would not know
// what was sent. The next step connects as the new configuration will.
func (n *initializer) placeTables(ctx context.Context) error {
	asked := n.Schema
	n.Schema = ""
	usual, err := n.findLedger(ctx)
	if err != nil {
		return err
	}
	isElsewhere := n.installedIn != "" && asked != "" && asked != n.installedIn
	switch {
	case isElsewhere && n.plan.Repair:
		return exit.AsUsage(bilingual.Errorf(
			"this database has its ledger in schema %s, and holds only one: leave --schema out; nothing was written",
			"este banco tem seu registro de efeitos no schema %s, e só cabe um: omita --schema; nada foi gravado",
			n.installedIn))
	case isElsewhere:
		n.Tell(bilingual.Errorf("this database has its ledger in schema %s, and holds only one, so it stays there",
			"este banco tem seu registro de efeitos no schema %s, e só cabe um, por isso ele fica lá", n.installedIn))
	}
	isNamed := asked != "" || n.plan.Repair
	if isNamed {
		usual = cmp.Or(n.installedIn, asked, usual)
	}
	n.Config.Schema = usual
	if !isNamed && usual != "" && n.isSchemaOutOfReach(ctx) {
		n.Config.Schema = ""
	}
	n.plan.Schema = n.Config.Schema
	return nil
}

// findLedger notes where a ledger is, and returns the schema that the configuration needs if nobody names one.
func (n *initializer) findLedger(ctx context.Context) (usual string, err error) {
	pool, err := n.Connect(ctx, schema.Options{MaxConns: 1})
	if err != nil {
		return "", n.unreached(err, "--database")
	}
	defer pool.Close()
	n.installedIn, err = schema.Installed(ctx, pool)
	if err != nil {
		return "", err
	}
	return service.DefaultSchema(ctx, pool)
}

// isSchemaOutOfReach reports whether a connection cannot use the configuration's schema, as behind a pooler. The role's
// search_path then decides, and the first migration checks that this opens the tables to nobody else.
func (n *initializer) isSchemaOutOfReach(ctx context.Context) bool {
	pool, err := n.Connect(ctx, schema.Options{MaxConns: 1})
	if err == nil {
		pool.Close()
	}
	return errors.Is(err, schema.ErrSession)
}

// reportSchema says where Reprise's tables are, if the configuration names that place.
func (n *initializer) reportSchema() {
	place := bilingual.Text{
		"%s will hold Reprise's tables; none of yours changes", "%s terá as tabelas do Reprise; nenhuma das suas muda",
	}
	if n.installedIn != "" {
		place = bilingual.Text{"%s has Reprise's tables already", "%s já tem as tabelas do Reprise"}
	}
	if n.plan.Schema != "" {
		n.out.Fact(bilingual.Text{"schema", "schema"}, place, n.plan.Schema)
	}
}

// qualifiedNameSQL returns a table's name with its schema. It leaves a name that leads nowhere as it is.
const qualifiedNameSQL = `
	select coalesce((
		select format('%s.%I', relnamespace::regnamespace, relname) from pg_class where oid = to_regclass($1::text)), $1)`

// useApplicationNames gives the team's tables the schemas in which the application finds them, because a connection to
// a schema of its own sees no other. It also notes the search_path with which a consumer reaches both.
func (n *initializer) useApplicationNames(ctx context.Context) error {
	if n.plan.Schema == "" {
		return nil
	}
	names := []*string{&n.state.Table}
	if !n.choice.Elsewhere {
		names = append(names, &n.choice.Table)
	}
	for i := range n.state.Children {
		names = append(names, &n.state.Children[i])
	}
	return pgx.BeginFunc(ctx, n.Pool, func(tx pgx.Tx) error {
		if err := tx.QueryRow(ctx, schema.ApplicationNamesSQL).Scan(&n.consumerPath); err != nil {
			return err
		}
		// The path ends with the ledger's schema, and has it once more if the application finds the ledger anyway.
		if path := strings.Split(n.consumerPath, ", "); slices.Contains(path[:len(path)-1], path[len(path)-1]) {
			n.consumerPath = ""
		}
		for _, name := range names {
			// A malformed name stays too. The step that describes the state explains what is wrong with it.
			_ = pgx.BeginFunc(ctx, tx, func(part pgx.Tx) error {
				return part.QueryRow(ctx, qualifiedNameSQL, *name).Scan(name)
			})
		}
		return nil
	})
}

// reportConsumerPath says how a consumer finds a ledger that has a schema of its own.
func (n *initializer) reportConsumerPath() {
	if n.consumerPath == "" {
		return
	}
	n.out.Line(bilingual.Text{
		"\nYour consumer finds the ledger if you give its client the option schema: %s.\nOr let its connections run:",
		"\nSeu consumidor acha o registro se você der ao cliente dele a opção schema: %s.\nOu faça as conexões dele executarem:",
	}, n.plan.Schema)
	fmt.Fprintln(n.out.Writer, "  "+text.CleanLine("set search_path = "+n.consumerPath+";"))
}
