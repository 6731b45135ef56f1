package cmd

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

	"reprise.dev/reprise/ledger"
)

const (
	parcelText  = "Your parcel is ready."
	parcelsRows = `
		create table parcels (id int primary key, phone text, text_id text);
		insert into parcels select g, '+120255501' || 10 + g from generate_series(1, 8) g`
	noteOfText = `
[[step]]
name = "note"
statement = "update parcels set text_id = @sms_receipt where id = @id"
`
)

type sentText struct {
	ID      string    `json:"id"`
	To      string    `json:"to"`
	Text    string    `json:"text"`
	Created time.Time `json:"created"`
}

// textShop is the example of the manual, and a provider of texts that can be searched by number.
type textShop struct {
	*site
	path, url string

	lock sync.Mutex
	// faults has what becomes of some calls, which count from 1.
	faults map[int]string
	calls  int
	texts  []sentText
	// own has the texts that the calls have made.
	own []sentText
	// downFor is the number of look-ups that an outage lasts.
	downFor, callsInOutage int
	hasNextPage            bool
}

func phoneOf(parcel int) string { return fmt.Sprint("+120255501", 10+parcel) }

func (s *textShop) keep(to, text string, age time.Duration) sentText {
	s.texts = append(s.texts, sentText{fmt.Sprint("tx", 1000+len(s.texts)), to, text, time.Now().Add(-age)})
	return s.texts[len(s.texts)-1]
}

func (s *textShop) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.lock.Lock()
	defer s.lock.Unlock()
	switch {
	case r.Header.Get("Authorization") != "Bearer made-up":
		w.WriteHeader(http.StatusUnauthorized)
	case s.downFor > 0 && r.Method == http.MethodGet:
		s.downFor--
		w.WriteHeader(http.StatusServiceUnavailable)
	case s.downFor > 0:
		s.callsInOutage++
		w.WriteHeader(http.StatusServiceUnavailable)
	case r.Method == http.MethodGet:
		found := slices.DeleteFunc(slices.Clone(s.texts), func(one sentText) bool { return one.To != r.FormValue("to") })
		_ = json.NewEncoder(w).Encode(map[string]any{"texts": append([]sentText{}, found...), "has_more": s.hasNextPage})
	default:
		s.take(w, r)
	}
}

