package cmd

import (
	"encoding/csv"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"syscall"
	"testing"
)

// markAsUntyped leaves the repair as the migration leaves one of an earlier release.
func (s *couponShop) markAsUntyped() {
	s.t.Helper()
	s.want(exitDone, s.args()...)
	s.exec(`update reparo set sem_tipos = true`)
}

func TestRepairFile_Upgrade_KeepsTheTypesOfItsParameters(t *testing.T) {
	t.Parallel()
	for name, row := range map[string]struct{ column, statement, cast, former, typed string }{
		"a float is rounded": {
			"0.25::float8", "update results set said = round(amount * @x)", "@x::numeric", "263", "262",
		},
		"a time meets a day": {
			"placed_at", "update results set said = day >= @x", "@x::date", "true", "false",
		},
		"a real loses digits": {
			"12345.67::real", "update results set amount = @x, said = null", "(to_jsonb(@x) #>> '{}')::numeric",
			"12345.67", "12345.70",
		},
		"a list becomes a text": {
			"array['x']", "update results set said = @x", "(to_json(@x) #>> '{}')", `["x"]`, "{x}",
		},
		"a real becomes a text": {
			"1234567.9::real", "update results set said = @x", "(to_jsonb(@x) #>> '{}')", "1234567.9", "1.2345679e+06",
		},
		"a list of reals loses digits": {
			"array[1234567.9::real]", "update results set amounts = @x",
			"array(select jsonb_array_elements_text(to_jsonb(@x)))::numeric[]", "{1234567.9}", "{1234570}",
		},
		"a numeric is divided": {
			"5::numeric", "update results set said = (@x / 2)::int", "(to_jsonb(@x) #>> '{}')::integer", "2", "3",
		},
	} {
		for way, want := range map[string]string{"new": row.typed, "cast": row.former, "begun before": row.former} {
			t.Run(name+"/"+way, func(t *testing.T) {
				s := newCouponShop(t)
				s.exec(`delete from orders where id > 1; create table results (said text, amount numeric(12, 2), day date,
					amounts numeric[]);
					insert into results values (null, 1050, '2026-10-14')`)
				s.bookWith("id, "+row.column+" as x", row.statement)
				switch way {
				case "cast":
					s.edit("@x", row.cast)
				case "begun before":
					s.markAsUntyped()
				}
				s.repairs(exitDone, "", "--yes")
				s.wantText(`select coalesce(said, amounts::text, amount::text) from results`, want)
			})
		}
	}
}

func TestP26_RepairFile_RunningBalanceIsAskedAbout(t *testing.T) {
	s := newCouponShop(t)
	s.bookWith("id", "update orders set cents = cents + 1 where id >= @id")
	s.repairs(exitPartial, "fault:shared-rows", "--yes")
	s.wantCents("360")
	s.repairs(exitDone, "", "--yes", "--accept", "fault:shared-rows", "--accept", "doubt:many-rows")
	s.wantCents("396")
}

// TestP26_RepairFile_OtherAmountsForTheSameRowsStop: nothing tells this from a condition that lacks the id.
func TestP26_RepairFile_OtherAmountsForTheSameRowsStop(t *testing.T) {
	s := newCouponShop(t)
	s.exec(`update orders set email = case id % 2 when 0 then 'ann' else 'bob' end`)
	s.bookWith("id, email, id as fee", "update orders set cents = cents + @fee where email = @email")
	s.repairs(exitPartial, "fault:shared-rows", "--yes")
	s.wantCents("360")
}

func TestRepairFile_Upgrade_TotalOfOneBillIsComputedAnew(t *testing.T) {
	s := newCouponShop(t)
	s.exec(`update orders set email = 'k1'`)
	s.bookWith("id, email", "update orders set cents = 4 where 1 = 1 and email = @email and id = id + 0")
	answered := s.args("--yes", "--accept", "doubt:equal-requests", "--accept", "doubt:many-rows")
	if said := s.want(exitDone, answered...).out; strings.Contains(said, "shared-rows") {
		t.Errorf("the rows are called shared:\n%s", said)
	}
	s.wantCents("32")
}

// TestP26_RepairFile_EqualValuesHideNoLostCondition: no peer has other values, and a second run changes nothing.
func TestP26_RepairFile_EqualValuesHideNoLostCondition(t *testing.T) {
	s := newCouponShop(t)
	s.exec(`alter table orders add check (cents <> 1)`)
	for _, statement := range []string{
		"update orders set cents = 0 where id > 1", "update orders set cents = 5 + @none where id > 1",
		"update orders set cents = @none", "update orders set refund_id = @word",
		"update orders set cents = cents + 5 + @none where id = id and id > 1",
		"update orders set cents = cents + 5 + @none, by_card = false where id = id and id > 1 and by_card",
		"update orders set cents = 5 + @none where id = id and @word = 'no'",
	} {
		s.bookWith("id, 0 as none, 'no' as word", statement)
		s.repairs(exitDone, "")
		s.repairs(exitPartial, "fault:shared-rows", "--yes", "--canary", "0", "--accept", "doubt:equal-requests")
		s.wantCents("360")
	}
}

