package gradescope

// This file is the part of the autograder that runs in Gradescope's container, once for each submission.

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/export"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/safewrite"
	"github.com/raftlab/raftlab/labs"
)

// defaultTime is the time limit for grading if the course file sets none. It is just below Gradescope's default
// timeout of ten minutes, after which the student would get no result at all.
const defaultTime = 9 * time.Minute

// Options configures Run.
type Options struct {
	Root    string   // the autograder's folder, which is /autograder on Gradescope
	Command []string // the command line of the grading process, as in batch.Options.Command
	Now     time.Time
	// Check selects a self-test. Run then validates the course file and grades the Raft lab's starter code, but writes
	// no result. Run returns an error if grading doesn't work on this machine.
	Check bool
	// Executor, if not nil, grades instead of Command, as in batch.Options.
	Executor batch.Executor
}

// ErrNotGraded means that the submission could not be graded, so Run wrote no result. Gradescope then reports a failed
// autograder and sets no score.
type ErrNotGraded struct{ Reason string }

func (e *ErrNotGraded) Error() string { return "not graded: " + e.Reason }

// metadata contains the fields of Gradescope's submission_metadata.json that the autograder uses.
// https://gradescope-autograders.readthedocs.io/en/latest/submission_metadata/
type metadata struct {
	Created    optionalTime         `json:"created_at"`
	Assignment assignment           `json:"assignment"`
	Previous   []previousSubmission `json:"previous_submissions"`
	Users      []struct {
		Name  string          `json:"name"`
		Email string          `json:"email"`
		SID   json.RawMessage `json:"sid"`
		// Assignment may contain the student's individual due date. Gradescope's documentation of January 2025 doesn't
		// mention this field.
		Assignment assignment `json:"assignment"`
	} `json:"users"`
}

type assignment struct {
	Due optionalTime `json:"due_date"`
}

// An optionalTime is a time in the metadata. JSON null and "" decode to the zero time.
type optionalTime struct{ time.Time }

func (w *optionalTime) UnmarshalJSON(b []byte) error {
	var s *string
	if err := json.Unmarshal(b, &s); err != nil {
		return fmt.Errorf("expected a time, found %s", b)
	}
	if s == nil || *s == "" {
		return nil
	}
	var err error
	w.Time, err = time.Parse(time.RFC3339, *s)
	if err != nil {
		return fmt.Errorf("expected a time such as 2026-10-01T23:59:00.000000-04:00, found %q", *s)
	}
	return nil
}

// students returns the authors of the submission, as one team whose code is in dir. If the metadata lists no users, it
// returns one anonymous student.
func (m *metadata) students(dir string) []batch.Student {
	all := make([]batch.Student, max(1, len(m.Users)))
	for i := range all {
		all[i] = batch.Student{ID: fmt.Sprint("submission-", i+1), Group: "team", Path: dir, Submitted: m.Created.Time}
	}

	for i, u := range m.Users {
		all[i].Name = u.Name
		all[i].Email = u.Email
		all[i].Extension = u.Assignment.Due.Time
		if sid := strings.Trim(string(u.SID), `"`); sid != "" && sid != "null" {
			all[i].Names = []string{sid}
		}
		if !all[i].Extension.After(m.Assignment.Due.Time) {
			all[i].Extension = time.Time{}
		}
	}
	return all
}

// due returns the assignment's deadline. If there is none, it returns the latest individual deadline of the authors.
func (m *metadata) due() (latest time.Time) {
	for _, u := range m.Users {
		if u.Assignment.Due.After(latest) {
			latest = u.Assignment.Due.Time
		}
	}
	return cmp.Or(m.Assignment.Due.Time, latest)
}

func readMetadata(name string) (*metadata, error) {
	b, err := os.ReadFile(name)
	if errors.Is(err, fs.ErrNotExist) {
		return &metadata{}, nil // the autograder is being tried outside Gradescope
	}
	if err != nil {
		return nil, err
	}
	var m metadata
	if err := json.Unmarshal(b, &m); err != nil {
		return nil, fmt.Errorf("submission_metadata.json: %w", err)
	}
	return &m, nil
}

