package script

import (
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"unicode"

	"go.starlark.net/starlark"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/courseyear"
	"github.com/raftlab/raftlab/internal/protocol/history"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// A Lab is a programming assignment with its tests, as returned by Load.
type Lab struct {
	Name  string
	Title i18n.Text
	// Parts contains the tests of all course years. ForEdition selects the tests of one year.
	Parts []*Part
	// Hints is the number of hints that a failure reveals, or -1 for all.
	Hints int
	// Packages lists the Go packages that students write. The grader looks for a Raft implementation only if the list
	// contains "raft".
	Packages []string
	Service  Service
	// Extends lists the labs from which this lab inherits hints, with the direct parent last. A lab that declares no
	// packages also inherits the parent's packages, service and adapters.
	Extends []string
	// Needs lists the built-in labs whose files this lab loads.
	Needs []string
	// Adapters is the folder that contains the files adapter/YEAR.go.txt. An adapter connects the student's code of
	// one course year to the simulator.
	Adapters fs.FS
	// Hash is the SHA-256 of the names and contents of the lab's .star files.
	Hash string
	// MaxLog limits the size in bytes of each server's saved state without the snapshot. Every
	// test with snapshots checks it. 0 means no limit.
	MaxLog int
	// NoUsurper makes any test fail if two servers act as leaders of the same term.
	NoUsurper bool
	// OnlyHarm restricts the reasons for which a test can fail to these three: a safety or liveness violation, a
	// missing feature that the handout demands, and behavior that the MIT test of the same name rejects. Other
	// violations are advice and cost no points.
	OnlyHarm bool
	// CourseTester makes the tests treat a checkout of MIT's course like the tester of its year.
	CourseTester bool
	// StrikeFile is the Starlark file that declares the lab's targeted faults, or "" if the lab has none. A targeted
	// fault is injected right after a server does something that Raft forbids, such as a restart after an unsaved
	// vote.
	StrikeFile string
	// First lists the tests that run before the others, as "part/test". The order does not affect verdicts.
	First []string
	// Races lists the parts and tests that the grader repeats to find data races.
	Races []string
	// NameNotes tells the lab's author about each name that stands for another test than they may expect.
	NameNotes []i18n.Text

	sources         map[string][]string // lines of each loaded file, by file name
	workPerFollower bool                // the limit on computation grows with the size of a Raft group
	printed         printLog            // the output of print while the files were loaded
	files           fs.FS               // the lab's own folder
	builtIn         fs.FS               // the folder of the built-in lab with the same name, or nil
	stored          bool                // the lab was loaded by LoadStored
	targetedFaults  []*targetedFault
	periods         []period // the parts for each range of years; nil if all years have the same tests
}

// Service describes the application, such as a key/value store, that a lab's servers provide to clients. It is zero in
// a lab without clients.
type Service struct {
	Lab string // name of the lab that defines the service
	// Model defines which answers to clients are correct. It is one of history.Models, such as "kv", or "" in a lab
	// that tests only Raft.
	Model string
	// CourseNetwork makes the network behave as in MIT's tests of services: calls to an unreachable server fail
	// quickly, and no message arrives twice. Clients written for the MIT course rely on that.
	CourseNetwork bool
}

func (s Service) validate() error {
	if s.Model != "" && !slices.Contains(history.Models, s.Model) {
		return fmt.Errorf("model selects how the clients' results are checked: expected %s, found %q",
			strings.Join(history.Models, " or "), s.Model)
	}
	return nil
}

// Part is a group of tests that belong together.
type Part struct {
	Name    string
	Aliases []string // other names, such as "3A"; several parts may share one
	// Editions maps an alias to the course years in which it is valid, such as "6.5840-2024". An alias without an
	// entry is valid in all years. For example, "4A" names a different part in 2024 than in 2025.
	Editions map[string][]string
	Title    i18n.Text
	Points   float64
	// Requires lists the functions that the part needs, such as "MakeRSM". The grader skips the part if the student's
	// course year lacks one of them.
	Requires []string
	Tests    []*Test
	// File is the file that declares the part, such as "election.star".
	File string

	pointsOmitted bool      // part(...) has no argument points
	uses          []feature // features that the part's tests may rely on
}

// A Test is a Starlark function together with the settings of the cluster on which it runs.
type Test struct {
	Name    string
	Part    *Part
	Title   i18n.Text
	Doc     string // the function's doc string
	Points  float64
	Servers int
	Clients int      // number of clients; their node IDs start at Servers
	Seeds   int      // number of runs, with seeds 1, 2, ...
	Link    sim.Link // initial delays and loss rates of the network
	// Config holds the servers' settings. If Config.Preempt is -1, [Test.ServerConfig] derives the level of goroutine
	// preemption from the seed.
	Config wire.ServerConfig
	// TimeLimit limits the virtual time of a run.
	TimeLimit sim.Time
	// CourseTest is the name of the MIT test that this test mirrors, or "". MIT's lab numbers change between years, so
	// the name has one of these forms:
	//
	//   - "TestBackupB" stands for TestBackup2B and TestBackup3B.
	//   - If Part.Editions is set, the whole suffix is omitted, as in "TestBasic". A test that MIT renamed has several
	//     names, separated by spaces.
	//   - A name to which MIT adds no suffix, such as "TestReliablePut", is complete.
	CourseTest string
	// MovedFrom is the part whose file declares the test, if test(counts_in = ...) moved the test to another part.
	// Otherwise it is nil. The test can be selected under the name of either part.
	MovedFrom *Part
	// RequiresPart names a later part whose code this test needs. If a student selects parts by their MIT names, such
	// as "3A", the test is skipped unless that later part is selected too. Only stored labs set this field.
	RequiresPart string
	// Replaces lists the tests that this test replaces, such as "shards/join_leave". Where those don't exist, their
	// names select this test.
	Replaces []string
	// Pos is the position of the test's declaration, such as "election.star:12".
	Pos string
	// Scenario is set only if the test was loaded by LoadScenario.
	Scenario *Scenario
	// OnlyHarm is a copy of Lab.OnlyHarm, or the argument only_harm of a scenario file.
	OnlyHarm bool

	years           yearRange
	pauseEvery      int  // goroutines get long pauses if the seed is a multiple of this number; 0 means never
	skipMaxLog      bool // the test is exempt from Lab.MaxLog
	allowsIndex0    bool // applying the placeholder at index 0 is only advice; for scenario files with OnlyHarm
	fn              *starlark.Function
	workPerFollower bool // copy of Lab.workPerFollower
}

// Names returns the test's full names, as "part/test". The first name has the test's current part. If the test was
// moved, a second name has the part t.MovedFrom.
func (t *Test) Names() []string {
	names := []string{t.Part.Name + "/" + t.Name}
	if t.MovedFrom != nil {
		names = append(names, t.MovedFrom.Name+"/"+t.Name)
	}
	return names
}

// HasName reports whether name is the part's name or an alias. Case does not matter.
func (p *Part) HasName(name string) bool {
	isName := func(own string) bool { return strings.EqualFold(own, name) }
	return isName(p.Name) || slices.ContainsFunc(p.Aliases, isName)
}

// AliasInEdition reports whether an alias of the part is valid in a course year, such as "6.5840-2024".
func (p *Part) AliasInEdition(also, edition string) bool {
	list, restricted := p.Editions[also]
	return !restricted || courseyear.Listed(list, edition)
}

// Source returns a line of the lab's source by its position, "file:line", without surrounding
// spaces.
func (l *Lab) Source(pos string) string {
	file, line, ok := strings.Cut(pos, ":")
	var n int
	if _, err := fmt.Sscan(line, &n); !ok || err != nil || n < 1 || n > len(l.sources[file]) {
		return ""
	}
	return strings.TrimSpace(l.sources[file][n-1])
}

// File returns the source of a test file, or "" if it does not exist.
func (l *Lab) File(name string) string { return strings.Join(l.sources[name], "\n") }

// Error is a mistake in a lab. It has to be fixed by the lab's author, not by the student.
type Error struct {
	Pos string // "election.star:12:3", or the file
	Msg string
}

func (e *Error) Error() string { return fmt.Sprintf("lab: %s: %s", e.Pos, e.Msg) }

// CourseNames returns the names of the MIT test that t mirrors, for all years of MIT's course. An example is
// TestBackup2B and TestBackup3B.
func (t *Test) CourseNames() []string { return t.CourseNamesIn("") }

// CourseNamesIn is like CourseNames, but for one course year, such as "6.5840-2024". It omits the names whose suffix,
// such as "4A", is valid only in other years (see Part.Editions). For the year "", it omits nothing.
func (t *Test) CourseNamesIn(edition string) []string {
	if t.CourseTest == "" {
		return nil
	}

	if t.Part.Editions == nil {
		n := len(t.CourseTest) - 1
		name := t.CourseTest[:n]
		letter := t.CourseTest[n:]
		if !strings.Contains("ABCD", letter) {
			return []string{t.CourseTest}
		}
		return []string{name + "2" + letter, name + "3" + letter}
	}

	var names []string
	for _, alias := range t.Part.Aliases {
		if edition != "" && !t.Part.AliasInEdition(alias, edition) {
			continue
		}
		for name := range strings.FieldsSeq(t.CourseTest) {
			names = append(names, name+alias)
			if unicode.IsDigit(rune(name[len(name)-1])) { // as in TestConcurrent1_5B
				names = append(names, name+"_"+alias)
			}
		}
	}
	if names == nil {
		return nil
	}

	// Also return the names without a suffix, which MIT's tests of the sharded service had until 2023.
	return append(names, strings.Fields(t.CourseTest)...)
}
