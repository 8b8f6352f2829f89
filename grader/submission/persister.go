package submission

// This file connects the student's Raft to the simulator for the years of MIT's course through 2024 ("classic" years).
// In these years, package raft itself declares ApplyMsg and the Persister, which stands for the server's disk.
//
// Students change the Persister, for example by adding a method or renaming Save. The grader therefore compiles the
// student's version, and inserts "defer raftlabSaved(ps)" into each method that writes the Persister's fields.
// raftlabSaved passes the Raft state and the snapshot to the simulated disk. A generated file in package raft ("the
// glue") declares raftlabSaved, and also starts the server.

import (
	_ "embed" // for the generated file
	"fmt"
	"go/ast"
	"go/token"
	"maps"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/source/nodes"
)

// persisterInfo describes the student's type Persister.
type persisterInfo struct {
	state, snapshot string // names of the fields that hold the Raft state and the snapshot; snapshot may be ""
	hasConstructor  bool   // the package declares func MakePersister() *Persister
}

const (
	persisterType = "Persister"
	saveHook      = "raftlabSaved" // the generated function that reports a save to the simulator
)

// findRaftPersister finds the type Persister in the student's package raft, and instruments it to report each save to
// the simulator. The result is nil if the package has no Persister. classicGlue then generates one.
func (c *checker) findRaftPersister() *persisterInfo {
	persister := c.instrumentPersister(c.pkgs[0].files)
	if persister != nil && persister.state != "" && persister.state != persister.snapshot {
		c.rejectDirectWrites(persister)
	}
	return persister
}

// instrumentPersister finds the type Persister in the given files, and identifies the fields that hold the Raft state
// and the snapshot. It edits the Persister's methods to report each save to the simulator. The result is nil if the
// files declare no Persister.
func (c *checker) instrumentPersister(files []*file) *persisterInfo {
	var (
		decl        *ast.TypeSpec
		at          *file
		methods     = make(map[string]*ast.FuncDecl)
		methodFiles = make(map[string]*file)
		persister   = &persisterInfo{}
	)
	for _, f := range files {
		for _, fn := range nodes.Funcs(f.ast) {
			if receiverType(fn) == persisterType && fn.Body != nil {
				methods[fn.Name.Name] = fn
				methodFiles[fn.Name.Name] = f
			}
			isConstructor := fn.Recv == nil && fn.Name.Name == "MakePersister"
			if isConstructor && fn.Type.Params.NumFields() == 0 && fn.Type.Results.NumFields() == 1 {
				persister.hasConstructor = true
			}
		}
		if t := findType(f.ast, persisterType); t != nil {
			decl, at = t, f
		}
	}
	if decl == nil {
		return nil
	}

	fields := byteFields(decl)
	persister.state = findDataField(methods["ReadRaftState"], fields, "raftstate", "raftState", "state")
	persister.snapshot = findDataField(methods["ReadSnapshot"], fields, "snapshot")
	if persister.state == "" || persister.state == persister.snapshot {
		c.compileErrors.add(at.problem(decl.Pos(), i18n.New(
			"can't tell which field of Persister holds the Raft state: ReadRaftState must return a field of type []byte",
			"无法确定 Persister 的哪个字段保存 Raft 状态：ReadRaftState 必须返回一个 []byte 类型的字段"),
			i18n.New(
				"Restore the course's persister.go. You can add methods to it.",
				"请恢复课程的 persister.go。你可以往里添加方法。")))
		return persister
	}

	c.instrumentSaves(methods, methodFiles)
	return persister
}

// byteFields returns the fields of a struct type that have the type []byte.
func byteFields(t *ast.TypeSpec) map[string]bool {
	fields := make(map[string]bool)
	st, ok := t.Type.(*ast.StructType)
	if !ok {
		return fields
	}
	for _, f := range st.Fields.List {
		if typeName(f.Type, nil) == "[]byte" {
			for _, n := range f.Names {
				fields[n.Name] = true
			}
		}
	}
	return fields
}

// findDataField returns the name of the Persister's field that the getter fn, such as ReadRaftState, reads. Only the
// fields in the set `fields` count, and the first one that fn accesses wins. If fn is nil or accesses none, the result
// is the first of the fallback `names` that is in the set, or "".
func findDataField(fn *ast.FuncDecl, fields map[string]bool, names ...string) string {
	if self := pointerReceiverName(fn); self != "" {
		for sel := range nodes.Of[*ast.SelectorExpr](fn.Body) {
			if isIdent(sel.X, self) && fields[sel.Sel.Name] {
				return sel.Sel.Name
			}
		}
	}

	for _, n := range names {
		if fields[n] {
			return n
		}
	}
	return ""
}

