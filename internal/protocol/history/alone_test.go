package history

import (
	"testing"

	"github.com/raftlab/raftlab/internal/check"
)

// getWith returns a Get that has no value, and returns the given error.
func getWith(err string) *Operation { return op(1, 4, 5, Operation{Op: "get", Key: "k", Err: err}) }

func TestAResultOnAMissingKeyNamesTheRightOne(t *testing.T) {
	for _, c := range []struct {
		name string
		ops  []*Operation
		want string // "" if no single result is right
	}{
		{"a Get finds the key", []*Operation{getWith("OK"), put(0, 6, 7, "a", 0, "OK")}, `Get("k") = "", 0, ErrNoKey`},
		{"a Get finds a value", []*Operation{get(0, 1, 2, "a", 1)}, `Get("k") = "", 0, ErrNoKey`},
		{"a Put has the wrong error", []*Operation{mitPut(0, 1, 2, "a", 3, "ErrVersion")}, `Put("k", "a", 3) = ErrNoKey`},
		{"a Put is refused", []*Operation{mitPut(0, 1, 2, "a", 0, "ErrNoKey")}, `Put("k", "a", 0) = OK`},
		{"two errors are right", []*Operation{put(0, 1, 2, "a", 3, "OK")}, ""},
		{"a write is in progress", []*Operation{put(0, 1, -1, "a", 0, "OK"), getWith("OK")}, ""},
	} {
		v, _ := checkHistory(c.ops)
		if v == nil {
			t.Fatalf("%s: found no violation", c.name)
		}
		got := ""
		if v.Expected.En == v.Expected.In("zh") { // only code is the same in both languages
			got = v.Expected.En
		}
		if got != c.want {
			t.Errorf("%s: expects %q, want %q", c.name, got, c.want)
		}
	}
}

func TestAGetThatReturnsAnErrorIsNoStaleRead(t *testing.T) {
	for err, want := range map[string]check.Property{"ErrMaybe": check.Linearizability, "ErrNoKey": check.StaleRead} {
		v, _ := checkHistory([]*Operation{put(0, 1, 2, "a", 0, "OK"), getWith(err)})
		if v == nil || v.Property != want {
			t.Errorf("%s: got %+v, want a violation of %s", err, v, want)
		}
	}
}
