package batch

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader/batch/internal/similar"
	"github.com/raftlab/raftlab/internal/dev/golden"
)

// shortSolution is too short for a match of code.
var shortSolution = os.DirFS("../../docs/instructors/example-course/lab1/week1/bob")

func (c *copiesClass) submitShortSolution(dirs ...string) {
	c.o.Course.Given = actorRaft // these tests earn no points, so the solution could pass as unknown starter code
	for _, dir := range dirs {
		c.check(os.CopyFS(filepath.Join(c.dir, dir), shortSolution))
	}
}

// expectIdentical runs a batch, and checks the groups with identical files, such as "[ada bob]".
func (c *copiesClass) expectIdentical(want string, inputs ...string) {
	c.Helper()
	c.batch(inputs...)
	var found struct{ Identical []similar.Identical }
	c.check(json.Unmarshal([]byte(c.result("similar.json")), &found))
	got := ""
	for _, g := range found.Identical {
		got += fmt.Sprint(g.Students)
	}
	if got != want {
		c.Fatalf("identical files: %q, want %q\n%s", got, want, c.result("similar.txt"))
	}
}

func TestIdenticalSubmissionsAreListed(t *testing.T) {
	c := newCopiesClass(t, "kvsrv", "")
	c.submitShortSolution("class/ada", "class/bob", "class/cy")
	c.write("class/cy/kvsrv/more.go", "package kvsrv")
	c.expectIdentical("[ada bob]", "class")

	text, _, _ := strings.Cut(c.result("similar.txt"), "submissions/") // the hash follows the example
	golden.NewTranscript(t).Add("similar.txt must not say that no code matches", text+"\n")
}

func TestIdenticalStarterCodeIsNotListed(t *testing.T) {
	for name, edit := range map[string]func(string) string{
		"untouched":            func(src string) string { return src },
		"from Windows":         replacing("\n", "\r\n"),
		"from another release": replacing(`(?m)^// .*$`, "// Other words."),
	} {
		t.Run(name, func(t *testing.T) {
			c := newCopiesClass(t, "", "")
			skeleton, err := goFiles(skeletonOf(c.o.Lab), ".")
			c.check(err)
			for _, f := range skeleton {
				c.write("class/ada/"+f.Path, edit(string(f.Data)))
				c.write("class/bob/"+f.Path, edit(string(f.Data)))
			}
			c.write("class/cy/report.pdf", "%PDF")
			c.write("class/dan/report.pdf", "%PDF")
			c.expectIdentical("", "class")
		})
	}
}

func TestIdenticalFilesOfATeamAreNotListed(t *testing.T) {
	c := newCopiesClass(t, "kvsrv", "due = 2026-10-15T23:59:59Z")
	c.submitShortSolution("1/ada")
	c.write("1.csv", "student,team,submitted\nada,red,2026-10-01T10:00:00Z\nbob,red,\n")
	c.expectIdentical("", "1", "1.csv")

	c.submitShortSolution("2/ada", "2/bob")
	c.write("2.csv", "student,team,submitted\nada,a,2026-10-08T10:00:00Z\ncy,a,\nbob,b,2026-10-08T10:00:00Z\ndan,b,\n")
	c.expectIdentical("", "2", "2.csv")

	c.submitShortSolution("3/eve")
	c.expectIdentical("[ada bob cy dan eve]", "3")
}
