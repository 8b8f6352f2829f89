package debug

// This file parses and evaluates the variables and conditions in debugger commands, such as "S1.commitIndex > 3". In
// all functions, state[i] contains the fields of server i, or nil if that server is stopped. All values are formatted
// as text.

import (
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/sandbox/host"
)

// A variable is a field of a server, such as S1.commitIndex or S1.nextIndex[2].
type variable struct {
	server int
	field  string
	index  int // the index of a list element, or -1 for the whole field
}

func (v variable) String() string {
	s := "S" + strconv.Itoa(v.server) + "." + v.field
	if v.index >= 0 {
		s += "[" + strconv.Itoa(v.index) + "]"
	}
	return s
}

// parseVariable parses a name such as "S1.commitIndex" and looks it up in the servers' state, ignoring case. On
// failure, it returns a message for the user.
func parseVariable(text string, state [][]host.Field) (variable, *i18n.Text) {
	text = strings.TrimSpace(text)
	fail := func(t i18n.Text) (variable, *i18n.Text) { return variable{}, &t }

	head, field, ok := strings.Cut(text, ".")
	n, err := strconv.Atoi(strings.TrimLeft(head, "Ss"))
	if !ok || err != nil {
		return fail(i18n.Sprintf("%q is not a variable; write it like S1.commitIndex",
			"%q 不是变量，写法如 S1.commitIndex", text))
	}
	if n < 0 || n >= len(state) {
		return fail(i18n.Sprintf("there is no server %d; the servers are S0 to S%d",
			"没有服务器 %d，服务器是 S0 到 S%d", n, len(state)-1))
	}

	v := variable{server: n, index: -1}
	if name, rest, ok := strings.Cut(field, "["); ok {
		i, err := strconv.Atoi(strings.TrimSuffix(rest, "]"))
		if err != nil || i < 0 {
			return fail(i18n.Sprintf("%q has no number between the brackets", "%q 的方括号里不是数字", text))
		}
		field = name
		v.index = i
	}

	// Search all servers for the field, because the named server has no fields while it is stopped.
	for _, fields := range state {
		for _, f := range fields {
			if strings.EqualFold(f.Name, field) {
				v.field = f.Name
				return v, nil
			}
		}
	}

	v.field = closestField(field, state)
	if v.field != "" {
		return v, nil
	}
	return fail(i18n.Sprintf("no server has a variable %q; state lists them",
		"没有服务器有变量 %q；state 会列出变量", field))
}

// closestField resolves a name that matches no field exactly. It returns the shortest field name that matches loosely,
// or "".
//
// Users copy names from reports, which follow the source code and may differ from the debugger's names. For example,
// "log" matches the field "Raft.log", and "log.entries" matches a field "log" whose value is a whole struct.
func closestField(name string, state [][]host.Field) (closest string) {
	for _, f := range slices.Concat(state...) {
		fits := strings.HasSuffix(f.Name, "."+name) || strings.HasSuffix(name, "."+f.Name) ||
			(strings.HasPrefix(name, f.Name+".") && strings.HasPrefix(f.Value, "{"))
		if fits && (closest == "" || len(f.Name) < len(closest)) {
			closest = f.Name
		}
	}
	return closest
}

// value returns the variable's value. It returns "" if the server is stopped or the index is out of range.
func (v variable) value(state [][]host.Field) string {
	for _, f := range state[v.server] {
		if f.Name != v.field {
			continue
		}
		if v.index < 0 {
			return f.Value
		}
		if elems := splitElements(f.Value); v.index < len(elems) {
			return elems[v.index]
		}
	}
	return ""
}

// splitElements splits a formatted list into its top-level elements.
// For example, [1 {2 "a b"}] has the elements 1 and {2 "a b"}.
func splitElements(list string) []string {
	list = strings.TrimSuffix(strings.TrimPrefix(list, "["), "]")
	var out []string
	depth := 0
	quoted := false
	from := 0

	for i, r := range list {
		switch {
		case r == '"' && (i == 0 || list[i-1] != '\\'):
			quoted = !quoted
		case quoted:
		case strings.ContainsRune("[{", r):
			depth++
		case strings.ContainsRune("]}", r):
			depth--
		case r == ' ' && depth == 0:
			out = append(out, list[from:i])
			from = i + 1
		}
	}

	if from < len(list) {
		out = append(out, list[from:])
	}
	return out
}

// A condition is the argument of the command "until". It compares a variable with a value, or tests whether the
// variable changed.
type condition struct {
	variable
	op      string // "changed", or a comparison such as "<="
	want    string // the right side of a comparison
	initial string // for "changed", the variable's value when the condition was parsed
}

// operators lists the comparisons. Longer ones come first, so that "<=" is not parsed as "<".
var operators = []string{"==", "!=", "<=", ">=", "<", ">", "="}

// parseCondition parses a text such as "S1.commitIndex > 3" or "S2.role changed". On failure, it returns a message for
// the user.
func parseCondition(text string, state [][]host.Field) (condition, *i18n.Text) {
	if name, ok := strings.CutSuffix(strings.TrimSpace(text), " changed"); ok {
		v, err := parseVariable(name, state)
		return condition{variable: v, op: "changed", initial: v.valueUnlessError(err, state)}, err
	}

	for _, op := range operators {
		if left, right, ok := strings.Cut(text, op); ok {
			v, err := parseVariable(left, state)
			return condition{variable: v, op: op, want: strings.TrimSpace(right)}, err
		}
	}

	t := i18n.Sprintf(
		"%q is not a condition; write it like S1.commitIndex > 3 or S2.role changed",
		"%q 不是条件，写法如 S1.commitIndex > 3 或 S2.role changed", text)
	return condition{}, &t
}

func (v variable) valueUnlessError(err *i18n.Text, state [][]host.Field) string {
	if err != nil {
		return ""
	}
	return v.value(state)
}

// holds reports whether the condition is true in the given state. It compares numerically if both sides are numbers,
// and as strings otherwise.
func (c condition) holds(state [][]host.Field) bool {
	got := c.value(state)
	if c.op == "changed" {
		return got != c.initial
	}
	if got == "" {
		return false // the server isn't running
	}

	order := strings.Compare(strings.Trim(got, `"`), strings.Trim(c.want, `"`))
	a, errA := strconv.ParseFloat(got, 64)
	b, errB := strconv.ParseFloat(c.want, 64)
	if errA == nil && errB == nil {
		order = 0
		if a < b {
			order = -1
		} else if a > b {
			order = 1
		}
	}

	switch c.op {
	case "!=":
		return order != 0
	case "<":
		return order < 0
	case ">":
		return order > 0
	case "<=":
		return order <= 0
	case ">=":
		return order >= 0
	}
	return order == 0
}
