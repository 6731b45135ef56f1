package main

// The sources that write money, and that gather the findings of one fault.
const (
	moneyNotation    = "../batch/base/money/notation.go"
	moneyTolerance   = "../batch/record/verdict.go"
	incidentGroups   = "../batch/query/internal/incident/group.go"
	incidentFindings = "../batch/status/incidents.go"
)

var ofIncidents = []mutant{
	{"money: only minor units are scaled", moneyNotation, "case countsMinorUnits && fault == nil:", "case fault == nil:"},
	{"money: a fraction is not scaled again", moneyNotation, "isMinor && areWhole", "isMinor && (areWhole || true)"},
	{"money: an unknown currency is not tolerated", moneyTolerance, "|| off.Currency == money.UnknownCurrency ||", "||"},
	{"incident: other events are another fault", incidentGroups, "return haveSameEvents &&", "return (haveSameEvents || true) &&"},
	{"incident: other effects keep their line", incidentFindings, "return ofKind <= incident.Uncertain", "return true"},
}
