// Package runevents carries out a repair of archived events: it plans, asks, sends a canary and the rest, and proves
// the result. Package runfile does the same for a repair file.
//
// The table in state.go decides which state a repair is in, and each state has its step; start reading at [Run].
package runevents
