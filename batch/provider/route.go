package provider

import (
	"cmp"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/teamcode/jq"
)

// Route is a method and a path, such as "POST /v1/refunds". A star stands for any text within one part of the path.
type Route string

// Covers reports whether a request has this route. Its path may begin with further parts, as it does behind a gateway.
func (r Route) Covers(request Route) bool {
	method, pattern, _ := strings.Cut(string(r), " /")
	requestMethod, requestPath, _ := strings.Cut(string(request), " /")
	parts := strings.Split(strings.TrimSuffix(requestPath, "/"), "/")
	further := len(parts) - strings.Count(pattern, "/") - 1
	if method != requestMethod || further < 0 {
		return false
	}
	isSame, _ := path.Match(pattern, strings.Join(parts[further:], "/"))
	return isSame
}

// RouteOf returns the route of a request.
func RouteOf(method string, to *url.URL) Route { return Route(method + " " + to.EscapedPath()) }

// foreseeRoutes returns the route that all requests of a program will have, or "" if its tree does not tell. The ledger has
// to know before the first request whether it may retry. So this is only a forecast, and each request is held to it.
func foreseeRoutes(address, program string) Route {
	to, err := url.Parse(address)
	if err != nil {
		return ""
	}
	outline := jq.OutlineOf(program)
	hasRoute := func(request jq.Object) bool { return request["method"] != "" || request["path"] != "" }
	namesRoute := outline.HasWord("method") || outline.HasWord("path")
	mayHaveRoute := outline.IsResultOpen && namesRoute
	if !mayHaveRoute && !slices.ContainsFunc(outline.Results, hasRoute) {
		return RouteOf(http.MethodPost, to)
	}
	if outline.IsResultOpen || len(outline.Results) > 1 {
		return ""
	}
	request := outline.Results[0]
	route := cmp.Or(request["method"], http.MethodPost) + " " + strings.TrimSuffix(to.EscapedPath(), "/") + request["path"]
	return Route(strings.ReplaceAll(route, jq.Computed, "*"))
}
