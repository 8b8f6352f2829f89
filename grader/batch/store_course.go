package batch

// This file keeps a copy of the course file in the results folder's ledger (its log of inputs), so that later commands
// work without --course.

import (
	"os"
	"slices"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/internal/course/intake"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/labs"
)

// Course returns the course file that the instructor last used with this results folder, or an empty course if there
// was none. It fails if the folder was merged from folders with different course files. It also fails if an older
// version of the grader used a course file without storing it.
func (s *Store) Course() (*Course, error) {
	log, err := s.readLedger()
	if err != nil {
		return nil, err
	}

	all, _ := log.Courses()
	switch {
	case len(all) > 1:
		return nil, i18n.Errorf(
			"the merged folders have different course files, %s and %s. Name the one that counts for everyone: --course FILE",
			"合并的文件夹使用了不同的课程文件：%s 和 %s。请指定对所有人生效的那一个：--course FILE", all[0].Source, all[1].Source)
	case len(all) == 1:
		return s.storedCourse(s.relocateCourse(log, all[0]))
	case slices.ContainsFunc(log, func(f *ledger.Entry) bool { return f.LostCourse }):
		return nil, i18n.Errorf(
			"%s was graded with a course file, but doesn't contain it. Add --course FILE once, and the folder keeps it",
			"%s 评分时使用了课程文件，但文件夹里没有保存它。请加上一次 --course FILE，之后文件夹会记住", s.dir)
	}
	return &Course{}, nil
}

// KnownCourse is like Course, but returns nil if the folder doesn't tell how its results become points. That is so for
// any folder without a ledger, such as a lab's .gradings.
func (s *Store) KnownCourse() *Course {
	if log, err := s.readLedger(); err != nil || len(log) == 0 {
		return nil
	}
	c, err := s.Course()
	if err != nil {
		return nil
	}
	return c
}

// relocateCourse returns a copy of c with the course file's new path, if that file moved along with the results
// folder. Otherwise it returns c unchanged.
func (s *Store) relocateCourse(log ledger.Log, c *ledger.Course) *ledger.Course {
	entry := log[slices.IndexFunc(log, func(f *ledger.Entry) bool { return f.Course == c })]
	moved := *c
	moved.Source = ledger.MovePath(c.Source, entry.Home, absolutePath(s.dir))
	if _, err := os.Stat(moved.Source); err != nil {
		return c
	}
	return &moved
}

// storedCourse parses the results folder's copy of a course file. The settings "lab" (the tests) and "given" (the
// starter code) may name folders that no longer exist. That is no error, because the results folder contains copies of
// both.
func (s *Store) storedCourse(stored *ledger.Course) (*Course, error) {
	c, err := ParseCourse(stored.Source, translateStoredCourse(stored.Text))
	if err != nil {
		return nil, err
	}
	c.stored = stored

	if _, err := os.Stat(c.Lab); err != nil && !slices.Contains(labs.Names, c.Lab) && c.Lab != "" {
		c.Lab = s.dir // OpenLab accepts a results folder, and opens the lab that is stored there
	}
	if stored.Given != "" {
		c.givenFiles, err = s.Submission(stored.Given)
	}
	return c, err
}

// wasEdited reports whether c is the results folder's copy of a course file, and the original file has been edited
// since. A deleted original doesn't count as edited.
func (c *Course) wasEdited() bool {
	if c.stored == nil {
		return false
	}
	_, statErr := os.Stat(c.stored.Source)
	text, err := semester.CourseText(c.stored.Source)
	return statErr == nil && (err != nil || string(text) != c.stored.Text)
}

// newCourseVersion prepares the course file c for being stored in the results folder. It also copies the starter code
// (the folder c.Given) there. It returns nil if c was not read from a file by ReadCourse, or if the results folder
// already uses the same contents.
func (s *Store) newCourseVersion(log ledger.Log, c *Course) (*ledger.Course, error) {
	if c.file == nil {
		return nil, nil
	}

	version := *c.file
	if c.Given != "" {
		if given, err := intake.ReadSubmission(c.Given); err == nil { // Course.givenCode reports the error
			version.Given = given.Hash()
			if err := s.putSubmission(version.Given, given.Zip()); err != nil {
				return nil, err
			}
		}
	}

	var current []*ledger.Course
	current, version.Replaces = log.Courses()
	if len(current) == 1 && current[0].Text == version.Text && current[0].Given == version.Given {
		return nil, nil
	}
	return &version, nil
}

// courseOrEmpty is like Store.Course, but returns an empty course instead of an error. The result may lack the real
// deadlines and points, so it must not be used to write grades.
func (s *Store) courseOrEmpty() *Course {
	c, err := s.Course()
	if err != nil {
		return &Course{}
	}
	return c
}
