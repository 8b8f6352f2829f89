package acceptance

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/acceptance/verdicts"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/dev/corpus"
	"github.com/raftlab/raftlab/internal/dev/tier"
	"github.com/raftlab/raftlab/internal/protocol/observer"
)

// A brokenRule is a server from testdata/rules.txtar, which breaks one rule of the Raft paper.
type brokenRule struct {
	fixture
	rule, raft string
	tests      *regexp.Regexp
}

func brokenRules(t *testing.T) (list []brokenRule) {
	archive, err := txtar.ParseFile("../../testdata/rules.txtar")
	if err != nil {
		t.Fatal(err)
	}
	folders := map[string]string{"correct": "../../testdata/correct", "beginner": "../../testdata/variants/beginner"}

	for _, f := range archive.Files {
		header, edit, _ := strings.Cut(string(f.Data), "\n")
		tests, source, _ := strings.Cut(header, " ")
		var bug corpus.Bug
		for text := range strings.SplitSeq(edit, "===\n") {
			old, replacement, _ := strings.Cut(text, "=>\n")
			bug.Edits = append(bug.Edits, corpus.Edit{File: source, Old: old, New: replacement})
		}

		b := brokenRule{raft: path.Base(f.Name), tests: regexp.MustCompile("^(" + tests + ")$")}
		b.name = f.Name
		b.rule, _, _ = strings.Cut(f.Name, "/")
		b.base = func(*testing.T) fs.FS { return os.DirFS(folders[b.raft]) }
		b.files = func(t *testing.T) fs.FS {
			if edit == "" {
				return programNamed(t, source)
			}
			files, err := bug.Apply(b.base(t))
			if err != nil {
				t.Fatal(err)
			}
			return files
		}
		list = append(list, b)
	}
	return list
}

// A server that breaks one rule gets a true sentence about that rule, and a line near its mistake. That holds for
// advice, and for the report on a run that fails.
func TestBrokenRuleIsReportedWithItsLine(t *testing.T) {
	tier.LongTable(t)
	for _, b := range brokenRules(t) {
		if b.raft != "correct" && !tier.All() {
			continue // each rule is broken in two Rafts
		}
		t.Run(b.name, func(t *testing.T) {
			t.Parallel()
			p := setup{Dir: ".", Files: b.files(t)}.mustBuild(t)
			found := b.findStep(t, p)
			if line, rule := b.judgeAdvice(t, p, found); rule != b.rule || line == verdicts.Elsewhere {
				t.Errorf("got rule %q at %q for: %s", rule, line, found.Runs[0].WrongSteps[0].What)
			}
			b.checkFailure(t, p)
		})
	}
}

// checkFailure checks the cause of the first failure, if there is one.
func (b brokenRule) checkFailure(t *testing.T, p *grader.Program) {
	failed := firstFailed(mustGrade(t, p, grader.Spec{Match: b.tests, FailFast: true}))
	if failed == nil || failed.Failure.Kind == check.Fault { // a panic is explained by its own line
		return
	}

	findCauses(t, p, *failed)
	cause := failed.Failure.Cause
	checkCauses(t, p, failed, cause)
	if !b.quotesFaultyFunction(t, quotedLines(cause)) {
		t.Errorf("the report on %q doesn't quote the faulty function: %+v", failed.Failure.Message.En, cause)
	}
}

// findStep returns the first run that begins its wrong steps with b.rule, as a test that passed with only that remark.
func (b brokenRule) findStep(t *testing.T, p *grader.Program) *grader.TestResult {
	// Try many seeds, because each Go release gives other runs, and only some runs break the rule.
	runs, err := p.Runs(grader.Spec{Match: b.tests, Seeds: 30})
	if err != nil {
		t.Fatal(err)
	}
	for _, which := range runs {
		out, err := p.Run(t.Context(), which)
		if err != nil {
			t.Fatal(err)
		}
		if run := out.Run; len(run.WrongSteps) > 0 {
			t.Logf("%v, %s: %s", which, run.Status, run.WrongSteps[0].What)
			if string(run.WrongSteps[0].Rule) == b.rule {
				run.WrongSteps, run.Harmless, run.Budgets = run.WrongSteps[:1], nil, nil
				return &grader.TestResult{Part: which.Part, Name: which.Test, Status: grader.Passed, Runs: []grader.RunResult{run}}
			}
		}
	}
	t.Fatal("no run reports the rule")
	return nil
}

func TestEveryObservedRuleIsDocumentedAndBrokenInTwoRafts(t *testing.T) {
	page, err := os.ReadFile("../../../docs/lab-authors/properties.md")
	if err != nil {
		t.Fatal(err)
	}
	all := brokenRules(t)
	for _, m := range regexp.MustCompile(`\w +Rule += +"([a-z-]+)"`).FindAllStringSubmatch(ruleSources(t), -1) {
		if observer.Rule(m[1]).Row().Rule == "" {
			t.Errorf("observer.Rules lacks the rule %s", m[1])
		}
		if !strings.Contains(string(page), "`"+m[1]+"`") {
			t.Errorf("properties.md lacks the rule %s", m[1])
		}
		for _, raft := range []string{"correct", "beginner"} {
			if !slices.ContainsFunc(all, func(b brokenRule) bool { return b.rule == m[1] && b.raft == raft }) {
				t.Errorf("rules.txtar doesn't break the rule %s in %s", m[1], raft)
			}
		}
	}
}

// The cause of these failures must quote the function with the mistake, and not only the code that suffers from it.
func TestCauseQuotesTheFaultyHandler(t *testing.T) {
	tier.LongTable(t)
	for _, c := range []struct{ program, test, rule, function, hint string }{
		{"refuses-inside-snapshot", "compaction/first_message", "same-request", "AppendEntries", "Skip the entries"},
		{"queues-outdated-snapshot", "compaction/(outdated|late_snapshots|own_snapshots)", "apply-order", "InstallSnapshot", "already committed"},
	} {
		t.Run(c.program, func(t *testing.T) {
			t.Parallel()
			p := setup{Dir: writeCase(t, c.program)}.mustBuild(t)
			failed := firstFailed(mustGrade(t, p, grader.Spec{Match: regexp.MustCompile(c.test), FailFast: true}))
			if failed == nil {
				t.Fatal("the tests passed")
			}

			findCauses(t, p, *failed)
			f := failed.Failure
			if f.Cause == nil || f.Cause.Rule != c.rule || f.Cause.Lines == nil || f.Cause.Lines[0].Function != c.function {
				t.Fatalf("want rule %s in %s, got %+v", c.rule, c.function, f.Cause)
			}
			if !strings.Contains(f.Hints[0].En, c.hint) {
				t.Errorf("the first hint is %q", f.Hints[0].En)
			}
			checkCauses(t, p, failed, f.Cause)
		})
	}
}
