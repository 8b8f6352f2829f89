package student

// This file checks that a student's command, a batch and Gradescope grade the same assignment. It compiles nothing: the
// checkouts are stubs, and every planned test passes.

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/fstest"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/batch/gradescope"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/internal/course/intake"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/courselabs"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/dev/tier"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/courseyear"
	"github.com/raftlab/raftlab/labs"
)

// A selection is the outcome that all commands must agree on.
type selection struct {
	tests string // as "part/test", separated by spaces
	max   float64
}

func (s *selection) add(name string, points float64) {
	s.tests += name + " "
	s.max += points
}

func (s selection) expect(t *testing.T, command string, want selection) {
	t.Helper()
	if s.tests != want.tests || fmt.Sprintf("%.2f", s.max) != fmt.Sprintf("%.2f", want.max) {
		t.Errorf("%s selects\n%v\nbut the student's command selects\n%v", command, s, want)
	}
}

// isSampled reports whether a case of the table runs. The whole table takes minutes, so only "make test-all" runs it.
func isSampled(lab, year string) bool {
	name := lab + " " + year
	if testing.Short() {
		return name == "kv "+courseyear.Own
	}
	usual := []string{"raft 6.824-2020", "kvraft 6.5840-2023", "kvraft 6.5840-2024", "kvraft 6.5840-2025", "shardkv 6.5840-2024"}
	return tier.All() || year == courseyear.Own || slices.Contains(usual, name)
}

func TestAllCommandsGradeTheSameAssignment(t *testing.T) {
	for _, name := range labs.Names {
		if files, _ := labs.Named(name); labs.FirstFile(files) != "" && isSampled(name, courseyear.Own) {
			t.Run("init "+name, func(t *testing.T) {
				dir := writeSkeletonOf(t, name)
				compareCommands(t, fmt.Sprintf("lab = %q", name), dir, dir)
			})
		}

		for _, year := range courseyear.All()[1:] {
			if !isSampled(name, year.Name) {
				continue
			}
			lab := sharedLab(name)
			whole, withoutTests := writeYear(t, year.Name, true), writeYear(t, year.Name, false)
			e := recognizeCode(lab.Submission(), whole, "")
			if e == nil && courselabs.PartNames(lab, lab.Submission().Edition(year.Name)) != nil {
				t.Fatalf("the stub of %s lacks the lab %s", year.Name, name)
			}
			if e == nil {
				continue
			}
			if e.Name != year.Name {
				t.Fatalf("the stub of %s is detected as %s", year.Name, e.Name)
			}

			t.Run(name+" "+year.Name, func(t *testing.T) {
				t.Parallel()
				compareCommands(t, fmt.Sprintf("lab = %q", name), whole, withoutTests, name)
				if name == "raft" {
					compareCommands(t, "", whole, withoutTests)
				}
				for _, part := range tier.Cases(2, partNamesIn(lab, e)) {
					// MIT's names identify the lab, but several labs have a part named "service".
					course := fmt.Sprintf("parts = [%q]", part)
					if slices.Contains(courselabs.PartNames(lab, e), part) {
						compareCommands(t, course, whole, withoutTests, part)
					} else {
						compareCommands(t, fmt.Sprintf("%s\nlab = %q", course, name), whole, withoutTests, name, part)
					}
				}
			})
		}
	}
}

// partNamesIn returns MIT's names and our names for the parts that a year has.
func partNamesIn(lab *grader.Lab, e *submission.Edition) []string {
	names := courselabs.PartNames(lab, e)
	for _, p := range lab.Parts {
		names = append(names, p.Name)
	}
	return slices.DeleteFunc(names, func(name string) bool {
		tests, _ := courselabs.SelectedTests(lab, e, grader.Spec{Parts: []string{name}})
		return tests == nil
	})
}

// compareCommands compares "grade list WORDS" in Ada's folder with the commands that take the course file.
func compareCommands(t *testing.T, course, ada, bob string, words ...string) {
	root := t.TempDir()
	mustSucceed(t, os.CopyFS(root, fstest.MapFS{"source/grade.toml": {Data: []byte(course)}}))
	file := filepath.Join(root, "source", "grade.toml")
	want := listSelection(t, append(words, ada)...)

	listSelection(t, "--course", file, ada).expect(t, "--course with "+course, want)
	gradescopeSelection(t, root, ada, labToPack(t, file, ada)).expect(t, "Gradescope with "+course, want)

	book, err := runBatch(t, t.TempDir(), course, map[string]string{"ada": ada, "bob": bob})
	mustSucceed(t, err)
	for _, g := range book.Students {
		var got selection
		for _, test := range g.Tests {
			got.add(test.Part+"/"+test.Name, test.Max)
		}
		got.expect(t, "the batch with "+course, want)
		if g.Final != g.Max {
			t.Errorf("%s: %s passes all tests, but has %g of %g points", course, g.ID, g.Final, g.Max)
		}
	}
	if book.Unresolved != nil {
		t.Errorf("%s: %v", course, book.Unresolved)
	}
}

