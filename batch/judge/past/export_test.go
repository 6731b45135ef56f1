package past

// HoldFewKeys makes each chunk of events exhaust the memory of a comparison, until the returned function is called.
func HoldFewKeys() (restore func()) {
	usual := mostHeldBytes
	mostHeldBytes = 1
	return func() { mostHeldBytes = usual }
}
