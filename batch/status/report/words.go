package report

import (
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
)

// Texts around the numbers.
var (
	titleReplay = message.Words{"Replay", "Replay"}
	titleNight  = message.Words{"The night in replays", "A noite em replays"}
	allWell     = message.Words{"All is well", "Tudo em ordem"}
	needsPerson = message.Label("Needs a person")
	stillRuns   = message.Label("Not finished")
	goodToKnow  = message.Label("Good to know")
	until       = message.Words{"to", "até"}
	requestedBy = message.Label("requested by")
	approvedBy  = message.Label("approved by")
	took        = message.Words{"took", "durou"}
	madeAt      = message.Words{"Made by Reprise at", "Feito pelo Reprise em"}
	progress    = message.Label("Progress")
	stages      = map[record.Stage]message.Words{
		record.Projecting: {"reading events", "lendo eventos"},
		record.Writing:    {"writing state", "gravando o estado"},
		record.Working:    {"sending effects", "enviando efeitos"},
	}
	timeline   = message.Words{"When what ran", "O que rodou quando"}
	effects    = message.Label("Effects")
	changes    = message.Words{"Largest changes", "Maiores mudanças"}
	values     = message.Words{"values", "valores"}
	mismatched = message.Label("Sent with another value")
	failures   = message.Words{"Events that could not be processed", "Eventos que não puderam ser processados"}
	decided    = message.Words{"Decisions", "Decisões"}
	ended      = message.Words{"Replays that ended", "Replays que terminaram"}
	next       = message.Label("Next")
	events     = message.Label("events")
	changed    = message.Words{"orders changed", "pedidos alterados"}
	kind       = message.Label("kind")
	applied    = message.Label("applied")
	refused    = message.Label("refused")
	uncertain  = message.Label("uncertain")
	order      = message.Words{"order", "pedido"}
	before     = message.Words{"before", "antes"}
	after      = message.Words{"after", "depois"}
	delta      = message.Words{"change", "mudança"}
	sent       = message.Label("sent")
	wouldSend  = message.Words{"would be sent", "seria enviado"}
	event      = message.Words{"event", "evento"}
	reason     = message.Label("reason")
	when       = message.Words{"when", "quando"}
	effect     = message.Label("effect")
	verdict    = message.Words{"decision", "decisão"}
	reviewer   = message.Words{"by", "por"}
	note       = message.Words{"note", "nota"}
	mode       = message.Label("mode")
	state      = message.Words{"state", "estado"}
	scheduled  = message.Label("schedule")
	ofEvents   = message.Words{"% of the events, over time", "% dos eventos, ao longo do tempo"}
)
