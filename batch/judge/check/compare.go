package check

import (
	"context"
	_ "embed"
	"text/template"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/record"
)

//go:embed since.sql
var sinceText string

//go:embed carried.sql
var carriedText string

//go:embed currencies.sql
var currenciesText string

// lackedDueEventSQL is true for a row of the diff that was missing, or lacked the state of an event that was due. An
// event is due if lag does not excuse its missing results.
const lackedDueEventSQL = `
	(case when diff.antes_esperado is null then diff.antes_versao is distinct from diff.depois_versao
		when diff.antes_esperado->'Lagged' = 'true'
			then diff.antes_versao is distinct from (diff.antes_esperado->'Version')::bigint
		-- All of the row's events were due. It lacked nothing if they leave the state of its own version as it is.
		else ((diff.antes_esperado->'Measure')::bigint, nullif(diff.antes_esperado->'State', 'null'))
			is distinct from (diff.depois, diff.depois_estado) end)`

// IsErasedSQL is true for a row of the archive whose key has been erased. The faults of such an event no longer count.
const IsErasedSQL = `(payload = expurgo_marca() and metadados_origem ? 'apagado')`

var (
	sinceSQL   = state.ParseSQL(sinceText+`{{template "since"}}`, nil)
	carriedSQL = state.ParseSQL(sinceText+carriedText,
		template.FuncMap{"lackedDueEvent": func() string { return lackedDueEventSQL }})
	currenciesSQL = state.ParseSQL(currenciesText, nil)
)

// sinceSimulation says what has happened since a check's simulation ran.
type sinceSimulation struct {
	// Failures counts the events that the simulation could not process, and that no apply has processed since.
	Failures                  int64
	FirstFailure, LastFailure *time.Time
	// DeployFollows is nil unless a deploy is undecided. It then says whether that came after the check.
	DeployFollows *bool
	// HasEffectLists says that the simulation's lists of effects are still stored.
	HasEffectLists bool
	// WasReplayed says that an apply has processed the check's whole time window since the check was queued. An apply
	// that found no events in the window does not count.
	WasReplayed bool
}

// comparison holds the results of a check's simulation to ledger and state as they are now.
type comparison struct {
	*endedCheck
	tx      pgx.Tx
	session *past.Session
	since   sinceSimulation
	now     checkComparison
}

// compareWithRecord returns which of the simulation's results are missing or wrong in ledger and state now.
func (c *endedCheck) compareWithRecord(ctx context.Context, tx pgx.Tx) (checkComparison, error) {
	since, err := db.One[sinceSimulation](ctx, tx, sinceSQL(nil), c.sinceArgs())
	if err != nil || !c.isComplete() {
		return checkComparison{Findings: record.Findings{Unfinished: !since.WasReplayed}}, err
	}
	work := &comparison{endedCheck: c, tx: tx, since: since}
	if err := work.run(ctx); err != nil {
		return checkComparison{}, err
	}
	now := work.now
	listedEffects := c.Summary.AllEffects().Kept()
	if c.day != nil {
		listedEffects -= c.day.Agreed.Counters.AllEffects().Kept()
	}
	switch {
	case c.Summary.Events == 0 && !since.WasReplayed:
		// A day without events is a finding if comparable days had some.
		now.Usual = c.verdict.Found.Usual
		if now.Usual == 0 {
			now.Usual, err = readUsualEvents(ctx, tx, c.ID)
		}
	case !since.HasEffectLists && listedEffects > 0:
		// A purge has removed the simulation's lists of effects, so those effects cannot be compared again. The fault
		// counts of the previous comparison are kept, because the purge would otherwise look like a repair.
		last := c.verdict.Left
		now.OtherValue = max(now.OtherValue, last.OtherValue)
		now.Unwanted = max(now.Unwanted, last.Unwanted)
		if !since.WasReplayed {
			now.Missing = last.Missing + last.Lag
			now.Lag = 0
		}
	}
	return now, err
}

func (c *comparison) run(ctx context.Context) (err error) {
	comparer := past.Comparer{Handler: c.handler, Table: c.table, Rules: c.rules}
	c.session, err = comparer.NewSession(ctx, c.tx, c.verdict.Tolerance.Lag, c.ID)
	if err != nil {
		return err
	}
	c.now.Failures = c.since.Failures
	c.now.First = c.since.FirstFailure
	c.now.Last = c.since.LastFailure
	steps := []func(context.Context) error{c.compareEffects}
	if c.table != nil {
		steps = append(steps, c.compareDiff, c.compareOtherKeys, c.countRowsAhead, c.sumUpRows)
	}
	for _, step := range steps {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (c *endedCheck) sinceArgs() pgx.NamedArgs {
	sends := map[string]any{}
	for kind, rule := range c.Rules {
		if rule.Mode == record.ModeApply {
			sends[kind] = map[string]string{"Mode": rule.Mode}
		}
	}
	return pgx.NamedArgs{"id": c.ID, "handler": c.Handler, "queued": c.CreatedAt, "sends": db.JSON(sends)}
}
