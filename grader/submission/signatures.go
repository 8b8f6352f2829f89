package submission

// This file checks that the student's packages declare the functions that the lab's tests call. Missing functions are
// found before compiling. Wrong signatures cause compiler errors in the generated code that calls them, and
// signatureError translates these into problems in the student's files.

import (
	"go/ast"
	gotypes "go/types"
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
)

// makeSignature returns the signature of raft.Make in this course year.
func (g courseYear) makeSignature() string {
	if g.NoDisk {
		return "func Make(peers []*labrpc.ClientEnd, me int, applyCh chan ApplyMsg) *Raft"
	}
	// In the "classic" years of MIT's course, package raft declares Persister and ApplyMsg itself.
	if g.Classic {
		return "func Make(peers []*labrpc.ClientEnd, me int, persister *Persister, applyCh chan ApplyMsg) *Raft"
	}
	return "func Make(peers []*labrpc.ClientEnd, me int, persister *tester.Persister, " +
		"applyCh chan raftapi.ApplyMsg) raftapi.Raft"
}

// describeRaft fills p with the API that this course year requires of package raft: the function Make, the type Raft
// and its methods. The methods are read from the interface Raft in labs/kit/raftapi.
func (g courseYear) describeRaft(p *labPackage) {
	p.types = []string{"Raft"}
	p.functions = []function{{"Make", "", g.makeSignature()}}

	for _, s := range kitDir("raftapi").sources {
		file := parseQuietly(s)
		it := findTypeExpr[*ast.InterfaceType](file, "Raft")
		if it == nil {
			continue
		}
		for _, m := range it.Methods.List {
			name := m.Names[0].Name
			if g.calls(name) {
				text := string(s.src[m.Type.Pos()-file.FileStart : m.Type.End()-file.FileStart])
				p.functions = append(p.functions, function{name, "Raft", "func (rf *Raft) " + name + text})
			}
		}
	}
}

// The method `calls` reports whether MIT's lab of this year requires Raft to have the named method.
func (g courseYear) calls(method string) bool {
	switch method {
	case "Snapshot":
		return !g.NoSnapshots
	case "PersistBytes":
		return !g.Classic
	case "Kill":
		// The grader can stop a server without Kill, so it is required only in years whose raftapi.Raft includes it.
		return !g.Classic && !g.NoKill
	}
	return true
}

// checkRequiredFuncs returns an error if the student's code lacks a function that the lab's tests call. It checks only
// the names. The compiler checks the signatures later.
func (c *adaptedCode) checkRequiredFuncs() error {
	ps := problems{max: c.folder.limits.Problems}
	for _, labPkg := range c.layout.packages {
		p := c.pkg(labPkg.importPath)
		for _, want := range labPkg.functions {
			if fn, _ := p.findFunc(want.receiver, want.name); fn != nil {
				continue
			}
			if want.receiver == "" {
				ps.add(Problem{File: p.files[0].displayPath, Reason: i18n.Sprintf(
					"package %s has no func %s, which the grader needs",
					"包 %s 没有评分器需要的函数 %s", labPkg.name, want.name), Advice: i18n.Sprintf(
					"Add: %s",
					"请添加：%s", want.signature)})
				continue
			}

			owner, f := p.findType(want.receiver)
			if owner == nil && c.layout.year.Classic && labPkg.name == raftPackage {
				at := Problem{File: p.files[0].displayPath}
				if mk, f := p.findFunc("", "Make"); mk != nil {
					at = f.problem(mk.Pos(), i18n.Text{}, i18n.Text{})
				}
				at.Reason = i18n.New(
					"there is no type named Raft",
					"没有名为 Raft 的类型")
				at.Advice = i18n.New(
					"RPCs are named after it (\"Raft.RequestVote\"). Declare: type Raft struct { ... }",
					`RPC 以它命名（"Raft.RequestVote"）。请声明：type Raft struct { ... }`)
				ps.add(at)
				break
			}
			if owner == nil || mayInheritMethods(owner) || labPkg.name != raftPackage {
				// The method may be declared on an embedded or differently named type, so let the compiler decide.
				continue
			}

			advice := i18n.Sprintf("Add: %s", "请添加：%s", want.signature)
			if other := p.findMethodIgnoringCase(want.receiver, want.name); other != "" {
				advice = i18n.Sprintf(
					"There is a method %s, but the case differs. Expected: %s",
					"有方法 %s，但大小写不同。应为：%s", other, want.signature)
			}
			ps.add(f.problem(owner.Pos(), formatMissingMethod(want), advice))
		}
	}
	return ps.err(Compile)
}

