package cmd

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/schema/failpoint"
)

// statementCounter counts the statements of a pool, apart from those that begin and end a transaction.
type statementCounter struct{ atomic.Int64 }

func (c *statementCounter) TraceQueryStart(ctx context.Context, _ *pgx.Conn, d pgx.TraceQueryStartData,
) context.Context {
	if strings.Contains(d.SQL, "from") {
		c.Add(1)
	}
	return ctx
}

func (*statementCounter) TraceQueryEnd(context.Context, *pgx.Conn, pgx.TraceQueryEndData) {}

func TestCost_EndedRepairIsCountedOnce(t *testing.T) {
	s := newCouponShop(t)
	var statements statementCounter
	config := s.pool.Config()
	config.ConnConfig.Tracer = &statements
	pool, err := pgxpool.NewWithConfig(t.Context(), config)
	s.must(err)
	defer pool.Close()
	var cache status.RepairCache
	// look reads as a dashboard does, and compares that with a count from nothing.
	look := func(when string, state status.RepairState, isKept bool) {
		t.Helper()
		statements.Store(0)
		listed, err := cache.Repairs(t.Context(), pool, "coupon")
		s.must(err)
		cached, err := cache.Repair(t.Context(), pool, "coupon")
		s.must(err)
		if sent := statements.Load(); (sent == 2) != isKept {
			t.Errorf("%s, two looks took %d statements", when, sent)
		}
		fresh, err := status.ReadRepair(t.Context(), pool, "coupon")
		s.must(err)
		got, _ := json.Marshal(cached)
		want, _ := json.Marshal(fresh)
		if string(got) != string(want) || cached.State != state || listed[0].State != state {
			t.Errorf("%s, want the state %s:\n%s\n%s", when, state, got, want)
		}
	}
	s.answer("8:80", http.StatusUnprocessableEntity)
	s.want(exitPartial, s.args("--yes", "--canary", "0")...)
	look("with a refusal", status.RepairNeedsPerson, false)
	look("with a refusal still", status.RepairNeedsPerson, false)
	s.review("discard", keyOfStep(8, "refund"))
	s.run(s.args("--yes")...)
	s.repairs(exitDone, "", "--yes")
	look("at its end", status.RepairComplete, false)
	look("while nothing happens", status.RepairComplete, true)

	s.exec(`insert into orders (id, email, cents) values (9, 'k9', 90)`)
	s.want(exitDone, s.args()...)
	look("after a new plan", status.RepairPlanned, false)
	s.repairs(exitDone, "", "--yes")
	look("after a new run", status.RepairComplete, false)
	look("after that run", status.RepairComplete, true)

	s.edit(`receipt = "id"`, "receipt = \"id\"\ntimeout = \"3s\"")
	s.want(exitDone, s.args()...)
	look("after an edit", status.RepairComplete, false)

	s.review("decide", keyOfStep(1, "note"), "confirm", "--receipt", "r1")
	look("after a decision", status.RepairComplete, false)

	s.run(s.args("--undo", "--yes", "--canary", "0")...)
	look("after an undo", status.RepairPartlyUndone, false)
	look("after that undo", status.RepairPartlyUndone, true)
}

func TestStatus_NamesResendsAndRepairs(t *testing.T) {
	s := newCouponShop(t)
	s.answer("8:80", http.StatusUnprocessableEntity)
	s.want(exitPartial, s.args("--yes", "--canary", "0")...)
	s.answer("8:80", http.StatusOK)
	s.review("resend", keyOfStep(8, "refund"))
	wantPhrases(t, s.run("status").out, "1 decided resend waits for", "need its file: reprise repair coupon.toml")
	if now := decode[status.Status](t, s.run("status", "--json").out); now.Resends == nil || now.Resends.Count != 1 {
		t.Errorf("the JSON has %+v", now.Resends)
	}
	s.run(s.args("--yes")...)
	s.repairs(exitDone, "", "--yes")
	said := s.want(exitDone, "status").out
	if strings.Contains(said, "resend") || strings.Contains(said, ".rows") || strings.Count(said, "repair coupon") != 1 {
		t.Errorf("at the end the status says:\n%s", said)
	}
}

func TestStatus_NamesTheRepairOfAnInnerReplay(t *testing.T) {
	s := newCouponShop(t)
	s.env = []string{"REPRISE_FAILPOINT=" + failpoint.AfterReserve}
	s.want(-1, s.args("--yes", "--canary", "0")...)
	s.env = nil
	const inner = "apply-coupon.rows-1"
	s.want(exitDone, "replay", "pause", inner)
	needs := decode[status.Status](t, s.want(exitPartial, "status", "--json").out).Needs
	if !slices.ContainsFunc(needs, func(f status.Finding) bool { return f.Subject == inner && f.Repair == "coupon" }) {
		t.Errorf("the needs are %+v", needs)
	}
}
