package student

// This file implements --course. A course file (grade.toml) contains an instructor's settings, such as seeds, points
// and hidden tests. With it, a student's grading follows the same settings as the instructor's.

import (
	"cmp"
	"os"
	"path"
	"path/filepath"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/courselabs"
	"github.com/raftlab/raftlab/labs"
)

// readCourse reads the instructor's course file, and applies three of its settings: the lab, the year of the MIT
// course, and whether services run on the reference Raft. The flags --lab and --edition take precedence over the file.
func (c *Commands) readCourse(g *grading, file string) (*batch.Course, error) {
	course, _, err := c.OpenCourse(file)
	if err != nil {
		return nil, err
	}
	c.Lab = cmp.Or(c.Lab, course.Lab, labs.Names[0])
	g.edition = cmp.Or(g.edition, course.Profile)
	if course.Raft.IsReference() {
		g.raft = string(course.Raft)
	}
	return course, nil
}

// checkCourse validates the course file for g.lab. If the file lacks the course year, and needs it for a name such as
// 4A, it gets the year of the student's code. So the name means the same as on the command line.
func (c *Commands) checkCourse(g *grading, course *batch.Course, file string) error {
	err := c.validateCourse(course, file, g.lab)
	if err == nil || course.Profile != "" {
		return err
	}

	src := g.source
	src.Folder = course.Folder
	course.Profile = g.edition
	if year, _ := courselabs.Recognize(g.lab, src); isCourseYear(year) {
		course.Profile = year.Name
	}
	return c.validateCourse(course, file, g.lab)
}

// applyCourseSpec applies the parts, seeds and limits from the course file to g. Parts and seeds from the command line
// take precedence, so readArgs must be called first.
func (c *Commands) applyCourseSpec(g *grading, course *batch.Course) error {
	seeds := &course.Seeds
	if name := seeds.FirstEnv; name != "" && os.Getenv(name) == "" {
		c.Note("%s isn't set, so the seeds differ from those of the final grading.\n",
			"没有设置 %s，所以种子与最终评分不同。\n", name)
		seeds.FirstEnv = ""
	}

	spec, err := batch.NewSpec(course, g.lab, "")
	if err != nil {
		return err
	}

	if len(g.spec.Parts) == 0 {
		g.spec.Parts = spec.Parts
	}
	g.spec.Seed = cmp.Or(g.spec.Seed, spec.Seed)
	g.spec.Seeds = cmp.Or(g.spec.Seeds, spec.Seeds)
	g.spec.Fuel = spec.Limits.Work

	g.course = course
	g.source.Modules = append([]string{}, course.Modules...) // nil would allow imports of any Go module
	g.source.Folder = course.Folder
	if course.Folder != "" {
		g.courseDir = g.findCourseDir()
	}
	return nil
}

// visibleResult returns the result as the student may see it. The points come from the course file, and tests that the
// file currently hides are removed. The second result is the number of hidden tests. Without a course file, res is
// returned unchanged.
func (g *grading) visibleResult(res *grader.Result) (*grader.Result, int) {
	if g.course == nil {
		return res, 0
	}
	return g.course.Apply(g.lab, res, time.Now())
}

// countsAsFailure reports whether the report will show a failed test as a failure. A course file can instead drop the
// test, hide it, or turn it into advice that costs no points.
func (g *grading) countsAsFailure(failed *grader.TestResult) bool {
	part := grader.PartResult{Name: failed.Part, Tests: []grader.TestResult{*failed}}
	res, _ := g.visibleResult(&grader.Result{Status: grader.Failed, Parts: []grader.PartResult{part}})
	return res.Status == grader.Failed
}

// isVisible reports whether the report will count t among its tests. A course file can instead drop the test, hide it,
// or turn it into advice.
func (g *grading) isVisible(t *grader.TestResult) bool {
	part := grader.PartResult{Name: t.Part, Tests: []grader.TestResult{*t}}
	res, _ := g.visibleResult(&grader.Result{Status: t.Status, Parts: []grader.PartResult{part}})
	return len(res.Parts) > 0
}

// countedFailures returns a result with only the tests that the report will show as failures. The Failure values are
// shared with res, so explaining them also updates res. If there is no course file, or if no failure counts, it
// returns res itself.
func (g *grading) countedFailures(res *grader.Result) *grader.Result {
	if g.course == nil {
		return res
	}
	counted := res.Only(func(t *grader.TestResult) bool { return t.Status == grader.Failed && g.countsAsFailure(t) })
	if counted.Status != grader.Failed {
		return res
	}
	return counted
}

// findCourseDir returns the path of the subfolder that the course file's setting "folder" selects, or "" if that
// subfolder is missing. The commands that a report suggests don't include --course, so they need this path to find the
// same code.
func (g *grading) findCourseDir() string {
	src := g.source
	src.Lab = g.lab.Submission()
	tree, err := submission.Prepare(src)
	if err != nil {
		return "" // the build reports the error
	}

	for dir := tree.Edition.Dir; dir != path.Dir(dir); dir = path.Dir(dir) {
		if strings.HasSuffix(strings.ToLower("/"+dir), strings.ToLower("/"+src.Folder)) {
			return filepath.Join(src.Dir, filepath.FromSlash(dir))
		}
	}
	return ""
}
