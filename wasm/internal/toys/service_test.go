package toys

import (
	"reflect"
	"testing"
)

func TestASnapshotHoldsTheWholeService(t *testing.T) {
	s := newService()
	for serial, op := range []string{"put x a b", "add y 3", "lock 100-2100", "write red 1"} {
		s.execute("C1", string(rune('1'+serial)), op, true)
	}
	s.execute("C2", "1", "lock 200-2200", true) // C2 is refused, and the snapshot must preserve that result too

	var restored service
	restored.restore(s.snapshot(true))
	restored.lastKey = s.lastKey // only used for display, so snapshots don't preserve it
	if !reflect.DeepEqual(restored, s) {
		t.Errorf("restored %+v, expected %+v", restored, s)
	}
	if result := restored.execute("C1", "4", "write red 1", true); result != "ok" || restored.values[guardedKey] != "red" {
		t.Errorf("a repeated request returned %q", result)
	}

	restored.restore(s.snapshot(false))
	if len(restored.sessions) != 0 {
		t.Errorf("a snapshot without sessions has %v", restored.sessions)
	}
}

func TestAnExpiredLeaseCanBeTaken(t *testing.T) {
	s := newService()
	for _, c := range []struct{ client, op, want string }{
		{"C1", "lock 100-2100", "granted 1"},
		{"C2", "lock 2000-4000", "refused"},
		{"C2", "lock 2100-4100", "granted 2"},
		{"C1", "write red 1", "refused"},
		{"C1", "write red", "ok"}, // a write without a fencing token is always accepted
	} {
		if got := s.execute(c.client, "", c.op, false); got != c.want {
			t.Errorf("%s: %s returned %q, expected %q", c.client, c.op, got, c.want)
		}
	}
}
