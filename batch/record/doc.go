// Package record has what Reprise records of a replay: its scope, rules, limits, states, counters and verdict. It uses
// no database. The packages in its folder keep the parts of that record which several rooms share.
package record
