// Package kafka reads the committed records of a topic. It joins no consumer group and commits no offset: the cursor is
// stored with the events. It fetches by offset itself, because a client's consumer would hide where a partition ends
// after aborted records, and would recover from losses that a person has to see.
//
// # Unusual records
//
// A schema registry's five bytes before JSON are dropped, and a JSON string that holds an object counts as that object.
// A key or header that is no UTF-8 text is read in hexadecimal, and a repeated header has its last value.
//
// Offsets repeat after a topic was created anew or a partition lost records. An id that is made of an offset, and that
// the archive has for another event, then gets the prefix "g2-", and the next time "g3-".
//
// # Tests
//
// The tests use franz-go's "kfake". Against librdkafka's mocks (2.14.1 and 2.0.2) all passes but transactions, because
// those serve uncommitted records. "go test ./batch/events/feed/kafka -run Broker -broker HOST:PORT" tries a
// broker of yours, without TLS or login, and leaves topics "reprise-test-…" there.
package kafka

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"net"

	"reprise.dev/reprise/schema/lazy"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kversion"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/batch/events/feed"
	"reprise.dev/reprise/schema/bilingual"
)

// Topic is a [feed.Log]. Its secrets are read whenever a reader opens.
type Topic struct {
	Brokers                          []string
	Name                             string
	TLS                              bool
	CA, ClientCertificate, ClientKey secret.Ref
	SASL, User                       string
	Password                         secret.Ref

	versions *kversion.Versions // for mocks that cannot negotiate them
}

var mechanisms = map[string]func(user, password string) sasl.Mechanism{
	"plain":         func(u, p string) sasl.Mechanism { return plain.Auth{User: u, Pass: p}.AsMechanism() },
	"scram-sha-256": func(u, p string) sasl.Mechanism { return scram.Auth{User: u, Pass: p}.AsSha256Mechanism() },
	"scram-sha-512": func(u, p string) sasl.Mechanism { return scram.Auth{User: u, Pass: p}.AsSha512Mechanism() },
}

var (
	topicName = lazy.Regexp(`^[A-Za-z0-9._-]{1,249}$`)
	address   = lazy.Regexp(`^[^/@, ]+:[0-9]{1,5}$`)
)

// Problems lists the faults of the settings, without reading a secret.
func (t Topic) Problems() (problems []error) {
	check := func(ok bool, english, portuguese string) {
		if !ok {
			problems = append(problems, bilingual.New(english, portuguese))
		}
	}
	reachable := len(t.Brokers) > 0
	for _, broker := range t.Brokers {
		_, _, err := net.SplitHostPort(broker)
		reachable = reachable && err == nil && address().MatchString(broker)
	}
	check(reachable, `brokers: give a list of "host:port"`, `brokers: indique uma lista de "host:porta"`)
	check(topicName().MatchString(t.Name),
		"topic: give one name of letters, digits, '.', '_' and '-'",
		"topic: indique um nome de letras, dígitos, '.', '_' e '-'")
	check(t.TLS || t.CA == "" && t.ClientCertificate == "",
		"ca and client_certificate need tls = true", "ca e client_certificate exigem tls = true")
	check((t.ClientCertificate == "") == (t.ClientKey == ""),
		"client_certificate and client_key go together", "client_certificate e client_key vão juntos")
	check(t.SASL == "" || mechanisms[t.SASL] != nil,
		`sasl: use "plain", "scram-sha-256" or "scram-sha-512"`, `sasl: use "plain", "scram-sha-256" ou "scram-sha-512"`)
	check((t.SASL == "") == (t.User == "") && (t.SASL == "") == (t.Password == ""),
		"sasl, user and password go together", "sasl, user e password vão juntos")
	keys := []string{"ca", "client_certificate", "client_key", "password"}
	for i, ref := range []secret.Ref{t.CA, t.ClientCertificate, t.ClientKey, t.Password} {
		check(ref == "" || ref.IsReference(),
			keys[i]+": use env:NAME, file:PATH or credential:NAME", keys[i]+": use env:NOME, file:CAMINHO ou credential:NOME")
	}
	return problems
}

// Follow reads what comes after a cursor.
func (t Topic) Follow(_ context.Context, stored json.RawMessage) (feed.Reader, error) {
	return t.open(stored, false)
}

// Reread reads what is left before a cursor.
func (t Topic) Reread(_ context.Context, stored json.RawMessage) (feed.Reader, error) {
	return t.open(stored, true)
}

// Try asks the brokers for the topic.
func (t Topic) Try(ctx context.Context) error {
	r, err := t.open(nil, false)
	if err != nil {
		return err
	}
	defer r.Close()
	if err := r.(*reader).describe(ctx); err != nil {
		return r.(*reader).explained(err)
	}
	return nil
}

func (t Topic) open(stored json.RawMessage, again bool) (feed.Reader, error) {
	r := &reader{topic: t.Name, again: again, decompressor: kgo.DefaultDecompressor()}
	if stored != nil {
		if err := json.Unmarshal(stored, &r.cursor); err != nil {
			return nil, fmt.Errorf("cursor: %w", err)
		}
	}
	if again {
		for _, p := range r.Partitions {
			p.Next, p.end = p.First, p.Next
		}
	}
	options, err := t.options()
	if err == nil {
		r.client, err = kgo.NewClient(options...)
	}
	if err != nil {
		return nil, err
	}
	return r, nil
}

func (t Topic) options() ([]kgo.Opt, error) {
	faults := t.Problems()
	read := func(key string, ref secret.Ref) string {
		if ref == "" {
			return ""
		}
		text, err := ref.Read()
		if err != nil {
			faults = append(faults, bilingual.Errorf("%s: %w", "%s: %w", key, err))
		}
		return text
	}
	password, authority := read("password", t.Password), read("ca", t.CA)
	certificate, key := read("client_certificate", t.ClientCertificate), read("client_key", t.ClientKey)
	if len(faults) > 0 {
		return nil, bilingual.List(faults)
	}
	options := []kgo.Opt{
		kgo.SeedBrokers(t.Brokers...), kgo.ClientID("reprise"), kgo.DisableClientMetrics(),
		kgo.RequestRetries(len(t.Brokers)), // each is tried; longer outages are the source's to report
	}
	if t.versions != nil {
		options = append(options, kgo.MaxVersions(t.versions))
	}
	if t.SASL != "" {
		options = append(options, kgo.SASL(mechanisms[t.SASL](t.User, password)))
	}
	if !t.TLS {
		return options, nil
	}
	config := &tls.Config{MinVersion: tls.VersionTLS12}
	if t.CA != "" {
		if config.RootCAs = x509.NewCertPool(); !config.RootCAs.AppendCertsFromPEM([]byte(authority)) {
			return nil, bilingual.New("ca: no certificate in PEM", "ca: não há certificado em PEM")
		}
	}
	if t.ClientKey != "" {
		pair, err := tls.X509KeyPair([]byte(certificate), []byte(key))
		if err != nil {
			return nil, bilingual.New("client_certificate and client_key are not a pair in PEM",
				"client_certificate e client_key não são um par em PEM")
		}
		config.Certificates = []tls.Certificate{pair}
	}
	return append(options, kgo.DialTLSConfig(config)), nil
}
