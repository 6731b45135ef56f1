package message

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"reprise.dev/reprise/ledger"
)

// examples is a message of every code, made by its constructor.
func examples() []Message {
	at := time.Date(2026, 10, 14, 9, 30, 0, 0, time.UTC)
	list := []Message{
		Gap(2), InFlight(2), Provider("avisos", RateUsedUp(0.5)), NoProvider("sms", "torpedo"), Overlap("fix-1"),
		Retry(Text("timeout")), Failing(10), Probing(), ClosedHours("08:00-20:00", time.UTC), RateUsedUp(40),
		AskedToWait(429, time.Unix(1, 0)),
		Retry(Text("timeout")), GivenUp(Text("timeout")),
		Failing(10), Probing(), ClosedHours("08:00-20:00", time.UTC), RateUsedUp(40),
		Poison(3), Uncertain(3), Pending(3), Barred(3), OpenGap(3, time.Minute), Limit(3), NoPolicy([]string{"sms", "push"}),
		Unfinished(), OwnLimit("operator"),
		EffectsMissing(2), EffectsDiffer(2), StatesWrong(2), StatesAbsent(2), EmptyDay(9), NotChecked(), NotReached(2),
		Affected(at, at), OffBy("-5", "5", "R$", 2), OffBy("0", "10", "", 0), amount("", "5", 0), amount("", "5", 2),
		Tolerated(StatesWrong(1)), MoreFindings(2),
		OlderProcess("run", "bastion", 7, "v1"), OlderProcess("live", "bastion", 7, "v1"),
		PassOverdue(at), PassDied(at), PassFailed(Text("timeout")), NotFired("nightly", at),
		ArchiveEmpty(), ArchiveStale(at, time.Hour), LiveBehind("saldos", 0), LiveBehind("saldos", 2), LiveDown(),
		LiveBeyond("saldos", 9, 3), LiveForeign(7), LiveSlow(), ImportedFirst(), DismissNeedsNote(),
		NoOpenFailure("saldos"), NoLive("saldos"), LiveStillUp("saldos"),
		InfiniteTime(), LongName("id", 600, 512), Panicked("comissao", "boom"), SameEffect("avisar", "loja-1"),
		HeldNew("a", "b"), HeldChanged("a", "b"), HeldRepeat("a", "b"), EffectsHeld(2), WouldRepeat(2),
		Orphans("a", 2), KindGone("a"), HandlerGone("a", "b", 2), ScheduleGone("a", "b"), Impure("a", "b", 2),
		Behind("a", "b", 1, true), Behind("a", "", 1, false), Awaited("", 1), Backlog(), EffectsWait(2),
		WaitsForData("a"),
		NoPrerequisite("a", "b"), OrderWarnings(2, 0, 0)[0], OrderWarnings(0, 2, 0)[0], OrderWarnings(0, 0, 2)[0],
		Unbound("a"), BindsApply("a"),
		OnlyCorrects("corrigir", "avisar"), NotCorrected(2),
		DeletesAndKeeps(), OtherKey("id", "B", "A"), RowDropped("conta"), HistoryMissing(6), HistoryHole(15),
		SnapshotMoved("saldos", 2), StateDeleted("conta", 2), HiddenReferrer("nota"), ManyRefused(1000, NotJSON()),
		AfterPoison("ev-1"), InSnapshot(7), BadSnapshot("saldos", Absent("saldo")), BadPayload("pedido.pago", NotJSON()), NotJSON(), NotObject(),
		InfiniteTime(), LongName("id", 600, 512), NoName("id"), PurgedEvent(),
		StateRefused(Text("no")), EffectRefused("sms", Text("no")),
		Panicked("comissao", "boom"), BadPayload("pedido.pago", NotJSON()), NotJSON(), NotObject(),
		Absent("percentual"), NotNumber("percentual", `"1"`), NotWhole("valorCentavos", "1.5"),
		TooLarge("percentual", "1e400"),
		Address(), LacksReceipt("a"), LacksAnswer("a"), NotGiven("a"), NoRecipient("a"), ManyRecipients("a"),
		BadRecipient(Absent("a")),
		OutOfRange("1e18", "1e9"),
		BadResult(SkipsAndActs()), Expected("effects", "3", List()), Object(), ObjectOrNull(), List(), Name(512),
		UnknownMember("efects", "skip"),
		Repeated("state"), BadKind("effects[0].kind", "A b"), EffectTwice("effects[1]", "sms"), SkipsAndActs(),
		SaysNothing(),
		Unstorable("state", errors.New("NUL")), StateWithoutTable("avisos"),
		OtherKind("effects[0].kind", "sms", "avisos", []string{"mail"}), OtherKind("effects[0].kind", "sms", "avisos", nil), NoEffects(), Results(2), Failed("boom"),
		ProcessFailed(ProcessEnded(), ""), ProcessFailed(ProcessEnded(), "boom"), ProcessEnded(),
		SlowAnswer(time.Second), LongAnswer(16),
		NoAnswer("{"), Unanswered(), AnsweredTwice(),
		LongKey(83, 64), UnfitKey(), ManyEffects(10_000), Backoff(2),
		NoRequest("sms", SeveralBodies()), NotOne(2), ByContract("headers.Authorization"), SeveralBodies(),
		OneOf("GET, POST"), Path(), Fields(), HeaderValue(), SomeText(),
		StateMisfit("comissao", "comissao", []Message{NoTable(nil)}), NoTable(nil), NoTable([]string{`"Pedido"`}), NotTable(),
		NoColumn("total", []string{"id"}), ColumnTwice("id"),
		ColumnCount(0, 50), GeneratedColumn("id"), WrongType("id", "money", []string{"text"}),
		WrongMeasure("total", "numeric"),
		KeyNotUnique("id", "pedido", "id"), VersionNull("versao", "pedido", "versao"), ColumnNeeded("loja"),
		NoRight("insert", "id"),
		SharedEffect("a", "b", "sms"), NothingToFollow("a", "sms"),
		BadValue("total", `"x"`, "total", "numeric(12,2)"),
		ManyPlaces("total", "0.001", "total", "numeric(12,2)"),
		NoEvents(), NoneTaken("avisos", []string{"a", "b"}), UnknownKind("sms"), SuppressedBefore("fix-1", "sms"), ApprovedAs("fix-1", "parcial"), StateMoved(3),
		ScopeMoved(3, 5), PolicyMoved("sms"), ProgramMoved("v1", "v2"),
		ConfigMoved("run.x", "1", "2"), NotAccepted([]Message{OtherValue("run.x", "1", "2")}),
		NotDeployed([]Message{OtherValue("run.x", "1", "2")}),
		OtherValue("run.x", "1", "2"), valueOf(""),
		NoHostMeans([]Message{OtherValue("run.x", "1", "2")}), OtherMeaning([]Message{OtherValue("run.x", "1", "2")}),
		LeftToOthers(),
		Missed(), Late(Queued("fix-1"), time.Minute), Queued("fix-1"), QueuedBefore("fix-1"),
		Sweep{Moved: 1, Settled: 2, Deferred: 3, LookedUp: 4, Unknown: 5, NoEvent: 6, OldestFor: time.Hour}.Message(),
		Sweep{}.Message(),
		NoLongerSent("ev-1", "sms"),
		EmergencyStop(""), EmergencyStop("sms"), HeldByPause("fix"), HeldUnlisted("ev-1:sms", "sim"), ListGone("sim"),
		StoppedBy("ana", "wrong amounts"), StillOwed(), ResendOrDiscard(), SweepOrDiscard(),
		Pausing("fix-1"), Resuming("fix-1"), Cancelling("fix-1"), Reverting("fix-1"), Approving("fix-1"),
		Queueing("fix-1"),
		RunningNow("varredura"), Working("fix-1"), Replay("fix-1"), NotFound(), Exists(), Held(), WrongState(),
		NotAllowed(), Usage(),
		IsInState("executando"), ChangedNothing(), NoState("avisos"), NotSimulation("aplicar", "parcial"),
		FourEyes("ana"), FixedLimits(), IDTaken("pausado"), QueuedOtherwise([]Message{OtherValue("run.x", "1", "2")}),
		AtWork("host-1", at), HeldBy("host-1", at), TakenOver("host-2"), IsPaused("fix-1"), EventNotFound("ev-1"),
		IsInState("executando"), ChangedNothing(), NotSimulation("aplicar", "parcial"), FourEyes("ana"),
		IDTaken("pausado"),
		AtWork("host-1", at), HeldBy("host-1", at), TakenOver("host-2"),
		OtherPass("host-2", at), NothingInDoubt(), OwnerPurges(), WouldPurge(3, at), Purged(3, at),
		UnfinishedApply("fix-1", at), IsPaused("fix-1"),
		EventNotFound("ev-1"),
		RequestWrong([]Message{HalfWindow(), NoScope()}), BadID("?"), LiveID("ao-vivo"),
		SeveralFit([]string{"a", "b"}), NoneFits([]string{"a", "b"}),
		NoHandler("x", []string{"comissao"}), BadMode("x"), BadPartitions(0), BadPriority(9), BadLimit(-1), NoScope(),
		HalfWindow(), HalfPositions(), EmptyWindow(at, at), NoPositions(9, 3),
		Answered(503), CallAbandoned(), Reasoned("sem-resposta", Text("deadline")), Reasoned("abandonada", Message{}),
		Of(ledger.NotSent(errors.New("dial"))), Of(ledger.ErrTooOld), Interrupted(), Of(ledger.ErrStale),
		Of(ledger.ErrQuarantined),
		Of(ledger.ErrNoDecision), Of(ledger.ErrFollowed), Of(ledger.ErrBuiltOn),
		Of(ledger.ErrNotUncertain), Of(ledger.ErrNoNote), Of(&ledger.StaleError{State: ledger.Done}),
		Of(&ledger.QuarantineError{Left: time.Minute}),
		Of(&ledger.StaleError{Decision: &ledger.DecisionRecord{Reviewer: "ana", Verdict: ledger.Discard, At: at}}),
		ReportQueued(), ReportsUnsent(3, Text("refused")), NoRunner(), RunnerDied("host-1"), LiveDied("host-1"),
		OtherVersions([]string{"v1", "v2"}), OtherSettings("host-1", 7, []Message{OtherValue("run.x", "1", "2")}),
		ClocksDiffer(3 * time.Second), Refused(3), Asked(3),
		Abandoned(3, time.Hour), LivePoison(3), EndedBut("fix-1", Poison(3)), ReplayFailed("fix-1", Poison(3)), poisonOfAll(),
		WaitsAt("fix-1", 25, Provider("avisos", Failing(50))), ResumesBySelf(), MoreEnded(3), Paused("fix-1"),
		StandsStill("fix-1"), NotInArchive("fix-1", 3), SlotsMissed("varredura", 1, at), SlotsMissed("varredura", 3, at),
		SlotsFailed("varredura", 1, NotFound()), SlotsFailed("varredura", 3, NotFound()),
		Counted(3, "sem-resposta"), AtLeast(Refused(3)),
		SeedNothing(), SeedEmptyWindow(), SeedUnknownKind("sms", []string{"push"}), SeedRejected(3), SeedUnarchived(),
		ReviewerSeeds(), OrderUnknown("P-1"), StateStands(2, "fix-1", &at), StateStands(2, "", nil), StateRestored(2, "fix-1", &at), NewerWaits(3, Message{}),
		NewerWaits(3, NotFound()), NoStateYet(), WentOutLast("sms", 2, "ao-vivo", at, false),
		WentOutLast("sms", 2, "fix-1", at, true), Corrected("sms", 2, "ao-vivo", at, 3, "fix-1", at, false),
		Corrected("sms", 2, "ao-vivo", at, 1, "fix-1", at, true), NothingWentOut(), NotEnded("fix-1", "executando"),
		SourceStopped("shop"), SourceFails("shop"), SourceUnpulled("shop"), SourceWaits("shop"), SourceBehind("shop", 3),
		SourceRejects("shop", 3),
		OtherHandlers("a", "b"),
		About(Text("ev-1"), NotFound()), Of(fmt.Errorf("read ev-1: %w", ledger.ErrNoNote)),
		Of(errors.Join(ledger.ErrNoNote, ledger.ErrStale)),
	}
	for _, m := range slices.Clone(list) { // the results of a sweep
		if items, ok := m.args["itens"].([]Message); ok {
			list = append(list, items...)
		}
	}
	return list
}

func poisonOfAll() Message {
	m, _ := PoisonOf(Poison(3), 48_000)
	return m
}
