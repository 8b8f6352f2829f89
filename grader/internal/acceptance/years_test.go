package acceptance

// MIT's labs change their folders, imports and signatures from year to year. This file grades the correct Raft in
// a checkout (a copy of the course's repository) of each year, and checks that the grader handles all of them.

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/internal/acceptance/solutions"
	"github.com/raftlab/raftlab/grader/internal/gotest"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/dev/tier"
	"github.com/raftlab/raftlab/internal/i18n"
)

// The correct Raft must pass in every year's version of MIT's repository, and the grader must detect the year.
func TestEveryYear(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("../../testdata/years/*.txtar")
	if err != nil || len(files) < 7 {
		t.Fatal(files, err)
	}

	for _, file := range files {
		name := strings.TrimSuffix(filepath.Base(file), ".txtar")
		t.Run(name, func(t *testing.T) {
			y := solutions.ReadYear(t, name)
			o := setup{Dir: y.WriteSolution(t)}
			o.Seed, o.Seeds = seedsOf(tier.Pick(1, 0))
			r := grade(t, o)
			checkAllPass(t, r)
			if r.Edition != y.Profile {
				t.Errorf("recognised as %s, expected %s", r.Edition, y.Profile)
			}

			// Raft was MIT's lab 2 up to 2023, and is lab 3 since 2024.
			number := map[bool]string{true: "2", false: "3"}[name < "2024"]
			for _, p := range r.Parts {
				absent := name == "2020" && p.Name == "compaction"
				if (p.Status == grader.Absent) != absent || (absent && p.Max+p.Points != 0) {
					t.Errorf("part %s is %s with %g points of %g", p.Name, p.Status, p.Points, p.Max)
				}
				// Each part must have MIT's label, such as "3A". Only the part "partition" has no counterpart at MIT.
				if !absent && p.Name != "partition" && !strings.HasPrefix(p.Course, number) {
					t.Errorf("part %s is called %q in the course, expected %sX", p.Name, p.Course, number)
				}
			}
			t.Logf("%s: %g of %g points", r.Edition, r.Points, r.Max)
		})
	}
}

// MIT's unchanged starter code gets no points. Each failure tells the student where to begin, in English and Chinese.
func TestFreshSkeletonGetsNothing(t *testing.T) {
	t.Parallel()
	for name, profile := range map[string]string{"2025": "6.5840-2025", "2021": "6.824-2021"} {
		t.Run(name, func(t *testing.T) {
			archive, err := txtar.ParseFile("../../testdata/fresh/" + name + ".txtar")
			if err != nil {
				t.Fatal(err)
			}
			y := &solutions.Year{Files: map[string][]byte{}, GradedDir: "."}
			for _, f := range archive.Files {
				y.Files[f.Name] = f.Data
			}

			r := grade(t, setup{Dir: y.WriteFiles(t), Seeds: 1})
			if r.Edition != profile {
				t.Errorf("recognised as %s, expected %s", r.Edition, profile)
			}
			if r.Points != 0 || r.Max != 100 {
				t.Errorf("%g points of %g", r.Points, r.Max)
			}

			said := map[string]int{}
			for _, p := range r.Parts {
				for _, x := range p.Tests {
					if x.Failure == nil {
						t.Errorf("%s/%s passes", x.Part, x.Name)
						continue
					}
					switch f := x.Failure; {
					case strings.HasPrefix(f.Message.En, "no server sent an RPC within ") &&
						strings.Contains(f.Expected.En, "RequestVote"):
						said["silent"]++
					case strings.Contains(f.Message.En, "returned index -1 and term -1, but both start at 1") &&
						strings.Contains(f.Expected.En, "isLeader = false"):
						said["start"]++
					default:
						t.Errorf("%s/%s: %s: %q, expected %q", x.Part, x.Name, f.Property, f.Message, f.Expected)
					}
					for _, text := range []i18n.Text{x.Failure.Message, x.Failure.Expected} {
						if text.Zh == text.En {
							t.Errorf("no Chinese for %q", text)
						}
					}
				}
			}

			t.Logf("%v", said)
			if said["silent"] == 0 || said["start"] == 0 {
				t.Errorf("both were to be said: %v", said)
			}
		})
	}
}

