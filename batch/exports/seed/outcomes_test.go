package seed_test

import (
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"reprise.dev/reprise/batch/events/mapping"
	"reprise.dev/reprise/batch/exports/exportfile"
	"reprise.dev/reprise/batch/exports/seed"
	"reprise.dev/reprise/batch/record"
)

// logged begins a story with the events a, b and c, and returns the options for its files. In those, ID stands for the
// columns that identify an effect, and <a> for their values: an event id, or what a provider's log has instead.
func (x *texts) logged(hasIDs bool) func(files string, said exportfile.Meanings) seed.Options {
	x.stories++
	pairs := []string{"ID", "To,Body,SentDate"}
	if hasIDs {
		pairs[1] = "event_id"
	}
	for _, name := range []string{"a", "b", "c"} {
		x.archive(name, 0, `{"to":"`+name+`","text":"x"}`)
		cells, members := name+",x,@1s", `"To":"`+name+`","Body":"x","SentDate":"@1s"`
		if hasIDs {
			cells, members = "#"+name, `"event_id":"#`+name+`"`
		}
		pairs = append(pairs, "{<"+name+">", "{"+members, "<"+name+">", cells)
	}
	return func(files string, said exportfile.Meanings) seed.Options {
		o := seed.Options{Kind: "sms", Logs: map[string]seed.Log{"sms": byRecipient}, Meanings: said}
		for text := range strings.SplitSeq(strings.NewReplacer(pairs...).Replace(files), "\f") {
			o.Files = append(o.Files, x.file(text))
		}
		return o
	}
}

// recorded returns the events of the story whose effects count as sent.
func (x *texts) recorded() string {
	return strings.NewReplacer(`="x"`, "", "=", "", " ", "").Replace(x.ledger())
}

