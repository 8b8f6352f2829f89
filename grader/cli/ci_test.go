package cli

// This file tests the configuration that grades students' repositories in CI: the GitHub action, the GitLab job, the
// container file, and the files from "grade init --ci". The tests check the YAML and run its scripts in a local shell.

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

// repository is the path from this package to the root of raftlab's repository.
const repository = "../.."

// ciPaths maps each CI service to the path of its configuration file.
var ciPaths = map[string]string{"github": ".github/workflows/grade.yml", "gitlab": ".gitlab-ci.yml"}

// readYAML returns the documents in a YAML file of the repository. The decoder rejects duplicate keys.
func readYAML(t *testing.T, name string) []map[string]any {
	t.Helper()
	b, err := os.ReadFile(filepath.Join(repository, name))
	if err != nil {
		t.Fatal(err)
	}

	var docs []map[string]any
	d := yaml.NewDecoder(bytes.NewReader(b))
	for {
		var m map[string]any
		if err := d.Decode(&m); err != nil {
			if len(docs) == 0 {
				t.Fatalf("%s: %v", name, err)
			}
			return docs
		}
		docs = append(docs, m)
	}
}

// lookup returns the value at a path of keys in nested maps, or nil if a key is missing.
func lookup(v any, keys ...string) any {
	for _, k := range keys {
		m, _ := v.(map[string]any)
		v = m[k]
	}
	return v
}

// walkStrings calls f for every string in a YAML value, with a path such as ".jobs.grade.steps[0].run".
func walkStrings(v any, path string, f func(path, text string)) {
	switch v := v.(type) {
	case string:
		f(path, v)
	case map[string]any:
		for k, x := range v {
			walkStrings(x, path+"."+k, f)
		}
	case []any:
		for i, x := range v {
			walkStrings(x, fmt.Sprintf("%s[%d]", path, i), f)
		}
	}
}

var expression = regexp.MustCompile(`\$\{\{\s*([^}]*?)\s*\}\}`)

// checkExpressions checks that each ${{ ... }} expression in a GitHub workflow or action refers to an existing input,
// step or job. It also rejects expressions inside scripts, because the shell would execute their values as code.
func checkExpressions(t *testing.T, name string, doc map[string]any, inputs any, steps []any) {
	t.Helper()
	ids := make(map[string]bool)
	for _, s := range steps {
		if id, ok := lookup(s, "id").(string); ok {
			ids[id] = true
		}
		run := lookup(s, "run")
		uses := lookup(s, "uses")
		if (run == nil) == (uses == nil) {
			t.Errorf("%s: a step runs a script or uses an action: %v", name, s)
		}
		if script, ok := run.(string); ok {
			if strings.Contains(script, "${{") {
				t.Errorf("%s: an expression in a script: %s", name, script)
			}
			checkShellSyntax(t, name, script)
		}
	}

	walkStrings(doc, name, func(path, text string) {
		for _, m := range expression.FindAllStringSubmatch(text, -1) {
			word := strings.Split(m[1], ".")
			switch word[0] {
			case "inputs":
				if lookup(inputs, word[1]) == nil {
					t.Errorf("%s: there is no input %s", path, word[1])
				}
			case "steps":
				if !ids[word[1]] {
					t.Errorf("%s: there is no step %s", path, word[1])
				}
			case "jobs":
				if lookup(doc, "jobs", word[1]) == nil {
					t.Errorf("%s: there is no job %s", path, word[1])
				}
			case "github", "runner", "matrix":
			default:
				t.Errorf("%s: what is %s?", path, m[0])
			}
		}
	})
}

// checkShellSyntax lets bash parse a script without running it.
func checkShellSyntax(t *testing.T, name, script string) {
	t.Helper()
	sh, err := exec.LookPath("bash")
	if err != nil {
		t.Skip("no bash here")
	}
	cmd := exec.Command(sh, "-n")
	cmd.Stdin = strings.NewReader(script)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%s: %v\n%s\n%s", name, err, out, script)
	}
}

// goRelease returns go.mod's Go release without the patch version, such as 1.26.
func goRelease(t *testing.T) string {
	t.Helper()
	m := regexp.MustCompile(`(?m)^go (1\.\d+)`).FindStringSubmatch(repositoryFile(t, "go.mod"))
	if m == nil {
		t.Fatal("go.mod has no go line")
	}
	return m[1]
}

