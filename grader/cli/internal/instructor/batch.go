package instructor

// This file implements "grade batch", which grades the submissions of a class and prints a summary. The results folder
// (--out) keeps all submissions and results, so the instructor can run the command again to add more. The grade book
// is the table of final grades that is computed from that folder.

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/batch/queue"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/grader/internal/export"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/shell"
	"github.com/raftlab/raftlab/internal/wording"
)

// batchFlags holds the flags of grade batch.
type batchFlags struct {
	bookFlags
	shard, cache      string
	explain, erase    string
	workers           int
	player, onlyThese bool
	remove, withdraw  []string
	queue             queueFlags
}

func (c *Commands) BatchCommand() *cobra.Command {
	var f batchFlags
	cmd := &cobra.Command{
		Use:   "batch DIR|ARCHIVE|CSV... --out DIR",
		Short: c.Tr("Grade many submissions", "为许多份提交评分"),
		Long: c.Tr(`Grade the submissions of a class. Pass the download from Canvas, Moodle, Gradescope,
Blackboard or Classroom 50 as it is, or a folder with one folder or archive per student.

Also pass the exported grade book to get it filled in for upload. For Canvas, only a
command that is given an export of the last hour writes an upload. An upload corrects the
grades from earlier uploads, and keeps all others. Add a roster to include names, groups
and students who submitted nothing. It can come from one of these systems, or be a CSV
or .xlsx file with some of the columns student, name, email, team, path, commit, folder
and submitted.

Each submission runs in its own process with limits on time and memory. Every student
gets points, or the reason why there are none.

The results folder keeps every attempt, table and course file, so later commands need
only the new files. If a batch is interrupted, run the same command again to continue.

To grade a whole semester, pass a course folder instead, and for an upload also the export:

  semester.toml      marks the course, and has the settings that all labs share
  roster.csv         the students
  lab3/grade.toml    the lab's course file, which must set lab
  lab3/week1/        a download and its tables; number further ones week2, week3, ...
  lab3/*.csv         tables for the whole lab, such as extensions

Each run grades the new submissions, calculates all grades from these files, and passes
free late days from lab to lab. To withdraw a download or grant an extension, edit the
files. Names that begin with . or _ are ignored. Commit the files that grade adds to the
course: they store the test results, the last grades and your confirmations. The course's
folder results/ can be deleted. It has grades.csv and summary.md for the semester, and
unresolved.txt only while questions are open. To apply --confirm or --replace-grades to
a single lab, give it the value lab3 or lab3/STUDENT. To --regrade a single lab, pass
that lab's folder instead of the course.`,
			`为全班的提交评分。从 Canvas、Moodle、Gradescope、Blackboard 或 Classroom 50 下载的文件
可以直接使用；也可以给出一个文件夹，其中每个学生一个文件夹或压缩包。

如果加上导出的成绩册，grade 会填好成绩，供你上传。对于 Canvas，只有在命令里给出一小时内导出的
成绩册，才会生成上传文件。上传会更正之前上传的成绩，保留其他成绩。
再加上学生名单，就有姓名和小组，没有提交的学生也会列出。名单可以来自这些系统，也可以是 CSV 或
.xlsx 文件，包含 student、name、email、team、path、commit、folder 和 submitted 中的几列。

每份提交在单独的进程里运行，时间和内存都有限制。每个学生都会得到分数，或者没有分数的原因。

结果文件夹会保存每次提交、表格和课程文件，之后的命令只需给出新内容。批次中断后，再运行同一条
命令就会继续。

要为整个学期评分，请改为给出课程文件夹；需要上传文件时，再加上导出的成绩册：

  semester.toml      标记这是一门课程，并含有各实验共用的设置
  roster.csv         学生名单
  lab3/grade.toml    该实验的课程文件，必须设置 lab
  lab3/week1/        一次下载及其表格；之后的依次编号为 week2、week3……
  lab3/*.csv         适用于整个实验的表格，例如延期

每次运行都为新的提交评分，再从这些文件算出全部成绩，免罚迟交天数会自动转入下一个实验。要撤回某次
下载或批准延期，直接修改文件即可。以 . 或 _ 开头的名称会被忽略。请提交（commit）grade 写入课程
文件夹的文件：它们保存测试结果、上次的成绩和你的确认。课程里的 results/ 可以删除，其中有整个学期的
grades.csv 和 summary.md；只有问题尚未解决时才有 unresolved.txt。要让 --confirm 或
--replace-grades 只作用于一个实验，请把它的值写成 lab3 或 lab3/STUDENT。要只对一个实验 --regrade，
请给出该实验的文件夹，而不是整门课程。`),
		Example: `  grade batch submissions.zip gradebook.csv --lab raft --out results/
  grade batch roster.csv --course grade.toml --out results/
  grade batch course/
  grade batch course/ ~/Downloads/export.csv
  grade batch --out results/ --explain ada`,
		Args: func(cmd *cobra.Command, args []string) error {
			// An empty --out, as from an unset shell variable, remains a mistake.
			if !cmd.Flags().Changed("out") {
				f.out = semester.DefaultResults(args)
			}

			// Catch a likely mistake: without the equals sign, "--regrade accept" is parsed as --regrade followed by a
			// file named accept.
			if f.regrade == string(batch.PreviewRegrade) && slices.Contains(args, string(batch.AcceptRegrade)) {
				if _, err := os.Stat(string(batch.AcceptRegrade)); err != nil {
					return i18n.Errorf("write --regrade=accept, with an equals sign", "请写成 --regrade=accept，中间是等号")
				}
			}
			if slices.ContainsFunc(args, semester.IsCourse) || (f.out != "" && semester.ReadMarker(f.out) != nil) {
				return nil // findCourse and batchCourse check the other arguments
			}
			if f.explain != "" && len(args) > 0 {
				return errExplainWithFile(args[0])
			}
			if f.erase != "" && (len(args) > 0 || f.course != "" || f.regrade != "" || f.explain != "") {
				return i18n.Errorf("--erase takes no files, --course, --regrade or --explain. Use a separate command for those",
					"--erase 不能与文件、--course、--regrade 或 --explain 一起使用。请分成两条命令")
			}

			// A command that works on an existing results folder needs no input files. The exception is --only-these,
			// which keeps only the students who appear in the input files.
			_, err := os.Stat(filepath.Join(f.out, "batch.json"))
			updatesResults := f.withdraw != nil || err == nil
			if f.explain != "" || f.erase != "" || (updatesResults && !f.onlyThese) {
				return nil
			}
			return c.Args(1, -1)(cmd, args)
		},
		RunE: func(cmd *cobra.Command, args []string) error { return c.batch(cmd.Context(), &f, args) },
	}

	fl := cmd.Flags()
	c.addBookFlags(cmd, &f.bookFlags)
	fl.Lookup("out").Usage = c.Tr("write results to folder `DIR` (required, except for a course: COURSE/results)",
		"把结果写入文件夹 `DIR`（必填；课程默认为 COURSE/results）")
	fl.StringVar(&f.explain, "explain", "", c.Tr("show the attempts of `STUDENT`, and how the final grade is calculated",
		"显示学生 `STUDENT` 的所有提交，以及最终成绩的计算过程"))
	c.addWorkersFlag(cmd, &f.workers)
	fl.StringVar(&f.shard, "shard", "", c.Tr("grade only shard `I/N` of the submissions, such as 2/8",
		"只评分片 `I/N` 的提交，例如 2/8"))
	fl.BoolVar(&f.player, "player", true, c.Tr("end each student's feedback.html with a replay of the first failing run",
		"在每名学生的 feedback.html 末尾附上第一次失败的运行的回放"))
	fl.StringVar(&f.regrade, "regrade", "", c.Tr("grade everyone again and show which grades would change\ngrade everyone again and `accept` the new grades",
		"重新为所有人评分，并列出会改变的成绩\n重新为所有人评分，并采用（`accept`）新成绩"))
	fl.Lookup("regrade").NoOptDefVal = string(batch.PreviewRegrade)
	c.RestrictFlag(cmd, "regrade", string(batch.PreviewRegrade), string(batch.AcceptRegrade))
	c.addCacheFlag(cmd, &f.cache)
	fl.StringSliceVar(&f.remove, "remove", nil,
		c.Tr("remove these `STUDENTS`, including their earlier results (names as in grades.csv, separated by commas)",
			"排除这些学生 `STUDENTS`，也从之前的结果里删除（使用 grades.csv 里的名称，用逗号分隔）"))
	fl.BoolVar(&f.onlyThese, "only-these", false, c.Tr("remove students of earlier batches who aren't in these files",
		"删除之前批次中不在这些文件里的学生"))
	fl.StringArrayVar(&f.withdraw, "withdraw", nil,
		c.Tr("withdraw a `FILE` or merged folder that an earlier command added (its path, or its ID in inputs.csv); can be repeated",
			"撤回之前的命令给出的文件 `FILE` 或合并的文件夹（路径，或 inputs.csv 里的 ID）；可以重复使用"))
	fl.StringVar(&f.erase, "erase", "", c.Tr("erase `STUDENT` from every file of the results folder, and from the --queue, after asking",
		"确认后，从结果文件夹的所有文件和 --queue 的队列里抹除学生 `STUDENT`"))
	c.addQueueFlags(cmd, &f.queue)
	fl.SortFlags = false
	return cmd
}

