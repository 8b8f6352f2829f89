package script

import "testing"

// Goroutines that take a lock in a polling loop may be waiting for it in every goroutine dump, although they make
// progress. So a dump shows a deadlock only if some lock has been held for a long time.
func TestOnlyAHeldLockIsADeadlock(t *testing.T) {
	for dump, want := range map[string]bool{
		"Mutex held since 1831 us by lab/kv.(*KVServer).Do at kv/server.go:107\n\ngoroutine 12 [sleep]:\n": true,
		"Mutex held since 1831 us by a at a.go:1\nRWMutex held since 600000 us by b at b.go:1\n\n":         false,
		"\ngoroutine 12 [sync.Mutex.Lock]:\n": false,
	} {
		if got := allLocksTakenRecently(dump); got != want {
			t.Errorf("%q: %v", dump, got)
		}
	}
}
