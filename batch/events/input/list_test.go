package input

import (
	"bytes"
	"errors"
	"io"
	"strings"
	"testing"
)

// recordsOf returns the records of a table with a bar between their fields, and a question mark for a broken one.
func recordsOf(t *testing.T, text string, isProviderList bool) (records []string, assumed []error) {
	t.Helper()
	source, err := Open(t.Context(), "-", strings.NewReader(text), "")
	if err != nil {
		t.Fatal(err)
	}
	defer source.Close()
	source.IsProviderList = isProviderList
	source.Table, err = source.AsTable(nil, func([][]byte) []string { return nil })
	if err != nil {
		t.Fatal(err)
	}
	for {
		fields, _, fault, err := source.Table.Next()
		switch {
		case errors.Is(err, io.EOF):
			return records, source.Assumed()
		case err != nil:
			t.Fatal(err)
		case fault != nil:
			records = append(records, "?")
		default:
			records = append(records, string(bytes.Join(fields, []byte("|"))))
		}
	}
}

func TestP27_List_Totals(t *testing.T) {
	const table = "Kind,Order,Amount,Fee,Created\nFull,1,10.50,4,2026-10-14 12:00\nPart,2,20.00,5,2026-10-14 12:01\n"
	for text, isSkipped := range map[string]bool{
		table + "Total,,30.50,,":                    true,
		table + "Total,,1234.00,,\n,,,,\n\n":        true,
		table + "Total,,3050\n":                     true,
		table + "Grand total (2 refunds),,30.50,9,": true,
		table + "Soma,2,\"R$ 30,50\",BRL,":          true,
		table + ",,30.50,,":                         true,

		table + ",,20.00,,":                            false, // It has the amount of one line.
		table + ",3,,,":                                false, // The ids above add up to its id.
		table + ",3,30.50,,":                           false,
		table + "Total,4113,30.50,,":                   false,
		table + "Total 4113,,30.50,,":                  false,
		table + "Total,,30.50,,2026-10-14 12:02":       false,
		table + "Full,,30.50,,":                        false,
		table + "Total":                                false, // The file was cut off.
		table + "Total,,30.50,,,7":                     false,
		table + "Total,,30.50,,\nFull,3,1.00,1,today":  false,
		table + "Total,3,1.00,1,today\nTotal,,5.00,,":  false, // Real lines have that word.
		"Order,Amount\n1,10.00\n,10.00":                false,
		table + "Total,,30.50,,\n\"Full,3,1.00,1,soon": false,
	} {
		records, assumed := recordsOf(t, text, true)
		ofArchive, _ := recordsOf(t, text, false)
		skipped := len(ofArchive) - len(records)
		if (skipped == 1) != isSkipped || len(assumed) != skipped {
			t.Errorf("%q gives %q, and says %v", text, records, assumed)
		}
	}
}

func TestP27_List_MarkedIDs(t *testing.T) {
	const table = "a,b\n=\"007\",'007\n\"=\"\"008\"\"\",'ch_a\n't Hart,'twas\n'7',=A1\n"
	for isProviderList, want := range map[bool]string{
		true:  `007|007 008|ch_a 't Hart|'twas '7'|=A1`,
		false: `? ="008"|'ch_a 't Hart|'twas '7'|=A1`,
	} {
		if records, _ := recordsOf(t, table, isProviderList); strings.Join(records, " ") != want {
			t.Errorf("as a provider's list %v: got %q, want %q", isProviderList, records, want)
		}
	}
}
