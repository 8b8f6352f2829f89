// Package pins reads and compares grader/testdata/runs.txt, which lets a quick test notice that grades may have
// changed. The table of verdicts takes most of an hour, and sees a change only if it alters one of its rows.
//
// The file pins two things, because each misses what the other sees. The hashes of a correct program's runs change with
// the scheduler, the simulator, the kit and Go. But a correct program reaches no timeout and fails no check, so the
// file also has hashes of the code of the tests and the checkers. These ignore comments, layout and messages.
//
// Only tests use the package. It knows nothing about building or grading programs, which package pinned does.
package pins

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Pins maps a subject to its row. A subject is a folder of checkers, such as "internal/check", or a test, such as
// "raft/election/duels".
type Pins map[string]Row

// A Row holds the hashes of one subject.
type Row struct {
	IsTest bool
	Code   string // the hash of the subject's code
	Runs   string // the hashes of a test's runs, separated by spaces; "" if none are pinned
}

const header = `# Hashes that change if a grade may change. Only make verdicts writes this file: see docs/testing.md.
# A row has the hash of the code, without comments and messages. For a test, the hashes of its pinned runs follow.

`

// Parse reads the format of [Pins.String].
func Parse(text string) (Pins, error) {
	pins := make(Pins)
	for line := range strings.Lines(text) {
		words := strings.Fields(line)
		if len(words) == 0 || strings.HasPrefix(line, "#") {
			continue
		}
		if len(words) < 3 || (words[0] != "code" && words[0] != "test") {
			return nil, fmt.Errorf("expected code or test, a name and hashes, found %q", line)
		}
		pins[words[1]] = Row{IsTest: words[0] == "test", Code: words[2], Runs: strings.Join(words[3:], " ")}
	}
	return pins, nil
}

// String returns the pins in their file format.
func (p Pins) String() string {
	var lines []string
	for subject, row := range p {
		kind := "code"
		if row.IsTest {
			kind = "test"
		}
		line := fmt.Sprintf("%s %-46s %s  %s", kind, subject, row.Code, row.Runs)
		lines = append(lines, strings.TrimSpace(line)+"\n")
	}
	slices.Sort(lines)
	return header + strings.Join(lines, "")
}

// A Change lists the subjects whose rows differ between two Pins.
type Change struct {
	Tests   []string // tests that are new, or whose own code has changed
	Code    []string // other code that has changed
	Runs    []string // tests that run differently, although their own code is the same
	Removed []string
}

// Since returns how p differs from the recorded pins.
func (p Pins) Since(recorded Pins) Change {
	var c Change
	for _, subject := range slices.Sorted(maps.Keys(p)) {
		switch now, was := p[subject], recorded[subject]; {
		case now == was:
		case !now.IsTest:
			c.Code = append(c.Code, subject)
		case now.Code != was.Code:
			c.Tests = append(c.Tests, subject)
		default:
			c.Runs = append(c.Runs, subject)
		}
	}
	for _, subject := range slices.Sorted(maps.Keys(recorded)) {
		if _, ok := p[subject]; !ok {
			c.Removed = append(c.Removed, subject)
		}
	}
	return c
}

// AffectsAll reports whether any verdict may have changed, and not only those of c.Tests. If an unedited test runs
// differently, the cause is in something that all tests use, including those without pinned runs. A removed test
// leaves its points and its planted bugs to the others.
func (c Change) AffectsAll() bool { return len(c.Code)+len(c.Runs)+len(c.Removed) > 0 }

// IsZero reports whether nothing has changed.
func (c Change) IsZero() bool { return !c.AffectsAll() && len(c.Tests) == 0 }

// String describes the change, with one line for each kind.
func (c Change) String() string {
	var b strings.Builder
	list := func(what string, subjects []string) {
		const shown = 5
		if len(subjects) > shown {
			subjects = append(subjects[:shown:shown], fmt.Sprintf("and %d more", len(subjects)-shown))
		}
		if len(subjects) > 0 {
			fmt.Fprintf(&b, "%s: %s\n", what, strings.Join(subjects, ", "))
		}
	}
	list("changed code", c.Code)
	list("changed or new tests", c.Tests)
	list("unedited tests with other runs", c.Runs)
	list("removed", c.Removed)
	return b.String()
}

// digest returns a short hash of the given texts.
func digest(texts ...string) string {
	return short(sha256.Sum256(fmt.Appendf(nil, "%q", texts)))
}

func short(sum [sha256.Size]byte) string { return fmt.Sprintf("%x", sum[:4]) }
