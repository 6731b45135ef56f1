package cmd

import (
	"crypto/sha256"
	"encoding/csv"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"

	"reprise.dev/reprise/batch/config"
	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/handler"
)

// overpaidOrdersSQL gives each repair orders of its own, two for each customer. The cents to refund are ten times the
// order's id.
const overpaidOrdersSQL = `
	create table orders (id bigint primary key, bug text not null, email text not null, charge text not null,
		cents bigint not null, refund_id text, placed_at timestamptz not null default '2026-10-14T08:00Z');
	insert into orders (id, bug, email, charge, cents)
	select id, bug, 'customer' || (id + 1) / 2 || '@example.com', 'ch_' || id, 10 * id
	from (values ('finished', 1, 6), ('half-sent', 11, 20), ('undone', 21, 26), ('edited', 31, 33))
		as bugs(bug, low, high), generate_series(low, high) id`

// The parts of the story's files. NAME stands for the repair's name, and URL for the provider's address.
const (
	fileRefund = `
rows = '''
  select id, email, charge, cents, placed_at as time from orders
  where bug = 'NAME' and refund_id is null order by id'''

[[step]]
name = "refund"
url = "URL/refund"
request = '{body: {charge: .content.charge, amount: .content.cents}}'
receipt = "recibo"
refused_statuses = [422]
timeout = "1m"
concurrency = 1
`
	fileLog = `log = { match = { charge = "Charge ID" }, within = "7d", receipt = "Refund ID" }
`
	fileReversal = `
[step.undo]
url = "URL/reverse"
request = '{body: {refund: refund_receipt}}'
refused_statuses = [422]
`
	fileNote = `
[[step]]
name = "note"
statement = "update orders set refund_id = @refund_receipt where id = @id and refund_id is null"
undo = "update orders set refund_id = null where id = @id and refund_id = @refund_receipt"
`
	fileMail = `
[[step]]
name = "mail"
per = "email"
url = "URL/mail"
request = '{body: {to: .content.email, cents: ([.content.rows[].cents] | add)}}'
`
)

// storyFiles are the repair files by their names, as they are at the end of the day.
var storyFiles = map[string]string{
	"finished":  fileRefund + fileLog + fileNote + fileMail,
	"half-sent": fileRefund + fileNote + fileMail,
	"undone":    fileRefund + fileReversal + fileNote,
	"edited":    fileRefund + fileNote,
}

const (
	finishedFile = "repair finished.toml --sent refunds.csv --sent-is-complete --nothing-sent"
	halfSentFile = "repair half-sent.toml --nothing-sent"
	undoneFile   = "repair undone.toml --nothing-sent"
	editedFile   = "repair edited.toml --nothing-sent"
	// besideOthers is for a repair that sends while another with equal steps has not ended.
	besideOthers = " --accept doubt:other-repair"
	// refundInFlight is the request that the provider has taken when the half-sent repair is killed.
	refundInFlight = "half-sent/16:half-sent.refund"
	// refusedReversal leaves its row undone only in part.
	refusedReversal = "undone@2/22:undone.refund.undo"
)

// newFileStory is the story of a team that has only repair files. The provider's export shows that support has
// refunded the orders 1 and 4 by hand.
func newFileStory(t *testing.T) *story {
	t.Helper()
	s := newStory(t)
	s.write("reprise.toml", "")
	for name, text := range storyFiles {
		s.writeRepairFile(name, text, s.provider.URL)
	}
	s.write("refunds.csv", "Refund ID,Charge ID,Created\n"+
		"re_hand_1,ch_1,2026-10-14T09:00:00Z\nre_hand_4,ch_4,2026-10-15T09:00:00Z\n")
	return s
}

func (s *story) writeRepairFile(name, text, address string) {
	s.t.Helper()
	s.write(name+file.Suffix, strings.NewReplacer("NAME", name, "URL", address).Replace(text))
}

