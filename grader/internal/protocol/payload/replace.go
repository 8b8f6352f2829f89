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

// rewrite reads a value of type w, and returns its encoding with the field n replaced.
func (r *reader) rewrite(w *wireType, n Number, depth int) (out []byte) {
	if w.kind != "struct" {
		start := r.b
		r.readValue(w, unknownType, depth)
		return start[:len(start)-len(r.b)]
	}

	r.countValue(depth)
	var mask byte // one bit for each written field
	last := -1    // the index of the last written field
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

// appendUint is the inverse of reader.uint.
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