// Workflows must install the newest patch release of the Go version in go.mod. That version is only a minimum, and
// programs built with it would lack later security fixes.
func TestWorkflowsInstallTheNewestPatchRelease(t *testing.T) {
	files, err := filepath.Glob(filepath.Join(repository, ".github/workflows/*.yml"))
	if err != nil {
		t.Fatal(err)
	}
	files = append(files, filepath.Join(repository, ".github/actions/grade/action.yml"),
		filepath.Join(repository, "docs/instructors/example-course/.github/workflows/course.yml"))

	action := readYAML(t, ".github/actions/grade/action.yml")[0]
	if got := lookup(action, "inputs", "go-version", "default"); got != goRelease(t) {
		t.Errorf("the action's input go-version has the default %v, want %s", got, goRelease(t))
	}

	version := regexp.QuoteMeta(`"`+goRelease(t)+`"`) + "|" + regexp.QuoteMeta("${{ inputs.go-version }}")
	setup := regexp.MustCompile(`uses: actions/setup-go@.*\n +with:\n +go-version: (` + version + `)\n +check-latest: true\n`)
	found := 0
	for _, file := range files {
		b, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		n := bytes.Count(b, []byte("actions/setup-go@"))
		if got := len(setup.FindAll(b, -1)); got != n {
			t.Errorf("%s: %d of %d setup-go steps install the newest Go %s", file, got, n, goRelease(t))
		}
		found += n
	}
	if found == 0 {
		t.Error("no workflow installs Go")
	}
}

// The GitHub action must declare all required keys, and must not refer to any missing input, variable or file.
func TestActionIsComplete(t *testing.T) {
	const name = ".github/actions/grade/action.yml"
	doc := readYAML(t, name)[0]
	for _, k := range []string{"name", "description", "inputs", "outputs", "runs"} {
		if doc[k] == nil {
			t.Errorf("%s: no %s", name, k)
		}
	}
	if lookup(doc, "runs", "using") != "composite" {
		t.Errorf("%s: runs.using is %v", name, lookup(doc, "runs", "using"))
	}

	steps := lookup(doc, "runs", "steps").([]any)
	checkExpressions(t, name, doc, doc["inputs"], steps)
	for k, in := range doc["inputs"].(map[string]any) {
		if _, ok := lookup(in, "default").(string); !ok || lookup(in, "description") == nil {
			t.Errorf("%s: the input %s needs a description, and a default that is text", name, k)
		}
	}

	// The action must set every environment variable that its script reads.
	script, err := os.ReadFile(filepath.Join(repository, ".github/actions/grade/grade.sh"))
	if err != nil {
		t.Fatal(err)
	}
	checkShellSyntax(t, "grade.sh", string(script))
	grading := slices.IndexFunc(steps, func(step any) bool { return lookup(step, "id") == "grade" })
	env := lookup(steps[grading], "env").(map[string]any)
	for _, m := range regexp.MustCompile(`\$\{?([A-Z_]+)`).FindAllStringSubmatch(string(script), -1) {
		if v := m[1]; env[v] == nil && !slices.Contains([]string{"RUNNER_TEMP", "GITHUB_OUTPUT"}, v) {
			t.Errorf("grade.sh reads %s, which nothing sets", v)
		}
	}

	// The action expects the repository's root three levels above its own folder.
	for _, file := range []string{"go.mod", "go.sum", "cmd/grade"} {
		if _, err := os.Stat(filepath.Join(repository, ".github/actions/grade/../../..", file)); err != nil {
			t.Error(err)
		}
	}
}

