// Package review is the screen of the effects that need a person's decision, with the evidence for each. A decision
// names the version of the row that was shown; a row that another reviewer settled is shown as settled.
package review

import (
	"context"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/exports/match"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/tui/internal/component/paged"
	"reprise.dev/reprise/tui/internal/component/pager"
	"reprise.dev/reprise/tui/internal/component/table"
	"reprise.dev/reprise/tui/internal/component/toast"
	"reprise.dev/reprise/tui/internal/detail"
	"reprise.dev/reprise/tui/internal/feed"
	"reprise.dev/reprise/tui/internal/screen"
)

// Source provides the data and commands of the screen.
type Source interface {
	Uncertain(ctx context.Context, q ledger.UncertainQuery) ([]ledger.UncertainEffect, error)
	// UncertainCounts returns the number of matching effects, by kind and reason.
	UncertainCounts(ctx context.Context, q ledger.UncertainQuery) ([]ledger.UncertainCount, error)
	// UncertainByKey reads one effect; found is false if it is not uncertain.
	UncertainByKey(ctx context.Context, key string) (e ledger.UncertainEffect, found bool, err error)
	// Occurrences are the effect's, oldest first.
	Occurrences(ctx context.Context, key string) ([]ledger.Occurrence, error)
	// Decisions are the effect's, oldest first.
	Decisions(ctx context.Context, key string) ([]ledger.DecisionRecord, error)
	// DecisionLog returns a page of all decisions, newest first, before the given ID; 0: from the newest.
	DecisionLog(ctx context.Context, before int64, limit int) ([]ledger.DecisionRecord, error)
	// Decide records a decision on the version that the reviewer saw. After an error, read the row again: the decision
	// may be recorded.
	Decide(ctx context.Context, d ledger.Decision) (ledger.DecisionRecord, error)
	// Undo takes back a decision, if nothing followed it.
	Undo(ctx context.Context, id int64, note, origin string) (ledger.DecisionRecord, error)
	// AskProviders requests look-ups, which a runner makes soon, and returns about how many.
	AskProviders(ctx context.Context, keys []string) (int64, error)
	// About returns the effects' orders, and the current contents.
	About(ctx context.Context, keys []string) ([]query.About, error)
	// Thread returns the effect with its corrections, and the correct content.
	Thread(ctx context.Context, key string) (query.Thread, error)
	// Event reads an archived event by its id; record.ErrNotFound if there is none.
	Event(ctx context.Context, id string) (replay.Event, error)
	// NeedsReceipt reports whether later effects need the receipts of a kind.
	NeedsReceipt(kind string) bool
	// MatchList compares the queue with a provider's list. It takes a file, and after it the flags of
	// "reprise review match" that say how to read it.
	MatchList(ctx context.Context, arguments string) (match.Preview, error)
}

const page = 60

// item is one row of the queue. Its quarantine is stored as an instant, so that waiting does not change the row.
type item struct {
	ledger.UncertainEffect
	Until time.Time // end of the quarantine
	Told  []byte    // the content, unless it is long
	Gone  string    // how it left the queue while visible; "": it is in the queue
}

// Model is the screen.
type Model struct {
	env    *screen.Env
	source Source
	origin string

	table     table.Table
	list      *paged.List[item]
	counts    *feed.Feed[[]ledger.UncertainCount]
	evidence  *detail.Feed[evidence]
	requeried bool   // the next rows belong to another query
	shown     []item // rows of the list, and those that just left it
	departed  map[string]item
	mine      map[string]time.Time // row versions decided from here; no notice when they disappear
	asking    map[string]time.Time // time limits of running decisions, by key
	marks     *marks
	about     *feed.Feed[subjects]
	// askedAbout are the keys of the last request for about.
	askedAbout []string
	groups     *groups
	log        *decisions              // shown over the queue, or nil
	bulk       *bulk                   // a running decision on many rows, or nil
	last       []ledger.DecisionRecord // the last decisions from here, for undo

	by            filters
	pane          detail.Pane
	width, height int
	listWidth     int  // for which the columns were fitted
	hasRecipients bool // the columns have one for them
}

// New returns the screen. origin is recorded with decisions: host, user and program version.
func New(env *screen.Env, source Source, origin string) *Model {
	m := &Model{
		env: env, source: source, origin: origin, departed: map[string]item{}, mine: map[string]time.Time{},
		asking: map[string]time.Time{}, marks: newMarks(),
	}
	m.table = env.Table("review", table.Order{By: byAge, Desc: true})
	m.columns()
	m.groups = newGroups(m)
	m.about = feed.New(env.Ctx, func(context.Context) (subjects, error) { return nil, nil }).Every(30 * time.Second)
	m.list = paged.New(env.Ctx, page, m.fetch(), true)
	m.counts = feed.New[[]ledger.UncertainCount](env.Ctx, nil).Every(15 * time.Second)
	m.count()
	m.evidence = detail.NewFeed(env, 15*time.Second, m.evidenceOf)
	return m
}

