// Package importer imports archives of events into evento_arquivado.
//
//	report, err := importer.Import(ctx, pool, importer.Options{Files: []string{"day.ndjson.gz"}})
//
// It guarantees:
//   - Archived events are never overwritten, and events are stored unchanged. An event that is invalid or
//     contradicts the archive is rejected with its line and the reason, and the rest is imported.
//   - Importing a file again changes nothing, also after a crash in the middle: events that the archive holds with the
//     same content are skipped.
//   - Memory does not grow with the file: events without positions or versions are sorted by the database, and their
//     files are read twice.
//   - If the source leaves the order of events open, nothing is imported until a person states the order.
//
// The package does not use the network, and executes nothing from a file or a mapping.
//
// # Files that were changed on the way
//
// Files are often joined, cut or saved again before they arrive. Reprise reads byte order marks, the line ends
// of old Macs, files joined without a line end between them, tables that repeat their header (also rearranged), rows
// without values, and pages of a service one after the other. A list, a compressed file or an archive that was cut off
// is an error, and a list that says it has more is noted. Pipes work in every format. What is appended to a file while
// it is imported waits for the next import.
//
// A pipe cannot be read in advance, so it stops at the first line that contradicts its dates or encoding. Up to 50,000
// rows or 16 MiB wait for a date that proves the sequence of day and month, unless the pipe pauses.
package importer
