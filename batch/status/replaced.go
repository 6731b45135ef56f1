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
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
)

// rollingDeploy is how long the processes of an ordinary deploy may have different code.
const rollingDeploy = 10 * time.Minute

// A process records the code of all of its handlers, but not which one it consumes. So only the handlers with an
// active consumer count: new code of any other is no reason for a restart.
const consumedSQL = `
	select execucao_id from ao_vivo v
	where visto_em > clock_timestamp() - interval '30 seconds' or exists (select from reprocessamento_particao p
		where p.execucao_id = v.execucao_id and p.ocupada_ate > clock_timestamp())
	order by execucao_id`

// A pass leaves no row in executor, so between passes only these versions tell which code the runners have.
const codeVersionsSQL = `
	select codigo as code, erro is not null as broken, ultima_em as last_at, substituida_em as replaced_at
	from mudanca where manipulador = $1 order by numero desc limit 1000`

// codeVersion is a version of a handler's code that runners have had.
type codeVersion struct {
	Code       string
	Broken     bool
	LastAt     time.Time  // when a runner last had it
	ReplacedAt *time.Time // nil: it is the current one
}

// consumedHandler is a handler with an active live consumer.
type consumedHandler struct {
	name     string
	versions []codeVersion // the newest first; none unless a schedule checks the handler
}

// ReplacedCode returns the finding or note which says that a process is a live consumer with replaced code.
//
// A process does not record which handler it consumes, so consumers that share a configuration are named together. A
// new build with handlers in Go is told by time: runners still had the earlier build ten minutes after the consumer's
// start.
func (s Status) ReplacedCode(process record.Host) (Finding, bool) {
	for _, f := range slices.Concat(s.Needs, s.Notes) {
		if f.Kind == Settings && f.Subject == process.ID {
			return f, true
		}
	}
	return Finding{}, false
}

// replacedCode finds the live consumers that were not restarted after a deploy.
func (r *reader) replacedCode(ctx context.Context) error {
	if !r.served(record.RoleLive) {
		return nil
	}
	handlers, err := r.consumedHandlers(ctx)
	if err != nil {
		return err
	}
	for _, process := range r.Hosts {
		// An outdated program has a finding of its own, and describes the same code with other keys.
		if process.Role == record.RoleLive && !process.Outdated {
			r.judgeConsumerCode(process, handlers)
		}
	}
	return nil
}

func (r *reader) consumedHandlers(ctx context.Context) ([]consumedHandler, error) {
	ids, err := db.Collect(ctx, r.from, pgx.RowTo[string], consumedSQL)
	if err != nil {
		return nil, fmt.Errorf("active live consumers: %w", err)
	}
	handlers := make([]consumedHandler, len(ids))
	for i, id := range ids {
		_, name, _ := strings.Cut(id, "/")
		name = cmp.Or(name, record.Original)
		versions, err := db.Collect(ctx, r.from, pgx.RowToStructByName[codeVersion], codeVersionsSQL, name)
		if err != nil {
			return nil, fmt.Errorf("versions of the code of %s: %w", name, err)
		}
		handlers[i] = consumedHandler{name, versions}
	}
	return handlers, nil
}

func (r *reader) judgeConsumerCode(consumer record.Host, handlers []consumedHandler) {
	var names []string
	var replacements []time.Time
	for _, handler := range handlers {
		times := append(handler.replacedInRunners(consumer, r.Hosts), handler.replacedInVersions(consumer)...)
		if len(times) > 0 {
			names, replacements = append(names, handler.name), append(replacements, times...)
		}
	}
	if len(names) == 0 {
		return
	}
	since := slices.MinFunc(replacements, time.Time.Compare)
	if since.Before(consumer.StartedAt) { // It was started with code that had been replaced before.
		since = consumer.StartedAt
	}
	f := Finding{
		Kind: Settings, Subject: consumer.ID, Since: &since, Command: "reprise doctor",
		What:    message.LiveReplaced(consumer.Machine, consumer.PID, names),
		Details: []message.Message{message.LiveNeedsRestart()},
	}
	if r.At.Sub(since) < rollingDeploy {
		r.note(f)
	} else {
		r.need(f)
	}
}

// replacedInRunners returns the start of each runner that came up after the consumer, and has other code.
func (h consumedHandler) replacedInRunners(consumer record.Host, processes []record.Host) []time.Time {
	var starts []time.Time
	for _, process := range processes {
		isRunner := (process.Role == roleRun || process.Role == rolePass) && !process.Outdated
		differences := consumer.Meanings[h.name].Differences(process.Meanings[h.name])
		hasOtherCode := slices.ContainsFunc(differences, record.Difference.OfCode)
		if isRunner && hasOtherCode && process.StartedAt.After(consumer.StartedAt) {
			starts = append(starts, process.StartedAt)
		}
	}
	return starts
}

// replacedInVersions returns the time at which runners gave up the consumer's code, or nothing.
func (h consumedHandler) replacedInVersions(consumer record.Host) []time.Time {
	meaning := consumer.Meanings[h.name]
	if meaning == nil || len(h.versions) == 0 {
		return nil
	}
	current := h.versions[0]
	// Until a runner has looked again, the consumer may be the first to have the code of a rollback.
	mayBeAhead := current.LastAt.Before(consumer.StartedAt)
	// A restart with code that does not start would only stop the consumer.
	if mayBeAhead || current.Broken {
		return nil
	}
	own, known := h.versionOf(meaning.CodeDigest(), consumer.StartedAt)
	if !known || own.Code == current.Code || own.ReplacedAt == nil {
		return nil
	}
	return []time.Time{*own.ReplacedAt}
}

// versionOf returns the version that a consumer has. The digest of a handler in Go also covers the program's file,
// which the consumer does not record. Such a consumer is taken to have what the runners had once the deploy that
// started it was over.
func (h consumedHandler) versionOf(digest string, startedAt time.Time) (codeVersion, bool) {
	for _, version := range h.versions {
		if version.Code == digest {
			return version, true
		}
	}
	for _, version := range slices.Backward(h.versions) {
		if version.LastAt.After(startedAt.Add(rollingDeploy)) {
			return version, true
		}
	}
	return codeVersion{}, false
}
