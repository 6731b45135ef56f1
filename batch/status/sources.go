package status

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/shellword"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/status/remedy"
	"reprise.dev/reprise/schema/bilingual"
)

const defaultSourceLag = 5 * time.Minute

// SourceState is a table or topic that is configured, or has been pulled.
type SourceState struct {
	Name, Place, Format string
	Holder              string // the process that pulls it now
	Backfilled          bool

	Imported int64
	Behind   int64         // estimate of the messages that are left
	Rejected int64         // messages that wait for a person; large numbers are a lower bound
	Pulled   *time.Time    // nil: never
	Lag      time.Duration // since it last had nothing left

	Waiting, Error, Loss message.Message `json:",omitzero"`
}

// $1: the configured names.
const sourcesSQL = `
	select nome, coalesce(lugar, ''), coalesce(ajustes->>'format', ''),
		case when ocupada_ate > clock_timestamp() then dono else '' end, carregada is true, coalesce(importados, 0),
		coalesce(faltam, 0), m.n, m.desde, visto_em, coalesce(em_dia_em, criada_em), espera, erro, perda, achados
	from fonte full join unnest($1::text[]) c(nome) using (nome)
	cross join lateral (
		select count(*) as n, min(m.criada_em) as desde from (
			select criada_em from fonte_mensagem where fonte = nome and documento is not null
			order by numero limit $2) m) m
	order by nome`

// sources finds the sources that do not keep the archive current.
func (r *reader) sources(ctx context.Context) (err error) {
	r.Sources, err = db.Collect(ctx, r.from, func(row pgx.CollectableRow) (s SourceState, err error) {
		var current, rejected *time.Time
		var waiting, failure, loss []string
		var missed []missedRows
		err = row.Scan(&s.Name, &s.Place, &s.Format, &s.Holder, &s.Backfilled, &s.Imported, &s.Behind, &s.Rejected,
			&rejected, &s.Pulled, &current, &waiting, &failure, &loss, &missed)
		s.Waiting, s.Error, s.Loss = inBoth(waiting), inBoth(failure), inBoth(loss)
		if current != nil {
			s.Lag = max(r.At.Sub(*current), 0)
		}
		r.judgeSource(s, current)
		r.judgeMissed(s.Name, missed)
		if s.Rejected > 0 {
			r.need(Finding{
				Kind: Source, Subject: s.Name, Count: s.Rejected, Since: rejected,
				What:    bounded(message.SourceRejects(s.Name, s.Rejected), s.Rejected),
				Command: "reprise source rejects " + shellword.Quote(s.Name), Decisions: remedy.OfRejects(s.Name),
			})
		}
		return s, err
	}, sourcesSQL, r.configured, countLimit)
	if err != nil {
		return fmt.Errorf("sources: %w", err)
	}
	return nil
}

// missedRows is what a source has found that it may have missed. It stays until a person accepts it.
type missedRows struct {
	At   time.Time
	Text []string
}

func (r *reader) judgeMissed(source string, missed []missedRows) {
	if len(missed) == 0 {
		return
	}
	f := Finding{
		Kind: Source, Subject: source, What: message.SourceMissed(source),
		Count: int64(len(missed)), Since: &missed[0].At,
		Command: "reprise source pull " + shellword.Quote(source) + " --again", Decisions: remedy.OfMissedRows(source),
	}
	// The first and the last finding show the period. Accepting them prints and records all.
	f.Details = append(f.Details, inBoth(missed[0].Text))
	if len(missed) > 1 {
		f.Details = append(f.Details, inBoth(missed[len(missed)-1].Text))
	}
	f.Details = append(f.Details, message.AcceptMissedWith("reprise source accept "+shellword.Quote(source)))
	r.need(f)
}

// inBoth reads a sentence that is stored in English and in Portuguese.
func inBoth(texts []string) message.Message {
	if len(texts) != 2 {
		return message.Message{}
	}
	return message.Of(bilingual.New(texts[0], texts[1]))
}

func (r *reader) judgeSource(s SourceState, current *time.Time) {
	limit := cmp.Or(r.limits.SourceLag, defaultSourceLag)
	if r.Passes != nil { // nothing is pulled between two of them
		limit += r.Passes.Next.Sub(r.Passes.Last)
	}
	f := Finding{Kind: Source, Subject: s.Name, Since: current, Command: "reprise source list"}
	urgent := true
	switch {
	case !s.Loss.IsZero():
		f.What, f.Details = message.SourceStopped(s.Name), []message.Message{s.Loss}
		f.Command = "reprise source accept --help"
		f.Decisions = remedy.OfLoss(s.Name)
	case !s.Error.IsZero():
		f.What, f.Details = message.SourceFails(s.Name), []message.Message{s.Error}
	case s.Holder == "" && (s.Pulled == nil || r.At.Sub(*s.Pulled) > limit):
		f.What, f.Command = message.SourceUnpulled(s.Name), "reprise source pull --help"
	case !s.Waiting.IsZero():
		f.What, f.Details, urgent = message.SourceWaits(s.Name), []message.Message{s.Waiting}, s.Lag > limit
	case !s.Backfilled || s.Lag > limit:
		f.What, urgent = message.SourceBehind(s.Name, s.Behind), s.Lag > limit
	default:
		return
	}
	if urgent {
		r.need(f)
	} else {
		r.note(f)
	}
}

// ofSources returns a metric with one value for each source.
func ofSources(name, help string, value func(SourceState) float64) metric {
	return newMetric(name, help, []string{"source"}, func(s Status, set func(float64, ...string)) {
		for _, one := range s.Sources {
			set(value(one), one.Name)
		}
	})
}

var sourceMetrics = []metric{
	ofSources("source_up", "1 if the last pull of a source succeeded.", func(s SourceState) float64 {
		if s.Pulled == nil || !s.Error.IsZero() || !s.Loss.IsZero() {
			return 0
		}
		return 1
	}),
	ofSources("source_lag_seconds", "Time since a source last had nothing left to pull.",
		func(s SourceState) float64 { return s.Lag.Seconds() }),
	ofSources("source_backlog_messages", "Estimate of the messages that are left to pull.",
		func(s SourceState) float64 { return float64(s.Behind) }),
	ofSources("source_rejected_messages", "Messages that could not be archived, and wait for a person.",
		func(s SourceState) float64 { return float64(s.Rejected) }),
}
