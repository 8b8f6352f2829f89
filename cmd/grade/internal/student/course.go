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
	"github.com/raftlab/raftlab/labs"
)

// readCourse reads a course file and applies its lab, course year and choice of Raft. --lab and --edition take
// precedence over the file.
func (c *Commands) readCourse(g *grading, file string) (*batch.Course, error) {
	course, lab, err := c.OpenCourse(file)
	if err != nil {
		return nil, err
	}
	if err := course.Validate(file, lab); err != nil {
		return nil, err
	}

	c.Lab = cmp.Or(c.Lab, course.Lab, labs.Names[0])
	g.edition = cmp.Or(g.edition, course.Profile)
	if course.Raft.IsReference() {
		g.raft = string(course.Raft)
	}
	return course, nil
}

// applyCourseSpec applies the course's parts, seeds and limits to g. Parts and seeds from the command line take
// precedence. It must be called after readArgs.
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

// visibleResult returns res with the course's points and without the tests that the course currently hides. It also
// returns the number of hidden tests. Without a course file, it returns res unchanged.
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

// countedFailures reduces res to the tests for which countsAsFailure is true. These share their Failure values with
// res. If there is no course file or no such test, it returns res itself.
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

// findCourseDir returns the path of the subfolder that the course file's setting "folder" selects, or "" if it is
// missing. The commands that a report suggests must name this path, because they don't include --course.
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