func formatMissingMethod(want function) i18n.Text {
	return i18n.Sprintf("%s has no method %s", "%s 没有方法 %s", want.receiver, want.name)
}

// pkg returns a package of the submission by its import path.
func (c *checker) pkg(importPath string) *pkg {
	return c.pkgs[slices.IndexFunc(c.pkgs, func(p *pkg) bool { return p.importPath == importPath })]
}

// findFunc returns the declaration of a method and its file, or nil if there is none. If receiver is "", it looks for
// a plain function.
func (p *pkg) findFunc(receiver, name string) (*ast.FuncDecl, *file) {
	for _, f := range p.files {
		if fn := findFunc(f.ast, receiver, name); fn != nil {
			return fn, f
		}
	}
	return nil, nil
}

// findMethodIgnoringCase returns the name of a method of the receiver type that equals name apart from case, or "".
func (p *pkg) findMethodIgnoringCase(receiver, name string) string {
	for _, f := range p.files {
		for _, fn := range methodsOf(f.ast, receiver) {
			if strings.EqualFold(fn.Name.Name, name) {
				return fn.Name.Name
			}
		}
	}
	return ""
}

// findType returns the declaration of a type, and its file.
func (p *pkg) findType(name string) (*ast.TypeSpec, *file) {
	for _, f := range p.files {
		if t := findType(f.ast, name); t != nil {
			return t, f
		}
	}
	return nil, nil
}

// These patterns find a function name such as raft.Make. The first two match compiler errors, and callPattern matches
// source code. Submatch 1 is the part before the dot, which may be empty, and submatch 2 is the name itself.
var (
	methodErrorPattern = regexp.MustCompile(`(?:missing method|wrong type for method) ()(\w+)`)
	callErrorPattern   = regexp.MustCompile(`in (?:call|argument) to (?:(\w+)\.)*(\w+)(?:$|[\s:])`)
	callPattern        = regexp.MustCompile(`(?:(\w+)\.)?(\w+)\(`)
)

// callsStudentCode reports whether the given file is one that the grader adds in order to call the student's
// functions.
func (t *Tree) callsStudentCode(file string) bool {
	return file == t.Main+"/main.go" || file == t.gluePath() || file == KitFolder+"/guest/program.go"
}

