package schema

import (
	"cmp"
	"net"
	"net/url"
	"strconv"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/schema/bilingual"
)

// parse reads a database URL, or "name=value" settings. Its errors never quote the text: in a malformed URL any part
// may be the password.
func parse(text string) (*pgxpool.Config, error) {
	if text == "" {
		return nil, bilingual.Errorf("%w: it is empty", "%w: está vazia", ErrURL)
	}
	if isURL(text) {
		if err := checkUserinfo(text); err != nil {
			return nil, err
		}
	}
	config, err := pgxpool.ParseConfig(text)
	if err != nil {
		return nil, bilingual.Errorf(
			"%w: it must look like postgres://user:password@host:5432/database?sslmode=verify-full, "+
				"with special characters in the password percent-encoded (%%40 for @, %%25 for %%), and with valid settings",
			"%w: ela deve ser como postgres://usuário:senha@máquina:5432/banco?sslmode=verify-full, com os caracteres especiais da senha codificados (%%40 para @, %%25 para %%), e com definições válidas",
			ErrURL,
		)
	}
	if !namesTLS(text) && !verified(&config.ConnConfig.Config) {
		return nil, ErrUnverifiedTLS
	}
	return config, nil
}

func isURL(text string) bool {
	return strings.HasPrefix(text, "postgres://") || strings.HasPrefix(text, "postgresql://")
}

// checkUserinfo refuses a password with unescaped special characters. They would end it early, and the rest would be
// read as a host, a database or a setting, which messages may quote.
func checkUserinfo(text string) error {
	_, rest, _ := strings.Cut(text, "://")
	at := strings.LastIndexByte(rest, '@')
	if at >= 0 && strings.ContainsAny(rest[:at], "/?# \t\r\n") {
		return bilingual.Errorf(
			"%w: percent-encode '/', '?', '#' and blanks before the '@' (%%2F, %%3F, %%23, %%20), and any other '@' (%%40)",
			"%w: codifique '/', '?', '#' e espaços antes do '@' (%%2F, %%3F, %%23, %%20), e qualquer outro '@' (%%40)",
			ErrURL,
		)
	}
	return nil
}

// Describe returns the database and place of a URL, without user and password. The error is an [ErrURL].
func Describe(text string) (name, place string, err error) {
	config, err := pgxpool.ParseConfig(text)
	if text == "" || err != nil {
		return "", "", ErrURL
	}
	name, place = describe(&config.ConnConfig.Config)
	return name, place, nil
}

func describe(conn *pgconn.Config) (name, place string) {
	name, host := cmp.Or(conn.Database, conn.User), conn.Host
	if local(host) && !strings.HasPrefix(host, "/") && !strings.HasPrefix(host, "@") {
		host = "localhost"
	}
	return name, net.JoinHostPort(host, strconv.Itoa(int(conn.Port)))
}

// HasPassword reports whether the text of a URL itself holds a password.
func HasPassword(text string) bool {
	if !isURL(text) {
		return passwordSetting().MatchString(escapedOrQuoted().ReplaceAllString(text, "x"))
	}
	u, err := url.Parse(text)
	if err != nil {
		return strings.Contains(text, "@") // it cannot be parsed: assume one
	}
	_, has := u.User.Password()
	return has || u.Query().Has("password")
}

var (
	passwordSetting = lazy.Regexp(`(?:^|\s)password\s*=`)
	escapedOrQuoted = lazy.Regexp(`\\.|'(?:\\.|[^'\\])*'`)
	sslmodeSetting  = lazy.Regexp(`(?:^|\s)sslmode\s*=`)
)

// namesTLS reports whether the text sets sslmode.
func namesTLS(text string) bool {
	if !isURL(text) {
		return sslmodeSetting().MatchString(escapedOrQuoted().ReplaceAllString(text, "x"))
	}
	u, err := url.Parse(text)
	return err == nil && u.Query().Get("sslmode") != ""
}

// bounded reports whether the text limits the number of connections.
func bounded(text string) bool {
	config, err := pgx.ParseConfig(text)
	return err == nil && config.RuntimeParams["pool_max_conns"] != ""
}

// verified reports whether every possible connection is local or verifies the server.
func verified(config *pgconn.Config) bool {
	ways := append([]*pgconn.FallbackConfig{{Host: config.Host, TLSConfig: config.TLSConfig}}, config.Fallbacks...)
	for _, way := range ways {
		if local(way.Host) {
			continue
		}
		tls := way.TLSConfig
		if tls == nil || tls.InsecureSkipVerify && tls.VerifyPeerCertificate == nil && tls.VerifyConnection == nil {
			return false
		}
	}
	return true
}

// local reports whether a host is a socket directory or the loopback interface.
func local(host string) bool {
	if strings.HasPrefix(host, "/") || strings.HasPrefix(host, "@") || host == "localhost" {
		return true
	}
	ip := net.ParseIP(host)
	return ip != nil && ip.IsLoopback()
}
