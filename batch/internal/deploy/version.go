package deploy

import (
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/change"
	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/past"
	"reprise.dev/reprise/batch/query"
)

// codeVersion is the current change of a handler, with its days.
type codeVersion struct {
	change.Change
	*watchedHandler
	versionFacts
	folds   bool
	columns []string // of the state, with its lists of child rows
	earlier past.Lineage
	days    []storedDay // newest first
}

// versionFacts decide which of a version's days are due.
type versionFacts struct {
	Position    int64 // the archive's last when it was first seen; later events are the nightly checks'
	Now         time.Time
	AcceptedAt  *time.Time
	ConcludedAt *time.Time
	ValuesMoved *time.Time // the last acceptance, override or lift of one
	Repaired    *time.Time // the last sign of an apply of the handler that has ended, or of any decision
	Reverted    *time.Time
	LacksValues bool // an acceptance has yet to store its values
}

// storedDay is a row of mudanca_dia.
type storedDay struct {
	From, To          time.Time
	Read              int64 // its events; negative if a purge or a reset has changed them since
	Result            dayResult
	ReadAt, CountedAt time.Time
	ComparedAt        *time.Time
	HasMembers        bool // false for a digest that an earlier release has left
	Faulted           bool // a check has opened a finding about the day since it was read
}

// dayResult is the comparison of a day. A day that is only digested has none.
type dayResult struct {
	past.Causes
	Events    int64                   `json:",omitempty"`
	Omitted   change.Omitted          `json:",omitzero"`
	Unsettled int64                   `json:",omitempty"`
	Differed  bool                    `json:",omitempty"` // by the deploy's doing, now or at an earlier comparison
	Against   map[int64]past.Likeness `json:",omitempty"` // by earlier version
	Evidence  *past.Evidence          `json:",omitempty"` // nil if an earlier release has compared the day

	// Of the earlier differences, so many were acknowledged with an earlier change, and so many were left to a check.
	Waived, Referred int64 `json:",omitempty"`
}

const (
	factsSQL = `
		select version.numero as number, version.posicao as position, clock_timestamp() as now,
			version.aceita_em as accepted_at, version.concluida_em as concluded_at,
			(select max(greatest(vigente_em, suspensa_em)) from excecao where manipulador = $1) as values_moved,
			greatest(applies.ended, (select criado_em from efeito_revisao order by id desc limit 1)) as repaired,
			applies.reverted,
			exists (select from excecao where manipulador = $1 and guardada_em is null) as lacks_values
		from mudanca version, lateral (
			select max(greatest(terminado_em, atualizado_em)) as ended, max(revertido_em) as reverted
			from reprocessamento
			where version.aberta_em is not null and manipulador = $1 and modo = 'aplicar' and terminado_em is not null
		) applies
		where version.manipulador = $1 and version.substituida_em is null and version.codigo = $2 and version.erro is null`

	// $2: the schedules that check the handler.
	daysSQL = `
		select dia as from, fim as to, lidos as read, resultado as result, lido_em as read_at, contado_em as counted_at,
			comparado_em as compared_at, entradas is not null as has_members,
			exists (select from verificacao verdict
				where verdict.agenda = any($2) and verdict.dia = day.dia and verdict.estado = 'aberta'
					and verdict.aberta_em between day.lido_em and clock_timestamp()) as faulted
		from mudanca_dia day where mudanca = $1 order by dia desc`
)

// read reads a handler's current change, if this process has its code.
func (w *Watcher) read(ctx context.Context, q db.Querier, h *watchedHandler) (v codeVersion, err error) {
	current, err := db.One[struct {
		Number int64
		versionFacts
	}](ctx, q, factsSQL, h.Handler, h.Code)
	if err != nil {
		return v, err
	}
	v.watchedHandler, v.versionFacts = h, current.versionFacts
	if handler, err := w.Store.Handlers().Get(h.Handler); err == nil && handler.State() != nil {
		v.folds = handler.State().Fold
		for _, column := range handler.State().Columns {
			v.columns = append(v.columns, column.Name)
		}
		for _, list := range handler.State().Children {
			v.columns = append(v.columns, list.Name)
		}
	}
	v.Change, err = query.ReadChange(ctx, q, change.Change{Number: current.Number}.Name())
	if err != nil {
		return v, err
	}
	v.earlier, err = past.ReadLineage(ctx, q, h.Handler, v.Number)
	if err != nil {
		return v, err
	}
	v.days, err = db.Collect(ctx, q, pgx.RowToStructByName[storedDay], daysSQL, v.Number, h.schedules)
	return v, err
}