// The files from "grade init --ci" must use only inputs that the GitHub action or the GitLab job declares.
func TestWrittenWorkflowsFit(t *testing.T) {
	dir := t.TempDir()
	write(t, filepath.Join(dir, "grade.toml"), "")
	for service, inputs := range map[string]any{
		"github": readYAML(t, ".github/actions/grade/action.yml")[0]["inputs"],
		"gitlab": lookup(readYAML(t, ".ci/gitlab.yml")[0], "spec", "inputs"),
	} {
		if code := run([]string{"init", "--ci", service, "--lab", "kvraft", dir}, io.Discard, t.Output()); code != session.ExitPassed {
			t.Fatalf("exit code %d", code)
		}
		b, err := os.ReadFile(filepath.Join(dir, ciPaths[service]))
		if err != nil {
			t.Fatal(err)
		}
		var doc map[string]any
		if err := yaml.Unmarshal(b, &doc); err != nil {
			t.Fatal(err)
		}

		given, _ := lookup(doc, "jobs", "grade").(map[string]any)
		var settings any
		if service == "github" {
			steps := given["steps"].([]any)
			settings = lookup(steps[len(steps)-1], "with")
		} else {
			settings = lookup(doc["include"].([]any)[0], "inputs")
		}
		if lookup(settings, "course") != "grade.toml" || lookup(settings, "lab") != "kvraft" {
			t.Errorf("%s: no course file or no lab:\n%s", service, b)
		}
		for name := range settings.(map[string]any) {
			if lookup(inputs, name) == nil {
				t.Errorf("%s: there is no input %s", service, name)
			}
		}
	}
}

// GitHub and GitLab read their configuration only from the repository's root. So "grade init --ci" must write the
// configuration there, even if the lab is in a subfolder.
func TestWorkflowOfASubfolder(t *testing.T) {
	for service, path := range ciPaths {
		root := t.TempDir()
		lab := filepath.Join(root, "src", "my raft")
		for _, dir := range []string{filepath.Join(root, ".git"), lab} {
			if err := os.MkdirAll(dir, 0o777); err != nil {
				t.Fatal(err)
			}
		}
		write(t, filepath.Join(lab, "grade.toml"), "")

		var said bytes.Buffer
		if code := run([]string{"init", "--ci", service, lab}, &said, t.Output()); code != session.ExitPassed {
			t.Fatalf("exit code %d", code)
		}
		b, err := os.ReadFile(filepath.Join(root, path))
		if err != nil {
			t.Fatal(err)
		}
		var doc any
		if err := yaml.Unmarshal(b, &doc); err != nil {
			t.Fatalf("%v\n%s", err, b)
		}

		found := make(map[string]string)
		walkStrings(doc, "", func(path, text string) { found[path[strings.LastIndex(path, ".")+1:]] = text })
		if found["directory"] != "src/my raft" || found["course"] != "src/my raft/grade.toml" {
			t.Errorf("%s: %q\n%s", service, found, b)
		}
		if s := said.String(); !strings.Contains(s, "follows raftlab's main branch") ||
			strings.Contains(s, "isn't in a Git repository") {
			t.Errorf("%s: %s", service, s)
		}
	}
}

