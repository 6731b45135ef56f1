package history

import "reprise.dev/reprise/batch/text"

// Pack joins items in as few lines of w columns as it can, and never breaks within an item.
func Pack(items []string, separator string, w int) (lines []string) {
	for _, item := range items {
		last := len(lines) - 1
		if last >= 0 && text.Width(lines[last]+separator+item) <= w {
			lines[last] += separator + item
		} else {
			lines = append(lines, text.Truncate(item, w))
		}
	}
	return lines
}
