package student

// This file fails each write in turn, in every command that changes a learner's folder. A convention test ensures that
// these commands write only through Commands.disk, where the faults are injected.

import (
	"archive/zip"
	"errors"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/cobra"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/internal/learn/realcluster"
	"github.com/raftlab/raftlab/grader/internal/learn/steps"
	"github.com/raftlab/raftlab/internal/dev/tier"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/safewrite"
)

// A change does something to the current folder, and writes through w.
type change func(t *testing.T, w safewrite.Writer) error

// command returns the change that a command line makes. A failed test doesn't count as an error.
func command(line string) change {
	return func(t *testing.T, w safewrite.Writer) error {
		args := append(strings.Fields(line), "--lang", "en")
		c := &Commands{Session: session.New(args, io.Discard, io.Discard), disk: w}
		defer c.Close()

		root := &cobra.Command{Use: "grade", SilenceErrors: true, SilenceUsage: true}
		c.SetUpGrading(root)
		root.PersistentFlags().AddFlagSet(c.CommonFlags())
		root.AddCommand(c.InitCommand(), c.LabCommand(), c.ClinicCommand(), c.BuildCommand(), c.ViewCommand(),
			c.ReplayCommand())
		root.SetArgs(args)
		err := root.ExecuteContext(t.Context())
		if c.ExitCode(err) == session.ExitFailed {
			return nil
		}
		return err
	}
}

// inWatch returns the change that starts grade watch, and then calls act.
func inWatch(act func(*stepsWatch) error) change {
	return func(t *testing.T, w safewrite.Writer) error {
		c := &Commands{Session: &session.Session{Lang: "en", Stdout: io.Discard, Stderr: io.Discard}, disk: w}
		g := &grading{}
		if err := c.readArgs(g, nil); err != nil {
			t.Fatal(err)
		}
		watch, err := (&watchSession{c: c, g: g, f: &gradeFlags{}, stdout: io.Discard}).chooseSubject(0, true)
		if err != nil {
			return err
		}
		return act(watch)
	}
}

// atStep returns the folder of a learner who has solved some exercises, and has selected the exercise `current`.
func atStep(solved int, current string) steps.Files {
	files := steps.Folder(solved, "en")
	files[exerciseFile] = current
	return files
}

// outdatedExam returns the folder of a learner who has written the first exam, and then corrected an earlier exercise.
func outdatedExam() steps.Files {
	files := atStep(9, "9")
	for name, code := range maps.Clone(files) {
		if base, ok := strings.CutPrefix(name, "raft/"); ok {
			files["exams/election/"+base] = code
		}
	}
	files["raft/election.go"] = strings.Replace(files["raft/election.go"], "(300, 600)", "(350, 700)", 1)
	return files
}

// withoutProgram returns a learner's folder that has a README, but no program for "go run .".
func withoutProgram() steps.Files {
	files := atStep(9, "10")
	for name := range realcluster.Program() {
		delete(files, name)
	}
	maps.Copy(files, steps.Skeleton())
	files["README.md"] = "My notes\n"
	return files
}

