package acceptance

// This file adds programs with two planted bugs to the table of verdicts. If a bug is alone, any broken rule is its
// cause, so only a pair can show that a report blames the wrong mistake.

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/acceptance/verdicts"
	"github.com/raftlab/raftlab/internal/dev/corpus"
)

// pairs lists the programs with two bugs. `failing` names the row of the bug that fails the test. `harmless` names a
// file in testdata, without ".txtar". That bug must leave a finding in the failing run, but pass that run if it is alone.
var pairs = []struct{ failing, harmless string }{
	{"bugs/old-append-reply-counted", "pairs/deposed-leader-finishes-rounds"},
	{"bugs/match-not-reset", "pairs/deposed-leader-finishes-rounds"},
	{"bugs/vote-by-length", "bugs/commit-index-announced-early"},
	{"bugs/commit-checked-before-append", "bugs/commit-index-announced-early"},
	{"bugs/vote-without-log-check", "bugs/new-term-not-saved"},
	{"bugs/match-from-next", "bugs/append-not-saved"},
	{"bugs-beginner/vote-by-length", "bugs-beginner/append-not-saved"},

	// Stalls.
	{"bugs/length-hint-too-high", "bugs/append-answered-before-saved"},
	{"bugs-pure/back-up-dropped", "bugs-pure/entries-not-saved"},
	{"bugs/leader-commit-ignored", "bugs/append-not-saved"},
	{"ruler/a/commit-read-after-delivery", "ruler/a/received-entries-not-saved"},

	// Services.
	{"bugs-kv/append-keeps-version", "bugs-kv/read-from-leaders-map"},
	{"bugs-kv/test-and-set-always-sets", "bugs-kv/answered-when-proposed"},
	{"bugs-kv/versions-not-in-snapshot", "pairs/put-answered-when-proposed"},
	{"bugs-kvlock/holder-not-looked-at", "bugs-kvlock/make-lock-frees-it"},
	{"bugs-shardkv/shard-fetched-empty", "pairs/group-reads-outside-the-log"},
}

// A pair describes the two bugs of a fixture.
type pair struct {
	failing string // the row of the bug that fails the test
	// harmless is the same program, with the other bug as its planted bug.
	harmless     fixture
	harmlessFile string // the file that the other bug edits
}

// pairedBugs returns a fixture for each of the pairs, with a name such as "pairs/failing+harmless".
func pairedBugs(t *testing.T, singles []fixture) (list []fixture) {
	for _, names := range pairs {
		i := slices.IndexFunc(singles, func(f fixture) bool { return f.name == names.failing })
		bugs := bugsIn(t, path.Dir(names.harmless))
		k := slices.IndexFunc(bugs, func(b corpus.Bug) bool { return b.Name == path.Base(names.harmless) })
		if i < 0 || k < 0 || singles[i].base == nil {
			t.Fatalf("%v: expected a row with a base, and a planted bug", names)
		}

		f := singles[i]
		both, onlyFailing := f.files.withBug(bugs[k]), f.files
		f.name = "pairs/" + strings.TrimPrefix(names.failing, "bugs/") + "+" + bugs[k].Name
		f.files, f.base = both, f.base.withBug(bugs[k])
		f.pair = &pair{
			failing: names.failing, harmless: fixture{files: both, base: onlyFailing}, harmlessFile: bugs[k].Edits[0].File,
		}
		list = append(list, f)
	}
	return list
}

// withBug returns a copy of the program with a planted bug.
func (s source) withBug(b corpus.Bug) source {
	return func(t *testing.T) fs.FS {
		files, err := b.Apply(s(t))
		if err != nil {
			t.Fatal(err)
		}
		return files
	}
}

// search runs the test that detects the failing bug alone, and returns its result, or nil if the pair passes.
func (x *pair) search(t *testing.T, p *grader.Program, table *verdicts.Table) *grader.TestResult {
	part, test, _, _ := table.Row(x.failing).Run()
	failed, _ := findFailureAndAdvice(t, p, grader.Spec{
		Match: regexp.MustCompile("^" + part + "/" + test + "$"), Seed: *firstFlag, Seeds: *seedsFlag, FailFast: true,
	})
	return failed
}

