package submission

// This file detects the year of MIT's course (6.824, later 6.5840) for which the student's code was written. The labs'
// API differs between years, so the year determines how the grader calls the code. The exported API calls a course
// year an "edition".

import (
	"go/ast"
	gotypes "go/types"
	"math"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/courseyear"
	"github.com/raftlab/raftlab/internal/source/nodes"
)

// A courseYear is a row of the table of course years.
type courseYear courseyear.Year

// Editions returns the names of the supported course years, which are the valid values of Source.Edition.
func Editions() []string {
	var names []string
	for _, year := range courseyear.All() {
		names = append(names, year.Name)
	}
	return names
}

// oneProcess reports whether MIT's tests of this year run the servers in the same process as the clients.
func (e courseYear) oneProcess() bool { return e.Number != "" && !e.NoKill }

// year returns the calendar year that selects adapter/YEAR.go.txt, the lab's file that calls the student's code. All
// years without snapshots count as 2020, and raftlab's own lab counts as newer than every year.
func (e courseYear) year() int {
	if e.NoSnapshots {
		return 2020
	}
	if year, err := strconv.Atoi(e.Name[len(e.Name)-4:]); err == nil {
		return year
	}
	return math.MaxInt
}

func findCourseYear(name string) (courseYear, bool) {
	for _, year := range courseyear.All() {
		if year.Name == name {
			return courseYear(year), true
		}
	}
	return courseYear{}, false
}

// evidence holds the features of the student's code from which the course year is inferred.
type evidence struct {
	imports           []string
	declaresPersister bool     // the package declares type Persister
	declaresApplyMsg  bool     // the package declares the struct ApplyMsg
	takesOwnPersister bool     // Make takes a *Persister, and not a *tester.Persister
	takesOwnApplyMsg  bool     // Make's last parameter is a chan ApplyMsg, and not a chan raftapi.ApplyMsg
	noDisk            bool     // Make takes three parameters, and the last is a chan ApplyMsg
	indexOnly         bool     // ApplyMsg has the field Index, and no CommandValid
	hasSave           bool     // Persister has a method Save
	methods           []string // names of the methods of type Raft
	embeds            bool     // type Raft embeds a type that may give it more methods
	makeParams        int      // the number of Make's parameters; 0 if Make is missing or variadic
	usesTesterClnt    bool     // a function takes a *tester.TesterClnt, which was introduced in 2026
	tests             []string // names of the tests in the package's _test.go files
	testFiles         []string // testFiles[i] is the name of the file that declares tests[i]
}

func (e *evidence) fileOf(test string) string { return e.testFiles[slices.Index(e.tests, test)] }

var testName = regexp.MustCompile(`(?m)^func (Test\w+)\(`)

