package tui

import (
	"context"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/devserver"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/tuitest"
)

// failing is a world whose database is away from the start.
func TestOutage_AtStart(t *testing.T) {
	r := newRig(t, rigOptions{w: 100, h: 30, data: func(s *tuitest.Store) Data {
		s.Fail(errors.New("connection refused"))
		return s
	}})
	r.advance(2 * time.Second)
	r.sees("Database unreachable: ", "connection refused", "nothing was read yet", "loading…")
	r.seesNot("revisor_a")
	r.press("4")
	r.advance(time.Second)
	r.sees("Database unreachable: ", "loading…")
	r.store.Fail(nil)
	r.advance(25 * time.Second)
	r.sees("P-1042", "reprise@localhost:5432", "role revisor_a")
	r.seesNot("Database unreachable")
	r.press("1")
	r.advance(time.Second)
	r.sees("aplicar-2026-10-14-v2")
}

// TestRestored_Banner: after a restore every screen shows that no effects are sent, and the command that settles it.
func TestRestored_Banner(t *testing.T) {
	for _, width := range []int{60, 120} {
		r := newRig(t, rigOptions{w: width, h: 24})
		r.seesNot("Nothing is sent")
		r.app.who.Ask(func(context.Context) (record.Identity, error) { return record.Identity{Interrupted: true}, nil })
		r.advance(time.Second)
		for _, key := range []string{"1", "4", "5"} {
			r.press(key)
			r.sees("Nothing is sent until you run reprise recover")
		}
		r.app.who.Ask(func(context.Context) (record.Identity, error) { return record.Identity{}, nil })
		r.advance(time.Second)
		r.seesNot("Nothing is sent")
	}
}

func TestOutage_BannerShortensError(t *testing.T) {
	a := newRig(t, rigOptions{}).app
	reason := a.reason
	refused := errors.New("connection refused")
	err := fmt.Errorf("failed to connect to the database of a long name: %w",
		errors.Join(fmt.Errorf("[::1]:5432: %w", refused), fmt.Errorf("127.0.0.1:5432: %w", refused)))
	if got := reason(err, 40); got != "connection refused" {
		t.Fatal(got)
	}
	if got := reason(refused, 40); got != "connection refused" {
		t.Fatal(got)
	}
	folder := t.TempDir()
	_, err = net.Dial("unix", filepath.Join(folder, ".s.PGSQL.5432"))
	if got := reason(fmt.Errorf("read: %w", err), 45); !strings.HasPrefix(got, "socket /") ||
		!strings.HasSuffix(got, ".s.PGSQL.5432 is missing") || len([]rune(got)) > 45 {
		t.Fatal(got)
	}
	port, err := devserver.FreePort(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	address := fmt.Sprintf("127.0.0.1:%d", port)
	_, err = net.Dial("tcp", address)
	if got := reason(fmt.Errorf("read: %w", err), 40); got != address+" refuses connections" {
		t.Fatal(got)
	}
}

func TestOutage_ComesBack(t *testing.T) {
	r := newRig(t, rigOptions{})
	r.open(screen.Review, "")
	r.store.Fail(errors.New("connection refused"))
	r.advance(15 * time.Second)
	r.sees("Database unreachable: ", "last read ", "retrying", "P-1042")
	r.press("down", "down") // keys apply to the visible rows
	r.sees("▌ P-1044")
	r.advance(10 * time.Minute)
	r.sees("last read 10m")
	tries := r.store.Reads()
	r.advance(10 * time.Minute)
	if n := r.store.Reads() - tries; n > 200 {
		t.Fatalf("%d tries in ten minutes", n)
	}
	r.press("c", `"seen"`, "enter", "enter")
	r.sees("connection refused")
	r.store.Fail(nil)
	r.press("enter") // the note was kept
	r.sees("ev-1044:notificar-vendedor confirmed.")
	r.advance(25 * time.Second)
	r.seesNot("Database unreachable", "  P-1044")
	if len(r.decisions("ev-1044:notificar-vendedor")) != 1 {
		t.Fatal("the decision got lost")
	}
}

// TestOutage_AgeOfWhatIsShown: the banner shows the age of the screen's data, not of what the header rarely reads.
func TestOutage_AgeOfWhatIsShown(t *testing.T) {
	r := newRig(t, rigOptions{w: 100, h: 30})
	r.open(screen.Replays, "")
	r.advance(50 * time.Second)
	r.store.Fail(errors.New("connection refused"))
	r.advance(5 * time.Second)
	var age int
	_, said, _ := strings.Cut(r.frame(), "last read ")
	if _, err := fmt.Sscanf(said, "%ds ago", &age); err != nil || age > 10 {
		t.Fatalf("%v\n%s", err, r.frame())
	}
}
