package text

import "reprise.dev/reprise/schema/bilingual"

// Comparison of two replays.
var (
	CompareSame    = bilingual.Text{"%s and %s have the same result", "%s e %s têm o mesmo resultado"}
	CompareDiffer  = bilingual.Text{"%s and %s differ", "%s e %s diferem"}
	CompareEvents  = bilingual.Text{"%s {event|events}", "%s {evento|eventos}"}
	CompareOrders  = bilingual.Text{"orders", "pedidos"}
	CompareEffects = bilingual.Text{"effects, by content", "efeitos, por conteúdo"}
	CompareEffect  = bilingual.Text{"%s of %s: %s → %s", "%s de %s: %s → %s"}
	CompareUnkept  = bilingual.Text{
		"%s has only counts of effects: it ran before single effects were stored, or a purge removed them",
		"de %s só se sabe quantos efeitos houve: ele rodou antes de cada um ser guardado, ou um expurgo os removeu",
	}
	CompareTold      = bilingual.Text{"effects sent with another value", "efeitos enviados com outro valor"}
	CompareFailures  = bilingual.Text{"events that could not be processed", "eventos que não puderam ser processados"}
	CompareSums      = bilingual.Text{"those that differ add up to %s → %s  %s", "os que diferem somam %s → %s  %s"}
	CompareFailed    = bilingual.Text{"%s of %s: %s → %s", "%s de %s: %s → %s"}
	CompareProcessed = bilingual.Text{"processed", "processado"}
	CommandCompare   = bilingual.Text{"how two replays differ", "em que dois replays diferem"}
	CompareNeedsTwo  = bilingual.Text{"name two replays, or one to compare with the open one", "informe dois replays, ou um para comparar com o aberto"}
)
