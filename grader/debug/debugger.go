package debug

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sandbox/host"
	"github.com/raftlab/raftlab/internal/sim"
)

// A Debugger moves forward and backward through a recorded run, and inspects the servers at the current step. In each
// step, one server handles one event.
type Debugger struct {
	rec  *recording.Recording
	lang string

	// current is the number of steps executed so far. The current step is rec.Steps[current-1], and 0 means the start
	// of the run.
	current int
	// states[n][server] caches the variables of a server after n steps.
	states [][][]host.Field
	// elements caches the functions that read values inside fields, such as S1.log[2].
	elements map[variable]func(n int) string
	// names has the student's constants, by which values are shown. Conditions accept both a name and its number.
	names recording.Names
	// goroutines returns the locks and goroutines of a server after a step.
	goroutines func(step, server int) (string, error)
	// lastWhen is the result of the most recent "when" command. Repeating the command continues the search from the
	// step that it found.
	lastWhen whenResult
}

// A whenResult is a variable and the number of a step that set it.
type whenResult struct {
	variable variable
	step     int
}

// New returns a Debugger positioned after the last step of rec. The callback must return the locks and goroutine
// stacks of a server after the given number of steps.
func New(rec *recording.Recording, lang string, goroutines func(step, server int) (string, error)) *Debugger {
	return &Debugger{
		rec: rec, names: recording.NamesIn(rec.Program()), lang: lang, current: len(rec.Steps), goroutines: goroutines,
		elements: make(map[variable]func(int) string),
	}
}

// A command describes one of the debugger's commands.
type command struct {
	name, short, args string // the name, its abbreviation, and the syntax of the arguments
	help              i18n.Text
	run               func(d *Debugger, args string) string // returns the output; nil for quit
}

// commands lists the debugger's commands. The command "help" refers to this list, so the list is set by init to avoid
// an initialization cycle.
var commands []command

func init() {
	commands = []command{
		{
			name: "next", short: "n", args: "[N]",
			help: i18n.New("go N steps forward", "前进 N 步"),
			run:  func(d *Debugger, a string) string { return d.move(a, 1) },
		},
		{
			name: "back", short: "b", args: "[N]",
			help: i18n.New("go N steps back", "后退 N 步"),
			run:  func(d *Debugger, a string) string { return d.move(a, -1) },
		},
		{
			name: "jump", short: "j", args: "STEP|TIME|cause|failure",
			help: i18n.New("go to a step, to a time such as 1.2s, to the cause, or to the failure",
				"跳到某一步、某个时间（如 1.2s）、原因处或失败处"),
			run: (*Debugger).jump,
		},
		{
			name: "until", short: "u", args: "COND",
			help: i18n.New("go forward until a condition holds, such as S1.commitIndex > 3 or S2.role changed",
				"前进到条件成立，如 S1.commitIndex > 3 或 S2.role changed"),
			run: (*Debugger).until,
		},
		{
			name: "when", short: "w", args: "VAR",
			help: i18n.New("go back to the step that set a variable; repeat to go further back",
				"回到给变量赋值的那一步；重复则继续往前"),
			run: (*Debugger).when,
		},
		{
			name: "print", short: "p", args: "VAR,...",
			help: i18n.New(`show variables, such as S1.currentTerm, S1.log[3].Term or S1.data["key"]`,
				`显示变量，如 S1.currentTerm、S1.log[3].Term 或 S1.data["key"]`),
			run: (*Debugger).print,
		},
		{
			name: "state", short: "s", args: "[SERVER]",
			help: i18n.New("show all variables", "显示所有变量"),
			run:  (*Debugger).state,
		},
		{
			name: "messages", short: "m", args: "",
			help: i18n.New("list the messages in flight", "列出在途消息"),
			run:  func(d *Debugger, _ string) string { return d.messages() },
		},
		{
			name: "goroutines", short: "g", args: "SERVER",
			help: i18n.New("show what each goroutine waits for, and who holds locks",
				"显示每个 goroutine 在等什么，以及谁持有锁"),
			run: (*Debugger).stacks,
		},
		{
			name: "paths", short: "pa", args: "[SERVER [TIME] [all]]",
			help: i18n.New("show the statements of this step, or what a server or a client (C0) keeps doing",
				"显示这一步的语句，或某台服务器、某个客户端（C0）反复做的事"),
			run: (*Debugger).paths,
		},
		{
			name: "help", short: "h", args: "",
			help: i18n.New("list the commands", "列出命令"),
			run:  func(d *Debugger, _ string) string { return d.help() },
		},
		{
			name: "quit", short: "q", args: "",
			help: i18n.New("leave", "退出"),
			run:  nil,
		},
	}
}

