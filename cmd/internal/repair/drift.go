package repair

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/canonical"
)

// sentSQL lists some effects of each kind that an apply has carried out. $2 are the kinds of corrections.
const sentSQL = `
	select posicao as position, chave as key, conteudo as content from (
		select *, row_number() over (partition by tipo_efeito) as place from efeito_aplicado
		where execucao_id = $1 and desfecho = 'aplicado' and tipo_efeito <> all($2::text[])) f
	join evento_arquivado e on e.id = f.evento_id where place <= 20 order by posicao`

type sentEffect struct {
	Position int64
	Key      string
	Content  json.RawMessage
}

// Drifted returns the key of an effect that an apply has just carried out, and that its handler no longer returns as it
// was; "" if it finds none. That happens if the handler reads what its own effects change.
func Drifted(ctx context.Context, q db.Querier, h replay.Handler, apply record.Replay) (key string, err error) {
	if h.State() != nil {
		return "", nil
	}
	corrections := []string{}
	for _, rule := range apply.Rules {
		corrections = append(corrections, rule.Correction, rule.Retraction)
	}
	sent, err := db.Collect(ctx, q, pgx.RowToStructByName[sentEffect], sentSQL, apply.ID, corrections)
	if err != nil || len(sent) == 0 {
		return "", err
	}
	positions := make([]int64, len(sent))
	for i, effect := range sent {
		positions[i] = effect.Position
	}
	events, err := projection.NewReader(h, nil).ReadAt(ctx, q, positions)
	if err != nil {
		return "", err
	}
	for _, effect := range sent {
		returnsIt := func(e projection.Event) bool {
			return slices.ContainsFunc(e.Effects, func(w replay.Wanted) bool {
				now, _ := canonical.JSON(w.Content) // a content without that form equals none
				was, _ := canonical.JSON(effect.Content)
				return ledger.PartKey(e.ID, record.StoredKind(apply.Rules, w.Kind), w.Part) == effect.Key &&
					canonical.Equal(now, was)
			})
		}
		if !slices.ContainsFunc(events, returnsIt) {
			return effect.Key, nil
		}
	}
	return "", nil
}
