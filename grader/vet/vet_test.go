package vet_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"unicode"

	"golang.org/x/tools/go/analysis/analysistest"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/grader/vet"
	"github.com/raftlab/raftlab/grader/vet/internal/finding"
	"github.com/raftlab/raftlab/internal/dev/corpus"
	"github.com/raftlab/raftlab/internal/dev/testkit"
)

// correct is the folder of a correct solution of the Raft lab. The folder correct+"-kv" adds a key/value service.
const correct = "../testdata/correct"

// variants contains a folder for each correct Raft in another style.
const variants = "../testdata/variants/"

// check runs the checks on a solution of the Raft lab.
func check(t *testing.T, lib *vet.Library, version string, files fs.FS) ([]vet.Finding, error) {
	t.Helper()
	return checkLab(t, lib, version, files, "")
}

// checkLab runs the checks on a solution of the named lab.
func checkLab(t *testing.T, lib *vet.Library, version string, files fs.FS, name string) ([]vet.Finding, error) {
	t.Helper()
	lab, err := grader.OpenLab(name)
	if err != nil {
		t.Fatal(err)
	}
	tree, err := submission.Prepare(submission.Source{
		Dir: ".", Files: files, GoVersion: version, Lab: lab.Submission(),
	})
	if err != nil {
		t.Fatal(err)
	}
	return vet.Check(tree, lib, version)
}

