package acceptance

// This file reads the syntax of statements for places_verbs_test.go. It has no types, so it knows functions by name.

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// headerOf returns the syntax nodes of a statement, without its body and without the bodies of function literals.
func headerOf(s ast.Stmt) (nodes []ast.Node) {
	var parts []ast.Node
	switch s := s.(type) {
	case *ast.SelectStmt:
		for _, clause := range s.Body.List {
			if comm := clause.(*ast.CommClause).Comm; comm != nil {
				parts = append(parts, comm)
			}
		}
	case *ast.CaseClause:
		for _, e := range s.List {
			parts = append(parts, e)
		}
	case *ast.CommClause:
	default:
		parts = []ast.Node{s}
	}

	for _, part := range parts {
		ast.Inspect(part, func(n ast.Node) bool {
			_, isBody := n.(*ast.BlockStmt)
			_, isIf := n.(*ast.IfStmt)
			if n == nil || isBody || (isIf && n != s) { // the other if statement is an "else if"
				return false
			}
			nodes = append(nodes, n)
			return true
		})
	}
	return nodes
}

// withCallees adds the syntax nodes of all of the student's functions that the nodes call, directly or not.
func (t rawTrace) withCallees(nodes []ast.Node) []ast.Node {
	added := map[*ast.FuncDecl]bool{}
	for done := 0; done < len(nodes); {
		callees := calleesOf(nodes[done:])
		done = len(nodes)
		for _, s := range t.Statements {
			if !added[s.Function] && slices.Contains(callees, s.Function.Name.Name) {
				added[s.Function] = true
				nodes = slices.AppendSeq(nodes, ast.Preorder(s.Function.Body))
			}
		}
	}
	return nodes
}

func calleeOf(call *ast.CallExpr) string {
	name := types.ExprString(call.Fun)
	return name[strings.LastIndexByte(name, '.')+1:]
}

func calleesOf(nodes []ast.Node) (names []string) {
	for _, n := range nodes {
		if call, ok := n.(*ast.CallExpr); ok {
			names = append(names, calleeOf(call))
		}
	}
	return names
}

func calls(body ast.Node, function string) bool {
	return slices.Contains(calleesOf(slices.Collect(ast.Preorder(body))), function)
}

// hasEffect reports whether a statement calls, sends or assigns to more than a local variable. The compiler may
// compute any other statement before the condition that guards it.
func hasEffect(s ast.Stmt) bool {
	isShared := func(e ast.Expr) bool {
		_, isLocal := e.(*ast.Ident)
		return !isLocal
	}
	switch s := s.(type) {
	case *ast.ExprStmt, *ast.GoStmt, *ast.SendStmt:
		return true
	case *ast.AssignStmt:
		return slices.ContainsFunc(s.Lhs, isShared)
	case *ast.IncDecStmt:
		return isShared(s.X)
	}
	return false
}

var (
	writesArgument = regexp.MustCompile(`^(Decode|copy|delete|clear|(Store|Add|Swap|CompareAndSwap)U?[iI]nt\d+)$`)
	writesReceiver = regexp.MustCompile(`^(Store|Add|Swap|CompareAndSwap)$`)
)

// targetsOf returns the variables to which the nodes assign, such as "rf.log". The field of a struct literal has the form
// "Args.Term".
func (t rawTrace) targetsOf(nodes []ast.Node) (targets []string) {
	for _, n := range nodes {
		switch n := n.(type) {
		case *ast.AssignStmt:
			for _, e := range n.Lhs {
				targets = append(targets, variableOf(e))
			}
		case *ast.IncDecStmt:
			targets = append(targets, variableOf(n.X))
		case *ast.CallExpr:
			if method, ok := n.Fun.(*ast.SelectorExpr); ok && writesReceiver.MatchString(method.Sel.Name) {
				targets = append(targets, variableOf(method.X))
			} else if len(n.Args) > 0 && writesArgument.MatchString(calleeOf(n)) {
				targets = append(targets, variableOf(n.Args[0]))
			}
		case *ast.CompositeLit:
			targets = append(targets, t.fieldsOf(n)...)
		}
	}
	return targets
}

