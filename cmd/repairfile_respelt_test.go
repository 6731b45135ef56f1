package cmd

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"reprise.dev/reprise/ledger"
)

var (
	respeltCases = flag.Int("respelt.cases", 3, "how many spellings of each file TestP26_RespeltPrograms draws")
	respeltFrom  = flag.Int("respelt.from", 1, "the seed of the first")
)

// In a program that is to be respelt, <a.b> takes a path from the input, and WHOLE is an object with the content.
var (
	respeltPath    = regexp.MustCompile(`<([a-z_.]+)>`)
	respeltProgram = regexp.MustCompile(`(?m)^(request|columns) = '(.*)'$`)
)

// speller writes programs in other ways that give the same results. Without a source it writes the plainest way.
type speller struct{ source *rand.Rand }

func (s speller) pick(forms ...string) string {
	if s.source == nil {
		return forms[0]
	}
	return forms[s.source.IntN(len(forms))]
}

func (s speller) path(names []string) string {
	expression := ""
	if strings.Contains(names[0], "_answer") {
		expression = names[0]
		names = names[1:]
	}
	for _, name := range names {
		form := s.pick(`FROM.NAME`, `(HOLDER | .NAME)`, `FROM.["NAME"]`, `FROM."NAME"`, `(HOLDER | {NAME}).NAME`,
			`(HOLDER as $v | $v.NAME)`, `(HOLDER as {$NAME} | $NAME)`, `(HOLDER as {"NAME": $v} | $v)`,
			`(def take(f): f | .NAME; take(HOLDER))`, `([HOLDER] | map(.NAME) | first)`, `("NAME" as $k | HOLDER | .[$k])`)
		holder := expression
		if holder == "" {
			holder = "."
		}
		expression = strings.NewReplacer("FROM", expression, "HOLDER", holder, "NAME", name).Replace(form)
	}
	return expression
}

func (s speller) file(text string) string {
	return respeltProgram.ReplaceAllStringFunc(text, func(line string) string {
		parts := respeltProgram.FindStringSubmatch(line)
		program := respeltPath.ReplaceAllStringFunc(parts[2], func(marked string) string {
			return s.path(strings.Split(strings.Trim(marked, "<>"), "."))
		})
		whole := s.pick(`{content: .content}`, `{content}`, `{"content"}`, `(. as {$content} | {$content})`,
			`{content: .["content"]}`)
		program = strings.ReplaceAll(program, "WHOLE", whole)
		frame := s.pick("%s", "(%s)", ". as $input | $input | %s", "def main: %s; main", "(%s) as $result | $result",
			`"amount_refunded: why? https://cdn.content.example/a + b, {gift} refund_key" as $unused | %s`)
		comment := s.pick("", "# was .content.amount // .body.gone?\n", "# path: \"/x\", method, fee + owed, mail_receipt\n")
		return fmt.Sprintf("%s = '''%s'''", parts[1], comment+fmt.Sprintf(frame, program))
	})
}

const respeltHead = `rows = """select id, id::text as charge, email, cents * 1 as owed, 0.5 + id as fee, null::int as tip from orders
	where refund_id is null and id < 5 order by id"""
`

const respeltRead = `[[read]]
like = "stripe"
url = "PAY/v1/charges"
secret = "env:STRIPE"
request = '{path: "/\(<content.charge>)"}'
columns = 'if <body.amount_refunded> > 0 then "refunded: by whom?" else {cents: <content.owed>, note: (<body.note> // "")} end'
`

const respeltSteps = `[[step]]
name = "refund"
like = "stripe"
url = "PAY/v1"
secret = "env:STRIPE"
rate = 0
request = '{path: "/refunds", form: {charge: <content.charge>, amount: <content.cents>}}'
[[step]]
name = "note"
statement = "update orders set refund_id = @refund_receipt where id = @id"
[[step]]
name = "tell"
url = "URL/tell"
request = '{body: {id: <refund_answer.id>, fee: <content.fee>, tip: (<content.tip> // 0)}}'
[[step]]
name = "mail"
per = "email"
url = "URL/mail"
request = '{body: "\(<content.email>):\(<content.rows> | map(<cents>) | add)"}'
`

