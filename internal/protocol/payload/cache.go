package payload

import (
	"hash/maphash"
	"slices"
	"sync/atomic"
)

// This file caches parsed type definitions. Each RPC message starts with the definitions of its types, which are the
// same for all calls of a method. Parsing them takes longer than decoding the value, so readers share the result.

// definitions holds the type definitions at the start of a stream, both encoded and parsed. Readers share it, so it
// must not be modified.
type definitions struct {
	text     string
	wires    []*wireType
	concrete []concreteType
}

// maxCachedSize limits the size of cached definitions in bytes, so that a hostile server cannot fill the memory.
const maxCachedSize = 2 << 10

// definitionCache holds recent definitions, indexed by the hash of their text. On a collision, the newer definitions
// replace the older ones. The cache never changes a result, and is safe for concurrent use.
var (
	definitionCache [256]atomic.Pointer[definitions]
	cacheSeed       = maphash.MakeSeed()
)

// define adds the definitions in text to the reader's types.
func (r *reader) define(text []byte) {
	// Only the first definitions of a stream are cached, because later ones may refer to earlier ones. If r.types is
	// set, the cache is bypassed, because Types.find would write to the shared wireType values.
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

	// Clip the slices, so that a reader that appends more definitions gets a copy.
	slot.Store(&definitions{string(text), slices.Clip(r.wires), slices.Clip(r.concrete)})
}

func (r *reader) parseDefinitions(text []byte) {
	for r.b = text; len(r.b) > 0; {
		r.readDefinition()
	}
}