// sentKeyOf returns the key that the provider gets for a step's first request. It is a digest if the step has a mark,
// which it lacks before its first plan, and for good if an earlier release has begun it without "like".
func (s *story) sentKeyOf(key string) string {
	_, kind, _ := strings.Cut(key, ":")
	mark := s.text(`select coalesce(max(passos -> '` + kind + `' ->> 'KeyMark'), '') from reprise.reparo`)
	if mark == "" {
		return key
	}
	return digestOfKey(mark, 0, key)
}

// digestOfKey spells out the keys that an earlier release has introduced, because providers remember them.
func digestOfKey(mark string, refusals int, key string) string {
	digest := sha256.Sum256(fmt.Appendf(nil, "%s %d %s", mark, refusals, key))
	return fmt.Sprintf("%x", digest[:16])
}

// namedByData matches the members of the objects whose names are steps, settings, columns, texts or a provider's.
var namedByData = regexp.MustCompile(`\.(Meaning|Rules|Effects|Request|Answer|Before|After|logs|notes)\.`)

// noteStep runs a command that must end with a code, and notes that code and the fields with fixed names.
func (s *story) noteStep(code int, line string) {
	s.t.Helper()
	found := surface{}
	s.must(found.addResult(line, s.expect(code, line)))
	for name := range found {
		if !namedByData.MatchString(name) {
			s.seen[name] = true
		}
	}
}

// tellFiles leaves the four repairs of storyFiles.
func (s *story) tellFiles() {
	s.exec(overpaidOrdersSQL)
	s.tellFinishedFile()
	s.tellUndoneFile()
	s.tellEditedFile()

	s.expect(exitDone, halfSentFile)
	inFlight := s.sentKeyOf(refundInFlight)
	s.provider.Script(inFlight, faultprovider.ActThenHang)
	s.while(halfSentFile+" --yes"+besideOthers, syscall.SIGKILL, func(string) bool {
		return s.provider.Delivered(inFlight) > 0
	})
}

// tellFinishedFile repairs the orders 1 to 6, and then order 7, whose customer has had the mail. A person says that
// this is right.
func (s *story) tellFinishedFile() {
	s.noteStep(exitDone, finishedFile+" --json")
	s.noteStep(exitDone, finishedFile+" --yes --json")
	s.exec(`insert into orders (id, bug, email, charge, cents)
		values (7, 'finished', 'customer1@example.com', 'ch_7', 70)`)
	s.expect(exitDone, finishedFile)
	s.noteStep(exitPartial, finishedFile+" --yes --canary 0 --json")
	s.noteStep(exitDone, "repair finished.toml --is-right 7 --json")
	s.noteStep(exitDone, finishedFile+" --json --yes") // The other sequence gives the proof lines of its own.
	s.noteStep(exitDone, "repair finished.toml --export csv")
}

// tellUndoneFile repairs the orders 21 to 26. It then undoes order 21, and of order 22 only the note.
func (s *story) tellUndoneFile() {
	s.expect(exitDone, undoneFile+" --yes")
	s.noteStep(exitDone, undoneFile+" --undo --order 21 --json")
	s.noteStep(exitDone, undoneFile+" --undo --order 21 --yes --json")
	s.provider.Script(s.sentKeyOf(refusedReversal), faultprovider.Refuse)
	s.expect(exitDone, undoneFile+" --undo --order 22")
	s.noteStep(exitPartial, undoneFile+" --undo --order 22 --yes --json")
	s.noteStep(exitDone, "repair undone.toml --export csv")
}

// tellEditedFile refunds the orders 31 to 33 a hundred times too much, and the orders 34 to 36 with a mended request.
// An earlier release calls that complete. Naming the first rows is a corrected result, so nothing is noted here.
func (s *story) tellEditedFile() {
	wrong := strings.Replace(storyFiles["edited"], "amount: .content.cents", "amount: (.content.cents * 100)", 1)
	s.writeRepairFile("edited", wrong, s.provider.URL)
	s.expect(exitDone, editedFile+" --yes"+besideOthers)

	s.writeRepairFile("edited", storyFiles["edited"], s.provider.URL)
	s.exec(`insert into orders (id, bug, email, charge, cents)
		select id, 'edited', 'customer' || (id + 1) / 2 || '@example.com', 'ch_' || id, 10 * id
		from generate_series(34, 36) id`)
	for _, line := range []string{editedFile, editedFile + " --yes" + besideOthers} {
		if r := s.call(line); r.code != exitDone && r.code != exitPartial {
			s.t.Fatalf("reprise %s: exit %d\n%s%s", line, r.code, r.out, r.errout)
		}
	}
}

