package payload

import (
	"hash/maphash"
	"slices"
	"sync/atomic"
)

// Each RPC is a stream that begins with the definitions of its types, and all RPCs of a method begin with the same
// ones. Parsing them takes longer than reading the value, so readers share the result.

// definitions are the parsed definitions at the start of a stream. They never change.
type definitions struct {
	text     string
	wires    []*wireType
	concrete []concreteType
}

// maxCachedSize limits the size of shared definitions in bytes, so that a hostile server cannot fill the memory.
const maxCachedSize = 2 << 10

// shared has recent definitions by the hash of their text. After a collision, the newer ones stay. It only saves
// time, and is safe for concurrent use.
var (
	definitionCache [256]atomic.Pointer[definitions]
	cacheSeed       = maphash.MakeSeed()
)

// define adds the definitions in text to the reader's types.
func (r *reader) define(text []byte) {
	// Later definitions may refer to earlier ones, and Types.find writes its result into a wire.
	first := len(r.wires) == 0 && len(r.concrete) == 0
	if !first || r.types != nil || len(text) > maxCachedSize {
		r.parseDefinitions(text)
		return
	}

	slot := &definitionCache[maphash.Bytes(cacheSeed, text)%uint64(len(definitionCache))]
	if known := slot.Load(); known != nil && known.text == string(text) {
		r.wires = known.wires
		r.concrete = known.concrete
		return
	}
	r.parseDefinitions(text)

	// Without spare capacity, a reader that appends further definitions gets a copy.
	slot.Store(&definitions{string(text), slices.Clip(r.wires), slices.Clip(r.concrete)})
}

func (r *reader) parseDefinitions(text []byte) {
	for r.b = text; len(r.b) > 0; {
		r.readDefinition()
	}
}
