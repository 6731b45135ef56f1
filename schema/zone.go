package schema

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

// ApplicationZone returns the time zone that the pool's role gets in psql. A team's SQL runs in it, because a cast
// to a date, a default and a trigger must give the day that they give the application. The pool's own connections ask
// for UTC, which hides that zone, so this takes one more connection. [ApplicationSettings] has the other settings too.
func ApplicationZone(ctx context.Context, pool *pgxpool.Pool) (string, error) {
	config := pool.Config() // a copy
	if config.BeforeConnect != nil {
		if err := config.BeforeConnect(ctx, config.ConnConfig); err != nil {
			return "", err
		}
	}
	delete(config.ConnConfig.RuntimeParams, timeZone)
	conn, err := pgconn.ConnectConfig(ctx, &config.ConnConfig.Config)
	if err != nil {
		return "", fmt.Errorf("find the database's time zone: %w", err)
	}
	defer conn.Close(ctx)
	return conn.ParameterStatus(timeZone), nil
}

const timeZone = "TimeZone"
