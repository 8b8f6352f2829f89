package main

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
)

func mustRun(t *testing.T, dir, program string, args ...string) string {
	t.Helper()
	out, err := commandOutput(dir, program, args...)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// newRepository returns a new Git repository with the branch main, after running a shell script in it.
func newRepository(t *testing.T, script string) (dir string) {
	t.Helper()
	dir = t.TempDir()
	// Inside a git hook, the GIT_ variables would point git at raftlab's own repository.
	for _, variable := range os.Environ() {
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "GIT_") {
			t.Setenv(name, "") // restores the value afterwards
			os.Unsetenv(name)
		}
	}
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)

	mustRun(t, dir, "sh", "-ec", "git init -qb main; git config user.name Ada; git config user.email ada@example.org")
	mustRun(t, dir, "sh", "-ec", script)
	return dir
}

func TestEachKindOfChangeCounts(t *testing.T) {
	dir := newRepository(t, `
		for f in same committed edited deleted old-name; do echo $f >$f; done; echo ignored >.gitignore
		git add .; git commit -qm base; git branch topic
		touch only-on-main; git add .; git commit -qm later
		git checkout -q topic
		echo more >>committed; git mv old-name new-name; git commit -qam topic
		echo more >>edited; rm deleted; touch staged; git add staged
		mkdir folder; touch ignored 'folder/not träcked'`)

	uncommitted := []string{"deleted", "edited", "folder/not träcked", "staged"}
	for base, want := range map[string][]string{
		"HEAD": uncommitted,
		"main": append([]string{"committed", "new-name", "old-name"}, uncommitted...),
	} {
		c, err := readChange(dir, base)
		if err != nil {
			t.Fatal(err)
		}
		if d := cmp.Diff(slices.Sorted(slices.Values(want)), c.files); d != "" {
			t.Errorf("since %s (- want, + got):\n%s", base, d)
		}
		if c.baseContent("edited") != "edited\n" || c.baseContent("staged") != "" {
			t.Errorf("%s has the files %q and %q", base, c.baseContent("edited"), c.baseContent("staged"))
		}
	}

	if _, err := readChange(dir, "missing"); err == nil || !strings.Contains(err.Error(), "BASE=") {
		t.Errorf("a missing revision gives the error %v", err)
	}
}

// smallTree returns a repository with two labs, "raft" and "kv". The lab "kv" loads one file of the lab "raft".
func smallTree() fstest.MapFS {
	const body = "def x(c):\n    pass\n"
	tree := make(fstest.MapFS)
	for name, text := range map[string]string{
		"labs/raft/lab.star":    `lab(name = "raft", packages = ["raft"], parts = ["first.star", "second.star"], strikes = "strike.star")`,
		"labs/raft/first.star":  "load('aim.star', 'x')\npart('vote', points = 1)\ntest(x)\ntest(x, name = 'moved', counts_in = 'log')",
		"labs/raft/second.star": "load('walk.star', 'x')\npart('log', points = 1)\ntest(x)",
		"labs/raft/aim.star":    body,
		"labs/raft/walk.star":   "load('deep.star', y = 'x')\n" + body,
		"labs/raft/deep.star":   body,
		"labs/raft/strike.star": "def x(c, step):\n    pass\non_wrong_step(x, ['second-vote'])",
		"labs/kv/lab.star":      `lab(name = "kv", extends = "raft", parts = ["get.star", "put.star"])`,
		"labs/kv/get.star":      "load('raft/walk.star', 'x')\npart('get', points = 1)\ntest(x)",
		"labs/kv/put.star":      "load('walk.star', 'x')\npart('put', points = 1)\ntest(x)",
		"labs/kv/walk.star":     body,

		"grader/testdata/bugs/no-vote.txtar": "",
		"grader/testdata/verdicts.txt":       "# a new comment\n\nbugs/a missed\nbugs/b missed\nbugs/c missed\nhostile/d passes 10\n",
	} {
		tree[name] = &fstest.MapFile{Data: []byte(text)}
	}
	return tree
}

func TestStarlarkFileSelectsItsTests(t *testing.T) {
	for file, want := range map[string]string{
		"raft/first.star":   `^raft/vote/ ^raft/log/moved\b`,
		"raft/aim.star":     `^raft/vote/ ^raft/log/moved\b`,
		"raft/second.star":  "^raft/log/",
		"raft/deep.star":    "^kv/get/ ^raft/log/",
		"raft/strike.star":  "^raft/",
		"raft/lab.star":     "^kv/ ^raft/",
		"kv/walk.star":      "^kv/put/",
		"kv/lab.star":       "^kv/",
		"kv/deleted.star":   "^kv/",
		"deleted/part.star": "",
	} {
		got, err := testsOf(smallTree(), "labs/"+file)
		if err != nil || strings.Join(got, " ") != want {
			t.Errorf("%s: want %s, got %s: %v", file, want, got, err)
		}
	}

	broken := smallTree()
	delete(broken, "labs/kv/walk.star")
	if _, err := testsOf(broken, "labs/kv/walk.star"); err == nil || !strings.Contains(err.Error(), "labs/kv") {
		t.Errorf("a lab that doesn't load gives the error %v", err)
	}
}

