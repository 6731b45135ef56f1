// Package input opens the files of an archive and splits them into lines and records.
package input
