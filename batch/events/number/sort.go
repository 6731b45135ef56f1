package number

import (
	"context"
	"errors"
	"math"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/bilingual"
)

// Errors of [Stage.Sort]. Nothing was imported.
var (
	// ErrOrder: the order of some events is open; choose a rule ([By]). It is a [record.ErrUsage].
	ErrOrder = bilingual.Errorf(
		"%w: which event came first is open",
		"%w: não se sabe qual evento veio antes",
		record.ErrUsage,
	)
	// ErrShared: events of two topics or sources have the same key. It is a [record.ErrUsage].
	ErrShared = bilingual.Errorf(
		"%w: two categories share a key",
		"%w: duas categorias têm a mesma chave",
		record.ErrUsage,
	)
	// ErrFull: there is no position left after the last archived event.
	ErrFull = bilingual.Errorf("the archive has no positions left", "o arquivo de eventos não tem mais posições livres")
)

// Account describes how the numbers were derived. All counts are of events.
type Account struct {
	Positions int64 // missing in the source
	Versions  int64 // missing in the source
	Backwards int64 // events with an earlier time than their predecessor in the log, placed by number
	// Taken: the source has positions, but other archived events use them.
	Taken bool
}

type facts struct {
	events, known, versionless int64
	own                        bool
	first                      int64 // of the source's own numbers
	equal, reversed            int64 // events with an open order
	backwards                  int64
	base                       int64 // offset that an earlier import of the same files added to each place
}

// Phase is the database's current step while it sorts, which may take minutes.
type Phase int

const (
	Repeats Phase = iota + 1 // find repeated events
	Order                    // order all events
	Numbers                  // compare with the archive, and assign numbers
)

// Sort assigns numbers to all events. It calls begin before each phase.
func (s *Stage) Sort(ctx context.Context, begin func(Phase)) (Account, error) {
	begin(Repeats)
	var repeats int64
	if err := s.in(ctx, func(tx pgx.Tx) error {
		found, err := tx.Exec(ctx, repeatedSQL)
		repeats = found.RowsAffected()
		if err == nil && s.holds {
			found, err = tx.Exec(ctx, holdSQL)
			repeats += found.RowsAffected()
		}
		return err
	}); err != nil {
		return Account{}, err
	}
	begin(Order)
	if s.logs.lost || repeats > 0 {
		if err := s.do(ctx, latestSQL); err != nil {
			return Account{}, err
		}
	}
	if err := s.do(ctx, placeSQL, s.by == ByID, s.by != ByNothing); err != nil {
		return Account{}, err
	}
	if s.versions && s.versionless {
		if err := s.do(ctx, mixedSQL); err != nil {
			return Account{}, err
		}
	}
	begin(Numbers)
	a, err := s.decide(ctx)
	if err != nil || s.place == nil {
		return a, err
	}
	return a, s.read(ctx)
}

// decide chooses the first number that is consistent with the archive; s.place stays nil if there are no events.
func (s *Stage) decide(ctx context.Context) (a Account, err error) {
	var f facts
	var log *string
	err = s.in(ctx, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, "analyze importacao_lugar"); err != nil {
			return err
		}
		err := tx.QueryRow(ctx, factsSQL).Scan(&f.events, &f.known, &f.versionless, &f.own, &f.first, &f.equal,
			&f.reversed, &f.backwards, &f.base, &log)
		if err == nil && s.severalCategories {
			err = shared(ctx, tx)
		}
		if err == nil && f.equal+f.reversed > 0 {
			return open(ctx, tx, f)
		}
		if err == nil && f.own {
			err = tx.QueryRow(ctx, uniqueSQL).Scan(&f.own)
		}
		if err == nil && f.known == 0 {
			err = tx.QueryRow(ctx, lastSQL).Scan(&f.base)
		}
		return err
	})
	if err != nil || f.events == 0 {
		if s.holds { // each held event still gets its answer
			s.place = []any{false, 0, false, false}
		}
		return a, err
	}
	a.Versions, a.Backwards = f.versionless, f.backwards
	if f.own {
		if fits, err := s.try(ctx, true, 0, f.first, f); err != nil || fits {
			s.own = log
			return a, err
		}
		a.Taken = true
	}
	a.Positions = f.events
	if f.base >= 0 {
		if fits, err := s.try(ctx, false, f.base, f.base+1, f); err != nil || fits {
			return a, err
		}
	}
	a.Positions = f.events - f.known
	return a, s.follow(ctx, f)
}

