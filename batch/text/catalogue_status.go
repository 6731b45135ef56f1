package text

// Status of the night.
var (
	StatusWell  = Text{"All is well: nothing needs a person.", "Tudo em ordem: nada exige ação."}
	StatusNeeds = Plural{
		Text{"%s thing needs a person", "%s coisa exige ação"},
		Text{"%s things need a person", "%s coisas exigem ação"},
	}
	StatusSince  = Text{"%s, since %s", "%s, desde %s"}
	StatusNotes  = label("Good to know")
	StatusActive = label("Not finished")
	StatusEnded  = Text{"Ended", "Terminaram"}
	StatusMore   = Text{"… and %s more (--json lists all)", "… e mais %s (--json lista tudo)"}
	StatusIn     = Text{"in %s", "em %s"}
	StatusLeft   = Text{"%s left", "faltam %s"}

	OverviewNeeds       = label("Needs a person")
	OverviewDay         = Text{"Last 24 hours", "Últimas 24 horas"}
	OverviewNext        = Text{"next: %s in %s", "a seguir: %s em %s"}
	OverviewStill       = Text{"next: nothing without a runner", "a seguir: nada sem um executor"}
	OverviewPlanned     = Text{"waiting for a runner; planned:", "à espera de um executor; previsto:"}
	OverviewNothingNext = Text{"nothing is scheduled", "nada agendado"}
	OverviewMore        = Text{"%s more below", "%s há mais"}
	OverviewFires       = Text{"%s in %s (%s)", "%s em %s (%s)"}
	OverviewNow         = Text{"Now and next", "Agora e a seguir"}
	OverviewSweep       = Text{", settles abandoned calls", ", fecha chamadas abandonadas"}
	OverviewResult      = Text{"%s: %s", "%s: %s"}
	OverviewOthers      = Text{"%s more", "mais %s"}
	OverviewNotRun      = Text{"did not run", "não rodou"}
	OverviewFor         = Text{"for %s", "há %s"}
	OverviewAgo         = Text{"%s ago", "há %s"}
	OverviewUp          = Text{"processes up: %s", "processos no ar: %s"}

	// What the command of a finding does.
	DoesRecover = Text{"recover", "recuperar"}
	DoesStart   = Text{"start a runner", "iniciar um executor"}
	DoesPass    = Text{"run a pass now", "fazer uma passada agora"}
	DoesLive    = Text{"start it again", "iniciar de novo"}
	DoesSweep   = Text{"sweep now", "varrer agora"}
	DoesResume  = Text{"resume it", "retomar"}
	DoesRun     = Text{"run it now", "rodar agora"}
	DoesSend    = Text{"send again", "reenviar"}

	// Short names of findings.
	ShortInterrupted = Text{"recover", "recuperar"}
	ShortNoRunner    = Text{"no runner", "sem executor"}
	ShortPass        = Text{"no pass", "sem passada"}
	ShortArchive     = Text{"old archive", "arquivo parado"}
	ShortSource      = Text{"source", "fonte"}
	ShortLiveLag     = Text{"live lag", "atraso ao vivo"}
	ShortProcessGone = Text{"process died", "processo morreu"}
	ShortVersions    = Text{"versions", "versões"}
	ShortSettings    = Text{"configurations", "configurações"}
	ShortClock       = Text{"clocks", "relógios"}
	ShortUncertain   = Text{"uncertain effects", "efeitos incertos"}
	ShortRefused     = Text{"refused effects", "efeitos recusados"}
	ShortAbandoned   = Text{"old reservations", "reservas antigas"}
	ShortLivePoison  = Text{"live failures", "falhas ao vivo"}
	ShortReplay      = Text{"incomplete replay", "replay incompleto"}
	ShortPaused      = Text{"paused", "pausado"}
	ShortWaits       = Text{"waiting", "aguardando"}
	ShortStalled     = Text{"stalled", "travado"}
	ShortGaps        = Text{"events missing", "faltam eventos"}
	ShortSlots       = label("schedule")
	ShortReports     = Text{"reports", "relatórios"}
)
