package text

import "reprise.dev/reprise/schema/bilingual"

// Changes of a handler's code.
var (
	ShortChange   = bilingual.Text{"new code", "código novo"}
	ShortOverride = bilingual.Text{"override", "exceção"}
	ChangeMark    = bilingual.Text{"new code", "código novo"}

	ChangeAcceptTitle = bilingual.Text{"Keep the new code of %s, and the past", "Manter o código novo de %s, e o passado"}
	ChangeTrustTitle  = bilingual.Text{"Trust the new code of %s", "Confiar no código novo de %s"}
	ChangeLaterTitle  = bilingual.Text{"Later: put off the new code of %s", "Depois: adiar o código novo de %s"}
	ChangeWhy         = bilingual.Text{"say why the new code is right", "diga por que o código novo está certo"}
	ChangeTrustButton = bilingual.Text{"Trust", "Confiar"}
	ChangeAccepted    = bilingual.Text{"%s is accepted: earlier results stay.", "%s foi aceita: os resultados anteriores ficam."}
	ChangeDoubtField  = bilingual.Text{"The new code", "O código novo"}
	ChangeDoubtNo     = bilingual.Text{"may be wrong", "pode estar errado"}
	ChangeDoubtYes    = bilingual.Text{"is right", "está certo"}
	ChangeDoubtRemain = bilingual.Text{
		"say that the new code is right, or deploy a fix", "diga que o código novo está certo, ou implante uma correção",
	}
)

// The dialog that accepts or acknowledges a change.
var (
	ChangeAcceptWhat = bilingual.Text{
		"Earlier results stay as they are in the accepted fields. An acceptance cannot be taken back.",
		"Os resultados anteriores ficam como estão nos campos aceitos. Uma aceitação não pode ser desfeita.",
	}
	ChangeMembers     = bilingual.Text{"Fields", "Campos"}
	ChangeMembersAll  = bilingual.Text{"all", "todos"}
	ChangeMembersLast = bilingual.Text{"those it changed", "os que ela mudou"}
	ChangeMembersSome = bilingual.Text{"only some", "só alguns"}
	ChangeMemberOpen  = bilingual.Text{"stays a finding", "segue como achado"}
	ChangeMemberMeant = bilingual.Text{"is accepted", "é aceito"}
	ChangeMembersNone = bilingual.Text{"accept at least one field", "aceite pelo menos um campo"}
	ChangeAcceptedIn  = bilingual.Text{"%s is accepted for %s.", "%s foi aceita para %s."}

	ChangeStaysDoubted = bilingual.Text{
		"The new code stays in doubt, so scheduled applies go on waiting.",
		"O código novo continua em dúvida, e as aplicações agendadas seguem esperando.",
	}
	ChangeEndsDoubt = bilingual.Text{
		"The doubt ends: scheduled applies will write and send what the new code gives.",
		"A dúvida acaba: as aplicações agendadas vão gravar e enviar o que o código novo der.",
	}
	ChangeTrusted = bilingual.Text{
		"%s is acknowledged, and its code is trusted.", "%s foi reconhecida, e seu código é tido como confiável.",
	}
)
