package text

// Effects that wait.
var (
	EffectWaiting = Text{"waiting", "em espera"}
	ColBehind     = Text{"BEHIND", "ATRÁS DE"}
	ColHolds      = Text{"BLOCKS", "BLOQUEIA"}
	HoldsOthers   = Text{"later effects that wait for this one: %s", "efeitos posteriores que esperam por este: %s"}
)
