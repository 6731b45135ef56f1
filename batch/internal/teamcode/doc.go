// Package teamcode is the folder of the packages that run a team's own processes and SQL. It has no code of its own.
//
//   - child: a team's process, as handler or transport. Start at process.go.
//   - sqlhandler: a handler that is a query.
//   - teamsql: what those share with the triggers of a write: the role's session, a lexer, values, errors, plans.
package teamcode
