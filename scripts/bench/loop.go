package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/provider/faultprovider"
)

const (
	// feesSQL is a format for the number of accounts that have a fee to book. Four times as many have none.
	feesSQL = `
		set session_replication_role = replica;
		truncate evento_arquivado;
		drop table if exists team_fees;
		create table team_fees (id int primary key, cents bigint, fee int);
		insert into team_fees select id, 1000, (id %% 5 = 0)::int * 80 from generate_series(1, 5 * %d) id`
	openFeesSQL   = `select id, fee from team_fees where fee > 0`
	feesBookedSQL = `select bool_and(fee = 0 and cents = 1000 + (id % 5 = 0)::int * 80) from team_fees`

	bookingStep = `
[[step]]
name = "book"
statement = "update team_fees set cents = cents + @fee, fee = 0 where id = @id"`

	// threeStepsFile is a format for the provider's address.
	threeStepsFile = `rows = "select id, fee, id / 5 %% 30 as customer from team_fees where fee > 0"
[[step]]
name = "refund"
url = "%[1]s/notify"` + bookingStep + `
[[step]]
name = "mail"
per = "customer"
url = "%[1]s/notify"`
)

// repairBesideLoop compares a repair file with the loop that it replaces, and times a small repair.
func (b *bench) repairBesideLoop(ctx context.Context) error {
	const manyRows = 50_000
	const fewRows = 40
	defer b.dropDatabases() // The other contests need the events that this one removes.
	folder, err := os.MkdirTemp("", "reprise-bench-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(folder)
	provider, err := faultprovider.Start(faultprovider.Options{})
	if err != nil {
		return err
	}
	defer provider.Close()
	path := filepath.Join(folder, "fees.toml")
	loop := side{name: "a loop, with a commit for each row", before: spoilFees, run: bookInLoop, after: requires(feesBookedSQL)}
	sides := append([]side{loop}, b.repairsByFile(path, `rows = "`+openFeesSQL+`"`+bookingStep)...)
	if err := b.hold(ctx, contest{name: "a repair file, one statement", events: min(b.events, manyRows), sides: sides}); err != nil {
		return err
	}
	sides = b.repairsByFile(path, fmt.Sprintf(threeStepsFile, provider.URL))
	return b.hold(ctx, contest{name: "a repair file, three steps", events: fewRows, sides: sides})
}

func spoilFees(ctx context.Context, t *trial) error {
	return inTurn(statement(fmt.Sprintf(feesSQL, t.events)), statement(`vacuum analyze team_fees`))(ctx, t)
}

// repairsByFile returns the sides that show the plan of a file, and then carry it out.
func (b *bench) repairsByFile(path, text string) []side {
	write := func(context.Context, *trial) error { return os.WriteFile(path, []byte(text), 0o600) }
	return b.builds(side{
		before: inTurn(spoilFees, write), after: requires(feesBookedSQL),
		run: inTurn(command("repair", path, "--nothing-sent", asText), command("repair", path, "--nothing-sent", "--yes", asText)),
	})
}

// bookInLoop sends each statement as text, as psql would.
func bookInLoop(ctx context.Context, t *trial) error {
	type account struct{ ID, Fee int }
	rows, _ := t.Pool.Query(ctx, openFeesSQL) // The rows have its error too.
	accounts, err := pgx.CollectRows(rows, pgx.RowToStructByName[account])
	for i := 0; err == nil && i < len(accounts); i++ {
		const bookSQL = `update team_fees set cents = cents + %d, fee = 0 where id = %d`
		_, err = t.Pool.Exec(ctx, fmt.Sprintf(bookSQL, accounts[i].Fee, accounts[i].ID))
	}
	return err
}
