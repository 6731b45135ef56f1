package text

import "reprise.dev/reprise/schema/bilingual"

// The emergency stop.
var (
	KeyStop     = bilingual.Text{"emergency stop", "parada de emergência"}
	CommandStop = bilingual.Text{"stop all sending, or one kind; end a stop", "parar todo o envio, ou um tipo; encerrar a parada"}

	StopTitle = bilingual.Text{"Stop sending?", "Parar o envio?"}
	StopWhat  = bilingual.Text{
		"Calls in flight finish. Other effects wait, on all hosts and clients, until the stop is lifted.",
		"As chamadas em curso terminam. Os outros efeitos esperam, em todas as máquinas e clientes, até o fim da parada.",
	}
	StopWhich    = bilingual.Text{"effects", "efeitos"}
	StopAll      = bilingual.Text{"all kinds", "todos os tipos"}
	StopOptional = bilingual.Text{"optional", "opcional"}
	StopUnknown  = bilingual.Text{"%s (not configured)", "%s (não configurado)"}
	StopButton   = bilingual.Text{"Stop sending", "Parar o envio"}
	StopDone     = bilingual.Text{"Stopped: %s.", "Envio parado: %s."}
	StopAlready  = bilingual.Text{"Stopped already: %s.", "O envio já estava parado: %s."}
	StopsNone    = bilingual.Text{"No emergency stop is in force.", "Nenhuma parada de emergência está em vigor."}

	LiftTitle = bilingual.Text{"Lift the stop?", "Suspender a parada?"}
	LiftWhat  = bilingual.Text{
		"Runners and live consumers send what has waited, unless another stop is in force.",
		"Executores e consumidores ao vivo enviam o que esperou, a menos que outra parada o retenha.",
	}
	LiftButton = bilingual.Text{"Lift the stop", "Suspender a parada"}
	LiftDone   = bilingual.Text{"Stop lifted: %s.", "Parada suspensa: %s."}
	LiftNone   = bilingual.Text{"There is no stop for %s.", "Não há parada para %s."}

	BannerStopped = bilingual.Text{"Emergency stop: nothing is sent of %s", "Parada de emergência: nada sai de %s"}
	BannerAll     = bilingual.Text{"Emergency stop: nothing is sent", "Parada de emergência: nada é enviado"}
	BannerLift    = bilingual.Text{":lift ends it", ":lift a encerra"}
	ShortStopped  = bilingual.Text{"stopped", "envio parado"}
	DoesLift      = bilingual.Text{"lift it", "suspender"}
)

// Effects that are given up, or are not owed any more.
var (
	GiveUpTitle = bilingual.Text{"Give up: never send this?", "Desistir: nunca enviar isto?"}
	GiveUpWhat  = bilingual.Text{
		"A discarded effect is never sent, now or later. Effects that waited for it go on.",
		"Um efeito descartado não é enviado, nem agora nem depois. Os que esperavam por ele seguem.",
	}
	GiveUpDone  = bilingual.Text{"effects discarded: %s", "efeitos descartados: %s"}
	GiveUpLeft  = bilingual.Text{"not discarded: %s (%s)", "não descartados: %s (%s)"}
	GiveUpFirst = bilingual.Text{"the first %s of this list", "os primeiros %s desta lista"}

	ResendUnwanted = bilingual.Text{
		"It was withdrawn. A resend comes back to review, unless the effect is wanted again.",
		"Ele foi retirado. Um reenvio volta para a revisão, a menos que o efeito seja pedido de novo.",
	}
	ResendNotOwed = bilingual.Text{
		"It is no longer owed. A resend only leaves if its handler and the rule of its kind want it.",
		"Ele não é mais devido. Um reenvio só sai se o manipulador e a regra do tipo o pedirem.",
	}
	ResendOwnCall = bilingual.Text{
		"Its apply was cancelled or reverted. A resend leaves all the same, as your own call.",
		"A aplicação foi cancelada ou revertida. Um reenvio sai mesmo assim, por sua conta.",
	}
	Withdraws = bilingual.Text{
		"Unsent effects are withdrawn; those that may have left go to review.",
		"Os efeitos não enviados são retirados; os que podem ter saído vão para a revisão.",
	}

	LabelRest    = bilingual.Text{"the rest", "o resto"}
	RestReverted = bilingual.Text{
		"not owed: it was reverted, and its unsent effects were withdrawn",
		"não é devido: foi revertido, e os efeitos não enviados foram retirados",
	}
	RestRepaired = bilingual.Text{
		"not owed: a later apply has gone through its whole scope",
		"não é devido: uma aplicação posterior percorreu todo o escopo",
	}
	OnlyOwed = bilingual.Text{
		"not after a revert, or a repair by a later apply",
		"não depois de uma reversão, nem de um reparo por outra aplicação",
	}
)