// The grader must detect the same course year whether it is given the root of MIT's repository, the folder src, or the
// folder of package raft.
func TestEveryYearFromEveryFolder(t *testing.T) {
	files, err := filepath.Glob("../../testdata/years/*.txtar")
	if err != nil || len(files) < 7 {
		t.Fatal(files, err)
	}

	for _, file := range files {
		name := strings.TrimSuffix(filepath.Base(file), ".txtar")
		t.Run(name, func(t *testing.T) {
			y := solutions.ReadYear(t, name)
			y.GradedDir = "."
			root := y.WriteSolution(t)
			for _, dir := range []string{".", path.Dir(y.RaftDir), y.RaftDir} {
				tree, err := submission.Prepare(submission.Source{
					Lab: labNamed(t, "").Submission(), Dir: filepath.Join(root, filepath.FromSlash(dir)),
				})
				if err != nil {
					t.Errorf("from %s: %v", dir, err)
					continue
				}
				if tree.Edition.Name != y.Profile || len(tree.Sources) == 0 {
					t.Errorf("from %s: recognised as %v", dir, &tree.Edition)
				}
			}
		})
	}
}

// The grader replaces MIT's support packages, such as labrpc, but keeps methods that a student added to them. It must
// not mistake MIT's original methods for a student's additions, even if the student's code calls methods with the same
// names.
func TestCourseCodeIsNoAddition(t *testing.T) {
	for _, name := range []string{"2020", "2021", "2022", "2023", "2024", "2025", "2026"} {
		t.Run(name, func(t *testing.T) {
			y := solutions.ReadYear(t, name)
			y.GradedDir = "."

			// Generate a student's file that mentions every method of the framework packages.
			method := regexp.MustCompile(`(?m)^func \(\w+ \*?\w+\) (\w+)`)
			var code strings.Builder
			code.WriteString("package raft\n\nfunc selects(x any) {\n")
			for _, dir := range []string{"labrpc", "labgob", "tester1"} {
				for file, data := range y.Files {
					if path.Dir(file) == "src/"+dir {
						for _, m := range method.FindAllSubmatch(data, -1) {
							fmt.Fprintf(&code, "\tx.%s()\n", m[1])
						}
					}
				}
			}
			if strings.Count(code.String(), "\n") < 20 {
				t.Fatalf("the course has more methods than this:\n%s", &code)
			}
			y.Files[y.RaftDir+"/selects.go"] = []byte(code.String() + "}\n")

			tree, err := submission.Prepare(submission.Source{Lab: labNamed(t, "").Submission(), Dir: y.WriteSolution(t)})
			if err != nil {
				t.Fatal(err)
			}
			for _, s := range tree.Sources {
				// No file of MIT's framework may be compiled. The exception is persister.go, which has a student's
				// changes in testdata/years/2026.txtar.
				switch path.Base(path.Dir(s.Path)) {
				case "labrpc", "labgob", "tester1":
					if path.Base(s.Path) != "persister.go" {
						t.Errorf("%s is compiled", s.Path)
					}
				}
			}
		})
	}
}

// In MIT's tests, all servers share one random number generator, so they get different election timeouts even if each
// calls rand.Seed with the same constant. That must work in raftlab too.
func TestConstantSeedIsNoLockstep(t *testing.T) {
	t.Parallel()
	y := solutions.ReadYear(t, "2025") // this year's go.mod says go 1.22, where rand.Seed still has an effect
	y.Replace = append(y.Replace, "rf.resetElectionTimer()\n\n\tgo rf.ticker()",
		"rand.Seed(1)\n\trf.resetElectionTimer()\n\n\tgo rf.ticker()")
	_, seeds := seedsOf(10)
	checkAllPass(t, grade(t, setup{
		Dir: y.WriteSolution(t), Match: regexp.MustCompile("election/(two_of_three|many|bad_network|split_votes)$"),
		Seeds: seeds,
	}))
}

