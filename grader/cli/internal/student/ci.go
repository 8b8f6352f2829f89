package student

// This file implements "grade init --ci", which sets up grading on GitHub Actions or GitLab CI.

import (
	"bytes"
	"embed"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"text/template"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/safewrite"
	"github.com/raftlab/raftlab/internal/shell"
	"github.com/raftlab/raftlab/labs"
)

//go:embed ci/*.yml
var ciFiles embed.FS

var ciTemplates = template.Must(template.ParseFS(ciFiles, "ci/*.yml"))

// ciPaths maps each CI service to the path of its configuration file in a repository.
var ciPaths = map[string]string{"github": ".github/workflows/grade.yml", "gitlab": ".gitlab-ci.yml"}

// releasePattern matches the version of a tagged release, such as v1.2.3.
var releasePattern = regexp.MustCompile(`^v\d+\.\d+\.\d+$`)

// initCI writes the configuration file that makes GitHub or GitLab grade the folder dir on every push. The file goes
// into the repository's root, because both services look only there. If the running executable is a tagged release,
// the file pins that release, so that a newer one can't change grades during the semester.
func (c *Commands) initCI(dir, service string) error {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return errNoSkeleton(err)
	}

	root, inRepository := repositoryOf(dir)
	settings := struct{ Version, Lang, Lab, Directory, Course string }{Version: "main", Lang: c.Lang}
	if v := grader.Version(); releasePattern.MatchString(v) {
		settings.Version = v
	}
	if root != dir {
		settings.Directory = relativeYAMLPath(root, dir)
	}
	courseFile := ""
	for _, folder := range []string{dir, root} {
		course := filepath.Join(folder, "grade.toml")
		if _, err := os.Stat(course); err == nil {
			courseFile = course
			settings.Course = relativeYAMLPath(root, course)
			break
		}
	}
	course := c.readCICourse(courseFile)
	lab, err := c.chooseCILab(dir, course)
	if err != nil {
		return err
	}
	settings.Lab, err = c.labForCI(root, lab)
	if err != nil {
		return err
	}

	var b bytes.Buffer
	if err := ciTemplates.ExecuteTemplate(&b, service+".yml", settings); err != nil {
		return err
	}

	name := filepath.Join(root, filepath.FromSlash(ciPaths[service]))
	err = c.disk.Apply(safewrite.Add(name, b.Bytes()))
	if errors.Is(err, fs.ErrExist) {
		return i18n.Errorf("%s already exists. Remove it first", "%s 已经存在，请先删除它", name)
	}
	if err != nil {
		return errNoSkeleton(err)
	}

	if here, err := os.Getwd(); err == nil {
		if rel, err := filepath.Rel(here, name); err == nil {
			name = rel
		}
	}
	if c.JSON {
		return session.WriteJSON(c.Stdout, struct {
			File    string `json:"file"`
			Version string `json:"version"` // the release or branch of grade that the CI job uses
		}{name, settings.Version})
	}

	c.Print("Commit %s to grade every push.\n", "提交 %s，之后每次推送都会评分。\n", name)
	c.Print("The job tests the lab %s. For another lab, change the line \"lab:\" in that file.\n",
		"CI 任务测试的是实验 %s。要测试其他实验，请修改该文件里的“lab:”一行。\n", settings.Lab)
	if settings.Version == "main" {
		c.Print(`This follows raftlab's main branch, because this build isn't a release. So grades can
change mid-semester. The repository github.com/raftlab/raftlab must be public. Until then,
use your own copy, as docs/instructors/ci.md explains.
`,
			`它使用 raftlab 的 main 分支，因为当前的 grade 不是正式版本，所以学期中成绩可能会变。
仓库 github.com/raftlab/raftlab 必须是公开的。在那之前请使用你自己的副本，参见
docs/instructors/ci.md。
`)
	} else {
		c.Print("This uses grade %s until you change it.\n",
			"它一直使用 grade %s，直到你修改为止。\n", settings.Version)
	}
	if !inRepository {
		c.Print("This folder isn't in a Git repository. Move the file to the root of yours.\n",
			"当前文件夹不在 Git 仓库里。请把这个文件移到你的仓库的根目录。\n")
	}
	return nil
}

