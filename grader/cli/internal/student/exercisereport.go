package student

// This file formats the report for an exercise folder, in which a learner builds Raft a few lines at a time (see
// exercise.go). Messages call an exercise a "step". An exam is a whole part of the Raft lab that must pass after a
// certain exercise.

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/internal/learn/realcluster"
	"github.com/raftlab/raftlab/grader/internal/learn/steps"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/shell"
)

// An exerciseReport writes an exercise's task, its hints, and the outcome of its tests.
type exerciseReport struct {
	c        *Commands
	options  report.Options
	files    steps.Files
	exercise steps.Exercise // the folder's current exercise
	verdict  steps.Verdict  // identifies the exercise with the mistake; zero if no test failed

	// suspects lists the numbers of the exercises that may have caused a failed exam, the likeliest first. It is set
	// only if verdict identifies no exercise.
	suspects []int

	hintLevel    int         // 1 shows the hints, 2 also the pseudocode, 3 also the solution
	helpRequests map[int]int // maps an exercise's number to how often the learner asked for more help
}

// exerciseHintLevel returns the value of --hints for exercises. The default is 0 here, because an exercise's last hint
// gives away the solution.
func exerciseHintLevel(cmd *cobra.Command, f *gradeFlags) int {
	if !cmd.Flags().Changed("hints") {
		return 0
	}
	return f.show.Hints
}

// newExerciseReport returns the report for exercise n in the folder dir. res is nil if there is no result yet.
func (c *Commands) newExerciseReport(dir string, n int, res *grader.Result, o report.Options, hints int) *exerciseReport {
	files, _ := steps.Read(dir) // the build reports unreadable files
	r := &exerciseReport{c: c, options: o, files: files, exercise: steps.All()[n-1], hintLevel: hints}
	if res != nil {
		r.verdict = files.Blame(n, res)
	}
	return r
}

// blameExam sets r.verdict and r.suspects from the result of a failed exam.
func (r *exerciseReport) blameExam(res *grader.Result) {
	r.verdict = r.files.Blame(r.exercise.Number, res)
	if v := r.verdict; v.Test != nil && v.Step == 0 {
		r.suspects = steps.Suspects(r.exercise.Number)[string(v.Test.Failure.Property)]
	}
}

// focus returns the exercise that the learner should work on: the exercise that most likely contains the mistake, or
// else the current exercise.
func (r *exerciseReport) focus() steps.Exercise {
	if len(r.suspects) > 0 {
		return steps.All()[r.suspects[0]-1]
	}
	return steps.All()[cmp.Or(r.verdict.Step, r.exercise.Number)-1]
}

func (r *exerciseReport) headline() string {
	return r.c.Tr("Step %d of %d: %s", "第 %d/%d 步：%s",
		r.exercise.Number, len(steps.All()), r.exercise.In(r.c.Lang).Title)
}

// writeText wraps and writes Markdown paragraphs and lists, each preceded by an empty line.
func (r *exerciseReport) writeText(w io.Writer, text string) {
	out := report.New(w, r.options)
	for paragraph := range strings.SplitSeq(text, "\n\n") {
		fmt.Fprintln(w)
		for line := range strings.SplitSeq(paragraph, "\n") {
			if item, ok := strings.CutPrefix(line, "- "); ok {
				out.Text("  - ", item)
			} else {
				out.Text("", line)
			}
		}
	}
}

func (r *exerciseReport) writePassed(w io.Writer) {
	r.writeText(w, r.c.Tr("PASSED. %s", "通过。%s", r.exercise.In(r.c.Lang).Rule))
}

