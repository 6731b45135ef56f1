package text

import "reprise.dev/reprise/schema/bilingual"

// What an approval sends, and what it leaves out.
var (
	KeyLeaveOut = bilingual.Text{"leave out", "deixar de fora"}

	LabelLeftOut = bilingual.Text{"left out", "de fora"}
	LabelOldest  = bilingual.Text{"oldest", "idade"}

	OldestOfKind = bilingual.Text{"%s: for an event of %s, %s ago", "%s: para um evento de %s, há %s"}

	LeftOutOrders  = bilingual.Text{"orders: %s", "pedidos: %s"}
	LeftOutKinds   = bilingual.Text{"kinds: %s", "tipos: %s"}
	LeftOutCounted = bilingual.Text{
		"orders, whose events it passes over: %s",
		"pedidos, cujos eventos ele ignora: %s",
	}
	LeftOutMarked = bilingual.Text{"%s left out", "%s de fora"}

	LeftOutField     = bilingual.Text{"do not send", "não enviar"}
	LeftOutHint      = bilingual.Text{"empty, or kinds: %s", "vazio, ou tipos: %s"}
	LeftOutOnlyKinds = bilingual.Text{"It would send only these kinds: %s", "Ela só enviaria estes tipos: %s"}
)
