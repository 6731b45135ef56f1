package finding

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/accepted"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/judge/deploy/earlier"
	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/record/trust"
	"reprise.dev/reprise/schema/bilingual"
)

// Acceptance says what of a change is meant from now on.
type Acceptance struct {
	// Members are named as [change.Member.Path] names them. Without any, the acceptance covers all members that the
	// deploy is shown to have changed.
	Members []string
	Note    string
	// Watch, unless it is nil, is told how many keys have their values stored.
	Watch func(keys int64)
}

const (
	acceptedSoFarSQL = `select coalesce(aceito, '{}') from mudanca where numero = $1`
	// The database adds the role, the time and the archive's last position, and writes the chain of decisions. A runner
	// then compares the days again.
	acceptChangeSQL = `
		update mudanca set nota = $2, aceito = $3::jsonb, restante = $4::jsonb, estado = $5::text,
			duvidosa = duvidosa and $6, duvida = $7
		where numero = $1`
	// repairingSQL finds the unfinished applies that were queued since a deploy. It leaves out a scheduled apply that
	// has not begun, because that one will respect the acceptance.
	repairingSQL = `
		select apply.id from reprocessamento apply, mudanca change
		where change.numero = @change and apply.manipulador = change.manipulador and apply.modo = 'aplicar'
			and apply.criado_em > change.vista_em
			and apply.estado not in ('concluido', 'cancelado') and apply.revertido_em is null and not apply.reescreve
			and (apply.iniciado_em is not null or apply.simulacao_id is not null) order by apply.criado_em`
)

// Accept records that a change of code is meant from now on. In the accepted members, the rows keep the values that
// they have, and earlier messages those that they told. All other differences keep the finding open.
func (s Decider) Accept(ctx context.Context, seen change.Change, acceptance Acceptance) error {
	return s.decideChange(ctx, seen, acceptance.Note, func(tx pgx.Tx, deployed change.Change) error {
		chosen, err := chooseMembers(deployed, s.storedPaths(deployed, acceptance.Members))
		if err != nil {
			return err
		}
		types, table, err := s.tableWith(ctx, deployed.Handler, chosen)
		if err != nil {
			return err
		}
		if err := refuseBesideRepair(ctx, tx, deployed); err != nil {
			return err
		}
		if err := refuseEarlierFaults(ctx, tx, deployed, chosen, table); err != nil {
			return err
		}
		if err := recordAcceptance(ctx, tx, deployed, chosen, acceptance.Note); err != nil || types == nil {
			return err
		}
		return accepted.StoreValues(ctx, tx, deployed.Handler, types, table, acceptance.Watch)
	})
}

// storedPaths returns paths with the stored name of each kind of effect, which a finding uses also after a rename.
func (s Decider) storedPaths(c change.Change, paths []string) []string {
	paths = slices.Clone(paths)
	for _, member := range c.Differences.Members {
		renamed := member
		for _, renamed.Kind = range record.KindNames(s.Rules, member.Kind) {
			if at := slices.Index(paths, renamed.Path()); at >= 0 {
				paths[at] = member.Path()
			}
		}
	}
	return paths
}

// chooseMembers returns the members of a finding that some paths name.
func chooseMembers(deployed change.Change, paths []string) ([]change.Member, error) {
	if deployed.State.Settled() && !deployed.Acceptable() {
		return nil, noOpenFinding(deployed)
	}
	if !deployed.Acceptable() {
		return nil, bilingual.Errorf(
			"%s has no differing values to accept (%w); \"reprise change acknowledge\" closes other findings: %w",
			"%s não tem valores diferentes a aceitar (%w); \"reprise change acknowledge\" fecha outros achados: %w",
			deployed.Name(), headlineAsError(deployed), record.ErrState)
	}
	var all []string
	var chosen []change.Member
	for _, member := range deployed.Differences.Members {
		all = append(all, member.Path())
		isChosenByDefault := len(paths) == 0 && !member.NeedsNaming()
		if slices.Contains(paths, member.Path()) || isChosenByDefault {
			chosen = append(chosen, member)
		}
	}
	for _, path := range paths {
		if !slices.Contains(all, path) {
			return nil, bilingual.Errorf("%s does not differ in %q, only in %s: %w",
				"%s não difere em %q, só em %s: %w", deployed.Name(), path, strings.Join(all, ", "), record.ErrUsage)
		}
	}
	if len(chosen) == 0 {
		return nil, bilingual.Errorf(
			"%s: nothing shows that the deploy changed %s, so these may be faults; if it did, name them with --member: %w",
			"%s: nada mostra que a implantação mudou %s, e podem ser falhas; se mudou, indique-os com --member: %w",
			deployed.Name(), strings.Join(all, ", "), record.ErrState)
	}
	return chosen, nil
}

// tableWith returns a handler's types and table. types is nil if this host's configuration lacks the handler or one of
// the columns. A runner then stores the values.
func (s Decider) tableWith(ctx context.Context, name string, members []change.Member) (
	types []string, table *state.Table, err error,
) {
	handler, known := s.Handlers[name]
	if !known {
		return nil, nil, nil
	}
	table, err = s.Table(ctx, handler)
	if err != nil {
		return nil, nil, err
	}
	for _, m := range members {
		isColumn := m.Kind == "" && m.Name != change.Any
		tableLacksIt := table == nil || !table.HasColumn(m.Name)
		if isColumn && tableLacksIt {
			return nil, nil, nil
		}
	}
	return handler.Types(), table, nil
}

