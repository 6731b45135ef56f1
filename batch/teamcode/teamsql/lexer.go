package teamsql

import (
	"slices"
	"strings"
	"unicode/utf8"
)

// This lexer follows the section "Lexical Structure" of PostgreSQL's manual, and adds parameters such as @account. It
// only has to find where tokens begin and end, because the server judges the rest. The lexers for Go that need no cgo
// are made for logs, and misread nested comments, operators with an at sign, and names outside ASCII.

// TokenKind is the class of a [Token].
type TokenKind int

// The classes of tokens. White space and comments are none.
const (
	Word              TokenKind = iota // a keyword, a name without quotes, or a number
	QuotedName                         // a name in double quotes
	String                             // a constant in single quotes or in dollar quotes
	NamedParameter                     // such as @account, or @lines.0.sku
	NumberedParameter                  // such as $1
	Symbol                             // a part of an operator, or punctuation
)

// Token is a piece of SQL.
type Token struct {
	Kind  TokenKind
	Text  string
	Start int
}

// End returns the offset behind the token.
func (t Token) End() int { return t.Start + len(t.Text) }

// Is reports whether the token is one of some keywords or symbols, which are given in small letters.
func (t Token) Is(texts ...string) bool {
	return (t.Kind == Word || t.Kind == Symbol) && slices.Contains(texts, lowerASCII(t.Text))
}

// Name returns the name for which a word or a quoted name stands, and "" for any other token.
func (t Token) Name() string {
	switch t.Kind {
	case Word:
		return lowerASCII(t.Text)
	case QuotedName:
		return strings.ReplaceAll(strings.TrimSuffix(t.Text[1:], `"`), `""`, `"`)
	}
	return ""
}

// lowerASCII folds a name as PostgreSQL does in UTF8, where other letters keep their case.
func lowerASCII(text string) string {
	return strings.Map(func(r rune) rune {
		if 'A' <= r && r <= 'Z' {
			return r - 'A' + 'a'
		}
		return r
	}, text)
}

// Tokens is SQL without its white space and comments.
type Tokens []Token

// At returns a token by its index. Beyond either end it returns one that is nothing.
func (all Tokens) At(index int) Token {
	if index < 0 || index >= len(all) {
		return Token{Kind: Symbol}
	}
	return all[index]
}

// Lex splits SQL into tokens. A quote or a comment without an end takes the rest, which the server will refuse.
func Lex(sql string) Tokens {
	var all Tokens
	for start := skipBlanks(sql, 0); start < len(sql); {
		kind, end := scanToken(sql, start)
		all = append(all, Token{Kind: kind, Text: sql[start:end], Start: start})
		start = skipBlanks(sql, end)
	}
	return all
}

func scanToken(sql string, start int) (kind TokenKind, end int) {
	rest := sql[start:]
	switch first := rest[0]; {
	case first == '\'':
		return String, endOfQuotes(sql, start)
	case first == '"':
		return QuotedName, endOfQuotes(sql, start)
	case strings.HasPrefix(rest, "e'"), strings.HasPrefix(rest, "E'"):
		return String, endOfEscapeString(sql, start+1)
	case isNameStart(first):
		return Word, skipWhile(sql, start, isNamePart)
	case isDigit(first):
		return Word, skipWhile(sql, start, isDigit)
	case first == '$':
		return scanDollar(sql, start)
	case strings.HasPrefix(rest, "<@@"), strings.HasPrefix(rest, "^@@"): // An operator, and then a parameter.
		return Symbol, start + len("<@")
	case strings.HasPrefix(rest, "@@"): // This is the operator of text search, whatever follows.
		return Symbol, start + len("@@")
	case first == '@':
		return scanAtSign(sql, start)
	}
	return Symbol, start + 1
}