const respeltCopy = `[[step]]
name = "tell"
url = "URL/tell"
request = '{body: WHOLE}'
[[step]]
name = "note"
statement = "update orders set refund_id = 'told' where id = @id"
`

// respeltStories have a file, and what a team does with it. run notes all that a command says.
var respeltStories = map[string]struct {
	file string
	play func(s paymentShop, run func(code int, flags ...string))
}{
	"ForeignAnswer": {respeltHead + respeltRead + respeltSteps, func(s paymentShop, run func(int, ...string)) {
		s.byHand("1", 10)
		s.byHand("2", 20)
		s.suffers("2", `answers {"message": "maintenance"}`)
		run(exitDone)
		run(exitPartial, "--yes")
		s.wantRefunded("1:10 2:20 3:30 4:40")
		s.suffers("2", "")
		run(exitDone, "--yes")
		s.wantGot("/mail", "k2:70")
	}},
	"MendedQuery": {
		strings.Replace(respeltHead, ", null::int as tip", "", 1) + respeltCopy,
		func(s paymentShop, run func(int, ...string)) {
			run(exitDone, "--yes")
			s.edit("cents * 1 as", "cents * 2 as")
			run(exitPartial, "--yes")
		},
	},
	"Doubts": {
		respeltHead + strings.Replace(respeltCopy, "WHOLE", `[<content.id>, <content.tip>, <content.fee> * 2, "@email"]`, 1),
		func(s paymentShop, run func(int, ...string)) {
			run(exitPartial, "--yes")
			s.wantGot("/tell", "")
		},
	},
}

// changingText matches what differs between two sites: databases, addresses, times and digests.
var changingText = regexp.MustCompile(
	`(?m)^database .*|127\.0\.0\.1:\d+|\S*/coupon\.toml|\d{4}-\d\d-\d\d[T ][\d:.]+|\b[0-9a-f-]{12,}\b|(about |in |, )[\d.]+ ?m?s\b`)

// slowQueryLine appears on a busy machine, whatever the spelling.
var slowQueryLine = regexp.MustCompile(`(?m)^cost +rows takes .*\n`)

// TestP26_RespeltPrograms demands that the spelling of a program changes no plan, doubt, request or account.
func TestP26_RespeltPrograms(t *testing.T) {
	t.Parallel()
	for name, story := range respeltStories {
		transcriptOf := func(t *testing.T, file string) []string {
			s := paymentShop{couponShopOn(newStorySite(t, ledger.Keep, "")), newPayments(t)}
			s.env = append(s.env, "STRIPE=sk_made_up")
			s.write(strings.ReplaceAll(file, "PAY", s.address))
			var said []string
			story.play(s, func(code int, flags ...string) {
				result := s.want(code, s.args(flags...)...)
				said = append(said, slowQueryLine.ReplaceAllString(result.out, ""), withoutProgress(result.errout),
					s.got("/tell"), s.got("/mail"))
			})
			said = append(said, s.run("repair", s.path, "--export", "csv").out)
			return strings.Split(changingText.ReplaceAllString(strings.Join(said, "\n"), "…"), "\n")
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var want []string
			t.Run("Plain", func(t *testing.T) { want = transcriptOf(t, speller{}.file(story.file)) })
			for seed := *respeltFrom; seed < *respeltFrom+*respeltCases && want != nil; seed++ {
				t.Run(fmt.Sprint(seed), func(t *testing.T) {
					file := speller{rand.New(rand.NewPCG(uint64(seed), 0))}.file(story.file)
					t.Logf("Repeat it with -respelt.from %d -respelt.cases 1. The file:\n%s", seed, file)
					got := append(transcriptOf(t, file), "(the end)")
					for i, line := range append(want, "(the end)") {
						if got[i] != line {
							t.Fatalf("line %d is\n%s\nbut the plain spelling gives\n%s", i+1, got[i], line)
						}
					}
				})
			}
		})
	}
}
