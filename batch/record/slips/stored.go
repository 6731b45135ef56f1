package slips

// isRetired reports whether only a stored plan can have the name. Releases 0.7.0 and 0.8.0 compared the results of
// typed parameters with those of 0.6.0. A repair keeps its types, so those findings stand for no harm. Release
// 0.8.0 asked about an unlisted request of "like", whose answer is now judged when it comes.
func (n Name) isRetired() bool {
	return n == "doubt:converted-value" || n == "doubt:untyped-parameter" || n == "doubt:any-success"
}
