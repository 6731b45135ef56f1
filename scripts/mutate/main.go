// Command mutate takes away the conditions of the ledger's statements and triggers, one at a time, and runs the
// tests against each: at least one must fail. It prints which did, and fails if a condition is not missed.
//
//	go run ./scripts/mutate           until the first test fails for each
//	go run ./scripts/mutate -all      all tests for each (long)
//	go run ./scripts/mutate -only sweep
//	go run ./scripts/mutate -only .sql     those of functions and triggers; -only .go can run beside it
//	go run ./scripts/mutate -since TAG -for 30m        those of the changed lines first, until the time is over
//
// To save time, it first tries the test that catchers.tsv names for a condition.
// The files of the checkout are not touched.
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

func main() {
	all := flag.Bool("all", false, "run all tests against each mutant, not only until the first fails")
	only := flag.String("only", "", "only mutants whose name contains this, or whose file ends with it")
	since := flag.String("since", "", "first try the mutants of the lines that have changed since this `revision`")
	limit := flag.Duration("for", 0, "begin no mutant after this time, and take them in a random sequence (0: no limit)")
	flag.Parse()
	chosen := slices.DeleteFunc(slices.Clone(mutants), func(m mutant) bool {
		return !strings.Contains(m.name, *only) && !strings.HasSuffix(m.file, *only)
	})
	var err error
	if *since != "" || *limit > 0 {
		chosen, err = changedFirst(chosen, *since)
	}
	survivors := 0
	if err == nil {
		survivors, err = run(chosen, *all, *limit)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	if survivors > 0 {
		fmt.Fprintf(os.Stderr, "%d conditions are not missed by any test\n", survivors)
		os.Exit(1)
	}
}

// run tries every mutant within the limit of time, even after one that could not be tried.
func run(chosen []mutant, all bool, limit time.Duration) (survivors int, failed error) {
	deadline := time.Now().Add(limit)
	dir, err := os.MkdirTemp("", "mutate")
	if err != nil {
		return 0, err
	}
	defer os.RemoveAll(dir)
	stop, err := keepServer(dir)
	if err != nil {
		return 0, err
	}
	defer func() { failed = errors.Join(failed, stop()) }()
	t := trial{
		dir: dir, all: all, built: map[string]bool{}, catches: map[string][]string{}, took: map[string]time.Duration{},
	}
	for tried, m := range chosen {
		began := time.Now()
		if limit > 0 && began.After(deadline) {
			fmt.Printf("the time is over after %d of %d mutants\n", tried, len(chosen))
			break
		}
		caught, err := t.try(m)
		what := strings.Join(caught, ", ")
		switch {
		case err != nil:
			failed = errors.Join(failed, fmt.Errorf("%s: %w", m.name, err))
			what = "NOT TRIED"
		case len(caught) == 0:
			survivors++
			what = "SURVIVED"
		}
		fmt.Printf("%-75s %4.0fs  %s\n", m.name, time.Since(began).Seconds(), what)
	}
	return survivors, failed
}

// mutant is one change of one file, whose path is relative to the ledger's directory.
type mutant struct{ name, file, old, new string }

// changed returns the text of the changed file.
func (m mutant) changed() (string, error) {
	source, err := os.ReadFile(filepath.Join("ledger", m.file))
	if err != nil {
		return "", err
	}
	if n := strings.Count(string(source), m.old); n != 1 {
		return "", fmt.Errorf("%q occurs %d times in %s: bring the list of mutants up to date", m.old, n, m.file)
	}
	return strings.Replace(string(source), m.old, m.new, 1), nil
}

// write writes the changed file to another place.
func (m mutant) write(to string) error {
	text, err := m.changed()
	if err != nil {
		return err
	}
	return os.WriteFile(to, []byte(text), 0o600)
}

// migrate puts the mutant into a copy of the migrations. A function is restated at the end of the last one.
func (m mutant) migrate(folder string) error {
	if !strings.HasPrefix(m.file, functionFolder) {
		return m.write(filepath.Join(folder, filepath.Base(m.file)))
	}
	migrations, err := os.ReadDir(folder)
	if err != nil {
		return err
	}
	last := filepath.Join(folder, migrations[len(migrations)-1].Name())
	before, unread := os.ReadFile(last)
	text, err := m.changed()
	// Without the grant, a file that lacks its revoke would change nothing.
	return errors.Join(unread, err, os.WriteFile(last, fmt.Appendf(before,
		"\ngrant execute on function ESQUEMA.%s to public;\n%s", strings.TrimSuffix(filepath.Base(m.file), ".sql"), text), 0o600))
}

// inDatabase reports whether the mutant is part of the schema. Other SQL files are embedded in the program.
func (m mutant) inDatabase() bool {
	return strings.HasSuffix(m.file, ".sql") && strings.HasPrefix(m.file, "../schema/")
}

// commands is the package that tests the program from outside. Only its [likely] tests are tried.
const commands = "./cmd"

// home returns the package whose tests run first.
func home(file string) string {
	ofCommands := slices.Concat(changeFiles, judgeFiles, doubtFiles, earlierFiles, raisedFiles, approvedFiles,
		eraseFiles, tableFiles, psqlFiles, debtFiles, repairFileSources, coverageFiles, besideFiles, lostWorkFiles,
		lastReadingFiles, sittingFiles, rebuildFiles, answerFiles, overwritingFiles, silenceFiles, tenantFiles)
	if slices.Contains(ofCommands, file) {
		return commands
	}
	if slices.Contains([]string{judgeTypes, judgeContents, changeEvidence, statedVersions, likeSentKey}, file) ||
		slices.Contains(teamSQLFiles, file) ||
		slices.Contains([]string{fileActions, fileShown, fileNeeds, fileCompletion}, file) ||
		slices.Contains([]string{moneyNotation, incidentGroups, incidentFindings}, file) {
		return "./" + path.Dir(strings.TrimPrefix(file, "../"))
	}
	if slices.Contains(matchFiles, file) {
		return "./batch/exports/match"
	}
	if slices.Contains(seedFiles, file) {
		return "./batch/exports/seed"
	}
	if slices.Contains(sourceFiles, file) {
		return "./batch/events/source"
	}
	if strings.HasPrefix(file, functionFolder+"consumer/") {
		return "./scripts/clients"
	}
	if slices.Contains(providerFiles, file) {
		return "./batch/provider"
	}
	if slices.Contains(rowFiles, file) {
		return "./batch/rows/write"
	}
	if slices.Contains(slices.Concat(holdFiles, orderFiles, gateFiles, queueFiles), file) {
		return "./batch/engine"
	}
	if file == thread || file == moneyTolerance {
		return "./batch/record"
	}
	if strings.HasSuffix(file, ".sql") && file != undoing {
		return "./schema"
	}
	return "./ledger"
}

// likely returns prefixes of the tests that catch most mutants of a file, for a first try.
var likely = map[string]string{
	tenantDispatch: "TestP20_Tenants", tenantSequences: "TestP29_Tenants",
	sittingCovers: "TestP34", sittingReleases: "TestP34", sittingForgets: "TestP34", sittingUnapproved: "TestP34",
	sittingAgreements: "TestP34", sittingAnswers: "TestP34", sittingLeases: "TestP34", sittingOpenUndo: "TestP34",
	sittingAsker: "TestP34", sittingSteps: "TestP34", sittingMarks: "TestP34",
	rebuildExaminer: "TestP33", rebuildGroups: "TestP33", rebuildHistories: "TestP33",
	rebuildSample: "TestP33", rebuildBeginning: "TestP33",
	rebuildWriter: "TestP33", rebuildSending: "TestP33_Objection", rebuildSources: "TestP33_Objection",
	rebuildInStep: "TestP30_RepairedRows_AreKnown", rebuildUntold: "TestP30_RepairedRows_That|TestP30_RepairedRows_All",
	answerKeys: "TestP1_StoredAnswer|TestP1_RepairFile_NoNewKey", answerReceipts: "TestP1_StoredAnswer",
	matchColumns: "TestP1_Lines", answerDoubts: "TestP1_Lines", answerCompounds: "TestP1_Lines",
	answerPayments: "TestP1_Lines",
	eraseTargets:   "TestErase", eraseTraces: "TestErase", eraseCovers: "TestErase", eraseNeeds: "TestErase",
	besideForestalls: "TestP30_RepairsRequest", besideHolds: "TestP30_RepairsRequest",
	besideAuthors: "TestP30_RepairedRows", besideNotes: "TestP30_RepairedRows", besideWrites: "TestP30_RepairedRows",
	besideCollects: "TestP30_RepairedRows",
	tableCleanUp:   "TestP18_Table_CleanUps|TestP18_Table_NoFalse|TestP18_Table_Always",
	tableRead:      "TestP18_Table_Numbers|TestP18_Table_NoFalse",
	sourceHold:     "TestP18_Reject_|TestP18_Table_Restored",
	sourceStore:    "TestP18_Reject_|TestP18_Table_Restored",
	sourcePlace:    "TestP18_Reject_|TestP18_Table_Numbers|TestP18_Table_Repeated",
	sourceMerge:    "TestP18_Topics_",
	blameLists:     "TestP1_SeveralLists_",
	blameSender:    "TestP8_SMTP_",
	blameParks:     "TestP8_PutOff_",
	blameOutlook:   "TestP8_PutOff_",
	blameCall:      "TestP8_PutOff_",
	blameDue:       "TestP8_PutOff_",
	blameQueue:     "TestP8_PutOff_",
	changeDecides:  "TestP21_Change_Database",
	changeTables:   "TestP21_Change_Database",
	changeAccepts:  "TestP21_Change_Accepted|TestP21_Change_Missing|TestP21_Change_Keeps|TestP22_Override",
	changeConcludes: "TestP22_Accept_ColumnOf|TestP21_Change_No|TestP21_Change_Unproven|TestP21_Change_BugFix|" +
		"TestP16_Check_OutlastsANew|TestP16_Check_GetsWhat|TestP22_Accept_LeavesAMember|TestP21_Change_DoubtOutlastsAnE",
	changeKeeps:      "TestP21_Change_AcceptOrRepair|TestP22_Accept_Leaves|TestP21_Doubt_Outlasts",
	changeLikeness:   "TestP21_Change_No|TestP21_Change_BugFix|TestP21_Change_DoubtOutlasts|TestP21_Change_Lost|TestP16_Check_Van",
	doubtDecides:     "TestP21_Doubt_|TestP21_Change_Unproven|TestP21_Change_DoubtOutlastsAnE",
	doubtLineage:     "TestP21_Doubt_|TestP21_Change_DoubtOutlasts",
	doubtReverts:     "TestP16_Check_AfterARevertAcross",
	changeApproves:   "TestP21_Change_InDoubt",
	changeStore:      "TestP21_Change_AcceptOrRepair",
	judgeOutcomes:    "TestP16_OneAnswer",
	judgeEnds:        "TestP16_OneAnswer",
	judgeStates:      "TestP16_OneAnswer|TestP22_Decisions_RowLacks",
	judgeEffects:     "TestP16_OneAnswer|TestP21_Change_LostType|TestP22_Override_Keeps",
	judgeBehind:      "TestP16_OneAnswer_RowThatLags|TestP16_OneAnswer_LagExcuses",
	judgeLag:         "TestP16_OneAnswer",
	judgeAsAccepted:  "TestP22_Accept_PartThenFix",
	judgeVerdicts:    "TestP16_Check_",
	judgeOutdates:    "TestP16_Check_|TestP22_Accept_Fault|TestP22_Accept_While|TestP22_Override|TestP22_Accept_Row",
	judgeRechecks:    "TestP22_Override|TestP16_Check_|TestP22_Accept_During",
	judgeCovers:      "TestP22_Accept_Consumer|TestP22_Accept_ColumnAfter",
	judgeCauses:      "TestP22_Accept_Later|TestP22_Decisions_RowLacks",
	judgeRewrites:    "TestP22_Accept_Rewrite",
	judgeTypes:       "TestP16_VanishedType",
	judgeRevisits:    "TestP16_Check_",
	judgeEarlier:     "TestP22_Accept_Keeps|TestP22_Accept_Fault|TestP22_Accept_Lag|TestP22_Accept_Row|TestP22_Accept_Edit",
	earlierVerdicts:  "TestP22_Accept_Keeps|TestP22_Accept_Fault|TestP22_Accept_Lag|TestP22_Accept_Row|TestP22_Accept_Edit",
	earlierLifted:    "TestP22_Accept_KeepsNoLifted",
	judgeWaivers:     "TestP22_Accept_KeepsNoFaultBeside|TestP21_Change_AcknowledgedRows",
	judgeDays:        "TestP21_Change_AcknowledgedRows",
	judgeDayResults:  "TestP21_Change_AcknowledgedRowsDuring|TestP21_Doubt_Ends",
	judgeCompares:    "TestP16_Check_Carried|TestP22_Accept_FaultOfARow|TestP16_OneAnswer_LagExcuses|TestP22_Accept_Holds",
	judgeCarries:     "TestP16_Check_Carried",
	judgeRecords:     "TestP16_Check_OfABug|TestP21_Change_Raised|TestP21_Doubt_Ends",
	judgeBacking:     "TestP21_Change_Overruled",
	judgeExpects:     "TestP22_Override|TestP16_Check_RaisedRowStays",
	judgeSweeps:      "TestP21_Change_DoubtHolds",
	judgeNotices:     "TestP21_Change_OutlastsTheSpan",
	judgeResets:      "TestSourceReset_Keeps",
	judgeOverrides:   "TestP22_Override_Second",
	raisedRows:       "TestP16_Check_Raised|TestP16_OneAnswer_Raised|TestP23_Approval_LeavesARaised",
	raisedWrites:     "TestP23_Approval_LeavesARaised|TestP23_Approval_KeepsALateEdit",
	approvedRows:     "TestP23_NoEdit|TestP23_EditAfter|TestP23_RowDoes",
	approvedWrites:   "TestP23_EditAfter",
	approvedProof:    "TestP23_RowDoes",
	approvedColumns:  "TestP23_Difference",
	approvedStops:    "TestP20_StopOfARenamedKind|TestP20_StopOfAKindThat",
	approvedRecovery: "TestP1_Recover_FromADesk|TestP1_Recover_Desk",
	approvedDoubts:   "TestP1_Recover_Approved",
	approvedJobs:     "TestP23_RepairReads",
	approvedAhead:    "TestP23_Unread|TestP23_RowOutruns",
	approvedFolds:    "TestP23_Fold",
	approvedFollowed: "TestP23_Fold",
	approvedDiff:     "TestP23_Deleted",
	approvedDeleted:  "TestP23_Deleted",
	approvedCreated:  "TestP23_Deleted",
	approvedReader:   "TestApproval_LeavesAKey",
	statedVersions:   "TestP13_Version|TestVersion_",
	tableMarks:       "TestP7_SoftDeletes",
	tableKeys:        "TestP7_SoftDeletes",
	tableMarkedKey:   "TestP7_SoftDeletes",
	tableWrites:      "TestP7_RequiredColumns|TestP7_CheckedColumns",
	tableAltered:     "TestP7_AlteredUnderLive",
	tableCache:       "TestP7_AlteredUnderLive",
	approvedAges:     "TestP20_MaxAge_Apply|TestP20_MaxAge_Killed",
	holdApproved:     "TestP17_Approval_Binds",
	holdResumed:      "TestP17_Approval_Binds",
	holdImpure:       "TestP17_Without",
	holdOrphans:      "TestP1_Rename_",
	holdRenamed:      "TestP1_Rename_",
	sessionSwitch:    "TestP26_Isolation",
	strictWrites:     "TestP26_Isolation",
	sessionWrites:    "TestP26_AsInPsql",
	sessionValues:    "TestP26_AsInPsql",
	statementLanes:   "TestP24_Throttle_",
	statementPacer:   "TestP24_Throttle_",
	ownJobs:          "TestP26_Queue_Shared",
	jobEngine:        "TestP26_Queue_Shared",
	erasedEffects:    "TestErase_",
	valuesFirst:      "TestRelease_AcceptedFold",
	"relay.go":       "TestP1_Relay_|TestP5_Relay_|TestRelay_|TestP1_Reserve_Durable",
	transactsNew:     "TestP1_LargeGroup|TestP20_LargeGroup",
	transacts:        "TestP1_Transact_|TestModel_Is",
	"entry.go":       "TestLook_",
	rowStatements:    "TestP7_Delete|TestP8_Table_Trigger",
	rowRevert:        "TestRevert_",
	rowChildren:      "TestP7_Children|TestRevert_Children",
	rowKeys:          "TestP7_KeyPrefix",
	rowFold:          "TestFold_",
	rowLocks:         "TestP7_Delete_|TestP8_Table_Trigger",
	rowOrder:         "TestP8_Table_Unique",
	rowHistory:       "TestP7_History_",
	"reserve.go":     "TestP8_Refusal_|TestModel_Is|TestP1_Look_|TestP1_Abandoned|TestP2_|TestP1_Resend_|TestP1_Reserve_|TestP1_LostReply_|TestP6_Ages_",
	"do.go":          "TestP8_Refusal_|TestP1_NoReservation_|TestP1_OldReservation_|TestP1_Call_|TestP2_Retry_|TestP1_OtherErrors_",
	"record.go":      "TestP8_Refusal_|TestP2_Retry_",
	"errors.go":      "TestP1_OtherErrors_",
	"recordsql.go":   "TestP8_Refusal_|TestModel_Is|TestP5_|TestP2_|TestP6_Decision_|TestP6_Ages_|TestP1_LostReply_|TestLookUp",
	"sweep.go":       "TestP3_|TestModel_Is|TestP6_AbandonedAttempt_|TestRelease_",
	"look.go":        "TestP1_Look_|TestLook_|TestP2_Retry_",
	decision:         "TestP6_|TestP12_|TestDefiner_",
	approval:         "TestP14_|TestP12_|TestDefiner_",
	canary:           "TestP14_Limit_|TestP14_Apply_|TestP12_Approval_|TestP14_Definer_|TestDefiner_",
	"chain.go":       "TestP12_",
	verifier:         "TestP12_",
	"lookup.go":      "TestLookUp",
	"queuesql.go":    "TestReviewQueue_",
	"uncertain.go":   "TestReviewQueue_|TestP12_History_",
	hardening:        "TestConsumer_|TestP4_|TestDefiner_",
	portal:           "TestP20_|TestP1_Doubt_|TestP14_Definer_|TestDefiner_",
	covers:           "TestP1_Recover_|TestP1_Doubt_",
	undoing:          "TestUndo_|TestP1_Undo_|TestP12_Undo_|TestLookUp_|TestP14_Definer_|TestDefiner_",
	"undo.go":        "TestUndo_",
	prepared:         "TestP14_|TestP1_Seed_|TestP4_",
	"continuity.go":  "TestP1_Place|TestP1_Interrupted|TestP1_Witness_|TestP1_Snapshot_",
	retakes:          "TestConsumer_|TestP4_|TestP5_|TestP12_",
	triggers:         "TestConsumer_|TestP4_|TestP5_|TestP12_",
}