// Large amounts of debug output don't fail a test. If a server exits or panics, the failure shows the line in the
// student's code.
func TestDebugOutputAndExitsOfACheckout(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, code, property, message, stack string }{
		{"megabytes of debug prints",
			"go func() {\n\t\tfor {\n\t\t\tprintln(strings.Repeat(\"debug \", 2000))\n\t\t\ttime.Sleep(5 * time.Millisecond)\n\t\t}\n\t}()", "", "", ""},
		{"log.Fatal", "go func() {\n\t\ttime.Sleep(time.Second)\n\t\tlog.Fatalf(\"server %d: term went backwards\", me)\n\t}()", "No Exit", "exited with code 1", "raft1/raft.go:"},
		{"a panic", "go func() {\n\t\ttime.Sleep(time.Second)\n\t\tpanic(\"unexpected\")\n\t}()", "No Panic",
			"panicked", "raft1/raft.go:"},
	} {
		t.Run(c.name, func(t *testing.T) {
			y := solutions.ReadYear(t, "2025")
			y.Replace = append(y.Replace, "\tgo rf.ticker()", "\t"+c.code+"\n\tgo rf.ticker()")
			for pkg, use := range map[string]string{"strings": "strings.", "log": "log."} {
				if strings.Contains(c.code, use) {
					y.Replace = append(y.Replace, "\t\"math/rand\"\n", "\t\""+pkg+"\"\n\t\"math/rand\"\n")
				}
			}

			r := grade(t, setup{Dir: y.WriteSolution(t), Match: regexp.MustCompile("election/initial$"), Seeds: 2})
			if c.property == "" {
				checkAllPass(t, r)
				return
			}

			f := r.Parts[0].Tests[0].Failure
			if f == nil {
				t.Fatal("it passes")
			}
			if f.Property != c.property {
				t.Errorf("Property = %q, want %q", f.Property, c.property)
			}
			if !strings.Contains(f.Message.En, c.message) {
				t.Errorf("Message = %q, want %q in it", f.Message.En, c.message)
			}
			if !strings.Contains(f.Stack, c.stack) {
				t.Errorf("want %q in the Stack:\n%s", c.stack, f.Stack)
			}
		})
	}
}

