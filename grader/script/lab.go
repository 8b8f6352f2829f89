package script

import (
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"unicode"

	"go.starlark.net/starlark"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/newyear"
	"github.com/raftlab/raftlab/grader/internal/protocol/history"
	"github.com/raftlab/raftlab/grader/sim"
)

// Lab is a lab that has been loaded and checked.
type Lab struct {
	Name  string
	Title i18n.Text
	// Parts has the tests of all years. ForEdition narrows them to those of one year.
	Parts []*Part
	// Hints is the number of hints that a failure reveals, or -1 for all.
	Hints int
	// Packages lists the packages that students write. With "raft" in it, the grader looks for
	// a Raft.
	Packages []string
	Service  Service
	// Extends lists the labs whose hints this lab also uses, starting with the most basic one. A
	// lab without Packages also uses the packages, service and adapters of the last one.
	Extends []string
	// Needs lists the built-in labs whose files this lab loads.
	Needs []string
	// Adapters is the folder with the lab's adapter/YEAR.go.txt.
	Adapters fs.FS
	// Hash is the SHA-256 of the names and contents of the lab's .star files.
	Hash string
	// MaxLog limits the size in bytes of each server's saved state without the snapshot. Every
	// test with snapshots checks it. 0 means no limit.
	MaxLog int
	// NoUsurper makes every test fail if a server acts as leader of a term that another server leads.
	NoUsurper bool
	// OnlyHarm lets a test fail only for harm, for a missing feature that the handout demands, or where the course's
	// test of that name fails. Other violations are advice.
	OnlyHarm bool
	// StrikeFile declares the lab's strikes. It is "" if the lab has none.
	StrikeFile string
	// First lists the tests that run before the others, as part/test. No verdict depends on it.
	First []string
	// Races lists the parts and tests that a grading repeats to find data races.
	Races []string

	sources         map[string][]string // file -> lines
	workPerFollower bool                // see Test.WorkLimit
	targetedFaults  []*targetedFault
	periods         []period // nil if Parts applies to every year
}

// Service describes what a lab's servers offer to clients. It is zero in a lab without clients.
type Service struct {
	Lab string // the lab's name
	// Model is one of history.Models and defines which answers to clients are correct.
	Model string
	// CourseNetwork selects the network of the course's tests of services, which the course's
	// clerks rely on: calls to an unreachable server fail soon, and no message arrives twice.
	CourseNetwork bool
}

func (s Service) validate() error {
	if s.Model != "" && !slices.Contains(history.Models, s.Model) {
		return fmt.Errorf("model says how clients' answers are judged: expected %s, found %q",
			strings.Join(history.Models, " or "), s.Model)
	}
	return nil
}

// Part is a group of tests that belong together.
type Part struct {
	Name    string
	Aliases []string // other names, such as "3A"; several parts may share one
	// Editions restricts aliases to some editions of the course, by the names in
	// submission.Editions. For example, "4A" is a different part in 2024 than in 2025.
	Editions map[string][]string
	Title    i18n.Text
	Points   float64
	// Requires lists methods of the server that the part needs. The grader skips the part if the
	// lab does not have them.
	Requires []string
	Tests    []*Test
	// File declares the part, such as "election.star".
	File string

	uses []feature // what its tests may rely on
}

// Test is a test of a lab.
type Test struct {
	Name    string
	Part    *Part
	Title   i18n.Text
	Doc     string // the function's doc string
	Points  float64
	Servers int
	Clients int // nodes after the servers, each with a clerk
	Seeds   int // runs, with seeds 1, 2, ...
	Link    sim.Link
	// Config is what servers get when they start. See ServerConfig for a Preempt of -1.
	Config ServerConfig
	// TimeLimit limits the virtual time of a run.
	TimeLimit sim.Time
	// CourseTest is the corresponding test of the MIT course, with the part's letter but without
	// the lab's number, such as "TestBackupB". In a part with Editions it has neither, as in
	// "TestBasic", and there can be several names with spaces between them. A name that has no part
	// in the course, such as "TestReliablePut", is complete.
	CourseTest string
	// MovedFrom is the part in whose file the test stands, if it counts in another one. The test also
	// goes by its name in that part.
	MovedFrom *Part
	// RequiresPart is a later part of the lab whose code this test needs. If a student of the
	// course runs this test's part by the course's name, the test is skipped. Only labs of earlier
	// releases set it.
	RequiresPart string
	// Replaces lists tests of earlier releases whose names now stand for this one, such as
	// "election/late_votes".
	Replaces []string
	// Pos is the position of the test's declaration, such as "election.star:12".
	Pos string
	// Scenario is set if the test comes from a scenario file. See LoadScenario.
	Scenario *Scenario
	// OnlyHarm is the setting of the lab or of the scenario.
	OnlyHarm bool

	years           yearRange
	pauseEvery      int  // see hasPauses
	skipMaxLog      bool // the lab's MaxLog doesn't apply
	fn              *starlark.Function
	workPerFollower bool // the lab's setting
}

// Names returns the test's name as part/test, and then its name in MovedFrom, if it has one.
func (t *Test) Names() []string {
	names := []string{t.Part.Name + "/" + t.Name}
	if t.MovedFrom != nil {
		names = append(names, t.MovedFrom.Name+"/"+t.Name)
	}
	return names
}

// HasName reports whether name is the part's name or an alias. Case does not matter.
func (p *Part) HasName(name string) bool {
	if strings.EqualFold(p.Name, name) {
		return true
	}
	for _, a := range p.Aliases {
		if strings.EqualFold(a, name) {
			return true
		}
	}
	return false
}

// AliasInEdition reports whether an alias of the part is used in an edition of the course.
func (p *Part) AliasInEdition(also, edition string) bool {
	list, restricted := p.Editions[also]
	return !restricted || newyear.Listed(list, edition)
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

// CourseNames returns the full names that CourseTest had in the editions of the course, such as
// TestBackup2B and TestBackup3B.
func (t *Test) CourseNames() []string { return t.CourseNamesIn("") }

// CourseNamesIn is like CourseNames, but leaves out the part names that an edition doesn't use. "" keeps them all.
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
		for _, name := range strings.Fields(t.CourseTest) {
			names = append(names, name+alias)
			if unicode.IsDigit(rune(name[len(name)-1])) { // as in TestConcurrent1_5B
				names = append(names, name+"_"+alias)
			}
		}
	}
	if names == nil {
		return nil
	}
	// Until 2023, the tests of the sharded service had no part in their names.
	return append(names, strings.Fields(t.CourseTest)...)
}
