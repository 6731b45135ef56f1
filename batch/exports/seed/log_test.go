package seed_test

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/events/mapping"
	"reprise.dev/reprise/batch/exports/seed"
	"reprise.dev/reprise/batch/handler"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/pgtest"
)

// texts is a database whose handler wants each event's payload as an sms. Every story has a fortnight of its own.
type texts struct {
	*testing.T
	pool    *pgxpool.Pool
	stories int
	events  int
}

func newTexts(t *testing.T) *texts { return &texts{T: t, pool: pgtest.New(t)} }

var byRecipient = seed.Log{
	Match: map[string]string{"to": "To"}, Time: "SentDate", Told: map[string]string{"text": "Body"},
}

// at returns a time of the present story.
func (x *texts) at(after time.Duration) time.Time {
	return time.Date(2001, 1, 1, 0, 0, 0, 0, time.UTC).AddDate(0, 0, 14*x.stories).Add(after)
}

func (x *texts) archive(name string, after time.Duration, payload string) {
	x.events++
	must(x.pool.Exec(x.Context(), `insert into evento_arquivado values ($1, $2, 'paid', $2, 1, $3, $4)`,
		x.events, fmt.Sprintf("%d-%s", x.stories, name), payload, x.at(after)))
}

var moment = regexp.MustCompile(`@-?[\dhms]+`)

// file writes a file in which @90m is a time of the story, and # the beginning of its event ids.
func (x *texts) file(text string) string {
	text = moment.ReplaceAllStringFunc(text, func(after string) string {
		return x.at(must(time.ParseDuration(after[1:]))).Format(time.RFC3339)
	})
	path := filepath.Join(x.TempDir(), "log")
	return must(path, os.WriteFile(path, []byte(strings.ReplaceAll(text, "#", fmt.Sprintf("%d-", x.stories))), 0o600))
}

// ledger describes the story's effects: "a?" is uncertain, "a=TEXT/RECEIPT" is sent.
func (x *texts) ledger() (rows string) {
	err := x.pool.QueryRow(x.Context(), `
		select coalesce(string_agg(substr(evento_id, length($1) + 1) || case estado when 'incerto' then '?'
			else '=' || coalesce((conteudo->'text')::text, '') || coalesce('/' || (resultado->>'recibo_informado'), '') end,
			' ' order by chave collate "C"), '')
		from efeito_aplicado where starts_with(chave, $1)`, fmt.Sprintf("%d-", x.stories)).Scan(&rows)
	return must(rows, err)
}

func payloadsAsTexts() record.Handlers {
	return record.Handlers{"mails": mails{Program: must(handler.Compile("test",
		`if .payload.broken then error("broken") else {effects: [{kind: "sms", content: .payload}]} end`, false))}}
}

// seed counts, applies, and applies again. It fails unless the count writes nothing and has the numbers of the apply,
// and the repetition changes no effect.
func (x *texts) seed(t interface{ Errorf(string, ...any) }, o seed.Options) (seed.Report, error) {
	if o.Handlers == nil {
		o.Handlers = payloadsAsTexts()
	}
	rows := func() (all string) {
		err := x.pool.QueryRow(x.Context(), `select coalesce(string_agg(e::text, ' ' order by chave), '')
			from efeito_aplicado e where starts_with(chave, $1)`, fmt.Sprintf("%d-", x.stories)).Scan(&all)
		return must(all, err)
	}
	before := rows()
	counted, _ := seed.Run(x.Context(), x.pool, o)
	if rows() != before {
		t.Errorf("the count wrote %s", rows())
	}
	o.Apply, o.Note = true, "n"
	r, err := seed.Run(x.Context(), x.pool, o)
	if err != nil {
		return r, err
	}
	if !reflect.DeepEqual(counted.Logs, r.Logs) || !reflect.DeepEqual(counted.Counts, r.Counts) ||
		counted.Doubted != r.Doubted {
		t.Errorf("counted %+v, applied %+v", counted, r)
	}
	before = rows()
	if again, err := seed.Run(x.Context(), x.pool, o); err != nil || again.New+again.Settled > 0 || rows() != before {
		t.Errorf("the same seed again: %v, %+v", err, again)
	}
	return r, nil
}

