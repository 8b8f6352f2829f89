package explain

import (
	"fmt"
	"strings"

	"github.com/raftlab/raftlab/internal/racedetector"
)

// RacePlace is a line in the student's code.
type RacePlace struct {
	File string `json:"file"` // the path within the student's folder
	Line int    `json:"line"`
	Func string `json:"func"` // such as (*Raft).RequestVote
}

// RaceAccess is one of the two accesses of a race.
type RaceAccess struct {
	Write bool      `json:"write"`
	At    RacePlace `json:"at"`
	// In names the library function or package that accesses the memory on behalf of the student's code, such as
	// labrpc.Call or labgob. It is empty if the student's code accesses the memory directly.
	In string `json:"in,omitempty"`
	// Stack contains the frames in the student's code, starting with the innermost one.
	Stack []RacePlace `json:"stack"`
	// Entry tells how the goroutine entered the student's code. It is one of racedetector's Entry constants.
	Entry string `json:"entry"`
	// Started is the line where the student's code started the goroutine, for EntryGo and EntryTimer.
	Started *RacePlace `json:"started,omitempty"`
}

// accessesOf converts the accesses of r to this package's type, and sorts them by file and line.
func accessesOf(r racedetector.Race) (list [2]RaceAccess) {
	for i, a := range r.Accesses {
		list[i] = RaceAccess{Write: a.Write, At: RacePlace(a.At), In: a.In, Entry: a.Entry, Started: (*RacePlace)(a.Started)}
		for _, p := range a.Stack {
			list[i].Stack = append(list[i].Stack, RacePlace(p))
		}
	}
	if compareAccesses(list[0], list[1]) > 0 {
		list[0], list[1] = list[1], list[0]
	}
	return list
}

func compareAccesses(a, b RaceAccess) int {
	if byPlace := racedetector.Place(a.At).Compare(racedetector.Place(b.At)); byPlace != 0 {
		return byPlace
	}
	return strings.Compare(a.verb(), b.verb())
}

func (a RaceAccess) verb() string {
	if a.Write {
		return "Write"
	}
	return "Read"
}

// formatStacks returns the text for Race.Report.
func formatStacks(accesses [2]RaceAccess) string {
	var b strings.Builder
	frame := func(p RacePlace) { fmt.Fprintf(&b, "\n  %s()\n      %s:%d", p.Func, p.File, p.Line) }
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