func errExplainWithFile(file string) error {
	return i18n.Errorf("--explain only reads the results folder, so it takes no files: found %s",
		"--explain 只读取结果文件夹，不需要其他文件，却给了 %s", file)
}

// GradingCommand returns the hidden command that grade batch runs in a child process to grade one submission.
func (c *Commands) GradingCommand() *cobra.Command {
	return &cobra.Command{
		Use: gradingCommandName,
		Short: c.Tr("Grade one submission (started by grade batch)",
			"评一份提交（由 grade batch 启动）"), Hidden: true,
		Args: c.Args(0, 0),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return session.NoVerdict(batch.Serve(cmd.Context(), os.Stdin, c.Stdout))
		},
	}
}

const gradingCommandName = "batch-grading"

// labOfResults returns the lab that earlier commands used for the results folder. It returns the given lab instead if
// the folder is new, or if the user chose a lab with --lab or in the course file.
func (c *Commands) labOfResults(store *batch.Store, course *batch.Course, lab *grader.Lab) (*grader.Lab, error) {
	m, err := store.Manifest()
	if c.NamesLab(course) || err != nil || m.Lab == lab.Name {
		return lab, nil
	}

	lab, err = store.Lab(m.LabHash)
	if errors.Is(err, fs.ErrNotExist) {
		lab, err = batch.OpenLab(m.Lab)
	}
	return lab, err
}

