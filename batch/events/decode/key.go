package decode

import (
	"bytes"

	"reprise.dev/reprise/batch/base/value"
)

// KeyBy is the rule for an event's key, its order.
type KeyBy string

const (
	KeyDefault  KeyBy = ""         // the format's own rule
	KeyID       KeyBy = "id"       // the aggregate's id only
	KeyCategory KeyBy = "category" // category and id: pedido-77 and conta-77 are different keys
	KeyRaw      KeyBy = "raw"      // like KeyID, and the key of a message stays as written, even if it is JSON
)

// Stream takes the key from the name of a stream: category, separator and id. By default the category is part of the
// key.
func (c *Document) Stream(r *Row, name []byte, separator string) {
	category, id, found := bytes.Cut(name, []byte(separator))
	c.key(r, string(category), id, name, KeyCategory)
	if c.Fault() == nil && (!found || len(id) == 0) && !bytes.Equal(r.Order, name) {
		c.Fail(value.CodeMissing,
			"stream %s is of no single order: it has no id after %s",
			"o stream %s não é de um pedido só: não há id depois de %s",
			value.Excerpt(name),
			separator,
		)
	}
}

// Aggregate takes the key from a separate category and id. by says whether the category is part of the key by default;
// if not, two categories that share an id stop the import with a question.
func (c *Document) Aggregate(r *Row, category string, id []byte, by KeyBy) {
	whole := id
	if category != "" {
		whole = append([]byte(category+"-"), id...)
	}
	c.key(r, category, id, whole, by)
}

func (c *Document) key(r *Row, category string, id, whole []byte, by KeyBy) {
	asked := c.D.Key
	if c.D.Category != "" {
		if c.D.Category != category {
			c.IgnoreOther(ErrOtherCategory, category)
		}
		asked = KeyID
	}
	if asked != KeyDefault {
		by = asked
	} else if c.D.Bare && by != KeyID {
		by = KeyID
		c.D.Remark("its order is named without its category, as in the earlier imports of this format (--key)",
			"seu pedido fica sem a categoria no nome, como nas importações anteriores deste formato (--key)")
	}
	if r.Former != nil {
		r.Former.Order = string(id)
	}
	r.Order = whole
	if by == KeyID || by == KeyRaw {
		r.Order = id
		if asked == KeyDefault && r.Place != nil {
			r.Category = category
		}
	}
}
