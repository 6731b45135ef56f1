package recipient

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"strings"
	"unicode"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/ledger/canonical"
)

// A column of the recipient's row that reaches a header or the URL may be a credential. The context that the ledger
// stores for a request has only a digest in its place, and each attempt looks the value up again.

// The members of a request's context.
const (
	// Member has the recipient's row.
	Member = "recipient"
	// CredentialsMember lists the columns of that row that are credentials.
	CredentialsMember = "kept as digests"
	// TenantMember names the effect's tenant, by which the review queue groups.
	TenantMember = "tenant"
)

// Credentials returns the columns that a context lists as credentials.
func Credentials(requestContext json.RawMessage) (columns []string) {
	for _, column := range gjson.GetBytes(requestContext, CredentialsMember).Array() {
		columns = append(columns, column.Str)
	}
	return columns
}

// Replace returns a context whose row has other values in some columns.
func Replace(requestContext json.RawMessage, columns []string,
	other func(column string, value gjson.Result) json.RawMessage,
) json.RawMessage {
	var members, row map[string]json.RawMessage
	if len(columns) == 0 || json.Unmarshal(requestContext, &members) != nil ||
		json.Unmarshal(members[Member], &row) != nil {
		return requestContext
	}
	for _, column := range columns {
		if value, isKnown := row[column]; isKnown {
			row[column] = other(column, gjson.ParseBytes(value))
		}
	}
	members[Member], _ = json.Marshal(row) // Each value is JSON.
	replaced, _ := json.Marshal(members)
	return replaced
}

// digestOf depends on the effect's key, so that the ledger does not show which effects share a credential.
func digestOf(key string, value gjson.Result) json.RawMessage {
	text, _ := canonical.JSON([]byte(value.Raw)) // The database has written it.
	sum := sha256.Sum256(append([]byte(key+"\n"), text...))
	return fmt.Appendf(nil, `"sha256:%.16x"`, sum)
}

// Conceal returns the context of an effect as the ledger may store it.
func Conceal(key string, requestContext json.RawMessage) json.RawMessage {
	return Replace(requestContext, Credentials(requestContext), func(_ string, value gjson.Result) json.RawMessage {
		return digestOf(key, value)
	})
}

// Reveal puts the credentials of today's row into a stored context, and reports whether they are those of its digests.
// A digest stays in the place of a column that the row lacks.
func Reveal(key string, stored, today json.RawMessage) (revealed json.RawMessage, isSame bool) {
	isSame = true
	revealed = Replace(stored, Credentials(stored), func(column string, digest gjson.Result) json.RawMessage {
		value := gjson.GetBytes(today, gjson.Escape(column))
		isSame = isSame && value.Exists() && string(digestOf(key, value)) == digest.Raw
		if !value.Exists() {
			return json.RawMessage(digest.Raw)
		}
		return json.RawMessage(value.Raw)
	})
	return revealed, isSame
}

// Blank returns a value of the same form that tells nothing of the given one.
func Blank(_ string, value gjson.Result) json.RawMessage {
	return mapLeaves(value, func(letter rune) rune {
		if unicode.IsDigit(letter) {
			return '1'
		}
		return 'x'
	})
}

// Alter returns a value of the same form that differs from the given one in every letter and digit.
func Alter(_ string, value gjson.Result) json.RawMessage {
	if value.IsBool() {
		return fmt.Append(nil, !value.Bool())
	}
	return mapLeaves(value, func(letter rune) rune {
		switch {
		case letter == '1':
			return '2'
		case unicode.IsDigit(letter):
			return '1'
		case unicode.ToLower(letter) == 'a':
			return 'b'
		}
		return 'a'
	})
}

// mapLeaves replaces each letter and digit in the texts of a value, and each digit in its numbers.
func mapLeaves(value gjson.Result, other func(rune) rune) json.RawMessage {
	replace := func(letter rune) rune {
		if unicode.IsDigit(letter) || (value.Type == gjson.String && unicode.IsLetter(letter)) {
			return other(letter)
		}
		return letter
	}
	var mapped any = json.RawMessage(strings.Map(replace, value.Raw))
	switch {
	case value.Type == gjson.String:
		mapped = strings.Map(replace, value.Str)
	case value.IsArray():
		items := []json.RawMessage{}
		for _, item := range value.Array() {
			items = append(items, mapLeaves(item, other))
		}
		mapped = items
	case value.IsObject():
		members := map[string]json.RawMessage{}
		for name, member := range value.Map() {
			members[name] = mapLeaves(member, other)
		}
		mapped = members
	}
	text, _ := json.Marshal(mapped) // Other digits leave a number valid.
	return text
}
