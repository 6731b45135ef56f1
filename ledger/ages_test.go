package ledger_test

import (
	"context"
	"encoding/json"
	"errors"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/seedsql"
)

// hasty is a host to which everything is old at once.
func hasty(t *testing.T, pool *pgxpool.Pool, onFailure ledger.OnFailure) (*ledger.Ledger, ledger.Effect) {
	e := effect("ev-1", onFailure)
	e.Policy.CallTimeout, e.Policy.Quarantine = time.Microsecond, 2*time.Microsecond
	return with(t, pool, ledger.Options{SweepAge: time.Millisecond, Margin: time.Microsecond}), e
}

// Two hosts with different timeouts share a ledger. During a call of one host, the other neither sweeps nor takes over
// the reservation, and refuses decisions, regardless of its own configuration.
func TestP6_Ages_OfTheRow(t *testing.T) {
	t.Parallel()
	for _, onFailure := range []ledger.OnFailure{ledger.Keep, ledger.Release, ledger.LookUp} {
		t.Run(string(onFailure), func(t *testing.T) {
			t.Parallel()
			patient, pool := open(t, ledger.Options{})
			other, same := hasty(t, pool, onFailure)
			e := effect("ev-1", onFailure)
			e.Policy.CallTimeout, e.Policy.Quarantine = time.Minute, time.Hour
			p := newProvider(always(nil))
			do(t, patient, e, func(ctx context.Context, a ledger.Attempt) (json.RawMessage, error) {
				time.Sleep(2 * time.Millisecond) // the other host's sweep age
				if report, retakable := sweep(t, other, same.Policy); len(report.Uncertain) > 0 || len(retakable) > 0 {
					t.Errorf("the other host swept: %+v %+v", report, retakable)
				}
				if s := look(t, other, same); s.Standing != ledger.InFlight {
					t.Errorf("the other host sees %+v", s)
				}
				do(t, other, same, p.call, ledger.DidWait)
				return p.call(ctx, a)
			}, ledger.DidApply)
			if n := p.deliveries(e.Key()); n != 1 {
				t.Errorf("%d deliveries", n)
			}
		})
	}
}

// An attempt that was abandoned is found at the age that it was made with, and stays in its own quarantine.
func TestP6_Ages_QuarantineOfTheRow(t *testing.T) {
	t.Parallel()
	patient, pool := open(t, ledger.Options{})
	other, same := hasty(t, pool, ledger.Keep)
	e := effect("ev-1", ledger.Keep)
	e.Policy.Quarantine = time.Hour
	reserve(t, patient, e)
	age(t, pool, 6*time.Minute)
	if report, _ := sweep(t, other, same.Policy); report.Uncertain[ledger.ReasonAbandoned] != 1 {
		t.Fatalf("%+v", report)
	}
	u := uncertain(t, other, e.Key())
	if u.QuarantineLeft < 50*time.Minute {
		t.Errorf("shown as %s", u.QuarantineLeft)
	}
	_, err := other.Decide(t.Context(), ledger.Decision{
		Key: e.Key(), Verdict: ledger.Resend, Note: "n",
		Seen: u.Version,
	})
	if !errors.Is(err, ledger.ErrQuarantined) {
		t.Errorf("decided: %v", err)
	}
}

// A request of an earlier attempt, made by another host, may be the last to end.
func TestP6_Ages_QuarantineOfEveryAttempt(t *testing.T) {
	t.Parallel()
	patient, pool := open(t, ledger.Options{})
	other, same := hasty(t, pool, ledger.Release)
	same.Policy.MaxAttempts = 2
	e := effect("ev-1", ledger.Release)
	e.Policy.Quarantine = time.Hour
	p := newProvider(always(errTimeout))
	do(t, patient, e, p.call, ledger.DidWait)
	r := reserve(t, other, same)
	if _, reason, err := other.Doubt(t.Context(), r, errTimeout); err != nil || reason != ledger.ReasonAttempts {
		t.Fatalf("%s %v", reason, err)
	}
	if left := uncertain(t, other, e.Key()).QuarantineLeft; left < 50*time.Minute {
		t.Errorf("quarantine %s", left)
	}
}

