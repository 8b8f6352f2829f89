package similar_test

import (
	"io/fs"
	"os"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch/internal/similar"
	"github.com/raftlab/raftlab/grader/internal/learn/realcluster"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/labs"
)

// Every student has the same program for a real cluster, so it must not count as copied work.
func TestProgramOfARealClusterIsNotCompared(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	copyFiles := func(to map[string]string, from fs.FS) {
		check(fs.WalkDir(from, ".", func(name string, e fs.DirEntry, err error) error {
			if err != nil || e.IsDir() {
				return err
			}
			data, err := fs.ReadFile(from, name)
			to[name] = string(data)
			return err
		}))
	}

	archive, err := txtar.ParseFile("../../../internal/learn/realcluster/testdata/release-0.14.txtar")
	check(err)
	earlierProgram := make(map[string]string)
	for _, file := range archive.Files {
		earlierProgram[file.Name] = string(file.Data)
	}

	for name, solutions := range map[string][]string{
		"raft": {"correct"}, "kv": {"correct", "correct-kv"}, "lock": {"correct", "correct-kv"}, "kvlock": nil, "shardkv": nil,
	} {
		lab, err := grader.OpenLab(name)
		check(err)
		labFiles, _ := labs.Named(name)
		skeleton, err := labs.Skeleton(labFiles)
		check(err)
		files := make(map[string]string)
		copyFiles(files, skeleton)
		for _, solution := range solutions {
			copyFiles(files, os.DirFS("../../../testdata/"+solution))
		}
		additions, err := realcluster.Additions(files)
		check(err)

		folder := fstest.MapFS{}
		comparedAfterAdding := func(files map[string]string) []submission.SourceFile {
			for file, text := range files {
				folder[file] = &fstest.MapFile{Data: []byte(text)}
			}
			_, compared, err := similar.Read(submission.Source{Files: folder, Dir: ".", Lab: lab.Submission()}, new(similar.Given))
			check(err)
			return compared
		}
		want := comparedAfterAdding(files)
		got := comparedAfterAdding(additions)
		if diff := cmp.Diff(want, got); diff != "" || len(got) == 0 || len(additions) == 0 {
			t.Errorf("%s: with %d added files, %d are compared:\n%s", name, len(additions), len(got), diff)
		}
		if diff := cmp.Diff(want, comparedAfterAdding(earlierProgram)); diff != "" {
			t.Errorf("%s: the program of 0.14 is compared:\n%s", name, diff)
		}
	}
}
