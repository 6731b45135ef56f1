package cmd

import (
	"regexp"
	"strings"
	"testing"

	"github.com/tidwall/gjson"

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
				"replay show " + check: {"by fee -30 EUR, fee -400 JPY"},
				"replay approve --dry-run " + check: {
					"change orders 1 fee (EUR) 730 700 -30", "1 fee (JPY) 5,400 5,000 -400", "send receipt 1 total EUR — 7.00",
					"1 total JPY — 5,000", "send corrigir 1 EUR 7.30 7.00 -0.30", "1 JPY 5,400 5,000 -400",
					`{"told":{"cents":730,"currency":"EUR"},"true":{"cents":700,"currency":"EUR"}}`,
				},
				"replay diff " + check:                        {"from fee 730 EUR to fee 700 EUR; from fee 5,400 JPY to fee 5,000 JPY", "fee -400 JPY"},
				"replay diff --mismatched " + check:           {"EUR 7.30", "JPY 5,000"},
				"effects --outcome applied --replay " + check: {"total EUR 7.00; total JPY 5,000"},
				"report " + check:                             {"fee -400 JPY"},
				"verify":                                      {"EUR 7.30 recorded, EUR 7.00 by this code"},
				"status --metrics":                            {`reprise_check_amount{currency="EUR",schedule="nightly"} 30`},
			} {
				shown := m.run(strings.Fields(command)...).out
				wantCells(t, shown, phrases...)
				wantNoMixedSum(t, shown, "5,700", "6,130", "430")
			}
			wantNoMixedSum(t, m.want(exitDone, "replay", "show", check, "--json").out, `"-?430`)
			shown := m.want(exitDone, "replay", "approve", check, "--dry-run", "--json").out
			for _, total := range []string{"Totals.ChangedBefore", "Told.0.Told", "Simulation.Verdict.Left.Amount"} {
				if got := gjson.Get(shown, total).Raw; got != "null" {
					t.Errorf("%s is %s, want null", total, got)
				}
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
	wantPhrases(t, m.run("status").out, "fee -650 CHF", "fee +700 EUR")
	wantCells(t, m.want(exitDone, "replay", "approve", "--dry-run", check).out, "1 fee (EUR) 0 700", "fee (CHF) 650 0")
}

func TestCurrencies_InAPartOfTheKey(t *testing.T) {
	m := newTeam(t, "")
	m.configure(`key = "id"`, `key_columns = ["id", "currency"]`)
	m.exec(`alter table fees add currency text not null, drop constraint fees_pkey, add primary key (id, currency)`)
	m.bill("ann/EUR", 7000, "", 2)
	m.bill("ann/JPY", 50000, "", 2)
	m.replay("all", "1:2")
	wantCells(t, m.want(exitDone, "replay", "approve", "all", "--dry-run").out, "1 fee (EUR) 700", "1 fee (JPY) 5,000")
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
		"replay show " + check:              {"by fee -8 CHF", "missing rows are in no sum"},
		"replay approve --dry-run " + check: {"create orders 2 in unknown currencies"},
		"replay diff " + check:              {"in unknown currencies"},
		"verify":                            {"98 CHF"},
	} {
		shown := m.run(strings.Fields(command)...).out
		wantCells(t, shown, phrases...)
		wantNoMixedSum(t, shown, "5,700", "5,692")
	}
}

func TestCurrencies_ScaleAColumnOfCents(t *testing.T) {
	m := newChargingTeam(t, "")
	m.configure(`columns = { fee = ""`, `places = 2, columns = { cents = ""`, `measure = "fee"`, `measure = "cents"`)
	m.exec(`alter table fees rename fee to cents`)
	m.deploy(strings.Replace(billingProgram, "fee:", "cents:", 1))
	m.bill("K-1", 2555, "EUR", 2)
	m.bill("K-2", 5000, "JPY", 2)
	m.exec(`insert into fees values ('K-1', 1, 255, '', 'EUR'), ('K-2', 1, 500, '', 'JPY')`)
	check := m.check(2)
	m.pass(status.Check)
	wantCells(t, m.run("status").out, "+EUR 23.00, +JPY 4,500")
	wantCells(t, m.run("replay", "diff", check).out, "K-1 EUR 2.55 EUR 25.55 +EUR 23.00", "K-2 JPY 500 JPY 5,000")
	wantCells(t, m.run("replay", "diff", check, "--export", "csv").out, "255,2555,2300")
}
