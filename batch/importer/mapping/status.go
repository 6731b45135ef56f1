package mapping

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/importer/decode"
	"reprise.dev/reprise/batch/importer/value"
	"reprise.dev/reprise/batch/internal/heading"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/schema/bilingual"
)

// An effect that is recorded as sent is never sent, and one that is left out is sent again. So neither is guessed.

// Meanings are what a person says of statuses, each as COLUMN=VALUE. The value may be empty, or * for all others.
type Meanings struct{ Sent, NotSent []string }

// Patterns of names and values, in lower case and without signs.
var (
	statusName = regexp.MustCompile(`status|^(delivery)?(state|result|outcome)$|^(event|estado|situacao|evento|resultado)$`)
	sentFlag   = regexp.MustCompile(`^(is|was|foi)?(\w*mail|sms|message)?` +
		`(success(ful)?|succeeded|ok|delivered|sent|notified|published|processed|sucesso|entregue|enviad[oa])$`)
	failedFlag = regexp.MustCompile(`^(is|was|has|last)?(failed|failure|bounced|error|falhou|falha|erro)(at|em|code|message)?$`)
	sentTime   = regexp.MustCompile(`^((sent|delivered|published|processed|dispatched|notified)(at|on)|` +
		`datesent|sentdate|(enviad[oa]|entregue)em|dataenvio)$`)

	report = regexp.MustCompile(`^(delivery|result|response|status|entrega|resultado|resposta)$`) // may hold a status

	success = regexp.MustCompile(`^(sent|delivered|delivery|success(ful)?|succeeded|ok|done|completed?|paid|opened|open|` +
		`clicked|click|read|true|yes|2\d\d(\d{3})?(ok.*)?|enviad[oa]|entregue|sucesso|concluid[oa]|pag[oa]|verdadeiro|sim)$`)
	failure = regexp.MustCompile(`^((send|delivery|permanent)?(fail(ed|ure)?|error(ed)?)|dropped|(hard|soft)?bounced?|` +
		`undeliver(ed|able)|reject(ed)?|refused|declined|blocked|suppressed|cancell?ed|not(sent|delivered)|unsent|false|no|` +
		`[45]\d\d(\d{3})?(\D.*)?|falh(a|ou)|erro|(rejeitad|recusad|devolvid|bloquead|cancelad)[oa]|` +
		`nao(enviad[oa]|entregue)?|falso)$`)
	yes = regexp.MustCompile(`^(t|true|1|y|yes|s|sim|verdadeiro)$`)
	no  = regexp.MustCompile(`^(f|false|0|n|no|nao|falso)$`)
)

func isStatus(stem string) bool {
	return statusName.MatchString(stem) || sentFlag.MatchString(stem) || failedFlag.MatchString(stem)
}

// mostStatuses limits the values that are remembered, and named.
const mostStatuses = 20

type status struct{ column, value string }

type meaning int

const (
	unknown meaning = iota
	silent          // it says nothing of the delivery
	sent
	failed
	notSent // as a person says
)

type judgement struct {
	meaning
	note  error
	lines int64
}

// statuses is what one file has shown of deliveries.
type statuses struct {
	Meanings
	stems      map[string]string
	judged     map[status]*judgement
	expected   []string // the columns of statuses
	lines      int64    // without a sign of success
	others     int64    // lines with an unknown status beyond those in judged
	timeColumn string   // the column with the time of sending, if a line had one
	untimed    int64    // lines without one, or any other sign of success
	explainIn  string   // the table of the configuration that explains the statuses of a log
}

// said returns what a person says of a status. A value that is named goes before *.
func (m Meanings) said(s status, wildcard bool) meaning {
	names := func(said string) bool {
		column, text, _ := strings.Cut(said, "=")
		return heading.Stem(column) == heading.Stem(s.column) &&
			(wildcard && text == "*" || !wildcard && strings.EqualFold(text, s.value))
	}
	switch {
	case slices.ContainsFunc(m.NotSent, names):
		return notSent
	case slices.ContainsFunc(m.Sent, names):
		return sent
	}
	return unknown
}

