package status

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/shellword"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/status/remedy"
)

// unansweredSQL finds the keys that ended applies have left out for want of an answer. Such a key waits until a person
// acknowledges that, or a later apply has met it.
const unansweredSQL = `
	select apply.id as apply, apply.simulacao_id as simulation, held.nome as name, count(*) as keys,
		min(held.pedido_id) as example, apply.criado_em as since
	from (
		select * from reprocessamento_aceite where not aceito and nota is null
		order by (select criado_em from reprocessamento where id = execucao_id) desc limit @counted) held,
		lateral (select * from reprocessamento where id = held.execucao_id offset 0) apply
	where apply.estado in ('concluido', 'parcial') and apply.revertido_em is null
		and not exists (
			select from reprocessamento later
			where later.manipulador = apply.manipulador and later.modo = 'aplicar' and later.criado_em > apply.criado_em
				and later.estado in ('concluido', 'parcial') and later.revertido_em is null
				and (exists (select from reprocessamento_aceite
						where (execucao_id, nome, pedido_id) = (later.id, held.nome, held.pedido_id))
					or later.faixa && apply.faixa and (held.pedido_id = any(later.pedidos_excluidos)) is not true
						and (later.pedidos = '{}' or held.pedido_id = any(later.pedidos))
						-- It has had all events of the key that the earlier apply has left out.
						and not exists (
							select from evento_arquivado event
							where event.pedido_id = held.pedido_id and apply.faixa @> event.posicao
								and tstzrange(apply.janela_de, apply.janela_ate) @> event.ocorrido_em
								and (apply.tipos = '{}' or event.tipo = any(apply.tipos))
								and not (later.faixa @> event.posicao
									and tstzrange(later.janela_de, later.janela_ate) @> event.ocorrido_em
									and (later.tipos = '{}' or event.tipo = any(later.tipos)))
							offset 0))
			offset 0)
	group by apply.id, apply.simulacao_id, held.nome, apply.criado_em order by apply.criado_em, held.nome limit @most`

// unanswered finds what the warnings of approvals still hold back.
func (r *reader) unanswered(ctx context.Context) error {
	type heldKeys struct {
		Apply, Simulation, Name, Example string
		Keys                             int64
		Since                            time.Time
	}
	list, err := db.Collect(ctx, r.from, pgx.RowToStructByName[heldKeys], unansweredSQL,
		pgx.StrictNamedArgs{"counted": countLimit, "most": mostEnded})
	if err != nil {
		return fmt.Errorf("keys that wait for an answer: %w", err)
	}
	for _, held := range list {
		r.need(Finding{
			Kind: Replay, Subject: held.Apply, Count: held.Keys, Since: &held.Since,
			Command: "reprise replay approve " + shellword.Quote(held.Simulation) + " --dry-run",
			What: inBothLanguages("%s: keys that a warning has held back: %d, such as %s",
				"%s: chaves que um aviso reteve: %d, como %s", held.Apply, held.Keys, held.Example),
			Details: []message.Message{inBothLanguages(
				"to let them go, approve or repair again with --accept %s; if they need nothing: "+
					"reprise replay acknowledge %s --note TEXT",
				"para liberá-las, aprove ou repare de novo com --accept %s; se não precisam de nada: "+
					"reprise replay acknowledge %s --note TEXTO", held.Name, shellword.Quote(held.Apply))},
			Decisions: remedy.OfUnanswered(held.Apply),
		})
	}
	return nil
}
