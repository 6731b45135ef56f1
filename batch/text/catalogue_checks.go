package text

import "reprise.dev/reprise/schema/bilingual"

// Checks and their verdicts.
var (
	ShortCheck = bilingual.Text{"finding", "achado"}

	AcknowledgeTitle = bilingual.Text{"Acknowledge the finding of %s", "Reconhecer o achado de %s"}
	AcknowledgeWhat  = bilingual.Text{
		"This closes the finding and repairs nothing. Your role and note are recorded.",
		"Isto fecha o achado e não repara nada. Seu usuário e a nota ficam registrados.",
	}
	AcknowledgeNote   = bilingual.Text{"Note", "Nota"}
	AcknowledgeWhy    = bilingual.Text{"say why it needs no repair", "diga por que não precisa de reparo"}
	AcknowledgeButton = bilingual.Text{"Acknowledge", "Reconhecer"}
	AcknowledgeDone   = bilingual.Text{"The finding of %s is acknowledged.", "O achado de %s foi reconhecido."}

	HostsByPasses = bilingual.Text{"served by passes; the last at %s", "atendido por passadas; a última em %s"}

	ChecksOf       = bilingual.Text{"Checks of %s", "Verificações de %s"}
	ChecksEvents   = label("events")
	ChecksFindings = label("findings")
	ChecksVerdict  = label("verdict")
	ChecksUpTo     = bilingual.Text{"up to %s", "até %s"}
	ChecksLegend   = bilingual.Text{"%s open %s repaired %s closed", "%s aberta %s reparada %s fechada"}
	ChecksOthers   = bilingual.Text{"%s more: reprise schedule checks", "mais %s: reprise schedule checks"}
)

// ErasedLeftOut says why a check has compared fewer events than it has read.
var ErasedLeftOut = bilingual.Text{
	"%s {event was|events were} left out, because of a purge or an erasure",
	"%s {evento ficou|eventos ficaram} de fora, por causa de um expurgo",
}
