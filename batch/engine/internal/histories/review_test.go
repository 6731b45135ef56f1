package histories_test

import (
	"errors"
	"slices"
	"time"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/ledger"
)

// decision is what an undo takes back.
type decision struct {
	id     int64
	key    string
	before knowledge
}

// hopeless are the reasons of uncertain effects that another send cannot settle.
var hopeless = []string{"retirado-suprimido", "retirado-superado", "retirado-indesejado", "retirado-sem-anterior"}

func (r row) uncertain() bool { return r.State == "incerto" }
func (r row) refused() bool   { return r.Result == "recusado" && r.Reason != "retirado" }

func (w *world) rowsWhere(where func(row) bool) (list []row) {
	for _, r := range sorted(w.ledger) {
		if where(r) {
			list = append(list, r)
		}
	}
	return list
}

// review decides as somebody does who has asked the provider.
func (w *world) review(r row) {
	t, _ := w.threadOf(r.Key)
	switch {
	case r.uncertain() && w.delivery(r.Key) != nil:
		w.decide(r, ledger.Confirm)
	case slices.Contains(hopeless, r.Reason) || w.purged[t.id] || r.refused() && r.Purged:
		w.decide(r, ledger.Discard)
	default:
		w.decide(r, ledger.Resend)
	}
}

// decide forces its way past the quarantine, because no call is in flight between two steps.
func (w *world) decide(r row, verdict ledger.Verdict) {
	if r.IsTooOld {
		w.meet("too old")
	}
	w.say("decide %s (%s %s %s): %s", r.Key, r.State, r.Result, r.Reason, verdict)
	var record ledger.DecisionRecord
	for _, person := range []string{"reviewer", "witness"} {
		books := ledger.New(w.pools[person], ledger.Options{})
		var err error
		record, err = w.storeOf(person).Decide(w.ctx, books, ledger.Decision{
			Key: r.Key, Verdict: verdict, Seen: r.Seen, Force: true, Note: "asked the provider",
		})
		books.Close()
		if err != nil {
			w.fail("decision refused", "%s of %s (%s %s): %v", verdict, r.Key, r.State, r.Result, err)
			return
		}
		if !record.Requested {
			break
		}
	}
	k := w.known[r.Key]
	w.decision = decision{record.ID, r.Key, k}
	switch verdict {
	case ledger.Confirm:
		k.settled = true
		w.meet("confirm")
	case ledger.Resend:
		// A reviewer has found that the attempt in doubt did not arrive, and the provider has refused its resend. So
		// nothing of that content stands, and the next resend may have another.
		if r.refused() && k.resend > 0 && k.last != nil && k.last.answer.ambiguous() {
			refusal := *k.last
			refusal.answer, k.last = refused, &refusal
		}
		k.resend, k.allowed = w.now(), true
	default:
		k.discarded = w.now()
		w.meet("discard")
	}
	w.known[r.Key] = k
}

// decideStep reviews one open effect, or all.
func (w *world) decideStep(s step) {
	open := w.rowsWhere(func(r row) bool { return r.uncertain() || r.refused() })
	if one, found := pick(open, s.a); found && s.b%3 < 2 {
		open = []row{one}
	}
	for _, r := range open {
		w.review(r)
	}
}

const waitingSQL = `
	select chave, min(desde) from efeito_espera w
	where execucao_id in (select efeito_espera_execucoes())
		and not exists (select from efeito_aplicado where chave = w.chave)
	group by chave having count(*) = 1 order by chave`

// discardStep gives up an effect that has not arrived.
func (w *world) discardStep(s step) {
	open := w.rowsWhere(func(r row) bool { return r.uncertain() || r.refused() || r.GivenBack })
	for _, waiting := range rows[struct {
		Key   string
		Since time.Time
	}](w.site, waitingSQL) {
		open = append(open, row{Key: waiting.Key, State: "waiting", Seen: waiting.Since})
	}
	if r, found := pick(slices.DeleteFunc(open, func(r row) bool { return w.delivery(r.Key) != nil }), s.a); found {
		w.decide(r, ledger.Discard)
	}
}

func (w *world) undoStep(step) {
	d := w.decision
	if d.id == 0 {
		return
	}
	w.say("undo the decision about %s", d.key)
	books := ledger.New(w.pools["reviewer"], ledger.Options{})
	defer books.Close()
	_, err := books.Undo(w.ctx, d.id, "a slip", "")
	w.decision = (decision{})
	if errors.Is(err, ledger.ErrFollowed) || errors.Is(err, ledger.ErrBuiltOn) {
		w.say("    refused: %v", err)
		return
	}
	check(err)
	w.known[d.key], w.undone = d.before, w.now()
	w.meet("undo")
}

const outdatedResendsSQL = `
	select chave, decisao from efeito_vinculo join efeito_aplicado using (chave)
	where estado = 'reservado' and reenvio and deixado_em is not null and decisao is not null order by chave`

// undoOutdatedResends takes back the resends that wait for a configuration which no host has any more.
func (w *world) undoOutdatedResends() {
	for _, resend := range rows[struct {
		Key      string
		Decision int64
	}](w.site, outdatedResendsSQL) {
		before := w.known[resend.Key]
		before.allowed = false
		w.decision = decision{resend.Decision, resend.Key, before}
		w.undoStep(step{})
	}
}

// discardDebts gives up the approved effects that an apply has not sent. None of them may have arrived.
func (w *world) discardDebts(apply string) {
	reviewer := w.storeOf("reviewer")
	for _, owed := range must(reviewer.Effects(w.ctx, query.Effects{Outcome: "owed", Execution: apply})) {
		if w.delivery(owed.Key) != nil && w.restored == 0 {
			w.fail("false debt", "%s has arrived", owed.Key)
		}
		w.decide(row{Key: owed.Key, State: "owed", Seen: must(reviewer.Standing(w.ctx, owed.Key)).Seen()}, ledger.Discard)
	}
}