// Do runs one or more commands, separated by semicolons, and returns their output. quit is true if a command ends the
// session.
func (d *Debugger) Do(line string) (out string, quit bool) {
	first, rest := cutCommand(line, d.values)
	out, quit = d.doOne(first)
	if quit || strings.TrimSpace(rest) == "" {
		return out, quit
	}
	more, quit := d.Do(rest)
	return out + more, quit
}

// Answer is like Do, but for a user who isn't at the prompt and can't see the current step. An unknown or empty command
// is an error, and the statements of a step get a heading that names the step.
func (d *Debugger) Answer(line string) (out string, quit bool, err error) {
	first, rest := cutCommand(line, d.values)
	name, args, _ := strings.Cut(strings.TrimSpace(first), " ")
	c := findCommand(name)
	if c == nil {
		return "", false, i18n.Errorf("the debugger has no command %q. Its command help lists them",
			"调试器没有命令 %q。它的 help 命令会列出所有命令", name)
	}

	out, quit = d.doOne(first)
	if c.name == "paths" && args == "" && d.current > 0 {
		heading, _, _ := strings.Cut(d.formatStep(), "\n")
		out = heading + "\n" + out
	}
	if quit || strings.TrimSpace(rest) == "" {
		return out, quit, nil
	}
	more, quit, err := d.Answer(rest)
	return out + more, quit, err
}

// findCommand returns the command with a name or an abbreviation, or nil.
func findCommand(name string) *command {
	for i, c := range commands {
		if strings.EqualFold(name, c.name) || strings.EqualFold(name, c.short) {
			return &commands[i]
		}
	}
	return nil
}

func (d *Debugger) doOne(line string) (out string, quit bool) {
	name, args, _ := strings.Cut(strings.TrimSpace(line), " ")
	if name == "" {
		name = "next"
	}

	c := findCommand(name)
	switch {
	case c == nil:
		return d.formatLine("there is no command %q; help lists them", "没有命令 %q；help 会列出命令", name), false
	case c.run == nil:
		return "", true
	}
	return c.run(d, strings.TrimSpace(args)), false
}

// Prompt returns the input prompt, which shows the current step, the number of steps and the virtual time.
func (d *Debugger) Prompt() string {
	return fmt.Sprintf("%d/%d %s> ", d.current, len(d.rec.Steps), formatTime(d.now()))
}

// Complete completes the last word of an input line to a command or a variable. It returns the whole line for each
// candidate.
func (d *Debugger) Complete(line string) []string {
	i := strings.LastIndexAny(line, " ,") + 1
	word, head := line[i:], line[:i]

	var words []string
	if strings.TrimSpace(head) == "" {
		for _, c := range commands {
			words = append(words, c.name)
		}
	}
	for server, fields := range d.values() {
		for _, f := range fields {
			words = append(words, fmt.Sprintf("S%d.%s", server, f.Name))
		}
	}

	var out []string
	for _, w := range words {
		if word != "" && len(w) > len(word) && strings.EqualFold(w[:len(word)], word) {
			out = append(out, head+w)
		}
	}
	return out
}

// formatLine formats a message in the debugger's language, and appends a newline.
func (d *Debugger) formatLine(en, zh string, args ...any) string {
	return i18n.Sprintf(en, zh, args...).In(d.lang) + "\n"
}

func (d *Debugger) now() sim.Time {
	if d.current == 0 {
		return 0
	}
	return d.rec.Steps[d.current-1].Time
}

// values returns the variables of all servers after the current step.
func (d *Debugger) values() [][]host.Field { return d.valuesAt(d.current) }

