package instructor

// This file contains the code that grade batch and grade batch merge share. Both commands open a results folder and
// write its grade book, the table of final grades.

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/grader/internal/export"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/script"
)

// bookFlags are the flags of the commands that write a grade book.
type bookFlags struct {
	out, course, formats string
	regrade              string // always "" for grade batch merge
	replace, confirm     []string
}

func (c *Commands) addBookFlags(cmd *cobra.Command, f *bookFlags) {
	fl := cmd.Flags()
	fl.StringVarP(&f.out, "out", "o", "", c.Tr("write results to folder `DIR` (required)",
		"把结果写入文件夹 `DIR`（必填）"))
	fl.StringVar(&f.course, "course", "", c.Tr("read points, seeds, deadline and feedback settings from `FILE` (default: the one used last)",
		"从 `FILE` 读取分值、种子、截止时间和反馈设置（默认沿用上一次的）"))
	fl.StringVar(&f.formats, "format", "", c.Tr("write only these `FORMATS`, separated by commas (default: all)",
		"只写这些格式 `FORMATS`，用逗号分隔（默认全部）"))
	fl.StringSliceVar(&f.replace, "replace-grades", nil,
		c.Tr("also replace the grades in the grade book that no upload gave, except those edited there since an upload, "+
			"and send all reports again\n"+
			"replace the grades of these `STUDENTS`, even edited ones (separated by commas, or all)",
			"同时替换成绩册里不是由上传写入的成绩，但保留上传后在那里改过的成绩，并重新发送所有报告\n替换这些学生 `STUDENTS` 的成绩，包括改过的（用逗号分隔，或写 all）"))
	fl.Lookup("replace-grades").NoOptDefVal = "true"
	fl.StringSliceVar(&f.confirm, "confirm", nil,
		c.Tr("close the questions in unresolved.txt that have these `IDS`, or all questions about the named students (separated by commas, or all)",
			"确认 unresolved.txt 里编号为 `IDS` 的问题，或与所写学生有关的全部问题（用逗号分隔，或写 all）"))
}

// A resultsFolder is the folder that --out names, with the course settings and the lab that apply to it.
type resultsFolder struct {
	store   *batch.Store
	unlock  func() // set by lockResults
	formats []export.Format
	course  *batch.Course
	lab     *grader.Lab
	class   *batch.Class // the input files of this command; nil for grade batch merge
}

// readBookFlags validates the flags and returns the results folder, without creating or locking it.
func (c *Commands) readBookFlags(f *bookFlags) (r *resultsFolder, err error) {
	if f.out == "" {
		return nil, errNoOut()
	}

	r = &resultsFolder{store: batch.ReadStore(f.out)}
	r.formats, err = c.parseFormats(f.formats)
	if err != nil {
		return nil, err
	}
	r.course, err = c.ReadCourse(f.course)
	if err != nil {
		return nil, err
	}
	r.lab, err = c.openLabFor(r, f)
	return r, err
}

func errNoOut() error {
	return i18n.Errorf("name a folder for the results: --out DIR", "请给出存放结果的文件夹：--out DIR")
}

// openLabFor opens the lab that --lab or r.course names. Only a new class and a regrade need that lab, so other commands
// fall back to the results folder's copy if it no longer loads.
func (c *Commands) openLabFor(r *resultsFolder, f *bookFlags) (*grader.Lab, error) {
	m, manifestErr := r.store.Manifest()
	usesStoredLab := manifestErr == nil && f.regrade == ""
	lab, err := c.OpenCourseLab(f.course, r.course)
	if err == nil && (!usesStoredLab || lab.Hash == m.LabHash) {
		c.NoteOnce(lab.NameNotes...)
	}

	isBroken := errors.As(err, new(*script.Error))
	isGone := errors.As(err, new(*batch.CourseError))
	if usesStoredLab && (isBroken || isGone) {
		if stored, storedErr := r.store.Lab(m.LabHash); storedErr == nil {
			c.noteStoredLab(err)
			return stored, nil
		}
	}
	return lab, err
}

// labOfStoredCourse returns r.lab, unless the stored course file fits only the results folder's copy of that lab. That
// happens if the file names a test that the lab no longer has.
func (c *Commands) labOfStoredCourse(r *resultsFolder) *grader.Lab {
	m, err := r.store.Manifest()
	if err != nil || m.LabHash == r.lab.Hash {
		return r.lab
	}
	mistake := r.course.Validate("", r.lab)
	if mistake == nil {
		return r.lab
	}
	stored, err := r.store.Lab(m.LabHash)
	if err != nil || r.course.Validate("", stored) != nil {
		return r.lab
	}
	c.noteStoredLab(mistake)
	return stored
}