// library returns the installed Go's standard library, and its version.
func library(t *testing.T) (*vet.Library, string) {
	t.Helper()
	root, version, err := build.FindGo(t.Context(), build.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return vet.NewLibrary(os.DirFS(root + "/src")), version
}

// TestChecksFindTheirExamples compares each check's findings with the `// want "..."` comments in testdata/src.
func TestChecksFindTheirExamples(t *testing.T) {
	testkit.DependOn(t, "grader/vet/testdata")
	dir, err := filepath.Abs("testdata")
	if err != nil {
		t.Fatal(err)
	}
	for _, a := range vet.Analyzers() {
		t.Run(a.Name, func(t *testing.T) {
			// A report uses the expression to match a finding with a data race.
			needsExpr := slices.Contains([]string{"sharedlog", "replyreuse", "loopclosure"}, a.Name)
			for _, result := range analysistest.Run(t, dir, a, a.Name) {
				for _, d := range result.Diagnostics {
					if expr := finding.Expr(d); (expr != "") != needsExpr || !strings.Contains(d.Message, expr) {
						t.Errorf("%q has the expression %q", d.Message, expr)
					}
				}
			}
		})
	}
}

func TestCorrectServersHaveNoFindings(t *testing.T) {
	lib, version := library(t)
	dirs := []string{correct, variants + "actor", variants + "generic", variants + "polling", variants + "seeded"}
	for _, dir := range dirs {
		found, err := check(t, lib, version, os.DirFS(dir))
		if err != nil {
			t.Errorf("%s: %v", dir, err)
		}
		for _, f := range found {
			t.Errorf("%s: %s", dir, f)
		}
	}
}

// TestPlantedBugsAreFound runs the checks on each planted bug, which is a small edit that breaks the correct solution.
// The map want lists the bugs that static analysis can find, with the name of the check for each expected finding. All
// other bugs must cause no findings.
func TestPlantedBugsAreFound(t *testing.T) {
	want := map[string]string{
		"applier-spins":              "busyloop",
		"candidate-spins":            "busyloop",
		"ticker-spins":               "busyloop",
		"command-not-sent":           "rpcfields",
		"lower-case-field":           "rpcfields",
		"install-holds-lock":         "lockacross",
		"lock-held-during-call":      "lockacross",
		"lock-held-while-applying":   "lockacross",
		"vote-lock-held-during-call": "lockacross",
		"old-append-reply-counted":   "staleterm",
		"old-votes-counted":          "staleterm",
		"reply-shared-by-calls":      "replyreuse",
		"return-without-unlock":      "missingunlock",
		"snapshot-defers-lock":       "lockacross",
		"term-loop-never-ends":       "busyloop",
		// Bugs in the key/value services.
		"answers-not-in-snapshot":        "rpcfields",
		"applier-waits-for-gone-handler": "lockacross lockacross",
	}

	lib, version := library(t)
	solution, err := corpus.Solution(os.DirFS(correct), os.DirFS(correct+"-kv"))
	if err != nil {
		t.Fatal(err)
	}

	var bugs []corpus.Bug
	for _, dir := range []string{"bugs", "bugs-kv"} {
		some, err := corpus.Load(os.DirFS("../testdata/" + dir))
		if err != nil {
			t.Fatal(err)
		}
		bugs = append(bugs, some...)
	}

	seen := 0
	for i, b := range bugs {
		// With -short, try only about a tenth of the bugs for which no finding is expected.
		if testing.Short() && want[b.Name] == "" && i%10 != 0 {
			continue
		}

		files, err := b.Apply(solution)
		if err != nil {
			t.Fatal(err)
		}
		found, err := checkLab(t, lib, version, files, b.Lab)
		if err != nil {
			t.Errorf("%s: %v", b.Name, err)
		}

		var checks []string
		for _, f := range found {
			checks = append(checks, f.Check)
		}
		if got := strings.Join(checks, " "); got != want[b.Name] {
			t.Errorf("%s: found by %q, want %q", b.Name, got, want[b.Name])
		}
		if want[b.Name] != "" {
			seen++
		}
	}

	if seen != len(want) {
		t.Errorf("%d of the %d bugs listed here are in the corpus", seen, len(want))
	}
}

// In this Raft, one generic method sends all RPCs and returns the reply. Only its calls show the messages' types.
func TestMistakesBehindAGenericHelper(t *testing.T) {
	lib, version := library(t)
	const file = "raft/replication.go"
	b := corpus.Bug{Name: "edit", Edits: []corpus.Edit{
		{File: file, Old: "\tConflictIndex int\n", New: "\tConflictIndex int\n\thint int\n"},
		{File: "raft/raft.go", Old: "\tlog         Log\n", New: "\tlog Log\n\tunsent []Entry\n"},
		{
			File: file,
			Old:  "\t\tEntries:      slices.Clone(rf.log.Entries[prev+1-rf.log.Base:]),\n",
			New:  "\t\tEntries: rf.unsent,\n",
		},
		{
			File: file,
			Old:  "\tif rf.state != leader || rf.currentTerm != args.Term {\n\t\treturn\n\t}\n\n\tif reply.Success {\n",
			New:  "\tif reply.Success {\n\t\trf.matchIndex[peer] = args.PrevLogIndex + len(args.Entries)\n",
		},
		{
			File: file,
			Old:  "\treply, ok := rf.call[InstallSnapshotReply](peer, \"Raft.InstallSnapshot\", args)\n",
			New: "\trf.mu.Lock()\n" +
				"\treply, ok := rf.call[InstallSnapshotReply](peer, \"Raft.InstallSnapshot\", args)\n\trf.mu.Unlock()\n",
		},
	}}
	files, err := b.Apply(os.DirFS(variants + "generic"))
	if err != nil {
		t.Fatal(err)
	}
	found, err := check(t, lib, version, files)
	if err != nil {
		t.Fatal(err)
	}

	var checks []string
	for _, f := range found {
		checks = append(checks, f.Check)
	}
	if got, want := strings.Join(checks, " "), "rpcfields sharedlog staleterm lockacross"; got != want {
		t.Errorf("found by %q, want %q: %v", got, want, found)
	}
}

// editCorrectServer returns the files of the correct Raft, with one piece of text replaced in raft/replication.go.
func editCorrectServer(t *testing.T, old, new string) fs.FS {
	t.Helper()
	b := corpus.Bug{Name: "edit", Edits: []corpus.Edit{{File: "raft/replication.go", Old: old, New: new}}}
	files, err := b.Apply(os.DirFS(correct))
	if err != nil {
		t.Fatal(err)
	}
	return files
}

func TestIgnoreCommentSuppressesOneCheck(t *testing.T) {
	lib, version := library(t)
	const sender = "func (rf *Raft) sender() {"
	for comment, want := range map[string]int{"": 1, " // grade:ignore busyloop": 0, " // grade:ignore timeafter": 1} {
		busy := "func (rf *Raft) spin() {\n\tfor !rf.killed() {" + comment + "\n\t}\n}\n\n"
		found, err := check(t, lib, version, editCorrectServer(t, sender, busy+sender))
		if err != nil || len(found) != want {
			t.Errorf("with %q: %v, %v, want %d", comment, found, err, want)
		}
	}
}

// A service on top of Raft is exempt from some checks, but not from all.
func TestServicesHaveOtherRules(t *testing.T) {
	lib, version := library(t)
	solution, err := corpus.Solution(os.DirFS(correct), os.DirFS(correct+"-kv"))
	if err != nil {
		t.Fatal(err)
	}

	for _, x := range []struct {
		name, file, old, new string
		check                string // the check that must report a finding, or "" if none may
	}{
		{
			"a clerk may hold its lock during an RPC", "kv/client.go",
			"		if reply, ok := ck.try(ck.leader, op); ok {\n",
			`		var direct Reply
		if ck.servers[ck.leader].Call("KVServer.Do", &op, &direct) {
			return direct
		}
		if reply, ok := ck.try(ck.leader, op); ok {
`,
			"",
		},
		{
			"a server must unlock", "kv/server.go",
			"	if !leader {\n		kv.mu.Unlock()\n",
			"	if !leader {\n",
			"missingunlock",
		},
	} {
		t.Run(x.name, func(t *testing.T) {
			b := corpus.Bug{Edits: []corpus.Edit{{File: x.file, Old: x.old, New: x.new}}}
			files, err := b.Apply(solution)
			if err != nil {
				t.Fatal(err)
			}
			found, err := checkLab(t, lib, version, files, "kv")
			if err != nil {
				t.Fatal(err)
			}

			var checks []string
			for _, f := range found {
				checks = append(checks, f.Check)
			}
			if got := strings.Join(checks, " "); got != x.check {
				t.Errorf("found by %q, want %q: %v", got, x.check, found)
			}
		})
	}
}

func TestCompileErrorIsReturned(t *testing.T) {
	lib, version := library(t)
	const sender = "func (rf *Raft) sender() {"
	_, err := check(t, lib, version, editCorrectServer(t, sender, sender+"\n\tundefined()"))
	e, ok := err.(*submission.Error)
	if !ok {
		t.Fatalf("got the error %v, want a *submission.Error", err)
	}
	if e.Kind != submission.Compile {
		t.Errorf("Kind = %q, want %q", e.Kind, submission.Compile)
	}
	if want := "undefined: undefined"; !strings.Contains(err.Error(), want) {
		t.Errorf("want %q in the error: %v", want, err)
	}
}

func TestChecksAreExplainedInBothLanguages(t *testing.T) {
	isChinese := func(r rune) bool { return unicode.Is(unicode.Han, r) }
	for _, a := range vet.Analyzers() {
		en := vet.Explain("en", a.Name)
		zh := vet.Explain("zh", a.Name)
		if !strings.HasPrefix(en, a.Name+" finds") {
			t.Errorf("%s is explained as %q", a.Name, en)
		}
		if !strings.HasPrefix(zh, a.Name+" ") || !strings.ContainsFunc(zh, isChinese) {
			t.Errorf("%s is explained in Chinese as %q", a.Name, zh)
		}
	}

	if vet.Explain("en", "nothing") != "" {
		t.Error("a check that does not exist is explained")
	}
}

func TestALineHasEachFindingOnce(t *testing.T) {
	lib, version := library(t)
	const sender = "func (rf *Raft) sender() {"
	const twice = "func (rf *Raft) spin() { for !rf.killed() {}; for !rf.killed() {} }\n\n"
	if found, err := check(t, lib, version, editCorrectServer(t, sender, twice+sender)); err != nil || len(found) != 1 {
		t.Errorf("got %v, %v, want one finding", found, err)
	}
}
