package store

import (
	"context"
	"strings"
	"unicode/utf8"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/change"
	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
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
func (s *Store) AcknowledgeChange(ctx context.Context, seen change.Change, note string) error {
	return s.acknowledgeChange(ctx, seen, note, false)
}

// TrustChange is [Store.AcknowledgeChange], and also ends the doubt about the code. Scheduled applies then go ahead,
// and repair what differs on their days.
func (s *Store) TrustChange(ctx context.Context, seen change.Change, note string) error {
	return s.acknowledgeChange(ctx, seen, note, true)
}

func (s *Store) acknowledgeChange(ctx context.Context, seen change.Change, note string, trusts bool) error {
	return s.decideChange(ctx, seen, note, func(tx pgx.Tx, deployed change.Change) error {
		if endsDoubt := trusts && deployed.Doubted; deployed.State.Settled() && !endsDoubt {
			return noOpenFinding(deployed)
		}
		_, err := tx.Exec(ctx, acknowledgeChangeSQL,
			pgx.StrictNamedArgs{"change": deployed.Number, "note": note, "trusts": trusts})
		return err
	})
}

func noOpenFinding(c change.Change) error {
	return bilingual.Errorf("%s has no open finding (%w): %w", "%s não tem achado em aberto (%w): %w",
		c.Name(), headlineAsError(c), replay.ErrState)
}

// decideChange refuses a decision about anything but the finding that the person saw.
func (s *Store) decideChange(ctx context.Context, seen change.Change, note string,
	decide func(pgx.Tx, change.Change) error,
) error {
	if !isNote(note) {
		return bilingual.Errorf("%s: write a note that says why: %w", "%s: escreva uma nota que diga por quê: %w",
			seen.Name(), replay.ErrUsage)
	}
	return db.InTx(ctx, s.pool, func(tx pgx.Tx) error {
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
				replay.ErrState)
		case deployed.Differences.Count() > seen.Differences.Count():
			return bilingual.Errorf("%s: more was found since it was shown; look again: %w",
				"%s: há mais achados do que os mostrados; olhe de novo: %w", deployed.Name(), replay.ErrState)
		}
		if _, err := tx.Exec(ctx, nameOriginSQL, s.origin); err != nil {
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

// codeStandingSQL takes a null @code if this process does not know the digest of its code.
const codeStandingSQL = `
	select coalesce(bool_or(duvidosa) filter (where substituida_em is null), false) as doubted,
		coalesce(bool_or(codigo <> @code) filter (where substituida_em is null), false) as differs,
		coalesce(bool_or(codigo = @code) filter (where substituida_em is not null), false) as was_replaced
	from mudanca where manipulador = @handler`

// codeStanding says how this process's code of a handler relates to the versions that runners have seen.
type codeStanding struct {
	// Doubted says that the runners' current version is in doubt.
	Doubted bool
	// Differs says that this process's code is not that version.
	Differs bool
	// WasReplaced says that this process's code was an earlier version.
	WasReplaced bool
}

// readCodeStanding compares this process's code of a handler with the versions that runners have seen.
func (s *Store) readCodeStanding(ctx context.Context, q db.Querier, handler string) (codeStanding, error) {
	var code *string
	if s.codes != nil {
		if digest, isChecked := s.codes()[handler]; isChecked {
			code = &digest
		}
	}
	return db.One[codeStanding](ctx, q, codeStandingSQL, pgx.StrictNamedArgs{"handler": handler, "code": code})
}

// MayTrust reports whether this process's code of a handler is the version that runners have compared, and is not in
// doubt. The code of a handler without a scheduled check is never compared, and always trusted.
func (s *Store) MayTrust(ctx context.Context, handler string) (bool, error) {
	standing, err := s.readCodeStanding(ctx, s.pool, handler)
	return !standing.Doubted && !standing.Differs, err
}

// HasReplacedCode reports whether a deploy has replaced this process's code of a handler on the runners.
func (s *Store) HasReplacedCode(ctx context.Context, q db.Querier, handler string) (bool, error) {
	standing, err := s.readCodeStanding(ctx, q, handler)
	return standing.Differs && standing.WasReplaced, err
}

// A person who simulates by hand has looked at the code. Checks and changes offer their repair unasked.
const doubtSQL = `select` + query.IsCheck + ` from reprocessamento r where id = $1 and` + query.Doubted

// readDoubt reports whether the code of a simulation's handler is in doubt, and whether its approver has to accept
// that.
func (s *Store) readDoubt(ctx context.Context, id string) (doubted, binds bool, err error) {
	err = s.pool.QueryRow(ctx, doubtSQL, id).Scan(&binds)
	if db.IsNoRows(err) {
		return false, false, nil
	}
	return err == nil, binds, err
}

const acceptedSinceSQL = `
	select 'change-' || m.numero
	from reprocessamento r join mudanca m on m.manipulador = r.manipulador and m.aceito is not null
	where r.id = $1 and not r.reescreve and lower(r.faixa) <= m.aceito_ate and m.aceita_em > r.iniciado_em`

// refuseBeforeAcceptance refuses a simulation that shows repairs which its apply would no longer make.
func (s *Store) refuseBeforeAcceptance(ctx context.Context, id string) error {
	since, err := db.Collect(ctx, s.pool, pgx.RowTo[string], acceptedSinceSQL, id)
	if err != nil || len(since) == 0 {
		return err
	}
	return bilingual.Errorf(
		"%s was accepted after this simulation, so an apply would do less than it shows; simulate again: %w",
		"%s foi aceita depois desta simulação, e uma aplicação faria menos do que ela mostra; simule de novo: %w",
		since[0], replay.ErrNotAllowed)
}
