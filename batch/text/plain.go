package text

import (
	"time"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/schema/bilingual"
)

// AgeInWords writes an age for a sentence, in its largest useful unit: "17 days", "30 hours", "1 minute".
func (p *Printer) AgeInWords(age time.Duration) string {
	const day = 24 * time.Hour
	count := func(unit time.Duration) string { return p.Int(int64(max(age, 0) / unit)) }
	switch {
	case age >= 2*day:
		return p.S(bilingual.Text{"%s days", "%s dias"}, count(day))
	case age >= 2*time.Hour:
		return p.S(bilingual.Text{"%s hours", "%s horas"}, count(time.Hour))
	case age >= time.Minute:
		return p.S(bilingual.Text{"%s {minute|minutes}", "%s {minuto|minutos}"}, count(time.Minute))
	}
	return p.S(bilingual.Text{"%s {second|seconds}", "%s {segundo|segundos}"}, count(time.Second))
}

// Stored words the JSON that Reprise itself stores in the place of an answer or a content, whose members have
// Portuguese names. isOwn is false for any other JSON, which is returned as one clean line.
func (p *Printer) Stored(value []byte) (said string, isOwn bool) {
	members := gjson.ParseBytes(value).Map()
	switch {
	case len(members) == 1 && members["linhas"].Type == gjson.Number:
		return p.S(bilingual.Text{"%s {row|rows}", "%s {linha|linhas}"}, p.Int(members["linhas"].Int())), true
	case len(members) == 1 && members["expurgado"].Str == "removed by reprise purge":
		return p.S(bilingual.Text{"removed by reprise purge", "removido por reprise purge"}), true
	case len(members) == 1 && message.Word(members["motivo"].Str).Known():
		return p.Word(members["motivo"].Str), true
	case len(members) == 2 && members["motivo"].Exists() && members["resposta"].Exists():
		answer, _ := p.Stored([]byte(members["resposta"].Raw))
		return p.Word(members["motivo"].String()) + ": " + answer, true
	case members["recibo_informado"].Exists():
		said = p.S(bilingual.Text{"receipt %s", "recibo %s"}, CleanLine(members["recibo_informado"].Raw))
		if reviewer := members["revisor"].Str; reviewer != "" {
			said += p.S(bilingual.Text{", recorded by %s", ", registrado por %s"}, CleanLine(reviewer))
		}
		if answer := members["resposta"]; answer.Type != gjson.Null {
			said += "; " + CleanLine(answer.Raw)
		}
		return said, true
	}
	return CleanLine(string(value)), false
}
