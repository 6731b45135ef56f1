package cmd

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
)

// listLayout is one way to save a list of four refunds: an earlier one of somebody else, those of the shop's first two
// orders, and a later one. The zero value is plain CSV.
type listLayout struct {
	// line is the format of one line. It gets the receipt, the charge, the amount and the time.
	head, line, between, foot string
	times                     string
	// hoursAhead is the zone in which the times are written.
	hoursAhead int
	// charges are those of the earlier refund, of the three orders, and of the later refund.
	charges []string
	// edits are replacements in the whole text.
	edits    []string
	encoding encoding.Encoding
	// parts has for each file its first line, and the line after its last.
	parts [][2]int

	log, zoneFlag string
	flags         []string
	// want holds for both commands, unless wantOfMatch is set.
	want        listEnding
	wantOfMatch *listEnding
}

// listEnding without states and without a refusal is the right one: each order has one refund, and its receipt.
type listEnding struct {
	says      string
	isRefusal bool
	// states are those of the refunds in the ledger, if some are left to a person.
	states string
}

func refusal(says string) listEnding { return listEnding{says: says, isRefusal: true} }

func (l listLayout) allCharges() []string {
	if l.charges != nil {
		return l.charges
	}
	return []string{"5516178952460011", "8816178952467109", "8816178952468213", "8816178952469327", "5516178952460027"}
}

func (l listLayout) files() (texts []string) {
	charges := l.allCharges()
	sentAt := time.Date(2026, 1, 4, 17, 42, 5, 0, time.UTC).In(time.FixedZone("", l.hoursAhead*3600))
	line := func(receipt, charge, amount string, after time.Duration) string {
		at := sentAt.Add(after).Format(cmp.Or(l.times, time.RFC3339))
		if l.times == "unix" {
			at = fmt.Sprint(sentAt.Add(after).Unix())
		}
		return fmt.Sprintf(cmp.Or(l.line, "%s,%s,%s,%s,succeeded\n"), receipt, charge, amount, at)
	}
	lines := []string{
		line("re_7", charges[0], "3.00", -2*time.Hour), line("re_1", charges[1], "10.00", 0),
		line("re_2", charges[2], "20.00", time.Second), line("re_8", charges[4], "5.00", 2*time.Hour),
	}
	if l.parts == nil {
		l.parts = [][2]int{{0, len(lines)}}
	}
	for _, part := range l.parts {
		text := cmp.Or(l.head, "id,Charge,Amount,Created,Status\n") + strings.Join(lines[part[0]:part[1]], l.between) + l.foot
		text = strings.NewReplacer(l.edits...).Replace(text)
		// Each code page has the letters of its list.
		text, _ = cmp.Or(l.encoding, encoding.Nop).NewEncoder().String(text)
		texts = append(texts, text)
	}
	return texts
}

const (
	brazilianHead = "Código;Cobrança;Valor;Data;Situação\r\n"
	brazilianLine = "%s;%s;%s;%s;concluído\r\n"
	brazilianLog  = `{ match = { charge = "Cobrança" }, receipt = "Código" }`
	zonedHead     = "id,Charge,Amount,Booking Date,TimeZone,Status\n"
	skippedTotals = "list1 was skipped as a row of totals"
)

var (
	decimalCommas = []string{",", ";", ".00", ",00"}
	asWindows     = []string{"--encoding", "windows-1252"}
	dayFirst      = []string{"--dates", "day-first"}
	shortCharges  = []string{"0009001", "0004113", "0004114", "0004115", "0009002"}
)

