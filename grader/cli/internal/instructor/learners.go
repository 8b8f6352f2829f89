package instructor

// This file implements grade progress, which prints a table of the progress files that learners export from the
// website. site/src/progress/backup.ts writes those files, which also contain the learner's code.

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/internal/learn/steps"
	"github.com/raftlab/raftlab/internal/i18n"
)

// maxBackupSize is the size limit of a progress file in bytes. The website has the same limit.
const maxBackupSize = 64 << 20

// A learner summarizes one progress file.
type learner struct {
	Name    string `json:"name"`
	Lessons int    `json:"lessons"`          // number of solved tasks and questions in the lessons
	Clinic  int    `json:"clinic"`           // number of solved cases in the bug clinic
	Labs    int    `json:"labs"`             // number of solved lab parts
	Before  *score `json:"before,omitempty"` // quiz score before the lessons; nil if not taken
	After   *score `json:"after,omitempty"`  // quiz score after the lessons; nil if not taken

	Exercises int `json:"exercises"` // number of finished exercises
	Exams     int `json:"exams"`     // number of passed exams
}

type score struct {
	Right int `json:"right"`
	Of    int `json:"of"`
}

func (s *score) String() string {
	if s == nil {
		return "-"
	}
	return fmt.Sprintf("%d/%d", s.Right, s.Of)
}

func (c *Commands) ProgressCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "progress FILE...",
		Short: c.Tr("Show learners' progress on the website", "显示学习者在网站上的进度"),
		Long: c.Tr(`Read the files that learners get from "Save a backup" on the website. For each file, show
how many lesson tasks and questions, bug clinic cases, lab parts, exercises and exams are
solved, and how many quiz answers were correct before and after the lessons.`,
			`读取学习者在网站上用“保存备份”得到的文件。对每个文件，显示完成了多少个课程任务和问题、
故障诊所的病例、实验的部分、练习和各章的测验，以及学习前后的测验各答对几题。`),
		Args: c.Args(1, -1),
		RunE: func(_ *cobra.Command, args []string) error { return c.progress(args) },
	}
}

// progress runs "grade progress". If a file isn't a progress file, the command still prints the table for the other
// files, and then exits with session.ExitUsage.
func (c *Commands) progress(files []string) error {
	var learners []learner
	var result error
	width := 0
	for _, file := range files {
		data, err := c.ReadLimited(file, maxBackupSize, i18n.New("%s: %v", "%s：%v").In(c.Lang))
		if err != nil {
			return err
		}
		l, ok := readLearner(data)
		if !ok {
			c.Note("grade: %s is not a progress file: learners get one from \"Save a backup\" on the website\n",
				"grade：%s 不是进度文件。学习者可以在网站上用“保存备份”得到它\n", file)
			result = session.ExitWith(session.ExitUsage)
			continue
		}
		l.Name = strings.TrimSuffix(filepath.Base(file), ".json")
		width = max(width, len(l.Name))
		learners = append(learners, l)
	}

	if c.JSON {
		return cmp.Or(session.WriteJSON(c.Stdout, learners), result)
	}

	fmt.Fprintf(c.Stdout, "%*s%s\n", width, "", c.Tr("  lessons   clinic     labs   before    after  exercises    exams",
		"     课程     诊所     实验     之前     之后       练习 各章测验"))
	var before, after float64
	twice := 0
	for _, l := range learners {
		fmt.Fprintf(c.Stdout, "%-*s  %7d  %7d  %7d  %7s  %7s  %9d  %7d\n",
			width, l.Name, l.Lessons, l.Clinic, l.Labs, l.Before, l.After, l.Exercises, l.Exams)
		if l.Before != nil && l.After != nil {
			before += float64(l.Before.Right)
			after += float64(l.After.Right)
			twice++
		}
	}
	if twice > 0 {
		c.Print("\nOn average, the quiz went from %.1f to %.1f right answers (%d learners took it twice).\n",
			"\n测验平均从 %.1f 题对提高到 %.1f 题（%d 人做了两次）。\n", before/float64(twice), after/float64(twice), twice)
	}
	return result
}

// readLearner summarizes the JSON of a progress file. ok is false if data is not a progress file.
func readLearner(data []byte) (l learner, ok bool) {
	file, ok := parseProgress(data)
	if !ok {
		return l, false
	}

	for _, id := range file.Done {
		switch section, name, _ := strings.Cut(id, "/"); {
		case section == "code":
			l.Labs++
		case section == "steps", section == "exams", section == "rewrites": // see countExercises
		case section == "article": // The article has no tasks or questions.
		case section != "clinic":
			l.Lessons++
		case !strings.HasSuffix(name, "-property") && !strings.HasSuffix(name, "-moment"):
			// A case of the bug clinic includes two questions, whose IDs have these suffixes. Count only the case
			// itself.
			l.Clinic++
		}
	}

	l.Exercises, l.Exams = countExercises(file.Done)

	for when, s := range map[string]**score{"before": &l.Before, "after": &l.After} {
		if a := file.Quiz[when]; a != nil {
			*s = &score{len(a.Right), a.Of}
		}
	}
	return l, true
}

// countExercises returns the numbers of finished exercises and exams, as the website shows them to the learner. The IDs
// and the rules are explained in site/src/lesson/curriculum.ts.
func countExercises(done []string) (exercises, exams int) {
	has := func(id string) bool { return slices.Contains(done, id) }
	for _, e := range steps.All() {
		// A pass also finishes all earlier exercises, because its tests run their code too. It doesn't if the learner
		// has skipped some of them.
		if has("steps/" + e.Name) {
			exercises = e.Number
		} else if has("steps/only/" + e.Name) {
			exercises++
		}
		if len(e.Exam) == 0 {
			continue
		}

		passed := has("exams/" + e.Exam[0])
		if passed {
			exercises = e.Number
		}
		if passed || has("exams/only/"+e.Exam[0]) || has("rewrites/"+e.Exam[0]) {
			exams++
		}
	}
	return exercises, exams
}
