package tui

import (
	"cmp"
	"context"
	"errors"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/tui/internal/tuitest"
)

// keys that a masher hits.
var mashed = strings.Split("up down left right pgup pgdown home end enter enter esc esc esc tab shift+tab backspace space ctrl+r ctrl+u "+
	"1 2 3 4 5 6 ? / : j k h l g G n p r x a o d f v s S c t A u K y e i B D E F M O P R T V W J Z % # 0 9 é 漢 \u200b \u202e", " ")

func TestKeys_Mash(t *testing.T) {
	mash(t, testSeed(t), rounds(10_000))
}

// testSeed is the same in each run, unless RAPID_SEED names another as for the property tests.
func testSeed(t *testing.T) uint64 {
	t.Helper()
	seed, err := strconv.ParseUint(cmp.Or(os.Getenv("RAPID_SEED"), "1798288452380689662"), 10, 64)
	if err != nil {
		t.Fatal(err)
	}
	if seed == 0 {
		seed = rand.Uint64()
	}
	t.Logf("seed %d", seed)
	return seed
}

func TestKeys_MashKeptSeeds(t *testing.T) {
	for _, seed := range []uint64{1, 2, 3} {
		mash(t, seed, 500)
	}
}

func mash(t *testing.T, seed uint64, presses int) {
	t.Helper()
	t.Chdir(t.TempDir()) // an export may be hit
	rng := rand.New(rand.NewPCG(seed, 1))
	r := newRig(t, rigOptions{world: tuitest.Options{Uncertain: 300}, w: 100, h: 30})
	sizes := [][2]int{{80, 24}, {20, 5}, {200, 50}, {0, 0}, {60, 12}, {1, 1}, {130, 24}, {61, 40}}
	for i := range presses {
		switch n := rng.IntN(100); {
		case n == 0:
			size := sizes[rng.IntN(len(sizes))]
			r.resize(size[0], size[1])
		case n == 1:
			r.store.Fail([]error{nil, nil, errors.New("away")}[rng.IntN(3)])
		case n < 8:
			r.advance(time.Duration(rng.IntN(3000)) * time.Millisecond)
		default:
			r.press(mashed[rng.IntN(len(mashed))])
		}
		if i%10 == 0 {
			r.frame()
		}
		if r.quit {
			if typed := r.app.typed; r.app.crash == nil && len(typed) > 0 && strings.TrimSpace(typed[len(typed)-1]) == "sair" {
				r.quit, r.app.quitted, r.app.typed = false, false, nil // ":", "s", tab and enter are a command that quits
				continue
			}
			t.Fatalf("quit by a key that does not quit (crash: %v)", r.app.crash)
		}
	}
}

func TestResize_Storm(t *testing.T) {
	r := newRig(t, rigOptions{})
	for _, s := range scenes {
		r.resize(80, 24)
		r.app.modals, r.app.prompt = nil, nil
		r.open(s.screen, s.replay)
		r.press(s.keys...)
		for _, size := range [][2]int{
			{80, 24},
			{20, 5},
			{200, 60},
			{0, 0},
			{80, 24},
			{1, 1},
			{60, 12},
			{61, 13},
			{109, 12},
			{110, 60},
			{149, 16},
			{150, 15},
			{500, 200},
			{80, 24},
		} {
			r.resize(size[0], size[1])
			r.advance(time.Second)
			r.frame()
		}
	}
}

// hostile replaces each text of the test data in turn.
var hostile = []string{
	"\x1b]52;c;cm0gLXJm\x07", "\x1b]0;title\x07", "\x1b[2J\x1b[H", "\u009b2J", "\rconcluido", "\u202eoãçisop\u202c",
	"\x1b]0;unterminated",
	"\x1b[31mred", "a\tb", "zero\u200bwidth\u200d\ufeff", "漢字漢字漢字漢字漢字漢字漢字漢字漢字漢字", "👩\u200d👩\u200d👧👍🏽🇧🇷",
	"e\u0301\u0301\u0301\u0301\u0301\u0301\u0301\u0301",
	"\xff\xfe\xc3", "\x00\x01\x7f", "line\nbreak", "раypal", strings.Repeat("x", 5000), strings.Repeat("界", 3000),
	"\u2028\u2029", "\U000e0041\U000e0042", "", " ", "%s%d%!", `\x1b[2J`, "ㅤ⠀",
}

func TestHostile_Data(t *testing.T) {
	turn := 0
	world := tuitest.Options{Text: func(s string) string {
		turn++
		return s + hostile[turn%len(hostile)]
	}}
	for _, size := range [][2]int{{60, 12}, {80, 24}, {200, 80}} {
		r := newRig(t, rigOptions{world: world, w: size[0], h: size[1]})
		r.app.who.Ask(func(context.Context) (record.Identity, error) {
			return record.Identity{Database: hostile[0], Server: hostile[1], Role: hostile[3]}, nil
		})
		for _, s := range scenes {
			r.app.modals, r.app.prompt = nil, nil
			r.open(s.screen, s.replay)
			r.press(s.keys...)
			for range 4 {
				r.press("down")
				r.advance(400 * time.Millisecond)
				r.frame()
			}
			r.press("pgdown", "enter")
			r.advance(400 * time.Millisecond)
			r.frame()
		}
		r.store.Fail(errors.New(strings.Join(hostile[:9], "")))
		r.advance(20 * time.Second)
		r.frame()
		r.press("p")
		r.frame()
	}
}

func TestHostile_Paste(t *testing.T) {
	r := newRig(t, rigOptions{})
	for _, s := range hostile {
		r.press("/")
		r.send(tea.PasteMsg{Content: s})
		r.frame()
		r.press("left", "left", "home")
		r.frame()
		r.press("esc", "n", "tab")
		r.send(tea.PasteMsg{Content: s})
		r.frame()
		r.press("esc")
	}
}
