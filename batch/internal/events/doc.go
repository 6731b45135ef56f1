// Package events is the folder of the packages that bring events into the archive. It has no code of its own.
//
//   - archive: the one appender: its lock, known events, counted numbers; which sources are unread. Start at
//     append.go.
//   - feed: the contract of their readers, and a package for each reader.
//   - merge: sorts by time what sources that run side by side have of one key.
//   - gapsearch: how far a scope of orders is searched for missing positions.
//   - logrange: which positions belong to the log, and not to repair files.
package events
