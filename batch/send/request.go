package send

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"github.com/tidwall/gjson"
	"golang.org/x/sync/errgroup"

	"reprise.dev/reprise/batch/provider/recipient"
	"reprise.dev/reprise/batch/provider/sentkey"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/batch/teamcode/jq"
	"reprise.dev/reprise/ledger"
)

// A provider's request may need more than the effect's content: the recipient's row from a table of the team, or the
// key, answer or receipt of an earlier effect. These values form the request's context, which is a JSON object. The
// ledger stores it with the reservation, so that a retry sends the same request. Of a credential in the recipient's
// row it stores only a digest: see recipient.go.

// referringProvider is a [Provider] whose requests can refer to earlier effects.
type referringProvider interface {
	Reads(name string) bool
	SentKey(key string) string
	ReadStored(stored json.RawMessage) (answer, receipt json.RawMessage)
}

const (
	// originalPrefix is the name prefix for values from the original effect. The request for a correction can use these
	// values.
	originalPrefix = "original_"
	// prerequisitePrefix begins the names of the values that describe the previous effect of a chain.
	prerequisitePrefix = "after_"
	// missingPrefix begins the names of the markers for missing values. A marker holds the key of the effect that lacks
	// the value. For example, if the prerequisite has no receipt, "without_after_receipt" holds the prerequisite's key.
	missingPrefix = "without_"
	// keyOfSimulation spares a simulation the queries for the key of a step. An apply loads each context anew.
	keyOfSimulation = "(key)"
)

// contextNeeds says which data a request needs besides the effect's content.
type contextNeeds struct {
	original, prerequisite, steps, sentKey, tenant bool
	recipientQuery                                 string
}

func (n contextNeeds) isEmpty() bool { return n == contextNeeds{} }

func (s *Sender) contextNeedsOf(task *effectTask) contextNeeds {
	needs := contextNeeds{recipientQuery: s.Rules[task.effect.Kind].Recipient, tenant: task.tenant != ""}
	if provider, isOfStep := s.providerOfStep(task); isOfStep {
		needs.sentKey = provider.StoresKeys()
	}
	if task.correction == nil && task.rule.After == "" {
		return needs
	}
	if provider, ok := s.Providers[task.rule.Provider].(referringProvider); ok {
		needs.original = task.correction != nil && provider.Reads(originalPrefix)
		needs.prerequisite = task.rule.After != "" && provider.Reads(prerequisitePrefix)
		needs.steps = len(s.quotedSteps(task)) > 0
	}
	return needs
}

// loadRequestContexts reads, for each unsent effect of a simulation, the data that its request needs besides the
// content. An apply instead reads that data just before each call, so that the data is current.
func (s *Sender) loadRequestContexts(ctx context.Context, tasks []effectTask) error {
	const connectionsPerWorker = 2
	var group errgroup.Group
	group.SetLimit(connectionsPerWorker)
	for i := range tasks {
		task := &tasks[i]
		if task.outcome == outcomeUnsent && task.effect.Context == nil && !s.contextNeedsOf(task).isEmpty() {
			group.Go(func() error { return s.loadRequestContext(ctx, task, record.Simulate) })
		}
	}
	return group.Wait()
}

// referredEffects are earlier effects that a request refers to, such as the transfer whose id a mail quotes.
type referredEffects struct {
	prefix string
	keys   []string
	// byPart is set if the earlier effects have parts. Instead of a single receipt, the request then gets a JSON object
	// that maps each part to its receipt. The effects' keys and the provider's answers are passed as such objects too.
	byPart bool
}

// loadRequestContext reads the extra data for an effect's request, such as the recipient and earlier receipts. If the
// query for the recipient finds no row, the effect is barred. A missing receipt causes an error only later, and only if
// the request uses that receipt.
func (s *Sender) loadRequestContext(ctx context.Context, task *effectTask, mode record.Mode) (err error) {
	needs := s.contextNeedsOf(task)
	if needs.isEmpty() {
		return nil
	}
	if mode != record.Apply && needs == (contextNeeds{sentKey: true}) {
		task.effect.Context, err = json.Marshal(map[string]string{sentkey.Member: keyOfSimulation})
		return err
	}
	var original, prerequisites referredEffects
	if needs.original {
		original = referredEffects{prefix: originalPrefix, keys: []string{task.correction.Of}}
	}
	if needs.prerequisite {
		prerequisites, err = s.readPrerequisiteKeys(ctx, task)
		if err != nil {
			return err
		}
	}
	ownKey := task.effect.Key()
	keys := slices.Concat([]string{ownKey}, original.keys, prerequisites.keys)
	steps := s.quotedSteps(task)
	for _, step := range steps {
		keys = append(keys, step.keys...)
	}
	question := &exchangeQuestion{keys: keys, needsHistory: needs.sentKey}
	if err := s.readExchanges(ctx, question); err != nil {
		return err
	}
	exchanges := question.exchanges

	// A retry uses the context of the first attempt, even if the recipient's row is gone by now.
	task.effect.Context = exchanges[ownKey].Context
	if task.effect.Context != nil {
		return s.lookUpCredentials(ctx, task, needs.recipientQuery)
	}

	values := map[string]any{}
	if needs.tenant {
		values[recipient.TenantMember] = task.tenant
	}
	if needs.sentKey {
		if sent := question.histories[ownKey].Next(); sent != "" {
			values[sentkey.Member] = sent
		}
		if step, _ := s.providerOfStep(task); step.IsInTestMode() {
			values[slips.TestModeMember] = true
		}
	}
	s.describeEffects(values, task, original, exchanges)
	// A prerequisite has no answer or receipt until it is sent. A simulation must not report these values as missing,
	// because the apply may still send the prerequisite. So a simulation adds the key, answer and receipt only if they
	// are final. They are final if there is a single prerequisite and it has already been sent.
	areFinal := len(prerequisites.keys) == 1 && !prerequisites.byPart && exchanges[prerequisites.keys[0]].Sent
	if mode == record.Apply || areFinal {
		s.describeEffects(values, task, prerequisites, exchanges)
	}
	for _, step := range steps {
		// Any other step is skipped for this row, or belongs to a simulation's future.
		if exchanges[step.keys[0]].Sent {
			s.describeEffects(values, task, step, exchanges)
		}
	}
	if needs.recipientQuery != "" {
		return s.addRecipient(ctx, task, needs.recipientQuery, values)
	}
	task.effect.Context, err = json.Marshal(values)
	return err
}

