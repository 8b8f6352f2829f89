package debug

// This file parses and evaluates the conditions of the command "until", such as "S1.commitIndex > 3".

import (
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sandbox/host"
)

// A condition is the argument of the command "until". It compares a variable with a value, or tests whether the
// variable changed.
type condition struct {
	variable
	op   string // "changed", or a comparison such as "<="
	want string // the right side of a comparison
}

// operators lists the comparisons. Longer ones come first, so that "<=" is not parsed as "<".
var operators = []string{"==", "!=", "<=", ">=", "<", ">", "="}

// parseCondition parses a text such as "S1.commitIndex > 3" or "S2.role changed". On failure, it returns a message for
// the user.
func parseCondition(text string, state [][]host.Field) (condition, *i18n.Text) {
	if name, ok := strings.CutSuffix(strings.TrimSpace(text), " changed"); ok {
		v, err := parseVariable(name, state)
		return condition{variable: v, op: "changed"}, err
	}

	for _, op := range operators {
		if left, right, ok := cutOutsideQuotes(text, op); ok {
			v, err := parseVariable(left, state)
			return condition{variable: v, op: op, want: strings.TrimSpace(right)}, err
		}
	}

	t := i18n.Sprintf(
		"%q is not a condition; write it like S1.commitIndex > 3 or S2.role changed",
		"%q 不是条件，写法如 S1.commitIndex > 3 或 S2.role changed", text)
	return condition{}, &t
}

// holds reports whether the condition is true for the variable's value `got`. The search began at the value `initial`.
// It compares numerically if both sides are numbers, and as strings otherwise.
func (c condition) holds(initial, got string) bool {
	if c.op == "changed" {
		return got != initial
	}
	if !isValue(got) {
		return false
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
