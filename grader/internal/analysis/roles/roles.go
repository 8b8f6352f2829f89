// Package roles says what the variables of a student's server stand for. It is the only package that does.
//
// A name only makes a variable a candidate. Its role is established if its values agree with what the server has
// shown to the outside in several runs. Only such a variable may be the basis of an accusation.
package roles

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/analysis/exectrace"
)

type variable = exectrace.Variable

// Roles has the variables of one program. The zero value knows none.
type Roles struct {
	// The runs have confirmed these variables. Each is "" if none agrees with them.
	Term, Vote, Role, Commit, Match variable
	Leader                          int64 // the value of Role
	Layout                          Layout
	// SameIndexes means that messages number the entries as Start does.
	SameIndexes bool

	// Named has the confirmed variables, or else those with the usual names. They only lead to lines.
	Named struct{ Term, Vote, Role, Commit, Applied, Match, Next, Log, Base, Snapshot, SnapshotTerm variable }

	anyAccepted bool // Start has accepted one, so the runs can show the log
	logKnown    bool // also after the snapshots that the runs have
}

// Complete reports whether further runs are unlikely to confirm more.
func (r *Roles) Complete() bool {
	elections := r.Term != "" && r.Role != ""
	replication := r.logKnown && r.Commit != "" && r.Match != ""
	return elections && (replication || !r.anyAccepted)
}

// StateStruct returns the path of a struct within the server that holds both the term and the log, such as
// "state.". It returns "" if there is none.
func (r *Roles) StateStruct() string {
	term := string(r.Named.Term)
	for i := strings.LastIndexByte(term, '.'); i > 0; i = strings.LastIndexByte(term[:i], '.') {
		if strings.HasPrefix(string(r.Named.Log), term[:i+1]) {
			return term[:i+1]
		}
	}
	return ""
}

// Persistent reports whether a restart must bring a variable back (Figure 2 and §7).
func (r *Roles) Persistent(v variable) bool {
	n := r.Named
	return slices.Contains([]variable{n.Term, n.Vote, n.Log, n.Base, n.Snapshot, n.SnapshotTerm}, v)
}

// Gaps returns a sentence for each variable that the runs have not confirmed, with the checks that need it.
func (r *Roles) Gaps() (notes []i18n.Text) {
	add := func(missing bool, en, zh string) {
		if missing {
			notes = append(notes, i18n.New(en, zh))
		}
	}
	add(r.Term == "", "No variable was recognized as the current term, so changes of variables were not checked.",
		"没有识别出表示当前任期的变量，因此没有检查变量的变化。")
	if r.Term == "" {
		return notes
	}
	add(r.Role == "", "No variable was recognized as the role, so a leader's log and commits were not checked.",
		"没有识别出表示角色的变量，因此没有检查领导者的日志和提交。")
	add(r.Vote == "", "No variable was recognized as votedFor, so votes were not compared before and after a restart.",
		"没有识别出 votedFor，因此没有比较重启前后的投票。")
	if r.anyAccepted {
		add(!r.logKnown, "The log was not recognized among the variables, so its changes were not checked.",
			"没有在变量中识别出日志，因此没有检查日志的变化。")
		add(r.Commit == "", "No variable was recognized as commitIndex, so its changes were not checked.",
			"没有识别出 commitIndex，因此没有检查它的变化。")
		add(r.Match == "", "No variable was recognized as matchIndex, so it was not compared with the followers' replies.",
			"没有识别出 matchIndex，因此没有把它与跟随者的回复比较。")
	}
	return notes
}

// HasSnapshots reports whether a server of a run takes a snapshot.
func HasSnapshots(t *exectrace.Trace) bool {
	for at := range t.Marks {
		if rec := t.Record(at); rec != nil && len(rec.More) > 0 {
			return true
		}
		if s := t.Statement(at); s != nil && s.Function.Name.Name == "Snapshot" {
			return true
		}
	}
	return false
}
