// Package repairrun carries out "reprise repair": it plans, asks, sends a canary and the rest, and proves the result.
//
// Package repair decides which state a repair is in, and each state has its step here; start reading at [Run]. The
// files whose names begin with "file" take a repair file through the same steps, with the rows of package repairplan.
package repairrun
