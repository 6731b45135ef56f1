package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"reprise.dev/reprise/schema/seedsql"
)

// compareSQL makes the comparison of "verify" in one statement that only reads.
const compareSQL = `
	select (select count(*) from (` + computed + `) e left join comissao c using (pedido_id)
			where c.versao_evento is null or c.versao_evento <= e.versao and c.valor_centavos <> e.valor),
		count(*) filter (where f.estado = 'concluido'), count(*) filter (where f.conteudo_hash <> sha256(w.conteudo::bytea))
	from (` + wanted + `) w left join efeito_aplicado f using (chave)`

const (
	// The slot of this check does not come during a run.
	checked = `
[[schedule]]
name = "nightly"
spec = "0 3 29 2 *"
task = "queue"
`
	nodeHandler = `
[handlers.node]
events = ["pedido.pago"]
command = ["node", "handler.mjs"]
folder = %q
state = { table = "comissao", key = "pedido_id", version = "versao_evento", columns = { valor_centavos = "" } }
`
	nodeProgram = `
import { serve } from './serve.mjs';
serve(({ key, payload }) => {
  const valorCentavos = Math.round(payload.valorCentavos * payload.percentual / 100);
  return { state: { valor_centavos: valorCentavos }, effects: [{ kind: 'notificar-vendedor', content: { pedidoId: key, valorCentavos } }] };
});`
	withoutHashSQL = `update efeito_aplicado set conteudo_hash = null`
)

// verify compares events that are all right with the record: by "verify", and by the pass after a harmless
// deploy. It also measures an acceptance.
func (b *bench) verify(ctx context.Context) error {
	folder, err := nodeFolder(b.serveFile)
	if err != nil {
		return err
	}
	defer os.RemoveAll(folder)
	builtIn, node := simulating("")+checked, simulating("")+fmt.Sprintf(nodeHandler, folder)+checked
	right := []string{rightStateSQL, fullLedgerSQL}
	for _, c := range []struct {
		name, config string
		fixture      []string
	}{
		{"built-in", builtIn, right},
		{"Node", node, right},
		{"built-in, no hashes", builtIn, append(right, withoutHashSQL, `vacuum full efeito_aplicado`)},
	} {
		sides := slices.Concat(b.setBased(compareSQL), b.verifies(c.config), b.deployed(c.config))
		if err := b.hold(ctx, contest{"verify, " + c.name, b.events, c.fixture, sides}); err != nil {
			return err
		}
	}
	return b.hold(ctx, contest{"accept, jq", b.events, right, b.accepts()})
}

func nodeFolder(serve string) (string, error) {
	protocol, err := os.ReadFile(serve)
	if err != nil {
		return "", err
	}
	folder, err := os.MkdirTemp("", "reprise-bench-")
	if err != nil {
		return "", err
	}
	return folder, errors.Join(os.WriteFile(filepath.Join(folder, "serve.mjs"), protocol, 0o600),
		os.WriteFile(filepath.Join(folder, "handler.mjs"), []byte(nodeProgram), 0o600))
}

func (b *bench) verifies(config string) []side {
	return b.builds(side{
		before: func(_ context.Context, t *trial) error { return t.Configure(config) },
		run: func(ctx context.Context, t *trial) error {
			out, err := t.output(t.Command(ctx, "verify"))
			if err != nil {
				return err
			}
			var r struct {
				Events, WrongN int
				Effects        map[string]struct{ Done, Differs int }
			}
			if err := json.Unmarshal(out, &r); err != nil {
				return err
			}
			e := r.Effects[seedsql.NotifySeller]
			if r.Events != t.events || e.Done != b.paid || r.WrongN+e.Differs > 0 {
				return fmt.Errorf("not all events were found right: %s", out)
			}
			return nil
		},
	})
}

const harmlessSQL = `
	select exists (select from mudanca
		where substituida_em is null and desde is not null and estado = 'igual' and eventos = $1 and versoes @> '[{"Stance": "agrees"}]')`

// deployed returns the sides that make a whole pass, in which the code counts as new.
func (b *bench) deployed(config string) []side {
	sides := b.builds(side{
		run: command("run", "--once", asText),
		before: func(ctx context.Context, t *trial) error {
			if err := passWith(ctx, t, config); err != nil {
				return err
			}
			return t.Exec(ctx, `update mudanca set codigo = 'earlier'`)
		},
		after: func(ctx context.Context, t *trial) error {
			var harmless bool
			if err := t.Pool.QueryRow(ctx, harmlessSQL, b.paid).Scan(&harmless); err != nil || harmless {
				return err
			}
			return errors.New("the deploy was not found harmless")
		},
	})
	for i := range sides {
		sides[i].name += ", the pass after a deploy"
	}
	return sides
}