// checkPair checks the explained failure of a program with two bugs. It does nothing for any other program.
func (f fixture) checkPair(t *testing.T, both *grader.Program, found *grader.TestResult) {
	if f.pair == nil || found == nil || found.Failure == nil {
		return
	}

	text, quoted := f.lastScreen(t, found)
	t.Logf("the last screen:\n%s", text)
	if !f.quotesFaultyFunction(t, quoted) && !f.isBugListed(t, found.Failure, text, quoted) {
		t.Error("the last screen doesn't show the bug that fails the test")
	}
	for _, c := range found.Failure.Causes() {
		isShown := func(l grader.SourceLine) bool { return l.Place() == c.Place.String() }
		if found.Failure.Also != nil && c.Place != nil && !slices.ContainsFunc(quoted, isShown) {
			t.Errorf("the last screen lacks the marked line %v", c.Place)
		}
	}

	p := setup{Dir: ".", Files: f.base(t), Lab: labNamed(t, f.lab).Files(), OnReference: f.onReference}.mustBuild(t)
	alone, err := p.Run(t.Context(), grader.Run{Part: found.Part, Test: found.Name, Seed: found.Failure.Seed})
	if err != nil {
		t.Fatal(err)
	}
	if alone.Failure != nil {
		t.Errorf("the harmless bug fails this run alone: %s", alone.Failure.Message)
	}

	// The finding is in the report, or else it is a forbidden step that the harmless bug takes alone too.
	isTakenAlone := func(step grader.WrongStep) bool {
		return slices.ContainsFunc(alone.Run.WrongSteps, func(other grader.WrongStep) bool { return other.Rule == step.Rule })
	}
	isListed := slices.ContainsFunc(found.Failure.Causes(), func(c *grader.Cause) bool { return f.pair.harmless.isAboutBug(t, c) })
	switch {
	case isListed || slices.ContainsFunc(found.FailingRun().WrongSteps, isTakenAlone):
	case found.Failure.Servers > 0 && f.pair.takesHarmlessStep(t, both, found):
		// A service's report leaves out a step that made no difference, and no observer records it.
	default:
		t.Error("the harmless bug leaves no finding in this run, so the pair tests nothing")
	}
}

// takesHarmlessStep reports whether a node of a service runs a statement that the harmless bug has added, other than a
// condition, before the failure.
func (x *pair) takesHarmlessStep(t *testing.T, p *grader.Program, found *grader.TestResult) bool {
	correct, _ := x.harmless.versionsOf(t, x.harmlessFile)
	c := newPlaceChecker(t, p, found)
	for node := range c.test.Servers + c.test.Clients {
		trace, err := c.trace(new(found.FailingRun()), x.harmlessFile, node, found.Failure.Time)
		if err != nil {
			t.Fatal(err)
		}
		for at := range trace.Marks {
			if s := trace.Statement(at); s != nil && !s.Tests {
				file, line := trace.Position(s.Node.Pos())
				if file == x.harmlessFile && !strings.Contains(correct, strings.TrimSpace(trace.Text(file, line))) {
					return true
				}
			}
		}
	}
	return false
}

// isBugListed reports whether one of the `quoted` lines is marked by a cause that is about the planted bug. For example,
// the mark may be in a setter that the faulty function calls. A row of a list that marks no line must name its function
// on the screen.
func (f fixture) isBugListed(t *testing.T, failure *grader.Failure, screen string, quoted []grader.SourceLine) bool {
	return slices.ContainsFunc(failure.Causes(), func(c *grader.Cause) bool {
		isMarked := func(l grader.SourceLine) bool { return c.Place != nil && l.Place() == c.Place.String() }
		isNamed := failure.Also != nil && c.Place == nil && c.Lines != nil &&
			strings.Contains(screen, c.Lines[0].File+", in "+c.Lines[0].Function)
		return (isNamed || slices.ContainsFunc(quoted, isMarked)) && f.isAboutBug(t, c)
	})
}

// isAboutBug reports whether c quotes a line near the planted bug.
func (f fixture) isAboutBug(t *testing.T, c *grader.Cause) bool {
	return f.findLineNearBug(t, quotedLines(c)) != verdicts.Elsewhere
}
