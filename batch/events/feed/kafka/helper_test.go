package kafka

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"flag"
	"strings"
	"testing"
	"time"

	"github.com/tidwall/gjson"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"reprise.dev/reprise/batch/events/feed"
)

var broker = flag.String("broker", "", "host:port of a broker for TestP18_Broker, which leaves topics reprise-test-* there")

var protocol = flag.String("protocol", "", "the newest version of Kafka to speak with that broker, such as 2.3")

func must[T any](v T, err error) T {
	check(err)
	return v
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

// rig is a topic of two partitions, with the cursor that a source would store.
type rig struct {
	Topic
	t       *testing.T
	cluster *kfake.Cluster
	last    feed.Batch
	clock   int64
}

func newRig(t *testing.T, options ...kfake.Opt) *rig {
	cluster := must(kfake.NewCluster(append(options, kfake.NumBrokers(2), kfake.SeedTopics(2, "orders"))...))
	t.Cleanup(cluster.Close)
	return &rig{t: t, cluster: cluster, Topic: Topic{Brokers: cluster.ListenAddrs(), Name: "orders"}}
}

// anyBroker is newRig on the broker that the flag names, if any.
func anyBroker(t *testing.T) *rig {
	if *broker == "" {
		return newRig(t)
	}
	r := &rig{t: t, Topic: Topic{Brokers: []string{*broker}, Name: "reprise-test-" + rand.Text()}}
	r.versions = kversion.FromString(*protocol)
	create := kmsg.NewPtrCreateTopicsRequest()
	create.Topics = []kmsg.CreateTopicsRequestTopic{{Topic: r.Name, NumPartitions: 2, ReplicationFactor: 1}}
	if _, err := create.RequestWith(t.Context(), r.client().SeedBrokers()[0]); err != nil {
		t.Log("the broker must create the topic by itself:", err)
	}
	return r
}

func (r *rig) client(more ...kgo.Opt) *kgo.Client {
	options := append(must(r.options()), kgo.DefaultProduceTopic(r.Name), kgo.ProducerLinger(0),
		kgo.RequestRetries(20), kgo.AllowAutoTopicCreation(), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	client := must(kgo.NewClient(append(options, more...)...))
	r.t.Cleanup(client.Close)
	return client
}

func (r *rig) write(partition int32, values string) { r.writeWith(r.client(), partition, values) }

// writeWith writes a record for each word, each later than the one before.
func (r *rig) writeWith(client *kgo.Client, partition int32, values string) {
	var records []*kgo.Record
	for value := range strings.FieldsSeq(values) {
		r.clock = max(r.clock+1, time.Now().UnixMilli())
		records = append(records, &kgo.Record{
			Partition: partition, Key: []byte(value[:1]), Value: []byte(value), Timestamp: time.UnixMilli(r.clock),
		})
	}
	check(client.ProduceSync(r.t.Context(), records...).FirstErr())
}

func (r *rig) follow() feed.Reader {
	reader := must(r.Follow(r.t.Context(), r.last.Cursor))
	r.t.Cleanup(reader.Close)
	return reader
}

// drain returns the values up to the end, with their generation. A star marks those of a backfill.
func (r *rig) drain(reader feed.Reader) (string, error) {
	var values []string
	for {
		b, err := reader.Read(r.t.Context())
		if err != nil {
			return "", err
		}
		for _, m := range b.Messages {
			values = append(values, b.Generation+gjson.GetBytes(m.Document, "payload").Str+map[bool]string{true: "*"}[m.Backfill])
		}
		if r.last = b; b.CaughtUp || b.Waiting != nil {
			return strings.Join(values, " "), nil //nolint:nilerr // Waiting is a reason, not a failure
		}
	}
}

func (r *rig) want(reader feed.Reader, want string) {
	r.t.Helper()
	if got, err := r.drain(reader); err != nil || got != want {
		r.t.Fatalf("read %.200q (%v), want %.200q", got, err, want)
	}
}

func (r *rig) wantAgain(want string) {
	r.t.Helper()
	reader, aside := must(r.Reread(r.t.Context(), r.last.Cursor)), *r
	defer reader.Close()
	aside.want(reader, want)
}

// accept expects the same loss from a reader and from its successor, and goes on after it.
func (r *rig) accept(reader feed.Reader, reason string) {
	r.t.Helper()
	for _, reader := range []feed.Reader{reader, r.follow()} {
		got, err := r.drain(reader)
		loss, ok := errors.AsType[*feed.LossError](err)
		if !ok || !strings.Contains(err.Error(), reason) {
			r.t.Fatalf("read %q (%v), want the loss %q", got, err, reason)
		}
		r.last.Cursor = loss.Resume
	}
}

func (r *rig) recreate(partitions int32) {
	check(r.cluster.DeleteTopic(r.Name))
	check(r.cluster.CreateTopic(r.Name, partitions, nil))
}

func (r *rig) edit(change func(*cursor)) {
	var c cursor
	check(json.Unmarshal(r.last.Cursor, &c))
	change(&c)
	r.last.Cursor = c.stored()
}
