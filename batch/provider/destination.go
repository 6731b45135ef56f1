package provider

import (
	"crypto/sha256"
	"fmt"
	"net/url"
	"strings"

	"reprise.dev/reprise/batch/slips"
)

// Destination is a digest of where the provider's requests go. It is equal for a step and a handler's kind that have
// the same URL, command or named provider. It is empty for a step whose statement or transport is its own.
func (c Config) Destination() string {
	place := strings.Join(c.Command, "\x00")
	switch address, err := url.Parse(c.URL); {
	case c.URL != "" && err == nil && address.Host != "":
		place = strings.ToLower(address.Host) + strings.TrimRight(address.Path, "/")
	case c.URL != "":
		place = c.URL
	case place != "":
	case c.Step == nil:
		place = "provider " + c.Name
	case c.Step.Provider != "":
		place = "provider " + c.Step.Provider
	default:
		return ""
	}
	sum := sha256.Sum256([]byte(place))
	return fmt.Sprintf("%x", sum[:8])
}

// OfStep returns nil unless the provider serves a step of a repair file.
func (p *Provider) OfStep() *slips.Step { return p.Step }
