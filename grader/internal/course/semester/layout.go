package semester

// This file finds the labs, downloads and tables of a course, and rejects everything that it can't place.

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/course/intake"
	"github.com/raftlab/raftlab/internal/i18n"
)

// A Course lists the files of a course folder. All paths begin with Dir.
type Course struct {
	Dir    string
	Roster string   // "" if the export from Canvas is the only list of students
	Tables []string // the other tables directly in Dir, which must be exports from Canvas
	Labs   []*Lab   // sorted by name
	// SetAside lists the files and folders that don't count, because the instructor began their names with "_",
	// the folders of tests that no lab uses, and documents such as a handout.
	SetAside []string

	results   string   // the results folder of this run, which may not be marked yet
	resources []string // the absolute paths of the folders that the settings "lab" and "given" name
}

// A Lab lists the files of one lab.
type Lab struct {
	Name      string
	Dir       string
	Downloads []*Download // the oldest first
	Tables    []string    // the tables directly in Dir
}

// AllTables returns the tables of the lab and of its downloads.
func (l *Lab) AllTables() []string {
	all := slices.Clone(l.Tables)
	for _, d := range l.Downloads {
		all = append(all, d.Tables...)
	}
	return all
}

// An entry is a file or a folder. For a symbolic link, it describes the target.
type entry struct {
	name, path string
	isDir      bool
}

// Read lists the files of the course folder dir. It opens no submissions and no tables. It skips the results
// folder, which may lie inside the course.
func Read(dir, results string) (*Course, error) {
	c := &Course{Dir: dir, results: results}
	entries, err := c.list(dir)
	if err != nil {
		return nil, err
	}
	for _, e := range entries {
		if e.isDir {
			c.resources = append(c.resources, resourcesOf(e.path)...)
		}
	}

	for _, e := range entries {
		err := c.add(e)
		if all, _ := os.ReadDir(dir); err != nil && hasSubmissions(dir, all) {
			return nil, i18n.Errorf("%v. If %s is a folder of submissions and not a course, remove %s from it instead",
				"%v。如果 %s 是存放提交的文件夹而不是课程，请改为把 %s 移走", err, Name(dir), SettingsFile)
		} else if err != nil {
			return nil, err
		}
	}
	c.SetAside = slices.DeleteFunc(c.SetAside, c.isUsedResource)

	if c.Labs == nil {
		return nil, i18n.Errorf("%s has no lab. Add a folder with a course file, such as %s",
			"%s 里没有实验。请添加含有课程文件的文件夹，例如 %s", Name(dir), filepath.Join(dir, "lab3", CourseFile))
	}
	return c, nil
}

// ErrNoRoster returns the error for a course that has no list of its students.
func ErrNoRoster(dir string) error {
	return i18n.Errorf(
		"%s contains %s, so it is a course, but it has no roster.csv. Add one with a row for each student, "+
			"or pass the export of Canvas's grade book after the course. If it is a folder of submissions, remove %[2]s from it",
		"%s 里有 %s，所以它是一门课程，但缺少 roster.csv。请添加这个文件，每名学生一行，或在课程之后给出从 Canvas 导出的成绩册。"+
			"如果它是存放提交的文件夹，请把 %[2]s 移走",
		Name(dir), SettingsFile)
}

// list returns the entries of a folder that aren't ignored, in the order of CompareNames.
func (c *Course) list(dir string) ([]entry, error) {
	all, err := os.ReadDir(dir)
	if err != nil {
		return nil, errUnreadable(dir, err)
	}

	var entries []entry
	for _, e := range all {
		path := filepath.Join(dir, e.Name())
		if strings.HasPrefix(e.Name(), "_") && e.Name() != "__MACOSX" {
			c.SetAside = append(c.SetAside, path)
		}
		info, err := os.Stat(path)
		if isIgnored(e.Name(), err == nil && info.IsDir()) {
			continue
		}
		if err != nil {
			return nil, errUnreadable(path, err)
		}
		entries = append(entries, entry{e.Name(), path, info.IsDir()})
	}
	slices.SortFunc(entries, func(a, b entry) int { return CompareNames(a.name, b.name) })
	return entries, nil
}

// add places an entry at the top of the course.
func (c *Course) add(e entry) error {
	switch isResource, err := c.isResource(e.path); {
	case err != nil:
		return err
	case isResource && !c.containsResource(e.path):
		c.SetAside = append(c.SetAside, e.path) // no lab uses these tests
		return nil
	case isResource:
		return nil
	case e.isDir && exists(filepath.Join(e.path, CourseFile)):
		lab, err := c.readLab(e)
		c.Labs = append(c.Labs, lab)
		return err
	case e.isDir && (holdsResults(e.path) || Contains(e.path, c.results) || isAbandonedResults(e.path)):
		return nil
	case e.isDir && isEmpty(e.path):
		return ErrEmpty(e.path)
	case e.isDir:
		return errStray(e.path, i18n.Sprintf("a lab's folder must contain %s", "实验的文件夹里必须有 %s", CourseFile))
	case e.name == SettingsFile || e.name == VersionsFile || e.name == HistoryFile:
		return nil
	case isHandout(e.name):
		c.SetAside = append(c.SetAside, e.path)
		return nil
	case isRoster(e.name) && c.Roster != "":
		return i18n.Errorf("there are two rosters, %s and %s. Keep one of them",
			"有两份学生名单：%s 和 %s。请只保留一份", c.Roster, e.path)
	case isRoster(e.name):
		c.Roster = e.path
		return nil
	case isTable(e.name) && !strings.HasPrefix(strings.ToLower(e.name), SettingsFile): // not semester.toml.txt
		c.Tables = append(c.Tables, e.path)
		return nil
	}
	return ErrStrayInCourse(e.path)
}

