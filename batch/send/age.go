package send

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record/logrange"
)

// longestBacklog is how much older than the newest event another may be, before the live consumer takes it for too old
// although its kind has no max_age.
const longestBacklog = 7 * 24 * time.Hour

// tooOldSQL takes the max_age 0 for a kind without one.
const tooOldSQL = `
	select asked.key, true
	from unnest(@keys::text[], @events::text[], @max_ages::bigint[]) asked(key, event_id, max_age)
	left join lateral (select * from evento_arquivado where id = asked.event_id offset 0) event on true
	left join lateral (select * from efeito_aplicado where chave = asked.key offset 0) entry on true
	-- If the event is not in the archive, the age is measured from the effect's first reservation.
	where coalesce(event.ocorrido_em, entry.criado_em) < case
			when asked.max_age > 0 then clock_timestamp() - asked.max_age * interval '1 microsecond'
			-- One event with a wrong date in the future must not make all others too old.
			else (select max(ocorrido_em) from` + logrange.View + `where ocorrido_em <= now()) - @backlog::interval end
		-- An effect is exempt from the age limit if a person has released it. A retry is also exempt if the effect may
		-- already have been sent.
		and (entry.reenvio or entry.reaberto or entry.pode_ter_saido) is not true`

// findTooOld returns the keys of the unsent effects that are too old now.
//
// It always takes max_age from this host's rules, because a replay's stored rules may lack that setting. The two cannot
// conflict. If a replay has stored max_age, it runs only on hosts with the same rules.
func (s *Sender) findTooOld(ctx context.Context, work *chunkWork) (map[string]bool, error) {
	var keys, eventIDs []string
	var maxAges []int64
	for i := range work.tasks {
		task := &work.tasks[i]
		maxAge := s.Rules[task.effect.Kind].MaxAge
		mayBeBacklog := work.Live && work.swept == nil && time.Since(work.eventOf(task).At) > longestBacklog
		if (maxAge > 0 || mayBeBacklog) && task.outcome == outcomeUnsent {
			keys = append(keys, task.effect.Key())
			eventIDs = append(eventIDs, task.effect.EventID)
			maxAges = append(maxAges, maxAge.Microseconds())
		}
	}
	if len(keys) == 0 {
		return nil, nil
	}
	tooOld, err := db.Pairs[string, bool](ctx, s.Pool, tooOldSQL,
		pgx.StrictNamedArgs{"keys": keys, "events": eventIDs, "max_ages": maxAges, "backlog": longestBacklog})
	if err != nil {
		return nil, fmt.Errorf("ages of effects: %w", err)
	}
	return tooOld, nil
}
