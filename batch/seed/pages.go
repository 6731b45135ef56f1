package seed

import (
	"github.com/tidwall/gjson"
)

// pagedLists follows the lists whose pages do not say which is the last. Postmark's and Mailgun's logs give the number
// of all entries. Mailgun's events always have a next page, and end with an empty one.
type pagedLists struct {
	total int64
	// entries counts those of the files that give a total, by their digests, so that a page counts once.
	entries map[string]int64
	// counted and linked name the last file with a total, and the last one with only a link to a next page.
	counted, linked string
	hasEmptyPage    bool
}

// pageFacts is what one file says of its list.
type pageFacts struct {
	total, entries int64
	hasLink        bool
}

func (p *pageFacts) takeMember(name string, value gjson.Result) {
	switch name {
	case "TotalCount":
		p.total = max(p.total, value.Int())
	case "paging", "pagination":
		p.total = max(p.total, value.Get("total").Int())
		p.hasLink = value.Get("next").String() != ""
	}
}

// isEmptyPage recognises the page with which a list of Mailgun ends.
func isEmptyPage(file []byte) bool {
	if !gjson.ValidBytes(file) {
		return false
	}
	page := gjson.ParseBytes(file)
	isPaged := page.Get("paging").Exists() || page.Get("pagination").Exists()
	return isPaged && page.Get("items").IsArray() && !page.Get("items.0").Exists()
}

func (l *pagedLists) add(file File, page pageFacts) {
	if page.total > 0 {
		if l.entries == nil {
			l.entries = map[string]int64{}
		}
		l.entries[file.SHA256] = page.entries
		l.total = max(l.total, page.total)
		l.counted = file.Name
	} else if page.hasLink {
		l.linked = file.Name
	}
}

// judge names a list that lacks entries, and one that may.
func (l *pagedLists) judge(report *Report) {
	var entries int64
	for _, ofFile := range l.entries {
		entries += ofFile
	}
	if entries < l.total {
		report.Incomplete = append(report.Incomplete, l.counted)
	}
	if !l.hasEmptyPage {
		report.Unended = l.linked
	}
}
