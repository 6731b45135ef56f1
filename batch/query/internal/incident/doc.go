// Package incident tells which checks and deploys have found the same fault, and makes the timeline of that fault. It
// needs no database.
//
// # An example
//
// A deploy on the 14th has a bug, and its comparison opens change-3. The fix opens change-4 over the events of that
// day, while the check nightly-2026-10-14 is open for the same events. These three are one incident.
package incident
