package status

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/send/binding"
	"reprise.dev/reprise/batch/status/remedy"
	"reprise.dev/reprise/schema/bilingual"
)

// debtsSQL counts the open debts of each apply. It leaves out what an approval has left out, and the failed events of
// an apply that is a finding itself.
const debtsSQL = `
	select execucao_id as apply, causa = 'desatualizado' as is_outdated, count(*) as effects, min(desde) as since
	from (select execucao_id, chave, desde, causa from efeito_dividas() where causa <> 'excluido') debt
	where causa in ('sumiu', 'desatualizado') or execucao_id not in (
		select id from efeito_devedores() join reprocessamento apply using (id)
		where reprocessamento_situacao(apply) = 'aberto' and exists (select from reprocessamento_falha where execucao_id = id))
	group by 1, 2 order by 4, 1 limit @most`

const listOutdated = "reprise effects --outcome owed --reason outdated"

// isOfOutdated reports whether a finding counts effects that only a new approval sends, with today's content.
func isOfOutdated(f Finding) bool { return f.Command == listOutdated }

type effectsOfApply struct {
	Apply   string
	Effects int64
	Since   time.Time
}

// debts finds the approved effects that no run is going to send.
func (r *reader) debts(ctx context.Context) error {
	type debts struct {
		effectsOfApply
		IsOutdated bool
	}
	debtors, err := db.Collect(ctx, r.from, pgx.RowToStructByName[debts], debtsSQL,
		pgx.StrictNamedArgs{"most": mostEnded})
	if err != nil {
		return fmt.Errorf("owed effects: %w", err)
	}
	for _, debtor := range debtors {
		if debtor.IsOutdated {
			r.need(Finding{
				Kind: Owed, Subject: debtor.Apply, Count: debtor.Effects, Since: &debtor.Since,
				Command: listOutdated,
				What: inBothLanguages("effects that did not arrive, and whose contents are outdated: %d",
					"efeitos que não chegaram, e cujo conteúdo está desatualizado: %d", debtor.Effects),
				Details: []message.Message{inBothLanguages("the next approval over their events sends today's contents",
					"a próxima aprovação sobre os eventos deles envia o conteúdo de hoje")},
			})
			continue
		}
		r.need(Finding{
			Kind: Owed, Subject: debtor.Apply, Count: debtor.Effects, Since: &debtor.Since,
			Command: "reprise effects --outcome owed --replay " + debtor.Apply,
			What: inBothLanguages("%s: approved effects that were never sent: %d",
				"%s: efeitos aprovados que nunca foram enviados: %d", debtor.Apply, debtor.Effects),
			Details: []message.Message{inBothLanguages(
				`a new plan sends those that the handler returns again; "reprise review decide" resends, confirms or discards one`,
				`um novo plano envia os que o manipulador volta a devolver; "reprise review decide" reenvia, confirma ou descarta um`,
			)},
		})
	}
	return nil
}

const restatedSQL = `
	select execucao_id as apply, efeitos as effects, desde as since from reprocessamento_comando where nota is null
	order by desde limit $1`

// restated finds the applies whose effects a repair has found to have run under another statement.
func (r *reader) restated(ctx context.Context) error {
	applies, err := db.Collect(ctx, r.from, pgx.RowToStructByName[effectsOfApply], restatedSQL, mostEnded)
	if err != nil {
		return fmt.Errorf("effects of other statements: %w", err)
	}
	for _, found := range applies {
		r.need(Finding{
			Kind: Replay, Subject: found.Apply, Count: found.Effects, Since: &found.Since,
			Command:   "reprise effects --outcome applied --replay " + found.Apply,
			Decisions: remedy.OfRestated(found.Apply),
			What: inBothLanguages("%s: effects that ran under a statement that was changed since: %d",
				"%s: efeitos executados por um comando que foi alterado depois: %d", found.Apply, found.Effects),
			Details: []message.Message{inBothLanguages(
				"check their rows, mend them if need be, and then: reprise replay acknowledge %s --note TEXT",
				"confira as linhas deles, corrija-as se preciso, e depois: reprise replay acknowledge %s --note TEXTO",
				found.Apply)},
		})
	}
	return nil
}

// leftAloneSQL groups the reservations that a host has left to another configuration since their last change.
var leftAloneSQL = `
	select entry.execucao_id as apply, count(*) as effects, min(entry.atualizado_em) as since,
		coalesce(resend.revisor, '') as reviewer, coalesce(min(resend.origem), '') as origin,
		min(noted.diferencas) as differences
	from (select * from efeito_aplicado where estado = 'reservado' order by atualizado_em, chave limit @counted) entry
	cross join lateral (
		select * from efeito_vinculo where chave = entry.chave and deixado_em >= entry.atualizado_em offset 0) noted
	left join efeito_revisao resend
		on resend.id = noted.decisao and entry.reenvio and ` + binding.OfResendSQL("entry.chave") + ` is not null
	where exists (select from efeito_vinculo where deixado_em is not null)
	group by entry.execucao_id, resend.revisor order by 3 limit @most`

// leftAlone finds the effects that wait for a host with another configuration, and names that configuration.
func (r *reader) leftAlone(ctx context.Context) error {
	type waitingEffects struct {
		effectsOfApply
		Reviewer, Origin string
		Differences      []string
	}
	groups, err := db.Collect(ctx, r.from, pgx.RowToStructByName[waitingEffects], leftAloneSQL,
		pgx.StrictNamedArgs{"counted": countLimit, "most": mostEnded})
	if err != nil {
		return fmt.Errorf("effects that wait for another configuration: %w", err)
	}
	for _, group := range groups {
		awaited := bilingual.Errorf("the configuration of %s", "a configuração de %s", group.Apply)
		remedy := inBothLanguages(
			`run "reprise sweep" or the repair with that configuration, or simulate and approve again with the new one`,
			`execute "reprise sweep" ou o reparo com essa configuração, ou simule e aprove de novo com a nova`)
		if group.Reviewer != "" {
			awaited = bilingual.Errorf("the configuration with which %s resent them (%s)",
				"a configuração com que %s os reenviou (%s)", group.Reviewer, group.Origin)
			remedy = inBothLanguages(
				`run "reprise sweep" or the repair with that configuration, or deploy it to the runners; `+
					`if it is outdated, take the resend back with "reprise review undo", and resend with the right one`,
				`execute "reprise sweep" ou o reparo com essa configuração, ou implante-a nos executores; `+
					`se ela está ultrapassada, desfaça o reenvio com "reprise review undo", e reenvie com a certa`)
		}
		r.need(Finding{
			Kind: Settings, Subject: group.Apply, Count: group.Effects, Since: &group.Since,
			Command: "reprise effects --outcome reserved",
			What: inBothLanguages("effects that wait for a host with %w: %d", "efeitos à espera de uma máquina com %w: %d",
				awaited, group.Effects),
			Details: []message.Message{
				inBothLanguages("the host that left them alone differs in %s", "a máquina que os deixou difere em %s",
					strings.Join(group.Differences, ", ")),
				remedy,
			},
		})
	}
	return nil
}

func inBothLanguages(english, portuguese string, args ...any) message.Message {
	return message.Of(bilingual.Errorf(english, portuguese, args...))
}
