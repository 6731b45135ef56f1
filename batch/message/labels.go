package message

import (
	"cmp"

	"reprise.dev/reprise/schema/bilingual"
)

// Label returns, by its English text, a heading that reports share with commands and the dashboard. An unknown one
// stays English.
func Label(english string) bilingual.Text {
	return bilingual.Text{english, cmp.Or(labels[english], english)}
}

var labels = map[string]string{
	"Effects":                 "Efeitos",
	"Good to know":            "Bom saber",
	"Needs a person":          "Exige ação",
	"Next":                    "Próximos",
	"Not finished":            "Em aberto",
	"Progress":                "Andamento",
	"Sent with another value": "Enviados com outro valor",
	"applied":                 "aplicados",
	"approved by":             "aprovado por",
	"effect":                  "efeito",
	"events":                  "eventos",
	"failures":                "falhas",
	"findings":                "achados",
	"kind":                    "tipo",
	"mode":                    "modo",
	"pending":                 "pendentes",
	"reason":                  "motivo",
	"refused":                 "recusados",
	"requested by":            "solicitado por",
	"sent":                    "enviado",
	"suppressed":              "suprimidos",
	"uncertain":               "incertos",
	"verdict":                 "veredito",
	"would apply":             "seriam aplicados",
	"computed":                "calculados",
	"written":                 "gravados",
	"schedule":                "agendamento",
}
