package seed_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/exports/seed"
	"reprise.dev/reprise/batch/record"
)

// attempt records that Reprise has sent an event's effect, for which the provider gave the receipt "own-NAME1".
func (x *texts) attempt(name string, after time.Duration) {
	must(x.pool.Exec(x.Context(), `
		insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, desfecho, execucao_id, conteudo, resultado,
			tentativa_em)
		select id || ':sms', id, 'sms', 'concluido', 'aplicado', 'r', payload, jsonb_build_object('id', @receipt::text), @at
		from evento_arquivado where id = @id`,
		pgx.StrictNamedArgs{"id": fmt.Sprint(x.stories, "-", name), "receipt": "own-" + name + "1", "at": x.at(after)}))
}

// inReview describes the story's uncertain effects: "a!" has failed, "a~" may have, and "a?" has another reason.
func (x *texts) inReview() (effects string) {
	err := x.pool.QueryRow(x.Context(), `select coalesce(string_agg(split_part(evento_id, '-', 2) || case motivo
		when 'falhou-depois' then '!' when 'pode-ter-falhado' then '~' else '?' end, ' ' order by chave), '')
		from efeito_aplicado where starts_with(chave, $1) and estado = 'incerto'`, fmt.Sprint(x.stories, "-")).Scan(&effects)
	return must(effects, err)
}

// TestP27_Seed_LateFailures: a failure goes before a reviewer once, and counts as sure only if it can be no other's.
func TestP27_Seed_LateFailures(t *testing.T) {
	t.Parallel()
	const keys = "key,sent_at,status\n#z:sms,@1s,sent\n"
	x := newTexts(t)
	for _, c := range []struct{ name, events, attempts, older, newer, want string }{
		{"by its receipt", twoEvents, "a b", "", withReceipts + "a,@50h,delivered,own-b1\na,@90h,bounce,own-a1", "a!"},
		{"by its time", oneEvent, "a", "", withoutReceipts + "a,@50h1s,bounce", "a!"},
		{"a list of bounces", "a 0s a", "a", "", "To,At,event,message_id\na,@55h,bounce,own-a1", "a!"},
		{"a national number", "z 0s z;a 0s (415) 555-0104", "a", "", withReceipts + "+14155550104,@50h,failed,own-a1", "a!"},
		{"one of two", twoEvents, "a b", "", withoutReceipts + "a,@50h1s,bounce\na,@50h2s,delivered", "a~ b~"},
		{"hours later", oneEvent, "a", "", withoutReceipts + "a,@55h,bounce", "a~"},
		{"made up for by hand", oneEvent, "a", "", withReceipts + "a,@50h,bounce,own-a1\na,@70h,delivered,m2", "a~"},
		{"sent by hand before", oneEvent, "a", "", withReceipts + "a,@49h,delivered,m2\na,@50h,bounce,own-a1", "a~"},
		{"queued by hand", oneEvent, "a", "", withReceipts + "a,@50h,bounce,own-a1\na,@70h,queued,m2\nz,@70h,delivered,m3", "a~"},
		{"the failure that was repaired", oneEvent, "a", "", withoutReceipts + "a,@1s,bounce", ""},
		{"another mail fails", oneEvent, "a", "", withReceipts + "a,@50h,delivered,m1\na,@50h9m,bounce,m2", ""},
		{"the next effect fails", oneEvent + ";b 70h a", "a", "", withoutReceipts + "a,@70h,bounce", ""},
		{"its own message proves no other", oneEvent + ";b 49h30m a", "a", "", withoutReceipts + "a,@50h,delivered", "b?"},
		{"seeded", oneEvent, "", withReceipts + "a,@1s,sent,m1", withReceipts + "a,@1s,sent,m1\na,@9h,bounce,m1", "a!"},
		{"seeded, and tried again", oneEvent, "", withReceipts + "a,@1s,sent,m1", withReceipts + "a,@1s,bounce,m1\na,@9m,sent,m2", ""},
		{"by its key", oneEvent, "a", "", keys + "#a:sms,@51h,bounced", "a!"},
		{"an old failure of its key", oneEvent, "a", "", keys + "#a:sms,@1s,bounced\n#a:sms,,bounced", ""},
		{"seeded by its key", oneEvent, "", keys + "#a:sms,@1s,sent", keys + "#a:sms,@1s,sent\n#a:sms,@9h,bounced", "a!"},
	} {
		t.Run(c.name, func(t *testing.T) {
			o := x.begin(exportCase{events: c.events})
			o.SkipRejected = true
			for name := range strings.FieldsSeq(c.attempts) {
				x.attempt(name, 50*time.Hour)
			}
			x.wantInReview(t, o, c.older, "")
			x.wantInReview(t, o, c.newer, c.want)
			x.wantInReview(t, o, c.older, c.want)
			x.decideAll("confirmar")
			x.wantInReview(t, o, c.newer, "")
		})
	}
}

