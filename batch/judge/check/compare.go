package check

import (
	"context"
	_ "embed"
	"maps"
	"slices"
	"text/template"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/lag"
	"reprise.dev/reprise/batch/rows/teamrows"
)

//go:embed compare.sql
var compareText string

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

// IsCorrectedSQL is true if a correction of the effect "sent.chave" with the content "sent.expected" has left. One of
// the replays in the relation "applies" has listed it, or the relation "simulation" has. The latter counts because a
// reviewer may have resent a correction of an earlier apply.
const IsCorrectedSQL = `exists (
	select from (select id from applies union all select id from simulation) apply
	cross join lateral (
		select * from reprocessamento_divergencia where execucao_id = apply.id and chave = sent.chave limit 1) corrected
	cross join lateral (select * from efeito_aplicado where chave = corrected.correcao limit 1) entry
	where corrected.enviaria is not distinct from sent.expected and entry.desfecho in ('aplicado', 'confirmado')
		and (apply.id not in (select id from simulation) or entry.conteudo = sent.expected))`

var partsText = `{{define "carried"}}` + carriedText + `{{end}}{{define "by currency"}}` + currenciesText + `{{end}}`

var compareSQL = state.ParseSQL(compareText+partsText, template.FuncMap{
	"isErased":        func() string { return IsErasedSQL },
	"isCorrected":     func() string { return IsCorrectedSQL },
	"lagCovers":       func() string { return lag.CoversSQL },
	"comparedVersion": func() string { return teamrows.ComparedVersionSQL },
	"lackedDueEvent":  func() string { return lackedDueEventSQL },
})

// checkComparison has the faults of a check as they are now.
type checkComparison struct {
	record.Findings
	// hasUnlistedFaults says that some wrong values were written after the simulation ran. The simulation does not list
	// those faults.
	hasUnlistedFaults bool
	// hasCarriedRows says that later events of a fold have built on wrong rows. Those rows still count as wrong.
	hasCarriedRows bool
	// hasUnknownRows says that faulty rows of a fold have moved beyond the simulated events, and may well be right now.
	hasUnknownRows bool
	// countedRows has the faulty rows of a fold, by the positions of their events.
	countedRows []int64
	// absentRows has the rows of a fold that the table lacks, likewise.
	absentRows []int64
	// skippedRows has, by key, the versions of the rows that keep the values of a skipped event.
	skippedRows map[string]int64
	// changedRows counts the wrong rows that later events without a state may have changed.
	changedRows int64
	// hasEffectLists says that the simulation's lists of effects are still stored.
	hasEffectLists bool
	// wasReplayed says that an apply has processed the check's whole time window since the check was queued. An apply
	// that found no events in the window does not count.
	wasReplayed bool
}

// compareWithRecord returns which of the simulation's results are missing or wrong in ledger and state now.
func (c *endedCheck) compareWithRecord(ctx context.Context, tx pgx.Tx) (now checkComparison, err error) {
	excuse, err := lag.Read(ctx, tx, c.Handler, c.verdict.Tolerance.Lag, c.ID)
	if err != nil {
		return now, err
	}
	var raisedKeys []string
	raisedKeys, now.changedRows, err = c.readRaisedKeys(ctx, tx)
	if err != nil {
		return now, err
	}
	err = tx.QueryRow(ctx, compareSQL(c.table), c.compareArgs(excuse, raisedKeys)).Scan(
		&now.Findings, &now.Lag, &now.Amount, &now.Absolute, &now.ByCurrency, &now.First, &now.Last,
		&now.hasUnlistedFaults, &now.hasCarriedRows, &now.hasUnknownRows,
		&now.countedRows, &now.absentRows, &now.hasEffectLists, &now.wasReplayed)
	if err != nil {
		return now, err
	}
	switch {
	case !c.isComplete():
		now.Unfinished = !now.wasReplayed
	case c.Summary.Events == 0 && !now.wasReplayed:
		// A day without events is a finding if comparable days had some.
		now.Usual = c.verdict.Found.Usual
		if now.Usual == 0 {
			now.Usual, err = readUsualEvents(ctx, tx, c.ID)
		}
	case !now.hasEffectLists && len(c.Summary.Effects) > 0:
		// A purge has removed the simulation's lists of effects, so those effects cannot be compared again. The fault
		// counts of the previous comparison are kept, because the purge would otherwise look like a repair.
		last := c.verdict.Left
		now.OtherValue = max(now.OtherValue, last.OtherValue)
		now.Unwanted = max(now.Unwanted, last.Unwanted)
		if !now.wasReplayed {
			now.Missing = last.Missing + last.Lag
			now.Lag = 0
		}
	}
	if err == nil && (c.hasPlainTable() || (c.table != nil && c.verdict.IsOfRotation())) {
		err = c.countRowsAhead(ctx, tx, &now.Findings)
	}
	return now, err
}

func (c *endedCheck) compareArgs(excuse lag.Excuse, raisedKeys []string) pgx.NamedArgs {
	ifWritten := []string{}
	sends := map[string]any{}
	for kind, rule := range c.Rules {
		if rule.When == record.WhenWritten {
			ifWritten = append(ifWritten, kind)
		}
		if rule.Mode == record.ModeApply {
			sends[kind] = map[string]string{"Mode": rule.Mode}
		}
	}
	args := pgx.NamedArgs{
		"id": c.ID, "handler": c.Handler, "queued": c.CreatedAt, "if_written": ifWritten, "sends": db.JSON(sends),
		"corrections": slices.AppendSeq([]string{}, maps.Keys(record.Corrections(c.Rules))),
		"raised_keys": raisedKeys, "modeless": c.modelessKinds,
	}
	// An earlier release did not list the rows that it counted, so each wrong row of its open verdict may be one.
	args["counts_all_rows"] = c.isFirstJudgement() || (c.countedRows == nil && c.verdict.Open())
	args["counted_rows"] = c.countedRows
	maps.Copy(args, excuse.Args())
	return args
}