// storeFiles also keeps each repair's list for finance, as the release has written it.
func (s *story) storeFiles(folder string) {
	lists := map[string]string{}
	for name := range storyFiles {
		lists[name] = s.financeList(name)
	}
	s.store(folder)
	for name, list := range lists {
		s.write(name+".csv", list)
	}
}

func (s *story) financeList(name string) string {
	s.t.Helper()
	return s.expect(exitDone, "repair "+name+".toml --export csv").out
}

// filesStoredSQL lists what else no upgrade may change.
const filesStoredSQL = `
	select (nome, primeira, criado_em, repousa_desde)::text from reparo
	union all select (posicao, resumo, aceito_por)::text from reparo_aceite
	union all select (simulacao_id, reparo, arquivo)::text from reparo_plano
	union all select (chave, resultado, contexto)::text from efeito_aplicado
	union all select overpaid::text from public.orders overpaid
	union all` + storedSQL

// inheritFiles migrates what [story.tellFiles] left in a release's database, for this test's provider.
func inheritFiles(t *testing.T, folder string) *story {
	t.Helper()
	s := newFileStory(t)
	s.restore(filepath.Join(folder, "database.sql.gz"))
	s.enterOwnSchema()
	s.continueInPlace()
	s.migrateWhole(filesStoredSQL)
	for name, text := range storyFiles {
		then := s.meaningOfFile(name, text, s.providerOf(folder))
		now := s.meaningOfFile(name, text, s.provider.URL)
		s.moveMeaning(then, now)
	}
	return s
}

// meaningOfFile leaves the file with that address.
func (s *story) meaningOfFile(name, text, address string) record.Meaning {
	s.writeRepairFile(name, text, address)
	main := config.Default()
	file, err := file.Load(filepath.Join(s.dir, name+file.Suffix), &main)
	s.must(err)
	c := file.Config()
	s.must(c.Add(&handler.Handler{File: file}))
	return c.Meanings()[name]
}

// TestRelease_Files migrates what [story.tellFiles] left in a release's database. The lists for finance are as they
// were, the finished repair stays complete, the half-sent one sends exactly the rest, and the undo goes on.
func TestRelease_Files(t *testing.T) {
	t.Parallel()
	eachReleaseWith(t, "files", func(t *testing.T, folder string) {
		s := inheritFiles(t, folder)
		for _, name := range []string{"finished", "half-sent", "undone"} {
			s.wantFinanceList(folder, name)
		}
		s.abandonCallsInFlight()
		s.expect(exitDone, "repair --list finished", "finished: complete")
		s.wantText(`select string_agg(distinct sem_tipos::text, ' ') from reparo`,
			fmt.Sprint(strings.Contains(folder, "53a7395")))

		s.expect(exitDone, finishedFile+" --yes", "The repair is complete")
		s.wantRequests(map[string]int{})
		s.wantFinanceList(folder, "finished")

		s.expect(exitPartial, halfSentFile+" --yes", refundInFlight)
		s.expect(exitDone, "review decide "+refundInFlight+" confirm --receipt re_seen --note seen --force")
		// The file keeps a sequence, so the note of the confirmed refund is late.
		s.expect(exitDone, halfSentFile+" --yes --accept doubt:late-row"+besideOthers, "The repair is complete")
		owed := s.halfSentOwedAfter(folder)
		s.wantRequests(owed)
		s.wantText(`select count(distinct refund_id)::text from public.orders where bug = 'half-sent'`, "10")
		// The release has refunded order 13, and today's program order 14.
		s.wantBody(s.sentKeyOf(keyOfHalfSentMail(7)), `{"cents":270,"to":"customer7@example.com"}`)

		const notedSQL = `select coalesce(string_agg(id::text, ' ' order by id), '') from public.orders
			where bug = 'undone' and refund_id is not null`
		s.wantFinanceList(folder, "undone")
		s.wantText(notedSQL, "23 24 25 26")
		s.expect(exitDone, "review resend "+refusedReversal+" --note mended")
		s.expect(exitDone, undoneFile+" --undo")
		s.expect(exitDone, undoneFile+" --undo --yes")
		s.wantText(notedSQL, "")
		list := s.readCSV(textOfFile(t, filepath.Join(folder, "undone.csv")))
		receipt := slices.Index(list[0], "refund receipt")
		for _, row := range list[2:] { // The release has undone the first row.
			key := fmt.Sprintf("undone@2/%s:undone.refund.undo", row[0])
			owed[key] = 1
			s.wantBody(key, fmt.Sprintf(`{"refund":%q}`, row[receipt]))
		}
		s.wantRequests(owed)

		// The release has called this repair complete.
		s.expect(exitPartial, editedFile+" --yes", "3 rows ran under an earlier file", "31, 32, 33")
		s.wantRequests(owed)
	})
}