var listLayouts = map[string]listLayout{
	"plain":          {},
	"UTF-8 with BOM": {encoding: unicode.UTF8BOM, edits: []string{"\n", "\r\n"}},
	"UTF-16 with tabs": {
		encoding: unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), edits: []string{",", "\t", "\n", "\r\n"},
	},
	"Windows-1252": {
		head: brazilianHead, line: brazilianLine, log: brazilianLog, encoding: charmap.Windows1252, flags: asWindows,
	},
	"Windows-1252 that nobody names": {
		head: brazilianHead, line: brazilianLine, log: brazilianLog, encoding: charmap.Windows1252,
		want: refusal("--encoding windows-1252"),
	},
	"Brazilian headings": {head: brazilianHead, line: brazilianLine, log: brazilianLog},
	"declared separator": {head: "sep=;\nid,Charge,Amount,Created,Status\n", edits: []string{",", ";"}},
	"decimal commas":     {edits: decimalCommas},
	"title rows":         {head: "Refunds\nAccount,Shop\n\nid,Charge,Amount,Created,Status\n", want: listEnding{says: "is line 4"}},

	"AM and PM": {
		times: "1/2/2006 3:04:05 PM", hoursAhead: -5, zoneFlag: "America/New_York", flags: []string{"--dates", "month-first"},
	},
	"years of two digits":     {times: "02/01/06 15:04", zoneFlag: "UTC", flags: dayFirst},
	"slashes in any order":    {times: "02/01/2006 15:04", zoneFlag: "UTC"},
	"dots":                    {times: "02.01.2006 15:04", hoursAhead: 1, zoneFlag: "Europe/Berlin"},
	"dots and a stated order": {times: "01.02.2006 15:04", zoneFlag: "UTC", flags: []string{"--dates", "month-first"}},
	"dots and a shown order": {
		times: "01.02.2006 15:04", zoneFlag: "UTC", edits: []string{"01.04.2026 19", "01.14.2026 19"},
	},
	"dots in the wrong order": {
		times: "01.02.06 15:04", zoneFlag: "UTC", edits: []string{"01.04.26 19", "01.14.26 19"},
		want: refusal("use --dates month-first"),
	},
	"date and time apart": {head: "id,Charge,Amount,Date,Time,Status\n", times: "2006-01-02,15:04:05", zoneFlag: "UTC"},
	"local times":         {times: time.DateTime, hoursAhead: -3, want: refusal("zone")},
	"serial times": {
		line: "%s,%s,%s,46026.7375%.0s,succeeded\n", want: refusal("time"),
	},
	"zone in a column":  {head: zonedHead, times: time.DateTime + ",CET", hoursAhead: 1},
	"zone by its name":  {head: zonedHead, times: time.DateTime + ",Europe/Berlin", hoursAhead: 1},
	"zone is not known": {head: zonedHead, times: time.DateTime + ",WIB", hoursAhead: 7, want: refusal("zone")},
	"PST of Manila":     {head: zonedHead, times: time.DateTime + ",PST", hoursAhead: 8, zoneFlag: "Asia/Manila"},
	"zone of the recipient": {
		head: "id,Charge,Amount,Created (UTC),TimeZone,Status\n", times: time.DateTime + ",CET",
	},

	"totals":                 {foot: "Total,,38.00,,", want: listEnding{says: "line 6 of"}},
	"totals without a label": {foot: ",,38.00,,\n", want: listEnding{says: skippedTotals}},
	"a line that is cut off": {
		foot: "re_3", want: refusal("ends in the middle"),
		wantOfMatch: &listEnding{says: "cannot be read: line 6", states: "concluido concluido incerto"},
	},
	"a line with only an amount": {foot: ",,30.00,,\n", want: refusal("Status=")},

	"ids as formulas":        {line: "=\"%s\",=\"%s\",%s,%s,succeeded\n"},
	"ids as quoted formulas": {line: `"=""%s""","=""%s""",%s,%s,succeeded` + "\n"},
	"ids after apostrophes":  {line: "'%s,'%s,%s,%s,succeeded\n"},
	"lost leading zeros": {
		charges: shortCharges, edits: []string{",000", ","}, want: refusal(`charge = "0004113"`), wantOfMatch: &listEnding{},
	},
	"ids with thousands": {
		charges: []string{"9001", "4113", "4114", "4115", "9002"}, edits: []string{",411", ",4.11"}, want: refusal("no line"),
	},
	"ids cut to 15 digits": {
		edits: []string{"467109", "467100", "468213", "468210", "460011", "460010", "460027", "460020"},
		want:  refusal("to 15 digits"),
	},
	"one id is cut": {
		edits: []string{"468213", "468210"}, want: listEnding{says: "to 15 digits", states: "concluido incerto concluido"},
	},
	"an id is cut to that of another order": {
		charges: []string{"5516178952460010", "8816178952467100", "8816178952468210", "8816178952468213", "5516178952460020"},
		want:    listEnding{says: "to 15 digits", states: "concluido incerto incerto"},
	},
	"neighbouring ids that are whole": {
		charges: []string{"5516178952460011", "8816178952467109", "8816178952468210", "8816178952468213", "5516178952460027"},
	},
	"ids with exponents": {
		edits: []string{"8816178952467109", "8.81618E+15", "8816178952468213", "8.81618E+15"},
		want:  refusal("a spreadsheet has rounded"),
	},

	"Stripe's page": {
		head: `{"object": "list", "data": [`, between: ",", foot: `], "has_more": false, "url": "/v1/refunds"}`, times: "unix",
		line: `{"id": %q, "object": "refund", "charge": %q, "amount": %s, "created": %s, "status": "succeeded"}`,
	},
	"Twilio's page": {
		head: "{\n\"end\": 3,\n\"messages\": [\n", between: ",\n", foot: "\n],\n\"next_page_uri\": null\n}\n",
		line: `{"sid": %q, "to": %q, "price": "-%s", "date_sent": %q, "status": "delivered"}`, times: time.RFC1123Z,
		charges: []string{"+14155550199", "+14155550101", "+14155550102", "+12125550173", "+14155550188"},
		log:     `{ match = { charge = "to" }, receipt = "sid" }`,
	},
	"SendGrid's page": {
		head: `{"messages": [`, between: ",", foot: "]}",
		line:    `{"msg_id": "%s.filterdrecv-5645d9c87f-6r2ch-1-5F.0", "to_email": %q%.0s, "last_event_time": %q, "status": "delivered"}`,
		charges: []string{"eve@example.com", "ann@example.com", "bob@example.com", "cy@example.com", "zed@example.com"},
		log:     `{ match = { charge = "to_email" }, receipt = "msg_id" }`,
	},
	"two files":              {parts: [][2]int{{2, 4}, {0, 2}}},
	"two files that overlap": {parts: [][2]int{{0, 3}, {1, 4}}},
	"a workbook": {
		head: "\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1", want: refusal("save its sheet as CSV UTF-8, and use that"),
	},
	"all at once": {
		head: "sep=;\r\nRelatório de estornos\r\n\r\nCódigo;Cobrança;Valor;Data;Hora;Fuso;Situação\r\n",
		line: "'%s;=\"%s\";R$ %s;%s;BRT;concluído\r\n", foot: "Total geral;;R$ 1.234,00;;;;\r\n;;;;;;\r\n",
		times: "02.01.06;3:04:05 PM", hoursAhead: -3, edits: []string{".00", ",00"}, encoding: charmap.Windows1252,
		parts: [][2]int{{0, 3}, {1, 4}}, log: brazilianLog, flags: asWindows, want: listEnding{says: skippedTotals},
	},
}

// However a list was saved, both commands either read it rightly, or say why they leave it to a person.
func TestP27_Lists_AsPeopleSaveThem(t *testing.T) {
	t.Parallel()
	for name, layout := range listLayouts {
		t.Run(name+"/repair", func(t *testing.T) {
			s := newListShop(t, layout)
			s.wantEnding(s.repairsWithList(), layout.want, "")
		})
		t.Run(name+"/match", func(t *testing.T) {
			skipUnlessDrawn(t, false)
			s := newListShop(t, layout)
			s.wantEnding(s.matchesList(), *cmp.Or(layout.wantOfMatch, &layout.want), "concluido incerto incerto")
		})
	}
}
