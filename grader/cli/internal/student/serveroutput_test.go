package student

import (
	"bufio"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/sim"
)

func TestOnlyATerminalGetsTheTimesOfPrints(t *testing.T) {
	for showsTimes, want := range map[bool]string{
		false: "a\nbc\nd",
		true:  "  1.000 s  a\n  1.000 s  bc\n  2.000 s  d",
	} {
		var got strings.Builder
		log := &timedLog{out: bufio.NewWriter(&got), showsTimes: showsTimes, mark: sim.Second}
		log.write(sim.Second, []byte("a\nb"))
		log.write(2*sim.Second, []byte("c\nd"))
		log.out.Flush()
		if got.String() != want || log.linesToMark != 2 || log.lines != 3 {
			t.Errorf("got %q and line %d of %d, want %q and line 2 of 3", got.String(), log.linesToMark, log.lines, want)
		}
	}
}
