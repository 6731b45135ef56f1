package message

// Reasons why an effect is withdrawn. One that may have left is uncertain for the same reason.
const (
	WithdrawnEnded      Word = "retirado-cancelado"
	WithdrawnSuppressed Word = "retirado-suprimido"
	WithdrawnSuperseded Word = "retirado-superado"
	WithdrawnUnwanted   Word = "retirado-indesejado"
	WithdrawnFollower   Word = "retirado-sem-anterior"

	// Withdrawn marks a refused effect that nothing wants any more.
	Withdrawn Word = "retirado"
	// OwedOutdated is the reason of an owed effect that did not arrive, and whose content is outdated.
	OwedOutdated Word = "desatualizado"
	// LeftOutOfRepair is the reason of an owed effect that the approval of a repair has left out.
	LeftOutOfRepair Word = "excluido"
)

// What keeps an effect from leaving although it is wanted.
const (
	stoppedAll  Code = "parada"
	stoppedKind Code = "parada-do-tipo"
	heldByPause Code = "retido-pela-pausa"
	stoppedBy   Code = "parado-por"
	stillOwed   Code = "ainda-devido"
	sweepOrNot  Code = "varrer-ou-descartar"
	resendOrNot Code = "reenviar-ou-descartar"
)

var stops = catalogue{
	stoppedAll: says(
		"an emergency stop is in force for all effects",
		"há uma parada de emergência para todos os efeitos",
	),
	stoppedKind: says(
		"an emergency stop is in force for kind {tipo}",
		"há uma parada de emergência para o tipo {tipo}",
	),
	stoppedBy: says("by {quem}: {nota}", "por {quem}: {nota}"),
	stillOwed: says(
		"resume it, simulate and approve again, or cancel it",
		"retome, simule e aprove de novo, ou cancele",
	),
	sweepOrNot: says(
		"if a sweep leaves them, replay their events or discard them",
		"se a varredura os deixar, reprocesse os eventos ou descarte-os",
	),
	resendOrNot: says(
		"send them with review resend, or give them up with review discard",
		"envie-os com review resend, ou desista deles com review discard",
	),
	heldByPause: says(
		"its apply {replay} is paused: resume it or cancel it",
		"a aplicação {replay} está pausada: retome-a ou cancele-a",
	),
}

// EmergencyStop says that a person has stopped the effects of a kind, or with "" all.
func EmergencyStop(kind string) Message {
	if kind == "" {
		return say(stoppedAll, nil)
	}
	return say(stoppedKind, Args{"tipo": kind})
}

// HeldByPause says that an effect waits for its apply to be resumed.
func HeldByPause(replay string) Message { return say(heldByPause, Args{"replay": replay}) }

// StoppedBy names the person behind an emergency stop, and the reason.
func StoppedBy(who, note string) Message { return say(stoppedBy, Args{"quem": who, "nota": note}) }

// StillOwed names the ways to settle an apply that has ended early.
func StillOwed() Message { return say(stillOwed, nil) }

// SweepOrDiscard names the ways to settle old reservations.
func SweepOrDiscard() Message { return say(sweepOrNot, nil) }

// ResendOrDiscard names the ways to settle refused effects.
func ResendOrDiscard() Message { return say(resendOrNot, nil) }
