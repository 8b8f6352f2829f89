package submission

import (
	_ "embed" // for the generated file
	"fmt"
	"go/ast"
	"go/token"
	"maps"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/i18n"
)

// Until 2024, package raft declares the Persister, in a file that students change: they
// add a method, or rename Save. So the grader compiles the student's version. It adds a
// call at the end of each method that writes to the fields, which reports both fields
// to the host.

// persisterInfo is the student's Persister.
type persisterInfo struct {
	state, snapshot string // names of its fields; snapshot may be ""
	hasConstructor  bool   // it has func MakePersister() *Persister
}

const (
	persisterType = "Persister"
	saveHook      = "raftlabSaved" // declared in the generated file of package raft
)

// findRaftPersister finds the student's Persister and edits its methods. It returns nil if there
// is none. Then the generated file declares it.
func (c *checker) findRaftPersister() *persisterInfo {
	d := c.instrumentPersister(c.pkgs[0].files)
	if d != nil && d.state != "" && d.state != d.snapshot {
		c.rejectDirectWrites(d)
	}
	return d
}

// instrumentPersister finds the Persister in a package's files and edits its methods.
func (c *checker) instrumentPersister(files []*file) *persisterInfo {
	var (
		decl        *ast.TypeSpec
		at          *file
		methods     = make(map[string]*ast.FuncDecl)
		methodFiles = make(map[string]*file)
		d           = &persisterInfo{}
	)
	for _, f := range files {
		for _, dl := range f.ast.Decls {
			switch dl := dl.(type) {
			case *ast.FuncDecl:
				if dl.Recv != nil && receiverType(dl) == persisterType && dl.Body != nil {
					methods[dl.Name.Name] = dl
					methodFiles[dl.Name.Name] = f
				}
				isConstructor := dl.Recv == nil && dl.Name.Name == "MakePersister"
				if isConstructor && dl.Type.Params.NumFields() == 0 && dl.Type.Results.NumFields() == 1 {
					d.hasConstructor = true
				}
			case *ast.GenDecl:
				for _, spec := range dl.Specs {
					if t, ok := spec.(*ast.TypeSpec); ok && t.Name.Name == persisterType {
						decl, at = t, f
					}
				}
			}
		}
	}
	if decl == nil {
		return nil
	}
	fields := byteFields(decl)
	d.state = findDataField(methods["ReadRaftState"], fields, "raftstate", "raftState", "state")
	d.snapshot = findDataField(methods["ReadSnapshot"], fields, "snapshot")
	if d.state == "" || d.state == d.snapshot {
		c.compileErrors.add(at.problem(decl.Pos(), i18n.New(
			"can't tell which field of Persister holds the Raft state: ReadRaftState must return a field of type []byte",
			"无法确定 Persister 的哪个字段保存 Raft 状态：ReadRaftState 必须返回一个 []byte 类型的字段"),
			i18n.New(
				"Restore the course's persister.go. You can add methods to it.",
				"请恢复课程的 persister.go。你可以往里添加方法。")))
		return d
	}
	c.instrumentSaves(methods, methodFiles)
	return d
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

// findDataField returns the field that a method reads or, if there is none, the first of the
// names that is a field.
func findDataField(fn *ast.FuncDecl, fields map[string]bool, names ...string) string {
	found := ""
	if self := pointerReceiverName(fn); self != "" {
		ast.Inspect(fn.Body, func(n ast.Node) bool {
			sel, ok := n.(*ast.SelectorExpr)
			readsField := ok && isIdent(sel.X, self) && fields[sel.Sel.Name]
			if readsField && found == "" {
				found = sel.Sel.Name
			}
			return true
		})
	}
	for _, n := range names {
		if found == "" && fields[n] {
			found = n
		}
	}
	return found
}

// pointerReceiverName returns the name of a method's receiver if it is a pointer, or "".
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

// instrumentSaves edits the methods that write. If a method writes while its caller holds
// the lock, the caller reports both fields at once.
func (c *checker) instrumentSaves(methods map[string]*ast.FuncDecl, methodFiles map[string]*file) {
	writes := make(map[string]bool)
	locks := make(map[string]bool)
	calledUnderLock := make(map[string]bool)
	for name, fn := range methods {
		writes[name], locks[name] = writesReceiver(fn), callsLock(fn)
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
			f := methodFiles[name]
			at := f.fset.PositionFor(fn.Body.Lbrace, false)
			report := fmt.Sprintf(" defer %s(%s);", saveHook, pointerReceiverName(fn))
			f.edits = append(f.edits, edit{at.Offset + 1, at.Offset + 1, at.Line, at.Column + 1, report})
		}
	}
}

