package limits

import (
	"fmt"
	"testing"
)

func TestSize(t *testing.T) {
	for bytes, want := range map[int64]string{256 << 10: "256 KiB", 4 << 20: "4 MiB", 64<<20 + 1: "64.1 MiB"} {
		if got := Size(bytes); got != want {
			t.Errorf("Size(%d) = %q, want %q", bytes, got, want)
		}
	}
}

func TestMost(t *testing.T) {
	// with adds 100 files of size 1 to a usage.
	with := func(pattern string, u Usage) Usage {
		for i := range 100 {
			u[fmt.Sprintf(pattern, i)] = 1
		}
		return u
	}
	for want, u := range map[string]Usage{
		`"raft/b.go", "raft/a.go"`: {"raft/raft.go": 2, "raft/a.go": 900, "raft/b.go": 1000, "kv/kv.go": 50},
		`"lab/logs/"`:              with("lab/logs/%d.txt", Usage{"lab/raft/raft.go": 1}),
		`"out/"`:                   with("out/%d/log.txt", Usage{"raft/raft.go": 1}),
		`"a/", "b/"`:               with("a/%d", with("b/%d", Usage{"raft/raft.go": 1})),
		`".git/"`:                  {".git/": 100, "raft/raft.go": 1},
		`"./"`:                     with("%d.txt", Usage{"raft/raft.go": 1}),
		`"\x1b[2J"`:                {"\x1b[2J": 1},
	} {
		if got := u.Most(); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
