package config

import "reprise.dev/reprise/batch/record"

func (s Schedule) tolerance() record.Tolerance {
	return record.Tolerance{
		Missing: s.TolerateMissing, OtherValue: s.TolerateOtherValue, State: s.TolerateState, Amount: s.TolerateAmount,
		Failures: s.TolerateFailures, EmptyDay: s.TolerateEmptyDay, Lag: s.TolerateLag,
	}
}

// validateCheck refuses tolerances and a retention that are negative, or would do nothing.
func (s Schedule) validateCheck(p *problems, where string) {
	for _, key := range []struct {
		name  string
		value int64
	}{
		{"keep", int64(s.Keep)},
		{"compare_days", int64(s.CompareDays)},
		{"tolerate_missing", s.TolerateMissing},
		{"tolerate_other_value", s.TolerateOtherValue},
		{"tolerate_state", s.TolerateState},
		{"tolerate_amount", s.TolerateAmount},
		{"tolerate_failures", s.TolerateFailures},
	} {
		p.value(key.value < 0, where+": "+key.name, key.value, "not negative", "não pode ser negativo")
	}
	p.value(s.TolerateLag < 0, where+": tolerate_lag", s.TolerateLag, "not negative", "não pode ser negativo")
	p.say(s.TolerateAmount > 0 && s.TolerateState == 0,
		"%s: tolerate_amount limits the orders that tolerate_state allows: set that too",
		"%s: tolerate_amount limita os pedidos que tolerate_state admite: defina essa chave também",
		where,
	)
	p.value(s.RotateEvents < -1, where+": rotate_events", s.RotateEvents,
		"a number of events, or -1 for no rotation", "um número de eventos, ou -1 para não haver rodízio")
	p.say(!s.checks() && s.RotateEvents != 0,
		"%s: rotate_events is for schedules that queue simulations: remove it here",
		"%s: rotate_events é para agendamentos que põem simulações na fila: remova-o daqui",
		where,
	)
	p.value(s.CompareDays > 3660, where+": compare_days", s.CompareDays, "up to 3660", "no máximo 3660")
	p.say(!s.checks() && s.CompareDays != 0 && s.CompareDays != defaultSchedule.CompareDays,
		"%s: compare_days is for schedules that queue simulations: remove it here",
		"%s: compare_days é para agendamentos que põem simulações na fila: remova-o daqui",
		where,
	)
	p.say(!s.checks() && (s.Keep != 0 || s.tolerance() != record.Tolerance{}),
		"%s: keep and tolerate_… are for schedules that queue simulations: remove them here",
		"%s: keep e tolerate_… são para agendamentos que põem simulações na fila: remova-os daqui",
		where,
	)
}
