//go:build js

package host

// This file connects probes, the calls to the host that package instrument inserts, to the JavaScript engine.
// engine_js.mjs calls jsProbe at each probe, and implements the imported functions.

import (
	"slices"
	"unsafe"
)

//go:wasmimport raftlab_engine peek
//go:noescape
func enginePeek(inst int32, address, n uint32, to unsafe.Pointer) int32

//go:wasmimport raftlab_engine stack
func engineStack(inst int32) uint32

func (in *jsInstance) stackPointer() uint32 { return engineStack(in.id) }

//go:wasmimport raftlab_engine unread
func engineUnread(inst int32) uint32

func (in *jsInstance) unreadOutput() uint64 { return uint64(engineUnread(in.id)) }

// running is the instance that is currently executing. jsProbe needs a global variable, because an exported function
// has no receiver. This is safe, because JavaScript has only one thread.
var running *jsInstance

// jsProbe calls the Probe callback of the running instance and returns 1. It returns 0 if there is no callback.
//
//go:wasmexport raftlab_probe
func jsProbe(number int32, goroutine, sp uint32) int32 {
	if running.p.probe == nil {
		return 0
	}
	probeCache.paused = running
	probeCache.pause++
	running.p.probe(running, int(number), goroutine, sp)
	probeCache.paused = nil
	return 1
}

// Read implements Memory. It borrows in.log as a buffer, because nothing else uses that field while the program runs.
func (in *jsInstance) Read(address, n uint32) []byte {
	fitsBlock := 0 < n && n <= cacheBlockSize-address%cacheBlockSize
	if probeCache.paused == in && fitsBlock {
		return probeCache.read(address, n)
	}

	in.log = slices.Grow(in.log[:0], int(n))[:n]
	if n == 0 || enginePeek(in.id, address, n, unsafe.Pointer(&in.log[0])) == 0 {
		return nil
	}
	return in.log
}

// probeCache is global for the same reason as `running`.
var probeCache memoryCache

// A memoryCache holds blocks of the memory of a program that is paused at a probe, and therefore can't change them. A
// tracer reads dozens of nearby words at each probe, and a call of JavaScript costs far more than copying a block.
type memoryCache struct {
	paused *jsInstance // nil between probes
	pause  uint64      // counts the probes
	blocks [32]cacheBlock
}

// cacheBlockSize divides the size of a WebAssembly page, so no block is only partly within bounds.
const cacheBlockSize = 256

type cacheBlock struct {
	pause   uint64 // during which the block was read
	address uint32
	data    [cacheBlockSize]byte
}

// read is like Memory.Read, for bytes that lie within one block.
func (c *memoryCache) read(address, n uint32) []byte {
	offset := address % cacheBlockSize
	start := address - offset
	b := &c.blocks[int(start/cacheBlockSize)%len(c.blocks)]
	if b.pause != c.pause || b.address != start {
		if enginePeek(c.paused.id, start, cacheBlockSize, unsafe.Pointer(&b.data)) == 0 {
			return nil
		}
		b.pause, b.address = c.pause, start
	}
	return b.data[offset : offset+n]
}
