package submission

// This file translates the compiler's output for the student. The compiler sees edited copies of the student's files
// and generated code, so its paths, columns and package names must be mapped back to the originals.

import (
	"cmp"
	"context"
	"errors"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sandbox/gorelease"
)

var (
	// diagnostic matches a compiler error of the form "./file.go:line:col: message".
	diagnostic    = regexp.MustCompile(`^(?:vet: )?(?:\./)?(.+?\.go):(\d+)(?::(\d+))?: (.*)$`)
	importedAs    = regexp.MustCompile(` imported as \w+ and not used$`)
	undefinedName = regexp.MustCompile(`^undefined: ((?:\w+\.)?\w+)$`)
	kitMember     = regexp.MustCompile(`^undefined: ((?:labrpc|labgob|raftapi|tester)\.\w+)$`)
	needsGo       = regexp.MustCompile(`requires go1\.(\d+) or later`)
)

// TooMany is the compiler's message when it stops after ten errors.
const TooMany = "too many errors"

// Explain converts the compiler's errors into an *Error that refers to lines in the student's original files.
// goVersion is the Go version that was used. `output` is what the go command printed, and `cause` is the error that it
// returned.
func (t *Tree) Explain(goVersion, output string, cause error) *Error {
	ps := &problems{max: t.code.folder.limits.Problems}
	var otherLines []string  // output lines that refer to none of the student's files
	var last *Problem        // the latest error, to which indented lines add details
	inGeneratedCode := false // the latest error is in generated code, so its details are dropped
	flush := func() {
		if last != nil {
			ps.add(t.addAdvice(*last))
			last = nil
		}
	}

	for line := range strings.Lines(output) {
		line = strings.TrimRight(line, "\r\n")
		if strings.HasPrefix(line, "\t") && last != nil {
			if !inGeneratedCode {
				last.Reason = last.Reason.Add(i18n.Verbatim("\n" + t.restoreNames(strings.TrimSpace(line))))
			}
			continue
		}

		flush()
		m := diagnostic.FindStringSubmatch(filepath.ToSlash(line))
		if m == nil {
			if line != "" && !strings.HasPrefix(line, "# ") {
				otherLines = append(otherLines, t.restoreNames(line))
			}
			continue
		}

		n, _ := strconv.Atoi(m[2])
		col, _ := strconv.Atoi(m[3])
		// Because of -trimpath, the file name in some errors starts with the module path.
		f := t.parsedFiles[strings.TrimPrefix(m[1], t.Module+"/")]
		inGeneratedCode = f == nil
		switch {
		case m[4] == TooMany:
		case f != nil:
			if col > 0 {
				col = f.originalColumn(n, col)
			}
			last = &Problem{File: f.displayPath, Line: n, Col: col, Reason: i18n.Verbatim(t.restoreNames(m[4]))}
		case t.callsStudentCode(m[1]):
			last = t.signatureError(m[1], n, m[4])
		default:
			otherLines = append(otherLines, t.restoreNames(line))
		}
	}
	flush()

	e, _ := ps.err(Compile).(*Error)
	if e == nil {
		e = buildFailure(goVersion, otherLines, cause)
	}
	e.Edition = &t.Edition
	return t.excuseOlderGo(e)
}

// excuseOlderGo turns compile errors into an error of the kind Unsupported, if the compiler is older than go.mod or a
// file's //go:build line demands. The code may well be right.
func (t *Tree) excuseOlderGo(e *Error) *Error {
	why := cmp.Or(t.code.layout.loweredGo, t.missingStandardName(e.Problems))
	for _, p := range t.code.layout.packages {
		if d := t.code.folder.dirs[p.dir]; d != nil {
			why = cmp.Or(why, d.laterGo)
		}
	}
	if why != nil && e.Kind == Compile {
		e.Kind, e.Unrecognized = Unsupported, true
		e.Problems = slices.Insert(e.Problems, 0, *why)
	}
	return e
}

