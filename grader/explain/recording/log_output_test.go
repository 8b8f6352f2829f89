package recording

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

func printRecord(node int, text []byte) *sim.Record {
	return &sim.Record{Kind: sim.RecPrint, Node: node, Data: text}
}

func TestLinesDontDependOnHowTheyAreWritten(t *testing.T) {
	output := []byte("任期 2\r\n\n  \n\tvotes\nno line break")
	for size := 1; size <= len(output); size++ {
		c := newCollector(2, 0, nil)
		for chunk := range slices.Chunk(output, size) {
			c.watch(printRecord(0, chunk))
			c.watch(printRecord(1, chunk))
		}
		c.watch(&sim.Record{Kind: sim.RecBoot, Node: 0, ID: 1})
		c.watch(printRecord(0, []byte("new program\n")))
		c.finish()

		want := [][]string{{"任期 2", "\tvotes", "no line break", "new program"}, {"任期 2", "\tvotes", "no line break"}}
		got := make([][]string, 2)
		for _, e := range c.entries {
			got[e.Node] = append(got[e.Node], e.Text.En)
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Fatalf("in writes of %d bytes (-want +got):\n%s", size, diff)
		}
	}
}

func TestALongOutputKeepsItsEnd(t *testing.T) {
	const lineBytes = 1<<11 - lineOverhead
	long := append(bytes.Repeat([]byte("x"), lineBytes), '\n')
	c := newCollector(1, 0, nil)
	for range maxOutput>>11 + 2 {
		c.addOutput(printRecord(0, long))
	}
	c.addOutput(printRecord(0, []byte("last\n")))
	c.finish()

	got := texts(c.entries)
	want := []string{"the log omits the first 3 lines that your code printed", "last"}
	if diff := cmp.Diff(want, []string{got[0], got[len(got)-1]}); diff != "" {
		t.Errorf("the first and the last row (-want +got):\n%s", diff)
	}
}

func TestALongLineIsCutBetweenCharacters(t *testing.T) {
	line := []byte(strings.Repeat("任", maxLine))
	c := newCollector(1, 0, nil)
	for chunk := range slices.Chunk(line, 1000) {
		c.addOutput(printRecord(0, chunk))
	}
	c.finish()

	want := LogRow{Kind: OutputRow, Text: i18n.Verbatim(strings.Repeat("任", maxLine/3))}
	want.Omitted = len(line) - len(want.Text.En)
	if diff := cmp.Diff(want, c.entries[0].LogRow); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// The simulator has one record for consecutive prints, although a variable can change between them.
func TestAChangeStandsBetweenThePrintsOfItsStep(t *testing.T) {
	c := newCollector(1, 0, nil)
	c.watch(&sim.Record{Kind: sim.RecTick})
	c.watch(printRecord(0, []byte("before\nafter\n")))
	c.finish()
	changed := entry{LogRow: LogRow{Kind: ChangeRow, Text: i18n.Verbatim("term=1")}, record: 0, printed: uint64(len("before\n"))}

	want := []string{"before", "term=1", "after"}
	if diff := cmp.Diff(want, texts(merge(c.entries, []entry{changed}))); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestAPanicKeepsItsMessageAndLosesItsTraceback(t *testing.T) {
	c := newCollector(1, 0, nil)
	c.firstStudentLine = func(string) string { return "raft/raft.go:42" }
	c.watch(printRecord(0, []byte("mine\npanic: 7\n\ngoroutine 1 [running]:\nmain.main()\n")))
	c.watch(&sim.Record{Kind: sim.RecFault})
	c.finish()

	if diff := cmp.Diff([]string{"mine", "panic: 7", "the program ends"}, texts(c.entries)); diff != "" {
		t.Fatalf("(-want +got):\n%s", diff)
	}
	if end := c.entries[2]; end.File != "raft/raft.go" || !slices.Equal(end.Lines, []int{42}) {
		t.Errorf("the program ends at %s:%v, want raft/raft.go:42", end.File, end.Lines)
	}
}
