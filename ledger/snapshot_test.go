package ledger

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/devserver"
	"reprise.dev/reprise/schema/pgtest"
)

// snapshotSite is a process that keeps running while its server is stopped and started.
type snapshotSite struct {
	*witnessingSender
	server *devserver.Server
	data   string
}

func newSnapshotSite(t *testing.T) *snapshotSite {
	server := pgtest.Server(t)
	pool, err := schema.Open(t.Context(), server.URL(pgtest.Database), schema.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(pool.Close)
	return &snapshotSite{newWitnessingSender(t, pool), server, filepath.Join(server.Dir(), "data")}
}

func (s *snapshotSite) restart(whileStopped func() error) {
	s.t.Helper()
	s.must(s.server.Stop(s.t.Context()))
	s.must(whileStopped())
	s.must(s.server.Start(s.t.Context()))
	s.pool.Reset()
}

func (s *snapshotSite) takeSnapshot() {
	s.restart(pgtest.Command(s.t, "cp", "-a", s.data, s.data+".snapshot").Run)
}

// restoreSnapshot also takes the log beyond every position that the process has seen, as other clients would.
func (s *snapshotSite) restoreSnapshot() {
	s.restart(func() error { return errors.Join(os.RemoveAll(s.data), os.Rename(s.data+".snapshot", s.data)) })
	s.execute(`create table other_writes as select generate_series(1, 50000)`)
	s.execute(`checkpoint`)
}

func (s *snapshotSite) tryReserve(id string) (Reservation, error) {
	reservation, _, err := s.Reserve(s.t.Context(), Effect{
		EventID: id, Kind: "x", Execution: Live, Content: json.RawMessage(`1`),
		Policy: Policy{OnFailure: Keep, CallTimeout: time.Second},
	})
	return reservation, err
}

func (s *snapshotSite) beginCall(id string) (succeed func()) {
	reservation, err := s.tryReserve(id)
	s.must(err)
	return func() { s.must(s.Complete(s.t.Context(), reservation, nil)) }
}

func TestP1_Snapshot_NoticedWhenTheLogHasGrown(t *testing.T) {
	t.Parallel()
	s := newSnapshotSite(t)
	succeedEarlier := s.beginCall("reserved before the snapshot")
	s.takeSnapshot()
	s.must(s.relay("lost"))
	succeedEarlier()
	s.restoreSnapshot()
	s.wantInterrupted()
}

func TestP1_Snapshot_RowOfAnEarlierAttempt(t *testing.T) {
	t.Parallel()
	s := newSnapshotSite(t)
	reservation, err := s.tryReserve("put off")
	s.must(err)
	s.must(s.GiveBack(t.Context(), reservation, errors.New("the provider is busy")))
	s.takeSnapshot()
	s.must(s.relay("put off"))
	s.restoreSnapshot()
	s.wantInterrupted()
}

func TestP1_Snapshot_ReopenedEffectIsNoLoss(t *testing.T) {
	t.Parallel()
	s := newSnapshotSite(t)
	s.must(pgtest.Unguarded(t.Context(), s.pool, `
		update efeito_aplicado set estado = 'incerto', motivo = 'falhou-depois', tentativas = 0, reaberto = true`))
	s.restart(func() error { return nil })
	s.must(s.relay("after a restart"))
}

func TestP1_Snapshot_LateAnswerDoesNotHideIt(t *testing.T) {
	t.Parallel()
	s := newSnapshotSite(t)
	s.takeSnapshot()
	s.must(s.relay("lost"))
	succeedLate := s.beginCall("late")
	succeedLater := s.beginCall("later than the recovery")
	s.restoreSnapshot()
	succeedLate()
	if _, err := s.tryReserve("lost"); !errors.Is(err, ErrInterrupted) {
		t.Fatalf("the reservation of a sent effect gave %v", err)
	}

	// Once a person has confirmed the recovery, the same loss does not stop the sending again.
	s.execute(`select efeito_recupera(null, 'the provider was asked', '')`)
	s.beginCall("after the recovery")
	succeedLater()
	s.restart(func() error { return nil })
	s.must(s.relay("after a restart"))
}
