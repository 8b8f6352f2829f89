package script_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/labs"
)

// docs/students/mit-tests.md must have one table row for each test of the Raft lab that mirrors an MIT test.
func TestCourseTableIsComplete(t *testing.T) {
	lab, err := script.Load(labs.Raft(), labs.Named)
	if err != nil {
		t.Fatal(err)
	}
	page, err := os.ReadFile("../../../docs/students/mit-tests.md")
	if err != nil {
		t.Fatal(err)
	}

	like := 0
	for _, p := range lab.Parts {
		for _, x := range p.Tests {
			// CourseTest is the name of the MIT test, or "". Its last letter names the lab's part, and the document
			// omits that letter: "TestBackupB" is listed as "TestBackup".
			n := len(x.CourseTest) - 1
			if n < 0 {
				continue
			}
			like++
			want := "| `" + x.CourseTest[:n] + "` | `" + x.Names()[0] + "` |"
			if strings.Count(string(page), want) != 1 {
				t.Errorf("docs/students/mit-tests.md: expected one row with %q", want)
			}
		}
	}

	if like != 28 {
		t.Errorf("%d tests stand for one of the course's 28", like)
	}
}

// In the labs that build a service, one of our tests can correspond to several MIT test names. The test's row in
// docs/students/mit-tests.md must list all of those names.
func TestCourseTablesOfServicesAreComplete(t *testing.T) {
	page, err := os.ReadFile("../../../docs/students/mit-tests.md")
	if err != nil {
		t.Fatal(err)
	}

	for _, name := range []string{"kvlock", "kvraft", "shardkv"} {
		files, _ := labs.Named(name)
		lab, err := script.Load(files, labs.Named)
		if err != nil {
			t.Fatal(err)
		}

		for _, p := range lab.Parts {
			for _, x := range p.Tests {
				if x.CourseTest == "" {
					continue
				}
				row := regexp.MustCompile(`(?m)^\|(.*)\| ` + "`" + p.Name + "/" + x.Name + "`" + ` \|$`).FindStringSubmatch(string(page))
				if row == nil {
					t.Errorf("docs/students/mit-tests.md: expected a row with %s and %s of the lab %s", p.Name, x.Name, name)
					continue
				}
				for like := range strings.FieldsSeq(x.CourseTest) {
					if !strings.Contains(row[1], "`"+like+"`") {
						t.Errorf("docs/students/mit-tests.md: %s/%s of the lab %s is like %s, but its row says %s", p.Name, x.Name, name, like, row[1])
					}
				}
			}
		}
	}
}
