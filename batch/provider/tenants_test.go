package provider

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

var errDropped = &ledger.AmbiguousError{Reason: ReasonDropped}

// endsCall lets a call of a tenant take some time, and end with a result.
func endsCall(t *testing.T, p *Provider, tenant, host string, takes time.Duration, result error) {
	t.Helper()
	time.Sleep(time.Nanosecond) // Each call gets a key of its own.
	done, err := p.limits.allow(Try{Tenant: tenant}, time.Now().String(), host)
	if err != nil {
		t.Fatalf("%s: %v", tenant, err)
	}
	time.Sleep(takes)
	done(result)
}

// placesOf returns how many places a tenant gets at once, or -1 if it is closed.
func placesOf(p *Provider, tenant string) (places int) {
	for ; places < p.Concurrency; places++ {
		leave, err := p.AdmitTenant(tenant)
		if errors.As(err, new(*record.ClosedError)) {
			return -1
		}
		if err != nil {
			break
		}
		defer leave()
	}
	return places
}

func TestTenants_EachEarnsItsPlaces(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := open(t, Config{URL: nobody})
		for range 3 {
			endsCall(t, p, "quick", "", 10*time.Millisecond, nil)
			endsCall(t, p, "down", "", 0, errDropped)
			endsCall(t, p, "limited", "", 0, blamedError{error: ledger.NotSent(errors.New("429")), blame: ofEither})
			endsCall(t, p, "refusing", "", 0, ledger.RefusedBy("resposta-410", nil))
		}
		endsCall(t, p, "slow", "", time.Second, nil)
		for tenant, want := range map[string]int{"quick": 4, "slow": 1, "new": 1, "down": -1, "limited": 1, "refusing": 1} {
			if got := placesOf(p, tenant); got != want {
				t.Errorf("%s gets %d places, want %d", tenant, got, want)
			}
		}
		if !p.IsSlowTenant("slow") || p.IsSlowTenant("quick") || p.Trouble() != nil {
			t.Error("the wrong tenant is slow, or the provider is closed")
		}
		for range 5 { // Without quick tenants, its time becomes the usual one.
			endsCall(t, p, "slow", "", time.Second, nil)
		}
		if got := placesOf(p, "slow"); got < 3 {
			t.Errorf("the only tenant gets %d places", got)
		}
	})
}

func TestTenants_SlowOnesShareAQuarter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := open(t, Config{URL: "recipient:url"})
		admitted := 0
		for i := range 8 {
			endsCall(t, p, fmt.Sprint(i), fmt.Sprint(i), time.Second, errDropped)
			if _, err := p.AdmitTenant(fmt.Sprint(i)); err == nil {
				admitted++
			}
		}
		if admitted != 4 || placesOf(p, "new") != 1 {
			t.Errorf("%d slow tenants have a place", admitted)
		}
	})
}

func TestTenants_AHostClosesWhenSeveralFailInARow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := open(t, Config{URL: "recipient:url"})
		endsCall(t, p, "neighbour", "shared", 0, nil)
		endsCall(t, p, "stranger", "other", 0, nil)
		for tenant := range p.BreakerAfter {
			if placesOf(p, "neighbour") < 0 {
				t.Fatalf("the host is closed after %d tenants", tenant)
			}
			endsCall(t, p, fmt.Sprint(tenant), "shared", 0, errDropped)
			if tenant == 0 { // A tenant counts once.
				endsCall(t, p, "0", "shared", 0, errDropped)
			}
		}
		if placesOf(p, "neighbour") != -1 || placesOf(p, "stranger") != 2 {
			t.Error("the wrong host is closed")
		}
		time.Sleep(p.BreakerWait + time.Second)
		endsCall(t, p, "0", "shared", 0, errDropped)
		endsCall(t, p, "neighbour", "shared", 0, nil)
		for tenant := range p.BreakerAfter {
			endsCall(t, p, fmt.Sprint(tenant+1), "shared", 0, errDropped)
		}
		if placesOf(p, "neighbour") < 0 {
			t.Error("tenants that were known to fail have closed the host again")
		}
	})
}

func TestTenants_AnOutageOfTheProviderIsNotTheirs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := open(t, Config{URL: nobody, ActsWithin: time.Minute})
		for range failuresOfTenant {
			endsCall(t, p, "only", "", 0, errDropped)
		}
		p.HoldCalls()(func(context.Context) (isDown bool) { return false })
		if placesOf(p, "only") != 1 {
			t.Fatal("the tenant does not wait for the provider")
		}
		time.Sleep(longestProbePause)
		release, err := p.Acquire(t.Context(), TenantsHolder)
		if err != nil {
			t.Fatal(err)
		}
		defer release()
		endsCall(t, p, "only", "", 0, nil)
	})
}
