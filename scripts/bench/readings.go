package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
)

// These parts of repair files have PROVIDER in place of the provider's address.
const (
	openFeesRows = `rows = "` + openFeesSQL + `"`
	refundStep   = `
[[step]]
name = "refund"
url = "PROVIDER/refunds"
request = '{body: {charge: .content.id, amount: .content.fee}}'`
	chargeRead = `
[[read]]
url = "PROVIDER/charges"
rate = 0
request = '{path: "/\(.content.id)"}'
columns = 'if .body.refunded == 0 then {} else "refunded already" end'`

	// neighboursFile could change a value that it uses for another row, so each row is read by itself.
	neighboursFile = `rows = '''
  select own.id, own.fee, other.cents + own.fee as wanted
  from team_fees own join team_fees other on other.id = own.id - 1 where own.fee > 0'''
[[step]]
name = "book"
statement = "update team_fees set cents = @wanted, fee = 0 where id = @id"`
)

// lastReadings times the repair files whose rows are read again in each of the ways that Reprise has.
func (b *bench) lastReadings(ctx context.Context) error {
	const mostRows = 20_000
	defer b.dropDatabases() // The other contests need the events that this one removes.
	folder, err := os.MkdirTemp("", "reprise-bench-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(folder)

	var refunds atomic.Int64
	provider := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			refunds.Add(1)
		}
		_, _ = io.WriteString(w, `{"refunded": 0}`)
	}))
	defer provider.Close()
	refundedOnce := func(_ context.Context, t *trial) error {
		if counted := refunds.Swap(0); counted != int64(t.events) {
			return fmt.Errorf("the provider has counted %d refunds for %d rows", counted, t.events)
		}
		return nil
	}

	path := filepath.Join(folder, "fees.toml")
	for _, file := range []struct {
		name, text string
		check      step
	}{
		{"a repair file, a request", openFeesRows + refundStep, refundedOnce},
		{"a repair file, a read and a request", openFeesRows + chargeRead + refundStep, refundedOnce},
		{"a repair file, a reading for each statement", neighboursFile, requires(feesBookedSQL)},
	} {
		text := strings.ReplaceAll(file.text, "PROVIDER", provider.URL)
		// The key makes a release that -against names do the same work. This one ignores it.
		sides := b.repairsByFile(path, "strict = 'all'\n"+text)
		for i := range sides {
			sides[i].after = file.check
		}
		if err := b.hold(ctx, contest{name: file.name, events: min(b.events, mostRows), sides: sides}); err != nil {
			return err
		}
	}
	return nil
}
