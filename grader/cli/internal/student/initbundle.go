package student

// This file implements "grade init --lab DIR" for a course's own lab. The skeleton gets a copy of the lab, so that it
// works on a student's machine. bundledlab.go finds that copy.

import (
	"bytes"
	"embed"
	"fmt"
	"go/format"
	"io/fs"
	"maps"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"text/template"
	"unicode"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/labs"
)

// bundledCourse is the skeleton's course file. CI jobs find the lab through it.
const bundledCourse = `# Students can read this file, so leave out [students] and secret seeds.
lab = "` + bundledLabDir + `"
`

// readmeNotes are put above the README files of a built-in lab's skeleton, which describe only that lab.
var readmeNotes = map[string]string{
	"README.md": "> Your course has its own lab, in `" + bundledLabDir + "`. Run `grade` in this folder, without `--lab`. " +
		"`grade list` shows the parts, which may differ from those below.\n\n",
	"README.zh.md": "> 你的课程有自己的实验，放在 `" + bundledLabDir + "` 里。请在这个文件夹里运行 `grade`，不要加 `--lab`。" +
		"`grade list` 会列出各个部分，它们可能与下文不同。\n\n",
}

//go:embed bundledtest.go.txt
var bundledTestText string

var bundledTestTemplate = template.Must(template.New("").Parse(bundledTestText))

// needsOwnStarter reports whether a lab has an adapter for another course's interface, but no skeleton. That adapter
// can't build the skeleton of the lab that it extends.
func needsOwnStarter(lab *grader.Lab) bool {
	_, adapterErr := fs.Stat(lab.Files(), "adapter/main.go.txt")
	_, skeletonErr := fs.Stat(lab.Files(), "skeleton.txtar")
	return adapterErr == nil && skeletonErr != nil
}

// initWithoutStarter writes only the copy of the lab and the course file into dir.
func (c *Commands) initWithoutStarter(lab *grader.Lab, dir string) error {
	var empty embed.FS
	files, copied, err := bundleLab(lab, empty)
	if err != nil {
		return errNoSkeleton(err)
	}
	if err := c.addFiles(dir, files); err != nil {
		return errNoSkeleton(err)
	}

	if c.JSON {
		return session.WriteJSON(c.Stdout, initJSON{dir, copied})
	}
	c.printBundled(lab, copied)
	c.Print("No Go code was written, because the lab has its own adapter and no skeleton.txtar.\n"+
		"Add your course's starter code for package %s next to %s, and run grade in that folder.\n",
		"这个实验有自己的适配器，但没有 skeleton.txtar，所以没有生成 Go 代码。\n"+
			"请把课程中 package %s 的初始代码放到 %s 旁边，然后在该文件夹里运行 grade。\n",
		lab.Packages[0], filepath.Join(dir, bundledLabDir))
	return nil
}

// bundleLab returns the skeleton with a copy of the lab, and the paths of the copied files in the new skeleton.
func bundleLab(lab *grader.Lab, skeleton fs.FS) (bundled fs.FS, copied []string, err error) {
	files, err := readSkeleton(skeleton)
	if err != nil {
		return nil, nil, err
	}
	if _, ok := files["grade.toml"]; !ok {
		files["grade.toml"] = []byte(bundledCourse)
	}

	// Adapt only the files that come from a built-in skeleton. The lab's author may have written the others.
	for name, note := range readmeNotes {
		if isFromBuiltinSkeleton(name, files[name]) {
			files[name] = append([]byte(note), files[name]...)
		}
	}
	pkg := lab.Packages[0]
	if name := path.Join(pkg, pkg+"_test.go"); isFromBuiltinSkeleton(name, files[name]) {
		files[name], err = bundledTestFile(lab)
		if err != nil {
			return nil, nil, err
		}
	}

	needed, err := neededFiles(lab)
	if err != nil {
		return nil, nil, err
	}
	for _, name := range slices.Sorted(maps.Keys(needed)) {
		to := path.Join(bundledLabDir, name)
		files[to] = needed[name]
		copied = append(copied, to)
	}

	bundled, err = skeletonFS(files)
	return bundled, copied, err
}

// readSkeleton returns the contents of a skeleton's files by path.
func readSkeleton(skeleton fs.FS) (map[string][]byte, error) {
	files := make(map[string][]byte)
	err := fs.WalkDir(skeleton, ".", func(name string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() {
			files[name], err = fs.ReadFile(skeleton, name)
		}
		return err
	})
	return files, err
}

