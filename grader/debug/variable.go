package debug

// This file parses and reads the variables in debugger commands. In all functions, state[i] contains the fields of
// server i, or nil if that server is stopped. All values are formatted as text.

import (
	"context"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sandbox/host"
)

// A variable is a field of a server, or a value inside a field, such as S1.commitIndex or S1.log[2].Term.
type variable struct {
	server    int
	field     string
	selectors string // the text after the field's name, such as "[2].Term"; "" for the whole field
}

func (v variable) String() string { return "S" + strconv.Itoa(v.server) + "." + v.field + v.selectors }

// selector matches one step into a value: [2], ["key"], [true] or .Term.
var selector = regexp.MustCompile(`\[\s*(` + quoted + `|-?\d+|true|false)\s*\]|\.([\pL\d_]+)`)

// path returns the field's name followed by the text inside each selector.
func (v variable) path() []string {
	path := []string{v.field}
	for _, m := range selector.FindAllStringSubmatch(v.selectors, -1) {
		text := m[1] + m[2]
		if key, err := strconv.Unquote(text); err == nil {
			text = key
		}
		path = append(path, text)
	}
	return path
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

	v := variable{server: n}
	if i := strings.Index(field, "["); i >= 0 {
		field, v.selectors = field[:i], field[i:]
	}
	if selector.ReplaceAllString(v.selectors, "") != "" {
		return fail(i18n.Sprintf(`%q is not an element; write it like S1.log[3].Term or S1.data["key"]`,
			`%q 不是元素，写法如 S1.log[3].Term 或 S1.data["key"]`, text))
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
	if inner, ok := strings.CutPrefix(field, v.field+"."); ok && v.selectors != "" {
		// The user wrote log.entries[2], and the field is the whole struct "log".
		v.selectors = "." + inner + v.selectors
	}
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

// valueIn returns the variable's value as far as the text of its field shows it, or "" if the server is stopped.
func (v variable) valueIn(state [][]host.Field) string {
	if v.selectors != "" && state[v.server] != nil {
		return host.ElementInText(state[v.server], v.path())
	}
	for _, f := range state[v.server] {
		if f.Name == v.field {
			return f.Value
		}
	}
	return ""
}

// valueAt returns the value of v after n steps, or "" if its server is stopped.
func (d *Debugger) valueAt(v variable, n int) string {
	if v.selectors == "" {
		return v.valueIn(d.valuesAt(n))
	}
	if d.elements[v] == nil {
		d.elements[v] = d.rec.Element(context.Background(), v.server, v.path()...)
	}
	return d.elements[v](n)
}

// nonValues describes the results of valueAt that are not values.
var nonValues = map[string]i18n.Text{
	"":          i18n.New("(stopped)", "（已停止）"),
	host.Absent: i18n.New("(no such element)", "（没有这个元素）"),
	host.Unknown: i18n.New("(unknown in a failure that an older grade saved; debug your folder instead)",
		"（旧版 grade 保存的失败里读不到这个值；请直接调试你的文件夹）"),
}

func isValue(text string) bool { return nonValues[text].IsZero() }

// formatValue returns a result of valueAt as the user sees it.
func (d *Debugger) formatValue(text string) string {
	if isValue(text) {
		return text
	}
	return nonValues[text].In(d.lang)
}

// formatValueOf is like formatValue, but prefers the student's name for a value of v, such as "leader" for 2.
func (d *Debugger) formatValueOf(v variable, text string) string {
	if v.selectors == "" {
		text = d.names.Of(v.field, text)
	}
	return d.formatValue(text)
}