// batch runs grade batch. args are the paths of submissions, rosters and exported grade books.
func (c *Commands) batch(ctx context.Context, f *batchFlags, args []string) error {
	switch target, err := findCourse(args, &f.bookFlags); {
	case err != nil:
		return err
	case target != nil:
		return c.batchCourse(ctx, f, target)
	}

	shard, shards, err := c.parseShard(f.shard)
	if err != nil {
		return err
	}
	r, err := c.readBookFlags(&f.bookFlags)
	if err != nil {
		return err
	}
	if f.explain != "" {
		return c.explainGrade(r, f)
	}

	class := &batch.Class{}
	if len(args) > 0 {
		class, err = r.courseOfInput(&f.bookFlags).FindStudents(args)
		if err != nil {
			return err
		}
	}
	r.class = class

	if err := c.lockResults(ctx, r); err != nil {
		return err
	}
	defer r.unlock()
	if err := c.loadStoredSettings(r, &f.bookFlags); err != nil {
		return err
	}

	progress := newBatchProgress(c, c.Stderr)
	sender, err := c.queueSender(f, progress)
	if err != nil {
		return err
	}
	if f.erase != "" {
		if err := c.erase(ctx, r, f.erase, sender); err != nil {
			return err
		}
		// Erasing a student also changes the stored course file, so load it again.
		if err := c.loadStoredSettings(r, &f.bookFlags); err != nil {
			return err
		}
	}

	o, err := c.gradingOptions(f, progress, sender)
	if err != nil {
		return err
	}
	o.Class = class
	o.Course, o.CourseFile = r.course, f.course
	o.Lab, o.DetectLab = r.lab, !c.NamesLab(r.course)
	o.Store = r.store
	o.Remove, o.OnlyThese, o.Withdraw = f.remove, f.onlyThese, f.withdraw
	o.Shard, o.Shards = shard, shards

	summary, err := batch.Run(ctx, o)
	progress.clearLine()
	if err != nil {
		return c.gradingError(err)
	}

	r.lab, err = c.labOfResults(r.store, r.course, r.lab) // the batch may have chosen another lab
	if err != nil {
		return err
	}
	return c.finishBatch(r, summary)
}

