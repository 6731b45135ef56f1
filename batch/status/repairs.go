package status

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query/account"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/logrange"
	"reprise.dev/reprise/batch/status/remedy"
)

func commandOfRepair(name string) string { return "reprise repair " + name + ".toml" }

const repairsOfReplaysSQL = `select id, manipulador from reprocessamento where id = any($1) and posicao_ate < $2`

// nameRepairs sets [Finding.Repair]. It follows all looks that have findings.
func (r *reader) nameRepairs(ctx context.Context) error {
	var subjects []string
	for _, f := range slices.Concat(r.Needs, r.Notes) {
		if strings.Contains(f.Subject, ".") { // The id of each inner replay has a dot after the repair's name.
			subjects = append(subjects, f.Subject)
		}
	}
	if len(subjects) == 0 {
		return nil
	}
	repairs, err := db.Pairs[string, string](ctx, r.from, repairsOfReplaysSQL, subjects, int64(logrange.First))
	if err != nil {
		return fmt.Errorf("repair files of findings: %w", err)
	}
	for _, findings := range [][]Finding{r.Needs, r.Notes} {
		for i := range findings {
			findings[i].Repair = repairs[findings[i].Subject]
		}
	}
	return nil
}

// stalledRepairs names the repair files whose replays stand still. Cron leaves them alone, so only the file's own
// command ends them.
func (r *reader) stalledRepairs() {
	for _, a := range r.Active {
		if a.Replay.Abilities().RunsAnywhere || a.Does != record.Stalled {
			continue
		}
		id := a.Replay.ID
		r.Needs = slices.DeleteFunc(r.Needs, func(f Finding) bool { return f.Kind == Stalled && f.Subject == id })
		r.need(Finding{
			Kind: Stalled, Subject: id, What: message.AwaitsRepairFile(id), Since: a.Replay.UpdatedAt,
			Command:   commandOfRepair(a.Replay.Handler),
			Decisions: remedy.OfRepairFile(a.Replay.Handler, isOfUndo(a.Replay.Handler, a.Replay)),
		})
	}
}

// unprovenSQL finds the repair files with an apply that is newer than their last proof.
const unprovenSQL = `
	select repair.nome as name, newest.since, newest.tipos as types
	from reparo repair, lateral (
		select criado_em as since, tipos from reprocessamento where manipulador = repair.nome and modo = 'aplicar'
		order by criado_em desc limit 1) newest
	where newest.since > coalesce(repair.repousa_desde, '-infinity')
	order by newest.since limit @most`

// unprovenRepairs finds the repair files that have stopped between two applies, as after a canary or before their
// groups.
func (r *reader) unprovenRepairs(ctx context.Context) error {
	type begunRepair struct {
		Name  string
		Since time.Time
		Types []string
	}
	repairs, err := db.Collect(ctx, r.from, pgx.RowToStructByName[begunRepair], unprovenSQL,
		pgx.StrictNamedArgs{"most": mostEnded})
	if err != nil {
		return fmt.Errorf("unfinished repair files: %w", err)
	}
	for _, repair := range repairs {
		isActive := slices.ContainsFunc(r.Active, func(a Activity) bool { return a.Replay.Handler == repair.Name })
		isNamed := slices.ContainsFunc(r.Needs, func(f Finding) bool {
			return strings.HasPrefix(f.Subject, "apply-"+repair.Name+".")
		})
		stored, err := account.Read(ctx, r.from, repair.Name)
		if err != nil {
			return err
		}
		// No apply answers for a named row, so one at work does not silence it.
		if isNamed || (isActive && !hasNamedRows(stored)) {
			continue
		}
		details, err := openRowsOfRepair(ctx, r.from, repair.Name, stored)
		if err != nil {
			return err
		}
		command := commandOfRepair(repair.Name)
		hasEndedUndo := stored.IsTakenBack && !stored.IsOutdated && len(stored.Needs) == 0
		isUndoing := slices.Contains(repair.Types, repair.Name+".undo-groups") && !hasEndedUndo
		if isUndoing {
			// The undo has stopped between the groups and their rows. The repair itself would tell those groups again.
			command += " --undo"
		}
		r.need(Finding{
			Kind: Replay, Subject: repair.Name, Since: &repair.Since, Command: command,
			What: inBothLanguages("repair %s has begun, and no run has found it complete",
				"o reparo %s começou, e nenhuma execução o deu por completo", repair.Name),
			Details: details, Decisions: remedy.OfRepairFile(repair.Name, isUndoing),
		})
	}
	return nil
}