// The reviewer has confirmed the effect in view of another message's failure, which is newer than its own message.
func TestP27_Seed_OwnFailureAfterAConfirmation(t *testing.T) {
	t.Parallel()
	const otherFailure = withReceipts + "a,@50h5m,bounce,m2\n"
	x := newTexts(t)
	o := x.begin(exportCase{events: oneEvent})
	o.SkipRejected = true
	x.attempt("a", 50*time.Hour)
	x.wantInReview(t, o, otherFailure, "a!")
	x.decideAll("confirmar")
	x.wantInReview(t, o, otherFailure, "")
	x.wantInReview(t, o, otherFailure+"a,@50h,bounce,own-a1", "a!")
	x.decideAll("confirmar")
	x.wantInReview(t, o, otherFailure+"a,@50h,bounce,own-a1", "")
}

func TestP27_Seed_SubstituteFailsToo(t *testing.T) {
	t.Parallel()
	const madeUpFor = withReceipts + "a,@50h,bounce,own-a1\na,@70h,sent,m2\n"
	x := newTexts(t)
	o := x.begin(exportCase{events: oneEvent})
	o.SkipRejected = true
	x.attempt("a", 50*time.Hour)
	x.wantInReview(t, o, madeUpFor, "a~")
	x.decideAll("confirmar")
	x.wantInReview(t, o, madeUpFor, "")
	x.wantInReview(t, o, madeUpFor+"a,@71h,bounce,m2", "a~")
	x.decideAll("confirmar")
	x.wantInReview(t, o, madeUpFor+"a,@71h,bounce,m2", "")
}

// TestP27_Seed_FailureOutlastsARestore: an older export shows as sent what has failed since, and must not settle it.
func TestP27_Seed_FailureOutlastsARestore(t *testing.T) {
	t.Parallel()
	const sent = "key,sent_at,status\n#a:sms,@50h,sent\n"
	x := newTexts(t)
	o := x.begin(exportCase{events: oneEvent})
	o.SkipRejected = true
	x.attempt("a", 50*time.Hour)
	x.wantInReview(t, o, sent+"#a:sms,@51h,bounced", "a!")
	must(x.pool.Exec(t.Context(), `select efeito_interrompe(); select efeito_recupera(now(), 'restored', 'test')`))
	x.wantInReview(t, o, sent, "a?")
}

// TestP27_Seed_FailureFromBeforeARestore: the lost time may have seen the same export, and a resend.
func TestP27_Seed_FailureFromBeforeARestore(t *testing.T) {
	t.Parallel()
	x := newTexts(t)
	o := x.begin(exportCase{events: "a 0s a;b 0s b;c 0s c"})
	o.SkipRejected = true
	const recoverSQL = `select efeito_interrompe(); select efeito_recupera(%s, 'restored', 'test')`
	x.attempt("a", 50*time.Hour)
	must(x.pool.Exec(t.Context(), fmt.Sprintf(recoverSQL, "now()")))
	x.attempt("b", 50*time.Hour)
	must(x.pool.Exec(t.Context(), fmt.Sprintf(recoverSQL, "null"))) // This time nothing was lost.
	x.attempt("c", 50*time.Hour)
	x.wantInReview(t, o, "key,sent_at,status\n#a:sms,@51h,bounced\n#b:sms,@51h,bounced\n#c:sms,@51h,bounced", "a~ b! c!")
}

// TestP27_Seed_Reopens calls the database's function as any client could.
func TestP27_Seed_Reopens(t *testing.T) {
	t.Parallel()
	x := newTexts(t)
	names := strings.Fields("corrected discarded purged stale sure unsure")
	for _, name := range names {
		x.archive(name, 0, `{}`)
		x.attempt(name, 0)
	}
	const reopenSQL = `select semeadura_reabre(%s, json_agg(json_build_object('chave', chave, 'certa', evento_id <> '0-unsure',
		'vista', case when evento_id = '0-stale' then 'epoch' else atualizado_em end)), '{"again": "sms", "other": "mail"}')
		from efeito_aplicado where tipo_efeito = 'sms'`
	for _, sql := range []string{
		fmt.Sprintf(reopenSQL, "1"), `update efeito_aplicado set estado = 'incerto', motivo = 'falhou-depois'`,
	} {
		if _, err := x.pool.Exec(t.Context(), sql); !strings.Contains(fmt.Sprint(err), "42501") {
			t.Errorf("without a record, %s gives %v", sql, err)
		}
	}
	for _, sql := range []string{
		`update efeito_aplicado set conteudo = expurgo_marca() where evento_id = '0-purged'`,
		`update efeito_aplicado set desfecho = 'recusado' where evento_id = '0-discarded'`,
		`insert into efeito_aplicado values ('0-corrected:again~1', '0-corrected', 'again', 'concluido', 'r'),
			('0-sure:again~x.1', '0-sure', 'again', 'concluido', 'r'), ('0-sure:other~1', '0-sure', 'other', 'concluido', 'r')`,
		fmt.Sprintf(reopenSQL, "semeadura_registra('n', '', '')"),
		`update efeito_aplicado set estado = 'concluido'`, // A consumer without tokens reports its success late.
	} {
		must(x.pool.Exec(t.Context(), sql))
	}
	var mendable string
	var lookUps int
	err := x.pool.QueryRow(t.Context(), `select string_agg(evento_id, ' ' order by chave) filter (where not pode_ter_saido),
		efeito_consulta(array_agg(chave), '{sms}') from efeito_aplicado`).Scan(&mendable, &lookUps)
	if got := x.inReview(); err != nil || got != "corrected? sure! unsure~" || mendable != "0-sure 0-unsure" || lookUps != 0 {
		t.Errorf("%q is in review, %q may get another content, and %d are looked up: %v", got, mendable, lookUps, err)
	}
}

