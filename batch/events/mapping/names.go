package mapping

import (
	"regexp"
	"strings"
	"sync"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/base/heading"
)

// pattern matches a whole name without case, accents and separators. EVENT and THING stand for the words for an event
// and for what it is about.
func pattern(text string) *regexp.Regexp {
	return regexp.MustCompile("^(" + strings.NewReplacer(
		"EVENT", "((domain|outbox|integration)?(event|evento|evt|message|mensagem|msg))",
		"THING", "(aggregate|aggregateroot|agg|agregado|entity|entidade|stream|originator|persistence|resource|recurso"+
			"|object|objeto|subject)",
	).Replace(text) + ")$")
}

// names has the usual names of the archive's columns in English and Portuguese, by rank. Two names of one rank are
// equally likely. They are compiled on first use, because that would slow the start of every command.
var names = sync.OnceValue(func() map[string][]*regexp.Regexp {
	return map[string][]*regexp.Regexp{
		"posicao": {pattern("posicao|global(position|id|index)|seqid"), pattern("position|offset")},
		"id": {
			pattern("EVENT(id|uuid|guid|identifier)|(id|uuid)(d[oa])?EVENT"), pattern("uuid|guid"), pattern("id|codigo"),
		},
		"tipo": {
			pattern("EVENT?(type|tipo|typename)|EVENT(name|nome|class)?|(tipo|nome)(d[oae])?EVENT"),
			pattern("EVENT?kind|name|nome|action|acao|operation|operacao|topic|topico|routingkey|assunto|payloadtype"),
		},
		"pedido_id": {
			pattern("THING(id|uuid|guid|key|identifier)|(id|chave|codigo)(d[oa])?THING|stream(name)?|aggregate|agregado"),
			pattern("(pedido|order)(number|numero)?|(numero|codigo)(d[oe])?pedido|(EVENT|partition)?(key|chave)|number|subject"),
		},
		"versao": {
			pattern("THING?(version|versao|revision|seq(uence)?(number|num|nr|no))|THING(position|sequence|seq)|versao(d[oa])?THING"),
			pattern("sequence|seq|sequencia|position"),
		},
		"payload": {
			pattern("EVENT?(payload|data|body|json|content|dados|conteudo|corpo)(json)?|(dados|conteudo)(d[oa])?EVENT|EVENT"),
			pattern("details?|detalhes|value|properties|carga"),
		},
		ocorridoEm: {
			pattern("EVENT?(occurred|happened|raised|emitted|created|inserted|recorded)(at|on|time|date)?(utc)?" +
				"|(ocorrid|criad|inserid|registrad|emitid)[oa]em|(data|dt)(hora|(d[aeo])?(criacao|ocorrencia|EVENT))" +
				"|EVENT?(timestamp|time)|creation(time|date)"),
			pattern("EVENT?(date|data)|at|ts|when|quando|momento"),
		},
	}
})

var (
	// reference matches any name of an id, which may be the key; ofRequest those that are not.
	reference = lazy.Regexp(`(^|_)(id|uuid)$|[a-z0-9]I[Dd]$|^id_|(order|pedido)id$`)
	ofRequest = pattern("(id)?(EVENT|correlation|correlacao|causation|trace|span|tenant|transaction|transacao|tx|request" +
		"|session|batch|lock|worker|global|seq)(id|uuid)?")
	// category matches what says of which kind a key is, and owner whose it is.
	category = pattern("THING(type|tipo|kind|name)|tipo(d[oae])?THING|category|categoria")
	owner    = pattern("tenant(id)?|partition")
	// bookkeeping matches the columns in which a relay notes its work, and others that are never an event's own.
	bookkeeping = lazy.Regexp(`stat|situa|estado|proces|publi|sent|envia|dispatch|deliver|updat|atualiz|modif|lock` +
		`|abandon|delet|expir|next|proxim|schedul|availab|retr|attempt|tentativ|erro|count|priori|concurren|meta|header` +
		`|cabecalho|schema|contenttype|version|versao|position|trace|context`)
)

// Ranks of places that have none of the usual names.
const (
	byValues = 10
	unranked = -1
)

// rank says how likely a name is that of one of the archive's columns; lower is more likely.
func rank(column, name string) int {
	folded := heading.Stem(name)
	for i, usual := range names()[column] {
		if usual.MatchString(folded) {
			return i
		}
	}
	switch {
	case column == "pedido_id" && !ofRequest.MatchString(folded) &&
		(reference().MatchString(name) || reference().MatchString(heading.Snake(name))):
		return len(names()[column]) - 1
	case column == "posicao" || column == "versao" || column == "id":
		return unranked
	case column == ocorridoEm && bookkeeping().MatchString(folded):
		return byValues + 1
	case bookkeeping().MatchString(folded) || ofRequest.MatchString(folded) || category.MatchString(folded) ||
		owner.MatchString(folded):
		return unranked
	}
	return byValues
}
