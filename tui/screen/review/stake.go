package review

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/tui/text"
)

// This file reads what is at stake from an effect's content. Teams name their members freely, so it goes by the values.

// largestRead is the size of the largest content that a list reads, because it does so for every frame.
const largestRead = 16 << 10

var (
	// address matches a mail address, an international phone number or an IBAN.
	address = regexp.MustCompile(`^(.*<)?[^@\s]+@[^@\s]+$|^(\w+:)?\+[0-9][0-9 ()-]{6,}$|^[A-Z]{2}[0-9]{2}[A-Z0-9 ]{11,}$`)
	// decimalText matches an amount that is sent as a text, so that it is not rounded.
	decimalText = regexp.MustCompile(`^-?[0-9]+[.,][0-9]+$`)
)

// contentStake has the addresses in a content, and its numbers with their names. It leaves out those that are
// called ids, and does not guess which of the others is the amount.
type contentStake struct{ addresses, numbers []string }

func stakeOf(content []byte) (stake contentStake) {
	if len(content) <= largestRead {
		stake.add("", gjson.ParseBytes(content))
	}
	return stake
}

func (s *contentStake) add(name string, value gjson.Result) {
	switch {
	case value.IsObject(), value.IsArray():
		value.ForEach(func(member, inner gjson.Result) bool {
			s.add(cmp.Or(member.Str, name), inner)
			return true
		})
	case value.Type == gjson.Number && text.NamesIdentifier(name):
	case value.Type == gjson.Number, decimalText.MatchString(value.Str):
		s.numbers = append(s.numbers, strings.TrimSpace(cmp.Or(value.Str, value.Raw)+" "+name))
	case address.MatchString(value.Str) && !slices.Contains(s.addresses, value.Str):
		s.addresses = append(s.addresses, value.Str)
	}
}

// recipient returns the addresses in an effect. Without one, the key of its row says best whom it concerns.
func (m *Model) recipient(it item) string {
	return cmp.Or(strings.Join(stakeOf(it.Told).addresses, ", "), m.about.Value[it.Key].Order)
}

// sentKey returns the key under which the provider's log has an effect.
func (m *Model) sentKey(it item) string { return cmp.Or(m.about.Value[it.Key].SentKey, it.Key) }
