package racedetector

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// A Race is a pair of unsynchronized accesses to the same variable. At least one of them is a write.
type Race struct {
	Variable string `json:"variable"`           // such as rf.log or votes; "" if it is unknown
	Declared *Place `json:"declared,omitempty"` // the variable's declaration; nil for a struct field
	// Accesses contains the two accesses. The first is more likely to need a fix. Both are zero if the instructor
	// hides source lines from students.
	Accesses [2]Access `json:"accesses,omitzero"`
	// Others lists further lines that race on the same variable without holding a lock.
	Others []Place   `json:"others,omitempty"`
	Advice i18n.Text `json:"advice"`
	// Shared lists the lines that put the variable into an RPC message or hand it to a goroutine. They come from the
	// static checks of "grade vet".
	Shared []Place `json:"shared,omitempty"`

	Test   string   `json:"test"` // as part/test
	Seed   uint64   `json:"seed"`
	Server int      `json:"server"` // -1 if the race is in a client
	Client int      `json:"client"` // -1 if the race is in a server
	Time   sim.Time `json:"time"`   // the virtual time of the later access
}

// An Access is one side of a race.
type Access struct {
	Write bool   `json:"write"`
	At    Place  `json:"at"`
	Near  bool   `json:"near,omitempty"` // the exact line is unknown, and At is a line nearby
	Text  string `json:"text"`           // the source text of the line that At refers to
	// In is the function or package that accesses the memory on behalf of the line, such as labrpc.Call. It is empty
	// if the line accesses the memory directly.
	In      string  `json:"in,omitempty"`
	Stack   []Place `json:"stack"`             // the frames in the student's code, starting with At
	Entry   string  `json:"entry"`             // how the goroutine entered the student's code, such as EntryRPC
	Started *Place  `json:"started,omitempty"` // the go statement, or where the timer was set
	Locks   []Lock  `json:"locks,omitempty"`
	// What is a sentence for the report, such as "The RPC handler RequestVote reads it without a lock."
	What i18n.Text `json:"what"`

	encodesReply bool // the access encodes the reply after an RPC handler returned; At is the handler's first line
	onChannel    bool // the access is a channel send, or a close if Write is set
}

// A Place is a line of the student's code.
type Place struct {
	File string `json:"file"`
	Line int    `json:"line"`
	Func string `json:"func,omitempty"` // such as (*Raft).RequestVote
}

func (p Place) String() string { return fmt.Sprintf("%s:%d", p.File, p.Line) }

// Compare orders places by their files and lines.
func (p Place) Compare(other Place) int {
	return cmp.Or(cmp.Compare(p.File, other.File), cmp.Compare(p.Line, other.Line))
}

func (p Place) sameLine(other Place) bool { return p.Compare(other) == 0 }

// A Lock is a lock that a goroutine holds during an access.
type Lock struct {
	Name    string `json:"name"`
	Reading bool   `json:"reading,omitempty"` // the lock was taken with RLock
}

// Values of Access.Entry. EntryMake, EntryStart, EntrySnapshot and EntryGetState mean that the grader called the Raft
// function of that name.
const (
	EntryMake     = "Make"
	EntryRPC      = "RPC" // an RPC handler
	EntryStart    = "Start"
	EntrySnapshot = "Snapshot"
	EntryGetState = "GetState"
	EntryMaker    = "maker" // the constructor of a service, a clerk or a lock
	EntryCall     = "call"  // an operation of a client, or a method of a server
	EntryTimer    = "timer" // a callback of time.AfterFunc
	EntryGo       = "go"    // a go statement in the student's code
)

// Values of Access.In.
const (
	inCall  = "labrpc.Call"
	inCodec = "labgob"
)

// InCall reports whether the access happens inside labrpc's Call, which reads the arguments and writes the reply.
func (a Access) InCall() bool { return a.In == inCall }