func (x *texts) decideAll(verdict string) {
	must(x.pool.Exec(x.Context(), `select efeito_decide(chave, $2, 'checked', atualizado_em, false, '', '0')
		from efeito_aplicado where starts_with(chave, $1)`, fmt.Sprint(x.stories, "-"), verdict))
}

// wantInReview seeds a file, if there is one.
func (x *texts) wantInReview(t *testing.T, o seed.Options, file, want string) {
	t.Helper()
	if file == "" {
		return
	}
	o.Files = x.files(file)
	if _, err := seed.Run(t.Context(), x.pool, o); err != nil || x.inReview() != want {
		t.Fatalf("%q is in review, want %q: %v", x.inReview(), want, err)
	}
}

// TestP27_Seed_MadeUpFor: support steps in after a failure, before or after a reviewer has released the effect.
func TestP27_Seed_MadeUpFor(t *testing.T) {
	t.Parallel()
	x := newTexts(t)
	for failure, byHand := range map[string]string{
		withReceipts + "a,@50h,bounce,own-a1\n":     "a,@99h,delivered,m2",
		"key,sent_at,status\n#a:sms,@51h,bounced\n": "#a:sms,@99h,sent",
	} {
		for _, isReleased := range []bool{false, true} {
			o := x.begin(exportCase{events: oneEvent})
			o.SkipRejected = true
			x.attempt("a", 50*time.Hour)
			x.wantInReview(t, o, failure, "a!")
			if isReleased {
				x.decideAll("reenviar")
				x.wantInReview(t, o, failure, "")
			}
			x.wantInReview(t, o, failure+byHand, "a~")
			x.decideAll("reenviar")
			x.wantInReview(t, o, failure+byHand, "")
			x.decideAll("descartar")
		}
	}
	o := x.begin(exportCase{events: oneEvent, files: withReceipts + "a,@9h,delivered,m1"})
	x.attempt("a", time.Second)
	must(x.pool.Exec(t.Context(), `update efeito_aplicado set desfecho = 'recusado' where evento_id = $1::int || '-a'`, x.stories))
	x.decideAll("reenviar")
	if account := must(seed.Run(t.Context(), x.pool, o)).Logs["sms"].Account; account.Released != 1 {
		t.Errorf("a refused effect is resent beside a message: %+v", account)
	}
}

func TestP27_Seed_MadeUpForElsewhere(t *testing.T) {
	t.Parallel()
	const failure = withReceipts + "old,@50h,bounce,own-a1\n"
	x := newTexts(t)
	o := x.begin(exportCase{events: oneEvent, files: failure + "other,@99h,delivered,m2"})
	x.attempt("a", 50*time.Hour)
	must(x.pool.Exec(t.Context(), `update efeito_aplicado set conteudo = '{"to": "old"}'`))
	x.wantInReview(t, o, failure, "a!")
	x.decideAll("reenviar")
	if account := must(seed.Run(t.Context(), x.pool, o)).Logs["sms"].Account; account.Released != 1 {
		t.Errorf("a stray message raises no doubt about the resend: %+v", account)
	}
	x.wantInReview(t, o, failure+"a,@99h,delivered,m2", "a~")
}

func TestP27_Seed_CorrectionFails(t *testing.T) {
	t.Parallel()
	x := newTexts(t)
	o := x.begin(exportCase{events: oneEvent})
	o.Rules = map[string]record.Rule{"sms": {Mode: record.ModeApply, Correction: "again"}}
	x.attempt("a", time.Second)
	must(x.pool.Exec(t.Context(), `insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, conteudo, tentativa_em)
		values ('1-a:again~1', '1-a', 'again', 'concluido', 'r', '{"to": "a"}', $1)`, x.at(50*time.Hour)))
	x.wantInReview(t, o, withReceipts+"a,@1s,delivered,m1\na,@50h,bounce,m2", "a!")
}