func TestRepairFile_Upgrade_ExportKeepsAColumnNamedAccount(t *testing.T) {
	s := newCouponShop(t)
	for columns, want := range map[string]string{"id, 700 + id as account": "701 done", "id": "done"} {
		s.path = strings.Replace(s.path, ".toml", "x.toml", 1)
		s.bookWith(columns, fmt.Sprintf("update orders set cents = %d where id = @id", len(columns)))
		s.repairs(exitDone, "", "--yes")
		lines, err := csv.NewReader(strings.NewReader(s.want(exitDone, "repair", s.path, "--export", "csv").out)).ReadAll()
		s.must(err)
		var cells []string
		for at, name := range lines[0] {
			if name == "account" || name == "row standing" {
				cells = append(cells, lines[1][at])
			}
		}
		if got := strings.Join(cells, " "); got != want || len(slices.Compact(slices.Sorted(slices.Values(lines[0])))) < len(lines[0]) {
			t.Errorf("the export of %s has the columns %v with %q, want %q and no name twice", columns, lines[0], got, want)
		}
	}
}

// sweepsAfter has a sweep read its configuration, and then holds it until something has been done.
func (s *site) sweepsAfter(do func()) {
	s.t.Helper()
	tx, err := s.pool.Begin(s.t.Context())
	s.must(err)
	defer tx.Rollback(s.t.Context())
	_, err = tx.Exec(s.t.Context(), `lock table reprise_migracao`)
	s.must(err)
	sweep, _, _ := s.start("sweep")
	s.until(`select exists (select from pg_locks where relation = 'reprise_migracao'::regclass and not granted)`)
	s.must(sweep.Process.Signal(syscall.SIGSTOP))
	s.must(tx.Rollback(s.t.Context()))
	do()
	s.must(sweep.Process.Signal(syscall.SIGCONT))
	_ = sweep.Wait() // The caller judges by what was sent.
}

func TestRepairFile_Upgrade_EmptyErrorsAreNoFailure(t *testing.T) {
	answers := []string{
		`{"updated": 1, "error": {"code": 0, "message": "OK"}}`, `{"ok": true, "errors": {"email": ["odd"]}}`,
		`{"errors": {"email": []}}`, `{"error": null, "errors": 0}`,
		`{"error": {"code": 7}}`, `{"errors": {"email": ["taken"]}}`, `{"ok": true, "success": false}`, `{"error": "no"}`,
	}
	s := newCouponShop(t)
	provider := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, answers[r.URL.Path[1]-'1'])
	}))
	defer provider.Close()
	s.write(`rows = "select id from orders"` + "\n[[step]]\nname = 'tag'\nrequest = '{path: \"/\\(.content.id)\"}'\nurl = '" + provider.URL + "'")
	s.want(exitPartial, s.args("--yes", "--canary", "0")...)
	s.wantText(`select string_agg(evento_id, ' ' order by evento_id) from efeito_aplicado where estado = 'incerto'`,
		"coupon/5 coupon/6 coupon/7 coupon/8")
}

func TestRepairFile_RequestMayAddToItsRow(t *testing.T) {
	s := newCouponShop(t, `'{body: "\(.content.id):\(.content.cents)"}'`,
		`'.content += {due: .content.cents} | {body: "\(.content.id):\(.content.due)"}'`)
	s.repairs(exitDone, "", "--yes")
	s.wantRepaired()
}

// TestRepairFile_Upgrade_ListsARepairWithoutAnAccount: an earlier release stored none. The mails have no undo.
func TestRepairFile_Upgrade_ListsARepairWithoutAnAccount(t *testing.T) {
	s := newCouponShop(t, "refused_statuses = [422]", "undo = 'update credits set cents = cents + 1 where email = @email and @id > 0'")
	for _, row := range []struct{ flags, want string }{
		{"", "coupon: complete"}, {"--undo --order 1", "coupon: part undone"}, {"--undo", "coupon: undone"},
	} {
		s.want(exitDone, s.args(strings.Fields(row.flags)...)...)
		s.want(exitDone, s.args(strings.Fields(row.flags+" --yes")...)...)
		s.exec(`update reparo set conta = null, conta_em = null`)
		s.prints(row.want, exitDone, "repair", "--list", "coupon")
	}
}
