package reads

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
)

func TestP25_Ask_AnAnswerThatAnnouncesAnotherPage(t *testing.T) {
	const counting = `{cents: (.body.data | length)}`
	for _, test := range []struct{ columns, answer, link, sign string }{
		{counting, `{"data": [1], "has_more": true}`, "", ".body.has_more"},
		{counting, `{"data": [], "response_metadata": {"next_cursor": "a"}}`, "", ".body.response_metadata.next_cursor"},
		{counting, `{"data": [1], "paging": {"next": {"after": "7"}}}`, "", ".body.paging.next"},
		{`.body | {cents: ([.data[].cents] | add)}`, `{"data": [{"cents": 1}], "next": "/2"}`, "", ".body.next"},
		{
			`{cents: (.body.data.refunds.nodes | length)}`,
			`{"data": {"refunds": {"nodes": [], "pageInfo": {"hasNextPage": true}}}}`, "",
			".body.data.refunds.pageInfo.hasNextPage",
		},
		{`{cents: (.body | length)}`, `[1]`, `</2>; rel="next"`, ".headers.link"},
		{counting, `{"data": [1], "cursor": "a"}`, "", ".body.cursor"},
		{counting, `{"data": [1], "links": [{"href": "/2", "rel": "next"}]}`, "", ".body.links"},
		{counting, `{"data": [1], "paging": {"total": 2}}`, "", ".body.paging.total"},
		{counting, `{"data": [1], "page": 1, "total_pages": 2}`, "", ".body.total_pages"},
		{counting, `{"data": [1], "meta": {"next_cursor": "a"}}`, "", ".body.meta.next_cursor"},
		{counting, `{"data": [1], "meta": {"links": [], "last_page": 2}}`, "", ".body.meta.last_page"},
		{counting, `{"data": [1], "meta": {"total_count": 2}}`, "", ".body.meta.total_count"},
		{counting, `{"data": [1], "meta": {"cursors": {"after": "a"}}}`, "", ".body.meta.cursors.after"},
		{counting, `{"data": [1], "result_info": {"NextToken": "a"}}`, "", ".body.result_info.NextToken"},
		{counting, `{"data": [1], "paging": {"next": "/2"}}`, "", ".body.paging.next"},
		{counting, `{"data": [1], "@odata.nextLink": "/2"}`, "", ".body.@odata.nextLink"},
		{counting, `{"data": [1], "total": 2}`, "", ".body.total"},
		{`{cents: ([.body.data[].total] | add)}`, `{"data": [{"total": 1}], "total": 2}`, "", ".body.total"},
		{counting, `{"data": [1], "truncated": false, "next": "/2"}`, "", ".body.next"},
		{counting, `{"data": [1], "itemsTotal": 5, "pagesTotal": 3}`, "", ".body.itemsTotal"},
		{counting, `{"data": [1], "offset": "itr/rec"}`, "", ".body.offset"},
		{counting, `{"data": [1], "info": {"more_records": true}}`, "", ".body.info.more_records"},
		{counting, `{"data": [1], "metadata": {"continue": "a"}}`, "", ".body.metadata.continue"},
		{counting, `{"data": [1], "total": {"value": 5}}`, "", ".body.total"},
		{counting, `{"id": 7, "data": [1], "meta": {"total": 5}}`, "", ".body.meta.total"},
		{counting, `{"data": [1], "has_more": true, "log": {"truncated": false}}`, "", ".body.has_more"},

		{`{cents: (.body | length)}`, `[1]`, `</1>; rel="prev"`, ""},
		{counting, `{"data": [1], "total_count": 1, "total_pages": 1, "links": [{"rel": "self"}]}`, "", ""},
		{counting, `{"data": [1], "meta": {"has_more": false}, "links": {"next": "/2"}}`, "", ""},
		{counting, `{"data": [1], "has_more": false, "next": null, "response_metadata": {"next_cursor": ""}}`, "", ""},
		{counting, `{"data": [1], "paging": {"first": "/1", "last": "/1", "next": "/2"}}`, "", ""},
		{counting, `{"id": 7, "data": [1], "total": 500, "next_action": "x", "plan": {"id": 1, "next": 2}}`, "", ""},
		{counting, `{"id": 7, "data": [1], "totals": {"total": 900}, "offset": "20"}`, "", ""},
		{counting, `{"data": [1], "currency": "usd", "total": 900, "offset": 20}`, "", ""},
		// The list that goes on is not one that the program reads.
		{`{cents: .body.cents}`, `{"cents": 1, "refunds": {"data": [1], "has_more": true}}`, "", ""},
		{counting, `{"data": [1], "sources": {"data": [1], "has_more": true}}`, "", ""},
		{`{cents: .body.cents}`, `{"cents": 1, "next": "renewal"}`, "", ""},
		// A program that mentions a sign still reads only this page.
		{`.body.total as $all | ` + counting, `{"data": [1], "total": 2}`, "", ".body.total"},
		{`.headers.link as $more | {cents: (.body | length)}`, `[1]`, `</2>; rel="next"`, ".headers.link"},
		{
			`{cents: ([.body.data[].lines.data[]] | length)}`,
			`{"has_more": false, "data": [{"id": "in_1", "lines": {"data": [1], "has_more": true}}]}`, "", ".body.data[].lines.has_more",
		},
		{
			`{cents: (.body.data[0].to | length)}`, `{"data": [{"to": [1], "paging": {"next": {"after": "7"}}}]}`, "",
			".body.data[].paging.next",
		},
		{counting, `{"data": [1], "response_metadata": {"warnings": ["w"], "next_cursor": "a"}}`, "", ".body.response_metadata.next_cursor"},
		// A single page, a total and a link to the page itself outweigh the hints.
		{counting, `{"data": [1, 2], "paging": {"count": 20, "total": 2, "page": 1, "pages": 1}}`, "", ""},
		{counting, `{"data": [1, 2], "count": 2, "next": "/2"}`, "", ".body.next"},
		{`{cents: (.body | length)}`, `[1]`, `</1>; rel="next"; title="1", </1>; rel="first"`, ""},
	} {
		asker := askerWith(t, test.columns, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Link", test.link)
			fmt.Fprint(w, test.answer)
		})
		results, err := asker.Ask(t.Context(), []json.RawMessage{[]byte(`{"id": 1}`)}, func(Result) {})
		if err != nil {
			t.Fatal(err)
		}
		var got string
		if failure := results[0].Failure; failure != nil {
			_, got, _ = strings.Cut(failure.English, "Found: ")
		}
		if results[0].HasFailed() != (test.sign != "") || got != test.sign {
			t.Errorf("%+v: got %q and %+v", test, got, results[0].Failure)
		}
	}
}