// collectEvidence gathers clues to the course year from the package l.main, which is usually raft. The parameter
// imports lists the paths that this package imports. In a lab without Raft, the lab's other packages are inspected
// too.
func (l *layout) collectEvidence(f *folder, imports []string) *evidence {
	d := f.list(l.main.dir)
	sources := d.sources
	if !l.lab.HasRaft() {
		for _, name := range l.lab.Packages[1:] {
			if other := f.list(l.findPackage(f, name)); other != nil {
				imports = slices.Concat(imports, importsOf(other))
				sources = slices.Concat(sources, other.sources)
			}
		}
	}

	e := &evidence{imports: imports}
	for _, s := range sources {
		file := parseQuietly(s)
		e.declaresPersister = e.declaresPersister || findType(file, persisterType) != nil
		e.declaresApplyMsg = e.declaresApplyMsg || findTypeExpr[*ast.StructType](file, "ApplyMsg") != nil
		e.indexOnly = e.indexOnly || isIndexOnly(findTypeExpr[*ast.StructType](file, "ApplyMsg"))
		e.embeds = e.embeds || hasEmbeddedField(findTypeExpr[*ast.StructType](file, "Raft"))
		for _, decl := range nodes.Funcs(file) {
			for _, p := range decl.Type.Params.List {
				e.usesTesterClnt = e.usesTesterClnt || strings.HasSuffix(typeName(p.Type, nil), ".TesterClnt")
			}
			switch {
			case receiverType(decl) == "Raft":
				e.methods = append(e.methods, decl.Name.Name)
			case receiverType(decl) == "Persister":
				e.hasSave = e.hasSave || decl.Name.Name == "Save"
			case decl.Recv == nil && decl.Name.Name == "Make":
				params := decl.Type.Params
				e.takesOwnApplyMsg = params.NumFields() > 0 &&
					gotypes.ExprString(params.List[len(params.List)-1].Type) == "chan ApplyMsg"
				e.noDisk = e.takesOwnApplyMsg && params.NumFields() == 3
				e.makeParams = params.NumFields()
				for _, p := range decl.Type.Params.List {
					if _, ok := p.Type.(*ast.Ellipsis); ok {
						e.makeParams = 0
					}
					if star, ok := p.Type.(*ast.StarExpr); ok && isIdent(star.X, "Persister") {
						e.takesOwnPersister = true
					}
				}
			}
		}
	}

	for _, name := range d.testFiles {
		src, err := f.readFile(path.Join(l.main.dir, name), f.limits.FileSize)
		if err != nil {
			continue
		}
		for _, m := range testName.FindAllSubmatch(src, -1) {
			e.testFiles = append(e.testFiles, name)
			e.tests = append(e.tests, string(m[1]))
		}
	}
	return e
}

// isIndexOnly reports whether the struct ApplyMsg has a field Index but no field CommandValid, as in 2016. It returns
// false if msg is nil.
func isIndexOnly(msg *ast.StructType) bool {
	return msg != nil && findField(msg.Fields, "Index") != nil && findField(msg.Fields, "CommandValid") == nil
}

func hasEmbeddedField(t *ast.StructType) bool {
	return t != nil && slices.ContainsFunc(t.Fields.List, func(f *ast.Field) bool { return len(f.Names) == 0 })
}

// findImport returns the first import path whose last element is name, or "".
func (e *evidence) findImport(name string) string {
	for _, imp := range e.imports {
		if path.Base(imp) == name {
			return imp
		}
	}
	return ""
}

// findTest returns the first test name that starts with prefix and ends with the lab number and a letter from A to D,
// or "". For example, findTest("TestSnapshot", "2") matches TestSnapshotBasic2D.
func (e *evidence) findTest(prefix, number string) string {
	for _, t := range e.tests {
		n := len(t)
		endsInPart := n > 2 && t[n-2:n-1] == number && strings.Contains("ABCD", t[n-1:])
		if endsInPart && strings.HasPrefix(t, prefix) {
			return t
		}
	}
	return ""
}

// chooseYear sets l.year to the detected course year, unless src.Edition overrides it. It records the choice and the
// reason in l.edition.
func (l *layout) chooseYear(f *folder, src *Source, imports []string) error {
	edition := &l.edition
	where := i18n.Sprintf("package %s in this folder", "这个文件夹里的 package %s", l.main.name)
	if edition.Dir != "." {
		where = i18n.Sprintf("package %s in %s", "%[2]s 里的 package %[1]s", l.main.name, edition.Dir)
	}
	module := i18n.Sprintf("no go.mod, so module %s", "没有 go.mod，故模块名为 %s", edition.Module)
	if edition.GoMod != "" {
		module = i18n.Sprintf("module %s from %s", "模块 %s，来自 %s", edition.Module, edition.GoMod)
	}

	name := courseyear.Own
	why := i18n.Text{}
	e := &evidence{}
	if !l.anyYear {
		e = l.collectEvidence(f, imports)
		name, why = l.recognizeYear(f, e)
	}
	if l.onReference {
		where = i18n.New("the reference Raft", "参考 Raft")
	}

	if src.Edition != "" {
		if _, ok := findCourseYear(src.Edition); !ok {
			return fail(Usage, nil, i18n.Sprintf(
				"unknown course year %q",
				"未知的课程年份 %q", src.Edition), i18n.Sprintf(
				"Use one of %s.",
				"请使用其中之一：%s。", strings.Join(Editions(), ", ")))
		}
		why = i18n.New("; chosen with --edition", "；由 --edition 指定")
		if src.Edition != name {
			why = i18n.Sprintf(
				"; chosen with --edition, although the code looks like %s",
				"；由 --edition 指定，但代码看起来像 %s", name)
		}
		name = src.Edition
	} else {
		edition.Tests = e.tests
	}

	l.setYear(name)
	l.evidence = e
	// MIT's Raft lab was lab 2 in the years without snapshots, but other courses that use it may number it differently.
	if l.year.NoSnapshots && e.findTest("Test", "3") != "" {
		edition.Number = "3"
	}
	edition.Why = i18n.Sprintf("%v, %v%v", "%v，%v%v", where, module, why)
	return nil
}

