package show

import (
	"reprise.dev/reprise/cmd/internal/repair/needs"
	"reprise.dev/reprise/cmd/internal/repair/session"
	"reprise.dev/reprise/schema/bilingual"
)

var heldGroupsAdvice = bilingual.Text{
	"%s {group waits|groups wait} until all {its|their} rows have ended: %s.",
	"%s {grupo espera|grupos esperam} até que todas as linhas terminem: %s.",
}

// adviceTexts has a text for each need of a proof. It takes the number and the names of its keys, if the need has any
// and they stand in no group.
var adviceTexts = map[needs.Kind]bilingual.Text{
	needs.OtherStatement:     session.OtherStatementAdvice,
	needs.HeldGroups:         heldGroupsAdvice,
	needs.HeldGroupsOfChange: heldGroupsAdvice,
	needs.Refused: {
		"Mend the cause and resend, or give the step up, and with it the later steps of its row. Then run this command again.",
		"Corrija a causa e reenvie, ou desista do passo, e com ele dos passos seguintes da linha. Depois repita este comando.",
	},
	needs.FutileRefusal: {
		"A resend would not leave: the query no longer finds the row, the row is undone, or the file no longer wants the " +
			"step. If that is right, give the step up, and run this command again.",
		"Um reenvio não sairia: a consulta não encontra mais a linha, ela foi desfeita, ou o arquivo não pede mais o " +
			"passo. Se isso está certo, desista do passo, e repita este comando.",
	},
	needs.HiddenRefusal: {
		"The repair's own writes may have hidden the row since. If the step is still owed, say so with --redo, and " +
			"resend it afterwards. If not, give it up.",
		"O próprio reparo pode ter escondido a linha depois. Se o passo ainda é devido, informe isso com --redo, e " +
			"reenvie em seguida. Se não, desista dele.",
	},
	needs.Uncertain: {
		"An uncertain step may have been sent. Ask the provider, settle it, and run this command again.",
		"Um passo incerto pode ter sido enviado. Pergunte ao provedor, resolva-o, e repita este comando.",
	},
	needs.RedoBeforeResend: {
		"The repair's own writes may have hidden %s of those rows: %s. If the step has not happened and is still owed, " +
			"say so with --redo before you resend it.",
		"O próprio reparo pode ter escondido %s dessas linhas: %s. Se o passo não aconteceu e ainda é devido, informe " +
			"isso com --redo antes de reenviá-lo.",
	},
	needs.OvertakenRows: {
		"For %s of those rows the query no longer finds what was planned, or the file no longer wants the step: %s. So a " +
			"resend would not leave. If the step has not happened, discard it.",
		"Para %s dessas linhas a consulta não encontra mais o que foi planejado, ou o arquivo não pede mais o passo: %s. Por " +
			"isso um reenvio não sairia. Se o passo não aconteceu, descarte-o.",
	},
	needs.LeftRows: {
		"%s {row was|rows were} gone or had other values at {its|their} turn, and {was|were} left alone: %s. The next " +
			"plan has what the query finds then.",
		"%s {linha tinha sumido ou mudado|linhas tinham sumido ou mudado} quando chegou a vez, e {ficou|ficaram} de fora: %s. " +
			"O próximo plano terá o que a consulta encontrar.",
	},
	needs.Unfinished: {
		"Steps are still to be sent for %s {row|rows}: %s.", "Ainda há passos a enviar para %s {linha|linhas}: %s.",
	},
	needs.LeftOut: {
		`An approval has left out steps of %s: %s. If they need nothing, say so. To send them, write "resend" for "discard".`,
		`Uma aprovação deixou de fora passos de %s: %s. Se não precisam de nada, informe isso. Para enviá-los, troque ` +
			`"discard" por "resend".`,
	},
	needs.Owed: {
		`%s approved {step was|steps were} never sent, and no plan has {it|them} any more: %s. Put that back into the file, ` +
			`or give it up with "reprise review discard --owed".`,
		`%s {passo aprovado nunca foi enviado|passos aprovados nunca foram enviados}, e nenhum plano {o|os} tem mais: %s. ` +
			`Devolva isso ao arquivo, ou desista com "reprise review discard --owed".`,
	},
	needs.LackingReceipt: {
		"A later step needs the receipt or answer of %s {step|steps}, which the ledger lacks: %s. Record it, an answer as a JSON object in the place of ID, and run this command again.",
		"Um passo seguinte precisa do recibo ou da resposta de %s {passo|passos}, que o ledger não tem: %s. Registre, uma resposta como objeto JSON no lugar de ID, e repita este comando.",
	},
	needs.UnendedRows: {
		"%s cannot be undone while a step is still open for {it|them}: %s. Decide about the uncertain and refused steps, " +
			"give up those that are unsent, and run this command again.",
		"%s não {pode ser desfeito|podem ser desfeitos} enquanto há um passo em aberto: %s. Decida sobre os passos " +
			"incertos e recusados, desista dos não enviados, e repita este comando.",
	},
	needs.ErasedSteps: {
		"%s {step stands|steps stand}, because the values for {its|their} undo are erased: %s. Take that back by hand.",
		"%s {passo permanece|passos permanecem}, porque os valores para o undo foram apagados: %s. Desfaça isso à mão.",
	},
	needs.UnfinishedUndo: {
		"The undo of %s has begun, and is not finished: %s.", "O undo de %s começou, e não terminou: %s.",
	},
	needs.NewRows: {
		"The query finds %s {row|rows} that the plan lacks: %s.", "A consulta encontra %s {linha|linhas} que o plano não tem: %s.",
	},
	needs.EarlierFile: {
		"%s {row|rows} ran under an earlier file, which gave {it|them} another request or other values than this one would: %s.",
		"%s {linha foi executada|linhas foram executadas} com um arquivo anterior, que {lhe|lhes} deu outra chamada ou " +
			"outros valores do que este daria: %s.",
	},
	needs.HiddenRows: {
		"%s planned {row has|rows have} got nothing, and left the query or {its|their} group while the repair was " +
			"writing: %s. The repair's own writes may be the cause, or somebody may have mended {it|them}.",
		"%s {linha planejada não recebeu nada, e saiu|linhas planejadas não receberam nada, e saíram} da consulta ou " +
			"do grupo enquanto o reparo gravava: %s. A causa pode ser o próprio reparo, ou uma correção de alguém.",
	},
	needs.OwnWrites: {
		"%s planned {row has|rows have} got nothing, and {its|their} values changed while the repair was writing: %s. The " +
			"repair's own writes may be the cause, so only you can say which values are right.",
		"%s {linha planejada não recebeu nada, e seus valores mudaram|linhas planejadas não receberam nada, e seus valores mudaram} " +
			"enquanto o reparo gravava: %s. A causa pode ser o próprio reparo, e só você sabe quais valores estão certos.",
	},
	needs.LostWrites: {
		"The query still finds %s repaired {row|rows}, and a restore may have taken {its|their} writes back: %s. Look at your " +
			`table. If the database was restored, and nobody has said so, run "reprise recover" first.`,
		"A consulta ainda encontra %s {linha reparada|linhas reparadas}, e uma restauração pode ter desfeito as gravações: %s. " +
			`Olhe a sua tabela. Se o banco foi restaurado, e ninguém informou isso, execute antes "reprise recover".`,
	},
	needs.StillFound: {
		"The query still finds %s repaired {row|rows}, although the same steps have taken others out: %s.",
		"A consulta ainda encontra %s {linha reparada|linhas reparadas}, embora os mesmos passos tenham tirado outras dela: %s.",
	},
	needs.ErasedRows: {
		"The planned values of %s {row|rows} were erased while steps were still to come, or while the proof named {it|them}: %s. The export shows what has happened.",
		"Os valores planejados de %s {linha|linhas} foram apagados quando ainda havia passos por vir, ou quando a prova {a|as} apontava: %s. A exportação mostra o que aconteceu.",
	},
	needs.ReturnedRows: {
		"%s repaired {row|rows} had left the query, and {is|are} back: %s. No row is repaired twice unless you say so.",
		"%s {linha reparada tinha saído|linhas reparadas tinham saído} da consulta, e {voltou|voltaram}: %s. Nenhuma " +
			"linha é reparada duas vezes sem que você peça.",
	},
	needs.OtherValues: {
		"The query finds %s repaired {row|rows} again, with other values: %s. No row is repaired twice unless you say so.",
		"A consulta encontra de novo %s {linha reparada|linhas reparadas}, com outros valores: %s. Nenhuma linha é " +
			"reparada duas vezes sem que você peça.",
	},
	needs.PartlyUndone: {
		"%s {row is|rows are} undone only in part, or a person has given up {its|their} undo: %s. Such a row is not " +
			"repaired again.",
		"%s {linha tem|linhas têm} só uma parte desfeita, ou uma pessoa desistiu do undo: %s. Uma linha assim não é " +
			"reparada de novo.",
	},
	needs.LateRows: {
		"%s {row has|rows have} joined a group that was told or erased before, and no group is told twice: %s.",
		"%s {linha entrou|linhas entraram} em um grupo que já foi avisado ou apagado, e nenhum grupo é avisado duas vezes: %s.",
	},
	needs.UnreadRows: {
		"A read could not tell what %s {row needs|rows need}: %s.",
		"Uma leitura não pôde dizer de que %s {linha precisa|linhas precisam}: %s.",
	},
	needs.UntoldGroups: {
		"%s {group is|groups are} still to be told: %s.", "%s {grupo ainda não foi avisado|grupos ainda não foram avisados}: %s.",
	},
	needs.NoEffects: {
		"The query finds no row that a step is meant for, so nothing is repaired. Try it in psql.",
		"A consulta não encontra nenhuma linha a que um passo se aplique, e nada é reparado. Teste-a no psql.",
	},
	needs.NoEffectsOfReads: {
		"The reads leave no row that a step is meant for, so nothing is repaired. If you expected some, check columns.",
		"As leituras não deixam nenhuma linha a que um passo se aplique, e nada é reparado. Se esperava alguma, confira columns.",
	},
	needs.UnendedLines: {
		"The account has rows that have not ended. The export says which.",
		"A conta tem linhas que não terminaram. A exportação diz quais.",
	},
}