// pointerReceiverName returns the name of a pointer receiver, such as "ps" for (ps *Persister). It returns "" if fn is
// nil or has no named pointer receiver.
func pointerReceiverName(fn *ast.FuncDecl) string {
	isMethod := fn != nil && fn.Recv != nil && len(fn.Recv.List) > 0
	if !isMethod || len(fn.Recv.List[0].Names) == 0 {
		return ""
	}
	if _, ok := fn.Recv.List[0].Type.(*ast.StarExpr); !ok {
		return ""
	}
	return fn.Recv.List[0].Names[0].Name
}

// instrumentSaves inserts a deferred call of saveHook into the Persister's methods that write its fields. Both maps
// are keyed by method name.
//
// If a method takes the lock and calls helpers that write without locking, only the outer method gets the call.
// Writing the state and the snapshot through two helpers then counts as one atomic save.
func (c *checker) instrumentSaves(methods map[string]*ast.FuncDecl, methodFiles map[string]*file) {
	writes := make(map[string]bool)
	locks := make(map[string]bool)
	calledUnderLock := make(map[string]bool)
	for name, fn := range methods {
		writes[name] = writesReceiver(fn)
		locks[name] = callsLock(fn)
	}

	for changed := true; changed; {
		changed = false
		for name, fn := range methods {
			if !locks[name] {
				continue
			}
			for _, called := range calledMethods(fn) {
				if writes[called] && !locks[called] {
					if !writes[name] || !calledUnderLock[called] {
						changed = true
					}
					writes[name] = true
					calledUnderLock[called] = true
				}
			}
		}
	}

	for name, fn := range methods {
		if writes[name] && !calledUnderLock[name] {
			methodFiles[name].insert(fn.Body.Lbrace+1, fmt.Sprintf(" defer %s(%s);", saveHook, pointerReceiverName(fn)))
		}
	}
}

// rootOperand returns the leftmost operand of an expression, such as ps for ps.a.b[i].
func rootOperand(e ast.Expr) ast.Expr {
	for {
		switch x := e.(type) {
		case *ast.SelectorExpr:
			e = x.X
		case *ast.IndexExpr:
			e = x.X
		case *ast.SliceExpr:
			e = x.X
		case *ast.StarExpr:
			e = x.X
		case *ast.ParenExpr:
			e = x.X
		default:
			return e
		}
	}
}

// writesReceiver reports whether a method writes through its pointer receiver, with an assignment or with copy.
func writesReceiver(fn *ast.FuncDecl) bool {
	self := pointerReceiverName(fn)
	found := false
	if self == "" {
		return false
	}

	ast.Inspect(fn.Body, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.AssignStmt:
			for _, l := range n.Lhs {
				if _, plain := l.(*ast.Ident); !plain && isIdent(rootOperand(l), self) {
					found = true
				}
			}
		case *ast.CallExpr:
			if isIdent(n.Fun, "copy") && len(n.Args) == 2 && isIdent(rootOperand(n.Args[0]), self) {
				found = true
			}
		}
		return true
	})
	return found
}

// callsLock reports whether a method locks a mutex of its receiver, as in ps.mu.Lock().
func callsLock(fn *ast.FuncDecl) bool {
	return nodes.Any(fn.Body, func(sel *ast.SelectorExpr) bool {
		return sel.Sel.Name == "Lock" && isIdent(rootOperand(sel.X), pointerReceiverName(fn))
	})
}

// calledMethods returns the names of the methods that fn calls on its receiver.
func calledMethods(fn *ast.FuncDecl) []string {
	var names []string
	for call := range nodes.Of[*ast.CallExpr](fn.Body) {
		if sel, ok := call.Fun.(*ast.SelectorExpr); ok && isIdent(sel.X, pointerReceiverName(fn)) {
			names = append(names, sel.Sel.Name)
		}
	}
	return names
}

