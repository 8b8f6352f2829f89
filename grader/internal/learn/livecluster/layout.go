package livecluster

// This file decides which fields of the student's server struct hold the log, the vote, the commit index and so on. It
// goes by the fields' types and names, and leaves unclear cases for the learner to answer.

import (
	"go/types"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/roles"
)

// A Meaning is a piece of Raft's state that the website draws, together with the variable that holds it.
type Meaning struct {
	// Name is "log", "entryTerm", "vote", "commit", "snapshot", "candidate" or "timer".
	Name string `json:"name"`
	// Chosen is the element of Options that the website draws, or "" if none is chosen.
	Chosen string `json:"chosen"`
	// Options lists the variables with a suitable type. For "candidate", an option is a variable with a value, such as
	// "state = Candidate".
	Options []string `json:"options"`
	// Open means that the learner should be asked to choose an option, because the variable names are not conclusive
	// and the learner has not answered yet.
	Open bool `json:"open"`
}

// A layout describes where a student's server keeps its Raft state. A name is "" if the variable is unknown.
type layout struct {
	meanings []Meaning

	// The names of the variables. snapshot is the variable with the last index that the snapshot covers.
	log, vote, commit, snapshot, timer string
	currentTerm                        string

	// role is the name of the variable that holds the server's role. candidate is the printed value of that variable
	// while the server is a candidate.
	role, candidate string
	roleNames       map[string]string // the names of the role constants, by printed value

	// entryFields is the number of fields in the student's struct for a log entry. The other three are indexes of its
	// fields, or -1 if missing. For struct{Term int; Command any}, termPos is 0, commandPos is 1, and indexPos is -1.
	entryFields, termPos, indexPos, commandPos int
	termField, commandField                    string // the names of a log entry's term and command fields
}

// usualNames maps a Meaning's name to the conventional variable names that identify it, such as votedFor for "vote".
var usualNames = map[string]roles.Names{
	"log": roles.LogNames, "entryTerm": roles.EntryTermNames, "vote": roles.VoteNames, "commit": roles.CommitNames,
	"snapshot": roles.BaseNames, "candidate": roles.CandidateNames, "timer": roles.TimerNames,
}

// choose decides which variable among `options` holds one piece of Raft's state, such as the "vote", and records the
// decision in l.meanings. It returns the first of these that exists, or else "":
//   - the option that the learner chose in `answers`;
//   - the only option with a conventional name, such as votedFor;
//   - the only element of `fallback`.
func (l *layout) choose(name string, options []string, answers map[string]string, fallback ...string) string {
	if len(options) == 0 {
		return ""
	}

	m := Meaning{Name: name, Options: options}
	named := slices.DeleteFunc(slices.Clone(options), func(o string) bool { return !usualNames[name].Match(o) })
	answer, answered := answers[name]
	switch {
	case slices.Contains(options, answer):
		m.Chosen = answer
	case len(named) == 1:
		m.Chosen = named[0]
	case len(fallback) == 1:
		m.Chosen = fallback[0]
	default:
		// The answer "" means that the program has no variable for this purpose. Any other answer names a variable
		// that is no longer an option, so the learner is asked again.
		m.Open = !answered || answer != ""
	}
	l.meanings = append(l.meanings, m)
	return m.Chosen
}

// inferLayout returns the layout of the server's struct. The map `answers` contains the variables that the learner
// chose, by Meaning.Name.
func (s *source) inferLayout(answers map[string]string) *layout {
	l := &layout{meanings: []Meaning{}, roleNames: map[string]string{}}
	var lists, numbers, times, states, terms []string
	for _, v := range s.variables {
		switch t := v.field.Type(); {
		case entryOf(t) != nil:
			lists = append(lists, v.name)
		case isInteger(t) && roles.IsTerm("."+v.name):
			terms = append(terms, v.name)
		case isInteger(t) && !roles.OtherNames.Match(v.name):
			numbers = append(numbers, v.name)
		case s.times[v.field]:
			times = append(times, v.name)
		}
		if constants := s.constants(v.name); len(constants) > 1 {
			for _, c := range constants {
				states = append(states, v.name+" = "+c.name)
			}
		}
	}

	// GetState usually provides the term, so the learner is never asked about this variable.
	if len(terms) == 1 {
		l.currentTerm = terms[0]
	}

	// The function `number` chooses among the integer variables. It leaves out a variable whose name indicates another
	// purpose: for example, commitIndex is not offered as the vote.
	number := func(name string) string {
		return l.choose(name, slices.DeleteFunc(slices.Clone(numbers), func(n string) bool {
			return slices.ContainsFunc([]string{"vote", "commit", "snapshot"}, func(other string) bool {
				return other != name && usualNames[other].Match(n)
			})
		}), answers)
	}

	l.log = l.choose("log", lists, answers)
	if l.log != "" {
		l.readEntry(entryOf(s.fields[l.log].Type()), answers)
		l.commit = number("commit")
		l.snapshot = number("snapshot")
	}
	l.vote = number("vote")
	l.timer = l.choose("timer", times, answers)

	var candidate string
	l.role, candidate, _ = strings.Cut(l.choose("candidate", states, answers), " = ")
	for _, c := range s.constants(l.role) {
		l.roleNames[c.value] = c.name
		if c.name == candidate {
			l.candidate = c.value
		}
	}
	return l
}

// readEntry finds the term, the index and the command among the fields of the log entry struct.
func (l *layout) readEntry(entry *types.Struct, answers map[string]string) {
	var names, numbers []string
	l.entryFields = entry.NumFields()
	l.indexPos = -1
	l.commandPos = -1
	for f := range entry.Fields() {
		switch {
		case isInteger(f.Type()) && roles.EntryIndexNames.Match(f.Name()):
			l.indexPos = len(names)
		case isInteger(f.Type()):
			numbers = append(numbers, f.Name())
		case types.IsInterface(f.Type()):
			l.commandPos = len(names)
			l.commandField = f.Name()
		}
		names = append(names, f.Name())
	}

	l.termField = l.choose("entryTerm", numbers, answers, numbers...)
	l.termPos = slices.Index(names, l.termField)
}

// formatValue returns a variable's value for display. A role is replaced by the name of its constant.
func (l *layout) formatValue(field, value string) string {
	if name, ok := l.roleNames[value]; ok && field == l.role {
		return name
	}
	return value
}

// entryOf returns the struct type S if t is []S or []*S, and nil otherwise.
func entryOf(t types.Type) *types.Struct {
	if list, ok := t.Underlying().(*types.Slice); ok {
		return structOf(list.Elem())
	}
	return nil
}

// structOf returns the struct type S if t is S or *S, and nil otherwise.
func structOf(t types.Type) *types.Struct {
	if p, ok := t.Underlying().(*types.Pointer); ok {
		t = p.Elem()
	}
	s, _ := t.Underlying().(*types.Struct)
	return s
}

func isInteger(t types.Type) bool {
	b, ok := t.Underlying().(*types.Basic)
	return ok && b.Info()&types.IsInteger != 0
}
