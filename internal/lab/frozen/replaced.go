package frozen

// This file defines the meaning of a replaced test's name, which is the same in labs and in course files: the name
// stands for the test's successor. For example, leases/sweep replaces leases/walk, so dropping leases/walk drops the
// sweep.

import (
	"io/fs"
	"strings"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader/i18n"
)

// ReplacedPoints returns the points that an instructor's overrides give to a test, and whether they name the test at
// all. Points under one of the test's own names take precedence. Otherwise the replaced tests' points are added up.
func ReplacedPoints(overrides map[string]float64, own, replaced []string) (points float64, ok bool) {
	for _, name := range own {
		if n, set := overrides[name]; set {
			return n, true
		}
	}

	for _, name := range replaced {
		n, set := overrides[name]
		points += n
		ok = ok || set
	}
	return points, ok
}

// ReplacedNote tells an instructor that a setting, such as "tests.drop", names the replaced test `old`.
func ReplacedNote(setting, old, successor string) i18n.Text {
	note := i18n.Sprintf("%s: %s was replaced by %s, and now stands for that test",
		"%s：%s 已被 %s 取代，现在指后者", setting, old, successor)
	if strings.HasSuffix(setting, "points") || strings.HasSuffix(setting, "drop") {
		note = note.Add(i18n.New(". Check that the total is still right", "。请检查总分是否仍然正确"))
	}
	return note
}

// LegacyFile marks a stored lab that keeps the rule of the releases up to 0.9. Under that rule, a removed test's name
// drops nothing, and its points are added to the successor's own points.
const LegacyFile = "legacy-replaces"

// WithLegacyRule returns a copy of a lab's files that includes LegacyFile. The mark is a file, so that it reaches the
// grading processes together with the lab.
func WithLegacyRule(files fs.FS) (fs.FS, error) {
	archive := txtar.Archive{Files: []txtar.File{{Name: LegacyFile}}}
	err := fs.WalkDir(files, ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() || name == LegacyFile {
			return err
		}
		data, err := fs.ReadFile(files, name)
		archive.Files = append(archive.Files, txtar.File{Name: name, Data: data})
		return err
	})
	if err != nil {
		return nil, err
	}
	return txtar.FS(&archive)
}
