package cli

import (
	"archive/zip"
	"bytes"
	"cmp"
	"encoding/csv"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/raftlab/raftlab/internal/dev/tier"
)

// TestSemester runs the scripts in testdata/semester, which use grade batch as an instructor would during a semester.
// Their lab has two parts, each with one test of 50 points. The scripts can use these commands:
//
//	batch ARGS...             runs grade batch --lab lab --out results ARGS...
//	stops ARGS...             is like batch, but expects exit code 2
//	pack FILE SERVER          writes one student's zip; smallServer lists the values of SERVER
//	pack FILE NAME=SERVER...  writes a zip of several students' zips
//	finals DIR ID=POINTS...   checks all final grades
//	unpack FILE DIR           unpacks a zip
func TestSemester(t *testing.T) {
	tier.LongTable(t)
	goCache, err := exec.Command("go", "env", "GOCACHE").Output()
	if err != nil {
		t.Fatal(err)
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		t.Fatal(err)
	}

	// Grade the two most common servers once, and copy their stored results into each script's results folders.
	dir := t.TempDir()
	class := filepath.Join(dir, "class.zip")
	graded := filepath.Join(dir, "graded")
	write(t, class, string(zipOf(t, fstest.MapFS{"a.zip": smallServer(t, "100"), "b.zip": smallServer(t, "50")})))
	if out, err := exec.Command("grade", "batch", class, "--lab", "testdata/semester/lab", "--out", graded).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}

	testscript.Run(t, testscript.Params{
		Dir: "testdata/semester",
		Setup: func(e *testscript.Env) error {
			tier.Long(e.T().(testing.TB))
			e.Vars = append(e.Vars, "GOCACHE="+strings.TrimSpace(string(goCache)), "XDG_CACHE_HOME="+cache,
				"LocalAppData="+cache, "LANG=en_US.UTF-8")
			err := os.CopyFS(filepath.Join(e.WorkDir, "lab"), os.DirFS("testdata/semester/lab"))
			for _, out := range []string{"results", "results2", "ta1", "ta2"} {
				err = cmp.Or(err, os.CopyFS(filepath.Join(e.WorkDir, out, "records"),
					os.DirFS(filepath.Join(graded, "records"))))
			}
			return err
		},
		Cmds: semesterCommands(t),
	})
}

func semesterCommands(t *testing.T) map[string]func(*testscript.TestScript, bool, []string) {
	run := func(ts *testscript.TestScript, args []string) error {
		return ts.Exec("grade", append([]string{"batch", "--lab", "lab", "--out", "results", "--player=false"}, args...)...)
	}
	return map[string]func(*testscript.TestScript, bool, []string){
		"batch": func(ts *testscript.TestScript, _ bool, args []string) { ts.Check(run(ts, args)) },
		"stops": func(ts *testscript.TestScript, _ bool, args []string) {
			var exit *exec.ExitError
			if err := run(ts, args); !errors.As(err, &exit) || exit.ExitCode() != 2 {
				ts.Fatalf("%v, expected exit code 2", err)
			}
		},
		"pack": func(ts *testscript.TestScript, _ bool, args []string) {
			data := smallServer(t, args[1]).Data
			files := fstest.MapFS{}
			for _, arg := range args[1:] {
				if name, server, ok := strings.Cut(arg, "="); ok {
					files[name] = smallServer(t, server)
					data = zipOf(t, files)
				}
			}
			name := ts.MkAbs(args[0])
			ts.Check(cmp.Or(os.MkdirAll(filepath.Dir(name), 0o777), os.WriteFile(name, data, 0o666)))
		},
		"unpack": func(ts *testscript.TestScript, _ bool, args []string) {
			z, err := zip.OpenReader(ts.MkAbs(args[0]))
			ts.Check(err)
			defer z.Close()
			ts.Check(os.CopyFS(ts.MkAbs(args[1]), z))
		},
		"finals": func(ts *testscript.TestScript, _ bool, args []string) {
			text := strings.TrimPrefix(ts.ReadFile(args[0]+"/grades.csv"), "\ufeff")
			rows, err := csv.NewReader(strings.NewReader(text)).ReadAll()
			ts.Check(err)
			var all []string
			for _, row := range rows[1:] {
				all = append(all, row[0]+"="+row[7]) // the student's ID and final grade
			}
			if got, want := strings.Join(all, " "), strings.Join(args[1:], " "); got != want {
				ts.Fatalf("%s, expected %s", got, want)
			}
		},
	}
}

// smallServer returns the zip of a server that only elects leaders. kind selects its behavior:
//
//   - "100" is correct.
//   - "50" never replaces a leader.
//   - "unsafe" elects a second leader in the same term.
//   - "locked" returns without releasing its lock.
//   - "broken" doesn't compile.
func smallServer(t *testing.T, kind string) *fstest.MapFile {
	code := strings.NewReplacer(map[string][]string{
		"50":     {"patient = false", "patient = true"},
		"unsafe": {"r.term+1", "1", "r.vote < 0", "(r.vote < 0 || r.heard)"},
		"locked": {"defer r.Unlock()\n\tr.see(a.Term)", "if a.Term > 0 { return }; r.Unlock()"},
		"broken": {"func Make", "fun Make"},
	}[kind]...).Replace(repositoryFile(t, "grader/cli/testdata/semester/server/raft/raft.go"))
	return &fstest.MapFile{Data: zipOf(t, fstest.MapFS{
		"go.mod":       {Data: []byte(repositoryFile(t, "grader/cli/testdata/semester/server/go.mod"))},
		"raft/raft.go": {Data: []byte(code)},
	})}
}

func zipOf(t *testing.T, files fs.FS) []byte {
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	if err := cmp.Or(z.AddFS(files), z.Close()); err != nil {
		t.Error(err)
	}
	return b.Bytes()
}
