package store

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/change"
	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/accepted"
	"reprise.dev/reprise/batch/internal/judge/deploy/earlier"
	"reprise.dev/reprise/batch/internal/judge/past"
	"reprise.dev/reprise/batch/internal/judge/trust"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/state"
	"reprise.dev/reprise/schema/bilingual"
)

// Acceptance says what of a change is meant from now on.
type Acceptance struct {
	Members []string // as [change.Member.Path] names them; none: all that the deploy is shown to have changed
	Note    string
	Watch   func(keys int64) // is told how many keys have their values stored; may be nil
}

const (
	acceptedSoFarSQL = `select coalesce(aceito, '{}') from mudanca where numero = $1`
	// The database adds the role, the time and the archive's last position, and writes the chain of decisions. A runner
	// then compares the days again.
	acceptChangeSQL = `
		update mudanca set nota = $2, aceito = $3::jsonb, restante = $4::jsonb, estado = $5::text,
			duvidosa = duvidosa and $6, duvida = $7
		where numero = $1`
	// A scheduled apply that has not begun will respect the acceptance.
	repairingSQL = `
		select r.id from reprocessamento r, mudanca m
		where m.numero = $1 and r.manipulador = m.manipulador and r.modo = 'aplicar' and r.criado_em > m.vista_em
			and r.estado not in ('concluido', 'cancelado') and r.revertido_em is null and not r.reescreve
			and (r.iniciado_em is not null or r.simulacao_id is not null) order by r.criado_em`
)

// AcceptChange is [Store.Accept] for all members that the deploy has changed.
func (s *Store) AcceptChange(ctx context.Context, seen change.Change, note string) error {
	return s.Accept(ctx, seen, Acceptance{Note: note})
}

// Accept records that a change of code is meant from now on. In the accepted members, the rows keep the values that
// they have, and earlier messages those that they told. All other differences keep the finding open.
func (s *Store) Accept(ctx context.Context, seen change.Change, a Acceptance) error {
	return s.decideChange(ctx, seen, a.Note, func(tx pgx.Tx, c change.Change) error {
		chosen, err := chooseMembers(c, s.storedPaths(c, a.Members))
		if err != nil {
			return err
		}
		types, table, err := s.tableWith(ctx, c.Handler, chosen)
		if err != nil {
			return err
		}
		if err := refuseBesideRepair(ctx, tx, c); err != nil {
			return err
		}
		if err := refuseEarlierFaults(ctx, tx, c, chosen, table); err != nil {
			return err
		}
		if err := recordAcceptance(ctx, tx, c, chosen, a.Note); err != nil || types == nil {
			return err
		}
		return accepted.StoreValues(ctx, tx, c.Handler, types, table, a.Watch)
	})
}

// storedPaths returns paths with the stored name of each kind of effect, which a finding uses also after a rename.
func (s *Store) storedPaths(c change.Change, paths []string) []string {
	paths = slices.Clone(paths)
	for _, m := range c.Differences.Members {
		renamed := m
		for _, renamed.Kind = range replay.KindNames(s.rules, m.Kind) {
			if at := slices.Index(paths, renamed.Path()); at >= 0 {
				paths[at] = m.Path()
			}
		}
	}
	return paths
}

// chooseMembers returns the members of a finding that some paths name.
func chooseMembers(c change.Change, paths []string) ([]change.Member, error) {
	if c.State.Settled() && !c.Acceptable() {
		return nil, noOpenFinding(c)
	}
	if !c.Acceptable() {
		return nil, bilingual.Errorf(
			"%s has no differing values to accept (%w); \"reprise change acknowledge\" closes other findings: %w",
			"%s não tem valores diferentes a aceitar (%w); \"reprise change acknowledge\" fecha outros achados: %w",
			c.Name(), asError(c), replay.ErrState)
	}
	var all []string
	var chosen []change.Member
	for _, m := range c.Differences.Members {
		all = append(all, m.Path())
		if slices.Contains(paths, m.Path()) || (len(paths) == 0 && !m.NeedsNaming()) {
			chosen = append(chosen, m)
		}
	}
	for _, path := range paths {
		if !slices.Contains(all, path) {
			return nil, bilingual.Errorf("%s does not differ in %q, only in %s: %w",
				"%s não difere em %q, só em %s: %w", c.Name(), path, strings.Join(all, ", "), replay.ErrUsage)
		}
	}
	if len(chosen) == 0 {
		return nil, bilingual.Errorf(
			"%s: nothing shows that the deploy changed %s, so these may be faults; if it did, name them with --member: %w",
			"%s: nada mostra que a implantação mudou %s, e podem ser falhas; se mudou, indique-os com --member: %w",
			c.Name(), strings.Join(all, ", "), replay.ErrState)
	}
	return chosen, nil
}

// tableWith returns a handler's types and table. types is nil if this host's configuration lacks the handler or one of
// the columns. A runner then stores the values.
func (s *Store) tableWith(ctx context.Context, handler string, members []change.Member) (
	types []string, table *state.Table, err error,
) {
	h, known := s.handlers[handler]
	if !known {
		return nil, nil, nil
	}
	table, err = s.Table(ctx, h)
	if err != nil {
		return nil, nil, err
	}
	for _, m := range members {
		if m.Kind == "" && m.Name != change.Any && (table == nil || !table.HasColumn(m.Name)) {
			return nil, nil, nil
		}
	}
	return h.Types(), table, nil
}