func TestEvidenceOfAClass(t *testing.T) {
	tier.Long(t)
	code := map[string]string{"raft": writeSkeletonOf(t, "raft"), "kv": writeSkeletonOf(t, "kv"), "junk": t.TempDir()}
	mustSucceed(t, os.WriteFile(filepath.Join(code["junk"], "raft.go"), []byte("package raft; func Make( {"), 0o666))
	code["lock"] = writeSkeletonOf(t, "lock")
	code["nested-kv"] = t.TempDir()
	mustSucceed(t, os.CopyFS(filepath.Join(code["nested-kv"], "lab2"), os.DirFS(code["kv"])))
	for _, year := range submission.Editions()[1:] {
		number := year[len(year)-4:]
		code[number] = writeYear(t, year, true)
		code[number+"?"] = writeYear(t, year, false)
	}

	// A question mark stands for missing test files, and a semicolon separates two batches.
	for _, x := range []struct{ course, class, want string }{
		{"", "raft 2021 2024? 2026 junk", "Lab raft, parts election, agreement, persistence, partition and compaction, 100 points []"},
		{"", "2020 junk", "Lab raft of 2020, parts 2A, 2B and 2C, 80 points []"},
		{"parts = ['service']", "nested-kv", "Lab kv, "},
		{"raft = 'reference'", "kv", "Lab kv, "},
		{"parts = ['election']", "raft kv 2020", "Lab raft, part election, 20 points []"},
		{"lab = 'kvraft'", "2024 2024?", "Lab kvraft of 2024, parts 4A and 4B, 80 points []"},
		{"lab = 'kvraft'\npoints = {3A = 50, 3B = 50}", "2024 2024?", "100 points []"},
		{"lab = 'kvraft'\nparts = ['4A']", "2024?", "Lab kvraft of 2024, part 4A"},
		{"edition = '6.5840-2023'\nparts = ['3A']", "2023?", "Lab kvraft of 2023, part 3A"},

		{"", "kv", "course file:\n\n    lab = \"raft\"\n    lab = \"kv\""},
		{"", "nested-kv", "raft/kv (s0). Choose the lab"},
		{"", "kv raft", "raft (s1), raft/kv (s0). Choose the lab"},
		{"", "kv kv raft", "raft (s2), raft/kv (s0, s1). Choose the lab"},
		{"raft = 'reference'", "lock", "kv/lock (s0). Choose the lab"},
		{"parts = ['3A']", "2024?", "kvraft/raft (s0). Choose the lab"},
		{"parts = ['3A']", "2024? 2024? 2023", "kvraft (s2), kvraft/raft (s0, s1). Choose the lab"},
		{"", "2024 2020", "6.824-2020 (s1). Write edition"},
		{"", "2020? 2020? 2024", "Write edition"},
		{"lab = 'kvraft'", "2024 2025", "Write edition"},
		{"lab = 'kvraft'\nparts = ['4A', '4C']", "2024", "Write edition"},

		{"", "raft raft kv", "another lab: s2 (kv)"},
		{"", "2024 2024 2020", "those that count: s2 (6.824-2020)"},
		{"", "2024? 2024? 2020", "100 points [These grades may be wrong"},
		{"", "raft; kv", "another lab: s1 (kv)"},
		{"parts = ['service']", "kv; kv", "Lab kv, part service, 30 points []"},
		{"lab = 'raft'", "raft; kv", "100 points []"},
		{"", "2024; 2020 2020", "100 points [These grades may be wrong"},
		{"lab = 'kvraft'", "2024; 2025 2025", "80 points [These grades may be wrong"},
		{"lab = 'shardkv'", "2024; 2024? 2024?", "points []"},
	} {
		results := t.TempDir()
		class := make(map[string]string)
		var got string
		for names := range strings.SplitSeq(x.class, ";") {
			for name := range strings.FieldsSeq(names) {
				class[fmt.Sprint("s", len(class))] = code[name]
			}
			if book, err := runBatch(t, results, x.course, class); err != nil {
				got = err.Error()
			} else {
				got = fmt.Sprintf("%s [%s]", book.Scope().En, i18n.Join(book.Unresolved, i18n.Verbatim("\n")).En)
			}
		}
		if !strings.Contains(got, x.want) {
			t.Errorf("%q with %s:\ngot  %s\nwant %s", x.course, x.class, got, x.want)
		}
	}
}

