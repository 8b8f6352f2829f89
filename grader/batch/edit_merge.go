package batch

// This file merges results folders, for example after several teaching assistants or machines each graded a part of
// the class. It copies each folder's ledger (the log of its inputs), and the files that the ledger refers to.

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/safewrite"
	"github.com/raftlab/raftlab/internal/shell"
)

// Merge adds the submissions, rosters and results of other results folders to s, and returns the number of new
// results. The folders can come from different versions of the grader, but must have the same tests and settings.
// Grading is deterministic, so it is an error if two folders have different final results for the same code, settings
// and grader. It is also an error if a shard is missing or a batch is unfinished, and s then stays unchanged.
//
// s keeps its course file and its list of removed students. If s is empty, it adopts both from the other folders, as
// far as those folders agree. Remaining differences are reported to the callback that was passed to [Store.Lock].
func Merge(s *Store, dirs []string) (int, error) {
	s, unlock, err := s.Lock(context.Background(), nil)
	if err != nil {
		return 0, err
	}
	defer unlock()

	old, err := s.open(s.courseOrEmpty())
	if err != nil {
		return 0, err
	}
	if len(dirs) == 0 && old.spec == nil {
		return 0, i18n.Errorf("name at least one results folder to merge", "请至少给出一个要合并的结果文件夹")
	}

	var others []*folder
	var logs []ledger.Log
	var imported ledger.Log
	first := old // the first folder with results, whose settings all others must have
	empty := len(old.log) == 0
	home := absolutePath(s.dir)
	knownPath := old.log.Paths(home)
	for _, dir := range dirs {
		// Reading the other folder needs no lock. Its stored files never change, and a ledger entry is written after
		// the code that it refers to.
		from := ReadStore(dir)
		other, err := from.openGraded(from.courseOrEmpty())
		if err != nil {
			return 0, err
		}

		if first.spec == nil {
			first = other
		}
		a, b := first.spec.settings(), other.spec.settings()
		b.Rules = a.Rules // each result keeps its rules for points, and review.checkRules warns if they differ
		if other.suitsYear(a.Year) {
			b.Year = a.Year
		}
		if err := first.checkMisreadParts(other); err != nil {
			return 0, err
		}
		if a.Key("") != b.Key("") {
			return 0, i18n.Errorf(
				"%s was graded differently from the other folders. Differences: %s. Grade it again with the tests of the others: grade batch SUBMISSIONS --out %s --lab %s --regrade=accept",
				"%s 的评分方式与其他文件夹不同。不同之处：%s。请使用其他文件夹的测试重新评分：grade batch SUBMISSIONS --out %s --lab %s --regrade=accept",
				dir, i18n.Join(a.changes(&b), comma), shell.Quote(dir), shell.Quote(first.store.dir))
		}

		others = append(others, other)
		logs = append(logs, other.log)
		newEntries := slices.Concat(old.log, imported).EntriesToMerge(other.log, knownPath(absolutePath(dir)), empty)
		imported = append(imported, newEntries...)
	}
	if err := checkComplete(append([]*folder{old}, others...)); err != nil {
		return 0, err
	}
	imported = append(imported, old.log.UndoMergeWithdrawals(logs)...)

	log := old.log.Embed(ledger.Entry{Home: home}, imported, time.Now())
	n := 0
	wanted := referencedHashes(log, first.spec)
	for _, other := range others {
		added, err := s.copyFiles(other.store, wanted)
		n += added
		if err != nil {
			return n, err
		}
	}

	if empty {
		removed := removedEverywhere(new(Course).buildRoster(log, nil), others)
		log = old.log.Embed(ledger.Entry{Home: home, Removed: removed}, imported, time.Now())
	}
	if err := log.Save(s.ledgerDir()); err != nil {
		return n, err
	}

	now, err := s.derive(log, s.courseOrEmpty())
	if err != nil {
		return n, err
	}
	withdrawn := withdrawnFiles(log)
	for _, other := range others {
		now.announceMerge(other, withdrawn)
	}
	announceNewTeams(old, now, s.notify)
	return n, now.save()
}

