package clients

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/url"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/pgtest"
	"reprise.dev/reprise/schema/roles"
)

// consumer runs the protocol for one effect. It returns one of the statuses below, or the text of another error.
type consumer func(ledger.Effect, ledger.Call) string

const (
	applied    = "aplicado"
	registered = "ja-registrado"
	refused    = "recusado"
	uncertain  = "incerto"
	review     = "a-revisar"
	pending    = "em-andamento"
	invalid    = pgerrcode.InvalidParameterValue
	restored   = "RP002"
	elsewhere  = "RP010"
)

var languages = []string{"node", "python"}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// asConsumer returns the URL of a user with the rights of role consumer, and no others.
func asConsumer(t testing.TB, pool *pgxpool.Pool) string {
	t.Helper()
	role, _ := roles.Find("consumer")
	name, target := pgtest.Role(t, pool)
	role.Name = name
	statements := roles.SQL(must(roles.Here(t.Context(), pool)), "", []roles.Role{role})
	if err := roles.Apply(t.Context(), pool, statements); err != nil {
		t.Fatal(err)
	}
	return target
}

func start(t *testing.T, way, target string) consumer {
	t.Helper()
	if way != "go" && way != "sql" {
		once, _ := startProcess(t, way, target)
		return once
	}
	pool := must(schema.Open(t.Context(), target, schema.Options{}))
	t.Cleanup(pool.Close)
	if way == "sql" {
		return inSQL(t.Context(), pool)
	}
	l := ledger.New(pool, ledger.Options{})
	t.Cleanup(l.Close)
	return func(e ledger.Effect, call ledger.Call) string {
		if errors.Is(schema.CheckEnvironment(t.Context(), pool, ""), schema.ErrEnvironment) {
			return elsewhere
		}
		switch out, err := l.Do(t.Context(), e, call); {
		case errors.Is(err, ledger.ErrInvalid):
			return invalid
		case errors.Is(err, ledger.ErrLostOwnership) || out.Did == ledger.DidWait:
			return pending
		case err != nil:
			return code(err)
		case out.Did == ledger.DidApply || out.Did == ledger.DidRefuse:
			return string(out.Result)
		default:
			return string(out.Standing)
		}
	}
}

func code(err error) string {
	if said, ok := errors.AsType[*pgconn.PgError](err); ok && (said.Code == invalid || said.Code[:2] == "RP") {
		return said.Code
	}
	return err.Error()
}

// reply is the end of a call, in the terms of efeito_falha.
type reply struct {
	Failure    string          `json:"failure"`
	Reason     string          `json:"reason"`
	Answer     json.RawMessage `json:"answer"`
	RetryAfter int64           `json:"retryAfterMs"`
}

func replyOf(answer json.RawMessage, err error) reply {
	if e, ok := errors.AsType[*ledger.AmbiguousError](err); ok {
		return reply{ledger.LogAmbiguous, e.Reason, e.Answer, e.RetryAfter.Milliseconds()}
	} else if e, ok := errors.AsType[*ledger.RefusedError](err); ok {
		return reply{Failure: ledger.LogRefused, Reason: e.Reason, Answer: e.Answer}
	} else if e, ok := errors.AsType[*ledger.NotSentError](err); ok {
		return reply{Failure: ledger.LogNotSent, Reason: e.Error()}
	} else if err != nil {
		return reply{Failure: ledger.LogAmbiguous}
	}
	return reply{Answer: answer}
}

func milliseconds(d time.Duration) *int64 {
	if d == 0 {
		return nil
	}
	return new(d.Milliseconds())
}

