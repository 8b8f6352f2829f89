package batch

// This file pins everything that a course's gradings depend on, other than the students' code. semester.lock has the
// versions of grade and Go, and each lab's grade.lock has the rest of its Spec.
//
// An ordinary results folder keeps its old results after an upgrade. A course can't do that, because an empty results
// folder would give other grades. So a run stops if anything differs from the locks, until the instructor accepts a
// regrade.

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/pelletier/go-toml/v2"
	"golang.org/x/mod/module"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/internal/semester"
)

const lockComment = "# grade batch writes this file. Commit it. To change it, run grade batch with --regrade.\n"

// A versionLock is the content of semester.lock.
type versionLock struct {
	Grade string `toml:"grade"`
	Go    string `toml:"go"`
}

// A labLock is the content of grade.lock.
type labLock struct {
	Lab          string      `toml:"lab"`
	Tests        string      `toml:"tests"` // Spec.Hash
	Parts        []string    `toml:"parts,omitempty"`
	Edition      string      `toml:"edition,omitempty"`
	DetectedYear string      `toml:"detected_edition,omitempty"`
	Raft         grader.Raft `toml:"raft,omitempty"`
	Modules      []string    `toml:"modules,omitempty"`
	Folder       string      `toml:"folder,omitempty"`
	SeedHash     string      `toml:"seed_hash"` // stands in for the first seed, which may be secret
	Seeds        int         `toml:"seeds,omitempty"`
	Rules        int         `toml:"rules"`
	Limits       struct {
		Work   int64 `toml:"work"`
		CPU    int   `toml:"cpu"`
		Time   int   `toml:"time"`
		Memory int64 `toml:"memory"`
	} `toml:"limits"`
}

func newLabLock(s *Spec) *labLock {
	l := &labLock{
		Lab: s.Lab, Tests: s.Hash, Parts: s.Parts, Edition: s.Profile, DetectedYear: s.Year, Raft: s.Raft,
		Modules: s.Modules, Folder: s.Folder, SeedHash: hashOfSeed(s.Seed), Seeds: s.Seeds, Rules: s.Rules,
	}
	l.Limits.Work, l.Limits.CPU = s.Limits.Work, s.Limits.CPU
	l.Limits.Time, l.Limits.Memory = s.Limits.Time, s.Limits.Memory
	return l
}

// hashOfSeed detects a changed seed. It hides only a long random one: a reader of the lock or the history can try out
// all short seeds, which is one more reason why a course must stay private.
func hashOfSeed(seed uint64) string {
	return ledger.Hash(fmt.Appendf(nil, "raftlab locked seed 1\n%d", seed))[:8]
}

// changes describes how a Spec differs from the lock.
func (l *labLock) changes(now *Spec) []i18n.Text {
	locked := Spec{
		Grader: now.Grader, Go: now.Go, Lab: l.Lab, Hash: l.Tests, Parts: l.Parts, Profile: l.Edition, Year: l.DetectedYear,
		Raft: l.Raft, Modules: l.Modules, Folder: l.Folder, Seeds: l.Seeds, Rules: l.Rules,
		Limits: Limits{Work: l.Limits.Work, CPU: l.Limits.CPU, Time: l.Limits.Time, Memory: l.Limits.Memory},
	}
	// No Spec has the seed 0, so leaving it at 0 shows up as a change.
	if l.SeedHash == hashOfSeed(now.Seed) {
		locked.Seed = now.Seed
	}
	return locked.changes(now)
}

// readLock reads a lock file. It returns nil if the file doesn't exist.
func readLock[T any](path string) (*T, error) {
	data, err := readKeptFile(path)
	if data == nil {
		return nil, asInputError(err)
	}
	lock := new(T)
	if err := toml.NewDecoder(bytes.NewReader(data)).Decode(lock); err != nil {
		return nil, asInputError(errDamaged(path, err))
	}
	return lock, nil
}

func (s *semesterRun) versionsPath() string {
	return filepath.Join(s.request.Dir, semester.VersionsFile)
}

// locks returns the new lock files. A lab is locked once a submission has run, so until then its tests can change freely.
func (s *semesterRun) locks() (all []keptFile) {
	for _, l := range s.labs {
		if l.lock != nil {
			data, _ := toml.Marshal(l.lock) // a lock can always be encoded
			all = append(all, keptFile{l.path(semester.LabLockFile), append([]byte(lockComment), data...)})
		}
	}
	if s.goRelease == "" {
		return all // the course has no submissions, and this machine has no Go
	}
	// The file is formatted by hand, because CI jobs read it with tools such as sed, and expect double quotes.
	versions := fmt.Appendf(nil, "%sgrade = %q\ngo = %q\n", lockComment, s.version, s.goRelease)
	return append(all, keptFile{s.versionsPath(), versions})
}

