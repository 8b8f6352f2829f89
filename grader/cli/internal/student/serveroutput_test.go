package student

import (
	"bufio"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/sim"
)

func TestAPipeGetsThePrintsUnchanged(t *testing.T) {
	var got strings.Builder
	counter := &lineCounter{out: bufio.NewWriter(&got), mark: sim.Second}
	counter.write(sim.Second, []byte("a\nb"))
	counter.write(2*sim.Second, []byte("c\nd"))
	counter.out.Flush()

	const want = "a\nbc\nd"
	if got.String() != want || counter.linesToMark != 2 || counter.lines != 3 {
		t.Errorf("got %q and line %d of %d, want %q and line 2 of 3", got.String(), counter.linesToMark, counter.lines, want)
	}
}
