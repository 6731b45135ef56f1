package main

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"strings"
)

// Each rule is named by what it tells the author to do.
const (
	mixedCondition     = "this condition mixes && and ||: give a part of it a name, or parentheses"
	hiddenStatement    = "only a declaration may precede a condition: move this statement to a line of its own"
	joinedAssignment   = "this assigns several values at once: give each its own line"
	numberedParameters = "long SQL takes named parameters: use @name and pgx.StrictNamedArgs"
	letterAlias        = "long SQL has words as aliases, not letters"
)

// shortSQLLines is the number of lines up to which a statement can be read together with its arguments.
const shortSQLLines = 3

type ruleViolation struct {
	position token.Pos
	remedy   string
}

func findViolations(file *ast.File) []ruleViolation {
	var found []ruleViolation
	ast.Inspect(file, func(node ast.Node) bool {
		if remedy := remedyFor(node); remedy != "" {
			found = append(found, ruleViolation{node.Pos(), remedy})
		}
		return true
	})
	return found
}

func remedyFor(node ast.Node) string {
	switch node := node.(type) {
	case *ast.BinaryExpr:
		if node.Op == token.LOR && (isConjunction(node.X) || isConjunction(node.Y)) {
			return mixedCondition
		}
		return remedyForSQL(rawText(node))
	case *ast.BasicLit:
		return remedyForSQL(rawText(node))
	case *ast.IfStmt:
		return remedyForInit(node.Init)
	case *ast.SwitchStmt:
		return remedyForInit(node.Init)
	case *ast.TypeSwitchStmt:
		return remedyForInit(node.Init)
	case *ast.AssignStmt:
		if len(node.Rhs) > 1 && !isSwap(node) {
			return joinedAssignment
		}
	case *ast.ValueSpec:
		if len(node.Values) > 1 {
			return joinedAssignment
		}
	}
	return ""
}

func isConjunction(expression ast.Expr) bool {
	binary, ok := expression.(*ast.BinaryExpr)
	return ok && binary.Op == token.LAND
}

func remedyForInit(statement ast.Stmt) string {
	assignment, isAssignment := statement.(*ast.AssignStmt)
	if statement == nil || (isAssignment && assignment.Tok == token.DEFINE) {
		return ""
	}
	return hiddenStatement
}

func isSwap(assignment *ast.AssignStmt) bool {
	return len(assignment.Rhs) == 2 &&
		types.ExprString(assignment.Lhs[0]) == types.ExprString(assignment.Rhs[1]) &&
		types.ExprString(assignment.Lhs[1]) == types.ExprString(assignment.Rhs[0])
}

// rawText returns the text of a raw string, or of all raw strings in a concatenation.
func rawText(expression ast.Expr) string {
	switch expression := expression.(type) {
	case *ast.BasicLit:
		if strings.HasPrefix(expression.Value, "`") {
			return strings.Trim(expression.Value, "`")
		}
	case *ast.BinaryExpr:
		if expression.Op == token.ADD {
			return rawText(expression.X) + " " + rawText(expression.Y)
		}
	}
	return ""
}

var (
	sqlKeyword        = regexp.MustCompile(`(?i)\b(select|update|insert into|delete from)\s`)
	sqlCommentOrText  = regexp.MustCompile(`\s*--.*|'[^']*'`)
	numberedParameter = regexp.MustCompile(`\$[0-9]`)
	letterQualifier   = regexp.MustCompile(`[\s(,][a-z]\.[a-z_*%]`)
)

func remedyForSQL(text string) string {
	sql := strings.TrimSpace(sqlCommentOrText.ReplaceAllString(text, ""))
	switch {
	case strings.Count(sql, "\n") < shortSQLLines || !sqlKeyword.MatchString(sql):
		return ""
	case numberedParameter.MatchString(sql):
		return numberedParameters
	case letterQualifier.MatchString(sql):
		return letterAlias
	}
	return ""
}
