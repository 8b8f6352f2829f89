package semester

// This file tells a course folder from a folder of submissions, and sorts files into kinds by their names.

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/course/lms"
)

// TableSuffixes are the file extensions of spreadsheets. Excel saves "Unicode text" as .txt. The formats .xls and .ods
// can't be read, but are listed so that the error can explain how to convert them.
var TableSuffixes = []string{".csv", ".tsv", ".txt", ".tab", ".xlsx", ".xls", ".ods"}

// IsCourse reports whether dir is meant as a course folder. [Read] may still find mistakes in it.
//
// A student can upload a file called semester.toml, and students' folders contain grade.toml just as labs do. So a
// folder without a roster is a course only if it shows no sign of submissions.
func IsCourse(dir string) bool {
	entries, _ := os.ReadDir(dir) // the caller reports an unreadable folder when it looks for submissions
	hasRoster := slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return isRoster(e.Name()) })
	for _, e := range entries {
		switch name := e.Name(); {
		case e.IsDir():
		case name == SettingsFile:
			return hasRoster || !hasSubmissions(dir, entries)
		case hasRoster && strings.EqualFold(strings.TrimSuffix(name, ".txt"), SettingsFile):
			return true // the name is misspelled, which Read explains
		}
	}
	return false
}

// hasSubmissions reports whether the entries of dir look like students' work rather than like labs.
func hasSubmissions(dir string, entries []fs.DirEntry) bool {
	folders, labs := 0, 0
	for _, e := range entries {
		path := filepath.Join(dir, e.Name())
		switch {
		case isIgnored(e.Name(), e.IsDir()):
		case isArchive(e.Name()) || isNamedByLMS(e.Name()):
			return true
		case !e.IsDir():
		case !exists(filepath.Join(path, CourseFile)):
			folders++
		case hasGoPackage(path):
			return true
		default:
			labs++
		}
	}
	return folders > 0 && labs == 0
}

// hasGoPackage reports whether dir is laid out like a submission. In a lab's folder, the code lies deeper.
func hasGoPackage(dir string) bool {
	return slices.ContainsFunc([]string{"go.mod", "*.go", "*/*.go", "src/*/*.go"}, func(pattern string) bool {
		found, _ := fs.Glob(os.DirFS(dir), pattern) // the patterns are valid
		return found != nil
	})
}

// CourseOfLab returns the course folder that dir is a lab of, or "".
func CourseOfLab(dir string) string {
	course := filepath.Join(dir, "..")
	if !exists(filepath.Join(dir, CourseFile)) || !exists(filepath.Join(course, SettingsFile)) || !IsCourse(course) {
		return ""
	}
	return course
}

// isIgnored reports whether a file or folder of a course has no effect on the grades. Like the go command, grade skips
// names that begin with a dot or an underscore. Excel keeps a file such as ~$roster.xlsx next to an open workbook.
func isIgnored(name string, isDir bool) bool {
	hasPrefix := func(prefix string) bool { return strings.HasPrefix(strings.ToLower(name), prefix) }
	if hasPrefix(".") || hasPrefix("_") {
		return true
	}
	if isDir || isArchive(name) || isNamedByLMS(name) {
		return false
	}
	return slices.ContainsFunc([]string{"readme", "license", "makefile", "thumbs.db", "desktop.ini", "~$"}, hasPrefix) ||
		strings.EqualFold(filepath.Ext(name), ".md")
}

// isHandout reports whether a file is a document or a picture that no student uploaded, such as the lab's handout. Other
// unknown files may be tables or code in a format that grade can't read, so skipping those could cost points.
func isHandout(name string) bool {
	suffixes := []string{".pdf", ".doc", ".docx", ".odt", ".tex", ".html", ".ppt", ".pptx", ".png", ".jpg", ".svg"}
	return slices.Contains(suffixes, strings.ToLower(filepath.Ext(name))) && !isNamedByLMS(name)
}

// isTable reports whether a file is one of the instructor's tables. A spreadsheet that a student uploaded is not.
func isTable(name string) bool {
	return slices.Contains(TableSuffixes, strings.ToLower(filepath.Ext(name))) && !isNamedByLMS(name)
}

func isRoster(name string) bool {
	return isTable(name) && strings.EqualFold(strings.TrimSuffix(name, filepath.Ext(name)), "roster")
}

// isArchive reports whether a file is an archive, even in a format that grade can't open.
func isArchive(name string) bool {
	s := lms.Single(name)
	return s.System == lms.Plain && s.ID != name
}

// isNamedByLMS reports whether a system such as Canvas named a file or folder after a student.
func isNamedByLMS(name string) bool { return lms.Single(name).System != lms.Plain }

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
