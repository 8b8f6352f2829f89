package livecluster

import (
	"go/types"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/analysis/roles"
)

// A Meaning is something that the stage draws, with the variable that holds it.
type Meaning struct {
	// Name is "log", "entryTerm", "vote", "commit", "snapshot", "candidate" or "timer".
	Name string `json:"name"`
	// Chosen is one of Options, or "" if nothing is drawn.
	Chosen  string   `json:"chosen"`
	Options []string `json:"options"`
	// Open is set if neither the code nor the learner has settled it.
	Open bool `json:"open"`
}

// A layout says how to read a server's variables. Names are "" if they are unknown.
type layout struct {
	meanings                           []Meaning
	log, vote, commit, snapshot, timer string
	currentTerm                        string
	role, candidate                    string            // a variable and its value
	roleNames                          map[string]string // names of constants, by value
	// An entry has so many fields. The others are positions among them, or -1.
	entryFields, termPos, indexPos, commandPos int
	termField, commandField                    string
}

// usualNames has the names that leave no doubt about a meaning.
var usualNames = map[string]roles.Names{
	"log": roles.LogNames, "entryTerm": roles.EntryTermNames, "vote": roles.VoteNames, "commit": roles.CommitNames,
	"snapshot": roles.BaseNames, "candidate": roles.CandidateNames, "timer": roles.TimerNames,
}

// choose settles a meaning by the learner's answer, or by the only option with a usual name.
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
		m.Open = !answered || answer != ""
	}
	l.meanings = append(l.meanings, m)
	return m.Chosen
}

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

	// GetState usually has the term, so it isn't worth a question to the learner.
	if len(terms) == 1 {
		l.currentTerm = terms[0]
	}

	// A number with the usual name of one meaning is no option for another.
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
		l.commit, l.snapshot = number("commit"), number("snapshot")
	}
	l.vote, l.timer = number("vote"), l.choose("timer", times, answers)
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

// readEntry finds the fields of a log's entries.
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
			l.commandPos, l.commandField = len(names), f.Name()
		}
		names = append(names, f.Name())
	}
	l.termField = l.choose("entryTerm", numbers, answers, numbers...)
	l.termPos = slices.Index(names, l.termField)
}

// formatValue returns a value as the code spells it.
func (l *layout) formatValue(field, value string) string {
	if name, ok := l.roleNames[value]; ok && field == l.role {
		return name
	}
	return value
}

// entryOf returns the elements of a slice of structs, or nil for another type.
func entryOf(t types.Type) *types.Struct {
	if list, ok := t.Underlying().(*types.Slice); ok {
		return structOf(list.Elem())
	}
	return nil
}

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
