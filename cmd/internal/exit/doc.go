// Package exit has the exit codes of the program, and decides which of them an error gets.
package exit
