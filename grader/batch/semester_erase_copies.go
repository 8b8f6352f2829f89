package batch

// This file deletes the copies of an erased student's code and gradings that grade has made outside of the course.
//
// A copy doesn't say whose it is. So, as with the stored gradings, everything goes whose code is in no download.

import (
	"cmp"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/internal/safewrite"
)

// unusedCopies lists what an erasure deletes from a course's results folder.
type unusedCopies struct {
	labDirs     []string // the results of all labs, including renamed and deleted ones
	files       []string
	submissions map[string]bool // the hashes of the code that the files belong to
	hasGrading  bool            // one of the files is a grading
}

// findUnusedCopies lists the copies whose code is in no download of their lab. It deletes nothing.
func (s *semesterRun) findUnusedCopies() (*unusedCopies, error) {
	copies := &unusedCopies{submissions: make(map[string]bool)}
	entries, err := os.ReadDir(s.o.Store.dir)
	if err != nil {
		return nil, err
	}
	for _, e := range entries {
		dir := s.output(e.Name())
		if !e.IsDir() || semester.CheckLabResults(dir) != nil {
			continue
		}
		var inUse map[string]*verdict.Rejection
		for _, l := range s.startedLabs() {
			if isSameFile(l.store.dir, dir) { // the names may differ in case
				inUse = l.batch.submissions
			}
		}
		if err := copies.addLab(ReadStore(dir), inUse); err != nil {
			return nil, err
		}
	}

	// A run copies only the gradings of started labs into the results, but a queue may have graded the others too.
	for _, l := range s.labs {
		if l.outcome.Started {
			continue
		}
		for _, key := range l.storedKeys() {
			if r := ReadStore(l.path(semester.GradingsDir)).Record(key); r != nil {
				copies.submissions[r.Submission] = true
			}
		}
	}
	// All labs share a queue, which must keep the code that any of them uses.
	for _, l := range s.startedLabs() {
		maps.DeleteFunc(copies.submissions, func(hash string, _ bool) bool { return hasKey(l.batch.submissions, hash) })
	}
	return copies, nil
}

// addLab adds the files in one lab's results that belong to none of the submissions in use.
func (c *unusedCopies) addLab(results *Store, inUse map[string]*verdict.Rejection) error {
	c.labDirs = append(c.labDirs, results.dir)
	submissionOf := make(map[string]string) // by the key of a grading

	// The records come first, because they tell to which submission a trace or a cost belongs.
	for _, kind := range []string{"records", "traces", "costs", "submissions"} {
		entries, err := os.ReadDir(filepath.Join(results.dir, kind))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		for _, e := range entries {
			key, _, _ := strings.Cut(e.Name(), ".")
			if !isKey(key) {
				continue
			}
			switch kind {
			case "records":
				submissionOf[key] = cmp.Or(results.Record(key), &Record{}).Submission // a damaged record is of no use
			case "submissions":
				submissionOf[key] = key
			}

			submission := submissionOf[key]
			if hasKey(inUse, submission) {
				continue
			}
			c.files = append(c.files, filepath.Join(results.dir, kind, e.Name()))
			c.hasGrading = c.hasGrading || kind == "records"
			if submission != "" {
				c.submissions[submission] = true
			}
		}
	}
	return nil
}

// remove deletes the copies. It first calls eraseElsewhere, unless that is nil, because only the files tell which
// submissions a queue must forget.
func (c *unusedCopies) remove(eraseElsewhere func(submissions []string) error) (err error) {
	if eraseElsewhere != nil {
		if err := eraseElsewhere(slices.Sorted(maps.Keys(c.submissions))); err != nil {
			return err
		}
	}

	for _, name := range c.files {
		err = cmp.Or(err, safewrite.Remove(name))
	}
	// The run writes the reports again, but only in the formats that it is asked for.
	for _, dir := range c.labDirs {
		safewrite.Purge(dir)
		err = cmp.Or(err, removeReports(dir, "students", "gradescope", "interviews"))
	}
	return err
}
