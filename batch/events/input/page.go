package input

import (
	"bytes"

	"github.com/tidwall/gjson"
)

// turn notes what a member of a page says about the next page.
func (v *Values) turn(key string, said gjson.Result) {
	switch key {
	case "has_more", "hasMore", "next_page_uri", "next_page", "next_cursor", "nextPageToken", "NextToken":
		v.More = said.Type == gjson.True || said.Str != "" || said.Num > 0
		v.Last = !v.More
	case "TotalCount":
		v.Total = max(v.Total, said.Int())
	case "paging", "pagination":
		v.Total = max(v.Total, said.Get("total").Int())
		v.HasLink = said.Get("next").String() != ""
	}
}

// Page sets More and Last from a document that was read whole, if it is a page of a list.
func (v *Values) Page(doc []byte) {
	if bytes.IndexByte(doc, '[') >= 0 {
		gjson.ParseBytes(doc).ForEach(func(key, said gjson.Result) bool {
			v.turn(key.Str, said)
			return true
		})
	}
}
