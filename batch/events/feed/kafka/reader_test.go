package kafka

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"reprise.dev/reprise/batch/events/feed"
)

func TestP18_Broker_Order(t *testing.T) {
	t.Parallel()
	r := anyBroker(t)
	for i, codec := range []kgo.CompressionCodec{
		kgo.GzipCompression(), kgo.SnappyCompression(), kgo.Lz4Compression(), kgo.ZstdCompression(),
	} {
		r.writeWith(r.client(kgo.ProducerBatchCompression(codec)), int32(i%2), strings.Repeat(fmt.Sprint(i, " "), 50))
	}
	backfill := strings.Repeat("0* ", 50) + strings.Repeat("1* ", 50) + strings.Repeat("2* ", 50) + strings.Repeat("3* ", 50)
	running := r.follow()
	r.want(running, strings.TrimSpace(backfill))
	r.want(running, "")
	r.write(1, "a b")
	r.write(0, "c")
	r.want(running, "a b c")
	r.write(0, "d")
	r.wantAgain(backfill + "a b c")
	r.want(r.follow(), "d")
}

func TestP18_Broker_ResumesInsideABatch(t *testing.T) {
	t.Parallel()
	r := anyBroker(t)
	r.write(0, strings.Repeat("a ", feed.MaxMessages)+"b")
	r.last = must(r.follow().Read(t.Context()))
	left := feed.MaxMessages + 1 - len(r.last.Messages)
	if r.last.CaughtUp || r.last.Behind != int64(left) {
		t.Errorf("%d behind, want %d", r.last.Behind, left)
	}
	r.write(0, "c")
	r.want(r.follow(), strings.Repeat("a* ", left-1)+"b* c")
}

func TestP18_Broker_Transactions(t *testing.T) {
	t.Parallel()
	r := anyBroker(t)
	r.write(0, "a")
	r.want(r.follow(), "a*")
	producer := r.client(kgo.TransactionalID(r.Name), kgo.TransactionTimeout(10*time.Minute))
	for commit, want := range map[kgo.TransactionEndTry]string{kgo.TryCommit: "b c", kgo.TryAbort: "c"} {
		check(producer.BeginTransaction())
		r.writeWith(producer, 0, "b")
		r.write(0, "c")
		r.write(1, "d")
		if r.want(r.follow(), "d"); r.last.Waiting != nil || r.last.Behind != 2 {
			t.Errorf("a young transaction: %+v", r.last)
		}
		r.edit(func(c *cursor) { c.Partitions[0].Held = c.Partitions[0].Held.Add(-time.Hour) })
		if r.want(r.follow(), ""); !strings.Contains(fmt.Sprint(r.last.Waiting), "holds partition 0") {
			t.Errorf("an old transaction: %v", r.last.Waiting)
		}
		check(producer.EndTransaction(t.Context(), commit))
		got, reader := "", r.follow()
		for r.last.Behind > 0 { // a broker writes the marker after it has answered
			got += must(r.drain(reader))
		}
		if got != want {
			t.Errorf("commit %v: %q, want %q", commit, got, want)
		}
	}
}

func TestP18_Retention(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.write(0, "a b")
	check(r.cluster.DeleteRecords(r.Name, 0, 1))
	running := r.follow()
	r.want(running, "b*")
	check(r.cluster.DeleteRecords(r.Name, 0, 2))
	r.want(r.follow(), "")
	r.write(0, "c d e")
	r.write(1, "f")
	check(r.cluster.DeleteRecords(r.Name, 0, 4))
	r.accept(running, "partition 0: offsets 2 to 3 were deleted")
	r.want(r.follow(), "e f")
	r.wantAgain("e f")
}

func TestP18_Recreated(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.write(0, "a")
	running := r.follow()
	r.want(running, "a*")
	r.recreate(2)
	r.write(0, "b c")
	r.accept(running, "created anew")
	r.want(r.follow(), "b* c*")
}

// Without ids, a new topic looks like a partition that was cut by an unclean election.
func TestP18_Cut(t *testing.T) {
	t.Parallel()
	r := newRig(t, kfake.MaxVersions(kversion.V2_7_0()))
	r.write(0, "a b")
	running := r.follow()
	r.want(running, "a* b*")
	r.recreate(2)
	r.write(0, "c d e")
	r.accept(running, "before offset 2")
	r.want(r.follow(), "e")
	r.wantAgain("e")
	r.recreate(2)
	r.accept(r.follow(), "before offset 0")
	r.write(0, "f")
	r.want(r.follow(), "f")
	r.recreate(1)
	r.accept(r.follow(), "created anew")
}

func TestP18_ChangesWithoutLoss(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	check(r.cluster.DeleteTopic(r.Name))
	check(r.cluster.CreateTopic(r.Name, 2, map[string]string{"cleanup.policy": "compact"}))
	r.write(0, "z a1")
	r.want(r.follow(), "z* a1*")
	r.write(0, "a2")
	r.write(0, "b")
	r.cluster.Compact()
	r.wantAgain("z*")
	running := r.follow()
	r.want(running, "a2 b")

	grow := kmsg.NewPtrCreatePartitionsRequest()
	grow.Topics = []kmsg.CreatePartitionsRequestTopic{{Topic: r.Name, Count: 3}}
	must(grow.RequestWith(t.Context(), r.client()))
	r.cluster.ShufflePartitionLeaders()
	r.write(2, "c")
	r.want(running, "c")

	for _, code := range []int16{0, kerr.NotLeaderForPartition.Code, kerr.OffsetOutOfRange.Code} {
		r.write(1, "d")
		r.cluster.ControlKey(kmsg.Fetch.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
			answer := request.ResponseKind().(*kmsg.FetchResponse)
			answer.Topics = []kmsg.FetchResponseTopic{{
				Partitions: []kmsg.FetchResponseTopicPartition{{ErrorCode: code}},
			}}
			return answer, nil, true
		})
		r.want(running, "d")
	}
}

func TestDocument(t *testing.T) {
	t.Parallel()
	got := document(&kgo.Record{
		Topic: "t", Partition: 1, Offset: 2, Timestamp: time.UnixMilli(3), Value: []byte("\"\\\x00é\xff"),
		Headers: []kgo.RecordHeader{{Key: "id", Value: []byte("e")}, {Key: ""}},
	})
	want := `{"topic":"t","partition":1,"offset":2,"tstype":"create","ts":3,"headers":["id","e","",null],"key":null,` +
		`"payload":"\"\\\u0000é` + "\xff" + `"}`
	if string(got) != want {
		t.Errorf("%s, want %s", got, want)
	}
}
