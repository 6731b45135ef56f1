package deploy

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/record/logrange"
	"reprise.dev/reprise/schema/failpoint"
)

// dueDay is one calendar day of events, with the work that the current version of the code has to do for it.
type dueDay struct {
	storedDay
	need dayNeed
}

// errDataChanged says that a day's results have changed although the handler's code is the same. The handler must
// therefore have read different data. The comparison starts over under a new version of the code.
var errDataChanged = errors.New("the handler's data has changed")

const (
	recountDaySQL = `
		update mudanca_dia set contado_em = now() where mudanca = $1 and dia = $2
		returning lidos < (select count(*) from` + logrange.View + `
			where ocorrido_em >= dia and ocorrido_em < fim)`
	storeDaySQL = `
		insert into mudanca_dia as day (mudanca, dia, fim, lidos, posicao, eventos, valores, forma, entradas, membros,
			resultado, lido_em, contado_em, comparado_em)
		select numero, @from, @to, @read, @last, @events, @values, @shape, @inputs, nullif(@members::jsonb, 'null'),
			@result::jsonb, @at::timestamptz, @counted::timestamptz, case when @compared then @at::timestamptz end
		-- Nothing is stored if a newer version of the code has replaced this one meanwhile. The result may contain
		-- personal data. A purge searches only current versions, so it would miss that data.
		from mudanca where numero = @change and substituida_em is null
		on conflict (mudanca, dia) do update
		set (fim, lidos, posicao, eventos, valores, forma, entradas, membros, lido_em, contado_em) = (
				excluded.fim, excluded.lidos, excluded.posicao, excluded.eventos, excluded.valores, excluded.forma,
				excluded.entradas, excluded.membros, excluded.lido_em, excluded.contado_em),
			resultado = case when @compared then excluded.resultado else day.resultado end,
			comparado_em = coalesce(excluded.comparado_em, day.comparado_em)
		-- Of two concurrent results, the newer one wins. A stored result that is dated in the future is always
		-- overwritten, because the clock was wrong when it was written.
		where day.lido_em <= excluded.lido_em or day.lido_em > clock_timestamp()`
)

// dueDays returns each day from today back to v.From, with the work that is due for it. Days that need no work are
// included.
func (v codeVersion) dueDays(round Round) (days []dueDay) {
	today := schedule.DayOf(v.Now, v.zone)
	oldest := today.Add(-v.Watch.Days).Start()
	probesData := false
	for d := today; !d.Start().Before(v.From); d = d.Add(-1) {
		day := dueDay{storedDay: v.dayAt(d.Window())}
		day.need = v.needOfDay(day.storedDay, round.Since)
		if day.From.Before(oldest) && day.need < needsComparison && v.State != change.Comparing {
			day.need = needsNothing
		}
		// A day's events are counted again only if more may have arrived since the last count. If that count is dated
		// in the future, the clock has been set back and the date is unreliable, so the day is counted anyway.
		wasCountedAhead := day.CountedAt.After(v.Now)
		if day.need == needsCount && !wasCountedAhead && !round.arrivals.MayHaveGrown(day.From, day.To, day.CountedAt) {
			day.need = needsNothing
		}
		// A handler may read data besides its events, and that data can change without a deploy. So each time a day
		// gets its first digest, an earlier day is digested again as a test. The test uses the nearest earlier day that
		// has events. If the same code and the same events now give a different digest, the data has changed.
		if probesData && day.Read > 0 {
			day.need = max(day.need, needsDigest)
			probesData = false
		}
		isFirstDigest := day.need == needsDigest && day.ReadAt.IsZero()
		probesData = probesData || isFirstDigest
		days = append(days, day)
	}
	return days
}

// compareDays does the work that is due for each day, newest day first. A day may need a count of its events, a digest
// or a comparison. The function returns false if round.Yield stopped it early.
func (w *Watcher) compareDays(ctx context.Context, round Round, v codeVersion,
	comparer *past.Comparer,
) (done bool, err error) {
	days := v.dueDays(round)
	for i := range days {
		day := &days[i]
		if day.need == needsNothing {
			continue
		}
		if round.Yield != nil && !round.Yield(ctx) {
			return false, nil
		}
		if err := w.recountDay(ctx, v, day); err != nil {
			return false, err
		}
		if v.isFold || day.need == needsNothing {
			continue
		}
		together, err := w.groupEmptyDays(ctx, days[i:])
		if err != nil {
			return false, err
		}
		if err := w.digestAndCompare(ctx, v, comparer, together); err != nil {
			return false, err
		}
		for j := range together {
			together[j].need = needsNothing
		}
	}
	if v.isFold {
		return true, w.digestAndCompare(ctx, v, comparer, v.groupFoldDays(days))
	}
	return true, nil
}

