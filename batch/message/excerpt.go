package message

// Excerpt returns the beginning of a foreign text.
func Excerpt(text string) string {
	const most = 200 // characters
	characters := 0
	for i := range text {
		if characters == most {
			return text[:i] + "…"
		}
		characters++
	}
	return text
}
