package file

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/config"
)

// Main returns the main configuration, whose handlers work beside the repair.
func (f *File) Main() *config.Config { return f.main }

// rowCollector notes the rows that a repair writes in handlers' tables, as often as that costs little.
type rowCollector struct {
	main      *config.Config
	lock      sync.Mutex
	restUntil time.Time
}

func (c *rowCollector) collect(ctx context.Context, pool *pgxpool.Pool) error {
	// Each call scans the written tables. After a long scan the collector skips its calls for a while, so that the
	// repair keeps most of its time for its steps.
	const longScan = 250 * time.Millisecond
	const restsPerScan = 10
	c.lock.Lock()
	defer c.lock.Unlock()
	began := time.Now()
	if began.Before(c.restUntil) {
		return nil
	}
	err := c.main.CollectRepairedRows(ctx, pool)
	if took := time.Since(began); took > longScan {
		c.restUntil = time.Now().Add(restsPerScan * took)
	}
	return err
}

// connectHandlers lets the steps note what they write in the tables of the main configuration's handlers.
func (f *File) connectHandlers() {
	if !f.main.HasState() {
		return
	}
	collector := &rowCollector{main: f.main}
	noteRows := f.main.RowNoter()
	for _, step := range f.AllSteps() {
		step.Provider.Step.CollectRows = collector.collect
		step.Provider.Step.NoteRows = noteRows
	}
}

// mainProviderOf returns the name of the main configuration's provider that a step names, or whose statement it
// repeats.
func (f *File) mainProviderOf(named any, statement string) string {
	if name, isNamed := named.(string); isNamed {
		return f.main.StoredName("providers", name)
	}
	plain := func(sql string) string {
		return strings.ToLower(strings.Join(strings.Fields(strings.Trim(sql, "; \n")), ""))
	}
	for _, name := range slices.Sorted(maps.Keys(f.main.Providers)) {
		if statement != "" && plain(f.main.Providers[name].Statement) == plain(statement) {
			return name
		}
	}
	return ""
}