// This test runs the GitHub action's script and checks its exit code and outputs. GitHub's runner executes output
// lines such as "::error::text" as workflow commands. A submission must not be able to forge these commands.
func TestActionGrades(t *testing.T) {
	tier.Long(t)
	sh, err := exec.LookPath("bash")
	if err != nil {
		t.Skip("no bash here")
	}

	tmp := t.TempDir()
	work := filepath.Join(tmp, "work")
	command := linkCommand(t, tmp)

	// The folder is deliberately named like a part of the lab. The action must still treat the name as a folder.
	if err := os.CopyFS(filepath.Join(work, "election"), os.DirFS("../testdata/example-bug")); err != nil {
		t.Fatal(err)
	}

	// Make the server print forged workflow commands.
	file := filepath.Join(work, "election", "raft", "raft.go")
	b, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	src := string(b) + "\nfunc init() { println(\"::set-output name=a::b\\n##[add-mask]x\\n  ::error::forged\") }\n"
	write(t, file, src)

	run := func(env ...string) (code int, out, result string) {
		output := filepath.Join(tmp, "output")
		os.Remove(output)
		cmd := exec.Command(sh, filepath.Join(mustAbs(t, repository), ".github/actions/grade/grade.sh"))
		cmd.Dir = work
		cmd.Env = append(os.Environ(), "RUNNER_TEMP="+tmp, "GITHUB_OUTPUT="+output,
			"GITHUB_STEP_SUMMARY="+filepath.Join(tmp, "summary"), "GITHUB_WORKSPACE="+work,
			"GRADE="+command, "DIRECTORY=election", "PARTS=persistence", "LAB=", "COURSE=", "SEEDS=1",
			"LANG_OF_REPORT=en", "HINTS=2", "JUNIT="+filepath.Join(tmp, "junit.xml"), "FAIL_ON_ERROR=true")
		cmd.Env = append(cmd.Env, env...)
		said, err := cmd.CombinedOutput()
		if cmd.ProcessState == nil {
			t.Fatal(err)
		}
		b, _ := os.ReadFile(output)
		return cmd.ProcessState.ExitCode(), string(said), string(b)
	}

	code, out, result := run()
	if code != 1 {
		t.Errorf("exit code %d\n%s", code, out)
	}

	var token string
	var commands []string
	// Extract the workflow commands in the same way as GitHub's runner.
	for l := range strings.Lines(out) {
		l = strings.TrimSpace(l)
		switch {
		case token != "":
			if l == "::"+token+"::" {
				token = ""
			}
		case strings.HasPrefix(l, "::stop-commands::"):
			token = strings.TrimPrefix(l, "::stop-commands::")
			if len(token) != 32 {
				t.Errorf("the token %q can be guessed", token)
			}
		case strings.HasPrefix(l, "::") || strings.Contains(l, "##["):
			commands = append(commands, l)
		}
	}

	if !strings.Contains(out, "forged") {
		t.Errorf("what the submission printed is not in the report:\n%s", out)
	}
	if n := len(commands); n < 2 || !strings.HasPrefix(commands[n-1], "::notice ") {
		t.Errorf("commands: %q\n%s", commands, out)
	}
	for _, c := range commands[:max(0, len(commands)-1)] {
		if !strings.HasPrefix(c, "::error file=election/raft/election.go,line=41,title=persistence/") {
			t.Errorf("a command that is no finding of the grader's: %q\n%s", c, out)
		}
	}

	first, rest, _ := strings.Cut(result, "\n")
	if _, err := base64.StdEncoding.DecodeString(strings.TrimPrefix(first, "result=")); err != nil ||
		rest != "exit-code=1\n" {
		t.Errorf("outputs: %.100q … %q: %v", first, rest, err)
	}
	for _, name := range []string{"summary", "junit.xml"} {
		if b, err := os.ReadFile(filepath.Join(tmp, name)); err != nil || !bytes.Contains(b, []byte("Election Safety")) {
			t.Errorf("%s: %v\n%s", name, err, b)
		}
	}

	write(t, filepath.Join(work, "grade.toml"), "[points]\npersistence = 7\n")
	if _, out, _ := run("COURSE=grade.toml", "HINTS="); !strings.Contains(out, " of 7 points") {
		t.Errorf("the course file gives 7 points:\n%s", out)
	}

	if code, out, _ := run("FAIL_ON_ERROR=false"); code != 0 {
		t.Errorf("fail-on-error is off: exit code %d\n%s", code, out)
	}
	if code, _, _ := run("FAIL_ON_ERROR=false", "PARTS=nowhere"); code != 2 {
		t.Errorf("wrong usage: exit code %d", code)
	}

	if err := os.Mkdir(filepath.Join(work, "template"), 0o777); err != nil {
		t.Fatal(err)
	}
	if code, out, _ := run("DIRECTORY=template"); code != 0 ||
		!strings.Contains(out, "::notice::There are no Go files yet") {
		t.Errorf("a template without code: exit code %d\n%s", code, out)
	}
}

