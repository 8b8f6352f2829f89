package acceptance

// This file compares the log of a run with the simulator's trace and with the source code, for programs of every design.

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/internal/dev/tier"
	"github.com/raftlab/raftlab/internal/sim"
)

// logTests has a test with crashes or lost messages for each lab.
var logTests = map[string]string{
	"raft": "compaction/install_crash", "kv": "faults/lossy", "lock": "leases/silent_holder",
	"kvsrv": "faults/retries", "kvlock": "mutex/many",
}

func TestLogAgreesWithTheRun(t *testing.T) {
	t.Parallel()
	programs := slices.DeleteFunc(correctPrograms(t), func(f fixture) bool { return logTests[f.lab] == "" })
	for _, f := range tier.Cases(8, programs) {
		t.Run(f.name, func(t *testing.T) {
			t.Parallel()
			p := setup{Dir: ".", Files: f.files(t), Lab: labNamed(t, f.lab).Files()}.mustBuild(t)
			part, test, _ := strings.Cut(logTests[f.lab], "/")
			out := recordRun(t, p, grader.Run{Part: part, Test: test, Seed: 1})
			log, err := recording.NewLog(t.Context(), p, out.TestResult(), &out.Run, recording.LogOptions{Verbose: true})
			if err != nil {
				t.Fatal(err)
			}

			checkLogEvents(t, log, decodeTrace(t, out.Trace))
			if f.lab == "raft" { // a service may have a variable named term too
				checkLogTerms(t, log)
			}
			checkLogLines(t, log, p)
		})
	}
}

// checkLogEvents checks that the rows are in order, and that a verbose log has each message and each crash.
func checkLogEvents(t *testing.T, log *recording.Log, trace *sim.Trace) {
	missing := map[string]int{}
	for _, r := range trace.Records {
		switch r.Kind {
		case sim.RecSend:
			missing[fmt.Sprint(r.T, r.Node, "→")]++
		case sim.RecCrash:
			missing[fmt.Sprint(r.T, r.Node, "crashes")]++
		}
	}

	for i, row := range log.Rows {
		if i > 0 && row.Time < log.Rows[i-1].Time {
			t.Fatalf("row %d, %q, is earlier than the row before it", i, row.Text)
		}
		if row.Kind == recording.NoteRow && i < len(log.Rows)-1 {
			t.Errorf("the log is incomplete: %s", row.Text)
		}
		word, _, _ := strings.Cut(row.Text.En, " ")
		isRecord := word == "→" || word == "crashes"
		if isRecord && row.Kind != recording.OutputRow {
			missing[fmt.Sprint(row.Time, row.Node, word)]--
		}
	}
	for event, n := range missing {
		if n != 0 {
			t.Fatalf("the trace has %d more of the event %q than the log", n, event)
		}
	}
}

var (
	termChange = regexp.MustCompile(`(?:^term| term|urrentTerm|raft\.Term)=(\d+)`)
	termShown  = regexp.MustCompile(`^(?:becomes leader of|Start\(.*\) returns index \d+,) term (\d+)`)
)

// checkLogTerms checks that the last change of a server's term agrees with each term that the test learns from it.
func checkLogTerms(t *testing.T, log *recording.Log) {
	terms := map[int]string{}
	for _, row := range log.Rows {
		isChange := row.Kind == recording.ChangeRow || row.Kind == recording.LeaderRow
		if m := termChange.FindStringSubmatch(row.Text.En); m != nil && isChange {
			terms[row.Node] = m[1]
		}
		if m := termShown.FindStringSubmatch(row.Text.En); m != nil && terms[row.Node] != "" && terms[row.Node] != m[1] {
			t.Fatalf("at %v, server %d %s, but its last change was to term %s", row.Time, row.Node, row.Text, terms[row.Node])
		}
	}
}

// checkLogLines checks that the line of a change names a field of the row, or else calls a setter.
func checkLogLines(t *testing.T, log *recording.Log, p *grader.Program) {
	lines := map[string][]string{}
	for _, f := range p.Sources() {
		lines[f.Path] = strings.Split(string(f.Data), "\n")
	}

	field, call := regexp.MustCompile(`\.(\w+)`), regexp.MustCompile(`\.\w+\(`)
	for _, row := range log.Rows {
		if row.Kind != recording.ChangeRow {
			continue
		}
		for _, n := range row.Lines {
			line := lines[row.File][n-1]
			isInRow := func(m []string) bool { return strings.Contains(row.Text.En, m[1]) }
			if !slices.ContainsFunc(field.FindAllStringSubmatch(line, -1), isInRow) && !call.MatchString(line) {
				t.Fatalf("%s:%d is no line for %q: %s", row.File, n, row.Text, line)
			}
		}
	}
}