func (l *layout) setYear(name string) {
	l.year, _ = findCourseYear(name)
	l.edition.Name = name
	l.edition.Number = l.year.Number
	if l.year.NoSnapshots {
		l.edition.Lacks = []string{"Snapshot"}
	}
	if l.year.NoDisk {
		l.edition.Lacks = append(l.edition.Lacks, persisterType)
	}
}

// Edition describes a course year without looking at any code, so it sets only the fields Name, Number and Lacks. It
// returns nil if the year is unknown, or if the lab can't grade its code.
func (l Lab) Edition(name string) *Edition {
	if _, ok := findCourseYear(name); !ok {
		return nil
	}
	empty := layout{lab: l}
	empty.setYear(name)
	if empty.findAdapter() != nil {
		return nil
	}
	return &empty.edition
}

// recognizeYear returns the name of the course year that best fits the evidence. It also returns the reason, such as
// "; Make takes no Persister", to append to Edition.Why.
func (l *layout) recognizeYear(f *folder, e *evidence) (name string, why i18n.Text) {
	if e.noDisk {
		return "no-disk", i18n.New("; Make takes no Persister", "；Make 没有 Persister 参数")
	}

	// Through 2024, package raft declares Persister and ApplyMsg ("classic"). A student may have moved the Persister
	// to another package. So code also counts as classic if Make uses package raft's own ApplyMsg, and the code
	// imports none of the packages that were introduced in 2025.
	tester := l.findTester(f, e)
	importsNewer := kitName(tester) != "" || e.findImport("tester") != "" || e.findImport("raftapi") != ""
	movedPersister := l.main.name == raftPackage && e.takesOwnApplyMsg && !importsNewer
	// A type Persister in the package suggests an older year, unless the code imports raftapi, which exists only since
	// 2025.
	ownPersister := e.declaresPersister && e.findImport("raftapi") == ""
	if classic := e.takesOwnPersister || movedPersister || ownPersister; !classic {
		api := e.findImport("raftapi")
		whyNoKill, noKill := l.lacksKill(f, e, api)
		switch {
		// raftlab's own lab also calls its folder "tester", but it has another module, and requires Kill.
		case noKill && (tester != "" || e.findImport("tester") == "6.5840/tester"):
			return e.closestYear(tester, noKill), whyNoKill
		case tester != "":
			return e.closestYear(tester, noKill), i18n.Sprintf("; it imports %s", "；它导入 %s", tester)
		case l.main.name != raftPackage && e.findImport("labrpc") != "" && !importsNewer && e.findImport("kvapi") == "":
			return "6.5840-2024", i18n.Sprintf("; it imports %s, but no tester", "；它导入 %s，但没有导入 tester", e.findImport("labrpc"))
		case api != "":
			return "raftlab", i18n.Sprintf("; it imports %s", "；它导入 %s", api)
		}
		return "raftlab", i18n.Text{}
	}

	// The code is from 2024 or earlier. The names of MIT's tests distinguish most of these years. For example, they
	// end in 2A to 2D through 2023, and in 3A to 3D in 2024.
	testReason := func(name string) i18n.Text {
		return i18n.Sprintf("; %s has %s", "；%s 里有 %s", e.fileOf(name), name)
	}
	hasMethod := func(m string) bool { return slices.Contains(e.methods, m) }
	if e.indexOnly {
		return "6.824-2016", i18n.New("; ApplyMsg has the field Index", "；ApplyMsg 有字段 Index")
	}
	if t := e.findTest("Test", "3"); t != "" && (hasMethod("Snapshot") || e.findTest("TestSnapshot", "3") != "") {
		return "6.5840-2024", testReason(t)
	}
	if e.findTest("Test", "2") != "" {
		// Each of these years added a snapshot test, so the newest test that is present identifies the year.
		for _, y := range courseyear.All() {
			if t := e.findTest(y.NewTest, "2"); y.Classic && y.NewTest != "" && t != "" {
				return y.Name, testReason(t)
			}
		}
		return "6.824-2020", i18n.Sprintf("; %s has no snapshot tests", "；%s 里没有快照的测试", e.fileOf(e.findTest("Test", "2")))
	}

	// The tests are missing or inconclusive, so infer the year from the declared methods.
	switch {
	case !hasMethod("Snapshot"):
		return "6.824-2020", i18n.New(
			"; it declares Persister, and Raft has no method Snapshot",
			"；它声明了 Persister，而 Raft 没有方法 Snapshot")
	case e.hasSave:
		return "6.5840-2023", i18n.New("; its Persister has a method Save", "；它的 Persister 有方法 Save")
	case hasMethod("CondInstallSnapshot"):
		return "6.824-2021", i18n.New(
			"; it declares Persister, and Raft has a method CondInstallSnapshot",
			"；它声明了 Persister，而且 Raft 有方法 CondInstallSnapshot")
	}
	return "6.824-2022", i18n.New("; it declares Persister", "；它声明了 Persister")
}

