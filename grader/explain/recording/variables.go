package recording

// This file presents the student's variables from a Recording in two forms: their whole history, for the HTML replay,
// and a table of their values at the time of a failure, for reports.

import (
	"context"
	"go/ast"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/sampler"
	"github.com/raftlab/raftlab/grader/explain/internal/scan"
	"github.com/raftlab/raftlab/grader/explain/internal/timeline"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/roles"
	"github.com/raftlab/raftlab/internal/sandbox/host"
	"github.com/raftlab/raftlab/internal/sim"
)

// Variables is the history of the student's variables during a run, both in memory and on disk.
type Variables struct {
	// Fields lists the names of the variables.
	Fields []string `json:"fields"`

	// Values lists each distinct value once, formatted as text. Values[0] is "", which stands for no value.
	Values []string `json:"values"`

	// Memory lists the changes of the variables in memory. Disk lists the values that the servers persisted. Both are
	// in chronological order.
	Memory []VariableChange `json:"memory"`
	Disk   []VariableChange `json:"disk"`

	// Constants has the names that the student's code uses for values, by field and then by value. For example,
	// Constants["role"]["2"] may be "leader".
	Constants map[string]map[string]string `json:"constants,omitempty"`

	// Logs lists the changes of the Raft logs. Only [Recording.VariablesWithLogs] sets it.
	Logs []roles.LogChange `json:"logs,omitempty"`
}

// A VariableChange is a new value of a variable. Its elements are, in order:
//
//   - the index in the run's trace of the event at which the value takes effect
//   - the server's ID
//   - the variable's index in Variables.Fields
//   - the value's index in Variables.Values
type VariableChange [4]int

// A stringTable assigns consecutive indexes to distinct strings.
type stringTable struct {
	list    []string
	indexes map[string]int
}

// intern returns the index of text, and adds it to the table if it is new.
func (t *stringTable) intern(text string) int {
	n, ok := t.indexes[text]
	if !ok {
		n = len(t.list)
		t.indexes[text] = n
		t.list = append(t.list, text)
	}
	return n
}

// Variables returns the history of the variables for the HTML replay, or nil if no variables were recorded.
func (r *Recording) Variables() (*Variables, error) {
	fields := stringTable{indexes: make(map[string]int)}
	values := stringTable{indexes: make(map[string]int)}
	none := values.intern("")
	v := &Variables{Disk: []VariableChange{}}
	for _, s := range r.Steps {
		if s.Down {
			for field := range fields.list {
				v.Memory = append(v.Memory, VariableChange{s.record, s.Server, field, none})
			}
		}
		for _, c := range s.Changes {
			v.Memory = append(v.Memory, VariableChange{s.record, s.Server, fields.intern(c.Field), values.intern(c.After)})
		}
	}
	if len(fields.list) == 0 {
		return nil, nil
	}

	trace, err := r.Outcome.Trace.Encode()
	if err != nil {
		return nil, err
	}
	saved := scan.FindSavedFields(r.program.Sources())
	messages := timeline.MessagesOf(r.program)
	record := -1
	_, _, err = sim.WalkTrace(trace, func(rec *sim.Record) error {
		record++
		if rec.Kind != sim.RecSave {
			return nil
		}
		for _, f := range saved.Named(messages.Values(rec.Data)) {
			if field, ok := fields.indexes[f.Name]; ok {
				v.Disk = append(v.Disk, VariableChange{record, rec.Node, field, values.intern(f.Value.Text)})
			}
		}
		return nil
	})
	v.Fields = fields.list
	v.Values = values.list
	v.nameValues(NamesIn(r.program))
	return v, err
}

// nameValues fills in v.Constants for the values that occur in the run.
func (v *Variables) nameValues(names Names) {
	v.Constants = map[string]map[string]string{}
	for _, change := range slices.Concat(v.Memory, v.Disk) {
		field, value := v.Fields[change[2]], v.Values[change[3]]
		if known := names.add(v.Constants[field], field, value); known != nil {
			v.Constants[field] = known
		}
	}
}

// recentWindow is how far before a failure the variables are examined. The cause usually lies within this period.
const recentWindow = sim.Second

// justBefore is the period before a failure in which a change makes a variable more relevant.
const justBefore = recentWindow / 5

// A run is expensive if it takes more than expensiveRun loop iterations. A correct server should never need so many.
const expensiveRun = 20_000_000

