// Package deploy notices when the code of a checked handler changes, and compares each new version with the past, day
// by day. All of its progress is in the database, so any runner with the same code continues it.
//
// [Watcher.Notice] records a new version, and [Watcher.Tend] does the rest: days.go compares the days with package
// past, finding.go adds them up, and conclude.go stores the finding.
//
// # The states of a change
//
// A change is first being compared, or it is broken if its code does not start. After each comparison,
// [codeVersion.nextState] chooses one of these states:
//
//   - Harmless: the deploy has never caused a difference.
//   - Open: some of its differences remain. This is a finding, and a simulation is queued that would repair it.
//   - Repaired: it was open, and a later comparison has found none of its differences.
//   - Accepted: a person has accepted members, and with those values none of its differences remains.
//   - Acknowledged: a person has closed the finding with a note. It opens again if the differences grow in number.
//
// So neither an apply nor an acceptance closes a finding by itself. Each only makes the days due again, which
// [codeVersion.comparisonIsOutdated] decides, and the new comparison closes the finding. A revert reopens it in the
// same way. A further deploy replaces the change, and its own comparison finds whatever still differs.
//
// Whether the code is in doubt is a separate question, which [codeVersion.isDoubted] answers. Unchanged code that
// contradicts its own digests becomes a new version too, because data that it reads has changed.
//
// # An example
//
// Support edits a total on Monday, and Tuesday's deploy rewords a mail. Monday's digests differ in the text alone, so
// the change opens with the texts, and Monday is checked again for the total. A person accepts "mail.text". The next
// pass compares the days with the accepted values, and the change becomes accepted. Monday's verdict stays open for the
// total.
package deploy
