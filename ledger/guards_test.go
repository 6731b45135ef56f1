package ledger

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/ledger/canonical"
	"reprise.dev/reprise/schema/pgtest"
)

// everyReservation inserts a reservation of every kind: all combinations of the columns that decide about it. $1: kind
// of effect; $2: hash of the caller's content.
const everyReservation = `
insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, criado_em, atualizado_em,
    reservada_ate, livre, reenvio, pode_ter_saido, ao_falhar, tentativas, deduplica_ate, conteudo_hash, conteudo)
select id || ':' || $1::text, id, $1, 'reservado', 'before', t.agora - criada, t.agora - idade,
    t.agora + reservada, livre, reenvio, saiu, ao_falhar, tentativas, t.agora + janela, hash, '1'
from (select clock_timestamp() as agora) t
    cross join (values (true), (false)) a(livre)
    cross join (values (interval '1 minute', null), ('6 minutes', null), ('1 minute', interval '-1 second'),
    	('6 minutes', '1 hour')) b(idade, reservada)
    cross join (values (interval '10 minutes'), ('3 hours')) c(criada)
    cross join (values (true), (false)) d(reenvio)
    cross join (values (true), (false)) e(saiu)
    cross join (values (null), ('liberar'), ('manter'), ('consultar')) f(ao_falhar)
    cross join (values (1), (5)) g(tentativas)
    cross join (values (null), (interval '1 hour'), ('5 seconds'), ('-1 hour')) h(janela)
    cross join (values (null::bytea), ($2), ('other'::bytea)) i(hash)
    cross join lateral (select concat_ws('/', case when livre then 'free' end, idade, coalesce(reservada::text, '-'),
    	criada, case when reenvio then 'resend' end,
        case when saiu then 'left' end, coalesce(ao_falhar, '-'), tentativas, coalesce(janela::text, '-'),
        case when hash = $2 then 'same' when hash is null then '-' else 'other' end)) k(id)`

// Look's prediction matches the result of a reservation, and so does the reason. The rule is written here a third time,
// in plain Go.
func TestP1_Look_AgreesWithReserve(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	l := New(pool, Options{})
	t.Cleanup(l.Close)
	content := json.RawMessage(`{"valorCentavos":150}`)
	for kind, policy := range map[string]Policy{
		"release":  {OnFailure: Release, CallTimeout: time.Second},
		"windowed": {OnFailure: Release, CallTimeout: time.Second, DedupWindow: time.Hour},
		"keep":     {OnFailure: Keep, CallTimeout: time.Second},
		"look-up":  {OnFailure: LookUp, CallTimeout: time.Second},
	} {
		err := pgtest.Unguarded(t.Context(), pool, everyReservation, kind, canonical.Hash(content))
		if err != nil {
			t.Fatal(err)
		}
		rows, err := pool.Query(t.Context(), `
			select evento_id, livre or case when reservada_ate is null then atualizado_em < clock_timestamp() - interval '5 minutes' else reservada_ate < clock_timestamp() end,
				livre and reenvio, pode_ter_saido,
				coalesce(ao_falhar, ''), tentativas, criado_em, deduplica_ate, conteudo_hash is not null
					and conteudo_hash <> $2, clock_timestamp()
			from efeito_aplicado where tipo_efeito = $1`, kind, canonical.Hash(content))
		if err != nil {
			t.Fatal(err)
		}
		type facts struct {
			ID                      string
			Ownerless, Resend, Left bool
			OnFailure               OnFailure
			Attempts                int
			Created                 time.Time
			WindowEnd               *time.Time
			Other                   bool
			Now                     time.Time
			predicted, standing     Status
		}
		all, err := pgx.CollectRows(rows, func(r pgx.CollectableRow) (f facts, err error) {
			return f, r.Scan(&f.ID, &f.Ownerless, &f.Resend, &f.Left, &f.OnFailure, &f.Attempts, &f.Created,
				&f.WindowEnd, &f.Other, &f.Now)
		})
		if err != nil || len(all) != 6144 {
			t.Fatal(len(all), err)
		}
		for part := range slices.Chunk(all, 512) {
			effects, asked := make([]Effect, len(part)), make([]*reserving, len(part))
			for i, f := range part {
				effects[i] = Effect{EventID: f.ID, Kind: kind, Execution: "after", Content: content, Policy: policy}
				if asked[i], err = l.newReserving(t.Context(), effects[i]); err != nil {
					t.Fatal(err)
				}
			}
			predicted, err := l.Look(t.Context(), effects)
			if err != nil {
				t.Fatal(err)
			}
			if err := l.reserveOnce(policy, asked); err != nil {
				t.Fatal(err)
			}
			for i := range part {
				part[i].predicted, part[i].standing = predicted[i], asked[i].status
			}
		}
		for _, f := range all {
			deduplicates, end := f.OnFailure == Release, f.WindowEnd
			if f.OnFailure == "" {
				deduplicates, end = policy.OnFailure == Release, nil
				if deduplicates {
					end = new(f.Created.Add(policy.window()))
				}
			}
			mine := f.Ownerless && (!f.Left || !f.Other && (f.Resend ||
				deduplicates && f.Attempts < 5 && (end == nil || end.After(f.Now.Add(11*time.Second)))))
			if (f.standing.Standing == Mine) != mine {
				t.Errorf("%s: %s by policy %s", f.ID, f.standing.Standing, kind)
			}
			if mine != (f.predicted.Standing == Absent) {
				t.Errorf("%s: predicted %s by policy %s", f.ID, f.predicted.Standing, kind)
			}
			if !mine && fmt.Sprint(f.predicted) != fmt.Sprint(f.standing) {
				t.Errorf("%s: predicted %+v, found %+v by policy %s", f.ID, f.predicted, f.standing, kind)
			}
			if review := f.Ownerless && !mine &&
				!(f.Resend && f.Left); review != (f.standing.Standing == NeedsReview) ||
				review != (f.standing.Standing == NeedsReview && f.standing.Reason != "") {
				t.Errorf("%s: %+v by policy %s", f.ID, f.standing, kind)
			}
		}
	}
}
