package semester

// This file finds the downloads that a Git host would refuse. The host does so only at the push, when the file is already
// in a commit that has to be rewritten.

import (
	"io/fs"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim/limits"
)

// maxGitFile is GitHub's limit on the size of a file, in bytes.
const maxGitFile = 100 << 20

// A LargeFile is a file that is too large for a Git host.
type LargeFile struct {
	Path  string `json:"path"` // relative to the course
	Bytes int64  `json:"bytes"`
}

// LargeFiles returns the files in a lab's folder that are too large for a Git host, unless Git LFS tracks them. That
// includes the downloads that are set aside, because they are committed too.
func (c *Course) LargeFiles(lab *Lab) (all []LargeFile) {
	// With the separator at the end, WalkDir also enters a lab that is a symbolic link.
	filepath.WalkDir(lab.Dir+string(filepath.Separator), func(path string, e fs.DirEntry, err error) error {
		switch {
		case err != nil: // the batch reports a submission that it can't read
		case e.IsDir() && slices.Contains([]string{".git", GradingsDir}, e.Name()):
			return fs.SkipDir
		case e.Type().IsRegular():
			name := Relative(c.Dir, path)
			if info, err := e.Info(); err == nil && info.Size() > maxGitFile && !c.isInLFS(name) {
				all = append(all, LargeFile{name, info.Size()})
			}
		}
		return nil
	})
	return all
}

// isInLFS reports whether Git stores a file of the course in Git LFS. It is false for a course that isn't in Git yet.
func (c *Course) isInLFS(name string) bool {
	out, _ := exec.Command("git", "-C", c.Dir, "check-attr", "-z", "filter", "--", name).Output()
	return strings.HasSuffix(string(out), "\x00lfs\x00")
}

// Note says what to do about the file.
func (f LargeFile) Note() i18n.Text {
	return i18n.Sprintf(
		"Before you commit: %s has %s, and GitHub refuses files of more than %s. "+
			"If it is the archive of a class, unpack it in its folder, and delete it. Otherwise, track it with Git LFS.",
		"提交（commit）之前请注意：%s 有 %s，而 GitHub 不接受超过 %s 的文件。"+
			"如果它是全班的压缩包，请把它解压到所在的文件夹，再删除它；否则请用 Git LFS 跟踪它。",
		f.Path, limits.Size(f.Bytes), limits.Size(maxGitFile))
}
