package similar

import (
	"fmt"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/labs"
)

// readRaft returns the code of a submission whose package raft has a file for each source.
func readRaft(t *testing.T, sources ...string) *Code {
	t.Helper()
	files := fstest.MapFS{}
	for i, src := range sources {
		files[fmt.Sprintf("raft/%d.go", i)] = &fstest.MapFile{Data: []byte("package raft\n" + src)}
	}
	lab := submission.Lab{Packages: []string{"raft"}, Files: labs.Raft()}
	code, _, err := Read(submission.Source{Files: files, Lab: lab}, new(Given))
	if err != nil {
		t.Fatal(err)
	}
	return code
}

func function(name string, statements int) string {
	return "func " + name + "() {" + strings.Repeat("x++;", statements) + "}\n"
}

func TestHugeCodeIsLeftOut(t *testing.T) {
	name := strings.Repeat("长", maxNameLength)
	c := readRaft(t,
		function("huge", maxNodes/4),
		strings.Repeat(" ", maxParsedSize)+function("late", 10),
		function(name+name, 10))
	if len(c.functions) != 1 || c.functions[0].Name != name {
		t.Errorf("functions: %v", c.functions)
	}
}

func TestACourseTypeDoesNotHideTheServer(t *testing.T) {
	for _, src := range []string{
		"/*\ntype Persister struct{}\n*/\n",
		"type rfsrv struct{}\n",
		"type Rfproxy struct{}\ntype helper struct{}\n" + function("(h helper) Check", 10),
		"type Raft struct{}\ntype Persister struct{}\n" + function("(p *Persister) Save", 10),
	} {
		c := readRaft(t, src+function("(rf *Raft) Start", 10))
		if len(c.functions) != 1 || c.functions[0].Name != "Start" {
			t.Errorf("%s: functions %v", src, c.functions)
		}
	}
}
