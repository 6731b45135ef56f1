package importer_test

import (
	"bufio"
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/events/importer"
	"reprise.dev/reprise/batch/events/sample"
	"reprise.dev/reprise/schema/pgtest"
)

// benched write an event each, the way that files of their kind hold them.
var benched = []struct {
	kind, begin, between, end string
	event                     func(sample.Event) string
}{
	{"native", "", "\n", "\n", nativeLine},
	{"array", "[", ",", "]\n", nativeLine},
	{"kcat", "", "\n", "\n", func(e sample.Event) string { // whose numbers are derived
		return fmt.Sprintf(`{"topic":"t","partition":0,"offset":%d,"tstype":"create","ts":%d,"key":%q,"payload":%q}`,
			e.Position, e.OccurredAt.UnixMilli(), e.OrderID, e.Payload)
	}},
}

func nativeLine(e sample.Event) string {
	return fmt.Sprintf(
		`{"posicao":%d,"id":%q,"tipo":%q,"pedido_id":%q,"versao":%d,"payload":%s,"ocorrido_em":%q}`, e.Position,
		e.ID, e.Type, e.OrderID, e.Version, e.Payload, e.OccurredAt.Format(time.RFC3339Nano))
}

// BenchmarkImport imports a file and copies the same prepared rows by one plain COPY, in turns, so that both run under
// the same conditions. The result is of-copy, the median ratio of an import's duration to that of the copy beside it,
// and the program's own processor time. -benchtime=9x makes nine pairs.
func BenchmarkImport(b *testing.B) {
	const events = 30_000
	for _, file := range benched {
		b.Run(file.kind, func(b *testing.B) {
			path := filepath.Join(b.TempDir(), file.kind)
			f, err := os.Create(path)
			if err != nil {
				b.Fatal(err)
			}
			w := bufio.NewWriter(f)
			list, err := sample.Events(sample.Options{Events: events})
			if err != nil {
				b.Fatal(err)
			}
			before := file.begin
			for e := range list {
				_, _ = w.WriteString(before + file.event(e))
				before = file.between
			}
			_, _ = w.WriteString(file.end)
			if err := w.Flush(); err != nil {
				b.Fatal(err)
			}
			_ = f.Close()

			pool, other := pgtest.New(b), pgtest.New(b)
			var took, worked time.Duration
			var ratios []float64
			for range b.N {
				empty(b, pool)
				empty(b, other)
				began, before := time.Now(), processorTime(b)
				r := do(b, pool, importer.Options{Files: []string{path}})
				one := time.Since(began)
				worked += processorTime(b) - before
				if r.Imported != events {
					b.Fatalf("%+v", r)
				}
				took += one
				ratios = append(ratios, one.Seconds()/copyRows(b, pool, other).Seconds())
			}
			slices.Sort(ratios)
			b.ReportMetric(0, "ns/op") // which would hold the copies too
			b.ReportMetric(events*float64(b.N)/took.Seconds(), "events/s")
			b.ReportMetric(float64(worked.Microseconds())/float64(events*b.N), "cpu-µs/event")
			b.ReportMetric(ratios[len(ratios)/2], "of-copy")
		})
	}
}

// processorTime returns the processor time that this process has used.
func processorTime(b *testing.B) time.Duration {
	b.Helper()
	var used syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &used); err != nil {
		b.Fatal(err)
	}
	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}

// copyRows measures a plain COPY of an archive's rows, as the server itself wrote them out, into another one.
func copyRows(b *testing.B, from, to *pgxpool.Pool) time.Duration {
	b.Helper()
	source, err := from.Acquire(b.Context())
	if err != nil {
		b.Fatal(err)
	}
	defer source.Release()
	target, err := to.Acquire(b.Context())
	if err != nil {
		b.Fatal(err)
	}
	defer target.Release()
	var rows bytes.Buffer
	if _, err := source.Conn().PgConn().CopyTo(b.Context(), &rows,
		"copy (select * from evento_arquivado order by posicao) to stdout with (format binary)"); err != nil {
		b.Fatal(err)
	}
	if _, err := target.Exec(b.Context(), "set statement_timeout = 0"); err != nil {
		b.Fatal(err)
	}
	began := time.Now()
	if _, err := target.Conn().PgConn().CopyFrom(b.Context(), &rows,
		"copy evento_arquivado from stdin with (format binary)"); err != nil {
		b.Fatal(err)
	}
	return time.Since(began)
}