func TestAFailedWriteChangesNothing(t *testing.T) {
	tier.Long(t)
	ownLab := steps.Files{
		"ours/lab.star":  `lab(name = "ours", parts = ["mine.star"])`,
		"ours/mine.star": "part('mine', points = 10)\ntest(lambda c: c.commit(), name = 'basic')",
	}
	withAdapter := maps.Clone(ownLab)
	withAdapter["ours/adapter/main.go.txt"] = "package main\n"
	withLaunch := steps.Files{".git/HEAD": "", ".vscode/launch.json": `{"configurations": []}`}
	last := len(steps.All())

	opens := func(*stepsWatch) error { return nil }
	takesOver := func(w *stepsWatch) error { return w.subject.navigate('t') }
	beginsExam := func(w *stepsWatch) error {
		w.openExam(steps.All()[8], true)
		return w.subject.(*examWatch).refusal
	}
	savesZip := func(w *stepsWatch) error {
		w.openFinale()
		return w.subject.navigate('1')
	}
	attaches := func(_ *testing.T, w safewrite.Writer) error {
		_, err := (&Commands{disk: w}).writeLaunch(".", 4711)
		return err
	}
	savesFinding := func(_ *testing.T, w safewrite.Writer) error {
		found := &grader.Counterexample{Script: "# a scenario", Reproducer: &grader.Reproducer{}}
		_, err := (&Commands{disk: w}).writeCounterexample("saved", "hunt", found)
		return err
	}

	for _, tc := range []struct {
		name   string
		folder steps.Files
		change change
	}{
		{"init", nil, command("init new/lab")},
		{"init in a repository", steps.Files{".git/HEAD": ""}, command("init --lab kv")},
		{"init of a step", nil, command("init --step 5")},
		{"init of a course's lab", ownLab, command("init --lab ours starter")},
		{"init of a lab with an adapter", withAdapter, command("init --lab ours starter")},
		{"init adds a lab", atStep(9, "10"), command("init --lab kv")},
		{"init adds the program", withoutProgram(), command("init")},
		{"init for CI", steps.Files{".git/HEAD": ""}, command("init --ci github")},
		{"lab init", nil, command("lab init ours")},
		{"watch adds a step's code", atStep(10, "12"), inWatch(opens)},
		{"watch moves on", atStep(10, "11"), inWatch(func(w *stepsWatch) error { return w.moveTo(12) })},
		{"watch reaches the last step", atStep(0, "1"), inWatch(func(w *stepsWatch) error { return w.moveTo(last) })},
		{"watch begins an exam", atStep(9, "9"), inWatch(beginsExam)},
		{"watch takes a step over", outdatedExam(), inWatch(takesOver)},
		{"watch saves the finale's zip", atStep(last, "1"), inWatch(savesZip)},
		{"hunt saves a finding", steps.Files{"saved/hunt.star": "# an earlier one"}, savesFinding},
		{"clinic", nil, command("clinic 1")},
		{"debug creates launch.json", steps.Files{".git/HEAD": ""}, attaches},
		{"debug edits launch.json", withLaunch, attaches},
	} {
		t.Run(tc.name, func(t *testing.T) {
			enterFolder(t, tc.folder)
			if err := tc.change(t, safewrite.Writer{}); err != nil {
				t.Fatal(err)
			}
			want := readFolder(t)

			enterFolder(t, tc.folder)
			failEachWrite(t, tc.change)
			if diff := cmp.Diff(unzipped(t, want), unzipped(t, readFolder(t))); diff != "" {
				t.Errorf("the folder after the last try (-without faults +with faults):\n%s", diff)
			}
		})
	}
}

// A killed command has renamed some of its files, and undoes nothing. The next try must finish its work.
func TestAKilledInitCanBeRepeated(t *testing.T) {
	tier.Long(t)
	for _, tc := range []struct {
		line   string
		folder steps.Files
	}{
		{"init --lab kv", atStep(9, "10")},
		{"init --lab lock", atStep(9, "10")},
		{"init --lab shardkv", atStep(9, "10")},
		{"init", withoutProgram()},
		{"init --lab kv new", nil},
	} {
		t.Run(tc.line, func(t *testing.T) {
			// Before each operation on the disk, record the files that a kill would leave.
			var killed []steps.Files
			enterFolder(t, tc.folder)
			mustSucceed(t, command(tc.line)(t, safewrite.Writer{Fault: func() error {
				files := steps.Files(readFolder(t))
				maps.DeleteFunc(files, func(name, _ string) bool { return strings.Contains(name, ".writing-") || name[len(name)-1] == '/' })
				if killed == nil || !maps.Equal(files, killed[len(killed)-1]) {
					killed = append(killed, files)
				}
				return nil
			}}))
			want := readFolder(t)

			for i, files := range killed {
				enterFolder(t, files)
				if err := command(tc.line)(t, safewrite.Writer{}); err != nil {
					t.Fatalf("after %d files: %v", i, err)
				}
				if diff := cmp.Diff(want, readFolder(t)); diff != "" {
					t.Fatalf("after %d files (-whole +repeated):\n%s", i, diff)
				}
			}
		})
	}
}

