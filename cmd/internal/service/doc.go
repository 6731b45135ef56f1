// Package service has the operations that the commands, the dashboard and a repair share, so that all three decide in
// the same way. [Service] is what the dashboard calls. It notes the head of the chain after each decision.
package service