// inSQL calls the functions as their manual says.
func inSQL(ctx context.Context, pool *pgxpool.Pool) consumer {
	var mark string
	return func(e ledger.Effect, call ledger.Call) (status string) {
		var owner *string
		p, a := e.Policy, ledger.Attempt{Content: e.Content}
		err := pool.QueryRow(ctx, `
			select situacao, chave, dono::text, coalesce(tentativa, 0), anterior_viva is true, reaberto is true, marca
			from efeito_reserva($1, $2, $3, p_parte => $4, p_ao_falhar => $5, p_prazo_ms => $6, p_janela_ms => $7,
				p_tentativas => $8, p_quarentena_ms => $9, p_marca => $10)`,
			e.EventID, e.Kind, string(e.Content), e.Part, p.OnFailure, milliseconds(p.CallTimeout),
			milliseconds(p.DedupWindow), p.MaxAttempts, milliseconds(p.Quarantine), mark,
		).Scan(&status, &a.Key, &owner, &a.Number, &a.Overlaps, &a.RefusedBefore, &mark)
		if status == string(ledger.Mine) {
			if r := replyOf(call(ctx, a)); r.Failure == "" {
				err = pool.QueryRow(ctx, `select efeito_conclui($1, $2, $3)`, a.Key, owner, string(r.Answer)).Scan(&status)
			} else {
				err = pool.QueryRow(ctx, `select situacao from efeito_falha($1, $2, $3, $4, p_resposta => $5,
					p_espera_ms => $6, p_prazo_ms => $7, p_tentativas => $8)`, a.Key, owner, r.Failure, r.Reason,
					string(r.Answer), r.RetryAfter, milliseconds(p.CallTimeout), p.MaxAttempts).Scan(&status)
			}
		}
		if err != nil {
			status = code(err)
		}
		if status == restored {
			must(pool.Exec(ctx, `select efeito_interrompe()`))
		}
		return strings.Replace(status, ledger.LogLate, pending, 1)
	}
}

// interpreter returns the program for a language whose database driver is installed, else "".
func interpreter(t testing.TB, language string) string {
	if language == "node" {
		if _, err := os.Stat("node/node_modules/pg"); err != nil {
			return ""
		}
		node, _ := exec.LookPath("node")
		return node
	}
	if named := os.Getenv("REPRISE_PYTHON"); named != "" {
		return named
	}
	for _, python := range []string{"/usr/bin/python3", "python3"} {
		if pgtest.Command(t, python, "-c", "import psycopg").Run() == nil {
			return python
		}
	}
	return ""
}

// command runs a language's interpreter in the folder of its client.
func command(t testing.TB, language, target string, args ...string) *exec.Cmd {
	t.Helper()
	program := interpreter(t, language)
	if program == "" {
		t.Skipf("left out: %s or its database driver is missing; scripts/test installs them", language)
	}
	u := must(url.Parse(target))
	u.RawQuery = "sslmode=disable" // other drivers do not know the parameters of pgx
	cmd := pgtest.Command(t, program, args...)
	cmd.Dir, cmd.Env = language, append(os.Environ(), "DATABASE_URL="+u.String(), "PYTHONDONTWRITEBYTECODE=1")
	return cmd
}

// startProcess starts a client's driver, which speaks JSON lines. It reads an effect. For a call it writes the attempt
// and reads a [reply]. Then it writes the status.
func startProcess(t *testing.T, language, target string) (once consumer, kill func()) {
	t.Helper()
	return startDriver(t, language, target, drivers[language])
}

var drivers = map[string]string{"node": "driver.js", "python": "driver.py"}

func startDriver(t *testing.T, language, target, driver string) (once consumer, kill func()) {
	t.Helper()
	cmd := command(t, language, target, driver)
	in, out := json.NewEncoder(must(cmd.StdinPipe())), json.NewDecoder(must(cmd.StdoutPipe()))
	cmd.Stderr = t.Output()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	kill = sync.OnceFunc(func() { _, _ = cmd.Process.Kill(), cmd.Wait() })
	t.Cleanup(kill)
	return func(e ledger.Effect, call ledger.Call) string {
		p := e.Policy
		var line any = map[string]any{
			"eventId": e.EventID, "kind": e.Kind, "part": e.Part, "content": e.Content, "onFailure": p.OnFailure,
			"timeoutMs": milliseconds(p.CallTimeout), "dedupWindowMs": milliseconds(p.DedupWindow),
			"maxAttempts": p.MaxAttempts, "quarantineMs": milliseconds(p.Quarantine),
		}
		for {
			said := struct {
				Status  string
				Attempt ledger.Attempt
			}{Attempt: ledger.Attempt{Content: e.Content}}
			if err := cmp.Or(in.Encode(line), out.Decode(&said)); err != nil {
				return err.Error()
			}
			if said.Status != "" {
				return said.Status
			}
			line = replyOf(call(t.Context(), said.Attempt))
		}
	}, kill
}
