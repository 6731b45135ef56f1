package incidents_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

// TestP27_Exports draws what really left, and repairs by an export of it. Nobody may get a message twice, and a message
// that did not arrive is sent or waits for a reviewer. A clean export needs no review.
func TestP27_Exports(t *testing.T) {
	const createNoticesSQL = `create table notices (id int primary key, recipient text, detail jsonb, at timestamptz)`
	playIncidents(t, createNoticesSQL, func(s *site) []string {
		played := &exportIncident{site: s, traffic: drawTraffic(s.seed), folder: s.t.TempDir()}
		server := httptest.NewServer(played)
		defer server.Close()
		played.setUp(server.URL)
		played.play()
		return slices.Compact(slices.Sorted(slices.Values(played.met)))
	})
}

// exportIncident is one drawn repair with an export. It is its own provider.
type exportIncident struct {
	*site
	*traffic
	lock           sync.Mutex // It guards the deliveries while a command runs.
	folder, config string
	isByFile       bool
	repairArgs     []string
	met            []string
}

func (i *exportIncident) ServeHTTP(response http.ResponseWriter, request *http.Request) {
	var body struct{ ID int }
	if err := json.NewDecoder(request.Body).Decode(&body); err != nil {
		response.WriteHeader(http.StatusBadRequest)
		return
	}
	i.lock.Lock()
	defer i.lock.Unlock()
	n := i.notices[body.ID-1]
	receipt := fmt.Sprint("own0", len(i.deliveries))
	i.deliveries = append(i.deliveries, &delivery{
		notice: n.id, receipt: receipt, recipient: i.addressOf(n.customer), detail: i.detailOf(n), at: time.Now().UTC(),
	})
	fmt.Fprintf(response, `{"id": %q}`, receipt)
}

func (i *exportIncident) setUp(url string) {
	for _, n := range i.notices {
		detail := `"Your bill"`
		if i.channel == byRefund {
			detail = i.detailOf(n)
		}
		i.exec(`insert into notices values ($1, $2, $3, $4)`, n.id, n.recipient, detail, n.at)
	}
	log := `log = { match = { recipient = "To", detail = "Detail" }, time = "Date" }`
	if i.channel == byText {
		log = `log = { match = { recipient = "To" }, time = "Date" }`
	}
	i.isByFile = !i.oneIn(4)
	i.say("%s, flaws %q, by a file: %v", i.channel, i.flaws, i.isByFile)
	if i.isByFile {
		i.repairArgs = []string{i.write("notices.toml", fmt.Sprintf(`rows = "select id, recipient, detail, at as time from notices"
			[[step]]
			name = "tell"
			url = %q
			%s`, url, log))}
		return
	}
	i.exec(`insert into evento_arquivado
		select id, 'notices/' || id, 'billed', id, 1, to_jsonb(notices) - 'at', at from notices`)
	i.repairArgs = []string{"--from", "2026-10-14", "--to", "2026-10-20"}
	i.config = fmt.Sprintf(`[handlers.notices]
		events = ["billed"]
		program = '{effects: [{kind: "tell", content: .payload}]}'
		[providers.carrier]
		url = %q
		[effects.tell]
		mode = "apply"
		provider = "carrier"
		%s`, url, log)
}

func (i *exportIncident) write(name, text string) string {
	path := filepath.Join(i.folder, name)
	must(i.t, os.WriteFile(path, []byte(text), 0o600))
	return path
}

