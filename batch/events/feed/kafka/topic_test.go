package kafka

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"reprise.dev/reprise/batch/base/secret"
)

func TestTopic_TLSAndSASL(t *testing.T) {
	t.Parallel()
	file := func(content []byte) secret.Ref {
		path := filepath.Join(t.TempDir(), "secret")
		check(os.WriteFile(path, content, 0o600))
		return secret.Ref("file:" + path)
	}
	public, private, err := ed25519.GenerateKey(nil)
	check(err)
	template := &x509.Certificate{NotAfter: time.Now().Add(24 * time.Hour), IPAddresses: []net.IP{{127, 0, 0, 1}}}
	certificate := pem.EncodeToMemory(&pem.Block{
		Type: "CERTIFICATE", Bytes: must(x509.CreateCertificate(rand.Reader, template, template, public, private)),
	})
	key := pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: must(x509.MarshalPKCS8PrivateKey(private))})
	options := []kfake.Opt{
		kfake.EnableSASL(), kfake.EnableACLs(), kfake.User("PLAIN", "guest", "s3cret"),
		kfake.TLS(&tls.Config{
			Certificates: []tls.Certificate{must(tls.X509KeyPair(certificate, key))},
			ClientAuth:   tls.RequireAnyClientCert,
		}),
	}
	for name := range mechanisms {
		options = append(options, kfake.Superuser(strings.ToUpper(name), "reprise", "s3cret"))
	}
	r := newRig(t, options...)
	r.TLS, r.CA, r.ClientCertificate, r.ClientKey = true, file(certificate), file(certificate), file(key)
	r.SASL, r.User, r.Password = "plain", "reprise", file([]byte("s3cret\n"))
	r.want(r.follow(), "")
	for r.SASL = range mechanisms {
		r.write(0, "a")
		r.want(r.follow(), "a")
	}

	r.Brokers = r.Brokers[:1]
	for want, spoil := range map[string]func(*Topic){
		"connect to Kafka":   func(c *Topic) { c.Password = file([]byte("s3cret-2")) },
		"certificate":        func(c *Topic) { c.CA = "" },
		"Describe and Read":  func(c *Topic) { c.SASL, c.User = "plain", "guest" },
		"no topic other":     func(c *Topic) { c.Name = "other" },
		"ca: no certificate": func(c *Topic) { c.CA = c.Password },
		"not a pair":         func(c *Topic) { c.ClientKey = c.Password },
		"password: use env":  func(c *Topic) { c.Password = "s3cret" },
		"REPRISE_NOT_SET":    func(c *Topic) { c.Password = "env:REPRISE_NOT_SET" },
		"topic: give":        func(c *Topic) { c.Name = `a"b` },
		"need tls":           func(c *Topic) { c.TLS = false },
		"client_key go":      func(c *Topic) { c.ClientKey = "" },
		"sasl: use":          func(c *Topic) { c.SASL = "gssapi" },
		"password go":        func(c *Topic) { c.SASL = "" },
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			topic := r.Topic
			spoil(&topic)
			reader, err := topic.Follow(t.Context(), nil)
			if err == nil {
				defer reader.Close()
				_, err = reader.Read(t.Context())
			}
			if got := fmt.Sprint(err); !strings.Contains(got, want) || strings.Contains(got, "s3cret") {
				t.Error(got)
			}
		})
	}
}

func TestTopic_Brokers(t *testing.T) {
	t.Parallel()
	for brokers, want := range map[string]int{"a:1 [::1]:2": 0, "": 1, "a": 1, "a:1,b:2": 1, "ssl://a:1": 1, ":1": 1} {
		if got := (Topic{Name: "t", Brokers: strings.Fields(brokers)}).Problems(); len(got) != want {
			t.Errorf("%q: %v", brokers, got)
		}
	}
}
