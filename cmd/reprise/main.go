// Command reprise replays archived events without repeating what they already did to the outside world.
package main

import (
	"reprise.dev/reprise/cmd"
	_ "reprise.dev/reprise/cmd/internal/earlygc" // It makes the start quicker.
)

func main() { cmd.Main() }
