package batch

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/internal/i18n"
)

// strictGrader is a fake Executor that returns each submission's earlier result, but with the last test failed.
type strictGrader struct {
	t        *testing.T
	results  map[string]*Record // the earlier results, by submission hash
	ungraded string             // the hash of a submission that gets the verdict Ungraded instead
	jobs     []*Job             // the jobs received so far
}

func (g *strictGrader) Grade(_ context.Context, keys []string, job func(string) (*Job, error), done func(string, *Reply) error) error {
	for _, key := range keys {
		j, err := job(key)
		if err != nil {
			return err
		}
		g.jobs = append(g.jobs, j)
		r := newRecord(&j.Spec, j.Submission)
		was := g.results[j.Submission]
		switch {
		case j.Submission == g.ungraded:
			r.Verdict, r.Reason = verdict.Ungraded, i18n.Verbatim("the disk is full")
		case was == nil:
			r.Verdict = verdict.NoBuild
		case was.Result == nil:
			r.Verdict = was.Verdict
			r.Reason = was.Reason
		default:
			res := *was.Result
			res.Parts = slices.Clone(res.Parts)
			last := &res.Parts[len(res.Parts)-1]
			last.Tests = slices.Clone(last.Tests)
			test := &last.Tests[len(last.Tests)-1]
			test.Status = grader.Failed
			test.Points = 0
			r.Verdict = verdict.Graded
			r.Result = &res
		}
		if err := done(key, &Reply{Record: r.JSON()}); err != nil {
			return err
		}
	}
	return nil
}

// readFinalPoints returns the final points of each student.
func readFinalPoints(t *testing.T, o *Options) map[string]float64 {
	t.Helper()
	book, err := MakeGradeBook(o.Store, o.Course, o.Lab)
	if err != nil {
		t.Fatal(err)
	}
	return book.finalPoints()
}

// A preview of a regrade lists the changed grades, but doesn't apply them. Accepting the regrade then applies them
// without grading again.
func TestRegrade(t *testing.T) {
	// Open a results folder that an older version of raftlab (commit b13967f) wrote.
	store, course, lab := openRelease(t, "b13967f", "results-builtin", "builtin.toml")
	g := &strictGrader{t: t, results: make(map[string]*Record)}
	m, err := store.Manifest()
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range m.Entries {
		g.results[e.Submission] = store.Record(e.Key)
	}

	// Pass only Bob's submission. The regrade must cover the other students too, using their stored submissions.
	class := classOf(t, store)
	class.Students = slices.DeleteFunc(class.Students, func(s Student) bool { return s.ID != "bob" })
	o := Options{Class: class, Course: course, Lab: lab, Store: store, Executor: g, Regrade: PreviewRegrade}
	before := readFinalPoints(t, &o)

	s, err := Run(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	if len(g.jobs) != 3 {
		t.Errorf("the preview ran %d jobs, want 3", len(g.jobs))
	}
	if len(s.Changes) != 2 {
		t.Errorf("the preview has Changes = %+v, want 2", s.Changes)
	} else {
		c := s.Changes[0]
		if d := cmp.Diff(Change{Student: "ann", Before: 20}, Change{Student: c.Student, Before: c.Before}); d != "" {
			t.Errorf("the preview's first change (-want +got):\n%s", d)
		}
		if c.After >= 20 {
			t.Errorf("the preview's first change has After = %g, want less than 20", c.After)
		}
	}
	if now := readFinalPoints(t, &o); now["ann"] != before["ann"] || now["bob"] != before["bob"] {
		t.Errorf("the preview changed grades: %v, before %v", now, before)
	}

	o.Regrade = AcceptRegrade
	s, err = Run(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	if len(g.jobs) != 3 {
		t.Fatalf("%d jobs ran in all, want only the 3 of the preview", len(g.jobs))
	}
	if len(s.Changes) != 2 {
		t.Fatalf("the regrade has Changes = %+v, want 2", s.Changes)
	}
	if now := readFinalPoints(t, &o); now["ann"] != s.Changes[0].After || now["bob"] != s.Changes[1].After || now["eve"] != 0 {
		t.Errorf("%v, expected %+v", now, s.Changes)
	}
}

// A student keeps the old result if the regrade can't be completed, for example because the disk is full.
func TestRegradeFails(t *testing.T) {
	store, course, lab := openRelease(t, "b13967f", "results-builtin", "builtin.toml")
	class := classOf(t, store)
	g := &strictGrader{t: t, results: make(map[string]*Record)}
	m, err := store.Manifest()
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range m.Entries {
		g.results[e.Submission] = store.Record(e.Key)
		if e.ID == "ann" {
			g.ungraded = e.Submission
		}
	}

	o := Options{Class: class, Course: course, Lab: lab, Store: store, Executor: g, Regrade: AcceptRegrade}
	before := readFinalPoints(t, &o)
	s, err := Run(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	now := readFinalPoints(t, &o)
	if now["ann"] != before["ann"] {
		t.Errorf("ann, whose regrade failed, has Final = %g, want the earlier %g", now["ann"], before["ann"])
	}
	if now["bob"] == before["bob"] {
		t.Errorf("bob still has Final = %g, want a new grade", now["bob"])
	}
	if len(s.Changes) != 1 {
		t.Errorf("Changes = %+v, want one", s.Changes)
	}
}

// An instructor edits the lab and the seeds after half of the class was graded. The other students still get the
// original tests, and the instructor is told so.
func TestAllOfAClassGetTheSameTests(t *testing.T) {
	store, course, _ := openRelease(t, "b13967f", "half", "course2.toml")
	dir := filepath.Dir(store.Dir())
	var told []string
	run := func(students ...Student) []*Job {
		t.Helper()
		lab, err := OpenLab(course.Lab)
		if err != nil {
			t.Fatal(err)
		}
		g := &strictGrader{t: t}
		o := Options{Class: &Class{Students: students}, Course: course, Lab: lab, Store: store, Executor: g,
			Tell: func(m i18n.Text) { told = append(told, m.En) }}
		if _, err := Run(t.Context(), o); err != nil {
			t.Fatal(err)
		}
		return g.jobs
	}

	first := run(classOf(t, store).Students...) // Ann already has a result, so only one student is graded
	if len(first) != 1 {
		t.Fatalf("%d jobs", len(first))
	}

	mine := filepath.Join(dir, "lab", "mine.star")
	b, err := os.ReadFile(mine)
	if err == nil {
		err = os.WriteFile(mine, append(b, "\n# The instructor changes a test.\n"...), 0o666)
	}
	if err != nil {
		t.Fatal(err)
	}
	course.Seeds.First = 7
	told = nil

	late := filepath.Join(dir, "dee")
	if err := os.CopyFS(late, os.DirFS(filepath.Join(dir, "given"))); err != nil {
		t.Fatal(err)
	}
	jobs := run(Student{ID: "dee", Path: late})
	if len(jobs) != 1 {
		t.Fatalf("%d jobs", len(jobs))
	}
	// 50 is the first seed in the original course file.
	if j := jobs[0]; j.Spec.Hash != first[0].Spec.Hash || j.Spec.Seed != 50 || !bytes.Equal(j.Lab, first[0].Lab) {
		t.Errorf("%+v, expected the tests and seeds of %+v", j.Spec, first[0].Spec)
	}
	if s := strings.Join(told, "\n"); !strings.Contains(s, "the tests of the lab, the seeds") || !strings.Contains(s, "--regrade") {
		t.Errorf("told %q", s)
	}
}
