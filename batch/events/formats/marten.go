package formats

import (
	"strings"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
)

// martenFormat is table mt_events of Marten, a row a line. Its time is the time of the write.
var martenFormat = &decode.Format{
	Name:     "marten",
	Tenants:  true,
	Matches:  decode.Has("seq_id", "stream_id"),
	NonEvent: notInMarten,
	Decode: func(c *decode.Document, r *decode.Row) {
		tenant := c.Get("tenant_id").String()
		switch chosen := c.D.Tenant; {
		case chosen == "":
			c.Constant("the tenant", tenant, "choose one")
		case chosen != tenant:
			c.IgnoreOther(decode.ErrOtherTenant, tenant)
		}
		r.Position = c.Count(value.CodePosition, 0, "seq_id")
		r.ID = c.Text("id")
		r.Kind = c.Text("type")
		r.Order = c.Text("stream_id")
		r.Version = c.Count(value.CodeVersion, 0, "version")
		r.Payload = c.Embedded("data")
		r.At = c.Instant("timestamp")
		if c.Get("is_archived").Bool() && c.Fault() == nil {
			c.D.Remark("its stream is archived: Marten's projections leave it out, and a replay does not",
				"seu stream está arquivado: as projeções do Marten o deixam de fora, e um replay não")
		}
		// Two .NET types may share an alias, which would merge two event types.
		if dotnet := c.Get("mt_dotnet_type").String(); dotnet != "" {
			alias := "alias " + string(r.Kind)
			switch before, known := c.D.Memory[alias]; {
			case !known:
				c.D.Memory[alias] = dotnet
			case className(before) != className(dotnet):
				c.Fail(value.CodeUnsupported,
					"%s stands for two types, %s and %s",
					"%s vale por dois tipos, %s e %s",
					alias, value.Excerpt(before),
					value.Excerpt(dotnet),
				)
			case before != dotnet:
				c.D.Remark("its type moved to another namespace, and is taken for the same",
					"seu tipo mudou de namespace, e vale como o mesmo")
			}
		}
	},
}

// className returns Name from Space.Space.Name, Assembly.
func className(dotnet string) string {
	name, _, _ := strings.Cut(dotnet, ",")
	return name[strings.LastIndexByte(name, '.')+1:]
}