// TestP1_Seed_Outcomes: a seed obeys what a person says of any column, and names each other one that may show an unsent
// effect. Each case runs with event ids, and as a provider's log.
func TestP1_Seed_Outcomes(t *testing.T) {
	const (
		truths  = "ID,dispatched\n<a>,true\n<b>,false"
		times   = "ID,processed_on_utc\n<a>,@1s\n<b>,"
		codes   = "ID,response_code\n<a>,200\n<b>,500"
		ordered = "ID,order_status,sent_at\n<a>,completed,@1s\n<b>,completed,"
		nested  = `{<a>,"fault":null}` + "\n" + `{<b>,"fault":{"code":"E7"}}`
		omitted = `{<b>}` + "\n" + `{<a>,"meta":{"left":"@1s"}}`
	)
	x := newTexts(t)
	for _, c := range []struct {
		name, files, sent, notSent string // spaces separate the flags
		recorded, unclear, refusal string
	}{
		{name: "true and false", files: truths, recorded: "ab", unclear: `"dispatched=false" (1), "dispatched=true" (1) [false]`},
		{name: "false is named", files: truths, notSent: "dispatched=false", recorded: "a"},
		{name: "true is named", files: truths, notSent: "Dispatched=TRUE", recorded: "b"},
		{name: "false in another spelling", files: "ID,gone\n<a>,t\n<b>,f", notSent: "gone=false", recorded: "a"},
		{name: "harmless", files: truths, sent: "dispatched=*", recorded: "ab"},
		{name: "half explained", files: truths, sent: "dispatched=true", refusal: `"dispatched=false" (1)`},
		{name: "a misspelt value", files: truths, notSent: "dispatched=flase", refusal: `"dispatched=false" (1)`},
		{name: "a misspelt column", files: truths, notSent: "dispached=false", refusal: `"dispached" mean, but no line has`},
		{name: "a misspelt column that is sent", files: truths, sent: "dispached=*", refusal: `"dispached" mean, but no line has`},
		{name: "a misspelt member", files: omitted, notSent: "meta.lift=", refusal: "no line has that column"},
		{name: "times and blanks", files: times, recorded: "ab", unclear: `"processed_on_utc=" (1), "processed_on_utc=*" (1) []`},
		{name: "blanks are named", files: times + "\n<c>,@2s", notSent: "processed_on_utc=", recorded: "ac"},
		{name: "times are named", files: times, notSent: "processed_on_utc=*", recorded: "b"},
		{name: "only blanks are sent", files: times, sent: "processed_on_utc=", refusal: `"processed_on_utc=*" (1)`},
		{name: "codes", files: codes, recorded: "ab", unclear: `"response_code=200" (1), "response_code=500" (1) [500]`},
		{name: "a code is named", files: codes + "\n<c>,202", notSent: "response_code=500", recorded: "ac"},
		{name: "codes of a data frame", files: "ID,n\n<a>,200.0\n<b>,500.0", notSent: "n=500", recorded: "a"},
		{name: "another bad code", files: codes + "\n<c>,503", notSent: "response_code=500", refusal: `"response_code=503" (1)`},
		{name: "only another bad code", files: "ID,n\n<a>,503\n<b>,500", notSent: "n=500", refusal: `"n=503" (1)`},
		{name: "codes beside blanks", files: codes + "\n<c>,", notSent: "response_code=", refusal: `"response_code=500" (1)`},
		{name: "the order's status", files: ordered, recorded: "ab", unclear: `"sent_at=" (1), "sent_at=*" (1) []`},
		{name: "a flag outranks a status", files: ordered, notSent: "sent_at=", recorded: "a"},
		{name: "an error as an object", files: strings.ReplaceAll(nested, "fault", "error"), refusal: `"error=*" (1)`},
		{name: "that error is named", files: strings.ReplaceAll(nested, "fault", "error"), notSent: "error=*", recorded: "a"},
		{name: "an object in some lines", files: nested, recorded: "ab", unclear: `"fault=" (1), "fault=*" (1) [*]`},
		{name: "its member is named", files: nested, notSent: "fault.code=E7", recorded: "a"},
		{name: "an omitted member", files: omitted, notSent: "meta.left=", recorded: "a"},
		{name: "JSON in a cell", files: "ID,m\n<a>,\"{\"\"k\"\":1}\"\n<b>,\"{\"\"k\"\":0}\"", notSent: "m.k=0", recorded: "a"},
		{name: "a later item", files: `{<a>,"l":[1,2]}` + "\n" + `{<b>,"l":[1,3]}`, notSent: "l.1=3", recorded: "a"},
		{name: "two remarks", files: "ID,x (mail),x (sms)\n<a>,0,1\n<b>,0,0", notSent: "x(sms)=0", recorded: "a"},
		{name: "pages differ", files: "ID,x\n<a>,true\fID,x\n<b>,false", recorded: "ab", unclear: `"x=false" (1), "x=true" (1) [false]`},
		{name: "one table lacks it", files: times + "\fID,y\n<c>,7", notSent: "processed_on_utc=", recorded: "ac"},
		{name: "one file of JSON lacks it", files: times + "\f{<c>}", notSent: "processed_on_utc=", refusal: "no line has that column"},
		{name: "only in lines that are left out", files: "ID,x,why\n<a>,1,\n<b>,0,full", notSent: "x=0", recorded: "a"},
		{name: "no outcomes", files: "ID,n,total,cc,at,country\n<a>,1,1.50,,@1s,BR\n<b>,2,,c@d.example,@2s,NO", recorded: "ab"},
		{name: "failures alone", files: "ID,what\n<a>,bounce\n<b>,bounce", recorded: "ab", unclear: `"what=bounce" (2) [bounce]`},
		{name: "open", files: "ID,status\n<a>,sent\n<b>,open", recorded: "ab", unclear: `"status=open" (1) [open]`},
		{name: "opened", files: "ID,event\n<a>,delivered\n<b>,open", recorded: "ab"},
		{name: "a blank beside a proof", files: "ID,status,ok\n<a>,paid,t\n<b>,paid,", recorded: "ab", unclear: `"ok=" (1) []`},
		{
			name: "sent outranks an unknown status", files: "ID,x,state\n<a>,up,SP\n<b>,up,RJ", sent: "x=up",
			recorded: "ab", unclear: `"state=RJ" (1), "state=SP" (1) [RJ SP]`,
		},
		{name: "harmless proves nothing", files: "ID,x,state\n<a>,up,SP\n<b>,up,RJ", sent: "x=*", refusal: `"state=RJ" (1)`},
		{name: "sent and failed", files: "ID,x,status\n<a>,up,sent\n<b>,up,failed", sent: "x=up", refusal: "which you call sent"},
		{name: "a failure is named", files: "ID,status\n<a>,cancelled", sent: "status=cancelled", recorded: "a"},
		{name: "one status", files: "ID,status\n<a>,published\n<b>,published", recorded: "ab", unclear: `"status=published" (2) [published]`},
		{name: "one state", files: "ID,state\n<a>,SP\n<b>,SP", recorded: "ab", unclear: `"state=SP" (2) [SP]`},
		{name: "one event", files: "ID,event\n<a>,OrderPaid", recorded: "a", unclear: `"event=OrderPaid" (1) [OrderPaid]`},
		{name: "one status is named", files: "ID,status\n<a>,published", sent: "status=published", recorded: "a"},
		{name: "one status a page", files: "ID,status\n<a>,sent\fID,status\n<b>,queued", refusal: `"status=queued" (1)`},
		{name: "one status is left", files: "ID,status\n<a>,new\n<b>,queued", notSent: "status=new", refusal: `"status=queued" (1)`},
	} {
		for _, hasIDs := range []bool{true, false} {
			t.Run(fmt.Sprint(c.name, " ids=", hasIDs), func(t *testing.T) {
				said := exportfile.Meanings{Sent: strings.Fields(c.sent), NotSent: strings.Fields(c.notSent)}
				o := x.logged(hasIDs)(c.files, said)
				o.StopIfUnclear = true
				r, err := x.seed(t, o)
				if c.unclear != "" {
					if !errors.Is(err, seed.ErrUnclear) || x.ledger() != "" {
						t.Fatalf("got %v and the ledger %q, want a stop before anything is written", err, x.ledger())
					}
					o.StopIfUnclear = false
					r, err = x.seed(t, o)
				}
				var unclear []string
				for _, u := range r.Unclear {
					unclear = append(unclear, fmt.Sprint(u.Counts(), " ", u.Suspects))
				}
				if got := strings.Join(unclear, "; "); got != c.unclear || x.recorded() != c.recorded {
					t.Errorf("recorded %q with unclear %s, want %q with %s (%v)", x.recorded(), got, c.recorded, c.unclear, err)
				}
				if errors.Is(err, record.ErrUsage) != (c.refusal != "") || !strings.Contains(fmt.Sprint(err, r.Rejects), c.refusal) {
					t.Errorf("got %v %v, want %q", err, r.Rejects, c.refusal)
				}
			})
		}
	}
}

