// Package labgob encodes and decodes the values that a student's server sends and saves: the
// arguments and replies of RPCs, the saved state, and snapshots.
//
// It behaves like encoding/gob, but has its own codec, because encoding/gob is much slower and would
// double the size of a student's WebAssembly module. Students use NewEncoder, NewDecoder and Register
// as in encoding/gob. The kit uses Marshal and Unmarshal for RPCs, with one value per call.
//
// A change to the codec changes simulated runs, so stored seeds may no longer reproduce their failures.
//
// # Behavior
//
// These rules are the same as in gob:
//
//   - Fields are matched by name, so the types of the sender and the receiver may differ.
//   - Fields with the zero value are left out. So if a variable is used again, it keeps the old
//     values of these fields.
//   - Values behind pointers are sent, and allocated by the receiver. A nil pointer is left out if it
//     is a field, and an error anywhere else.
//   - Empty slices arrive as nil, and empty maps as empty maps.
//   - Fields that are unexported, or of type func or chan, are ignored.
//   - An interface value contains the name of its concrete type, which must be registered.
//   - Types that implement GobEncoder or encoding.BinaryMarshaler encode themselves.
//     encoding.TextMarshaler is ignored.
//   - A number that does not fit into the receiver's type is an error.
//
// The tests compare this package with encoding/gob, with examples and by fuzzing. These are the
// only differences:
//
//   - The format is different. Messages are never longer than gob's. After PadLikeGob, a LabEncoder
//     pads its messages to almost gob's length.
//   - When decoding, values can only nest 4,000 levels deep.
//   - Decoding returns an error where gob panics: for map keys that cannot be hashed, and for
//     promoted fields behind a nil embedded pointer.
//   - labgob lacks two bugs of gob. Gob cannot skip an unknown field that contains a nil interface in a slice, or an
//     interface in an interface. Gob also fails on a pointer to a pointer to a type that encodes itself.
//   - If the encoding of a value fails, nothing is written. Gob may already have written the
//     definition of its type.
//
// # Wire format
//
// A stream is a sequence of messages, one for each value:
//
//	message  = length body
//	body     = head [size definition*] value [padding]
//	head     = type*2 + 1 if definitions follow, type*2 if not
//
// Counts are unsigned numbers. Numbers up to 247 take one byte. Larger ones have a byte 247+n,
// followed by n bytes, starting with the least significant one. Signed numbers are zigzag-encoded.
// A float is sent as an unsigned number with its 8 bytes reversed, so that simple values such as 1.5 take few bytes.
//
// A type is 1 to 10 for bool, int, uint, float, complex, string, []byte, interface, GobEncoder and
// BinaryMarshaler, or 16+i for the i-th composite type that the stream has defined. A definition is
//
//	0 size count composite*      that many composite types
//	1 name type                  one concrete type for interface values
//
//	composite = 1 n (type name)*     struct
//	          | 2 type               slice
//	          | 3 length type        array
//	          | 4 type type          map
//
// In a composite type, types are 1 to 10, or 16+2i for the i-th type of this definition, or 17+2i for
// the i-th type of the stream. A stream contains each definition once, and needs no other stream to
// be decoded. If the receiver's type has exactly the same definition, the decoder does not need to
// match fields by name.
//
// A value is one of these:
//
//   - a number, or two floats for complex
//   - for string, []byte and types that encode themselves: the length and the bytes
//   - for slice and array: the count and the elements
//   - for map: the count, and each key followed by its element
//   - for a struct with up to 8 fields: a byte whose bit i is set if field i follows, and these fields
//   - for a larger struct: for each field that is sent, the difference between its index and that of
//     the previous field (starting from -1), and its value; then 0
//   - for interface: 0 for nil; otherwise the type and the value. The type is 1 to 34 for basic types
//     and their slices, in the order of basicTypes, or 64+i for the i-th concrete type of the stream
//
// # Files
//
// decode.go decodes messages. It executes the programs of compile.go, and writes directly to the receiver's memory. A
// ref is the number that identifies a type within a stream.
//
// encode.go encodes values. It follows the plans of plan.go, and reads directly from the value's memory. Most of its
// functions append to b and return the result. They omit a zero value, because structs leave out zero fields. Their
// parameter `all` makes them write zero values too.
//
// padding.go pads messages to about the length that they have in encoding/gob. MIT's tests limit the size of the saved
// Raft state, and labgob's shorter encoding would otherwise make those limits easier to meet.
//
// plan.go prepares encoding. It analyzes each Go type once with reflection, and caches the result as a plan, which
// encode.go follows for each value. A composite type is a struct, slice, array or map. A stream must define such a type
// before using it.
//
// skip.go reads past values that the receiver does not want, such as a field that only the sender's struct has.
//
// warn.go warns about two common mistakes, as MIT's labgob does: lower-case fields, which are not sent, and
// decoding into a used variable, which is one that already contains nonzero values.
//
// wire.go reads and writes the building blocks of the format: numbers, strings and type definitions.
package labgob
