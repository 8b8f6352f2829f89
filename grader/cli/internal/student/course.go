package student

// This file implements --course. A course file (grade.toml) contains an instructor's settings, such as seeds, points
// and hidden tests. With it, a student's grading follows the same settings as the instructor's.

import (
	"cmp"
	"math"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/internal/courselabs"
	"github.com/raftlab/raftlab/grader/internal/export"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/courseyear"
	"github.com/raftlab/raftlab/labs"
)

// readCourse reads the instructor's course file, and applies three of its settings: the lab, the year of the MIT
// course, and whether services run on the reference Raft. The flags --lab and --edition take precedence over the file.
func (c *Commands) readCourse(g *grading, file string) (*batch.Course, error) {
	course, err := c.ReadCourse(file)
	if err != nil {
		return nil, err
	}
	// Open a course's own lab now, so that an error can point to the setting.
	if _, builtIn := labs.Named(cmp.Or(c.Lab, course.Lab)); !builtIn {
		if _, err := c.OpenCourseLab(file, course); err != nil {
			return nil, err
		}
	}

	c.Lab = cmp.Or(c.Lab, course.Lab)
	g.course = course
	g.edition = cmp.Or(g.edition, course.Edition)
	if course.Raft.IsReference() {
		g.raft = string(course.Raft)
	}
	return course, nil
}

// class returns a class whose only submission is the code in dir.
func (g *grading) class(dir string) courselabs.Class {
	class := session.ClassOf(g.course)
	class.Edition = g.edition
	class.Submissions = courselabs.Single(g.archive.userPath(dir), g.sourceIn(dir))
	return class
}

// chooseCourseLab sets c.Lab for a course file that names no lab. args are the positional arguments.
func (c *Commands) chooseCourseLab(g *grading, args []string) (err error) {
	dir := "."
	if i := slices.IndexFunc(args, isDir); i >= 0 {
		dir = args[i]
	}
	class := g.class(dir)
	c.Lab, err = class.LabOfCourseFile(g.sourceIn(dir).OnReference)
	if err != nil {
		return err
	}

	if byCode, _ := class.Lab(); byCode != c.Lab {
		c.NoteOnce(i18n.Sprintf("The course file names no lab, so it means the lab %s. For another lab, add --lab.",
			"课程文件没有指定实验，所以按实验 %s 评分。要评其他实验，请加上 --lab。", c.Lab))
	}
	return nil
}

