package host

import (
	"math"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/sim"
)

// Programs can write files. Their directory is empty after every boot.
func TestServersWriteToTheirOwnFiles(t *testing.T) {
	m := compileGuest(t, "probe", Options{})
	for range 2 { // boot twice
		d := drive(t, m, sim.BootInfo{}, 1).start("logfiles").run(10 * sim.Millisecond)
		for _, want := range []string{
			"note before: true ",
			`print true "\[raftlab: logs/raft.log is a file in memory: it is gone when this server ends\]`,
			"note closed: <nil>",
			`note read: "one\\ntwo\\n" <nil>`,
			`note middle: "1xy"`,
			"note exclusive: .*File exists",
			"note rename: <nil>",
			"note stat: 6 true <nil>",
			"note mkdir: <nil>, again .*File exists",
			"note entry: b.txt false\n[^\n]*note entry: logs true\n[^\n]*note entry: x true\n",
			"note not empty: .*Directory not empty",
			"note removed: <nil> <nil> .*No such file[^\\n]*",
			"note temporary: true <nil>",
			"note passwd: .*No such file[^\\n]*",
			"note read a folder: .*Is a directory",
			"respond 1: ",
		} {
			d.want(want)
		}
		if d.fault != nil {
			t.Errorf("the server ended: %s", d.fault.Data)
		}
	}
}

// Writes fail when the file system is full. The output contains one notice about it, and the server continues.
func TestFileSizeIsLimited(t *testing.T) {
	d := drive(t, compileGuest(t, "probe", Options{}), sim.BootInfo{}, 1).start("fillfiles").run(10 * sim.Millisecond)
	d.want("note 8 write big.log: No space[^\n]*").want("note 8388608 bytes, then <nil>").want("respond 1: ")
	if n := strings.Count(d.text(), "files are full"); n != 1 || d.fault != nil {
		t.Errorf("said %d times that the files are full; fault %v:\n%s", n, d.fault, d.text())
	}

	d = drive(t, compileGuest(t, "probe", Options{}), sim.BootInfo{}, 1).start("manyfiles").run(10 * sim.Millisecond)
	d.want("note last: open last: .*").want("respond 1: ")
}

// unmetered is a fake WebAssembly instance that has no budget for computation ("fuel"). It lets tests call host
// functions without a program.
type unmetered struct{ instance }

func (unmetered) fuel() int64   { return 0 }
func (unmetered) setFuel(int64) {}

func TestHugeFileOffsetsFindNoSpace(t *testing.T) {
	const fd = fdRoot + 1
	p := &process{instance: unmetered{}}
	p.files.open = map[uint32]*handle{fd: {node: &node{}, write: true}}
	p.files.size = 1 // the size of another file
	m := make(memory, 16)
	m.put32(4, 8) // the I/O vector at address 0 describes 8 bytes

	if got := fdPwrite(p, m, []uint64{fd, 0, 1, math.MaxInt64, 8}); got != errNoSpace {
		t.Errorf("write: got error %d, want %d", got, errNoSpace)
	}
	if got := fdFilestatSetSize(p, m, []uint64{fd, math.MaxInt64}); got != errNoSpace {
		t.Errorf("truncate: got error %d, want %d", got, errNoSpace)
	}
}
