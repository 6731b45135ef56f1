// Package jq runs pure programs in the language jq: an input leads to the same outputs on any host, at any time.
// Programs have no access to environment, clock, time zone and files. Numbers keep their exact value, and a program is
// stopped after a fixed number of steps.
//
// In addition to jq's own functions there is round_half_up, which rounds halves towards plus infinity like JavaScript's
// Math.round; jq's round rounds them away from zero. There is also hmac_sha256, which signs a text.
//
// # Outlines
//
// [OutlineOf] tells from the syntax tree of a program what it reads and what it gives, without running it. All
// guards that depend on a program ask here, so that a comment, a text or another spelling cannot mislead them.
//
// For example, `.content as $row | {body: {cents: ($row["cents"] // 0)}}` reads the path content.cents with a default,
// and gives an object with a body. Where the walk cannot tell which parts of a value matter, it reads all of it.
package jq
