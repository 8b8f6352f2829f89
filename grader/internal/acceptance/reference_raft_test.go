package acceptance

// This file tests "--raft reference", which runs a student's service on raftlab's own Raft instead of the student's.
// The names of the tests call that Raft "the core".

import (
	"io/fs"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/acceptance/solutions"
	"github.com/raftlab/raftlab/internal/check"
)

// withoutFolder returns a copy of files without the folder dir.
func withoutFolder(t *testing.T, files fs.FS, dir string) fstest.MapFS {
	t.Helper()
	out := solutions.Overlay(t, files)
	maps.DeleteFunc(out, func(p string, _ *fstest.MapFile) bool { return strings.HasPrefix(p, dir+"/") })
	return out
}

// Correct services pass on the reference Raft, even if the submission contains no Raft.
func TestCorrectServicePassesOnTheCore(t *testing.T) {
	t.Parallel()
	own := withoutFolder(t, solutions.KV(t), "raft")
	for lab, files := range map[string]fs.FS{"kv": own, "lock": own, "kvraft": checkout("kvraft2025")(t)} {
		r := grade(t, setup{
			Dir: ".", Files: files, Lab: labNamed(t, lab).Files(), OnReference: true, Seeds: 1,
			Match: regexp.MustCompile("^(snapshots/(sweep|install)|lock/many|rsm/basic)$"),
		})
		checkAllPass(t, r)
		if r.Raft != grader.ReferenceRaft || (lab != "kvraft" && len(r.SkippedFiles) > 0) {
			t.Errorf("%s: the result says that the Raft is %q, and that %q was left out", lab, r.Raft, r.SkippedFiles)
		}
	}
}

// The compiled module and all runs are the same whether the submission has no Raft, a correct Raft, or an empty
// package raft.
func TestTheCoreReplacesTheFoldersRaft(t *testing.T) {
	t.Parallel()
	var was *grader.Result
	raft := fstest.MapFS{"raft/raft.go": {Data: []byte("package raft // and nothing else\n"), Mode: 0o444}}
	submissions := []fs.FS{
		withoutFolder(t, solutions.KV(t), "raft"),
		solutions.KV(t),
		overlaySkeleton(t, labNamed(t, "kv").Files(), withoutFolder(t, solutions.KV(t), "raft"), raft),
	}

	for i, files := range submissions {
		r := grade(t, setup{
			Dir: ".", Files: files, Lab: labNamed(t, "kv").Files(), OnReference: true,
			Match: regexp.MustCompile("^(service/basic|faults/half_done|snapshots/walk)$"),
			Seed:  7, Workers: 1 + i%2,
		})
		checkAllPass(t, r)
		if i == 0 {
			was = r
			continue
		}

		if r.Module != was.Module || r.Hash != was.Hash {
			t.Errorf("folder %d: module %.12s and runs %.12s, expected %.12s and %.12s",
				i, r.Module, r.Hash, was.Module, was.Hash)
		}
		if !slices.ContainsFunc(r.SkippedFiles, func(f grader.SkippedFile) bool { return f.File == "raft/raft.go" }) {
			t.Errorf("folder %d: the result does not say that raft/raft.go was left out, but %q", i, r.SkippedFiles)
		}
	}
}

// editedService returns the correct key/value service without a Raft. In kv/server.go, the text `new` replaces the
// text `old`.
func editedService(t *testing.T, old, new string) fs.FS {
	t.Helper()
	files := withoutFolder(t, solutions.KV(t), "raft")
	server := string(files["kv/server.go"].Data)
	if strings.Count(server, old) != 1 {
		t.Fatalf("expected once in the server, found %d times: %s", strings.Count(server, old), old)
	}
	files["kv/server.go"].Data = []byte(strings.Replace(server, old, new, 1))
	return files
}

// The stack traces in a report show only the student's code, and no frames of the reference Raft. If a command can't
// be encoded, the stack shows the function that passed it to Raft. If a lock is never released, the stack shows the
// function that holds it.
func TestStacksOnTheCoreAreTheServicesOwn(t *testing.T) {
	t.Parallel()
	for _, x := range []struct {
		old, new string
		kind     check.Kind
		stack    []string
	}{
		{"labgob.Register(Op{})", "_ = labgob.Register", check.Fault, []string{"kv.(*KVServer).Do(", "not registered"}},
		{"kv.waiting[index] = w\n\tkv.mu.Unlock()\n", "kv.waiting[index] = w\n", check.Fault,
			[]string{"Mutex held for", "kv.(*KVServer).Do("}},
	} {
		r := grade(t, setup{
			Dir: ".", Files: editedService(t, x.old, x.new), Lab: labNamed(t, "kv").Files(), OnReference: true,
			Match: regexp.MustCompile("^service/basic$"), Seeds: 1,
		})
		f := firstFailure(r)
		if f == nil || f.Kind != x.kind {
			t.Errorf("%q: expected a %s, found %+v", x.new, x.kind, f)
			continue
		}

		for _, text := range x.stack {
			if !strings.Contains(f.Message.En+"\n"+f.Stack, text) {
				t.Errorf("%q: expected %s in the stack, found %s\n%s", x.new, text, f.Message, f.Stack)
			}
		}
		if strings.Contains(f.Stack, "raftlabkit") {
			t.Errorf("%q: the stack shows the kit:\n%s", x.new, f.Stack)
		}
		if !strings.HasSuffix(f.Replay, " --raft reference") {
			t.Errorf("the command that repeats it is %q", f.Replay)
		}
	}
}
