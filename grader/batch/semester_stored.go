package batch

// This file reads the files history.json that any release has stored in a course. Releases up to 0.15 wrote none at the top
// of the course. There, format 1 (release 0.16) lists the exports that the instructor had saved in the course.
// Format 2 is the current one, and keeps that list so that none of these files can pass for a new export.
//
// A lab's history has these formats:
//
//   - Format 1 (release 0.12) lacks the times of the attempts, and the free days that a grade uses. Its gradings are
//     only in the results folder, and the lab has a file grade.lock instead of the folder .gradings.
//   - Format 2 (releases 0.13 to 0.16) lacks the edits in the LMS.
//   - Format 3 is the current one. Its number also keeps earlier releases from dropping the edits.

import (
	"cmp"
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/course/intake"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/textfile"
)

// historyFormat is the version of a history's JSON form.
const historyFormat = 3

// courseHistoryFormat is the version of a courseHistory's JSON form.
const courseHistoryFormat = 2

// readHistory reads a lab's history. If there is none yet, it returns an empty one.
func readHistory(path string) (*history, error) {
	h := &history{Students: make(map[string]studentHistory)}
	return h, decodeHistory(path, historyFormat, h)
}

// readCourseHistory reads the history at the top of a course. If there is none yet, it returns an empty one.
func readCourseHistory(path string) (*courseHistory, error) {
	h := &courseHistory{Students: make(map[string]canvasStudent)}
	return h, decodeHistory(path, courseHistoryFormat, h)
}

// decodeHistory reads a history into h, however an editor or Git has saved it. A missing file is no error.
func decodeHistory(path string, newestFormat int, h any) error {
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return i18n.Errorf("cannot read %s: %v", "无法读取 %s：%v", path, intake.Cause(err))
	}

	var head struct {
		Format   int
		Students *struct{}
	}
	text, err := textfile.Decode(data)
	if err == nil {
		data = []byte(textfile.Clean(text))
		err = cmp.Or(json.Unmarshal(data, &head), json.Unmarshal(data, h))
	}
	if err == nil && (head.Format < 1 || head.Students == nil) {
		err = i18n.Errorf("it lacks the keys format and students", "缺少 format 和 students")
	}
	switch {
	case head.Format > newestFormat:
		return i18n.Errorf("a newer version of grade wrote %s. Use that version", "%s 由更新版本的 grade 写出。请使用那个版本", path)
	case err != nil:
		return i18n.Errorf(
			"%s is damaged: %v. If it has a merge conflict, take either side, and grade again. Otherwise restore it from Git or a backup",
			"%s 已损坏：%v。如果其中有合并冲突，请任选一方的版本，再重新评分；否则请从 Git 或备份中恢复", path, err)
	}
	return nil
}

// exists reports whether the history was read from a file, or has recorded grades since.
func (h *history) exists() bool { return h.Format > 0 }

// hasUsedDays reports whether the recorded grades state the free days that they use.
func (h *history) hasUsedDays() bool { return h.Format > 1 }

// hasGradingsInResults reports whether the gradings are in the results folder instead of the course.
func (h *history) hasGradingsInResults() bool { return h.Format == 1 }

// A seenExport is what release 0.16 knew about an export in the course.
type seenExport struct {
	File  string `json:"file"`  // relative to the course
	Round int    `json:"round"` // higher for files that were added later
}

// roundOf returns the round of a file, or 0 if release 0.16 hasn't seen it in the course.
func (s *semesterRun) roundOf(f *canvasFile) int {
	for _, seen := range s.history.Exports {
		if seen.File == s.relative(f.path) {
			return seen.Round
		}
	}
	return 0
}

// adoptExport sets s.export for a course that keeps none yet. It chooses among the exports that the instructor has saved
// in the course. `given` may be nil.
func (s *semesterRun) adoptExport(files []*canvasFile, given *canvasFile) {
	files = slices.DeleteFunc(files, func(f *canvasFile) bool { return given != nil && isSameFile(f.path, given.path) })
	if len(files) == 0 {
		return
	}

	// The file that was added last counts. Of several, the uploads name the one that they were made from. Otherwise the
	// last by name counts, because Canvas begins the name with the date.
	lastUse := make(map[string]int) // by hash
	for i, l := range s.labs {
		lastUse[mostCommon(l.storedStates(), func(w writtenGrade) string { return w.Export })] = i + 1
	}
	s.export = slices.MaxFunc(files, func(a, b *canvasFile) int {
		return cmp.Or(s.roundOf(a)-s.roundOf(b), lastUse[a.table().Hash()[:12]]-lastUse[b.table().Hash()[:12]],
			cmp.Compare(filepath.Base(a.path), filepath.Base(b.path)))
	})
	for _, f := range files {
		s.history.remember(f, false)
	}

	s.setAside(files, given)
	if s.unusedExports != nil && !s.isPreview() {
		s.tell(i18n.Sprintf(
			"The course now keeps one export from Canvas, in %s. It is a copy of %s. "+
				"You can delete these files, which it no longer reads: %s",
			"课程现在只保留一份从 Canvas 导出的成绩册，即 %s，它是 %s 的副本。这些文件不再使用，可以删除：%s",
			semester.ExportFile, cmp.Or(given, s.export).path, strings.Join(s.unusedExports, ", ")))
	}
}

// rememberExcuses turns the excuses in a history of format 2 into edits, unless they come from the course file. The
// export that has shown them may be gone.
func (h *history) rememberExcuses(f *folder, states map[string]reviewState) {
	for _, s := range f.Students {
		if was, state := h.Students[s.ID].Grade, states[s.ID]; h.Format == 2 && was != nil && was.Excused && !f.isExcusedByException(s) {
			state.Edits = map[lms.System]lmsEdit{lms.Canvas: {Grade: lms.ExcusedCell, Calculated: lms.ExcusedCell}}
			states[s.ID] = state
		}
	}
}

// keepGradingsInResults adds the gradings that are only in the results folder to l.kept. The history names those that
// count, and the gradings of the other attempts have the same Spec.
func (l *labRun) keepGradingsInResults() {
	l.keep(slices.Sorted(maps.Values(l.history.gradings())))
	if spec := l.batch.old.spec; spec != nil {
		for _, submission := range slices.Sorted(maps.Keys(l.batch.submissions)) {
			l.keep([]string{spec.Key(submission)})
		}
	}
}

// howToRestore returns the instruction for getting a missing grading back.
func (l *labRun) howToRestore(key string) i18n.Text {
	if l.history.hasGradingsInResults() {
		return i18n.Sprintf("Put the results of release 0.12 back into %s", "请把 0.12 版的结果放回 %s", l.store.dir)
	}
	return i18n.Sprintf("Restore %s from Git", "请从 Git 恢复 %s", filepath.Join(l.path(semester.GradingsDir), "records", key+".json"))
}

// testsInResults is like storedTests, but for a course of release 0.12, which has its gradings and their tests only in
// the results folder.
func (l *labRun) testsInResults() *grader.Lab {
	results := ReadStore(l.semester.output(l.files.Name))
	for _, key := range slices.Sorted(maps.Values(l.history.gradings())) {
		if record := results.Record(key); record != nil {
			tests, _ := results.Lab(record.Spec.Hash)
			return tests
		}
	}
	return nil
}
