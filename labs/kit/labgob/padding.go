package labgob

// padStreams is set by PadLikeGob.
var padStreams bool

// PadLikeGob makes all encoders that are created from now on pad their messages. A stream is then almost as long as
// with encoding/gob, and never longer. The kit uses padding in tests that limit the size of the saved state, because
// labgob's shorter encoding would make MIT's limits easier to meet.
func PadLikeGob() { padStreams = true }

// These constants estimate how many bytes gob needs, and so determine the amount of padding. The estimate must never be
// too high. So it ignores type names in definitions, which gob sometimes omits. It also ignores the second byte that
// gob needs for the numbers 128 to 247.
const (
	// gobInterface is gob's extra cost for an interface value, apart from the type's name. It covers the type's ID and
	// the lengths of the name and the value.
	gobInterface = 3

	gobType    = 10 // the definition of a composite type without its fields or elements
	gobField   = 5  // a field in a definition, without its name
	gobElement = 2  // the type of the elements in a definition
)

// countInterface adds gob's extra cost for one interface value to e.saved. Gob repeats the name of the concrete type in
// each interface value. These names make up most of a typical log entry.
func (e *encoder) countInterface(typeName string) {
	e.saved += int32(len(typeName) + gobInterface)
}

// pad appends zeros to the current message. Decoders ignore them. The argument lists the message's new types.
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
