package guest

import "runtime"

// heapSize returns the bytes of all reachable objects.
func heapSize() uint64 {
	// What a sync.Pool contains survives one collection.
	runtime.GC()
	runtime.GC()

	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return stats.HeapAlloc
}
