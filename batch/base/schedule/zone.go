package schedule

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/batch/base/when"
	"reprise.dev/reprise/schema/bilingual"
)

// hostsOwn are names that mean another zone on each host.
var hostsOwn = []string{"Local", "localtime", "posixrules"}

// Zone finds a time zone by a name that means the same on every host; "" is UTC.
func Zone(name string) (*time.Location, error) {
	if strings.EqualFold(name, "UTC") || name == "Z" {
		return time.UTC, nil
	}
	zone, err := time.LoadLocation(name)
	if err != nil || slices.Contains(hostsOwn, name) {
		return nil, bilingual.Errorf("%q is not a time zone", "%q não é um fuso horário", name)
	}
	return zone, nil
}

// Rules names a zone with a digest of its clocks from 2020 to 2037: hosts with zone data of different years may
// disagree about them.
func Rules(zone *time.Location) string {
	sum := sha256.New()
	var line []byte
	var previous time.Duration
	until := time.Date(2038, time.January, 1, 0, 0, 0, 0, time.UTC)
	for day := time.Date(2020, time.January, 1, 0, 0, 0, 0, time.UTC); day.Before(until); day = day.AddDate(0, 0, 1) {
		if offset := when.Offset(day, zone); line == nil || offset != previous {
			line, previous = fmt.Appendln(nil, offset), offset
		}
		sum.Write(line)
	}
	return fmt.Sprintf("%s (tzdata %s)", zone, hex.EncodeToString(sum.Sum(nil)[:4]))
}