// checkComplete returns an error if a batch in one of the folders planned a grading whose result no folder has. Each
// shard plans the gradings of the whole class, so any shard reveals that another one is missing.
//
// An attempt that no batch planned to grade is no error. It may count only under the merged folder's course file, for
// example with attempts = "best", and the next batch then grades it.
func checkComplete(folders []*folder) error {
	isGraded := func(s *roster.Student, a *roster.Attempt) bool {
		return slices.ContainsFunc(folders, func(f *folder) bool {
			if f.spec == nil {
				return false
			}
			_, record := f.entry(s, a)
			return record != nil
		})
	}

	missing := make(map[string]bool)
	for _, f := range folders {
		for _, s := range enrolledStudents(f.Roster) {
			for _, a := range f.candidates(s) {
				planned := a != nil && f.recordKeys[a.Submission] != nil && f.store.hasSubmission(a.Submission)
				if planned && !isGraded(s, a) {
					missing[s.ID] = true
				}
			}
		}
	}
	if len(missing) == 0 {
		return nil
	}

	ids := slices.Sorted(maps.Keys(missing))
	if len(ids) > 10 {
		ids = append(ids[:10], "…")
	}
	return i18n.Errorf(
		"nothing was merged, because a shard is missing or a batch is unfinished. Students without a result (%d): %s. "+
			"Run each unfinished batch again, and then name the folders of all shards in one merge",
		"没有合并任何结果，因为缺少分片，或有批量评分尚未完成。没有结果的学生（%d 名）：%s。"+
			"请重新运行未完成的批量评分，然后在一次 merge 里给出所有分片的文件夹", len(missing), strings.Join(ids, ", "))
}

// removedEverywhere returns the students of a merged class who are enrolled in none of the folders.
func removedEverywhere(merged *roster.Roster, folders []*folder) (all []ledger.Person) {
	stays := make(map[*roster.Student]bool)
	for _, f := range folders {
		for _, s := range enrolledStudents(f.Roster) {
			stays[merged.StudentOf(&s.Ref)] = true
		}
	}
	for _, f := range folders {
		for _, s := range f.Students {
			if !stays[merged.StudentOf(&s.Ref)] {
				all = append(all, s.Ref)
			}
		}
	}
	return all
}

// announceMerge tells the instructor which files were merged from the other folder. It also lists how the two folders
// still differ: in removed students, in files taken back with --withdraw, and in settings. `ours` tells for each file
// ID whether the file is withdrawn in f.
func (f *folder) announceMerge(other *folder, ours map[string]bool) {
	announce := func(en, zh string, names []string) {
		if names != nil {
			f.store.notify(i18n.Sprintf(
				"%s %s: %s",
				"%s %s：%s", other.store.dir, i18n.New(en, zh), strings.Join(names, ", ")))
		}
	}

	var files []string
	for _, g := range other.log.Given() {
		if g.Status == ledger.InUse && !ours[g.ID()] && g.Source != "" {
			files = append(files, filepath.Base(g.Source))
		}
	}
	announce("is merged with its files", "已合并，包含这些文件", files)

	removed := make(map[bool][]string) // keyed by whether the other folder removed the student
	for _, theirs := range other.Students {
		if s := f.StudentOf(&theirs.Ref); s != nil && s.Removed != theirs.Removed {
			removed[theirs.Removed] = append(removed[theirs.Removed], s.ID)
		}
	}
	announce("has removed students who stay here", "删除了一些学生，这里仍然保留", removed[true])
	announce("has students who stay removed here", "里有一些学生，这里仍然是已删除", removed[false])

	theirs := withdrawnFiles(other.log)
	withdrawn := make(map[bool][]string) // keyed by whether the other folder withdrew the file
	for _, g := range other.log.Given() {
		if gone := theirs[g.ID()]; gone != ours[g.ID()] {
			withdrawn[gone] = append(withdrawn[gone], g.Source)
		}
	}
	announce("has withdrawn files that count here", "撤回了一些文件，这里仍然使用", withdrawn[true])
	announce("uses files that stay withdrawn here", "使用了一些文件，这里仍然是已撤回", withdrawn[false])

	// If the merge left several course files, don't list their differences. Store.Course will ask the instructor to
	// choose one of the files.
	if courses, _ := f.log.Courses(); len(courses) < 2 {
		announce("has other settings in its course file, which don't apply here", "的课程文件里有不同的设置，在这里不生效",
			differingKeys("", f.course.rawSettings, other.course.rawSettings))
	}
}