// usual returns what a status means everywhere.
func (s status) usual() meaning {
	stem, word := heading.Stem(last(s.column)), heading.Fold(s.value)
	flag := sentFlag.MatchString(stem)
	_, untimely := value.ParseInstant([]byte(s.value), time.UTC)
	switch {
	case failedFlag.MatchString(stem) && (s.value == "" || no.MatchString(word)):
		return silent
	case failedFlag.MatchString(stem) && yes.MatchString(word):
		return failed
	case failedFlag.MatchString(stem), strings.HasPrefix(s.value, "-"):
		return unknown
	case failure.MatchString(word), flag && no.MatchString(word):
		return failed
	case success.MatchString(word), flag && (yes.MatchString(word) || untimely == nil):
		return sent
	}
	return unknown
}

func (x *statuses) judge(s status) *judgement {
	j := x.judged[s]
	if j == nil {
		j = &judgement{meaning: cmp.Or(x.said(s, false), s.usual(), x.said(s, true))}
		if len(x.judged) < mostStatuses {
			j.note = bilingual.Errorf("%s is %q, which counts as sent", "%s é %q, o que conta como enviado", s.column, s.value)
			x.judged[s] = j
		} else if j.meaning == unknown {
			x.others++
		}
	}
	return j
}

// filled returns a value without its spaces; "" for the ways in which exports write null.
func filled(v gjson.Result) string {
	text := strings.TrimSpace(v.String())
	if text == `\N` || strings.EqualFold(text, "null") {
		return ""
	}
	return text
}

// stem remembers [heading.Stem], because every line has the same names.
func (x *statuses) stem(name string) string {
	stem, known := x.stems[name]
	if !known {
		stem = heading.Stem(name)
		if len(x.stems) < mostMembers {
			x.stems[name] = stem
		}
	}
	return stem
}

// statusesOf returns the statuses of a line. One that it lacks and other lines have is empty.
func (x *export) statusesOf(line gjson.Result) (found []status) {
	add := func(name string, v gjson.Result) {
		if v.Type != gjson.JSON {
			found = append(found, status{name, value.Excerpt(filled(v))})
		}
	}
	line.ForEach(func(name, v gjson.Result) bool {
		if x.meet(name.Str) {
			add(name.Str, v)
		}
		if v.IsObject() && x.program == nil && report.MatchString(x.stem(name.Str)) && !x.uses(name.Str) {
			v.ForEach(func(inner, v gjson.Result) bool {
				if isStatus(x.stem(inner.Str)) {
					add(name.Str+"."+inner.Str, v)
				}
				return true
			})
		}
		return true
	})
	for _, said := range x.NotSent { // known in advance, so that it holds for the first lines too
		column, text, _ := strings.Cut(said, "=")
		if (text == "" || text == "*") && isStatus(x.stem(last(column))) {
			x.expect(column)
		}
	}
	for _, s := range found {
		x.expect(s.column)
	}
	for _, column := range x.expected {
		if !slices.ContainsFunc(found, func(s status) bool { return x.stem(s.column) == x.stem(column) }) {
			found = append(found, status{column, ""})
		}
	}
	return found
}

// expect notes a column of statuses, which earlier lines lacked.
func (x *statuses) expect(column string) {
	if len(x.expected) < mostStatuses && !slices.Contains(x.expected, column) {
		x.expected = append(x.expected, column)
		x.judge(status{column, ""}).lines += x.lines
	}
}

// last returns the last key of a path.
func last(path string) string { return path[strings.LastIndexByte(path, '.')+1:] }

