package grader

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/labs"
	"github.com/raftlab/raftlab/labs/steps"
)

// A Lab is a set of tests for one kind of server, with hints for students.
type Lab struct {
	*script.Lab
	files  fs.FS
	hints  Hints
	course courseTable
}

// OpenLab opens a lab that comes with the grader. labs.Names lists them.
func OpenLab(name string) (*Lab, error) {
	if name == steps.LabName {
		return ReadLab(steps.Checks())
	}
	files, ok := labs.Named(name)
	if !ok {
		return nil, fmt.Errorf("no lab is named %q; choose one of %s", name, strings.Join(labs.Names, ", "))
	}
	return ReadLab(files)
}

// ReadLab reads the lab in a folder. A mistake in it is a *script.Error.
func ReadLab(files fs.FS) (*Lab, error) {
	named := baseLabFinder(files)
	lab, err := script.Load(files, named)
	if err != nil {
		return nil, err
	}
	if ours, ok := labs.Named(lab.Name); ok && !exists(files, "adapter") {
		files = overlayFS{files, ours}
		lab.Adapters = overlayFS{lab.Adapters, ours}
	}
	if exists(files, mainAdapter) {
		lab.Adapters = files
	}
	if !exists(lab.Adapters, "adapter") {
		if err := borrowAdapters(lab); err != nil {
			return nil, err
		}
	}
	lab.Hash, err = hashWithGiven(lab.Hash, files)
	if err != nil {
		return nil, &script.Error{Pos: givenDir, Msg: err.Error()}
	}
	hints, err := readHints(files, lab.Extends, named)
	if err != nil {
		return nil, err
	}
	course, err := readCourseTable(files, lab.Needs, named)
	if err != nil {
		return nil, err
	}
	return &Lab{Lab: lab, files: files, hints: hints, course: course}, nil
}

// borrowAdapters gives a lab the adapters of the built-in lab with the same packages, if there is one.
func borrowAdapters(lab *script.Lab) error {
	wanted := slices.Sorted(slices.Values(lab.Packages))
	for _, name := range labs.Names {
		files, _ := labs.Named(name)
		builtin, err := script.Load(files, labs.Named)
		if err != nil {
			return err
		}

		if slices.Equal(wanted, slices.Sorted(slices.Values(builtin.Packages))) {
			lab.Adapters = builtin.Adapters
			lab.Packages = builtin.Packages // the service's package must come first
			return nil
		}
	}
	return nil
}

// Files returns the lab's folder.
func (l *Lab) Files() fs.FS { return l.files }

// Starter returns the folder of the lab whose skeleton students start from: this one, or the one
// that it extends.
func (l *Lab) Starter() fs.FS {
	if _, err := fs.Stat(l.files, "skeleton.txtar"); err != nil && len(l.Extends) > 0 {
		if base, ok := labs.Named(l.Extends[len(l.Extends)-1]); ok {
			return base
		}
	}
	return l.files
}

// Submission returns what the lab asks of a submission.
func (l *Lab) Submission() submission.Lab {
	s := submission.Lab{Packages: l.Packages, Files: l.Adapters}
	if exists(l.files, givenDir) {
		s.Given, _ = fs.Sub(l.files, givenDir) // the name is valid
	}
	return s
}

// The files that fit a lab to another course.
const (
	mainAdapter = "adapter/main.go.txt"
	givenDir    = "given"
)

// hashWithGiven adds these files to a lab's hash, because results depend on them.
func hashWithGiven(hash string, files fs.FS) (string, error) {
	for _, root := range []string{mainAdapter, givenDir} {
		if !exists(files, root) {
			continue
		}
		err := fs.WalkDir(files, root, func(name string, e fs.DirEntry, err error) error {
			if err != nil || !e.Type().IsRegular() || e.Name()[0] == '.' {
				return err
			}
			data, err := fs.ReadFile(files, name)
			hash = fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%s %q %s", hash, name, data)))
			return err
		})
		if err != nil {
			return "", err
		}
	}
	return hash, nil
}

// GradingFiles returns the files that grading needs: all but the handout and the skeleton.
func (l *Lab) GradingFiles() (map[string][]byte, error) {
	files := make(map[string][]byte)
	err := fs.WalkDir(l.files, ".", func(name string, e fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case name == "handout":
			return fs.SkipDir
		case !e.Type().IsRegular() || name == "skeleton.txtar":
			return nil
		}
		files[name], err = fs.ReadFile(l.files, name)
		return err
	})
	return files, err
}

// test returns a test by the names of its part and its own, or by those of a test that it replaces.
func (l *Lab) test(part, name string) (*script.Test, error) {
	// A test may be replaced only in some years, so a lab with the tests of all years can have both.
	var successor *script.Test
	for _, p := range l.Parts {
		for _, t := range p.Tests {
			if slices.Contains(t.Names(), part+"/"+name) {
				return t, nil
			}
			if successor == nil && slices.Contains(t.Replaces, part+"/"+name) {
				successor = t
			}
		}
	}
	if successor != nil {
		return successor, nil
	}
	return nil, fmt.Errorf("%w: the lab %s has no test %s/%s", ErrNoTests, l.Name, part, name)
}

