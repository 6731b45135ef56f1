package text

import (
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/bilingual"
)

// These are the words of an approval's sheet.
var (
	labelWrites  = bilingual.Text{"writes", "grava"}
	labelSends   = bilingual.Text{"sends", "envia"}
	labelBesides = bilingual.Text{"besides", "além"}
	labelHolds   = bilingual.Text{"holds", "retém"}
	LabelRequest = bilingual.Text{"request", "chamada"}

	sheetChanged  = bilingual.Text{"change orders", "mudar pedidos"}
	sheetNew      = bilingual.Text{"create orders", "criar pedidos"}
	sheetSend     = bilingual.Text{"send %s", "enviar %s"}
	sheetNoRow    = bilingual.Text{"no row will be written", "nenhuma linha será gravada"}
	sheetNoEffect = bilingual.Text{"none will be sent", "nenhum será enviado"}
	sheetLimited  = bilingual.Text{"at first only %s of these %s", "por ora só %s destes %s"}

	sheetEffects   = bilingual.Text{"%s to %s", "%s a %s"}
	sheetNeeds     = bilingual.Text{"; it also takes %s, when it is sent", "; também recebe %s, na hora do envio"}
	sheetFor       = bilingual.Text{", for %s", ", para %s"}
	sheetAddresses = bilingual.Text{", for %s addresses", ", para %s endereços"}
	sheetKeys      = bilingual.Text{", for %s orders", ", para %s pedidos"}
	sheetStopped   = bilingual.Text{"%s only once the emergency stop is lifted", "%s só quando a parada de emergência for suspensa"}

	sheetOtherSums = bilingual.Text{"(also: %s)", "(também: %s)"}
	sheetSum       = bilingual.Text{" (sum to send: %s)", " (soma a enviar: %s)"}

	sheetLaterEvents = bilingual.Text{
		"the rows of %s {event|events} that arrived after the simulation, in no figure; their effects are held",
		"as linhas de %s {evento que chegou|eventos que chegaram} após a simulação, fora dos números; seus efeitos ficam retidos",
	}
	sheetNewBasis = bilingual.Text{
		"the sums do not hold for %s {row|rows} with an event or an override since the simulation: simulate again",
		"as somas não valem para %s {linha|linhas} com um evento ou um valor fixado após a simulação: simule de novo",
	}
	sheetUpperBound = bilingual.Text{
		"so many rows stay that the figures above include some of them",
		"tantas linhas ficam que os números acima incluem algumas delas",
	}
)

var heldRows = map[record.HoldReason]bilingual.Text{
	record.HoldLeftOut: {"%s {row is|rows are} left out", "%s {linha fica|linhas ficam} de fora"},
	record.HoldRepaired: {
		"%s {row stays|rows stay} as a repair wrote {it|them}", "%s {linha fica|linhas ficam} como um reparo gravou",
	},
	record.HoldDoubtful: {
		"%s {row stays|rows stay}, because {its|their} history is in doubt",
		"%s {linha fica|linhas ficam}, porque o histórico está em dúvida",
	},
	record.HoldEdited: {
		"%s {row stays|rows stay} as edited since the simulation",
		"%s {linha fica como editada|linhas ficam como editadas} após a simulação",
	},
	record.HoldOverridden: {"%s {row stays|rows stay} as overridden", "%s {linha fica como fixada|linhas ficam como fixadas}"},
	record.HoldRowless: {
		"%s missing {row|rows} cannot be created", "%s {linha ausente não pode ser criada|linhas ausentes não podem ser criadas}",
	},
	record.HoldNewer: {"%s {row has|rows have} a newer event by now", "%s {linha já tem|linhas já têm} um evento mais novo"},
	record.HoldQuestioned: {
		"%s {row stays|rows stay} until a warning is answered", "%s {linha fica|linhas ficam} até que um aviso tenha resposta",
	},
	record.HoldRight: {"%s {row is|rows are} right by now", "%s {linha já está certa|linhas já estão certas}"},
}

var heldEffects = map[record.HoldReason]bilingual.Text{
	record.HoldLeftOut: {"%s {is|are} left out", "%s {fica|ficam} de fora"},
	record.HoldKeyStays: {
		"%s {is|are} not sent, because {its row stays|their rows stay}",
		"%s não {sai|saem}, porque {sua linha fica|suas linhas ficam}",
	},
	record.HoldForestalled: {
		"%s {goes|go} to review, because a repair may have sent {it|them}",
		"%s {vai|vão} para a revisão, porque um reparo pode {tê-lo|tê-los} enviado",
	},
	record.HoldUncertain: {
		"%s {is|are} left to review, because {it|they} may have left",
		"%s {fica|ficam} para a revisão, porque {pode|podem} ter saído",
	},
	record.HoldRefused: {
		"%s {was|were} refused, and {waits|wait} for a reviewer", "%s {foi recusado, e espera|foram recusados, e esperam} um revisor",
	},
	record.HoldTooOld: {
		"%s {is|are} too old, and will wait for a reviewer", "%s {é antigo demais, e vai|são antigos demais, e vão} esperar um revisor",
	},
	record.HoldOvertaken: {
		"%s will wait for a reviewer, because a later one has left",
		"%s {vai|vão} esperar um revisor, porque um posterior já saiu",
	},
	record.HoldUnrecorded: {
		"%s {is|are} held, because {it|they} may have left without the ledger",
		"%s {fica retido, porque pode|ficam retidos, porque podem} ter saído sem o registro",
	},
	record.HoldBehind: {
		"%s will go once the effect before {it|them} is settled", "%s {irá|irão} quando o efeito anterior se resolver",
	},
	record.HoldHeadless: {
		"%s cannot go without the effect before {it|them}; the apply will end partial",
		"%s não {sai|saem} sem o efeito anterior; a aplicação terminará parcial",
	},
	record.HoldUnderWay: {"%s {is|are} with another sender", "%s {está|estão} com outro remetente"},
	record.HoldErased:   {"%s {belongs|belong} to erased events", "%s {é|são} de eventos apagados"},
	record.HoldNewer:    {"%s {is|are} not wanted after a newer version", "%s {é dispensado|são dispensados} por versão mais nova"},
	record.HoldDropped: {
		"%s {is|are} dropped with the effect before {it|them}", "%s {cai|caem} junto com o efeito anterior",
	},
}
