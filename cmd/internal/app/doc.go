// Package app holds what one run of the program has opened: configuration, database, store, ledger and engine. Each
// is opened on first use, so a command needs only the rights and secrets of what it does.
package app
