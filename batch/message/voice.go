package message

import (
	"slices"
	"strconv"
	"time"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/schema/bilingual"
)

// Voice says how a text is worded for one reader. What is stored, and what JSON has, never depends on it.
type Voice struct {
	Language Language
	Zone     *time.Location
	// Key is the team's word for what an event is about, such as "account". If it is empty, texts say "order".
	Key bilingual.Text
	// IsVerbose keeps what only tells how the work was done, such as the digests of two versions of the code.
	IsVerbose bool
	// Clean makes a foreign text safe. Without it the result may contain any character.
	Clean func(string) string
}

// Say renders a message.
func (v Voice) Say(m Message) string {
	return m.render(reader{language: v.Language, zone: v.Zone, clean: v.Clean, key: v.Key, isBrief: !v.IsVerbose})
}

// Words returns one of the program's own texts, with the team's word in the place of "order".
func (v Voice) Words(words bilingual.Text) string { return withKeyNoun(words, v.Language, v.Key) }

// briefly returns the wording of a message without what only tells how the work was done.
func (m Message) briefly(whole bilingual.Text) bilingual.Text {
	switch {
	case m.code == affected && isSameSecond(m.args["de"], m.args["ate"]):
		return bilingual.Text{"events at {de}", "eventos em {de}"}
	case m.code == unfinished:
		return bilingual.Text{"not every event was reached", "nem todos os eventos foram alcançados"}
	case m.code == raiseLimit:
		return bilingual.Text{
			"it is a canary: resume it with --limit-effects 0 to send the rest, or cancel it",
			"é um canário: retome com --limit-effects 0 para enviar o resto, ou cancele",
		}
	case m.code == otherValue && (isDigest(m.args["aqui"]) || isDigest(m.args["la"])):
		return bilingual.Text{"{chave} differs", "{chave} difere"}
	case m.code == configMoved && (isDigest(m.args["antes"]) || isDigest(m.args["agora"])):
		return bilingual.Text{"{chave} has changed since the simulation", "{chave} mudou desde a simulação"}
	}
	return whole
}

func isSameSecond(first, last any) bool {
	from, isTime := first.(time.Time)
	to, _ := last.(time.Time)
	return isTime && from.Unix() == to.Unix()
}

// digestPattern finds a hash, and a long program that was cut and ends with one. Neither shows what has changed.
var digestPattern = lazy.Regexp(`^[0-9a-f]{64}$|[^/]… \([0-9a-f]+\)$`)

func isDigest(argument any) bool {
	value, isMessage := argument.(Message)
	const longestSetting = 200 // A table's whole description is as unreadable as its digest.
	return isMessage && (len(value.text) > longestSetting || digestPattern().MatchString(value.text))
}

// WithoutImplied leaves out the reasons for a partial replay that follow from another one. An apply that stops at its
// limit has, of course, not reached every event.
func WithoutImplied(reasons []Message) []Message {
	if !slices.ContainsFunc(reasons, Message.IsLimit) {
		return reasons
	}
	return slices.DeleteFunc(slices.Clone(reasons), Unfinished().Equal)
}

// durationInWords writes days as a sentence has them. A setting such as 3d4h keeps its hours.
func durationInWords(d time.Duration, l Language) string {
	const day = 24 * time.Hour
	isSettingWithHours := d%day != 0 && d%time.Hour == 0
	if d < 2*day || isSettingWithHours {
		return Duration(d)
	}
	return Group(strconv.FormatInt(int64(d/day), 10), l) + bilingual.Text{" days", " dias"}[l]
}
