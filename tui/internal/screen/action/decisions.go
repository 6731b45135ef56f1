package action

import (
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/status/remedy"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/form"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/screen"
)

// Commander can run this program's own commands on the dashboard's database.
type Commander interface {
	Command(arguments []string) (*exec.Cmd, error)
}

const (
	decisionField = "decision"
	fileField     = "file"
	valueField    = "value"
)

// flagQuestions has the label and the hint for the text that each flag takes.
var flagQuestions = map[string][2]bilingual.Text{
	"--note":     {text.AcknowledgeNote, {"say why", "diga por quê"}},
	"--backup":   {{"time", "hora"}, {"such as 2026-10-14 03:00", "como 2026-10-14 03:00"}},
	"--is-right": {{"row", "linha"}, {"its id, or all", "o id dela, ou all"}},
	"--accept":   {{"doubt", "dúvida"}, {"such as doubt:equal-requests", "como doubt:equal-requests"}},
}

var noAnswerYet = bilingual.Text{"none yet", "nenhuma ainda"}

// Decide asks for one of a finding's decisions, and runs its command on the terminal. about is the finding, as a clean
// text.
func Decide(e *screen.Env, commander Commander, about string, decisions []remedy.Decision) tea.Cmd {
	chosen := func(values form.Values) remedy.Decision {
		if len(decisions) == 1 {
			return decisions[0]
		}
		if index, err := strconv.Atoi(values[decisionField]); err == nil {
			return decisions[index]
		}
		return remedy.Decision{What: message.Text(e.S(noAnswerYet))}
	}
	fields := decisionFields(e, decisions, chosen)
	return e.Form(form.Spec{
		Title: e.S(bilingual.Text{"Decide", "Decidir"}),
		Body: func(values form.Values, w int) layout.Block {
			return slices.Concat(e.Paragraph(about, e.Theme.Bold, w),
				e.Paragraph(e.S(bilingual.Text{"Your answer: %s.", "Sua resposta: %s."}, e.Message(chosen(values).What)), e.Theme.Text, w),
				e.Paragraph(e.S(bilingual.Text{
					"The dashboard makes way while that runs, and comes back afterwards.",
					"O painel cede a tela enquanto isso executa, e volta depois.",
				}), e.Theme.Muted, w))
		},
		Fields: fields,
		Submit: e.S(bilingual.Text{"Run", "Executar"}),
		Danger: true,
		Check: func(values form.Values) (field, problem string) {
			if len(decisions) > 1 && values[decisionField] == "" {
				return decisionField, e.S(bilingual.Text{"Choose an answer, with %s.", "Escolha uma resposta, com %s."},
					e.Keys.Choose.Help().Key)
			}
			return "", ""
		},
		Do: func(values form.Values) (func() (tea.Msg, error), string) {
			return func() (tea.Msg, error) {
				command, err := commander.Command(argumentsOf(chosen(values), values))
				prompt := e.S(bilingual.Text{"Press Enter to go back to the dashboard.", "Tecle Enter para voltar ao painel."})
				return screen.Changed{Then: screen.Exec{Command: command, Prompt: prompt}}, err
			}, ""
		},
	})
}

func decisionFields(e *screen.Env, decisions []remedy.Decision, chosen func(form.Values) remedy.Decision) (
	fields []form.Field,
) {
	if len(decisions) > 1 {
		choice := form.Field{Name: decisionField, Label: e.S(bilingual.Text{"answer", "resposta"})}
		// No answer is chosen at first, so that a hurried enter decides nothing.
		choice.Options = []form.Option{{Label: text.None}}
		for i, decision := range decisions {
			choice.Options = append(choice.Options,
				form.Option{Value: strconv.Itoa(i), Label: e.Message(decision.What)})
		}
		fields = append(fields, choice)
	}
	if name := decisions[0].Repair; name != "" {
		fields = append(fields, repairFileField(e, name))
	}
	for _, decision := range decisions {
		if question, asksText := flagQuestions[decision.Flag]; asksText {
			hint := e.S(question[1])
			fields = append(fields, form.Field{
				Name: valueField + decision.Flag, Label: e.S(question[0]), Hint: hint,
				Hidden: func(values form.Values) bool { return chosen(values).Flag != decision.Flag },
				Check: func(typed string) string {
					if typed == "" {
						return hint
					}
					return ""
				},
			})
		}
	}
	return fields
}

// repairFileField asks where a repair's file is, because the database knows only its name.
func repairFileField(e *screen.Env, name string) form.Field {
	return form.Field{
		Name: fileField, Label: e.S(bilingual.Text{"file", "arquivo"}), Value: name + ".toml",
		Check: func(path string) string {
			if strings.TrimSuffix(filepath.Base(path), ".toml") != name {
				return e.S(bilingual.Text{"Give the path of %s.toml.", "Indique o caminho de %s.toml."}, text.Clean(name))
			}
			return ""
		},
	}
}

func argumentsOf(decision remedy.Decision, values form.Values) []string {
	arguments := slices.Clone(decision.Arguments)
	if decision.Flag != "" {
		arguments = append(arguments, decision.Flag+"="+values[valueField+decision.Flag])
	}
	names := decision.Names
	if decision.Repair != "" {
		names = []string{values[fileField]}
	}
	if len(names) == 0 {
		return arguments
	}
	return slices.Concat(arguments, []string{"--"}, names)
}
