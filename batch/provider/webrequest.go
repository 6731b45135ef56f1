package provider

import (
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/teamcode/jq"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// http builds an HTTP request from the program's result.
func (s *shaper) http(result any, a ledger.Attempt) (request, error) {
	members, ok := result.(map[string]any)
	if s.program == nil {
		members = nil
	} else if !ok {
		return request{}, unexpected("result", result, message.Object())
	}
	r, err := s.lookedUp(a.Context)
	if err != nil {
		return request{}, err
	}
	r.method = http.MethodPost
	r.header = http.Header{}
	r.body = a.Content
	bodies := 0
	for _, name := range slices.Sorted(maps.Keys(members)) {
		v := members[name]
		switch name {
		case "method":
			err = r.setMethod(v, members)
		case "path":
			err = r.setPath(v)
		case "query":
			err = r.addQuery(v)
		case "headers":
			err = s.setHeaders(r.header, v)
		case "body", "form", "text":
			bodies++
			err = r.setBody(name, v, s.own)
		default:
			err = message.NewError(message.UnknownMember(name, "method, path, query, headers, body, form, text"))
		}
		if err != nil {
			return request{}, err
		}
	}
	if bodies > 1 {
		return request{}, message.NewError(message.SeveralBodies())
	}
	return r, nil
}

func unexpected(path string, value any, want message.Message) error {
	return message.NewError(message.Expected(path, jq.Preview(value), want))
}

// methods maps the allowed methods to whether they send the effect's content as the default body.
var methods = map[string]bool{
	http.MethodPost: true, http.MethodPut: true, http.MethodPatch: true,
	http.MethodGet: false, http.MethodDelete: false,
}

func (r *request) setMethod(v any, members map[string]any) error {
	method, _ := v.(string)
	withBody, known := methods[method]
	if !known {
		return unexpected("method", v, message.OneOf(strings.Join(slices.Sorted(maps.Keys(methods)), ", ")))
	}
	r.method = method
	given := members["form"] != nil || members["text"] != nil
	if _, body := members["body"]; !withBody && !given && !body {
		r.body = nil
	}
	return nil
}

// setPath appends a path to that of the contract's URL. It escapes where a URL needs it, and keeps existing escapes.
func (r *request) setPath(v any) error {
	path, _ := v.(string)
	plain, err := url.PathUnescape(path)
	if err != nil || !strings.HasPrefix(path, "/") || slices.ContainsFunc(strings.Split(plain, "/"),
		func(part string) bool { return part == "." || part == ".." }) {
		return unexpected("path", v, message.Path())
	}
	to := *r.url
	to.RawPath = strings.TrimSuffix(to.EscapedPath(), "/") + path
	to.Path = strings.TrimSuffix(to.Path, "/") + plain
	r.url = &to
	return nil
}

// addQuery appends parameters to those of the contract's URL, which may be credentials.
func (r *request) addQuery(v any) error {
	added, err := fieldsOf("query", v)
	if err != nil {
		return err
	}
	for name := range added {
		if r.url.Query().Has(name) {
			return message.NewError(message.ByContract("query." + name))
		}
	}
	to := *r.url
	to.RawQuery = strings.TrimPrefix(to.RawQuery+"&"+added.Encode(), "&")
	r.url = &to
	return nil
}

func (s *shaper) setHeaders(header http.Header, v any) error {
	members, ok := v.(map[string]any)
	if !ok {
		return unexpected("headers", v, message.Object())
	}
	for _, name := range slices.Sorted(maps.Keys(members)) {
		where := "headers." + name
		text, ok := members[name].(string)
		switch {
		case slices.Contains(s.own, http.CanonicalHeaderKey(name)):
			return message.NewError(message.ByContract(where))
		case !validName(name) || !ok || !validValue(text):
			return unexpected(where, members[name], message.HeaderValue())
		}
		header.Set(name, text)
	}
	return nil
}

func (r *request) setBody(way string, v any, own []string) (err error) {
	kind := "application/json"
	switch way {
	case "form":
		kind = "application/x-www-form-urlencoded"
		var form url.Values
		if form, err = fieldsOf(way, v); err == nil {
			r.body = []byte(form.Encode())
		}
	case "text":
		kind = "text/plain; charset=utf-8"
		text, ok := v.(string)
		if !ok {
			return unexpected(way, v, message.SomeText())
		}
		r.body = []byte(text)
	default:
		if r.body, err = jq.Encode(v); err != nil {
			return message.Refuse(message.Failed(err.Error()), err)
		}
	}
	if r.header.Get(contentType) == "" && !slices.Contains(own, contentType) {
		r.header.Set(contentType, kind)
	}
	return err
}

const contentType = "Content-Type"

// fieldsOf returns the fields of a form or a query. It skips null values; each value of a list becomes a field.
func fieldsOf(path string, v any) (url.Values, error) {
	members, ok := v.(map[string]any)
	if !ok {
		return nil, unexpected(path, v, message.Fields())
	}
	values := url.Values{}
	for name, member := range members {
		list, several := member.([]any)
		if !several {
			list = []any{member}
		}
		for _, item := range list {
			switch item := item.(type) {
			case nil:
			case string:
				values.Add(name, item)
			case []any, map[string]any:
				return nil, bilingual.Errorf(`%w; write each inner member as a field of its own, as in "%s[order]": …`,
					`%w; escreva cada membro interno como um campo próprio, como em "%s[order]": …`,
					unexpected(fmt.Sprintf("%s.%s", path, name), member, message.Fields()), name)
			default:
				text, err := jq.Encode(item)
				if err != nil {
					return nil, unexpected(fmt.Sprintf("%s.%s", path, name), member, message.Fields())
				}
				values.Add(name, string(text))
			}
		}
	}
	return values, nil
}
