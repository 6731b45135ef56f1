package text

import (
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/schema/bilingual"
)

// words returns the translations of a stored value.
func words(stored message.Word) bilingual.Text { return stored.Words() }

// label returns a heading that reports have too.
func label(english string) bilingual.Text { return message.Label(english) }

// States, modes, and executions other than replays.
var (
	StateQueued    = words("enfileirado")
	StateRunning   = words("executando")
	StatePaused    = words("pausado")
	StateDone      = words("concluido")
	StatePartial   = words("parcial")
	StateFailed    = words("falhou")
	StateCancelled = words("cancelado")
	StateMissed    = words("perdido")

	ModeSimulate = words("simular")
	ModeApply    = words("aplicar")

	RunLive = words("ao-vivo")
)

// Reason returns the short name and the explanation of a reason; an unknown one is its own name, without explanation.
func (p *Printer) Reason(code string) (name, means string) {
	w := message.Word(code)
	explained := bilingual.Text{w.Explain(message.English), w.Explain(message.Portuguese)}
	return Clean(w.In(p.Language)), Clean(p.S(explained))
}