// gradingOptions returns the options that determine where and how submissions are graded. sender may be nil.
func (c *Commands) gradingOptions(f *batchFlags, progress *batchProgress, sender *queue.Sender) (batch.Options, error) {
	self, err := os.Executable()
	if err != nil {
		return batch.Options{}, session.NoVerdict(err)
	}
	o := batch.Options{
		Command:  []string{self, gradingCommandName},
		Workers:  f.workers,
		GoCache:  f.cache,
		Player:   f.player,
		Progress: progress.update,
		Regrade:  batch.Regrade(f.regrade),
		Tell:     func(m i18n.Text) { progress.printLine(session.Printable(m.In(c.Lang))) },
	}

	if sender != nil {
		o.Executor = sender
	}
	if !batch.LimitsCompilerMemory() && o.Executor == nil {
		progress.printLine(c.noMemoryLimitWarning())
	}
	return o, nil
}

// gradingError is like batchError, but also explains the errors of a queue.
func (c *Commands) gradingError(err error) error {
	var q *queue.Error
	if !errors.As(err, &q) {
		return c.batchError(err)
	}

	err = c.queueError(err)
	if !c.JSON && (q.Kind == queue.NoWorkers || q.Kind == queue.OnlyOthers || q.Kind == queue.Unreachable) {
		c.Note("The submissions stay in the queue. Run the same command again to continue.\n",
			"提交仍在队列里。再运行同一条命令就会继续。\n")
	}
	return err
}

// askYes shows a warning, and reports whether the user types yes.
func (c *Commands) askYes(warning i18n.Text) bool {
	fmt.Fprintln(c.Stderr, session.Printable(warning.In(c.Lang)))
	c.Note("Type yes to continue: ", "输入 yes 继续：")
	answer, _ := bufio.NewReader(os.Stdin).ReadString('\n') // empty input counts as "no"
	fmt.Fprintln(c.Stderr)
	return strings.EqualFold(strings.TrimSpace(answer), "yes")
}

// explainGrade implements --explain. It prints how a student's grade is calculated, and changes no files.
func (c *Commands) explainGrade(r *resultsFolder, f *batchFlags) error {
	lines, err := c.explanation(r, f)
	if err != nil {
		return err
	}
	return c.printExplanation(lines)
}

func (c *Commands) explanation(r *resultsFolder, f *batchFlags) ([]i18n.Text, error) {
	// The artifact of a CI job has a lab's reports, but not the files from which they were calculated.
	_, err := r.store.Manifest()
	if marker := semester.ReadMarker(f.out); marker != nil && errors.Is(err, fs.ErrNotExist) {
		return nil, i18n.Errorf("%s has only reports. First run: grade batch %s --out %s",
			"%s 里只有报告。请先运行：grade batch %s --out %s",
			f.out, shell.Quote(marker.CourseDir(f.out)), shell.Quote(filepath.Join(f.out, "..")))
	}

	if err := c.loadStoredSettings(r, &f.bookFlags); err != nil {
		return nil, err
	}
	book, err := batch.MakeGradeBook(r.store, r.course, r.lab)
	if err != nil {
		return nil, err
	}
	return book.Explain(f.explain)
}

func (c *Commands) printExplanation(lines []i18n.Text) error {
	if c.JSON {
		return session.WriteJSON(c.Stdout, map[string]any{"explanation": lines})
	}
	for _, line := range lines {
		fmt.Fprintln(c.Stdout, session.Printable(line.In(c.Lang)))
	}
	return nil
}

// maxListed is the maximum number of items in each list of the summary.
const maxListed = 10

// printGrades shows the grades of a small class, or the distribution of a large one.
func (c *Commands) printGrades(book *batch.GradeBook) {
	var all []string
	var points []float64
	for _, g := range book.Students {
		if g.Verdict != verdict.Ungraded && !g.Excused {
			all = append(all, fmt.Sprint(displayName(book, g.ID), " ", wording.Number(g.Final)))
			points = append(points, g.Final)
		}
	}

	n := len(points)
	text := strings.Join(all, ", ")
	if n == 0 {
		return
	}

	slices.Sort(points)
	if n > maxListed {
		text = c.Tr("lowest %s, median %s, highest %s", "最低 %s，中位数 %s，最高 %s",
			wording.Number(points[0]), wording.Number((points[(n-1)/2]+points[n/2])/2), wording.Number(points[n-1]))
	}
	c.Print("Grades out of %v: %s\n\n", "成绩（满分 %v）：%s\n\n", book.Students[0].Max, text)
}

