package instructor

// This file tells the instructor about the upload files, which they import into a learning management system (LMS) such as
// Canvas.

import (
	"cmp"
	"fmt"
	"path"
	"path/filepath"
	"strings"

	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/internal/shell"
)

// printUploads prints, for each upload file, how importing it would change the grades in the LMS. It doesn't list the
// edited grades, because a note or a question has shown each.
func (c *Commands) printUploads(book *batch.GradeBook) {
	for _, u := range book.Uploads {
		added, changed, kept, same := u.Counts()
		c.Print("Uploading %s to %q: %d new, %d changed, %d kept, %d the same\n",
			"把 %s 上传到 %q：新增 %d，更改 %d，保留 %d，相同 %d\n", u.File, session.Printable(u.Assignment),
			added, changed, kept, same)

		var lines []string
		for _, s := range u.Students {
			switch id, old := displayName(book, s.ID), session.Printable(s.Old); {
			case s.IsResent():
				lines = append(lines, c.Tr("%s: %s is sent again, in case the grade has changed since the export",
					"%s：重新发送 %s，以防成绩在导出之后变过", id, s.New))
			case s.IsChanged():
				lines = append(lines, c.Tr("%s: %s becomes %s", "%s：%s 改为 %s", id, old, s.New))
			case s.IsKept() && old == "":
				lines = append(lines, c.Tr("%s: %s can't be uploaded, because the grade is locked",
					"%s：成绩已锁定，无法上传 %s", id, s.New))
			case s.IsKept() && s.Final:
				lines = append(lines, c.Tr("%s: %s stays", "%s：保留 %s", id, old))
			}
		}
		for _, line := range lines[:min(len(lines), maxListed)] {
			fmt.Fprintf(c.Stdout, "  %s\n", line)
		}
		c.printOmitted(len(lines), "grades.json")
		if kept > 0 {
			c.Print("  A student whose grade stays gets no new personal report.\n", "  保留原成绩的学生不会收到新的个人报告。\n")
		}
		fmt.Fprintln(c.Stdout)
	}
}

// printUploadSteps names the files in the results folder `dir` that the instructor should upload. `lab` is the lab's name
// in a course, or "".
func (c *Commands) printUploadSteps(dir, lab string, book *batch.GradeBook) {
	for _, u := range book.Uploads {
		if u.HasRows() {
			c.printIfWritten(dir, book, u.File, "Upload the grades: %s\n", "上传成绩：%s\n")
		}
		if u.HasRows() && u.System == lms.Canvas {
			c.printPreviewCheck(book, u)
		}
	}
	for _, name := range book.Files {
		if isArchive, _ := path.Match("feedback-*.zip", name); isArchive {
			c.printIfWritten(dir, book, name, "Upload the feedback: %s\n", "上传反馈：%s\n")
		}
	}
	c.printDeliveredReports(dir, lab, book)
}

// printPreviewCheck prints what Canvas's preview of an import shows if no grade has changed since the export. The import
// overwrites any grade, and highlights only those that fall, so this is the only check against the current grades.
func (c *Commands) printPreviewCheck(book *batch.GradeBook, u *batch.Upload) {
	var graded []string
	for _, s := range u.Students {
		if s.IsChanged() {
			name := cmp.Or(gradeOf(book, s.ID).Name, s.ID)
			graded = append(graded, session.Printable(name+" ("+lms.NormalizeGrade(u.System, s.Old)+")"))
		}
	}
	exceptions := ""
	if graded != nil {
		exceptions = c.Tr(", except for %s", "，只有这些学生例外：%s", strings.Join(graded, c.Tr("; ", "；")))
	}
	c.Print("  In the import's preview, \"From\" must show no grade%s.\n"+
		"  Otherwise a grade has changed since the export: cancel the import, and export again.\n",
		"  在导入的预览里，“From” 一列不应有任何成绩%s。\n  否则说明导出之后有成绩变过：请取消导入，再重新导出。\n", exceptions)
}

// printDeliveredReports says how many reports the feedback leaves out, and how to get them.
func (c *Commands) printDeliveredReports(dir, lab string, book *batch.GradeBook) {
	for _, u := range book.Uploads {
		if u.DeliveredReports == 0 {
			continue
		}
		// Unlike a student's name, the plain flag replaces no edited grade.
		flag := "--replace-grades"
		if lab != "" {
			flag += "=" + shell.Quote(lab)
		}
		c.Print("Reports left out of the feedback, because the export already shows their grades: %d. They are in %s.\n"+
			"  To upload them again, add %s.\n",
			"反馈不含 %d 份报告，因为导出的成绩册里已有对应的成绩。它们在 %s 里。\n  要重新上传这些报告，请加上 %s。\n",
			u.DeliveredReports, session.Printable(filepath.Join(dir, "students")), session.Printable(flag))
	}
}

// printExportSteps ends a batch on a class in Canvas with the command that gives an upload. `command` repeats the batch
// without an export, and `export` is the file that the batch was given, or "".
func (c *Commands) printExportSteps(command, export string, needsExport, hasQuestions bool) {
	switch command, export := session.Printable(command), session.Printable(export); {
	case needsExport && export != "":
		c.Print("\nThere is no upload for Canvas, because %s was saved over an hour ago. Export the grade book again, and run:\n"+
			"  %s EXPORT.csv\n",
			"\n没有生成 Canvas 的上传文件，因为 %s 是一个多小时之前保存的。请重新导出成绩册，再运行：\n  %s EXPORT.csv\n", export, command)
	case needsExport:
		c.Print("\nTo get an upload for Canvas, export its grade book, and run:\n  %s EXPORT.csv\n",
			"\n要得到 Canvas 的上传文件，请导出成绩册，再运行：\n  %s EXPORT.csv\n", command)
	case hasQuestions && export != "":
		c.Print("\nAfter a correction, or with the flag that a question shows, run:\n  %s %s\n",
			"\n改正之后请运行下面的命令；如果问题给出了选项，请加在后面：\n  %s %s\n", command, shell.Quote(export))
	}
}