// withdrawnFiles tells for the ID of each input file whether the instructor took the file back with --withdraw. A file
// that came from several folders counts as withdrawn only if all its copies are.
func withdrawnFiles(log ledger.Log) map[string]bool {
	all := make(map[string]bool)
	for _, g := range log.Given() {
		others, known := all[g.ID()]
		all[g.ID()] = g.Status == ledger.Withdrawn && (others || !known)
	}
	return all
}

// copyFiles copies stored files from another results folder. These files are named by a hash. It copies all labs, and
// the other files only if their hash is in `wanted`. It returns the number of copied grading results (records).
func (s *Store) copyFiles(from *Store, wanted map[string]bool) (int, error) {
	n := 0
	// Copy the records last, so that a record exists only if the files that belong to it do.
	for _, kind := range []string{"submissions", "labs", "records"} {
		entries, err := os.ReadDir(filepath.Join(from.dir, kind))
		if errors.Is(err, fs.ErrNotExist) {
			continue // a results folder may lack "labs"
		}
		if err != nil {
			return n, err
		}

		for _, e := range entries {
			key, ext, _ := strings.Cut(e.Name(), ".")
			needed := kind == "labs" || wanted[key]
			if !isKey(key) || !e.Type().IsRegular() || !needed {
				continue
			}

			copied := false
			if kind == "records" {
				copied, err = s.copyResult(from, key)
			} else {
				err = s.copyIfMissing(from, kind, key, "."+ext)
			}
			if err != nil {
				return n, err
			}
			if copied {
				n++
			}
		}
	}
	return n, nil
}

// copyResult copies a record from another folder, with its trace and its cost, unless s has a result that is at least
// as certain. It reports whether it copied the record.
func (s *Store) copyResult(from *Store, key string) (bool, error) {
	b, err := readRegular(from.path("records", key, ".json"))
	if err != nil {
		return false, err
	}
	theirs, err := ParseRecord(b)
	if err != nil || theirs.Key != key {
		return false, nil // a damaged record counts as missing
	}

	ours := s.Record(key)
	replace := ours.certainty() < max(theirs.certainty(), onThisMachine)
	if !replace && !bytes.Equal(ours.JSON(), theirs.JSON()) {
		// All unreadable uploads of a student store their result under the same key. So the two results may be about
		// different uploads, and give different reasons for the rejection.
		mayDiffer := ours.Verdict == verdict.Unreadable || ours.Verdict == verdict.TooBig
		if theirs.certainty() == onEveryMachine && !mayDiffer {
			return false, i18n.Errorf(
				"the records of %s in %s and %s contradict each other. Run grade batch verify on both",
				"%s 在 %s 和 %s 中的记录互相矛盾。请对两者运行 grade batch verify", key, s.dir, from.dir)
		}
		return false, nil
	}

	if replace {
		if err := s.removeDetails(key); err != nil {
			return false, err
		}
	}
	// If both folders have the same record, only the other one may have the trace, because of --player=false.
	for _, kind := range detailFolders {
		if err := s.copyIfMissing(from, kind, key, ".json"); err != nil {
			return false, err
		}
	}
	if !replace {
		return false, nil
	}
	defer s.forget(key)
	return true, safewrite.Write(s.path("records", key, ".json"), b)
}

// copyIfMissing copies a stored file from another folder, if only that folder has it.
func (s *Store) copyIfMissing(from *Store, kind, key, ext string) error {
	to := s.path(kind, key, ext)
	if _, err := os.Stat(to); err == nil {
		return nil
	}
	b, err := readRegular(from.path(kind, key, ext))
	if err != nil || b == nil {
		return err
	}
	return safewrite.Write(to, b)
}

// readRegular reads a file of another results folder. It returns nil if the file is missing, or is not a regular file.
// A symbolic link could point to any file of this machine.
func readRegular(name string) ([]byte, error) {
	info, err := os.Lstat(name)
	if errors.Is(err, fs.ErrNotExist) || (err == nil && !info.Mode().IsRegular()) {
		return nil, nil
	}
	return os.ReadFile(name)
}
