package cli

import (
	"archive/zip"
	"compress/gzip"
	"encoding/base64"
	"errors"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/internal/dev/testkit"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

// withoutServers are the scripts that compile no server, so they also run with -short.
var withoutServers = []string{
	"handout", "help", "labinit", "labmistakes", "learners", "list", "names", "othercourse", "reference", "ungraded",
}

// hasExpectedOutput reports whether a script compares an output with a file that -update can rewrite.
func hasExpectedOutput(script string) bool {
	archive := txtar.Parse([]byte(script))
	comparisons := `golden `
	for _, f := range archive.Files {
		comparisons += `|cmp \S+ (\S*/)?` + regexp.QuoteMeta(f.Name) + `( |$)`
	}
	return regexp.MustCompile(`(?m)^(\[.*\] )?(` + comparisons + `)`).Match(archive.Comment)
}

// TestScripts runs the scripts in testdata/script. Each one is named after its topic.
func TestScripts(t *testing.T) {
	t.Parallel()
	scripts, _ := filepath.Glob("testdata/script/*.txtar")
	if *update {
		scripts = slices.DeleteFunc(scripts, func(file string) bool {
			return !hasExpectedOutput(repositoryFile(t, "grader/cli/"+file))
		})
	}
	runScripts(t, scripts, func(t testing.TB) {
		if !slices.Contains(withoutServers, path.Base(t.Name())) {
			tier.Long(t)
		}
	})
}

// runScripts runs scripts in parallel. Each script's subtest first calls `begin`, which may skip it. Besides testscript's
// own commands, the scripts can use these:
//
//	exits CODE COMMAND...   runs a command and checks its exit code; CODE can be a list such as 0,1
//	server DIR [NAME...]    copies the named fixtures to DIR in order; the default is the correct server
//	edit FILE OLD NEW       replaces the first OLD in a file, and fails if there is none
//	zip DIR FILE            packs the files in a folder, as the website does
//	released RELEASE        extracts the sample files of an earlier release
//	trace PAGE FILE         extracts the trace from an HTML replay
//	column CSV NAME CELL... checks all cells of the named column, from top to bottom
//	fields FILE             checks that the JSON on stdout has each field that FILE lists, such as .parts[].name
//
// A script doesn't quote the sentences of a report. It uses the commands in script_wording_test.go instead.
func runScripts(t *testing.T, scripts []string, begin func(testing.TB)) {
	goCache, err := exec.Command("go", "env", "GOCACHE").Output()
	if err != nil {
		t.Fatal(err)
	}

	// All scripts share the user's cache, so that each server is compiled only once.
	modules, err := os.UserCacheDir()
	if err != nil {
		t.Fatal(err)
	}

	// Compile the standard library now. Otherwise, the first script on a fresh machine would print an extra message.
	if err := grader.Warm(t.Context(), build.Options{}); err != nil {
		t.Fatal(err)
	}

	testscript.Run(t, testscript.Params{
		Files:         scripts,
		UpdateScripts: *update,
		Setup: func(e *testscript.Env) error {
			begin(e.T().(testing.TB))
			e.Setenv("GOCACHE", strings.TrimSpace(string(goCache)))
			e.Setenv("XDG_CACHE_HOME", modules)
			e.Setenv("LocalAppData", modules)
			e.Setenv("LANG", "en_US.UTF-8")
			startTranscript(e)
			return nil
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"exits": expectExit, "server": writeServer, "edit": editFile, "trace": extractTrace, "zip": zipFolder,
			"column": expectColumn, "fields": expectFields, "export": exportAgain,
			"report": expectReport, "says": expectText, "golden": addToTranscript,
			"released": func(ts *testscript.TestScript, _ bool, args []string) {
				ts.Check(unpackReleased(args[0], ts.MkAbs(".")))
			},
		},
	})
}

func expectExit(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: exits CODE COMMAND...")
	}
	transcriptOf(ts).command = strings.Join(args[1:], " ")
	got := 0
	if err := ts.Exec(args[1], args[2:]...); err != nil {
		var exit *exec.ExitError
		if !errors.As(err, &exit) {
			ts.Fatalf("%v", err)
		}
		got = exit.ExitCode()
	}
	if !slices.Contains(strings.Split(args[0], ","), strconv.Itoa(got)) {
		ts.Fatalf("exit code %d, expected %s", got, args[0])
	}
}

func writeServer(ts *testscript.TestScript, _ bool, args []string) {
	dir := ts.MkAbs(args[0])
	names := args[1:]
	if len(names) == 0 {
		names = []string{"correct"}
	}
	for _, name := range names {
		files := fixture(ts, name)
		// os.CopyFS refuses to overwrite files, so first remove the files that this fixture replaces.
		ts.Check(fs.WalkDir(files, ".", func(path string, e fs.DirEntry, err error) error {
			if err == nil && !e.IsDir() {
				os.Remove(filepath.Join(dir, path))
			}
			return err
		}))
		ts.Check(os.CopyFS(dir, files))
	}
}

// fixture returns the files of the named folder or txtar archive in grader/testdata. The special name "mit2025"
// returns the correct Raft in the layout of MIT's 2025 course.
func fixture(ts *testscript.TestScript, name string) fs.FS {
	path := filepath.Join(repository, "grader", "testdata", name)
	switch {
	case name == "mit2025":
		return testkit.MIT2025(ts, fixture(ts, "correct"))
	case filepath.Ext(name) == ".txtar":
		archive, err := txtar.ParseFile(path)
		ts.Check(err)
		files, err := txtar.FS(archive)
		ts.Check(err)
		return files
	}
	return os.DirFS(path)
}

func zipFolder(ts *testscript.TestScript, _ bool, args []string) {
	f, err := os.Create(ts.MkAbs(args[1]))
	ts.Check(err)
	z := zip.NewWriter(f)
	ts.Check(errors.Join(z.AddFS(os.DirFS(ts.MkAbs(args[0]))), z.Close(), f.Close()))
}

func editFile(ts *testscript.TestScript, _ bool, args []string) {
	// Script arguments can't contain line breaks or tabs, so they use the escapes \n and \t.
	unescape := strings.NewReplacer(`\n`, "\n", `\t`, "\t").Replace
	text := ts.ReadFile(args[0])
	old := unescape(args[1])
	replacement := unescape(args[2])
	if !strings.Contains(text, old) {
		ts.Fatalf("%s does not hold %q", args[0], old)
	}
	ts.Check(os.WriteFile(ts.MkAbs(args[0]), []byte(strings.Replace(text, old, replacement, 1)), 0o666))
}

func extractTrace(ts *testscript.TestScript, _ bool, args []string) {
	_, rest, ok := strings.Cut(ts.ReadFile(args[0]), `id="raftlab-trace">`)
	if !ok {
		ts.Fatalf("%s holds no trace", args[0])
	}
	packed, _, _ := strings.Cut(rest, "<")
	z, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, strings.NewReader(packed)))
	ts.Check(err)
	b, err := io.ReadAll(z)
	ts.Check(err)
	ts.Check(os.WriteFile(ts.MkAbs(args[1]), b, 0o666))
}
