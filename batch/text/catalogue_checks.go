package text

import "reprise.dev/reprise/schema/bilingual"

// Checks and their verdicts.
var (
	ShortCheck = bilingual.Text{"finding", "achado"}

	KeyRepair      = bilingual.Text{"repair", "reparar"}
	KeyKeep        = bilingual.Text{"keep", "manter"}
	KeyKeepRepair  = bilingual.Text{"keep the repair", "manter o reparo"}
	KeyTrust       = bilingual.Text{"trust", "confiar"}
	KeyLater       = bilingual.Text{"later", "depois"}
	KeyItsFindings = bilingual.Text{"its findings", "seus achados"}
	KeyDecide      = bilingual.Text{"decide", "decidir"}

	LaterTitle = bilingual.Text{"Later: put off the finding of %s", "Depois: adiar o achado de %s"}
	LaterWhat  = bilingual.Text{
		"This closes the finding, and neither repairs nor keeps anything. Your role and note are recorded.",
		"Isto fecha o achado, e nada repara nem mantém. Seu usuário e a nota ficam registrados.",
	}
	LaterWhy    = bilingual.Text{"say why it can wait", "diga por que pode esperar"}
	LaterButton = bilingual.Text{"Put off", "Adiar"}
	LaterDone   = bilingual.Text{"The finding of %s is put off.", "O achado de %s foi adiado."}
	KeepTitle   = bilingual.Text{"Keep what %s has found", "Manter o que %s achou"}
	KeepButton  = bilingual.Text{"Keep", "Manter"}

	AcknowledgeNote = bilingual.Text{"Note", "Nota"}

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