// signatureError translates a compiler error in generated code into a problem in the student's code. The generated
// code calls the student's functions as MIT's tests do, so the usual cause is a wrong signature or a missing method.
// The result is never nil.
func (t *Tree) signatureError(file string, line int, msg string) *Problem {
	// Collect the functions that the message or the failing line mentions. In each match, element 1 is the qualifier,
	// such as "raft", and element 2 is the function's name.
	names := methodErrorPattern.FindAllStringSubmatch(msg, 1)
	names = append(names, callErrorPattern.FindAllStringSubmatch(msg, 1)...)
	if lines := strings.Split(string(t.Files[file]), "\n"); 0 < line && line <= len(lines) {
		names = append(names, callPattern.FindAllStringSubmatch(lines[line-1], -1)...)
	}

	// The variable `unexplained` is the fallback result, in case every function in `names` has the right signature. It
	// points at the first of these functions.
	var unexplained *Problem
	for _, name := range names {
		qualified := slices.ContainsFunc(t.code.layout.packages, func(p labPackage) bool { return p.name == name[1] })
		for _, labPkg := range t.code.layout.packages {
			p := t.code.pkg(labPkg.importPath)
			for _, want := range labPkg.functions {
				// Several of the lab's packages may have a function with this name.
				otherPackage := qualified && want.receiver == "" && labPkg.name != name[1]
				if want.name != name[2] || otherPackage {
					continue
				}
				if fn, f := p.findFunc(want.receiver, want.name); fn != nil {
					if want.matches(fn) {
						if unexplained == nil {
							at := f.problem(fn.Pos(), t.formatCallError(labPkg, msg), i18n.Sprintf(
								"%s has the expected signature. Check the types in it. If you wrote this lab, check its adapter.",
								"%s 的签名符合要求。请检查其中用到的类型。如果你是实验的作者，请检查实验的适配器。", want.name))
							unexplained = &at
						}
						continue
					}
					at := f.problem(fn.Pos(), i18n.Sprintf(
						"%s has the wrong signature\nexpected: %s\nfound:    %s",
						"%s 的签名不对\n应为：%s\n实为：%s", want.name, want.signature, f.text(fn.Pos(), fn.Type.End())), i18n.Text{})
					return &at
				}
				if owner, f := p.findType(want.receiver); owner != nil {
					at := f.problem(owner.Pos(), formatMissingMethod(want), i18n.Sprintf("Add: %s", "请添加：%s", want.signature))
					return &at
				}
			}
		}
	}
	if unexplained != nil {
		return unexplained
	}

	// The error names none of the required functions, so report it at the first required function, usually Make.
	labPkg := t.code.layout.packages[0]
	p := &Problem{Reason: t.formatCallError(labPkg, msg)}
	if len(labPkg.functions) == 0 {
		// The first package has no required functions if the grader's reference Raft replaces it.
		return p
	}
	p.Advice = i18n.Sprintf("Expected: %s", "应为：%s", labPkg.functions[0].signature)
	if fn, f := t.code.pkgs[0].findFunc("", labPkg.functions[0].name); fn != nil {
		at := f.problem(fn.Pos(), p.Reason, p.Advice)
		return &at
	}
	return p
}

// formatCallError wraps the compiler's message msg in a sentence that names the student's package.
func (t *Tree) formatCallError(labPkg labPackage, msg string) i18n.Text {
	return i18n.Sprintf(
		"the lab's tests cannot use package %s: %s",
		"实验的测试无法使用 package %s：%s", labPkg.name, t.restoreNames(msg))
}

// matches reports whether fn has the signature of f, apart from the names of parameters
// and results.
func (f function) matches(fn *ast.FuncDecl) bool {
	file := parseQuietly(source{src: []byte("package p\n" + f.signature)})
	if len(file.Decls) != 1 {
		return false
	}
	want, ok := file.Decls[0].(*ast.FuncDecl)
	return ok && formatSignature(want.Type) == formatSignature(fn.Type)
}

// formatSignature returns the types of a signature as a string for comparison. A semicolon ends each of the three
// lists: type parameters, parameters and results. For example, func(a, b int) bool gives ";int,int,;bool,;".
func formatSignature(fn *ast.FuncType) string {
	var b strings.Builder
	for _, list := range []*ast.FieldList{fn.TypeParams, fn.Params, fn.Results} {
		if list != nil {
			for _, field := range list.List {
				b.WriteString(strings.Repeat(gotypes.ExprString(field.Type)+",", max(1, len(field.Names))))
			}
		}
		b.WriteByte(';')
	}
	return strings.ReplaceAll(b.String(), "interface{}", "any")
}

// mayInheritMethods reports whether t may get methods from another type. It returns false only for a struct without
// embedded fields.
func mayInheritMethods(t *ast.TypeSpec) bool {
	st, ok := t.Type.(*ast.StructType)
	return !ok || hasEmbeddedField(st)
}
