package send

import (
	"context"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/bilingual"
)

// parsedJSONTextsSQL reports whether an apply was queued by release 0.5.0 or an earlier one. Those parsed a text that
// was given for a JSON parameter, and their schemas end before version 89.
const parsedJSONTextsSQL = `
	select exists (
		select from reprocessamento apply, reprise_migracao migration
		where apply.id = $1 and migration.version_id = 89 and apply.criado_em < migration.tstamp at time zone 'UTC')`

// holdJSONTexts bars the statements that would now write something else than their apply was approved for.
func (s *Sender) holdJSONTexts(ctx context.Context, work *chunkWork) error {
	isUnsentStatement := func(task effectTask) bool {
		return task.outcome == outcomeUnsent && task.stage < stageAdmitted && !task.rule.IsStep &&
			s.statementOf(task.rule.Provider) != nil
	}
	if work.Live || !slices.ContainsFunc(work.tasks, isUnsentStatement) {
		return nil
	}
	var parsedTexts bool
	if err := s.Pool.QueryRow(ctx, parsedJSONTextsSQL, work.Execution).Scan(&parsedTexts); err != nil || !parsedTexts {
		return err
	}
	for i := range work.tasks {
		task := &work.tasks[i]
		if !isUnsentStatement(*task) {
			continue
		}
		attempt := ledger.Attempt{Key: task.effect.Key(), Content: task.requestEffect().Content}
		name, err := s.statementOf(task.rule.Provider).JSONText(ctx, s.Pool, attempt)
		if err != nil {
			return err
		}
		if name != "" {
			task.bar(bilingual.Errorf(
				"the release that queued this replay parsed the JSON in the text %s, which would now be stored as one string: "+
					"write %[1]s::text::jsonb in the statement, cancel the replay, and queue a new one",
				"a versão que enfileirou este replay interpretava o JSON do texto %s, que agora seria gravado como uma só string: "+
					"escreva %[1]s::text::jsonb no comando, cancele o replay, e enfileire um novo", name))
		}
	}
	return nil
}

// sentUnderOwnSettingsSQL selects the effects that were computed by release 0.5.0 or an earlier one, and have had no
// correction since. Those ran a handler's query under Reprise's own settings, and their schemas end before version 89.
const sentUnderOwnSettingsSQL = `
	select entry.chave, true from unnest(@keys::text[]) asked(key), reprise_migracao migration,
		lateral (select * from efeito_aplicado where chave = asked.key offset 0) entry
	where migration.version_id = 89 and entry.criado_em < migration.tstamp at time zone 'UTC' and not exists (
		select from efeito_aplicado later
		where later.evento_id = entry.evento_id and later.chave <> later.evento_id || ':' || later.tipo_efeito
			and later.desfecho in ('aplicado', 'confirmado') and later.criado_em > migration.tstamp at time zone 'UTC')`

// holdCorrectionsOfSettings bars the corrections that may follow only from the role's settings, such as another order
// of dates in a text. A person who approves a simulation has seen them, so that apply sends them.
func (s *Sender) holdCorrectionsOfSettings(ctx context.Context, work *chunkWork) error {
	isCandidate := func(task effectTask) bool {
		return task.correction != nil && task.outcome == outcomeUnsent && task.stage < stageAdmitted && !task.wasBegun()
	}
	isUnapproved := work.Mode == record.Apply && work.Simulation == ""
	if !isUnapproved || !slices.ContainsFunc(work.tasks, isCandidate) || work.Handler.Meaning()["query"] == "" {
		return nil
	}
	var keys []string
	for _, task := range work.tasks {
		if isCandidate(task) {
			keys = append(keys, task.correction.Of)
		}
	}
	isOlder, err := db.Pairs[string, bool](ctx, s.Pool, sentUnderOwnSettingsSQL, pgx.StrictNamedArgs{"keys": keys})
	if err != nil || len(isOlder) == 0 {
		return err
	}
	differing, err := schema.DifferingSettings(ctx, s.Pool)
	for i := range work.tasks {
		if task := &work.tasks[i]; len(differing) > 0 && isCandidate(*task) && isOlder[task.correction.Of] {
			task.bar(bilingual.Errorf(
				"%s was computed before queries got the role's settings (%s), which may be all that differs; simulate, and "+
					"approve the correction if it is wanted",
				"%s foi calculado antes de as consultas receberem as definições do usuário (%s), que podem ser toda a "+
					"diferença; simule, e aprove a correção se ela é desejada", task.correction.Of, strings.Join(differing, ", ")))
		}
	}
	return err
}
