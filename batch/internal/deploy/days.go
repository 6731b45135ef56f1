package deploy

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/change"
	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/past"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/schedule"
	"reprise.dev/reprise/schema/failpoint"
)

// dueDay is a day with what it needs.
type dueDay struct {
	storedDay
	need dayNeed
}

// errDataChanged ends the work on a version whose code has contradicted its own digests. A new version follows.
var errDataChanged = errors.New("the handler's data has changed")

const (
	countSQL = `
		update mudanca_dia set contado_em = now() where mudanca = $1 and dia = $2
		returning lidos < (select count(*) from evento_arquivado where ocorrido_em >= dia and ocorrido_em < fim)`
	// A version that was replaced meanwhile keeps no examples.
	keepSQL = `
		insert into mudanca_dia as day (mudanca, dia, fim, lidos, posicao, eventos, valores, forma, entradas, membros,
			resultado, lido_em, contado_em, comparado_em)
		select numero, @from, @to, @read, @last, @events, @values, @shape, @inputs, nullif(@members::jsonb, 'null'),
			@result::jsonb, @at::timestamptz, @counted::timestamptz, case when @compared then @at::timestamptz end
		from mudanca where numero = @change and substituida_em is null
		on conflict (mudanca, dia) do update
		set (fim, lidos, posicao, eventos, valores, forma, entradas, membros, lido_em, contado_em) = (
				excluded.fim, excluded.lidos, excluded.posicao, excluded.eventos, excluded.valores, excluded.forma,
				excluded.entradas, excluded.membros, excluded.lido_em, excluded.contado_em),
			resultado = case when @compared then excluded.resultado else day.resultado end,
			comparado_em = coalesce(excluded.comparado_em, day.comparado_em)
		where day.lido_em <= excluded.lido_em or day.lido_em > clock_timestamp()`
)

