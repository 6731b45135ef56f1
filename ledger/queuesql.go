package ledger

import (
	"maps"
	"regexp"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/ledger/canonical"
)

// This file has the statements that list and count the review queue. A reviewer may ask for the refused effects too.
// Each of the two sets has indexes of its own, so each gets a page of its own, and the two are merged.

// AmountName matches the names of the members that are taken for an effect's amount where no measure names one.
// IdentifierName matches those of numbers that identify something. PostgreSQL reads both patterns as Go does, if it is
// told to ignore case.
const (
	AmountName     = `amount|cent|total|price|value|valor|pre[cç]o|montante`
	IdentifierName = `(^|[_ ])(id|zip|zipcode|postcode|cep|cpf|cnpj|phone|code|number|year|sku)$|^id_`
)

// queueSet is one of the sets of effects that a reviewer decides.
type queueSet struct {
	// rows has the columns of efeito_aplicado that the queue reads, and is_refused.
	rows string
	// answer is the provider's last answer to the effect e.
	answer string
	// storedError is the error that the sender has stored for its last attempt.
	storedError string
}

const sharedQueueColumns = `chave, evento_id, tipo_efeito, execucao_id, ao_falhar, tentativas, atualizado_em,
    consultar_em, consultas, conteudo, contexto, resultado, tentativa_em`

var (
	uncertainSet = queueSet{
		rows: `select ` + sharedQueueColumns + `, motivo, pedido, quarentena_ate, false as is_refused
    from efeito_aplicado where estado = 'incerto'`,
		answer: `(select resposta from efeito_ocorrencia where chave = e.chave and tipo = 'falha-ambigua'
    order by id desc limit 1)`,
		storedError: storedErrorSQL(LogAmbiguous),
	}
	// A refusal is final, so it has no quarantine. One that nothing wants any more needs nobody.
	refusedSet = queueSet{
		rows: `select ` + sharedQueueColumns + `, resultado ->> 'motivo' as motivo,
        coalesce(pedido, (select left(pedido_id, 256) from evento_arquivado where id = evento_id)) as pedido,
        atualizado_em as quarentena_ate, true as is_refused
    from efeito_aplicado where desfecho = 'recusado' and motivo is distinct from 'retirado'`,
		answer:      `(e.resultado -> 'resposta')`,
		storedError: storedErrorSQL(LogRefused),
	}
)

const tenantSQL = `coalesce(contexto ->> 'tenant', '')`

// queueFilter is the filter of the review queue. An empty parameter matches all, and a "!" before the text selects what
// does not match. The reasons are those that match the text too.
const queueFilter = `
    (@kind::text = '' or tipo_efeito = @kind) and (@execution::text = '' or execucao_id = @execution)
    and (@reason::text = '' or motivo = @reason)
    and (@tenants::text[] is null or ` + tenantSQL + ` = any(@tenants))
    and (@text::text in ('', '!') or (
        position(ltrim(@text, '!') in concat_ws(E'\n', chave, execucao_id, motivo, pedido)) > 0
        or coalesce(motivo, '') = any(@reasons::text[]) is true
        or evento_id in (select id from evento_arquivado where pedido_id = ltrim(@text, '!'))) <> starts_with(@text, '!'))`

// filter adds to [queueFilter] the terms that must and must not be found, and the gist of the answer. The search
// also has the key's digest, which some providers get in its place. Only a long term looks there, because a short one
// would be found by chance.
func (s queueSet) filter() string {
	return queueFilter + `
    and (cardinality(@patterns::text[]) = 0 or (
        select bool_and(is_negated <> (searched ~* pattern
            or (error_pattern <> '' and stored_error ~* error_pattern)))
        from concat_ws(E'\n', chave, pedido,
            case when @has_digest::boolean then left(encode(sha256(convert_to(chave, 'UTF8')), 'hex'), 32) end,
            replace(execucao_id, 'ao-vivo', 'ao-vivo live'), replace(motivo, 'resposta-', 'answer resposta-'),
            case when is_refused then 'refused recusado' else 'uncertain incerto' end,
            conteudo::text, contexto::text, ` + s.answer + `::text) searched,
            concat(` + s.storedError + `) stored_error,
            unnest(@patterns::text[], @error_patterns::text[], @negations::boolean[])
                term(pattern, error_pattern, is_negated)))
    and (@answer::text is null or ` + s.gist() + ` = @answer)`
}

