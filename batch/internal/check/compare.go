package check

import (
	"context"
	_ "embed"
	"maps"
	"slices"
	"strings"
	"text/template"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/lag"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/state"
)

//go:embed compare.sql
var compareText string

var compareSQL = template.Must(template.New("compare").
	Funcs(template.FuncMap{"lagCovers": func() string { return lag.CoversSQL }}).Parse(compareText))

// comparison is the row of compareSQL.
type comparison struct {
	replay.Findings
	Unlisted bool // some wrong values came after the simulation
	Listed   bool // the simulation has its lists of effects
	Replayed bool // an apply has processed the whole window since, and it had events
}

// compare returns what is missing or wrong now, of the results of an ended simulation. was is its verdict so far.
func compare(ctx context.Context, tx pgx.Tx, r replay.Replay, types []string, table *state.Table, was replay.Verdict) (
	comparison, error,
) {
	var sql strings.Builder
	if err := compareSQL.Execute(&sql, table); err != nil {
		return comparison{}, err
	}
	excuse, err := lag.Read(ctx, tx, r.Handler, was.Tolerance.Lag, r.ID)
	if err != nil {
		return comparison{}, err
	}
	var c comparison
	err = tx.QueryRow(ctx, sql.String(), arguments(r, excuse)).Scan(&c.Findings, &c.Lag, &c.Amount, &c.Absolute,
		&c.First, &c.Last, &c.Unlisted, &c.Listed, &c.Replayed)
	if err != nil {
		return comparison{}, err
	}
	switch {
	case !finished(r):
		c.Unfinished = !c.Replayed
	case r.Summary.Events == 0 && !c.Replayed:
		if c.Usual = was.Found.Usual; c.Usual == 0 {
			c.Usual, err = usual(ctx, tx, r.ID)
		}
	case !c.Listed && len(r.Summary.Effects) > 0:
		// A purge has removed the lists, and that repairs nothing.
		c.OtherValue, c.Unwanted = max(c.OtherValue, was.Left.OtherValue), max(c.Unwanted, was.Left.Unwanted)
		if !c.Replayed {
			c.Missing, c.Lag = was.Left.Missing+was.Left.Lag, 0
		}
	}
	if err == nil && finished(r) && table != nil && !table.Folds() {
		c.Unexplained, c.Ahead, err = unexplained(ctx, tx, r, types, table, was)
	}
	return c, err
}

// finished reports whether an ended simulation went through all of its events.
func finished(r replay.Replay) bool {
	return r.Summary != nil && (r.State == replay.Done || r.State == replay.Partial)
}

func arguments(r replay.Replay, excuse lag.Excuse) pgx.NamedArgs {
	ifWritten, sends := []string{}, map[string]any{}
	for kind, rule := range r.Rules {
		if rule.When == replay.WhenWritten {
			ifWritten = append(ifWritten, kind)
		}
		if rule.Mode == replay.ModeApply {
			sends[kind] = map[string]string{"Mode": rule.Mode}
		}
	}
	args := pgx.NamedArgs{
		"id": r.ID, "handler": r.Handler, "queued": r.CreatedAt,
		"corrections": slices.AppendSeq([]string{}, maps.Keys(replay.Corrections(r.Rules))),
		"if_written":  ifWritten, "sends": db.JSON(sends),
	}
	maps.Copy(args, excuse.Args())
	return args
}

// Empty days count unless they were a fault, or still are one: a long outage must not become usual. Days are rounded,
// because of clock changes.
const earlierDaysSQL = `
	select distinct on (other.dia) coalesce(other.eventos, 0) as events,
		round(extract(epoch from verdict.dia - other.dia) / 86400)::int as ago
	from verificacao verdict
	join verificacao other on other.agenda = verdict.agenda
		and other.dia < verdict.dia and other.dia > verdict.dia - interval '36 days'
		and (other.eventos > 0 or other.estado in ('em-ordem', 'reconhecida') and not other.restante ? 'Unfinished')
	where verdict.execucao_id = $1 and verdict.removida_em is null
	order by other.dia desc, other.numero desc`

// eventsOfDay is how many events a checked day had, of all types or of one.
type eventsOfDay struct {
	Events int64
	Ago    int // days before the one that is judged
}

// usual returns how many events comparable days of the same schedule had; 0 if that is unknown.
func usual(ctx context.Context, tx pgx.Tx, id string) (events int64, err error) {
	days, err := db.Collect(ctx, tx, pgx.RowToStructByName[eventsOfDay], earlierDaysSQL, id)
	return usualOf(days), err
}

// usualOf returns the median of the same weekday, since a shop may close on Sundays. Without one it returns that of at
// least three other days, and else 0.
func usualOf(earlier []eventsOfDay) int64 {
	var sameWeekday, all []int64
	for _, day := range earlier {
		all = append(all, day.Events)
		if day.Ago%7 == 0 {
			sameWeekday = append(sameWeekday, day.Events)
		}
	}
	if len(sameWeekday) > 0 {
		all = sameWeekday
	} else if len(all) < 3 {
		return 0
	}
	slices.Sort(all)
	return all[len(all)/2]
}
