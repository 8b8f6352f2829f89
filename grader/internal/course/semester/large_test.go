package semester

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestLargeFiles(t *testing.T) {
	c := &Course{Dir: t.TempDir()}
	lab := &Lab{Dir: filepath.Join(c.Dir, "lab1")}
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	for name, size := range map[string]int64{
		"week1/submissions.zip":     maxGitFile + 1,
		"week2/submissions.zip":     maxGitFile,
		"_week3/submissions.zip":    2 * maxGitFile,
		"week4/ada/.git/large.pack": 2 * maxGitFile,
	} {
		path := filepath.Join(lab.Dir, name)
		must(os.MkdirAll(filepath.Dir(path), 0o777))
		must(os.WriteFile(path, nil, 0o666))
		must(os.Truncate(path, size))
	}

	want := []LargeFile{{"lab1/_week3/submissions.zip", 2 * maxGitFile}, {"lab1/week1/submissions.zip", maxGitFile + 1}}
	if d := cmp.Diff(want, c.LargeFiles(lab)); d != "" {
		t.Errorf("without Git (-want +got):\n%s", d)
	}

	if _, err := exec.LookPath("git"); err != nil {
		t.Skip(err)
	}
	must(exec.Command("git", "init", "-q", c.Dir).Run())
	must(os.WriteFile(filepath.Join(c.Dir, ".gitattributes"), []byte("lab1/week1/*.zip filter=lfs\n"), 0o666))
	if d := cmp.Diff(want[:1], c.LargeFiles(lab)); d != "" {
		t.Errorf("with week1 in Git LFS (-want +got):\n%s", d)
	}
}