// rootOperand returns the first identifier of an expression such as ps.a.b[i].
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

// writesReceiver reports whether a method changes what its receiver points to.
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

func callsLock(fn *ast.FuncDecl) bool {
	found := false
	ast.Inspect(fn.Body, func(n ast.Node) bool {
		if sel, ok := n.(*ast.SelectorExpr); ok && sel.Sel.Name == "Lock" && isIdent(rootOperand(sel.X), pointerReceiverName(fn)) {
			found = true
		}
		return true
	})
	return found
}

// calledMethods returns the methods that a method calls on its receiver.
func calledMethods(fn *ast.FuncDecl) []string {
	var names []string
	ast.Inspect(fn.Body, func(n ast.Node) bool {
		if call, ok := n.(*ast.CallExpr); ok {
			if sel, ok := call.Fun.(*ast.SelectorExpr); ok && pointerReceiverName(fn) != "" && isIdent(sel.X, pointerReceiverName(fn)) {
				names = append(names, sel.Sel.Name)
			}
		}
		return true
	})
	return names
}

// rejectDirectWrites reports code outside of the Persister's methods that writes to its
// fields, because the grader wouldn't notice such a save.
func (c *checker) rejectDirectWrites(d *persisterInfo) {
	persisterNames := make(map[string]bool) // names of variables and fields with the type *Persister
	walk := func(f *file, visit func(n ast.Node, owner string)) {
		for _, dl := range f.ast.Decls {
			owner := ""
			if fn, ok := dl.(*ast.FuncDecl); ok && fn.Recv != nil {
				owner = receiverType(fn)
			}
			ast.Inspect(dl, func(n ast.Node) bool { visit(n, owner); return true })
		}
	}
	for _, f := range c.pkgs[0].files {
		walk(f, func(n ast.Node, owner string) {
			if field, ok := n.(*ast.Field); ok && owner != persisterType {
				if star, ok := field.Type.(*ast.StarExpr); ok && isIdent(star.X, persisterType) {
					for _, id := range field.Names {
						persisterNames[id.Name] = true
					}
				}
			}
		})
	}
	for _, f := range c.pkgs[0].files {
		walk(f, func(n ast.Node, owner string) {
			as, ok := n.(*ast.AssignStmt)
			if !ok || owner == persisterType || as.Tok == token.DEFINE {
				return
			}
			for _, l := range as.Lhs {
				sel, ok := l.(*ast.SelectorExpr)
				if !ok || !d.isDataField(sel.Sel.Name) {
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
		})
	}
}

// isDataField reports whether a field holds the Raft state or the snapshot.
func (d *persisterInfo) isDataField(field string) bool {
	isSnapshot := d.snapshot != "" && field == d.snapshot
	return field == d.state || isSnapshot
}

// classicText is the generated file of package raft up to 2024, with placeholders
// in capitals. persisterText declares the Persister, with the methods of every year, if
// the student's persister.go is missing.
//
//go:embed glue/classic.txt
var classicText string

//go:embed glue/persister.txt
var persisterText string

// serverText is the end of the generated file: it calls the student's Raft.
//
//go:embed glue/server.txt
var serverText string

// glueSnippets returns Go code for the generated file: it makes a disk, names its snapshot, and
// sets that from an expression.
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

func (c *adaptedCode) classicGlue(g courseYear) []byte {
	text, d := classicText, c.raftPersister
	server := serverText
	if g.noSnapshots {
		server, _, _ = strings.Cut(server, "// Snapshot")
	}
	text += server
	if g.noDisk {
		text = strings.Replace(text, "RaftlabOpen(env), ", "", 1)
	}
	if d == nil {
		text += persisterText
		if g.plainGob {
			text += "func (ps *Persister) SaveSnapshot(b []byte) { ps.mu.Lock(); ps.snapshot = b; ps.mu.Unlock(); raftlabSaved(ps) }\n"
		}
		d = &persisterInfo{state: "raftstate", snapshot: "snapshot", hasConstructor: true}
	}
	create, snapshot, restore := d.glueSnippets("env.Snapshot")
	var fields, service []string
	for _, f := range slices.Sorted(maps.Keys(c.applyFields)) {
		fields = append(fields, f+": "+c.applyFields[f]+",")
	}
	if c.usesCondInstall(g) {
		service = append(service, "env.CondInstall = func(rf raftlabguest.Raft, term, index int, b []byte) bool {",
			"return rf.(*raftlabServer).rf.CondInstallSnapshot(term, index, b)", "}")
	}
	if g.noSnapshots {
		service = append(service, "env.AlwaysReads = true")
	}
	if g.redelivers {
		service = append(service, "env.Redelivers = true")
	}
	return []byte(strings.NewReplacer(
		"GUEST", c.kitPath("guest"), "SYNC", c.kitPath("sync"), "STATE", d.state, "READSNAPSHOT", restore, "SNAPSHOT", snapshot,
		"NEWDISK", create, "FIELDS", strings.Join(fields, "\n"), "SERVICE", strings.Join(service, "\n"),
	).Replace(text))
}

// mapApplyFields maps the fields of ApplyMsg that the service reads to expressions with the student's
// message m. Some students rename the indexes.
func (c *checker) mapApplyFields() map[string]string {
	var st *ast.StructType
	var at *file
	for _, f := range c.pkgs[0].files {
		if s := findTypeExpr[*ast.StructType](f.ast, "ApplyMsg"); s != nil {
			st, at = s, f
		}
	}
	if st == nil {
		return nil // the compiler reports it
	}
	fieldTypes := make(map[string]string) // name -> type
	var names []string
	for _, field := range st.Fields.List {
		for _, id := range field.Names {
			fieldTypes[id.Name] = typeName(field.Type, at)
			names = append(names, id.Name)
		}
	}
	if isIndexOnly(st) {
		valid := "true"
		if fieldTypes["UseSnapshot"] != "" {
			valid = "!m.UseSnapshot"
		}
		return map[string]string{"CommandValid": valid, "Command": "m.Command", "CommandIndex": "m.Index"}
	}
	fields := make(map[string]string)
	for _, want := range strings.Fields("CommandValid Command CommandIndex SnapshotValid Snapshot SnapshotTerm SnapshotIndex") {
		if fieldTypes[want] != "" {
			fields[want] = "m." + want
			continue
		}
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

// usesCondInstall reports whether the service asks CondInstallSnapshot before it accepts a
// snapshot. It does so if the course's test harness in the checkout does. If the
// harness is missing, the year decides.
func (c *checker) usesCondInstall(g courseYear) bool {
	const name = "CondInstallSnapshot"
	if fn, _ := c.pkgs[0].findFunc("Raft", name); fn == nil {
		return false
	}
	for _, f := range c.harnessFiles {
		if strings.Contains(string(f.src), "."+name+"(") {
			return true
		}
	}
	return len(c.harnessFiles) == 0 && (g.name == "6.824-2021" || g.name == "6.824-2022")
}