// closestYear returns the name of the year since 2025 that fits best. tester is the import path of MIT's tester.
func (e *evidence) closestYear(tester string, noKill bool) string {
	years := courseyear.WithTester()
	// Apply the criteria in order, skipping any that would leave no year.
	for _, differs := range []func(courseyear.Year) bool{
		func(y courseyear.Year) bool { return y.Tester != path.Base(tester) },
		func(y courseyear.Year) bool { return y.NoKill != noKill },
		func(y courseyear.Year) bool { return y.NewTest != "" && e.findTest(y.NewTest, y.Number) == "" },
	} {
		if rest := slices.DeleteFunc(slices.Clone(years), differs); len(rest) > 0 {
			years = rest
		}
	}
	return years[0].Name
}

// lacksKill tells the APIs of 2025 and 2026 apart. It returns true for 2026, which dropped the method Kill. It looks
// at the interface raftapi.Raft if the submission contains it, and otherwise at the server's code. The parameter api
// is the import path of raftapi, or "".
func (l *layout) lacksKill(f *folder, e *evidence, api string) (why i18n.Text, lacks bool) {
	dir := path.Join(l.root, strings.TrimPrefix(strings.TrimPrefix(api, l.edition.Module), "/"))
	if d := f.list(dir); api != "" && d != nil {
		for _, s := range d.sources {
			if it := findTypeExpr[*ast.InterfaceType](parseQuietly(s), "Raft"); it != nil {
				if findField(it.Methods, "Kill") != nil {
					return i18n.Text{}, false
				}
				return i18n.Sprintf(
					"; raftapi.Raft in %s has no Kill",
					"；%s 里的 raftapi.Raft 没有 Kill", f.displayPath(path.Join(dir, s.name))), true
			}
		}
	}

	if e.usesTesterClnt {
		return i18n.New("; its servers get a *tester.TesterClnt", "；它的服务器会得到 *tester.TesterClnt"), true
	}
	if l.lab.HasRaft() && !slices.Contains(e.methods, "Kill") {
		return i18n.New("; Raft has no method Kill", "；Raft 没有方法 Kill"), true
	}
	return i18n.Text{}, false
}
