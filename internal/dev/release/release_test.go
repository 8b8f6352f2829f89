package release

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"golang.org/x/mod/zip"

	"github.com/raftlab/raftlab/internal/dev/tier"
)

const (
	root   = "../../.."
	module = "github.com/raftlab/raftlab"
)

// A file is a file of the repository, named by its path from the root.
type file string

func (f file) Path() string                 { return string(f) }
func (f file) Lstat() (fs.FileInfo, error)  { return os.Lstat(filepath.Join(root, string(f))) }
func (f file) Open() (io.ReadCloser, error) { return os.Open(filepath.Join(root, string(f))) }

// files returns the repository's tracked files, and the untracked files that Git doesn't ignore.
func files(t *testing.T) (list []zip.File) {
	t.Helper()
	if _, err := os.Stat(filepath.Join(root, ".git")); err != nil {
		t.Skip("needs a Git repository")
	}

	names := run(t, root, nil, "git", "ls-files", "-z", "--cached", "--others", "--exclude-standard")
	for name := range strings.SplitSeq(strings.TrimSuffix(names, "\x00"), "\x00") {
		// Go's test cache only tracks the files that the test process itself accesses, and not those that git reads.
		// Call Stat on each folder, so that adding a file invalidates the cached result.
		for dir := name; dir != "."; {
			dir = filepath.Dir(dir)
			os.Stat(filepath.Join(root, dir))
		}
		if _, err := file(name).Lstat(); !errors.Is(err, fs.ErrNotExist) {
			list = append(list, file(name))
		}
	}
	return list
}

// run runs a command in dir with additional environment variables, and returns its standard output.
func run(t *testing.T, dir string, env []string, name string, args ...string) string {
	t.Helper()
	var stderr strings.Builder
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Dir, cmd.Env, cmd.Stderr = dir, append(os.Environ(), env...), &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s%s", cmd, err, out, &stderr)
	}
	return strings.TrimSpace(string(out))
}

// "go install" rejects the whole module if a single file is unacceptable. An example is nul.txt, whose name Windows
// reserves.
func TestGoAcceptsEveryFile(t *testing.T) {
	checked, err := zip.CheckFiles(files(t))
	if err != nil {
		t.Errorf("go install %s/cmd/grade@REVISION would fail:\n%v", module, err)
	}
	if len(checked.Valid) == 0 {
		t.Error("the module has no files")
	}
}

