package student

// This file lets an archive, such as the website's raft.zip, stand for a folder on the command line. The command works
// on a temporary copy, and the commands that it suggests name the archive again. A path such as lab.zip/src/kvraft
// means a folder in the archive.

import (
	"archive/zip"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/internal/course/intake"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/internal/archive"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/shell"
)

// An unpackedArchive is the temporary copy of an archive. Its methods accept nil, which means that there is no archive.
type unpackedArchive struct {
	file string // the archive's path as the user typed it
	root string // the folder with the archive's contents
	code string // the folder that `file` stands for: root, or a module that is the only entry of root
}

// contains reports whether dir is part of the copy.
func (a *unpackedArchive) contains(dir string) bool {
	if a == nil {
		return false
	}
	rel, err := filepath.Rel(a.root, dir)
	return err == nil && filepath.IsLocal(rel)
}

// isWhole reports whether dir stands for the whole archive, so that the folders around it are unrelated.
func (a *unpackedArchive) isWhole(dir string) bool { return a != nil && dir == a.code }

// userPath returns the path under which the user knows the folder dir.
func (a *unpackedArchive) userPath(dir string) string {
	switch {
	case !a.contains(dir):
		return dir
	case dir == a.code:
		return a.file
	}
	return a.file + dir[len(a.root):]
}

// unpackArgs returns args with a temporary folder instead of the archive, if there is one. It sets c.archive.
func (c *Commands) unpackArgs(args []string) ([]string, error) {
	i := slices.IndexFunc(args, namesArchive)
	if i < 0 {
		return args, nil
	}
	for k, other := range args {
		if k != i && (isDir(other) || namesArchive(other)) {
			return nil, i18n.Errorf("expected one folder or archive, found %s and %s",
				"一次只能评一个文件夹或压缩包，却给了 %s 和 %s", args[i], other)
		}
	}

	file, inside := splitArchivePath(args[i])
	a, err := c.unpack(file)
	if err != nil {
		return nil, err
	}
	c.archive = a

	dir := a.code
	if inside != "" {
		dir = filepath.Join(a.root, inside)
	}
	if !a.contains(dir) || !isDir(dir) {
		return nil, i18n.Errorf("%s has no folder %s", "%s 里没有文件夹 %s", file, inside)
	}
	return slices.Concat(args[:i], []string{dir}, args[i+1:]), nil
}

// unpack copies the code in an archive to a folder that lasts until the command ends.
func (c *Commands) unpack(file string) (*unpackedArchive, error) {
	if isSavedFailure(file) {
		return nil, i18n.Errorf("%s is a saved failure. To repeat it: grade replay %[1]s%s",
			"%s 是一份失败记录。要重现它：grade replay %[1]s%s", shell.Quote(file), c.LangFlag())
	}
	root, err := c.TempDir()
	if err != nil {
		return nil, session.NoVerdict(err)
	}

	if err := intake.Extract(file, root, exerciseFile); err != nil {
		reason := i18n.Message(err)
		if rejection, ok := errors.AsType[*verdict.Rejection](err); ok {
			reason = rejection.Reason
		}
		return nil, i18n.Errorf("can't read %s: %v", "无法读取 %s：%v", file, reason)
	}

	a := &unpackedArchive{file: file, root: root, code: root}
	if entries, _ := os.ReadDir(root); len(entries) == 1 {
		if only := filepath.Join(root, entries[0].Name()); isModuleRoot(only) {
			a.code = only
		}
	}

	// Only the code was extracted, so a bundled lab is incomplete, and no report may suggest it.
	if lab := filepath.Join(a.code, bundledLabDir); isLabDir(lab) {
		c.Note("The lab in %s isn't used. To run its tests, unpack the archive, and run grade in that folder.\n",
			"不会使用 %s 里的实验。要运行它的测试，请先解压，再在那个文件夹里运行 grade。\n", file)
		return a, os.RemoveAll(lab)
	}
	return a, nil
}

// requireFolder returns an error if args names an archive. It is for commands that work with the user's editor.
func requireFolder(command string, args []string) error {
	if i := slices.IndexFunc(args, namesArchive); i >= 0 {
		return i18n.Errorf("%s needs files that you can edit. Unpack %s, and name that folder instead",
			"%s 需要可以编辑的文件。请先解压 %s，再给出那个文件夹", command, args[i])
	}
	return nil
}

func namesArchive(arg string) bool {
	file, _ := splitArchivePath(arg)
	return file != ""
}

// splitArchivePath splits lab.zip/src into lab.zip and src. The file is "" if arg involves no existing archive.
func splitArchivePath(arg string) (file, inside string) {
	for file = arg; file != filepath.Dir(file); file = filepath.Dir(file) {
		if format, isFile := detectFormat(file); isFile && (format != "" || archive.ByName(file) != "") {
			if rel, _ := filepath.Rel(file, arg); rel != "." {
				inside = rel
			}
			return file, inside
		}
	}
	return "", ""
}

// detectFormat returns the archive format of a file's contents, or "". isFile is false unless the file is regular.
func detectFormat(file string) (format string, isFile bool) {
	if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() {
		return "", false
	}
	f, err := os.Open(file)
	if err != nil {
		return "", true
	}
	defer f.Close()

	head, _ := io.ReadAll(io.LimitReader(f, archive.HeadSize)) // unpacking reports the error
	return archive.Detect(head), true
}

// isSavedFailure reports whether a file is a zip that --save wrote.
func isSavedFailure(file string) bool {
	z, err := zip.OpenReader(file)
	if err != nil {
		return false
	}
	defer z.Close()

	_, err = fs.Stat(z, "failure.json")
	return err == nil
}