// rejectDirectWrites reports code that assigns the Persister's state or snapshot outside of the Persister's methods.
// Only the methods are instrumented, so the grader would miss that save.
func (c *checker) rejectDirectWrites(persister *persisterInfo) {
	persisterNames := make(map[string]bool) // names of parameters and fields of type *Persister
	// outside returns a file's declarations except for the Persister's methods.
	outside := func(f *file) []ast.Decl {
		return slices.DeleteFunc(slices.Clone(f.ast.Decls), func(d ast.Decl) bool {
			fn, ok := d.(*ast.FuncDecl)
			return ok && receiverType(fn) == persisterType
		})
	}

	for _, f := range c.pkgs[0].files {
		for field := range nodes.Of[*ast.Field](outside(f)...) {
			if star, ok := field.Type.(*ast.StarExpr); ok && isIdent(star.X, persisterType) {
				for _, id := range field.Names {
					persisterNames[id.Name] = true
				}
			}
		}
	}

	for _, f := range c.pkgs[0].files {
		for as := range nodes.Of[*ast.AssignStmt](outside(f)...) {
			if as.Tok == token.DEFINE {
				continue
			}
			for _, l := range as.Lhs {
				sel, ok := l.(*ast.SelectorExpr)
				if !ok || (sel.Sel.Name != persister.state && sel.Sel.Name != persister.snapshot) {
					continue
				}
				operand := ""
				switch x := sel.X.(type) {
				case *ast.Ident:
					operand = x.Name
				case *ast.SelectorExpr:
					operand = x.Sel.Name
				}
				if persisterNames[operand] {
					c.compileErrors.add(f.problem(l.Pos(), i18n.Sprintf(
						"writes the Persister's field %s directly, but the grader notices a save only in a method of Persister",
						"直接写入了 Persister 的字段 %s，但评分器只能在 Persister 的方法里注意到保存", sel.Sel.Name),
						i18n.New(
							"Set the field through a method of Persister, such as Save.",
							"请通过 Persister 的方法（例如 Save）设置这个字段。")))
				}
			}
		}
	}
}

// classicText is the template of the file that is generated in package raft for course years through 2024. Words in
// capitals are placeholders.
//
//go:embed glue/classic.txt
var classicText string

// persisterText is the source of a Persister with the methods of all course years. It is used if the student's package
// raft declares no Persister.
//
//go:embed glue/persister.txt
var persisterText string

// serverText is the part of the generated file that forwards Start, GetState and Snapshot to the student's Raft.
//
//go:embed glue/server.txt
var serverText string

// glueSnippets returns three pieces of Go code for the templates of the generated files:
//
//   - create: an expression that makes a Persister.
//   - snapshot: the Persister's snapshot field, such as "ps.snapshot", or "nil" if the Persister has none.
//   - restore: a statement that sets the snapshot field. `from` is the value to assign, such as "env.Snapshot".
func (d *persisterInfo) glueSnippets(from string) (create, snapshot, restore string) {
	create = "new(Persister)"
	snapshot = "nil"
	if d.hasConstructor {
		create = "MakePersister()"
	}
	if d.snapshot != "" {
		snapshot = "ps." + d.snapshot
		restore = "if len(" + from + ") > 0 { " + snapshot + " = " + from + " }"
	}
	return create, snapshot, restore
}

// classicGlue generates the file in package raft that connects Make, Persister and ApplyMsg to the simulator.
func (c *adaptedCode) classicGlue(year courseYear) []byte {
	text := classicText
	persister := c.raftPersister
	server := serverText
	if year.NoSnapshots {
		// Cut off the method Snapshot, which is the last declaration in the template.
		server, _, _ = strings.Cut(server, "// Snapshot")
	}
	text += server
	if year.NoDisk {
		text = strings.Replace(text, "RaftlabOpen(env), ", "", 1)
	}
	if persister == nil {
		text += persisterText
		if year.PlainGob {
			text += "func (ps *Persister) SaveSnapshot(b []byte) { ps.mu.Lock(); ps.snapshot = b; ps.mu.Unlock(); raftlabSaved(ps) }\n"
		}
		persister = &persisterInfo{state: "raftstate", snapshot: "snapshot", hasConstructor: true}
	}

	create, snapshot, restore := persister.glueSnippets("env.Snapshot")
	var service []string
	if c.usesCondInstall(year) {
		service = append(service, "env.CondInstall = func(rf raftlabguest.Raft, term, index int, b []byte) bool {",
			"return rf.(*raftlabServer).rf.CondInstallSnapshot(term, index, b)", "}")
	}
	if year.NoSnapshots {
		service = append(service, "env.AlwaysReads = true")
	}
	if year.Redelivers {
		service = append(service, "env.Redelivers = true")
	}

	return []byte(strings.NewReplacer(
		"GUEST", c.kitPath("guest"),
		"SYNC", c.kitPath("sync"),
		"STATE", persister.state,
		"READSNAPSHOT", restore,
		"SNAPSHOT", snapshot,
		"NEWDISK", create,
		"FIELDS", c.formatApplyFields(),
		"SERVICE", strings.Join(service, "\n"),
	).Replace(text))
}

