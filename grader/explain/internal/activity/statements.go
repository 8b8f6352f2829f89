package activity

// For a stuck server, a report shows Paths: the statements that a goroutine executes between two waits. This file
// classifies statements by their syntax: whether they can block, and whether they are important enough to be shown.
//
// Statement.Tests is set if a statement contains a condition or a comparison. In Statement.Names, a leading dot marks
// a field, as in ".role".

import (
	"go/ast"
	"go/types"
	"slices"

	"github.com/raftlab/raftlab/internal/exectrace"
)

// is reports whether s is a statement of type T. s may be nil, as the Parent of a top-level statement is.
func is[T ast.Stmt](s *exectrace.Statement) bool {
	if s == nil {
		return false
	}
	_, ok := s.Node.(T)
	return ok
}

// isLoop reports whether s is a for statement, with or without a range clause. s may be nil.
func isLoop(s *exectrace.Statement) bool { return s != nil && exectrace.IsLoop(s.Node) }

// isBelow reports whether s is written after the start of `other`, in the same function.
func isBelow(s, other *exectrace.Statement) bool {
	return s.Function == other.Function && s.Node.Pos() > other.Node.Pos()
}

func isInside(s, outer *exectrace.Statement) bool {
	return s.Parent != nil && (s.Parent == outer || isInside(s.Parent, outer))
}

func usesChannel(s *exectrace.Statement) bool {
	return s.Sends() || s.Receives() || is[*ast.SelectStmt](s)
}

// isPlainWrite reports whether a statement assigns to a field without calling a function or using a channel.
func isPlainWrite(s *exectrace.Statement) bool {
	return is[*ast.AssignStmt](s) && s.WritesField() && s.Calls == nil && !usesChannel(s)
}

// mayWait reports whether a statement can block. Reports split a goroutine's execution into Paths at such statements.
// Waiting for a lock doesn't count: Lock blocks only sometimes, so it would split otherwise equal Paths at random
// places.
func mayWait(code *exectrace.Code, s *exectrace.Statement) bool {
	if loop, ok := s.Node.(*ast.RangeStmt); ok {
		_, isChannel := code.Channels[exectrace.LastName(loop.X)]
		return isChannel || exectrace.LastName(loop.X) == "C" // C is the channel of a time.Ticker
	}
	return usesChannel(s) || s.Call("Sleep", "Wait", "Call") != nil
}

func saves(s *exectrace.Statement) bool {
	return s.Call("Save", "SaveRaftState", "SaveStateAndSnapshot") != nil
}

func sendsRPC(s *exectrace.Statement) bool { return s.Call("Call") != nil }

// callsAny reports whether s calls a function whose name is in the set.
func callsAny(s *exectrace.Statement, functions map[string]bool) bool {
	return slices.ContainsFunc(s.Calls, func(c *ast.CallExpr) bool { return functions[exectrace.Callee(c)] })
}

// leadsToRPC reports whether s sends an RPC, itself or through one of the functions in `senders`.
func leadsToRPC(s *exectrace.Statement, senders map[string]bool) bool {
	return sendsRPC(s) || callsAny(s, senders)
}

// The importance of a statement determines whether a report shows it among the code that a goroutine executed.
type importance int

const (
	hidden importance = iota // never shown
	minor                    // shown only as a detail
	major                    // always shown; code paths that differ in such a statement are listed separately
)

// A localName identifies a variable within one function.
type localName struct {
	function *ast.FuncDecl
	name     string
}

// rateStatements returns the importance of each statement.
func rateStatements(code *exectrace.Code) map[*exectrace.Statement]importance {
	declared := map[string]bool{}
	tested := map[localName]bool{}
	for _, s := range code.Statements {
		declared[s.Function.Name.Name] = true
		for _, name := range s.Names {
			if s.Tests || is[*ast.SwitchStmt](s) {
				tested[localName{s.Function, name}] = true
			}
		}
	}

	levels := map[*exectrace.Statement]importance{}
	for _, s := range code.Statements {
		levels[s] = importanceOf(code, s, declared)

		// Always show an assignment that copies server state into a variable that a condition uses. For example, "if
		// !serves" means little without "serves := kv.owns[shard]".
		feedsCondition := slices.ContainsFunc(s.Names, func(name string) bool {
			return tested[localName{s.Function, name}] && s.Assigns(name) != nil
		})
		isMinorAssignment := levels[s] == minor && is[*ast.AssignStmt](s)
		if isMinorAssignment && feedsCondition && slices.Contains(s.Names, firstName(s.Function.Recv)) {
			levels[s] = major
		}
	}
	return levels
}

