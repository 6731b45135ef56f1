package cmd

import (
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/pgtest"
)

// story is a day of work, told to today's program or to a release. The fixtures of releases are what it left, so steps
// may be added, and none changed.
type story struct {
	*site
	release string // its program; "": today's
	dir     string
	check   string // the id that CHECK stands for in a step: it has a date
	seen    surface
}

const storyConfig = `
[ledger]
sweep_age = "20m"
[effects.notificar-vendedor]
mode = "aplicar"
provider = "p"
[providers.p]
url = "%s/notify"
timeout = "2m"
concurrency = 1
refused_statuses = [422]
`

// storyConfigs are the files that add to storyConfig.
var storyConfigs = map[string]string{
	"reprise.toml": "",
	"wrong.toml":   "[commission]\ndivisor = 1000\n",
	"metrics.toml": "[metrics]\nlisten = \"127.0.0.1:0\"\n" + storySchedule,
	"night.toml":   storySchedule,
	"own.toml": `
[handlers.totals]
events = ["pedido.pago"]
program = '{state: {total: .payload.valorCentavos}}'
state = { table = "totals", key = "id", version = "version", columns = { total = "" }, measure = "total" }
`,
}

// storySchedule covers a day without events.
const storySchedule = "[[schedule]]\nname = \"night\"\nspec = \"0 3 29 2 *\"\ntask = \"queue\"\ndays_ago = 30000\n"

// storyExports are events of one order in each format. {n} counts from 1, and {n-1} from 0.
var storyExports = map[string]string{
	"csv": "posicao,id,tipo,pedido_id,versao,payload,ocorrido_em\n1{n}00,csv-{n},T,csv,{n},{},{time}",
	"axon": `{"global_index":2{n}00,"event_identifier":"axon-{n}","payload":"{}","payload_type":"T",` +
		`"time_stamp":"{time}","aggregate_identifier":"axon","sequence_number":{n-1}}`,
	"marten": `{"seq_id":3{n}00,"id":"marten-{n}","stream_id":"marten","version":{n},"data":{},"type":"T",` +
		`"timestamp":"{time}"}`,
	"messagedb": `{"global_position":4{n}00,"position":{n-1},"time":"{time}","stream_name":"pedido-messagedb",` +
		`"type":"T","data":{},"id":"messagedb-{n}"}`,
	"kurrentdb": `{"eventStreamId":"pedido-kurrentdb","eventNumber":{n-1},"eventType":"T","eventId":"kurrentdb-{n}",` +
		`"data":{},"created":"{time}"}`,
	"debezium": `{"after":{"id":"debezium-{n}","aggregatetype":"pedido","aggregateid":"debezium","type":"T",` +
		`"payload":"{}","timestamp":"{time}"},"source":{"connector":"postgresql","lsn":{n}},"op":"c"}`,
	"routed": `{"topic":"outbox.event.pedido","partition":0,"offset":{n},"tstype":"create","ts":179198100{n}000,` +
		`"headers":{"id":"routed-{n}","eventType":"T"},"key":"routed","payload":"{}"}`,
	"kcat": `{"topic":"t","partition":0,"offset":5{n}00,"tstype":"create","ts":179198100{n}000,"key":"kcat",` +
		`"payload":"{}"}`,
	"wrapped": `{"topic":"w","partition":0,"offset":6{n}00,"tstype":"create","ts":179198100{n}000,"key":"wrapped",` +
		`"payload":{"specversion":"1.0","id":"{n}","source":"/w","type":"T","subject":"wrapped","time":"{time}"}}`,
	"nats": `{"subject":"pedidos.nats.pago","seq":7{n}00,"data":"e30=","time":"{time}"}`,
	"cloudevents": `{"specversion":"1.0","id":"{n}","source":"/s","type":"T","subject":"cloudevents","time":"{time}",` +
		`"data":{}}`,
	"eventbridge": `{"id":"eventbridge-{n}","detail-type":"T","time":"{time}","detail":{"pedidoId":"eventbridge"}}`,
	"stripe": `{"id":"stripe-{n}","object":"event","created":179198100{n},"livemode":false,"type":"T",` +
		`"data":{"object":{"metadata":{"pedido_id":"stripe"}}}}`,
	"shopify": `{"headers":{"X-Shopify-Topic":"T","X-Shopify-Event-Id":"shopify-{n}"},` +
		`"body":{"id":"shopify","total_price":"1.50","currency":"BRL","updated_at":"{time}"}}`,
	"rails": `{"id":8{n}00,"event_id":"rails-{n}","event_type":"T","stream":"Pedidos$rails","position":{n-1},` +
		`"data":{},"created_at":"{time}"}`,
	"commanded": `{"event_number":9{n}00,"event_id":"commanded-{n}","stream_uuid":"pedido-commanded",` +
		`"stream_version":{n},"event_type":"T","data":{},"created_at":"{time}"}`,
	"segment": `{"type":"track","messageId":"segment-{n}","event":"T","properties":{"order_id":"segment"},` +
		`"timestamp":"{time}","originalTimestamp":"{time}"}`,
}