func TestCommandsForAChange(t *testing.T) {
	for _, c := range []struct{ files, want string }{
		{"docs/testing.md README.md", "make -j2 -k lint-text test-go test-docs"},
		{"labs/kv/put.star labs/kv/get.star", `
			make -j2 -k lint-text test-go
			make test-grader FILES=handouts
			make test-verdicts TESTS='^kv/put/|^kv/get/'`},
		{"grader/interview.go grader/vet/vet.go .ci/run", `
			make -j2 -k lint-go lint-text test-go test-tour
			make test-grader FILES='clinic grade shardkv interview submission vet_noise'
			make test-verdicts QUICK=1
			make test-packages PACKAGES=./grader
			make test-cmd RUN=Scripts`},
		{"labs/lessons/03-majority/lesson.json", `
			make -j2 -k lint-text test-go test-tour
			make test-browser FILES=lessons`},
		{"labs/lessons/03-majority/en.md site/src/base/store.ts", "make -j2 -k lint-text test-go test-types test-site"},
		{"grader/sim/link_test.go grader/check/check_test.go", `
			make -j2 -k lint-go lint-text test-go
			make test-packages PACKAGES='./grader/sim ./grader'`},
		{"grader/sim/link.go grader/run.go grader/testdata/cases/x.txtar", `
			make -j2 -k lint-go lint-text test-go test-tour test-grader
			make test-verdicts QUICK=1
			make test-packages PACKAGES='./grader/sim ./grader'`},
		{"grader/testdata/bugs/no-vote.txtar grader/testdata/bugs/deleted.txtar grader/testdata/verdicts.txt", `
			make -j2 -k lint-text test-go
			make test-verdicts BUGS=no-vote,bugs/b,bugs/c
			make hostile ATTACKS=d`},
		{"grader/testdata/bugs/deleted.txtar", "make -j2 -k lint-text test-go"},
		{"README.md go.mod", "make test-all"},
		{"new/file.go", "make test-all"},
		{"grader/testdata/correct/raft/raft.go", "make test-all"},
	} {
		p, err := makePlan(&change{
			files:       strings.Fields(c.files),
			tree:        smallTree(),
			baseContent: func(string) string { return "bugs/a missed\nbugs/b fails a/b 1 Memory\nbugs/gone missed\n" },
			packages:    []string{"grader", "grader/sim"},
		})
		if err != nil {
			t.Fatal(err)
		}

		want := strings.Split(strings.ReplaceAll(strings.TrimSpace(c.want), "\t", ""), "\n")
		if d := cmp.Diff(want, p.commands()); d != "" {
			t.Errorf("%s (- want, + got):\n%s", c.files, d)
		}
	}
}

func TestAFailureStopsNoCommand(t *testing.T) {
	t.Chdir(t.TempDir())
	const name = `it's a $file|\b`
	failed := runAll([]string{"exit 1", "touch " + quote(name)})
	if _, err := os.Stat(name); err != nil || !slices.Equal(failed, []string{"exit 1"}) {
		t.Errorf("the failed commands are %q: %v", failed, err)
	}
}

// repositoryFiles returns the files and folders below the current folder, except for build output and dependencies.
func repositoryFiles(t *testing.T) (files []string) {
	t.Helper()
	err := filepath.WalkDir(".", func(name string, e fs.DirEntry, err error) error {
		if err == nil && slices.Contains([]string{".git", "bin", "node_modules"}, e.Name()) && e.IsDir() {
			return fs.SkipDir
		}
		files = append(files, filepath.ToSlash(name))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// Every path, make target and test name in table.go must exist. A misspelled or outdated name would silently cause
// tests to be skipped.
func TestTableNamesWhatExists(t *testing.T) {
	t.Chdir("../..")
	files := repositoryFiles(t)
	text := func(pattern string) (all string) {
		for _, file := range files {
			if matches(pattern, file) && (file == pattern || strings.HasSuffix(file, "_test.go")) {
				data, _ := os.ReadFile(file)
				all += string(data)
			}
		}
		return all
	}
	makefile := text("Makefile")
	cmdTests := text("cmd")

	exists := func(target, setting, value string) bool {
		switch {
		case strings.HasPrefix(value, "{"):
			return true
		case setting == "RUN":
			// Acceptance tests are selected by their file.
			return target == "test-cmd" && regexp.MustCompile(`\nfunc Test\w*`+value).MatchString(cmdTests)
		case setting == "FILES":
			return slices.Contains(files, "site/tests/browser/"+value+".test.ts")
		case setting == "PACKAGES":
			return slices.Contains(files, filepath.ToSlash(filepath.Clean(strings.TrimSuffix(value, "..."))))
		}
		return true // "make test-verdicts" itself rejects values that select nothing
	}

	for _, r := range append(table, tableRow{"", "lint-go; " + commonTargets}) {
		for pattern := range strings.FieldsSeq(r.paths) {
			if !slices.ContainsFunc(files, func(f string) bool { return matches(pattern, f) && targetsFor(f) == r.targets }) {
				t.Errorf("no file gets its targets from the pattern %s", pattern)
			}
		}

		for command := range strings.SplitSeq(r.targets, ";") {
			words := strings.Fields(command)
			if !strings.Contains(makefile, "\n"+words[0]+": ") {
				t.Errorf("the Makefile has no target %s", words[0])
			}
			for _, word := range words[1:] {
				setting, values, _ := strings.Cut(word, "=")
				if separators[setting] == "" || !strings.Contains(makefile, setting+")") {
					t.Fatalf("%s: the setting is missing in separators or in the Makefile", word)
				}
				for value := range strings.SplitSeq(values, separators[setting]) {
					if !exists(words[0], setting, value) {
						t.Errorf("%s: %s=%s selects nothing", words[0], setting, value)
					}
				}
			}
		}
	}
}
