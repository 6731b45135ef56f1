package screen

import (
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/layout"
)

// Answer shows a stored answer of a provider. Reprise wraps a refusal in members of its own, whose names are
// Portuguese. They become words, and only what the provider has sent is shown as JSON.
func (e *Env) Answer(stored []byte, w int) layout.Block {
	members := gjson.ParseBytes(stored).Map()
	reason := members["motivo"]
	answer := members["resposta"]
	isRepeated := members["repetida"].Bool()
	for _, own := range []string{"motivo", "resposta", "repetida"} {
		delete(members, own)
	}
	if !reason.Exists() || len(members) > 0 {
		return e.JSON(stored, w)
	}
	said, _ := e.Reason(Excerpt(reason.String()))
	if isRepeated {
		said += e.S(bilingual.Text{
			"; the provider has repeated an earlier answer", "; o provedor repetiu uma resposta anterior",
		})
	}
	out := e.Paragraph(text.CleanLine(said), e.Theme.Text, w)
	if answer.Exists() {
		out = append(out, e.Answer([]byte(answer.Raw), w)...)
	}
	return out
}