// storyLive is the position of the event that the live consumer processed.
const storyLive = 10_000

func newStory(t *testing.T) *story {
	t.Helper()
	s := &story{site: newSiteOn(t, pgtest.NewEmptyURL(t), ledger.Keep, ""), seen: surface{}}
	s.dir = filepath.Dir(s.config)
	for name, more := range storyConfigs {
		s.write(name, fmt.Sprintf(storyConfig, s.provider.URL)+more)
	}
	var day strings.Builder
	for i := 1; i <= 21; i++ {
		payload := `{"valorCentavos":10000,"percentual":5}`
		if i == 9 {
			payload = "{}"
		}
		fmt.Fprintf(&day, `{"posicao":%d,"id":"ev-%[1]d","tipo":"pedido.pago","pedido_id":"P-%[1]d","versao":1,`+
			`"payload":%s,"ocorrido_em":"2026-10-14T12:00:00Z"}`+"\n", i, payload)
	}
	s.write("day.ndjson", day.String())
	s.write("bad.ndjson", day.String()+"{\n")
	return s
}

func (s *story) write(name, text string) {
	s.t.Helper()
	s.must(os.WriteFile(filepath.Join(s.dir, name), []byte(text), 0o600))
}

// export writes the nth event of a format, and returns the file's name.
func (s *story) export(format string, n int) string {
	name := fmt.Sprintf("%s-%d", format, n)
	s.write(name, strings.NewReplacer("{n}", strconv.Itoa(n), "{n-1}", strconv.Itoa(n-1),
		"{time}", fmt.Sprintf("2026-10-14T12:30:0%dZ", n)).Replace(storyExports[format])+"\n")
	return name
}

func (s *story) begin(line string) (cmd *exec.Cmd, out, errout *output) {
	s.t.Helper()
	cmd = s.command(strings.Fields(strings.NewReplacer("URL", s.provider.URL, "CHECK", s.check).Replace(line))...)
	if s.release != "" {
		cmd.Path = s.release
	}
	out, errout = new(output), new(output)
	cmd.Dir, cmd.Stdout, cmd.Stderr = s.dir, out, errout
	s.must(cmd.Start())
	limit := endBy(cmd, 3*time.Minute)
	s.t.Cleanup(func() {
		limit.Stop()
		_ = cmd.Process.Kill() // it has ended, unless the test failed
	})
	return cmd, out, errout
}

func (s *story) call(line string) result {
	s.t.Helper()
	cmd, out, errout := s.begin(line)
	_ = cmd.Wait() // ProcessState has the exit code
	return result{cmd.ProcessState.ExitCode(), out.String(), errout.String()}
}

// expect runs a command that must end with a code, and say some texts.
func (s *story) expect(code int, line string, texts ...string) result {
	s.t.Helper()
	r := s.call(line)
	if r.code != code ||
		slices.ContainsFunc(texts, func(t string) bool { return !strings.Contains(r.out+r.errout, t) }) {
		s.t.Fatalf("reprise %s: exit %d, want %d and %q\n%s%s", line, r.code, code, texts, r.out, r.errout)
	}
	return r
}

// steps runs a command a line, and notes its exit code and its fields. A release skips what it does not know.
func (s *story) steps(lines string) {
	s.t.Helper()
	for line := range strings.Lines(strings.TrimSpace(lines)) {
		line = strings.TrimSpace(line)
		r := s.call(line)
		if r.code == exitError || r.code == exitUsage {
			s.t.Logf("reprise %s: exit %d: %s", line, r.code, r.errout)
		}
		if r.code != exitUsage && !strings.Contains(r.out, "Usage:") {
			// The last release needed no word about an export's gaps, and the results must still have its form.
			s.must(s.seen.addResult(strings.Replace(line, " "+isComplete, "", 1), r))
		}
	}
}

// while runs a command until something has come about, and then sends it a signal.
func (s *story) while(line string, signal syscall.Signal, holds func(log string) bool) {
	s.t.Helper()
	cmd, _, errout := s.begin(line)
	s.waitUntil(line+" does its work", func() bool { return holds(errout.String()) })
	s.must(cmd.Process.Signal(signal))
	_ = cmd.Wait() // ProcessState has the exit code
	if signal != syscall.SIGKILL {
		s.seen.add("exit %s: %d", line, cmd.ProcessState.ExitCode())
	}
}

