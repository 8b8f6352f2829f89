// Package roles identifies the variables of a student's server that hold Raft's state: the term, the vote, the log and
// so on. The meaning of a variable is called its role. Students choose their own names and data structures.
//
// Mistaking one variable for another would put false statements into a report, so a name only makes a variable a
// candidate. [Infer] confirms the role if the variable's values agree with the server's visible behavior in at least
// two runs. For example, votedFor is accepted as the vote only if it matches the votes that the server's replies
// grant. Only a confirmed variable may be the basis for reporting a bug. Checks that need an unconfirmed variable are
// skipped.
//
// [Roles] is the result, and its [Layout] reads a server's [Log] from an execution trace. [Names] holds the patterns
// for the usual names. Package livecluster also uses these patterns, to choose the variables that the website draws.
// It reports no bugs based on them, so it confirms nothing, and asks the learner if the names are unclear.
package roles

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
)

type variable = exectrace.Variable

// Roles identifies the variables that hold Raft's state in one program. In the zero value, all are unknown.
type Roles struct {
	// The student's variables for currentTerm, votedFor, the role (leader or not), commitIndex and matchIndex. Each is
	// "" unless the variable's values matched the server's behavior in the observed runs.
	Term, Vote, Role, Commit, Match variable
	Leader                          int64 // the value that the student's role variable has in a leader
	Layout                          Layout
	// SameIndexes is set if log indexes in messages equal the indexes that Start returns.
	SameIndexes bool
	// CommitIsAhead is set if the likely commitIndex starts above 0. It may then mean the next entry to commit, and so
	// may leaderCommit. Neither shows that an entry is committed, and Commit is "".
	CommitIsAhead bool

	// Named holds a best guess for each part of Raft's state: the confirmed variable if there is one, or else the
	// variable with the most likely name. Use these guesses only to find relevant source lines, never as evidence of a
	// bug.
	Named struct{ Term, Vote, Role, Commit, Applied, Match, Next, Log, Base, Snapshot, SnapshotTerm variable }

	anyAccepted bool // Start accepted a command, so the runs contain log entries
	logKnown    bool // Layout is confirmed, including after snapshots if the runs take any
}

// Complete reports whether enough variables are identified that tracing more runs is unlikely to help.
func (r *Roles) Complete() bool {
	elections := r.Term != "" && r.Role != ""
	// More runs can't confirm indexes that count in another way.
	indexes := r.CommitIsAhead || (r.Commit != "" && r.Match != "")
	replication := r.logKnown && indexes
	return elections && (replication || !r.anyAccepted)
}

// StateStruct is for servers that keep both the term and the log in a nested struct. It returns the field path of that
// struct, such as "state.", or "" if there is none.
func (r *Roles) StateStruct() string {
	term := string(r.Named.Term)
	for i := strings.LastIndexByte(term, '.'); i > 0; i = strings.LastIndexByte(term[:i], '.') {
		if strings.HasPrefix(string(r.Named.Log), term[:i+1]) {
			return term[:i+1]
		}
	}
	return ""
}

// Persistent reports whether a variable must survive a restart (Figure 2 and §7).
func (r *Roles) Persistent(v variable) bool {
	n := r.Named
	return slices.Contains([]variable{n.Term, n.Vote, n.Log, n.Base, n.Snapshot, n.SnapshotTerm}, v)
}

// DescribeUnrecognized returns one sentence that names the parts of Raft's state for which no variable was found, or
// nil. It leaves out a variable that has a usual name but wasn't confirmed, because the bug itself may prevent that.
func (r *Roles) DescribeUnrecognized() []i18n.Text {
	var names []string
	add := func(v variable, name string) {
		if v == "" {
			names = append(names, name)
		}
	}
	add(r.Named.Term, "currentTerm")
	add(r.Named.Role, "role")
	add(r.Named.Vote, "votedFor")
	if r.anyAccepted {
		add(r.Named.Log, "log")
		add(r.Named.Commit, "commitIndex")
		add(r.Named.Match, "matchIndex")
		add(r.Named.Next, "nextIndex")
		add(r.Named.Applied, "lastApplied")
	}

	if names == nil {
		return nil
	}
	return []i18n.Text{i18n.Sprintf("Variables that grade couldn't recognize and check: %s.",
		"grade 未能识别、因而没有检查的变量：%s。", strings.Join(names, ", "))}
}

// HasSnapshots reports whether any server takes a snapshot during the run.
func HasSnapshots(t *exectrace.Trace) bool {
	for at := range t.Marks {
		// rec.More holds the snapshot that a server saved.
		if rec := t.Record(at); rec != nil && len(rec.More) > 0 {
			return true
		}
		if s := t.Statement(at); s != nil && s.Function.Name.Name == "Snapshot" {
			return true
		}
	}
	return false
}
