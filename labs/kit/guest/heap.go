package guest

import "runtime"

// heapSize returns the total size of all reachable objects, in bytes.
func heapSize() uint64 {
	// Collect twice, because the objects in a sync.Pool survive one collection.
	runtime.GC()
	runtime.GC()

	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return stats.HeapAlloc
}
