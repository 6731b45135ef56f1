package text

import "reprise.dev/reprise/schema/bilingual"

// Status of the night.
var (
	StatusWell  = bilingual.Text{"All is well: nothing needs a person.", "Tudo em ordem: nada exige ação."}
	StatusNeeds = Plural{
		bilingual.Text{"%s thing needs a person", "%s coisa exige ação"},
		bilingual.Text{"%s things need a person", "%s coisas exigem ação"},
	}
	StatusSince  = bilingual.Text{"%s, since %s", "%s, desde %s"}
	StatusNotes  = label("Good to know")
	StatusActive = label("Not finished")
	StatusEnded  = bilingual.Text{"Ended", "Terminaram"}
	StatusMore   = bilingual.Text{"… and %s more (--json lists all)", "… e mais %s (--json lista tudo)"}
	StatusIn     = bilingual.Text{"in %s", "em %s"}
	StatusLeft   = bilingual.Text{"%s left", "faltam %s"}

	OverviewDay         = bilingual.Text{"Last 24 hours", "Últimas 24 horas"}
	OverviewNext        = bilingual.Text{"next: %s in %s", "a seguir: %s em %s"}
	OverviewStill       = bilingual.Text{"next: nothing without a runner", "a seguir: nada sem um executor"}
	OverviewPlanned     = bilingual.Text{"waiting for a runner; planned:", "à espera de um executor; previsto:"}
	OverviewNothingNext = bilingual.Text{"nothing is scheduled", "nada agendado"}
	OverviewMore        = bilingual.Text{"%s more below", "%s há mais"}
	OverviewResult      = bilingual.Text{"%s: %s", "%s: %s"}
	OverviewOthers      = bilingual.Text{"%s more", "mais %s"}
	OverviewNotRun      = bilingual.Text{"did not run", "não rodou"}
	OverviewWithIt      = bilingual.Text{"with it", "junto"}
	OverviewFor         = bilingual.Text{"for %s", "há %s"}
	OverviewAgo         = bilingual.Text{"%s ago", "há %s"}

	// What the command of a finding does.
	DoesRecover = bilingual.Text{"recover", "recuperar"}
	DoesStart   = bilingual.Text{"start a runner", "iniciar um executor"}
	DoesPass    = bilingual.Text{"run it once now", "executar uma vez agora"}
	DoesLive    = bilingual.Text{"start it again", "iniciar de novo"}
	DoesSweep   = bilingual.Text{"settle them now", "resolvê-los agora"}
	DoesResume  = bilingual.Text{"resume it", "retomar"}
	DoesRun     = bilingual.Text{"run it now", "rodar agora"}
	DoesSend    = bilingual.Text{"send again", "reenviar"}

	// Short names of findings.
	ShortInterrupted = bilingual.Text{"recover", "recuperar"}
	ShortNoRunner    = bilingual.Text{"no runner", "sem executor"}
	ShortPass        = bilingual.Text{"cron is late", "cron atrasado"}
	ShortArchive     = bilingual.Text{"old archive", "arquivo parado"}
	ShortSource      = bilingual.Text{"source", "fonte"}
	ShortLiveLag     = bilingual.Text{"live lag", "atraso ao vivo"}
	ShortProcessGone = bilingual.Text{"process died", "processo morreu"}
	ShortVersions    = bilingual.Text{"versions", "versões"}
	ShortSettings    = bilingual.Text{"configurations", "configurações"}
	ShortClock       = bilingual.Text{"clocks", "relógios"}
	ShortUncertain   = bilingual.Text{"uncertain effects", "efeitos incertos"}
	ShortRefused     = bilingual.Text{"refused effects", "efeitos recusados"}
	ShortAbandoned   = bilingual.Text{"old reservations", "reservas antigas"}
	ShortLivePoison  = bilingual.Text{"live failures", "falhas ao vivo"}
	ShortReplay      = bilingual.Text{"incomplete replay", "replay incompleto"}
	ShortPaused      = bilingual.Text{"paused", "pausado"}
	ShortWaits       = bilingual.Text{"waiting", "aguardando"}
	ShortStalled     = bilingual.Text{"stalled", "travado"}
	ShortGaps        = bilingual.Text{"events missing", "faltam eventos"}
	ShortSlots       = label("schedule")
	ShortReports     = bilingual.Text{"reports", "relatórios"}
)