// formatApplyFields returns the elements of a literal of guest.Msg that copies the student's ApplyMsg m.
func (c *adaptedCode) formatApplyFields() string {
	var fields []string
	for _, f := range slices.Sorted(maps.Keys(c.applyFields)) {
		fields = append(fields, f+": "+c.applyFields[f]+",")
	}
	return strings.Join(fields, "\n")
}

// mapApplyFields returns Go expressions that read the standard fields of ApplyMsg, keyed by field name. In the
// expressions, m is a value of the student's ApplyMsg type. For example, "CommandIndex" maps to "m.CommandIdx" if the
// student renamed the field.
func (c *checker) mapApplyFields() map[string]string {
	var st *ast.StructType
	var at *file
	for _, f := range c.pkgs[0].files {
		if s := findTypeExpr[*ast.StructType](f.ast, "ApplyMsg"); s != nil {
			st, at = s, f
		}
	}
	if st == nil {
		return nil // the compiler reports the missing type
	}

	fieldTypes := make(map[string]string) // by field name
	var names []string
	for _, field := range st.Fields.List {
		for _, id := range field.Names {
			fieldTypes[id.Name] = typeName(field.Type, at)
			names = append(names, id.Name)
		}
	}

	// In MIT's labs of 2016 and 2017, every ApplyMsg is a command unless UseSnapshot is set.
	if isIndexOnly(st) {
		valid := "true"
		if fieldTypes["UseSnapshot"] != "" {
			valid = "!m.UseSnapshot"
		}
		return map[string]string{"CommandValid": valid, "Command": "m.Command", "CommandIndex": "m.Index"}
	}

	fields := make(map[string]string)
	for want := range strings.FieldsSeq("CommandValid Command CommandIndex SnapshotValid Snapshot SnapshotTerm SnapshotIndex") {
		if fieldTypes[want] != "" {
			fields[want] = "m." + want
			continue
		}

		// The field is missing. CommandIndex and SnapshotIndex may have been renamed, so accept another int field with
		// the same prefix, such as SnapshotIdx, but not CommandTerm or SnapshotTerm.
		prefix, isIndex := strings.CutSuffix(want, "Index")
		for _, n := range names {
			looksLikeIndex := fieldTypes[n] == "int" && strings.HasPrefix(n, prefix) && n != prefix+"Term"
			if isIndex && looksLikeIndex {
				fields[want] = "m." + n
			}
		}
		if fields[want] == "" && strings.HasPrefix(want, "Command") {
			c.compileErrors.add(at.problem(st.Pos(), i18n.Sprintf(
				"ApplyMsg has no field %s, so the service can't tell what to apply",
				"ApplyMsg 没有字段 %s，服务无法知道要应用什么", want), i18n.New(
				"Restore the lab's fields: CommandValid bool, Command interface{}, CommandIndex int.",
				"请恢复实验的字段：CommandValid bool、Command interface{}、CommandIndex int。")))
		}
	}
	return fields
}

// usesCondInstall reports whether the grader must call Raft's CondInstallSnapshot before installing a snapshot. The
// grader does so if the method exists and the submitted copy of MIT's test harness (config.go) calls it. If the
// submission lacks the harness, the course year decides.
func (c *checker) usesCondInstall(year courseYear) bool {
	const name = "CondInstallSnapshot"
	if fn, _ := c.pkgs[0].findFunc("Raft", name); fn == nil {
		return false
	}

	for _, f := range c.harnessFiles {
		if strings.Contains(string(f.src), "."+name+"(") {
			return true
		}
	}
	return len(c.harnessFiles) == 0 && (year.Name == "6.824-2021" || year.Name == "6.824-2022")
}
