package text

// Checks and their verdicts.
var (
	ShortCheck = Text{"finding", "achado"}

	AcknowledgeTitle = Text{"Acknowledge the finding of %s", "Reconhecer o achado de %s"}
	AcknowledgeWhat  = Text{
		"This closes the finding and repairs nothing. Your role and note are recorded.",
		"Isto fecha o achado e não repara nada. Seu usuário e a nota ficam registrados.",
	}
	AcknowledgeNote   = Text{"Note", "Nota"}
	AcknowledgeWhy    = Text{"say why it needs no repair", "diga por que não precisa de reparo"}
	AcknowledgeButton = Text{"Acknowledge", "Reconhecer"}
	AcknowledgeDone   = Text{"The finding of %s is acknowledged.", "O achado de %s foi reconhecido."}

	HostsByPasses = Text{"served by passes; the last at %s", "atendido por passadas; a última em %s"}

	ChecksOf       = Text{"Checks of %s", "Verificações de %s"}
	ChecksEvents   = label("events")
	ChecksFindings = label("findings")
	ChecksVerdict  = label("verdict")
	ChecksUpTo     = Text{"up to %s", "até %s"}
	ChecksLegend   = Text{"%s open %s repaired %s closed", "%s aberta %s reparada %s fechada"}
	ChecksOthers   = Text{"%s more: reprise schedule checks", "mais %s: reprise schedule checks"}
)

// ErasedLeftOut says why a check has compared fewer events than it has read.
var ErasedLeftOut = Text{
	"%s {event was|events were} left out, because of a purge or an erasure",
	"%s {evento ficou|eventos ficaram} de fora, por causa de um expurgo",
}