// day returns the stored day with a window, or one that has never been read.
func (v codeVersion) day(from, to time.Time) storedDay {
	at := slices.IndexFunc(v.days, func(d storedDay) bool { return d.From.Equal(from) })
	if at < 0 {
		return storedDay{From: from, To: to}
	}
	return v.days[at]
}

// dayNeed is what a day needs.
type dayNeed int

const (
	needsNothing dayNeed = iota
	needsCount           // to see whether it has gained events
	needsDigest          // for later versions, and to see whether the code still gives what it gave
	needsComparison
)

// compares reports whether a day belongs to the span that the version is compared with.
func (v codeVersion) compares(d storedDay) bool { return v.Since != nil && d.From.Before(v.To) }

// needs returns what a day needs. What was looked at after since is recent enough.
func (v codeVersion) needs(d storedDay, since time.Time) dayNeed {
	isNew, hasEnded := d.ReadAt.IsZero(), !d.To.After(v.Now)
	switch {
	case isNew && v.compares(d):
		return needsComparison
	case isNew && (hasEnded || d.From.Before(v.To)):
		return needsDigest
	case isNew:
		return needsNothing
	case d.ComparedAt != nil && v.comparisonIsOutdated(d, since):
		return needsComparison
	case d.Read < 0, !d.HasMembers, d.Faulted, v.folds && v.happenedAfter(v.ValuesMoved, d.ReadAt):
		return needsDigest
	case hasEnded && v.hasRested(d, d.CountedAt, since):
		return needsCount
	}
	return needsNothing
}

// comparisonIsOutdated reports whether something may have changed what was found on a day.
func (v codeVersion) comparisonIsOutdated(d storedDay, since time.Time) bool {
	isOpen, compared := v.State == change.Open, *d.ComparedAt
	if d.Result.Differed && (v.happenedAfter(v.ValuesMoved, compared) || v.happenedAfter(v.Reverted, compared)) {
		return true
	}
	hasRested := v.hasRested(d, compared, since)
	if hasRested && v.awaitsConsumer(d) {
		return true
	}
	differs := d.Result.Differed || d.Result.Earlier.Count() > 0
	if !isOpen || !differs {
		return false
	}
	// A call may end a difference, data may be put back, and a person may mend what stands in the way of an acceptance.
	mayEndUnseen := d.Result.Unsettled+d.Result.Earlier.Count()+d.Result.Gaps.Absent > 0 || v.DataChanged
	// The next event of a key mends its row, and so ends a finding that has nothing but rows.
	hasOnlyRows := v.Differences.Count() == v.Differences.Wrong+v.Differences.Absent
	mayEndUnseen = mayEndUnseen || hasOnlyRows
	return v.happenedAfter(v.Repaired, compared) || (hasRested && mayEndUnseen) ||
		v.Now.Sub(compared) > 24*time.Hour || d.Read < 0 || d.Result.Evidence == nil
}

// happenedAfter ignores times in the future, which were written while the clock was ahead.
func (v codeVersion) happenedAfter(at *time.Time, other time.Time) bool {
	return at != nil && at.After(other) && !at.After(v.Now)
}

// hasRested reports whether a day may be looked at again. Each look costs time for each event, so large days wait
// longer between two: 30 seconds for each 10,000 events, as verdicts do.
func (v codeVersion) hasRested(d storedDay, looked, since time.Time) bool {
	pause := time.Duration(d.Read/10_000) * 30 * time.Second
	return looked.Add(pause).Before(since) || looked.After(v.Now)
}

// awaitsConsumer reports whether a day whose results the deploy may have changed has events that were lag. After a day
// the nightly checks have seen those.
func (v codeVersion) awaitsConsumer(d storedDay) bool {
	return v.mayHaveChanged(d) && d.Result.Omitted.Lag > 0 && v.Now.Sub(v.SeenAt) < 24*time.Hour
}

// mayHaveChanged reports whether the version may give other results for a day than the recent ones did: it does on some
// day, or no day shows that it gives the same.
func (v codeVersion) mayHaveChanged(d storedDay) bool {
	showsChange := func(d storedDay) bool {
		e := d.Result.Evidence
		return e != nil && (e.Void || e.AnyValue || len(e.Changed) > 0)
	}
	showsNone := func(d storedDay) bool { return d.Result.Evidence != nil && d.Result.Evidence.Unchanged }
	return d.ComparedAt != nil && (slices.ContainsFunc(v.days, showsChange) || !slices.ContainsFunc(v.days, showsNone))
}
