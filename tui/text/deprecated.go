package text

// UnitYear is the unit of years.
//
// Deprecated: ages are written in days, which flags read back.
var UnitYear = Text{" y", " a"}

// ChangeWays named the ways out in the dialog of a change.
//
// Deprecated: The overview lists them, beginning with [WayCodeWrong].
var ChangeWays = Text{
	"If the new code is wrong, deploy a fix. If the past is wrong, approve the repair (%s).",
	"Se o código novo está errado, implante uma correção. Se o passado está errado, aprove o reparo (%s).",
}
