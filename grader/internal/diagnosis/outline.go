package diagnosis

import "github.com/raftlab/raftlab/grader/internal/payload"

// longMessage is the size in bytes from which a message is decoded only once.
const longMessage = 256

// blanks replace the elements of lists in an outline. Nothing writes to them.
var blanks [1 << 12]payload.Value

// outline is like value, but it may leave the elements of lists blank. An explanation reads the
// numbers in each AppendEntries many times, and some servers always send their whole log.
func (m *Messages) outline(e *event) *payload.Value {
	if m == nil || e == nil || len(e.data) < longMessage {
		return m.value(e)
	}
	key := [2]*byte{&e.data[0], &e.data[len(e.data)-1]}
	if v, ok := m.outlines.Load(key); ok {
		return v.(*payload.Value)
	}
	v := m.value(e)
	if v == nil {
		return nil
	}
	for i := range v.Fields {
		f := &v.Fields[i].Value
		if len(f.Elems) > len(blanks) {
			return v // too large to keep
		}
		f.Elems, f.Fields = blanks[:len(f.Elems)], nil
	}
	m.outlines.Store(key, v)
	return v
}
