package sent

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"hash/maphash"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/edits"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/rowquery"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// A follow-up file may name the same work by other ids, and spell it in another way. So its steps are compared with
// those of other repairs by their results: the request that leaves, or the values that a statement writes.

// Repeat says that a step would do for some rows what a step of another repair has done, or is about to.
type Repeat struct {
	Step, Earlier string // These are kinds of effect.
	Rows          repair.Keys
	// Example is the request of the first row, or the values of its statement.
	Example string
}

// Others has the work of other repairs that a step of one file could repeat.
type Others struct {
	pool *pgxpool.Pool
	file *file.File
	seed maphash.Seed
	// changes has what each statement writes, by its text.
	changes map[string]rowquery.Change
	// earlierKinds has, by the kind of a step, the digests of the requests and writes of other repairs that it could
	// repeat, each with the kind of the other repair's step.
	earlierKinds map[string]map[uint64]string
	repeats      map[[2]string]*Repeat
}

// recentStepsSQL has the steps of the other repairs that may have been at work in the last 30 days.
const recentStepsSQL = `
	select nome, kind, passos ? (kind || '.undo') from reparo, jsonb_each(passos) step(kind, facts)
	where nome <> @name and not facts @> '{"IsUndo": true}' and coalesce(repousa_desde, now()) > now() - interval '30 days'
		and exists (select from reprocessamento where manipulador = nome and modo = 'aplicar')
	order by 1, 2`

type otherStep struct {
	Repair, Kind string
	HasUndo      bool
}

// ReadOthers reads what other repairs have done that a file could repeat. It reads the ledger only for their steps that
// go to the same host as a step of the file, or write the same column.
func ReadOthers(ctx context.Context, pool *pgxpool.Pool, f *file.File) (*Others, error) {
	o := &Others{
		pool: pool, file: f, seed: maphash.MakeSeed(), changes: map[string]rowquery.Change{},
		earlierKinds: map[string]map[uint64]string{}, repeats: map[[2]string]*Repeat{},
	}
	steps, err := db.Collect(ctx, pool, pgx.RowToStructByPos[otherStep], recentStepsSQL, pgx.StrictNamedArgs{"name": f.Name})
	var past *edits.History
	for i := 0; err == nil && i < len(steps); i++ {
		if i == 0 || steps[i].Repair != steps[i-1].Repair {
			past, err = edits.ReadPast(ctx, pool, steps[i].Repair)
		}
		if err == nil {
			err = o.readStep(ctx, steps[i], past)
		}
	}
	if err != nil {
		return nil, fmt.Errorf("read what other repairs have done: %w", err)
	}
	return o, nil
}

// IsEmpty reports whether no step of the file could repeat anything.
func (o *Others) IsEmpty() bool { return len(o.earlierKinds) == 0 }

// deedsSQL lists the effects of another repair's step that have happened, or may have. It includes those that an
// unfinished apply has yet to send, because nothing else would keep both repairs from sending them.
const deedsSQL = `
	select chave, execucao_id, conteudo::text, contexto::text
	from (
		select entry.* from efeito_grupos() grupo, lateral (
			select * from efeito_aplicado where starts_with(estado, 'concluido')
				and (tipo_efeito, expurgo) = (grupo.tipo_efeito, grupo.expurgo) offset 0) entry
		where grupo.tipo_efeito = @kind and desfecho in ('aplicado', 'confirmado')
			and atualizado_em > now() - interval '30 days'
		union all
		select * from efeito_aplicado where estado = 'incerto' and tipo_efeito = @kind
		union all
		select * from efeito_aplicado where estado = 'reservado' and tipo_efeito = @kind and (pode_ter_saido or not livre)
	) entry
	where case when @has_undo::boolean then not reparo_desfeito(evento_id, tipo_efeito) else true end
	union all
	select apply.id || ':' || list.tipo_efeito, apply.id, content::text, null
	from reprocessamento apply join reprocessamento_efeito list on list.execucao_id = apply.simulacao_id,
		unnest(list.conteudos) content
	where apply.manipulador = @repair and apply.modo = 'aplicar' and list.tipo_efeito = @kind and list.destino = 'applied'
		and apply.estado in ('enfileirado', 'executando', 'pausado')`

func (o *Others) readStep(ctx context.Context, other otherStep, past *edits.History) error {
	versions := past.VersionsOfStep(other.Kind)
	relatives := map[edits.StepVersion][]*file.Step{}
	for _, version := range versions {
		steps, err := o.findRelatives(ctx, version)
		if err != nil {
			return err
		}
		if len(steps) > 0 {
			relatives[version] = steps
		}
	}
	if len(relatives) == 0 {
		return nil
	}
	requests := NewRequests(past)
	return db.LongTx(ctx, o.pool, func(tx pgx.Tx) error {
		rows, _ := tx.Query(ctx, deedsSQL, // The rows have its error too.
			pgx.StrictNamedArgs{"repair": other.Repair, "kind": other.Kind, "has_undo": other.HasUndo})
		var key string
		var found rowstore.Entry
		cells := []any{&key, &found.Execution, (*[]byte)(&found.Content), (*[]byte)(&found.Context)}
		_, err := pgx.ForEachRow(rows, cells, func() error {
			// What an export or a restore has put into the ledger may have been done under any version.
			candidates := versions
			if version, isKnown := past.StepOf(key, found.Execution); isKnown {
				candidates = []edits.StepVersion{version}
			}
			for _, version := range candidates {
				for _, step := range relatives[version] {
					deeds := o.deedsOf(ctx, requests, other.Kind, version, key, found)
					if change := o.changes[version.Statement]; change.HasOtherKeys(o.changes[step.Provider.Statement]) {
						deeds = append(deeds, change.DeedsOnAnyRow(found.Content)...)
					}
					o.note(step, other.Kind, deeds)
				}
			}
			return nil
		})
		return err
	})
}