// valuesAt returns the variables of all servers after n steps.
func (d *Debugger) valuesAt(n int) [][]host.Field {
	if d.states == nil {
		d.states = make([][][]host.Field, len(d.rec.Steps)+1)
	}
	if d.states[n] == nil {
		if n > 0 && d.states[n-1] != nil {
			d.states[n] = d.rec.Apply(d.states[n-1], n-1)
		} else {
			d.states[n] = d.rec.State(n)
		}
	}
	return d.states[n]
}

// move implements the commands "next" (direction 1) and "back" (direction -1). arg is an optional number of steps.
func (d *Debugger) move(arg string, direction int) string {
	n := 1
	if arg != "" {
		var err error
		n, err = strconv.Atoi(arg)
		if err != nil || n < 1 {
			return d.formatLine("expected a number of steps, found %q", "应为步数，实为 %q", arg)
		}
	}
	return d.goTo(d.current + direction*n)
}

// goTo moves to step n, limited to the range of the run, and returns that step's description.
func (d *Debugger) goTo(n int) string {
	d.current = min(max(n, 0), len(d.rec.Steps))
	return d.Here()
}

func (d *Debugger) jump(arg string) string {
	if strings.HasPrefix("failure", strings.ToLower(arg)) {
		return d.goTo(d.failingStep())
	}
	if strings.EqualFold(arg, "cause") {
		return d.goTo(d.openingStep())
	}

	if t, precision, ok := parseTime(arg); ok {
		return d.goTo(d.stepAt(t, precision))
	}
	n, err := strconv.Atoi(strings.TrimPrefix(arg, "#"))
	if err != nil {
		return d.formatLine("expected a step, a time such as 1.2s, cause or failure, found %q",
			"应为步号、时间（如 1.2s）、cause 或 failure，实为 %q", arg)
	}
	return d.goTo(n)
}

func (d *Debugger) until(arg string) string {
	c, problem := parseCondition(arg, d.values())
	if problem != nil {
		return problem.In(d.lang) + "\n"
	}

	if c.selectors == "" {
		c.want = d.names.Value(c.field, c.want)
	}

	initial := d.valueAt(c.variable, d.current)
	for n := d.current + 1; n <= len(d.rec.Steps); n++ {
		value := d.valueAt(c.variable, n)
		if initial == host.Unknown || value == host.Unknown {
			return d.formatValue(host.Unknown) + "\n"
		}
		if c.holds(initial, value) {
			return d.goTo(n)
		}
	}
	return d.formatLine("%s does not happen after this step", "这一步之后不会出现 %s", arg)
}

func (d *Debugger) print(arg string) string {
	var b strings.Builder
	for more := true; more; {
		var text string
		text, arg, more = cutOutsideQuotes(arg, ",")
		v, problem := parseVariable(text, d.values())
		if problem != nil {
			return problem.In(d.lang) + "\n"
		}
		fmt.Fprintf(&b, "%v = %s\n", v, d.formatValueOf(v, d.valueAt(v, d.current)))
	}
	return b.String()
}

// parseServer parses "S1" or "1", and reports whether that server exists.
func (d *Debugger) parseServer(arg string) (int, bool) {
	n, err := strconv.Atoi(strings.TrimLeft(arg, "Ss"))
	return n, err == nil && n >= 0 && n < d.rec.Servers()
}

func (d *Debugger) badServerMessage(arg string) string {
	return d.formatLine("expected a server from S0 to S%d, found %q",
		"应为 S0 到 S%d 中的服务器，实为 %q", d.rec.Servers()-1, arg)
}

func (d *Debugger) state(arg string) string {
	only, ok := d.parseServer(arg)
	if arg != "" && !ok {
		return d.badServerMessage(arg)
	}

	var b strings.Builder
	for server, fields := range d.values() {
		if arg != "" && server != only {
			continue
		}
		fmt.Fprintf(&b, "S%d\n", server)
		if fields == nil {
			fmt.Fprintf(&b, "  %s\n", d.formatValue(""))
		}

		var names []string
		for _, f := range fields {
			names = append(names, f.Name)
		}
		fields = slices.DeleteFunc(slices.Clone(fields), func(f host.Field) bool { return repeatsRaft(f.Name, names) })

		nameWidth := 0
		for _, f := range fields {
			nameWidth = max(nameWidth, len(f.Name))
		}
		for _, f := range fields {
			fmt.Fprintf(&b, "  %-*s  %s\n", nameWidth, f.Name, d.names.Of(f.Name, f.Value))
		}
	}
	return b.String()
}

