package provider

import (
	"crypto/sha256"
	"fmt"
	"net/url"
	"strings"

	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/batch/teamcode/jq"
)

// constantPathOf returns the first path that a request program appends to the URL, up to its first computed part.
func constantPathOf(program string) string {
	for _, request := range jq.OutlineOf(program).Results {
		if path, hasPath := request["path"]; hasPath {
			return strings.Trim(path[:strings.IndexAny(path+"?", "?"+jq.Computed)], "/")
		}
	}
	return ""
}

// Destinations are digests of where the provider's requests go. A step and a handler's kind share one if they have the
// same URL, command or named provider. A step whose statement or transport is its own has none.
func (c Config) Destinations() (digests []string) {
	var places []string
	switch address, err := url.Parse(c.URL); {
	case c.URL != "" && err == nil && address.Host != "":
		base := strings.ToLower(address.Host) + strings.TrimRight(address.Path, "/")
		places = append(places, base)
		if path := constantPathOf(c.Request); path != "" {
			places = append(places, base+"/"+path)
		}
	case c.URL != "":
		places = append(places, c.URL)
	case len(c.Command) > 0:
		places = append(places, strings.Join(c.Command, "\x00"))
	case c.Step == nil:
		places = append(places, "provider "+c.Name)
	case c.Step.Provider != "":
		places = append(places, "provider "+c.Step.Provider)
	}
	for _, place := range places {
		digests = append(digests, digestOfPlace(place))
	}
	return digests
}

// HostDigest is the same for all providers whose URLs have one host. It is empty for a provider without a URL.
func (c Config) HostDigest() string {
	address, err := url.Parse(c.URL)
	if err != nil || address.Host == "" {
		return ""
	}
	return digestOfPlace(strings.ToLower(address.Host))
}

func digestOfPlace(place string) string {
	sum := sha256.Sum256([]byte(place))
	return fmt.Sprintf("%x", sum[:8])
}

// OfStep returns nil unless the provider serves a step of a repair file.
func (p *Provider) OfStep() *slips.Step { return p.Step }