// shared returns the error for two categories that share a key.
func shared(ctx context.Context, tx pgx.Tx) error {
	var key, one, other string
	switch err := tx.QueryRow(ctx, sharedSQL).Scan(&key, &one, &other); {
	case errors.Is(err, pgx.ErrNoRows):
		return nil
	case err != nil:
		return err
	}
	return bilingual.Errorf(
		"%w: %s is in %s and in %s, for example. Say whether that is one order (--key id) or two (--key category), "+
			"or import one of them (--category %s)",
		"%w: %s está em %s e em %s, por exemplo. Diga se isso é um pedido só (--key id) ou dois (--key category), ou importe só um deles (--category %s)",
		ErrShared, value.Excerpt(key), value.Excerpt(other),
		value.Excerpt(one), value.Excerpt(other),
	)
}

// open returns the error for events with an open order, with an example.
func open(ctx context.Context, tx pgx.Tx, f facts) error {
	var order, one, other string
	var at int64
	if err := tx.QueryRow(ctx, doubtSQL).Scan(&order, &one, &other, &at); err != nil {
		return err
	}
	return bilingual.Errorf(
		"%w: events with the same time as another one of their order: %d; "+
			"events that the file has in another order than their times: %d; for example %s and %s of order %s, %s. "+
			"Say what decides: --order-by time (then the line), --order-by id (time, then the id) or --order-by file",
		"%w: eventos com o mesmo horário que outro do pedido: %d; eventos que estão no arquivo em ordem diferente da dos horários: %d; por exemplo %s e %s do pedido %s, %s. Diga o que decide: --order-by time (depois a linha), --order-by id (horário, depois o id) ou --order-by file",
		ErrOrder, f.equal, f.reversed, value.Excerpt(one), value.Excerpt(other), value.Excerpt(order),
		time.UnixMicro(at).UTC().Format(time.RFC3339Nano),
	)
}

// try chooses numbers starting at first, unless they contradict the archive.
func (s *Stage) try(ctx context.Context, own bool, base, first int64, f facts) (fits bool, err error) {
	if !own && base >= math.MaxInt64-1-f.events {
		return false, bilingual.Errorf("%w: its last position is %d", "%w: a última posição dele é %d", ErrFull, base)
	}
	if err := s.before(ctx, first); err != nil {
		return false, err
	}
	// With the source's own positions, a time may go back.
	s.place = []any{own, base, false, own || s.by == ByFile}
	if f.known == 0 && !own {
		return true, nil
	}
	var contradict bool
	err = s.in(ctx, func(tx pgx.Tx) error { return tx.QueryRow(ctx, contradictSQL, own, base).Scan(&contradict) })
	if err == nil && !contradict && own && s.News {
		err = s.in(ctx, func(tx pgx.Tx) error { return tx.QueryRow(ctx, passedSQL).Scan(&contradict) })
	}
	return !contradict, err
}

func (s *Stage) before(ctx context.Context, first int64) error {
	return s.in(ctx, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, "truncate importacao_anterior"); err != nil {
			return err
		}
		_, err := tx.Exec(ctx, beforeSQL, first)
		return err
	})
}

// follow places new events after the whole archive.
func (s *Stage) follow(ctx context.Context, f facts) error {
	var last int64
	if err := s.in(ctx, func(tx pgx.Tx) error { return tx.QueryRow(ctx, lastSQL).Scan(&last) }); err != nil {
		return err
	}
	if last >= math.MaxInt64-1-f.events {
		return bilingual.Errorf("%w: its last position is %d", "%w: a última posição dele é %d", ErrFull, last)
	}
	if err := s.before(ctx, math.MaxInt64); err != nil {
		return err
	}
	s.place = []any{false, last, true, s.by == ByFile}
	return s.do(ctx, followSQL)
}
