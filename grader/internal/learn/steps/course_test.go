package steps

import (
	"go/format"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/submission"
)

func TestEveryYearHasACourse(t *testing.T) {
	isNoYear := func(edition string) bool { return !regexp.MustCompile(`-\d{4}$`).MatchString(edition) }
	var names []string
	for _, c := range Courses() {
		names = append(names, c.Name)
	}
	if want := slices.DeleteFunc(submission.Editions(), isNoYear); !slices.Equal(names, want) {
		t.Errorf("the courses are %v, want %v", names, want)
	}
	if len(names) > 9 {
		t.Error("grade watch offers the years on the keys 1 to 9")
	}
}

func TestConvertedCodeIsTidy(t *testing.T) {
	own := Folder(len(All()), "en")
	windows := Files{"raft/mine_test.go": "package raft\n", "exams/election/raft.go": "package raft\n"}
	for name, code := range own {
		windows[name] = "\ufeff" + strings.ReplaceAll(code, "\n", "\r\n")
	}

	for _, c := range Courses() {
		files := c.Convert(own)
		if len(files) != len(readProgram()) || !maps.Equal(files, c.Convert(windows)) {
			t.Errorf("%s has the files %v, or they depend on the line ends", c.Name, slices.Sorted(maps.Keys(files)))
		}
		for name, code := range files {
			formatted, err := format.Source([]byte(code))
			if err != nil {
				t.Errorf("%s: %s doesn't parse: %v\n%s", c.Name, name, err, code)
			} else if string(formatted) != code {
				t.Errorf("%s: %s is\n%s\nwant it formatted:\n%s", c.Name, name, code, formatted)
			}
			if strings.Contains(code, "raftlab.example") {
				t.Errorf("%s: %s still has our imports:\n%s", c.Name, name, code)
			}
		}
	}
}

// persister stands in for the file persister.go, which package raft has through 2024.
const persister = `package raft

type Persister struct{ raftstate, snapshot []byte }

func MakePersister() *Persister              { return &Persister{} }
func (ps *Persister) ReadRaftState() []byte { return ps.raftstate }
func (ps *Persister) ReadSnapshot() []byte  { return ps.snapshot }
func (ps *Persister) RaftStateSize() int    { return len(ps.raftstate) }
`

// util stands in for the course's util.go.
const util = "package raft\n\nconst Debug = false\n\nfunc DPrintf(format string, a ...interface{}) {}\n"

// extras is code that a learner may add in the exercises' module.
const extras = `package raft

import (
    "slices"
    "raftlab.example/lab/raftapi" // for raftapi.ApplyMsg
)

const Debug = true

func DPrintf(messages []raftapi.ApplyMsg) {
	for range slices.Backward(messages) {
	}
}
`

func TestHeaderHasTheExercisesGoVersion(t *testing.T) {
	version := strings.TrimSpace(strings.TrimPrefix(newerGo, "//go:build go"))
	if goMod := Skeleton()["go.mod"]; !strings.Contains(goMod, "\ngo "+version+"\n") {
		t.Errorf("the header says %s, but go.mod is:\n%s", version, goMod)
	}
}

// persisterSaves returns the methods with which the Persister of a year saves.
func persisterSaves(year string) string {
	const both = "(state, snapshot []byte) { ps.raftstate, ps.snapshot = state, snapshot }\n"
	switch {
	case year >= "2023":
		return "func (ps *Persister) Save" + both
	case year >= "2020":
		return "func (ps *Persister) SaveStateAndSnapshot" + both
	}
	return "func (ps *Persister) SaveRaftState(state []byte) { ps.raftstate = state }\n" +
		"func (ps *Persister) SaveSnapshot(snapshot []byte) { ps.snapshot = snapshot }\n"
}

// The converted code must compile with each year's go.mod and Persister, apply commands and survive a restart.
func TestConvertedCodeWorksInItsYear(t *testing.T) {
	for _, c := range Courses() {
		t.Run(c.Name, func(t *testing.T) {
			own := Folder(len(All()), "en")
			own["raft/extras.go"] = extras
			files := Files{c.Folder + "/util.go": util}
			maps.Copy(files, c.Convert(own))
			module, year, _ := strings.Cut(c.Name, "-")
			if year >= "2025" {
				files["src/go.mod"] = "module " + module + "\n\ngo 1.22\n"
			} else {
				files["src/raft/persister.go"] = persister + persisterSaves(year)
			}
			if "2021" <= year && year < "2025" {
				files["src/go.mod"] = "module " + module + "\n\ngo 1.15\n"
			}

			spec := grader.Spec{Match: regexp.MustCompile("^persistence/all_restart$"), Seeds: 1}
			failed, ran := failures(must(grader.Grade(t.Context(), compile(t, "raft", files), spec, grader.Options{})))
			if failed != nil || ran != 1 {
				t.Errorf("%d tests ran: %q", ran, failed)
			}
		})
	}
}
