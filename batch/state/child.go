package state

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
)

// Child is the table of a list in the state. Its key is the columns that name the parent; it has no statements of its
// own. A list is an array of objects with the names of the columns, and its order says nothing.
type Child struct {
	*Table
	parent   *Table
	name     string // of the list
	number   int    // among the children
	identity []int  // the Columns that tell the rows of one parent apart; none: all
}

// readChildren compares the descriptions of the child tables with the database, and adds a value for each.
func (t *Table) readChildren(ctx context.Context, q db.Querier, handler string) error {
	for i, d := range t.described.Children {
		found, attributes, err := findTable(ctx, q, handler, d.Table)
		if err != nil {
			return err
		}
		c := &Child{Table: &Table{Name: found.Name, Schema: found.Schema}, parent: t, name: d.Name, number: i + 1}
		c.described.KeySeparator = t.described.KeySeparator
		if c.indexes, err = readIndexes(ctx, q, found.Name); err != nil {
			return err
		}
		if wrong := c.fit(d, attributes); len(wrong) > 0 {
			return misfit(handler, d.Table, wrong...)
		}
		if !found.MayDelete {
			c.lacks = append(c.lacks, message.NoRight("delete", c.Key.Name))
		}
		if err := c.readReferences(ctx, q); err != nil {
			return err
		}
		cascades := slices.IndexFunc(c.references, func(r reference) bool { return r.Cascades })
		if cascades >= 0 && len(d.Key) == 0 {
			return misfit(handler, d.Table, message.ListNeedsKey(c.references[cascades].Table))
		}
		t.Children = append(t.Children, c)
		t.Columns = append(t.Columns, column{
			attribute: attribute{Name: d.Name, Type: "jsonb", NotNull: true}, kind: kind{name: "jsonb", whole: "jsonb"},
			source: gjson.Escape(d.Name), child: c,
		})
	}
	return nil
}

func (c *Child) fit(d replay.Child, attributes []attribute) []message.Message {
	f := fitting{attributes: attributes}
	names, parentKey := oneOrSeveral(d.Parent, d.ParentColumns), c.parent.keyColumns()
	if len(names) != len(parentKey) {
		return []message.Message{message.ParentColumnCount(c.parent.keyColumnNames())}
	}
	f.findKey(c.Table, names, func(place int) []string { return kindsLike(parentKey[place].kind) })
	f.values(c.Table, d.Columns, 0)
	for _, name := range d.Key {
		i := slices.IndexFunc(c.Columns, func(c column) bool { return c.Name == name })
		if i < 0 {
			f.wrong = append(f.wrong, message.NoColumn(name, columnNames(replay.Table{Columns: d.Columns})))
		}
		c.identity = append(c.identity, i)
	}
	if slices.ContainsFunc(c.parent.Columns, func(other column) bool { return other.Name == d.Name }) {
		f.wrong = append(f.wrong, message.ColumnTwice(d.Name))
	}
	same := func(other *Child) bool { return other.Name == c.Name }
	if c.Name == c.parent.Name || slices.ContainsFunc(c.parent.Children, same) {
		f.wrong = append(f.wrong, message.TableTwice())
	}
	return f.wrong
}

// kindsLike returns the types whose values can be compared with those of a key's column.
func kindsLike(k kind) []string {
	for _, family := range [][]string{wholeKinds, textKinds} {
		if slices.Contains(family, k.name) {
			return family
		}
	}
	return []string{k.name}
}

// encodeRows converts a list, and sorts it: a fold must see the same list whether it comes from the table or from the
// event before. A stored list may have a key twice, which is for a replay to mend.
func (c *Child) encodeRows(field string, list gjson.Result, stored bool) (string, error) {
	if !list.IsArray() {
		return "", message.NewError(message.NotList(field, excerpt(list.Raw)))
	}
	var rows [][]string
	for i, item := range list.Array() {
		place := field + "[" + strconv.Itoa(i) + "]"
		if !item.IsObject() {
			return "", message.NewError(message.NotList(field, excerpt(list.Raw)))
		}
		row := make([]string, len(c.Columns))
		for n := range c.Columns {
			source := c.Columns[n].path(stored)
			text, err := c.Columns[n].encode(place+"."+source, item.Get(source), stored)
			if err != nil {
				return "", err
			}
			row[n] = text
		}
		rows = append(rows, row)
	}
	slices.SortFunc(rows, func(a, b []string) int {
		return cmp.Or(c.compareKeys(a, b), slices.CompareFunc(a, b, compareValues))
	})
	b := []byte{'['}
	for i, row := range rows {
		if i > 0 && !stored && len(c.identity) > 0 && c.compareKeys(rows[i-1], row) == 0 {
			return "", message.NewError(message.RowTwice(field, c.keyOf(row)))
		} else if i > 0 {
			b = append(b, ',')
		}
		for n, text := range row {
			b = append(append(gjson.AppendJSONString(append(b, "{,"[min(n, 1)]), c.Columns[n].Name), ':'), text...)
		}
		b = append(b, '}')
	}
	return string(append(b, ']')), nil
}

func (c *Child) compareKeys(a, b []string) int {
	for _, n := range c.identity {
		if order := compareValues(a[n], b[n]); order != 0 {
			return order
		}
	}
	return 0
}

// compareValues orders numbers by value, and other JSON by its text.
func compareValues(a, b string) int {
	if a != b && a[0] <= '9' && b[0] <= '9' && a[0] != '"' && b[0] != '"' {
		if x, y := gjson.Parse(a).Num, gjson.Parse(b).Num; x != y {
			return cmp.Compare(x, y)
		}
	}
	return strings.Compare(a, b)
}

func (c *Child) keyOf(row []string) string {
	parts := make([]string, len(c.identity))
	for i, n := range c.identity {
		parts[i] = c.Columns[n].Name + " = " + excerpt(row[n])
	}
	return strings.Join(parts, ", ")
}

// storedList returns the list of a row of the parent's table.
func (c *Child) storedList(row string) string {
	return c.sorted(fmt.Sprintf("select %s from %s filha where (%s) = (%s)",
		c.image("filha"), c.Name, c.keyOfRow("filha"), c.parent.keyOfRow(row)))
}

// givenList gives a list from [Table.Encode] the form and order that it has when it is stored.
func (c *Child) givenList(json string) string {
	members := c.list(func(_ int, one column) string {
		return one.member(one.cast("item", literal(one.Name)))
	})
	return c.sorted(fmt.Sprintf("select jsonb_build_object(%s) from jsonb_array_elements(%s) i(item)", members, json))
}

func (c *Child) sorted(rows string) string {
	order := "linha"
	if len(c.identity) > 0 {
		order = c.members("linha") + ", linha"
	}
	return fmt.Sprintf("to_jsonb(array(select linha from (%s offset 0) l(linha) order by %s))", rows, order)
}

func (c *Child) members(image string) string {
	members := make([]string, len(c.identity))
	for i, n := range c.identity {
		members[i] = image + " -> " + literal(c.Columns[n].Name)
	}
	return strings.Join(members, ", ")
}
