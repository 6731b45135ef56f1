// Package teamsql has what all of a team's SQL shares: the query for a recipient, the query of a handler, the statement
// of a provider, and the triggers and defaults that a write of state sets off. Such SQL means what it means in psql
// under the same role (P26).
//
//	lexer.go, parameters.go  read its text, and find its parameters
//	session.go               gives it the role's settings in place of Reprise's own
//	values.go                passes each value in the form that its parameter's type needs
//	errors.go                tells whether a failure is its own fault, that of a value, or temporary
package teamsql