// FindState repeats a failing run and returns the variables of all servers at the moment of
// the failure. The result is nil if there is nothing to show.
func FindState(ctx context.Context, p *grader.Program, t *grader.TestResult) ([]grader.StateRow, error) {
	f := t.Failure
	if f.Property == string(check.Work) {
		return nil, nil // the run exceeded its limit on computation, so repeating it would be slow
	}

	from := f.Time - recentWindow
	for _, run := range t.Runs {
		if run.Seed == f.Seed && run.Fuel > expensiveRun {
			// This run computes a lot, which makes recording its variables slow. So record a shorter period.
			from = f.Time - recentWindow/100
		}
	}

	rec, err := recordFailure(ctx, p, t, max(0, from))
	if err != nil {
		return nil, err
	}
	return rec.FailureState(f), nil
}

// SampleState is like [FindState], but several times faster, because it reads the variables only at the failure and
// shortly before it. StateRow.Changed is therefore not exact: it is the failure's time if the two readings differ.
func SampleState(ctx context.Context, p *grader.Program, t *grader.TestResult) ([]grader.StateRow, error) {
	f, run := t.Failure, t.FailingRun()
	if f.Property == string(check.Work) {
		return nil, nil // as in FindState
	}

	test, err := p.Lab().Test(t.Part, t.Name)
	if err != nil {
		return nil, err
	}

	s := sampler.New(test.Servers, f.Time-justBefore, f.Time)
	p.Rerun(ctx, grader.Rerun{
		Test: test, Run: &run, Watch: s.Watch, Done: s.Done,
		Wrap: func(servers sim.Factory, _ func() int64) sim.Factory { return s.Wrap(servers) },
	})

	earlier, rows := stateRows(s.Earlier, Names{}), stateRows(s.Last, NamesIn(p))
	for i, row := range rows {
		isSame := func(old grader.StateRow) bool { return old.Field == row.Field && slices.Equal(old.Values, row.Values) }
		if !slices.ContainsFunc(earlier, isSame) {
			rows[i].Changed = f.Time
		}
	}
	markRelevant(rows, f)
	return rows, ctx.Err()
}

// recordFailure is like New for the failing run of t.
func recordFailure(ctx context.Context, p *grader.Program, t *grader.TestResult, from sim.Time) (*Recording, error) {
	p = p.WithWatcher(nil) // t is already explained
	r, run := grader.Run{Part: t.Part, Test: t.Name, Seed: t.Failure.Seed}, t.FailingRun()
	if run.Status != grader.Failed || t.Failure.Property != string(check.ClientProgress) {
		return New(ctx, p, r, from)
	}

	// Each simulation of a stall lasts until its deadline, so don't search again for the one that decided the outcome.
	// The RunResult identifies it, because the settings that it lacks only concern violations of Raft's rules.
	return recordAgain(ctx, p, r, &grader.Outcome{Run: run}, &recorder{from: from})
}

// FailureState returns the variables of all servers when the recorded run failed.
func (r *Recording) FailureState(f *grader.Failure) []grader.StateRow {
	n := len(r.Steps)
	for n > 0 && r.Steps[n-1].Time > f.Time {
		n--
	}

	rows := stateRows(r.State(n), NamesIn(r.program))
	for _, s := range r.Steps {
		if s.Time < f.Time-recentWindow || s.Time > f.Time {
			continue
		}
		for _, c := range s.Changes {
			if i := slices.IndexFunc(rows, func(row grader.StateRow) bool { return row.Field == c.Field }); i >= 0 {
				rows[i].Changed = s.Time
			}
		}
	}

	markRelevant(rows, f)
	return rows
}

// stateRows converts each server's variables to one row for each variable.
func stateRows(state [][]host.Field, names Names) (rows []grader.StateRow) {
	for server, fields := range state {
		for _, field := range fields {
			i := slices.IndexFunc(rows, func(row grader.StateRow) bool { return row.Field == field.Name })
			if i < 0 {
				i = len(rows)
				rows = append(rows, grader.StateRow{Field: field.Name, Values: make([]string, len(state))})
			}
			rows[i].Values[server] = field.Value
			rows[i].Names = names.add(rows[i].Names, field.Name, field.Value)
		}
	}
	return rows
}

// maxRelevant is the number of variables that a short report shows.
const maxRelevant = 6

// serviceBonus makes a report prefer the variables of a service, such as a key/value store, to most of Raft's.
// markRelevant adds it to the score of the service's maps, and of its other variables that already score more than 1.
const serviceBonus = 12

