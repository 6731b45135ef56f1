package tui

import (
	"testing"

	"reprise.dev/reprise/tui/internal/screen"
)

func TestHelp_CanBeSearched(t *testing.T) {
	r := newRig(t, rigOptions{})
	r.open(screen.Review, "")
	r.press("?", "/", `"MARK"`)
	r.sees("m       mark all rows from the last mark", "u       remove all marks", "space   mark the row")
	r.seesNot("confirm that", "Moving")
	r.press("ctrl+u", `"queue provider"`) // Its q must not close the help.
	r.sees("match FILE", "Commands (after a colon)")
	r.seesNot("On this screen")
	r.press("ctrl+u", `"v"`, "enter")
	r.sees("group the effects by their cause")
	r.seesNot("arrived")
	r.press("/", `"zz"`)
	r.sees("Nothing here has these words.")
	r.press("esc")
	r.sees("On this screen", "confirm that the effect has arrived")
	r.press("esc")
	r.seesNot("On this screen")
}

func TestHelp_SaysWhatEachKeyDoes(t *testing.T) {
	t.Parallel()
	for _, language := range []string{"en", "pt"} {
		for _, scene := range scenes {
			r := newRig(t, rigOptions{Options: Options{Language: language}})
			r.open(scene.screen, scene.replay)
			r.press(scene.keys...)
			for _, group := range r.app.newHelp().groups {
				for _, entry := range group.entries {
					if entry.does == entry.hint {
						t.Errorf("%s, %s: %s has only its hint %q", scene.name, language, entry.name, entry.hint)
					}
				}
			}
		}
	}
}
