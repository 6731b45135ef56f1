package mapping

import (
	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/schema/bilingual"
)

// The values of [Field.Scale].
const (
	scaleISO     = "iso"
	scaleEarlier = "earlier"
)

// ErrEarlierScale is the note on amounts that continue an archive of an earlier release.
var ErrEarlierScale = bilingual.New(
	`amounts in a currency such as COP or IDR are read as whole units, as an earlier release archived them with this `+
		`mapping, and not as the minor units of ISO 4217; scale = "earlier" or "iso" in the mapping settles it, `+
		`and a source then needs "reprise source accept"`,
	`valores em moedas como COP ou IDR são lidos em unidades inteiras, como uma versão anterior os arquivou com este `+
		`mapeamento, e não nas subunidades da ISO 4217; scale = "earlier" ou "iso" no mapeamento resolve isso, `+
		`e uma fonte precisa então de "reprise source accept"`)

// digits returns the decimal digits of a currency. An archive never gets a second scale for one unasked.
func (f Field) digits(d *decode.Decoder, currency string) (int, *value.Fault) {
	iso, wrong := value.CurrencyDigits(currency)
	earlier, unknown := value.DisplayDigits(currency)
	switch {
	case wrong != nil || unknown != nil || iso == earlier || f.Scale == scaleISO:
		return iso, wrong
	case f.Scale == scaleEarlier:
		return earlier, nil
	case d.Past == decode.NoMapping:
		return iso, nil
	case d.Past == decode.ThisMapping:
		d.Count(ErrEarlierScale)
		return earlier, nil
	}
	return 0, value.Faultf(value.CodeNumber,
		`%s has %d decimal places, but an earlier release gave it none, and may have archived such amounts. `+
			`Say in the mapping whether to continue them (scale = "earlier") or to follow ISO 4217 (scale = "iso")`,
		`%s tem %d casas decimais, mas uma versão anterior não lhe dava nenhuma, e pode ter arquivado valores assim. `+
			`Diga no mapeamento se é para continuá-los (scale = "earlier") ou seguir a ISO 4217 (scale = "iso")`,
		currency, iso)
}
