package steps

// This file converts a learner's finished Raft to the layout of MIT's course. The differences between the years are
// data, which the website gets too (site/src/steps/course.ts).

import (
	"archive/zip"
	"bytes"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/raftlab/raftlab/internal/lab/courseyear"
)

// A Course describes how the Raft lab of one year of MIT's course differs from the exercises' program.
type Course struct {
	Name   string `json:"name"`   // the year as --edition names it, such as "6.5840-2025"
	Folder string `json:"folder"` // the folder of package raft in a checkout

	Header       string      `json:"header"`       // the text to put at the top of each file
	Replacements [][2]string `json:"replacements"` // pairs of old and new text, which are replaced in this order
	Added        string      `json:"added"`        // the declarations to append to raft.go
}

// newerGo gives a file the language version of the exercises' go.mod. The checkout's go.mod is missing, or says
// "go 1.15" or "go 1.22".
const newerGo = "//go:build go1.27\n\n"

// debugNames matches the names that the course's util.go declares. No other file of the course needs them.
var debugNames = regexp.MustCompile(`\b(?:Debug|DPrintf)\b`)

// Through 2024, the course declares ApplyMsg in raft.go, which the learner's file replaces.
const (
	applyMsg = `
// An ApplyMsg hands a committed command or a snapshot to the service.
type ApplyMsg struct {
	CommandValid bool
	Command      any
	CommandIndex int

	SnapshotValid bool
	Snapshot      []byte
	SnapshotTerm  int
	SnapshotIndex int
}
`
	condInstallSnapshot = `
// CondInstallSnapshot always agrees, because the applier sends snapshots and commands in order.
func (rf *Raft) CondInstallSnapshot(term, index int, snapshot []byte) bool { return true }
`
	declarations2016 = `
// An ApplyMsg hands a committed command or a snapshot to the service.
type ApplyMsg struct {
	Index   int
	Command any

	UseSnapshot   bool
	Snapshot      []byte
	SnapshotTerm  int
	SnapshotIndex int
}

// SaveStateAndSnapshot saves both, one after the other. This year's Persister can't do that in one step.
func (ps *Persister) SaveStateAndSnapshot(state, snapshot []byte) {
	ps.SaveRaftState(state)
	if len(snapshot) > 0 {
		ps.SaveSnapshot(snapshot)
	}
}
`
)

// Courses returns the years of the course, newest first.
func Courses() []Course {
	const module = `"raftlab.example/lab/`
	var modern []Course
	for _, year := range courseyear.WithTester() {
		modern = append(modern, Course{
			Name: year.Name, Folder: "src/" + year.Folder("raft"), Header: newerGo,
			Replacements: [][2]string{
				{module + `tester"`, `tester "6.5840/` + year.Tester + `"`},
				{module, `"6.5840/`},
			},
		})
	}

	classic := func(name, importPrefix, added string, more ...[2]string) Course {
		return Course{
			Name: name, Folder: "src/raft", Header: newerGo, Added: added,
			Replacements: append(more, [][2]string{
				{"raftapi.Raft", "*Raft"},
				{"raftapi.ApplyMsg", "ApplyMsg"},
				{"*tester.Persister   //", "*Persister          //"}, // keeps the comments of the struct Raft aligned
				{"tester.Persister", "Persister"},
				{module, `"` + importPrefix},
			}...),
		}
	}

	save := [2]string{"persister.Save(", "persister.SaveStateAndSnapshot("}
	return append(modern,
		classic("6.5840-2024", "6.5840/", applyMsg),
		classic("6.5840-2023", "6.5840/", applyMsg),
		classic("6.824-2022", "6.824/", applyMsg+condInstallSnapshot, save),
		classic("6.824-2021", "6.824/", applyMsg+condInstallSnapshot, save),
		classic("6.824-2020", "../", applyMsg, save),
		classic("6.824-2016", "", declarations2016, save,
			[2]string{module + `labgob"`, `"encoding/gob"`},
			[2]string{"labgob.", "gob."},
			[2]string{"CommandValid: true, ", ""},
			[2]string{"CommandIndex", "Index"},
			[2]string{"SnapshotValid", "UseSnapshot"}),
	)
}

// Convert returns the learner's package raft as files of a checkout of the course. It omits the learner's tests.
// If the learner has their own Debug or DPrintf, an empty util.go replaces the course's, which declares both.
func (c Course) Convert(own Files) Files {
	files := Files{}
	for name, old := range own {
		if ok, _ := path.Match("raft/*.go", name); !ok || strings.HasSuffix(name, "_test.go") {
			continue
		}

		// Go accepts a byte order mark only at the start of a file, where the header goes.
		code := strings.ReplaceAll(strings.TrimPrefix(old, "\ufeff"), "\r\n", "\n")
		for _, r := range c.Replacements {
			code = strings.ReplaceAll(code, r[0], r[1])
		}
		if name == "raft/raft.go" {
			code += c.Added
		}
		files[path.Join(c.Folder, path.Base(name))] = c.Header + dropUnusedImports(old, code)
	}

	util := path.Join(c.Folder, "util.go")
	if files[util] == "" && slices.ContainsFunc(slices.Collect(maps.Values(files)), debugNames.MatchString) {
		files[util] = "package raft\n"
	}
	return files
}

// Zip returns a zip archive of the files.
func (files Files) Zip() []byte {
	var b bytes.Buffer // writing to it can't fail
	w := zip.NewWriter(&b)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		header := &zip.FileHeader{Name: name, Method: zip.Deflate, Modified: time.Now()}
		must(must(w.CreateHeader(header)).Write([]byte(files[name])))
	}
	w.Close()
	return b.Bytes()
}