// readPrerequisiteKeys finds a follower's prerequisites in the ledger, by the same rule as [prerequisitesOf].
func (s *Sender) readPrerequisiteKeys(ctx context.Context, task *effectTask) (referredEffects, error) {
	var asked entryQuery
	asked.add(task.effect.EventID, record.KindNames(s.Rules, task.rule.After)...)
	entries, err := s.readEntries(ctx, asked)
	ofKind := referredEffects{prefix: prerequisitePrefix}
	for _, entry := range entries {
		if entry.Part == task.effect.Part {
			return referredEffects{prefix: prerequisitePrefix, keys: []string{entry.Key}}, nil
		}
		ofKind.keys = append(ofKind.keys, entry.Key)
		ofKind.byPart = ofKind.byPart || entry.Part != ""
	}
	return ofKind, err
}

// describeEffects fills values with what a request may quote from earlier effects: each effect's key, its provider's
// whole answer, and the receipt within that answer. It adds only what the request uses.
func (s *Sender) describeEffects(values map[string]any, task *effectTask, effects referredEffects,
	exchanges map[string]ledger.Exchange,
) {
	ownProvider, _ := s.Providers[task.rule.Provider].(referringProvider)
	valuesByPart := map[string]map[string]any{}
	for _, key := range effects.keys {
		_, kind, _ := ledger.SplitKey(key)
		itsProvider, isConfigured := s.Providers[s.Rules[kind].Provider].(referringProvider)
		if !isConfigured {
			itsProvider = ownProvider
		}
		var answer, receipt json.RawMessage
		if exchanges[key].Sent {
			answer, receipt = itsProvider.ReadStored(exchanges[key].Answer)
		}
		sent := cmp.Or(sentkey.In(exchanges[key].Context), itsProvider.SentKey(key))
		sentKey, _ := json.Marshal(sent) // Encoding a string cannot fail.
		for suffix, value := range map[string]json.RawMessage{"key": sentKey, "answer": answer, "receipt": receipt} {
			name := effects.prefix + suffix
			switch {
			case !ownProvider.Reads(name) || values[missingPrefix+name] != nil:
				continue
			case value == nil:
				values[name] = nil
				values[missingPrefix+name] = key
			case effects.byPart:
				if valuesByPart[name] == nil {
					valuesByPart[name] = map[string]any{}
				}
				valuesByPart[name][ledger.PartOf(key)] = value
				values[name] = valuesByPart[name]
			default:
				values[name] = value
			}
		}
	}
}

// barIfNoRequest bars an effect for which no request can be built. It sends nothing.
func (s *Sender) barIfNoRequest(ctx context.Context, task *effectTask) {
	if task.outcome == outcomeBarred {
		// The effect is already held, for example because it lacks an approval. The request is checked anyway: if it
		// cannot be built, a person should learn that an approval would not help. The request needs data such as the
		// recipient, so that data is loaded first.
		heldError := task.barError
		if s.loadRequestContext(ctx, task, record.Simulate) != nil || !errors.Is(task.barError, heldError) {
			return
		}
	}
	if provider, ok := s.Providers[task.rule.Provider]; ok {
		if err := provider.Check(ctx, task.requestEffect()); err != nil && !s.lacksFutureAnswer(task, err) {
			task.bar(err)
		}
	}
}

// lacksFutureAnswer reports whether err only means that the request needs an answer from the task's prerequisite, which
// is still unsent.
func (s *Sender) lacksFutureAnswer(task *effectTask, err error) bool {
	absent, ok := errors.AsType[*jq.AbsentError](err)
	if !ok || gjson.GetBytes(task.effect.Context, missingPrefix+absent.Name).Exists() {
		return false
	}
	isOfStep := func(step referredEffects) bool { return strings.HasPrefix(absent.Name, step.prefix) }
	isOfPrerequisite := s.contextNeedsOf(task).prerequisite && strings.HasPrefix(absent.Name, prerequisitePrefix)
	return isOfPrerequisite || slices.ContainsFunc(s.quotedSteps(task), isOfStep)
}
