package kafka

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"golang.org/x/sync/errgroup"

	"reprise.dev/reprise/batch/events/feed"
	"reprise.dev/reprise/schema/bilingual"
)

// Isolation levels and special times of the protocol.
const (
	uncommitted, committed = 0, 1
	latest, earliest       = -1, -2
)

// errEmpty is what a broker's quota looks like. It must never count as the end of a partition.
var errEmpty = bilingual.New("the broker's answer lacks what was asked for", "a resposta do broker não traz o que foi pedido")

func each[T any](list []T, do func(T) error) error {
	var group errgroup.Group
	group.SetLimit(8)
	for _, item := range list {
		group.Go(func() error { return do(item) })
	}
	return group.Wait()
}

// describe learns the topic's identity, its partitions and their leaders.
func (r *reader) describe(ctx context.Context) error {
	request := kmsg.NewPtrMetadataRequest()
	request.Topics = []kmsg.MetadataRequestTopic{{Topic: &r.topic}}
	answer, err := request.RequestWith(ctx, r.client)
	if err != nil {
		return err
	}
	if len(answer.Topics) != 1 {
		return errEmpty
	}
	topic := answer.Topics[0]
	if err := kerr.ErrorForCode(topic.ErrorCode); err != nil {
		return err
	}
	if r.id = topic.TopicID; r.id != [16]byte{} {
		if r.ID != nil && !bytes.Equal(r.ID, r.id[:]) {
			return r.recreated()
		}
		r.ID = topic.TopicID[:]
	}
	if len(topic.Partitions) < len(r.Partitions) {
		if r.ID == nil {
			return r.recreated()
		}
		return errEmpty // this broker has not heard of the new partitions yet
	}
	slices.SortFunc(topic.Partitions, func(a, b kmsg.MetadataResponseTopicPartition) int {
		return cmp.Compare(a.Partition, b.Partition)
	})
	for i, said := range topic.Partitions {
		if said.Leader < 0 {
			return inPartition(said.Partition, kerr.LeaderNotAvailable)
		}
		if i == len(r.Partitions) {
			r.Partitions = append(r.Partitions, &partition{})
		}
		p := r.Partitions[i]
		p.checked = p.checked && p.epoch == said.LeaderEpoch && r.ID != nil
		p.number, p.leader, p.epoch = said.Partition, said.Leader, said.LeaderEpoch
	}
	return nil
}

// measure asks the leaders where their partitions start and end.
func (r *reader) measure(ctx context.Context) error {
	led := map[int32][]*partition{}
	for _, p := range r.Partitions {
		led[p.leader] = append(led[p.leader], p)
	}
	return each(slices.Collect(maps.Values(led)), func(list []*partition) error {
		err := r.list(ctx, list, earliest, uncommitted, func(p *partition, offset int64) { p.start = offset })
		if err == nil {
			err = r.list(ctx, list, latest, committed, func(p *partition, offset int64) { p.stable = offset })
		}
		if err == nil {
			err = r.list(ctx, list, latest, uncommitted, func(p *partition, offset int64) { p.high = offset })
		}
		return err
	})
}

func (r *reader) list(ctx context.Context, list []*partition, at int64, level int8, set func(*partition, int64)) error {
	request := kmsg.NewPtrListOffsetsRequest()
	request.IsolationLevel, request.Topics = level, []kmsg.ListOffsetsRequestTopic{{Topic: r.topic}}
	for _, p := range list {
		asked := kmsg.NewListOffsetsRequestTopicPartition()
		asked.Partition, asked.CurrentLeaderEpoch, asked.Timestamp = p.number, p.epoch, at
		request.Topics[0].Partitions = append(request.Topics[0].Partitions, asked)
	}
	answer, err := request.RequestWith(ctx, r.client.Broker(int(list[0].leader)))
	if err != nil {
		return err
	}
	offsets := map[int32]int64{}
	for _, topic := range answer.Topics {
		for _, said := range topic.Partitions {
			if err := kerr.ErrorForCode(said.ErrorCode); err != nil {
				return inPartition(said.Partition, err)
			}
			offsets[said.Partition] = said.Offset
		}
	}
	for _, p := range list {
		offset, ok := offsets[p.number]
		if !ok || offset < 0 {
			return inPartition(p.number, errEmpty)
		}
		set(p, offset)
	}
	return nil
}

// fetch returns records from an offset on, and the offset after them. It asks for one partition, because only the
// first of a request gets a record that exceeds the size. The topic's id and the leader's epoch fence the request.
func (r *reader) fetch(ctx context.Context, p *partition, from int64, size int32, level int8) (
	[]*kgo.Record, int64, error,
) {
	asked := kmsg.NewFetchRequestTopicPartition()
	asked.Partition, asked.CurrentLeaderEpoch = p.number, p.epoch
	asked.FetchOffset, asked.PartitionMaxBytes = from, size
	request := kmsg.NewPtrFetchRequest()
	request.IsolationLevel, request.MinBytes, request.MaxWaitMillis = level, 1, 500
	request.Topics = []kmsg.FetchRequestTopic{{
		Topic: r.topic, TopicID: r.id, Partitions: []kmsg.FetchRequestTopicPartition{asked},
	}}
	answer, err := request.RequestWith(ctx, r.client.Broker(int(p.leader)))
	if err != nil {
		return nil, 0, err
	}
	if len(answer.Topics) != 1 || len(answer.Topics[0].Partitions) != 1 {
		return nil, 0, cmp.Or[error](kerr.ErrorForCode(answer.ErrorCode), errEmpty)
	}
	options := kgo.ProcessFetchPartitionOpts{Topic: r.topic, Partition: p.number, Offset: from}
	if level == committed {
		options.IsolationLevel = kgo.ReadCommitted()
	} else {
		options.KeepControlRecords = true
	}
	got, next := kgo.ProcessFetchPartition(options, &answer.Topics[0].Partitions[0], r.decompressor, nil)
	if got.Err != nil || next <= from {
		return nil, 0, bilingual.Errorf("partition %d, offset %d: %w", "partição %d, offset %d: %w",
			p.number, from, cmp.Or[error](got.Err, errEmpty))
	}
	return got.Records, next, nil
}

func inPartition(number int32, err error) error {
	return bilingual.Errorf("partition %d: %w", "partição %d: %w", number, err)
}

// passing reports whether another look at the topic may cure an error, or explain it as a loss.
func passing(err error) bool {
	return kerr.IsRetriable(err) || kgo.IsRetryableBrokerErr(err) || errors.Is(err, errEmpty) ||
		errors.Is(err, kerr.OffsetOutOfRange)
}

func (r *reader) explained(err error) error {
	_, lost := errors.AsType[*feed.LossError](err)
	switch {
	case lost:
		return err
	case errors.Is(err, kerr.UnknownTopicOrPartition):
		return bilingual.Errorf("the brokers have no topic %s", "os brokers não têm o tópico %s", r.topic)
	case errors.Is(err, kerr.TopicAuthorizationFailed):
		return bilingual.Errorf("the user needs the rights Describe and Read on topic %s",
			"o usuário precisa dos direitos Describe e Read no tópico %s", r.topic)
	case len(r.client.DiscoveredBrokers()) == 0:
		return bilingual.Errorf("connect to Kafka: %w; check brokers, tls, sasl, user and password",
			"conectar ao Kafka: %w; confira brokers, tls, sasl, user e password", err)
	}
	return bilingual.Errorf("read topic %s: %w", "ler o tópico %s: %w", r.topic, err)
}
