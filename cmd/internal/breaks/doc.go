// Package breaks finds breaks: whatever the last release's user docs let a program rely on, and today's program does
// otherwise. It compares with results that scripts/fixtures has recorded from that release, so it builds no old code.
//
// The check has two halves. TestRelease_Surface in package cmd requires the commands, flags, configuration keys,
// metrics, exit codes, JSON fields and CSV columns. TestRelease_Examples here plays each repair file of the release's
// README and manual, and requires the same tables, requests, keys, exit codes and export.
//
//	go test ./cmd ./cmd/internal/breaks -run 'TestRelease_(Surface|Examples)|TestIntended'
//
// # A break that is meant
//
//  1. Write its upgrade step under "What you must do" in the changelog's section Unreleased.
//  2. Add a line to intended.txt, whose head has the form. The check fails if the changelog lacks its words, and if a
//     line excuses nothing.
//  3. After a break of JSON, run scripts/docs/renew.
//
// # Exemptions
//
// Additions pass, such as a new flag or a new column of the export. Texts for people are not compared.
package breaks
