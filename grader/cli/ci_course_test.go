//go:build unix

package cli

// This file tests the CI jobs in docs/instructors/example-course. It runs their shell steps with the environment
// variables that GitHub or GitLab would set.

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

const exampleCourse = "docs/instructors/example-course"

func gitHubCourseFile(t *testing.T) node {
	return node{t, "course.yml", readYAML(t, exampleCourse+"/.github/workflows/course.yml")[0]}
}

func gitLabCourseJob(t *testing.T) node {
	return node{t, ".gitlab-ci.yml", readYAML(t, exampleCourse+"/.gitlab-ci.yml")[1]}.at("grade")
}

// A canceled job delivers no patch, so a manual job would lose its --confirm. In a shared group, GitHub cancels a
// waiting job even without cancel-in-progress.
func TestCourseJobsCancelOnlyThoseOfAPush(t *testing.T) {
	gitHubCourseFile(t).at("concurrency", "group").expect(
		"course-${{ github.event_name == 'push' && github.ref || github.run_id }}")

	job := lookup(readYAML(t, exampleCourse+"/.gitlab-ci.yml")[1], "grade")
	rules, _ := lookup(job, "rules").([]any)
	for _, settings := range append(rules, job) {
		if lookup(settings, "interruptible") == true && lookup(settings, "if") != `$CI_PIPELINE_SOURCE == "push"` {
			t.Errorf("GitLab may cancel a manual job, under the condition %v", lookup(settings, "if"))
		}
	}
}

// runScript runs a script in dir, and returns its exit code and output. Git ignores the settings of this machine.
func runScript(t *testing.T, dir, script string, env ...string) (int, string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "bash", "-eo", "pipefail", "-c", script)
	cmd.Dir = dir
	cmd.Env = slices.Concat(os.Environ(), []string{
		"GIT_CONFIG_GLOBAL=" + os.DevNull, "GIT_CONFIG_NOSYSTEM=1", "GIT_TERMINAL_PROMPT=0", "GIT_ASKPASS=",
		"GIT_AUTHOR_NAME=a", "GIT_AUTHOR_EMAIL=a@example.org", "GIT_COMMITTER_NAME=a", "GIT_COMMITTER_EMAIL=a@example.org",
		"no_proxy=127.0.0.1", "LC_ALL=C",
	}, env)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return cmd.ProcessState.ExitCode(), string(out)
}

// mustRunScript is like runScript, but fails the test unless the script succeeds.
func mustRunScript(t *testing.T, dir, script string, env ...string) string {
	t.Helper()
	code, out := runScript(t, dir, script, env...)
	if code != 0 {
		t.Fatalf("%s: exit code %d\n%s", script, code, out)
	}
	return out
}

// fakeGo stands in for the go command, so that no Go release is downloaded. It installs a grade that prints the
// subject of the commit that it was built from, and the Go releases for building and for grading.
const fakeGo = `#!/bin/sh
if [ "$1" = -C ]; then
	mkdir -p "$GOBIN"
	echo "echo $(git -C "$2" log -1 --format=%s), built by $GOTOOLCHAIN, uses \$GOTOOLCHAIN" >"$GOBIN/grade"
	chmod +x "$GOBIN/grade"
fi
`