// TestP1_Seed_OutcomesAndSettings: a flag outranks the log's settings, and reaches what a program reads or makes.
func TestP1_Seed_OutcomesAndSettings(t *testing.T) {
	x := newTexts(t)
	o := x.logged(false)("ID,x\n<a>,up\n<b>,down\n<c>,late", exportfile.Meanings{Sent: []string{"x=late"}})
	log := byRecipient
	log.Sent, log.NotSent = []string{"x=up"}, []string{"x=down", "x=late"}
	o.Logs["sms"] = log
	if _, err := x.seed(t, o); err != nil || x.recorded() != "ac" {
		t.Errorf("recorded %q, want ac: %v", x.recorded(), err)
	}
	for flag, want := range map[string]string{"x=false": "a", "made=false": "a", "": "ab"} {
		o = x.logged(true)(`{<a>,"x":true}`+"\n"+`{<b>,"x":false}`, exportfile.Meanings{NotSent: strings.Fields(flag)})
		o.Mapping, o.StopIfUnclear = must(mapping.ReadEffects(x.file(`program = '{evento_id: .event_id, made: .x}'`))), true
		if r, err := x.seed(t, o); err != nil || x.recorded() != want {
			t.Errorf("with %q it recorded %q, want %q: %v %v", flag, x.recorded(), want, err, r.Rejects)
		}
	}
}

// TestP1_Seed_StatusThatIsAnObject: "*" covers such a status, unless one of its members says how the delivery ended.
func TestP1_Seed_StatusThatIsAnObject(t *testing.T) {
	x := newTexts(t)
	for lines, want := range map[string]string{
		`{<a>,"status":"sent"}` + "\n" + `{<b>,"status":{"why":"a"}}`:                     "a",
		`{<a>,"status":{"state":"sent"}}` + "\n" + `{<b>,"status":{"state":"delivered"}}`: "ab",
	} {
		o := x.logged(false)(lines, exportfile.Meanings{NotSent: []string{"status=*"}})
		if _, err := x.seed(t, o); err != nil || x.recorded() != want {
			t.Errorf("recorded %q, want %q (%v):\n%s", x.recorded(), want, err, lines)
		}
	}
}

