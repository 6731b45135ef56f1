package query

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/query/internal/incident"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/record/logrange"
)

// This file folds the list of replays, so that a repair file, a night, a deploy and an incident are one line each.

// withoutNumberSQL ends a call of regexp_replace. A repeat has the id of the first simulation, and a number.
const withoutNumberSQL = `, '\.[0-9]+$', '')`

// linesSQL defines "line", with the ids of its replays. It examines @examined replays below @before, and all above,
// because a line stands where its newest replay does.
const linesSQL = `
	with recent as (
		select id, manipulador, criado_em, ` + replayHasTextSQL + ` as has_text,
			agenda is not null and modo = 'simular' as is_check,
			regexp_replace(coalesce(simulacao_id, id)` + withoutNumberSQL + ` as stem,
			posicao_ate < @first_position::bigint as is_of_repair
		from reprocessamento
		where criado_em >= coalesce((
			select criado_em from reprocessamento where criado_em < @before
			order by criado_em desc offset @examined::bigint - 1 limit 1), '-infinity')),
	member as (
		select *, case when is_of_repair then case when @folds_repairs::boolean then 'repair' else '' end
			when not @folds_series::boolean then ''
			when bool_or(is_check) over (partition by stem collate "C", manipulador collate "C") then 'night'
			when (stem, manipulador) in (select 'change-' || numero, manipulador from mudanca) then 'deploy'
			else '' end as kind
		from recent),
	line as (
		select case when joined.name is null then kind else 'incident' end as kind,
			coalesce(joined.name, case kind when 'repair' then manipulador when '' then id else stem end) collate "C" as name,
			max(criado_em) as newest_at, array_agg(id order by criado_em desc, id) as ids,
			-- An incident may have the name of a deploy whose simulation is gone.
			bool_or(has_text or position(ltrim(@text, '!') in lower(joined.name)) > 0) is true as has_text
		from member
		left join unnest(@series::text[], @incidents::text[]) joined(series, name)
			on kind in ('night', 'deploy') and joined.series = stem
		group by 1, 2, manipulador)`

const (
	lineMatchesSQL = `(@text in ('', '!') or has_text <> starts_with(@text, '!'))`
	foldedListSQL  = linesSQL + `
		select kind, name, case when kind = 'repair' then ids[:1] else ids end as ids,
			case when deploy.numero is not null then jsonb_build_object(
				'State', deploy.estado, 'Differences', deploy.restante, 'ReplacedAt', deploy.substituida_em)
			end as deploy
		from (select * from line where newest_at < @before and ` + lineMatchesSQL + `
			order by newest_at desc, ids[1] limit @most) line
		left join mudanca deploy on kind = 'deploy' and 'change-' || deploy.numero = name
		order by newest_at desc, line.ids[1]`
	foldedCountSQL = linesSQL + `
		select count(*) filter (where ` + lineMatchesSQL + `), coalesce(sum(cardinality(ids)), 0) from line`
)

func (q Replays) folds() bool { return q.FoldsRepairs || q.FoldsSeries }

// readFoldingArgs returns the arguments of [linesSQL], and the faults by which it joins lines.
func (q Replays) readFoldingArgs(ctx context.Context, from db.Querier, examined int) (
	args pgx.StrictNamedArgs, faults []incident.Fault, err error,
) {
	if q.FoldsSeries {
		faults, err = readFaults(ctx, from, listedFindings)
	}
	var series, incidents []string
	for _, fault := range faults {
		for _, name := range fault.Series() {
			series = append(series, name)
			incidents = append(incidents, fault.Name())
		}
	}
	args = q.matchingArgs(examined)
	args["folds_repairs"] = q.FoldsRepairs
	args["folds_series"] = q.FoldsSeries
	args["first_position"] = int64(logrange.First)
	args["series"] = series
	args["incidents"] = incidents
	return args, faults, err
}

// foldedLine is a row of [foldedListSQL].
type foldedLine struct {
	Kind, Name string
	IDs        []string
	// Deploy is set for a deploy that is in no incident.
	Deploy *change.Change
}

