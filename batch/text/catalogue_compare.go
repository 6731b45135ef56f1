package text

// Comparison of two replays.
var (
	CompareSame    = Text{"%s and %s have the same result", "%s e %s têm o mesmo resultado"}
	CompareDiffer  = Text{"%s and %s differ", "%s e %s diferem"}
	CompareEvents  = Text{"%s {event|events}", "%s {evento|eventos}"}
	CompareOrders  = Text{"orders", "pedidos"}
	CompareEffects = Text{"effects, by content", "efeitos, por conteúdo"}
	CompareEffect  = Text{"%s of %s: %s → %s", "%s de %s: %s → %s"}
	CompareUnkept  = Text{
		"%s has only counts of effects: it ran before single effects were stored, or a purge removed them",
		"de %s só se sabe quantos efeitos houve: ele rodou antes de cada um ser guardado, ou um expurgo os removeu",
	}
	CompareTold      = Text{"effects sent with another value", "efeitos enviados com outro valor"}
	CompareFailures  = Text{"events that could not be processed", "eventos que não puderam ser processados"}
	CompareSums      = Text{"those that differ add up to %s → %s  %s", "os que diferem somam %s → %s  %s"}
	CompareFailed    = Text{"%s of %s: %s → %s", "%s de %s: %s → %s"}
	CompareProcessed = Text{"processed", "processado"}
	CommandCompare   = Text{"how two replays differ", "em que dois replays diferem"}
	CompareNeedsTwo  = Text{"name two replays, or one to compare with the open one", "informe dois replays, ou um para comparar com o aberto"}
)
