package handler

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/canonical"
)

// ParseResult reads a program's result. Its error names the invalid part and the expected value.
func ParseResult(text []byte) (replay.Result, error) {
	if !gjson.ValidBytes(text) {
		return replay.Result{}, badResult(message.NewError(message.NotJSON()))
	}
	return ReadResult(gjson.ParseBytes(text))
}

// ReadResult is [ParseResult] for valid JSON.
func ReadResult(said gjson.Result) (replay.Result, error) {
	p := parser{effect: -1}
	r := p.result(said)
	if p.err != nil {
		return replay.Result{}, badResult(p.err)
	}
	return r, nil
}

func badResult(err error) error { return message.Refuse(message.BadResult(message.Of(err)), err) }

// parser keeps the first error, and the index of the current effect; -1: none.
type parser struct {
	effect int
	err    error
}

func (p *parser) result(said gjson.Result) (r replay.Result) {
	says := false
	p.object(said, func(name string, v gjson.Result) {
		switch name {
		case "state":
			switch {
			case v.IsObject():
				r.State, says = p.stored(name, v), true
			case v.Type != gjson.Null:
				p.fail(message.Expected(p.path(name), message.Excerpt(v.Raw), message.ObjectOrNull()))
			}
		case "effects":
			r.Effects, says = p.effects(v), true
		case "delete":
			if !v.IsBool() {
				p.fail(message.Expected(p.path(name), message.Excerpt(v.Raw), message.Text("true/false")))
			}
			r.Delete = v.Bool()
			says = says || r.Delete
		case "skip":
			r.Skip, says = p.name(name, v), true
		default:
			p.fail(message.UnknownMember(p.path(name), "state, effects, skip, delete"))
		}
	})
	if !says {
		p.fail(message.SaysNothing())
	}
	if r.Delete && (r.State != nil || r.Skip != "") {
		p.fail(message.DeletesAndKeeps())
	}
	if r.Skip != "" && (r.State != nil || len(r.Effects) > 0) {
		p.fail(message.SkipsAndActs())
	}
	return r
}

// maxEffects bounds the effects of one event, which are held in memory and settled together.
const maxEffects = 10_000

func (p *parser) effects(list gjson.Result) (effects []replay.Wanted) {
	if !list.IsArray() {
		p.fail(message.Expected(p.path("effects"), message.Excerpt(list.Raw), message.List()))
		return nil
	}
	seen := map[[2]string]bool{}
	list.ForEach(func(_, v gjson.Result) bool {
		p.effect = len(effects)
		if p.effect == maxEffects {
			p.fail(message.ManyEffects(maxEffects))
		}
		w := p.one(v)
		key := [2]string{w.Kind, w.Part}
		if seen[key] {
			p.fail(message.EffectTwice(p.path(""), w.Kind))
		}
		seen[key] = true
		effects = append(effects, w)
		return p.err == nil
	})
	p.effect = -1
	return effects
}

func (p *parser) one(effect gjson.Result) (w replay.Wanted) {
	p.object(effect, func(name string, v gjson.Result) {
		switch name {
		case "kind":
			if w.Kind = p.name(name, v); p.err == nil && ledger.ValidKind(w.Kind) != nil {
				p.fail(message.BadKind(p.path(name), message.Excerpt(v.Raw)))
			}
		case "part":
			w.Part = p.name(name, v)
		case "content":
			w.Content = p.stored(name, v)
		default:
			p.fail(message.UnknownMember(p.path(name), "kind, content, part"))
		}
	})
	if w.Kind == "" {
		p.fail(message.Absent(p.path("kind")))
	}
	if err := ledger.ValidPart(w.Kind, w.Part); p.err == nil && err != nil {
		p.fail(message.Unstorable(p.path("part"), err))
	}
	if w.Content == nil {
		p.fail(message.Absent(p.path("content")))
	}
	return w
}

// object reads each member of an object, and refuses repeated ones.
func (p *parser) object(v gjson.Result, member func(string, gjson.Result)) {
	if !v.Exists() {
		p.fail(message.Absent(p.path("")))
		return
	}
	if !v.IsObject() {
		p.fail(message.Expected(p.path(""), message.Excerpt(v.Raw), message.Object()))
		return
	}
	seen := make([]string, 0, 3)
	v.ForEach(func(name, v gjson.Result) bool {
		if slices.Contains(seen, name.Str) {
			p.fail(message.Repeated(p.path(name.Str)))
		}
		seen = append(seen, name.Str)
		member(name.Str, v)
		return p.err == nil
	})
}

func (p *parser) name(name string, v gjson.Result) string {
	if v.Type != gjson.String || v.Str == "" || len(v.Str) > ledger.MaxName || strings.ContainsRune(v.Str, 0) {
		p.fail(message.Expected(p.path(name), message.Excerpt(v.Raw), message.Name(ledger.MaxName)))
	}
	return v.Str
}

// stored returns JSON in the database's form.
func (p *parser) stored(name string, v gjson.Result) json.RawMessage {
	text, err := canonical.JSON(json.RawMessage(v.Raw))
	if err != nil {
		p.fail(message.Unstorable(p.path(name), err))
	}
	return text
}

func (p *parser) fail(m message.Message) {
	if p.err == nil {
		p.err = message.NewError(m)
	}
}

// path returns the path of a member in the result. The result itself is "result".
func (p *parser) path(name string) string {
	switch {
	case p.effect >= 0 && name != "":
		return fmt.Sprintf("effects[%d].%s", p.effect, name)
	case p.effect >= 0:
		return fmt.Sprintf("effects[%d]", p.effect)
	case name != "":
		return name
	}
	return "result"
}
