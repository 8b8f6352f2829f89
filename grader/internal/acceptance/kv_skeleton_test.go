package acceptance

// This file tests the skeletons of the service labs. A skeleton is the code that "grade init" gives a student to start
// from.

import (
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/raftlab/raftlab/grader/internal/acceptance/solutions"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/dev/corpus"
	"github.com/raftlab/raftlab/internal/dev/testkit"
	"github.com/raftlab/raftlab/labs"
)

// overlaySkeleton returns a lab's starter code (its skeleton), with the given folders copied over it.
func overlaySkeleton(t *testing.T, lab fs.FS, folders ...fs.FS) fs.FS {
	t.Helper()
	skeleton, err := labs.Skeleton(lab)
	if err != nil {
		t.Fatal(err)
	}
	return solutions.Overlay(t, append([]fs.FS{skeleton}, folders...)...)
}

// A lab's starter code gets no points, and its first failure tells a beginner what to write next: first Raft, then the
// service, then the lock.
func TestSkeletonsOfServices(t *testing.T) {
	t.Parallel()
	raft := os.DirFS("../../testdata/correct")
	kv := fstest.MapFS{}
	for _, name := range []string{"kv/server.go", "kv/client.go"} {
		data, err := os.ReadFile("../../testdata/correct-kv/" + name)
		if err != nil {
			t.Fatal(err)
		}
		kv[name] = &fstest.MapFile{Data: data, Mode: 0o444}
	}

	course := inSkeletonLayout(t, "kvsrv/2025", "kvsrv/lock", "kvraft/2025", "shardkv/2025")
	const controller = "shardctrler/shardctrler.go"
	skeleton, err := fs.ReadFile(overlaySkeleton(t, labNamed(t, "shardkv").Files()), controller)
	if err != nil {
		t.Fatal(err)
	}

	// This shard controller can only store and return the first configuration.
	basicController := fstest.MapFS{controller: {Mode: 0o444, Data: []byte(strings.NewReplacer(
		"\t// TODO part 1: Choose a key, and put cfg.String() there.\n", "\tsck.Put(\"config\", cfg.String(), 0)\n",
		"\treturn nil\n", "\ttext, _, _ := sck.Get(\"config\")\n\treturn shardcfg.FromString(text)\n",
	).Replace(string(skeleton)))}}

	// Two of the unfinished programs below already pass some of the lab's tests. This map lists those tests by
	// program. Like their MIT counterparts, they need only the controller's storage, or only one replica group.
	passing := map[string][]string{
		"shards without groups":  {"shards/init_query"},
		"shards that don't move": {"shards/init_query", "shards/one_group", "shards/answers", "fencing/rivals", "fencing/rivals_unreliable"},
	}
	for _, x := range []struct {
		name, lab string
		done      []fs.FS // the finished code, which is copied over the skeleton
		property  string  // the property of the first failure
		message   string  // a substring of that failure's message
	}{
		{"kv alone", "kv", nil, "Leader Elected", "no server sent an RPC"},
		{"kv on a Raft", "kv", []fs.FS{raft}, "Linearizability", "Get of a missing key did not return ErrNoKey, an empty value and version 0"},
		{"lock without a server", "kvlock", nil, "Mutual Exclusion",
			"the client has not asked the key/value server for anything"},
		{"lock on a server", "kvlock", []fs.FS{course("kvsrv")}, "Mutual Exclusion",
			"the client has not asked the key/value server for anything"},
		{"shards alone", "shardkv", nil, "Shard Assignment", "Query returned nil"},
		{"shards without groups", "shardkv", []fs.FS{course("kvsrv"), basicController}, "Linearizability",
			`Get("k0") returned the error ""`},
		{"shards that don't move", "shardkv",
			[]fs.FS{raft, course("kvsrv", "rsm", "shardgrp", "shardkv"), basicController},
			"Shard Assignment", "Query doesn't return the configuration"},
		{"lock on a service", "lock", []fs.FS{raft, kv}, "Fencing Token",
			`got the lock "l" with token 0, but token 0 had already been issued`},
	} {
		t.Run(x.name, func(t *testing.T) {
			lab, _ := labs.Named(x.lab)
			r, err := tryGrade(t, setup{Dir: ".", Files: overlaySkeleton(t, lab, x.done...), Lab: lab, Seeds: 1})
			if err != nil {
				t.Fatal(err)
			}
			if r.Points != 0 && passing[x.name] == nil {
				t.Errorf("expected 0 points, found %g", r.Points)
			}

			var passed []string
			for _, p := range r.Parts {
				for _, test := range p.Tests {
					f := test.Failure
					if f == nil {
						passed = append(passed, p.Name+"/"+test.Name)
						continue
					}
					if f.Kind == check.Fault || f.Kind == check.Engine || f.Message.IsZero() || len(f.Hints) == 0 {
						t.Errorf("%s/%s: expected a failure that helps, found %s %s: %q, %d hints",
							p.Name, test.Name, f.Kind, f.Property, f.Message, len(f.Hints))
					}
				}
			}

			if !slices.Equal(passed, passing[x.name]) {
				t.Errorf("%v pass, want %v", passed, passing[x.name])
			}
			if f := firstFailure(r); f == nil || f.Property != x.property || !strings.Contains(f.Message.En, x.message) {
				t.Errorf("expected first %s: ...%s..., found %+v", x.property, x.message, f)
			}
		})
	}
}

