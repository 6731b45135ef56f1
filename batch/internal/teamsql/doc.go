// Package teamsql has what all SQL that a team writes into its configuration shares: the query for a recipient, the
// query of a handler, and the statement of a provider. Such SQL gets values only as parameters, and fails in ways that
// are either its own fault, that of a value, or temporary.
package teamsql