// foldedReplays returns the newest replay of each line.
func (s *Reader) foldedReplays(ctx context.Context, q Replays) (list []record.Replay, err error) {
	err = db.Snapshot(ctx, s.pool, func(tx pgx.Tx) error {
		args, faults, err := q.readFoldingArgs(ctx, tx, CountLimit)
		if err != nil {
			return err
		}
		args["most"] = q.Limit
		lines, err := db.Collect(ctx, tx, pgx.RowToStructByName[foldedLine], foldedListSQL, args)
		if err != nil {
			return err
		}
		var ids []string
		for _, line := range lines {
			ids = append(ids, line.IDs...)
		}
		byID, err := readByID(ctx, tx, ids)
		if err != nil {
			return err
		}
		known := incidentsOfDays{faults: slices.DeleteFunc(faults, func(fault incident.Fault) bool {
			return !slices.ContainsFunc(lines, func(l foldedLine) bool { return l.isConcernedBy(fault, byID) })
		})}
		known.incidents, err = readIncidentsOf(ctx, tx, known.faults, true)
		if err != nil {
			return err
		}
		list = make([]record.Replay, len(lines))
		for i, line := range lines {
			list[i] = byID[line.IDs[0]]
			list[i].Series = line.series(byID, known)
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("list replays: %w", err)
	}
	return list, nil
}

func readByID(ctx context.Context, q db.Querier, ids []string) (map[string]record.Replay, error) {
	list, err := ReadWithConclusions(ctx, q, ids)
	byID := make(map[string]record.Replay, len(list))
	for _, r := range list {
		byID[r.ID] = r
	}
	return byID, err
}

// checkedDay returns the start of the day of a night. It is zero for any other line, and until the night is judged.
func (l foldedLine) checkedDay(byID map[string]record.Replay) time.Time {
	for _, id := range l.IDs {
		if verdict := byID[id].Verdict; verdict != nil && l.Kind == "night" {
			return verdict.Day
		}
	}
	return time.Time{}
}

// isConcernedBy reports whether the line is that of a fault, or a night in whose day a deploy has found it.
func (l foldedLine) isConcernedBy(fault incident.Fault, byID map[string]record.Replay) bool {
	return (l.Kind == "incident" && l.Name == fault.Name()) || fault.FoundByDeploys(l.checkedDay(byID)) > 0
}

// series returns nil for a repair file and for a replay that stands alone.
func (l foldedLine) series(byID map[string]record.Replay, known incidentsOfDays) *record.Series {
	if l.Kind == "" || l.Kind == "repair" {
		return nil
	}
	series := &record.Series{Name: l.Name, IsDeploy: l.Deploy != nil}
	for _, id := range l.IDs {
		series.Replays = append(series.Replays, byID[id])
	}
	switch {
	case l.Kind == "incident":
		at := slices.IndexFunc(known.incidents, func(i record.Incident) bool { return i.Name == l.Name })
		series.Incident = &known.incidents[at]
		series.Conclusion = series.Incident.Conclusion
		series.IsDeploy = slices.ContainsFunc(series.Replays, func(r record.Replay) bool {
			return r.Mode == record.Simulate && r.Verdict == nil && strings.HasPrefix(r.ID, "change-")
		})
	case series.IsDeploy:
		series.Conclusion = conclusionOfDeploy(*l.Deploy, series.Replays)
	default:
		series.Conclusion = known.conclude(l.checkedDay(byID), series.Replays)
	}
	return series
}

// newestApply returns the last apply that may have changed something, and whether there is one.
func newestApply(members []record.Replay) (record.Replay, bool) {
	for _, r := range members {
		if r.Mode == record.Apply && (r.StartedAt != nil || r.RevertedAt != nil) {
			return r, true
		}
	}
	return record.Replay{}, false
}

// revertStands reports whether an apply was reverted, and no later decision or comparison has had the last word.
func revertStands(apply record.Replay, answeredAt time.Time) bool {
	isReverted := apply.Reverting || apply.StaysReverted()
	return isReverted && !answeredAt.After(*apply.RevertedAt)
}

// conclusionOfNight keeps the worst verdict of a night, and says how it has ended.
func conclusionOfNight(members []record.Replay) record.Conclusion {
	conclusion := endOfNight(members)
	hasUndecided := false
	for _, check := range members {
		if check.Verdict == nil {
			continue
		}
		if check.Verdict.OpenedAt != nil {
			conclusion.Found = max(conclusion.Found, check.Verdict.Found.Count())
		}
		conclusion.Undecided = max(conclusion.Undecided, check.Undecided())
		hasUndecided = hasUndecided || check.Verdict.HasUndecided
	}
	if conclusion.Kind == record.ConclusionClean && conclusion.Undecided > 0 {
		conclusion.Kind = record.ConclusionSettled
	}
	if hasUndecided && (record.Conclusion{Kind: record.ConclusionUndecided}).IsWorseThan(conclusion) {
		conclusion.Kind = record.ConclusionUndecided
	}
	return conclusion
}

// endOfNight lets an open verdict speak before a newer one, because it stays open only if the newer check cannot show
// that its faults are gone.
func endOfNight(members []record.Replay) record.Conclusion {
	var verdicts []*record.Verdict
	for _, r := range members {
		if r.Verdict != nil {
			verdicts = append(verdicts, r.Verdict)
		}
	}
	if len(verdicts) == 0 {
		return record.Conclusion{Kind: record.ConclusionUnjudged}
	}
	speaker := verdicts[max(slices.IndexFunc(verdicts, (*record.Verdict).Open), 0)]
	var answeredAt time.Time
	if speaker.ClosedAt != nil && !speaker.Open() {
		answeredAt = *speaker.ClosedAt
	} else if !speaker.Open() {
		answeredAt = speaker.JudgedAt
	}
	apply, wasApplied := newestApply(members)
	if revertStands(apply, answeredAt) {
		return apply.Conclusion()
	}
	conclusion := speaker.Conclusion()
	if conclusion.Kind != record.ConclusionClean {
		return conclusion
	}
	// A repeat finds nothing once the faults are answered, and the night was not clean for all that.
	var found, kept int64
	for _, v := range verdicts {
		found = max(found, v.Found.Count())
		kept = max(kept, v.KeptRows+v.KeptEffects)
	}
	switch {
	case kept > 0 && kept >= found:
		conclusion.Kind = record.ConclusionAccepted
	case kept > 0,
		slices.ContainsFunc(verdicts, func(v *record.Verdict) bool { return v.State == record.VerdictRepaired }),
		wasApplied && slices.ContainsFunc(verdicts, func(v *record.Verdict) bool { return v.OpenedAt != nil }):
		conclusion.Kind = record.ConclusionRepaired
	}
	return conclusion
}

func conclusionOfDeploy(deploy change.Change, members []record.Replay) record.Conclusion {
	state := deploy.State
	apply, wasApplied := newestApply(members)
	switch {
	case state == change.Accepted:
		return record.Conclusion{Kind: record.ConclusionAccepted}
	case revertStands(apply, time.Time{}):
		return apply.Conclusion()
	case state == change.Repaired, state == change.Acknowledged && wasApplied && apply.State == record.Done:
		return record.Conclusion{Kind: record.ConclusionRepaired}
	case state == change.Acknowledged:
		return record.Conclusion{Kind: record.ConclusionPutOff}
	case state == change.Harmless:
		return record.Conclusion{Kind: record.ConclusionClean}
	case deploy.ReplacedAt != nil:
		return record.Conclusion{Kind: record.ConclusionReplaced}
	case state == change.Open, state == change.Broken:
		return record.Conclusion{Kind: record.ConclusionOpen, Faults: deploy.Differences.Count()}
	}
	return record.Conclusion{Kind: record.ConclusionUnjudged}
}