// wantFinanceList requires each cell of the release's list in its place. Further columns may follow.
func (s *story) wantFinanceList(folder, name string) {
	s.t.Helper()
	then := s.readCSV(textOfFile(s.t, filepath.Join(folder, name+".csv")))
	now := s.readCSV(s.financeList(name))
	for i, row := range now {
		// An earlier release gave an undone step the time of its undo, which now has a column of its own.
		for at, title := range then[0] {
			step, isOutcome := strings.CutSuffix(title, " outcome")
			if !isOutcome || row[at] != "undone" || slices.Contains(then[0], step+" undo time") {
				continue
			}
			timeAt := slices.Index(then[0], step+" time")
			undoneAt := row[slices.Index(now[0], step+" undo time")]
			if row[timeAt] >= undoneAt {
				s.t.Errorf("step %s of row %s was sent at %s, and undone at %s", step, row[0], row[timeAt], undoneAt)
			}
			row[timeAt] = undoneAt
		}
		if i > 0 {
			now[i] = row[:len(then[0])]
		}
	}
	now[0] = now[0][:len(then[0])]
	if diff := cmp.Diff(then, now); diff != "" {
		s.t.Errorf("the list of %s after the upgrade:\n%s", name, diff)
	}
}

func (s *story) readCSV(text string) [][]string {
	s.t.Helper()
	rows, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	s.must(err)
	return rows
}

func (s *story) wantBody(key, want string) {
	s.t.Helper()
	if got := s.provider.Count(key).Body; got != want {
		s.t.Errorf("%s was sent as %s, want %s", key, got, want)
	}
}

// halfSentOwedAfter returns one request for each refund and each mail that the release had not delivered.
func (s *story) halfSentOwedAfter(folder string) map[string]int {
	t := s.t
	t.Helper()
	owed := map[string]int{}
	for order := 11; order <= 20; order++ {
		owed[fmt.Sprintf("half-sent/%d:half-sent.refund", order)] = 1
	}
	for key := range strings.FieldsSeq(textOfFile(t, filepath.Join(folder, "provider.txt"))) {
		delete(owed, key)
	}
	if len(owed) == 0 {
		t.Fatal("the release had sent every refund")
	}
	for customer := 6; customer <= 10; customer++ {
		owed[s.sentKeyOf(keyOfHalfSentMail(customer))] = 1
	}
	return owed
}

// keyOfHalfSentMail spells out the ledger's key that an earlier release gives a group, because no later one may
// change it.
func keyOfHalfSentMail(customer int) string {
	digest := sha256.Sum256(fmt.Appendf(nil, "customer%d@example.com", customer))
	return fmt.Sprintf("half-sent#email/%x:half-sent.mail", digest[:12])
}
