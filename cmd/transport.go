package cmd

import (
	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/cmd/internal/app"
)

// RegisterTransport adds a transport for providers with transport = "NAME". Call it before [Main]. It panics if the
// name is empty or taken.
func RegisterTransport(name string, t provider.Transport) { app.AddTransport(name, t) }