// readCICourse reads the job's course file, and warns if it has private entries. It returns nil if file is "", or if
// the file has a mistake.
func (c *Commands) readCICourse(file string) *batch.Course {
	if file == "" {
		return nil
	}
	course, err := batch.ReadCourse(file)
	if err != nil {
		c.NoteOnce(i18n.Sprintf("%v\nCorrect the course file, and check that the job names the same lab.",
			"%v\n请改正课程文件，并确认 CI 任务指定的是同一个实验。", i18n.Message(err)))
		return nil
	}
	if len(course.Students) > 0 {
		c.Note("grade.toml has entries under [students]. Remove them, because students can read this file.\n",
			"grade.toml 里有 [students] 条目。学生可以阅读这个文件，请删除这些条目。\n")
	}
	return course
}

// chooseCILab returns the name or the folder of the lab that the job for dir tests. The choice is made now, because a
// job without a lab would test an easier one after the student deletes a folder. course may be nil.
func (c *Commands) chooseCILab(dir string, course *batch.Course) (string, error) {
	switch bundled := filepath.Join(dir, bundledLabDir); {
	case c.Lab != "":
		_, err := c.OpenLab(c.Lab)
		return c.Lab, err
	case course != nil && course.Lab != "":
		return course.Lab, nil
	case isLabDir(bundled):
		return bundled, nil
	case course != nil:
		g := &grading{course: course}
		g.edition = course.Edition
		g.raft = string(course.Raft)
		err := c.chooseCourseLab(g, []string{dir})
		return c.Lab, err
	}

	// A template repository may have no code yet.
	if co, err := openCheckout(dir, "", nil); err == nil && co.folderLab() != nil {
		return co.folderLab().Name, nil
	}
	return labs.Names[0], nil
}

// labForCI returns the value of --lab for a job that runs in the repository's root, quoted for YAML if necessary.
func (c *Commands) labForCI(root, lab string) (string, error) {
	if isBuiltinLab(lab) {
		return lab, nil
	}
	dir, err := filepath.Abs(lab)
	if err != nil {
		return "", err
	}

	rel, err := filepath.Rel(root, dir)
	if err != nil || !filepath.IsLocal(rel) {
		c.Note("The job can't use the lab %s, which is outside of the repository. Commit a copy as %s in the root.\n",
			"CI 任务无法使用实验 %s，因为它不在仓库里。请把它复制到仓库根目录下的 %s 并提交。\n", shell.Quote(lab), bundledLabDir)
		rel = bundledLabDir
	}
	return strconv.Quote("./" + filepath.ToSlash(rel)), nil // without ./, a folder kv would mean the built-in lab
}

// repositoryOf returns the root of the Git repository that contains a folder. Outside of
// repositories, it returns the folder itself.
func repositoryOf(dir string) (root string, found bool) {
	for root = dir; ; root = filepath.Dir(root) {
		if _, err := os.Lstat(filepath.Join(root, ".git")); err == nil {
			return root, true
		}
		if root == filepath.Dir(root) {
			return dir, false
		}
	}
}

// relativeYAMLPath returns the path of a file or folder relative to the repository's root, quoted for YAML if
// necessary.
func relativeYAMLPath(root, name string) string {
	rel, err := filepath.Rel(root, name)
	if err != nil {
		panic(err) // can't happen: both paths are absolute, and the file is below the root
	}
	rel = filepath.ToSlash(rel)
	if plainYAMLPath.MatchString(rel) {
		return rel
	}
	return strconv.Quote(rel)
}

// plainYAMLPath matches paths that need no quotes in YAML.
var plainYAMLPath = regexp.MustCompile(`^[A-Za-z][\w./-]*$`)