// survey looks at the members of a line as the file has it, and reports whether it may be that of a delivery.
func (x *export) survey(c *decode.Document, line gjson.Result) bool {
	found := x.statusesOf(line)
	with := func(m meaning) int {
		return slices.IndexFunc(found, func(s status) bool { return x.judge(s).meaning == m })
	}
	if i := with(notSent); i >= 0 {
		c.Ignore(bilingual.Errorf("not sent, by its %s", "não enviado, pelo seu %s", found[i].column))
		return false
	}
	if i := with(failed); i >= 0 && x.log != nil { // a provider's log has every attempt
		c.Ignore(bilingual.Errorf("not sent, by its %s", "não enviado, pelo seu %s", found[i].column))
		return false
	} else if i >= 0 {
		c.Fail(value.CodeUndelivered,
			"%s is %q: a failed delivery, which no replay would send once it is recorded",
			"%s é %q: uma entrega que falhou, e que nenhum replay enviaria depois de registrada",
			found[i].column, found[i].value)
		return false
	}
	proven := with(sent) >= 0
	if !proven {
		x.lines++
	}
	for _, s := range found {
		if proven && s.value == "" { // it contradicts nothing
			continue
		}
		j := x.judge(s)
		j.lines++
		if j.meaning == sent && j.note != nil {
			c.D.Count(j.note)
		}
	}
	return x.timed(c, line, proven)
}

// timed looks at the time of sending, which an outbox leaves empty until it has sent. proven: a status says it has.
func (x *export) timed(c *decode.Document, line gjson.Result, proven bool) bool {
	var columns []string
	column, has := x.find(c, sentAt)
	if column.From != "" {
		columns = append(columns, column.From)
	}
	has = has && filled(c.Get(column.From)) != ""
	if has {
		x.timeColumn = column.From
	}
	line.ForEach(func(name, v gjson.Result) bool {
		if column.From == "" && x.program == nil && sentTime.MatchString(x.stem(name.Str)) {
			columns = append(columns, name.Str)
			if filled(v) != "" {
				x.timeColumn, has = name.Str, true
			}
		}
		return true
	})
	if has || proven {
		return true
	}
	for _, name := range append(columns, x.timeColumn) {
		switch x.said(status{name, ""}, false) {
		case sent:
			return true
		case notSent:
			c.Ignore(bilingual.Errorf("not sent, by its %s", "não enviado, pelo seu %s", name))
			return false
		}
	}
	x.untimed++
	if len(columns) > 0 && line.Get(columns[0]).Exists() {
		c.D.Count(bilingual.Errorf("%s is empty, which counts as sent while no line has a time",
			"%s está vazio, o que conta como enviado enquanto nenhuma linha tem horário", columns[0]))
	}
	return true
}

// unexplained returns the error for statuses of which nobody has said what they mean.
func (x *statuses) unexplained() error {
	var list []string
	for _, s := range slices.SortedFunc(maps.Keys(x.judged), func(a, b status) int {
		return cmp.Or(cmp.Compare(a.column, b.column), cmp.Compare(a.value, b.value))
	}) {
		if j := x.judged[s]; j.meaning == unknown && j.lines > 0 {
			list = append(list, fmt.Sprintf("%q (%d)", s.column+"="+s.value, j.lines))
		}
	}
	if x.timeColumn != "" && x.untimed > 0 {
		list = append(list, fmt.Sprintf("%q (%d)", x.timeColumn+"=", x.untimed))
	}
	if x.others > 0 {
		list = append(list, "…")
	}
	if list == nil {
		return nil
	}
	if x.explainIn != "" {
		return bilingual.Errorf(
			"some lines do not show whether their effect was sent: %s. Say for each value what it means, with "+
				`sent = ["COLUMN=VALUE"] or not_sent = ["COLUMN=VALUE"] in [%s]; the value may be empty, or * for all that are not known`,
			"algumas linhas não mostram se o efeito foi enviado: %s. Diga o que cada valor significa, com "+
				`sent = ["COLUNA=VALOR"] ou not_sent = ["COLUNA=VALOR"] em [%s]; o valor pode ser vazio, ou * para todos os desconhecidos`,
			strings.Join(list, ", "), x.explainIn).Because(replay.ErrUsage)
	}
	return bilingual.Errorf(
		"some lines do not show whether their effect was sent: %s. Say for each value what it means, with "+
			"--sent COLUMN=VALUE or --not-sent COLUMN=VALUE; the value may be empty, or * for all that are not known",
		"algumas linhas não mostram se o efeito foi enviado: %s. Diga o que cada valor significa, com "+
			"--sent COLUNA=VALOR ou --not-sent COLUNA=VALOR; o valor pode ser vazio, ou * para todos os desconhecidos",
		strings.Join(list, ", ")).Because(replay.ErrUsage)
}