// writeNextSteps writes the finale's offers that are commands: run the cluster, build the key/value service, or write
// Raft again.
func (r *exerciseReport) writeNextSteps(w io.Writer, g *grading) {
	words := steps.FinaleIn(r.c.Lang)
	lang := r.c.LangFlag()
	has := func(name string) bool {
		_, err := os.Stat(filepath.Join(g.source.Dir, name))
		return err == nil
	}
	folder := shell.Quote(folderArg(g.lab, cmp.Or(g.dir, ".")))
	if g.archive != nil {
		folder = r.c.Tr("UNPACKED_FOLDER", "解压后的文件夹")
	}

	// With "go -C", all commands work from the current folder.
	run := words.RunCommand
	if folder != "." {
		run = strings.Replace(run, "go ", "go -C "+folder+" ", 1)
	}
	files, _ := readLabFolder(os.DirFS(g.source.Dir)) // the build reports unreadable files
	blocked := realcluster.BlockedUpdate(files)
	switch {
	case blocked != nil:
		// The usual text leads through commands that this program would take for log entries.
		note := r.c.Tr("Start your Raft as three processes. Note: %s.", "把你的 Raft 启动为三个进程。注意：%s。",
			i18n.Message(blocked).In(r.c.Lang))
		r.writeOffer(w, steps.Offer{Title: words.Run.Title, Text: note}, run)
	case has("main.go") && !realcluster.IsOutdated(files):
		r.writeOffer(w, words.Run, run)
	default:
		// "grade init" writes the missing or outdated program.
		r.writeOffer(w, words.Run, "grade init "+folder+lang, run)
	}

	next := labAfter(g.lab.Name) // also the name of that lab's package
	if has(next) {
		r.writeOffer(w, words.KeyValue, "grade watch --lab "+next+" "+folder+lang)
	} else {
		r.writeOffer(w, words.KeyValue, "grade init --lab "+next+" "+folder+lang)
	}
	r.writeOffer(w, words.Again, "grade init "+shell.Quote(newFolder(".", "mylab"))+lang)
}

// writeOffer writes one of the finale's offers, followed by indented lines such as commands.
func (r *exerciseReport) writeOffer(w io.Writer, offer steps.Offer, lines ...string) {
	r.writeText(w, r.c.Tr("%s. %s", "%s。%s", offer.Title, offer.Text))
	fmt.Fprintln(w)
	for _, line := range lines {
		fmt.Fprintln(w, "    "+line)
	}
}

// writeRaces writes the data races in res. It does nothing if res is nil.
func (r *exerciseReport) writeRaces(w io.Writer, res *grader.Result) {
	if res == nil {
		return
	}
	if res.Status == grader.Passed && !res.RacesUnchecked.IsZero() {
		r.writeText(w, res.RacesUnchecked.In(r.c.Lang))
	}
	if found := res.Races(); len(found) > 0 {
		r.writeText(w, r.c.Tr("Your code has a data race: two goroutines use the same variable, and nothing makes one wait for the other.",
			"你的代码有数据竞争：两个 goroutine 使用同一个变量，却没有任何机制让一个等待另一个。"))
		report.New(w, r.options).Races(found)
	}
}

// writeUnsolved writes the report for an exercise that doesn't pass yet: the failure, if any, the task, and the
// requested help.
func (r *exerciseReport) writeUnsolved(w io.Writer) {
	c := r.c
	ex := r.focus()
	text := ex.In(c.Lang)

	unwritten := r.files.IsUntouched(ex)
	if unwritten && ex.Number < r.exercise.Number {
		r.writeText(w, c.Tr("First write step %d: %s.", "请先完成第 %d 步：%s。", ex.Number, text.Title))
	} else if unwritten && r.verdict.Test != nil {
		// Scripts match this line, so its path stays relative to the graded folder. The line "Write your code at"
		// repeats the location, relative to the current folder.
		relative := *r
		relative.options.Code = nil
		relative.writeText(w, c.Tr("Step %d fails (%s), because it isn't written yet.", "第 %d 步还没有写，所以未通过（%s）。",
			ex.Number, r.files.Place(ex)))
	}
	if unwritten {
		r.writeText(w, text.Problem)
	} else if r.verdict.Test != nil {
		r.writeFailure(w)
		r.writeText(w, c.Tr("The task of step %d:", "第 %d 步的任务：", ex.Number))
	}

	r.writeText(w, text.Task)
	if place := r.files.CallPlace(ex); place != "" {
		r.writeText(w, c.Tr("`%s` calls `%s` at %s.", "`%s` 在 %[3]s 调用 `%[2]s`。", ex.Caller, ex.Method, place))
	}
	if unwritten {
		r.writeText(w, c.Tr("Write your code at %s, between STEP %d and END %[2]d, replacing any code there. "+
			"Each step adds code, so reload the file if it is open.",
			"请把代码写在 %s 处的 STEP %d 和 END %[2]d 之间，替换原有内容。每一步都会添加代码，文件已打开的话请重新加载。",
			r.files.Place(ex), ex.Number))
	}
	r.writeHelp(w)
}