// goTestProblems returns the errors that keep "go test" from building src.
func goTestProblems(t *testing.T, src submission.Source) []submission.Problem {
	t.Helper()
	found, err := gotest.Problems(t.Context(), src, build.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return found
}

// The checkouts of all years build with Go, so the grader must find no problem in them.
func TestGoTestBuildsEveryYear(t *testing.T) {
	for lab, bases := range map[string][]string{
		"raft":    {"y2020", "y2021", "y2022", "y2023", "y2024", "y2025", "y2026"},
		"kvsrv":   {"services2025"},
		"kvlock":  {"services2025"},
		"kvraft":  {"kvraft2022", "kvraft2024", "kvraft2025", "kvraft2026"},
		"shardkv": {"shardkv2024", "services2025"},
	} {
		for _, base := range bases {
			src := submission.Source{Files: checkout(base)(t), Lab: labNamed(t, lab).Submission()}
			if found := goTestProblems(t, src); len(found) > 0 {
				t.Errorf("lab %s in %s: %v", lab, base, found)
			}
		}
	}
}

// The tests of a service don't include the tests of the packages that it imports.
func TestGoTestOfAService(t *testing.T) {
	for file, want := range map[string]int{"src/kvraft/mine_test.go": 1, "src/raft/mine_test.go": 0} {
		files := solutions.Overlay(t, checkout("kvraft2024")(t), fstest.MapFS{file: {Data: []byte("package {")}})
		found := goTestProblems(t, submission.Source{Files: files, Lab: labNamed(t, "kvraft").Submission()})
		if len(found) != want {
			t.Errorf("with a syntax error in %s: expected %d problems, found %v", file, want, found)
		}
	}
}

// A batch drops the vendor folder, so it may report a missing package only if that folder can't have provided it.
func TestGoTestWithoutTheVendorFolder(t *testing.T) {
	for _, c := range []struct {
		goLine, imported string
		want             int
	}{
		{"1.22", "a.example/assert", 0},
		{"1.23", "a.example/assert", 1},
		{"1.22", "sync/atomics", 1},
	} {
		files := solutions.Overlay(t, checkout("y2024")(t), fstest.MapFS{
			"src/go.mod":            {Data: []byte("module 6.5840\ngo " + c.goLine)},
			"src/raft/mine_test.go": {Data: fmt.Appendf(nil, "package raft; import _ %q", c.imported)},
		})
		src := submission.Source{Files: files, Lab: labNamed(t, "raft").Submission(), Modules: []string{}}
		if found := goTestProblems(t, src); len(found) != c.want {
			t.Errorf("%+v: found %v", c, found)
		}
	}
}

// A batch stores the problems, so their order and the choice of the first ten must not depend on map order.
func TestGoTestProblemsAreSorted(t *testing.T) {
	// Each variable collides with an import. Its error continues at that import, 12 lines earlier.
	var imports, variables string
	for i := range 12 {
		imports += fmt.Sprintf("import name%d \"fmt\"\n", i)
		variables += fmt.Sprintf("var name%d = name%[1]d.Sprint\n", i)
	}

	for code, want := range map[string][]int{
		imports + variables: {14, 2, 15, 3, 16, 4, 17, 5, 18, 6},
		"func Testfoo(t *testing.T) {}\nfunc f(n int) string { return string(n) }": {2, 3},
	} {
		code = "package raft; import \"testing\"\n" + code + "\nvar _ testing.T"
		files := solutions.Overlay(t, checkout("y2025")(t), fstest.MapFS{"src/raft1/mine_test.go": {Data: []byte(code)}})
		found := goTestProblems(t, submission.Source{Files: files, Lab: labNamed(t, "raft").Submission()})
		var lines []int
		for _, p := range found {
			lines = append(lines, p.Line)
		}
		if !slices.Equal(lines, want) {
			t.Errorf("expected the lines %v, found %v", want, found)
		}
	}
}

// The grader replaces the course's packages and skips its tests, so it accepts code that "go test" can't build. It
// must report such code, and no other. The installed Go confirms each case.
func TestGoTestProblems(t *testing.T) {
	tier.Long(t)
	const mine, test, raft = "src/raft1/mine.go", "src/raft1/mine_test.go", "package raft; "
	type files = map[string]string

	// MIT's package tester needs the module porcupine, so every checkout gets a stub of it.
	const goMod = "module 6.5840\ngo 1.22\nrequire github.com/anishathalye/porcupine v0.0.0\n" +
		"replace github.com/anishathalye/porcupine => ../porcupine\n"
	const porcupine = `import "github.com/anishathalye/porcupine"; `
	common := files{
		"src/go.mod":        goMod,
		"porcupine/go.mod":  "module github.com/anishathalye/porcupine\ngo 1.22\n",
		"porcupine/stub.go": "package porcupine; type Annotation struct{}",
	}

	labrpc, err := fs.ReadFile(checkout("y2025")(t), "src/labrpc/labrpc.go")
	if err != nil {
		t.Fatal(err)
	}

	for _, c := range []struct {
		name  string
		files files  // added to the checkout of 2025
		want  string // a file that the problems must name, or "" if Go builds the checkout
	}{
		{"import of the skeleton", files{mine: raft + `import _ "raftlab.example/lab/raftapi"`}, mine},
		{"tester for tester1", files{mine: raft + `import _ "6.5840/tester"`}, mine},
		{"import of another year", files{mine: raft + `import _ "6.824/labgob"`}, mine},
		{"import without the module", files{mine: raft + `import _ "labrpc"`}, mine},
		{"name of the harness", files{mine: raft + `type Test int`}, mine},
		{"name of a test's import", files{mine: raft + `var testing bool`}, mine},
		{"function of the kit", files{mine: raft + `import "6.5840/labgob"; var _ = labgob.Marshal`}, mine},
		{"syntax error in a test", files{test: raft + `func {`}, test},
		{"renamed field in a test", files{test: raft + `var _ = new(Raft).gone`}, test},
		{"unused import in a test", files{test: raft + `import "fmt"`}, test},
		{"unused variable in a test", files{test: raft + `func f() { x := 1 }`}, test},
		{"test of another package", files{test: `package kvraft`}, test},
		{"error in labrpc", files{"src/labrpc/log.go": `package labrpc; var _ = debug`}, "src/labrpc/log.go"},
		{"only for WebAssembly", files{"src/raft1/x_wasm.go": raft + `var x int`, mine: raft + `var _ = x`}, mine},
		{"type of the kit", files{
			mine:                   raft + `import "6.5840/labrpc"; var _ = new(labrpc.ClientEnd).Call("", 1, 2)`,
			"src/labrpc/labrpc.go": strings.Replace(string(labrpc), ") Call(", ") Call(int, ", 1),
		}, mine},
		{"wrong type in a test", files{test: raft + `var _ string = new(Raft).me`}, test},
		{"wrong type for the standard library", files{test: raft + `import "time"; func f(n int) { time.Sleep(n) }`}, test},
		{"wrong type next to another module", files{
			test: raft + porcupine + `var _ porcupine.Annotation; var _ int = ""`,
		}, test},
		{"feature of a later Go", files{test: raft + `func f(seq func(func() bool)) { for range seq {} }`}, test},
		{"missing module", files{test: raft + `import _ "a.example/assert"`}, test},
		{"missing porcupine", files{"src/go.mod": "module 6.5840\ngo 1.22\n"}, "src/tester1/annotation.go"},
		{"missing standard package", files{test: raft + `import _ "sync/atomics"`}, test},
		{"import cycle", files{"src/labrpc/log.go": `package labrpc; import _ "6.5840/raft1"`}, "src/labrpc/log.go"},
		{"import cycle in a test", files{
			test: raft + `import _ "6.5840/mine"`, "src/mine/mine.go": `package mine; import _ "6.5840/raft1"`,
		}, "src/mine/mine.go"},
		{"vet: format", files{mine: raft + `import "fmt"; var _ = fmt.Sprintf("%d", "a")`}, mine},
		{"vet: format of a helper", files{
			mine:               raft + `import "6.5840/mine"; func f() { mine.Logf("%d %d", 1) }`,
			"src/mine/mine.go": `package mine; import "log"; func Logf(f string, a ...any) { log.Printf(f, a...) }`,
		}, mine},
		{"vet: string of an int", files{mine: raft + `func f(n int) string { return string(n) }`}, mine},
		{"vet: external test", files{
			test: `package raft_test; import "testing"; func TestA(t *testing.T) { t.Fatalf("%d") }`,
		}, test},

		{"vet: another package", files{"src/labrpc/log.go": `package labrpc; import "fmt"; var _ = fmt.Sprintf("%d")`}, ""},
		{"vet: check that go test skips", files{mine: raft + `import "sync"; func f(mu sync.Mutex) {}`}, ""},
		{"vet: check of a later Go", files{mine: raft + `import "fmt"; func f(s string) { fmt.Printf(s) }`}, ""},
		{"vet: check that only a later x/tools has", files{
			"src/go.mod": strings.Replace(goMod, "1.22", "1.27", 1),
			mine:         raft + `import "fmt"; func f(n *int) string { return fmt.Sprintf("%d", n) }`,
		}, ""},
		{"no cycle in an external test", files{
			test: `package raft_test; import _ "6.5840/mine"`, "src/mine/mine.go": `package mine; import _ "6.5840/raft1"`,
		}, ""},
		{"system calls", files{
			"src/raft1/unix_test.go": "//go:build unix\n\n" + raft + `import "syscall"; var _ = syscall.Getpgid`,
			test: raft + `import ("os/exec"; "syscall")
				var _ syscall.WaitStatus
				func f(c *exec.Cmd) { _ = *c.SysProcAttr }`,
		}, ""},
		{"function without a body", files{
			test: raft + "import _ \"unsafe\"\n//go:linkname now runtime.nanotime\nfunc now() int64",
		}, ""},
		{"unusual go.mod", files{"src/go.mod": strings.Replace(goMod, "require github.com/anishathalye/porcupine v0.0.0",
			"require(\n\"github.com/anishathalye/porcupine\" v0.0.0\n)", 1)}, ""},
		{"types of another module", files{
			"porcupine/more.go": `package porcupine
				type Log struct{ N int }
				func (Log) Close() error { return nil }
				type Times map[any]int
				type Ints = []int
				const Size = 2`,
			"src/mine/mine.go": "package mine; " + porcupine + `import "io"
				type Log struct{ porcupine.Log }
				type Times porcupine.Times
				type State struct{ Ints porcupine.Ints; Pair [porcupine.Size]int }
				var _ io.Closer = Log{}
				func New() porcupine.Log { return porcupine.Log{} }`,
			test: raft + `import ("6.5840/mine"; "fmt"; "io"; "time")
				func a(l mine.Log) io.Closer { fmt.Printf("%d", l.N); return l }
				func b() any { key := 1; return mine.Times{key: 1, time.Second: 2} }
				func c(s mine.State) []int { for i := range s.Pair { s.Ints[i]++ }; return s.Ints }
				func d() int { l := mine.New(); return l.N }`,
		}, ""},
		{"external test", files{test: `package raft_test; import "6.5840/raft1"; var _ = raft.Make`}, ""},
		{"ignored file", files{test: "//go:build ignore\n\npackage main; func {"}, ""},
		{"broken other lab", files{"src/kvraft1/mine.go": `package kvraft; func {`}, ""},
		{"broken test of labrpc", files{"src/labrpc/mine_test.go": `package labrpc; func {`}, ""},
		{"import with a version", files{test: raft + `import "math/rand/v2"; var _ = rand.Int()`}, ""},
		{"dot import", files{test: raft + `import . "fmt"; var _ = Sprint()`}, ""},
		{"types of the standard library", files{test: raft + `import ("io"; "net/url"; "sync"; "strconv")
			type T struct{ sync.Mutex }
			type R interface{ io.Reader }
			func must[V any](v V, _ error) V { return v }
			func f(t *T, r R, b url.URL) url.Values {
				t.Lock()
				r.Read(nil)
				n := must(strconv.Atoi("1"))
				return url.Values{b.Path[n:]: {"a"}}
			}`}, ""},
		{"other module", files{
			"src/go.mod":              goMod + "require a.example/m v0.0.0\nreplace a.example/m => ../m\n",
			"m/go.mod":                "module a.example/m\ngo 1.22\n",
			"m/labgob/labgob.go":      "package labgob",
			"m/go-colors/colors.go":   "package colors; var Red int",
			"src/raft1/color_test.go": raft + `import (_ "a.example/m/labgob"; "a.example/m/go-colors"); var _ = colors.Red`,
		}, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			root := writeBase(t, "y2025")
			all := maps.Clone(common)
			maps.Copy(all, c.files)
			for name, text := range all {
				file := filepath.Join(root, filepath.FromSlash(name))
				if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o777), os.WriteFile(file, []byte(text), 0o666)); err != nil {
					t.Fatal(err)
				}
			}

			src := submission.Source{Dir: root, Lab: labNamed(t, "raft").Submission()}
			if _, err := submission.Prepare(src); err != nil {
				t.Fatalf("the grader must accept the code: %v", err)
			}
			found := goTestProblems(t, src)
			named := slices.ContainsFunc(found, func(p submission.Problem) bool { return p.File == c.want })
			if (c.want == "" && len(found) > 0) || (c.want != "" && !named) {
				t.Errorf("expected problems in %q, found %v", c.want, found)
			}

			// Go's own verdict confirms the table. No change to raftlab can affect it.
			if tier.All() {
				cmd := exec.Command("go", "test", "-run", "^$", "./raft1")
				cmd.Dir = filepath.Join(root, "src")
				cmd.Env = append(os.Environ(), "GOWORK=off", "GOPROXY=off")
				if out, err := cmd.CombinedOutput(); (err == nil) != (c.want == "") {
					t.Errorf("Go disagrees: %v\n%s", err, out)
				}
			}

			// An upload without the course's packages is not meant to build by itself.
			if err := os.RemoveAll(filepath.Join(root, "src", "labrpc")); err != nil {
				t.Fatal(err)
			}
			if found := goTestProblems(t, src); len(found) > 0 {
				t.Errorf("without labrpc: %v", found)
			}
		})
	}
}