// TestP1_Seed_Log: a line without an event id marks an effect as sent only if it is the only match, and leaves no
// effect to be sent that it may be of.
func TestP1_Seed_Log(t *testing.T) {
	const (
		ann, bob = `{"to":"+1555","text":"right"}`, `{"to":"bob","text":"right"}`
		header   = "To,Body,SentDate,Status\n"
		first    = header + "bob,right,@1s,delivered\n" // so that some line matches
		receipts = "To,Body,SentDate,Sid\n"
	)
	withReceipt, daily, twoKinds := byRecipient, byRecipient, map[string]seed.Log{"sms": byRecipient, "mail": byRecipient}
	withReceipt.Receipt, daily.Within = "Sid", 24*time.Hour
	explained := byRecipient
	explained.Sent, explained.NotSent = []string{"Status=relayed"}, []string{"Status=queued"}
	x := newTexts(t)
	for _, c := range []struct {
		name, events   string // each as NAME TIME PAYLOAD; z, which is bob's, is always there
		files, mapping string
		log            *seed.Log
		o              seed.Options
		ledger, says   string
		refused        bool
	}{
		{name: "told", events: "a 0s " + ann, files: header + "+1555,wrong,@5s,sent", ledger: `a="wrong"`, says: "lines 1 0 0"},
		{name: "ends of the span", events: "a 0s " + ann, files: header + "+1555,x,@61m,sent\nbob,y,@-1m,sent", ledger: `a="x" z="y"`},
		{name: "late", events: "a 0s " + ann, files: first + "+1555,x,@61m1s,sent", ledger: `a? z="right"`, says: "outside-span line 3"},
		{name: "early", events: "a 0s " + ann, files: first + "+1555,x,@-61s,sent", ledger: `a? z="right"`, says: "lines 1 1 0"},
		{name: "a day late", events: "a 0s " + ann, files: first + "+1555,x,@25h1m,sent", ledger: `a? z="right"`},
		{name: "out of reach", events: "a 0s " + ann, files: first + "+1555,x,@25h2m,sent\n+1555,x,@-24h1s,sent", ledger: `z="right"`, says: "lines 1 0 2"},
		{name: "within", events: "a 0s " + ann, files: header + "+1555,x,@20h,sent", log: &daily, ledger: `a="x"`},
		{name: "days apart", events: "a 0s " + ann + ";b 24h " + ann + ";c 48h " + ann, files: header + "+1555,x,@24h5s,sent", ledger: `b="x"`},
		{name: "one line for two", events: "a 0s " + ann + ";b 1m " + ann, files: header + "+1555,x,@2m,sent", ledger: "a? b?", says: "shared-line"},
		{name: "close to one without a line", events: "a 0s " + ann + ";b 70m " + ann, files: header + "+1555,x,@71m,sent", ledger: "a? b?"},
		{name: "close to one with a line", events: "a 0s " + ann + ";b 70m " + ann, files: header + "+1555,x,@1s,sent\n+1555,y,@71m,sent", ledger: `a="x" b="y"`},
		{name: "close to one in doubt", events: "a 0s " + ann + ";b 1m " + ann + ";c 70m " + ann, files: header + "+1555,x,@2m,sent\n+1555,y,@71m,sent", ledger: "a? b? c?"},
		{name: "two lines for one", events: "a 0s " + ann, files: header + "+1555,x,@1m,sent\n+1555,x,@2m,sent", ledger: "a?", says: "several-lines"},
		{name: "a queue that stood", events: "a 0s " + ann + ";b 5h " + ann, files: header + "+1555,x,@5h1m,sent\n+1555,y,@5h1m,sent", ledger: "a? b?"},
		{name: "exports overlap", files: first + "\f" + first, ledger: `z="right"`, says: "lines 2 0 0"},
		{name: "one receipt", files: receipts + "bob,x,@1s,SM1\nbob,x,@9s,SM1", log: &withReceipt, ledger: `z="x"/SM1`},
		{name: "two receipts", files: receipts + "bob,x,@1s,SM1\nbob,x,@1s,SM2", log: &withReceipt, ledger: "z?"},
		{name: "respelled", events: "a 0s " + ann, files: first + "1555,x,@5s,sent", ledger: `a? z="right"`, says: "respelled"},
		{name: "no recipient", events: `a 0s {"to":null,"text":""}`, files: first + ",x,@5s,sent", ledger: `a? z="right"`},
		{name: "numbers", events: `a 0s {"to":42,"text":6062};b 0s {"to":1.5,"text":7}`, files: header + "42,6562,@5s,sent\n1.50,7,@5s,sent", ledger: "a=6562 b=7"},
		{name: "wrong type", events: `a 0s {"to":42,"text":6062}`, files: first + "42,much,@5s,sent", refused: true, says: "that is a number"},
		{name: "another unit", events: `a 0s {"to":42,"text":6062}`, files: first + "42,65.62,@5s,sent", o: seed.Options{SkipRejected: true}, ledger: `a? z="right"`, says: "unit may differ"},
		{name: "fractions", events: `a 0s {"to":42,"text":60};b 0s {"to":43,"text":1.5}`, files: header + "42,65.62,@5s,sent", ledger: "a=65.62"},
		{name: "rounded", files: first + "1.55E+10,x,@5s,sent", refused: true, says: "rounded"},
		{name: "failed", events: "a 0s " + ann, files: first + "+1555,x,@5s,undelivered\nbob,x,@0s,failed", ledger: `z="right"`, says: "not sent, by its Status:2"},
		{name: "all failed", files: header + "bob,x,@0s,failed", refused: true, says: "no line of the log counts as sent"},
		{name: "unknown status", files: first + "bob,x,@5s,queued", refused: true, says: "in [effects.sms.log]"},
		{name: "explained status", files: header + "bob,x,@5s,queued\nbob,y,@6s,relayed", log: &explained, ledger: `z="y"`},
		{name: "no time", files: first + "bob,x,,sent", refused: true, says: "SentDate is empty"},
		{name: "the handler fails", events: `a 0s {"broken":true};b 9h {"broken":true}`, files: first + "+1555,x,@5s,sent", ledger: `a? z="right"`, says: "unchecked:2"},
		{name: "no handler here", files: first, o: seed.Options{Handlers: record.Handlers{"mails": absent{}}}, refused: true, says: "no such program"},
		{name: "nobody's", files: header + "eve,x,@5s,sent", refused: true, says: `a line has to = "eve", and an effect of that time has to = "bob"`},
		{name: "another zone", files: header + "bob,x,@3h,sent", refused: true, says: "Check the time zone"},
		{name: "no events", files: header + "bob,x,@100h,sent", refused: true, says: "Import the events first"},
		{name: "a column lacks", files: "To,SentDate\nbob,@1s", refused: true, says: "effects.sms.log reads Body"},
		{name: "spelling of columns", files: "sent_date;TO;body\n@1s; bob ;right ", ledger: `z="right"`},
		{name: "two logs fit", files: first, o: seed.Options{Logs: twoKinds}, refused: true, says: "--kind"},
		{name: "the kind is named", files: first, o: seed.Options{Logs: twoKinds, Kind: "sms"}, ledger: `z="right"`},
		{name: "a list of JSON", files: `{"messages":[{"to":"bob","body":"x","sent_date":"@1s"}]}`, mapping: `events = "messages"`, ledger: `z="x"`},
		{name: "a program", files: `{"phone":"bob","at":"@1s"}`, mapping: `program = '{To: .phone, Body: "x", SentDate: .at}'`, ledger: `z="x"`},
		{name: "a key settles it", events: "a 0s " + ann + ";b 1m " + ann, files: header + "+1555,x,@2m,sent\fkey\n#a:sms", ledger: "a= b?", says: "review 1"},
		{name: "ids and receipts", events: "a 0s " + ann, files: "key,receipt,sent_at\n#a:sms,007,@1s\n#a:sms,,@2s\n#z:sms,,@1s", ledger: "a=/007 z="},
		{name: "ids and the log's receipts", files: "event_id,kind,To,Body,SentDate,Sid\n#z,sms,eve,x,@9h,SM1", log: &withReceipt, ledger: "z=/SM1"},
	} {
		x.stories++
		for event := range strings.SplitSeq(strings.TrimSuffix("z 0s "+bob+";"+c.events, ";"), ";") {
			fields := strings.SplitN(event, " ", 3)
			x.archive(fields[0], must(time.ParseDuration(fields[1])), fields[2])
		}
		o := c.o
		if o.Logs == nil {
			o.Logs = map[string]seed.Log{"sms": *cmp.Or(c.log, &byRecipient)}
		}
		for text := range strings.SplitSeq(c.files, "\f") {
			o.Files = append(o.Files, x.file(text))
		}
		if c.mapping != "" {
			o.Mapping = must(mapping.ReadEffects(x.file(c.mapping)))
		}
		t.Run(c.name, func(t *testing.T) {
			r, err := x.seed(t, o)
			said := fmt.Sprintln(err, r.Rejects, r.Ignored, r.Unmatched)
			if log := r.Logs["sms"]; log != nil {
				said += fmt.Sprintln("lines", log.Matched, log.Unclear, log.Stray, "review", log.Review)
				for _, review := range log.Reviews {
					said += fmt.Sprintln(review.Cause, "line", review.Line.Line)
				}
			}
			if got := x.ledger(); got != c.ledger || (err != nil) != c.refused || !strings.Contains(said, c.says) {
				t.Errorf("the ledger has %s, want %s and %q: %s", got, c.ledger, c.says, said)
			}
			if err != nil && o.Handlers == nil && !errors.Is(err, record.ErrUsage) {
				t.Errorf("no error of usage: %v", err)
			}
			if err == nil && r.Partial() != strings.Contains(c.ledger, "?") {
				t.Errorf("partial is %v", r.Partial())
			}
		})
	}
}

