package seed

import (
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/importer/input"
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

// isEmptyPage recognises the page with which a list of Mailgun ends.
func isEmptyPage(file []byte) bool {
	if !gjson.ValidBytes(file) {
		return false
	}
	page := gjson.ParseBytes(file)
	isPaged := page.Get("paging").Exists() || page.Get("pagination").Exists()
	return isPaged && page.Get("items").IsArray() && !page.Get("items.0").Exists()
}

func (l *pagedLists) add(file File, page *input.Values, entries int64) {
	if page.Total > 0 {
		if l.entries == nil {
			l.entries = map[string]int64{}
		}
		l.entries[file.SHA256] = entries
		l.total = max(l.total, page.Total)
		l.counted = file.Name
	} else if page.HasLink {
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
