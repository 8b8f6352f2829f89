package gradescope

// This file checks what an autograder loses if its course file belongs to a lab of a course. The autograder sees neither
// the other labs nor the lab's tables.

import (
	"path/filepath"
	"strings"

	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/internal/course/coursefile"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/internal/i18n"
)

// checkFreeDays returns an error if the autograder would grant the free late days of the whole semester. Each lab's
// autograder would grant them again. `course` has the settings of the file.
func checkFreeDays(file string, course *batch.Course) error {
	shared := semester.SharedSettingsOf(file)
	if late := course.Late; shared == "" || late.FreeDays == 0 || (late.PerDay == 0 && late.MaxDays == 0) {
		return nil
	}

	text, err := coursefile.Read(file)
	if err != nil {
		return err
	}
	own, err := coursefile.Decode(text)
	if err != nil || own.Text("late.free_days") != "" {
		return err
	}
	return i18n.Errorf(
		"%s grants %d free late days for the whole semester, but an autograder doesn't know the other labs, so each would grant "+
			"them all. Set this lab's own late.free_days in %s, even if it is 0. "+
			"To share the days between labs, grade Gradescope's export with grade batch instead",
		"%s 给出了整个学期的 %d 天免罚迟交天数，但自动评分器不了解其他实验，每个实验都会再给一遍。"+
			"请在 %s 里设置本实验自己的 late.free_days，即使是 0。要让各实验共用，请改用 grade batch 为 Gradescope 的导出文件评分",
		shared, course.Late.FreeDays, file)
}

// checkIgnored returns an error if the autograder would ignore an exception, or a table of extensions next to the course
// file of a lab.
func checkIgnored(file string, course *batch.Course) error {
	settings, err := readSettings(file)
	if err != nil {
		return err
	}
	if ignored := settings.Gradescope(); len(ignored.Keys) > 0 {
		return i18n.Errorf("%s: %v", "%s：%v", file, ignored.Message())
	}
	if tables := course.ExtensionTables(filepath.Dir(file)); tables != nil && semester.SharedSettingsOf(file) != "" {
		return i18n.Errorf(
			"the autograder can't read the extensions in %s: %s. Move each to %s, as an exception with due "+
				"under the student's email address",
			"自动评分器无法读取 %s 里的延期：%s。请按学生的邮箱把每项延期改写成 %s 里带 due 的例外",
			tables[0].File, strings.Join(tables[0].Students, ", "), file)
	}
	return nil
}

// readSettings returns the settings of a course file as they are written, with those that its course shares.
func readSettings(file string) (coursefile.Settings, error) {
	data, err := semester.CourseText(file)
	if err != nil {
		return nil, err
	}
	return coursefile.Decode(string(data))
}
