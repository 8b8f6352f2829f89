package lockacross

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/types/typeutil"

	"github.com/raftlab/raftlab/grader/vet/internal/finding"
	"github.com/raftlab/raftlab/grader/vet/internal/lock"
	"github.com/raftlab/raftlab/grader/vet/internal/rpc"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/source/nodes"
)

// Analyzer reports an RPC or a send on a channel that can block while a mutex is held.
var Analyzer = &analysis.Analyzer{
	Name: "lockacross",
	Doc: "lock held during an RPC or a send on a channel\n\n" +
		"While a server waits with its lock held, it can't answer anyone.",
	Requires: []*analysis.Analyzer{lock.Analyzer, rpc.Analyzer},
	Run:      run,
}

// Values of analysis.Diagnostic.Category. The category is empty for a send on a channel that is known to be
// unbuffered.
const (
	RPC            = "rpc"             // the mutex is held during an RPC
	UnknownChannel = "unknown channel" // the mutex is held during a send on a channel that may be buffered
)

type checker struct {
	pass  *analysis.Pass
	locks *lock.Result
	calls *rpc.Calls
	// waitingFuncs is the set of functions that wait for an RPC reply without first releasing their caller's lock.
	waitingFuncs map[*types.Func]bool

	// buffered and unbuffered contain the variables, fields and parameters that hold each kind of channel. A channel
	// of unknown capacity is in neither set.
	buffered, unbuffered map[types.Object]bool
	// optionalSends contains the send and receive statements of each select with more than one case. The check doesn't
	// report these sends, because the select can take another case instead of blocking.
	optionalSends map[ast.Stmt]bool
}

func run(pass *analysis.Pass) (any, error) {
	c := &checker{
		pass:          pass,
		locks:         pass.ResultOf[lock.Analyzer].(*lock.Result),
		calls:         pass.ResultOf[rpc.Analyzer].(*rpc.Calls),
		waitingFuncs:  make(map[*types.Func]bool),
		optionalSends: make(map[ast.Stmt]bool),
	}
	c.buffered, c.unbuffered = findChannels(pass)
	c.findBufferedParameters()
	c.findWaitingFuncs()

	for sel := range nodes.Of[*ast.SelectStmt](pass.Files...) {
		if len(sel.Body.List) > 1 {
			for _, clause := range sel.Body.List {
				c.optionalSends[clause.(*ast.CommClause).Comm] = true
			}
		}
	}

	for _, f := range c.locks.Funcs {
		c.locks.Walk(f, func(n ast.Node, s *lock.State) {
			held := formatLocks(s.Must)
			if held == "" {
				return
			}
			switch n := n.(type) {
			case *ast.CallExpr:
				c.checkCall(n, held)
			case *ast.SendStmt:
				c.checkSend(n, held)
			}
		})
	}
	return nil, nil
}

func (c *checker) callee(call *ast.CallExpr) *types.Func {
	fn, _ := typeutil.Callee(c.pass.TypesInfo, call).(*types.Func)
	return fn
}

// findWaitingFuncs fills c.waitingFuncs. A function also waits if it calls a waiting function, so the search repeats
// until it finds no new one.
func (c *checker) findWaitingFuncs() {
	for again := true; again; {
		again = false
		for _, f := range c.locks.Funcs {
			if f.Obj == nil || c.waitingFuncs[f.Obj] {
				continue
			}
			c.locks.Walk(f, func(n ast.Node, s *lock.State) {
				call, ok := n.(*ast.CallExpr)
				if !ok || c.waitingFuncs[f.Obj] || len(s.Released) > 0 {
					return
				}

				if c.calls.Sites[call].Direct || c.waitingFuncs[c.callee(call)] {
					c.waitingFuncs[f.Obj] = true
					again = true
				}
			})
		}
	}
}

// checkCall reports the call if it waits for an RPC reply. `held` names the locked mutexes, such as "rf.mu".
func (c *checker) checkCall(call *ast.CallExpr, held string) {
	fn := c.callee(call)
	if site, ok := c.calls.Sites[call]; ok && (site.Direct || c.waitingFuncs[fn]) {
		c.report(call, RPC, i18n.Sprintf(
			"%s is held while waiting for an RPC reply: unlock it before the call",
			"等待 RPC 回复时持有 %s：请在调用之前解锁", held))
	} else if c.waitingFuncs[fn] {
		c.report(call, RPC, i18n.Sprintf(
			"%s is held while %s waits for an RPC reply: unlock it before the call, or start a goroutine",
			"%[2]s 等待 RPC 回复时持有 %[1]s：请在调用之前解锁，或另起 goroutine", held, fn.Name()))
	}
}

// checkSend reports the send if it may block. `held` names the locked mutexes, such as "rf.mu".
func (c *checker) checkSend(send *ast.SendStmt, held string) {
	ch := channelVariable(c.pass.TypesInfo, send.Chan)
	if c.optionalSends[send] || c.buffered[ch] {
		return
	}

	category := ""
	if !c.unbuffered[ch] {
		category = UnknownChannel
	}
	c.report(send, category, i18n.Sprintf(
		"%s is held while waiting for a receiver on %s: unlock it before the send",
		"等待 %[2]s 的接收方时持有 %[1]s：请在发送之前解锁", held, types.ExprString(send.Chan)))
}

