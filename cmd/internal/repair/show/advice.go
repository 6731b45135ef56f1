package show

import (
	"slices"

	"reprise.dev/reprise/batch/query/account"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/counts"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/needs"
	"reprise.dev/reprise/cmd/internal/repair/planner"
	"reprise.dev/reprise/cmd/internal/repair/proof"
	"reprise.dev/reprise/schema/bilingual"
)

// Advise words some needs, and adds them to those of the run.
func (r *Printer) Advise(open needs.List) {
	for _, need := range open {
		var keys []any
		if need.Count > 0 {
			keys = []any{need.Count, r.someNames(need.Keys, need.Count)}
		}
		if need.Leftovers != nil && need.Kind != needs.Unfinished {
			keys = nil // The line of each group has them.
		}
		need.Said = r.Session.Out.Say(r.adviceFor(need), keys...)
		need.Next = r.nextCommand(need)
		switch standing, isNamed := need.Kind.Standing(); {
		case need.Leftovers != nil:
			need.Lines = r.linesOfLeftovers(need, open)
		case need.Kind == needs.LeftOut && len(r.LeftOutSteps) > 0:
			r.adviseOnLeftOutSteps(&need)
		case need.Kind == needs.UnreadRows:
			need.Ways = r.waysForUnread(r.Report.Survey.Reads)
		case isNamed:
			need.Ways = r.waysFor(r.Report.Survey, standing)
			need.Next = r.Command("--is-right", "ID")
		}
		r.Session.Report.Needs = append(r.Session.Report.Needs, need)
	}
}

// adviceFor adds to the text of a kind what depends on the file or the command line.
func (r *Printer) adviceFor(need needs.Need) bilingual.Text {
	advice := adviceTexts[need.Kind]
	add := func(english, portuguese string) {
		advice = bilingual.Text{advice[0] + " " + english, advice[1] + " " + portuguese}
	}
	// These needs end with another run. Repeating this command line would not end them if it is limited to other rows,
	// or sends nothing at all.
	awaitsRun := slices.Contains([]needs.Kind{needs.LeftRows, needs.NewRows, needs.Unfinished, needs.UntoldGroups},
		need.Kind)
	switch {
	case need.Kind == needs.UntoldGroups && r.leavesOutStepOfGroups():
		// Another run would leave the step out again.
	case awaitsRun && r.IsUndo && r.IsOfSomeRows:
		add("To go on, run --undo for those rows.", "Para continuar, execute --undo para essas linhas.")
	case awaitsRun && (r.IsRedo || r.CallsRowsRight):
		add("To go on, run the repair itself, without --redo or --is-right.",
			"Para continuar, execute o reparo em si, sem --redo nem --is-right.")
	case awaitsRun:
		add("Run this command again.", "Repita este comando.")
	case need.Kind == needs.Refused && slices.ContainsFunc(need.Keys, r.mayKeepPlannedValues):
		add("After a row's first step, a resend has the planned values, whatever the table says: add --set COLUMN=VALUE for another.",
			"Depois do primeiro passo, um reenvio leva os valores planejados, diga a tabela o que disser: use --set COLUNA=VALOR para outro.")
	case need.Kind == needs.Uncertain:
		for _, kind := range need.Subjects {
			add("But "+kind+" is an SQL statement, whose writes a restore undoes: look at your table, and resend it where its write is missing.",
				"Mas "+kind+" é um comando SQL, cujas gravações uma restauração desfaz: olhe a sua tabela, e reenvie-o onde a gravação falta.")
		}
	}
	return advice
}

// mayKeepPlannedValues reports whether an effect is that of a step after the first. An undo takes no new values.
func (r *Printer) mayKeepPlannedValues(key string) bool {
	isOfKey := func(step *file.Step) bool { return step.Kind == ledgerKind(key) }
	return slices.ContainsFunc(r.File.Steps[1:], isOfKey)
}

func (r *Printer) nextCommand(need needs.Need) string {
	switch need.Kind {
	case needs.Refused:
		return "reprise review resend " + console.ShellWord(need.Keys[0]) + " --note TEXT"
	case needs.FutileRefusal:
		return "reprise review discard " + console.ShellWord(need.Keys[0]) + " --note TEXT"
	case needs.HiddenRefusal, needs.RedoBeforeResend:
		return r.commandFor("--redo", need.Subjects)
	case needs.Uncertain:
		return "reprise review list"
	case needs.LeftOut:
		return "reprise review discard --owed --all --reason excluido --note TEXT"
	case needs.Owed:
		return "reprise effects --outcome owed"
	case needs.LackingReceipt:
		return "reprise review decide KEY confirm --receipt ID --note TEXT"
	case needs.OtherStatement:
		return "reprise replay acknowledge " + need.Subjects[0] + " --note TEXT"
	case needs.UnreadRows, needs.HeldGroupsOfChange:
		return r.Command()
	case needs.UnendedLines:
		return r.Command("--export", "csv")
	case needs.UnendedRows:
		if unsentStep := need.Subjects[0]; unsentStep != "" {
			return "reprise review decide " + console.ShellWord(unsentStep) + " discard --note TEXT"
		}
		return "reprise status"
	case needs.UnfinishedUndo:
		if r.File.UndoesGroups() {
			return r.Command("--undo")
		}
		return r.Command("--undo", "--order", "ID")
	}
	return ""
}