// A request may be sent as late as the end of its call, so the quarantine counts from there.
func TestP6_Ages_QuarantineFromTheEndOfTheCall(t *testing.T) {
	t.Parallel()
	l, pool := open(t, ledger.Options{})
	e := effect("ev-1", ledger.Keep)
	e.Policy.Quarantine = time.Hour
	r := reserve(t, l, e)
	execSQL(t, pool, `update efeito_aplicado set quarentena_ate = quarentena_ate - interval '30 minutes'`)
	if _, _, err := l.Doubt(t.Context(), r, errTimeout); err != nil {
		t.Fatal(err)
	}
	if left := uncertain(t, l, e.Key()).QuarantineLeft; left < 50*time.Minute {
		t.Errorf("got %s of quarantine after a call of 30 minutes, want an hour", left)
	}
}

// P3 holds by the row's age: a host that would wait longer does not, nor does it put the row in a longer quarantine.
func TestP3_Ages_OfTheRow(t *testing.T) {
	t.Parallel()
	patient, pool := open(t, ledger.Options{SweepAge: time.Hour})
	other, same := hasty(t, pool, ledger.Keep)
	reserve(t, other, same)
	own := policy(ledger.Keep)
	own.Quarantine = 2 * time.Hour
	waitUntil(t, func() bool {
		report, _ := sweep(t, patient, own)
		return report.Uncertain[ledger.ReasonAbandoned] == 1
	})
	if left := uncertain(t, patient, same.Key()).QuarantineLeft; left > 0 {
		t.Errorf("quarantine %s", left)
	}
}

// A consumer without tokens says no age: its reservation is its own for the five minutes after which it would retake
// one.
func TestP6_Ages_OfAConsumerWithoutTokens(t *testing.T) {
	t.Parallel()
	_, pool := open(t, ledger.Options{})
	other, same := hasty(t, pool, ledger.Release)
	execSQL(t, pool, seedsql.Reserve, same.Key(), same.EventID, kind, seedsql.Live, true)
	age(t, pool, 4*time.Minute)
	if _, retakable := sweep(t, other, same.Policy); len(retakable) > 0 {
		t.Errorf("swept after four minutes: %+v", retakable)
	}
	if s := look(t, other, same); s.Standing != ledger.InFlight {
		t.Errorf("after four minutes: %+v", s)
	}
	age(t, pool, 2*time.Minute)
	if _, retakable := sweep(t, other, same.Policy); len(retakable) != 1 {
		t.Errorf("after six minutes: %+v", retakable)
	}
}

// And it retakes nothing before its time: a reservation may be made for longer than those five minutes.
func TestP5_Ages_NotShortenedByAConsumerWithoutTokens(t *testing.T) {
	t.Parallel()
	patient, pool := open(t, ledger.Options{SweepAge: time.Hour})
	e, p := effect("ev-1", ledger.Release), newProvider(always(nil))
	reserve(t, patient, e)
	for _, c := range []struct {
		age  time.Duration
		want int
	}{{30 * time.Minute, 0}, {time.Hour, 1}} {
		age(t, pool, c.age)
		if err := consumer(pool, ledger.Release, p, nil).Apply(t.Context(), event("ev-1")); err != nil {
			t.Fatal(err)
		}
		if n := p.deliveries(e.Key()); n != c.want {
			t.Errorf("%d deliveries after %s more", n, c.age)
		}
	}
}

// What was given back is free at once, however long the reservation had been made for.
func TestP3_Ages_EndWhenGivenBack(t *testing.T) {
	t.Parallel()
	patient, pool := open(t, ledger.Options{SweepAge: time.Hour})
	e, p := effect("ev-1", ledger.Release), newProvider(always(nil))
	if err := patient.GiveBack(t.Context(), reserve(t, patient, e), errNoRoute); err != nil {
		t.Fatal(err)
	}
	age(t, pool, 6*time.Minute)
	if err := consumer(pool, ledger.Release, p, nil).Apply(t.Context(), event("ev-1")); err != nil ||
		p.deliveries(e.Key()) != 1 {
		t.Errorf("%d deliveries, %v", p.deliveries(e.Key()), err)
	}
}

