package payload

import (
	"math/bits"
	"slices"
)

// ReplaceField returns a copy of a labgob message in which each field named n.Name has the value n.Value. It changes
// only integers and bools outside of slices, arrays, maps and interfaces. It returns nil if the message is malformed.
func ReplaceField(message []byte, n Number) (changed []byte) {
	defer recoverDecodeError(func() { changed = nil })

	body := (&reader{b: message}).bytes()
	r := &reader{b: message}
	w, _ := r.readHead()
	head := body[:len(body)-len(r.b)]

	body = slices.Concat(head, r.rewrite(w, n, 0))
	return append(appendUint(nil, uint64(len(body))), body...)
}

// rewrite reads a value of type w and returns its encoding, in which each field named n.Name is set to n.Value.
func (r *reader) rewrite(w *wireType, n Number, depth int) (out []byte) {
	if w.kind != "struct" {
		start := r.b
		r.readValue(w, unknownType, depth)
		return start[:len(start)-len(r.b)]
	}

	r.countValue(depth)
	// A struct with up to 8 fields starts with a bit mask of the fields that follow. In a larger struct, each field
	// starts with its distance from the previous field, and a 0 ends the struct.
	var mask byte
	last := -1 // the index of the last written field
	for k, sent := range r.fieldsSent(w) {
		var value []byte
		field := w.fields[k]
		if sent {
			value = r.rewrite(field.typ, n, depth+1)
		}
		if field.name == n.Name && field.typ.isNumeric() {
			value = encodeNumber(field.typ, n.Value)
		}
		if value == nil {
			continue
		}

		if !w.usesFieldMask() {
			out = appendUint(out, uint64(k-last))
		}
		out = append(out, value...)
		mask = mask | 1<<k
		last = k
	}

	if w.usesFieldMask() {
		return append([]byte{mask}, out...)
	}
	return append(out, 0)
}

func encodeNumber(w *wireType, v int64) []byte {
	if w.kind == "int" {
		return appendUint(nil, uint64(v<<1^v>>63)) // zigzag encoding
	}
	return appendUint(nil, uint64(v))
}

// appendUint appends v in labgob's encoding. A number up to 247 takes one byte. A larger one is a byte 247+n, followed
// by n bytes in little-endian order.
func appendUint(b []byte, v uint64) []byte {
	if v <= 247 {
		return append(b, byte(v))
	}
	b = append(b, byte(247+(bits.Len64(v)+7)/8))
	for ; v > 0; v >>= 8 {
		b = append(b, byte(v))
	}
	return b
}
