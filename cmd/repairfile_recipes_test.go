package cmd

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

const recipeTablesSQL = `
	alter table orders add coupon text default 'WINTER', add charge text, add discount int, add name text default 'A <b>',
		add is_synced boolean default false, add site int default 1;
	delete from orders where id > 2;
	update orders set charge = 'ch' || id, discount = cents, email = 'k' || id;
	create table parcels as select id, '+1202555010' || id as phone, false as is_told from orders;
	create table sites as select 1 as id, 'token-of-site' as token;
	create table deliveries as select id, 1 as endpoint, json_build_object('n', id) as payload, 'lost' as status,
		id as created_at from orders;
	create table listed as select ' ch2' as charge from generate_series(1, 2)`

// recipeAnswer has the members of every provider in the recipes.
const recipeAnswer = `{"id": "re_1", "MessageID": "m1", "sid": "SM1", "amount_refunded": %d, "currency": "eur",
	"amount": 100, "amount_captured": 100,
	"data": {"refundCreate": {"refund": {"id": "r1"}, "userErrors": []}}}`

func TestRepairFile_Recipes(t *testing.T) {
	t.Parallel()
	wanted := map[string][]string{
		"Refund only what support has not": {"amount=20&charge=ch2"},
		"Batches":                          {`{"inputs":[{"email":"k1"},{"email":"k2"}]}`},
		"An HTML mail at SendGrid":         {"Hello A &lt;b&gt;", "order 2."},
		"A refund at Stripe, and a mail at Postmark": {
			"amount=10&charge=ch1", "amount=20&charge=ch2", `"order":1,"refund":"re_1"`, `"order":2,"refund":"re_1"`,
		},
		"A text at Twilio":                         {"To=%2B12025550101", "To=%2B12025550102"},
		"GraphQL":                                  {`{"id":"ch1"}`, `{"id":"ch2"}`},
		"A file that cron runs each night":         {"ch1", "ch1", "ch2", "ch2"},
		"Customers' webhooks":                      {`{"n":1}`, `{"n":2}`},
		"A credential for each row":                {`"k1"} Bearer token-of-site`, `"k2"} Bearer token-of-site`},
		"A list from support or from the provider": {"amount=20&charge=ch2"},
	}
	for _, recipe := range strings.Split(textOfFile(t, "manual/recipes.md"), "\n## ")[1:] {
		title, _, _ := strings.Cut(recipe, "\n")
		t.Run(title, func(t *testing.T) {
			if got := playRecipe(t, recipe); !slices.EqualFunc(got, wanted[title], strings.Contains) {
				t.Errorf("the provider has got %q, want %q", got, wanted[title])
			}
		})
	}
}

func TestP1_RepairFile_TheRecipeKnowsAPartialCapture(t *testing.T) {
	columnsOf := func(page string) string {
		return regexp.MustCompile(`(?s)columns = '''\nif .body.amount_refunded.*?'''`).FindString(textOfFile(t, page))
	}
	columns := columnsOf("manual/recipes.md")
	if columns == "" || columns != columnsOf("manual/reads.md") {
		t.Fatalf("the two pages differ in their read: %s", columns)
	}
	s := newPaymentShop(t, "order by id", "and id < 5", "[[step]]",
		regexp.MustCompile(`columns = .*`).ReplaceAllLiteralString(chargeRead, columns))
	const capturedInPart = `answers {"amount": 5000, "amount_captured": 4000, "amount_refunded": %d, "currency": "eur"}`
	for charge, refunded := range map[string]int{"1": 0, "2": 1000, "3": 1030, "4": 40} {
		s.suffers(charge, fmt.Sprintf(capturedInPart, refunded))
	}
	wantPhrases(t, s.want(exitPartial, s.args("--yes")...).out, "captured in part")
	s.repairs(exitPartial, "unread-rows=2 held-groups=k1", "--yes")
	s.wantRefunded("1:10")
}

