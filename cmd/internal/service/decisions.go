package service

import (
	"cmp"
	"context"
	"os"
	"os/exec"
	"strings"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/batch/store/finding"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

func (d Service) AcceptChange(ctx context.Context, seen change.Change, note string) error {
	return d.AcceptMembers(ctx, seen, nil, note)
}

func (d Service) AcceptMembers(ctx context.Context, seen change.Change, members []string, note string) error {
	return d.Recounter.after(d.App.Noted(ctx, func() error {
		return d.Accept(ctx, seen, finding.Acceptance{Members: members, Note: note})
	}))
}

func (d Service) TrustChange(ctx context.Context, seen change.Change, note string) error {
	return d.Recounter.after(d.App.Noted(ctx, func() error { return d.Store.TrustChange(ctx, seen, note) }))
}

func (d Service) AcknowledgeChange(ctx context.Context, seen change.Change, note string) error {
	return d.Recounter.after(d.App.Noted(ctx, func() error { return d.Store.AcknowledgeChange(ctx, seen, note) }))
}

// NotedOverride is [app.noted] for a decision that returns an override.
func NotedOverride(ctx context.Context, a *app.App, decide func() (change.Override, error)) (
	o change.Override, err error,
) {
	err = a.Noted(ctx, func() (err error) {
		o, err = decide()
		return err
	})
	return o, err
}

func (d Service) override(ctx context.Context, decide func() (change.Override, error)) (change.Override, error) {
	override, err := NotedOverride(ctx, d.App, decide)
	return override, d.Recounter.after(err)
}

func (d Service) OverrideRepairedRows(ctx context.Context, simulation, note string) (change.Override, error) {
	return d.override(ctx, func() (change.Override, error) {
		return d.Store.OverrideRepairedRows(ctx, simulation, note)
	})
}

func (d Service) Revert(ctx context.Context, id string) (reverted, left int64, err error) {
	reverted, left, err = d.Store.Revert(ctx, id)
	return reverted, left, d.Recounter.after(err)
}

// Command returns this program with some arguments, for the dashboard's configuration and database.
func (d Service) Command(arguments []string) (*exec.Cmd, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	var place []string
	for flag, value := range map[string]string{
		"--config": d.App.ConfigPath, "--database": d.App.DatabaseFlag, "--schema": d.App.Schema,
	} {
		if value != "" {
			place = append(place, flag+"="+value)
		}
	}
	// Nothing ends it from here, because only the program itself knows how to stop in the middle of a call.
	command := exec.CommandContext(context.Background(), program, append(place, arguments...)...)
	command.Env = console.DashboardEnvironment()
	return command, nil
}

func (d Service) Override(ctx context.Context, request change.OverrideRequest) (change.Override, error) {
	return d.override(ctx, func() (change.Override, error) { return d.Store.Override(ctx, request) })
}

func (d Service) AcknowledgeKeeping(ctx context.Context, id, note string, seen *record.Findings,
	rows, messages bool,
) (change.Override, error) {
	return d.override(ctx, func() (change.Override, error) {
		return d.Store.AcknowledgeKeeping(ctx, id, note, seen, rows, messages)
	})
}

func (d Service) Acknowledge(ctx context.Context, id, note string, seen *record.Findings) error {
	return d.App.Noted(ctx, func() error { return d.Store.Acknowledge(ctx, id, note, seen) })
}

// About adds the key under which a reviewer finds each effect in its provider's log, and marks the lost writes.
func (d Service) About(ctx context.Context, keys []string) ([]query.About, error) {
	list, err := d.Store.About(ctx, keys)
	if err != nil {
		return nil, err
	}
	isLostWrite, err := d.LostWrites(ctx, keys)
	for i, about := range list {
		list[i].IsLostWrite = isLostWrite[about.Key]
		if sent := d.App.ContractOf(about.Key).SentKey(about.Key); sent != about.Key && about.SentKey == "" {
			list[i].SentKey = sent
		}
	}
	return list, err
}

// DiscardedPrerequisite returns the discarded effect that comes before another in its chain, or "" if there is none.
func (d Service) DiscardedPrerequisite(ctx context.Context, key string) (string, error) {
	event, kind, _ := ledger.SplitKey(key)
	rules := d.App.Config.Rules()
	for range len(rules) {
		kind = rules[kind].After
		if kind == "" {
			break
		}
		entries, err := d.Ledger.Entries(ctx, []string{event}, []string{kind})
		if err != nil {
			return "", err
		}
		for _, entry := range entries {
			isOfItsPart := entry.Part == "" || entry.Part == ledger.PartOf(key)
			if entry.Result == ledger.Discarded && isOfItsPart {
				return entry.Key, nil
			}
		}
	}
	return "", nil
}

// RunNow starts a configured schedule's task.
func RunNow(ctx context.Context, a *app.App, store *store.Store, task string) (record.Firing, error) {
	for _, s := range a.Config.OpenSchedules(store) {
		if s.Name != a.Config.StoredName("schedule", task) {
			continue
		}
		by, err := person(ctx, a)
		if err != nil {
			return record.Firing{}, err
		}
		return store.RunNow(ctx, s, by)
	}
	return record.Firing{}, bilingual.Errorf(
		"schedule %q is not in the configuration: %w",
		"o agendamento %q não está na configuração: %w",
		task, record.ErrUsage,
	)
}

// person identifies the caller in a slot's row: the database role, and this machine.
func person(ctx context.Context, a *app.App) (role string, err error) {
	if err := a.Pool.QueryRow(ctx, `select session_user`).Scan(&role); err != nil {
		return "", err
	}
	if host, err := os.Hostname(); err == nil {
		role += "@" + host
	}
	return role, nil
}

// StopSending records an emergency stop. In an emergency nobody has to think of a note.
func (d Service) StopSending(ctx context.Context, kind, note string) (stopped bool, err error) {
	err = d.App.Noted(ctx, func() (err error) {
		stopped, err = d.Store.StopSending(ctx, kind, cmp.Or(strings.TrimSpace(note), "emergency stop"))
		return err
	})
	return stopped, err
}

func (d Service) LiftStop(ctx context.Context, kind, note string) (lifted bool, err error) {
	err = d.App.Noted(ctx, func() (err error) {
		lifted, err = d.Store.LiftStop(ctx, kind, note)
		return err
	})
	return lifted, err
}

// NeedsReceipt reports whether a later effect reads a kind's receipt. Without its repair file, nothing says that no
// later step reads a step's receipt. The kind of a step has a dot.
func (d Service) NeedsReceipt(kind string) bool {
	_, isConfigured := d.App.Config.Rules()[d.App.Config.StoredName("effects", kind)]
	return d.App.Config.NeedsReceipt(kind) || (!isConfigured && strings.Contains(kind, "."))
}
