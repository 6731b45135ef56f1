package formats

import (
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/events/input"
	"reprise.dev/reprise/schema/bilingual"
)

// OfDocuments returns the stated format, else that of most of the first documents of a table or topic, of which there
// is one at least: a stray message must not decide how a source is read for good.
func OfDocuments(name, stated string, documents [][]byte) (*decode.Format, error) {
	first := gjson.ParseBytes(documents[0])
	if stated == decode.Native.Name && !decode.Native.Matches(first) || stated == decode.CSV.Name {
		return carriedFormat, nil
	}
	if stated != "" && stated != FormatAuto {
		return Named(stated)
	}
	var best *decode.Format
	votes := map[*decode.Format]int{}
	for _, text := range documents {
		if f := formatOf(&input.Source{Name: name}, gjson.ParseBytes(decode.Unframed(text))); f != nil {
			if votes[f]++; votes[f] > votes[best] {
				best = f
			}
		}
		if votes[best] == peekLines {
			break
		}
	}
	switch {
	case best != nil:
		return best, nil
	case isTombstone(first):
		return kcatFormat, nil
	}
	return nil, unknown(name, bilingual.Errorf(
		"a table with the columns %s; give the source a mapping (\"reprise import --propose\" writes one for an export)",
		"uma tabela com as colunas %s; dê um mapping à fonte (\"reprise import --propose\" escreve um para uma exportação)",
		value.Printable(keysOf(first), mostNames)))
}
