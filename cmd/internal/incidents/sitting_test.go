package incidents_test

import (
	"bufio"
	"fmt"
	"math/rand/v2"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/creack/pty"

	"reprise.dev/reprise/schema/pgtest"
)

// TestP34_SittingIncidents has a person at a terminal, who tells the truth but may leave any question, or press Ctrl-C
// at it. Nothing may happen twice, and the one command must lead to the end.
func TestP34_SittingIncidents(t *testing.T) {
	playIncidents(t, createClaimsSQL, func(s *site) []string {
		played := &sittingIncident{site: s, dice: rand.New(rand.NewPCG(uint64(s.seed), 34)), folder: s.t.TempDir()}
		played.bank = newListingBank()
		server := httptest.NewServer(played.bank)
		defer server.Close()
		played.play(server.URL)
		return played.met
	})
}

type sittingIncident struct {
	*site
	dice   *rand.Rand
	bank   *listingBank
	folder string
	orders int
	// stumbles is how often the person may still leave a question or press Ctrl-C.
	stumbles int
	met      []string
}

const (
	exitInterrupted = 130
	controlC        = "\x03"
)

func (i *sittingIncident) play(bankURL string) {
	i.orders = 5 + i.dice.IntN(4)
	i.stumbles = i.dice.IntN(5)
	i.exec(`insert into claims (id, customer, cents) select g, g % 3, 100 * g + 7 from generate_series(1, $1) g`, i.orders)
	for range 1 + i.dice.IntN(3) {
		i.bank.mishaps[1+i.dice.IntN(i.orders)] = allMishaps[i.dice.IntN(len(allMishaps))]
	}
	if i.dice.IntN(4) == 0 {
		i.exec(`update claims set loses_note = true where id = $1`, 2+i.dice.IntN(i.orders-1))
	}
	canary := strconv.Itoa(i.dice.IntN(3))
	i.say("%d orders, canary %s, mishaps %v, %d stumbles", i.orders, canary, i.bank.mishaps, i.stumbles)
	path := filepath.Join(i.folder, "claims.toml")
	must(i.t, os.WriteFile(path, []byte(strings.ReplaceAll(sittingFile, "BANK", bankURL)), 0o600))
	must(i.t, os.WriteFile(i.configPath, nil, 0o600))
	// Each stumble may cost a command, and so may the quarantine of each mishap.
	for left := 1 + i.stumbles + len(i.bank.mishaps); left > 0; left-- {
		exitCode := i.sit("repair", path, "--nothing-sent", "--canary", canary)
		if fault := i.bank.findRepeat(); fault != "" {
			i.fail("twice", "%s", fault)
		}
		if exitCode == exitDone {
			if fault := i.bank.findDebt(i.orders); fault != "" {
				i.fail("complete with a debt", "%s", fault)
			}
			return
		}
		i.passAnHour()
	}
	i.fail("too many commands", "the repair is not complete")
}

var questionEnd = regexp.MustCompile(`(\(y/n\)( \[n\])?|or Enter to leave it|Note for the record \[[^]]*\]):$`)

// sit runs the command in a pty, and answers until it ends.
func (i *sittingIncident) sit(args ...string) (exitCode int) {
	command := pgtest.Command(i.t, i.program, append([]string{"--config", i.configPath}, args...)...)
	command.Env = []string{"REPRISE_DATABASE_URL=" + i.databaseURL, "TZ=UTC", "TERM=dumb", "GOGC=800", "GOMAXPROCS=1"}
	terminal, err := pty.Start(command)
	must(i.t, err)
	defer terminal.Close()
	i.say("  $ reprise repair")
	i.lastOutput = ""
	screen := bufio.NewReader(terminal)
	var question, group string
	for part, err := screen.ReadString(':'); err == nil || part != ""; part, err = screen.ReadString(':') {
		i.lastOutput += part
		question += part
		if !questionEnd.MatchString(question) {
			continue
		}
		if lines := groupLine.FindAllString(question, -1); lines != nil {
			group = lines[len(lines)-1]
		}
		answer := i.answer(question, group)
		i.say("      %s → %q", strings.TrimSpace(question[strings.LastIndex(question, "\n")+1:]), answer)
		if answer != controlC {
			answer += "\n"
		}
		_, err := terminal.WriteString(answer)
		must(i.t, err)
		question = ""
	}
	_ = command.Wait() // ProcessState has the exit code.
	exitCode = command.ProcessState.ExitCode()
	if exitCode != exitDone && exitCode != exitPartial && exitCode != exitRefused && exitCode != exitInterrupted {
		i.fail("repair fails", "exit code %d", exitCode)
	}
	return exitCode
}

var groupLine = regexp.MustCompile(`pay: \d+ (refused|uncertain), \d+|still finds`)

// answer takes all that was printed since the last answer, and the line of the group that was named last.
func (i *sittingIncident) answer(question, group string) (answer string) {
	isAboutGroup := strings.HasSuffix(question, "leave it:")
	isNote := strings.Contains(question[strings.LastIndex(question, "\n")+1:], "Note for the record")
	sort := "yes or no"
	if isAboutGroup {
		sort = group[strings.LastIndex(group, " ")+1:]
	} else if isNote {
		sort = "note"
	}
	if i.stumbles > 0 && i.dice.IntN(4) == 0 {
		i.stumbles--
		if i.dice.IntN(3) > 0 {
			i.met = append(i.met, "Ctrl-C at "+sort)
			return controlC
		}
		i.met = append(i.met, "Enter at "+sort)
		if !isAboutGroup && !isNote {
			return "n"
		}
		return ""
	}
	i.met = append(i.met, "an answer at "+sort)
	switch {
	case isNote:
		return ""
	case !isAboutGroup:
		return "y"
	case sort == "finds":
		return "is right"
	case strings.Contains(question, "too early"):
		return ""
	}
	status, err := strconv.Atoi(sort)
	if err != nil {
		i.fail("unexpected question", "%s", question)
	}
	return i.answerAbout(mishap(status), question)
}

func (i *sittingIncident) answerAbout(happened mishap, question string) string {
	hasTriedList := !groupLine.MatchString(question)
	answersPlainly := hasTriedList || i.dice.IntN(3) == 0
	switch {
	case happened == isBlocked:
		return "resend"
	case happened == isClosed:
		return "give up"
	case happened == losesAnswer && answersPlainly:
		return "arrived"
	case happened == dropsRequest && answersPlainly:
		return "resend"
	}
	path := filepath.Join(i.folder, "list.csv")
	must(i.t, os.WriteFile(path, []byte(i.bank.list()), 0o600))
	return fmt.Sprintf("%s --kind pay", path)
}

// passAnHour ends the quarantines, by moving all calls and the bank's lines into the past.
func (i *sittingIncident) passAnHour() {
	i.exec(`
		set local session_replication_role = replica;
		update efeito_aplicado set tentativa_em = tentativa_em - interval '1h', quarentena_ate = quarentena_ate - interval '1h',
			primeira_tentativa_em = primeira_tentativa_em - interval '1h', atualizado_em = atualizado_em - interval '1h'`)
	i.bank.passAnHour()
}