// ErrStrayInCourse returns the error for a file that has no place at the top of a course.
func ErrStrayInCourse(path string) error {
	return errStray(path, i18n.Sprintf("a course contains only %s, roster.csv, the files that grade adds, and a folder for each lab",
		"课程文件夹里只能有 %s、roster.csv、grade 写入的文件和各实验的文件夹", SettingsFile))
}

func (c *Course) readLab(dir entry) (*Lab, error) {
	entries, err := c.list(dir.path)
	if err != nil {
		return nil, err
	}

	lab := &Lab{Name: dir.name, Dir: dir.path}
	for _, e := range entries {
		switch isResource, err := c.isResource(e.path); {
		case err != nil:
			return nil, err
		case isResource && c.containsResource(e.path):
		case e.isDir:
			d, err := c.readDownload(e)
			if err != nil {
				return nil, err
			}
			lab.Downloads = append(lab.Downloads, d)
		case isTable(e.name):
			lab.Tables = append(lab.Tables, e.path)
		case isHandout(e.name):
			c.SetAside = append(c.SetAside, e.path) // a document may be meant as a list of extensions
		case !slices.Contains([]string{CourseFile, LabLockFile, HistoryFile}, e.name):
			return nil, errStray(e.path, i18n.Sprintf(
				"a lab's folder contains only %s, tables, and a folder for each download, such as %s",
				"实验的文件夹里只能有 %s、表格，以及每次下载各自的文件夹，例如 %s", CourseFile, filepath.Join(dir.path, "week1")))
		}
	}
	return lab, checkOrder(lab.Downloads)
}

// Contains reports whether path is the folder dir, or lies inside it.
func Contains(dir, path string) bool {
	rel := Relative(dir, path)
	return filepath.IsLocal(filepath.FromSlash(rel))
}

// Relative returns path relative to dir, with slashes. It returns path itself if there is no relative path, as between
// two drives.
func Relative(dir, path string) string {
	absDir, errDir := filepath.Abs(dir)
	absPath, errPath := filepath.Abs(path)
	rel, err := filepath.Rel(absDir, absPath)
	if errors.Join(errDir, errPath, err) != nil {
		rel = absPath
	}
	return filepath.ToSlash(rel)
}

// Name returns the path of a folder for use in a sentence, where "." would look like punctuation.
func Name(dir string) string {
	if abs, err := filepath.Abs(dir); err == nil && filepath.Clean(dir) == "." {
		return abs
	}
	return dir
}

func isEmpty(dir string) bool {
	entries, err := os.ReadDir(dir)
	return err == nil && len(entries) == 0
}

// ErrEmpty returns the error for an empty folder. If a clone is added to another repository, Git stores only a link to
// it, and a checkout has an empty folder in its place.
func ErrEmpty(dir string) error {
	return i18n.Errorf(
		"%s is an empty folder. If it should be a Git clone, the repository has only a link to it, "+
			"so commit a zip of the clones instead. Otherwise delete the folder",
		"%s 是空文件夹。如果它本应是 Git 克隆，说明仓库里只保存了指向它的链接，请改为提交这些克隆的 zip。否则请删除这个文件夹", dir)
}

// errStray returns the error for a file or folder that has no place in the course. rule says what is expected there.
func errStray(path string, rule i18n.Text) error {
	return i18n.Errorf("%s is not expected here: %v. Move or rename it. To ignore it, begin its name with _",
		"%s 不应该在这里：%v。请移走或改名。要忽略它，请在名称前加上 _", path, rule)
}

func errUnreadable(path string, err error) error {
	return i18n.Errorf("cannot read %s: %v", "无法读取 %s：%v", path, intake.Cause(err))
}

// ErrNoExport returns the error for an argument after a course that is not an export from Canvas.
func ErrNoExport(path, course string) error {
	return i18n.Errorf(
		"the grades of the course %s follow from its files, so the command takes only an export from Canvas. "+
			"Move %s into a lab's folder there, and don't pass it",
		"课程 %s 的成绩由其中的文件决定，所以除了从 Canvas 导出的成绩册，不接受别的文件。请把 %s 移到该课程某个实验的文件夹里，并且不要在命令里给出它", Name(course), path)
}
