package listfile

import (
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/events/input"
	"reprise.dev/reprise/schema/bilingual"
)

// Pages follows what some files say of the pages of their list. Most pages say whether they are the last. Postmark's and
// Mailgun's logs give the number of all entries. Mailgun's events always have a next page, and end with an empty one.
type Pages struct {
	// continued names the files that have a next page.
	continued []string
	total     int64
	// entries counts those of the files that give a total, by their identities, so that a page counts once.
	entries map[string]int64
	// counted names the last file with a total.
	counted     string
	hasLastPage bool
}

// ErrUnprovenSequence is the remark on the files that [Pages.Unproven] counts.
var ErrUnprovenSequence = bilingual.New(
	"a file has a next page, and another one is a last page: check that none between them is missing",
	"um arquivo tem próxima página, e outro é uma última página: confira se não falta nenhuma entre elas")

// isEmptyPage recognises the page with which a list of Mailgun ends.
func isEmptyPage(file []byte) bool {
	if !gjson.ValidBytes(file) {
		return false
	}
	page := gjson.ParseBytes(file)
	isPaged := page.Get("paging").Exists() || page.Get("pagination").Exists()
	return isPaged && page.Get("items").IsArray() && !page.Get("items.0").Exists()
}

// AddEmpty takes a file that [File.IsEmptyPage].
func (p *Pages) AddEmpty() { p.hasLastPage = true }

// Add takes a file that was read to its end. Files with the same identity have the same entries.
func (p *Pages) Add(name, identity string, page *input.Values, entries int64) {
	if page.More && page.Total == 0 {
		p.continued = append(p.continued, name)
	}
	p.hasLastPage = p.hasLastPage || (page.Last && page.Total == 0)
	if page.Total > 0 {
		if p.entries == nil {
			p.entries = map[string]int64{}
		}
		p.entries[identity] = entries
		p.total = max(p.total, page.Total)
		p.counted = name
	}
}

// Incomplete names the files whose list surely has more entries.
func (p *Pages) Incomplete() (names []string) {
	if !p.hasLastPage {
		names = append(names, p.continued...)
	}
	var entries int64
	for _, ofFile := range p.entries {
		entries += ofFile
	}
	if entries < p.total {
		names = append(names, p.counted)
	}
	return names
}

// Unproven counts the files whose next page may or may not be among the others.
func (p *Pages) Unproven() int64 {
	if !p.hasLastPage {
		return 0
	}
	return int64(len(p.continued))
}
