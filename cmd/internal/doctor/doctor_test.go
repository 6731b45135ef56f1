package doctor

import (
	"errors"
	"strings"
	"testing"

	"reprise.dev/reprise/cmd/internal/app/apptest"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/schema/pgtest"
)

func TestDoctor_TriesSourcesElsewhere(t *testing.T) {
	role, url := pgtest.Role(t, pgtest.New(t), `create table outbox (seq bigserial primary key)`)
	t.Setenv("SHOP", url)
	a, out := apptest.New(t, pgtest.NewURL(t), `sources.shop = { url = "env:SHOP", table = "outbox", cursor = "seq" }`)
	err := Run(t.Context(), a)
	want := "in the source's database, grant select on outbox and its sequence to " + role
	if !errors.Is(err, exit.Silent(exit.Error)) || !strings.Contains(out.String(), want) {
		t.Errorf("got %#v and\n%s", err, out)
	}
}

func TestDoctor_ReplicaIdentity(t *testing.T) {
	t.Parallel()
	a, out := apptest.New(t, pgtest.NewURL(t), "")
	pool, err := a.Migrated(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	const refusal = "comissao is published and has no replica identity"
	for _, step := range []struct {
		sql     string
		refused bool
	}{
		{`alter table comissao replica identity nothing`, false},
		{`create publication everything for all tables`, true},
		{`alter table comissao replica identity default`, false},
	} {
		if _, err := pool.Exec(t.Context(), step.sql); err != nil {
			t.Fatal(err)
		}
		out.Reset()
		_ = Run(t.Context(), a) // The tests' server fails the check of durability.
		if strings.Contains(out.String(), refusal) != step.refused {
			t.Errorf("after %s:\n%s", step.sql, out)
		}
	}
}