// The instructors' guide contains a Python script for the grading service Classroom 50. The script must install grade
// and write result.json to the student's folder.
func TestClassroom50ScriptInGuide(t *testing.T) {
	tier.Long(t)
	python, err := exec.LookPath("python3")
	if err != nil {
		t.Skip("no python3 here")
	}

	guide, err := os.ReadFile(filepath.Join(repository, "docs/instructors/ci.md"))
	if err != nil {
		t.Fatal(err)
	}
	_, script, _ := strings.Cut(string(guide), "```python\n")
	script, _, _ = strings.Cut(script, "```")

	tmp := t.TempDir()
	for _, dir := range []string{"autograder", "student/raft"} {
		if err := os.MkdirAll(filepath.Join(tmp, dir), 0o777); err != nil {
			t.Fatal(err)
		}
	}
	script = strings.Replace(script, "https://github.com/raftlab/raftlab", fakeFork(t, linkCommand(t, tmp)), 1)
	write(t, filepath.Join(tmp, "autograder", "autograder.py"), script)

	student := filepath.Join(tmp, "student")
	write(t, filepath.Join(student, "raft", "raft.go"), "package raft\n\nfunc Make( {\n")
	commitAll(t, student)

	run := exec.Command(python, filepath.Join(tmp, "autograder", "autograder.py"))
	run.Dir = student
	run.Env = append(os.Environ(), "GIT_ALLOW_PROTOCOL=file", "CLASSROOM=c", "ASSIGNMENT=a", "USERNAME=ada",
		"SUBMISSION_TAG=submit/1", "COMMIT_URL=https://example.org/c", "RELEASE_URL=https://example.org/r")
	out, err := run.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	if b, err := os.ReadFile(filepath.Join(student, "result.json")); err != nil ||
		!bytes.Contains(b, []byte(`"max-score": 100`)) {
		t.Errorf("%v\n%s\n%s", err, b, out)
	}
}

func mustAbs(t *testing.T, name string) string {
	t.Helper()
	abs, err := filepath.Abs(name)
	if err != nil {
		t.Fatal(err)
	}
	return abs
}

// This test checks the inputs of the GitLab job, and runs its script in a shell.
func TestGitLabIncludeGrades(t *testing.T) {
	tier.Long(t)
	const name = ".ci/gitlab.yml"
	docs := readYAML(t, name)
	if len(docs) != 2 {
		t.Fatalf("%s: expected a header and the configuration, found %d documents", name, len(docs))
	}

	inputs := lookup(docs[0], "spec", "inputs").(map[string]any)
	interpolation := regexp.MustCompile(`\$\[\[ inputs\.([a-z-]+) \]\]`)
	used := make(map[string]bool)
	walkStrings(docs[1], name, func(path, text string) {
		for _, m := range interpolation.FindAllStringSubmatch(text, -1) {
			used[m[1]] = true
			if inputs[m[1]] == nil {
				t.Errorf("%s: there is no input %s", path, m[1])
			}
			if strings.Contains(path, "script") {
				t.Errorf("%s: an input in a script would be code", path)
			}
		}
	})
	for k := range inputs {
		if !used[k] {
			t.Errorf("%s: the input %s is not used", name, k)
		}
	}

	job := lookup(docs[1], "grade")
	if lookup(job, "artifacts", "reports", "junit") != "junit.xml" || lookup(job, "artifacts", "when") != "always" {
		t.Errorf("%s: artifacts %v", name, lookup(job, "artifacts"))
	}

	sh, err := exec.LookPath("sh")
	if err != nil {
		t.Skip("no sh here")
	}

	tmp := t.TempDir()
	if err := os.CopyFS(filepath.Join(tmp, "3A"), os.DirFS("../testdata/example-bug")); err != nil {
		t.Fatal(err)
	}
	exe, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	if err := os.MkdirAll(filepath.Join(tmp, "bin"), 0o777); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(exe, filepath.Join(tmp, "bin", "grade")); err != nil {
		t.Fatal(err)
	}

	var script []string
	for _, l := range lookup(job, "script").([]any) {
		script = append(script, l.(string))
	}
	cmd := exec.Command(sh, "-e", "-c", strings.Join(script, "\n"))
	cmd.Dir = tmp
	cmd.Env = append(os.Environ(), "PATH="+filepath.Join(tmp, "bin")+string(os.PathListSeparator)+os.Getenv("PATH"),
		"GRADE_DIRECTORY=3A", "GRADE_COURSE=", "GRADE_PARTS=persistence", "GRADE_SEEDS=1", "GRADE_LANG=zh",
		"GRADE_VERSION=latest")

	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil || cmd.ProcessState.ExitCode() != 1 {
		t.Fatalf("%v\n%s", err, out)
	}
	for _, name := range []string{"junit.xml", "feedback.md"} {
		if b, err := os.ReadFile(filepath.Join(tmp, name)); err != nil || !bytes.Contains(b, []byte("persistence/copies")) {
			t.Errorf("%s: %v\n%s", name, err, b)
		}
	}
}

