package planner

import (
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/rowquery"
	"reprise.dev/reprise/cmd/internal/repair"
)

// Each apply stores the file under which it sends, and so does a sweep that sends in an apply's name. This file reads
// those versions. The comparison of a step with today's file is in earlier.go.

// fileVersion is the file as an apply or a sweep had it.
type fileVersion struct {
	// Name is the id of the apply, or the key of the effect that a sweep has sent in the name of Apply.
	Name, Apply string
	Meaning     replay.Meaning
	// Statement is the text that a sweep has run. It is nil for an apply.
	Statement *string
	// Functions are those of the apply's plan, which was shown at ShownAt.
	Functions          repair.Functions
	ShownAt, CreatedAt time.Time
	// IsAcknowledged says that a person has accepted what the apply's statements did.
	IsAcknowledged bool

	// digest stands for the whole file, and query for its rows.
	digest, query string
}

const (
	versionsSQL = `
		with apply as materialized (
			select apply.id, apply.significado, plan.funcoes, apply.criado_em,
				coalesce(plan.mostrado_em, apply.criado_em) as mostrado_em,
				exists (select from reprocessamento_comando where execucao_id = apply.id and nota is not null)
					as reconhecido
			from reprocessamento apply left join reparo_plano plan on plan.simulacao_id = apply.simulacao_id
			where apply.manipulador = @name and apply.modo = 'aplicar')
		select id as name, id as apply, significado as meaning, null as statement, funcoes as functions,
			mostrado_em as shown_at, criado_em as created_at, reconhecido as is_acknowledged
		from apply
		union all
		select bound.chave, bound.execucao_id, coalesce(bound.enviado_sob, apply.significado), bound.comando, funcoes,
			coalesce(mostrado_em, now()), coalesce(criado_em, now()), reconhecido is true
		from efeito_vinculo bound left join apply on apply.id = bound.execucao_id
		where apply.id is not null or bound.enviado_sob ? ('handlers.' || @name || '.repair_rows')
		order by created_at`
	shownFunctionsSQL = `
		select mostrado_em, funcoes from reparo_plano where starts_with(reparo, $1 || '.') and funcoes is not null`
	// textsSQL also has the files of the plans, because earlier releases stored their texts only there.
	textsSQL = `
		select jsonb_array_elements_text(textos) from reparo where nome = @name
		union
		select text #>> '{}' from reparo_plano, jsonb_path_query(arquivo, 'strict $.**') member,
			lateral (values (member -> 'rows'), (member -> 'request')) found(text)
		where starts_with(reparo, @name || '.') and jsonb_typeof(text) = 'string'`
)

// shownFunctions are those of a plan.
type shownFunctions struct {
	At        time.Time
	Functions repair.Functions
}

// fileHistory has the versions of the file under which anything may have happened.
type fileHistory struct {
	present *fileVersion
	// applies has the oldest first.
	applies []*fileVersion
	byName  map[string]*fileVersion
	plans   []shownFunctions
	// texts has each query and request by its digest.
	texts map[string]string
	// isEdited says that some version, or a function that one has called, is not today's.
	isEdited bool
}

// texts returns those that a later file is compared with.
func (r *Repair) texts() []string {
	texts := []string{string(r.File.Rows)}
	for _, step := range r.File.Steps {
		texts = withText(texts, step.Provider.Request)
	}
	return texts
}

const storeTextsSQL = `
	update reparo set textos = (select jsonb_agg(distinct text) from jsonb_array_elements(textos || $2::jsonb) text)
	where nome = $1 and not textos @> $2::jsonb`

// storeTexts keeps today's texts, because a replay, a verdict and a line of the account have only their digests.
func (r *Repair) storeTexts(ctx context.Context, tx pgx.Tx) error {
	_, err := tx.Exec(ctx, storeTextsSQL, r.File.Name, db.JSON(r.texts()))
	return err
}