// waysFor returns the answers that can work for the named rows of a standing. Each command has the ids of the rows for
// which that answer works.
func (r *Printer) waysFor(survey *proof.Survey, standing account.Standing) (ways []needs.Way) {
	add := func(flag string, rows *repair.Keys, what bilingual.Text) {
		if rows == nil {
			return
		}
		said := r.Session.Out.S(what)
		if rows.Count > int64(len(rows.First)) {
			said += r.Session.Out.Say(bilingual.Text{
				" That works for %s rows; --where SQL chooses many.", " Isso serve para %s linhas; --where SQL escolhe muitas.",
			}, rows.Count)
		}
		ways = append(ways, needs.Way{What: said, Command: r.commandFor(flag, rows.First)})
	}
	if proof.CanBeMendedByUndo(standing) {
		add("--undo", survey.Undoable[standing], bilingual.Text{
			"Take all steps back; the next run repairs what the query then finds.",
			"Desfaça todos os passos; a próxima execução repara o que a consulta então encontrar.",
		})
	}
	switch standing {
	case account.EarlierFile:
		if survey.Rehearsed.Count > 0 {
			add("--redo", &survey.Rehearsed, bilingual.Text{
				"A row with a test key is still owed. First take back what its statements wrote, by hand or with --undo, so that the query finds it. Then send it.",
				"Uma linha com chave de teste ainda é devida. Antes desfaça o que os comandos gravaram, à mão ou com --undo, para que a consulta a encontre. Depois envie-a.",
			})
		}
	case account.Hidden, account.Erased:
		add("--redo", survey.Redoable[standing], bilingual.Text{"If the steps are still owed, send them.", "Se os passos ainda são devidos, envie-os."})
	case account.OwnWrite:
		add("--redo", survey.Redoable[standing], bilingual.Text{
			"If the planned values are right, as for two values that are swapped, send those.",
			"Se os valores planejados estão certos, como em uma troca de dois valores, envie-os.",
		})
		ways = append(ways, needs.Way{Command: r.Command("--accept", string(needs.OwnWrites)), What: r.Session.Out.S(bilingual.Text{
			"If today's values are right, as for a balance that several rows add to, plan these rows anew.",
			"Se os valores de hoje estão certos, como em um saldo a que várias linhas somam, planeje essas linhas de novo.",
		})})
	case account.LostWrite, account.StillFound:
		add("--redo", survey.Redoable[standing], bilingual.Text{
			"If the writes are missing, run all statements once more.", "Se as gravações faltam, execute todos os comandos mais uma vez.",
		})
	case account.Returned, account.OtherValues:
		add("--redo", survey.Redoable[standing], bilingual.Text{
			"If all steps are owed once more, with today's values, send them.",
			"Se todos os passos são devidos mais uma vez, com os valores de hoje, envie-os.",
		})
	}
	if standing == account.Hidden && survey.Stale.Count > 0 {
		ways = append(ways, needs.Way{Command: r.Command(), What: r.Session.Out.Say(bilingual.Text{
			"An earlier query has computed the values of %s, so no redo sends them. If the steps are still owed, edit rows " +
				"so that it finds those ids again.",
			"Uma consulta anterior calculou os valores de %s, por isso nenhum redo os envia. Se os passos ainda são devidos, " +
				"edite rows para que encontre esses ids de novo.",
		}, SomeKeys(survey.Stale))})
	}
	return append(ways, needs.Way{
		What: r.Session.Out.S(bilingual.Text{
			`If it needs nothing, or you have mended it by hand, say that it is right; "all" says so of every named row.`,
			`Se não precisa de nada, ou você corrigiu à mão, diga que está certo; "all" vale para todas as linhas apontadas.`,
		}),
		Command: r.Command("--is-right", "ID"),
	})
}

func (r *Printer) waysForUnread(reads counts.ReadCount) []needs.Way {
	cure := bilingual.Text{"For %s, %s. Mend the cause, and run the repair again.", "Para %s, %s. Corrija a causa, e repita o reparo."}
	if reads.FirstFailure.Cause == planner.SharedReading {
		cure = bilingual.Text{
			"For %s, %s. If it is still owed, mend it by hand, or make the read tell it from the other rows and run the repair again.",
			"Para %s, %s. Se ainda é devida, corrija-a à mão, ou faça a leitura distingui-la das outras linhas e repita o reparo.",
		}
	}
	return []needs.Way{
		{Command: r.Command(), What: r.Session.Out.Say(cure, reads.Unread.First[0], reads.FirstFailure.Err())},
		{Command: r.Command("--is-right", "ID"), What: r.Session.Out.S(bilingual.Text{
			"If a row needs nothing, or you have mended it by hand, say that it is right. This repair then never takes it.",
			"Se uma linha não precisa de nada, ou você a corrigiu à mão, diga que está certa. Este reparo então nunca a pega.",
		})},
	}
}