func listSelection(t *testing.T, args ...string) (s selection) {
	var out bytes.Buffer
	c := &Commands{Session: &session.Session{Lang: "en", JSON: true, Stdout: &out, Stderr: new(bytes.Buffer)}}
	cmd := c.ListCommand()
	cmd.SetArgs(args)
	mustSucceed(t, cmd.Execute())

	var list grader.Result // it has the same fields for names and points
	mustSucceed(t, json.Unmarshal(out.Bytes(), &list))
	for _, p := range list.Parts {
		for _, test := range p.Tests {
			s.add(p.Name+"/"+test.Name, test.Points)
		}
	}
	return s
}

// labToPack returns the lab of an autograder for the course file. Packing sees no submissions, so the instructor has to
// name the year of a checkout.
func labToPack(t *testing.T, file, code string) string {
	course, err := batch.ReadCourse(file)
	mustSucceed(t, err)
	if course.Lab != "" {
		return course.Lab
	}

	co, err := openCheckout(code, "", nil)
	mustSucceed(t, err)
	course.Edition = co.Year().Name
	name, err := session.ClassOf(course).Lab()
	mustSucceed(t, err)
	return name
}

func TestASubmissionCannotChooseGradescopesLab(t *testing.T) {
	want := listSelection(t, writeSkeletonOf(t, "raft"))
	gradescopeSelection(t, t.TempDir(), writeSkeletonOf(t, "kv"), "raft").expect(t, "Gradescope", want)
}

func TestASkeletonCannotChooseTheCourseFilesLab(t *testing.T) {
	file := filepath.Join(t.TempDir(), "grade.toml")
	mustSucceed(t, os.WriteFile(file, []byte("title = 'no lab'"), 0o666))
	want := listSelection(t, writeSkeletonOf(t, "raft"))
	listSelection(t, "--course", file, writeSkeletonOf(t, "kv")).expect(t, "--course", want)
}

func TestGradescopeKeepsTheBestAttemptsParts(t *testing.T) {
	var results []byte
	previous := ""
	for day, year := range []string{"6.5840-2024", "6.824-2020"} {
		root := t.TempDir()
		at := fmt.Sprintf("2026-10-0%dT12:00:00Z", day+1)
		mustSucceed(t, os.CopyFS(root, fstest.MapFS{
			"source/grade.toml":        {Data: []byte("attempts = 'best'")},
			"submission_metadata.json": {Data: fmt.Appendf(nil, `{"created_at": %q, "previous_submissions": [%s]}`, at, previous)},
		}))
		gradescopeSelection(t, root, writeYear(t, year, false), "raft")

		var err error
		results, err = os.ReadFile(filepath.Join(root, "results", "results.json"))
		mustSucceed(t, err)
		previous = fmt.Sprintf(`{"submission_time": %q, "results": %s}`, at, results)
	}

	var got struct{ Score float64 }
	mustSucceed(t, json.Unmarshal(results, &got))
	if got.Score != 100 {
		t.Errorf("an upload without Snapshot lowers the best score from 100 to %g", got.Score)
	}
}

// gradescopeSelection runs an autograder for a lab. Its course file, if any, is already in root.
func gradescopeSelection(t *testing.T, root, code, lab string) (s selection) {
	mustSucceed(t, os.CopyFS(filepath.Join(root, "submission"), os.DirFS(code)))
	if files, _ := labs.Named(lab); lab != "raft" {
		mustSucceed(t, os.CopyFS(filepath.Join(root, "source", "lab"), files))
	}
	mustSucceed(t, gradescope.Run(t.Context(), gradescope.Options{Root: root, Executor: passEverything{}}))

	data, err := os.ReadFile(filepath.Join(root, "results", "results.json"))
	mustSucceed(t, err)
	var results struct {
		Tests []struct {
			Name string
			Max  float64 `json:"max_score"`
		}
	}
	mustSucceed(t, json.Unmarshal(data, &results))
	for _, test := range results.Tests {
		s.add(strings.TrimSuffix(strings.Fields(test.Name)[0], ":"), test.Max)
	}
	return s
}

// runBatch adds the students' folders to a results folder.
func runBatch(t *testing.T, results, course string, code map[string]string) (*batch.GradeBook, error) {
	o := batch.Options{Class: &batch.Class{}, Executor: passEverything{}}
	for _, id := range slices.Sorted(maps.Keys(code)) {
		o.Class.Students = append(o.Class.Students, batch.Student{ID: id, Path: code[id]})
	}
	var err error
	o.Course, err = batch.ParseCourse("grade.toml", []byte(course))
	mustSucceed(t, err)
	o.Store, err = batch.OpenStore(results)
	mustSucceed(t, err)
	o.Lab = sharedLab(cmp.Or(o.Course.Lab, "raft"))
	o.DetectLab = o.Course.Lab == ""

	if _, err := batch.Run(t.Context(), o); err != nil {
		return nil, err
	}
	m, err := o.Store.Manifest()
	mustSucceed(t, err)
	return batch.Report(o.Store, o.Course, sharedLab(m.Lab), time.Time{}, nil)
}

