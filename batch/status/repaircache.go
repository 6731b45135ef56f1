package status

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
)

// RepairCache reads repair files for a program that asks again and again. It counts one that has ended only once, for
// as long as nothing has happened that could change its counts. The zero value is ready, and nil keeps nothing. Callers
// must not change what it returns.
type RepairCache struct {
	mutex sync.Mutex
	ended map[string]countedRepair
}

// countedRepair is a repair with the stamp of the snapshot in which it was counted.
type countedRepair struct {
	Repair
	stamp   string
	hasSums bool
}

// repairStampsSQL returns a text for each repair that changes with all that its counts depend on. It reads no planned
// row, and of the finished steps only the first and the last.
const repairStampsSQL = `
	select nome as name, md5(concat_ws('/',
		-- A run stores its file, its rows and its account here.
		repair.xmin::text,
		-- A plan, an apply and an undo are replays.
		(select string_agg(id || ' ' || inner_replay.xmin::text, ' ' order by id) from reprocessamento inner_replay
			where manipulador = nome),
		(select max(mostrado_em) from reparo_plano where reparo = nome || '.rows'),
		-- A decision, its undo, a seeding, a recovery and a purge each extend the chain.
		(select max(id) from efeito_revisao),
		-- A sweep or a look-up moves a step without either.
		(select count(*) from efeito_aplicado where estado = 'incerto' and tipo_efeito = any(kinds)),
		(select count(*) from efeito_aplicado where estado = 'reservado' and tipo_efeito = any(kinds)),
		(select string_agg(concat_ws(' ', grupo.tipo_efeito, grupo.expurgo, finished.first, finished.last), ' ')
			from efeito_grupos() grupo, lateral (
				select min(atualizado_em) as first, max(atualizado_em) as last from efeito_aplicado
				where starts_with(estado, 'concluido')
					and tipo_efeito = grupo.tipo_efeito and expurgo = grupo.expurgo) finished
			where grupo.tipo_efeito = any(kinds)))) as stamp
	from reparo repair, lateral (select array(select jsonb_object_keys(passos))) steps(kinds)
	where @names::text[] is null or nome = any(@names)
	order by criado_em desc limit @most`

// Repairs is [ReadRepairs], except that a repair keeps the sums that [RepairCache.Repair] has added.
func (c *RepairCache) Repairs(ctx context.Context, pool *pgxpool.Pool, names ...string) ([]Repair, error) {
	if c == nil {
		return ReadRepairs(ctx, pool, names...)
	}
	return c.read(ctx, pool, names, false)
}

// Repair is [ReadRepair].
func (c *RepairCache) Repair(ctx context.Context, pool *pgxpool.Pool, name string) (Repair, error) {
	if c == nil {
		return ReadRepair(ctx, pool, name)
	}
	found, err := c.read(ctx, pool, []string{name}, true)
	if err != nil {
		return Repair{}, err
	}
	if len(found) == 0 {
		return Repair{}, fmt.Errorf("repair %s: %w", name, record.ErrNotFound)
	}
	return found[0], nil
}

func (c *RepairCache) read(ctx context.Context, pool *pgxpool.Pool, names []string, needsSums bool) (
	repairs []Repair, err error,
) {
	type stampedName struct{ Name, Stamp string }
	err = db.Snapshot(ctx, pool, func(tx pgx.Tx) error {
		stamps, err := db.Collect(ctx, tx, pgx.RowToStructByName[stampedName], repairStampsSQL,
			pgx.StrictNamedArgs{"names": names, "most": mostRepairs})
		if err != nil {
			return fmt.Errorf("list the repair files: %w", err)
		}
		repairs = make([]Repair, len(stamps))
		for i, stamped := range stamps {
			repairs[i], err = c.count(ctx, tx, stamped.Name, stamped.Stamp, needsSums)
			if err != nil {
				return err
			}
		}
		return nil
	})
	return repairs, err
}

// count reads what is not kept under the stamp, which must be from the same snapshot.
func (c *RepairCache) count(ctx context.Context, tx pgx.Tx, name, stamp string, needsSums bool) (Repair, error) {
	c.mutex.Lock()
	counted := c.ended[name]
	c.mutex.Unlock()
	if counted.stamp != stamp {
		found, err := readRepairs(ctx, tx, []string{name})
		if err != nil {
			return Repair{}, err
		}
		counted = countedRepair{Repair: found[0], stamp: stamp}
	}
	if needsSums && !counted.hasSums {
		counted.Steps = slices.Clone(counted.Steps) // An earlier caller has these.
		counted.hasSums = true
		if err := counted.readSums(ctx, tx); err != nil {
			return Repair{}, err
		}
	}
	c.keep(counted)
	return counted.Repair, nil
}

func (c *RepairCache) keep(counted countedRepair) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	kept := c.ended[counted.Name]
	switch {
	case !counted.HasEnded():
		delete(c.ended, counted.Name)
	case c.ended == nil:
		c.ended = map[string]countedRepair{counted.Name: counted}
	case kept.stamp != counted.stamp || !kept.hasSums:
		c.ended[counted.Name] = counted
	}
}