// importanceOf rates a single statement. declared is the set of the names of the student's functions.
func importanceOf(code *exectrace.Code, s *exectrace.Statement, declared map[string]bool) importance {
	switch {
	case IsBoilerplate(s):
		return hidden
	case s.Tests, s.HasCases(), s.IsCase(), defersLock(s):
		return major
	case s.WritesField(), mayWait(code, s), is[*ast.GoStmt](s), s.Call("Start", "Submit") != nil:
		return major
	}

	switch n := s.Node.(type) {
	case *ast.DeferStmt:
		// The statements of a function literal have their own rows.
		if _, isLiteral := n.Call.Fun.(*ast.FuncLit); !isLiteral {
			return minor
		}
	case *ast.ExprStmt:
		// A call of one of the student's functions is minor, because the report shows the callee's statements anyway.
		if s.Calls == nil || declared[exectrace.Callee(s.Calls[0])] || s.Call("Encode") != nil {
			return minor
		}
		return major
	case *ast.AssignStmt, *ast.IncDecStmt, *ast.ReturnStmt:
		// Hide a statement inside a branch unless it makes a call, because the execution trace may list it although
		// the branch wasn't taken. The compiler may compute a small branch such as "if ok { n++ }" before the
		// condition, and may merge several returns into one.
		conditional := s.Parent != nil && s.Parent.Tests && !is[*ast.ForStmt](s.Parent)
		if !conditional || s.Calls != nil {
			return minor
		}
	case *ast.RangeStmt:
		return minor
	}
	return hidden
}

// findResults returns the set of statements that return a value from a function that sends an RPC, directly or through
// other functions. It omits a statement such as "return ck.send(args)", which the trace lists before it has a value.
func findResults(code *exectrace.Code) map[*exectrace.Statement]bool {
	senders := code.FunctionsReaching(sendsRPC)
	results := map[*exectrace.Statement]bool{}
	for _, s := range code.Statements {
		n, ok := s.Node.(*ast.ReturnStmt)
		returnsValue := ok && n.Results != nil
		if returnsValue && senders[s.Function.Name.Name] && !leadsToRPC(s, senders) {
			results[s] = true
		}
	}
	return results
}

// IsBoilerplate reports whether a statement only locks in the usual way, prints, or checks whether the server was killed,
// or belongs to the handout's Persister.
func IsBoilerplate(s *exectrace.Statement) bool {
	const namesInCall = 2 // the identifiers in rf.killed()
	onlyKilled := s.Call("killed") != nil && len(slices.DeleteFunc(slices.Clone(s.Names), isBoolean)) <= namesInCall
	receiver := s.Function.Recv
	inPersister := receiver != nil && types.ExprString(receiver.List[0].Type) == "*Persister"
	inStandardHelper := inPersister || s.Function.Name.Name == "killed" || s.InPrinter()
	locksAsUsual := usesLock(s) && !defersLock(s)
	return onlyKilled || inStandardHelper || locksAsUsual
}

func usesLock(s *exectrace.Statement) bool {
	return s.Call("Lock", "Unlock", "RLock", "RUnlock", "lock", "unlock") != nil
}

// defersLock reports whether s takes a lock when its function returns. That is usually a typo for Unlock, so a
// report must not hide the line.
func defersLock(s *exectrace.Statement) bool {
	return is[*ast.DeferStmt](s) && s.Call("Lock", "RLock", "lock") != nil
}

// InGetter reports whether s is in a function that only returns a value, possibly after a Lock and a deferred Unlock.
func InGetter(s *exectrace.Statement) bool {
	body := s.Function.Body.List
	if len(body) > 2 {
		if _, defers := body[1].(*ast.DeferStmt); defers {
			body = body[2:]
		}
	}
	_, returns := body[0].(*ast.ReturnStmt)
	return returns && s.Parent == nil
}

func isBoolean(name string) bool { return name == "true" || name == "false" }