func (r *Repair) readHistory(ctx context.Context) (*fileHistory, error) {
	name := r.File.Name
	versions, err := db.Collect(ctx, r.Pool, pgx.RowToAddrOfStructByName[fileVersion], versionsSQL,
		pgx.StrictNamedArgs{"name": name})
	if err != nil {
		return nil, fmt.Errorf("read the earlier files of repair %s: %w", name, err)
	}
	h := &fileHistory{
		present: &fileVersion{
			Meaning: r.Meaning, Functions: r.Functions, digest: digestOfFile(r.Meaning),
			query: r.digestOfQuery(r.Meaning),
		},
		byName: map[string]*fileVersion{}, texts: map[string]string{},
	}
	for _, version := range versions {
		version.digest = digestOfFile(version.Meaning)
		version.query = r.digestOfQuery(version.Meaning)
		h.byName[version.Name] = version
		if version.Name == version.Apply {
			h.applies = append(h.applies, version)
		}
		hasOtherFunctions := len(repair.Entry{Functions: version.Functions}.ChangedKinds(r.Functions)) > 0
		h.isEdited = h.isEdited || version.digest != h.present.digest || version.Statement != nil || hasOtherFunctions
	}
	h.plans, err = db.Collect(ctx, r.Pool, pgx.RowToStructByPos[shownFunctions], shownFunctionsSQL, name)
	if err != nil {
		return nil, err
	}
	texts, err := db.Collect(ctx, r.Pool, pgx.RowTo[string], textsSQL, pgx.StrictNamedArgs{"name": name})
	for _, text := range append(texts, r.texts()...) {
		// A configuration means the same with either kind of line end.
		for _, form := range []string{text, strings.ReplaceAll(text, "\r\n", "\n")} {
			h.texts[digestOfText(form)] = form
		}
	}
	return h, err
}

// digestOfFile leaves out the main configuration, and the spelling of line ends.
func digestOfFile(meaning replay.Meaning) string {
	var settings strings.Builder
	for _, key := range slices.Sorted(maps.Keys(meaning)) {
		table, _, _ := strings.Cut(key, ".")
		if table != "ledger" && table != "review" && !strings.HasSuffix(key, replay.AsWritten) {
			fmt.Fprintf(&settings, "%q %q\n", key, meaning[key])
		}
	}
	return digestOfText(settings.String())
}

// digestOfText is the digest with which a [replay.Meaning] ends a long text.
func digestOfText(text string) string {
	sum := sha256.Sum256([]byte(text))
	return fmt.Sprintf("%x", sum[:6])
}

var shortenedText = regexp.MustCompile(`… \(([0-9a-f]{12})\)$`)

// digestOfSetting returns the digest of the whole text for which a setting stands.
func digestOfSetting(setting string) string {
	if found := shortenedText.FindStringSubmatch(setting); found != nil {
		return found[1]
	}
	return digestOfText(setting)
}

// textOf returns the whole text for which a setting stands, if it is still known.
func (h *fileHistory) textOf(setting string) (text string, isKnown bool) {
	if !shortenedText.MatchString(setting) {
		return setting, true
	}
	text, isKnown = h.texts[digestOfSetting(setting)]
	return text, isKnown
}

func (r *Repair) digestOfQuery(meaning replay.Meaning) string {
	return digestOfSetting(meaning["handlers."+r.File.Name+".repair_rows"])
}

// versionsOf returns the files under which an effect may have happened. The first one is that of its last attempt. An
// effect that a restore has put into the ledger belongs to no apply, and may have left under any.
func (h *fileHistory) versionsOf(key string, found entry) []*fileVersion {
	last := h.byName[key]
	if last == nil || last.Apply != found.Execution {
		last = h.byName[found.Execution]
	}
	if last == nil {
		return h.applies
	}
	versions := []*fileVersion{last}
	for _, apply := range slices.Backward(h.applies) {
		if found.RetriedSince != nil && apply.CreatedAt.Before(*found.RetriedSince) {
			return append(versions, apply)
		}
	}
	return versions
}

// columnChanges is how the columns of an earlier query differ from those of a later one.
type columnChanges struct {
	// Later is the digest of the later query.
	Later string
	rowquery.ColumnChanges
}

func (c columnChanges) all() []string { return slices.Concat(c.ByExpression, c.ByValues) }

// changedColumns returns the columns that an earlier query computed in another way than today's. Rows that both queries
// find are evidence, and the repair uses them up. So what they have shown is stored, and holds for further edits while
// there is no new evidence.
func (r *Repair) changedColumns(ctx context.Context, h *fileHistory, earlier string) ([]string, error) {
	present := h.present.query
	if earlier == present {
		return nil, nil
	}
	var known columnChanges
	err := r.Pool.QueryRow(ctx, `select coalesce(colunas -> $2::text, '{}') from reparo where nome = $1`,
		r.File.Name, earlier).Scan(&known)
	if err != nil || known.Later == present {
		return known.all(), err
	}
	text, isKnown := h.texts[earlier]
	if !isKnown {
		var all []string
		for _, column := range r.columns {
			all = append(all, column.Name)
		}
		return all, nil
	}
	found := columnChanges{Later: present}
	found.ColumnChanges, err = r.File.Rows.ChangedColumns(ctx, r.Tables, rowquery.Query(text))
	if err != nil {
		return nil, r.blameRows(err)
	}
	if !found.HasCommonRows {
		found.ByValues = known.ByValues
	}
	_, err = r.Pool.Exec(ctx, `update reparo set colunas = colunas || $2::jsonb where nome = $1`,
		r.File.Name, db.JSON(map[string]columnChanges{earlier: found}))
	return found.all(), err
}
