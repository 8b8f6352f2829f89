package semester

// This file turns the folder of a download into the arguments that an instructor would pass to "grade batch" by hand.

import (
	"bytes"
	"cmp"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/internal/i18n"
)

// A Download is a folder with the submissions that the instructor fetched at one time, and the tables that describe
// them.
type Download struct {
	Name   string
	Dir    string
	Tables []string

	code []entry // the archives, the folders, and the files that an LMS named after students
}

// gradescopeMetadata lists the students of an unpacked export from Gradescope.
const gradescopeMetadata = "submission_metadata.yml"

// isClassName matches the names that Canvas, GitHub Classroom and Classroom 50 give to the submissions of a class. A
// browser adds a number to a second download, as in "submissions (1)".
var isClassName = regexp.MustCompile(`(?i)^(submissions|.+-submissions|.+_submissions_[\d_T]+)( ?\(\d+\)|[ -]\d)?$`).MatchString

func (c *Course) readDownload(dir entry) (*Download, error) {
	if isEmpty(dir.path) {
		return nil, ErrEmpty(dir.path)
	}
	entries, err := c.list(dir.path)
	if err != nil {
		return nil, err
	}

	d := &Download{Name: dir.name, Dir: dir.path}
	for _, e := range entries {
		switch {
		case c.containsResource(e.path):
			return nil, errMixedResource(dir.path, e.name)
		case e.isDir && isEmpty(e.path):
			return nil, ErrEmpty(e.path)
		case !e.isDir && !isNamedByLMS(e.name) && isLFSPointer(e.path): // CheckSubmission handles a student's upload
			return nil, errLFS(e.path)
		case !e.isDir && isTable(e.name):
			d.Tables = append(d.Tables, e.path)
		case e.isDir, isArchive(e.name), isNamedByLMS(e.name), e.name == gradescopeMetadata:
			d.code = append(d.code, e)
		default:
			return nil, errStray(e.path, i18n.New(
				"the folder of a download contains only tables, archives and students' folders",
				"一次下载的文件夹里只能有表格、压缩包和学生的文件夹"))
		}
	}
	return d, nil
}

// Code returns the paths from which the download's submissions are read: its archives and folders of submissions, or
// else the download's own folder. `named` has the paths of the submissions that its tables name, which are left out.
//
// An archive whose name satisfies isStudent is that student's, whatever it contains. Otherwise a zip of one Git clone
// would pass for a class, and the name of the folder inside would decide who gets the points.
func (d *Download) Code(named []string, isStudent func(name string) bool) ([]string, error) {
	var paths []string
	var class, student string // an example of each kind of entry
	for _, e := range d.code {
		if slices.ContainsFunc(named, func(path string) bool { return Contains(e.path, path) }) {
			continue
		}
		paths = append(paths, e.path)
		switch {
		case e.isDir && isClassName(e.name), !e.isDir && IsClassArchive(e.path):
			class = e.path
		case e.isDir || !isArchive(e.name):
			student = e.path
		case !isNamedByLMS(e.name) && isStudent(lms.Single(e.name).ID):
			student = e.path
		}
	}

	switch {
	case student == "":
		return paths, nil
	case class != "":
		return nil, i18n.Errorf(
			"%s has the submissions of a class, and %s lies next to it. Move one of them into the folder of another download",
			"%s 是全班的提交，而旁边还有 %s。请把其中一个移到另一次下载的文件夹里", class, student)
	}
	return []string{d.Dir}, nil
}

// CheckSubmission returns an error if the files and folders of a single student lack code that another copy of the
// course probably has. Grading them would give 0 points in a clone of the course, and more on the instructor's laptop.
func CheckSubmission(paths []string) error {
	var missingSource, missingUpload, missingFolder error
	hasSource, hasUpload := false, false // an upload is an archive, or any file that an LMS named
	visit := func(name string, e fs.DirEntry, err error) error {
		isSource := filepath.Ext(name) == ".go"
		switch {
		case err != nil: // the batch reports a submission that it can't read
		case e.IsDir() && e.Name() == ".git":
			return fs.SkipDir
		case e.IsDir() && isEmpty(name):
			missingFolder = ErrEmpty(name)
		case !e.Type().IsRegular():
		case isSource && isLFSPointer(name):
			missingSource = errLFS(name)
		case isSource:
			hasSource = true
		case !isArchive(e.Name()) && !isNamedByLMS(e.Name()):
		case isLFSPointer(name):
			missingUpload = errLFS(name)
		default:
			hasUpload = true
		}
		return nil
	}
	for _, path := range paths {
		filepath.WalkDir(path, visit)
	}

	switch {
	case hasSource:
		return missingSource
	case hasUpload: // it may be only a report, while a pointer stands for the code
		return cmp.Or(missingSource, missingUpload)
	}
	return cmp.Or(missingSource, missingUpload, missingFolder)
}

// GitFiles returns the files in a lab's downloads that change what Git stores. Git obeys a student's .gitignore and
// .gitattributes, and stores only a link to a folder that has .git. It can't see such files inside an archive.
func (c *Course) GitFiles(lab *Lab) (all []string) {
	for _, d := range lab.Downloads {
		// With the separator at the end, WalkDir also enters a download that is a symbolic link.
		filepath.WalkDir(d.Dir+string(filepath.Separator), func(path string, e fs.DirEntry, err error) error {
			if err != nil {
				return nil // the batch reports a submission that it can't read
			}
			if slices.Contains([]string{".git", ".gitignore", ".gitattributes"}, strings.ToLower(e.Name())) {
				all = append(all, path)
			}
			if e.IsDir() && (strings.HasPrefix(e.Name(), ".") || slices.Contains(c.SetAside, path)) {
				return fs.SkipDir
			}
			return nil
		})
	}
	return all
}

// IsClassArchive reports whether a file has the name of an archive with the submissions of a class.
func IsClassArchive(path string) bool {
	name := filepath.Base(path)
	return isArchive(name) && isClassName(lms.Single(name).ID)
}

// isLFSPointer reports whether a file is the placeholder that a checkout without Git LFS has instead of a large file.
func isLFSPointer(path string) bool {
	const start = "version https://git-lfs."
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return false
	}
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer f.Close()
	head, _ := io.ReadAll(io.LimitReader(f, int64(len(start)))) // the batch reports an unreadable file
	return bytes.Equal(head, []byte(start))
}

func errLFS(path string) error {
	return i18n.Errorf("%s is only a pointer to a file in Git LFS. Fetch the file with git lfs pull",
		"%s 只是指向 Git LFS 文件的指针。请用 git lfs pull 取回文件", path)
}