// skeletonFS is the inverse of readSkeleton.
func skeletonFS(files map[string][]byte) (fs.FS, error) {
	var archive txtar.Archive
	for name, data := range files {
		archive.Files = append(archive.Files, txtar.File{Name: name, Data: data})
	}
	return txtar.FS(&archive)
}

// installAdvice matches a message in the skeletons' tests, whose wording may differ in a copy of a built-in lab.
var installAdvice = regexp.MustCompile(`"grade is not installed: .*"`)

// isFromBuiltinSkeleton reports whether the skeleton of a built-in lab has a file with this name and content.
func isFromBuiltinSkeleton(name string, data []byte) bool {
	return slices.ContainsFunc(labs.Names, func(labName string) bool {
		lab, _ := labs.Named(labName)
		skeleton, err := labs.Skeleton(lab)
		if err != nil {
			return false // some labs have no skeleton
		}
		builtin, err := fs.ReadFile(skeleton, name)
		return err == nil && bytes.Equal(installAdvice.ReplaceAll(builtin, nil), installAdvice.ReplaceAll(data, nil))
	})
}

// bundledTestFile returns a Go test file with one test for each part of the lab.
func bundledTestFile(lab *grader.Lab) ([]byte, error) {
	type test struct{ Func, Part string }
	var tests []test
	taken := map[string]bool{"TestMain": true} // go test gives TestMain a special meaning
	for _, p := range lab.Parts {
		name := testFuncName(p.Name)
		for taken[name] {
			name += "_"
		}
		taken[name] = true
		tests = append(tests, test{name, p.Name})
	}

	var b bytes.Buffer
	values := map[string]any{"Package": lab.Packages[0], "Lab": "../" + bundledLabDir, "Tests": tests}
	if err := bundledTestTemplate.Execute(&b, values); err != nil {
		return nil, err
	}
	return format.Source(b.Bytes())
}

// testFuncName returns the name of the Go test for a part, such as TestSlowDisk for slow_disk.
func testFuncName(part string) string {
	isSeparator := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	name := "Test"
	for _, word := range strings.FieldsFunc(part, isSeparator) {
		letters := []rune(word)
		letters[0] = unicode.ToUpper(letters[0])
		name += string(letters)
	}
	return name
}

// neededFiles returns the lab's adapters and the files that are read to load the lab. The lab's folder may contain
// more, such as a solution, a course file, or a script with hidden tests that lab.star doesn't list.
func neededFiles(lab *grader.Lab) (map[string][]byte, error) {
	folder := recordingFS{lab.Files(), make(map[string][]byte)}
	if _, err := grader.ReadLab(folder); err != nil {
		return nil, err
	}

	all, err := lab.GradingFiles()
	for name, data := range all {
		if path.Dir(name) == "adapter" && (strings.HasSuffix(name, ".go.txt") || strings.HasSuffix(name, ".partial.txt")) {
			folder.read[name] = data
		}
	}
	return folder.read, err
}

// A recordingFS remembers the content of each file that is opened.
type recordingFS struct {
	files fs.FS
	read  map[string][]byte
}

func (r recordingFS) Open(name string) (fs.File, error) {
	if data, err := fs.ReadFile(r.files, name); err == nil {
		r.read[name] = data
	}
	return r.files.Open(name)
}

// Stat keeps fs.Stat from opening the file.
func (r recordingFS) Stat(name string) (fs.FileInfo, error) { return fs.Stat(r.files, name) }

// printBundled lists the copied files, and the tests that they declare.
func (c *Commands) printBundled(lab *grader.Lab, copied []string) {
	c.Print("Copied the lab %s into the skeleton. Students can read these files:\n\n",
		"已把实验 %s 复制到代码骨架里。学生可以阅读这些文件：\n\n", lab.Name)
	for _, name := range copied {
		var tests []string
		for _, p := range lab.Parts {
			for _, t := range p.Tests {
				if path.Join(bundledLabDir, scriptOf(t)) == name {
					tests = append(tests, p.Name+"/"+t.Name)
				}
			}
		}
		if len(tests) > 0 {
			name += c.Tr(" (tests: %s)", "（测试：%s）", strings.Join(tests, ", "))
		}
		fmt.Fprintf(c.Stdout, "    %s\n", name)
	}
	fmt.Fprintln(c.Stdout)
}