func hasNamedRows(stored account.Account) bool {
	for standing, rows := range stored.Rows {
		if standing.IsNamed() && rows > 0 {
			return true
		}
	}
	return false
}

// openRowTexts has the standings of which a person should hear. Each text takes a number of rows.
var openRowTexts = []struct {
	standing            account.Standing
	english, portuguese string
}{
	{account.EarlierFile, "rows that ran under an earlier file: %d", "linhas executadas com um arquivo anterior: %d"},
	{account.OtherValues, "repaired rows that are found with other values: %d", "linhas reparadas encontradas com outros valores: %d"},
	{account.Returned, "repaired rows that are back in the query: %d", "linhas reparadas que voltaram à consulta: %d"},
	{account.Hidden, "rows that its own writes may have hidden: %d", "linhas que suas próprias escritas podem ter escondido: %d"},
	{account.OwnWrite, "rows that its own writes may have changed: %d", "linhas que suas próprias escritas podem ter mudado: %d"},
	{account.LostWrite, "rows whose writes a restore may have lost: %d", "linhas cujas gravações uma restauração pode ter perdido: %d"},
	{account.StillFound, "repaired rows that have not left the query: %d", "linhas reparadas que não saíram da consulta: %d"},
	{account.Erased, "rows that were erased while they were open: %d", "linhas apagadas quando estavam em aberto: %d"},
	{account.PartlyUndone, "rows that are undone only in part: %d", "linhas desfeitas só em parte: %d"},
	{account.Late, "rows whose group was told without them: %d", "linhas cujo grupo foi avisado sem elas: %d"},
	{account.Unread, "rows for which a read has failed: %d", "linhas para as quais uma leitura falhou: %d"},
	{account.Uncertain, "rows with an uncertain step: %d", "linhas com um passo incerto: %d"},
	{account.Refused, "rows with a refused step: %d", "linhas com um passo recusado: %d"},
	{account.LeftOut, "rows that an approval has left out: %d", "linhas que uma aprovação deixou de fora: %d"},
	{account.HalfDone, "rows that have begun and not ended: %d", "linhas que começaram e não terminaram: %d"},
	{account.Unsent, "rows that have not begun: %d", "linhas que não começaram: %d"},
	{account.Unplanned, "rows that no plan has yet: %d", "linhas que nenhum plano tem ainda: %d"},
}

// openRowsOfRepair says what a repair's account has open. It offers to end the repair by a narrower query only if no
// row needs more than that.
func openRowsOfRepair(ctx context.Context, q db.Querier, name string, stored account.Account) (
	details []message.Message, err error,
) {
	if stored.IsOutdated {
		return nil, nil
	}
	needsOnlyRuns := true
	for _, open := range openRowTexts {
		rows := stored.Rows[open.standing]
		if rows == 0 {
			continue
		}
		detail := inBothLanguages(open.english, open.portuguese, rows)
		if open.standing.IsNamed() {
			lines, err := account.ReadLines(ctx, q, name, open.standing, 1)
			if err != nil {
				return nil, err
			}
			for _, line := range lines {
				detail = inBothLanguages(open.english+", such as %s", open.portuguese+", como %s", rows, line.ID)
			}
		}
		details = append(details, detail)
		endedByRun := []account.Standing{account.HalfDone, account.Unsent, account.Unplanned}
		needsOnlyRuns = needsOnlyRuns && slices.Contains(endedByRun, open.standing)
	}
	if needsOnlyRuns && stored.Rows[account.Unsent] > 0 {
		details = append(details, inBothLanguages(
			"to end it where it stands, narrow its query to the rows that have begun, and go on as its command says",
			"para encerrá-lo como está, restrinja a consulta às linhas já começadas, e siga o que o comando disser"))
	}
	return details, nil
}