// A consumer without tokens that retakes has its own five minutes; and when it is in doubt, the request of the attempt
// before may still be the last to end.
func TestP6_Ages_AfterAConsumersRetake(t *testing.T) {
	t.Parallel()
	patient, pool := open(t, ledger.Options{})
	e := effect("ev-1", ledger.Release)
	e.Policy.Quarantine = time.Hour
	reserve(t, patient, e)
	age(t, pool, 6*time.Minute)
	execSQL(t, pool, seedsql.Reserve, e.Key(), e.EventID, kind, seedsql.Live, true)
	if s := look(t, patient, e); s.Standing != ledger.InFlight {
		t.Errorf("while the consumer calls: %+v", s)
	}
	execSQL(t, pool, seedsql.Doubt, e.Key())
	if left := uncertain(t, patient, e.Key()).QuarantineLeft; left < 50*time.Minute {
		t.Errorf("quarantine %s", left)
	}
}

// A retake brings its own ages.
func TestP6_Ages_OfTheLastAttempt(t *testing.T) {
	t.Parallel()
	patient, pool := open(t, ledger.Options{})
	other, same := hasty(t, pool, ledger.Release)
	reserve(t, other, same)
	e := effect("ev-1", ledger.Release)
	e.Policy.Quarantine, e.Policy.MaxAttempts = time.Hour, 2
	waitUntil(t, func() bool { return look(t, patient, e).Standing == ledger.Absent })
	reserve(t, patient, e)
	if s := look(t, other, same); s.Standing != ledger.InFlight {
		t.Errorf("the other host sees %+v", s)
	}
	age(t, pool, 6*time.Minute)
	if report, _ := sweep(t, other, e.Policy); report.Uncertain[ledger.ReasonAttempts] != 1 {
		t.Fatalf("%+v", report)
	}
	if left := uncertain(t, patient, e.Key()).QuarantineLeft; left < 50*time.Minute {
		t.Errorf("quarantine %s", left)
	}
}

// What may have left is sent again only to the provider that would recognise it. The next sweep hands it to a person.
func TestP2_Retry_SameDeduplicatorOnly(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		first, second string
		retried       bool
	}{
		"the same":                  {"a", "a", true},
		"another":                   {"a", "b", false},
		"not known at first":        {"", "b", true},
		"not known to who comes by": {"a", "", true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l, pool := open(t, ledger.Options{})
			e, p := effect("ev-1", ledger.Release), newProvider(always(errTimeout))
			e.Policy.Deduplicator = c.first
			do(t, l, e, p.call, ledger.DidWait)
			e.Policy.Deduplicator = c.second
			standing, did := ledger.NeedsReview, ledger.DidReview
			if c.retried {
				standing, did = ledger.Absent, ledger.DidWait
			}
			if s := look(t, l, e); s.Standing != standing {
				t.Errorf("predicted %+v", s)
			}
			do(t, l, e, p.call, did)
			if c.retried {
				return
			}
			if report, _ := sweep(t, l, e.Policy); report.Uncertain[ledger.ReasonProvider] != 1 {
				t.Errorf("%+v", report)
			}
			decide(t, l, e.Key(), ledger.Resend) // a person says where it goes: to the provider of now
			p.next = always(nil)
			do(t, l, e, p.call, ledger.DidApply)
			if s := read(t, pool, e.Key()); s.State != ledger.Done || p.deliveries(e.Key()) != 2 {
				t.Errorf("%+v, %d deliveries", s, p.deliveries(e.Key()))
			}
		})
	}
}

// The quarantine counts from a consumer's own retry too, also once it has given that up.
func TestP6_Ages_AfterAConsumerGaveUp(t *testing.T) {
	t.Parallel()
	l, pool := open(t, ledger.Options{})
	e := effect("ev-1", ledger.Release)
	reserve(t, l, e)
	age(t, pool, 6*time.Minute)
	execSQL(t, pool, seedsql.Reserve, e.Key(), e.EventID, kind, seedsql.Live, true)
	execSQL(t, pool, seedsql.GiveBack, e.Key())
	execSQL(t, pool, `select efeito_retira('', array[$1], '{retirado-indesejado}')`, e.Key())
	if left := uncertain(t, l, e.Key()).QuarantineLeft; left < 4*time.Minute {
		t.Errorf("quarantine %s", left)
	}
}