// printChanges lists the grades that the command changed, with the reasons. If brief is set, it lists at most
// maxListed raised grades. Lowered and removed grades are always listed.
func (c *Commands) printChanges(book *batch.GradeBook, s *batch.Summary, brief bool) {
	points := func(x float64, none, isExcused bool) string {
		if isExcused {
			return c.Tr("excused", "免修")
		}
		if none {
			return c.Tr("no grade", "没有成绩")
		}
		return wording.Number(x)
	}

	// Students who have left count too, because their grades are among the changes. A preview has an empty grade book.
	total := s.Students
	for _, change := range s.Changes {
		if change.Gone && !s.Preview && gradeOf(book, change.Student) == nil {
			total++
		}
	}

	c.Print("Changed grades: %d of %d\n", "改变的成绩：%d 个，共 %d 个\n", len(s.Changes), total)
	rises := 0
	for _, g := range s.Changes {
		if brief && !g.Gone && !g.Excused && g.After >= g.Before {
			rises++
			if rises > maxListed {
				continue
			}
		}
		fmt.Fprintf(c.Stdout, "  %s: %s → %s  (%s)\n",
			displayName(book, g.Student), points(g.Before, g.New, g.WasExcused), points(g.After, g.Gone, g.Excused),
			session.Printable(g.Reason.In(c.Lang)))
	}

	c.printOmitted(rises, "report.html")
	if s.Preview && len(s.Changes) > 0 {
		c.Print("The results folder still has the old grades. To use the new ones, run the same command with --regrade=accept.\n",
			"结果文件夹里仍是原来的成绩。要采用新成绩，请用 --regrade=accept 再运行同一条命令。\n")
	}
	fmt.Fprintln(c.Stdout)
}

// printOmitted ends a list of n items, of which at most maxListed were printed. It prints the number of omitted items,
// and the name of the file that lists them all.
func (c *Commands) printOmitted(n int, file string) {
	if n > maxListed {
		c.Print("  and %d more. %s lists them all.\n", "  还有 %d 项。完整列表在 %s 中。\n", n-maxListed, file)
	}
}

// printUnused lists files that were not graded.
func (c *Commands) printUnused(class *batch.Class) {
	if class == nil || len(class.Unused) == 0 {
		return
	}
	c.Print("Files not used: %d\n", "没有使用的文件：%d 个\n", len(class.Unused))
	for _, u := range class.Unused[:min(maxListed, len(class.Unused))] {
		fmt.Fprintf(c.Stdout, "  %s: %s\n", session.Printable(u.Path), u.Reason.In(c.Lang))
	}
	c.printOmitted(len(class.Unused), "batch.json")
	fmt.Fprintln(c.Stdout)
}

// batchError wraps an error that ended a batch so that it gets the right exit code. Mistakes in the course file or in
// the input files count as usage errors.
func (c *Commands) batchError(err error) error {
	switch {
	case errors.Is(err, context.Canceled):
		c.Note("Interrupted. Run the same command again to continue.\n",
			"已中断。再运行同一条命令就会继续。\n")
		return session.ExitWith(session.ExitInterrupted)
	case errors.Is(err, syscall.ENOSPC):
		return i18n.Errorf("the disk is full (%v). Free some space, and run the same command again to continue",
			"磁盘已满（%v）。请腾出一些空间，再运行同一条命令就会继续", err)
	case errors.As(err, new(*batch.CourseError)), errors.As(err, new(*batch.InputError)):
		return err
	}
	return session.NoVerdict(err)
}

// writeGradeBook writes the grade book to the results folder, and updates the summary s to match. If the command only
// previews a regrade, writeGradeBook writes nothing and returns an empty grade book.
func (r *resultsFolder) writeGradeBook(s *batch.Summary) (*batch.GradeBook, error) {
	if s.Preview {
		return &batch.GradeBook{Files: []string{}}, nil
	}
	book, err := batch.Report(r.store, r.course, r.lab, time.Now(), r.formats)
	if err != nil {
		return nil, err
	}

	s.Changes = book.Changes

	// So far, s counts the verdict of each student's last attempt. Count the verdicts in the grade book instead.
	clear(s.Verdicts)
	for _, g := range book.Students {
		s.Verdicts[g.Verdict]++
	}
	return book, nil
}

