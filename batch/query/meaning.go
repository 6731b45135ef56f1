package query

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// Mismatch returns the configuration keys because of which this process must not work a replay.
func (s *Reader) Mismatch(r record.Replay) []record.Difference {
	return r.Mismatch(s.meanings[r.Handler])
}

// StoredMeanings returns this process's configuration for the table of processes; nil if unknown.
func (s *Reader) StoredMeanings() any {
	if s.meanings == nil {
		return nil
	}
	return db.JSON(s.meanings)
}

// Differences returns the configuration keys that differ between a replay and this process.
func (s *Reader) Differences(r record.Replay) []record.Difference {
	return r.Meaning.Differences(s.meanings[r.Handler])
}

// CheckMeaning refuses a replay that this process must not work.
func (s *Reader) CheckMeaning(r record.Replay) error {
	if moved := s.Mismatch(r); len(moved) > 0 {
		return message.Refuse(message.OtherMeaning(OtherValues(moved)), record.ErrNotAllowed)
	}
	return nil
}

// UnknownMeaning returns a warning for a replay whose configuration this process cannot compare with its own.
func (s *Reader) UnknownMeaning(r record.Replay) error {
	if r.Meaning != nil || s.meanings == nil {
		return nil
	}
	return bilingual.Errorf(
		"%s has no stored configuration, because it comes from an earlier version: the handler and providers of "+
			"the host that works it count; if they have changed since, simulate again",
		"%s não tem configuração guardada, pois vem de uma versão anterior: valem o manipulador e os provedores da "+
			"máquina que o executa; se eles mudaram desde então, simule de novo", r.ID)
}

// OtherValues describes differences as messages.
func OtherValues(moved []record.Difference) []message.Message {
	said := make([]message.Message, len(moved))
	for i, d := range moved {
		said[i] = message.OtherValue(d.Key, d.Want, d.Have)
	}
	return said
}

// atWork leaves out the runners from before a migration: nothing may be left to them. A live consumer goes on.
const atWork = ` (papel = 'live' or reprise_atual(esquema))`

// A process that shut down properly has no row; one that died, or lost its database, may come back within an hour.
const expectedSQL = `
	select papel as role, significado as meant from executor where papel in ('run', 'live') and` + atWork + `
		and visto_em > clock_timestamp() - interval '1 hour'
	order by iniciado_em, id`

// MayActFor reports whether this process may send an effect that a replay left behind. An effect that must be computed
// again needs a host with the replay's whole configuration; the live consumer handles its own. An effect that a person
// released needs the same rules and providers only. If no such host exists, and the replay has ended or a person
// decided, this process may send it.
func (s *Reader) MayActFor(ctx context.Context, execution string, allowed bool) (bool, error) {
	if s.meanings == nil {
		return true, nil
	}
	type process struct {
		Role  string
		Meant map[string]record.Meaning
	}
	processes, err := db.Collect(ctx, s.pool, pgx.RowToStructByName[process], expectedSQL)
	if err != nil {
		return false, fmt.Errorf("running processes: %w", err)
	}
	up := map[string][]map[string]record.Meaning{}
	for _, p := range processes {
		up[p.Role] = append(up[p.Role], p.Meant)
	}
	of, ended := up["live"][max(0, len(up["live"])-1):], false // the newest live consumer
	if execution != ledger.Live && !strings.HasPrefix(execution, ledger.Live+"/") {
		r, err := s.Replay(ctx, execution)
		if errors.Is(err, record.ErrNotFound) {
			return true, nil // from another program
		}
		if err != nil {
			return false, err
		}
		of, ended = []map[string]record.Meaning{{r.Handler: r.Meaning}}, r.FinishedAt != nil
	}
	for _, run := range of {
		same := func(host map[string]record.Meaning) bool { return meansSame(run, host, allowed) }
		if !same(s.meanings) && (!allowed && !ended || slices.ContainsFunc(up["run"], same)) {
			return false, nil
		}
	}
	return true, nil
}

// meansSame compares the configurations of a replay and a host; with sending, only the settings for sending effects.
func meansSame(run, host map[string]record.Meaning, sending bool) bool {
	for handler, meaning := range run {
		if record.IsSchedule(handler) {
			continue
		}
		for _, d := range meaning.Differences(host[handler]) {
			if !sending || strings.HasPrefix(d.Key, "effects.") || strings.HasPrefix(d.Key, "providers.") {
				return false
			}
		}
	}
	return true
}

const earlierSQL = `
	select id, significado -> $2 as meaning from executor
	where papel = $3 and id <> $1 and visto_em > clock_timestamp() - interval '30 seconds' and` + atWork + `
		and (iniciado_em, id) < (coalesce((select iniciado_em from executor where id = $1), clock_timestamp()), $1)
	order by iniciado_em, id`

// Earlier returns a process with the same role that started before host and has other settings for a handler or a
// schedule; "" if there is none.
func (s *Reader) Earlier(ctx context.Context, host, role, of string) (other string, moved []record.Difference,
	err error,
) {
	type process struct {
		ID      string
		Meaning record.Meaning
	}
	earlier, err := db.Collect(ctx, s.pool, pgx.RowToStructByName[process], earlierSQL, host, of, role)
	if err != nil {
		return "", nil, fmt.Errorf("earlier processes: %w", err)
	}
	for _, p := range earlier {
		if moved = p.Meaning.Differences(s.meanings[of]); len(moved) > 0 {
			return p.ID, moved, nil
		}
	}
	return "", nil, nil
}
