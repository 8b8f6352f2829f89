package host

import (
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/sim"
)

// An Inspector reads the student's variables without changing the run.
func TestInspectionChangesNothing(t *testing.T) {
	m := compileGuest(t, "raft", Options{})
	run := func(look bool) (log string, fields []Field, goroutines string) {
		d := drive(t, m, sim.BootInfo{Me: 1}, 7)
		for range 20 {
			if look {
				fields = d.s.(Inspector).State()
				goroutines = d.s.(Inspector).Goroutines()
			}
			d.run(d.now + 50*sim.Millisecond)
		}
		return d.text(), fields, goroutines
	}

	alone, _, _ := run(false)
	watched, fields, goroutines := run(true)
	if alone != watched {
		t.Errorf("the run changed from\n%s\nto\n%s", alone, watched)
	}
	if len(fields) == 0 || !strings.Contains(goroutines, "goroutine ") {
		t.Errorf("found the fields %v and the goroutines %q", fields, goroutines)
	}
	t.Log(fields)
}