// TestP1_Seed_AnyColumnName: whatever the column of an outcome is called, its unsent line is never recorded in silence,
// and a flag leaves out exactly that line.
func TestP1_Seed_AnyColumnName(t *testing.T) {
	type form struct {
		sent, unsent any
		flag         string
	}
	forms := []form{
		{true, false, "false"},
		{false, true, "true"},
		{"t", "f", "f"},
		{1, 0, "0"},
		{"Sim", "Não", "não"},
		{"@1s", nil, ""},
		{nil, "@1s", "*"},
		{"14/10/2026 12:30", "NULL", ""},
		{1791981005, 0, "0"},
		{"@1s", "0001-01-01T00:00:00Z", "0001-01-01T00:00:00Z"},
		{200, 500, "500"},
		{202, "ECONNRESET", "ECONNRESET"},
		{"250 2.0.0 OK", "550 no such user", "550 no such user"},
		{0, 30003, "30003"},
		{nil, "mailbox is full", "*"},
		{nil, map[string]any{"code": 7}, "*"},
		{[]any{}, []any{"full"}, "*"},
		{"email.sent", "email.bounced", "email.bounced"},
		{"relayed", "pending", "pending"},
		{"SM1", "", ""},
	}
	// The letter q keeps a name apart from those of the other columns, but not from those of statuses. A name must not
	// hold "ID", which [texts.logged] replaces.
	names := rapid.StringMatching(`[A-Za-zçã]{0,6}q[a-z0-9]{0,4}([ _-](at|ok|sent|error|status|[a-z]{1,5}))?`).
		Filter(func(name string) bool { return !strings.Contains(name, "ID") })
	x := newTexts(t)
	rapid.Check(t, func(t *rapid.T) {
		var (
			name   = names.Draw(t, "name")
			f      = rapid.SampledFrom(forms).Draw(t, "form")
			layout = rapid.SampledFrom([]string{"table", "lines", "nested", "sparse"}).Draw(t, "layout")
			unsent = rapid.SampledFrom([]string{"a", "b", "c"}).Draw(t, "unsent")
			hasIDs = rapid.Bool().Draw(t, "ids")
			file   strings.Builder
		)
		column := name
		switch layout {
		case "table":
			file.WriteString("ID," + name + "\n")
		case "nested":
			column = "data." + name
		}
		for _, event := range []string{"a", "b", "c"} {
			v := f.sent
			if event == unsent {
				v = f.unsent
			}
			file.WriteString(outcomeLine(layout, event, name, v))
		}
		options := x.logged(hasIDs)
		o := options(file.String(), exportfile.Meanings{})
		o.StopIfUnclear = true
		r, err := x.seed(t, o)
		isAsked := slices.ContainsFunc(r.Unclear, func(u exportfile.UnclearColumn) bool { return u.Column == column })
		isStatus := strings.Contains(strings.ToLower(name), "status")
		isJudged := errors.Is(err, record.ErrUsage) || len(r.Ignored) > 0 // by the rules for statuses
		if isLoud := isAsked || (isStatus && isJudged); !isLoud {
			t.Fatalf("recorded %q in silence (%v):\n%s", x.recorded(), err, &file)
		}
		said := exportfile.Meanings{NotSent: []string{column + "=" + f.flag}}
		if isStatus { // each value of a status needs its meaning
			said.Sent = []string{column + "=" + strings.Trim(fmt.Sprint(f.sent), "[]"), column + "=*"}
			if f.sent == nil {
				said.Sent[0] = column + "="
			}
		}
		o = x.logged(hasIDs)(file.String(), said)
		o.StopIfUnclear = true
		if _, err := x.seed(t, o); err != nil || x.recorded() != strings.Replace("abc", unsent, "", 1) {
			t.Fatalf("with %v it recorded %q (%v):\n%s", said, x.recorded(), err, &file)
		}
	})
}

// outcomeLine writes the line of an event with one more value.
func outcomeLine(layout, event, name string, v any) string {
	encoded, member := string(must(json.Marshal(v))), string(must(json.Marshal(name)))
	switch {
	case layout == "table":
		if text, isText := v.(string); isText || v == nil {
			encoded = text
		}
		var line strings.Builder
		_ = csv.NewWriter(&line).WriteAll([][]string{{"<" + event + ">", encoded}}) // a builder takes everything
		return line.String()
	case layout == "nested":
		return fmt.Sprintf(`{<%s>,"data":{"n":7,%s:%s}}`+"\n", event, member, encoded)
	case layout == "sparse" && v == nil:
		return "{<" + event + ">}\n"
	}
	return fmt.Sprintf("{<%s>,%s:%s}\n", event, member, encoded)
}
