package grader

import (
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/lab/courseyear"
	"github.com/raftlab/raftlab/labs"
)

// courseTestsOf returns the sorted names of the lab's tests that correspond to one of MIT's tests in the course year
// e.
func courseTestsOf(lab *Lab, e submission.Edition) []string {
	var names []string
	for t := range NewProgram(lab, e, nil).courseTests() {
		names = append(names, t.Names()[0])
	}
	slices.Sort(names)
	return names
}

func mustOpen(t *testing.T, name string) *Lab {
	t.Helper()
	lab, err := OpenLab(name)
	if err != nil {
		t.Fatal(err)
	}
	return lab
}

// For each lab and course year (edition), this checks how many of our tests correspond to one of MIT's. For Raft, that
// must be the number of test functions in MIT's test file of that year.
func TestCourseTestsOfEachEdition(t *testing.T) {
	editions := []string{
		"no-disk", "6.824-2016", "6.824-2020", "6.824-2021", "6.824-2022",
		"6.5840-2023", "6.5840-2024", "6.5840-2025", "6.5840-2026", "raftlab",
	}
	if len(editions) != len(slices.DeleteFunc(submission.Editions(), inherits)) {
		t.Fatalf("add the new one of %v here and to the labs' %s", submission.Editions(), courseFile)
	}

	// Each row has one number for each element of editions.
	for name, want := range map[string][]int{
		"raft":    {10, 17, 18, 24, 25, 28, 28, 28, 28, 0},
		"kvraft":  {0, 18, 21, 23, 23, 23, 23, 30, 30, 0},
		"shardkv": {0, 13, 14, 15, 15, 15, 17, 23, 23, 0},
		"kvsrv":   {0, 0, 0, 0, 0, 0, 0, 4, 4, 0},
		"kvlock":  {0, 0, 0, 0, 0, 0, 0, 4, 6, 0},
		"kv":      {0, 0, 0, 0, 0, 0, 0, 0, 0, 0},
	} {
		lab := mustOpen(t, name)
		for _, edition := range submission.Editions() {
			i := slices.Index(editions, edition)
			if inherits(edition) {
				// TestEveryMITTestHasACounterpart checks a later year by name, if its tests are listed.
				isListed := func(l mitList) bool { return l.lab == name && l.edition == edition }
				if slices.ContainsFunc(readMITLists(t), isListed) {
					continue
				}
				i = slices.Index(editions, courseyear.Newest)
			}
			if got := courseTestsOf(lab, submission.Edition{Name: edition}); len(got) != want[i] {
				t.Errorf("%s in %s: %d tests, expected %d: %v", name, edition, len(got), want[i], got)
			}
		}
	}
}

// The grader learns which tests the student's course has from the _test.go files in the student's repository. If those
// files contain too few known tests, it uses its built-in list for the course year. In each case below, `has` must
// count as one of the course's tests, and `further` must not.
func TestCheckoutsOwnTestFilesDecide(t *testing.T) {
	lab := mustOpen(t, "raft")
	var of2018 []string
	for _, p := range lab.Parts {
		for _, test := range p.Tests {
			if lab.InCourse(test, "6.824-2016") {
				of2018 = append(of2018, test.CourseNames()[0])
			}
		}
	}

	for _, c := range []struct {
		name         string
		tests        []string
		count        int
		has, further string
	}{
		{"a year that shares the edition", of2018, 17, "persistence/all_restart", "agreement/payload"},
		{"another course", append([]string{"TestManyElections3A"}, of2018...), 18, "election/many", "agreement/payload"},
		{"names without parts", append([]string{"TestRPCBytes"}, of2018...), 18, "agreement/payload", "election/many"},
		{"only the student's own tests", []string{"TestManyElections", "TestLog"}, 18, "agreement/payload", "election/many"},
	} {
		got := courseTestsOf(lab, submission.Edition{Name: "6.824-2020", Tests: c.tests})
		if len(got) != c.count || !slices.Contains(got, c.has) || slices.Contains(got, c.further) {
			t.Errorf("%s: expected %d tests with %s and without %s, found %v", c.name, c.count, c.has, c.further, got)
		}
	}

	if got := courseTestsOf(lab, submission.Edition{Name: "raftlab", Tests: of2018}); got != nil {
		t.Errorf("our own lab is no course, but it has %v", got)
	}
}

