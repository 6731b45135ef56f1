package app

import (
	"os"

	"reprise.dev/reprise/batch/config"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/handler"
	"reprise.dev/reprise/schema/bilingual"
)

func (a *App) ConfigOf(file *file.File) (*config.Config, *handler.Handler, error) {
	c := file.Config()
	addTransports(c)
	handler := handler.NewHandler(file, a.QueryPool)
	return c, handler, c.Add(handler)
}

// loadRepairFile serves any command whose --config names a repair file. The main configuration is in its usual place.
func (a *App) loadRepairFile(path string) (*config.Config, error) {
	main, err := config.Load("")
	if file.IsAt(os.Getenv("REPRISE_CONFIG")) {
		err = bilingual.New("REPRISE_CONFIG is for the main configuration; name a repair file with --config",
			"REPRISE_CONFIG é para a configuração principal; indique um arquivo de reparo com --config")
	}
	if err != nil {
		return nil, err
	}
	file, err := file.Load(path, &main)
	if err != nil {
		return nil, err
	}
	c, _, err := a.ConfigOf(file)
	return c, err
}

// RepairHandler returns nil unless --config names a repair file.
func (a *App) RepairHandler() *handler.Handler {
	for _, configured := range a.Config.Handlers() {
		if ofFile, isOfFile := configured.(*handler.Handler); isOfFile {
			return ofFile
		}
	}
	return nil
}