// Hints holds a lab's hints for each property, by its name, and for some tests, by PART/TEST.
type Hints map[string]Hint

// findsCauses reports whether failures get a cause. The steps want causes, although they bring their own hints.
func (l *Lab) findsCauses() bool { return l.Lab.Hints != 0 || l.Name == steps.LabName }

// limitHints returns as many of a failure's hints as the lab gives away.
func (l *Lab) limitHints(hints []i18n.Text) []i18n.Text {
	if l.Lab.Hints < 0 {
		return hints
	}
	return hints[:min(l.Lab.Hints, len(hints))]
}

// Hint says what a property means and, step by step, where to look.
type Hint struct {
	Title   i18n.Text   `json:"title"`
	Section string      `json:"section"` // of the paper
	Kind    string      `json:"kind"`
	Meaning i18n.Text   `json:"meaning"`
	Hints   []i18n.Text `json:"hints"`
}

// readHints reads the lab's own hints. For a property without one it takes the hint
// of a lab that this one extends.
func readHints(files fs.FS, extends []string, named func(string) (fs.FS, bool)) (Hints, error) {
	hints := make(Hints)
	for _, name := range extends {
		lab, _ := named(name)
		if err := hints.add(lab); err != nil {
			return nil, fmt.Errorf("%w: %v", ErrEngine, err)
		}
	}
	if err := hints.add(files); err != nil {
		return nil, &script.Error{Pos: "hints.json", Msg: err.Error()}
	}
	return hints, nil
}

// add reads the hints.json in a lab's folder, if there is one, over those in h.
func (h Hints) add(files fs.FS) error {
	b, err := fs.ReadFile(files, "hints.json")
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	var own Hints
	if err := json.Unmarshal(b, &own); err != nil {
		return fmt.Errorf("expected an object of hints by property: %v", err)
	}
	maps.Copy(h, own)
	return nil
}

// basesDir contains the built-in labs that a lab needs, as they were when it was kept.
const basesDir = "extends"

// KeepFiles returns the files that a later release needs to grade with the same tests: the
// lab's own, and those of the built-in labs that it needs. The adapters of built-in labs are
// not among them, because they have to fit the grader's kit. ReadLab adds them again.
func (l *Lab) KeepFiles() (map[string][]byte, error) {
	files, err := l.GradingFiles()
	if err != nil {
		return nil, err
	}
	if ours, ok := labs.Named(l.Name); ok {
		for name, data := range files {
			if b, err := fs.ReadFile(ours, name); path.Dir(name) == "adapter" && err == nil && string(b) == string(data) {
				delete(files, name)
			}
		}
	}
	for _, base := range l.Needs {
		dir := path.Join(basesDir, cmp.Or(base, labs.Names[0]))
		if files[dir+"/lab.star"] != nil {
			continue
		}
		baseFS, _ := baseLabFinder(l.files)(base)
		baseFiles, err := (&Lab{files: baseFS}).GradingFiles()
		if err != nil {
			return nil, err
		}
		for name, data := range baseFiles {
			if path.Dir(name) != "adapter" {
				files[path.Join(dir, name)] = data
			}
		}
	}
	return files, nil
}

// baseLabFinder returns how a lab finds the built-in labs that it needs: first among its own files,
// then in this release.
func baseLabFinder(files fs.FS) func(name string) (fs.FS, bool) {
	return func(name string) (fs.FS, bool) {
		ours, ok := labs.Named(name)
		dir := path.Join(basesDir, cmp.Or(name, labs.Names[0]))
		if !ok || !exists(files, dir+"/lab.star") {
			return ours, ok
		}
		kept, err := fs.Sub(files, dir)
		return overlayFS{kept, ours}, err == nil
	}
}

func exists(files fs.FS, name string) bool {
	_, err := fs.Stat(files, name)
	return err == nil
}

// overlayFS has the files of top, and those of below that top lacks.
type overlayFS struct{ top, below fs.FS }

func (l overlayFS) Open(name string) (fs.File, error) {
	f, err := l.top.Open(name)
	if errors.Is(err, fs.ErrNotExist) {
		return l.below.Open(name)
	}
	return f, err
}

// LabOf returns a lab with the tests of a result. It can show results of these tests, but it
// can't grade, because the result doesn't contain their files. Hints, and what the
// course has too, come from l.
func (l *Lab) LabOf(r *Result) *Lab {
	tests := &script.Lab{Name: r.Lab, Hash: r.LabHash, Title: l.Title, Hints: l.Lab.Hints}
	for _, p := range r.Parts {
		part := &script.Part{Name: p.Name, Aliases: p.Also, Title: p.Title, Points: p.Max}
		for _, t := range p.Tests {
			test := &script.Test{Part: part, Name: t.Name, Title: t.Title, Points: t.Max}
			if today, err := l.test(p.Name, t.Name); err == nil && today.Name == t.Name {
				test.CourseTest = today.CourseTest
			}
			part.Tests = append(part.Tests, test)
		}
		tests.Parts = append(tests.Parts, part)
	}
	return &Lab{Lab: tests, files: l.files, hints: l.hints, course: l.course}
}
