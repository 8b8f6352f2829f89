package batch

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/export"
	"github.com/raftlab/raftlab/internal/dev/tier"
	"github.com/raftlab/raftlab/internal/i18n"
)

// TestMain lets the test binary also act as the child processes that the tests start.
func TestMain(m *testing.M) {
	if len(os.Args) > 1 && os.Args[1] == "serve-one-grading" {
		if dir, err := os.UserCacheDir(); err == nil && !slices.Contains(os.Args, "without-cache") {
			ModuleDir = filepath.Join(dir, "raftlab", "modules")
		}
		if err := Serve(context.Background(), os.Stdin, os.Stdout); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(4)
		}
		os.Exit(0)
	}
	if len(os.Args) > 1 && os.Args[1] == "run-one-command" { // started by runAndKill
		fmt.Println() // signals to the parent that the process is up
		runCommand(os.Args[2], os.Args[3:]...)
		os.Exit(0)
	}
	os.Exit(m.Run())
}

// shortCourse returns a course that grades quickly: only the part "election", with one seed.
func shortCourse() *Course {
	return &Course{Parts: []string{"election"}, Seeds: SeedRules{Count: 1}}
}

// options returns the options of a batch that compiles and grades its submissions.
func options(t testing.TB, students []Student, out string) Options {
	t.Helper()
	tier.Long(t)
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	o := mockOptions(t, out)
	o.Class = &Class{Students: students}
	o.Command = []string{self, "serve-one-grading"}
	return o
}

// mockOptions returns the options of a batch that compiles nothing. The caller must set Class and a fake Executor.
func mockOptions(t testing.TB, out string) Options {
	t.Helper()
	lab, err := OpenLab("")
	if err != nil {
		t.Fatal(err)
	}
	store, err := OpenStore(out)
	if err != nil {
		t.Fatal(err)
	}
	return Options{Course: shortCourse(), Lab: lab, Store: store, Workers: 2}
}

// writeServer copies the correct server to dir. The remaining arguments are pairs of an old and a new text, which are
// replaced in raft.go.
func writeServer(t testing.TB, dir string, edits ...string) {
	t.Helper()
	if err := os.CopyFS(dir, os.DirFS("../testdata/correct")); err != nil {
		t.Fatal(err)
	}

	name := filepath.Join(dir, "raft", "raft.go")
	b, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	s := string(b)
	for i := 0; i < len(edits); i += 2 {
		if !strings.Contains(s, edits[i]) {
			t.Fatalf("raft.go does not hold %q", edits[i])
		}
		s = strings.Replace(s, edits[i], edits[i+1], 1)
	}
	if err := os.WriteFile(name, []byte(s), 0o666); err != nil {
		t.Fatal(err)
	}
}

// readRecords returns the stored grading results of a results folder, by file name.
func readRecords(t testing.TB, dir string) map[string][]byte {
	t.Helper()
	all := make(map[string][]byte)
	entries, err := os.ReadDir(filepath.Join(dir, "records"))
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		b, err := os.ReadFile(filepath.Join(dir, "records", e.Name()))
		if err != nil {
			t.Fatal(err)
		}
		all[e.Name()] = b
	}
	return all
}

func checkSameFiles(t testing.TB, got, want map[string][]byte) {
	t.Helper()
	if len(got) != len(want) {
		t.Errorf("%d records, expected %d", len(got), len(want))
	}
	for name, b := range want {
		if !bytes.Equal(got[name], b) {
			t.Errorf("record %s differs:\n%s\nexpected\n%s", name, got[name], b)
		}
	}
}

