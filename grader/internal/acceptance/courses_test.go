package acceptance

// This file tests submissions from courses other than MIT's current one, and how the grader finds the student's code
// in unusual folder layouts.

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/acceptance/solutions"
	"github.com/raftlab/raftlab/grader/submission"
)

// otherCourse is the example lab from the instructors' guide, for a course whose Raft interface differs from MIT's.
var otherCourse = os.DirFS("../../../docs/instructors/other-course")

// The built-in labs grade courses that were derived from MIT's, without any configuration.
func TestDescendantsOfMIT(t *testing.T) {
	t.Parallel()
	asIn2016 := []string{
		`CommandValid: +true,`, "", `CommandValid bool`, "UseSnapshot bool", `CommandIndex`, "Index",
		`"[^"]*/labgob"`, `labgob "encoding/gob"`,
	}
	raftkv := checkout("kvraft2024").with("package kvraft", "package raftkv")

	for _, c := range []struct {
		name, lab string
		files     source
		// match is a regular expression for the tests to run. edition is the course year that the grader must detect.
		// absent lists the parts of the lab that don't exist in that year.
		match, edition, absent string
	}{
		{"ApplyMsg of 2016", "raft", checkout("y2020").with(asIn2016...), "/basic$", "6.824-2016", "compaction"},
		{"third lab", "raft", checkout("y2020").with("Election2A", "Election3A"), "/basic$", "6.824-2020", "compaction"},
		{
			"no disk", "raft", folder("other-course").with(
				`"github.com/cmu440/rpc"`, `rpc "labrpc"`, "NewPeer", "Make", "PutCommand", "Start", "ApplyCommand", "ApplyMsg",
				`GetState\(\) \(int, `, "GetState() (", "return rf.me, ", "return ",
				`rf.applyCh <- .*`, "rf.mu.Lock(); rf.applyCh <- ApplyMsg{rf.applied, e.Command}; rf.mu.Unlock()"),
			"/basic$|/unread$|^partition/|^persistence/", "no-disk", "persistence partition compaction",
		},
		{
			"raftkv with gob", "kvraft", raftkv.with(`\w+\.CommandValid`, "true").with(asIn2016...),
			"^service/persist_one$", "6.824-2016", "",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			r := grade(t, setup{
				Dir: ".", Files: c.files(t), Lab: labNamed(t, c.lab).Files(), Match: regexp.MustCompile(c.match),
				Seeds: 1,
			})
			checkAllPass(t, r)

			var absent []string
			for _, p := range r.Parts {
				if p.Status == grader.Absent {
					absent = append(absent, p.Name)
				}
			}
			if r.Points == 0 || r.Edition != c.edition || strings.Join(absent, " ") != c.absent {
				t.Errorf("%g points as %s without %q, expected %s without %q", r.Points, r.Edition, absent, c.edition, c.absent)
			}
		})
	}
}

// The example lab has the same rules for points as the built-in lab. For example, an election timeout that is drawn
// only once is harmless.
func TestExampleLabOnlyChargesHarm(t *testing.T) {
	t.Parallel()
	example, builtIn := setup{Lab: otherCourse}.lab(t), labNamed(t, "raft")
	if example.OnlyHarm != builtIn.OnlyHarm || example.NoUsurper != builtIn.NoUsurper ||
		example.StrikeFile != "raft/"+builtIn.StrikeFile {
		t.Error("only_harm, no_usurper and strikes must be the same as in the Raft lab")
	}

	files := folder("other-course").with(
		`deadline +time.Time`, "deadline time.Time; timeout int",
		`rf.deadline = .*rand.Intn.*`, "if rf.timeout == 0 { rf.timeout = 400 + rand.Intn(300) }; "+
			"rf.deadline = time.Now().Add(time.Duration(rf.timeout) * time.Millisecond)",
		`50\+rand.Int63n\(300\)`, "5")
	r := grade(t, setup{Dir: ".", Files: files(t), Lab: otherCourse, Match: regexp.MustCompile("^election/timeouts$")})
	checkAllPass(t, r)
}