// The grader must recognize from the files of the starter code which labs the student is working on.
func TestLabsAreDetectedFromTheSkeleton(t *testing.T) {
	for lab, want := range map[string]string{
		"raft": "raft", "kv": "raft kv", "lock": "raft kv lock", "kvlock": "raft kvlock", "shardkv": "raft shardkv",
	} {
		dir := t.TempDir()
		if err := os.CopyFS(dir, overlaySkeleton(t, labNamed(t, lab).Files())); err != nil {
			t.Fatal(err)
		}

		var begun []string
		for _, name := range labs.Names {
			if l := labNamed(t, name); labs.FirstFile(l.Files()) != "" && l.Submission().Begun(nil, dir) {
				begun = append(begun, name)
			}
		}
		if got := strings.Join(begun, " "); got != want {
			t.Errorf("the skeleton of %s is for %s, expected %s", lab, got, want)
		}
	}
}

// inSkeletonLayout returns a function that selects folders or files by name from the result of
// testkit.InSkeletonLayout.
func inSkeletonLayout(t *testing.T, archives ...string) func(names ...string) fs.FS {
	t.Helper()
	all := testkit.InSkeletonLayout(t, "../../testdata", archives...)
	return func(names ...string) fs.FS {
		some := fstest.MapFS{}
		for file, f := range all {
			if slices.ContainsFunc(names, func(n string) bool { return file == n || strings.HasPrefix(file, n+"/") }) {
				some[file] = f
			}
		}
		return some
	}
}

// Correct solutions of MIT's labs must also pass in the folder layout of raftlab's starter code.
func TestLabsOfCourseInOwnLayout(t *testing.T) {
	t.Parallel()
	course := inSkeletonLayout(t, "kvsrv/2025", "kvsrv/lock", "kvraft/2025", "shardkv/2025")
	for _, x := range []struct {
		lab, match string
		files      []fs.FS
	}{
		{"kvlock", "", []fs.FS{course("kvsrv", "lock")}},
		{"shardkv", "^(shards/join_leave|recovery/unfinished)$",
			[]fs.FS{os.DirFS("../../testdata/correct"), course("kvsrv", "rsm", "shardctrler", "shardgrp", "shardkv")}},
	} {
		t.Run(x.lab, func(t *testing.T) {
			o := setup{
				Dir: ".", Files: overlaySkeleton(t, labNamed(t, x.lab).Files(), x.files...),
				Lab: labNamed(t, x.lab).Files(), Seeds: 1,
			}
			if x.match != "" {
				o.Match = regexp.MustCompile(x.match)
			}
			checkAllPass(t, grade(t, o))
		})
	}
}

// The skeleton of shardkv has a finished store, which must be a correct kvsrv.
func TestTheGivenStoreIsCorrect(t *testing.T) {
	t.Parallel()
	files := overlaySkeleton(t, labNamed(t, "shardkv").Files())
	checkAllPass(t, grade(t, setup{Dir: ".", Files: files, Lab: labNamed(t, "kvsrv").Files(), Seeds: 1}))
}

// Without fencing tokens, a client that sleeps past the end of its lease overwrites the data of the next lock holder.
// The failure must describe that lost write.
func TestALockWithoutFencingLosesAWrite(t *testing.T) {
	t.Parallel()
	bugs := bugsIn(t, "bugs-kv")
	i := slices.IndexFunc(bugs, func(b corpus.Bug) bool { return b.Name == "lock-without-fencing" })
	if i < 0 {
		t.Fatal("the corpus has no bug lock-without-fencing")
	}
	files, err := bugs[i].Apply(solutions.KV(t))
	if err != nil {
		t.Fatal(err)
	}

	r, err := tryGrade(t, setup{
		Dir: ".", Files: files, Lab: labNamed(t, "lock").Files(),
		Match: regexp.MustCompile("^leases/paused_holder$"),
	})
	if err != nil {
		t.Fatal(err)
	}

	f := firstFailure(r)
	if f == nil || f.Property != "Fencing Token" {
		t.Fatalf("expected a failure of Fencing Token, found %+v", f)
	}
	const found = `client 0 has token 1, client 1 has token 1, and the store contains "what client 0 wrote"`
	if !strings.Contains(f.Message.En, "overwrote client 1") || f.Found.En != found {
		t.Errorf("expected the lost write to be told, and\n%s\nfound %s\n%s", found, f.Message, f.Found)
	}
}