func (c *checker) report(n ast.Node, category string, message i18n.Text) {
	d := finding.New(n.Pos(), message)
	d.Category = category
	c.pass.Report(d)
}

// formatLocks returns the names of the locks that are worth a report, separated by commas, or "" if there are none.
func formatLocks(l lock.Locks) string {
	var names []string
	for name := range l {
		// Skip the lock of a sync.Cond, such as cond.L. Often, only the goroutines that wait on the Cond use that
		// lock, so holding it doesn't block the rest of the server.
		if !strings.HasSuffix(name, ".L") {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return strings.Join(names, ", ")
}

// channelVariable returns the variable or field that holds the channel e, or nil. For rf.wake[i], it returns the field
// wake.
func channelVariable(info *types.Info, e ast.Expr) types.Object {
	switch e := ast.Unparen(e).(type) {
	case *ast.Ident:
		return info.ObjectOf(e)
	case *ast.SelectorExpr:
		return info.ObjectOf(e.Sel)
	case *ast.IndexExpr:
		return channelVariable(info, e.X)
	}
	return nil
}

// findChannels returns the variables and fields that are assigned the result of make(chan ...), divided by whether the
// channel has a buffer. A variable that is assigned both kinds counts as unbuffered.
func findChannels(pass *analysis.Pass) (buffered, unbuffered map[types.Object]bool) {
	buffered = make(map[types.Object]bool)
	unbuffered = make(map[types.Object]bool)
	assign := func(to types.Object, value ast.Expr) {
		if to == nil {
			return
		}
		if isChan, hasBuffer := classifyMake(pass.TypesInfo, value); hasBuffer {
			buffered[to] = true
		} else if isChan {
			unbuffered[to] = true
		}
	}

	for _, f := range pass.Files {
		ast.Inspect(f, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.AssignStmt:
				if len(n.Lhs) == len(n.Rhs) {
					for i := range n.Lhs {
						assign(channelVariable(pass.TypesInfo, n.Lhs[i]), n.Rhs[i])
					}
				}
			case *ast.ValueSpec:
				if len(n.Names) == len(n.Values) {
					for i := range n.Names {
						assign(pass.TypesInfo.ObjectOf(n.Names[i]), n.Values[i])
					}
				}
			case *ast.CompositeLit:
				// This handles a literal without field names, such as Raft{make(chan bool)}. The next case handles
				// named fields.
				s, ok := pass.TypesInfo.TypeOf(n).Underlying().(*types.Struct)
				if ok && len(n.Elts) == s.NumFields() {
					for i, v := range n.Elts {
						assign(s.Field(i), v)
					}
				}
			case *ast.KeyValueExpr:
				if id, ok := n.Key.(*ast.Ident); ok {
					assign(pass.TypesInfo.ObjectOf(id), n.Value)
				}
			}
			return true
		})
	}

	for o := range unbuffered {
		delete(buffered, o)
	}
	return buffered, unbuffered
}

// findBufferedParameters adds a function's parameter to c.buffered if every call passes a buffered channel as that
// parameter. It ignores calls that pass nil, and recursive calls that pass the parameter itself.
func (c *checker) findBufferedParameters() {
	info := c.pass.TypesInfo

	// arguments maps each parameter to the variables that are passed for it. A nil element stands for any other
	// expression, such as the result of a call.
	arguments := make(map[types.Object][]types.Object)
	for call := range nodes.Of[*ast.CallExpr](c.pass.Files...) {
		if c.callee(call) == nil {
			continue
		}
		params := c.callee(call).Signature().Params()
		for i, arg := range call.Args[:min(len(call.Args), params.Len())] {
			if from := channelVariable(info, arg); from != params.At(i) && !info.Types[arg].IsNil() {
				arguments[params.At(i)] = append(arguments[params.At(i)], from)
			}
		}
	}

	// An argument may itself be a parameter of the caller, so repeat until nothing changes.
	mayWait := func(ch types.Object) bool { return !c.buffered[ch] }
	for again := true; again; {
		again = false
		for param, from := range arguments {
			if !c.buffered[param] && !c.unbuffered[param] && !slices.ContainsFunc(from, mayWait) {
				c.buffered[param] = true
				again = true
			}
		}
	}
}

// classifyMake reports whether e is a call of make that creates a channel, and whether that channel has a buffer. A
// size that is not a constant is assumed to be positive.
func classifyMake(info *types.Info, e ast.Expr) (isChan, hasBuffer bool) {
	call, ok := ast.Unparen(e).(*ast.CallExpr)
	if !ok {
		return false, false
	}
	if id, ok := call.Fun.(*ast.Ident); !ok || id.Name != "make" {
		return false, false
	}
	if _, ok := info.TypeOf(call).Underlying().(*types.Chan); !ok {
		return false, false
	}

	if len(call.Args) < 2 {
		return true, false
	}
	size := info.Types[call.Args[1]].Value
	return true, size == nil || constant.Compare(size, token.GTR, constant.MakeInt64(0))
}