// buildFailure returns the Error for a build that failed without a compiler error in the
// student's code.
func buildFailure(goVersion string, lines []string, cause error) *Error {
	all := strings.Join(lines, "\n")
	for _, word := range []string{
		"out of memory", "cannot allocate memory", "signal: killed", "file too large", "file size limit",
		"stack exceeds", "stack overflow", "internal compiler error", "too large", "SIGXFSZ",
	} {
		if strings.Contains(all, word) {
			return fail(Compile, cause, i18n.Sprintf(
				"the Go compiler gave up on this code: %s",
				"Go 编译器放弃了这段代码：%s", word), i18n.New(
				"Remove generated code and very large constants, arrays or types.",
				"请去掉生成的代码和很大的常量、数组或类型。"))
		}
	}
	if errors.Is(cause, context.Canceled) {
		return fail(Internal, cause, i18n.New("the build was stopped", "构建被停止"), i18n.Text{})
	}

	advice := i18n.New(
		"This is a bug in the grader, not in your code. Please report it.",
		"这是评分器的错误，不是你的代码的问题。请报告给我们。")
	switch {
	case strings.Contains(all, "no space left on device"):
		advice = i18n.New("The disk is full.", "磁盘已满。")
	case strings.Contains(all, "initialize build cache"):
		advice = i18n.New(
			"Go can't write to its cache. Set GOCACHE to a folder that belongs to you.",
			"Go 无法写入缓存。请把 GOCACHE 设为一个属于你的文件夹。")
	}

	const most = 20
	if len(lines) > most {
		all = strings.Join(lines[:most], "\n") + "\n..."
	}
	return fail(Internal, cause, i18n.Sprintf(
		"go build failed with %s (%v):\n%s",
		"%s 的 go build 失败（%v）：\n%s", goVersion, cause, all), advice)
}

// restoreNames replaces the grader's substitute packages in a compiler message with the packages that the student
// imported. For example, "6.5840/raftlabkit/sync" becomes "sync".
func (t *Tree) restoreNames(msg string) string {
	if sync := t.code.kitPath("sync"); strings.Contains(msg, sync) {
		msg = strings.ReplaceAll(msg, strconv.Quote(sync)+".", "sync.")
		msg = strings.ReplaceAll(msg, sync, "sync")
		if strings.HasPrefix(msg, `"sync" imported as `) {
			msg = importedAs.ReplaceAllString(msg, " imported and not used")
		}
	}
	msg = strings.ReplaceAll(t.restoreRaftNames(msg), t.code.kitPath("rand"), "math/rand")
	msg = strings.ReplaceAll(msg, t.code.kitPath("gob"), "encoding/gob")
	msg = strings.ReplaceAll(msg, wrapperPrefix, "")
	return strings.TrimSuffix(strings.ReplaceAll(msg, "; check go.mod)", ")"), " ")
}