// markRelevant scores the rows and sets Relevant in the best few. A variable scores high if its name relates to the
// violated property, if it differs between servers, or if it changed shortly before the failure.
func markRelevant(rows []grader.StateRow, f *grader.Failure) {
	type scored struct{ row, score int }
	var all []scored
	for i := range rows {
		row := &rows[i]
		if isInLogger(row, rows) || isMisleadingLock(row, rows) {
			continue
		}
		score := 0
		for k, word := range relevantWords(f) {
			if strings.Contains(strings.ToLower(row.Field), word) {
				score = max(score, 12-k)
			}
		}
		if differs(row.Values) {
			score += 3
		}
		if row.Changed > 0 && f.Time-row.Changed < justBefore {
			score += 2
		}
		if isNumber(row) || isBool(row.Values[0]) {
			score++
		}

		// Ignore the variable with the server's own ID (usually rf.me), and channels that are empty on all servers. If
		// every server voted for itself, votedFor looks like the ID, so check the name too.
		me := areServerIDs(row.Values) && !strings.Contains(strings.ToLower(row.Field), "vote")
		isEmptyChannel := !differs(row.Values) && strings.HasPrefix(slices.Max(row.Values), "holds 0")
		if me || isEmptyChannel {
			score = 0
		}

		// A service refers to its Raft, so a row such as "KVServer.rf.log" duplicates "Raft.log". Ignore duplicates,
		// and prefer the service's own variables, which better explain a client's failure.
		owner, name, nested := strings.Cut(row.Field, ".")
		inService := nested && f.Servers > 0 && owner != "Raft" && ast.IsExported(owner)
		if inService {
			_, inner, _ := strings.Cut(name, ".")
			if slices.ContainsFunc(rows, func(o grader.StateRow) bool { return o.Field == inner || o.Field == "Raft."+inner }) {
				score = 0
			} else if score > 1 || strings.HasPrefix(slices.Max(row.Values), "{") {
				score += serviceBonus
			}
		}
		all = append(all, scored{i, score})
	}

	slices.SortStableFunc(all, func(a, b scored) int { return b.score - a.score })
	for _, s := range all[:min(maxRelevant, len(all))] {
		rows[s.row].Relevant = s.score > 3
	}
}

// isInLogger reports whether a row is a logger or one of its fields, which only sounds like Raft's log. The rows have no
// types, so a log.Logger with another name is recognized by its field isDiscard.
func isInLogger(row *grader.StateRow, rows []grader.StateRow) bool {
	owner := row.Field[:strings.LastIndexByte(row.Field, '.')+1]
	return strings.Contains(strings.ToLower(row.Field), "logger") ||
		slices.ContainsFunc(rows, func(o grader.StateRow) bool { return o.Field == owner+"isDiscard" })
}

// isMisleadingLock reports whether a row is a lock that is free on all servers, while another lock is held. The row of
// that one is often too wide for a report, and both are usually named mu.
func isMisleadingLock(row *grader.StateRow, rows []grader.StateRow) bool {
	isHeld := func(value string) bool { return strings.HasPrefix(value, "locked at ") }
	return slices.Contains(row.Values, "free") && !differs(row.Values) &&
		slices.ContainsFunc(rows, func(o grader.StateRow) bool { return slices.ContainsFunc(o.Values, isHeld) })
}

// relevantWords returns substrings of the variable names that matter for a failure, the most important first.
func relevantWords(f *grader.Failure) []string {
	broken := check.Property(f.Property)
	if broken == check.NoDeadlock {
		return []string{"mu", "lock", "chan", "ch"}
	}
	switch check.SubjectOf(broken) {
	case check.AboutTerms, check.AboutVotes, check.AboutMissingLeader, check.AboutLeaderChanges:
		return []string{"vote", "term", "role", "state", "leader", "status", "elect", "answer", "heard", "time", "log"}
	}
	return []string{
		"commit", "applied", "apply", "log", "entries", "snapshot", "last", "base", "term", "match", "next",
		"role", "vote",
	}
}

// differs reports whether a variable's values differ between servers. It ignores "", which marks a server that is
// down.
func differs(values []string) bool {
	running := slices.DeleteFunc(slices.Clone(values), func(v string) bool { return v == "" })
	return len(slices.Compact(running)) > 1
}

func isNumber(row *grader.StateRow) bool {
	return !slices.ContainsFunc(row.Values, func(v string) bool { return strings.Trim(v, "-0123456789") != "" })
}

// areServerIDs reports whether the value on each running server is that server's ID.
func areServerIDs(values []string) bool {
	for i, v := range values {
		if v != "" && v != string(rune('0'+i)) {
			return false
		}
	}
	return true
}