// sameVariable reports whether two races are on the same variable. Unnamed variables count as the same if the first
// accesses are in the same line.
func (r Race) sameVariable(other Race) bool {
	if r.Variable == "" {
		return other.Variable == "" && r.Accesses[0].At.sameLine(other.Accesses[0].At)
	}
	if r.Declared == nil || other.Declared == nil {
		return r.Variable == other.Variable && r.Declared == other.Declared
	}
	return r.Variable == other.Variable && *r.Declared == *other.Declared
}

// SameLines reports whether two races have the same variable and the same accesses.
func (r Race) SameLines(other Race) bool {
	same := func(a, b Access) bool { return a.At.sameLine(b.At) && a.Write == b.Write }
	return r.sameVariable(other) && same(r.Accesses[0], other.Accesses[0]) && same(r.Accesses[1], other.Accesses[1])
}

// Limits for the result of ByVariable.
const (
	maxVariables = 30 // the number of races
	maxOthers    = 20 // the length of Race.Others, and of Race.Shared
)

// ByVariable returns one race for each variable, choosing the race that is easiest to understand. If the variable's
// other races access it without a lock, those lines are added to the field Others of the chosen race.
func ByVariable(all []Race) (list []Race) {
	all = slices.Clone(all)
	slices.SortStableFunc(all, func(a, b Race) int { return cmp.Compare(a.clarityRank(), b.clarityRank()) })
	for _, r := range all {
		if i := slices.IndexFunc(list, r.sameVariable); i >= 0 {
			list[i].mergeLines(r)
		} else if len(list) < maxVariables {
			r.Others = slices.Clone(r.Others)
			list = append(list, r)
		}
	}
	return list
}

// clarityRank ranks races by how easy they are to understand. The best rank, 0, means that the variable and both lines
// are known, and that one access holds a lock and so shows which lock to take.
func (r Race) clarityRank() int {
	switch {
	case r.Variable == "" || r.Accesses[0].Near || r.Accesses[1].Near:
		return 2
	case r.Accesses[1].Locks == nil:
		return 1
	}
	return 0
}

// mergeLines adds the lines of another race on the same variable to r.Others and r.Shared.
func (r *Race) mergeLines(other Race) {
	places := slices.Clone(other.Others)
	for _, a := range other.Accesses {
		if a.Locks == nil && !a.Near {
			places = append(places, a.At)
		}
	}

	for _, p := range places {
		shown := p.sameLine(r.Accesses[0].At) || p.sameLine(r.Accesses[1].At) || slices.ContainsFunc(r.Others, p.sameLine)
		if !shown && len(r.Others) < maxOthers {
			r.Others = append(r.Others, p)
		}
	}
	slices.SortFunc(r.Others, Place.Compare)

	for _, p := range other.Shared {
		r.AddShared(p.File, p.Line)
	}
}

// AddShared adds a line to r.Shared, unless the list already contains it or is full.
func (r *Race) AddShared(file string, line int) {
	if p := (Place{File: file, Line: line}); !slices.Contains(r.Shared, p) && len(r.Shared) < maxOthers {
		r.Shared = append(slices.Clip(r.Shared), p)
	}
}

// HasLine reports whether a line is in the stack of either access, or in r.Others.
func (r Race) HasLine(file string, line int) bool {
	places := slices.Concat(r.Accesses[0].Stack, r.Accesses[1].Stack, r.Others)
	return slices.ContainsFunc(places, Place{File: file, Line: line}.sameLine)
}

// Sides returns the two accesses, or nil if WithoutLines removed them.
func (r Race) Sides() []Access {
	if r.Accesses[0].At.File == "" {
		return nil
	}
	return r.Accesses[:]
}

// WithoutLines returns a copy without source locations, for instructors who hide them from students.
func (r Race) WithoutLines() Race {
	r.Declared = nil
	r.Accesses = [2]Access{}
	r.Others = nil
	r.Shared = nil
	return r
}