func (o *Others) deedsOf(ctx context.Context, requests *Requests, kind string, version edits.StepVersion, key string,
	found rowstore.Entry,
) []string {
	if version.Statement != "" {
		return o.changes[version.Statement].Deeds(found.Content)
	}
	step := calculatorKey{kind, version.Host, version.Request}
	request := requests.compute(ctx, step, key, found.Content, found.Context)
	if request == nil {
		return nil
	}
	return []string{version.URLDigest + gjson.GetBytes(request, "path").Str + plainRequest(request)}
}

func (o *Others) note(step *file.Step, earlierKind string, deeds []string) {
	if o.earlierKinds[step.Kind] == nil {
		o.earlierKinds[step.Kind] = map[uint64]string{}
	}
	for _, deed := range deeds {
		o.earlierKinds[step.Kind][maphash.String(o.seed, deed)] = earlierKind
	}
}

// findRelatives returns the steps of the file that could do the same as a step of another repair.
func (o *Others) findRelatives(ctx context.Context, other edits.StepVersion) (steps []*file.Step, err error) {
	for _, step := range o.file.Steps {
		isRelative := other.Host != "" && other.Host == step.Destination()
		if step.IsStatement() && other.Statement != "" {
			err := cmp.Or(o.readChange(ctx, other.Statement), o.readChange(ctx, step.Provider.Statement))
			if err != nil {
				return nil, err
			}
			isRelative = o.changes[other.Statement].Overlaps(o.changes[step.Provider.Statement])
		}
		if isRelative {
			steps = append(steps, step)
		}
	}
	return steps, nil
}

func (o *Others) readChange(ctx context.Context, statement string) (err error) {
	if _, isKnown := o.changes[statement]; !isKnown {
		o.changes[statement], err = rowquery.ChangeOf(ctx, o.pool, statement)
	}
	return err
}

// Concerns reports whether a step has to be compared.
func (o *Others) Concerns(step *file.Step) bool { return o != nil && o.earlierKinds[step.Kind] != nil }

// Compare takes a step that is to be sent for a row. request is nil for a statement.
func (o *Others) Compare(step *file.Step, row string, content, request json.RawMessage) {
	change := o.changes[step.Provider.Statement]
	deeds := append(change.Deeds(content), change.DeedsOnAnyRow(content)...)
	if !step.IsStatement() {
		deeds = spellingsOf(step.Provider.URL, request)
	}
	for _, deed := range deeds {
		earlier := o.earlierKinds[step.Kind][maphash.String(o.seed, deed)]
		if earlier == "" {
			continue
		}
		pair := [2]string{step.Kind, earlier}
		if o.repeats[pair] == nil {
			o.repeats[pair] = &Repeat{Step: step.Kind, Earlier: earlier, Example: deed}
			if request != nil {
				o.repeats[pair].Example = plainRequest(request)
			}
		}
		o.repeats[pair].Rows.Add(row)
		return
	}
}

// Repeats returns what the comparisons have found.
func (o *Others) Repeats() (repeats []Repeat) {
	byKinds := func(a, b [2]string) int { return slices.Compare(a[:], b[:]) }
	for _, pair := range slices.SortedFunc(maps.Keys(o.repeats), byKinds) {
		repeats = append(repeats, *o.repeats[pair])
	}
	return repeats
}

// spellingsOf returns a request in each way in which another file could divide its address between "url" and "path".
// That file's URL is stored only as a digest, because it may be a secret.
func spellingsOf(url string, request json.RawMessage) (spellings []string) {
	if request == nil {
		return nil
	}
	base, query, hasQuery := strings.Cut(url, "?")
	if hasQuery {
		query = "?" + query
	}
	address := strings.TrimSuffix(base, "/") + gjson.GetBytes(request, "path").Str
	plain := plainRequest(request)
	for end := strings.Index(address, "//") + len("//"); end <= len(address); end++ {
		if end == len(address) || address[end] == '/' {
			for _, slash := range []string{"", "/"} {
				spellings = append(spellings, edits.DigestOfURL(address[:end]+slash+query)+address[end:]+plain)
			}
		}
	}
	return spellings
}

// plainRequest leaves out the path and the headers, sorts the members, and writes 5, 5.0 and "5" alike.
func plainRequest(request json.RawMessage) string {
	whole := gjson.ParseBytes(request)
	plain := " " + cmp.Or(whole.Get("method").Str, "POST")
	for _, part := range []string{"query", "body", "form", "text"} {
		if value := whole.Get(part); value.Exists() && value.Type != gjson.Null {
			plain += " " + plainValue(value)
		}
	}
	return plain
}

func plainValue(value gjson.Result) string {
	var parts []string
	switch {
	case value.IsObject():
		members := value.Map()
		for _, name := range slices.Sorted(maps.Keys(members)) {
			parts = append(parts, name+": "+plainValue(members[name]))
		}
		return "{" + strings.Join(parts, ", ") + "}"
	case value.IsArray():
		for _, item := range value.Array() {
			parts = append(parts, plainValue(item))
		}
		return "[" + strings.Join(parts, ", ") + "]"
	case value.Type == gjson.String && !numberText().MatchString(value.Str):
		return strconv.Quote(value.Str)
	}
	text := cmp.Or(value.Str, value.Raw)
	if strings.Contains(text, ".") && numberText().MatchString(text) {
		text = strings.TrimSuffix(strings.TrimRight(text, "0"), ".")
	}
	return text
}
