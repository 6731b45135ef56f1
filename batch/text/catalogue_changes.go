package text

// Changes of a handler's code.
var (
	ShortChange   = Text{"new code", "código novo"}
	ShortOverride = Text{"override", "exceção"}
	ChangeMark    = Text{"new code", "código novo"}

	ChangeTitle       = Text{"The new code of %s", "O código novo de %s"}
	ChangeAccepted    = Text{"%s is accepted: earlier results stay.", "%s foi aceita: os resultados anteriores ficam."}
	ChangeSubmit      = Text{"Record", "Registrar"}
	ChangeDoubtField  = Text{"The new code", "O código novo"}
	ChangeDoubtNo     = Text{"may be wrong", "pode estar errado"}
	ChangeDoubtYes    = Text{"is right", "está certo"}
	ChangeDoubtRemain = Text{
		"say that the new code is right, or deploy a fix", "diga que o código novo está certo, ou implante uma correção",
	}
)

// The dialog that accepts or acknowledges a change.
var (
	ChangeAcceptWhat = Text{
		"Earlier results stay as they are in the accepted members. An acceptance cannot be taken back.",
		"Os resultados anteriores ficam como estão nos membros aceitos. Uma aceitação não pode ser desfeita.",
	}
	ChangeMembers     = Text{"Members", "Membros"}
	ChangeMembersAll  = Text{"all", "todos"}
	ChangeMembersLast = Text{"those it changed", "os que ela mudou"}
	ChangeMembersSome = Text{"only some", "só alguns"}
	ChangeMemberOpen  = Text{"stays a finding", "segue como achado"}
	ChangeMemberMeant = Text{"is accepted", "é aceito"}
	ChangeMembersNone = Text{"accept at least one member", "aceite pelo menos um membro"}
	ChangeAcceptedIn  = Text{"%s is accepted for %s.", "%s foi aceita para %s."}

	ChangeStaysDoubted = Text{
		"The new code stays in doubt, so scheduled applies go on waiting.",
		"O código novo continua em dúvida, e as aplicações agendadas seguem esperando.",
	}
	ChangeEndsDoubt = Text{
		"The doubt ends: scheduled applies will write and send what the new code gives.",
		"A dúvida acaba: as aplicações agendadas vão gravar e enviar o que o código novo der.",
	}
	ChangeTrustNo  = Text{"stays in doubt", "continua em dúvida"}
	ChangeTrustYes = Text{"is trusted", "é confiável"}
	ChangeTrusted  = Text{
		"%s is acknowledged, and its code is trusted.", "%s foi reconhecida, e seu código é tido como confiável.",
	}
)
