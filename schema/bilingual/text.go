package bilingual

// Text is one text, or one format, in English and in Portuguese.
type Text [2]string
