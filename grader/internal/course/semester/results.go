package semester

// This file marks the results folders of a course. Each run replaces their ledgers. The ledger of any other results
// folder is the only record of its earlier attempts, so such a folder must never be taken over.

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/shell"
)

// MarkerFile is in a course's results folder, and in its subfolder for each lab. The name isn't hidden, because CI
// services leave hidden files out of their artifacts.
const MarkerFile = "course.json"

// CacheFolders are the subfolders of a lab's results whose files are named after their contents. They are valid for any
// class, so a run never has to delete them.
var CacheFolders = []string{"records", "submissions", "traces", "costs", "labs"}

// A Marker is the content of MarkerFile.
type Marker struct {
	Course string   `json:"course"`         // the course folder, relative to the marked folder
	Lab    string   `json:"lab,omitempty"`  // the lab's folder in the course; "" at the top of the results
	Labs   []string `json:"labs,omitempty"` // at the top: the labs that have grades, in the semester's order
}

// ReadMarker returns the marker of a results folder, or nil if the folder doesn't belong to a course.
func ReadMarker(dir string) *Marker {
	var m Marker
	data, err := os.ReadFile(filepath.Join(dir, MarkerFile))
	if err != nil || json.Unmarshal(data, &m) != nil || m.Course == "" {
		return nil
	}
	return &m
}

// CourseDir returns the path of the course whose results are in dir, the folder that contains the marker.
func (m *Marker) CourseDir(dir string) string {
	course := filepath.FromSlash(m.Course)
	if filepath.IsAbs(course) {
		return course
	}
	return filepath.Join(dir, course)
}

// DefaultResults returns the results folder of the first path that is a course or one of its labs, or "" if none is.
func DefaultResults(paths []string) string {
	for _, path := range paths {
		if course := CourseOfLab(path); course != "" {
			return filepath.Join(course, ResultsDir)
		}
		if IsCourse(path) {
			return filepath.Join(path, ResultsDir)
		}
	}
	return ""
}

// CheckResults returns an error unless the folder `out` can take the results of a course.
func CheckResults(course, out string) error {
	top, _, _ := strings.Cut(Relative(course, out), "/")
	insideLab := Contains(course, out) && exists(filepath.Join(course, top, CourseFile))
	if Contains(out, course) || insideLab {
		return i18n.Errorf("%s overlaps with the files of the course. Name another folder for the results with --out",
			"%s 与课程的文件重叠。请用 --out 为结果另选一个文件夹", out)
	}

	// The name decides as well as the marker, so that the answer is the same after the results were deleted.
	marker := ReadMarker(out)
	isMarkedAsLab := marker != nil && marker.Lab != ""
	if lab := filepath.Base(Name(out)); isMarkedAsLab || exists(filepath.Join(course, lab, CourseFile)) {
		return i18n.Errorf(
			"%s is a folder for a single lab, but --out must name the results of the whole course. "+
				"To decide for one lab, write --confirm %s or --replace-grades=%s",
			"%s 是单个实验的文件夹，而 --out 必须是整门课程的结果文件夹。"+
				"只针对一个实验时，请写 --confirm %s 或 --replace-grades=%s",
			out, shell.Quote(lab+"/STUDENT"), shell.Quote(lab))
	}
	if marker != nil {
		return nil
	}

	// A CI job may have restored only the labs' gradings from its cache.
	return checkEntries(out, func(name string) bool {
		return !slices.Contains(CacheFolders, name) && CheckLabResults(filepath.Join(out, name)) == nil
	})
}

// CheckLabResults returns an error unless a course may rebuild the folder as the results of a lab.
func CheckLabResults(dir string) error {
	if ReadMarker(dir) != nil {
		return nil
	}
	return checkEntries(dir, func(name string) bool { return slices.Contains(CacheFolders, name) })
}

// checkEntries returns an error if dir has a visible entry that isn't allowed. The folder needn't exist.
func checkEntries(dir string, allowed func(name string) bool) error {
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return errUnreadable(dir, err)
	}
	if marker, err := os.ReadFile(filepath.Join(dir, MarkerFile)); err == nil && !json.Valid(marker) {
		return i18n.Errorf(
			"%s is damaged. If %s has the results of this course, delete that folder: the course keeps its gradings elsewhere, "+
				"so the next run writes the same results again. Otherwise name a new folder",
			"%s 已损坏。如果 %s 是这门课程的结果文件夹，请删除它：课程的评分记录保存在别处，下次运行会重新写出相同的结果。否则请给出一个新文件夹",
			filepath.Join(dir, MarkerFile), dir)
	}
	for _, e := range entries {
		if !strings.HasPrefix(e.Name(), ".") && !allowed(e.Name()) {
			return i18n.Errorf(
				"%s is not the results folder of a course: it contains %s. A course replaces everything in its results, so name a new folder",
				"%s 不是课程的结果文件夹，里面有 %s。课程会重写结果文件夹里的所有内容，所以请给出一个新文件夹", dir, e.Name())
		}
	}
	return nil
}

// holdsResults reports whether dir, or a folder directly in it, is the results folder of a course.
func holdsResults(dir string) bool {
	inner, _ := fs.Glob(os.DirFS(dir), "*/"+MarkerFile) // the pattern is valid
	return ReadMarker(dir) != nil ||
		slices.ContainsFunc(inner, func(name string) bool { return ReadMarker(filepath.Join(dir, filepath.Dir(name))) != nil })
}

// isAbandonedResults reports whether dir is the default results folder of a run that stopped before it marked the folder.
func isAbandonedResults(dir string) bool {
	return filepath.Base(dir) == ResultsDir && checkEntries(dir, func(string) bool { return false }) == nil
}
