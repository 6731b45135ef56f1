package state

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
)

// Child is the table of a list in the state. Its key is the columns that name the parent; it has no statements of its
// own. A list is an array of objects with the names of the columns, and its order says nothing.
type Child struct {
	*Table
	parent *Table
	// name is the name of the list in the state.
	name string
	// number is the child's place among the children, from 1.
	number int
	// identity has the indexes of the Columns that tell the rows of one parent apart. If it is empty, all do.
	identity []int
}

// readChildren compares the descriptions of the child tables with the database, and adds a value for each.
func (t *Table) readChildren(ctx context.Context, q db.Querier, handler string) error {
	for i, described := range t.described.Children {
		found, attributes, err := findTable(ctx, q, handler, described.Table)
		if err != nil {
			return err
		}
		child := &Child{
			Table: &Table{Name: found.Name, Schema: found.Schema}, parent: t, name: described.Name,
			number: i + 1,
		}
		child.described.KeySeparator = t.described.KeySeparator
		child.indexes, err = readIndexes(ctx, q, found.Name)
		if err != nil {
			return err
		}
		if wrong := child.fitDescription(described, attributes); len(wrong) > 0 {
			return misfitError(handler, described.Table, wrong...)
		}
		if !found.MayDelete {
			child.lacks = append(child.lacks, message.NoRight("delete", child.Key.Name))
		}
		if err := child.readReferences(ctx, q, child.Name); err != nil {
			return err
		}
		cascades := slices.IndexFunc(child.references, func(r foreignKey) bool { return r.Cascades })
		if cascades >= 0 && len(described.Key) == 0 {
			return misfitError(handler, described.Table, message.ListNeedsKey(child.references[cascades].Table))
		}
		t.Children = append(t.Children, child)
		t.Columns = append(t.Columns, stateColumn{
			catalogueColumn: catalogueColumn{Name: described.Name, Type: "jsonb", NotNull: true},
			kind:            columnType{name: "jsonb", whole: "jsonb"},
			source:          gjson.Escape(described.Name), child: child,
		})
	}
	return nil
}

// fitDescription matches the described columns with those of the child table, and returns the mismatches.
func (c *Child) fitDescription(described replay.Child, attributes []catalogueColumn) []message.Message {
	matcher := columnMatcher{attributes: attributes}
	names := oneOrSeveral(described.Parent, described.ParentColumns)
	parentKey := c.parent.keyColumns()
	if len(names) != len(parentKey) {
		return []message.Message{message.ParentColumnCount(c.parent.keyColumnNames())}
	}
	matcher.findKey(c.Table, names, func(place int) []string { return kindsLike(parentKey[place].kind) })
	matcher.findValues(c.Table, described.Columns, 0)
	for _, name := range described.Key {
		i := slices.IndexFunc(c.Columns, func(c stateColumn) bool { return c.Name == name })
		if i < 0 {
			matcher.wrong = append(matcher.wrong,
				message.NoColumn(name, columnNames(replay.Table{Columns: described.Columns})))
		}
		c.identity = append(c.identity, i)
	}
	if slices.ContainsFunc(c.parent.Columns, func(other stateColumn) bool { return other.Name == described.Name }) {
		matcher.wrong = append(matcher.wrong, message.ColumnTwice(described.Name))
	}
	same := func(other *Child) bool { return other.Name == c.Name }
	if c.Name == c.parent.Name || slices.ContainsFunc(c.parent.Children, same) {
		matcher.wrong = append(matcher.wrong, message.TableTwice())
	}
	return matcher.wrong
}

// kindsLike returns the types whose values can be compared with those of a key's column.
func kindsLike(kind columnType) []string {
	for _, family := range [][]string{wholeKinds, textKinds} {
		if slices.Contains(family, kind.name) {
			return family
		}
	}
	return []string{kind.name}
}

