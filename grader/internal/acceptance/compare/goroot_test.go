package compare

import (
	"cmp"
	"errors"
	"flag"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

var goTests = flag.String("gotests", tier.Pick("^test/ken/", ""),
	"compare only those of Go's tests whose names match `REGEXP`")

// Go's test programs are built in groups called packs, with one WebAssembly module for each pack. These limits keep a
// pack small enough for the grader to accept it as a submission.
const (
	packPrograms = 150
	packSource   = 1 << 20 // bytes
)

// packedAlone names a program with 8 MB of package variables. In a shared pack, they would count toward the memory
// limit of every other program.
const packedAlone = "test/index0.go"

// minGoTests is the number of Go's own test programs that each WebAssembly engine must pass. With Go 1.26, a few more
// than this pass.
const minGoTests = 900

func TestGoTestsMatchNativeGo(t *testing.T) {
	tier.Long(t)
	if _, err := os.Stat(filepath.Join(goroot(t), "test")); err != nil {
		t.Skip("this test needs a Go installation with its folder test, as from go.dev/dl")
	}
	all, err := FromGo(t.Context(), goroot(t))
	if err != nil {
		t.Fatal(err)
	}

	match := regexp.MustCompile(*goTests)
	limits := readLimits(t)
	// Skip wazero's interpreter, which would add many minutes.
	fast := slices.DeleteFunc(engines(t), func(e engine) bool { return e.name == interpreter })
	c := &goComparison{t: t, engines: fast, passed: map[string]int{}, skipped: map[string][]string{}}

	var pack []GoTest
	size := 0
	for _, test := range all {
		if !match.MatchString(test.Name) {
			continue
		}
		reason := cmp.Or(test.Skip, limits[test.Name])
		if reason == "" {
			reason = refusalReason(t, test.Program)
		}
		if reason != "" {
			c.skip(test.Name, reason)
			continue
		}
		if test.Name == packedAlone {
			c.compare([]GoTest{test})
			continue
		}

		if len(pack) == packPrograms || (size+sourceSize(test.Program) > packSource && len(pack) > 0) {
			c.compare(pack)
			pack, size = nil, 0
		}
		pack = append(pack, test)
		size += sourceSize(test.Program)
	}
	c.compare(pack)

	t.Logf("%d files", len(all))
	for _, why := range slices.Sorted(maps.Keys(c.skipped)) {
		names := c.skipped[why]
		t.Logf("skipped %4d: %s: %s", len(names), why, strings.Join(names[:min(len(names), 3)], " "))
	}
	want := minGoTests
	if *goTests != "" {
		want = 1
	}
	for _, e := range c.engines {
		t.Logf("%s: %d programs do the same as in native Go", e.name, c.passed[e.name])
		if c.passed[e.name] < want {
			t.Errorf("%s: want at least %d", e.name, want)
		}
	}
}

func sourceSize(p Program) (n int) {
	for _, source := range p.Files {
		n += len(source)
	}
	return n
}

// refusalReason returns the reason why the grader would refuse p as a submission, or "" if it accepts p.
func refusalReason(t *testing.T, p Program) string {
	_, err := submission.Prepare(source(t, p))
	var refused *submission.Error
	if errors.As(err, &refused) && refused.Kind == submission.Refused {
		reason, _, _ := strings.Cut(refused.Problems[0].Reason.En, ": ")
		if sourceSize(p) > 1<<20 {
			reason = "larger than 1 MiB"
		}
		return "refused: " + reason
	}
	if err != nil {
		t.Fatalf("%s: %v", p.Name, err)
	}
	return ""
}

// A goComparison runs Go's own test programs on each WebAssembly engine, and counts the results.
type goComparison struct {
	t       *testing.T
	engines []engine
	passed  map[string]int      // the number of passed tests, by engine name
	skipped map[string][]string // the names of the skipped tests, by reason
}

// skip records that a test is skipped for the given reason.
func (c *goComparison) skip(name, reason string) {
	c.skipped[reason] = append(c.skipped[reason], name)
}

// runNative builds and runs a group of tests with native Go. It returns the tests that compile, and their outcomes.
func (c *goComparison) runNative(pack []GoTest) ([]GoTest, []Outcome) {
	var programs []Program
	for _, test := range pack {
		programs = append(programs, test.Program)
	}
	outcomes, err := RunNative(c.t.Context(), programs)
	if err == nil {
		return pack, outcomes
	}

	// The build failed. Drop the tests whose packages appear in the compiler's errors, and try again.
	rest := slices.DeleteFunc(pack, func(test GoTest) bool {
		failed := strings.Contains(err.Error(), "# "+module+"/"+test.folder()+"\n")
		if failed {
			c.skip(test.Name, "doesn't compile alone")
		}
		return failed
	})
	if len(rest) == len(pack) {
		c.t.Fatal(err)
	}
	return c.runNative(rest)
}

// compare checks that each of the given tests behaves on every engine as it does in native Go.
func (c *goComparison) compare(pack []GoTest) {
	t := c.t
	pack, native := c.runNative(pack)
	var programs []Program
	var want []Outcome
	for i, test := range pack {
		if o := native[i]; o.Output != test.Want || (o.Fault != "" && o.Fault != exitedEarly) {
			// The test fails even natively, because it no longer runs as a separate main package. For example, it
			// inspects its package path, or prints while its variables are initialized.
			c.skip(test.Name, "fails natively when packed")
			continue
		}
		programs = append(programs, test.Program)
		want = append(want, native[i])
	}

	runEverywhere(t, c.engines, programs, func(e engine, i int, got Outcome) {
		if got.Output == want[i].Output && got.Fault == want[i].Fault {
			c.passed[e.name]++
		} else {
			t.Errorf("%s: %s differs from native Go. If it only reaches a limit, add it to testdata/limits.txt.\n"+
				"%s: %.600s\noutput:\n%.600s\nwant:\n%.600s",
				e.name, programs[i].Name, got.Fault, got.Detail, got.Output, want[i].Output)
		}
	})
}

// readLimits parses testdata/limits.txt. It maps the name of each listed test to the sandbox limit that the test
// exceeds.
func readLimits(t *testing.T) map[string]string {
	b, err := os.ReadFile("testdata/limits.txt")
	if err != nil {
		t.Fatal(err)
	}
	limits := map[string]string{}
	why := ""
	for line := range strings.Lines(string(b)) {
		if strings.HasPrefix(line, "\t") {
			limits[strings.TrimSpace(line)] = why
		} else {
			why = strings.TrimSpace(line)
		}
	}
	return limits
}
