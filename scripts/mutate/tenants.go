package main

// The sources that keep tenants apart, and distrust a looked-up URL.
const (
	tenantLimits    = "../batch/provider/tenants.go"
	tenantAddress   = "../batch/provider/address.go"
	tenantDialer    = "../batch/provider/dial.go"
	tenantWeb       = "../batch/provider/web.go"
	tenantDispatch  = "../batch/send/tenants.go"
	tenantSequences = "../cmd/internal/repair/counts/sequences.go"
)

// tenantFiles are tested through the commands.
var tenantFiles = []string{tenantDispatch, tenantSequences}

var ofTenants = []mutant{
	{"tenants: a failing one gets no call", tenantLimits, "err != nil && !isInOutage", "err != nil && isInOutage"},
	{"tenants: places are earned", tenantLimits, "t.places > t.earned || ", ""},
	{"tenants: one counts once for its host", tenantLimits, "case t.isCounted, ", "case "},
	{"tenants: a URL needs https", tenantAddress, `case to.Scheme != "https":`, "case false:"},
	{"tenants: no request without a key", tenantAddress, "if isUnfit || lacksKey {", "if isUnfit && lacksKey {"},
	{"tenants: the dialled address is public", tenantDialer, "wary.ControlContext = onlyPublic", ""},
	{"tenants: a proxy gets a public address", tenantDialer, "if d.isForCustomers {", "if false {"},
	{"tenants: own secrets go to named hosts", tenantWeb, " && !w.isNamed(r.url)", " && false"},
	{"tenants: a slow one makes way", tenantDispatch, "!isHeld || !d.yield()", "!isHeld || true"},
	{"tenants: a plan lacks held rows", tenantSequences, "e.IsHeld = own.isHeld", ""},
	{"tenants: a doubt holds its sequence", fileSequence, "&& sequence.HoldsAtDoubt", "&& false"},
	{"tenants: a resend holds its sequence", fileSequence, "where estado = 'reservado'", "where false"},
	{"tenants: a row waits behind other chunks", fileSequence, "if place.Position != nil && (", "if false && ("},
}