func (t rawTrace) fieldsOf(literal *ast.CompositeLit) (fields []string) {
	name := "" // an element of a slice literal need not repeat its type
	if literal.Type != nil {
		name = types.ExprString(literal.Type)
		name = name[strings.LastIndexByte(name, '.')+1:]
	}
	for i, element := range literal.Elts {
		if pair, ok := element.(*ast.KeyValueExpr); ok {
			fields = append(fields, strings.TrimPrefix(name+"."+types.ExprString(pair.Key), "."))
		} else if i < len(t.Structs[name]) {
			fields = append(fields, name+"."+t.Structs[name][i].Name)
		}
	}
	return fields
}

// variableOf returns the source of an expression without "&" and without final indexes: "rf.next" for &rf.next[i].
func variableOf(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.IndexExpr:
		return variableOf(e.X)
	case *ast.SliceExpr:
		return variableOf(e.X)
	case *ast.UnaryExpr:
		return variableOf(e.X)
	}
	return types.ExprString(e)
}

// holds reports whether the value of e includes a variable, as in State{Log: rf.log}, but not in len(rf.log).
func holds(e ast.Expr, variable string) bool {
	switch e := e.(type) {
	case *ast.CompositeLit:
		return slices.ContainsFunc(e.Elts, func(e ast.Expr) bool { return holds(e, variable) })
	case *ast.KeyValueExpr:
		return holds(e.Value, variable)
	case *ast.UnaryExpr:
		return holds(e.X, variable)
	}
	return types.ExprString(e) == variable
}

func channelsOf(nodes []ast.Node) (channels []string) {
	for _, n := range nodes {
		if send, ok := n.(*ast.SendStmt); ok {
			channels = append(channels, variableOf(send.Chan))
		}
	}
	return channels
}

// stringArgumentsOf returns the string literals that the nodes pass to calls. They include the names of RPCs.
func stringArgumentsOf(nodes []ast.Node) (texts []string) {
	for _, n := range nodes {
		call, ok := n.(*ast.CallExpr)
		if !ok {
			continue
		}
		for _, e := range call.Args {
			if text, err := strconv.Unquote(types.ExprString(e)); err == nil {
				texts = append(texts, text)
			}
		}
	}
	return texts
}

// includesObject reports whether a place's object is among the names. A long object is cut, and ends with "…".
func includesObject(names []string, object string) bool {
	prefix, isCut := strings.CutSuffix(object, "…")
	return slices.ContainsFunc(names, func(name string) bool {
		return name == object || (isCut && strings.HasPrefix(name, prefix))
	})
}

// A sourceSpan is a range of the source code.
type sourceSpan struct{ from, to token.Pos }

func spanOf(n ast.Node) sourceSpan { return sourceSpan{n.Pos(), n.End()} }

func (s sourceSpan) contains(n ast.Node) bool { return s.from <= n.Pos() && n.Pos() < s.to }

// dependentCode returns the parts of a function that run for only one outcome of a condition. It returns nil if s is no
// condition.
func dependentCode(s ast.Stmt, function *ast.FuncDecl) (spans []sourceSpan) {
	switch s := s.(type) {
	case *ast.CaseClause:
		return []sourceSpan{{s.Colon, s.End()}}
	case *ast.ForStmt:
		return []sourceSpan{spanOf(s.Body)}
	case *ast.IfStmt:
		spans = []sourceSpan{spanOf(s.Body), {s.Body.End(), s.End()}}
		if exitsEarly(s.Body) || exitsEarly(s.Else) {
			spans = append(spans, sourceSpan{s.End(), endOfBlock(s, function)})
		}
	}
	return spans
}

// exitsEarly reports whether a branch, which may be nil, ends with return, break, continue or goto.
func exitsEarly(branch ast.Stmt) bool {
	block, ok := branch.(*ast.BlockStmt)
	if !ok || len(block.List) == 0 {
		return false
	}
	switch block.List[len(block.List)-1].(type) {
	case *ast.ReturnStmt, *ast.BranchStmt:
		return true
	}
	return false
}

// endOfBlock returns the end of the innermost block or case around s.
func endOfBlock(s ast.Stmt, function *ast.FuncDecl) (end token.Pos) {
	for n := range ast.Preorder(function) {
		switch n.(type) {
		case *ast.BlockStmt, *ast.CaseClause, *ast.CommClause:
			if spanOf(n).contains(s) {
				end = n.End()
			}
		}
	}
	return end
}
