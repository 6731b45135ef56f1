package provider

import (
	"bufio"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"time"

	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/schema/bilingual"
)

// dialer connects to the provider, through a proxy if configured. It distinguishes the provider's certificate from the
// proxy's.
type dialer struct {
	net.Dialer
	roots                  *x509.CertPool // nil: the system's
	authority, certificate *secret.Value  // nil: none
	key, proxy             *secret.Value
	// isForCustomers says that only public addresses may be reached. The proxy itself may have any.
	isForCustomers bool
}

func (c Config) newDialer() *dialer {
	value := func(ref secret.Ref) *secret.Value {
		if ref == "" {
			return nil
		}
		return secret.NewValue(ref)
	}
	return &dialer{
		Dialer: net.Dialer{Timeout: 30 * time.Second, KeepAlive: 15 * time.Second, ControlContext: allowed},
		roots:  c.roots, authority: value(c.CA), certificate: value(c.ClientCertificate), key: value(c.ClientKey),
		proxy: value(c.Proxy),
	}
}

// forCustomers returns a dialer for the hosts that nobody has named. It has neither the provider's authority nor this
// host's certificate.
func (d *dialer) forCustomers() *dialer {
	wary := &dialer{Dialer: d.Dialer, roots: d.roots, proxy: d.proxy, isForCustomers: true}
	if d.proxy == nil {
		wary.ControlContext = onlyPublic
	}
	return wary
}

// connect returns a connection on which the provider reads next.
func (d *dialer) connect(ctx context.Context, network, address string) (net.Conn, error) {
	if d.proxy == nil {
		return d.DialContext(ctx, network, address)
	}
	text, err := d.proxy.Text()
	if err != nil {
		return nil, fmt.Errorf("proxy: %w", err)
	}
	proxy, err := parseProxy(text)
	if err != nil {
		return nil, err
	}
	if d.isForCustomers {
		address, err = resolvePublic(ctx, address)
		if err != nil {
			return nil, err
		}
	}
	c, err := d.DialContext(ctx, network, proxy.Host)
	if err != nil {
		return nil, fmt.Errorf("proxy: %w", err)
	}
	if err := tunnel(ctx, c, proxy, address); err != nil {
		_ = c.Close()
		return nil, fmt.Errorf("proxy: %w", err)
	}
	return c, nil
}

// parseProxy reads http://user:password@host:port. Its error does not repeat the value.
func parseProxy(text string) (*url.URL, error) {
	u, err := url.Parse(text)
	if err != nil || u.Scheme != "http" || u.Hostname() == "" || u.Port() == "" {
		return nil, bilingual.Errorf(
			"proxy: write http://host:port, with user:password@ before the host if it wants them",
			"proxy: escreva http://máquina:porta, com usuário:senha@ antes da máquina, se ele pedir",
		)
	}
	return u, nil
}

// tunnel requests a connection to an address from a proxy. Nothing of the provider's request has left before the proxy
// answers.
func tunnel(ctx context.Context, c net.Conn, proxy *url.URL, address string) error {
	stop := context.AfterFunc(ctx, func() { _ = c.SetDeadline(time.Unix(1, 0)) })
	defer stop()
	request := &http.Request{
		Method: http.MethodConnect, URL: &url.URL{Opaque: address}, Host: address,
		Header: http.Header{},
	}
	if proxy.User != nil {
		password, _ := proxy.User.Password()
		credentials := base64.StdEncoding.EncodeToString([]byte(proxy.User.Username() + ":" + password))
		request.Header.Set("Proxy-Authorization", "Basic "+credentials)
	}
	if err := request.Write(c); err != nil {
		return err
	}
	//nolint:bodyclose // the connection is the tunnel
	response, err := http.ReadResponse(bufio.NewReader(bytewise{c}), request)
	if err != nil {
		return err
	}
	if response.StatusCode != http.StatusOK {
		return bilingual.Errorf("it answered %s", "respondeu %s", response.Status)
	}
	return nil
}

// bytewise keeps a buffer from reading beyond the proxy's answer, into a mail server's greeting.
type bytewise struct{ io.Reader }

func (r bytewise) Read(b []byte) (int, error) { return r.Reader.Read(b[:min(len(b), 1)]) }

// tls returns the settings of a new encrypted connection; changed certificates are read again.
func (d *dialer) tls(host string) (*tls.Config, error) {
	config := &tls.Config{
		ServerName: host, RootCAs: d.roots, MinVersion: tls.VersionTLS12,
		NextProtos: []string{"http/1.1"},
	}
	if d.authority != nil {
		text, err := d.authority.Text()
		if err != nil {
			return nil, fmt.Errorf("ca: %w", err)
		}
		config.RootCAs = x509.NewCertPool()
		if !config.RootCAs.AppendCertsFromPEM([]byte(text)) {
			return nil, bilingual.Errorf("ca: no certificate in PEM", "ca: não há certificado em PEM")
		}
	}
	if d.certificate == nil {
		return config, nil
	}
	certificate, err := d.certificate.Text()
	if err != nil {
		return nil, fmt.Errorf("client_certificate: %w", err)
	}
	key, err := d.key.Text()
	if err != nil {
		return nil, fmt.Errorf("client_key: %w", err)
	}
	pair, err := tls.X509KeyPair([]byte(certificate), []byte(key))
	if err != nil {
		return nil, bilingual.Errorf(
			"client_certificate and client_key are not a pair in PEM",
			"client_certificate e client_key não são um par em PEM",
		)
	}
	config.Certificates = []tls.Certificate{pair}
	return config, nil
}

// check refuses settings with which every connection would fail.
func (d *dialer) check() error {
	_, err := d.tls("")
	if err != nil || d.proxy == nil {
		return err
	}
	text, err := d.proxy.Text()
	if err == nil {
		_, err = parseProxy(text)
	}
	return err
}
