package cmd

import (
	"regexp"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
)

// wantNoMixedSum fails if some output has one of the sums that only adding euros to yen can give.
func wantNoMixedSum(t *testing.T, output string, sums ...string) {
	t.Helper()
	mixed := regexp.MustCompile(`(^|[^0-9:.,])(` + strings.Join(sums, "|") + `)\b`)
	if found := mixed.FindString(output); found != "" {
		t.Errorf("%q adds two currencies:\n%s", found, output)
	}
}

func TestCurrencies_AreNeverAdded(t *testing.T) {
	t.Parallel()
	for name, place := range map[string]func(*team){
		"in the state": func(*team) {},
		"in a column of the team": func(m *team) {
			m.configure(`, currency = "" }`, ` }`)
			m.deploy(strings.Replace(billingProgram, `, currency: $paid.currency`, "", 1))
		},
	} {
		t.Run(name, func(t *testing.T) {
			m := newChargingTeam(t, "")
			place(m)
			m.cover("receipt")
			m.attempt(m.bill("K-1", 700, "EUR", 2), notify, "", 30)
			m.attempt(m.bill("K-2", 5000, "JPY", 2), notify, "", 400)
			m.writeRow("K-1", 30)
			m.writeRow("K-2", 400)
			check := m.check(2)
			m.pass(status.Check)
			for command, phrases := range map[string][]string{
				"replay show " + check: {"by -EUR 30, -JPY 400"},
				"replay approve --dry-run " + check: {
					"fee from EUR 730 to EUR 700; from JPY 5,400 to JPY 5,000", "total.cents 700 EUR; total.cents 5,000 JPY",
					"(cents 700 EUR; cents 5,000 JPY, in place of cents 730 EUR; cents 5,400 JPY)",
				},
				"replay diff " + check:                        {"from EUR 730 to EUR 700; from JPY 5,400 to JPY 5,000", "-JPY 400"},
				"replay diff --mismatched " + check:           {"730 EUR", "5,000 JPY"},
				"effects --outcome applied --replay " + check: {"total.cents 700 EUR; total.cents 5,000 JPY"},
				"report " + check:                             {"-400 JPY"},
				"verify":                                      {"EUR 730 recorded, EUR 700 by this code"},
			} {
				shown := m.run(strings.Fields(command)...).out
				wantPhrases(t, shown, phrases...)
				wantNoMixedSum(t, shown, "5,700", "6,130", "430")
			}
			if found := m.verdict(check).Left; found.Amount != "-430" || found.Absolute != "430" {
				t.Errorf("the released fields must keep their values: %+v", found)
			}
			shown := m.want(exitDone, "replay", "approve", check, "--dry-run", "--json").out
			if preview := decode[record.ApprovalPreview](t, shown); preview.Totals.ChangedBefore != "6130" ||
				preview.Told[0].Told != "6130" {
				t.Errorf("the released fields must keep their values: %+v", preview)
			}
		})
	}
}

func TestCurrencies_OfARowThatHasTheWrongOne(t *testing.T) {
	m := newChargingTeam(t, "")
	m.bill("K-1", 700, "EUR", 2)
	m.exec(`insert into fees values ('K-1', 1, 650, '', 'CHF')`)
	check := m.check(2)
	m.pass(status.Check)
	wantPhrases(t, m.run("status").out, "-CHF 650", "+EUR 700")
	m.answers("replay approve --dry-run "+check, exitDone, "from CHF 650 to CHF 0; from EUR 0 to EUR 700")
}

func TestCurrencies_InAPartOfTheKey(t *testing.T) {
	m := newTeam(t, "")
	m.configure(`key = "id"`, `key_columns = ["id", "currency"]`)
	m.exec(`alter table fees add currency text not null, drop constraint fees_pkey, add primary key (id, currency)`)
	m.bill("ann/EUR", 7000, "", 2)
	m.bill("ann/JPY", 50000, "", 2)
	m.replay("all", "1:2")
	m.answers("replay approve all --dry-run", exitDone, "new orders: 2; fee EUR 700; JPY 5,000")
}

func TestCurrencies_OfMissingRowsHaveNoSumIfOnlyARowNamesThem(t *testing.T) {
	m := newChargingTeam(t, "")
	m.configure(`, currency = "" }`, ` }`)
	m.deploy(strings.Replace(billingProgram, `, currency: $paid.currency`, "", 1))
	m.bill("K-1", 700, "EUR", 2)
	m.bill("K-2", 5000, "JPY", 2)
	m.bill("K-3", 90, "CHF", 2)
	m.writeRow("K-3", 8)
	check := m.check(2)
	m.pass(status.Check)
	for command, phrases := range map[string][]string{
		"replay show " + check:              {"by -CHF 8", "missing rows are in no sum"},
		"replay approve --dry-run " + check: {"new orders: 2; fee in unknown currencies"},
		"replay diff " + check:              {"in unknown currencies"},
		"verify":                            {"CHF 98"},
	} {
		shown := m.run(strings.Fields(command)...).out
		wantPhrases(t, shown, phrases...)
		wantNoMixedSum(t, shown, "5,700", "5,692")
	}
}
