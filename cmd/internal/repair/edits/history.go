// Package edits compares what has happened for a row with what today's repair file would do. Each apply stores the file
// under which it sends, and so does a sweep that sends in an apply's name.
//
// For example, a canary refunds ten times the amount, and the request is mended. [History.DeparturesOf] then computes
// both requests from the stored values, finds that they differ, and so lets the proof name the row.
package edits

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/schema/lazy"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/rowquery"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/ledger"
)

// fileVersion is the file as an apply or a sweep had it.
type fileVersion struct {
	// Name is the id of the apply, or the key of the effect that a sweep has sent in the name of Apply.
	Name, Apply string
	Meaning     record.Meaning
	// Statement is the text that a sweep has run. It is nil for an apply.
	Statement *string
	// Functions are those of the apply's plan, which was shown at ShownAt.
	Functions          repair.Functions
	ShownAt, CreatedAt time.Time
	// IsAcknowledged says that a person has accepted what the apply's statements did.
	IsAcknowledged bool

	// Digest is the digest of the whole file, and Query that of its query.
	Digest, Query string `db:"-"`

	// steps caches the results of [History.stepOf], by kind.
	steps map[string]readStep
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
	// textsSQL reads the stored queries, requests and statements. It also searches the files that are stored with the
	// plans, because earlier releases kept the texts only there.
	textsSQL = `
		select jsonb_array_elements_text(textos) from reparo where nome = @name
		union
		select text #>> '{}' from reparo_plano, jsonb_path_query(arquivo, 'strict $.**') member,
			lateral (values (member -> 'rows'), (member -> 'request'), (member -> 'statement')) found(text)
		where starts_with(reparo, @name || '.') and jsonb_typeof(text) = 'string'`
)

// shownFunctions are the functions of a plan, with the time at which it was shown.
type shownFunctions struct {
	At        time.Time
	Functions repair.Functions
}

// MeaningOfReads is the key under which a replay stores the digest of a file's reads.
const MeaningOfReads = "repair_reads"

// Today is the file as it is now, with the database in which it is compared with its earlier versions.
type Today struct {
	File *file.File
	// Pool is Reprise's own, and Tables has the connections for the file's query.
	Pool, Tables *pgxpool.Pool
	Meaning      record.Meaning
	Functions    repair.Functions
	Columns      []rowquery.Column
}

// History has the versions of the file under which anything may have happened.
type History struct {
	Today
	Present *fileVersion
	// applies has the oldest first.
	applies []*fileVersion
	byName  map[string]*fileVersion
	plans   []shownFunctions
	// Texts has each query and request by its digest.
	Texts map[string]string
	// IsEdited says that some version, or a function that one has called, is not today's. A test key counts
	// as such a version.
	IsEdited bool
	// usersOfChanges has, for each earlier query, its changed columns with the steps to which they matter.
	usersOfChanges map[string]map[string][]*file.Step
}

// textsOf returns the query, the requests and the statements of a file, with which a later version is compared.
func textsOf(f *file.File) []string {
	texts := []string{string(f.Rows)}
	for _, step := range f.AllSteps() {
		texts = rowstore.WithText(rowstore.WithText(texts, step.Provider.Request), step.Provider.Statement)
	}
	return texts
}

const storeTextsSQL = `
	update reparo set textos = (select jsonb_agg(distinct text) from jsonb_array_elements(textos || $2::jsonb) text)
	where nome = $1 and not textos @> $2::jsonb`

// StoreTexts keeps today's texts, because a replay, a verdict and a line of the account have only their digests.
func StoreTexts(ctx context.Context, tx pgx.Tx, f *file.File) error {
	_, err := tx.Exec(ctx, storeTextsSQL, f.Name, db.JSON(textsOf(f)))
	return err
}

// ReadPast returns the stored versions of a repair's file, without any to compare them with.
func ReadPast(ctx context.Context, pool *pgxpool.Pool, name string) (*History, error) {
	versions, err := db.Collect(ctx, pool, pgx.RowToAddrOfStructByName[fileVersion], versionsSQL,
		pgx.StrictNamedArgs{"name": name})
	if err != nil {
		return nil, fmt.Errorf("read the earlier files of repair %s: %w", name, err)
	}
	h := &History{byName: map[string]*fileVersion{}, Texts: map[string]string{}}
	for _, version := range versions {
		version.Digest = digestOfFile(version.Meaning)
		version.Query = DigestOfQuery(name, version.Meaning)
		h.byName[version.Name] = version
		if version.Name == version.Apply {
			h.applies = append(h.applies, version)
		}
	}
	texts, err := db.Collect(ctx, pool, pgx.RowTo[string], textsSQL, pgx.StrictNamedArgs{"name": name})
	h.addTexts(texts)
	return h, err
}