// TestP1_Seed_LogAndLedger: a log settles what waits in review, and neither doubts nor overwrites what the ledger
// knows.
func TestP1_Seed_LogAndLedger(t *testing.T) {
	x := newTexts(t)
	for _, name := range []string{"answered", "freed", "late", "other", "sent"} {
		x.archive(name, 0, `{"to":"`+name+`","text":"right"}`)
	}
	must(x.pool.Exec(t.Context(), `insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, resultado)
		values ('0-answered:sms', '0-answered', 'sms', 'concluido', 'r', '{"id": 1}'),
			('0-sent:sms', '0-sent', 'sms', 'concluido', 'r', null), ('0-freed:sms', '0-freed', 'sms', 'reservado', 'r', null)`))
	log := byRecipient
	log.Receipt = "Sid"
	o := seed.Options{
		Logs:    map[string]seed.Log{"sms": log},
		Files:   []string{x.file("To,Body,SentDate,Sid\nanswered,x,@1s,A\nfreed,x,@3h,F\nlate,x,@3h,L\nsent,x,@3h,S")},
		Unknown: &seed.Window{From: x.at(0), To: x.at(time.Second)},
	}
	r, err := x.seed(t, o)
	if got, l := x.ledger(), r.Logs["sms"]; err != nil || got != "answered= freed= late? other? sent=" ||
		l.Review != 1 || l.Reserved != 1 || r.Doubted != 1 || !reflect.DeepEqual(r.Kinds, []string{"sms"}) {
		t.Fatalf("the ledger has %s: %v, %+v, %+v", got, err, r, l)
	}
	log.Within = 4 * time.Hour
	o.Logs["sms"], o.Unknown = log, nil
	r, err = x.seed(t, o)
	if got := x.ledger(); err != nil || got != `answered= freed= late="x"/L other? sent=/S` || r.Settled != 1 {
		t.Errorf("with a longer span the ledger has %s: %v, %+v", got, err, r)
	}
}
