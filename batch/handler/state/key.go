package state

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
)

// Prefix returns [replay.Table.KeyPrefix]. Reprise's own tables always have the whole key of the event.
func (t *Table) Prefix() string { return t.described.KeyPrefix }

// ParsesKeys reports whether the description says how an event's key is built. A key of another form is then the
// handler's failure, and not one that no code could process.
func (t *Table) ParsesKeys() bool { return t.Prefix() != "" || t.hasCompositeKey() }

// Cast converts the key of an event, which [Table.CheckKey] accepts, to that of its row.
func (t *Table) Cast(text string) string {
	if t.Prefix() != "" {
		text = "substr(" + text + ", length(" + quoteLiteral(t.Prefix()) + ") + 1)"
	}
	if t.hasCompositeKey() {
		return text
	}
	return t.Key.fromText(text)
}

// CheckKey refuses an event's key that has no row of its own in the table.
func (t *Table) CheckKey(key string) error {
	prefix := t.Prefix()
	lacksPrefixOrRest := !strings.HasPrefix(key, prefix) || key == prefix
	if prefix != "" && lacksPrefixOrRest {
		return message.NewError(message.LacksPrefix(shortExcerpt(key), prefix))
	}
	if !t.hasCompositeKey() {
		return t.checkPart(&t.Key, key, strings.TrimPrefix(key, t.Prefix()))
	}
	parts, ok := t.splitKey(strings.TrimPrefix(key, t.Prefix()))
	if !ok {
		return message.NewError(message.KeyLacksParts(shortExcerpt(key), t.keyColumnNames(), t.keySeparator()))
	}
	for i := range t.keyStart {
		if err := t.checkPart(&t.keyStart[i], key, parts[i]); err != nil {
			return err
		}
	}
	return t.checkPart(&t.Key, key, parts[len(t.keyStart)])
}

// checkPart refuses a key of which one part does not fit its column.
func (t *Table) checkPart(c *stateColumn, key, part string) error {
	if _, ok := t.storedForm(c.kind, part); !ok {
		return message.NewError(message.BadValue("key", shortExcerpt(key), c.Name, c.Type))
	}
	return nil
}

// allowsSpellings reports whether a number in a key may have leading zeros, and a uuid capitals. [Table.Twins] finds
// the keys that meet then.
func (t *Table) allowsSpellings() bool { return t.Prefix() != "" && !t.hasCompositeKey() }

// mostDigits is the width up to which the number in a key may be padded with zeros.
const mostDigits = 20

// storedForm returns a part of a key as the database writes it.
func (t *Table) storedForm(kind columnType, part string) (row string, ok bool) {
	row = part
	switch loose := t.allowsSpellings(); kind.name {
	case "text", "character varying":
		return row, kind.size < 0 || utf8.RuneCountInString(row) <= kind.size
	case "uuid":
		if loose && row == strings.ToUpper(row) {
			row = strings.ToLower(row)
		}
		return row, canonicalUUID().MatchString(row)
	default:
		if n, err := strconv.ParseUint(row, 10, 63); loose && err == nil && len(row) <= mostDigits {
			row = strconv.FormatUint(n, 10)
		}
		text, ok := kind.encodeInteger(row)
		return row, ok && text == row
	}
}

// These statements find another archived spelling of each row's key. They take the keys $1, the keys of their rows $2,
// the prefix $3, the handler's types $4, and [mostDigits] as $5. They try padded numbers only if the archive has one.
const (
	twinsSQL = `
		select u.chave, u.linha, o.chave from unnest($1::text[], $2::text[]) u(chave, linha), lateral (%s) o(chave)
		where o.chave <> u.chave
			and exists (select from evento_arquivado e where e.pedido_id = o.chave and e.tipo = any($4::text[]) offset 0)`
	capitalsSQL = `values ($3::text || u.linha), ($3 || upper(u.linha))`
	paddingsSQL = `
		select $3::text || lpad(u.linha, width, '0') from generate_series(length(u.linha), $5) width
		where (select min(pedido_id) from evento_arquivado where pedido_id >= $3 || '0') < $3 || '1'`
)

// Twins returns why keys fail whose row another key has too, among the archived events of some types.
func (t *Table) Twins(ctx context.Context, q db.Querier, keys, types []string) (map[string]message.Message, error) {
	if !t.allowsSpellings() || slices.Contains(textKinds, t.Key.kind.name) || len(keys) == 0 {
		return nil, nil
	}
	keys = slices.Compact(slices.Sorted(slices.Values(keys)))
	rows := make([]string, len(keys))
	for i, key := range keys {
		rows[i], _ = t.storedForm(t.Key.kind, strings.TrimPrefix(key, t.Prefix()))
	}
	spellings := capitalsSQL
	args := []any{keys, rows, t.Prefix(), types}
	if t.Key.kind.name != "uuid" {
		spellings = paddingsSQL
		args = append(args, mostDigits)
	}
	found, err := q.Query(ctx, fmt.Sprintf(twinsSQL, spellings), args...)
	if err != nil {
		return nil, fmt.Errorf("keys that share a row of %s: %w", t.Name, err)
	}
	twins := map[string]message.Message{}
	var key, row, other string
	_, err = pgx.ForEachRow(found, []any{&key, &row, &other}, func() error {
		twins[key] = message.KeysMeet(key, other, row, t.Name)
		return nil
	})
	return twins, err
}
