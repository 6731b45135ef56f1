package giveway

import (
	"testing"

	"reprise.dev/reprise/schema/pgtest"
)

// TestTriggers_OfADomain: a write runs the team's functions through the type of a column too.
func TestTriggers_OfADomain(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	_, err := pool.Exec(t.Context(), `
		create function one() returns int language sql as 'select 1';
		create domain checked as int check (value >= one()); create domain defaulted as int default one();
		create domain positive as int check (value > 0);
		create table with_check (n checked); create table with_list (n checked[]);
		create table with_default (n defaulted); create table without_function (n positive)`)
	if err != nil {
		t.Fatal(err)
	}
	for table, want := range map[string]bool{
		"with_check": true, "with_list": true, "with_default": true, "without_function": false,
	} {
		var got bool
		if err := pool.QueryRow(t.Context(), triggersSQL, []string{table}).Scan(&got); err != nil || got != want {
			t.Errorf("%s reaches the team's code: %v, want %v (%v)", table, got, want, err)
		}
	}
}
