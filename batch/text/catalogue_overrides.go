package text

import "reprise.dev/reprise/schema/bilingual"

// Overrides: rows that are right as they are.
var (
	KeyOverride = bilingual.Text{"row is right", "linha certa"}

	OverrideTitle = bilingual.Text{"This row is right as it is: %s", "Esta linha está certa como está: %s"}
	OverrideWhat  = bilingual.Text{
		"The row keeps its present values, whatever %s gives for it: checks accept it, and repairs keep it. " +
			"Your role and note are recorded.",
		"A linha fica com os valores atuais, seja qual for o resultado de %s: as verificações a aceitam, " +
			"e os reparos a mantêm. Seu usuário e a nota ficam registrados.",
	}
	OverrideWhy    = bilingual.Text{"say why the row is right", "diga por que a linha está certa"}
	OverrideButton = bilingual.Text{"Keep the row", "Manter a linha"}
	OverrideDone   = bilingual.Text{
		"%s is in force: later repairs keep the values of %s {key|keys}.",
		"%s está em vigor: os próximos reparos mantêm os valores de %s {chave|chaves}.",
	}
	OverrideAwaits = bilingual.Text{
		"Not in force yet: a second person has to approve %s, in the overview or with \"reprise override approve %[1]s\".",
		"Ainda não vale: uma segunda pessoa precisa aprovar %s, na visão geral ou com \"reprise override approve %[1]s\".",
	}
)
