package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"reprise.dev/reprise/scripts/bench/rig"
)

const repairFile = `rows = "select pedido_id as id from comissao where valor_centavos = 1"
[[step]]
name = "mend"
statement = "update comissao set valor_centavos = valor_centavos + 1 where pedido_id = @id"`

// measureRepairFile changes every order by a statement of its own.
func (o options) measureRepairFile(ctx context.Context, r *rig.Rig) (row, error) {
	folder, err := os.MkdirTemp("", "reprise-bench-")
	if err != nil {
		return row{}, err
	}
	defer os.RemoveAll(folder)
	path := filepath.Join(folder, "orders.toml")
	err = errors.Join(os.WriteFile(path, []byte(repairFile), 0o600), r.Exec(ctx, `vacuum analyze`), r.Exec(ctx, `checkpoint`))
	if err != nil {
		return row{}, err
	}
	measured, err := application{r.Pool, o.orders}.beside(ctx, 0, func() error {
		_, err := r.Run(ctx, "repair", path, "--yes")
		return err
	})
	var wrong int
	err = errors.Join(err, r.Pool.QueryRow(ctx, `select count(*) from comissao where valor_centavos <> 2`).Scan(&wrong))
	if err == nil && wrong > 0 {
		err = fmt.Errorf("the repair file has left %d orders wrong", wrong)
	}
	measured.Work = "repair file"
	return measured, err
}
