package runfile

import (
	"slices"

	"reprise.dev/reprise/batch/account"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/proof"
	"reprise.dev/reprise/cmd/internal/repair/session"
	"reprise.dev/reprise/tui/text"
)

// namedRows are the rows of one standing that need a person's answer. what takes their number and their ids.
type namedRows struct {
	kind     string
	standing account.Standing
	rows     repair.Keys
	what     text.Text
}

func namedRowsOf(survey *proof.Survey) []namedRows {
	return []namedRows{
		{"earlier-file", account.EarlierFile, survey.EarlierFile, text.Text{
			"%s {row|rows} ran under an earlier file, which gave {it|them} another request or other values than this one would: %s.",
			"%s {linha foi executada|linhas foram executadas} com um arquivo anterior, que {lhe|lhes} deu outra chamada ou " +
				"outros valores do que este daria: %s.",
		}},
		{"hidden-rows", account.Hidden, survey.Hidden, text.Text{
			"%s planned {row has|rows have} got nothing, and left the query or {its|their} group while the repair was " +
				"writing: %s. The repair's own writes may be the cause, or somebody may have mended {it|them}.",
			"%s {linha planejada não recebeu nada, e saiu|linhas planejadas não receberam nada, e saíram} da consulta ou " +
				"do grupo enquanto o reparo gravava: %s. A causa pode ser o próprio reparo, ou uma correção de alguém.",
		}},
		{"erased-rows", account.Erased, survey.Erased, text.Text{
			"The planned values of %s {row|rows} were erased while steps were still to come, or while the proof named {it|them}: %s. The export shows what has happened.",
			"Os valores planejados de %s {linha|linhas} foram apagados quando ainda havia passos por vir, ou quando a prova {a|as} apontava: %s. A exportação mostra o que aconteceu.",
		}},
		{"returned-rows", account.Returned, survey.Returned, text.Text{
			"%s repaired {row|rows} had left the query, and {is|are} back: %s. No row is repaired twice unless you say so.",
			"%s {linha reparada tinha saído|linhas reparadas tinham saído} da consulta, e {voltou|voltaram}: %s. Nenhuma " +
				"linha é reparada duas vezes sem que você peça.",
		}},
		{"other-values", account.OtherValues, survey.OtherValues, text.Text{
			"The query finds %s repaired {row|rows} again, with other values: %s. No row is repaired twice unless you say so.",
			"A consulta encontra de novo %s {linha reparada|linhas reparadas}, com outros valores: %s. Nenhuma linha é " +
				"reparada duas vezes sem que você peça.",
		}},
		{"partly-undone", account.PartlyUndone, survey.PartlyUndone, text.Text{
			"%s {row is|rows are} undone only in part, or a person has given up {its|their} undo: %s. Such a row is not " +
				"repaired again.",
			"%s {linha tem|linhas têm} só uma parte desfeita, ou uma pessoa desistiu do undo: %s. Uma linha assim não é " +
				"reparada de novo.",
		}},
		{"late-rows", account.Late, survey.Late, text.Text{
			"%s {row has|rows have} joined a group that was told or erased before, and no group is told twice: %s.",
			"%s {linha entrou|linhas entraram} em um grupo que já foi avisado ou apagado, e nenhum grupo é avisado duas vezes: %s.",
		}},
	}
}

// nameSurveyed notes what the survey has found.
func (r *fileRun) nameSurveyed(survey *proof.Survey) {
	session := r.session
	r.needRun("new-rows", survey.Unplanned, text.Text{
		"The query finds %s {row|rows} that the plan lacks: %s.", "A consulta encontra %s {linha|linhas} que o plano não tem: %s.",
	})
	for _, named := range namedRowsOf(survey) {
		if named.rows.Count == 0 {
			continue
		}
		session.NeedKeys(named.kind, named.rows, r.command("--is-right", "ID"), named.what)
		session.Report.Needs[len(session.Report.Needs)-1].Ways = r.waysFor(survey, named)
	}
	r.nameUnread(survey.Reads)
	r.nameLackingReceipts(survey.LackingReceipts)
	// If nothing else is open, a group is held by a row that has changed since the plan, and the next plan has it.
	var rerun string
	if len(session.Report.Needs) == 0 {
		rerun = r.command()
	}
	session.NeedKeys("held-groups", survey.HeldGroups, rerun, text.Text{
		"%s {group waits|groups wait} until all {its|their} rows have ended: %s.",
		"%s {grupo espera|grupos esperam} até que todas as linhas terminem: %s.",
	})
	if !session.HasNeed("unfinished") {
		r.needRun("unfinished", survey.UntoldGroups, text.Text{
			"%s {group is|groups are} still to be told: %s.", "%s {grupo ainda não foi avisado|grupos ainda não foram avisados}: %s.",
		})
	}
}

// waysFor returns the answers that can work for some named rows. Each command has the ids for which it does.
func (r *fileRun) waysFor(survey *proof.Survey, named namedRows) (ways []session.Way) {
	add := func(flag string, rows *repair.Keys, what text.Text) {
		if rows == nil {
			return
		}
		said := r.session.Out.S(what)
		if rows.Count > int64(len(rows.First)) {
			said += r.session.Out.Say(text.Text{
				" That works for %s rows; --where SQL chooses many.", " Isso serve para %s linhas; --where SQL escolhe muitas.",
			}, rows.Count)
		}
		ways = append(ways, session.Way{What: said, Command: r.commandFor(flag, *rows)})
	}
	undoCanHelp := []account.Standing{account.EarlierFile, account.OtherValues, account.PartlyUndone}
	if slices.Contains(undoCanHelp, named.standing) {
		add("--undo", survey.Undoable[named.standing], text.Text{
			"Take all steps back; the next run repairs what the query then finds.",
			"Desfaça todos os passos; a próxima execução repara o que a consulta então encontrar.",
		})
	}
	switch named.standing {
	case account.Hidden, account.Erased:
		add("--redo", survey.Redoable[named.standing], text.Text{"If the steps are still owed, send them.", "Se os passos ainda são devidos, envie-os."})
	case account.Returned, account.OtherValues:
		add("--redo", survey.Redoable[named.standing], text.Text{
			"If all steps are owed once more, with today's values, send them.",
			"Se todos os passos são devidos mais uma vez, com os valores de hoje, envie-os.",
		})
	}
	if named.standing == account.Hidden && survey.Stale.Count > 0 {
		ways = append(ways, session.Way{Command: r.command(), What: r.session.Out.Say(text.Text{
			"An earlier query has computed the values of %s, so no redo sends them. If the steps are still owed, edit rows " +
				"so that it finds those ids again.",
			"Uma consulta anterior calculou os valores de %s, por isso nenhum redo os envia. Se os passos ainda são devidos, " +
				"edite rows para que encontre esses ids de novo.",
		}, someKeys(survey.Stale))})
	}
	return append(ways, session.Way{
		What: r.session.Out.S(text.Text{
			`If it needs nothing, or you have mended it by hand, say that it is right; "all" says so of every named row.`,
			`Se não precisa de nada, ou você corrigiu à mão, diga que está certo; "all" vale para todas as linhas apontadas.`,
		}),
		Command: r.command("--is-right", "ID"),
	})
}
