package racedetector

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/sim"
)

// A Race is a pair of accesses to a variable that nothing orders. At least one of them writes.
type Race struct {
	Variable string `json:"variable"`           // such as rf.log or votes; "" if it is unknown
	Declared *Place `json:"declared,omitempty"` // nil for a field
	// Accesses begins with the one that more likely needs a change. It is zero if a course withholds lines.
	Accesses [2]Access `json:"accesses,omitzero"`
	// Others has further lines that race on the variable, and hold no lock.
	Others []Place   `json:"others,omitempty"`
	Advice i18n.Text `json:"advice"`
	// Shared has the lines that hand the variable to a message or a goroutine, if grade vet has found them.
	Shared []Place `json:"shared,omitempty"`

	Test   string   `json:"test"` // as part/test
	Seed   uint64   `json:"seed"`
	Server int      `json:"server"` // -1 if it was a client
	Client int      `json:"client"` // -1 if it was a server
	Time   sim.Time `json:"time"`   // of the later access
}

// An Access is one side of a race.
type Access struct {
	Write bool   `json:"write"`
	At    Place  `json:"at"`
	Near  bool   `json:"near,omitempty"` // the line is only close to the access
	Text  string `json:"text"`           // of the line
	// In is what the line calls to use the memory, such as labrpc.Call. It is empty if the line itself does.
	In      string  `json:"in,omitempty"`
	Stack   []Place `json:"stack"`             // in the student's code, from At on
	Entry   string  `json:"entry"`             // what runs the goroutine
	Started *Place  `json:"started,omitempty"` // the go statement, or where the timer was set
	Locks   []Lock  `json:"locks,omitempty"`
	// What says who makes the access, and with which locks.
	What i18n.Text `json:"what"`

	encodesReply bool // the kit makes the access, and At is the first line of the handler
	onChannel    bool // the access is a send, or a close if Write is set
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

// A Lock is a lock that a goroutine has taken, and not yet released.
type Lock struct {
	Name    string `json:"name"`
	Reading bool   `json:"reading,omitempty"` // with RLock
}

// Values of Access.Entry. Package grader/race explains them.
const (
	EntryMake     = "Make"
	EntryRPC      = "RPC"
	EntryStart    = "Start"
	EntrySnapshot = "Snapshot"
	EntryGetState = "GetState"
	EntryMaker    = "maker"
	EntryCall     = "call"
	EntryTimer    = "timer"
	EntryGo       = "go"
)

// Values of Access.In.
const (
	inCall  = "labrpc.Call"
	inCodec = "labgob"
)

// InCall reports whether an RPC makes the access. It reads its arguments, and writes its reply.
func (a Access) InCall() bool { return a.In == inCall }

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
	maxVariables = 30
	maxOthers    = 20
)

// ByVariable returns the clearest race on each variable, with the lines of the others that hold no lock.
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

// clarityRank is lowest if both lines are certain, and one of them shows which lock to take.
func (r Race) clarityRank() int {
	switch {
	case r.Variable == "" || r.Accesses[0].Near || r.Accesses[1].Near:
		return 2
	case r.Accesses[1].Locks == nil:
		return 1
	}
	return 0
}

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

// AddShared adds a line to r.Shared.
func (r *Race) AddShared(file string, line int) {
	if p := (Place{File: file, Line: line}); !slices.Contains(r.Shared, p) && len(r.Shared) < maxOthers {
		r.Shared = append(slices.Clip(r.Shared), p)
	}
}

// HasLine reports whether a line makes one of the accesses, or has led to one.
func (r Race) HasLine(file string, line int) bool {
	return slices.ContainsFunc(slices.Concat(r.Accesses[0].Stack, r.Accesses[1].Stack, r.Others), Place{File: file, Line: line}.sameLine)
}

// Sides returns the accesses, or nil after WithoutLines.
func (r Race) Sides() []Access {
	if r.Accesses[0].At.File == "" {
		return nil
	}
	return r.Accesses[:]
}

// WithoutLines returns the race for a course that withholds lines.
func (r Race) WithoutLines() Race {
	r.Declared = nil
	r.Accesses = [2]Access{}
	r.Others = nil
	r.Shared = nil
	return r
}
