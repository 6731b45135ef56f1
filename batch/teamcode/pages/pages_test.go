package pages_test

import (
	"testing"

	"reprise.dev/reprise/batch/teamcode/jq"
	"reprise.dev/reprise/batch/teamcode/pages"
)

func decoded(t *testing.T, text string) map[string]any {
	t.Helper()
	value, err := jq.Decode([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return value.(map[string]any)
}

func TestP27_AFullPageMayGoOn(t *testing.T) {
	for body, want := range map[string]string{
		`{"items": [1, 2]}`: "limit = 2",
		`{"items": [1, 2], "paging": {"first": "/1", "last": "/1", "next": "/2"}}`: "limit = 2",
		`{"items": [1]}`:                       "",
		`{"items": [1, 2], "next_page": null}`: "",
		`{"items": [1, 2], "has_more": false}`: "",
	} {
		if got := pages.Next(`.body.items[]`, pages.Answer{Body: decoded(t, body), Limit: 2}); got != want {
			t.Errorf("%s: got %q, want %q", body, got, want)
		}
	}
}

func TestP27_SavedPages(t *testing.T) {
	for envelope, want := range map[string]pages.Saved{
		`{"page": 1, "total_pages": 2, "links": [{"rel": "next"}]}`: {HasNext: true},
		`{"paging": {"next": {"after": "4"}}}`:                      {HasNext: true},
		`{"paging": {"first": "/1", "last": "/9", "next": "/2"}}`:   {HasNext: true},
		`{"_links": {"next": {"href": "/2"}}}`:                      {HasNext: true},
		`{"_metadata": {"self": "/1", "next": "/2"}}`:               {HasNext: true},
		`{"next_page_url": "/2"}`:                                   {HasNext: true},
		`{"meta": {"next_page_url": "/2"}}`:                         {HasNext: true},
		`{"response_metadata": {"next_cursor": "a"}}`:               {HasNext: true},
		`{"TotalCount": 3}`:                                         {Total: 3},
		`{"pagination": {"total": 3}}`:                              {Total: 3},
		`{"page": 2, "total_pages": 2}`:                             {},
		`{"_metadata": {"self": "/1", "next": "/1"}}`:               {},
		`{"has_more": false, "total": 900}`:                         {},
	} {
		if got := pages.OfSaved(decoded(t, envelope)); got != want {
			t.Errorf("%s: got %+v, want %+v", envelope, got, want)
		}
	}
}
