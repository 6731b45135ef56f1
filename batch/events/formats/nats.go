package formats

import (
	"bufio"
	"bytes"
	"encoding/base64"
	"encoding/json"
	"net/textproto"
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/schema/bilingual"
)

// natsFormat is a team's own JSON in NATS JetStream messages. The subject is CATEGORY.ORDER.TYPE.
var natsFormat = &decode.Format{
	Name:       "nats",
	Categories: true,
	Matches:    nothing,
	Rule: bilingual.New(
		"posicao: seq; versao: the payload's, else counted per order",
		"posicao: seq; versao: a do payload, senão contada por pedido",
	),
	Decode: func(c *decode.Document, r *decode.Row) {
		if !ownMessage(c, "NATS") {
			return
		}
		message(c, r)
		if parts := strings.Split(c.Topic, "."); len(parts) == 3 && parts[1] != "" {
			c.Aggregate(r, parts[0], []byte(parts[1]), decode.KeyCategory)
			r.Kind = []byte(parts[0] + "." + parts[2])
		} else {
			c.Fail(value.CodeUnsupported,
				"subject %s is not CATEGORY.ORDER.TYPE; describe it with a mapping",
				"o subject %s não é CATEGORIA.PEDIDO.TIPO; descreva-o com um mapeamento",
				value.Excerpt(c.Topic),
			)
		}
		if r.ID = []byte(c.Header("Nats-Msg-Id")); len(r.ID) == 0 {
			r.ID = []byte(c.Message.ID)
		}
	},
}

// natsHeaders decodes a base64 block of headers.
func natsHeaders(m *decode.Message, encoded string) *value.Fault {
	if encoded == "" {
		m.Header = func(...string) string { return "" }
		return nil
	}
	block, err := base64.StdEncoding.DecodeString(encoded)
	if err != nil {
		return value.Faultf(value.CodeType, "hdrs is not base64", "hdrs não é base64")
	}
	_, fields, _ := bytes.Cut(block, []byte("\r\n")) // after the line NATS/1.0
	header, err := textproto.NewReader(bufio.NewReader(bytes.NewReader(fields))).ReadMIMEHeader()
	if err != nil {
		return value.Faultf(value.CodeType,
			"hdrs is not a block of headers: %v",
			"hdrs não é um bloco de cabeçalhos: %v",
			err,
		)
	}
	all := map[string]string{}
	for name := range header {
		all[name] = header.Get(name)
	}
	text, _ := json.Marshal(all) // of texts
	m.Headers = gjson.ParseBytes(text)
	m.Header = func(names ...string) string {
		for _, name := range names {
			if v := header.Get(name); v != "" {
				return v
			}
		}
		return ""
	}
	return nil
}
