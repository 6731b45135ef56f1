package sentkey

import "testing"

func TestP1_KeyOfTheNextRequest(t *testing.T) {
	const first = "7167bbcd5f89e27d354acbc9079fc7c8"
	const second = "f46cd3ab7ea1748841ab0ed836301731"
	for name, tried := range map[string]struct {
		History
		want string
	}{
		"new":                        {History{Mark: "m"}, first},
		"without a mark":             {History{}, ""},
		"refused":                    {History{Mark: "m", Stored: first, WasTried: true, Refusals: 1}, first},
		"refused, and that's stored": {History{Mark: "m", Stored: first, WasTried: true, Refusals: 1, RenewsKeys: true}, second},
		"in doubt":                   {History{Mark: "m", Stored: "s", MayHaveActed: true, Refusals: 1, RenewsKeys: true}, "s"},
		"in doubt under its own key": {History{WasTried: true, MayHaveActed: true, Refusals: 1, RenewsKeys: true}, ""},
		"lost by a restore":          {History{Mark: "m", MayHaveActed: true, WasRestored: true}, first},
		"its receipt has failed":     {History{Mark: "m", Stored: first, WasTried: true, Failures: 1}, second},
		"failed without a contract":  {History{MayHaveActed: true, WasTried: true, WasRestored: true, Failures: 1}, ""},
		"the resend of a failure lost by a restore": {
			History{Mark: "m", MayHaveActed: true, WasTried: true, WasRestored: true, Failures: 1}, second,
		},
		"its resend lost by a restore": {
			History{Mark: "m", MayHaveActed: true, WasTried: true, WasRestored: true, Refusals: 1, RenewsKeys: true}, second,
		},
	} {
		tried.Key = "k"
		if got := tried.Next(); got != tried.want {
			t.Errorf("%s: got %q, want %q", name, got, tried.want)
		}
	}
}