// commit copies raftlab's files into a new Git repository. It returns the repository's folder and the hash of its only
// commit.
func commit(t *testing.T) (dir, revision string) {
	t.Helper()
	tier.Long(t)

	dir = t.TempDir()
	for _, f := range files(t) {
		to := filepath.Join(dir, f.Path())
		data, err := os.ReadFile(filepath.Join(root, f.Path()))
		if err := errors.Join(err, os.MkdirAll(filepath.Dir(to), 0o777), os.WriteFile(to, data, 0o666)); err != nil {
			t.Fatal(err)
		}
	}

	env := []string{"GIT_CONFIG_GLOBAL=" + os.DevNull}
	run(t, dir, env, "git", "init", "--quiet")
	run(t, dir, env, "git", "add", "--all", "--force")
	run(t, dir, env, "git", "-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "--quiet", "--message=Test")
	return dir, run(t, dir, env, "git", "rev-parse", "HEAD")
}

// offline returns the environment in which the go command installs raftlab in the folder bin without a network. Git
// fetches raftlab from a local repository, and Go takes the dependencies from its download cache.
func offline(t *testing.T, repository, bin string) []string {
	t.Helper()
	run(t, root, []string{"GOWORK=off"}, "go", "mod", "download")
	downloads := filepath.Join(run(t, root, nil, "go", "env", "GOMODCACHE"), "cache", "download")
	return []string{
		"GIT_ALLOW_PROTOCOL=file", "GIT_CONFIG_COUNT=1",
		"GIT_CONFIG_KEY_0=url.file://" + repository + ".insteadOf", "GIT_CONFIG_VALUE_0=https://" + module,
		"GONOPROXY=" + module, "GOPROXY=file://" + downloads, "GOSUMDB=off",
		"GOMODCACHE=" + t.TempDir(), "GOFLAGS=-modcacherw -trimpath", "GOWORK=off", "GOBIN=" + bin,
	}
}

func TestGoInstall(t *testing.T) {
	tier.OtherToolchain(t)
	repository, revision := commit(t)
	bin := t.TempDir()
	run(t, t.TempDir(), offline(t, repository, bin), "go", "install", module+"/cmd/grade@"+revision)

	grade := filepath.Join(bin, "grade")
	checkGrades(t, grade, revision)
	if !saysItIsSlow(t, grade) {
		t.Error("grade doesn't mention the faster build")
	}
}

func TestInstaller(t *testing.T) {
	repository, revision := commit(t)
	for _, way := range tier.Cases(1, []struct{ name, dir, installer string }{
		{"clone", repository, "./cmd/install"},
		{"version", t.TempDir(), module + "/cmd/install@" + revision},
	}) {
		t.Run(way.name, func(t *testing.T) {
			bin := t.TempDir()
			grade := run(t, way.dir, offline(t, repository, bin), "go", "run", way.installer)
			if filepath.Dir(grade) != bin {
				t.Fatalf("the installer printed %q, want a file in %s", grade, bin)
			}
			checkGrades(t, grade, revision)
			if saysItIsSlow(t, grade) {
				t.Error("grade lacks the patches to wazero")
			}
		})
	}
}

// saysItIsSlow reports whether a grade command recommends the installer to a new user.
func saysItIsSlow(t *testing.T, grade string) bool {
	t.Helper()
	// In a new home folder, the go command starts a telemetry process that outlives it. The files that this process
	// writes would make the cleanup of t.TempDir fail.
	home, err := os.MkdirTemp("", "raftlab-home-")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(home) })

	cmd := exec.CommandContext(t.Context(), grade, t.TempDir())
	cmd.Env = append(os.Environ(), "XDG_CACHE_HOME="+t.TempDir(), "HOME="+home)
	out, _ := cmd.CombinedOutput() // the folder is empty, so there is no verdict
	return strings.Contains(string(out), "go run ./cmd/install")
}

func TestReleaseArchive(t *testing.T) {
	tier.OtherToolchain(t)
	repository, revision := commit(t)
	run(t, repository, []string{"MAKEFLAGS=", "GOFLAGS=", "GOWORK="}, "make", "release", "SYSTEMS="+runtime.GOOS+"/"+runtime.GOARCH)

	dir := t.TempDir()
	name := "grade-" + runtime.GOOS + "-" + runtime.GOARCH
	run(t, dir, nil, "tar", "-xzf", filepath.Join(repository, "bin", "release", name+".tar.gz"))
	if err := os.RemoveAll(repository); err != nil {
		t.Fatal(err)
	}
	checkGrades(t, filepath.Join(dir, name, "grade"), revision)
}

// checkGrades checks that the installed grade command prints its revision, passes a correct server, and fails the
// lab's skeleton. It runs the command outside the repository.
func checkGrades(t *testing.T, grade, revision string) {
	t.Helper()
	dir := t.TempDir()
	goCache := run(t, dir, nil, "go", "env", "GOCACHE")
	env := []string{"GOFLAGS=", "GOWORK=", "XDG_CACHE_HOME=" + t.TempDir(), "GOCACHE=" + goCache, "LC_ALL=en_US.UTF-8"}
	if version := run(t, dir, env, grade, "version"); !strings.Contains(version, revision[:12]) {
		t.Errorf("grade version prints %q, expected the revision %s", version, revision)
	}

	if err := os.CopyFS(filepath.Join(dir, "correct"), os.DirFS(filepath.Join(root, "grader/testdata/correct"))); err != nil {
		t.Fatal(err)
	}
	if report := run(t, dir, env, grade, "correct"); !strings.Contains(report, "PASSED") {
		t.Errorf("the correct server doesn't pass:\n%s", report)
	}

	run(t, dir, env, grade, "init", "mylab")
	cmd := exec.CommandContext(t.Context(), grade, "election", "mylab")
	cmd.Dir, cmd.Env = dir, append(os.Environ(), env...)
	if report, _ := cmd.CombinedOutput(); cmd.ProcessState.ExitCode() != 1 {
		t.Errorf("the skeleton ends with %v, expected exit code 1:\n%s", cmd.ProcessState, report)
	}
}
