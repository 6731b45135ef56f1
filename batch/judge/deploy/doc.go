// Package deploy notices when the code of a checked handler changes, and compares each new version with the past, day
// by day. All of its progress is in the database, so any runner with the same code continues it.
//
// [Watcher.Notice] records a new version, and [Watcher.Tend] does the rest: days.go compares the days with package
// past, finding.go adds them up, doubt.go weighs the evidence, and conclude.go stores the finding.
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
// An apply or an acceptance does not close a finding directly. It makes the days due for another comparison (see
// [codeVersion.comparisonIsOutdated]), and that comparison closes the finding if no differences remain. A revert
// reopens a finding in the same way. A further deploy replaces the change, and its own comparison finds whatever still
// differs.
//
// Whether the code is in doubt is a separate question, which package trust answers. Unchanged code that
// contradicts its own digests becomes a new version too, because data that it reads has changed.
//
// # An example
//
// Support edits a total on Monday, and Tuesday's deploy rewords a mail. The old and the new code's digests of Monday
// differ only in the mail's text, so the deploy's finding has only the texts. The deploy did not cause the wrong total,
// so a new check of Monday is queued to report it. A person accepts "mail.text". The next pass compares the days with
// the accepted values, and the change becomes accepted. Monday's verdict stays open for the total.
//
// # Checks beside a deploy
//
// A verdict from before the deploy stays a finding of its own until the deploy is decided, because the new code may be
// skipping its event. If the new code gives other results, that verdict advises no repair until its day is checked
// again. A later check stands under the deploy, unless it has a sort of fault that the deploy has not caused.
//
// # When the evidence is gone
//
// Once the events that showed a bug are erased or too old, the bug is known only by its members and by the code that
// was in doubt. A fix must then show other values in those members, or be the very code from before the bug. So the
// doubt can end too early in two ways. A later deploy may change the same members for other events, and be accepted or
// fix another bug. Or the bug may come back after a rollback, in code that was never deployed before.
package deploy
