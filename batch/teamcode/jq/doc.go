// Package jq runs pure programs in the language jq: an input leads to the same outputs on any host, at any time.
// Programs have no access to environment, clock, time zone and files. Numbers keep their exact value, and a program is
// stopped after a fixed number of steps.
//
// In addition to jq's own functions there is round_half_up, which rounds halves towards plus infinity like JavaScript's
// Math.round; jq's round rounds them away from zero.
package jq
