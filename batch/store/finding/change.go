package finding

import (
	"context"
	"strings"
	"unicode/utf8"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/judge/check"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/store/internal/base"
	"reprise.dev/reprise/schema/bilingual"
)

// The database adds the role and the time, and writes the chain of decisions.
const (
	lockChangeSQL = `select from mudanca where numero = $1 for no key update`
	// acknowledgeChangeSQL closes a finding. With @trusts the person also trusts the code, which they may still do
	// after the finding was closed.
	acknowledgeChangeSQL = `
		update mudanca set nota = @note, confiada = confiada or @trusts, duvidosa = duvidosa
			and not @trusts, restante = restante - 'Examples',
			estado = case when estado in ('aberta', 'falhou', 'comparando') then 'reconhecida' else estado end
		where numero = @change`
)

// AcknowledgeChange closes the finding of a change without a repair. Later replays still see its differences, and code
// that is in doubt stays so.
func (s Decider) AcknowledgeChange(ctx context.Context, seen change.Change, note string) error {
	return s.acknowledgeChange(ctx, seen, note, false)
}

// TrustChange is [Decider.AcknowledgeChange], and also ends the doubt about the code. Scheduled applies then go ahead,
// and repair what differs on their days.
func (s Decider) TrustChange(ctx context.Context, seen change.Change, note string) error {
	return s.acknowledgeChange(ctx, seen, note, true)
}

func (s Decider) acknowledgeChange(ctx context.Context, seen change.Change, note string, trusts bool) error {
	return s.decideChange(ctx, seen, note, func(tx pgx.Tx, deployed change.Change) error {
		if endsDoubt := trusts && deployed.Doubted; deployed.State.Settled() && !endsDoubt {
			return noOpenFinding(deployed)
		}
		_, err := tx.Exec(ctx, acknowledgeChangeSQL,
			pgx.StrictNamedArgs{"change": deployed.Number, "note": note, "trusts": trusts})
		if err != nil || !trusts {
			return err
		}
		return check.ReplaceByLaterChecks(ctx, tx, deployed.Handler)
	})
}

func noOpenFinding(c change.Change) error {
	return bilingual.Errorf("%s has no open finding (%w): %w", "%s não tem achado em aberto (%w): %w",
		c.Name(), headlineAsError(c), record.ErrState)
}

// decideChange refuses a decision about anything but the finding that the person saw.
func (s Decider) decideChange(ctx context.Context, seen change.Change, note string,
	decide func(pgx.Tx, change.Change) error,
) error {
	if !isNote(note) {
		return bilingual.Errorf("%s: write a note that says why: %w", "%s: escreva uma nota que diga por quê: %w",
			seen.Name(), record.ErrUsage)
	}
	return db.InTx(ctx, s.Pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, lockChangeSQL, seen.Number); err != nil {
			return err
		}
		deployed, err := query.ReadChange(ctx, tx, seen.Name())
		switch {
		case err != nil:
			return err
		case deployed.ReplacedAt != nil:
			return bilingual.Errorf("%s: a later deploy has replaced it; see \"reprise change show\": %w",
				"%s: uma implantação posterior a substituiu; veja \"reprise change show\": %w", deployed.Name(),
				record.ErrState)
		case deployed.Differences.Count() > seen.Differences.Count():
			return bilingual.Errorf("%s: more was found since it was shown; look again: %w",
				"%s: há mais achados do que os mostrados; olhe de novo: %w", deployed.Name(), record.ErrState)
		}
		if _, err := tx.Exec(ctx, base.NameOriginSQL, s.Origin); err != nil {
			return err
		}
		return decide(tx, deployed)
	})
}

func headlineAsError(c change.Change) error { return message.NewError(c.Headline()) }

// isNote reports whether a note says something, and whether PostgreSQL can store it as text.
func isNote(note string) bool {
	return strings.TrimSpace(note) != "" && utf8.ValidString(note) && !strings.ContainsRune(note, 0)
}

// MayTrust reports whether this process's code of a handler is the version that runners have compared, and is not in
// doubt. The code of a handler without a scheduled check is never compared, and always trusted.
func (s Decider) MayTrust(ctx context.Context, handler string) (bool, error) {
	standing, err := s.ReadCodeStanding(ctx, s.Pool, handler)
	return !standing.Doubted && !standing.Differs, err
}

// HasReplacedCode reports whether a deploy has replaced this process's code of a handler on the runners.
func (s Decider) HasReplacedCode(ctx context.Context, q db.Querier, handler string) (bool, error) {
	standing, err := s.ReadCodeStanding(ctx, q, handler)
	return standing.Differs && standing.WasReplaced, err
}
