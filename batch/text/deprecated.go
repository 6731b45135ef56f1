package text

// UnitYear is the unit of years.
//
// Deprecated: ages are written in days, which flags read back.
var UnitYear = Text{" y", " a"}

// ChangeWays named the ways out in the dialog of a change.
//
// Deprecated: Package remedy words the ways out.
var ChangeWays = Text{
	"If the new code is wrong, deploy a fix. If the past is wrong, approve the repair (%s).",
	"Se o código novo está errado, implante uma correção. Se o passado está errado, aprove o reparo (%s).",
}

// Texts of the ways out of a finding.
//
// Deprecated: Package remedy words the ways out.
var (
	KeyDecide       = Text{"accept", "aceitar"}
	ChangeChoice    = Text{"The change", "A mudança"}
	ChangeMeant     = Text{"is meant from now on", "vale daqui em diante"}
	ChangeOnlyClose = Text{"is only acknowledged", "só é reconhecida"}
	KeyAcknowledge  = Text{"acknowledge", "reconhecer"}
	WayCodeWrong    = Text{"The new code is wrong:", "O código novo está errado:"}
	WayPastWrong    = Text{"The past is wrong:", "O passado está errado:"}
	WayMeant        = Text{"The change is meant:", "A mudança é proposital:"}
	WayRecordWrong  = Text{"The record is wrong:", "O registro está errado:"}
	WayRowsRight    = Text{"The rows are right:", "As linhas estão certas:"}
	WayNoRepair     = Text{"It needs no repair:", "Não precisa de reparo:"}
	WayDeploy       = Text{"deploy a fix", "implante uma correção"}
	WayApprove      = Text{"approve the repair", "aprove o reparo"}
	WayAccept       = Text{"accept it from now on", "aceite-a daqui em diante"}
	WayKeep         = Text{"acknowledge, and keep them", "reconheça, e mantenha-as"}
	WayAcknowledge  = Text{"acknowledge the finding", "reconheça o achado"}
	KeepRowsField   = Text{"The rows are right as they are", "As linhas estão certas assim"}
	KeepRowsNo      = Text{"no", "não"}
	KeepRowsYes     = Text{"yes: keep them in later repairs", "sim: mantê-las nos próximos reparos"}
)

// The former texts of a replay's scope and counts.
//
// Deprecated: package facts words them for every surface.
var (
	CountWouldWrite = label("computed")
	ScopeOrders     = Plural{Text{"%s order", "%s pedido"}, Text{"%s orders", "%s pedidos"}}
	ScopeDay        = Text{"day %s", "dia %s"}
	CountWritten    = label("written")
	ScopeDays       = Text{"days %s to %s", "dias %s a %s"}
	CountUnchanged  = Text{"already correct", "já corretos"}
	ScopePositions  = Text{"positions %s–%s", "posições %s–%s"}
	CountNewer      = Text{"newer version kept", "com versão mais nova"}
	EffectPending   = label("pending")
	CountPassed     = Text{"other types", "outros tipos"}
	CompareCounts   = Text{
		"%s: %s equal, %s differ, %s only in %s, %s only in %s",
		"%s: %s iguais, %s diferem, %s só em %s, %s só em %s",
	}
)

// These texts described an approval.
//
// Deprecated: [Printer.ApprovalSheet] words it.
var (
	ApproveWhat   = Text{"Approving queues %s: the same scope and the same rules, this time for real. State is written and effects are sent.", "Aprovar põe %s na fila: o mesmo escopo e as mesmas regras, desta vez de verdade. O estado é gravado e os efeitos são enviados."}
	ApproveTotals = Text{"%s {order changes|orders change}, %s → %s; %s new, %s", "%s {pedido muda|pedidos mudam}, %s → %s; %s {novo|novos}, %s"}
	ApproveCounts = Text{"%s {changes|change}, %s new", "%s {muda|mudam}, %s {novo|novos}"}
)