// Run grades the submission in o.Root, and writes results/results.json there.
func Run(ctx context.Context, o Options) error {
	source := filepath.Join(o.Root, "source")
	meta, err := readMetadata(filepath.Join(o.Root, "submission_metadata.json"))
	if err != nil {
		return err
	}
	if o.Check {
		meta.Assignment.Due.Time = unknownDue // the self-test runs before there is a submission
	}
	file := filepath.Join(source, "grade.toml")
	course, err := loadCourse(file, meta)
	if err != nil {
		return err
	}

	labDir := filepath.Join(source, "lab")
	if _, err := os.Stat(labDir); err != nil {
		labDir = ""
	}
	lab, err := batch.OpenLab(labDir)
	if err != nil {
		return err
	}

	tmp, err := os.MkdirTemp("", "raftlab-gradescope-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(tmp)

	students := meta.students(filepath.Join(o.Root, "submission"))
	if o.Check {
		if err := course.Validate(file, lab); err != nil {
			return err
		}
		// The self-test always grades the skeleton (starter code) of the built-in Raft lab, because another lab or
		// course year may have no skeleton.
		course = &batch.Course{Seeds: course.Seeds, Limits: course.Limits}
		lab, err = batch.OpenLab("")
		if err != nil {
			return err
		}
		students, err = writeSkeleton(tmp)
		if err != nil {
			return err
		}
	}

	store, err := batch.OpenStore(filepath.Join(tmp, "results"))
	if err != nil {
		return err
	}
	// The lab was chosen when the autograder was packed. With DetectLab, a student could submit an easier lab.
	if _, err := batch.Run(ctx, batch.Options{
		Class: &batch.Class{Students: students}, Course: course, CourseFile: file, Lab: lab, Store: store,
		Command: o.Command, Workers: 1, GoCache: filepath.Join(source, "gocache"), Executor: o.Executor,
	}); err != nil {
		return err
	}

	b, err := buildResults(store, course, lab, meta, &o)
	if err != nil || o.Check {
		return err
	}
	return safewrite.Write(filepath.Join(o.Root, "results", "results.json"), b)
}

// loadCourse reads the course file, if there is one, and adapts it to Gradescope.
func loadCourse(file string, meta *metadata) (*batch.Course, error) {
	course := &batch.Course{}
	if _, err := os.Stat(file); err == nil {
		course, err = batch.ReadCourseWithDue(file, meta.due())
		if err != nil {
			return nil, err
		}
	}

	// Gradescope's deadline takes precedence, because it is the one that students see.
	course.Due.Time = cmp.Or(meta.due(), course.Due.Time)
	course.Limits.Time.Duration = cmp.Or(course.Limits.Time.Duration, defaultTime)
	course.Given = ""
	course.Groups = "teams"
	for _, s := range course.Students {
		// Ignore the settings that name a particular attempt, because they only apply to the results folder of "grade
		// batch". On Gradescope, the instructor selects an attempt by activating the submission. Package coursefile
		// warns about the ignored settings.
		s.Attempt = ""
		s.Attempts = nil
		s.Submitted = nil
		s.Team = nil
	}
	return course, nil
}

// rejectIfRepairable gives a verdict to an archive such as a rar file, and to a go.mod that asks for a newer Go. A batch
// leaves both to the instructor. Here the student can submit again at once, but sees that advice only if there is a
// result.
func rejectIfRepairable(store *batch.Store, record *batch.Record) error {
	if !record.Unrecognized {
		return nil
	}

	switch _, err := store.Submission(record.Submission); {
	case err != nil:
		record.Verdict = verdict.Unreadable
	case record.Unsupported && path.Base(record.Problems[0].File) == "go.mod":
		record.Verdict = verdict.NoBuild
	default:
		return nil
	}
	record.Unrecognized = false
	record.Unsupported = false
	return store.Put(record.Key, &batch.Reply{Record: record.JSON()})
}

// withholdIfIncomplete returns an Ungraded copy of the record if a test that counts has no verdict, and the student's
// feedback with the other results. Otherwise it returns the record itself and "". Gradescope has no provisional scores,
// so any number would become the grade without the instructor noticing.
func withholdIfIncomplete(
	store *batch.Store, course *batch.Course, lab *grader.Lab, record *batch.Record, now time.Time,
) (_ *batch.Record, feedback string, _ error) {
	if record.Result == nil || record.Result.Status != grader.NotGraded {
		return record, "", nil
	}
	book, err := batch.Report(store, course, lab, now, nil)
	if err != nil {
		return nil, "", err
	}
	i := slices.IndexFunc(book.Students, func(g *batch.Grade) bool { return g.Verdict == verdict.Ungraded })
	if i < 0 {
		return record, "", nil
	}

	withheld := *record
	withheld.Verdict = verdict.Ungraded
	withheld.Reason = book.Students[i].Reason
	withheld.Result = nil
	text, err := os.ReadFile(filepath.Join(store.Dir(), "students", book.Students[i].ID, "feedback.txt"))
	return &withheld, string(text), err
}

// buildResults returns the contents of results.json for the graded submission in store. If the course counts the best
// attempt, or has deadlines for single parts, the score also depends on the earlier submissions.
func buildResults(store *batch.Store, course *batch.Course, lab *grader.Lab, meta *metadata, o *Options) ([]byte, error) {
	manifest, err := store.Manifest()
	if err != nil {
		return nil, err
	}

	record := store.Record(manifest.Entries[0].Key)
	if err := rejectIfRepairable(store, record); err != nil {
		return nil, err
	}

	// Only Gradescope knows whether anybody may still submit, and it reveals the secrets itself. So the result must
	// withhold them, however late the autograder runs.
	now := o.Now
	if now.After(course.LastDeadline()) {
		now = course.LastDeadline()
	}

	record, feedback, err := withholdIfIncomplete(store, course, lab, record, now)
	if err != nil {
		return nil, err
	}
	fmt.Fprint(os.Stderr, feedback) // for the instructor, who has to decide on the points

	comparesAttempts := course.Attempts == "best" || len(course.Deadlines) > 0
	earlier := meta.history()
	failsCheck := o.Check && record.Verdict != verdict.Graded // the self-test's code builds on any working machine
	if record.Verdict == verdict.Ungraded || failsCheck {
		err := &ErrNotGraded{string(record.Verdict) + ": " + record.Reason.En}
		if !comparesAttempts || !earlier.anyGraded() {
			return nil, err
		}
		// Write a result anyway. The next submission can learn the earlier attempts' outcomes only from this result.
		fmt.Fprintln(os.Stderr, err) // only instructors see this
	}
	if !comparesAttempts {
		fields, _, err := exportGrade(store, course, lab, now)
		if err != nil {
			return nil, err
		}
		o.scheduleSecrets(fields, course, record.Spec)
		return json.MarshalIndent(fields, "", "  ")
	}

	// Pack the history first, because addTo modifies it.
	packed, err := earlier.pack()
	if err != nil {
		return nil, err
	}
	if err := earlier.addTo(store, lab, record); err != nil {
		return nil, err
	}
	fields, grade, err := exportGrade(store, course, lab, now)
	if err != nil {
		return nil, err
	}
	o.scheduleSecrets(fields, course, record.Spec)

	warning := ""
	for _, line := range earlier.warning(record, grade.Tests) {
		warning += line.In(course.Feedback.Lang) + "\n"
	}
	if warning != "" {
		fields["output"] = warning + "\n" + fields["output"].(string)
	}
	if feedback != "" {
		head := i18n.New("This submission:", "这次提交：").In(course.Feedback.Lang)
		fields["output"] = fields["output"].(string) + "\n\n" + head + "\n" + feedback
	}

	extra := fields["extra_data"].(map[string]any)
	extra["attempt"] = outcomeOf(record)
	extra["earlier"] = packed
	return json.MarshalIndent(fields, "", "  ")
}

// scheduleSecrets decides what the fields of results.json reveal once the instructor publishes the grades: the hidden
// tests and the secret seed, unless another lab needs them too.
func (o *Options) scheduleSecrets(fields map[string]any, course *batch.Course, spec batch.Spec) {
	isPacked := func(name string) bool {
		_, err := os.Stat(filepath.Join(o.Root, "source", name))
		return err == nil
	}

	tests := fields["tests"].([]any)
	if isPacked(sharedTestsFile) {
		// The visibility "hidden" won't do, because Gradescope would then never show the total.
		for _, t := range tests {
			if t := t.(map[string]any); t["visibility"] != "visible" {
				t["name"] = i18n.New("a hidden test", "隐藏的测试").In(course.Feedback.Lang)
				delete(t, "output")
				delete(t, "tags")
			}
		}
	}
	if course.HasSecretSeed() && !isPacked(sharedSeedFile) {
		fields["tests"] = append(tests, seedEntry(spec, course.Feedback.Lang))
	}
}

// seedEntry returns an entry for the tests in results.json that shows the seed once the grades are published.
func seedEntry(spec batch.Spec, lang string) map[string]any {
	flags := fmt.Sprintf("--seed %d", spec.Seed)
	if spec.Seeds > 0 {
		flags += fmt.Sprintf(" --seeds %d", spec.Seeds)
	}
	return map[string]any{
		"name": i18n.New("The seed", "种子").In(lang),
		"output": i18n.Sprintf("To repeat these runs, use %s and add these flags to grade: %s",
			"要重现这些运行，请使用 %s，并给 grade 加上这些参数：%s", spec.Go, flags).In(lang),
		"visibility": "after_published",
	}
}

// exportGrade computes the grade for the attempts in store. It returns the grade both as the fields of results.json and
// as a batch.Grade.
func exportGrade(
	store *batch.Store, course *batch.Course, lab *grader.Lab, now time.Time,
) (fields map[string]any, _ *batch.Grade, _ error) {
	book, err := batch.MakeGradeBook(store, course, lab)
	if err != nil {
		return nil, nil, err
	}

	grade := book.Students[0]
	if grade.Verdict == verdict.Ungraded {
		// An earlier attempt lacks the verdict of a test that didn't count at the time.
		return nil, nil, &ErrNotGraded{grade.Reason.En}
	}
	gradesDiffer := slices.ContainsFunc(book.Students, func(g *batch.Grade) bool { return g.Final != grade.Final })
	if gradesDiffer {
		// Gradescope gives a whole team one score, so ignore the points that the instructor set or adjusted for single
		// students.
		for _, s := range course.Students {
			s.Points, s.Adjust = nil, 0
		}
	}

	if _, err := batch.Report(store, course, lab, now, []export.Format{export.Gradescope}); err != nil {
		return nil, nil, err
	}
	b, err := os.ReadFile(filepath.Join(store.Dir(), "gradescope", grade.ID+".json"))
	if err := cmp.Or(err, json.Unmarshal(b, &fields)); err != nil {
		return nil, nil, err
	}
	return fields, grade, nil
}

// writeSkeleton copies the Raft lab's skeleton into tmp, and returns a class with one student who submitted it.
func writeSkeleton(tmp string) ([]batch.Student, error) {
	files, err := labs.Skeleton(labs.Raft())
	if err != nil {
		return nil, err
	}
	dir := filepath.Join(tmp, "skeleton")
	return []batch.Student{{ID: "skeleton", Path: dir}}, os.CopyFS(dir, files)
}
