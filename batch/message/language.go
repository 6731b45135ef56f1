package message

// Language is a language of the catalogue.
type Language int

// The languages.
const (
	English Language = iota
	Portuguese
	languages
)
