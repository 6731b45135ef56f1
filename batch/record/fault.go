package record

import "reprise.dev/reprise/batch/message"

// Fault is a way in which the record can disagree with an expected result. Its value is the name of its count in
// [Findings], and in the tally of a comparison.
type Fault string

// The faults. A new one needs a row in [faults], and a count of its name in both structs.
const (
	FaultMissing     Fault = "Missing"
	FaultOtherValue  Fault = "OtherValue"
	FaultUnwanted    Fault = "Unwanted"
	FaultWrong       Fault = "Wrong"
	FaultAbsent      Fault = "Absent"
	FaultUnexplained Fault = "Unexplained"
	FaultFailure     Fault = "Failures"
)

// allowance names the number of a [Tolerance] that a fault counts against.
type allowance int

const (
	ofMissing allowance = iota
	ofValues
	ofState
	ofFailures
)

// faults declares each fault, in the order in which findings name them.
var faults = []struct {
	Fault
	count     func(Findings) int64
	say       func(int64) message.Message
	allowance allowance
}{
	{FaultMissing, func(f Findings) int64 { return f.Missing }, message.EffectsMissing, ofMissing},
	{FaultOtherValue, func(f Findings) int64 { return f.OtherValue }, message.EffectsDiffer, ofValues},
	{FaultUnwanted, func(f Findings) int64 { return f.Unwanted }, message.EffectsUnwanted, ofValues},
	{FaultWrong, func(f Findings) int64 { return f.Wrong }, message.StatesWrong, ofState},
	{FaultAbsent, func(f Findings) int64 { return f.Absent }, message.StatesAbsent, ofState},
	{FaultUnexplained, func(f Findings) int64 { return f.Unexplained }, message.StatesUnexplained, ofState},
	{FaultFailure, func(f Findings) int64 { return f.Failures }, message.Poison, ofFailures},
}

// Faults lists all faults.
func Faults() []Fault {
	all := make([]Fault, len(faults))
	for i, declared := range faults {
		all[i] = declared.Fault
	}
	return all
}

// Of returns how often a fault was found.
func (f Findings) Of(fault Fault) int64 {
	for _, declared := range faults {
		if declared.Fault == fault {
			return declared.count(f)
		}
	}
	return 0
}

// VanishedType is a type of event that a day lacks, or has far too few of, although comparable days have it.
type VanishedType struct {
	Type          string
	Events, Usual int64
	// Successor is a type that no handler takes, and that has about as many new events as this one lacks.
	Successor       string `json:",omitempty"`
	SuccessorEvents int64  `json:",omitempty"`
}

// Message describes the finding.
func (v VanishedType) Message() message.Message {
	if v.Successor == "" {
		return message.TypeVanished(v.Type, v.Usual)
	}
	return message.TypeReplaced(v.Type, v.Events, v.Usual, v.Successor, v.SuccessorEvents)
}
