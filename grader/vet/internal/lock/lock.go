package lock

import (
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"reflect"
	"slices"
	"strings"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/analysis/passes/ctrlflow"
	"golang.org/x/tools/go/cfg"
	"golang.org/x/tools/go/types/typeutil"

	"github.com/raftlab/raftlab/internal/source/nodes"
)

// Analyzer collects the functions of a package, and prepares them for [Result.Walk]. Its result is a *Result.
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
	helpers map[*types.Func][]effect // the methods that lock or unlock a mutex for their caller
}

// Func is a function with a body.
type Func struct {
	Decl *ast.FuncDecl // nil for a function literal
	Obj  *types.Func   // nil for a function literal
	Body *ast.BlockStmt
	CFG  *cfg.CFG
	// Releases is the set of mutexes, such as "rf.mu", that Body unlocks anywhere, including in deferred calls.
	Releases map[string]bool
}

// An operation classifies a call as locking a mutex, unlocking it, or neither.
type operation int

const (
	opNone operation = iota
	opLock
	opUnlock
)

// An effect is an operation on a mutex.
type effect struct {
	op operation
	// path names the mutex, such as "rf.mu". In Result.helpers it is relative to the receiver: ".mu", or "" for an
	// embedded mutex.
	path string
}

func run(pass *analysis.Pass) (any, error) {
	cfgs := pass.ResultOf[ctrlflow.Analyzer].(*ctrlflow.CFGs)
	r := &Result{info: pass.TypesInfo, helpers: make(map[*types.Func][]effect)}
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
		r.addUnlocked(f.Releases, f.Body)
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

// addHelper adds f to r.helpers if f is a method that locks or unlocks for its caller:
//
//	func (rf *Raft) lock() { rf.mu.Lock() }
//
// The method must contain exactly one Lock or Unlock, on a mutex of the receiver, and no defer statement.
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
		r.helpers[f.Obj] = []effect{{found[0].op, path}}
	}
}

// addUnlockingHelper adds f to r.helpers if f is a method that releases its caller's lock. That is the case if f
// expects a mutex of the receiver to be held on entry, and the mutex is unlocked at every return.
func (r *Result) addUnlockingHelper(f *Func) {
	recv, ok := f.receiver()
	if !ok || len(r.helpers[f.Obj]) > 0 {
		return
	}

	var released []string // the mutexes that are unlocked at every return statement seen so far
	first := true
	r.Walk(f, func(n ast.Node, s *State) {
		if _, ok := n.(*ast.ReturnStmt); !ok {
			return
		}

		if first {
			first = false
			released = slices.AppendSeq(released, maps.Keys(s.Released))
			released = slices.AppendSeq(released, maps.Keys(s.Reacquired))
		}
		released = slices.DeleteFunc(released, func(name string) bool {
			unlocked := s.Released[name] || (s.Reacquired[name] && s.Deferred[name])
			return !unlocked
		})
	})

	slices.Sort(released)
	for _, name := range slices.Compact(released) {
		if path, ok := strings.CutPrefix(name, recv+"."); ok {
			r.helpers[f.Obj] = append(r.helpers[f.Obj], effect{opUnlock, "." + path})
		}
	}
}

// mutexOperation returns the mutex's name and the operation for a direct call such as rf.mu.Lock(). It returns opNone
// for any other call.
func (r *Result) mutexOperation(call *ast.CallExpr) (string, operation) {
	fn, _ := typeutil.Callee(r.info, call).(*types.Func)
	sel, ok := ast.Unparen(call.Fun).(*ast.SelectorExpr)
	if fn == nil || !ok || fn.Pkg() == nil {
		return "", opNone
	}
	// The grader redirects the student's imports of sync to its own version, whose import path ends in /sync.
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

// lockOperations returns the locks and unlocks that a call performs. Unlike mutexOperation, it also recognizes calls
// of helper methods, such as rf.lock().
func (r *Result) lockOperations(call *ast.CallExpr) []effect {
	if name, op := r.mutexOperation(call); op != opNone {
		return []effect{{op, name}}
	}

	fn, _ := typeutil.Callee(r.info, call).(*types.Func)
	sel, ok := ast.Unparen(call.Fun).(*ast.SelectorExpr)
	if fn == nil || !ok {
		return nil
	}

	var effects []effect
	for _, e := range r.helpers[fn] {
		effects = append(effects, effect{e.op, types.ExprString(sel.X) + e.path})
	}
	return effects
}

// addUnlocked adds the mutexes that the code in n unlocks to a set. The search includes function literals, because a
// deferred literal may unlock.
func (r *Result) addUnlocked(set map[string]bool, n ast.Node) {
	for call := range nodes.Of[*ast.CallExpr](n) {
		for _, e := range r.lockOperations(call) {
			if e.op == opUnlock {
				set[e.path] = true
			}
		}
	}
}

// HasMutex reports whether s has a field that is a mutex or a pointer to a mutex. The checks assume that a struct with
// a mutex is shared between goroutines.
func HasMutex(s *types.Struct) bool {
	for field := range s.Fields() {
		t := field.Type()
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

// Locks maps the source text of each held mutex, such as "rf.mu", to the position of the call that locked it.
type Locks map[string]token.Pos
