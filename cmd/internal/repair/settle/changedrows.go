package settle

import (
	"context"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/repair/counts"
	"reprise.dev/reprise/cmd/internal/repair/needs"
	"reprise.dev/reprise/schema/bilingual"
)

var (
	resendOwn = &choice{bilingual.Text{"resend", "reenviar"}, bilingual.Text{
		"the first attempt has made this change, or the step is still owed; it keeps its key",
		"a primeira tentativa fez esta mudança, ou o passo ainda é devido; ele mantém a chave",
	}}
	leaveRest = &choice{bilingual.Text{"later", "depois"}, bilingual.Text{"leave this row and the next ones", "deixar esta linha e as seguintes"}}
)

const readingsSQL = `
	select coalesce((select resposta::text from efeito_ocorrencia
		where chave = $1 and tipo = 'leituras' order by id desc limit 1), '{}')`

// askAboutChangedRows asks about each effect of a group by itself, and shows how its row has changed.
func (a *Asker) askAboutChangedRows(ctx context.Context, need needs.Need, group *counts.Leftover) error {
	a.hasLeftRest = false
	for _, effect := range group.Effects {
		one := *group
		one.Count = 1
		one.Sums = nil
		one.Rows = []counts.LeftoverRow{{ID: effect.Row}}
		one.Effects = []counts.LeftoverEffect{effect}
		if a.hasLeftRest {
			a.leftAlone[identityOfSteps(&one)] = true
		}
		if err := a.askAboutSteps(ctx, need, &one); err != nil {
			return err
		}
	}
	return nil
}

// showReadings prints the row of an effect as it was planned, and as it was found before the retry.
func (a *Asker) showReadings(ctx context.Context, key string) error {
	var readings string
	if err := a.session.Pool.QueryRow(ctx, readingsSQL, key).Scan(&readings); err != nil {
		return err
	}
	out := a.session.Out
	out.Fact(bilingual.Text{"planned", "planejada"}, bilingual.Text{"%s", "%s"}, text.CleanLine(gjson.Get(readings, "planned").String()))
	out.Fact(bilingual.Text{"found", "encontrada"}, bilingual.Text{"%s", "%s"}, text.CleanLine(gjson.Get(readings, "today").String()))
	return nil
}