// recountDay finds out whether a day that needs a count has gained events, and so needs a new digest.
func (w *Watcher) recountDay(ctx context.Context, v codeVersion, day *dueDay) error {
	if day.need != needsCount {
		return nil
	}
	var grown bool
	err := db.LongTx(ctx, w.Pool, func(tx pgx.Tx) error {
		return tx.QueryRow(ctx, recountDaySQL, v.Number, day.From).Scan(&grown)
	})
	if err != nil && !db.IsNoRows(err) {
		return err
	}
	day.need = needsNothing
	if grown {
		day.need = needsDigest
	}
	return nil
}

const lastEventSQL = `
	select max(ocorrido_em) from` + logrange.View + `where ocorrido_em >= $1 and ocorrido_em < $2`

// groupEmptyDays returns the days to process next, which is usually just days[0]. Consecutive days that have no events
// and need the same work are returned together, because each would otherwise cost a dozen SQL statements.
func (w *Watcher) groupEmptyDays(ctx context.Context, days []dueDay) ([]dueDay, error) {
	if end := slices.IndexFunc(days, func(d dueDay) bool { return d.need != days[0].need }); end > 0 {
		days = days[:end]
	}
	if len(days) == 1 {
		return days, nil
	}
	var lastEvent *time.Time
	err := w.Pool.QueryRow(ctx, lastEventSQL, days[len(days)-1].From, days[0].To).Scan(&lastEvent)
	if err != nil || lastEvent == nil {
		return days, err
	}
	empty := slices.IndexFunc(days, func(d dueDay) bool { return !lastEvent.Before(d.From) })
	return days[:max(empty, 1)], nil
}

// groupFoldDays returns the shortest range of days that covers every day with work due. For a fold these days are
// processed together, so that the earlier events of each key are not folded again for each day.
//
// A fold's wrong row is reported on the day of its key's last event, whichever day's event made the row wrong. So if
// one day needs a comparison, groupFoldDays marks all days up to the deploy for a comparison.
func (v codeVersion) groupFoldDays(days []dueDay) []dueDay {
	comparesAny := slices.ContainsFunc(days, func(d dueDay) bool { return d.need == needsComparison })
	first := len(days)
	last := 0
	for i := range days {
		if comparesAny && v.comparesDay(days[i].storedDay) {
			days[i].need = needsComparison
		}
		if days[i].need != needsNothing {
			first = min(first, i)
			last = i + 1
		}
	}
	return days[min(first, last):last]
}

// digestAndCompare runs the handler over the events of consecutive days, which must be sorted newest first. It stores
// the digest of each day that has work due, and the comparison of each day that needs one.
func (w *Watcher) digestAndCompare(ctx context.Context, v codeVersion, comparer *past.Comparer, days []dueDay) error {
	if len(days) == 0 {
		return nil
	}
	days = slices.Clone(days)
	slices.Reverse(days)
	from := days[0].From
	to := days[len(days)-1].To
	firstPosition := int64(-record.MaxPosition)
	q := past.Query{
		Scope:       record.Scope{From: &from, To: &to},
		Within:      &record.Scope{From: &v.From, To: &v.To, FirstPos: &firstPosition, LastPos: &v.Position},
		DigestsOnly: !slices.ContainsFunc(days, func(d dueDay) bool { return d.need == needsComparison }),
		ByMember:    true, Lag: v.Lag, LostTypes: v.earlier.LostTypes(comparer.Handlers),
	}
	versions := past.Lineage{{Version: change.Version{Number: v.Number}}}
	if !q.DigestsOnly {
		versions = slices.Concat(v.earlier, versions)
	}
	known, err := versions.Digests(ctx, w.Pool, from, to)
	if err != nil {
		return err
	}
	q.Probes = past.ProbesOf(known)
	for _, day := range days {
		digestedUpTo := past.DigestedUpTo(v.earlier.Recent(), digestsOfDay(known, day))
		if day.Result.Evidence != nil {
			digestedUpTo = day.Result.Evidence.UpTo
		}
		q.Days = append(q.Days, past.Day{From: day.From, To: day.To, DigestedUpTo: digestedUpTo})
		q.Probes = append(q.Probes, wholeDay(day))
	}
	found, err := comparer.Run(ctx, q)
	if err != nil {
		return err
	}
	for _, day := range days {
		if day.need == needsComparison && day.Result.Evidence == nil {
			v.evidence = v.evidence.With(found.Evidence(v.earlier.Recent(), digestsOfDay(known, day)))
		}
		if v.contradictsItself(&found, day, digestsOfDay(known, day)) {
			return cmp.Or(w.noticeChangedData(ctx, v, day.ReadAt), errDataChanged)
		}
	}
	err = db.InTx(ctx, w.Pool, func(tx pgx.Tx) error {
		for i, day := range days {
			if err := v.storeDay(ctx, tx, &found, &found.Days[i], day, digestsOfDay(known, day)); err != nil {
				return err
			}
		}
		return nil
	})
	if err == nil {
		failpoint.Hit(failpoint.AfterComparedDay)
	}
	return err
}

