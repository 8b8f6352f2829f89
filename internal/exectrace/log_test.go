package exectrace

import "testing"

func TestStartHasNotReturnedWhileItCallsTracedCode(t *testing.T) {
	const g, entry, top = 0, 4 * wordSize, 10 * wordSize
	stack := func(index uint64) memory { return memory{words(top, 0, 0, 0, 0, 0, 0, index, 0)} }
	s := probedServer()
	s.log = newLogWatcher()
	start := &Start{depth: top - entry}
	s.log.starts[g] = start

	s.resume(stack(0), g, entry-2*wordSize)
	if start.Returned {
		t.Fatal("Start counts as returned inside a function that it calls")
	}
	s.resume(stack(7), g, entry+wordSize)
	if !start.Returned || start.Index != 7 {
		t.Errorf("expected that Start has returned the index 7, got %+v", start)
	}
}