// unnamedAmount is the amount of a content whose handler names none. A name that speaks of money goes before the size.
// The amount of a group is the sum of its rows.
const unnamedAmount = `coalesce((
    select abs(sum(number::numeric))
    from jsonb_array_elements(case when jsonb_typeof(conteudo -> 'rows') = 'array'
            then conteudo -> 'rows' else jsonb_build_array(conteudo) end) item(cells),
        jsonb_each_text(case when jsonb_typeof(cells) = 'object' then cells end) member(name, number)
    where number ~ '^-?[0-9]{1,40}(\.[0-9]{1,20})?$' and name !~* '` + IdentifierName + `' and name !~ '[a-z]I[dD]$'
        and (jsonb_typeof(cells -> name) = 'number' or number like '%.%' or name ~* '` + AmountName + `')
    group by name order by name ~* '` + AmountName + `' desc, 1 desc limit 1), 0)`

// pageSQL returns the statement for the page that follows a row.
func (q *UncertainQuery) pageSQL() string {
	amount := `efeito_valor(conteudo, @measure)`
	if q.Measure == "" && q.Sort == ByAmount {
		amount = `case when @measure::text = '' then ` + unnamedAmount + ` end`
	}
	first := `atualizado_em`
	second := `chave`
	start := `@after::timestamptz`
	merged := `atualizado_em`
	switch q.Sort {
	case ByOrder:
		first = `coalesce(pedido, '') collate "C"`
		second = `chave collate "C"`
		start = `@after::text`
		merged = `sort_order collate "C"`
	case ByAmount:
		first = amount
		second = `chave collate "C"`
		start = `@after::text::numeric`
		merged = `sort_amount::numeric`
	case ByAge:
	}
	beyond := ` > `
	direction := ``
	if isDescending := q.Backwards != (q.Sort == ByAmount); isDescending {
		beyond = ` < `
		direction = ` desc`
	}
	var pages []string
	for _, set := range q.sets() {
		gist := `''::text`
		if q.ReadsAnswers {
			gist = set.gist()
		}
		pages = append(pages, `(
select `+uncertainColumns+`, coalesce(pedido, '') as sort_order, `+amount+`::text as sort_amount, is_refused,
    `+gist+` as gist
from (`+set.rows+`) e
where`+set.filter()+`
  and (`+first+`, `+second+`)`+beyond+`(`+start+`, @after_key::text)
order by `+first+direction+`, `+second+direction+` limit @most)`)
	}
	if len(pages) == 1 {
		return pages[0]
	}
	return `select * from (` + strings.Join(pages, ` union all `) + `) pages
order by ` + merged + direction + `, ` + second + direction + ` limit @most`
}

// countSQL has its limit before the filters, so that a rare match does not cost a scan of the whole queue.
func (q *UncertainQuery) countSQL() string {
	var counts []string
	for _, set := range q.sets() {
		gist := `''::text, ''::text`
		if q.CountsAnswers {
			gist = set.gist() + `, ` + tenantSQL
		}
		counts = append(counts, `
select tipo_efeito, coalesce(motivo, ''), is_refused, `+gist+`, count(*), min(atualizado_em)
from (`+set.rows+` order by atualizado_em, chave limit @counted) e
where`+set.filter()+`
group by 1, 2, 3, 4, 5`)
	}
	return strings.Join(counts, ` union all `) + ` order by 1, 2, 3, 4, 5`
}

func (q *UncertainQuery) sets() []queueSet {
	switch q.Set {
	case OnlyRefused:
		return []queueSet{refusedSet}
	case UncertainAndRefused:
		return []queueSet{uncertainSet, refusedSet}
	case OnlyUncertain:
	}
	return []queueSet{uncertainSet}
}

// arguments returns those of the filter, together with some others.
func (q *UncertainQuery) arguments(others pgx.StrictNamedArgs) pgx.StrictNamedArgs {
	patterns := []string{}
	var errorPatterns []string
	var negations []bool
	hasDigest := false
	for _, term := range q.Search {
		var alternatives []string
		for _, text := range term.Texts {
			const shortestDigest = 12
			hasDigest = hasDigest || (len(text) >= shortestDigest && strings.Trim(text, "0123456789abcdef") == "")
			alternatives = append(alternatives, regexp.QuoteMeta(canonical.Text(text)))
		}
		patterns = append(patterns, strings.Join(alternatives, "|"))
		errorPatterns = append(errorPatterns, term.errorPattern())
		negations = append(negations, term.IsNegated)
	}
	maps.Copy(others, pgx.StrictNamedArgs{
		"kind": q.Kind, "execution": q.Execution, "reason": q.Reason, "text": q.Text, "reasons": q.Reasons,
		"patterns": patterns, "error_patterns": errorPatterns, "negations": negations, "answer": q.Answer,
		"has_digest": hasDigest, "tenants": q.Tenants,
	})
	return others
}
