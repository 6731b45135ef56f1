package message

import (
	"time"

	"reprise.dev/reprise/schema/bilingual"
)

// TooOld is the reason of an effect that Reprise itself has refused, because of the max_age of its kind.
const TooOld Word = "antigo"

const (
	effectsTooOld Code = "antigos"
	leftToReview  Code = "antigos-para-revisao"
	wouldBeTooOld Code = "seriam-antigos"
)

var ages = catalogue{
	effectsTooOld: counts(
		bilingual.Text{
			"{n} effect is too old to leave unasked, and waits for a person",
			"{n} efeito é antigo demais para sair sem pergunta, e espera por uma pessoa",
		},
		bilingual.Text{
			"{n} effects are too old to leave unasked, and wait for a person",
			"{n} efeitos são antigos demais para sair sem pergunta, e esperam por uma pessoa",
		},
	),
	leftToReview: counts(
		bilingual.Text{
			"{n} effect was too old, and was left to a reviewer",
			"{n} efeito era antigo demais, e ficou para um revisor",
		},
		bilingual.Text{
			"{n} effects were too old, and were left to a reviewer",
			"{n} efeitos eram antigos demais, e ficaram para um revisor",
		},
	),
	wouldBeTooOld: counts(
		bilingual.Text{
			"{n} effect of kind {tipo} is older than {idade}, and will wait for a person",
			"{n} efeito do tipo {tipo} tem mais de {idade}, e vai esperar por uma pessoa",
		},
		bilingual.Text{
			"{n} effects of kind {tipo} are older than {idade}, and will wait for a person",
			"{n} efeitos do tipo {tipo} têm mais de {idade}, e vão esperar por uma pessoa",
		},
	),
}

// EffectsTooOld counts the effects that were not sent because of their age.
func EffectsTooOld(n int64) Message { return say(effectsTooOld, Args{"n": n}) }

// LeftToReview is [EffectsTooOld] in the account of an apply, which stays as it is when a reviewer decides.
func LeftToReview(n int64) Message { return say(leftToReview, Args{"n": n}) }

// WouldBeTooOld tells an approver how many effects of a kind are beyond its greatest age.
func WouldBeTooOld(kind string, n int64, age time.Duration) Message {
	return say(wouldBeTooOld, Args{"n": n, "tipo": kind, "idade": age})
}