// The GitLab job must clear the image's entry point to get a shell. It must also not mistake cached Go modules for the
// student's code.
func TestGitLabJobWithoutCode(t *testing.T) {
	job := lookup(readYAML(t, ".ci/gitlab.yml")[1], "grade")
	if entry, _ := lookup(job, "image", "entrypoint").([]any); len(entry) != 1 || entry[0] != "" {
		t.Errorf("entrypoint %q, expected an empty one", entry)
	}

	cmd := exec.Command("sh", "-e", "-c", lookup(job, "script").([]any)[0].(string))
	if cmd.Err != nil {
		t.Skip("no sh here")
	}
	cmd.Dir = t.TempDir()
	cmd.Env = append(os.Environ(), "GRADE_DIRECTORY=.")
	if err := os.CopyFS(filepath.Join(cmd.Dir, ".cache/grade/modules"), os.DirFS("../testdata/correct")); err != nil {
		t.Fatal(err)
	}
	if out, err := cmd.CombinedOutput(); err != nil || !bytes.Contains(out, []byte("no Go files yet")) {
		t.Errorf("%v\n%s", err, out)
	}
}

// Every path that the Containerfile copies must exist in the repository.
func TestContainerFileCopiesWhatIsThere(t *testing.T) {
	b, err := os.ReadFile(filepath.Join(repository, ".ci/Containerfile"))
	if err != nil {
		t.Fatal(err)
	}

	n := 0
	for _, m := range regexp.MustCompile(`(?m)^COPY (?:--from=build )?(.*) \S+$`).FindAllStringSubmatch(string(b), -1) {
		for f := range strings.FieldsSeq(m[1]) {
			if f == "/grade" { // the binary from the first build stage
				continue
			}
			n++
			if _, err := os.Stat(filepath.Join(repository, strings.TrimPrefix(f, "/src/"))); err != nil {
				t.Error(err)
			}
		}
	}
	if n < 3 || strings.Count(string(b), "FROM golang:"+goRelease(t)) != 2 {
		t.Errorf("%d paths; both stages need Go %s", n, goRelease(t))
	}
}

// Without the input "course", both CI jobs must look for the course file grade.toml each time that they run. A file in
// the lab's folder takes precedence over a file in the repository's root.
func TestJobsFindACourseFileThatWasAddedLater(t *testing.T) {
	if _, err := exec.LookPath("bash"); err != nil {
		t.Skip("no bash here")
	}
	scripts := map[string]string{"github": repositoryFile(t, ".github/actions/grade/grade.sh")}
	for _, line := range lookup(readYAML(t, ".ci/gitlab.yml")[1], "grade", "script").([]any) {
		scripts["gitlab"] += line.(string) + "\n"
	}
	const fakeGrade = `grade() { echo "$@"; }; `

	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, "lab"), 0o777); err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct{ added, input, want string }{
		{"lab/raft.go", "", ""},
		{"grade.toml", "", "--course grade.toml"},
		{"lab/grade.toml", "", "--course lab/grade.toml"},
		{"other.toml", "other.toml", "--course other.toml"},
	} {
		write(t, filepath.Join(dir, step.added), "")
		for service, script := range scripts {
			cmd := exec.Command("bash", "-ec", fakeGrade+script)
			cmd.Dir = dir
			cmd.Env = append(os.Environ(), "COURSE="+step.input, "GRADE_COURSE="+step.input,
				"DIRECTORY=lab", "GRADE_DIRECTORY=lab", "GRADE=grade", "RUNNER_TEMP=.", "GITHUB_OUTPUT=output",
				"PARTS=", "LAB=", "SEEDS=0", "LANG_OF_REPORT=en", "HINTS=", "JUNIT=", "FAIL_ON_ERROR=true")
			out, err := cmd.CombinedOutput()
			if got := regexp.MustCompile(`--course \S+`).Find(out); err != nil || string(got) != step.want {
				t.Errorf("%s with %s: %v, want %q in\n%s", service, step.added, err, step.want, out)
			}
		}
	}
}
