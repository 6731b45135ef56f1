package service

import (
	"context"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// WhyOnlyByKey holds back an uncertain effect of a group if a decision on it alone would have asked or warned.
func (d Service) WhyOnlyByKey(ctx context.Context, decision ledger.Decision, quarantineLeft time.Duration,
	needsReceipt bool,
) (refusal, err error) {
	if quarantineLeft > 0 && !decision.Force {
		return &ledger.QuarantineError{Left: quarantineLeft}, nil
	}
	if decision.Verdict == ledger.Confirm && needsReceipt && decision.Receipt == "" {
		return bilingual.New(`a later step needs its receipt: use "reprise review match", or confirm it by its key with --receipt`,
			`um passo seguinte precisa do recibo: use "reprise review match", ou confirme-o pela chave com --receipt`), nil
	}
	if decision.Verdict != ledger.Resend {
		return nil, nil
	}
	standing, err := d.Standing(ctx, decision.Key)
	if err != nil {
		return nil, err
	}
	about, err := d.Store.About(ctx, []string{decision.Key})
	if err != nil {
		return nil, err
	}
	if standing.Reason == rowstore.ChangedReading {
		return bilingual.New("its row has changed, so somebody else may have done it: read reprise review show, and decide it by its key",
			"a linha dele mudou, e outra pessoa pode tê-lo feito: leia reprise review show, e decida-o pela chave"), nil
	}
	if standing.State == ledger.Uncertain && standing.Reason == message.Overtaken {
		return bilingual.New("a later effect of its kind and key has left, so it would arrive last: decide it by its key",
			"um efeito posterior do mesmo tipo e chave já saiu, e ele chegaria por último: decida-o pela chave"), nil
	}
	mayBeUnwanted := standing.MayBeUnwanted() || standing.Reason == sheet.FailedButCorrected
	if mayBeUnwanted || about[0].ResendsOutdated() {
		refusal = bilingual.New("it may be unwanted or outdated: read reprise review show, and decide it by its key",
			"ele pode ser indesejado ou estar desatualizado: leia reprise review show, e decida-o pela chave")
	}
	return refusal, nil
}