func (m *Model) fetch() paged.Fetch[item] {
	query, source, now := m.query(), m.source, m.env.Now
	sort, reversed := m.order()
	return func(ctx context.Context, after *item, back bool, limit int) ([]item, error) {
		q := query
		q.Sort, q.Limit, q.Backwards, q.ReadsAnswers = sort, limit, back != reversed, true
		if after != nil {
			q.After = &ledger.Cursor{Version: after.Version, Order: after.Order, Amount: after.Amount, Key: after.Key}
		}
		effects, err := source.Uncertain(ctx, q)
		items := make([]item, len(effects))
		for i, e := range effects {
			items[i] = toItem(e, now())
		}
		return items, err
	}
}

// short is the maximum length of a content that is kept with its row.
const short = 2 << 10

// toItem drops large fields that the list does not show.
func toItem(e ledger.UncertainEffect, now time.Time) item {
	it := item{UncertainEffect: e}
	if e.QuarantineLeft > 0 {
		it.Until = now.Add(e.QuarantineLeft).Round(time.Second)
	}
	if len(e.Content) <= short {
		it.Told = slices.Clone(e.Content)
	}
	it.QuarantineLeft, it.Content = 0, nil
	return it
}

func (m *Model) ID() screen.ID { return screen.Review }

func (m *Model) Subject() string { return m.by.kind }

func (m *Model) Pollers() []feed.Poller {
	if m.log != nil {
		return []feed.Poller{m.log.list.Poller()}
	}
	out := []feed.Poller{m.list.Poller(), m.counts, m.about}
	if m.pane.Open || m.wide() || m.high() {
		return m.evidence.Beside(out...)
	}
	return out
}

// Live is true while a countdown is visible.
func (m *Model) Live() bool {
	now := m.env.Now()
	for i := m.table.Offset(); i < min(m.table.Offset()+m.table.Height(), len(m.shown)); i++ {
		if m.shown[i].Until.After(now) {
			return true
		}
	}
	it, ok := m.Selected()
	return ok && it.Until.After(now)
}

func (m *Model) wide() bool { return m.width >= 200 }

// high reports whether there is room for the detail below the list.
func (m *Model) high() bool { return m.height >= 24 }

// Back stops a running decision on many rows, closes the detail, clears the filters, and then the marks.
func (m *Model) Back() bool {
	switch {
	case m.bulk != nil:
		m.bulk.stopped = true
	case m.log != nil:
		m.log = nil
	case m.pane.Open:
		m.pane.Open = false
	case m.groups.back():
	case !m.by.none():
		m.narrow(filters{})
	case m.marks.len() > 0:
		m.marks.clear()
	default:
		return false
	}
	return true
}

// covered reports whether another view covers the queue: then nothing can be decided.
func (m *Model) covered() bool { return m.log != nil || m.groups.shown }

// Selected returns the row under the cursor.
func (m *Model) Selected() (item, bool) {
	if m.covered() {
		return item{}, false
	}
	if i := m.table.Index(); i < len(m.shown) && m.shown[i].Key == m.table.Selected() {
		return m.shown[i], true
	}
	return item{}, false
}

func (m *Model) Text() *pager.Pager { return m.pane.Text() }

func (m *Model) Update(msg tea.Msg) tea.Cmd {
	switch msg := msg.(type) {
	case tea.KeyPressMsg:
		return tea.Batch(m.key(msg), m.ask())
	case gone:
		return m.note(msg)
	case departedOver:
		return tea.Batch(m.dropDeparted(), m.ask())
	case decided:
		for _, key := range msg.others {
			delete(m.asking, key)
		}
		m.last = msg.made
		return tea.Batch(m.leave(msg.keys), m.ask())
	case undone:
		return m.returned()
	case requested:
		return m.providerAsked(msg)
	case answerDue:
		return m.lookForAnswer(msg)
	case marked:
		return m.takeMarks(msg)
	case matchAgain:
		return m.matchList(msg.arguments)
	case startBulk:
		m.bulk = msg.bulk
		return m.step()
	case bulkStep:
		return m.bulkStep(msg)
	}
	if m.list.Accept(msg) {
		refreshed := m.refresh()
		m.columns()
		return tea.Batch(refreshed, m.ask(), m.askAbout())
	}
	if m.about.Accept(msg) {
		m.compose()
		m.columns()
		return nil
	}
	if m.log != nil && m.log.accept(msg) {
		return nil
	}
	m.counts.Accept(msg)
	return m.evidence.Update(msg)
}

func (m *Model) pager() tea.Cmd {
	v := m.evidence.Value
	if it, ok := m.Selected(); !ok || v.Effect.Key != it.Key {
		return m.env.Tell(toast.Info, text.Loading)
	}
	return m.env.Pager(v.document())
}

func (m *Model) Copy() string {
	if m.log != nil {
		r, _ := m.log.selected()
		return r.Key
	}
	it, _ := m.Selected()
	return it.Key
}
