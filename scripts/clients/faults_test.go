package clients

import (
	"bytes"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net"
	"net/url"
	"sync"
	"sync/atomic"
	"testing"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

var (
	events = flag.Int64("events", 60, "events for which a client races an apply")
	kills  = flag.Int64("kills", 1, "how often that client is killed")
)

// TestClients_OwnTests runs the tests beside each client.
func TestClients_OwnTests(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Exec(`insert into ambiente (nome) values ('staging')`)
	target := asConsumer(t, b.Pool)
	for language, args := range map[string][]string{"node": {"ledger.test.js"}, "python": {"-m", "unittest", "test_ledger"}} {
		t.Run(language, func(t *testing.T) { run(t, command(t, language, target, args...)) })
	}
}

func TestP1_Clients_LostReplies(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	for _, language := range languages {
		t.Run(language, func(t *testing.T) {
			link := &lossyLink{}
			s := newScene(t, *b, start(t, language, link.to(t, b.Pool.Config().ConnString())))
			for want, failure := range map[string]error{
				applied: nil, refused: errRefusal, uncertain: errSilence, pending: errNoRoute,
			} {
				s.Part = want
				s.send(failure, want)
				s.want(`not exists (select from efeito_ocorrencia where tipo = 'resposta-tardia')`)
			}
			if n := link.replies.Load(); n != 16 {
				t.Errorf("%d replies, want two to each of eight statements", n)
			}
		})
	}
}

// TestP1_Clients_TransactionTimeout: the limit of the application's role ends the session that records an outcome. The
// client records it on another one, as it does after statement_timeout.
func TestP1_Clients_TransactionTimeout(t *testing.T) {
	t.Parallel()
	for _, language := range languages {
		t.Run(language, func(t *testing.T) {
			t.Parallel()
			b := batchtest.New(t)
			b.Exec(`create sequence attempts;
				create function time_out() returns trigger language plpgsql as $$ begin
					if nextval('public.attempts') = 1 then raise 'transaction timeout' using errcode = '25P04'; end if;
					return new;
				end $$;
				create trigger time_out before update on efeito_aplicado for each row
					when (new.estado = 'concluido') execute function time_out()`)
			s := newScene(t, *b, start(t, language, b.Pool.Config().ConnString()))
			s.send(nil, applied)
			s.want(`(select last_value from attempts) = 2`)
		})
	}
}

// lossyLink cuts the connection in place of every other result of a function.
type lossyLink struct{ replies atomic.Int64 }

func (l *lossyLink) to(t *testing.T, target string) string {
	u, listener := must(url.Parse(target)), must(net.Listen("tcp", "127.0.0.1:0"))
	t.Cleanup(func() { _ = listener.Close() })
	go func(server string) {
		for client, err := listener.Accept(); err == nil; client, err = listener.Accept() {
			go l.relay(client, must(net.Dial("tcp", server)))
		}
	}(u.Host)
	u.Host = listener.Addr().String()
	return u.String()
}

func (l *lossyLink) relay(client, server net.Conn) {
	defer client.Close()
	go func() {
		defer server.Close()
		_, _ = io.Copy(server, client)
	}()
	for buffer := make([]byte, 1<<16); ; {
		n, err := server.Read(buffer)
		if err != nil || bytes.Contains(buffer[:n], []byte("SELECT 1\x00")) && l.replies.Add(1)%2 == 1 {
			return
		}
		_, _ = client.Write(buffer[:n])
	}
}

// TestP1_Clients_RaceAnApply: in each round a client is killed after the provider acted, and its successor races an
// apply for the same events.
func TestP1_Clients_RaceAnApply(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("kills processes")
	}
	for _, language := range languages {
		t.Run(language, func(t *testing.T) {
			t.Parallel()
			b := batchtest.NewWith(t, faultprovider.Options{}, keep)
			b.Ledger = ledger.Options{}
			target, provider, round := asConsumer(t, b.Pool), b.Client(b.Config), *events / *kills
			all := batchtest.UpTo(round * *kills)
			b.Archive(all...)
			once, kill := startProcess(t, language, target)
			send := func(position int64, then func()) string {
				return once(ledger.Effect{
					EventID: batchtest.EventID(position), Kind: batchtest.Notify, Policy: keep,
					Content: fmt.Appendf(nil, `{"pedidoId":"P-%d","valorCentavos":500}`, position),
				}, func(ctx context.Context, a ledger.Attempt) (json.RawMessage, error) {
					defer then()
					return provider.Call(ctx, batchtest.Notify, a)
				})
			}
			statuses := map[string]int64{}
			for first := int64(1); first <= int64(len(all)); first += round {
				send(first, kill)
				once, kill = startProcess(t, language, target)
				if got := send(first, func() {}); got != pending {
					t.Fatalf("after the kill: %s", got)
				}
				b.Age()
				b.Sweep()
				b.WantEffect(first, ledger.Uncertain)

				var racing sync.WaitGroup
				race := sync.OnceFunc(func() {
					racing.Go(func() {
						for position := first + round - 1; position > first; position-- {
							statuses[send(position, func() {})]++
						}
					})
				})
				b.Provider.OnRequest(func(string) { race() })
				b.Run(b.QueueWith(record.Request{Mode: record.Apply, Scope: batchtest.Positions(first, first+round-1)}))
				race()
				racing.Wait()
			}
			t.Log(statuses)
			b.WantDelivered(1, all...)
			got := must(b.Verify(b.Handlers["comissao"], record.Scope{})).Effects[batchtest.Notify]
			if got.Uncertain != *kills || got.Differs+got.Unknown != 0 ||
				got.Done != statuses[applied]+statuses[registered]+statuses[pending] {
				t.Errorf("verify: %+v", got)
			}
		})
	}
}
