package review

import (
	"cmp"
	"strings"

	"reprise.dev/reprise/batch/record/addresses"
	"reprise.dev/reprise/batch/record/facts"
)

// This file reads what is at stake from an effect's content.

// largestRead is the size of the largest content that a list reads, because it does so for every frame.
const largestRead = 16 << 10

// contentStake has the addresses in a content, and its numbers with their currencies and names. It leaves out those
// that are called ids, and does not guess which of the others is the amount.
type contentStake struct {
	addresses []string
	numbers   facts.Sums
}

func stakeOf(content []byte) (stake contentStake) {
	if len(content) > largestRead {
		return stake
	}
	stake.addresses = addresses.In(content)
	stake.numbers = facts.AmountsIn(content)
	return stake
}

// recipient returns the addresses in an effect. Without one, the key of its row says best whom it concerns.
func (m *Model) recipient(it item) string {
	return cmp.Or(strings.Join(stakeOf(it.Told).addresses, ", "), m.about.Value[it.Key].Order)
}

// sentKey returns the key under which the provider's log has an effect.
func (m *Model) sentKey(it item) string { return cmp.Or(m.about.Value[it.Key].SentKey, it.Key) }