// A batch gives each student one verdict, grades identical submissions once, and grades nothing when it is repeated.
// The stored results are the same if the batch is interrupted and resumed, or if it is split into shards that are
// merged afterwards.
func TestBatch(t *testing.T) {
	subs := t.TempDir()
	writeServer(t, filepath.Join(subs, "ann"))
	writeServer(t, filepath.Join(subs, "bob"))
	writeServer(t, filepath.Join(subs, "cy"), "package raft", "package raft\n\nimport _ \"net\"")
	writeServer(t, filepath.Join(subs, "di"), "func Make(", "var x int = \"\"\n\nfunc Make(")
	writeServer(t, filepath.Join(subs, "ed"), "func Make(", "func init() { panic(\"no\") }\n\nfunc Make(")
	os.Mkdir(filepath.Join(subs, "flo"), 0o777)
	os.WriteFile(filepath.Join(subs, "gus.zip"), []byte("hello"), 0o666)
	class, err := FindStudents([]string{subs})
	if err != nil {
		t.Fatal(err)
	}
	students := append(class.Students, Student{ID: "hal"}, Student{ID: "ida", Path: filepath.Join(subs, "nothing")})

	out := t.TempDir()
	o := options(t, students, out)
	s, err := Run(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	// Ann and Bob submitted the same code.
	counts := Summary{Students: s.Students, Distinct: s.Distinct, Reused: s.Reused}
	if d := cmp.Diff(Summary{Students: 9, Distinct: 8, Reused: 0}, counts); d != "" {
		t.Errorf("the first run (-want +got):\n%s", d)
	}

	want := map[string]verdict.Verdict{
		"ann": verdict.Graded, "bob": verdict.Graded, "cy": verdict.Refused, "di": verdict.NoBuild, "ed": verdict.Graded, "flo": verdict.Nothing, "gus": verdict.Unreadable, "hal": verdict.Nothing, "ida": verdict.Ungraded,
	}
	book, err := Report(o.Store, o.Course, o.Lab, time.Now(), export.Formats())
	if err != nil {
		t.Fatal(err)
	}
	for _, g := range book.Students {
		if g.Verdict != want[g.ID] {
			t.Errorf("%s: %s (%s), expected %s", g.ID, g.Verdict, g.Reason, want[g.ID])
		}
		if full := g.Points == g.Max; full != (g.ID == "ann" || g.ID == "bob") || g.Max == 0 {
			t.Errorf("%s has %g of %g points", g.ID, g.Points, g.Max)
		}
		if g.Verdict != verdict.Graded && g.Reason.IsZero() {
			t.Errorf("%s has no reason", g.ID)
		}
	}
	first := readRecords(t, out)

	// Repeat the batch. It reuses the results of the five distinct submissions that could be read.
	s, err = Run(t.Context(), o)
	if err != nil {
		t.Errorf("the second run: got the error %v, want none", err)
	} else if d := cmp.Diff(Summary{Graded: 0, Reused: 5}, Summary{Graded: s.Graded, Reused: s.Reused}); d != "" {
		t.Errorf("the second run (-want +got):\n%s", d)
	}
	checkSameFiles(t, readRecords(t, out), first)

	// Interrupt a batch after the first grading, leave a half-written result file behind, and resume.
	broken := t.TempDir()
	o = options(t, students, broken)
	o.Workers = 1
	ctx, cancel := context.WithCancel(t.Context())
	var once sync.Once
	o.Progress = func(p Progress) {
		if p.Done > 0 && p.Stage == "grade" {
			once.Do(cancel)
		}
	}
	if _, err := Run(ctx, o); err == nil {
		t.Error("a batch that was broken off says that it is done")
	}
	for name := range first {
		if p := filepath.Join(broken, "records", name); len(readRecords(t, broken)[name]) == 0 {
			os.WriteFile(p, first[name][:len(first[name])/2], 0o666)
			break
		}
	}
	o.Progress = nil
	if _, err := Run(t.Context(), o); err != nil {
		t.Fatal(err)
	}
	checkSameFiles(t, readRecords(t, broken), first)

	// Grade in three shards and merge them.
	var shards []string
	for i := 1; i <= 3; i++ {
		dir := t.TempDir()
		o := options(t, students, dir)
		o.Shard, o.Shards = i, 3
		if _, err := Run(t.Context(), o); err != nil {
			t.Fatal(err)
		}
		shards = append(shards, dir)
	}
	merged := t.TempDir()
	store, err := OpenStore(merged)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := Merge(store, shards[:2]); err == nil {
		t.Error("a merge without the third shard succeeded")
	}
	if _, err := Merge(store, shards); err != nil {
		t.Fatal(err)
	}
	checkSameFiles(t, readRecords(t, merged), first)
	book, err = MakeGradeBook(store, o.Course, o.Lab)
	if err != nil || len(book.Missing) != 0 {
		t.Errorf("missing after all is merged: %v %v", book.Missing, err)
	}

	// Verify a stored result, first unchanged and then after tampering with it.
	for name := range first {
		r := o.Store.Record(strings.TrimSuffix(name, ".json"))
		if r.Verdict != verdict.Graded || r.Result.Status != "passed" {
			continue
		}
		files, err := o.Store.Submission(r.Submission)
		if err != nil {
			t.Fatal(err)
		}
		v, err := Verify(t.Context(), o.Command, r, files, o.Lab, nil, "")
		if err != nil || !v.Same {
			t.Errorf("verify: %+v %v", v, err)
		}

		r.Result.Parts[0].Tests[0].Runs[0].Hash = strings.Repeat("0", 64)
		r.Result.Parts[0].Tests[1].Points = 99
		v, err = Verify(t.Context(), o.Command, r, files, o.Lab, nil, "")
		if err != nil {
			t.Errorf("verifying an altered result: got the error %v, want none", err)
			continue
		}
		if v.Same {
			t.Error("verifying an altered result: Same = true, want false")
		}
		if len(v.Differences) != 2 {
			t.Errorf("verifying an altered result: Differences = %q, want 2", v.Differences)
		}
	}
}

// OpenStore rejects a folder that contains unrelated files.
func TestStoreRefusesOtherFolders(t *testing.T) {
	dir := t.TempDir()
	os.WriteFile(filepath.Join(dir, "thesis.tex"), nil, 0o666)
	if _, err := OpenStore(dir); err == nil || !strings.Contains(err.Error(), "thesis.tex") {
		t.Error(err)
	}
}

// OpenStore removes old temporary files, but keeps recent ones, which another process may still be writing.
func TestStoreSweepsOldLeftovers(t *testing.T) {
	dir := t.TempDir()
	if _, err := OpenStore(dir); err != nil {
		t.Fatal(err)
	}
	old := filepath.Join(dir, "records", ".writing-1")
	young := filepath.Join(dir, "traces", ".writing-2")
	for _, name := range []string{old, young} {
		if err := os.WriteFile(name, nil, 0o666); err != nil {
			t.Fatal(err)
		}
	}
	long := time.Now().Add(-2 * time.Hour)
	if err := os.Chtimes(old, long, long); err != nil {
		t.Fatal(err)
	}

	if _, err := OpenStore(dir); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(old); err == nil {
		t.Error("the old one is still there")
	}
	if _, err := os.Stat(young); err != nil {
		t.Error("the young one is gone")
	}
}

func FuzzParseRecord(f *testing.F) {
	s := Spec{Grader: "v1", Limits: DefaultLimits()}
	f.Add(newRecord(&s, "x").reject(&verdict.Rejection{Verdict: verdict.TooBig, Reason: i18n.Verbatim("large")}).JSON())
	f.Fuzz(func(t *testing.T, b []byte) {
		r, err := ParseRecord(b)
		if err == nil && r.Key != r.Spec.Key(r.Submission) {
			t.Fatal("a record with another key was taken")
		}
	})
}

// prefixWriter and limitedBuffer limit the output of a child process. Package exec fills them with io.Copy, which
// would bypass the size check in Write if they had a ReadFrom method.
func TestOutputOfChildIsLimited(t *testing.T) {
	output := func() io.Reader { return io.LimitReader(bytes.NewReader(make([]byte, 100)), 100) }
	errs := &prefixWriter{max: 10}
	io.Copy(errs, output())
	if errs.buf.Len() != 10 {
		t.Errorf("kept %d bytes, expected 10", errs.buf.Len())
	}

	if _, err := io.Copy(&limitedBuffer{new(bytes.Buffer), 10}, output()); err == nil {
		t.Error("too much output was accepted")
	}
}
