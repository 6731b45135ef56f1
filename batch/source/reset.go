package source

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/archive"
	"reprise.dev/reprise/batch/process"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/schema/bilingual"
)

const (
	// A run that continues the one before it only moves that one's end.
	notePositionsSQL = `
		with novo as (select * from unnest($2::bigint[], $3::bigint[]) n(de, ate)), junto as (
			update fonte_trecho t set ate = n.ate from novo n
			where t.fonte = $1 and t.ate = n.de - 1
				and t.de = (select max(de) from fonte_trecho where fonte = $1 and de < $2[1]) and n.de = $2[1]
			returning n.de)
		insert into fonte_trecho select $1, de, ate from novo where de not in (table junto)
		on conflict (fonte, de) do update set ate = excluded.ate`

	// Earlier releases noted no positions. Their events are known only if the source has archived all that there are.
	positionsSQL = `
		select case
			when f.importados <= t.noted then t.posicoes
			when f.importados = (select count(*) from evento_arquivado)
				then (select int8multirange(int8range(min(posicao), max(posicao), '[]')) from evento_arquivado)
			end::text, coalesce(f.dono, ''),
			(f.dono is not null and f.ocupada_ate > clock_timestamp()) is true
		from fonte f, lateral (
			select coalesce(range_agg(int8range(de, ate, '[]')), '{}') as posicoes, coalesce(sum(ate - de + 1), 0) as noted
			from fonte_trecho where fonte = f.nome) t
		where f.nome = $1 for update of f`
)

// notePositions records which events of the archive are this source's.
func (n *session) notePositions(ctx context.Context, tx pgx.Tx, out []archive.Outcome) error {
	var positions, firsts, lasts []int64
	for _, o := range out {
		if o.New {
			positions = append(positions, o.Position)
		}
	}
	slices.Sort(positions)
	for i, p := range positions {
		if i > 0 && positions[i-1] == p-1 {
			lasts[len(lasts)-1] = p
		} else {
			firsts, lasts = append(firsts, p), append(lasts, p)
		}
	}
	if len(firsts) == 0 {
		return nil
	}
	_, err := tx.Exec(ctx, notePositionsSQL, n.Name, firsts, lasts)
	return err
}

// Resetting says how a source's events are taken back.
type Resetting struct {
	Note  string
	Force bool // also if the source cannot give them again
	// Results removes what was computed from the events of some types at some positions, an int8multirange. It is
	// also called in transactions that are rolled back.
	Results func(ctx context.Context, tx pgx.Tx, positions string, types []string) error
	Watch   func(read, left int64) // sees the progress of counting the source's messages; may be nil
}

// Reset removes the events that the source has archived, and all that [Source.Forget] does, so that the next pull
// starts anew. It returns their number. It refuses if an effect, an apply or a decision refers to one of them.
func (s *Source) Reset(ctx context.Context, how Resetting) (removed int64, err error) {
	var left int64
	if !how.Force {
		left, err = s.countLeft(ctx, how)
		if err != nil {
			return 0, err
		}
	}
	err = s.decide(ctx, "reiniciar", how.Note, func(tx pgx.Tx) (string, error) {
		events, err := s.removable(ctx, tx)
		if err != nil {
			return "", err
		}
		removed = events.Events
		if !how.Force && left < removed {
			return "", bilingual.Errorf(
				"it has archived %d events, and has only %d messages left to read again; --force gives up the others",
				"ela arquivou %d eventos, e só tem %d mensagens para ler de novo; --force abre mão dos outros",
				removed, left).Because(replay.ErrState)
		}
		if err := how.Results(ctx, tx, events.Positions, events.Types); err != nil {
			return "", err
		}
		if err := events.Remove(ctx, tx); err != nil {
			return "", err
		}
		var about string
		err = tx.QueryRow(ctx, forgetSQL, s.Name).Scan(&about)
		return fmt.Sprintf("%s: %d", about, removed), err
	})
	return removed, err
}

var errRehearsed = errors.New("the reset was only rehearsed")

// rehearse returns the refusal that the database has for a reset, and changes nothing.
func (s *Source) rehearse(ctx context.Context, how Resetting) error {
	err := s.decide(ctx, "reiniciar", how.Note, func(tx pgx.Tx) (string, error) {
		events, err := s.removable(ctx, tx)
		if err != nil {
			return "", err
		}
		if err := how.Results(ctx, tx, events.Positions, events.Types); err != nil {
			return "", err
		}
		return "", errRehearsed
	})
	if errors.Is(err, errRehearsed) {
		return nil
	}
	return err
}

func (s *Source) removable(ctx context.Context, tx pgx.Tx) (none archive.Removal, err error) {
	var owner bool
	if err := tx.QueryRow(ctx, `select has_table_privilege('evento_arquivado', 'delete')`).Scan(&owner); err != nil {
		return none, err
	} else if !owner {
		return none, bilingual.New("only the owner of the tables may remove events",
			"só o dono das tabelas pode remover eventos").Because(replay.ErrNotAllowed)
	}
	if err := archive.Freeze(ctx, tx); err != nil {
		return none, err
	}
	var positions *string
	var holder string
	var leased bool
	switch err := tx.QueryRow(ctx, positionsSQL, s.Name).Scan(&positions, &holder, &leased); {
	case err != nil:
		return none, err
	case leased && !process.IsDead(holder):
		return none, bilingual.Errorf("%s is pulling it, and would do so again with the same settings: stop that first",
			"%s a está lendo, e leria de novo com os mesmos ajustes: pare-o antes", holder).Because(replay.ErrHeld)
	case positions == nil:
		return none, bilingual.New("an earlier release pulled it, and its events cannot be told from the archive's others",
			"uma versão anterior a leu, e não há como distinguir os eventos dela dos outros").Because(replay.ErrState)
	}
	return archive.Removable(ctx, tx, *positions)
}

// countLeft counts the messages that the source still has up to its cursor. A clean-up may have taken the others.
func (s *Source) countLeft(ctx context.Context, how Resetting) (count int64, err error) {
	st, err := db.One[state](ctx, s.pool, stateSQL, s.Name)
	switch {
	case db.IsNoRows(err):
		return 0, errNeverPulled
	case err != nil || st.Cursor == nil:
		return 0, err
	case st.Place != s.config.place():
		return 0, bilingual.Errorf("its events came from %s, so nothing shows that %s has them too; --force removes them anyway",
			"os eventos dela vieram de %s, e nada mostra que %s também os tem; --force os remove mesmo assim",
			st.Place, s.config.place()).Because(replay.ErrState)
	}
	// Reading a source may take hours. So a refusal comes first, and the archive is not locked meanwhile.
	if err := s.rehearse(ctx, how); err != nil {
		return 0, err
	}
	reader, err := s.config.log(s.pool).Reread(ctx, st.Cursor)
	if err != nil {
		return 0, err
	}
	defer reader.Close()
	for {
		b, err := reader.Read(ctx)
		if err != nil {
			return 0, err
		}
		count += int64(len(b.Messages))
		if how.Watch != nil {
			how.Watch(count, b.Behind)
		}
		if b.CaughtUp || b.Waiting != nil {
			return count, b.Waiting
		}
	}
}