// dueDays returns all days of a version with what they need, newest first.
func (v codeVersion) dueDays(r Round) (days []dueDay) {
	today := schedule.DayOf(v.Now, v.zone)
	oldest := today.Add(-v.Watch.Days).Start()
	probesData := false
	for d := today; !d.Start().Before(v.From); d = d.Add(-1) {
		day := dueDay{storedDay: v.day(d.Window())}
		day.need = v.needs(day.storedDay, r.Since)
		if day.From.Before(oldest) && day.need < needsComparison && v.State != change.Comparing {
			day.need = needsNothing
		}
		wasCountedAhead := day.CountedAt.After(v.Now) // by a clock that has been set back since
		if day.need == needsCount && !wasCountedAhead && !r.arrivals.MayHaveGrown(day.From, day.To, day.CountedAt) {
			day.need = needsNothing
		}
		// With each new day, the last one with events is digested again. That shows data which changed under the code.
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

// compareDays works the days that are due, newest first. done is false if the round ended before the last.
func (w *Watcher) compareDays(ctx context.Context, r Round, v codeVersion, c *past.Comparer) (done bool, err error) {
	days := v.dueDays(r)
	for i := range days {
		day := &days[i]
		if day.need == needsNothing {
			continue
		}
		if r.Yield != nil && !r.Yield(ctx) {
			return false, nil
		}
		if err := w.count(ctx, v, day); err != nil {
			return false, err
		}
		if v.folds || day.need == needsNothing {
			continue
		}
		together, err := w.emptyTogether(ctx, days[i:])
		if err != nil {
			return false, err
		}
		if err := w.work(ctx, v, c, together); err != nil {
			return false, err
		}
		for j := range together {
			together[j].need = needsNothing
		}
	}
	if v.folds {
		return true, w.work(ctx, v, c, v.foldedTogether(days))
	}
	return true, nil
}

// count finds out whether a day that needs a count has gained events, and so needs a new digest.
func (w *Watcher) count(ctx context.Context, v codeVersion, day *dueDay) error {
	if day.need != needsCount {
		return nil
	}
	var grown bool
	err := db.LongTx(ctx, w.Pool, func(tx pgx.Tx) error {
		return tx.QueryRow(ctx, countSQL, v.Number, day.From).Scan(&grown)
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
	select max(ocorrido_em) from evento_arquivado where ocorrido_em >= $1 and ocorrido_em < $2`

// emptyTogether returns the first of some days. If that has no events, it adds the days without events that directly
// follow with the same need, because each would cost a dozen statements.
func (w *Watcher) emptyTogether(ctx context.Context, days []dueDay) ([]dueDay, error) {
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

// foldedTogether returns the days from the first to the last that is due. Each result of a fold needs its key's whole
// past, so they are worked in one go. A key's row counts on its last day, so all days are compared if one is.
func (v codeVersion) foldedTogether(days []dueDay) []dueDay {
	comparesAny := slices.ContainsFunc(days, func(d dueDay) bool { return d.need == needsComparison })
	first, last := len(days), 0
	for i := range days {
		if comparesAny && v.compares(days[i].storedDay) {
			days[i].need = needsComparison
		}
		if days[i].need != needsNothing {
			first, last = min(first, i), i+1
		}
	}
	return days[min(first, last):last]
}

// work passes consecutive days through the handler, and stores what each of them needs. They are given newest first.
func (w *Watcher) work(ctx context.Context, v codeVersion, c *past.Comparer, days []dueDay) error {
	if len(days) == 0 {
		return nil
	}
	days = slices.Clone(days)
	slices.Reverse(days)
	from, to, firstPosition := days[0].From, days[len(days)-1].To, int64(-replay.MaxPosition)
	q := past.Query{
		Scope:       replay.Scope{From: &from, To: &to},
		Within:      &replay.Scope{From: &v.From, To: &v.To, FirstPos: &firstPosition, LastPos: &v.Position},
		DigestsOnly: !slices.ContainsFunc(days, func(d dueDay) bool { return d.need == needsComparison }),
		ByMember:    true, Lag: v.Lag, LostTypes: v.earlier.LostTypes(c.Handlers),
	}
	versions := []int64{v.Number}
	for i := 0; !q.DigestsOnly && i < len(v.earlier); i++ {
		versions = append(versions, v.earlier[i].Number)
	}
	known, err := past.DigestsOf(ctx, w.Pool, versions, from, to)
	if err != nil {
		return err
	}
	q.Probes = past.ProbesOf(known)
	for _, day := range days {
		digestedUpTo := past.DigestedUpTo(v.earlier.Recent(), ofDay(known, day))
		if day.Result.Evidence != nil {
			digestedUpTo = day.Result.Evidence.UpTo
		}
		q.Days = append(q.Days, past.Day{From: day.From, To: day.To, DigestedUpTo: digestedUpTo})
		q.Probes = append(q.Probes, wholeDay(day))
	}
	found, err := c.Run(ctx, q)
	if err != nil {
		return err
	}
	for _, day := range days {
		if v.contradictsItself(&found, day, ofDay(known, day)) {
			return cmp.Or(w.noticeData(ctx, v, day.ReadAt), errDataChanged)
		}
	}
	err = db.InTx(ctx, w.Pool, func(tx pgx.Tx) (err error) {
		for i := 0; err == nil && i < len(days); i++ {
			err = v.keep(ctx, tx, &found, &found.Days[i], days[i], ofDay(known, days[i]))
		}
		return err
	})
	if err == nil {
		failpoint.Hit(failpoint.AfterComparedDay)
	}
	return err
}

func wholeDay(d dueDay) past.Probe { return past.Probe{From: d.From, To: d.To, UpTo: math.MaxInt64} }

func ofDay(known []past.Known, day dueDay) []past.Known {
	return slices.DeleteFunc(slices.Clone(known), func(k past.Known) bool {
		return k.From.Before(day.From) || k.To.After(day.To)
	})
}

// contradictsItself reports whether the code gives other results for the same inputs than it did before.
func (v codeVersion) contradictsItself(found *past.Result, day dueDay, known []past.Known) bool {
	return day.Read >= 0 && slices.ContainsFunc(known, func(k past.Known) bool {
		hasSameInputs := k.Inputs != nil && *k.Inputs == *found.Digest(k.Probe).Inputs
		return k.Version == v.Number && hasSameInputs && found.Likeness(k).Contradicts()
	})
}

// keep stores the digest of a day, and its comparison if it needed one.
func (v codeVersion) keep(ctx context.Context, tx pgx.Tx, found *past.Result, counts *past.Counts, day dueDay,
	known []past.Known,
) error {
	if day.need == needsNothing {
		return nil
	}
	var result dayResult
	if day.need == needsComparison {
		result = v.resultOf(found, counts, day.Result, known)
	}
	digest := found.Digest(wholeDay(day))
	_, err := tx.Exec(ctx, keepSQL, pgx.NamedArgs{
		"change": v.Number, "from": day.From, "to": day.To, "read": counts.Events, "last": counts.LastPosition,
		"events": digest.Events, "values": digest.Values, "shape": digest.Shape, "inputs": digest.Inputs,
		"members": db.JSON(digest.Members), "result": db.JSON(result), "at": found.At,
		"compared": day.need == needsComparison,
		"counted":  v.Now, // It precedes the snapshot, so no event that arrives meanwhile passes for counted.
	})
	return err
}

// resultOf returns the comparison of a day. The evidence is taken at the first one: later a decision may have changed
// the inputs, and the digests of the earlier versions may be gone.
func (v codeVersion) resultOf(found *past.Result, counts *past.Counts, before dayResult, known []past.Known) dayResult {
	result := before
	if result.Evidence == nil {
		result.Evidence = new(found.Evidence(v.earlier.Recent(), known))
		if result.Against == nil {
			result.Against = map[int64]past.Likeness{}
		}
		for _, k := range known {
			if k.Version != v.Number {
				result.Against[k.Version] = found.Towards(k, v.earlier, known)
				result.Waived = k.Waived // the newest version comes last
			}
		}
	}
	result.Causes = counts.Causes(*result.Evidence, v.AcceptedMembers)
	result.Events, result.Omitted, result.Unsettled = counts.Compared, counts.Omitted, counts.Unsettled
	result.Differed = before.Differed || result.Deploy.Count()+result.Gaps.Count() > 0
	result.Waived = min(result.Waived, result.Earlier.Count())
	result.Referred = min(before.Referred, result.Earlier.Count()+result.Gaps.Count())
	return result
}
