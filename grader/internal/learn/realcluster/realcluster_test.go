package realcluster_test

import (
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/learn/realcluster"
	"github.com/raftlab/raftlab/grader/internal/learn/steps"
	"github.com/raftlab/raftlab/grader/submission"
)

func TestAdditions(t *testing.T) {
	raft, complete := skeleton(t, "raft"), solved(t, "raft")
	with := func(files steps.Files, name, text string) steps.Files {
		files = maps.Clone(files)
		files[name] = text
		return files
	}
	all := strings.Fields(`README.md README.zh.md console.go labgob/labgob.go labrpc/labrpc.go labrpc/serve.go lines.go
		main.go processes.go server.go tester/disk.go tester/tester.go`)
	const stub = "labrpc/labrpc.go"
	ownKV := with(complete, "kv/server.go", "package kv")

	for _, c := range []struct {
		name     string
		folder   steps.Files
		want     []string
		inTheWay string
	}{
		{name: "skeleton", folder: raft, want: all},
		{name: "Windows line endings", folder: with(raft, stub, strings.ReplaceAll(raft[stub], "\n", "\r\n")), want: all},
		{name: "helper in its own file", folder: with(raft, "labrpc/retry.go", "package labrpc"), want: all},
		{name: "helper in a stub", folder: with(raft, stub, raft[stub]+"func Retry() {}"), inTheWay: stub},
		{name: "own program", folder: with(raft, "try.go", "package main"), inTheWay: "try.go"},
		{name: "own file of the same name", folder: with(raft, "tester/disk.go", "package tester"), inTheWay: "tester/disk.go"},
		{name: "changed program", folder: with(complete, "main.go", "package main")},
		{name: "stub is back", folder: with(complete, stub, raft[stub]), want: []string{stub}},
		{name: "own package kv", folder: ownKV},
		{name: "next lab", folder: with(ownKV, "kvapi/kvapi.go", "package kvapi"), want: []string{"store.go"}},
	} {
		additions, err := realcluster.Additions(c.folder)
		if (err != nil) != (c.inTheWay != "") || (err != nil && !strings.Contains(err.Error(), c.inTheWay)) {
			t.Errorf("%s: got the error %v, want one only about %q", c.name, err, c.inTheWay)
		}
		if diff := cmp.Diff(c.want, slices.Sorted(maps.Keys(additions))); diff != "" {
			t.Errorf("%s: -want +got\n%s", c.name, diff)
		}
		if readme, ok := additions["README.md"]; ok && !strings.HasPrefix(readme, c.folder["README.md"]) {
			t.Errorf("%s: the README has lost its text", c.name)
		}
	}
}

func TestAnEarlierProgramIsReplacedOnlyIfUntouched(t *testing.T) {
	const notes = "\n## Notes\n\nMine.\n"
	for _, c := range []struct {
		name       string
		change     func(steps.Files)
		isReplaced bool
	}{
		{"untouched", func(steps.Files) {}, true},
		{"Windows line endings", func(f steps.Files) {
			f["main.go"] = strings.ReplaceAll(f["main.go"], "\n", "\r\n")
		}, true},
		{"helper in its own file", func(f steps.Files) { f["labrpc/retry.go"] = "package labrpc" }, true},
		{"file moved away", func(f steps.Files) { delete(f, realcluster.MarkerFile) }, true},
		{"changed file", func(f steps.Files) { f["lines.go"] += "// mine\n" }, false},
		{"changed store", func(f steps.Files) { f["store.go"] += "// mine\n" }, false},
		{"added file", func(f steps.Files) { f["bench.go"] = "package main" }, false},
		{"renamed file", func(f steps.Files) {
			f["tester/file.go"] = f["tester/disk.go"]
			delete(f, "tester/disk.go")
		}, false},
	} {
		folder := outdated(t)
		folder["README.md"] += notes
		c.change(folder)

		want := maps.Clone(folder)
		if c.isReplaced {
			maps.Copy(want, realcluster.Program())
			for name, readme := range realcluster.Readmes() {
				// The beginning stays, because it names the Go version of the folder's own go.mod.
				head, _, _ := strings.Cut(folder[name], "\n## ")
				want[name] = head + readme.Section
			}
			want["README.md"] += notes
		}

		additions, err := realcluster.Additions(folder)
		must(t, err)
		maps.Copy(folder, additions)
		if diff := cmp.Diff(want, folder); diff != "" {
			t.Errorf("%s: -want +got\n%s", c.name, diff)
		}
		if err := realcluster.BlockedUpdate(folder); (err == nil) != c.isReplaced {
			t.Errorf("%s: got the error %v, want one only if the earlier program stays", c.name, err)
		}
	}
}

func TestAChangedReadmeSurvivesAnUpdate(t *testing.T) {
	additions, err := realcluster.Additions(edited(t, outdated(t), "README.md", "hello", "hi"))
	must(t, err)
	if _, isReplaced := additions["README.md"]; isReplaced || additions["console.go"] == "" {
		t.Errorf("got the files %v, want the program without README.md", slices.Sorted(maps.Keys(additions)))
	}
}

// The program doesn't change the code that the grader compiles.
func TestGradingIgnoresTheProgram(t *testing.T) {
	for name, solutions := range map[string][]string{
		"raft": {"correct"}, "kv": {"correct", "correct-kv"}, "lock": {"correct", "correct-kv"}, "kvlock": nil, "shardkv": nil,
	} {
		lab, err := grader.OpenLab(name)
		must(t, err)
		read := func(files steps.Files) map[string][]byte {
			src := submission.Source{Files: os.DirFS(write(t, files)), Dir: ".", Lab: lab.Submission()}
			tree, err := submission.Prepare(src)
			must(t, err)
			return tree.Files
		}

		after := solved(t, name, solutions...)
		before := maps.Clone(after)
		stubs := skeleton(t, name)
		for file := range realcluster.Program() {
			delete(before, file)
			if stub, ok := stubs[file]; ok {
				before[file] = stub
			}
		}

		if diff := cmp.Diff(read(before), read(after)); diff != "" {
			t.Errorf("%s: the compiled files differ:\n%s", name, diff)
		}

		earlier := outdated(t)
		for file := range realcluster.Program() {
			after[file] = earlier[file]
		}
		if diff := cmp.Diff(read(before), read(after)); diff != "" {
			t.Errorf("%s: with the program of 0.14, the compiled files differ:\n%s", name, diff)
		}
	}
}

func TestGradedCodeCannotUseTheRealWorld(t *testing.T) {
	lab, err := grader.OpenLab("raft")
	must(t, err)
	for _, name := range []string{"labrpc.Dial", "labrpc.Serve", "tester.OpenDisk"} {
		files := solved(t, "raft", "correct")
		files["raft/raft.go"] += "\nvar _ = " + name + "\n"
		_, err := submission.Prepare(submission.Source{Files: os.DirFS(write(t, files)), Dir: ".", Lab: lab.Submission()})
		if err == nil || !strings.Contains(err.Error(), name) || !strings.Contains(err.Error(), "go run .") {
			t.Errorf("%s: got %v, want an error that names it", name, err)
		}
	}
}