var sharedBuiltins = sync.OnceValues(courselabs.Builtins)

// sharedLab loads each built-in lab only once.
func sharedLab(name string) *grader.Lab {
	all, _ := sharedBuiltins()
	return all[slices.Index(labs.Names, name)].Open()
}

// passEverything is a batch.Executor that plans the tests like a grading process, and lets all of them pass.
type passEverything struct{}

func (passEverything) Grade(
	_ context.Context, keys []string, job func(string) (*batch.Job, error), done func(string, *batch.Reply) error,
) error {
	for _, key := range keys {
		j, err := job(key)
		if err != nil {
			return err
		}
		r := batch.Record{Format: batch.RecordFormat, Key: key, Submission: j.Submission, Spec: j.Spec, Verdict: verdict.Graded}
		r.Result, err = passingResult(j)
		if err != nil {
			r.Verdict = verdict.NoBuild
		}
		if err := done(key, &batch.Reply{Record: r.JSON()}); err != nil {
			return err
		}
	}
	return nil
}

func passingResult(j *batch.Job) (*grader.Result, error) {
	files, err := intake.Unpack("zip", j.Zip)
	if err != nil {
		return nil, err
	}
	if _, err := fs.Stat(files.FS(), "raft.go"); err == nil {
		return nil, errors.New("only the junk has no folders")
	}
	lab := sharedLab(j.Spec.Lab)
	src := submission.Source{Files: files.FS(), Dir: "."}
	src.Edition = cmp.Or(j.Spec.Edition, courselabs.EditionFor(lab, src, j.Spec.Year))
	e, err := courselabs.Recognize(lab, src)
	if err != nil {
		return nil, err
	}

	tests, err := grader.NewProgram(lab, *e, nil).Tests(grader.Spec{Parts: j.Spec.Parts})
	res := &grader.Result{Lab: lab.Name, Edition: e.Name, Rules: j.Spec.Rules}
	for _, test := range tests {
		test.Status = grader.Passed
		test.Points = test.Max
		res.Parts = append(res.Parts, grader.PartResult{Name: test.Part, Tests: []grader.TestResult{test}})
	}
	return res, err
}

func writeSkeletonOf(t *testing.T, lab string) string {
	dir := t.TempDir()
	c := &Commands{Session: &session.Session{Lang: "en", Lab: lab, Stdout: new(bytes.Buffer), Stderr: new(bytes.Buffer)}}
	mustSucceed(t, c.init(dir))
	return dir
}

// writeYear writes a stub of MIT's repository, with just enough code to detect its labs and its year.
func writeYear(t *testing.T, name string, withTests bool) string {
	year := courseyear.All()[slices.Index(submission.Editions(), name)]
	files := fstest.MapFS{"src/go.mod": {Data: []byte("module 6.5840")}}
	write := func(dir, file, code string) {
		text := "package " + courseyear.Package(path.Base(dir)) + "\n" + code
		files[path.Join("src", dir, file)] = &fstest.MapFile{Data: []byte(text)}
	}

	raft := "type Persister struct{}; func Make(p *Persister) {}"
	services := []string{"kvraft", "shardkv", "shardctrler"}
	service := `import "6.5840/labrpc"`
	switch {
	case year.NoDisk:
		raft = "func Make(peers, me int, c chan ApplyMsg) {}"
		services = nil
	case year.NoSnapshots:
		services[2] = "shardmaster"
		if year.PlainGob {
			raft += "; type ApplyMsg struct{ Index int }"
		}
	case year.Classic:
		raft += "; func (rf *Raft) Snapshot() {}"
	default:
		services = strings.Fields("kvsrv1 kvsrv1/lock kvraft1 kvraft1/rsm shardkv1 shardkv1/shardctrler shardkv1/shardgrp")
		services = append(services, "shardkv1/shardcfg")
		service = `import "6.5840/tester1"`
		raft = service + "; func Make() {}"
		if year.NoKill {
			service += "; func start(*tester.TesterClnt) {}"
		} else {
			raft += "; func (rf *Raft) Kill() {}"
		}
	}

	write(year.Folder("raft"), "raft.go", raft)
	for _, dir := range services {
		write(dir, "server.go", service)
	}
	if withTests {
		write(year.Folder("raft"), "test_test.go", fmt.Sprintf("func TestInitialElection%sA() {}\nfunc %s%[1]sD() {}",
			year.Number, cmp.Or(year.NewTest, "TestOther")))
	}
	dir := t.TempDir()
	mustSucceed(t, os.CopyFS(dir, files))
	return dir
}

func mustSucceed(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
