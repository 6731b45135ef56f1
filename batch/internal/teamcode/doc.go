// Package teamcode is the folder of the packages that run or read a team's own code. It has no code of its own.
//
//   - child: a team's process, as handler or transport. Start at process.go.
//   - jqtree: what a program in jq reads and gives, by its syntax tree.
//   - sqlhandler: a handler that is a query.
//   - teamsql: what those share with the triggers of a write: the role's session, a lexer, values, errors, plans.
package teamcode