// replaceEverywhere returns a copy of files in which pairs of old and new text are replaced, also in the paths.
func replaceEverywhere(t *testing.T, files fs.FS, pairs ...string) fs.FS {
	replace := strings.NewReplacer(pairs...).Replace
	changed := fstest.MapFS{}
	err := fs.WalkDir(files, ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		data, err := fs.ReadFile(files, name)
		changed[replace(name)] = &fstest.MapFile{Data: []byte(replace(string(data)))}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return changed
}

// A change to the course's own files leaves a checkout ungraded. A mistake in the student's files doesn't.
func TestUnknownCourseYear(t *testing.T) {
	const accepted, unknown = submission.Kind(""), submission.Unsupported
	for _, c := range []struct {
		lab, base        string
		replace          []string
		detected, chosen submission.Kind // without and with --edition
	}{
		{"raft", "y2026", []string{"tester1", "tester99"}, unknown, accepted},
		{"kvraft", "kvraft2026", []string{"tester1", "tester99", "kvtest1", "kvtest99"}, unknown, accepted},
		{"kvsrv", "services2025", []string{"tester1", "tester99"}, unknown, accepted},
		{"kvlock", "services2025", []string{"tester1", "tester99"}, unknown, accepted},
		{"raft", "y2026", []string{"tester1", "rig"}, unknown, unknown},
		{"kvsrv", "services2025", []string{"tester1", "rig"}, unknown, unknown},
		{"raft", "y2026", []string{"tester1", "tester"}, accepted, accepted},
		{"raft", "y2026", []string{"raft1", "raft99"}, accepted, accepted},
		{"raft", "y2026", []string{"PersistBytes", "StateSize"}, unknown, submission.Compile},
		{"raft", "y2026", []string{"Raft) PersistBytes", "Raft) StateSize"}, submission.Compile, submission.Compile},
		// Prepare leaves the check of Make's parameters to the compiler.
		{"raft", "y2026", []string{
			"func Make(", "func Make(gid int, ",
			"type rfsrv struct", "var _ = Make(0, nil, 0, nil, nil)\n\ntype rfsrv struct",
		}, unknown, accepted},
		{"raft", "y2026", []string{"func Make(", "func Make(gid int, "}, accepted, accepted},
		{"raft", "y2026", []string{
			"func Make(", "var _ = Make(0, nil, 0, nil, nil)\n\nfunc Make(gid int, ",
		}, accepted, accepted},
		{"kvraft", "kvraft2026", []string{
			"func Make(", "func Make(gid int, ",
			"raft.Make(", "raft.Make(0, ",
			"type rfsrv struct", "var _ = Make(0, nil, 0, nil, nil)\n\ntype rfsrv struct",
		}, accepted, accepted},
	} {
		files := replaceEverywhere(t, checkout(c.base)(t), c.replace...)
		year := "6.5840-" + c.base[len(c.base)-4:]
		for edition, want := range map[string]submission.Kind{"": c.detected, year: c.chosen} {
			_, err := submission.Prepare(submission.Source{
				Files: files, Lab: labNamed(t, c.lab).Submission(), Edition: edition,
			})
			e := &submission.Error{}
			errors.As(err, &e)
			namesOption := strings.Contains(e.Error(), "--edition 6.5840-")
			if e.Kind != want || (want == unknown && !(e.Unrecognized && namesOption)) {
				t.Errorf("%s with %q and edition %q: expected %q, found %q: %v", c.lab, c.replace, edition, want, e.Kind, err)
			}
		}
	}
}

func TestAHelperMayBeNamedLikeAFutureTester(t *testing.T) {
	for _, name := range []string{"tester99", "kvtest99"} {
		files := replaceEverywhere(t, checkout("y2026")(t)).(fstest.MapFS)
		files["src/"+name+"/helper.go"] = &fstest.MapFile{Data: []byte("package " + name + "\n\nconst N = 1\n")}
		files["src/raft1/user.go"] = &fstest.MapFile{
			Data: []byte("package raft\n\nimport helper \"6.5840/" + name + "\"\n\nvar _ = helper.N\n"),
		}

		tree, err := submission.Prepare(submission.Source{Files: files, Lab: labNamed(t, "raft").Submission()})
		if err != nil || tree.Files[name+"/helper.go"] == nil {
			t.Errorf("package %s is not compiled: %v", name, err)
		}
	}
}
