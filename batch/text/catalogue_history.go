package text

import "reprise.dev/reprise/schema/bilingual"

// What has come of nights, deploys and applies.
var (
	HistoryCheck    = bilingual.Text{"check", "verif."}
	IncidentTitle   = bilingual.Text{"Incident %s", "Incidente %s"}
	HistoryIncident = bilingual.Text{"incident", "incidente"}
	HistoryDeploy   = bilingual.Text{"deploy", "implant."}
	HistoryUnfold   = bilingual.Text{"its replays", "os replays"}
	HistoryFold     = bilingual.Text{"fold", "recolher"}

	HistoryFound   = bilingual.Text{"%s; it had found: %s", "%s; tinha achado: %s"}
	HistorySettled = bilingual.Text{
		"It ended partial. Each effect that it left to a person has been settled since.",
		"Terminou parcial. Cada efeito que deixou para uma pessoa foi resolvido depois.",
	}

	HistoryNights    = bilingual.Text{"Last %s nights", "Últimas %s noites"}
	HistoryUnchecked = bilingual.Text{"not checked", "sem verificação"}

	HistoryRepair     = bilingual.Text{"repair %s", "reparo %s"}
	HistoryRepairPart = bilingual.Text{"a part is done", "uma parte terminou"}
)
