package batch

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// gradeShards grades a class of three students in three shards, and returns their results folders.
func gradeShards(t *testing.T) (shards []string) {
	t.Helper()
	dir := t.TempDir()
	for _, name := range []string{"ann", "bob", "cyd"} {
		writeFile(t, filepath.Join(dir, name+".zip"), submissionZip(t, "package raft // "+name+"\n"))
	}
	class, err := FindStudents([]string{dir})
	if err != nil {
		t.Fatal(err)
	}

	for shard := 1; shard <= 3; shard++ {
		c := newMachineCase(t)
		c.o.Class, c.o.Executor = class, c.passes
		c.o.Shard, c.o.Shards = shard, 3
		if _, err := Run(t.Context(), c.o); err != nil {
			t.Fatal(err)
		}
		shards = append(shards, c.o.Store.Dir())
	}
	return shards
}

// filesOfResults returns the text of each file in a results folder, except for its lock.
func filesOfResults(t *testing.T, dir string) map[string]string {
	t.Helper()
	all := make(map[string]string)
	err := filepath.WalkDir(dir, func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() || e.Name() == ".lock" {
			return err
		}
		text, err := os.ReadFile(name)
		all[name] = string(text)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func TestMergeNeedsEveryShard(t *testing.T) {
	for name, firstIsOut := range map[string]bool{"into a new folder": false, "into the first shard": true} {
		t.Run(name, func(t *testing.T) {
			shards := gradeShards(t)
			o := mockOptions(t, t.TempDir())
			if firstIsOut {
				o, shards = mockOptions(t, shards[0]), shards[1:]
			}

			before := filesOfResults(t, o.Store.Dir())
			if _, err := Merge(o.Store, shards[:len(shards)-1]); err == nil {
				t.Error("a merge without the last shard succeeded")
			}
			if diff := cmp.Diff(before, filesOfResults(t, o.Store.Dir())); diff != "" {
				t.Errorf("the failed merge changed the folder (-before +after):\n%s", diff)
			}

			if _, err := Merge(o.Store, shards); err != nil {
				t.Fatal(err)
			}
			book, err := MakeGradeBook(o.Store, o.Course, o.Lab)
			if err != nil {
				t.Fatal(err)
			}
			if len(book.Students) != 3 {
				t.Errorf("got %d grades, want 3. Missing: %v", len(book.Students), book.Missing)
			}
		})
	}
}