func (s *textShop) take(w http.ResponseWriter, r *http.Request) {
	var asked sentText
	_ = json.NewDecoder(r.Body).Decode(&asked)
	s.calls++
	fault := s.faults[s.calls]
	if fault == "dropped" {
		s.keep(asked.To, "Thanks, we have your payment.", 0)
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	s.own = append(s.own, s.keep(asked.To, asked.Text, 0))
	if fault == "outage" {
		s.downFor = 2
	}
	if fault != "" {
		w.WriteHeader(http.StatusGatewayTimeout)
	}
	_ = json.NewEncoder(w).Encode(s.own[len(s.own)-1])
}

// newTextShop has sent each number the same text a week ago.
func newTextShop(t *testing.T, faults map[int]string, edits ...string) *textShop {
	t.Helper()
	t.Parallel()
	s := &textShop{site: newStorySite(t, ledger.Keep, ""), path: filepath.Join(t.TempDir(), "ready.toml"), faults: faults}
	server := httptest.NewServer(s)
	t.Cleanup(server.Close)
	s.url = server.URL
	s.exec(parcelsRows)
	s.env = append(s.env, "SMS=Bearer made-up")
	for parcel := 1; parcel <= 8; parcel++ {
		s.keep(phoneOf(parcel), parcelText, 7*24*time.Hour)
	}
	s.write(edits...)
	return s
}

func (s *textShop) write(edits ...string) {
	s.t.Helper()
	edits = append(edits, "https://sms.example.com", s.url, `receipt = "id"`, `receipt = "id"`+"\nconcurrency = 1")
	example := blocksOf(textOfFile(s.t, "manual/look-up.md"), "toml")[0]
	s.must(os.WriteFile(s.path, []byte(strings.NewReplacer(edits...).Replace(example)+noteOfText), 0o600))
}

func (s *textShop) repair(code int) string {
	s.t.Helper()
	got := s.want(code, "repair", s.path, "--nothing-sent", "--canary", "0", "--yes")
	return got.out + got.errout
}

// wantNoted checks that the provider has taken some texts, each once, and that each row has its own receipt.
func (s *textShop) wantNoted(texts, noted int) {
	s.t.Helper()
	s.lock.Lock()
	defer s.lock.Unlock()
	var right int
	for _, text := range s.own {
		right += s.int(`select count(*) from parcels where (phone, text_id) = ($1, $2)`, text.To, text.ID)
	}
	if all := s.int(`select count(text_id) from parcels`); len(s.own) != texts || right != noted || all != noted {
		s.t.Errorf("%d texts, and %d rows with a receipt, %d with their own; want %d and %d", len(s.own), all, right, texts, noted)
	}
}

func (s *textShop) wantReasons(want string) {
	s.t.Helper()
	s.wantText(`select coalesce(string_agg(motivo, ' '), '') from efeito_aplicado where estado = 'incerto'`, want)
}

func TestP27_LookUp_ConfirmsWhatHasArrived(t *testing.T) {
	s := newTextShop(t, map[int]string{2: "lost", 4: "dropped", 6: "lost"})
	s.repair(exitPartial)
	s.wantNoted(7, 7)
	s.repair(exitPartial)
	s.wantReasons("resposta-503")

	s.endQuarantines()
	wantPhrases(t, s.repair(exitPartial), "unknown to provider")
	s.wantReasons(ledger.ReasonNotFound)
	s.wantNoted(7, 7)
	s.want(exitDone, "review", "decide", "resend", "--kind", "sms", "--reason", "unknown to provider", "--note", "absent")
	s.repair(exitDone)
	s.wantNoted(8, 8)
}

func TestP27_LookUp_OneAnswerResendsWhatIsAbsent(t *testing.T) {
	s := newTextShop(t, map[int]string{2: "dropped", 4: "dropped"})
	s.repair(exitPartial)
	s.endQuarantines()
	s.atTerminal(narrow, "repair", s.path, "--nothing-sent", "--canary", "0").
		answers("has none of these", "resend", noteQuestion, "", "Carry this out", "y").ends(exitDone)
	s.wantNoted(8, 8)
}

func TestP27_LookUp_IsTheProbeOfAnOutage(t *testing.T) {
	const withToken = `'{headers: {Authorization: recipient.token}, `
	s := newTextShop(t, map[int]string{3: "outage"}, `secret = "env:SMS"`, `recipient = "select token from accounts"`,
		`request = '{`, "request = "+withToken, `is null"`, `is null order by id"`)
	s.exec(`create table accounts as select 'Bearer made-up' as token`)
	s.repair(exitDone)
	s.wantNoted(8, 8)
	if s.callsInOutage != 0 {
		t.Errorf("%d calls have met the outage", s.callsInOutage)
	}
}

func TestP27_LookUp_HoldsTheCallsOfALaterRun(t *testing.T) {
	s := newTextShop(t, map[int]string{1: "lost"}, ".text == $text", ".txt == $text")
	s.exec(`delete from parcels where id > 1`)
	s.repair(exitPartial)
	s.exec(`insert into parcels values (2, $1)`, phoneOf(2))
	s.write()
	s.lock.Lock()
	s.downFor = 4
	s.lock.Unlock()
	s.run("repair", s.path, "--nothing-sent", "--canary", "0") // It shows the new plan.
	s.repair(exitDone)
	s.wantNoted(2, 2)
	if s.callsInOutage != 0 {
		t.Errorf("%d calls have met the outage", s.callsInOutage)
	}
}

// The provider drops the second text, and somebody sends that number another one. The third text arrives.
func TestP27_LookUp_AnotherTextConfirmsNothingWithoutSelect(t *testing.T) {
	s := newTextShop(t, map[int]string{2: "dropped", 3: "lost"}, ".content.text as $text | ", "", " | select(.text == $text)", "")
	s.repair(exitPartial)
	s.wantNoted(7, 7)
	s.wantText(`select count(text_id)::text from parcels`, "7")
}

func TestP27_LookUp_ATwinsTextConfirmsNothing(t *testing.T) {
	s := newTextShop(t, map[int]string{2: "dropped", 3: "lost"}, `is null"`, `is null order by id"`,
		`name = "sms"`, "name = 'sms'\nsequence = 'id'")
	s.exec(`update parcels set phone = $1 where id = 2`, phoneOf(1))
	s.exec(`update parcels set phone = $1 where id = 4`, phoneOf(3))
	s.want(exitPartial, "repair", s.path, "--nothing-sent", "--canary", "0", "--yes", "--accept", "doubt:equal-requests")
	s.wantNoted(7, 7)
	s.wantText(`select id::text from parcels where text_id is null`, "2")
}

func TestP27_LookUp_APartOfAListProvesNoAbsence(t *testing.T) {
	s := newTextShop(t, map[int]string{2: "lost", 4: "dropped"})
	s.hasNextPage = true
	s.repair(exitPartial)
	s.wantNoted(7, 7)
	s.endQuarantines()
	wantPhrases(t, s.repair(exitPartial), "only a part of its list")
	s.wantReasons("resposta-503")
}

func TestP27_LookUp_ThatFindsNothingProvesNoAbsence(t *testing.T) {
	s := newTextShop(t, map[int]string{2: "lost"}, ".text == $text", ".txt == $text")
	s.repair(exitPartial)
	s.endQuarantines()
	wantPhrases(t, s.repair(exitPartial), "either, which is done")
	s.wantReasons("resposta-504")
	s.write()
	s.repair(exitDone)
	s.wantNoted(8, 8)
}

func TestP27_LookUp_ThatIsUntestedProvesNoAbsence(t *testing.T) {
	s := newTextShop(t, map[int]string{1: "lost"}, ".text == $text", ".txt == $text")
	s.exec(`delete from parcels where id > 1`)
	s.repair(exitPartial)
	s.endQuarantines()
	wantPhrases(t, s.repair(exitPartial), "no step of this kind is done")
	s.wantReasons("resposta-504")
}

func TestP27_LookUp_OfAProviderOfTheConfiguration(t *testing.T) {
	s := newTextShop(t, map[int]string{1: "lost", 2: "dropped"})
	_, table, _ := strings.Cut(textOfFile(t, s.path), "[step.look_up]")
	table, _, _ = strings.Cut(table, "[[step]]")
	s.writeConfig(ledger.Keep, fmt.Sprintf(`
[handlers.parcels]
events = ["parcel.ready"]
program = '{effects: [{kind: "sms", content: .payload}]}'
[effects.sms]
mode = "apply"
on_failure = "review"
provider = "texts"
[providers.texts]
url = %q
secret = "env:SMS"
receipt = "id"
timeout = "2s"
concurrency = 1
request = '{body: {to: .content.phone, text: .content.text}}'
[providers.texts.look_up]%s`, s.url, table))
	s.exec(`insert into evento_arquivado select id, 'p' || id, 'parcel.ready', id, 1,
		jsonb_build_object('phone', phone, 'text', $1::text), now() - interval '1h' from parcels where id <= 3`, parcelText)
	s.cover("sms")
	s.want(exitDone, "replay", "queue", "--id", "a", "--positions", "1:3", "--apply")
	s.run("replay", "run", "a")
	s.run("sweep")
	s.wantReasons("resposta-503")
	s.endQuarantines()
	s.run("sweep")
	s.wantReasons(ledger.ReasonNotFound)
	s.wantText(`select count(*)::text from efeito_aplicado where estado = 'concluido'`, "2")
	s.wantNoted(2, 0)
}
