package status

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
)

// clockTolerance is the difference of clocks that is reported.
const clockTolerance = time.Second

// clock compares this machine's clock with the database's, allowing for the query's duration.
func (r *reader) clock(ctx context.Context) error {
	// The same round trip has the planner use indexes where statistics are missing.
	const clockSQL = `select clock_timestamp(), set_config('enable_seqscan', 'off', true)`
	asked := time.Now()
	if err := r.from.QueryRow(ctx, clockSQL).Scan(&r.At, nil); err != nil {
		return fmt.Errorf("database clock: %w", err)
	}
	answered := time.Now()
	var by time.Duration
	switch {
	case r.At.After(answered):
		by = r.At.Sub(answered)
	case r.At.Before(asked):
		by = asked.Sub(r.At)
	}
	if by >= clockTolerance {
		r.need(
			Finding{
				Kind:    Clock,
				What:    message.ClocksDiffer(by.Round(100 * time.Millisecond)),
				Command: "reprise doctor",
			},
		)
	}
	return nil
}

// A process that shuts down deletes its row; the row of one that died stays for a day.
const processesSQL = `
	select id, maquina as machine, pid, papel as role, versao as version, iniciado_em as started_at,
		visto_em as seen_at, significado as meanings, visto_em > clock_timestamp() - interval '30 seconds' as up,
		not reprise_atual(esquema) as outdated
	from executor order by iniciado_em, id`

// Who asks may have no schedules in their own configuration. A slot at a fraction of a second was run by hand.
const firedSQL = `
	select exists (select from agenda_disparo where previsto_para = date_trunc('second', previsto_para)
		and previsto_para between (select clock_timestamp()) - interval '8 days' and (select clock_timestamp()))`

const (
	roleRun  = "run"
	rolePass = "once"
)

func (r *reader) processes(ctx context.Context) error {
	type process struct {
		record.Host
		Up bool
	}
	known, err := db.Collect(ctx, r.from, pgx.RowToStructByNameLax[process], processesSQL)
	if err != nil {
		return fmt.Errorf("processes: %w", err)
	}
	var gone []record.Host
	for _, p := range known {
		if p.Up {
			r.Hosts = append(r.Hosts, p.Host)
		} else {
			gone = append(gone, p.Host)
		}
	}
	for i, a := range r.Active {
		r.Active[i].Does = record.ActivityOf(a.Replay, record.Signs{
			Now: r.At, Hosts: r.Hosts, Read: true, Owned: a.owned, Moves: a.Speed.Moves(),
		})
	}
	if err := r.passes(ctx); err != nil {
		return err
	}
	fires := len(r.Next) > 0
	if !fires {
		if err := r.from.QueryRow(ctx, firedSQL).Scan(&fires); err != nil {
			return fmt.Errorf("slots of the last days: %w", err)
		}
	}
	if r.Passes == nil && !r.served(roleRun) && !r.served(rolePass) && (fires || r.waitsForRunner()) {
		// That is why replays stall, and none resumes by itself: report it once.
		r.Needs = slices.DeleteFunc(r.Needs, func(f Finding) bool {
			return f.Kind == Stalled || f.Kind == Waits && f.Details != nil
		})
		f := Finding{Kind: NoRunner, What: message.NoRunner(), Command: "reprise run"}
		for _, h := range gone {
			if h.Role != record.RoleLive && (f.Since == nil || h.SeenAt.After(*f.Since)) {
				f.Since = &h.SeenAt
			}
		}
		r.need(f)
	}
	r.stalledRepairs()
	for _, h := range gone {
		f := Finding{
			Kind: ProcessGone, What: message.RunnerDied(h.Machine), Since: &h.SeenAt, Subject: h.Machine,
			Command: "reprise schedule list",
		}
		if h.Role == record.RoleLive {
			f.What = message.LiveDied(h.Machine)
		}
		// Another process replaced it, or the finding above says that none did.
		if h.Role == record.RoleLive && !r.served(record.RoleLive) {
			f.Command = "reprise live"
			r.need(f)
		} else {
			r.note(f)
		}
	}
	var versions []string
	for _, h := range r.Hosts {
		if h.Outdated {
			r.need(Finding{
				Kind: Versions, What: message.OlderProcess(h.Role, h.Machine, h.PID, h.Version), Subject: h.Machine,
				Command: "reprise doctor",
			})
		} else if !slices.Contains(versions, h.Version) {
			versions = append(versions, h.Version)
		}
	}
	if len(versions) > 1 {
		r.need(Finding{Kind: Versions, What: message.OtherVersions(versions), Command: "reprise schedule list"})
	}
	if err := r.replacedCode(ctx); err != nil {
		return err
	}
	r.compareSettings()
	return nil
}

// unreached names the handlers without whose version no pass starts.
func (r *reader) unreached(reasons map[string]error) {
	for _, name := range slices.Sorted(maps.Keys(reasons)) {
		r.need(Finding{
			Kind: Settings, Subject: name, What: message.CodeUnreached(name), Command: "reprise config check",
			Details: []message.Message{message.Text(strings.Join(strings.Fields(reasons[name].Error()), " "))},
		})
	}
}

// compareSettings looks for processes that mean something else than the one that was up first: they leave replays and
// schedules to it.
func (r *reader) compareSettings() {
	current := slices.DeleteFunc(slices.Clone(r.Hosts), func(h record.Host) bool {
		_, awaitsRestart := r.ReplacedCode(h)
		return h.Outdated || awaitsRestart // Both have a finding of their own.
	})
	for _, h := range current {
		if moved := record.DifferencesOf(current[0].Meanings, h.Meanings); len(moved) > 0 {
			f := Finding{
				Kind: Settings, What: message.OtherSettings(h.Machine, h.PID, query.OtherValues(moved)),
				Subject: h.Machine, Command: "reprise doctor",
			}
			if first := current[0]; first.Role == "live" && record.OnlyCode(moved) {
				f.Details = []message.Message{message.RestartLive(first.Machine, first.PID)}
			}
			r.need(f)
		}
	}
	for i := range r.Hosts {
		r.Hosts[i].Meanings = nil // too long for an answer
	}
}

func (r *reader) served(role string) bool {
	return slices.ContainsFunc(r.Hosts, func(h record.Host) bool { return h.Role == role })
}

// waitsForRunner reports whether a replay needs a runner.
func (r *reader) waitsForRunner() bool {
	return slices.ContainsFunc(r.Active, func(a Activity) bool {
		return a.Replay.State != record.Paused && a.Replay.Holder == "" && a.Replay.Abilities().RunsAnywhere
	})
}
