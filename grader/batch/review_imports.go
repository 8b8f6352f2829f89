package batch

// This file tells the instructor about submissions that were refused for importing a third-party module. The default
// allows none, so the instructor may not know about the rule.

import (
	"cmp"
	"go/parser"
	"go/token"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/module"
	"golang.org/x/mod/semver"

	"github.com/raftlab/raftlab/grader/internal/course/intake"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/shell"
)

// checkImports lists the students with a refused import, and the setting that allows all their modules.
func (r *review) checkImports() {
	f := r.folder
	imported := make(map[*Grade][]string)
	versions := make(map[string]string) // the highest version that a student requires, or ""; by module path
	for _, g := range r.Students {
		if f.setsPoints(g) {
			continue
		}
		for _, a := range f.candidates(g.student) {
			_, record := f.entry(g.student, a)
			for _, m := range f.refusedModules(record) {
				imported[g] = append(imported[g], m.Path)
				if semver.Compare(m.Version, versions[m.Path]) >= 0 {
					versions[m.Path] = m.Version
				}
			}
		}
	}

	r.noteAssumption("refused-import",
		i18n.New("A submission loses points, because it imports a module that the course doesn't allow",
			"提交导入了课程未允许的模块，所以失分"),
		allowModulesRemedy(f.course.Modules, versions),
		func(g *Grade) string {
			slices.Sort(imported[g])
			return strings.Join(slices.Compact(imported[g]), ", ")
		})
}

// allowModulesRemedy explains how to add the modules in `versions` to those that are already allowed.
func allowModulesRemedy(allowed []string, versions map[string]string) i18n.Text {
	for _, m := range allowed {
		name, version, _ := strings.Cut(m, "@")
		versions[name] = version
	}

	var quoted, toFetch []string
	var placeholder i18n.Text
	for _, name := range slices.Sorted(maps.Keys(versions)) {
		quoted = append(quoted, strconv.Quote(name+"@"+cmp.Or(versions[name], "VERSION")))
		toFetch = append(toFetch, shell.Quote(name+"@"+cmp.Or(versions[name], "latest")))
		if versions[name] == "" {
			placeholder = i18n.New(". Replace VERSION with the version that go get prints", "。请把 VERSION 换成 go get 显示的版本")
		}
	}
	return i18n.Sprintf(
		`If you trust the modules, run "go mod init course && go get %s" in an empty folder, write modules = [%s] in the course file, and add --regrade`,
		`如果你信任这些模块，请在空文件夹里运行“go mod init course && go get %s”，在课程文件里写上 modules = [%s]，并加上 --regrade`,
		strings.Join(toFetch, " "), strings.Join(quoted, ", ")).Add(placeholder)
}

// refusedModules returns the third-party modules whose imports a record refuses. It looks the problems up in the
// stored code, because a record has only their positions and messages.
func (f *folder) refusedModules(record *Record) []module.Version {
	problems := record.buildProblems(submission.Refused)
	if problems == nil {
		return nil
	}
	files, err := f.store.Submission(record.Submission)
	if err != nil {
		return nil // without the code, no regrade could help
	}

	var refused []module.Version
	for _, p := range problems {
		imported := importAt(files, p)
		provides := func(m string) bool {
			name, _, _ := strings.Cut(m, "@")
			return strings.HasPrefix(imported+"/", name+"/")
		}
		mod := goModOf(files, p.File)
		isOwn := mod.Module != nil && provides(mod.Module.Mod.Path)
		// CheckPath also rejects the standard library, whose forbidden packages no setting allows.
		if module.CheckPath(imported) != nil || isOwn || slices.ContainsFunc(record.Spec.Modules, provides) {
			continue
		}

		var m module.Version
		for _, r := range mod.Require {
			if provides(r.Mod.Path) && len(r.Mod.Path) > len(m.Path) {
				m = r.Mod
			}
		}
		m.Path = cmp.Or(m.Path, imported)
		refused = append(refused, m)
	}
	return refused
}

// importAt returns the import path in the line of a problem, or "".
func importAt(files *intake.Files, p submission.Problem) string {
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, "", string(intake.Contents(files, p.File)), parser.ImportsOnly)
	if err != nil {
		return ""
	}
	for _, spec := range file.Imports {
		if fset.PositionFor(spec.Path.Pos(), false).Line == p.Line {
			return strings.Trim(spec.Path.Value, "\"`")
		}
	}
	return ""
}

// goModOf returns the nearest valid go.mod above a file, or an empty one.
func goModOf(files *intake.Files, name string) *modfile.File {
	for name != path.Dir(name) {
		name = path.Dir(name)
		mod, err := modfile.ParseLax("go.mod", intake.Contents(files, path.Join(name, "go.mod")), nil)
		if err == nil && mod.Module != nil {
			return mod
		}
	}
	return new(modfile.File)
}
