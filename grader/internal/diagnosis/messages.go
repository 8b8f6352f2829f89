package diagnosis

import (
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/raftlab/raftlab/grader/internal/payload"
)

// Messages decodes the messages of a module. A nil *Messages decodes nothing: the reference Raft
// uses another encoding.
type Messages struct {
	types    *payload.Types
	outlines sync.Map // see outline
}

// NewMessages returns a decoder for the messages of a module with these types.
func NewMessages(types *payload.Types) *Messages { return &Messages{types: types} }

// maxDetail limits the length of a message's fields in a report, in characters.
const maxDetail = 64

func (m *Messages) value(e *event) *payload.Value {
	if m == nil || e == nil {
		return nil
	}
	vs, err := m.types.Values(e.data)
	if err != nil || len(vs) != 1 {
		return nil
	}
	return &vs[0]
}

// fields returns a message's fields in a short form, or "".
func (m *Messages) fields(e *event) string {
	if v := m.value(e); v != nil {
		return v.Brief(maxDetail)
	}
	return ""
}

// Values returns the values in a message or in saved state, as far as they can be read.
func (m *Messages) Values(data []byte) []payload.Value {
	if m == nil {
		return nil
	}
	vs, _ := m.types.Values(data)
	return vs
}

// Fields returns the fields of an encoded message in a short form, or "".
func (m *Messages) Fields(body []byte) string { return m.fields(&event{data: body}) }

// LeaderTerm returns the term of an AppendEntries, which only the leader of that term may send. ok is
// false for other calls, and if there is no such field.
func (m *Messages) LeaderTerm(method string, body []byte) (term uint64, ok bool) {
	if !isAppendEntries(method) {
		return 0, false
	}
	return m.number(&event{data: body}, "Term")
}

// number returns a numeric field. ok is false if there is no such field.
func (m *Messages) number(e *event, name string) (n uint64, ok bool) {
	n, err := strconv.ParseUint(m.field(e, name), 10, 64)
	return n, err == nil
}

// field returns the text of a field, or "".
func (m *Messages) field(e *event, name string) string {
	if v := m.outline(e); v != nil {
		for _, f := range v.Fields {
			if strings.EqualFold(f.Name, name) {
				return f.Value.Text
			}
		}
	}
	return ""
}

// empty reports whether a message has neither a list with elements nor bytes, so that it can't contain
// entries or a snapshot.
func (m *Messages) empty(e *event) bool {
	v := m.value(e)
	return v != nil && !slices.ContainsFunc(v.Fields, func(f payload.Field) bool {
		return len(f.Value.Elems) > 0 || f.Value.Kind != "bool" && f.Value.Kind != "int" && f.Value.Kind != "uint" && !f.Value.Omitted &&
			f.Value.Kind != "slice"
	})
}

// omits reports whether a message has a field that was not sent because it is zero.
func (m *Messages) omits(e *event, name string) bool {
	v := m.value(e)
	return v != nil && slices.ContainsFunc(v.Fields, func(f payload.Field) bool { return f.Name == name && f.Value.Omitted })
}

// preVote reports whether a request is for a pre-vote. Some servers ask for one before they start
// a term.
func (m *Messages) preVote(e *event) bool {
	if v := m.value(e); v != nil {
		for _, f := range v.Fields {
			if f.Value.Text == "true" && strings.Contains(strings.ToLower(f.Name), "pre") {
				return true
			}
		}
	}
	return false
}

// isRequestVote and isAppendEntries recognise the RPCs of the paper, as methods of any type. Some students
// call them RequestVoteHandler or AppendEntry.
func isRequestVote(method string) bool   { return strings.Contains(method, ".RequestVote") }
func isAppendEntries(method string) bool { return strings.Contains(method, ".AppendEntr") }