// noteStoredLab tells the instructor about the mistake that keeps a results folder from using the current lab.
func (c *Commands) noteStoredLab(mistake error) {
	c.NoteOnce(i18n.Sprintf(
		"The results folder uses its own copy of the lab. Before a regrade, correct this: %s",
		"结果文件夹使用自己保存的实验副本。重新评分之前，请先改正：%s", session.Printable(i18n.Message(mistake).In(c.Lang))))
}

// courseOfInput returns the course whose encoding applies to the command's tables. They are read before the results
// folder is created and locked, so that a mistake in them leaves nothing behind.
func (r *resultsFolder) courseOfInput(f *bookFlags) *batch.Course {
	if f.course == "" {
		if stored, err := r.store.Course(); err == nil { // loadStoredSettings reports the error
			return stored
		}
	}
	return r.course
}

// lockResults creates the results folder if necessary, and locks it. It waits while another command holds the lock.
func (c *Commands) lockResults(ctx context.Context, r *resultsFolder) error {
	store, err := batch.OpenStore(r.store.Dir())
	if err != nil {
		return err
	}
	r.store, r.unlock, err = store.Lock(ctx, func(m i18n.Text) { fmt.Fprintln(c.Stderr, session.Printable(m.In(c.Lang))) })
	if err != nil {
		return c.batchError(err)
	}
	return nil
}

// loadStoredSettings loads r.course and r.lab from the results folder, where earlier commands stored them. The flags
// --course and --lab take precedence over the stored values. The function then applies --replace-grades and --confirm
// to r.course.
func (c *Commands) loadStoredSettings(r *resultsFolder, f *bookFlags) (err error) {
	if f.course == "" {
		r.course, err = r.store.Course()
		if err != nil {
			return err
		}
		if c.Lab == "" && r.course.Lab != "" {
			r.lab, err = c.openLabFor(r, f)
			if err != nil {
				return err
			}
		}
	}

	r.course.ReplaceGrades, r.course.ReplaceOnly = f.replacements()
	r.course.Confirm = f.confirm

	r.lab, err = c.labOfResults(r.store, r.course, r.lab)
	if err == nil && f.course == "" && f.regrade == "" && c.Lab == "" {
		r.lab = c.labOfStoredCourse(r)
	}
	return err
}

// replacements interprets --replace-grades, whose value is either a boolean ("true" for the bare flag) or a list of
// students.
func (f *bookFlags) replacements() (replace bool, students []string) {
	for _, name := range f.replace {
		if all, err := strconv.ParseBool(name); err == nil && (len(f.replace) == 1 || name == "true") {
			replace = all
		} else {
			students = append(students, name)
		}
	}
	return replace, students
}

// printUnresolved prints the warnings about grades that may be wrong.
func (c *Commands) printUnresolved(notes []i18n.Text) {
	if len(notes) == 0 {
		return
	}

	c.Print("Open questions (also in unresolved.txt):\n", "待解决的问题（也写在 unresolved.txt 里）：\n")
	for _, n := range notes {
		words := strings.Split(n.In(c.Lang), " ")
		// Shorten a long warning in the middle, where it lists the students. Keep the end, which tells the instructor
		// what to do.
		if keep := 50; len(words) > 2*keep {
			words = slices.Replace(words, keep, len(words)-keep, "…")
		}
		fmt.Fprintf(c.Stdout, "  %s\n", session.Printable(strings.Join(words, " ")))
	}
	fmt.Fprintln(c.Stdout)
}

// printWaiting ends a run by saying what the open questions keep out of the uploads, if anything.
func (c *Commands) printWaiting(w semester.Waiting) {
	if w.Students != nil {
		fmt.Fprintf(c.Stdout, "\n%s\n", session.Printable(w.Summary().In(c.Lang)))
	}
}

// printNextSteps ends a batch with the files in the results folder `dir` that the instructor should open and upload.
func (c *Commands) printNextSteps(dir string, book *batch.GradeBook) {
	c.printIfWritten(dir, book, "report.html", "Open %s\n", "请打开 %s\n")
	c.printIfWritten(dir, book, "unresolved.txt", "Check %s\n", "请检查 %s\n")
	c.printUploadSteps(dir, "", book)
	if len(book.Uploads) == 0 {
		c.printIfWritten(dir, book, "grades.csv", "Grades: %s\n", "成绩：%s\n")
		c.printIfWritten(dir, book, "students/*/feedback.txt", "Feedback: %s\n", "反馈：%s\n")
	}
}

// printIfWritten prints a message with the path of a file in the results folder `dir`, if the batch wrote that file.
func (c *Commands) printIfWritten(dir string, book *batch.GradeBook, name, en, zh string) {
	if slices.Contains(book.Files, name) {
		c.Print(en, zh, session.Printable(filepath.Join(dir, name)))
	}
}
