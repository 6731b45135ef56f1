package source_test

import (
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sync/errgroup"

	"reprise.dev/reprise/batch/events/importer"
	"reprise.dev/reprise/batch/events/source"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/pgtest"
)

var (
	kafkaRecords = flag.Int("kafka-records", 900, "committed records in TestP18_Kafka_Kills")
	kafkaKills   = flag.Int("kafka-kills", 3, "how often it kills the process that pulls")
)

func newTopic(t *testing.T) (*shop, *kfake.Cluster) {
	s := &shop{t: t, pool: pgtest.New(t)}
	cluster, err := kfake.NewCluster(kfake.SeedTopics(3, "t"))
	s.must(err)
	t.Cleanup(cluster.Close)
	s.Config = source.Config{Brokers: cluster.ListenAddrs(), Topic: "t", FeedLive: true}
	return s, cluster
}

func (s *shop) producer(options ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(s.Brokers...), kgo.DefaultProduceTopic(s.Topic))...)
	s.must(err)
	s.t.Cleanup(client.Close)
	return client
}

func (s *shop) produce(partition int32, after int64, value string, headers ...kgo.RecordHeader) {
	s.must(s.producer(kgo.RecordPartitioner(kgo.ManualPartitioner())).ProduceSync(s.t.Context(), &kgo.Record{
		Partition: partition, Key: []byte("P-1"), Value: []byte(value), Headers: headers,
		Timestamp: time.UnixMilli(1791981005120 + after),
	}).FirstErr())
}

func (s *shop) wantVerified(read, rejected int64) {
	s.t.Helper()
	v, err := s.source().Verify(s.t.Context(), nil)
	if err != nil || !v.Well() || v.Read != read || v.Rejected != rejected {
		s.t.Fatalf("verify: %+v, %v", v, err)
	}
}

func TestP18_Kafka(t *testing.T) {
	t.Parallel()
	s, cluster := newTopic(t)
	s.produce(0, 0, `{"n":1}`)
	_, err := importer.Import(t.Context(), s.pool, importer.Options{Files: []string{s.file(
		`{"topic":"t","partition":0,"offset":0,"tstype":"create","ts":1791981005120,"broker":1,"key":"P-1","payload":"{\"n\":1}"}`,
	)}})
	s.must(err)
	s.produce(1, 1, `{"n":2}`, kgo.RecordHeader{Key: "id", Value: []byte("e2")})
	s.pull("t-0-0 e2")

	s.produce(0, 2, "{\"n\":\"\xff\"}")
	s.produce(0, 3, "\x00\x00\x00\x00\x07avro")
	s.produce(0, 4, `{"n":3}`)
	s.produce(1, 5, `{"n":2}`, kgo.RecordHeader{Key: "id", Value: []byte("e2")})
	s.pull("t-0-0 e2 t-0-3!")
	if got := s.text(`select string_agg(lugar, ' ' order by lugar) from fonte_mensagem`); got != "0/1 0/2" {
		t.Errorf("kept %q", got)
	}
	s.wantVerified(6, 2)

	s.produce(0, 6, `{"n":4}`)
	s.produce(0, 7, `{"n":5}`)
	s.must(cluster.DeleteRecords("t", 0, 5))
	s.refused(source.ErrStopped, "offsets 4 to 4 were deleted")
	s.needs("offsets 4 to 4")
	s.accept()
	s.pull("t-0-0 e2 t-0-3! t-0-5!")

	s.must(cluster.DeleteTopic("t"))
	s.must(cluster.CreateTopic("t", 2, nil))
	s.produce(0, 8, `{"n":6}`)
	s.produce(1, 9, `{"n":7}`, kgo.RecordHeader{Key: "id", Value: []byte("e7")})
	s.refused(source.ErrStopped, "created anew")
	s.accept()
	s.pull("t-0-0 e2 t-0-3! t-0-5! g2-t-0-0 e7")
	s.wantVerified(2, 0)

	s.produce(0, 10, `{"n":8}`) // The old topic's record at this offset was never archived.
	s.pull("t-0-0 e2 t-0-3! t-0-5! g2-t-0-0 e7 t-0-1!")
	s.wantVerified(3, 0)
}

