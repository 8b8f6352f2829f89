package main

// This file tests backward compatibility: the command lines and CI inputs of earlier releases must keep working.

import (
	"archive/zip"
	"encoding/csv"
	"encoding/json"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/raftlab/raftlab/internal/dev/tier"
)

const releasedDir = "../../grader/testdata/released"

// unpackReleased extracts the sample files of an earlier release, such as results folders and saved failures, into
// dir.
func unpackReleased(release, dir string) error {
	z, err := zip.OpenReader(filepath.Join(releasedDir, release+".zip"))
	if err != nil {
		return err
	}
	defer z.Close()
	return os.CopyFS(dir, z)
}

// expectColumn implements the script command "column".
func expectColumn(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 3 {
		ts.Fatalf("usage: column CSV NAME CELL...")
	}
	file, name, want := args[0], args[1], args[2:]
	text := strings.TrimPrefix(ts.ReadFile(file), "\ufeff")
	rows, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	ts.Check(err)
	if len(rows) == 0 || !slices.Contains(rows[0], name) {
		ts.Fatalf("%s has no column %q:\n%s", file, name, text)
	}

	var got []string
	for _, row := range rows[1:] {
		got = append(got, row[slices.Index(rows[0], name)])
	}
	if !slices.Equal(got, want) {
		ts.Fatalf("the column is %q, expected %q:\n%s", got, want, text)
	}
}

// TestReleasedCommands runs the command lines in testdata/released.txt. Below each command, that file lists the exit
// code, the files and the JSON fields that the command must still produce.
func TestReleasedCommands(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	text, err := os.ReadFile("testdata/released.txt")
	if err != nil {
		t.Fatal(err)
	}

	dir := t.TempDir()
	released := filepath.Join(dir, "released")
	if err := unpackReleased("b13967f", released); err != nil {
		t.Fatal(err)
	}
	for to, from := range map[string]string{
		"bug": released + "/server", "class/bob": released + "/server", "class/ann": "../../grader/testdata/correct",
		"mylab": released + "/lab", "courselab": released + "/lab", "given": released + "/given",
	} {
		if err := os.CopyFS(filepath.Join(dir, to), os.DirFS(from)); err != nil {
			t.Fatal(err)
		}
	}
	course, err := os.ReadFile(filepath.Join(released, "course.toml"))
	if err != nil {
		t.Fatal(err)
	}
	write(t, filepath.Join(dir, "course.toml"), strings.Replace(string(course), `lab = "lab"`, `lab = "courselab"`, 1))
	write(t, filepath.Join(dir, "grade.toml"), "[points]\nelection = 20\n[seeds]\ncount = 1\n")

	for _, block := range strings.Split(string(text), "\n\n") {
		args, want, _ := strings.Cut(strings.TrimSpace(block), "\n")
		args, ok := strings.CutPrefix(args, "$ grade ")
		if !ok {
			continue // a comment
		}
		passed := t.Run(args, func(t *testing.T) {
			before := filesIn(t, dir)
			cmd := exec.Command("grade", strings.Fields(args)...)
			cmd.Dir = dir
			cmd.Env = append(os.Environ(), "LC_ALL=C.UTF-8", "NO_COLOR=1", "CI=", "GITHUB_OUTPUT=", "GITHUB_STEP_SUMMARY=")
			out, err := cmd.Output()
			if cmd.ProcessState == nil {
				t.Fatal(err)
			}

			got := map[string][]string{"exit": {strconv.Itoa(cmd.ProcessState.ExitCode())}}
			for name := range filesIn(t, dir) {
				if !before[name] {
					got["files"] = append(got["files"], hashes.ReplaceAllString(name, "HASH"))
				}
			}
			var v any
			if json.Unmarshal(out, &v) == nil {
				got["json"] = fieldsOf(v, "")
			}

			for line := range strings.Lines(want) {
				kind, names, _ := strings.Cut(strings.TrimSpace(line), " ")
				for name := range strings.FieldsSeq(names) {
					if !slices.Contains(got[kind], name) {
						t.Errorf("%s: no %s", kind, name)
					}
				}
			}
			if t.Failed() {
				t.Logf("exit code %s\n%s%s", got["exit"], out, stderrOf(err))
			}
		})
		if !passed {
			// Stop here, because later commands may need this command's files. Without those files, "grade watch
			// --until-pass" would wait forever.
			return
		}
	}
}

var hashes = regexp.MustCompile(`[0-9a-f]{64}`)

func stderrOf(err error) []byte {
	if exit, ok := err.(*exec.ExitError); ok {
		return exit.Stderr
	}
	return nil
}

// filesIn lists the files below dir.
func filesIn(t *testing.T, dir string) map[string]bool {
	files := map[string]bool{}
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			files[name] = true
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

var fieldName = regexp.MustCompile(`^[a-zA-Z][a-zA-Z0-9]*$`)

// fieldsOf returns the paths of all fields in a JSON value, such as .parts[].name. A key that isn't an identifier,
// such as a test's name, is replaced by *.
func fieldsOf(v any, at string) (names []string) {
	switch v := v.(type) {
	case map[string]any:
		for k, field := range v {
			if !fieldName.MatchString(k) {
				k = "*"
			}
			names = append(append(names, at+"."+k), fieldsOf(field, at+"."+k)...)
		}
	case []any:
		for _, x := range v {
			names = append(names, fieldsOf(x, at+"[]")...)
		}
	}
	return names
}

// Students' repositories call our GitHub workflow and action with the inputs of earlier releases, so these inputs must
// still exist.
func TestReleasedInputs(t *testing.T) {
	for name, inputs := range map[string]string{
		".github/workflows/grade.yml":      "directory parts seeds lang hints fail-on-error grader-repository grader-ref",
		".github/actions/grade/action.yml": "directory parts lab course seeds lang hints junit fail-on-error",
	} {
		doc := readYAML(t, name)[0]
		declared := lookup(doc, "inputs")
		if declared == nil {
			declared = lookup(doc, "on", "workflow_call", "inputs")
		}
		for input := range strings.FieldsSeq(inputs) {
			if lookup(declared, input) == nil {
				t.Errorf("%s: no input %s", name, input)
			}
		}
	}
}
