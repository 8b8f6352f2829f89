package semester

// This file recognizes a course's resources, which are the folders with tests or starter code. A resource isn't graded,
// so a lab or a download must never be taken for one.

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/labs"
)

// resourcesOf returns the folders that a lab's course file names: the tests, and the code that students started from.
func resourcesOf(labDir string) (all []string) {
	settings, _ := readSettings(filepath.Join(labDir, CourseFile)) // package batch reports a mistake in the file
	for _, key := range []string{"lab", "given"} {
		name := filepath.FromSlash(settings.Text(key))
		if _, builtIn := labs.Named(name); name == "" || (builtIn && key == "lab") {
			continue
		}
		if !filepath.IsAbs(name) {
			name = filepath.Join(labDir, name)
		}
		// The folder of the lab itself must not turn into a resource, or the lab would disappear from the course.
		if !Contains(labDir, name) || !Contains(name, labDir) {
			all = append(all, name)
		}
	}
	return all
}

// containsResource reports whether a course file names dir, or a folder inside it.
func (c *Course) containsResource(dir string) bool {
	return slices.ContainsFunc(c.resources, func(r string) bool { return Contains(dir, r) })
}

// isUsedResource reports whether a folder such as _tests has the resources of a lab, and nothing else. Inside a download,
// the underscore keeps starter code from being graded, so such a folder must remain set aside.
func (c *Course) isUsedResource(dir string) bool {
	isInDownload := strings.Count(Relative(c.Dir, dir), "/") > 1
	isResource, err := c.isResource(dir)
	return isResource && err == nil && c.containsResource(dir) && !isInDownload
}

// isResource reports whether dir is a resource, or contains nothing but resources. It returns an error for a resource
// that also looks like a lab or a download.
func (c *Course) isResource(dir string) (bool, error) {
	entries, _ := os.ReadDir(dir) // the caller reports an unreadable folder
	entries = slices.DeleteFunc(entries, func(e fs.DirEntry) bool { return isIgnored(e.Name(), e.IsDir()) })

	isNamed := slices.ContainsFunc(c.resources, func(r string) bool { return Contains(dir, r) && Contains(r, dir) })
	if isNamed || (exists(filepath.Join(dir, "lab.star")) && !exists(filepath.Join(dir, CourseFile))) {
		return true, checkResource(dir, entries)
	}
	if !c.containsResource(dir) {
		return false, nil
	}
	for _, e := range entries {
		if ok, err := c.isResource(filepath.Join(dir, e.Name())); !ok || err != nil {
			return false, err
		}
	}
	return true, nil
}

// checkResource returns an error if one of the entries of the resource dir belongs to a lab or a download.
func checkResource(dir string, entries []fs.DirEntry) error {
	// Starter code can have a course file for the students.
	hasContents := hasGoPackage(dir) || exists(filepath.Join(dir, "lab.star"))
	for _, e := range entries {
		name := e.Name()
		isCourseFile := strings.HasPrefix(strings.ToLower(name), CourseFile) && (name != CourseFile || !hasContents)
		isLabFile := isCourseFile || name == HistoryFile || name == LabLockFile
		isSpreadsheet := isTable(name) && !strings.EqualFold(filepath.Ext(name), ".txt")
		if isLabFile || isSpreadsheet || isArchive(name) || isNamedByLMS(name) {
			return errMixedResource(dir, name)
		}
	}
	return nil
}

func errMixedResource(dir, name string) error {
	return i18n.Errorf(
		"%s mixes tests or starter code with the files of a lab or a download (see %s). "+
			"Put the tests and the starter code into separate folders, and name those in the settings lab and given",
		"%s 把测试或初始代码与实验或下载的文件混在了一起（见 %s）。"+
			"请把测试和初始代码放进各自的文件夹，并在 lab 和 given 两项设置里写明", dir, name)
}
