// Package money adds up amounts exactly, and never adds two currencies. Approvals, findings, diffs, the review queue
// and the plans of repair files all go through it.
//
// Teams name their members and columns freely, so a currency is recognised by the name of its member: see
// [CurrencyOf]. Amounts that have no such member are summed under the empty currency.
//
// # An example
//
// Three charges have the contents {"cents": 700, "currency": "EUR"}, {"cents": 5000, "currency": "JPY"} and
// {"cents": 50, "currency": "EUR"}. Their [Sums] are 750 in EUR and 5000 in JPY. Their name says that they count minor
// units, so their [Notation] shows them as EUR 7.50 and JPY 5,000.
package money
