package histories_test

import (
	"encoding/json"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/ledger"
)

// acceptance is a change of code that is meant from now on.
type acceptance struct {
	position, at int
	begun        map[string]int // the amounts of the effects that were begun by then, by key
}

const findingSQL = `
	insert into mudanca (manipulador, codigo, estado, posicao, janela_de, janela_ate, dias, restante)
	values ($1, '', 'aberta', 0, now(), now(), 1, $2::jsonb)`

const begunSQL = `select chave, conteudo::text from efeito_aplicado where conteudo ? 'n'`

// acceptStep accepts all that the programs differ in, once in a history.
func (w *world) acceptStep(step) {
	if w.acceptance.at > 0 || w.changed == 0 || len(w.requests) == 0 {
		return
	}
	found := change.Tally{OtherValue: 1}
	for _, kind := range []string{pay, mail} {
		found.Members = append(found.Members, change.Member{Kind: kind, Name: "n"}, change.Member{Kind: kind})
	}
	w.exec(findingSQL, handlerName, db.JSON(found))
	s := w.storeOf("requester")
	check(s.AcceptChange(w.ctx, must(s.Change(w.ctx, handlerName)), "meant"))
	w.acceptance.at, w.acceptance.begun = w.now(), map[string]int{}
	for _, e := range rows[struct{ Key, Content string }](w.site, begunSQL) {
		w.acceptance.begun[e.Key] = readAmount(json.RawMessage(e.Content))
	}
	for _, e := range w.events {
		if e.archived > 0 {
			w.acceptance.position = e.position
		}
	}
	w.say("accept the change, up to %d", w.acceptance.position)
	w.meet("accepted change")
}

// stays reports whether what a recipient was told last is accepted. A retracted effect is as good as missing, and
// nobody has decided about one that was begun after the acceptance.
func (w *world) stays(t thread) bool {
	entry, isInLedger := w.ledger[t.String()]
	if !isInLedger || entry.BegunAfterAcceptance {
		return false
	}
	return w.told(t) != nothing && t.event.archived > 0 && t.event.position <= w.acceptance.position
}

// keepsAccepted reports whether a request has the amount with which its effect was begun before the acceptance.
func (w *world) keepsAccepted(r *request) bool {
	amount, wasBegun := w.acceptance.begun[r.name]
	return wasBegun && amount == r.amount
}

// judgeAccepted allows a later replay only to finish a correction that may have left.
func (w *world) judgeAccepted(r *request, k knowledge) {
	if run := w.runs[r.by]; r.sort != r.kind && w.stays(r.thread) && run.queued > w.acceptance.at && !r.reviewed &&
		k.last == nil && !w.unseen(r.thread) {
		w.fail("accepted result corrected", "%s by %s", r.name, r.by)
	}
}

// judgeComparison requires the comparison with the past to find just the recipients that were last told something
// else than the truth. It leaves out histories in which the ledger cannot know.
func (w *world) judgeComparison() {
	if w.restored > 0 || len(w.purged) > 0 || len(w.rowsWhere(func(r row) bool {
		return r.Blind || r.State != "concluido" || r.Result == "descartado"
	})) > 0 {
		return
	}
	var untrue int64
	for _, e := range w.events {
		for _, t := range w.threads(e) {
			if w.unseen(t) {
				return
			}
			if w.delivery(t.String()) != nil && w.told(t) != w.truth(t) && !w.stays(t) && !w.marked(e.key) {
				untrue++
			}
		}
	}
	books := ledger.New(w.pools["runner"], ledger.Options{})
	defer books.Close()
	v := past.Verifier{Pool: w.pools["runner"], Reader: w.storeOf("runner").Reader, Ledger: books, Rules: w.productRules()}
	if d := must(v.Run(w.ctx, w.handler(), record.Scope{}, "", nil)).Comparison.Differences; d.OtherValue+d.Unwanted != untrue {
		w.fail("comparison", "%d recipients were told something else than the truth, and it finds %+v", untrue, d)
	}
}
