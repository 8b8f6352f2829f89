package lock

import (
	"go/ast"
	"go/token"
	"go/types"
	"reflect"
	"strings"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/analysis/passes/ctrlflow"
	"golang.org/x/tools/go/cfg"
	"golang.org/x/tools/go/types/typeutil"
)

// Analyzer finds the functions of a package. Its result is a *Result.
var Analyzer = &analysis.Analyzer{
	Name:       "lock",
	Doc:        "find out which mutexes are held at each point",
	Requires:   []*analysis.Analyzer{ctrlflow.Analyzer},
	Run:        run,
	ResultType: reflect.TypeFor[*Result](),
}

// Result contains the functions of a package, including function literals.
type Result struct {
	Funcs []*Func

	info    *types.Info
	helpers map[*types.Func]effect
}

// Func is a function with a body.
type Func struct {
	Decl *ast.FuncDecl // nil for a function literal
	Obj  *types.Func   // nil for a function literal
	Body *ast.BlockStmt
	CFG  *cfg.CFG
	// Releases contains the locks that the body unlocks anywhere, also in a deferred call.
	Releases map[string]bool
}

type operation int

const (
	opNone operation = iota
	opLock
	opUnlock
)

// effect is what a helper method does to a lock of its receiver.
type effect struct {
	op   operation
	path string // from the receiver to the lock, such as ".mu", or empty for an embedded mutex
}

func run(pass *analysis.Pass) (any, error) {
	cfgs := pass.ResultOf[ctrlflow.Analyzer].(*ctrlflow.CFGs)
	r := &Result{info: pass.TypesInfo, helpers: make(map[*types.Func]effect)}
	for _, f := range pass.Files {
		ast.Inspect(f, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.FuncDecl:
				obj, _ := pass.TypesInfo.Defs[n.Name].(*types.Func)
				if g := cfgs.FuncDecl(n); n.Body != nil && g != nil {
					f := &Func{Decl: n, Obj: obj, Body: n.Body, CFG: g}
					r.Funcs = append(r.Funcs, f)
					r.addHelper(f)
				}
			case *ast.FuncLit:
				if g := cfgs.FuncLit(n); g != nil {
					r.Funcs = append(r.Funcs, &Func{Body: n.Body, CFG: g})
				}
			}
			return true
		})
	}
	for _, f := range r.Funcs {
		r.addUnlockingHelper(f)
	}

	for _, f := range r.Funcs {
		f.Releases = make(map[string]bool)
		ast.Inspect(f.Body, func(n ast.Node) bool { // with function literals, which may be deferred
			if call, ok := n.(*ast.CallExpr); ok {
				if name, op := r.lockOperation(call); op == opUnlock {
					f.Releases[name] = true
				}
			}
			return true
		})
	}
	return r, nil
}

// receiver returns the name of f's receiver, if it is a method with a named receiver.
func (f *Func) receiver() (string, bool) {
	if f.Obj == nil || f.Decl.Recv == nil || len(f.Decl.Recv.List) != 1 || len(f.Decl.Recv.List[0].Names) != 1 {
		return "", false
	}
	return f.Decl.Recv.List[0].Names[0].Name, true
}

// addHelper records f as a helper if it is a method that contains exactly one operation on a lock
// of its receiver.
func (r *Result) addHelper(f *Func) {
	recv, ok := f.receiver()
	if !ok {
		return
	}
	var found []effect
	deferred := false
	ast.Inspect(f.Body, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.DeferStmt:
			deferred = true
		case *ast.CallExpr:
			if name, op := r.mutexOperation(n); op != opNone {
				found = append(found, effect{op, name})
			}
		}
		return true
	})
	if deferred || len(found) != 1 {
		return
	}

	path, ok := strings.CutPrefix(found[0].path, recv)
	if ok && (path == "" || path[0] == '.') {
		r.helpers[f.Obj] = effect{found[0].op, path}
	}
}

// addUnlockingHelper records f as a helper that unlocks, if it is a method that is called with a lock of
// its receiver held and always returns without it.
func (r *Result) addUnlockingHelper(f *Func) {
	recv, ok := f.receiver()
	if !ok || r.helpers[f.Obj].op != opNone {
		return
	}
	first, released := true, ""
	r.Walk(f, func(n ast.Node, s *State) {
		if _, ok := n.(*ast.ReturnStmt); !ok {
			return
		}
		here := ""
		for _, m := range []map[string]bool{s.Released, s.Reacquired} {
			for name := range m {
				path, ok := strings.CutPrefix(name, recv+".")
				if ok && (s.Released[name] || s.Deferred[name]) {
					here = "." + path
				}
			}
		}
		if first {
			first, released = false, here
		} else if released != here {
			released = ""
		}
	})
	if released != "" {
		r.helpers[f.Obj] = effect{opUnlock, released}
	}
}

// mutexOperation returns what a call of a mutex's own method does, and the name of the mutex.
func (r *Result) mutexOperation(call *ast.CallExpr) (string, operation) {
	fn, _ := typeutil.Callee(r.info, call).(*types.Func)
	sel, ok := ast.Unparen(call.Fun).(*ast.SelectorExpr)
	if fn == nil || !ok || fn.Pkg() == nil {
		return "", opNone
	}
	if path := fn.Pkg().Path(); path != "sync" && !strings.HasSuffix(path, "/sync") {
		return "", opNone
	}

	name := types.ExprString(sel.X)
	switch fn.Name() {
	case "Lock":
		return name, opLock
	case "RLock":
		return name + " (read)", opLock
	case "Unlock":
		return name, opUnlock
	case "RUnlock":
		return name + " (read)", opUnlock
	}
	return "", opNone
}

// lockOperation is like mutexOperation, but also knows calls of helpers.
func (r *Result) lockOperation(call *ast.CallExpr) (string, operation) {
	if name, op := r.mutexOperation(call); op != opNone {
		return name, op
	}
	fn, _ := typeutil.Callee(r.info, call).(*types.Func)
	sel, ok := ast.Unparen(call.Fun).(*ast.SelectorExpr)
	if fn == nil || !ok {
		return "", opNone
	}
	if e := r.helpers[fn]; e.op != opNone {
		return types.ExprString(sel.X) + e.path, e.op
	}
	return "", opNone
}

// HasMutex reports whether a struct contains a mutex. Then its fields are probably shared by
// goroutines.
func HasMutex(s *types.Struct) bool {
	for i := range s.NumFields() {
		t := s.Field(i).Type()
		if p, ok := t.Underlying().(*types.Pointer); ok {
			t = p.Elem()
		}
		if n, ok := types.Unalias(t).(*types.Named); ok &&
			(n.Obj().Name() == "Mutex" || n.Obj().Name() == "RWMutex") {
			return true
		}
	}
	return false
}

// Locks maps mutexes, named as in the code ("rf.mu"), to the places where they were locked.
type Locks map[string]token.Pos
