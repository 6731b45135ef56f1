// Package sentkey chooses the key that a provider gets for a step of a repair file.
//
// An effect's own key never changes, but it is not always the right one to send. Two databases with one account would
// send the same keys, and some providers answer a refused key with that refusal for a day. So the key that is sent is a
// digest of the effect's key, a mark of the installation, and the number of keys that are spent. A key is spent only if
// the provider itself has shown that nothing stands under it: see [History.take].
//
// The ledger stores it in the request's context, and keeps that for a retry. It can also be computed again, because a
// restore may lose the context of a request that has left.
package sentkey

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/ledger"
)

// Member names the key in a request's context. No value of a step has a space in its name.
const Member = "sent as"

// In returns the key that a request's context has, or "".
func In(requestContext json.RawMessage) string { return gjson.GetBytes(requestContext, Member).Str }

// History is what decides the key of an effect.
type History struct {
	Key string
	// Mark is empty for a step that began under its own keys. RenewsKeys says that its provider stores refusals.
	Mark       string
	RenewsKeys bool
	// Stored is the key of the last attempt, if that is known.
	Stored string
	// WasTried says that the ledger knows of an attempt, and WasRestored that it may have lost one.
	WasTried, WasRestored bool
	// MayHaveActed says that something may stand at the provider under the last key.
	MayHaveActed bool
	// Refusals counts the keys that a refusal has spent, and Failures those whose receipts have failed later.
	Refusals, Failures int
	// RepeatsUntil is the time until which the provider would give a resend its last answer again, without acting. It
	// is zero if the resend gets a new key, or if nothing is known of such an answer.
	RepeatsUntil time.Time
}

// Next returns the key for the effect's next request, or "" for the effect's own.
func (h History) Next() string {
	if h.MayHaveActed {
		return h.Last()
	}
	return h.computed()
}

// Last returns the key under which the provider may know the effect, or "" for the effect's own.
func (h History) Last() string {
	if hasLeftWithOwnKey := h.WasTried && !h.WasRestored; h.Stored != "" || hasLeftWithOwnKey {
		return h.Stored
	}
	return h.computed()
}

// MayLackKey reports whether a restore may have lost a resend that left under a later key than [History.Last].
func (h History) MayLackKey() bool { return h.WasRestored && (h.Mark != "" || h.RenewsKeys) }

// computed never changes its form, because providers remember it. Its 32 characters fit every known limit.
func (h History) computed() string {
	spentKeys := h.Failures
	switch {
	case h.RenewsKeys:
		spentKeys += h.Refusals
	case h.Mark == "":
		return ""
	}
	if h.Mark == "" && spentKeys == 0 {
		return ""
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%s %d %s", h.Mark, spentKeys, h.Key))
	return fmt.Sprintf("%x", sum[:16])
}

// Read returns the histories of those among some effects that are steps of a repair file.
func Read(ctx context.Context, q db.Querier, keys ...string) (map[string]History, error) {
	var kinds []string
	keys = slices.DeleteFunc(slices.Clone(keys), func(key string) bool {
		event, kind, _ := ledger.SplitKey(key)
		repair, _, hasStep := strings.Cut(kind, ".")
		return !hasStep || !strings.HasPrefix(event, repair) || !strings.Contains(event, "/")
	})
	for _, key := range keys {
		_, kind, _ := ledger.SplitKey(key)
		kinds = append(kinds, kind)
	}
	byKey := map[string]History{}
	if len(keys) == 0 {
		return byKey, nil
	}
	histories, err := db.Collect(ctx, q, scanHistory, historySQL,
		pgx.StrictNamedArgs{"keys": keys, "kinds": kinds, "member": Member})
	if err != nil {
		return nil, fmt.Errorf("read the keys that were sent: %w", err)
	}
	for _, history := range histories {
		byKey[history.Key] = history
	}
	return byKey, nil
}

type contextKey struct{}

// LookUp asks a provider about an effect, under the key that was sent for it.
func LookUp(ctx context.Context, q db.Querier, key string,
	ask func(context.Context, string) (ledger.LookUpAnswer, error),
) (ledger.LookUpAnswer, error) {
	histories, err := Read(ctx, q, key)
	if err != nil {
		return ledger.LookUpAnswer{}, err
	}
	return ask(context.WithValue(ctx, contextKey{}, histories[key].Last()), key)
}

// Of returns the key for which [LookUp] asks, or "" for the effect's own.
func Of(ctx context.Context) string {
	sent, _ := ctx.Value(contextKey{}).(string)
	return sent
}
