package labgob

// padStreams is set by PadLikeGob.
var padStreams bool

// PadLikeGob makes the encoders that NewEncoder returns from now on pad their messages, so that a
// stream is almost as long as with encoding/gob, and never longer. The kit calls it before it starts
// a server whose saved state has a limit in gob's bytes.
func PadLikeGob() { padStreams = true }

// While it encodes a message, an encoder adds up in its field saved how many more bytes gob would
// write. It must never count too many, so it leaves out the names in the definitions of types, which
// gob omits in some places, and the second byte that gob needs for the numbers 128 to 247.
const (
	// gobInterface is what an interface value costs in gob besides the name of its type and our tag:
	// the type's ID, and the lengths of the name and the value.
	gobInterface = 3

	gobType    = 10 // the definition of a composite type without its fields or elements
	gobField   = 5  // a field in a definition, without its name
	gobElement = 2  // the type of the elements in a definition
)

// countInterface counts an interface value. Gob repeats the name of the concrete type in each one,
// which makes up most of a typical log entry.
func (e *encoder) countInterface(typeName string) {
	e.saved += int32(len(typeName) + gobInterface)
}

// pad appends zeros to the current message, which defines these types. Decoders ignore them.
func (e *encoder) pad(defined []*plan) {
	if len(e.val) == 0 {
		return // zeros would turn a missing value into a valid one
	}

	n := int(e.saved)
	for _, p := range defined {
		n += gobDefinitionSize(p)
	}
	if len(e.defs) > 0 {
		n -= uintSize(uint64(len(e.defs))) + len(e.defs)
	}

	if n > 0 {
		e.val = append(e.val, make([]byte, n)...)
	}
}

// gobDefinitionSize returns a lower bound for the size of a composite type's definition in gob.
func gobDefinitionSize(p *plan) int {
	if p.op != opStruct {
		return gobType + gobElement
	}

	size := gobType
	for i := range p.fields {
		size += gobField + len(p.fields[i].name)
	}
	return size
}
