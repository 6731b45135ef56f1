// Package seed records effects in the ledger that were sent before it existed, from a provider's export or a log. A
// replay then sends only the missing ones. A period without a source can be marked as uncertain, so that a person
// decides. Package matcher judges the lines of a log without event ids.
//
// # Values that no flag names
//
// If flags name some values of a column, the others count as sent if they are known successes. With only --not-sent
// they also do if they are all alike and no failure. Otherwise the seed stops, so that a 503 is not recorded after
// "--not-sent code=500". A line that --sent names is rejected if it also has a known failure.
//
// A provider's export with receipts and statuses such as "delivered" is judged by those. Its other columns are only
// named, unless they hold words of failure.
package seed