// These commands compile a server, which fails its tests. Their files contain durations, so they differ in each try.
func TestAFailedWriteKeepsAnEarlierOutput(t *testing.T) {
	tier.Long(t)
	const oneTest = " --run election/initial --seeds 1"
	for _, tc := range []struct{ line, pattern string }{
		{"build -o earlier", "earlier"},
		{"--format junit=earlier" + oneTest, "earlier"},
		{"--format summary" + oneTest, "earlier"},
		{"--html earlier" + oneTest, "earlier"},
		{"view --html earlier" + oneTest, "earlier"},
		{"--save saved --run election/(initial|many) --seeds 1", "saved/election-many-*.zip"},
		{"replay election/initial --seeds 1 --shrink earlier", "earlier"},
		{"clinic 1 --json", "*.go"},
	} {
		t.Run(tc.line, func(t *testing.T) {
			folder := steps.Folder(0, "en")
			maps.DeleteFunc(folder, func(name, _ string) bool { return filepath.Dir(name) == "." && name != "go.mod" })
			folder["earlier"] = "an earlier output"

			enterFolder(t, folder)
			t.Setenv("GITHUB_STEP_SUMMARY", "earlier")

			failEachWrite(t, command(tc.line))
			after := readFolder(t)
			isNewOutput := func(name string) bool {
				matches, _ := filepath.Match(tc.pattern, name) // the patterns are valid
				return matches && after[name] != "" && after[name] != folder[name]
			}
			if !slices.ContainsFunc(slices.Collect(maps.Keys(after)), isNewOutput) {
				t.Errorf("the last try didn't write %s", tc.pattern)
			}
		})
	}
}

// failEachWrite repeats a change until it succeeds. In the nth try, the nth operation on the disk fails. Each failed try
// must report its fault, and leave the current folder as it was.
func failEachWrite(t *testing.T, try change) {
	errFault := errors.New("injected fault")
	before := readFolder(t)
	for n := 1; ; n++ {
		operations := 0
		err := try(t, safewrite.Writer{Fault: func() error {
			if operations++; operations == n {
				return errFault
			}
			return nil
		}})
		switch {
		case operations == 0:
			t.Fatalf("try %d wrote nothing through Commands.disk, and returned the error %v", n, err)
		case operations < n && err != nil:
			t.Fatalf("the try without a fault failed: %v", err)
		case operations < n:
			return
		case err == nil:
			t.Fatalf("fault %d wasn't reported", n)
		}

		if text := i18n.Message(err).En; !strings.Contains(text, errFault.Error()) || strings.Contains(text, ".writing") {
			t.Fatalf("fault %d: got the error %q, want the fault and the name of the real file", n, text)
		}
		if diff := cmp.Diff(before, readFolder(t)); diff != "" {
			t.Fatalf("fault %d changed the folder (-before +after):\n%s", n, diff)
		}
	}
}

// enterFolder makes the current folder a new one with the given files.
func enterFolder(t *testing.T, files steps.Files) {
	t.Chdir(t.TempDir())
	if err := (safewrite.Writer{}).Apply(files.AddTo(".")...); err != nil {
		t.Fatal(err)
	}
}

// unzipped replaces each zip among the files with its contents, because the zip itself records when it was written.
func unzipped(t *testing.T, files map[string]string) map[string]string {
	all := maps.Clone(files)
	for name, data := range files {
		if filepath.Ext(name) != ".zip" {
			continue
		}
		archive, err := zip.NewReader(strings.NewReader(data), int64(len(data)))
		if err != nil {
			t.Fatal(err)
		}
		delete(all, name)
		for inner, text := range readFiles(t, archive) {
			all[name+"/"+inner] = text
		}
	}
	return all
}

func readFolder(t *testing.T) map[string]string { return readFiles(t, os.DirFS(".")) }

// readFiles returns all files of a folder, even hidden ones. A subfolder's name ends with a slash.
func readFiles(t *testing.T, folder fs.FS) map[string]string {
	all := make(map[string]string)
	err := fs.WalkDir(folder, ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			all[name+"/"] = ""
			return err
		}
		b, err := fs.ReadFile(folder, name)
		all[name] = string(b)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}
