package main

const (
	blameBreaker = "../batch/provider/breaker.go"
	blameHolds   = "../batch/provider/holdoff.go"
	blameMail    = "../batch/provider/smtp.go"
	blameLists   = "../batch/provider/meaning.go"
	blameSender  = "../batch/provider/smtprefusal.go"
	blameQueue   = "../batch/send/pauses.go"
	blameParks   = "../batch/send/queue.go"
	blameOutlook = "../batch/send/outlook.go"
	blameCall    = "../batch/send/call.go"
	blameDue     = "../batch/send/due.go"
)

var (
	providerFiles = []string{
		blameBreaker, blameHolds, blameMail, blameLists, blameSender, likeRequest,
		tenantLimits, tenantAddress, tenantDialer, tenantWeb,
	}
	queueFiles = []string{blameQueue, blameCall, blameDue, blameParks, blameOutlook}
)

// One effect's failures close no provider, and a provider's failures use up no effects.
var blame = []mutant{
	{"blame: an effect counts once", blameBreaker, "b.counted[key] || ", ""},
	{"blame: also in another process", blameBreaker, " || again && !mayHaveLeft(err)", ""},
	{"blame: a recipient's failure", blameBreaker, "blame == ofEffect, ", ""},
	{"blame: a success ends the run", blameBreaker, "b.failures, b.refusals, b.probes = 0, 0, 0", ""},
	{"blame: a run of refusals", blameBreaker, "b.refusals++", ""},
	{"blame: a failed probe", blameBreaker, "return probe || ", "return "},
	{"blame: probes that are put off", blameBreaker, "if probe && putOff {", "if probe && putOff && false {"},
	{"blame: few wait alone", blameHolds, "len(h.byKey) >= most", "len(h.byKey) >= most+9"},
	{"blame: a quota refuses nothing", blameSender, "if end.AboutSender() {", "if false {"},
	{"blame: a refusal with a cause is final", blameSender, "if !end.MayBeAboutSender() {", "if false {"},
	{"blame: a second refusal is doubted", blameSender, `m.believedFor == "" && `, ""},
	{"blame: also by the next process", blameSender, "tryOf(ctx).Again && ", "tryOf(ctx).Again && false && "},
	{"blame: until a mail is accepted", blameSender, " && !m.acceptedAny", ""},
	{"blame: an accepted mail ends the doubt", blameSender, `m.acceptedAny, m.believedFor = true, ""`, "m.acceptedAny = true"},
	{"blame: a sender for one recipient", blameMail, "!tryOf(ctx).Again", "tryOf(ctx).Again || true"},
	{"blame: the queue remembers", blameCall, " wasPutOff: ready.wasPutOff,", ""},
	{
		"blame: also while the provider is closed", blameQueue,
		"effect.Retries = max(former.Retries, 1)", "effect.Retries = 0",
	},
	{"blame: pauses grow", blameQueue, "\t\t\teffect.Retries = former.Retries + 1", "effect.Retries = former.Retries"},
	{"blame: a sweep tries once", blameCall, " && !ready.wasPutOff", ""},
	{"blame: others wait for their hours", blameOutlook, "cmp.Or(closed, putOff,", "cmp.Or(putOff, closed,"},
	{"blame: a discard is noticed", blameDue, "put_off.chave) <> 'reservado'", "put_off.chave) = ''"},
	{"blame: a tried effect leaves its chunk", blameParks, " && w.blocked.Closed != nil {", " && false {"},
}
