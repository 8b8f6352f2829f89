package submission

// This file recognizes a checkout from a course year that is not in the table. Such code may be correct although the
// grader can't build it, so it stays ungraded.
//
// Each sign of an unknown year is a change to the course's own files that would make the build fail. A mistake in the
// student's files alone remains a compile error.

import (
	"go/ast"
	"path"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/courseyear"
	"github.com/raftlab/raftlab/internal/source/nodes"
)

// findTester returns the path under which the code imports MIT's tester, or "". It ignores a folder named just
// "tester", which raftlab's own labs have.
func (l *layout) findTester(f *folder, e *evidence) string {
	for _, year := range courseyear.WithTester() {
		if imp := e.findImport(year.Tester); imp != "" {
			return imp
		}
	}
	if e.findImport("tester") != "" {
		return ""
	}

	for _, imp := range e.imports {
		if (kitName(imp) == "tester" && !l.isNumberedHelper(f, imp)) || looksLikeTester(l.importedDir(f, imp)) {
			return imp
		}
	}
	return ""
}

// isNumberedHelper reports whether imp is a student's package with a name such as tester2. MIT numbers only its
// folders, and not the packages in them.
func (l *layout) isNumberedHelper(f *folder, imp string) bool {
	name := path.Base(imp)
	for _, pkg := range []string{"tester", "kvtest"} {
		if courseyear.IsFolderOf(name, pkg) && !slices.Contains(courseyear.Folders(pkg), name) {
			d := l.importedDir(f, imp)
			return hasPackage(d, name) && !looksLikeTester(d)
		}
	}
	return false
}

// importedDir returns the folder of a package in the student's module, or nil.
func (l *layout) importedDir(f *folder, imp string) *dir {
	rel, ok := strings.CutPrefix(imp, l.edition.Module+"/")
	if !ok || !validImport(rel) {
		return nil
	}
	return f.list(path.Join(l.root, rel))
}

// looksLikeTester reports whether d holds a test framework with a Persister. Package raft was one too until 2024, but
// doesn't count.
func looksLikeTester(d *dir) bool {
	if d == nil || hasPackage(d, raftPackage) {
		return false
	}
	isFramework := hasPackage(d, "tester") || slices.Contains(importsOf(d), "testing")
	return isFramework && slices.ContainsFunc(d.sources, func(s source) bool {
		return findTypeExpr[*ast.StructType](parseQuietly(s), persisterType) != nil
	})
}

// checkYearIsKnown returns an error of the kind Unsupported if the checkout is from an unknown course year. If the user
// has chosen a year, it fails only for a tester that the grader can't replace.
func (l *layout) checkYearIsKnown(f *folder, chosen bool) error {
	if l.year.Tester == "" {
		return nil
	}

	advice := i18n.Sprintf(
		"Otherwise, update raftlab. Or try the most similar year, by running grade with the option\n--edition %s",
		"否则请更新 raftlab。也可以试试最接近的年份，运行 grade 时加上选项\n--edition %s", l.year.Name)
	tester := l.findTester(f, l.evidence)
	sign := i18n.Sprintf("its tester is %s", "它的测试框架是 %s", tester)
	switch {
	case tester != "" && kitName(tester) == "":
		advice = i18n.Sprintf(
			"Otherwise, update raftlab. Or, in a copy of the checkout, change that import to %q, and run grade with the option\n--edition %s",
			"否则请更新 raftlab。也可以在代码的副本里把这个导入改为 %q，运行 grade 时加上选项\n--edition %s",
			l.edition.Module+"/"+l.year.Tester, l.year.Name)
	case chosen:
		return nil
	case tester == "" || path.Base(tester) == l.year.Tester:
		sign = l.findAPIChange(f, l.evidence)
	}

	if sign.IsZero() {
		return nil
	}
	advice = i18n.Sprintf(
		"If this change isn't your course's, undo it.\n%v",
		"如果这不是课程本身的改动，请撤销它。\n%v", advice)
	return unsupportedError(Problem{Advice: advice, Reason: i18n.Sprintf(
		"this checkout seems to be from a course year that raftlab doesn't know: %v",
		"这份代码似乎来自 raftlab 不认识的课程年份：%v", sign)})
}

// findAPIChange describes a difference from the Raft API of l.year on which the student's code and the course's files
// agree. It returns the zero Text if there is none.
func (l *layout) findAPIChange(f *folder, e *evidence) i18n.Text {
	if !l.usesStudentRaft() {
		return i18n.Text{}
	}

	api := namesIn(l.importedDir(f, e.findImport("raftapi")))
	var kept, dropped []string
	for _, fn := range l.packages[0].functions {
		if fn.receiver != "Raft" {
			continue
		}
		if _, ok := api["Raft."+fn.name]; ok {
			kept = append(kept, fn.name)
		} else if !slices.Contains(e.methods, fn.name) {
			dropped = append(dropped, fn.name)
		}
	}
	if len(kept) > 0 && len(dropped) > 0 && slices.Contains(e.methods, kept[0]) && !e.embeds {
		return i18n.Sprintf("its raftapi.Raft has no method %s", "它的 raftapi.Raft 没有方法 %s", dropped[0])
	}

	// In a service's lab, only the student's code calls Make, so any parameters will do.
	if len(l.packages) > 1 {
		return i18n.Text{}
	}
	const usualParams = 4
	if n := e.makeParams; n > 0 && n != usualParams && courseCallsMake(f.list(l.main.dir), n) {
		return i18n.Sprintf("its tests call Make with %d arguments", "它的测试用 %d 个参数调用 Make", n)
	}
	return i18n.Text{}
}

// courseCallsMake reports whether one of the course's files in d calls Make with the given number of arguments.
func courseCallsMake(d *dir, arguments int) bool {
	isMake := func(call *ast.CallExpr) bool { return isIdent(call.Fun, "Make") && len(call.Args) == arguments }
	return slices.ContainsFunc(d.sources, func(s source) bool {
		return (s.name == "server.go" || s.name == "test.go") && nodes.Any(parseQuietly(s), isMake)
	})
}
