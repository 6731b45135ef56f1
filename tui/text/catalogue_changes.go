package text

// Changes of a handler's code.
var (
	ShortChange = Text{"new code", "código novo"}
	ChangeMark  = Text{"new code", "código novo"}
	KeyDecide   = Text{"accept", "aceitar"}

	ChangeTitle = Text{"The new code of %s", "O código novo de %s"}
	ChangeWays  = Text{
		"If the new code is wrong, deploy a fix. If the past is wrong, approve the repair (%s).",
		"Se o código novo está errado, implante uma correção. Se o passado está errado, aprove o reparo (%s).",
	}
	ChangeChoice      = Text{"The change", "A mudança"}
	ChangeMeant       = Text{"is meant from now on", "vale daqui em diante"}
	ChangeOnlyClose   = Text{"is only acknowledged", "só é reconhecida"}
	ChangeAccepted    = Text{"%s is accepted: earlier results stay.", "%s foi aceita: os resultados anteriores ficam."}
	ChangeSubmit      = Text{"Record", "Registrar"}
	ChangeDoubtField  = Text{"The new code", "O código novo"}
	ChangeDoubtNo     = Text{"may be wrong", "pode estar errado"}
	ChangeDoubtYes    = Text{"is right", "está certo"}
	ChangeDoubtRemain = Text{
		"say that the new code is right, or deploy a fix", "diga que o código novo está certo, ou implante uma correção",
	}
)