func wholeDay(d dueDay) past.Probe { return past.Probe{From: d.From, To: d.To, UpTo: math.MaxInt64} }

func digestsOfDay(known []past.StoredDigest, day dueDay) []past.StoredDigest {
	return slices.DeleteFunc(slices.Clone(known), func(k past.StoredDigest) bool {
		return k.From.Before(day.From) || k.To.After(day.To)
	})
}

// contradictsItself reports whether the results have changed although the code and its inputs are the same as before.
func (v codeVersion) contradictsItself(found *past.Result, day dueDay, known []past.StoredDigest) bool {
	return day.Read >= 0 && slices.ContainsFunc(known, func(k past.StoredDigest) bool {
		hasSameInputs := k.Inputs != nil && *k.Inputs == *found.Digest(k.Probe).Inputs
		return k.Version == v.Number && hasSameInputs && found.Likeness(k).Contradicts()
	})
}

// storeDay stores a day's digest. If the day needed a comparison, storeDay also stores the comparison's result.
func (v codeVersion) storeDay(ctx context.Context, tx pgx.Tx, found *past.Result, counts *past.Counts, day dueDay,
	known []past.StoredDigest,
) error {
	if day.need == needsNothing {
		return nil
	}
	var result dayResult
	if day.need == needsComparison {
		result = v.resultOf(found, counts, day.Result, known)
	}
	digest := found.Digest(wholeDay(day))
	_, err := tx.Exec(ctx, storeDaySQL, pgx.StrictNamedArgs{
		"change": v.Number, "from": day.From, "to": day.To, "read": counts.Events, "last": counts.LastPosition,
		"events": digest.Events, "values": digest.Values, "shape": digest.Shape, "inputs": digest.Inputs,
		"members": db.JSON(digest.Members), "result": db.JSON(result), "at": found.At,
		"compared": day.need == needsComparison,
		// The day's events are counted again only if more may have arrived after this time. v.Now is a safe choice,
		// because it was read before the comparison took its snapshot. If the snapshot missed an event, that event
		// arrived after v.Now and will cause another count.
		"counted": v.Now,
	})
	return err
}

// resultOf returns the result of comparing a day.
//
// The day's first comparison determines which members the deploy changed, and later comparisons reuse that answer.
// Computing the answer again would be unreliable. By then the old code's digests may have been removed, or an
// acceptance may have changed the values that a fold starts from.
func (v codeVersion) resultOf(found *past.Result, counts *past.Counts, before dayResult, known []past.StoredDigest,
) dayResult {
	result := before
	if result.Evidence == nil {
		result.Evidence = new(found.Evidence(v.earlier.Recent(), known))
		if result.Against == nil {
			result.Against = map[int64]past.Likeness{}
		}
		for _, k := range known {
			if k.Version != v.Number {
				result.Against[k.Version] = found.Towards(k, v.earlier, known)
				// Each version's waiver includes those of the versions before it. So the loop keeps only the last one,
				// which belongs to the newest earlier version.
				result.Waiver = k.Waiver
			}
		}
	}
	result.Causes = counts.Causes(*result.Evidence, v.evidence, v.earlier.Recent(), v.AcceptedMembers, v.isCleared())
	result.Events = counts.Compared
	result.Omitted = counts.Omitted
	result.Unsettled = counts.Unsettled
	result.Differed = before.Differed || result.countBlamed() > 0
	if result.Omitted.Purged > before.Omitted.Purged {
		result.Erased += max(0, before.countBlamed()-result.countBlamed())
	}
	result.Waiver = result.Within(result.Causes)
	result.Referred = min(before.Referred, result.Earlier.Count()+result.UndigestedMissing.Count())
	// A new difference may have taken the place of a mended one. The day's check has then yet to report it.
	referred := past.Waiver{WaivedMembers: before.Earlier.Members, WaivedRows: before.EarlierRows}
	if referred.CountOthers(result.Causes) > 0 {
		result.Referred = 0
	}
	return result
}

// countBlamed counts the differences that the deploy may have caused.
func (r dayResult) countBlamed() int64 { return r.Deploy.Count() + r.UndigestedMissing.Count() }
