package student

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/cmd/grade/internal/cli"
)

// The folder tells the lab, also when two labs have a package of the same name.
func TestFolderTellsTheLab(t *testing.T) {
	course := t.TempDir()
	for _, file := range []string{"2025", "lock"} {
		a, err := txtar.ParseFile("../../../../grader/testdata/kvsrv/" + file + ".txtar")
		if err != nil {
			t.Fatal(err)
		}
		files, err := txtar.FS(a)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.CopyFS(course, files); err != nil {
			t.Fatal(err)
		}
	}
	server := filepath.Join(course, "kvsrv1")
	for dir, want := range map[string]struct{ lab, also string }{
		server:                        {"kvsrv", filepath.Join(server, "lock")},
		filepath.Join(server, "lock"): {"kvlock", ""},
		"../../../../grader/testdata/correct-kv/kv":   {"kv", ""},
		"../../../../grader/testdata/correct-kv/lock": {"lock", ""},
		"../../../../grader/testdata/correct":         {"", ""},
	} {
		var said bytes.Buffer
		c := &Commands{&cli.Session{Lang: "en", Stderr: &said}}
		c.recognise([]string{dir}, "")
		if c.Lab != want.lab {
			t.Errorf("%s is graded as %q, expected %q", dir, c.Lab, want.lab)
		}
		if (want.also == "" && said.Len() > 0) || !strings.Contains(said.String(), want.also) {
			t.Errorf("%s: expected a note about %q, found %q", dir, want.also, &said)
		}
	}
}

// The course's src contains shardkv from the start, so that folder doesn't tell the lab.
func TestCourseSrcIsTheRaftLab(t *testing.T) {
	files, err := txtar.FS(txtar.Parse([]byte(`
-- raft/raft.go --
package raft

func Make(persister *Persister) {}
-- shardkv/client.go --
package shardkv

import "6.5840/shardctrler"

func MakeClerk() {}
`)))
	if err != nil {
		t.Fatal(err)
	}
	src := t.TempDir()
	if err := os.CopyFS(src, files); err != nil {
		t.Fatal(err)
	}
	for _, x := range []struct{ part, run, lab string }{
		{"", "", ""},
		{"3A", "", ""},
		{"", "TestInitialElection3A", ""},
		{"", "basic", ""},
		{"5A", "", "shardkv"},
		{"", "shards/static", "shardkv"},
		{"", "join_leave", "shardkv"},
	} {
		var said bytes.Buffer
		c := &Commands{&cli.Session{Lang: "en", Stderr: &said}}
		c.recognise(append(strings.Fields(x.part), src), x.run)
		if c.Lab != x.lab || said.Len() > 0 {
			t.Errorf("%+v: found the lab %q and the note %q", x, c.Lab, &said)
		}
	}
}
