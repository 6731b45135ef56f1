package cmd

import (
	"net/http"
	"strings"
	"syscall"
	"testing"
	"time"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/pgtest"
)

// TestP26_RepairFile_LeavesTheLogAlone: the log gets its first event after the repair, on the day of the rows.
func TestP26_RepairFile_LeavesTheLogAlone(t *testing.T) {
	s := newCouponShop(t, "select id,", "select placed_at as time, id,")
	s.repairs(exitDone, "", "--yes", "--canary", "0")
	s.wantText(`select posicao::text from evento_arquivado_acrescenta('ev-1', 'pedido.pago', 'P-1',
		'{"valorCentavos": 100, "percentual": 5}', '2026-10-14T12:00:00Z')`, "1")
	live := s.background("live")
	s.until(`exists (select from ao_vivo where em_dia_em is not null)`)
	live.signal(syscall.SIGTERM)
	live.wait(time.Minute)
	if strings.Contains(live.errout.String(), "coupon") {
		t.Errorf("the live consumer has met the repair:\n%s", live.errout)
	}
	s.want(exitDone, "replay", "queue", "--id", "day", "--from", "2026-10-14", "--to", "2026-10-15")
	day := decode[record.Replay](t, s.want(exitDone, "replay", "run", "day", "--json").out)
	if day.Summary.Events != 1 || day.Summary.GapCount != 0 {
		t.Errorf("the day has %d events and %d gaps", day.Summary.Events, day.Summary.GapCount)
	}
}

func TestP26_RepairFile_FirstImportAfterwards(t *testing.T) {
	s := newCouponShop(t)
	s.repairs(exitDone, "")
	s.want(exitDone, "import", seedFile(t, "events.ndjson", `{"specversion":"1.0","id":"ev-1","source":"shop",`+
		`"type":"pedido.pago","subject":"P-1","data":{},"time":"2026-10-14T12:00:00Z"}`))
	s.wantText(`select posicao::text from evento_arquivado where pedido_id = 'P-1'`, "1")
}

func TestRepairFile_ProviderOfTheMainConfiguration(t *testing.T) {
	s := newCouponShop(t, `url = "URL/mail"`, `provider = "p"`)
	s.repairs(exitDone, "", "--yes", "--canary", "0")
	s.wantDeliveries(4)
	key := s.text(`select contexto ->> 'sent as' from efeito_aplicado where conteudo ->> 'email' = 'k1' and tipo_efeito = 'coupon.mail'`)
	if body := string(s.provider.Bodies(key)[0]); body != `"k1:30"` {
		t.Errorf("the provider has got %s", body)
	}
}

func TestP14_RepairFile_TwoPeopleWithRoles(t *testing.T) {
	s := newCouponShop(t)
	as := s.withFile().withRoles()
	s.want(exitDone, "four-eyes", "on", "apply")
	operator := s.as(as("operator"))
	operator.config = s.config
	runner := as("runner")
	colleague := s.as(as("operator"))
	colleague.config = s.config
	operator.repairs(exitPartial, "second-person", "--yes")
	operator.repairs(exitPartial, "second-person", "--yes")
	for _, approver := range []*couponShop{colleague, colleague, nil, operator, operator} {
		if approver == nil {
			colleague.repairs(exitPartial, "second-person", "--yes")
			s.wantSent(allRefunds, "")
			continue
		}
		approver.repairs(exitPartial, "runner", "--yes")
		wantPhrases(t, runner.want(exitPartial, "run", "--once").out, "1 thing needs a person", "repair coupon has begun")
	}
	operator.repairs(exitDone, "", "--yes")
	runner.want(exitDone, "run", "--once")
	s.wantRepaired()
}

func TestP14_RepairFile_TwoPeopleSeeARefusedCanary(t *testing.T) {
	s := newCouponShop(t)
	s.answer("2:20", http.StatusUnprocessableEntity)
	as := s.withFile().withRoles()
	s.want(exitDone, "four-eyes", "on", "apply")
	operator := s.as(as("operator"))
	operator.config = s.config
	colleague := s.as(as("operator"))
	colleague.config = s.config
	operator.repairs(exitPartial, "second-person", "--yes")
	colleague.repairs(exitPartial, "runner", "--yes")
	as("runner").want(exitPartial, "run", "--once")
	operator.repairs(exitPartial, "refused="+keyOfStep(2, "refund")+" second-person", "--yes")
}

func TestP20_RepairFile_EmergencyStop(t *testing.T) {
	s := newCouponShop(t)
	s.want(exitDone, "stop", "--kind", "coupon.note")
	repair := s.background(s.args("--yes", "--canary", "0", "--rows-per-second", "1000")...)
	s.until(`select count(*) = 8 from efeito_espera where tipo_efeito = 'coupon.note'`)
	s.wantNotes("- - - - - - - -")
	s.wantText(`select linhas_por_segundo::text from reprocessamento where modo = 'aplicar'`, "1000")
	s.want(exitDone, "lift", "--kind", "coupon.note", "--note", "checked")
	if code := repair.wait(2 * time.Minute); code != exitDone {
		t.Fatalf("exit %d\n%s%s", code, repair.out, repair.errout)
	}
	s.wantRepaired()
}

// TestP1_RepairFile_AfterARestore: the backup has the plan, and the requests left after it.
func TestP1_RepairFile_AfterARestore(t *testing.T) {
	s := newCouponShop(t, "select id,", "select placed_at as time, id,")
	s.repairs(exitDone, "")
	s.run("recover", "--since", time.Now().Add(-time.Hour).Format(time.RFC3339), "--snapshot", "--note", "restored")
	s.copyAs("copy").repairs(exitPartial, "equal-step", "--yes")
	s.want(exitPartial, s.args("--yes", "--canary", "0")...)
	s.wantSent("", "")
	s.wantText(`select concat(count(*), min(tipo_efeito), max(tipo_efeito)) from efeito_aplicado where estado = 'incerto'`,
		"8coupon.refundcoupon.refund")
}

func TestP25_RepairFile_Purge(t *testing.T) {
	s := newCouponShop(t, "select id,", "select placed_at as time, id,", "URL/mail", "URL/mail?token=private")
	s.answer("8:80", http.StatusUnprocessableEntity)
	s.want(exitPartial, s.args("--yes", "--canary", "0")...)
	s.want(exitDone, "replay", "cancel", "apply-coupon.rows-1")
	s.purgeByAge("--every-event")
	s.prints(`"7",70,"k4","2026-10-14T12:00:00+00:00","done","re_7"`, exitDone, s.args("--export", "csv")...)
	s.review("discard", keyOfStep(8, "refund"))
	s.repairs(exitDone, "", "--yes")
	s.wantGot("/mail", "k1:30 k2:70 k3:110 k4:70")

	s.want(exitDone, "purge", "--key", "coupon/1", "--apply")
	s.wantText(`select count(*)::text from evento_arquivado where id = 'coupon/1' and payload::text like '%k1%'`, "0")
	s.repairs(exitDone, "", "--yes")
	s.must(pgtest.Unguarded(t.Context(), s.pool, `update reparo set repousa_desde = repousa_desde - interval '2 days'`))
	s.purgeByAge("--every-event")
	if tables := s.holding("private"); len(tables) > 0 {
		t.Errorf("a URL's secret is in %v", tables)
	}
	s.wantText(`select count(*)::text from evento_arquivado where payload::text like '%k2%'`, "0")
	s.prints("a purge has removed the values", exitRefused, s.args("--undo", "--yes")...)
	wantPhrases(t, s.want(exitDone, s.args("--export", "csv")...).out, `"3","done"`, `"purged"`)
}
