package provider

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"slices"
	"strings"
	"syscall"
)

// errNotPublic says that a looked-up host has an address that only this network can reach.
var errNotPublic = errors.New("the address is not public")

var (
	// globalIPv6 is the only range from which public IPv6 addresses are given out.
	globalIPv6 = netip.MustParsePrefix("2000::/3")
	// translatedIPv4 has an IPv4 address in its last four bytes, which a gateway dials.
	translatedIPv4 = netip.MustParsePrefix("64:ff9b::/96")
	// specialRanges are those of IANA's special-purpose registries that package netip takes for global.
	specialRanges = []netip.Prefix{
		netip.MustParsePrefix("0.0.0.0/8"), netip.MustParsePrefix("100.64.0.0/10"),
		netip.MustParsePrefix("192.0.0.0/24"), netip.MustParsePrefix("192.0.2.0/24"),
		netip.MustParsePrefix("192.88.99.0/24"), netip.MustParsePrefix("198.18.0.0/15"),
		netip.MustParsePrefix("198.51.100.0/24"), netip.MustParsePrefix("203.0.113.0/24"),
		netip.MustParsePrefix("240.0.0.0/4"), netip.MustParsePrefix("2001::/23"),
		netip.MustParsePrefix("2001:db8::/32"), netip.MustParsePrefix("2002::/16"), netip.MustParsePrefix("3fff::/20"),
	}
)

// isPublic reports whether anybody on the internet could dial an address.
func isPublic(address netip.Addr) bool {
	address = address.Unmap()
	if translatedIPv4.Contains(address) {
		bytes := address.As16()
		address = netip.AddrFrom4([4]byte(bytes[12:]))
	}
	isSpecial := slices.ContainsFunc(specialRanges, func(one netip.Prefix) bool { return one.Contains(address) })
	isInGlobalRange := address.Is4() || globalIPv6.Contains(address)
	return isInGlobalRange && address.IsGlobalUnicast() && !address.IsPrivate() && !isSpecial
}

// isPlainlyPrivate judges a host without resolving it.
func isPlainlyPrivate(host string) bool {
	address, err := netip.ParseAddr(host)
	return strings.TrimSuffix(host, ".") == "localhost" || (err == nil && !isPublic(address))
}

// onlyPublic checks the address that is dialled, so a name cannot pass the check and then lead elsewhere.
func onlyPublic(_ context.Context, _, address string, _ syscall.RawConn) error {
	dialled, err := netip.ParseAddrPort(address)
	if err == nil && !isPublic(dialled.Addr()) {
		return errNotPublic
	}
	return err
}

// resolvePublic returns the address that a proxy is to dial. With the name, the proxy might resolve it to another one.
func resolvePublic(ctx context.Context, address string) (string, error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return "", err
	}
	found, err := net.DefaultResolver.LookupNetIP(ctx, "ip", host)
	if err != nil {
		return "", err
	}
	found = slices.DeleteFunc(found, func(one netip.Addr) bool { return !isPublic(one) })
	if len(found) == 0 {
		return "", errNotPublic
	}
	// Not every proxy reaches IPv6.
	chosen := found[max(0, slices.IndexFunc(found, func(one netip.Addr) bool { return one.Unmap().Is4() }))]
	return net.JoinHostPort(chosen.Unmap().String(), port), nil
}