// encodeRows converts a list, and sorts it: a fold must see the same list whether it comes from the table or from the
// event before. A stored list may have a key twice, which is for a replay to mend.
func (c *Child) encodeRows(field string, list gjson.Result, stored bool) (string, error) {
	if !list.IsArray() {
		return "", message.NewError(message.NotList(field, shortExcerpt(list.Raw)))
	}
	var rows [][]string
	for i, item := range list.Array() {
		place := field + "[" + strconv.Itoa(i) + "]"
		if !item.IsObject() {
			return "", message.NewError(message.NotList(field, shortExcerpt(list.Raw)))
		}
		row := make([]string, len(c.Columns))
		for index := range c.Columns {
			source := c.Columns[index].valuePath(stored)
			text, err := c.Columns[index].encodeField(place+"."+source, item.Get(source), stored)
			if err != nil {
				return "", err
			}
			row[index] = text
		}
		rows = append(rows, row)
	}
	slices.SortFunc(rows, func(a, b []string) int {
		return cmp.Or(c.compareKeys(a, b), slices.CompareFunc(a, b, compareValues))
	})
	encoded := []byte{'['}
	for i, row := range rows {
		if i > 0 && !stored && len(c.identity) > 0 && c.compareKeys(rows[i-1], row) == 0 {
			return "", message.NewError(message.RowTwice(field, c.keyOf(row)))
		} else if i > 0 {
			encoded = append(encoded, ',')
		}
		encoded = append(encoded, '{')
		for index, text := range row {
			if index > 0 {
				encoded = append(encoded, ',')
			}
			encoded = gjson.AppendJSONString(encoded, c.Columns[index].Name)
			encoded = append(encoded, ':')
			encoded = append(encoded, text...)
		}
		encoded = append(encoded, '}')
	}
	return string(append(encoded, ']')), nil
}

// compareKeys orders two encoded rows by the columns of their identity.
func (c *Child) compareKeys(a, b []string) int {
	for _, n := range c.identity {
		if order := compareValues(a[n], b[n]); order != 0 {
			return order
		}
	}
	return 0
}

// compareValues orders numbers by value, and other JSON by its text.
func compareValues(left, right string) int {
	if left != right && isJSONNumber(left) && isJSONNumber(right) {
		x := gjson.Parse(left).Num
		y := gjson.Parse(right).Num
		if x != y {
			return cmp.Compare(x, y)
		}
	}
	return strings.Compare(left, right)
}

// isJSONNumber tells a number by its first byte. Every other value begins with a quote, a letter or a bracket.
func isJSONNumber(value string) bool { return value[0] <= '9' && value[0] != '"' }

// keyOf describes the identity of an encoded row for a message.
func (c *Child) keyOf(row []string) string {
	parts := make([]string, len(c.identity))
	for i, n := range c.identity {
		parts[i] = c.Columns[n].Name + " = " + shortExcerpt(row[n])
	}
	return strings.Join(parts, ", ")
}

// storedList returns the list of a row of the parent's table.
func (c *Child) storedList(row string) string {
	return c.sortedList(fmt.Sprintf("select %s from %s filha where (%s) = (%s)",
		c.imageOfRow("filha"), c.relation(), c.keyOfRow("filha"), c.parent.keyOfRow(row)))
}

// givenList gives a list from [Table.Encode] the form and order that it has when it is stored.
func (c *Child) givenList(json string) string {
	members := c.joinValues(func(_ int, one stateColumn) string {
		return one.objectMember(one.fromJSON("item", quoteLiteral(one.Name)))
	})
	rows := fmt.Sprintf("select jsonb_build_object(%s) from jsonb_array_elements(%s) i(item)", members, json)
	return c.sortedList(rows)
}

// sortedList turns a query for rows into a list in a fixed sequence, so that equal lists have equal JSON.
func (c *Child) sortedList(rows string) string {
	order := "linha"
	if len(c.identity) > 0 {
		order = c.identityMembers("linha") + ", linha"
	}
	return fmt.Sprintf("to_jsonb(array(select linha from (%s offset 0) l(linha) order by %s))", rows, order)
}

func (c *Child) identityMembers(image string) string {
	members := make([]string, len(c.identity))
	for i, n := range c.identity {
		members[i] = image + " -> " + quoteLiteral(c.Columns[n].Name)
	}
	return strings.Join(members, ", ")
}
