package diagnosis

import (
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/roles"
	"github.com/raftlab/raftlab/internal/sim"
)

func TestAFunctionMayReturnWithItsCallersLock(t *testing.T) {
	for _, c := range []struct {
		body      string // its last statement takes the lock
		isMistake bool
	}{
		{"mu.Lock()", true},
		{"mu.Lock(); cond.Wait()", true},
		{"mu.Lock(); mu.Unlock(); mu.Lock()", true},
		{"cond.Wait()", false},
		{"mu.Unlock(); call(); mu.Lock()", false},
		{"rf.unlock(); call(); rf.lock()", false},
	} {
		source := "package a\nfunc f() int {\n" + strings.ReplaceAll(c.body, "; ", "\n") + "\nreturn n\n}"
		code := exectrace.Parse([]exectrace.File{{Path: "a.go", Data: []byte(source)}})
		recorder := exectrace.NewRecorder(code, 1, sim.Never, 1000)
		g := exectrace.Script(recorder, 0)
		for line := 3; line <= strings.Count(source, "\n"); line++ { // from the first statement to the return
			g.Execute(code.At("a.go", line))
		}

		r := newReplay(recorder.Trace(), new(roles.Roles), nil, nil)
		last := len(r.Marks) - 1
		if got := r.findReturnWithLock(last-1, last) >= 0; got != c.isMistake {
			t.Errorf("%s: the return is a mistake: got %v, want %v", c.body, got, c.isMistake)
		}
	}
}