// writeFailure writes the likely location of the mistake and a description of the failed test.
func (r *exerciseReport) writeFailure(w io.Writer) {
	c := r.c
	v := r.verdict
	ex := r.focus()
	text := ex.In(c.Lang)

	switch other := steps.SameFunction(ex); {
	case v.Sure && other > 0:
		r.writeText(w, c.Tr("The mistake is in step %d: %s (%s), or in step %d below it.",
			"错误在第 %d 步：%s（%s），或它下面的第 %d 步。",
			ex.Number, text.Title, r.files.Place(ex), other))
	case v.Sure:
		r.writeText(w, c.Tr("The mistake is in step %d: %s (%s).", "错误在第 %d 步：%s（%s）。",
			ex.Number, text.Title, r.files.Place(ex)))
	case v.Step > 0:
		r.writeText(w, c.Tr("The mistake is probably in step %d: %s (%s).", "错误很可能在第 %d 步：%s（%s）。",
			ex.Number, text.Title, r.files.Place(ex)))
	case len(r.suspects) > 0:
		list := c.Tr("These steps can cause this failure, the likeliest first:",
			"这些步骤可能导致这种错误，最可能的排在前面：")
		for _, n := range r.suspects {
			s := steps.All()[n-1]
			list += "\n- " + c.Tr("Step %d: %s (%s)", "第 %d 步：%s（%s）", n, s.In(c.Lang).Title, r.files.Place(s))
		}
		r.writeText(w, list)
	default:
		r.writeText(w, c.Tr("Your cluster fails, and we aren't sure why. The mistake may be in this step, in an earlier one, "+
			"or in a change outside the steps.",
			"集群出错了，但我们不确定原因。错误可能在这一步、之前的某一步，或步骤之外的改动里。"))
	}

	f := v.Test.Failure
	r.writeText(w, c.Tr("What happened: %s", "发生了什么：%s", session.Printable(f.Message.In(c.Lang))))
	out := report.New(w, r.options)
	if v.Cause != nil {
		r.writeText(w, session.Printable(v.Cause.What.In(c.Lang)))
		if missing := view.Missing(v.Cause); !missing.IsZero() {
			r.writeText(w, session.Printable(missing.In(c.Lang)))
		}
		for _, l := range v.Cause.Lines {
			out.Text("  ", l.Place()+"  "+l.Text)
		}
	} else if f.Code != "" {
		out.Text("  ", c.Tr("The top of the stack trace: %s", "调用栈的栈顶：%s", f.Code))
	}
}

// A helpPiece is a hint, the pseudocode or the solution.
type helpPiece struct {
	name, text string
	code       bool
}

// helpPieces returns the help for the exercise to work on, split into the revealed and the remaining pieces.
func (r *exerciseReport) helpPieces() (shown, rest []helpPiece) {
	c := r.c
	ex := r.focus()
	text := ex.In(c.Lang)

	var all []helpPiece
	for _, hint := range text.Hints {
		all = append(all, helpPiece{name: c.Tr("hint", "提示"), text: c.Tr("Hint: %s", "提示：%s", hint)})
	}
	all = slices.Concat(all, []helpPiece{
		{name: c.Tr("pseudocode", "伪代码"), text: text.Pseudocode + "\n", code: true},
		{name: c.Tr("solution", "答案"), text: ex.Solution, code: true},
	})

	n := r.helpRequests[ex.Number]
	if r.hintLevel > 0 {
		n += len(text.Hints) + min(r.hintLevel, 3) - 1
	}
	n = min(n, len(all))
	return all[:n], all[n:]
}

func (r *exerciseReport) writeHelp(w io.Writer) {
	shown, _ := r.helpPieces()
	for _, piece := range shown {
		if piece.code {
			fmt.Fprint(w, "\n", piece.text)
		} else {
			r.writeText(w, piece.text)
		}
	}
}
