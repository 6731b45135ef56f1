package cmd

import (
	"strings"
	"testing"

	"reprise.dev/reprise/batch/config"
	"reprise.dev/reprise/cmd/internal/upgrade"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema"
)

// TestP26_RoleSettings_HoldCorrections: the mail is older than migration 89.
func TestP26_RoleSettings_HoldCorrections(t *testing.T) {
	t.Parallel()
	s := newSite(t, ledger.Keep, `
[handlers.h]
events = ["due"]
effects = ["mail"]
query = "select due.id as event_id, 'mail' as kind, jsonb_build_object('text', 'Due on ' || date '2027-01-03') as content from reprise_events due"
[effects.mail]
mode = "apply"
provider = "p"
correction = "fix"
[effects.fix]
mode = "apply"
provider = "p"`)
	s.exec(`insert into evento_arquivado values (1, 'e1', 'due', 'K', 1, '{}', '2026-10-14T12:00Z')`)
	queue := func(id string, flags ...string) {
		s.want(exitDone, append([]string{"replay", "queue", "--id", id, "--positions", "1:1", "--handler", "h"}, flags...)...)
	}
	queue("before", "--apply")
	s.want(exitDone, "replay", "run", "before")
	s.exec(`update reprise_migracao set tstamp = clock_timestamp() at time zone 'UTC' where version_id = 89;
		do $$ begin execute format('alter database %I set datestyle = ''SQL, DMY''', current_database()); end $$`)
	s.wantUpgradeNote(88, "this role's DateStyle may change what these handlers compute: h")
	queue("again", "--apply")
	s.want(exitPartial, "replay", "run", "again")
	s.prints("DateStyle", exitDone, "replay", "show", "again")
	s.wantDeliveries(1)
	s.want(exitDone, "replay", "cancel", "again")
	queue("seen")
	s.want(exitDone, "replay", "run", "seen")
	s.want(exitDone, "replay", "approve", "seen", "--id", "approved")
	s.want(exitDone, "replay", "run", "approved")
	s.wantDeliveries(2)
}

func TestP25_Correction_MayInsertANotice(t *testing.T) {
	s := newRefunding(t)
	s.exec(`create table notes (account text, cents bigint)`)
	s.configure("update accounts set balance = balance - @cents where id = @account and not frozen",
		"insert into notes values (@account, @cents)")
	s.repairs(exitDone, "", sends...)
	s.configure("t.cents)", "t.cents + 5)", `provider = "books"`,
		"provider = \"books\"\ncorrection = \"fix\"\n[effects.fix]\nmode = \"apply\"\nprovider = 'books'")
	s.want(exitDone, "replay", "queue", "--id", "fix", "--apply", "--from", "2026-10-14", "--to", "2026-10-15")
	s.want(exitPartial, "replay", "run", "fix")
	s.prints("notice = true", exitDone, "replay", "show", "fix")
	s.configure("[effects.fix]", "[effects.fix]\nnotice = true")
	s.want(exitDone, "replay", "resume", "fix")
	s.want(exitDone, "replay", "run", "fix")
	s.wantText(`select count(*)::text from notes`, "12")
}

func TestP25_Correction_NoNoticeAddsToABalance(t *testing.T) {
	s := newRefunding(t)
	s.repairs(exitDone, "", sends...)
	const balancesSQL = `select sum(balance)::text from accounts`
	before := s.text(balancesSQL)
	s.configure("t.cents)", "t.cents + 5)", `provider = "books"`,
		"provider = \"books\"\ncorrection = \"fix\"\n[effects.fix]\nnotice = true\nmode = \"apply\"\nprovider = 'books'")
	s.want(exitDone, "replay", "queue", "--id", "fix", "--apply", "--from", "2026-10-14", "--to", "2026-10-15")
	s.want(exitPartial, "replay", "run", "fix")
	s.wantText(balancesSQL, before)
}

// wantUpgradeNote looks at what "reprise migrate" says after an upgrade from a version of the schema.
func (s *site) wantUpgradeNote(from int64, want string) {
	s.t.Helper()
	settings, err := config.Load(s.config)
	s.must(err)
	pool, err := schema.Open(s.t.Context(), s.url, schema.Options{})
	s.must(err)
	defer pool.Close()
	var said strings.Builder
	s.must(upgrade.Finish(s.t.Context(), pool, from, &settings, func(note error) { said.WriteString(note.Error()) }))
	wantPhrases(s.t, said.String(), want)
}
