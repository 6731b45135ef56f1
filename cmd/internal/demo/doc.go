// Package demo tells the story of a bug and its repair with the program's own commands, on a temporary database.
package demo
