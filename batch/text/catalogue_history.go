package text

// What has come of nights, deploys and applies.
var (
	HistoryCheck  = Text{"check", "verif."}
	HistoryDeploy = Text{"deploy", "implant."}
	HistoryUnfold = Text{"its replays", "os replays"}
	HistoryFold   = Text{"fold", "recolher"}

	HistoryFound   = Text{"%s; it had found: %s", "%s; tinha achado: %s"}
	HistorySettled = Text{
		"It ended partial. Each effect that it left to a person has been settled since.",
		"Terminou parcial. Cada efeito que deixou para uma pessoa foi resolvido depois.",
	}

	HistoryNights    = Text{"Last %s nights", "Últimas %s noites"}
	HistoryUnchecked = Text{"not checked", "sem verificação"}

	HistoryRepair     = Text{"repair %s", "reparo %s"}
	HistoryRepairPart = Text{"a part is done", "uma parte terminou"}
	HistoryRepairRan  = Text{"has run", "executou"}
)
