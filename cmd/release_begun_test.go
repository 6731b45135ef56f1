package cmd

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"

	"reprise.dev/reprise/batch/config"
	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/cmd/internal/repair/file"
)

// begunOrdersSQL gives each repair orders of its own, and each order an account and a site with a token. Each product
// of cents and rate is an even number and a half, which a float8 rounds down, and a numeric up.
const begunOrdersSQL = `
	create table orders (id bigint primary key, bug text not null, email text not null, charge text not null,
		cents bigint not null, rate float8 not null default 0.25, fee bigint, is_mended boolean not null default false,
		placed_at timestamptz not null default '2026-10-14T08:00Z');
	insert into orders (id, bug, email, charge, cents)
	select id, bug, 'customer' || id || '@example.com', 'ch_' || id, 8 * id + 2
	from (values ('retried', 1, 6), ('charged', 11, 16), ('pushed', 21, 25), ('synced', 31, 36))
		as bugs(bug, low, high), generate_series(low, high) id;
	create table accounts as select id, 0::bigint as balance, null::timestamptz as booked_for from orders;
	alter table accounts add primary key (id);
	create table sites as select id, 'token-of-' || id as token, 'Site ' || id as title from orders;
	alter table sites add primary key (id)`

// The parts of the files, none of which has "strict" or "like". NAME stands for the repair's name, and URL for the
// provider's address.
const (
	begunRows = `rows = "select id, email, charge, cents, id > 2 as wants_mail from orders where bug = 'NAME' and not is_mended"
`
	// begunRetries has a window that outlasts the fixtures.
	begunRetries = `on_failure = "retry"
deduplicates = true
dedup_window = "876000h"
`
	begunRefund = `
[[step]]
name = "refund"
url = "URL/refund"
request = '{body: {charge: .content.charge, amount: .content.cents}}'
receipt = "recibo"
timeout = "1m"
concurrency = 1
`
	// begunMail skips the first two orders, which are the only ones that the release takes beyond their refunds.
	begunMail = `
[[step]]
name = "mail"
when = "wants_mail"
url = "URL/mail"
request = '{body: {to: .content.email, refund: refund_receipt}}'
receipt = "recibo"
`
	begunPush = `
[[step]]
name = "push"
url = "URL/NAME"
recipient = "select token, title from sites where id = @id"
request = '{headers: {Authorization: "Bearer \(recipient.token)"}, body: {email: .content.email, site: recipient.title}}'
receipt = "recibo"
timeout = "1m"
concurrency = 1
`
	begunMark = `
[[step]]
name = "mark"
statement = "update orders set is_mended = true where id = @id and bug = 'NAME'"
`
	begunStatements = `rows = "select id, cents, rate, placed_at from orders where bug = 'NAME' and fee is null order by id"

[[step]]
name = "fee"
statement = "update orders set fee = round(@cents * @rate) where id = @id and fee is null"
concurrency = 1

[[step]]
name = "book"
statement = "update accounts set balance = balance + round(@cents * @rate), booked_for = @placed_at where id = @id"
`
)

// begunFiles are the repair files by their names.
var begunFiles = map[string]string{
	"retried": begunRows + begunRefund + begunRetries + begunMail + begunMark,
	"charged": begunStatements,
	"pushed":  begunRows + begunPush + begunMark,
	"synced":  begunRows + begunPush + begunRetries + begunMark,
}

const (
	retriedFile = "repair retried.toml --nothing-sent"
	chargedFile = "repair charged.toml --nothing-sent"
	pushedFile  = "repair pushed.toml --nothing-sent"
	syncedFile  = "repair synced.toml --nothing-sent"
)

// begunStory is the story of a team whose repair files have no "strict", and are all half-sent.
type begunStory struct {
	*story

	lock sync.Mutex
	// tokens has the header Authorization of each request that had one, by the request's key.
	tokens map[string][]string
}

func newBegunStory(t *testing.T) *begunStory {
	t.Helper()
	s := &begunStory{story: newStory(t), tokens: map[string][]string{}}
	// The counting provider keeps no headers, so its requests pass through the story.
	front := httptest.NewServer(http.HandlerFunc(s.noteToken))
	t.Cleanup(front.Close)
	s.provider.URL = front.URL
	s.write("reprise.toml", "")
	for name, text := range begunFiles {
		s.writeRepairFile(name, text, s.provider.URL)
	}
	return s
}

func (s *begunStory) noteToken(w http.ResponseWriter, r *http.Request) {
	if token := r.Header.Get("Authorization"); token != "" {
		key := r.Header.Get("Idempotency-Key")
		s.lock.Lock()
		s.tokens[key] = append(s.tokens[key], token)
		s.lock.Unlock()
	}
	s.provider.ServeHTTP(w, r)
}