// finishBatch writes the grade book and prints a summary.
func (c *Commands) finishBatch(r *resultsFolder, s *batch.Summary) error {
	store := r.store
	book, err := r.writeGradeBook(s)
	if err != nil {
		return c.batchError(err)
	}

	var exit error
	if s.Verdicts[verdict.Ungraded] > 0 && !s.Preview {
		exit = session.ExitWith(session.ExitInternal)
	}

	if c.JSON {
		var class batch.Class
		if book.Class != nil {
			class = *book.Class
			class.Books = nil
		}
		return cmp.Or(session.WriteJSON(c.Stdout, struct {
			Out string `json:"out"`
			*batch.Summary
			Class       batch.Class      `json:"class"`
			Missing     []string         `json:"missing,omitempty"`
			Notes       []i18n.Text      `json:"notes,omitempty"`
			Unresolved  []i18n.Text      `json:"unresolved,omitempty"`
			Uploads     []*batch.Upload  `json:"uploads,omitempty"`
			Waiting     semester.Waiting `json:"waiting,omitzero"`
			NeedsExport bool             `json:"needsExport,omitempty"`
			Files       []string         `json:"files"` // relative to Out; students/*/ means every student's folder
		}{store.Dir(), s, class, book.Missing, book.Notes, book.Unresolved, book.Uploads, book.Waiting, book.NeedsExport, book.Files}), exit)
	}

	if s.Changes != nil {
		// Importing new submissions from a system such as Canvas raises most grades. Shorten the list of changes in
		// that case.
		brief := !s.Preview && r.class != nil && len(r.class.Systems) > 0
		c.printChanges(book, s, brief)
	}
	if s.Preview {
		return nil
	}

	c.printResults(book, s, r.class)
	c.printUploads(book)
	c.printUnresolved(book.Unresolved)
	if book.Unresolved != nil {
		c.Print("Pass each new or corrected file to grade batch with the same --out, and a course file with --course. "+
			"Pass files that belong together in one command. To withdraw a file, use --withdraw FILE.\n\n",
			"请把新增或改正的文件交给 grade batch，并使用相同的 --out；课程文件要用 --course 给出。"+
				"需要放在一起的文件请在同一条命令里给出。要撤回文件，请使用 --withdraw FILE。\n\n")
	}

	if s.OtherShards > 0 {
		c.Print("%d students belong to other shards\n", "%d 名学生属于别的分片\n", s.OtherShards)
	} else if n := len(book.Missing); n > 0 {
		c.Print("Not graded yet: %s\n", "尚未评分：%s\n", strings.Join(book.Missing[:min(n, 10)], ", "))
	}
	c.printNextSteps(store.Dir(), book)
	c.printWaiting(book.Waiting)
	c.printExportSteps("grade batch --out "+shell.Quote(store.Dir()), r.class.ExportPath(), book.NeedsExport, book.Unresolved != nil)
	return exit
}

// printResults prints the verdicts, the grades and the notes of a lab. class has the unused files, and may be nil.
func (c *Commands) printResults(book *batch.GradeBook, s *batch.Summary, class *batch.Class) {
	fmt.Fprintln(c.Stdout, session.Printable(book.Scope().In(c.Lang)))
	c.Print("%d students. Submissions: %d already done, %d graded now\n",
		"%d 名学生。提交：%d 份已完成，这次评了 %d 份\n", s.Students, s.Reused, s.Graded)
	fmt.Fprintln(c.Stdout)
	verdicts := []verdict.Verdict{
		verdict.Graded, verdict.Nothing, verdict.Unreadable, verdict.TooBig, verdict.Refused, verdict.NoBuild,
		verdict.SlowBuild, verdict.TooSlow, verdict.OutOfSpace, verdict.Crashed, verdict.Ungraded,
	}
	excused := make(map[verdict.Verdict]int)
	total := 0
	for _, g := range book.Students {
		if g.Excused {
			excused[g.Verdict]++
			total++
		}
	}
	for _, v := range verdicts {
		if n := s.Verdicts[v] - excused[v]; n > 0 {
			line := fmt.Sprintf("  %5d  %s", n, v.Text().In(c.Lang))
			if v != verdict.Graded {
				line += c.Tr(": ", "：") + namesWhere(book, func(g *batch.Grade) bool { return g.Verdict == v && !g.Excused })
			}
			fmt.Fprintln(c.Stdout, line)
		}
	}
	if total > 0 {
		c.Print("  %5d  excused: %s\n", "  %5d  免修：%s\n", total, namesWhere(book, func(g *batch.Grade) bool { return g.Excused }))
	}
	fmt.Fprintln(c.Stdout)

	c.printGrades(book)
	c.printUnused(class)
	for _, n := range book.Notes {
		if !slices.Contains(book.Unresolved, n) && !slices.Contains(book.Repeated, n) {
			fmt.Fprintf(c.Stdout, "%s\n\n", session.Printable(n.In(c.Lang)))
		}
	}
}

