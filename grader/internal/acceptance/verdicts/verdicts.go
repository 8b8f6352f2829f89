package verdicts

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/raftlab/raftlab/internal/safewrite"
)

// A Result summarizes in one word how the grader judged a test program.
type Result string

const (
	Passes   Result = "passes"   // the program gets all points for what it implements
	Fails    Result = "fails"    // a test fails
	Advice   Result = "advice"   // all tests pass, but the report remarks on the bug without deducting points
	Missed   Result = "missed"   // no test notices the bug
	Rejected Result = "rejected" // the program is not graded
)

// Elsewhere is the Line of a Row if all reported lines are far from the planted bug.
const Elsewhere = "elsewhere"

// A Row records how the grader judged one test program. It is one line of testdata/verdicts.txt.
type Row struct {
	Program string
	Result  Result
	// Detail depends on Result. For Fails and Advice, it names the run that found the bug, as "part/test seed
	// property". For Passes, it lists the points for each part of the lab, and then the tests that made a remark.
	Detail string
	// Line records whether the report points at the planted bug. It is "file:line" if a reported line is near the bug,
	// "elsewhere" if all reported lines are far from it, and "no line" if the report has none. It is "" if the
	// location isn't checked, as for a panic.
	Line string
	// Rule is the name of the diagnosis rule that found the cause, or "" if the report names no cause.
	Rule string
	// Mark lists the places with their verbs, as in "raft/raft.go:42 assigns", and the omissions, as in "readPersist
	// omits rf.log". It is "" if the report has neither. A place need not be near the planted bug.
	Mark string
	// Also lists the further mistakes in the report, each with its rule and its mark, as in "old-reply raft/raft.go:42
	// assigns". It is "" if the report has none.
	Also string
	// Reason is a handwritten justification for an exception, such as a bug that no test finds.
	Reason string
}

func (r Row) String() string {
	line := fmt.Sprintf("%-52s %-8s %s", r.Program, r.Result, r.Detail)
	cause := r.Line
	if r.Rule != "" {
		cause += " (" + r.Rule + ")"
	}
	if cause != "" {
		line += " @ " + strings.TrimSpace(cause)
	}
	if r.Mark != "" {
		line += " ▶ " + r.Mark
	}
	if r.Also != "" {
		line += " ⊕ " + r.Also
	}
	if r.Reason != "" {
		line += "  # " + r.Reason
	}
	return strings.TrimSpace(line)
}

// Caught formats the Row.Detail for a run that violates a property.
func Caught(part, test string, seed uint64, property string) string {
	return fmt.Sprintf("%s/%s %d %s", part, test, seed, property)
}

// Run parses the test and the seed at the start of r.Detail. ok is false if Detail doesn't name a run.
func (r Row) Run() (part, test string, seed uint64, ok bool) {
	_, err := fmt.Sscan(r.Detail, &test, &seed)
	part, test, ok = strings.Cut(test, "/")
	return part, test, seed, ok && err == nil
}

// A Table has a row for each program. It is safe for concurrent use.
type Table struct {
	comment string // the lines before the first row
	mu      sync.Mutex
	rows    map[string]Row // by program name

	file   string     // the file that Update rewrites, or ""
	saving sync.Mutex // keeps an earlier text from overwriting a later one
}

// Parse reads a table. Each line is a comment, or a row as Row.String writes it.
func Parse(text string) (*Table, error) {
	t := &Table{rows: make(map[string]Row)}
	for i, line := range strings.Split(text, "\n") {
		row, reason, _ := strings.Cut(line, "#")
		row, also, _ := strings.Cut(row, "⊕")
		row, mark, _ := strings.Cut(row, "▶")
		row, cause, _ := strings.Cut(row, "@")
		named, rule, _ := strings.Cut(cause, "(")
		words := strings.Fields(row)
		if len(words) == 0 {
			line = strings.TrimSpace(line)
			if line != "" {
				t.comment += line + "\n"
			}
			continue
		}

		results := []Result{Passes, Fails, Advice, Missed, Rejected}
		if len(words) < 2 || !slices.Contains(results, Result(words[1])) {
			return nil, fmt.Errorf("line %d: expected a program and one of %v, found %q", i+1, results, line)
		}
		if _, twice := t.rows[words[0]]; twice {
			return nil, fmt.Errorf("line %d: %s has two rows. Remove one", i+1, words[0])
		}

		t.rows[words[0]] = Row{
			Program: words[0], Result: Result(words[1]), Detail: strings.Join(words[2:], " "),
			Line:   strings.TrimSpace(named),
			Rule:   strings.TrimSuffix(strings.TrimSpace(rule), ")"),
			Mark:   strings.TrimSpace(mark),
			Also:   strings.TrimSpace(also),
			Reason: strings.TrimSpace(reason),
		}
	}
	return t, nil
}

// String returns the table in its file format.
func (t *Table) String() string {
	var b strings.Builder
	b.WriteString(t.comment + "\n")
	for _, name := range t.Programs() {
		fmt.Fprintln(&b, t.Row(name))
	}
	return b.String()
}

// Programs returns the names of all rows, sorted.
func (t *Table) Programs() []string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Sorted(maps.Keys(t.rows))
}

// Row returns a program's row, or the zero Row.
func (t *Table) Row(program string) Row {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.rows[program]
}

// Accept decides whether the new row `got` may replace the program's current row, and returns the row to store. The
// parameter `ideal` is the result that the program should get, such as Fails for a program with a bug.
//
// Any other result is an error, unless it is a known exception: the current row has that same result, and a Reason.
// For the result Fails, the two rows must also have the same Detail.
func (t *Table) Accept(got Row, ideal Result) (Row, error) {
	if got.Result == ideal {
		return got, nil
	}

	old := t.Row(got.Program)
	sameVerdict := old.Result == got.Result && (got.Result != Fails || old.Detail == got.Detail)
	if !sameVerdict || old.Reason == "" {
		return old, fmt.Errorf("expected %q, but the verdict is\n%v\nFix the lab. If the verdict is right, "+
			"write this row into the table, and add # and the reason", ideal, got)
	}
	got.Reason = old.Reason
	return got, nil
}

// Check returns an error if the given row differs from the program's current row, or if Accept refuses it.
func (t *Table) Check(got Row, ideal Result) error {
	got, err := t.Accept(got, ideal)
	if old := t.Row(got.Program); err == nil && got != old {
		return fmt.Errorf("the verdict has changed. Run make verdicts, and read the diff:\n- %v\n+ %v", old, got)
	}
	return err
}

// Update stores the given row in the table, unless Accept returns an error. If the table was opened for updates, it
// rewrites the file at once, so that an interruption loses no finished row.
func (t *Table) Update(got Row, ideal Result) error {
	got, err := t.Accept(got, ideal)
	if err != nil {
		return err
	}
	t.mu.Lock()
	t.rows[got.Program] = got
	t.mu.Unlock()

	if t.file == "" {
		return nil
	}
	t.saving.Lock()
	defer t.saving.Unlock()
	return safewrite.Write(t.file, []byte(t.String()))
}

// Open reads a table from a file. If update is true, [Table.Update] writes to that file.
func Open(t testing.TB, file string, update bool) *Table {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	table, err := Parse(string(text))
	if err != nil {
		t.Fatalf("%s: %v", file, err)
	}

	if update {
		table.file = file
	}
	return table
}
