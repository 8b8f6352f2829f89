package exectrace

// This file summarizes the states of a key/value service as changes to the entries of its maps.

import (
	"slices"
	"strings"
)

// A Slot identifies one entry in a key/value server's Go maps: which map, and which key.
type Slot struct {
	Path  string // the path from the server to the map, such as "shards[3].data"
	Field string // the name of the field that holds the map
	Key   string // keys that aren't strings have the prefix "#"
}

// Content summarizes the value of a map entry. The zero Content stands for a missing key.
type Content struct {
	Text string // the longest string in the value
	All  string // all strings and numbers in the value, concatenated for comparisons
}

// A Change records that a key in a map got a new value. When a server starts or restarts, each key that it begins with
// gets a Change in which Old is the zero Content.
type Change struct {
	Slot
	Server, At int // At is an index into Trace.Marks
	Old, New   Content
	Boot       bool // the value was written by the function that starts the server
}

// Changes returns the changes to the maps of all servers, in execution order. It omits entries that contain a channel,
// a function or another map. It is empty unless Recorder.Service was set.
func (t *Trace) Changes() (list []Change) {
	for _, s := range t.States() {
		first := len(list)
		maps := map[int]bool{} // by the length of the current path's prefixes: whether the prefix leads to a map
		Compare(s.Previous, s.Value, func(p Path, before, after *Value) bool {
			maps[len(p)] = isMap(before) || isMap(after)
			if !maps[len(p)-1] || !isData(before) || !isData(after) {
				return true
			}
			c := Change{Slot: slotAt(p), Server: s.Server, At: s.At, Old: contentOf(before), New: contentOf(after), Boot: s.Boot}
			switch {
			case c.Old == c.New:
			case first > 0 && t.completes(c, list[first-1]):
				list[first-1].New = c.New
			default:
				list = append(list, c)
			}
			return false
		})
		slices.SortFunc(list[first:], func(a, b Change) int { return strings.Compare(a.Path+" "+a.Key, b.Path+" "+b.Key) })
	}
	return list
}

// completes reports whether c is the second half of the assignment that made the previous change.
//
// Go stores a string's length before its pointer, and the state may be read in between. That reading shows the old
// bytes with the new length. For example, appending "<1>" to "<0>" could seem to give "<0><0>" first.
func (t *Trace) completes(c, previous Change) bool {
	old, torn := previous.Old.Text, previous.New.Text
	return c.Server == previous.Server && c.Slot == previous.Slot &&
		len(torn) == len(c.New.Text) && len(torn) != len(old) &&
		(strings.HasPrefix(torn, old) || strings.HasPrefix(old, torn)) &&
		!slices.ContainsFunc(t.Marks[previous.At+1:c.At], func(m Mark) bool { return m.Kind != Ran })
}

func isMap(v *Value) bool { return v != nil && v.Kind == Map }

func isData(v *Value) bool {
	if v == nil {
		return true
	}
	return v.Kind != Map && v.Kind != Unread && !slices.ContainsFunc(v.Parts, func(p Part) bool { return !isData(p.Value) })
}

func slotAt(p Path) Slot {
	toMap, key := p[:len(p)-1], p[len(p)-1]
	if key.Kind != Key {
		key.Name = "#" + key.Name
	}
	return Slot{Path: toMap.String(), Field: toMap.LastField(), Key: key.Name}
}

func contentOf(v *Value) Content {
	if v == nil {
		return Content{}
	}
	var all strings.Builder
	v.EachScalar(func(v *Value) { all.WriteString(v.String() + "\x00") })
	return Content{Text: longestText(v), All: all.String() + "."}
}

// longestText returns the longest string in v. The strings of a list count as one, because a service may store the
// value of a key in pieces.
func longestText(v *Value) string {
	if v == nil {
		return ""
	}
	var pieces []string
	longest := v.Text
	for _, p := range v.Parts {
		text := longestText(p.Value)
		pieces = append(pieces, text)
		if len(text) > len(longest) {
			longest = text
		}
	}
	if v.Kind == List {
		return strings.Join(pieces, "")
	}
	return longest
}
