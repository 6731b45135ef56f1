package seed_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/mapping"
	"reprise.dev/reprise/batch/exports/exportfile"
	"reprise.dev/reprise/batch/exports/seed"
	"reprise.dev/reprise/batch/handler"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/schema/pgtest"
)

type mails struct {
	*handler.Program
	table *replay.Table
}

func (mails) Name() string           { return "mails" }
func (mails) Types() []string        { return []string{"paid"} }
func (mails) Kinds() []string        { return []string{"mail", "sms"} }
func (m mails) State() *replay.Table { return m.table }

type absent struct{ mails }

func (absent) Project(context.Context, []replay.Event) ([]replay.Result, error) {
	return nil, errors.New("no such program")
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// TestP1_Seed_Files: a seed records the keys that a replay makes, or says why not. @ is each case's own event.
func TestP1_Seed_Files(t *testing.T) {
	pool, ctx := pgtest.New(t), t.Context()
	must(pool.Exec(ctx, `create table counts (k text primary key, v bigint not null, n bigint not null)`))
	program := func(text string, table *replay.Table) record.Handlers {
		return record.Handlers{"mails": mails{must(handler.Compile("test", text, table != nil)), table}}
	}
	buyer := program(`{effects: [{kind: "mail", part: "buyer", content: {}}]}`, nil)
	plain := seed.Options{Kind: "mail", Handlers: program(`{effects: [{kind: "mail", content: {}}]}`, nil)}
	fold := seed.Options{Handlers: program(`($before.n + 1) as $n | {state: {n: $n}, effects: [{kind: "mail", part: "\($n)", content: {}}]}`,
		&replay.Table{Name: "counts", Key: "k", Version: "v", Columns: []replay.Column{{Name: "n"}}, Fold: true})}
	skipping := seed.Options{SkipRejected: true}
	saying := func(sent, notSent string) seed.Options {
		return seed.Options{Meanings: exportfile.Meanings{Sent: []string{sent}, NotSent: []string{notSent}}}
	}
	manual := string(must(os.ReadFile("../../../cmd/manual/seeding.md")))
	_, providers, _ := strings.Cut(manual, "## Mappings for providers")
	recipes := regexp.MustCompile("(?s)```toml\n(.*?)```").FindAllStringSubmatch(providers, -1)
	skippingMails := plain
	skippingMails.SkipRejected = true
	deferring := plain
	deferring.Meanings = saying("event=deferred", "event=bounce").Meanings
	logged := plain
	logged.Handlers = program(`{effects: [{kind: "mail", content: {text: "ref \(.id)"}}]}`, nil)
	logged.Logs = map[string]seed.Log{"mail": {
		Match: map[string]string{"text": "Body"}, Time: "date_sent", Receipt: "sid",
	}}
	const (
		done, partial, refused = "done", "partial", "refused"

		right     = "@:mail~buyer"
		header    = "event_id,kind,part\n"
		object    = `{"event_id":"@","kind":"mail","part":"buyer"}`
		page      = `{"object":"list","data":[` + object + `],"has_more":true}` + "\n"
		failed    = "key,Status\n@:mail~buyer,delivered\n@0:mail~buyer,Failed"
		unstated  = `{"key":"@0:mail~buyer"}` + "\n" + `{"key":"@:mail~buyer","status":"sent"}`
		pending   = "key,status\n@:mail~buyer,relayed\n@0:mail~buyer,pending"
		untimed   = "key,sent_at\n@0:mail~buyer,\n@:mail~buyer,2026-10-14T12:30Z"
		dated     = "key;Sent At (UTC)\n@:mail~buyer;03/10/2026 12:30"
		mapped    = "[columns]\nevento_id={from='event_id'}\ntipo_efeito={from='kind'}\nparte={from='to'}"
		referring = `events = "messages"
			program = 'select(.status == "sent") | {evento_id: (.body | split("ref ")[1]), enviado_em: .date_sent}'`
		twilio = `{"messages":[{"status":"sent","body":"ref @","date_sent":"Wed, 14 Oct 2026 12:30:05 +0000"},` +
			`{"status":"failed","body":"ref @0"}],"next_page_uri":null}`
	)
	for i, c := range []struct {
		files, mapping       string // a form feed separates files
		o                    seed.Options
		ends, says, recorded string
	}{
		{files: header + "@,mail,buyer\n@0,mail,Jo\xe3o", ends: refused, says: "line 3 is not UTF-8"},
		{files: object + "\n" + `{"key":"Jo` + "\xe3" + `o"}`, o: skipping, ends: refused, says: "--encoding windows-1252"},
		{files: "Sent mail\n\nEvent ID;KIND;Part;Observa\xe7\xe3o\n@;mail;buyer;x", o: seed.Options{Encoding: "windows-1252"}, ends: done, says: "not used: Observação", recorded: right},
		{files: `{"eventId":"@","Kind":"mail","Part":"buyer"}`, ends: done, recorded: right},
		{files: "message_id,key\n<a@b>," + right, ends: done, recorded: right},
		{files: "event_id,kind\n@,mail", ends: partial, says: "@:mail near-miss " + right},
		{files: header + "@,mail,Buyer\n@0,mail,buyer", ends: partial, says: "near-miss " + right, recorded: "@0:mail~buyer"},
		{files: header + "@,mail,buyer ", ends: partial, says: "near-miss " + right},
		{files: header + "@,mail,buyer ", mapping: "trim = true", ends: done, recorded: right},
		{files: header + "@,mail,seller", o: seed.Options{Unmatched: true}, ends: partial, recorded: "@:mail~seller"},
		{files: header + "@,sms,buyer", ends: partial, says: "unwanted " + right, recorded: "@:sms~buyer"},
		{files: right + "\n@0 :sms", ends: partial, says: "unarchived @0:sms", recorded: "@0 :sms " + right},
		{files: "@9:sms", o: seed.Options{Unarchived: true}, ends: done, recorded: "@9:sms"},
		{files: right, o: seed.Options{Handlers: program(`error("broken")`, nil)}, ends: partial, says: "unchecked", recorded: right},
		{files: right, o: seed.Options{Handlers: record.Handlers{"mails": absent{}}}, ends: partial, says: "no such program", recorded: right},
		{files: "@:mail~2", o: fold, ends: done, recorded: "@:mail~2"},
		{files: "@:mail~1", o: fold, ends: partial, says: "near-miss @:mail~2"},
		{files: "@:sms~buyer", o: seed.Options{Rules: map[string]record.Rule{"mail": {StoredAs: "sms"}}}, ends: done, recorded: "@:sms~buyer"},
		{files: header + "@,mail,buyer", mapping: mapped, ends: refused, says: "reads to, which the file lacks"},
		{files: object, mapping: mapped, ends: refused, says: "reads to, which the file lacks"},

		{files: page, ends: partial, says: "incomplete 1", recorded: right},
		{files: page + page, mapping: `events = "data"` + "\ntrim = true", ends: partial, says: "incomplete 1", recorded: right},
		{files: page + "\f" + strings.Replace(page, "true", "false", 1), ends: done, says: "none between", recorded: right},
		{files: "", ends: refused, says: "no effect found"},
		{files: header, ends: refused, says: "no effect found"},
		{files: header + "\f" + right, ends: partial, says: "empty 1", recorded: right},
		{files: "@,mail,buyer", ends: refused, says: "--columns event_id,kind,part"},
		{files: "@,mail,buyer", o: seed.Options{Columns: []string{"event_id", "kind", "part"}}, ends: done, recorded: right},
		{files: twilio, mapping: `program = 'select(.status == "sent")'`, ends: refused, says: `events = "messages"`},
		{files: "\xfd7zXZ\x00", ends: refused, says: "Reprise reads JSON"},

		{files: failed, ends: refused, says: "a failed delivery"},
		{files: failed, o: seed.Options{SkipRejected: true}, ends: partial, says: `"delivered", which counts`, recorded: right},
		{files: `{"event_id":"@","event":"dropped"}`, mapping: "program = '{evento_id: .event_id}'", o: plain, ends: refused, says: "a failed delivery"},
		{files: `{"id":"@","event":"bounce"}`, mapping: `program = 'select(.event != "dropped") | {evento_id: .id}'`, o: plain, ends: done, recorded: "@:mail"},
		{files: "key,delivered\n" + right + ",t\n@0:mail~buyer,f", ends: refused, says: "a failed delivery"},
		{files: "key,success\n" + right + ",1\n@0:mail~buyer,0", o: skipping, ends: partial, recorded: right},
		{files: "key,enviado\n" + right + ",S\n@0:mail~buyer,N", o: skipping, ends: partial, recorded: right},
		{files: "key,is_delivered\n" + right + ",true\n@0:mail~buyer,false", o: skipping, ends: partial, recorded: right},
		{files: "key,status\n" + right + ",250 2.0.0 OK\n@0:mail~buyer,550 no such user", o: skipping, ends: partial, recorded: right},
		{files: "key,status\n" + right + ",sent\n@0:mail~buyer,send_failed", o: skipping, ends: partial, recorded: right},
		{files: "key,bounced\n" + right + ",f\n@0:mail~buyer,t", o: skipping, ends: partial, recorded: right},
		{files: "key,last_error\n" + right + ",\n@0:mail~buyer,timeout", ends: refused, says: `"last_error=timeout" (1)`},
		{files: "key,status\n" + right + ",sent\n@0:mail~buyer,", ends: refused, says: `"status=" (1)`},
		{files: "key,status\n" + right + ",1\n@0:mail~buyer,2", ends: refused, says: `"status=1" (1)`},
		{files: pending, o: skipping, ends: refused, says: `"status=pending" (1), "status=relayed" (1)`},
		{files: pending, o: saying("status=relayed", "Status=*"), ends: done, recorded: right},
		{files: pending, o: saying("status=*", "status=pending"), ends: done, recorded: right},
		{files: untimed, ends: refused, says: `"sent_at=" (1)`},
		{files: untimed, o: saying("", "sent_at="), ends: done, recorded: right},
		{files: untimed, o: saying("sent_at=", ""), ends: done, recorded: "@0:mail~buyer " + right},
		{files: strings.Replace(untimed, "sent_at", "published_at", 1), ends: refused, says: `"published_at=" (1)`},
		{files: `{"key":"@0:mail~buyer"}` + "\n" + `{"key":"@:mail~buyer","sent_at":"2026-10-14T12:30Z"}`, ends: refused, says: "sent_at="},
		{files: "key,sent_at,status\n" + right + ",,sent\n@0:mail~buyer,2026-10-14T12:30Z,sent", ends: done, recorded: "@0:mail~buyer " + right},
		{files: "key,sent_at\n" + right + ",", ends: done, says: "sent_at is empty", recorded: right},
		{files: strings.Replace(untimed, "buyer,\n", "buyer,NULL\n", 1), o: saying("", "sent_at="), ends: done, recorded: right},
		{files: "key,delivered,status\n" + right + ",t,", ends: done, recorded: right},
		{files: unstated, ends: refused, says: `"status=" (1)`},
		{files: unstated, o: saying("", "status="), ends: done, recorded: right},
		{files: `{"key":"@:mail~buyer","delivery":{"status":"failed"}}`, ends: refused, says: "a failed delivery"},
		{files: dated, ends: refused, says: "--dates"},
		{files: dated, o: seed.Options{Dates: value.DayFirst, Zone: time.UTC}, ends: done, recorded: right},

		{"id,Created date (UTC),Status,event_id (metadata)\nch_1,2026-10-14 12:30,Paid,@", recipes[0][1], plain, done, "", "@:mail"},
		{twilio, referring, plain, done, "", "@:mail"},
		{strings.Replace(twilio, `"status"`, `"sid":"SM1","status"`, 1), recipes[1][1], logged, done, "", "@:mail"},
		{strings.Replace(twilio, "null", `"/2"`, 1), referring, plain, partial, "incomplete 1", "@:mail"},
		{`[{"event":"delivered","event_id":"@","timestamp":1791981005},{"event":"deferred","event_id":"@0","timestamp":1791981005},
			{"event":"bounce","event_id":"@0","timestamp":1791984005}]`, recipes[2][1], deferring, partial, "", "@0:mail @:mail"}, // The bounced one is in review.
		{`{"items":[{"event":"delivered","timestamp":1791981005.160809,"user-variables":{"event_id":"@"}}]}`, recipes[3][1], plain, done, "", "@:mail"},
		{
			`{"items":[{"event":"delivered","timestamp":1791981005,"user-variables":{"event_id":"@"}},
			{"event":"failed","severity":"temporary","timestamp":1791981005,"user-variables":{"event_id":"@0"}},
			{"event":"failed","severity":"permanent","timestamp":1791984005,"user-variables":{"event_id":"@0"}}]}`,
			recipes[3][1], skippingMails, partial, "", "@:mail",
		},
	} {
		id := fmt.Sprintf("e%02d", i)
		must(pool.Exec(ctx, `insert into evento_arquivado values
			($1::int + 1, $2::text || '0', 'paid', $2, 1, '{}', $3), ($1::int + 2, $2, 'paid', $2, 2, '{}', $3)`,
			2*i, id, time.Date(2026, 10, 14, 12, 30, 0, 0, time.UTC)))
		own := strings.NewReplacer("@", id).Replace
		write := func(text string) string {
			path := filepath.Join(t.TempDir(), "file")
			return must(path, os.WriteFile(path, []byte(own(text)), 0o600))
		}
		o := c.o
		if o.Apply, o.Note = true, "n"; o.Handlers == nil {
			o.Handlers = buyer
		}
		for text := range strings.SplitSeq(c.files, "\f") {
			o.Files = append(o.Files, write(text))
		}
		if c.mapping != "" {
			o.Mapping = must(mapping.ReadEffects(write(c.mapping)))
		}
		r, err := seed.Run(ctx, pool, o)
		ends, recorded := done, ""
		switch {
		case errors.Is(err, record.ErrUsage):
			ends = refused
		case err != nil:
			t.Fatalf("%q: %v", c.files, err)
		case r.Partial():
			ends = partial
		}
		said := fmt.Sprintln(err, r.Rejects, r.Notes, r.Mismatches, "incomplete", len(r.Incomplete), "empty", len(r.Empty))
		err = pool.QueryRow(ctx, `select coalesce(string_agg(chave, ' ' order by chave collate "C"), '')
			from efeito_aplicado where starts_with(chave, $1)`, id).Scan(&recorded)
		if err != nil || ends != c.ends || recorded != own(c.recorded) || !strings.Contains(said, own(c.says)) {
			t.Errorf("%q ends %s, and recorded %q (%v): %s", c.files, ends, recorded, err, said)
		}
	}
}