func (d *Debugger) messages() string {
	all := d.rec.InFlight(d.current)
	if len(all) == 0 {
		return d.formatLine("no messages are in flight", "没有在途消息")
	}
	var b strings.Builder
	for _, m := range all {
		fmt.Fprintf(&b, "%s  %s → %s  %s  %s\n",
			formatTime(m.Sent), d.nodeName(m.From), d.nodeName(m.To), m.What.In(d.lang), m.Detail)
	}
	return b.String()
}

// stacks implements the command "goroutines".
func (d *Debugger) stacks(arg string) string {
	server, ok := d.parseServer(arg)
	if !ok {
		return d.badServerMessage(arg)
	}

	text, err := d.goroutines(d.current, server)
	if err != nil {
		return err.Error() + "\n"
	}
	if text == "" {
		return d.formatValue("") + "\n"
	}

	// Hide the goroutine that produced the stack dump, since it is not part of the student's program.
	blocks := slices.DeleteFunc(strings.Split(strings.TrimSpace(text), "\n\n"), func(s string) bool {
		return strings.Contains(s, "guest.(*server).dump(")
	})
	return strings.Join(d.mergeEqualStacks(blocks), "\n\n") + "\n"
}

// stackIdentity matches the goroutine IDs and waiting times in a stack trace. They are ignored when stacks are
// compared.
var stackIdentity = regexp.MustCompile(`goroutine \d+|, \d+ minutes`)

// mergeEqualStacks removes duplicate stack traces, and puts the number of goroutines above each trace that had
// duplicates.
func (d *Debugger) mergeEqualStacks(stacks []string) (folded []string) {
	counts := map[string]int{}
	for _, stack := range stacks {
		key := stackIdentity.ReplaceAllString(stack, "")
		if counts[key] == 0 {
			folded = append(folded, stack)
		}
		counts[key]++
	}

	for i, stack := range folded {
		if n := counts[stackIdentity.ReplaceAllString(stack, "")]; n > 1 {
			folded[i] = d.formatLine("%d goroutines like this one:", "%d 个这样的 goroutine：", n) + stack
		}
	}
	return folded
}

func (d *Debugger) help() string {
	var b strings.Builder
	for _, c := range commands {
		fmt.Fprintf(&b, "  %-32s %s\n", c.name+", "+c.short+" "+c.args, c.help.In(d.lang))
	}
	b.WriteString("\n" + d.formatLine("An empty line runs the command next. A semicolon separates commands. The Tab key completes commands and variables.", "空行等于 next。多条命令用分号分隔。Tab 键补全命令和变量。"))
	return b.String()
}

func (d *Debugger) nodeName(node int) string { return check.ShortName(node, d.rec.Servers()) }

// Here describes the current step: the event that triggered it, the variables that it changed, and its effects.
func (d *Debugger) Here() string { return d.formatStep() + d.formatVerdict() }

// formatVerdict returns the text that is printed below the current step of a failed run. At the failing step and at
// the last step, the text describes the failure and its cause. At the step that caused the failure, it describes only
// the cause. At all other steps, it is empty.
func (d *Debugger) formatVerdict() (text string) {
	f := d.rec.Test.Failure
	if f == nil || d.current == 0 {
		return ""
	}

	failed := d.current == d.failingStep() || d.current == len(d.rec.Steps)
	if failed {
		text += d.formatFailure()
	}
	if f.Cause != nil && !f.Cause.What.IsZero() && (failed || d.current == d.causeStep()) {
		text += d.formatCause()
	}
	return text
}

func formatTime(t sim.Time) string { return fmt.Sprintf("%.6f s", float64(t)/1e9) }
