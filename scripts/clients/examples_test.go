package clients

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/schema/pgtest"
)

// example returns the manual's first block of a language under a heading.
func example(heading, language string) string {
	block := regexp.MustCompile("(?s)# " + heading + "\n.*?```" + language + "\n(.*?)```")
	return block.FindStringSubmatch(string(must(os.ReadFile("../../cmd/manual/live-consumer.md"))))[1]
}

func nodeExample(heading string) func(*testing.T, string) *exec.Cmd {
	return func(t *testing.T, target string) *exec.Cmd {
		return command(t, "node", target, "--input-type=module", "-e", example(heading, "js")) // in the package itself
	}
}

func pythonExample(t *testing.T, target string) *exec.Cmd {
	return command(t, "python", target, "-c", example("Python", "python"))
}

func javaExample(t *testing.T, target string) *exec.Cmd {
	jars := os.Getenv("REPRISE_JDBC")
	if jars == "" {
		t.Skip("left out: the example for JDBC; REPRISE_JDBC names the class path of its driver")
	}
	file := filepath.Join(t.TempDir(), "Consumer.java")
	if err := os.WriteFile(file, []byte(example("With JDBC", "java")), 0o600); err != nil {
		t.Fatal(err)
	}
	u := must(url.Parse(target))
	password, _ := u.User.Password()
	cmd := pgtest.Command(t, "java", "-XX:TieredStopAtLevel=1", "-cp", jars, file)
	cmd.Env = append(os.Environ(),
		fmt.Sprintf("JDBC_URL=jdbc:postgresql://%s%s?user=%s&password=%s", u.Host, u.Path, u.User.Username(), password))
	return cmd
}

// TestP1_Manual_Examples runs each example as it is printed, and compares the ledger with what the provider got.
func TestP1_Manual_Examples(t *testing.T) {
	t.Parallel()
	for name, program := range map[string]func(*testing.T, string) *exec.Cmd{
		"node": nodeExample("Node"), "python": pythonExample, "postgres.js": nodeExample("With postgres.js"),
		"jdbc": javaExample,
	} {
		for _, c := range []struct {
			path, row, detail string
			requests          int32
		}{
			{"/mail", "concluido object", "", 1},
			{"/empty", "concluido object", "", 1},
			{"/moved", "incerto object", "redirect|301", 1},
			{"/lost", "incerto object", "(?i)closed|no bytes|EOF", 1},
			{"/closed", "reservado object unsent", "(?i)refused|ConnectException", 0},
		} {
			t.Run(name+c.path, func(t *testing.T) {
				if isJavaVariant := name == "jdbc" && c.path != "/mail" && c.path != "/lost"; isJavaVariant {
					pgtest.SkipIfSampled(t, "TestP1_Manual_Examples") // Each case compiles the example again.
				}
				var requests atomic.Int32
				server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
					_, _ = io.Copy(io.Discard, r.Body)
					if requests.Add(1); r.Header.Get("Content-Type") != "application/json" || r.Header.Get("Idempotency-Key") == "" {
						t.Errorf("%s with %v", r.Method, r.Header)
					}
					switch r.URL.Path {
					case "/moved":
						http.Redirect(w, r, "/mail", http.StatusMovedPermanently)
					case "/empty":
						w.WriteHeader(http.StatusNoContent)
					case "/lost":
						panic(http.ErrAbortHandler)
					default:
						fmt.Fprint(w, `{"id": "m-1"}`)
					}
				}))
				defer server.Close()
				address := server.URL
				if c.path == "/closed" {
					address = "http://127.0.0.1:2" // fetch refuses port 1 by itself
				}
				b := batchtest.New(t)
				cmd := program(t, asConsumer(t, b.Pool))
				cmd.Env = append(cmd.Env, "MAIL_URL="+address+c.path)
				out, _ := cmd.CombinedOutput() // the clients throw for an effect that is not settled
				row := batchtest.Scan[string](b, `select coalesce(string_agg(concat_ws(' ', estado, jsonb_typeof(conteudo),
					case when not pode_ter_saido then 'unsent' end), ','), '') from efeito_aplicado`)
				detail := batchtest.Scan[string](b, `select coalesce(string_agg(detalhe, ','), '') from efeito_ocorrencia`)
				if row != c.row || requests.Load() != c.requests || !regexp.MustCompile(c.detail).MatchString(detail) {
					t.Errorf("%q (%s) after %d requests\n%s", row, detail, requests.Load(), out)
				}
			})
		}
	}
}

func TestFunctions_NameDoubleEncoding(t *testing.T) {
	t.Parallel()
	config := pgtest.New(t).Config().ConnConfig
	var warnings []string
	config.OnNotice = func(_ *pgconn.PgConn, n *pgconn.Notice) { warnings = append(warnings, n.Message) }
	conn := must(pgx.ConnectConfig(t.Context(), config))
	defer func() { _ = conn.Close(t.Context()) }()
	for i, content := range []string{`{"a": 1}`, `"[urgent] text"`, `"{\"a\": 1}"`} {
		must(conn.Exec(t.Context(), `select efeito_reserva($1, 'mail', $2::text::jsonb),
			evento_arquivado_acrescenta($1, 't', 'k', $2::text::jsonb)`, fmt.Sprint("ev-", i), content))
	}
	if all := strings.Join(warnings, "\n"); len(warnings) != 2 || strings.Count(all, "ev-2") != 2 || !strings.Contains(all, "twice") {
		t.Error(all)
	}
}