// addAdvice adds a hint to the compiler error p if the error results from the way the grader builds the code, for
// example from a skipped file or a replaced package.
func (t *Tree) addAdvice(p Problem) Problem {
	msg := p.Reason.En // the compiler's message, which is never translated
	if m := undefinedName.FindStringSubmatch(msg); m != nil {
		if from := t.code.harnessNames[m[1]]; from != "" {
			p.Advice = i18n.Sprintf(
				"%s is declared in %s, which isn't compiled because it looks like the course's test framework: %v. "+
					"Your server's code can't depend on that framework.",
				"%s 在 %s 里声明，但这个文件看起来属于课程的测试框架，因此没有编译：%v。服务器的代码不能依赖测试框架。",
				m[1], from, t.code.harnessReasons[from])
		}
	}

	var leftOut i18n.Text
	if name, ok := strings.CutPrefix(msg, "undefined: "); ok {
		leftOut = cmp.Or(t.code.omittedNames[name], t.code.omittedNames[path.Dir(p.File)+"."+name])
	}
	for _, other := range t.code.pkgs {
		hasProblem := func(f *file) bool { return f.displayPath == p.File }
		if other.module != nil && slices.ContainsFunc(other.files, hasProblem) {
			p.Advice = i18n.Sprintf("%v %v", "%v%v", cmp.Or(leftOut, i18n.New(
				"This file doesn't compile for WebAssembly, in which the grader runs your server.",
				"评分器以 WebAssembly 运行你的服务器，但这个文件无法编译成 WebAssembly。")), other.dependencyAdvice())
			return p
		}
	}
	if !leftOut.IsZero() {
		p.Advice = leftOut.Add(i18n.New(" Use another module, or the standard library.", "请换一个模块，或使用标准库。"))
	}

	if m := kitMember.FindStringSubmatch(msg); m != nil {
		name, _, _ := strings.Cut(m[1], ".")
		p.Advice = i18n.Sprintf(
			"The grader replaces package %s with its own version. Keep your additions in another package.",
			"评分器会把包 %s 换成自己的版本。请把你添加的内容放在别的包里。", name)
	}
	p.Advice = cmp.Or(t.referenceAdvice(msg), t.code.lonePackageAdvice(msg), t.code.folder.replacedAdvice(p), p.Advice)
	if m := needsGo.FindStringSubmatch(msg); m != nil && t.code.layout.loweredGo == nil {
		p.Advice = i18n.Sprintf(
			"go.mod says go %s. To use this feature, change it to: go 1.%s",
			"go.mod 里写的是 go %s。要使用这个特性，请改成：go 1.%s", t.GoLine, m[1])
	}
	return p
}

// missingFromKit matches the compiler's errors for a name, a field or a method that the framework lacks. It captures
// the package's name, such as "raftapi" in "unknown field Term in struct literal of type raftapi.ApplyMsg".
var missingFromKit = regexp.MustCompile(
	`(?:^undefined: |^unknown field .* of type |undefined \(type \*?)(?:"[^"]*/)?(labrpc|labgob|raftapi|tester)\d*"?\.`)

// lonePackageAdvice explains an error that occurs if a package such as src/raft1 is graded without the checkout around
// it, and so without the student's changes to the framework. For other errors, it returns the zero value.
func (c *checker) lonePackageAdvice(msg string) i18n.Text {
	m := missingFromKit.FindStringSubmatch(msg)
	if m == nil || c.layout.edition.GoMod != "" || c.kitPaths[m[1]] == "" || c.studentCopy(c.kitPaths[m[1]]) != nil {
		return i18n.Text{}
	}
	return i18n.Sprintf(
		"Your package %s is not among these files, so the grader uses the original. "+
			"If you have changed that package, test your whole checkout instead of this folder.",
		"这些文件里没有你的包 %s，所以评分器使用了原版。如果你改过这个包，请测试整个仓库，而不只是这个文件夹。", m[1])
}

var undefinedMember = regexp.MustCompile(`^undefined: (\w+)\.[A-Z]\w*$`)

// missingStandardName returns a problem if a standard package lacks a name, and the compiler is older than the tested
// Go. Students' own grade uses the tested Go, which may have that name whatever go.mod says. Otherwise it returns nil.
func (t *Tree) missingStandardName(problems []Problem) *Problem {
	release := t.code.folder.goVersion
	if gorelease.CompareToTested(release) >= 0 {
		return nil
	}
	for _, p := range problems {
		m := undefinedMember.FindStringSubmatch(p.Reason.En)
		for imp := range allowedPackages {
			if m != nil && path.Base(strings.TrimSuffix(imp, "/v2")) == m[1] {
				p.Reason = i18n.Sprintf("this may need a later Go than %s", "这里可能需要比 %s 更新的 Go", release)
				p.Advice = i18n.New("Check the name, or grade with a newer Go.", "请检查名称，或用更新的 Go 评分。")
				return &p
			}
		}
	}
	return nil
}