// refuseBesideRepair refuses an acceptance while an apply may still overwrite the values that are to be kept.
func refuseBesideRepair(ctx context.Context, tx pgx.Tx, deployed change.Change) error {
	repairing, err := db.Collect(ctx, tx, pgx.RowTo[string], repairingSQL,
		pgx.StrictNamedArgs{"change": deployed.Number})
	if err != nil {
		return err
	}
	if len(repairing) > 0 {
		return bilingual.Errorf(
			"%s: the apply %s would go on rewriting the past; finish or cancel it first: %w",
			"%s: a aplicação %s continuaria a regravar o passado; termine-a ou cancele-a antes: %w",
			deployed.Name(), repairing[0], record.ErrState)
	}
	return nil
}

// refuseEarlierFaults keeps an acceptance from turning a wrong value into the expected one.
func refuseEarlierFaults(ctx context.Context, tx pgx.Tx, deployed change.Change, chosen []change.Member,
	table *state.Table,
) error {
	// Whoever accepts only members of effects needs no right to read the team's table.
	if !slices.ContainsFunc(chosen, func(m change.Member) bool { return m.Kind == "" }) {
		table = nil
	}
	faults, err := earlier.Faults(ctx, tx, deployed, table)
	if err != nil {
		return fmt.Errorf("faults from before %s: %w", deployed.Name(), err)
	}
	for _, member := range chosen {
		at := slices.IndexFunc(faults, func(f earlier.Fault) bool { return f.Touches(member) })
		if at >= 0 {
			return earlierFaultError(deployed, member, faults[at])
		}
	}
	return nil
}

// earlierFaultError says why a member cannot be accepted, and what to do about it.
func earlierFaultError(deployed change.Change, member change.Member, fault earlier.Fault) error {
	if fault.LacksRow {
		return bilingual.Errorf(
			"%s: a row is missing or behind (%s), and after accepting a repair would give it the new %s for its "+
				"whole past; give the row the earlier code's values, by hand or by a repair with that code, or "+
				"acknowledge that finding: %w",
			"%s: uma linha falta ou está atrasada (%s), e após aceitar um reparo lhe daria o novo %s para todo o "+
				"seu passado; dê à linha os valores do código anterior, à mão ou por um reparo com ele, ou "+
				"reconheça esse achado: %w",
			deployed.Name(), fault.Where, member.Path(), record.ErrState)
	}
	if fault.OfFix {
		return bilingual.Errorf(
			"%s: %s, a fix, found wrong values of %s, and accepting would keep them; go back to that code, repair or "+
				"acknowledge its finding, and deploy again: %w",
			"%s: %s, uma correção, achou valores errados de %s, e aceitar os manteria; volte àquele código, repare ou "+
				"reconheça seu achado, e implante de novo: %w",
			deployed.Name(), fault.Where, member.Path(), record.ErrState)
	}
	if fault.WasLifted {
		return bilingual.Errorf(
			"%s: %s was lifted, and accepting would keep its %s, for example for %q; mend the row; if a fold has gone on "+
				"from that value, mend the row and override it, or go back to the earlier code and repair it: %w",
			"%s: %s foi suspenso, e aceitar manteria seu %s, por exemplo para %q; conserte a linha; se um fold continuou "+
				"desse valor, conserte a linha e fixe-a, ou volte ao código anterior e repare-a: %w",
			deployed.Name(), fault.Where, member.Path(), fault.Key, record.ErrState)
	}
	wrongValue := bilingual.Errorf("%s had a wrong value before the deploy (%s)",
		"%s tinha um valor errado antes da implantação (%s)", member.Path(), fault.Where)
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
		deployed.Name(), wrongValue, record.ErrState)
}

// recordAcceptance adds members to those that are accepted already, and stores what remains of the finding and of the
// doubt about the code.
func recordAcceptance(ctx context.Context, tx pgx.Tx, deployed change.Change, chosen []change.Member,
	note string,
) error {
	var members accepted.Members
	if err := tx.QueryRow(ctx, acceptedSoFarSQL, deployed.Number).Scan(&members); err != nil {
		return err
	}
	isNew := false
	for _, m := range chosen {
		if !slices.Contains(members[m.Kind], m.Name) {
			members[m.Kind] = append(members[m.Kind], m.Name)
			isNew = true
		}
	}
	if !isNew {
		return bilingual.Errorf(
			"%s: these members are accepted already, and what still differs in them needs a repair: %w",
			"%s: estes membros já foram aceitos, e o que ainda difere neles precisa de reparo: %w", deployed.Name(),
			record.ErrState)
	}
	left := deployed.Differences.Without(chosen)
	after := change.Open
	if left.Count() == 0 {
		left = change.Tally{}
		after = change.Accepted
	}
	lineage, err := past.ReadLineage(ctx, tx, deployed.Handler, deployed.Number)
	if err != nil {
		return err
	}
	// Only the next comparison can tell whether a member that is not accepted differed in results that are gone.
	hasAged := func(v past.EarlierVersion) bool {
		return v.DoubtedFor.Last != nil && v.DoubtedFor.Last.Before(deployed.From)
	}
	deployed.Differences = left
	facts := lineage.TrustFacts(deployed, deployed.Comparison, true)
	facts.HasLostEvidence = deployed.Omitted.Purged > 0 || slices.ContainsFunc(lineage.Suspects(), hasAged)
	ruling := trust.Decide(facts)
	_, err = tx.Exec(ctx, acceptChangeSQL, deployed.Number, note, db.JSON(members), db.JSON(left), after,
		ruling.IsDoubted(),
		string(ruling.Reason))
	return err
}

// AcceptChange is [Decider.Accept] for all members that the deploy has changed.
func (s Decider) AcceptChange(ctx context.Context, seen change.Change, note string) error {
	return s.Accept(ctx, seen, Acceptance{Note: note})
}