func TestCourseJobsInstallTheLockedVersions(t *testing.T) {
	fork, bin := t.TempDir(), t.TempDir()
	commit := strings.TrimSpace(mustRunScript(t, fork, `git init -qb main
		for subject in released locked newest; do git commit -q --allow-empty -m $subject; done
		git tag v0.12.0 HEAD~2
		git rev-parse --short=12 HEAD~1`))
	if err := os.WriteFile(filepath.Join(bin, "go"), []byte(fakeGo), 0o777); err != nil {
		t.Fatal(err)
	}

	// GitHub passes the files GITHUB_ENV and GITHUB_PATH on to later steps. GitLab uses one shell for the whole job.
	gitHub := gitHubCourseFile(t).at("jobs", "grade")
	scriptsByUser := map[string]string{
		"x-access-token": gitHub.step("Check that the repository is private") +
			"(" + gitHub.step("Install the versions in semester.lock") + ")\n" +
			`env $(cat "$GITHUB_ENV") "$(cat "$GITHUB_PATH")/grade"`,
		"gitlab-ci-token": strings.Join(gitLabCourseJob(t).at("before_script").words(), "") + "grade",
	}

	lock := func(version string) string {
		return fmt.Sprintf("# grade = \"a comment\"\ngrade = %q\ngo = \"go1.25.3\"\n", version)
	}
	const releases = ", built by go1.25.3+auto, uses go1.25.3\n"
	pseudo := "v0.0.0-20270103153153-" + commit
	for user, script := range scriptsByUser {
		url := servePrivately(t, fork, user)
		for _, c := range []struct {
			name, lock string
			env        []string
			code       int
			want       string
		}{
			{"tag", lock("v0.12.0"), nil, 0, "released" + releases},
			{"commit", lock(pseudo), nil, 0, "locked" + releases},
			{"commit after a tag", lock("v0.12.1-0.20270103153153-" + commit), nil, 0, "locked" + releases},
			{"CRLF", strings.ReplaceAll(lock(pseudo), "\n", "\r\n"), nil, 0, "locked" + releases},
			{"a distribution's Go", strings.Replace(lock(pseudo), "go1.25.3", "go1.25.3-X:nodwarf5", 1), nil, 0, "locked" + releases},
			{"no lock", "", nil, 1, "semester.lock is missing"},
			{"edited clone", lock(pseudo + "+dirty+0123456789ab"), nil, 1, "is not the build of a commit"},
			{"unknown version", lock("v9.9.9"), nil, 1, "doesn't have grade v9.9.9"},
			{"token of another server", lock(pseudo),
				[]string{"GITHUB_SERVER_URL=https://example.org", "CI_SERVER_URL=https://example.org"}, 1, "Can't clone"},
			{"not private", lock(pseudo),
				[]string{"VISIBILITY=internal", "CI_PROJECT_VISIBILITY=internal"}, 1, "Make it private"},
		} {
			t.Run(user+"/"+c.name, func(t *testing.T) {
				dir := t.TempDir()
				if c.lock != "" {
					write(t, filepath.Join(dir, "semester.lock"), c.lock)
				}
				code, out := runScript(t, dir, script, append([]string{
					"PATH=" + bin + ":" + os.Getenv("PATH"), "TMPDIR=" + t.TempDir(), "GRADE_REPOSITORY=" + url,
					"VISIBILITY=private", "GITHUB_SERVER_URL=" + url, "RAFTLAB_TOKEN=made-up", "GITHUB_ENV=env", "GITHUB_PATH=path",
					"CI_PROJECT_VISIBILITY=private", "CI_SERVER_URL=" + url, "CI_JOB_TOKEN=made-up",
				}, c.env...)...)
				if code != c.code || !strings.Contains(out, c.want) {
					t.Errorf("expected exit code %d and %q, got %d:\n%s", c.code, c.want, code, out)
				}
			})
		}
	}
}

// A jobResult is the outcome of a CI job, as the instructor sees it.
type jobResult struct {
	code      int    // the exit code of the first step that failed
	summary   string // the job's summary on GitHub, or its log on GitLab
	delivered bool   // the job's artifact has grades
}

func runGitHubCourseJob(t *testing.T, clone string, env ...string) jobResult {
	t.Helper()
	job, files := gitHubCourseFile(t).at("jobs", "grade"), t.TempDir()
	mustRunScript(t, files, "touch summary output")
	env = append(env, "GITHUB_STEP_SUMMARY="+files+"/summary", "GITHUB_OUTPUT="+files+"/output")

	code, log := runScript(t, clone, job.step("Grade"), env...)
	t.Log(log)
	outputs := mustRunScript(t, files, "cat output")
	if code == 0 && strings.Contains(outputs, "questions=true\n") {
		code, _ = runScript(t, clone, gitHubCourseFile(t).at("jobs", "questions").step("Report the open questions"), env...)
	}
	return jobResult{code, mustRunScript(t, files, "cat summary"), strings.Contains(outputs, "graded=true\n")}
}

func runGitLabCourseJob(t *testing.T, clone string, env ...string) jobResult {
	t.Helper()
	job := gitLabCourseJob(t)
	script := job.at("before_script", 0).text() + strings.Join(job.at("script").words(), "")
	code, log := runScript(t, clone, script, append(env, "CI_PROJECT_VISIBILITY=private")...)
	t.Log(log)
	_, err := os.Stat(filepath.Join(clone, "results", "grades.csv"))
	return jobResult{code, log, err == nil}
}

// exampleGrades follows from the example's files. Bob passes one of two parts of lab 1, which costs him two of three
// free days. Both students are two days late for the 20 points of lab 2, so Bob loses 10%.
const exampleGrades = "\ufeff" + `"student","name","email","lab1","lab2","lab3","total","free days left"
"ada","Ada Example","ada@example.org",100,20,,120,1
"bob","Bob Example","bob@example.org",50,18,,68,0
`

