package batch

// This file implements --erase for a course. grade never edits the instructor's files, so an erasure takes two commands.
// The first prints what to delete from those files, and the second deletes what grade has stored.

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/internal/i18n"
)

// checkErasure returns the steps for erasing a student as an error, as long as the course's files name the student.
func (s *semesterRun) checkErasure() error {
	if s.request.Erase == "" {
		return nil
	}
	student, err := s.findInFiles(s.request.Erase)
	if err != nil {
		return asInputError(err)
	}
	if student != nil {
		// Print the ID for the second command. By then the name is gone from the files, and a lab's history has no names.
		return &InputError{semester.ErasingSteps(student.ID, s.request.Dir, s.request.EraseElsewhere != nil)}
	}

	if s.unusedExports != nil {
		return asInputError(i18n.Errorf("%s is no longer used, and may name the student. Delete it before you erase a student",
			"%s 已不再使用，其中可能有该学生的信息。抹除学生之前，请先删除它", s.unusedExports[0]))
	}

	// The gradings of a withdrawn download would look like those of the erased student.
	for _, path := range s.course.SetAside {
		if strings.HasPrefix(filepath.Base(path), "_") {
			return asInputError(i18n.Errorf(
				"%s is set aside, so grade can't tell whose gradings it needs. Restore or delete it before you erase a student",
				"%s 已被搁置，grade 无法判断它需要谁的评分记录。抹除学生之前，请先恢复或删除它", path))
		}
	}
	return nil
}

// erasedNames returns the name after --erase, if there is one. If it is an email address, the IDs with that address
// follow, because only the labs' histories store it.
func (s *semesterRun) erasedNames() []string {
	name := s.request.Erase
	if name == "" {
		return nil
	}
	names := []string{name}
	for _, l := range s.labs {
		for id, entry := range l.history.Students {
			if strings.EqualFold(entry.Email, name) {
				names = append(names, id)
			}
		}
	}
	return names
}

// findInFiles looks up a name in the roster and the labs' files. It returns nil if no student has that name, and an
// error if several do.
func (s *semesterRun) findInFiles(name string) (*roster.Student, error) {
	student, err := s.roster.class.Find(name)
	for _, l := range s.startedLabs() {
		if student == nil && err == nil {
			student, err = l.batch.updated.findAnyone(name)
		}
	}
	return student, err
}

// erase removes the student from the histories, and forgets the gradings whose code is no longer in a download. Their
// copies in the results are deleted at once. The course's files change at the end of the run, so an interrupted erasure
// can be repeated. It returns an error if the name matches nothing that the course stores.
func (s *semesterRun) erase() error {
	name := s.request.Erase
	if name == "" {
		return nil
	}

	copies, err := s.findUnusedCopies()
	if err != nil {
		return err
	}
	hadEntry, hadGrading := s.forgotStudent, copies.hasGrading
	for _, l := range s.labs {
		entries := len(l.history.Students)
		isStudent := func(id string, h studentHistory) bool {
			return strings.EqualFold(id, name) || strings.EqualFold(h.Email, name)
		}
		maps.DeleteFunc(l.history.Students, isStudent)
		maps.DeleteFunc(l.baseline.Students, isStudent)
		hadEntry = hadEntry || len(l.history.Students) < entries
		hadGrading = l.forgetUnusedGradings() || hadGrading
	}

	// A grading doesn't say whose it is, so deleting one doesn't show that the name was right. But a history forgets a
	// student without points in the next run, so a grading may be all that is left of the student.
	switch departed := strings.Join(s.departedIDs(), ", "); {
	case hadEntry && departed != "":
		s.tell(i18n.Sprintf(
			"Warning: the histories still have these IDs, which are in none of your files: %s. "+
				"If one of them belongs to the same student, erase it too.",
			"警告：历史记录里还有下列 ID 已不在你的任何文件里：%s。如果其中有属于同一名学生的，请一并抹除。", departed))
	case hadEntry:
	case departed != "":
		return asInputError(i18n.Errorf(
			"nothing was erased, because no %s has the ID or email %q. The histories still have these IDs, which are "+
				"in none of your files: %s. If one of them is the student's, pass it to --erase",
			"没有抹除任何内容，因为各个 %s 里都没有 %q 这个 ID 或邮箱。其中还有下列 ID 已不在你的任何文件里：%s。"+
				"如果其中有该学生的 ID，请把它交给 --erase",
			semester.HistoryFile, name, departed))
	case hadGrading:
		s.tell(i18n.Sprintf(
			"Warning: no %s has the ID or email %q, so check its spelling. "+
				"This run deletes only the gradings whose code is no longer in a download.",
			"警告：各个 %s 里都没有 %q 这个 ID 或邮箱，请检查拼写。这次运行只删除代码已不在任何下载文件里的评分记录。",
			semester.HistoryFile, name))
	default:
		return asInputError(i18n.Errorf("nothing was erased, because the course stores nothing about %q",
			"没有抹除任何内容，因为课程里没有保存 %q 的信息", name))
	}

	// The reports would otherwise write the student's outlines into a memo again.
	for _, l := range s.startedLabs() {
		l.store.cache = newCache(l.store.dir)
	}
	return copies.remove(s.request.EraseElsewhere)
}

// forgetUnusedGradings removes the gradings from l.kept whose code is in no download, and reports whether there were any.
func (l *labRun) forgetUnusedGradings() bool {
	if !l.outcome.Started {
		return l.storedKeys() != nil // l.kept is empty
	}
	before := len(l.kept)
	maps.DeleteFunc(l.kept, func(submission, _ string) bool { return !hasKey(l.batch.submissions, submission) })
	return len(l.kept) < before
}

// departedIDs returns the sorted student IDs that appear in a history, but in none of the instructor's files.
func (s *semesterRun) departedIDs() (ids []string) {
	for _, l := range s.labs {
		for id := range l.history.Students {
			if student, ambiguous := s.findInFiles(id); student == nil && ambiguous == nil {
				ids = append(ids, id)
			}
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}