// keyOfPush spells out the key that an earlier release sends for a step without "like".
func keyOfPush(repair string, order int) string {
	return fmt.Sprintf("%s/%d:%[1]s.push", repair, order)
}

// tellBegunFiles leaves the four repairs of begunFiles.
func (s *begunStory) tellBegunFiles() {
	s.exec(begunOrdersSQL)
	s.killAfterLostAnswer(retriedFile, keyOfRefund("retried", 3), keyOfRefund("retried", 4))
	s.enterOwnSchema()
	s.killAfterLostAnswer(pushedFile, keyOfPush("pushed", 23), keyOfPush("pushed", 24))
	s.killAfterLostAnswer(syncedFile, keyOfPush("synced", 33), keyOfPush("synced", 34))
	s.tellChargedFile()
}

// killAfterLostAnswer loses the answer to one request, and kills the repair while the provider has the next.
func (s *begunStory) killAfterLostAnswer(repair, lostKey, inFlightKey string) {
	s.expect(exitDone, repair)
	inFlightKey = s.sentKeyOf(inFlightKey)
	s.provider.Script(s.sentKeyOf(lostKey), faultprovider.ActThenFail)
	s.provider.Script(inFlightKey, faultprovider.ActThenHang)
	s.while(repair+" --yes --canary 0", syscall.SIGKILL, func(string) bool {
		return s.provider.Delivered(inFlightKey) > 0
	})
}

// tellChargedFile is killed between the two statements of order 14, whose account the application has locked.
func (s *begunStory) tellChargedFile() {
	application, err := s.pool.Begin(s.t.Context())
	s.must(err)
	_, err = application.Exec(s.t.Context(), `select from public.accounts where id = 14 for update`)
	s.must(err)
	s.while(chargedFile+" --yes", syscall.SIGKILL, func(string) bool {
		return s.int(`select count(fee) from public.orders where id = 14`) > 0
	})
	s.must(application.Rollback(s.t.Context()))
}

// begunStoredSQL lists what else no upgrade may change. It leaves out the looked-up values, which have the tokens.
const begunStoredSQL = `
	select (nome, primeira, criado_em, sem_tipos)::text from reparo
	union all select (simulacao_id, reparo, arquivo)::text from reparo_plano
	union all select (chave, resultado, tentativas, ao_falhar, deduplica_ate)::text from efeito_aplicado
	union all select begun::text from public.orders begun
	union all select account::text from public.accounts account
	union all` + storedSQL

// inheritBegunFiles migrates what [begunStory.tellBegunFiles] left in a release's database, for this test's provider.
func inheritBegunFiles(t *testing.T, folder string) *begunStory {
	t.Helper()
	s := newBegunStory(t)
	s.restore(filepath.Join(folder, "database.sql.gz"))
	s.enterOwnSchema()
	s.continueInPlace()
	s.migrateWhole(begunStoredSQL)
	for name, text := range begunFiles {
		then := s.meaningOfFile(name, text, s.providerOf(folder))
		formerDigests := s.digestsOfAddress(name)
		s.moveMeaning(then, s.meaningOfFile(name, text, s.provider.URL))
		for i, digest := range s.digestsOfAddress(name) {
			s.replaceStoredText(formerDigests[i], digest)
		}
	}
	s.replaceStoredText(s.providerOf(folder), s.provider.URL)
	s.abandonCallsInFlight()
	return s
}

// digestsOfAddress returns what is stored of a file's requests and depends on the provider's address. It spells out the
// deduplicator of an earlier release, because a retry needs the same one.
func (s *begunStory) digestsOfAddress(name string) (digests []string) {
	main := config.Default()
	loaded, err := file.Load(filepath.Join(s.dir, name+file.Suffix), &main)
	s.must(err)
	for _, step := range loaded.Steps {
		if step.Provider.URL != "" {
			deduplicator := sha256.Sum256([]byte(step.Provider.URL + "\x00Idempotency-Key\x00" + step.Provider.Request))
			digests = append(digests, step.Address(), step.Signature(), fmt.Sprintf("%x", deduplicator[:6]))
		}
	}
	return digests
}

// replaceStoredTextSQL has %[1]s for the former text, and %[2]s for the new one.
const replaceStoredTextSQL = `
	begin;
	set local session_replication_role = replica;
	update efeito_aplicado set deduplicador = '%[2]s' where deduplicador = '%[1]s';
	update reprocessamento set politica = replace(politica::text, '%[1]s', '%[2]s')::jsonb;
	update reparo set passos = replace(passos::text, '%[1]s', '%[2]s')::jsonb;
	update reparo_plano set arquivo = replace(arquivo::text, '%[1]s', '%[2]s')::jsonb;
	commit`

func (s *begunStory) replaceStoredText(former, now string) {
	s.exec(fmt.Sprintf(replaceStoredTextSQL, former, now))
}

