package text

// What an approval sends, and what it leaves out.
var (
	KeyLeaveOut = Text{"leave out", "deixar de fora"}

	LabelLeftOut = Text{"left out", "de fora"}
	LabelOldest  = Text{"oldest", "idade"}

	OldestOfKind = Text{"%s: for an event of %s, %s ago", "%s: para um evento de %s, há %s"}

	LeftOutOrders  = Text{"orders: %s", "pedidos: %s"}
	LeftOutKinds   = Text{"kinds: %s", "tipos: %s"}
	LeftOutCounted = Text{
		"orders, whose events it passes over: %s",
		"pedidos, cujos eventos ele ignora: %s",
	}
	LeftOutMarked = Text{"%s left out", "%s de fora"}

	LeftOutField     = Text{"do not send", "não enviar"}
	LeftOutHint      = Text{"empty, or kinds: %s", "vazio, ou tipos: %s"}
	LeftOutOnlyKinds = Text{"It would send only these kinds: %s", "Ela só enviaria estes tipos: %s"}
)