// A checkout of another course, or from early in a semester, may lack a test that its year usually has.
func TestAServiceTestThatTheCheckoutLacksIsNoCourseTest(t *testing.T) {
	for _, list := range readMITLists(t) {
		if list.lab == "raft" || list.unsupported != "" {
			continue
		}
		lab := mustOpen(t, list.lab)
		usual := len(courseTestsOf(lab, submission.Edition{Name: list.edition}))
		for _, c := range []struct {
			inFiles []string
			want    int
		}{
			{list.names, usual},
			{list.names[1:], usual - 1},
			{[]string{"TestMine"}, usual},
		} {
			edition := submission.Edition{Name: list.edition, Tests: c.inFiles, TestsByFile: [][]string{c.inFiles}}
			if got := courseTestsOf(lab, edition); len(got) != c.want {
				t.Errorf("%s in %s with %v: got %d tests, want %d", list.lab, list.edition, c.inFiles, len(got), c.want)
			}
		}
	}
}

// Each entry in a lab's course.json must name an existing part or test. The manual must list exactly the tests that
// correspond to one of MIT's tests in some year.
func TestCourseTablesFitTheLabs(t *testing.T) {
	page, err := os.ReadFile("../docs/students/mit-tests.md")
	if err != nil {
		t.Fatal(err)
	}

	for _, name := range labs.Names {
		lab := mustOpen(t, name)
		own := make(courseTable)
		if err := own.add(lab.Files()); err != nil {
			t.Fatal(err)
		}

		_, section, _ := strings.Cut(string(page), "## "+name+"\n")
		section, _, _ = strings.Cut(section, "## ")
		for _, p := range lab.Parts {
			delete(own, p.Name)
			for _, test := range p.Tests {
				delete(own, test.Names()[0])
				some := slices.ContainsFunc(submission.Editions(), func(e string) bool { return lab.InCourse(test, e) })
				if listed := strings.Contains(section, "| `"+test.Names()[0]+"` |"); listed != some {
					t.Errorf("%s of the lab %s: in the manual: %v, in some edition: %v", test.Names()[0], name, listed, some)
				}
			}
		}

		for entry := range own {
			t.Errorf("labs/%s/%s: there is no part or test %s", name, courseFile, entry)
		}
	}
}

// Earlier releases stored labs without the file course.json, or stored only results and no lab. A lab that is restored
// from such data must still know which of its tests have an MIT counterpart.
func TestKeptLabsKnowTheCoursesTests(t *testing.T) {
	lab := mustOpen(t, "raft")
	edition := submission.Edition{Name: "6.824-2020"}
	files, err := lab.KeepFiles()
	if err != nil {
		t.Fatal(err)
	}

	folder := fstest.MapFS{}
	res := &Result{}
	for name, data := range files {
		folder[name] = &fstest.MapFile{Data: data}
	}
	delete(folder, courseFile)
	kept, err := ReadLab(folder)
	if err != nil {
		t.Fatal(err)
	}

	for _, p := range lab.ForEdition(edition.Name).Parts {
		part := PartResult{Name: p.Name}
		for _, test := range p.Tests {
			part.Tests = append(part.Tests, TestResult{Part: p.Name, Name: test.Name})
		}
		res.Parts = append(res.Parts, part)
	}

	for _, old := range []*Lab{kept, lab.LabOf(res)} {
		if got, want := courseTestsOf(old, edition), courseTestsOf(lab, edition); !slices.Equal(got, want) {
			t.Errorf("found %v, expected %v", got, want)
		}
	}
}

func TestMistakesInACourseTable(t *testing.T) {
	for table, want := range map[string]string{
		`{"election": {"except": ["2020"]}}`: `election: expected course years such as 6.5840-2026, found "2020"`,
		`{"election": {"since": 2020}}`:      `unknown field "since"`,
	} {
		var files fs.FS = overlayFS{fstest.MapFS{courseFile: {Data: []byte(table)}}, labs.Raft()}
		if _, err := ReadLab(files); err == nil || !strings.Contains(err.Error(), "course.json: ") || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: expected an error with %q, found %v", table, want, err)
		}
	}
}

func TestNamesWithoutAPartCountIfTheCheckoutHasThem(t *testing.T) {
	lab := mustOpen(t, "raft")
	selected := func(inFiles ...string) ([]TestResult, error) {
		edition := submission.Edition{Name: "6.824-2016", Number: "2", Tests: inFiles, TestsByFile: [][]string{inFiles}}
		return NewProgram(lab, edition, nil).Tests(Spec{Match: regexp.MustCompile("TestFigure8$")})
	}

	if tests, err := selected("TestFigure8"); len(tests) != 1 || tests[0].MITName != "TestFigure8" {
		t.Errorf("got %+v and %v, want TestFigure8", tests, err)
	}
	if tests, err := selected("TestFigure82C"); err == nil {
		t.Errorf("got %+v, but go test would run nothing", tests)
	}
}

// inherits reports whether a course year is later than courseyear.Newest, and so has that year's parts and tests.
func inherits(edition string) bool {
	return edition != courseyear.Newest && courseyear.Listed([]string{courseyear.Newest}, edition)
}
