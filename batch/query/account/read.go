package account

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
)

const accountSQL = `
	select coalesce(conta, '{}'), conta_em, exists (
		select from reprocessamento
		where manipulador = @name and modo = 'aplicar' and criado_em > coalesce(conta_em, '-infinity'))
	from reparo where nome = @name`

// Read returns the account of the repair with this name.
func Read(ctx context.Context, q db.Querier, name string) (Account, error) {
	var stored Account
	var storedAt *time.Time
	var isOutdated bool
	err := q.QueryRow(ctx, accountSQL, pgx.StrictNamedArgs{"name": name}).Scan(&stored, &storedAt, &isOutdated)
	if err != nil {
		return Account{}, fmt.Errorf("read the account of repair %s: %w", name, err)
	}
	stored.IsOutdated = isOutdated
	if storedAt != nil {
		stored.At = *storedAt
	}
	return stored, nil
}

// Line is a planned row in the account.
type Line struct {
	// ID is the row's own. A row that was repaired again has one line for each time.
	ID       string
	Standing Standing
	// Outcomes has what became of each step, by its name. Files has a digest of the file under which that happened.
	Outcomes, Files map[string]string
}

const linesSQL = `
	select substr(event.pedido_id, length(repair.nome) + 2) as id, line.situacao as standing,
		line.desfechos as outcomes, line.arquivos as files
	from reparo repair
	join reparo_linha line on line.posicao between repair.primeira and repair.primeira + 999999999
	cross join lateral (select pedido_id from evento_arquivado where posicao = line.posicao offset 0) event
	where repair.nome = @name and line.situacao = @standing
	order by line.posicao limit @most`

// ReadLines returns the first rows of a repair that have a standing, in the sequence of its plan.
func ReadLines(ctx context.Context, q db.Querier, name string, standing Standing, most int) ([]Line, error) {
	lines, err := db.Collect(ctx, q, pgx.RowToStructByName[Line], linesSQL,
		pgx.StrictNamedArgs{"name": name, "standing": string(standing), "most": most})
	if err != nil {
		return nil, fmt.Errorf("read the rows of repair %s: %w", name, err)
	}
	return lines, nil
}