// checkCourse validates the course file for g.lab. If the file lacks the course year, it gets the one that a batch
// would choose for the student's code.
func (c *Commands) checkCourse(g *grading, course *batch.Course, file string) error {
	year, err := g.class(g.source.Dir).Year(g.lab)
	if err != nil {
		return err
	}
	if course.Edition == "" && year != courseyear.Own {
		course.Edition = year
	}
	g.edition = cmp.Or(g.edition, courselabs.EditionFor(g.lab, g.source, year))
	g.source.Edition = g.edition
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

	g.source.Modules = append([]string{}, course.Modules...) // nil would allow imports of any Go module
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

// usesSecretSeed reports whether g.spec.Seed is a secret of the course file.
func (g *grading) usesSecretSeed() bool {
	return g.course != nil && g.course.HasSecretSeed() && g.seed == 0
}

// hideSecretSeed keeps the course file's secret seed out of the report and the formats, which students may see in CI.
// It does so even after the deadline, because only a batch knows all extensions and the course's other labs.
func (c *Commands) hideSecretSeed(g *grading, f *gradeFlags) error {
	f.show.HideSeeds = g.usesSecretSeed()
	if f.show.HideSeeds && (c.JSON || f.save != "" || f.html != "" || f.prints.enabled) {
		return i18n.Errorf(
			"--json, --save, --html and --prints would reveal the course file's secret seed. "+
				"Choose a seed with --seed, or use --format or grade view",
			"--json、--save、--html 和 --prints 会泄露课程文件的保密种子。请用 --seed 指定种子，或改用 --format 或 grade view")
	}
	return nil
}

// avoidSecretSeed replaces the course file's secret seed with the default seed. It serves watch, soak and race, whose
// results name the seeds of their runs, and may end up in a log that students can read.
func (c *Commands) avoidSecretSeed(g *grading) {
	if !g.usesSecretSeed() {
		return
	}
	c.Note("This command shows its seeds, so it uses the default seeds instead of the course file's secret one.\n",
		"这条命令会显示所用的种子，所以使用默认种子，不使用课程文件的保密种子。\n")
	g.course.Seeds.First, g.course.Seeds.FirstEnv = 0, ""
	g.spec.Seed = 0
}

// sheet returns the input of the output formats for the result of all tests, including the hidden ones.
func (g *grading) sheet(res *grader.Result, o report.Options) *export.Sheet {
	if g.course == nil {
		return export.Of(res, o)
	}
	return g.course.Sheet(g.lab, res, time.Now(), o)
}

// sheetOfError is like sheet, for a grading that ended with err. `lab` is the version for the code's course year.
func (g *grading) sheetOfError(err error, lab *grader.Lab, o report.Options) *export.Sheet {
	if g.course == nil {
		return export.OfError(err, lab, o)
	}
	return g.course.SheetOfError(err, lab, time.Now(), o)
}

// unlistedBuildError returns the build error in res if no visible test has it, because the tests that need the broken
// package are hidden or have full marks. The error itself is no secret.
func (g *grading) unlistedBuildError(res *grader.Result) *submission.Error {
	if g.course == nil || view.BuildError(res) == nil {
		return nil
	}
	if shown, _ := g.visibleResult(res); view.BuildError(shown) != nil {
		return nil
	}

	course := *g.course
	course.Feedback.Hidden, course.Tests.FullMarks = nil, nil
	counted, _ := course.Apply(g.lab, res, time.Now()) // still without the dropped tests
	return view.BuildError(counted)
}

// hiddenTestsLine returns the note on the tests that a course file hides, or "" if there are none.
func (c *Commands) hiddenTestsLine(hidden int) string {
	if hidden == 0 {
		return ""
	}
	return c.Tr("Tests that are hidden until submissions close: %d. The points above cover only the visible tests.\n",
		"停止接受提交之后才显示的测试：%d 项。上面的分数只统计可见的测试。\n", hidden)
}

// total returns the total of res, which includes the hidden tests, as in a batch and the formats. It returns nil if no
// test is hidden, or if the grader failed.
func (g *grading) total(res *grader.Result) *grader.Total {
	_, hidden := g.visibleResult(res)
	if hidden == 0 || res.Status == grader.NotGraded {
		return nil
	}
	course := *g.course
	course.Feedback.Hidden = nil
	all, _ := course.Apply(g.lab, res, time.Now())
	return &grader.Total{Points: all.Points, Max: all.Max, HiddenTests: hidden}
}

func (c *Commands) totalLine(total *grader.Total) string {
	return c.Tr("With the hidden tests, the total is %g of %g points.", "加上隐藏的测试，总分为 %g 分（满分 %g）。",
		math.Round(total.Points*100)/100, math.Round(total.Max*100)/100)
}

// visibleSpec returns g.spec without the tests that the course file hides or drops. It serves the commands that have no
// result to pass to visibleResult.
func (g *grading) visibleSpec() (grader.Spec, error) {
	spec := g.spec
	if g.course == nil {
		return spec, nil
	}
	edition, err := courselabs.Recognize(g.lab, g.source)
	if err != nil {
		return spec, session.NoVerdict(err)
	}
	tests, err := grader.NewProgram(g.lab, *edition, nil).Tests(spec)
	if err != nil {
		return spec, session.NoVerdict(err)
	}

	var names []string
	for _, t := range tests {
		t.Status = grader.Passed
		if shown, _ := g.visibleResult(explain.Alone(&t)); len(shown.Parts)+len(shown.Further) > 0 {
			names = append(names, t.ID())
		}
	}
	if names == nil {
		return spec, errAllHidden()
	}
	spec.Match = matchExactly(names)
	return spec, nil
}

func errAllHidden() error {
	return i18n.Errorf("the course file hides or drops all selected tests. Select another test, or leave out --course",
		"课程文件隐藏或去掉了所选的全部测试。请选择别的测试，或去掉 --course")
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

	// Hiding the lines would copy the failures. The report hides them later.
	course := *g.course
	course.Feedback.HideLines = false
	shown, _ := course.Apply(g.lab, res, time.Now())
	counted := shown.Only(func(t *grader.TestResult) bool { return t.Status == grader.Failed })
	if counted.Status != grader.Failed {
		return res
	}

	// A test that fails for enforced advice has no failing run. Its failure is derived from the advice in its passing
	// runs, so that advice needs the explanation.
	for _, part := range counted.Parts {
		for i := range part.Tests {
			t := &part.Tests[i]
			if !slices.ContainsFunc(t.Runs, func(r grader.RunResult) bool { return r.Status == grader.Failed }) {
				t.Status, t.Failure = grader.Passed, nil
			}
		}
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
