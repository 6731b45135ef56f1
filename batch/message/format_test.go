package message_test

import (
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"reprise.dev/reprise/batch/base/when"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/schema/bilingual"
)

func TestFormats(t *testing.T) {
	t.Parallel()
	const en, pt = message.English, message.Portuguese
	late := message.ClocksDiffer(72 * time.Hour)
	for _, c := range [][2]string{
		{message.Duration(90 * time.Second), "1m30s"},
		{message.Duration(36 * time.Hour), "36h"},
		{message.Duration(-76 * time.Hour), "-3d4h"},
		{message.Took(1504 * time.Millisecond), "1.5s"},
		{message.Took(90_400 * time.Millisecond), "1m30s"},
		{message.Of(bilingual.Errorf("for %s", "por %s", 5*time.Minute)).In(pt, nil), "por 5m"},
		{late.In(en, nil), strings.Replace(late.String(), "72h", "3 days", 1)},
		{message.Decimal("-0.05", en), "-0.05"},
		{message.Decimal("1234567890123456789.01", pt), "1.234.567.890.123.456.789,01"},
		{message.Decimal("1000", en), "1,000"},
		{message.Label("Needs a person")[pt], "Exige ação"},
	} {
		if c[0] != c[1] {
			t.Errorf("got %q, want %q", c[0], c[1])
		}
	}
	if !strings.Contains(late.String(), "72h") {
		t.Errorf("the text for programs changed: %s", late)
	}
}

// TestFormats_ReadBack: what is printed can be typed.
func TestFormats_ReadBack(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		unit := rapid.SampledFrom([]time.Duration{time.Millisecond, 1001 * time.Millisecond, time.Hour}).Draw(t, "unit")
		d := unit * time.Duration(rapid.IntRange(-1e6, 1e6).Draw(t, "units"))
		if read, err := when.Duration(message.Duration(d)); read != d || err != nil {
			t.Fatalf("%s is read as %s, %v", message.Duration(d), read, err)
		}
	})
	for _, zone := range []*time.Location{time.UTC, time.FixedZone("-03", -3*3600), time.FixedZone("CET", 3600)} {
		at := time.Date(2026, 10, 3, 0, 0, 0, 0, zone)
		for _, layout := range []message.Layout{message.DateSecond, message.DateMinute, message.DateOnly} {
			for _, l := range []message.Language{message.English, message.Portuguese} {
				said := layout.Format(at.UTC(), l, zone)
				if read, err := when.Parse([]byte(said), when.DayFirst, zone); !read.At.Equal(at) || err != nil {
					t.Errorf("%s is read as %s, %v", said, read.At, err)
				}
			}
		}
	}
}