// eachBegunStory gives a test the migrated database of each release that has played the story.
func eachBegunStory(t *testing.T, test func(s *begunStory)) {
	t.Helper()
	t.Parallel()
	eachReleaseWith(t, "begun", func(t *testing.T, folder string) { test(inheritBegunFiles(t, folder)) })
}

// TestRelease_BegunRequests requires the rest of the refunds under the release's keys, among them the two whose answers
// were lost. No mail had begun, so the mails may have any keys.
func TestRelease_BegunRequests(t *testing.T) {
	eachBegunStory(t, func(s *begunStory) {
		s.wantText(`select string_agg(chave || ' ' || estado, ', ' order by chave) from efeito_aplicado
			where tipo_efeito in ('retried.refund', 'retried.mail')`,
			"retried/1:retried.refund concluido, retried/2:retried.refund concluido, "+
				"retried/3:retried.refund reservado, retried/4:retried.refund reservado")
		s.expect(exitDone, retriedFile+" --yes", "The repair is complete")

		owed := map[string]int{}
		for order := 3; order <= 6; order++ {
			owed[keyOfRefund("retried", order)] = 1
			s.wantBody(keyOfRefund("retried", order), fmt.Sprintf(`{"amount":%d,"charge":"ch_%d"}`, 8*order+2, order))
		}
		var mails []string
		for _, key := range s.provider.Keys() {
			if owed[key] == 0 {
				owed[key] = 1
				mails = append(mails, s.provider.Count(key).Body)
			}
		}
		s.wantRequests(owed)
		slices.Sort(mails)
		owedMails := column(s.t, s.pool, `
			select format('{"refund":"%s","to":"%s"}', refund.resultado ->> 'recibo', paid.email)
			from public.orders paid join efeito_aplicado refund on refund.chave = 'retried/' || paid.id || ':retried.refund'
			where paid.id > 2`)
		slices.Sort(owedMails)
		if diff := cmp.Diff(owedMails, mails); diff != "" || len(mails) != 4 {
			s.t.Errorf("%d mails after the upgrade:\n%s", len(mails), diff)
		}
		s.wantText(`select count(*)::text from public.orders where is_mended`, "6")
	})
}

// TestRelease_BegunStatements requires that each statement runs once, and that the remaining rows get the types of
// parameters that the first ones had.
func TestRelease_BegunStatements(t *testing.T) {
	const chargesSQL = `
		select string_agg(concat(fee, '/', balance, case when booked_for <> placed_at then '!' end), ' ' order by id)
		from public.orders join public.accounts using (id) where bug = 'charged'`
	eachBegunStory(t, func(s *begunStory) {
		s.wantText(chargesSQL, "22/22 24/24 26/26 28/0 /0 /0")
		s.expect(exitDone, chargedFile+" --yes", "The repair is complete")
		s.wantText(chargesSQL, "22/22 24/24 26/26 28/28 30/30 32/32")
		s.wantText(`select count(booked_for)::text from public.accounts`, "6")
		s.wantRequests(map[string]int{})
	})
}

// TestRelease_BegunRecipients requires that each retry and resend has its key and the token of its site. The release
// has stored the tokens of all requests that it has begun.
func TestRelease_BegunRecipients(t *testing.T) {
	eachBegunStory(t, func(s *begunStory) {
		// The orders 25 and 36 have not begun, so they must get the new tokens.
		s.exec(`update public.sites set token = 'new-' || token where id in (25, 36)`)
		s.expect(exitDone, syncedFile+" --yes", "The repair is complete")

		s.expect(exitPartial, pushedFile+" --yes", "2 uncertain")
		s.expect(exitDone, "review decide "+keyOfPush("pushed", 23)+" resend --note lost --force")
		s.expect(exitDone, "review decide "+keyOfPush("pushed", 24)+" confirm --receipt seen --note seen --force")
		s.expect(exitDone, pushedFile+" --yes", "The repair is complete")

		owed := map[string]int{}
		tokens := map[string][]string{}
		for repair, orders := range map[string][]int{"pushed": {23, 25}, "synced": {33, 34, 35, 36}} {
			for _, order := range orders {
				key := keyOfPush(repair, order)
				owed[key] = 1
				tokens[key] = []string{s.text(fmt.Sprint(`select 'Bearer ' || token from public.sites where id = `, order))}
				s.wantBody(key, fmt.Sprintf(`{"email":"customer%d@example.com","site":"Site %[1]d"}`, order))
			}
		}
		s.wantRequests(owed)
		s.lock.Lock()
		defer s.lock.Unlock()
		if diff := cmp.Diff(tokens, s.tokens); diff != "" {
			s.t.Errorf("tokens after the upgrade:\n%s", diff)
		}
		s.wantText(`select count(*)::text from public.orders where is_mended`, "11")
	})
}