func TestCourseJobsGradeTheExample(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	laptop := t.TempDir()
	if err := os.CopyFS(laptop, os.DirFS(filepath.Join(repository, exampleCourse))); err != nil {
		t.Fatal(err)
	}
	// The labs' gradings and histories stay uncommitted, so that the jobs have to deliver them.
	mustRunScript(t, laptop, `git init -qb main; git add .
		grade batch . --out results
		git add semester.lock; git commit -qm "Start the course"`, "TZ=America/Los_Angeles")
	if d := cmp.Diff(exampleGrades, mustRunScript(t, laptop, "cat results/grades.csv")); d != "" {
		t.Fatalf("grades on the laptop (-want +got):\n%s", d)
	}

	for _, service := range []struct {
		name string
		run  func(t *testing.T, clone string, env ...string) jobResult
	}{{"github", runGitHubCourseJob}, {"gitlab", runGitLabCourseJob}} {
		t.Run(service.name, func(t *testing.T) {
			course := t.TempDir()
			mustRunScript(t, course, `git clone -q "$LAPTOP" .`, "LAPTOP="+laptop)

			// push commits an edit, and runs the job in a new clone.
			clone := t.TempDir()
			push := func(edit, flags string, code int, delivered bool, summary string) {
				t.Helper()
				env := []string{"COURSE=" + course, "ARTIFACT=" + clone}
				mustRunScript(t, course, edit+"; git add .; git commit -q --allow-empty -m Edit", env...)
				clone = t.TempDir()
				mustRunScript(t, clone, `git clone -q "$COURSE" .`, env...)

				got := service.run(t, clone, "TZ=Asia/Tokyo", "GRADE_FLAGS="+flags)
				if got.code != code || got.delivered != delivered || !strings.Contains(got.summary, summary) {
					t.Fatalf("after %q with the flags %q: expected %+v, got %+v",
						edit, flags, jobResult{code, summary, delivered}, got)
				}
			}
			const applyPatch = `git apply --index --3way "$ARTIFACT/results/course.patch"`

			push("true", "", 0, true, "| bob | Bob Example | 50 | 18 |")
			mustRunScript(t, clone, `diff "$LAPTOP/results/grades.csv" results/grades.csv`, "LAPTOP="+laptop)

			// A second job runs before the first one's patch is committed, so its patch repeats those gradings.
			first := clone
			push("true", "", 0, true, "| bob | Bob Example | 50 | 18 |")
			mustRunScript(t, course, applyPatch+"; git commit -qm First", "ARTIFACT="+first)

			push(applyPatch, "", 0, true, "Changed grades: 0")
			mustRunScript(t, clone, "test ! -e results/course.patch")
			mustRunScript(t, clone, "rmdir results/*/costs") // a grading would have left its cost
			mustRunScript(t, course, `diff -r -x .git -x .lock -x results -x traces . "$LAPTOP"`, "LAPTOP="+laptop)

			// A lowered grade is an open question, until a confirmation reaches the repository.
			push("echo 'late.free_days = 0' >>lab2/grade.toml", "", 1, true, "lab2, bob: 18 → 16")
			push("true", "--confirm all", 1, true, "commit that file first")
			push(applyPatch, `--confirm "lab2/ada,lab2/Bob Example"`, 0, true, "Open questions: 0")
			push(applyPatch, "", 0, true, "Open questions: 0")

			push("touch stray.zip", "", session.ExitUsage, false, "")
			push("rm stray.zip; echo 'seeds.count = 1' >>lab2/grade.toml", "", 1, true, "No effect")
			push("true", "lab2 --regrade", 0, false, "preview")
			push("true", "lab2 --regrade=accept", 0, true, "Open questions: 0")
			push(applyPatch, "", 0, true, "Open questions: 0")
			mustRunScript(t, clone, "test ! -e results/course.patch")
		})
	}
}

// These settings take effect only on the real services, so no script can test them.
func TestCourseJobsOnlyReadAndDeliverAfterAFailure(t *testing.T) {
	file := gitHubCourseFile(t)
	if d := cmp.Diff(map[string]any{"contents": "read"}, file.at("permissions").v); d != "" {
		t.Errorf("permissions (-want +got):\n%s", d)
	}
	steps := make(map[string]node)
	for _, step := range file.at("jobs", "grade", "steps").list() {
		uses, _ := lookup(step.v, "uses").(string)
		action, _, _ := strings.Cut(uses, "@")
		steps[action] = step
	}
	if steps["actions/checkout"].at("with", "persist-credentials").v != false {
		t.Error("expected persist-credentials: false, so that the clone has no token")
	}
	steps["actions/upload-artifact"].at("if").expect("${{ !cancelled() && steps.grade.outputs.graded }}")
	file.at("jobs", "questions", "if").expect("${{ !cancelled() && needs.grade.outputs.questions }}")
	file.at("jobs", "grade", "outputs", "questions").expect("${{ steps.grade.outputs.questions }}")
	onGitHub := strings.Fields(steps["actions/upload-artifact"].at("with", "path").text())
	if d := cmp.Diff(onGitHub, gitLabCourseJob(t).at("artifacts", "paths").words()); d != "" {
		t.Errorf("the artifacts differ (-GitHub +GitLab):\n%s", d)
	}

	gitLabCourseJob(t).at("artifacts", "when").expect("always")
	gitLabCourseJob(t).at("cache", "when").expect("always")
}
