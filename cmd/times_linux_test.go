package cmd

import (
	"testing"

	"reprise.dev/reprise/ledger"
)

func TestTypedTimes(t *testing.T) {
	t.Parallel()
	s := newSite(t, ledger.Keep, "")
	s.env = append(s.command().Environ(), "LC_ALL=en_US.UTF-8")
	s.archive(1)
	for _, line := range []string{
		"replay queue --from 10/11/2020 --to 2021-01-01", "status --since 10/11/2020", "report --night 10/11/2020",
		"ledger seed --unknown-from 10/11/2020 --unknown-to 2021-01-01",
	} {
		s.answers(line, exitUsage, "with the day or with the month")
	}
	s.answers("purge --older-than 6mo", exitUsage, "write days, like 180d")

	s.exec(`update evento_arquivado set payload = '1', ocorrido_em = now() - interval '70 days'`)
	const keptSQL = `select count(*)::text from evento_arquivado where payload = '1'`
	s.answers("purge --older-than 6m --every-event --apply", exitUsage, "write 6min")
	s.wantText(keptSQL, "1")
	s.want(exitDone, "purge", "--older-than", "6min", "--every-event", "--apply")
	s.wantText(keptSQL, "0")
}