func refuseBesideRepair(ctx context.Context, tx pgx.Tx, c change.Change) error {
	repairing, err := db.Collect(ctx, tx, pgx.RowTo[string], repairingSQL, c.Number)
	if err != nil {
		return err
	}
	if len(repairing) > 0 {
		return bilingual.Errorf(
			"%s: the apply %s would go on rewriting the past; finish or cancel it first: %w",
			"%s: a aplicação %s continuaria a regravar o passado; termine-a ou cancele-a antes: %w",
			c.Name(), repairing[0], replay.ErrState)
	}
	return nil
}

// refuseEarlierFaults keeps an acceptance from turning a wrong value into the expected one.
func refuseEarlierFaults(ctx context.Context, tx pgx.Tx, c change.Change, chosen []change.Member,
	table *state.Table,
) error {
	// Whoever accepts only members of effects needs no right to read the team's table.
	if !slices.ContainsFunc(chosen, func(m change.Member) bool { return m.Kind == "" }) {
		table = nil
	}
	faults, err := earlier.Faults(ctx, tx, c, table)
	if err != nil {
		return fmt.Errorf("faults from before %s: %w", c.Name(), err)
	}
	for _, m := range chosen {
		at := slices.IndexFunc(faults, func(f earlier.Fault) bool { return f.Touches(m) })
		if at >= 0 {
			return earlierFaultError(c, m, faults[at])
		}
	}
	return nil
}

// earlierFaultError says why a member cannot be accepted, and what to do about it.
func earlierFaultError(c change.Change, m change.Member, fault earlier.Fault) error {
	if fault.LacksRow {
		return bilingual.Errorf(
			"%s: a row is missing or behind (%s), and after accepting a repair would give it the new %s for its "+
				"whole past; give the row the earlier code's values, by hand or by a repair with that code, or "+
				"acknowledge that finding: %w",
			"%s: uma linha falta ou está atrasada (%s), e após aceitar um reparo lhe daria o novo %s para todo o "+
				"seu passado; dê à linha os valores do código anterior, à mão ou por um reparo com ele, ou "+
				"reconheça esse achado: %w",
			c.Name(), fault.Where, m.Path(), replay.ErrState)
	}
	if fault.OfFix {
		return bilingual.Errorf(
			"%s: %s, a fix, found wrong values of %s, and accepting would keep them; go back to that code, repair or "+
				"acknowledge its finding, and deploy again: %w",
			"%s: %s, uma correção, achou valores errados de %s, e aceitar os manteria; volte àquele código, repare ou "+
				"reconheça seu achado, e implante de novo: %w",
			c.Name(), fault.Where, m.Path(), replay.ErrState)
	}
	if fault.WasLifted {
		return bilingual.Errorf(
			"%s: %s was lifted, and accepting would keep its %s, for example for %q; mend the row; if a fold has gone on "+
				"from that value, mend the row and override it, or go back to the earlier code and repair it: %w",
			"%s: %s foi suspenso, e aceitar manteria seu %s, por exemplo para %q; conserte a linha; se um fold continuou "+
				"desse valor, conserte a linha e fixe-a, ou volte ao código anterior e repare-a: %w",
			c.Name(), fault.Where, m.Path(), fault.Key, replay.ErrState)
	}
	wrongValue := bilingual.Errorf("%s had a wrong value before the deploy (%s)",
		"%s tinha um valor errado antes da implantação (%s)", m.Path(), fault.Where)
	if fault.Key != "" {
		wrongValue = bilingual.Errorf("%w, for example for %q", "%w, por exemplo para %q", wrongValue, fault.Key)
	}
	return bilingual.Errorf(
		"%s: %w, and accepting would keep it; mend the row, override it, or "+
			"acknowledge that finding, and try again after the next pass; or accept other members with --member; "+
			"if a fold's row has had another event since, mend it and acknowledge the finding too: %w",
		"%s: %w, e aceitar o manteria; conserte a linha, fixe-a ou "+
			"reconheça esse achado, e tente de novo após a próxima passada; ou aceite outros membros com --member; "+
			"se a linha de um fold teve outro evento desde então, conserte-a e também reconheça o achado: %w",
		c.Name(), wrongValue, replay.ErrState)
}

func recordAcceptance(ctx context.Context, tx pgx.Tx, c change.Change, chosen []change.Member, note string) error {
	var members accepted.Members
	if err := tx.QueryRow(ctx, acceptedSoFarSQL, c.Number).Scan(&members); err != nil {
		return err
	}
	isNew := false
	for _, m := range chosen {
		if !slices.Contains(members[m.Kind], m.Name) {
			members[m.Kind], isNew = append(members[m.Kind], m.Name), true
		}
	}
	if !isNew {
		return bilingual.Errorf(
			"%s: these members are accepted already, and what still differs in them needs a repair: %w",
			"%s: estes membros já foram aceitos, e o que ainda difere neles precisa de reparo: %w", c.Name(), replay.ErrState)
	}
	left, after := c.Differences.Without(chosen), change.Open
	if left.Count() == 0 {
		left, after = change.Tally{}, change.Accepted
	}
	lineage, err := past.ReadLineage(ctx, tx, c.Handler, c.Number)
	if err != nil {
		return err
	}
	// Only the next comparison can tell whether a member that is not accepted differed in results that are gone.
	hasAged := func(v past.EarlierVersion) bool { return v.DoubtedFor.Last != nil && v.DoubtedFor.Last.Before(c.From) }
	c.Differences = left
	facts := lineage.TrustFacts(c, c.Comparison, true)
	facts.HasLostEvidence = c.Omitted.Purged > 0 || slices.ContainsFunc(lineage.Suspects(), hasAged)
	ruling := trust.Decide(facts)
	_, err = tx.Exec(ctx, acceptChangeSQL, c.Number, note, db.JSON(members), db.JSON(left), after, ruling.IsDoubted(),
		string(ruling.Reason))
	return err
}