// consume has the live consumer process a new event.
func (s *story) consume(line string, position int) {
	s.t.Helper()
	s.exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		select $1::int, 'ev-' || $1::int, tipo, 'P-' || $1::int, 1, payload, ocorrido_em
		from evento_arquivado where posicao = 1`, position)
	s.while(line, syscall.SIGTERM, func(string) bool {
		return s.int(`select count(*) from reprocessamento_checkpoint where ultima_posicao = $1`, position) > 0
	})
}

// tell leaves these events: 1 to 8 applied with a wrong divisor, of which 1 is confirmed, 2 discarded, 3 and 4
// uncertain, and 5 refused; 9 poison; 1 to 12 simulated; 13 to 16 approved and paused; 17 to 20 in a killed apply.
func (s *story) tell() {
	for i := 1; i <= 4; i++ {
		s.provider.Script(effectKey(i), faultprovider.ActThenFail)
	}
	s.provider.Script(effectKey(5), faultprovider.Refuse)
	s.steps(`
		migrate --json
		import day.ndjson --dry-run --json
		import day.ndjson --json
		import bad.ndjson --json
		replay queue --id first --positions 1:8 --partitions 1 --apply --config wrong.toml --json
		replay run first --config wrong.toml --json
		review decide ev-1:notificar-vendedor confirm --note early
		review decide ev-1:notificar-vendedor confirm --note seen --force --json
		review decide ev-2:notificar-vendedor discard --note unwanted --force
		replay queue --id sim --positions 1:12 --partitions 1 --limit-effects 100
		replay queue --id sim --positions 1:2
		replay run sim --json
		replay queue --id next --positions 13:16 --partitions 1
		run --once --json
		replay approve next --id paused --json
		replay pause paused
		replay resume paused --json
		replay pause paused --json
		replay run paused
		replay queue --id dropped --positions 21:21
		replay cancel dropped --json`)
	s.exec(`create table totals (id text primary key, version bigint not null, total bigint not null)`)
	s.steps(`
		replay queue --id own --positions 1:2 --partitions 1 --config own.toml
		replay run own --config own.toml`)
	for _, format := range slices.Sorted(maps.Keys(storyExports)) {
		s.steps("import " + s.export(format, 1))
	}
	s.consume(fmt.Sprint("live --from ", storyLive-1), storyLive)
	s.read()
	s.scrape()

	s.provider.Script(effectKey(19), faultprovider.ActThenHang)
	s.expect(exitDone, "replay queue --id killed --positions 17:20 --partitions 1 --apply")
	s.while("replay run killed", syscall.SIGKILL, func(string) bool { return s.provider.Delivered(effectKey(19)) > 0 })
}

// read runs the commands that print data.
func (s *story) read() {
	s.must(os.Rename(newKey(s.t).private, filepath.Join(s.dir, "seal.pem")))
	s.write("sent.csv", "key\n"+effectKey(21)+"\n")
	s.write("cases.json", `{"name":"c","event":{"type":"pedido.pago","key":"P","payload":{}},"expect":{"state":1}}`)
	s.steps(`
		replay queue --from 2026-10-14 --to 2026-10-15 --type pedido.pago --order P-1 --dry-run --json
		replay list --json
		replay show first --json
		replay show nothing
		replay approve sim --dry-run --json
		replay diff sim --json
		replay diff sim --mismatched --json
		replay diff sim --export json
		replay diff sim --export csv
		replay diff sim --export csv-legacy
		replay diff sim --mismatched --export csv
		replay diff own --export csv --config own.toml
		replay compare first sim --json
		replay compare first sim --export csv
		replay compare first sim --export json
		replay events sim --outcome unchanged --json
		replay revert first --json
		review list --json
		review show ev-1:notificar-vendedor --json
		review log --json
		effects --outcome refused --json
		effects --outcome applied --replay sim --json
		explain P-1 --json
		history P-1 --json
		live failures --json
		report sim --json
		verify --json
		verify --positions 10000:10000 --json
		verify --chain --json
		chain sign --key seal.pem
		sweep --json
		handler list --json
		handler show totals --config own.toml --json
		handler try ev-1 --json
		handler test cases.json --json
		ledger seed sent.csv --json
		purge --older-than 30000d --json
		recover --json
		four-eyes --json
		provider counts URL --json
		provider delivered URL nothing
		config check --config night.toml --json
		status --json
		schedule run night --config night.toml --json
		schedule list --config night.toml --json`)
	const misuse = "replay queue --positions 1-2"
	s.seen.add("exit %s: %d", misuse, s.call(misuse).code)
}

// scrape notes the metrics of a runner that has called a provider.
func (s *story) scrape() {
	s.expect(exitDone, "replay queue --id last --positions 21:21 --partitions 1 --apply")
	metrics := regexp.MustCompile(`http://127\.0\.0\.1:\d+/metrics`)
	s.while("run --config metrics.toml", syscall.SIGTERM, func(log string) bool {
		address := metrics.FindString(log)
		if address == "" || s.int(`select count(*) from reprocessamento where estado in ('enfileirado', 'executando')`) > 0 {
			return false
		}
		request, err := http.NewRequestWithContext(s.t.Context(), http.MethodGet, address, http.NoBody)
		s.must(err)
		answer, err := http.DefaultClient.Do(request)
		s.must(err)
		defer answer.Body.Close()
		text, err := io.ReadAll(answer.Body)
		s.must(err)
		s.seen.addMetrics(string(text))
		return true
	})
	s.steps("replay revert last --confirm last --json")
	s.steps(`
		stop --kind other --json
		lift --kind none --note test --json
		lift --kind other --note test --json
		review discard nothing --note test --json`)
}
