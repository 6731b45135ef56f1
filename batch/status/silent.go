package status

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/shellword"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status/remedy"
)

const silentConsumersSQL = `
	select execucao_id as consumer, ativo_em as since from ao_vivo_rastro trace
	where calado and not exists (select from reprocessamento_checkpoint where execucao_id = trace.execucao_id offset 0)
	order by execucao_id`

// silentConsumers names the live consumers without a checkpoint whose silence a runner has recorded.
func (r *reader) silentConsumers(ctx context.Context) error {
	type silentConsumer struct {
		Consumer string
		Since    time.Time
	}
	consumers, err := db.Collect(ctx, r.from, pgx.RowToStructByName[silentConsumer], silentConsumersSQL)
	if err != nil {
		return fmt.Errorf("silent consumers: %w", err)
	}
	for _, silent := range consumers {
		_, handler, _ := strings.Cut(silent.Consumer, "/")
		handler = cmp.Or(handler, record.Original)
		report := r.need
		// A consumer that obeys an emergency stop is silent for that reason.
		if slices.ContainsFunc(r.Needs, func(f Finding) bool { return f.Kind == Stopped }) {
			report = r.note
		}
		report(Finding{
			Kind: LiveLag, Subject: handler, Since: &silent.Since, What: message.LiveSilent(handler, silent.Since),
			Command: "reprise verify --handler " + shellword.Quote(handler), Ways: remedy.ForSilence(handler),
			Decisions: remedy.OfConsumer(handler),
		})
	}
	return nil
}
