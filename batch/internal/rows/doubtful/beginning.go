package doubtful

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/events/logrange"
)

// usualBeginning is the version at which most keys of a sample begin.
type usualBeginning struct {
	Version int64
	// Keys counts those that begin there, and Sampled all of the sample.
	Keys, Sampled int64
}

// usualBeginningSQL samples both ends of the archive, because a clean-up takes old events and spares new keys.
const usualBeginningSQL = `
	with sampled as (
		(select pedido_id from (select pedido_id, tipo from` + logrange.View + `order by posicao limit 10000) event
			where tipo = any($1::text[]) limit 500)
		union
		(select pedido_id from (select pedido_id, tipo from` + logrange.View + `order by posicao desc limit 10000) event
			where tipo = any($1::text[]) limit 500))
	select first.versao as version, count(*) as keys, (select count(*) from sampled) as sampled
	from sampled, lateral (select min(versao) as versao from evento_arquivado where pedido_id = sampled.pedido_id) first
	group by first.versao order by keys desc, first.versao limit 1`

// fewestAlike is how many keys must begin at one version. Serial numbers that all keys share never repeat one.
const fewestAlike = 2

// doubtBeginning reports whether a history begins later than those of most other keys.
func (e *Examiner) doubtBeginning(ctx context.Context, q db.Querier, history *keyHistory) (Doubt, bool, error) {
	if e.beginning == nil {
		found, err := db.Collect(ctx, q, pgx.RowToStructByName[usualBeginning], usualBeginningSQL, e.events.Types)
		if err != nil {
			return Doubt{}, false, err
		}
		e.beginning = &append(found, usualBeginning{})[0]
	}
	usual := e.beginning
	otherKeys := usual.Sampled - 1
	beginsLate := usual.Keys >= fewestAlike && history.firstVersion > usual.Version && !history.isDecided
	doubt := Doubt{
		FirstVersion: history.firstVersion, UsualVersion: usual.Version, IsWeak: 10*usual.Keys < 9*otherKeys,
	}
	return doubt, beginsLate && 2*usual.Keys >= otherKeys, nil
}
