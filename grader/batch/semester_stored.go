package batch

// This file reads the files history.json that any release has stored in a course. The one at the top of the course has
// only format 1, and releases up to 0.15 wrote none. A lab's has these formats:
//
//   - Format 1 (release 0.12) lacks the times of the attempts, and the free days that a grade uses. Its gradings are
//     only in the results folder, and the lab has a file grade.lock instead of the folder .gradings.
//   - Format 2 is the current one. Its number also keeps release 0.12 from replacing the stored grades.

import (
	"cmp"
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/course/intake"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/textfile"
)

// historyFormat is the version of a history's JSON form.
const historyFormat = 2

// courseHistoryFormat is the version of a courseHistory's JSON form.
const courseHistoryFormat = 1

// readHistory reads a lab's history. If there is none yet, it returns an empty one.
func readHistory(path string) (*history, error) {
	h := &history{Students: make(map[string]studentHistory)}
	return h, decodeHistory(path, historyFormat, h)
}

// readCourseHistory reads the history at the top of a course. If there is none yet, it returns an empty one.
func readCourseHistory(path string) (*courseHistory, error) {
	h := &courseHistory{Format: courseHistoryFormat, Students: make(map[string]canvasStudent)}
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