func (h *History) addTexts(texts []string) {
	for _, text := range texts {
		// A text is indexed under both kinds of line end, because a configuration means the same with either.
		for _, form := range []string{text, strings.ReplaceAll(text, "\r\n", "\n")} {
			h.Texts[digestOfText(form)] = form
		}
	}
}

// ReadHistory compares the stored versions with today's.
func ReadHistory(ctx context.Context, today Today) (*History, error) {
	name := today.File.Name
	h, err := ReadPast(ctx, today.Pool, name)
	if err != nil {
		return nil, err
	}
	h.Today = today
	h.usersOfChanges = map[string]map[string][]*file.Step{}
	h.Present = &fileVersion{
		Meaning: today.Meaning, Functions: today.Functions, Digest: digestOfFile(today.Meaning),
		Query: DigestOfQuery(name, today.Meaning),
	}
	for _, version := range h.byName {
		hasOtherFunctions := len(repair.Entry{Functions: version.Functions}.ChangedKinds(today.Functions)) > 0
		h.IsEdited = h.IsEdited || version.Digest != h.Present.Digest || version.Statement != nil || hasOtherFunctions
	}
	if !h.IsEdited {
		h.IsEdited, err = hasRehearsedSteps(ctx, today)
	}
	if err != nil {
		return nil, err
	}
	h.addTexts(textsOf(today.File))
	h.plans, err = db.Collect(ctx, today.Pool, pgx.RowToStructByPos[shownFunctions], shownFunctionsSQL, name)
	return h, err
}

// digestOfFile returns the digest of a file's settings. It leaves out those of the main configuration, and the spelling
// of line ends.
func digestOfFile(meaning record.Meaning) string {
	var settings strings.Builder
	for _, key := range slices.Sorted(maps.Keys(meaning)) {
		table, _, _ := strings.Cut(key, ".")
		if table != "ledger" && table != "review" && !strings.HasSuffix(key, record.AsWritten) {
			fmt.Fprintf(&settings, "%q %q\n", key, meaning[key])
		}
	}
	return digestOfText(settings.String())
}

// digestOfText is the digest with which a [record.Meaning] ends a long text.
func digestOfText(text string) string {
	sum := sha256.Sum256([]byte(text))
	return fmt.Sprintf("%x", sum[:6])
}

var shortenedText = lazy.Regexp(`… \(([0-9a-f]{12})\)$`)

// digestOfSetting returns the digest of the whole text for which a setting stands.
func digestOfSetting(setting string) string {
	if found := shortenedText().FindStringSubmatch(setting); found != nil {
		return found[1]
	}
	return digestOfText(setting)
}

// textOf returns the whole text for which a setting stands, if it is still known.
func (h *History) textOf(setting string) (text string, isKnown bool) {
	if !shortenedText().MatchString(setting) {
		return setting, true
	}
	text, isKnown = h.Texts[digestOfSetting(setting)]
	return text, isKnown
}

func DigestOfQuery(name string, meaning record.Meaning) string {
	return digestOfSetting(meaning["handlers."+name+".repair_rows"])
}

// VersionsOf returns the files under which an effect may have happened. The first one is that of its last attempt. An
// effect that a restore has put into the ledger belongs to no apply, and may have left under any.
func (h *History) VersionsOf(key string, found rowstore.Entry) []*fileVersion {
	last := h.lastVersionOf(key, found.Execution)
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

// lastVersionOf returns the file of an effect's last attempt, or nil.
func (h *History) lastVersionOf(key, execution string) *fileVersion {
	if ofSweep := h.byName[key]; ofSweep != nil && ofSweep.Apply == execution {
		return ofSweep
	}
	return h.byName[execution]
}

// StatementOf returns the text that ran for an effect. It is "" for a request, and if the text is not known.
func (h *History) StatementOf(key string, done rowstore.Entry) string {
	_, kind, _ := ledger.SplitKey(key)
	version := h.lastVersionOf(key, done.Execution)
	if version == nil {
		return ""
	}
	setting := version.Meaning["providers."+kind+".statement"]
	text, _ := h.textOf(*cmp.Or(version.Statement, &setting))
	return text
}
