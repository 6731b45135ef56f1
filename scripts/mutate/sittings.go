package main

// The sources by which two people agree to a repair file, an export is taken back, and a terminal settles the rest.
const (
	sittingCovers     = functionFolder + "repair/reparo_acordos.sql"
	sittingReleases   = functionFolder + "repair/reparo_libera.sql"
	sittingForgets    = functionFolder + "seed/semeadura_desfaz.sql"
	sittingUnapproved = functionFolder + "seed/semeadura_retiraveis.sql"
	sittingAgreements = "../cmd/internal/repair/runfile/agreements.go"
	sittingAnswers    = "../cmd/internal/repair/runfile/answers.go"
	sittingLeases     = "../cmd/internal/repair/runfile/leases.go"
	sittingOpenUndo   = "../cmd/internal/repair/runfile/openundo.go"
	sittingMarks      = "../cmd/internal/repair/rowstore/marks.go"
	sittingAsker      = "../cmd/internal/repair/settle/asker.go"
	sittingSteps      = "../cmd/internal/repair/settle/steps.go"
)

// sittingFiles are tested through the commands.
var sittingFiles = []string{
	sittingCovers, sittingReleases, sittingForgets, sittingUnapproved, sittingAgreements, sittingAnswers, sittingLeases,
	sittingOpenUndo, sittingAsker, sittingSteps, sittingMarks,
}

var sittings = []mutant{
	{"two people: one yes is too few", sittingReleases, "cardinality(revisores) >= 2", "cardinality(revisores) >= 1"},
	{"two people: a canary binds both", sittingReleases, "if linhas > menor_canario and", "if false and"},
	{"two people: a bad canary is none", sittingReleases, " and passos.falhou is not true", ""},
	{
		"two people: an edit needs both", sittingCovers,
		"when (plano.significado, plano.politica) is distinct from (simulacao.significado, simulacao.politica) then", "when false then",
	},
	{"two people: other steps need both", sittingCovers, "simulacao.tipos then not exists (", "simulacao.tipos then true or exists ("},
	{"two people: the sender takes the smaller canary", sittingAgreements, "if isSmaller && !p.isOwn(given) {", "if isSmaller && false {"},
	{"two people: no runner sends a resend", fileResends, "case lacksAgreement,", "case lacksAgreement && false,"},
	{"two people: a plain yes agrees to no redo", sittingAgreements, "isBlindToRedo && !isOnRecord {", "isBlindToRedo && false {"},
	{"redo: a withdrawn one is not sent", sittingMarks, "maps.Copy(isCalledRight, isDismissed)", "maps.Copy(isDismissed, isCalledRight)"},
	{"forget: not after an approval", sittingUnapproved, "and r.modo = 'aplicar'", "and false"},
	{"forget: what an export has settled is in doubt again", sittingForgets, "where e.chave = any(chaves) and e.desfecho = 'aplicado' and", "where false and"},
	{"answers: they hold only for the shown rows", sittingAnswers, "and plan.criado_em > @grown_at", "and @grown_at::timestamptz is not null"},
	{"leases: only at a provider that knows keys in use", sittingLeases, "if !step.Provider.Contract().AnswersKeysInUse {", "if false {"},
	{"look: an open undo is spared", sittingOpenUndo, "if r.options.jobs() > 0 || session.Yes {", "if true {"},
	{"sitting: an edited file decides nothing", sittingAsker, "if a.show.File.WasWrittenSince() {", "if false {"},
	{"sitting: only a reviewer is asked", sittingAsker, " || !a.session.Role.Decides", ""},
	{"sitting: no plain answer in the quarantine", sittingSteps, "time.Now().Before(group.QuarantineEnd) && !decision.Force", "false"},
}
