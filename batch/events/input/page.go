package input

import (
	"bytes"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/teamcode/jq"
	"reprise.dev/reprise/batch/teamcode/pages"
)

// noteMember keeps a member that stands beside the list of a page.
func (v *Values) noteMember(name string, text []byte) {
	if v.envelope == nil {
		v.envelope = map[string]any{}
	}
	v.envelope[name], _ = jq.Decode(text) // What is no JSON says nothing of a next page.
}

// endPage notes what those members say of the next page. Some last pages just lack the link.
func (v *Values) endPage() {
	said := pages.OfSaved(v.envelope)
	v.More = said.HasNext
	v.Last = !said.HasNext
	v.Total = max(v.Total, said.Total)
	v.envelope = nil
}

// Page sets More and Last from a document that was read whole, if it is a page of a list.
func (v *Values) Page(doc []byte) {
	if bytes.IndexByte(doc, '[') < 0 {
		return
	}
	var hasList, hasID bool
	members := gjson.ParseBytes(doc).Map()
	for name, member := range members {
		hasList = hasList || (member.IsArray() && (member.Get("0").IsObject() || !member.Get("0").Exists()))
		hasID = hasID || name == "id"
	}
	if hasList && !hasID {
		for name, member := range members {
			v.noteMember(name, []byte(member.Raw))
		}
		v.endPage()
	}
}
