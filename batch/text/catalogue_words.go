package text

import "reprise.dev/reprise/batch/message"

// words returns the translations of a stored value.
func words(stored message.Word) Text { return Text(stored.Words()) }

// label returns a heading that reports have too.
func label(english string) Text { return Text(message.Label(english)) }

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
	return Clean(w.In(p.Language)), Clean(p.S(Text{w.Explain(English), w.Explain(Portuguese)}))
}
