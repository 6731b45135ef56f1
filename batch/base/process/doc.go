// Package process gives a process an identity that others can read in the database, and detects dead processes.
package process
