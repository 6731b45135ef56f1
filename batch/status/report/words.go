package report

import (
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/bilingual"
)

// Texts around the numbers.
var (
	titleReplay = bilingual.Text{"Replay", "Replay"}
	titleNight  = bilingual.Text{"The night in replays", "A noite em replays"}
	allWell     = bilingual.Text{"All is well", "Tudo em ordem"}
	needsPerson = message.Label("Needs a person")
	stillRuns   = message.Label("Not finished")
	goodToKnow  = message.Label("Good to know")
	until       = bilingual.Text{"to", "até"}
	requestedBy = message.Label("requested by")
	approvedBy  = message.Label("approved by")
	took        = bilingual.Text{"took", "durou"}
	madeAt      = bilingual.Text{"Made by Reprise at", "Feito pelo Reprise em"}
	progress    = message.Label("Progress")
	stages      = map[record.Stage]bilingual.Text{
		record.Projecting: {"reading events", "lendo eventos"},
		record.Writing:    {"writing state", "gravando o estado"},
		record.Working:    {"sending effects", "enviando efeitos"},
	}
	timeline   = bilingual.Text{"When what ran", "O que rodou quando"}
	effects    = message.Label("Effects")
	changes    = bilingual.Text{"Largest changes", "Maiores mudanças"}
	values     = bilingual.Text{"values", "valores"}
	mismatched = message.Label("Sent with another value")
	failures   = bilingual.Text{"Events that could not be processed", "Eventos que não puderam ser processados"}
	decided    = bilingual.Text{"Decisions", "Decisões"}
	ended      = bilingual.Text{"Replays that ended", "Replays que terminaram"}
	next       = message.Label("Next")
	events     = message.Label("events")
	changed    = bilingual.Text{"orders changed", "pedidos alterados"}
	kind       = message.Label("kind")
	applied    = message.Label("applied")
	refused    = message.Label("refused")
	uncertain  = message.Label("uncertain")
	order      = bilingual.Text{"order", "pedido"}
	before     = bilingual.Text{"before", "antes"}
	after      = bilingual.Text{"after", "depois"}
	delta      = bilingual.Text{"change", "mudança"}
	sent       = message.Label("sent")
	wouldSend  = bilingual.Text{"would be sent", "seria enviado"}
	event      = bilingual.Text{"event", "evento"}
	reason     = message.Label("reason")
	when       = bilingual.Text{"when", "quando"}
	effect     = message.Label("effect")
	verdict    = bilingual.Text{"decision", "decisão"}
	reviewer   = bilingual.Text{"by", "por"}
	note       = bilingual.Text{"note", "nota"}
	mode       = message.Label("mode")
	state      = bilingual.Text{"state", "estado"}
	scheduled  = message.Label("schedule")
	ofEvents   = bilingual.Text{"% of the events, over time", "% dos eventos, ao longo do tempo"}
)
