package commission

import (
	"errors"
	"math"
	"strconv"
	"strings"
	"unsafe"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/message"
)

// payload holds the order's value in cents and the seller's share, both as written, because binary numbers cannot hold
// 1.15.
type payload struct {
	cents, share   string
	centsF, shareF float64 // as JavaScript reads them
}

// parse accepts the same payloads as the live consumer: an object whose valorCentavos satisfies Number.isInteger and
// whose percentual is a number. The last of repeated keys counts.
func parse(raw []byte) (payload, error) {
	if !gjson.ValidBytes(raw) {
		return payload{}, message.NewError(message.NotJSON())
	}
	// Not copied, because a payload may be large. Nothing refers to it after the projection; excerpt copies its text.
	object := gjson.Parse(unsafe.String(unsafe.SliceData(raw), len(raw)))
	if !object.IsObject() {
		return payload{}, message.NewError(message.NotObject())
	}
	var cents, share gjson.Result
	object.ForEach(func(key, value gjson.Result) bool {
		switch key.Str {
		case "valorCentavos":
			cents = value
		case "percentual":
			share = value
		}
		return true
	})
	p := payload{cents: cents.Raw, share: share.Raw}
	var err error
	if p.centsF, err = number("valorCentavos", cents); err != nil {
		return payload{}, err
	}
	if p.shareF, err = number("percentual", share); err != nil {
		return payload{}, err
	}
	if math.IsInf(p.centsF, 0) || p.centsF != math.Trunc(p.centsF) {
		return payload{}, message.NewError(message.NotWhole("valorCentavos", excerpt(p.cents)))
	}
	return p, nil
}

// number converts a JSON number like JavaScript: to the nearest double, infinite beyond their range.
func number(name string, r gjson.Result) (float64, error) {
	if !r.Exists() {
		return 0, message.NewError(message.Absent(name))
	}
	if r.Type != gjson.Number {
		return 0, message.NewError(message.NotNumber(name, excerpt(r.Raw)))
	}
	f, err := strconv.ParseFloat(r.Raw, 64)
	if err != nil && !errors.Is(err, strconv.ErrRange) {
		return 0, message.NewError(message.NotNumber(name, excerpt(r.Raw)))
	}
	return f, nil
}

// excerpt copies the beginning of a value: the payload's buffer is reused, but the reason of a poison event stays.
func excerpt(raw string) string {
	const most = 60
	if len(raw) > most {
		return raw[:most] + "…"
	}
	return strings.Clone(raw)
}
