package main

import (
	"compress/gzip"
	"encoding/base64"
	"errors"
	"flag"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/derived"
)

var update = flag.Bool("update", false, "rewrite the expected outputs in testdata/script")

func TestMain(m *testing.M) {
	testscript.Main(m, map[string]func(){"grade": func() {
		batch.ModuleDir = moduleDir()
		main()
	}})
}

// linkCommand puts the command into a folder and returns its path: this program is
// grade when it is called so.
func linkCommand(t *testing.T, dir string) string {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	command := filepath.Join(dir, "grade")
	if err := os.Symlink(self, command); err != nil {
		t.Fatal(err)
	}
	return command
}

// The scripts are named by topic; each tells a story with the command. Next to
// testscript's own commands they use:
//
//	exits CODE COMMAND...   runs a command and expects its exit code, or one of several: 0,1
//	server DIR [NAME]       writes a server of grader/testdata or mit2025, by default the correct one
//	edit FILE OLD NEW       replaces a text in a file; it must be there
//	released RELEASE        writes what users stored with a release
//	trace PAGE FILE         writes the trace that a page of grade view holds
func TestScripts(t *testing.T) {
	t.Parallel()
	cache, err := exec.Command("go", "env", "GOCACHE").Output()
	if err != nil {
		t.Fatal(err)
	}
	servers, err := filepath.Abs("../../grader/testdata")
	if err != nil {
		t.Fatal(err)
	}
	// On a fresh machine the first grading compiles the standard library and
	// says so; the scripts begin after that.
	gradeFolder(t, filepath.Join(servers, "correct"), "^election/initial$")
	modules, err := os.UserCacheDir() // so that no script compiles again what another has
	if err != nil {
		t.Fatal(err)
	}
	testscript.Run(t, testscript.Params{
		Dir:           "testdata/script",
		UpdateScripts: *update,
		Setup: func(e *testscript.Env) error {
			e.Setenv("GOCACHE", strings.TrimSpace(string(cache)))
			e.Setenv("XDG_CACHE_HOME", modules)
			e.Setenv("LocalAppData", modules)
			e.Setenv("LANG", "en_US.UTF-8")
			return nil
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"exits": func(ts *testscript.TestScript, neg bool, args []string) {
				if neg || len(args) < 2 {
					ts.Fatalf("usage: exits CODE COMMAND...")
				}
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
			},
			"server": func(ts *testscript.TestScript, _ bool, args []string) {
				name := "correct"
				if len(args) == 2 {
					name = args[1]
				}
				files := os.DirFS(filepath.Join(servers, filepath.FromSlash(name)))
				if name == "mit2025" {
					files = derived.MIT2025(ts, os.DirFS(filepath.Join(servers, "correct")))
				}
				ts.Check(os.CopyFS(ts.MkAbs(args[0]), files))
			},
			"released": func(ts *testscript.TestScript, _ bool, args []string) {
				ts.Check(unpackReleased(args[0], ts.MkAbs(".")))
			},
			"trace": func(ts *testscript.TestScript, _ bool, args []string) {
				page, err := os.ReadFile(ts.MkAbs(args[0]))
				ts.Check(err)
				_, rest, ok := strings.Cut(string(page), `id="raftlab-trace">`)
				if !ok {
					ts.Fatalf("%s holds no trace", args[0])
				}
				packed, _, _ := strings.Cut(rest, "<")
				z, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, strings.NewReader(packed)))
				ts.Check(err)
				b, err := io.ReadAll(z)
				ts.Check(err)
				ts.Check(os.WriteFile(ts.MkAbs(args[1]), b, 0o666))
			},
			"edit": func(ts *testscript.TestScript, _ bool, args []string) {
				file := ts.MkAbs(args[0])
				b, err := os.ReadFile(file)
				ts.Check(err)
				// A text may hold \n and \t, since a script's words cannot.
				for i := 1; i < 3; i++ {
					args[i] = strings.NewReplacer(`\n`, "\n", `\t`, "\t").Replace(args[i])
				}
				if !strings.Contains(string(b), args[1]) {
					ts.Fatalf("%s does not hold %q", args[0], args[1])
				}
				ts.Check(os.WriteFile(file, []byte(strings.Replace(string(b), args[1], args[2], 1)), 0o666))
			},
		},
	})
}

func TestLanguageFollowsFlagThenLocale(t *testing.T) {
	for _, c := range []struct {
		args string
		env  map[string]string
		want string
	}{
		{"", nil, "en"},
		{"", map[string]string{"LANG": "zh_CN.UTF-8"}, "zh"},
		{"", map[string]string{"LANG": "zh_CN.UTF-8", "LC_ALL": "C"}, "en"},
		{"", map[string]string{"LANG": "de_DE.UTF-8", "LC_MESSAGES": "zh_TW.UTF-8"}, "zh"},
		{"list --lang en", map[string]string{"LANG": "zh_CN.UTF-8"}, "en"},
		{"--lang=zh list", nil, "zh"},
		{"--lang", nil, "en"},
	} {
		for _, name := range []string{"LC_ALL", "LC_MESSAGES", "LANG"} {
			t.Setenv(name, c.env[name])
		}
		if got := newCLI(strings.Fields(c.args), io.Discard, io.Discard).lang; got != c.want {
			t.Errorf("%q with %v: %s, expected %s", c.args, c.env, got, c.want)
		}
	}
}

func TestNear(t *testing.T) {
	for _, c := range []struct {
		a, b string
		want bool
	}{
		{"list", "list", true}, {"lits", "list", true}, {"lst", "list", true}, {"liist", "list", true}, {"lost", "list", true},
		{"lstt", "list", false}, {"", "a", true}, {"agreement", "election", false}, {"lis", "list", true}, {"x", "list", false},
	} {
		if got := isTypo(c.a, c.b); got != c.want {
			t.Errorf("near(%q, %q) = %v", c.a, c.b, got)
		}
	}
}

// A full name means that test alone, even if it is the beginning of another.
func TestRunPattern(t *testing.T) {
	lab, err := grader.OpenLab("raft")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		run, name string
		want      bool
	}{
		{"compaction/install", "compaction/install", true},
		{"compaction/install", "compaction/install_crash", false},
		{"3D/install", "compaction/install", true},
		{"Install", "compaction/install_crash", true},
		{"^compaction/", "compaction/install", true},
		{"^compaction/", "election/initial", false},
	} {
		re, err := pattern(lab, c.run)
		if err != nil {
			t.Fatal(err)
		}
		if got := re.MatchString(c.name); got != c.want {
			t.Errorf("--run %s matches %s: %v", c.run, c.name, got)
		}
	}
}

// gradeFolder runs the matching tests once on the Raft in a folder.
func gradeFolder(t *testing.T, dir, match string) *grader.Result {
	t.Helper()
	lab, err := grader.OpenLab("raft")
	if err != nil {
		t.Fatal(err)
	}
	program, err := grader.Build(t.Context(), lab, submission.Source{Dir: dir}, build.Options{ModuleDir: moduleDir()})
	if err != nil {
		t.Fatal(err)
	}
	defer program.Close()
	res, err := grader.Grade(t.Context(), program, grader.Spec{Match: regexp.MustCompile(match), Seeds: 1}, grader.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return res
}
