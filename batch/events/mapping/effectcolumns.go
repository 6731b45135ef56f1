package mapping

// Columns of an effect that was sent. A mapping names them like those of events:
//
//	[columns]
//	evento_id   = { from = "metadata.event" }
//	tipo_efeito = { from = "template", translate = { order-paid = "notificar-vendedor" } }
//	enviado_em  = { from = "created", unit = "s" }
const (
	EffectKey     = "chave" // instead of the next three
	EffectEvent   = "evento_id"
	EffectKind    = "tipo_efeito"
	EffectPart    = "parte"
	EffectSentAt  = "enviado_em"
	EffectContent = "conteudo"
	EffectReceipt = "recibo"
)

// ReadEffects reads a mapping of sent effects. Its program may skip those that were not sent.
func ReadEffects(path string) (*Mapping, error) {
	return read(path, []string{
		EffectKey, EffectEvent, EffectKind, EffectPart, EffectSentAt, EffectContent, EffectReceipt,
	})
}

func (m *Mapping) ofEffects() bool { return m.columns[0] == EffectKey }
