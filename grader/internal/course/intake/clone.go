package intake

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// This file reads students' Git clones inside a download, which is a folder or a zip with the submissions of a whole
// class. GitHub Classroom creates downloads of this kind.

// OpenClone makes a student's clone available to the git command, and returns its path. dir is the clone's folder
// inside the download. If the download is a zip, the clone is copied to a temporary folder. After a successful call,
// the caller must call the function release.
func OpenClone(download, dir string) (repo string, release func(), err error) {
	fsys, closer, err := openDownload(download)
	if err != nil {
		return "", nil, err
	}
	defer closer.Close()

	git := path.Join(dir, ".git")
	if _, err := fs.Stat(fsys, git); err != nil {
		return "", nil, err
	}
	if _, isFolder := closer.(*os.Root); isFolder {
		return filepath.Join(download, filepath.FromSlash(dir)), func() {}, nil
	}

	temp, err := os.MkdirTemp("", "raftlab-clone-")
	if err != nil {
		return "", nil, err
	}
	if err := copyHistory(temp, fsys, git); err != nil {
		os.RemoveAll(temp)
		return "", nil, err
	}
	return temp, func() { os.RemoveAll(temp) }, nil
}

// copyHistory copies the objects and references of an untrusted .git folder, and leaves out settings, hooks and links.
// It applies the same size limits as for a submission.
func copyHistory(to string, fsys fs.FS, git string) error {
	root, err := os.OpenRoot(to)
	if err != nil {
		return err
	}
	defer root.Close()
	if err := root.Mkdir("refs", 0o700); err != nil { // git needs it, but an archive may lack empty folders
		return err
	}

	limit := &boundedReader{remaining: MaxUnpacked}
	entries := 0
	return fs.WalkDir(fsys, git, func(p string, e fs.DirEntry, err error) error {
		entries++
		if err != nil || entries > MaxEntries {
			return cmp.Or(err, errUnpacked)
		}

		name := strings.TrimPrefix(p, git+"/")
		top, _, _ := strings.Cut(name, "/")
		if !e.Type().IsRegular() || !slices.Contains([]string{"HEAD", "objects", "refs", "packed-refs", "shallow"}, top) {
			return nil
		}

		in, err := fsys.Open(p)
		if err != nil {
			return err
		}
		defer in.Close()
		if err := root.MkdirAll(path.Dir(name), 0o700); err != nil {
			return err
		}
		out, err := root.Create(name)
		if err != nil {
			return err
		}
		limit.r = in
		_, err = io.Copy(out, limit)
		return cmp.Or(err, out.Close())
	})
}

// LastChange returns the date on which the Go code or one of the data files in the folder sub last changed, as of the
// given commit. It returns zero if git fails. It uses "git rev-list", because "git log" can run programs that are named
// in the repository's untrusted configuration.
func LastChange(ctx context.Context, repo, commit, sub string, dataFiles []string) time.Time {
	dir, err := gitDir(repo)
	if err != nil || strings.HasPrefix(commit, "-") {
		return time.Time{}
	}

	args := []string{"rev-list", "-1", "--first-parent", "--timestamp", commit, "--", ":(top)" + path.Join(sub, "*.go")}
	for _, name := range dataFiles {
		args = append(args, ":(top,literal)"+path.Join(sub, name))
	}
	list, err := startGit(ctx, dir, args...)
	if err != nil {
		return time.Time{}
	}
	defer list.stop()

	// A uint32 keeps a forged date within the range of years that time.Time can encode as JSON.
	var seconds uint32
	if _, err := fmt.Fscan(list.out, &seconds); err != nil {
		return time.Time{}
	}
	return time.Unix(int64(seconds), 0).UTC()
}

// SameCode reports whether two submissions differ only in files that can't affect the build, such as a README.
func SameCode(earlier, later *Files) bool {
	for _, name := range slices.Concat(earlier.names(), later.names()) {
		_, inEarlier := earlier.entries[name]
		_, inLater := later.entries[name]
		// A link or a C file can cause the grader to refuse a submission, so deleting one counts as a change.
		mayRepair := inEarlier && !inLater && !slices.Contains(documentExtensions, strings.ToLower(path.Ext(name)))
		if mayRepair || !bytes.Equal(Contents(earlier, name), Contents(later, name)) {
			return false
		}
	}
	return true
}

// documentExtensions lists the extensions of reports, logs and scripts. Such files never cause a submission to be
// refused.
var documentExtensions = []string{
	"", ".md", ".txt", ".pdf", ".docx", ".html", ".png", ".jpg", ".log", ".out", ".json", ".sh", ".py",
}