// displayName formats a student's ID for output. A numeric ID is shown with the student's name, as in "Ada Lovelace
// [1234]". The grade book's notes use the same format.
func displayName(book *batch.GradeBook, id string) string {
	if g := gradeOf(book, id); g != nil && g.Name != "" && strings.Trim(id, "0123456789") == "" {
		id = g.Name + " [" + id + "]"
	}
	return session.Printable(id)
}

// gradeOf returns the grade of the student with an ID, or nil.
func gradeOf(book *batch.GradeBook, id string) *batch.Grade {
	compareID := func(g *batch.Grade, id string) int { return strings.Compare(g.ID, id) }
	if i, found := slices.BinarySearchFunc(book.Students, id, compareID); found {
		return book.Students[i]
	}
	return nil
}

// namesWhere returns a comma-separated list of the first maxListed students whose grades satisfy a predicate.
func namesWhere(book *batch.GradeBook, applies func(*batch.Grade) bool) string {
	var list []string
	for _, g := range book.Students {
		if applies(g) {
			list = append(list, displayName(book, g.ID))
		}
	}
	if len(list) > maxListed {
		list = append(list[:maxListed], "…")
	}
	return strings.Join(list, ", ")
}

// parseShard parses a value of --shard, such as "2/8". It returns zeros for "".
func (c *Commands) parseShard(s string) (i, n int, err error) {
	if s == "" {
		return 0, 0, nil
	}
	a, b, ok := strings.Cut(s, "/")
	i, errI := strconv.Atoi(a)
	n, errN := strconv.Atoi(b)
	if !ok || errI != nil || errN != nil || i < 1 || n < i || n > 10_000 {
		return 0, 0, i18n.Errorf("--shard: expected I/N with I from 1 to N, such as 2/8, found %q",
			"--shard：应为 I/N，I 从 1 到 N，例如 2/8，实为 %q", s)
	}
	return i, n, nil
}

// addWorkersFlag adds --workers to a command that grades many submissions.
func (c *Commands) addWorkersFlag(cmd *cobra.Command, p *int) {
	c.IntFlag(cmd, p, "workers", 0, 1, session.MaxWorkers, c.Tr("grade `N` submissions in parallel (default: one per core)",
		"同时评 `N` 份提交（默认每个核一份）"))
}

// addCacheFlag adds --cache to a command that grades many submissions.
func (c *Commands) addCacheFlag(cmd *cobra.Command, p *string) {
	cmd.Flags().StringVar(p, "cache", "", c.Tr("keep the compiled standard library in `DIR` (default: Go's cache)",
		"把编译好的标准库存放在 `DIR`（默认为 Go 的缓存）"))
}

func (c *Commands) preparingMessage() string {
	return c.Tr("preparing Go's standard library", "准备 Go 的标准库")
}

func (c *Commands) noMemoryLimitWarning() string {
	return c.Tr("This system can't limit the memory of a process. Each grading checks its own memory 4 times a second, but compilers have no limit. Grade untrusted code on Linux.",
		"这个系统无法限制进程的内存。每次评分每秒检查 4 次自己的内存，但编译器没有限制。请在 Linux 上评不受信任的代码。")
}

// supportedFormats returns the formats that grade batch can write.
func supportedFormats() []export.Format {
	return slices.DeleteFunc(export.Formats(), func(f export.Format) bool { return f == export.Classroom50 })
}

// parseFormats parses the comma-separated value of --format. For "", it returns all supported formats.
func (c *Commands) parseFormats(s string) ([]export.Format, error) {
	if s == "" {
		return supportedFormats(), nil
	}
	var list []export.Format
	for name := range strings.SplitSeq(s, ",") {
		f := export.Format(strings.TrimSpace(name))
		if !slices.Contains(supportedFormats(), f) {
			return nil, session.ErrBadChoice("--format", export.Names(supportedFormats()), name)
		}
		list = append(list, f)
	}
	return list, nil
}
