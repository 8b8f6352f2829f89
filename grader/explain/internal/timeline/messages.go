package timeline

import (
	"encoding/json"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/protocol/payload"
)

// Messages decodes a program's RPC messages for display. It doesn't interpret them; package schema does that. A nil
// *Messages is valid and decodes nothing. Callers pass nil for the grader's reference Raft, which has a different
// encoding.
type Messages struct{ types *payload.Types }

// NewMessages returns a decoder for a program's messages, given the descriptions of the program's types.
func NewMessages(types *payload.Types) *Messages { return &Messages{types: types} }

// MessagesOf returns a decoder for the messages of a compiled submission, and nil for any other program. If the
// description of the types is unusable, the decoder relies on the field names in the encoded messages.
func MessagesOf(p *grader.Program) *Messages {
	if p.Module() == nil {
		return nil
	}
	return ParseMessages(p.Types())
}

// ParseMessages is like MessagesOf, for the description of a program's types.
func ParseMessages(description json.RawMessage) *Messages {
	types, _, err := payload.ParseModule(description)
	if err != nil {
		types = nil
	}
	return NewMessages(types)
}

// The maximum length of a message's fields when they are formatted as text, in characters.
const (
	maxDetail = 64  // in a row of the event log
	maxFields = 120 // in a row of an explanation
)

// decode returns the message that e sends, or nil if it can't be decoded.
func (m *Messages) decode(e *event) *payload.Value {
	if m == nil || e == nil {
		return nil
	}
	vs, err := m.types.Values(e.data)
	if err != nil || len(vs) != 1 {
		return nil
	}
	return &vs[0]
}

// briefFields returns a message's fields in a short form, or "".
func (m *Messages) briefFields(e *event) string {
	if v := m.decode(e); v != nil {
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

// Fields returns all fields of an encoded message, or "".
func (m *Messages) Fields(body []byte) string {
	if v := m.decode(&event{data: body}); v != nil {
		return v.WithLongStrings()
	}
	return ""
}

// omits reports whether the encoder left the named field out of a message because the field's value is zero.
func (m *Messages) omits(e *event, name string) bool {
	v := m.decode(e)
	return v != nil && payload.FieldNamed(v.Fields, name).Omitted
}
