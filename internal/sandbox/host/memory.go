//go:build !js

package host

import "sync"

// memoryPool reuses the linear memories of stopped WebAssembly instances. Allocating several megabytes and growing
// them takes longer than the rest of a server's boot.
type memoryPool struct {
	mu   sync.Mutex
	free [][]byte // all zero, up to their capacity
}

const (
	// memoryReserve is the initial capacity of a memory. Most servers never need more, so
	// their memory is never copied.
	memoryReserve = 12 << 20
	// maxPooled limits the number of memories, and of WebAssembly instances, that are kept for reuse. A pool never
	// holds more than were in use at the same time, so the limit matters only if very many tests run in parallel.
	maxPooled = 512
)

// allocate returns an empty memory that can grow to maxSize bytes.
func (m *memoryPool) allocate(maxSize uint64) *pooledMemory {
	m.mu.Lock()
	defer m.mu.Unlock()
	if n := len(m.free); n > 0 {
		b := m.free[n-1]
		m.free[n-1] = nil
		m.free = m.free[:n-1]
		return &pooledMemory{pool: m, buf: b[:0], maxSize: maxSize}
	}
	return &pooledMemory{pool: m, buf: make([]byte, 0, memoryReserve), maxSize: maxSize}
}

func (m *memoryPool) moveTo(other *memoryPool) {
	m.mu.Lock()
	free := m.free
	m.free = nil
	m.mu.Unlock()

	other.mu.Lock()
	defer other.mu.Unlock()
	other.free = append(other.free, free...)
}

// pooledMemory is the memory of one instance.
type pooledMemory struct {
	pool    *memoryPool
	buf     []byte
	maxSize uint64 // in bytes
	// shrinkTo, if it is not 0, overrides the size in the next call of Reallocate. This lets wazeroInstance.shrink
	// make a memory smaller, for which wazero has no API.
	shrinkTo uint64
}

// Reallocate implements experimental.LinearMemory.
func (m *pooledMemory) Reallocate(size uint64) []byte {
	if m.shrinkTo > 0 {
		size = m.shrinkTo
		m.shrinkTo = 0
	}

	if size > uint64(cap(m.buf)) {
		b := make([]byte, size, max(size, min(2*uint64(cap(m.buf)), m.maxSize)))
		copy(b, m.buf)
		m.buf = b
	}
	m.buf = m.buf[:size]
	return m.buf
}

// Free implements experimental.LinearMemory.
func (m *pooledMemory) Free() {
	if m.buf == nil || cap(m.buf) > memoryReserve {
		return // too large to keep
	}

	clear(m.buf)
	m.pool.mu.Lock()
	defer m.pool.mu.Unlock()
	if len(m.pool.free) < maxPooled {
		m.pool.free = append(m.pool.free, m.buf[:0])
	}
	m.buf = nil
}