// playRecipe runs a file on two days, and returns the requests that were no reads.
func playRecipe(t *testing.T, recipe string) (got []string) {
	s := newCouponShop(t)
	var lock sync.Mutex
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		lock.Lock()
		defer lock.Unlock()
		if body, _ := io.ReadAll(r.Body); r.Method != http.MethodGet {
			got = append(got, string(body)+" "+r.Header.Get("Authorization"))
		}
		w.Header().Set("X-Message-ID", "m1")
		fmt.Fprintf(w, recipeAnswer, strings.Count(r.URL.Path, "ch1"))
	}))
	defer server.Close()
	s.exec(recipeTablesSQL + "; create table today as select date '2026-10-14' as day")
	s.env = append(s.env, "STRIPE=sk_made_up", "POSTMARK=made-up", "SENDGRID=made-up", "SHOP=made-up", "TWILIO=AC1:made-up")
	file := strings.ReplaceAll(blocksOf(recipe, "toml")[0], "current_date", "(table today)")
	s.exec(`create table endpoints as select 1 as id, '` + server.URL + `' as url, 'c2VjcmV0' as secret`)
	file = strings.ReplaceAll(file, `"recipient:url"`, "'recipient:url'\nallow_hosts = ['127.0.0.1']")
	s.write(regexp.MustCompile(`https://[\w.]+`).ReplaceAllString(file, server.URL))
	for _, program := range blocksOf(recipe, "jq") {
		s.must(os.WriteFile(filepath.Join(filepath.Dir(s.path), "mail.jq"), []byte(program), 0o600))
	}
	for range 2 {
		printed := s.want(exitDone, s.args()...).out + s.want(exitDone, s.args("--yes")...).out + s.exportedRows()
		if strings.Contains(printed, "token-of-site") {
			t.Errorf("a credential is printed:\n%s", printed)
		}
		s.exec(`update today set day = day + 1`)
	}
	lock.Lock()
	defer lock.Unlock()
	return slices.Sorted(slices.Values(got))
}

// The answers have the forms that the providers document for their lists.
func TestP27_RepairFile_TheRecipesFindALostAnswer(t *testing.T) {
	t.Parallel()
	lists := map[string]string{
		"/v1/refunds":        `{"object": "list", "has_more": false, "data": [{"id": "re_ID", "amount": ID0, "created": UNIX, "status": "succeeded"}]}`,
		"/messages/outbound": `{"TotalCount": 1, "Messages": [{"MessageID": "m-ID", "ReceivedAt": "ISO", "Status": "Sent"}]}`,
		"/2010-04-01/Accounts/ACCOUNT/Messages.json": `{"next_page_uri": null, "messages": [
			{"sid": "SMID", "body": "Your parcel is ready.", "date_created": "RFC", "status": "queued"}]}`,
	}
	for recipe, steps := range map[string]string{"A refund at Stripe": "4", "A text at Twilio": "2"} {
		t.Run(recipe, func(t *testing.T) {
			s := newCouponShop(t)
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if r.Method != http.MethodGet {
					w.WriteHeader(http.StatusInternalServerError) // No retry follows this answer, not even at Stripe.
					fmt.Fprint(w, `{"error": {"type": "idempotency_error"}}`)
					return
				}
				subject := r.FormValue("charge") + r.FormValue("metadata_refund_of") + r.FormValue("To")
				now := time.Now()
				fmt.Fprint(w, strings.NewReplacer("MessageID", "MessageID", "ID", subject[len(subject)-1:], "UNIX", fmt.Sprint(now.Unix()),
					"ISO", now.Format(time.RFC3339Nano), "RFC", now.Format(time.RFC1123Z)).Replace(lists[r.URL.Path]))
			}))
			defer server.Close()
			s.exec(recipeTablesSQL)
			s.env = append(s.env, "STRIPE=sk_made_up", "POSTMARK=made-up", "TWILIO=AC1:made-up")
			_, section, _ := strings.Cut(textOfFile(t, "manual/recipes.md"), "## "+recipe)
			s.write(regexp.MustCompile(`https://[\w.]+`).ReplaceAllString(blocksOf(section, "toml")[0], server.URL))
			s.want(exitDone, s.args("--yes")...)
			s.wantText(`select count(*)::text from efeito_aplicado where resultado ? 'recibo_informado'`, steps)
		})
	}
}
