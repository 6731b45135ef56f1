package decode

import (
	"bytes"

	"reprise.dev/reprise/schema/lazy"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/schema/bilingual"
)

var exponent = lazy.Regexp(`^\d([.,]\d+)?[Ee]\+\d+$`)

// checkCells finds what spreadsheets do to names.
func (d *Decoder) checkCells(r *Row) *value.Fault {
	for _, name := range [...][]byte{r.ID, r.Order, r.Kind} {
		if f := rounded(name); f != nil {
			return f
		}
		if len(bytes.TrimSpace(name)) < len(name) {
			d.Count(errPadded)
		}
	}
	return nil
}

func rounded(name []byte) *value.Fault {
	if bytes.IndexByte(name, '+') <= 0 || !exponent().Match(name) {
		return nil
	}
	return value.Faultf(value.CodeNumber,
		"%s is a long number that a spreadsheet has rounded; export again, with that column as text",
		"%s é um número longo que uma planilha arredondou; exporte de novo, com essa coluna como texto",
		value.Excerpt(name))
}

// Unrounded rejects a table's record if a spreadsheet has rounded a cell that identifies something.
func (c *Document) Unrounded(cell []byte) {
	if f := rounded(cell); f != nil && c.InTable() {
		c.Note(f)
	}
}

var errPadded = bilingual.New(
	"a name begins or ends with a space, which was kept; a mapping removes it (trim = true)",
	"um nome começa ou termina com espaço, que foi mantido; um mapeamento o remove (trim = true)")

// InTable reports whether the document is a record of a table.
func (c *Document) InTable() bool { return c.D.table }

// unusedVersion remarks on a payload with a number that may be the event's version, or merely that of its schema.
func (c *Document) unusedVersion(payload []byte) {
	if !bytes.Contains(payload, []byte(`ersion"`)) {
		return
	}
	for _, name := range [...]string{"version", "Version", "aggregate_version", "aggregateVersion"} {
		v := gjson.GetBytes(payload, name)
		if _, whole := value.WholeNumber([]byte(Written(v))); !whole {
			continue
		}
		if c.D.unused == nil {
			path := "PATH." + name
			for _, in := range [...]string{"", "properties.", "body.", "payload.", "after.payload.", "detail.", "data."} {
				if c.Get(in+name).Raw == v.Raw {
					path = in + name
				}
			}
			c.D.unused = bilingual.Errorf(
				"the payload's member %q is not used: versions were counted. If it is the order's version, "+
					"the first import of these events needs a mapping with columns.versao = { from = %q }",
				"o membro %q do payload não é usado: as versões foram contadas. Se ele é a versão do pedido, "+
					"a primeira importação desses eventos precisa de um mapeamento com columns.versao = { from = %q }",
				name, path)
		}
		c.D.Count(c.D.unused)
		return
	}
}
