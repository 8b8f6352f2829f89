package submission_test

import (
	"runtime"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader/submission"
)

func treeWith(t *testing.T, more map[string]string) *submission.Tree {
	t.Helper()
	tree, err := submission.Prepare(submission.Source{Lab: labNamed(t, ""), Files: labFiles(t, more)})
	if err != nil {
		t.Fatal(err)
	}
	return tree
}

func TestOnlyFilesThatAProgramMayReadChangeItsHash(t *testing.T) {
	for _, c := range []struct {
		code, file string
		want       bool
	}{
		{`import "os"; var _, _ = os.ReadFile("a.json")`, "raft/a.json", true},
		{"import _ \"embed\"\n\n//go:embed a.json\nvar a string", "raft/a.json", true},
		{`import "os"; var _, _ = os.ReadFile("a.json")`, "raft/out.txt", false},
		{`import "os"; var _, _ = os.ReadFile("a.log")`, "raft/a.log", false},
		{`import "os"; const name = "a.txt"; var _, _ = os.Create(name)`, "raft/a.txt", false},
	} {
		hashWith := func(data string) string {
			return treeWith(t, map[string]string{"raft/x.go": "package raft\n\n" + c.code, c.file: data}).Hash()
		}
		if got := hashWith("1") != hashWith("2"); got != c.want {
			t.Errorf("%s: %s changes the hash: %v, want %v", c.code, c.file, got, c.want)
		}
	}
}

func TestAProgramThatOnlyWritesLogsIsNotRewritten(t *testing.T) {
	const code = `package raft; import ("os"; "runtime"); var _ = runtime.GOMAXPROCS(runtime.NumCPU())
		var _, _ = os.OpenFile("a.log", os.O_CREATE|os.O_RDWR|os.O_APPEND, 0o666)`
	if got := string(treeWith(t, map[string]string{"raft/x.go": code}).Files["raft/x.go"]); got != code {
		t.Errorf("got %s, want %s", got, code)
	}
}

// A batch shares compiled packages between students, unless they count as submitted.
func TestDataFilesCountAsSubmitted(t *testing.T) {
	tree := treeWith(t, map[string]string{"raft/x.go": `package raft; import "os"; var _, _ = os.Stat("a")`})
	packages, err := tree.Packages(runtime.Version())
	if err != nil {
		t.Fatal(err)
	}
	if !packages[tree.Module+"/"+submission.KitFolder+"/files"].Submitted {
		t.Error("the package with the data files isn't Submitted")
	}
}

func TestInsertionsComeBeforeAWrappedCall(t *testing.T) {
	tree := treeWith(t, map[string]string{"raft/x.go": `package raft; import "os"; func f() { os.Stat("a") }`})
	tree.InsertBefore(`_ "fmt"`, func(string) string { return "stop(); " })
	const want = `{ stop(); raftlabfiles.Package_os.Stat("a") }`
	if got := string(tree.Files["raft/x.go"]); !strings.Contains(got, want) {
		t.Errorf("got %s, want it to contain %s", got, want)
	}
}

func TestWhatCannotBeEmbedded(t *testing.T) {
	for name, want := range map[string]string{
		"../go.mod": "Name one existing file", "*.txt": "Name one existing file", "missing": "Name one existing file",
		".env": "no hidden files", "big.txt": "at most 256 KiB", "x.go": "can't read Go files",
	} {
		_, err := submission.Prepare(submission.Source{Lab: labNamed(t, ""), Files: labFiles(t, map[string]string{
			"raft/x.go": "package raft\n\nimport _ \"embed\"\n\n//go:embed " + name + "\nvar a string\n",
			"raft/.env": "secret", "raft/big.txt": strings.Repeat("x", 1<<19),
		})})
		kind, text := kindOf(t, err)
		if kind != submission.Refused {
			t.Errorf("%s: the kind is %s, want %s", name, kind, submission.Refused)
		}
		for _, want := range []string{"raft/x.go:5:1", want} {
			if !strings.Contains(text, want) {
				t.Errorf("%s: got %q, want it to contain %q", name, text, want)
			}
		}
	}
}
