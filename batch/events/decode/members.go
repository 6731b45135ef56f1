package decode

import "github.com/tidwall/gjson"

// Member is a key of an object, with its value.
type Member struct {
	Key   string
	Value gjson.Result
}

// recent holds the members of the objects that were looked into last. A format asks one event for some twenty keys,
// most of which it lacks, and each would be another pass over its text.
type recent struct {
	objects [4]struct {
		text    string
		members []Member
	}
	next int
}

// Members returns the members of an object. They are valid until the decoder looks into another one.
func (d *Decoder) Members(object gjson.Result) []Member {
	if !object.IsObject() || object.Raw == "{}" {
		return nil
	}
	if d.recent == nil {
		d.recent = new(recent)
	}
	r := d.recent
	for i := range r.objects {
		if o := &r.objects[i]; o.text == object.Raw {
			return o.members
		}
	}
	o := &r.objects[r.next]
	o.text, o.members, r.next = object.Raw, o.members[:0], (r.next+1)%len(r.objects)
	object.ForEach(func(key, v gjson.Result) bool {
		o.members = append(o.members, Member{key.Str, v})
		return true
	})
	return o.members
}

// walk follows a path of plain keys through objects. For any other path or value, ok is false.
func (d *Decoder) walk(doc gjson.Result, path string) (v gjson.Result, ok bool) {
	end := 0
	for ; end < len(path) && path[end] != '.'; end++ {
		if c := path[end]; c != '_' && (c|0x20 < 'a' || c|0x20 > 'z') {
			return v, false
		}
	}
	members := d.Members(doc)
	for i := range members {
		switch m := &members[i]; {
		case m.Key != path[:end]:
		case end == len(path):
			return m.Value, true
		default:
			return d.walk(m.Value, path[end+1:])
		}
	}
	return v, end > 0 && doc.IsObject()
}
