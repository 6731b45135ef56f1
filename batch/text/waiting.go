package text

import "reprise.dev/reprise/schema/bilingual"

// Effects that wait.
var (
	EffectWaiting = bilingual.Text{"waiting", "em espera"}
	ColBehind     = bilingual.Text{"BEHIND", "ATRÁS DE"}
	ColHolds      = bilingual.Text{"BLOCKS", "BLOQUEIA"}
	HoldsOthers   = bilingual.Text{"later effects that wait for this one: %s", "efeitos posteriores que esperam por este: %s"}
)