// Without a go.mod, each iteration of a loop has its own variable, as with the installed Go.
func TestLoopVariablesWithoutGoMod(t *testing.T) {
	t.Parallel()
	files := checkout("y2020").with(`\t\tpeer := peer\n`, "")
	checkAllPass(t, grade(t, setup{Dir: ".", Files: files(t), Match: regexp.MustCompile("^election/initial$"), Seeds: 1}))
}

// The grader must find the student's Raft in various folder layouts. If it doesn't recognize the layout, it must leave
// the submission ungraded instead of giving 0 points.
func TestLayouts(t *testing.T) {
	const unrecognized, zero = "not graded", "0 points"
	mit, _ := os.ReadFile("../../testdata/variants/beginner/raft/raft.go")
	other, _ := os.ReadFile("../../testdata/other-course/raft/raft.go")

	for _, c := range []struct {
		lab  fs.FS  // nil for the Raft lab
		code []byte // the contents of each raft.go
		// dirs lists the folders that contain a raft.go.
		// folder is the subfolder that the grader is told to look in (submission.Source.Folder).
		// want is the folder that the grader should choose, or one of the two constants above.
		dirs, folder, want string
	}{
		{nil, mit, "a3/src/raft a4/src/raft", "", unrecognized},
		{nil, mit, "a3/src/raft a4/src/raft", "a4", "a4/src/raft"},
		{nil, mit, "top/a3/src/raft top/A4/src/raft", `.\a4\src\`, "top/A4/src/raft"},
		{nil, mit, "src/raft", "a4", "src/raft"},
		{nil, mit, "a3/src/raft", "a4", unrecognized},
		{nil, mit, "new/a4/raft old/a4/raft", "a4", unrecognized},
		{nil, nil, "", "a4", zero},
		{nil, []byte("package raft\nfunc Make("), "raft", "", zero},
		{nil, []byte("package surfstore"), "pkg/surfstore", "", unrecognized},
		{nil, []byte("package main"), ".", "", unrecognized},
		{nil, other, "raft", "", unrecognized},
		{otherCourse, other, "src/github.com/cmu440/raft", "", "src/github.com/cmu440/raft"},
		{otherCourse, other, ".", "", "."},
		{otherCourse, []byte(string(other) + "type Persister struct{}"), "raft", "", "raft"},
		{otherCourse, mit, "raft", "", unrecognized},
	} {
		files := fstest.MapFS{}
		for dir := range strings.FieldsSeq(c.dirs) {
			files[path.Join(dir, "raft.go")] = &fstest.MapFile{Data: c.code}
		}

		tree, err := submission.Prepare(submission.Source{
			Files: files, Folder: c.folder, Lab: setup{Lab: c.lab}.lab(t).Submission(),
		})
		got := zero
		if e, failed := errors.AsType[*submission.Error](err); !failed {
			got = tree.Edition.Dir
		} else if e.Unrecognized {
			got = unrecognized
		}
		if got != c.want {
			t.Errorf("%q with the folder %q: %s (%v), expected %s", c.dirs, c.folder, got, err, c.want)
		}
	}
}

func TestSecondLockPackageIsIgnored(t *testing.T) {
	files := solutions.Overlay(t, checkout("services2025")(t), fstest.MapFS{
		"src/shardkv1/kvsrv1/lock/lock.go": {Data: []byte("package lock")},
	})
	tree, err := submission.Prepare(submission.Source{Files: files, Lab: labNamed(t, "kvlock").Submission()})
	if err != nil {
		t.Fatal(err)
	}
	if tree.Edition.Dir != "src/kvsrv1/lock" {
		t.Errorf("found the lock in %s", tree.Edition.Dir)
	}
}

func TestGivenFilesChangeTheLabHash(t *testing.T) {
	changed := solutions.Overlay(t, otherCourse, fstest.MapFS{"given/rpc/more.go": {Data: []byte("package rpc")}})
	if (setup{Lab: changed}).lab(t).Hash == (setup{Lab: otherCourse}).lab(t).Hash {
		t.Error("the hash is the same")
	}
}