// TestP18_Kafka_PinnedGeneration: the prefix that an earlier release gave to all offsets of a new topic stays.
func TestP18_Kafka_PinnedGeneration(t *testing.T) {
	t.Parallel()
	s, cluster := newTopic(t)
	s.produce(0, 0, `{"n":1}`)
	s.pull("t-0-0")
	s.exec(`update fonte set marca = marca || '{"resets": 1}'`)
	s.produce(0, 1, `{"n":2}`)
	s.pull("t-0-0 g2-t-0-1!")

	s.must(cluster.DeleteTopic("t"))
	s.must(cluster.CreateTopic("t", 2, nil))
	s.produce(0, 2, `{"n":3}`)
	s.produce(0, 3, `{"n":4}`)
	s.refused(source.ErrStopped, "created anew")
	s.accept()
	s.pull("t-0-0 g2-t-0-1! g2-t-0-0 g3-t-0-1")
}

func TestConfig_Kafka(t *testing.T) {
	t.Parallel()
	for want, c := range map[string]source.Config{
		"[]":       {Brokers: []string{"localhost:1"}, Topic: "t"},
		"brokers:": {Topic: "t"},
		"mixes":    {Table: "outbox", Cursor: "seq", TLS: true},
	} {
		if got := fmt.Sprint(c.Problems()); !strings.Contains(got, want) {
			t.Errorf("%s, want %s", got, want)
		}
	}
}

// TestP18_Kafka_Kills counts each original message. It starts itself as the process that pulls.
func TestP18_Kafka_Kills(t *testing.T) {
	const variable, writers = "REPRISE_TEST_PULL", 4
	if broker, target, ok := strings.Cut(os.Getenv(variable), " "); ok {
		pool, err := schema.Open(t.Context(), target, schema.Options{ApplicationName: "puller"})
		for s := (&shop{Config: source.Config{Brokers: []string{broker}, Topic: "t"}, pool: pool}); err == nil; {
			_, err = s.source().Pull(t.Context(), nil)
		}
		t.Fatal(err)
	}
	t.Parallel()
	if testing.Short() {
		t.Skip("kills processes")
	}
	s, cluster := newTopic(t)
	each := *kafkaRecords / *kafkaKills / writers
	for round := range *kafkaKills {
		before := s.text(`select count(*) from evento_arquivado`)
		puller := pgtest.Command(t, os.Args[0], "-test.run=^"+t.Name()+"$")
		puller.Env = append(os.Environ(), variable+"="+s.Brokers[0]+" "+s.pool.Config().ConnString())
		puller.Stdout = t.Output()
		s.must(puller.Start())
		var group errgroup.Group
		for w := range writers {
			client := s.producer(kgo.TransactionalID(fmt.Sprint(round, "-", w)), kgo.TransactionTimeout(10*time.Minute))
			group.Go(func() error {
				defer client.Close()
				return s.transact(client, (round*writers+w)*each, each)
			})
		}
		s.await(`select count(*) > ` + before + ` from evento_arquivado`)
		time.Sleep(rand.N(50 * time.Millisecond)) // the kill falls anywhere in a pull
		s.must(puller.Process.Kill())
		if err := puller.Wait(); puller.ProcessState.Exited() {
			t.Fatal(err)
		}
		s.must(group.Wait())
		cluster.ShufflePartitionLeaders()
		// A claim of the killed process may still be on its way.
		s.await(`select count(*) = 0 from pg_stat_activity where datname = current_database() and application_name = 'puller'`)
		s.exec(`update fonte set ocupada_ate = now()`)
	}
	_, err := s.source().Pull(t.Context(), nil)
	s.must(err)
	total := each * writers * *kafkaKills
	got := s.text(`select (count(*), count(distinct payload->'n') filter (where payload->'commit' = 'true'), max(posicao))
		from evento_arquivado`)
	if want := fmt.Sprintf("(%[1]d,%[1]d,%[1]d)", total); got != want {
		t.Errorf("events, originals and positions: %s, want %s", got, want)
	}
	s.wantVerified(int64(total), 0)
}

// transact writes numbered records twice: in transactions that abort, and in those that commit.
func (s *shop) transact(client *kgo.Client, first, count int) (err error) {
	const size = 25
	for from := first; from < first+count && err == nil; from += size {
		for _, commit := range []kgo.TransactionEndTry{kgo.TryAbort, kgo.TryCommit} {
			var records []*kgo.Record
			for n := from; n < min(from+size, first+count); n++ {
				records = append(records, kgo.KeyStringRecord(fmt.Sprint(n%97), fmt.Sprintf(`{"n":%d,"commit":%t}`, n, commit)))
			}
			err = errors.Join(err, client.BeginTransaction(), client.ProduceSync(s.t.Context(), records...).FirstErr(),
				client.EndTransaction(s.t.Context(), commit))
		}
	}
	return err
}