// scanAtSign tells a parameter from the end of an operator such as "<@". No parameter is followed by a parenthesis or a
// string, so in "<@int4range(1, 5)", "<@date '2026-10-14'" and "<@array[1]" the name belongs to the operand.
func scanAtSign(sql string, start int) (kind TokenKind, end int) {
	if !isNameStart(byteAt(sql, start+1)) {
		return Symbol, start + 1
	}
	end = skipWhile(sql, start+1, isMemberPart)
	for byteAt(sql, end) == '.' && isMemberPart(byteAt(sql, end+1)) {
		end = skipWhile(sql, end+1, isMemberPart)
	}
	next := byteAt(sql, skipBlanks(sql, end))
	opensArray := next == '[' && strings.EqualFold(sql[start+1:end], "array")
	if next == '(' || next == '\'' || opensArray {
		return Symbol, start + 1
	}
	return NamedParameter, end
}

func scanDollar(sql string, start int) (kind TokenKind, end int) {
	if isDigit(byteAt(sql, start+1)) {
		return NumberedParameter, skipWhile(sql, start+1, isDigit)
	}
	tagEnd := skipWhile(sql, start+1, isMemberPart)
	if byteAt(sql, tagEnd) != '$' {
		return Symbol, start + 1
	}
	tag := sql[start : tagEnd+1]
	length := strings.Index(sql[start+len(tag):], tag)
	if length < 0 {
		return String, len(sql)
	}
	return String, start + len(tag) + length + len(tag)
}

// endOfQuotes finds the end of a string or a name, in which a doubled quote stands for one.
func endOfQuotes(sql string, start int) int {
	quote := sql[start]
	for at := start + 1; at < len(sql); at++ {
		if sql[at] != quote {
			continue
		}
		if byteAt(sql, at+1) != quote {
			return at + 1
		}
		at++
	}
	return len(sql)
}

// endOfEscapeString finds the end of a string in which a backslash escapes. Another pair of quotes on a later line
// continues it under the same rule.
func endOfEscapeString(sql string, start int) int {
	for at := start + 1; at < len(sql); at++ {
		isDoubledQuote := sql[at] == '\'' && byteAt(sql, at+1) == '\''
		if sql[at] == '\\' || isDoubledQuote {
			at++
		} else if sql[at] == '\'' {
			next := skipBlanks(sql, at+1)
			if byteAt(sql, next) != '\'' || !strings.ContainsAny(sql[at:next], "\r\n") {
				return at + 1
			}
			at = next
		}
	}
	return len(sql)
}

// skipBlanks passes white space and comments.
func skipBlanks(sql string, at int) int {
	for at < len(sql) {
		switch {
		case strings.IndexByte(" \t\n\r\f\v", sql[at]) >= 0:
			at++
		case strings.HasPrefix(sql[at:], "--"):
			at = skipWhile(sql, at, func(b byte) bool { return b != '\n' && b != '\r' })
		case strings.HasPrefix(sql[at:], "/*"):
			end, isClosed := endOfComment(sql, at)
			if !isClosed { // As tokens it stays in the SQL, so that the server refuses it.
				return at
			}
			at = end
		default:
			return at
		}
	}
	return at
}

// endOfComment counts the depth, because such comments nest.
func endOfComment(sql string, at int) (end int, isClosed bool) {
	for depth := 0; at < len(sql); {
		switch {
		case strings.HasPrefix(sql[at:], "/*"):
			depth++
			at += len("/*")
		case strings.HasPrefix(sql[at:], "*/"):
			depth--
			at += len("*/")
			if depth == 0 {
				return at, true
			}
		default:
			at++
		}
	}
	return at, false
}

func skipWhile(sql string, at int, belongs func(byte) bool) int {
	for at < len(sql) && belongs(sql[at]) {
		at++
	}
	return at
}

func byteAt(sql string, at int) byte {
	if at < len(sql) {
		return sql[at]
	}
	return 0
}

func isDigit(b byte) bool { return '0' <= b && b <= '9' }

func isNameStart(b byte) bool {
	return ('a' <= b && b <= 'z') || ('A' <= b && b <= 'Z') || b == '_' || b >= utf8.RuneSelf
}

func isMemberPart(b byte) bool { return isNameStart(b) || isDigit(b) }
func isNamePart(b byte) bool   { return isMemberPart(b) || b == '$' }
