package heatmap

import (
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"

	"reprise.dev/reprise/tui/internal/theme"
)

func TestHeatmap_EveryItemHasACell(t *testing.T) {
	dark := theme.Fixed(theme.Dark)
	for n := range 300 {
		m := Map{Items: make([]Item, n), Cursor: -1}
		for w := 1; w < 40; w += 3 {
			for h := 1; h < 8; h++ {
				g := m.Lay(w, h)
				if n > 0 && g.Columns*g.Rows*g.PerCell < n {
					t.Fatalf("%d items in %dx%d: %+v", n, w, h, g)
				}
				block := m.View(dark, w, h)
				if len(block) > h {
					t.Fatalf("%d items in %dx%d: %d lines", n, w, h, len(block))
				}
				for _, line := range block {
					if ansi.StringWidth(line) > w {
						t.Fatalf("%d items in %dx%d: %q", n, w, h, line)
					}
				}
			}
		}
	}
}

func TestHeatmap_CellSummarizes(t *testing.T) {
	for name, c := range map[string]struct {
		items []Item
		want  State
	}{
		"all done":              {[]Item{{Share: 1}, {Share: 1}}, Done},
		"half done":             {[]Item{{Share: 1}, {}}, Part},
		"nothing done":          {[]Item{{}, {}}, Waiting},
		"one is worked on":      {[]Item{{Share: 1}, {Share: 0.5, Active: true}}, Active},
		"one of 2,500 failed":   {[]Item{{Share: 1, Failed: 0.0004}, {Share: 1}}, Done},
		"one in ten failed":     {[]Item{{Share: 1, Failed: 0.1}}, Error},
		"all of one of a dozen": {append(make([]Item, 11), Item{Share: 1, Failed: 1}), Error},
	} {
		if got := (Map{Items: c.items}).Cell(0, len(c.items)).State(); got != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}

// TestHeatmap_RedInProportion: forty bad events among 100,000, spread over all partitions, do not change the map.
func TestHeatmap_RedInProportion(t *testing.T) {
	items := make([]Item, 32)
	for i := range items {
		items[i] = Item{Share: float64(i) / 31, Failed: 0.0004}
	}
	_, few := items[31].Look(theme.Fixed(theme.Dark))
	_, none := Item{Share: 1}.Look(theme.Fixed(theme.Dark))
	_, some := Item{Share: 1, Failed: 0.01}.Look(theme.Fixed(theme.Dark))
	if few != none || some == none {
		t.Error("the colour is not in proportion")
	}
	items[7].Failed = 0.5
	m := strings.Join(Map{Items: items, Cursor: -1}.View(theme.Fixed(theme.Plain), 80, 4), "")
	if strings.Count(m, "x") != 1 || strings.Count(m, "#") != 1 || strings.Count(m, ".") != 1 ||
		strings.Count(m, "-") < 8 || strings.Count(m, "=") < 8 || strings.Count(m, "%") < 8 {
		t.Fatal(m)
	}
}

func TestHeatmap_SymbolsDiffer(t *testing.T) {
	for _, mode := range []theme.Mode{theme.Dark, theme.Plain} {
		seen := map[string]Item{}
		for _, i := range []Item{
			{},
			{Share: 0.1},
			{Share: 0.5},
			{Share: 0.9},
			{Share: 1},
			{Active: true},
			{Failed: 1},
		} {
			symbol, _ := i.Look(theme.Fixed(mode))
			if other, ok := seen[symbol]; ok || ansi.StringWidth(symbol) != 1 {
				t.Errorf("%s: %+v and %+v are both %q", mode, i, other, symbol)
			}
			seen[symbol] = i
		}
	}
}

func TestHeatmap_CursorStaysInside(t *testing.T) {
	m := Map{Items: make([]Item, 50)}
	g := m.Lay(20, 3)
	for _, step := range [][2]int{{-1, 0}, {0, -1}, {1, 0}, {0, 1}, {0, 1}, {0, 1}, {0, 9}, {99, 0}, {1, 1}} {
		m.Cursor = m.Move(g, step[0], step[1])
		if m.Cursor < 0 || m.Cursor >= len(m.Items) {
			t.Fatalf("cursor at %d", m.Cursor)
		}
	}
}