// chooseSettings decides the Spec of each lab. Unless the run is a regrade, it fails if one differs from the locks.
func (s *semesterRun) chooseSettings(ctx context.Context) error {
	locked, err := readLock[versionLock](s.versionsPath())
	if err != nil {
		return err
	}
	if err := s.chooseVersions(ctx, locked); err != nil {
		return err
	}

	var differences []i18n.Text
	note := func(path string, changes []i18n.Text) (differs bool) {
		if changes != nil {
			differences = append(differences, i18n.Sprintf("  %s: %v", "  %s：%v", path, i18n.Join(changes, comma)))
		}
		return changes != nil
	}
	// Until a lab is locked, there are no grades to protect, so semester.lock follows the running versions.
	upgraded := false
	if locked != nil && slices.ContainsFunc(s.labs, (*labRun).isLocked) {
		was := Spec{Grader: locked.Grade, Go: locked.Go}
		upgraded = note(s.versionsPath(), was.changes(&Spec{Grader: s.version, Go: s.goRelease}))
	}
	for _, l := range s.startedLabs() {
		if err := l.chooseSettings(); err != nil {
			return err
		}
		if l.lock != nil {
			l.regraded = note(l.path(semester.LabLockFile), l.lock.changes(&l.batch.spec)) || upgraded
		}
	}

	if differences == nil || s.o.Regrade != KeepResults {
		return nil
	}
	return &InputError{i18n.Sprintf(
		"nothing was graded, because these have changed since the last grades:\n%v\n"+
			"Go back to the locked versions and settings, or preview the new grades with --regrade, and use them with --regrade=accept",
		"没有评分，因为自上次评分以来，以下内容有了变化：\n%v\n请改回锁定的版本和设置，或用 --regrade 预览新成绩，再用 --regrade=accept 采用",
		i18n.Join(differences, i18n.Verbatim("\n")))}
}

// chooseVersions finds the versions of grade and Go for this run. `locked` is nil if there is no semester.lock.
func (s *semesterRun) chooseVersions(ctx context.Context, locked *versionLock) error {
	s.version = Version()
	if locked != nil && isSameCommit(locked.Grade, s.version, builtCommit()) {
		s.version = locked.Grade
	}

	s.goRelease, s.goErr = Prepare(ctx, s.o.Command, s.o.GoCache, false)
	switch {
	case s.goErr == nil:
	case locked != nil && s.o.Regrade == KeepResults:
		s.goRelease = locked.Go // a run that only grants an extension compiles nothing, and so needs no Go
	case locked == nil && len(s.startedLabs()) == 0:
		s.goRelease = ""
	default:
		return s.goErr
	}
	return nil
}

// isSameCommit reports whether the locked pseudo-version stands for the same code as the running version, which was
// built from the given commit, or from an unknown one if that is "". Go derives a version from the tags in the clone,
// so one commit can have several.
func isSameCommit(locked, running, commit string) bool {
	want, err := module.PseudoVersionRev(locked)
	if rev, err := module.PseudoVersionRev(running); err == nil {
		commit = rev
	}
	isEdited := strings.Contains(locked+running, "+") // as in "+dirty"
	return err == nil && !isEdited && strings.HasPrefix(commit, want)
}

// builtCommit returns the commit that this program was built from, or "".
func builtCommit() string {
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, setting := range info.Settings {
			if setting.Key == "vcs.revision" {
				return setting.Value
			}
		}
	}
	return ""
}

func (l *labRun) isLocked() bool {
	_, err := os.Stat(l.path(semester.LabLockFile))
	return err == nil
}

// chooseSettings reads the lab's lock, validates its course file, and sets l.batch.spec.
func (l *labRun) chooseSettings() (err error) {
	b := l.batch
	l.lock, err = readLock[labLock](l.path(semester.LabLockFile))
	if err != nil {
		return err
	}

	// As in an ordinary results folder, later submissions can't change the year that was detected for the class.
	var year string
	if l.lock != nil && b.o.Regrade == KeepResults {
		year = l.lock.DetectedYear
	} else {
		year, err = b.chooseAssignment()
		if err != nil {
			return l.inputError(err)
		}
	}
	if err := b.buildAssignment(year); err != nil {
		return err
	}

	_, givenErr := l.course.givenCode(b.lab) // the comparison of code needs it only after the grading
	b.packedLab, err = packLab(b.lab)
	return cmp.Or(givenErr, err, b.chooseSettings(l.semester.goRelease))
}