func (i *exportIncident) play() {
	quality := "flawed"
	if len(i.flaws) == 0 {
		quality = "clean"
	}
	i.met = append(i.met, quality)
	r, isWarned := i.repair()
	if r.needs("export-doubt") || isWarned {
		i.met = append(i.met, quality+": a question or warning", quality+": a person")
	}
	isRefused := strings.Contains(i.lastOutput, "no line matches an effect") && len(i.flaws) > 0
	if (r.needs("export-doubt") || isRefused) && i.count(`select count(*) from efeito_aplicado`) > 0 {
		i.fail("recorded before the answer", "the ledger is not empty")
	}
	switch {
	case isRefused:
		i.met = append(i.met, "flawed: refused", "flawed: a person")
		return
	case i.hidesMessages && (r.needs("export-doubt") || isWarned):
		return // The flag would state something false, and so would a run that passes over the warning.
	case r.needs("export-doubt"):
		r, _ = i.repair("--sent-is-complete")
	}
	if i.judge(r) > 0 {
		i.met = append(i.met, quality+": a review", quality+": a person")
		if len(i.flaws) == 0 {
			i.fail("needless review", "the export is clean")
		}
	} else if !i.hidesMessages && !i.has("busy customer") && i.oneIn(4) {
		i.playLateFailures()
	}
}

// playLateFailures lets some messages fail after the repair, both the application's and Reprise's own.
func (i *exportIncident) playLateFailures() {
	i.met = append(i.met, "late failures")
	i.isCutOut = func(time.Time) bool { return false }
	failed := 0
	for _, d := range slices.Backward(i.deliveries) {
		if d.notice != 0 && d.failsAfter == 0 && (failed == 0 || i.oneIn(8)) {
			d.failsAfter = 3 * time.Second
			failed++
		}
	}
	before := len(i.deliveries)
	r, _ := i.repair()
	if inReview := i.judge(r); inReview != failed || len(i.deliveries) > before {
		i.fail("late failures", "%d failed, %d are in review, and %d were sent", failed, inReview, len(i.deliveries)-before)
	}
	for _, reason := range []string{"failed later", "may have failed"} {
		i.run(call{config: i.config, args: []string{"review", "resend", "--all", "--reason", reason, "--note", "bounced"}})
	}
	r, _ = i.repair("--sent-is-complete")
	if r.needs("new-plan") {
		r, _ = i.repair("--sent-is-complete")
	}
	if inReview := i.judge(r); inReview > 0 {
		i.fail("late failures", "%d are in review after their resend", inReview)
	}
}

func (i *exportIncident) repair(flags ...string) (r report, isWarned bool) {
	i.lock.Lock()
	export := i.export()
	i.lock.Unlock()
	if *incidentCount == 1 {
		i.say("%s", export)
	}
	flags = append(flags, "--sent", i.write("export.csv", export), "--yes", "--json", "--canary", "0")
	exitCode, stdout := i.run(call{config: i.config, args: slices.Concat([]string{"repair"}, i.repairArgs, flags)})
	var printed struct {
		report
		Warnings []string
	}
	_ = json.Unmarshal([]byte(stdout), &printed) // A refusal prints no report.
	printed.exitCode = exitCode
	i.say("      %v %q", printed.Needs, printed.Warnings)
	return printed.report, !i.isByFile && strings.Contains(strings.Join(printed.Warnings, " "), "without a message")
}

// judge compares what has arrived with what is owed, and returns the number of effects in review.
func (i *exportIncident) judge(r report) (inReview int) {
	i.lock.Lock()
	defer i.lock.Unlock()
	if r.exitCode != exitDone && !r.needs("uncertain") {
		i.fail("repair fails", "exit code %d", r.exitCode)
	}
	for _, n := range i.notices {
		waits := i.count(`select count(*) from efeito_aplicado where estado = 'incerto' and evento_id = 'notices/' || $1::int`, n.id)
		inReview += waits
		switch arrivals := i.arrivals(n.id); {
		case arrivals > 1:
			i.fail("repeated", "notice %+v has arrived %d times", n, arrivals)
		case arrivals == 0 && (waits == 0 || r.exitCode == exitDone):
			i.fail("lost", "notice %+v has not arrived", n)
		}
	}
	return inReview
}

func (i *exportIncident) count(sql string, args ...any) (count int) {
	must(i.t, i.database.QueryRow(i.t.Context(), sql, args...).Scan(&count))
	return count
}
