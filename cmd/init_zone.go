package cmd

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"strings"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

func (n *initializer) findZone(ctx context.Context) (err error) {
	if n.plan.Zone == "" && n.Attended() {
		n.plan.Zone, err = n.askZone(ctx, bilingual.Text{"Time zone of your days", "Fuso horário dos seus dias"}, machineZone())
		return err
	}
	n.plan.Zone = cmp.Or(n.plan.Zone, machineZone())
	return checkZone("--zone", n.plan.Zone)
}

// findSourceZone settles the zone of a table's times that have none. It never guesses, because a wrong zone moves events
// into another day, and the first pull pins it.
func (n *initializer) findSourceZone(ctx context.Context) (err error) {
	plan := &n.plan
	switch {
	case plan.SourceZone != "":
		return checkZone("--source-zone", plan.SourceZone)
	case plan.Rows != nil && plan.Rows.Dated: // A date means one of the team's days.
		plan.SourceZone = plan.Zone
		return nil
	case !plan.Zoneless:
		return nil
	}
	plan.SourceZone = plan.ProvenZone("UTC", plan.Zone)
	if plan.SourceZone != "" {
		return nil
	}
	if !n.Attended() {
		return exit.AsUsage(bilingual.Errorf(
			"%s: its times have no zone, and a wrong one would put events into another day; nothing was written\n"+
				"add --source-zone UTC, or the zone in which your application writes them",
			"%s: os horários dela não têm fuso, e um errado poria eventos em outro dia; nada foi gravado\n"+
				"acrescente --source-zone UTC, ou o fuso em que a sua aplicação os grava", plan.Name))
	}
	plan.SourceZone, err = n.askZone(ctx, bilingual.Text{
		"The table's times have no zone. Zone in which they are written, such as UTC",
		"Os horários da tabela não têm fuso. Fuso em que são gravados, como UTC",
	}, "")
	return err
}

func checkZone(flag, name string) error {
	if _, err := schedule.Zone(name); err != nil {
		return exit.AsUsage(fmt.Errorf("%s: %w", flag, err))
	}
	return nil
}

// askZone asks until it gets the name of a time zone.
func (n *initializer) askZone(ctx context.Context, question bilingual.Text, proposal string) (string, error) {
	for {
		name, err := n.out.Ask(ctx, question, proposal)
		if err != nil {
			return "", err
		}
		if _, err := schedule.Zone(name); err != nil {
			n.out.Line(sheet.AsIs, err)
		} else if name != "" {
			return name, nil
		}
	}
}

func machineZone() string {
	link, _ := os.Readlink("/etc/localtime") // a copy does not tell its name
	_, name, _ := strings.Cut(link, "zoneinfo/")
	name = cmp.Or(os.Getenv("TZ"), name)
	if _, err := schedule.Zone(name); err != nil || name == "" {
		return "UTC"
	}
	return name
}
