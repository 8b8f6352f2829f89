package race

import (
	"fmt"
	"strings"

	"github.com/raftlab/raftlab/internal/racedetector"
)

// Place is a line in the student's code.
type Place struct {
	File string `json:"file"` // the path within the student's folder
	Line int    `json:"line"`
	Func string `json:"func"` // such as (*Raft).RequestVote
}

// Access is one of the two accesses of a race.
type Access struct {
	Write bool  `json:"write"`
	At    Place `json:"at"`
	// In names the library function or package that accesses the memory on behalf of the student's code, such as
	// labrpc.Call or labgob. It is empty if the student's code accesses the memory directly.
	In string `json:"in,omitempty"`
	// Stack contains the frames in the student's code, starting with the innermost one.
	Stack []Place `json:"stack"`
	// Entry tells how the goroutine entered the student's code. It is one of racedetector's Entry constants.
	Entry string `json:"entry"`
	// Started is the line where the student's code started the goroutine, for EntryGo and EntryTimer.
	Started *Place `json:"started,omitempty"`
}

// accessesOf converts the accesses of r to this package's type, and sorts them by file and line.
func accessesOf(r racedetector.Race) (list [2]Access) {
	for i, a := range r.Accesses {
		list[i] = Access{Write: a.Write, At: Place(a.At), In: a.In, Entry: a.Entry, Started: (*Place)(a.Started)}
		for _, p := range a.Stack {
			list[i].Stack = append(list[i].Stack, Place(p))
		}
	}
	if compareAccesses(list[0], list[1]) > 0 {
		list[0], list[1] = list[1], list[0]
	}
	return list
}

func compareAccesses(a, b Access) int {
	if byPlace := racedetector.Place(a.At).Compare(racedetector.Place(b.At)); byPlace != 0 {
		return byPlace
	}
	return strings.Compare(a.verb(), b.verb())
}

func (a Access) verb() string {
	if a.Write {
		return "Write"
	}
	return "Read"
}

// formatStacks returns the text for Race.Report.
func formatStacks(accesses [2]Access) string {
	var b strings.Builder
	frame := func(p Place) { fmt.Fprintf(&b, "\n  %s()\n      %s:%d", p.Func, p.File, p.Line) }
	b.WriteString("WARNING: DATA RACE")
	for _, a := range accesses {
		fmt.Fprintf(&b, "\n%s at:", a.verb())
		for _, p := range a.Stack {
			frame(p)
		}
		if a.Started != nil {
			b.WriteString("\nIts goroutine was created at:")
			frame(*a.Started)
		}
	}
	return b.String()
}
