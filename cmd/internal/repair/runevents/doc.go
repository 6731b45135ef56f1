// Package runevents carries out a repair of archived events: it plans, asks, sends a canary and the rest, and proves
// the result.
//
// Package repair decides which state a repair is in, and each state has its step here; start reading at [Run]. Package
// runfile does the same for a repair file.
package runevents
