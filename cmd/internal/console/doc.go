// Package console writes to the terminal and to standard error: the log, the line of progress, and JSON. It also finds
// out whether a person has typed the command. Nothing here may block the work, or let data control a terminal.
package console
