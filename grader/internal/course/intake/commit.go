package intake

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/internal/i18n"
)

// ReadCommit reads the files of a Git commit, and ignores the working tree. If sub is not empty, it reads only that
// folder.
//
// The repository and its settings are untrusted, so ReadCommit only asks git to list a tree and to print objects.
// Unlike "git archive", these commands run no filters. They also run no hooks or helpers, and fetch nothing.
func ReadCommit(ctx context.Context, repo, commit, sub string) (*Files, error) {
	if strings.HasPrefix(commit, "-") {
		return nil, fmt.Errorf("%q is not the name of a commit", commit)
	}
	dir, err := gitDir(repo)
	if err != nil {
		return nil, err
	}

	tree := commit + "^{commit}"
	if sub != "" {
		tree = commit + ":" + path.Clean(sub)
	}
	unreadable := fmt.Sprintf("git cannot read commit %s of %s", commit, repo)
	return collect(func(t *importer) error { return t.addTree(ctx, dir, tree, unreadable) })
}

// addTree adds the files of a tree in the Git folder dir. `unreadable` begins the error if git can't list them.
func (t *importer) addTree(ctx context.Context, dir, tree, unreadable string) error {
	list, err := startGit(ctx, dir, "ls-tree", "-r", "-z", "--full-tree", tree)
	if err != nil {
		return err
	}
	defer list.stop()

	objects, err := startGit(ctx, dir, "cat-file", "--batch")
	if err != nil {
		return err
	}
	defer objects.stop()

	for {
		line, err := list.out.ReadString(0)
		if err == io.EOF && line == "" {
			break
		}
		if err == nil {
			err = objects.importFile(t, strings.TrimSuffix(line, "\x00"))
		}
		if err != nil {
			return err
		}
	}

	if err := list.cmd.Wait(); err != nil {
		return fmt.Errorf("%s: %s", unreadable, strings.TrimSpace(list.stderr.String()))
	}
	return nil
}

// gitDir returns the absolute path of repo's .git folder, or of repo itself if it is a bare repository. It rejects a
// repository that links to another one, because a student could submit someone else's work that way.
func gitDir(repo string) (string, error) {
	dir, err := filepath.Abs(repo)
	if err != nil {
		return "", err
	}

	git := filepath.Join(dir, ".git")
	if info, err := os.Lstat(git); err == nil && !info.IsDir() {
		return "", errExternalRepository(".git")
	} else if err == nil {
		dir = git
	}

	objects, err := os.Lstat(filepath.Join(dir, "objects"))
	isFile := err == nil && objects.Mode().IsRegular()
	if errors.Is(err, fs.ErrNotExist) || isFile {
		return "", fmt.Errorf("expected a git repository, found no .git folder in %s", repo)
	}

	for _, name := range []string{"HEAD", "objects", "refs", "packed-refs"} {
		if info, err := os.Lstat(filepath.Join(dir, name)); err == nil && info.Mode()&fs.ModeSymlink != 0 {
			return "", errExternalRepository(name)
		}
	}
	for _, name := range []string{"commondir", "objects/info/alternates"} {
		if _, err := os.Lstat(filepath.Join(dir, filepath.FromSlash(name))); err == nil {
			return "", errExternalRepository(name)
		}
	}
	return dir, nil
}

func errExternalRepository(name string) *verdict.Rejection {
	return errUnreadable(i18n.New(
		"Submit a complete clone (git clone --no-hardlinks), not a worktree or a shared clone.",
		"请提交完整的克隆（git clone --no-hardlinks），不要用 worktree 或 --shared。"), i18n.Sprintf(
		"its git repository depends on another one: %s",
		"它的 git 仓库依赖另一个仓库：%s", name))
}

// gitCommand is a running git command.
type gitCommand struct {
	cmd    *exec.Cmd
	in     io.WriteCloser
	out    *bufio.Reader
	stderr bytes.Buffer
}

// startGit starts a git command on the untrusted repository dir, without the user's or the system's Git configuration.
// The caller must call stop.
func startGit(ctx context.Context, dir string, args ...string) (*gitCommand, error) {
	options := []string{"-c", "core.fsmonitor=false", "-c", "safe.directory=" + dir, "--git-dir=" + dir}
	g := &gitCommand{cmd: exec.CommandContext(ctx, "git", append(options, args...)...)}

	g.cmd.Env = []string{
		"GIT_CONFIG_NOSYSTEM=1", "GIT_CONFIG_GLOBAL=" + os.DevNull, "GIT_TERMINAL_PROMPT=0", "GIT_OPTIONAL_LOCKS=0",
		// In a partial clone, git would otherwise fetch missing objects, and run programs named in the repository's
		// configuration to do so.
		"GIT_NO_LAZY_FETCH=1", "GIT_ALLOW_PROTOCOL=none", "GIT_NO_REPLACE_OBJECTS=1",
	}
	for _, name := range []string{"PATH", "SystemRoot", "TMPDIR", "TEMP"} {
		if v, ok := os.LookupEnv(name); ok {
			g.cmd.Env = append(g.cmd.Env, name+"="+v)
		}
	}

	g.cmd.Stderr = &g.stderr
	out, err := g.cmd.StdoutPipe()
	if err == nil {
		g.in, err = g.cmd.StdinPipe()
	}
	if err == nil {
		err = g.cmd.Start()
	}
	if err != nil {
		return nil, fmt.Errorf("git is needed to read %s: %w", dir, err)
	}
	g.out = bufio.NewReader(out)
	return g, nil
}

// stop kills the command if it is still running, and waits for it to exit.
func (g *gitCommand) stop() {
	g.cmd.Process.Kill() // fails harmlessly if the process already exited
	g.cmd.Wait()
}

// importFile adds one file to imp. line is the file's line from git ls-tree, "MODE TYPE OBJECT\tNAME". g must be
// running "git cat-file --batch", which supplies the contents.
func (g *gitCommand) importFile(imp *importer, line string) error {
	what, name, _ := strings.Cut(line, "\t")
	words := strings.Fields(what)
	if len(words) != 3 {
		return fmt.Errorf("expected \"MODE TYPE OBJECT\" of git ls-tree, found %q", what)
	}

	name, wanted, err := imp.checkName(name)
	if err != nil || !wanted {
		return err
	}

	const link, submodule = "120000", "160000" // Git's file modes
	switch {
	case words[0] == submodule:
		return nil
	case words[0] != link && !imp.keeps(name):
		return imp.add(name, entry{}) // keep only the file's name
	}

	// Request the object. git replies with the line "OBJECT TYPE SIZE", the contents, and a newline.
	if _, err := fmt.Fprintln(g.in, words[2]); err != nil {
		return fmt.Errorf("git cat-file: %w", err)
	}
	var object, kind string
	var size int64
	head, err := g.out.ReadString('\n')
	if err != nil {
		return fmt.Errorf("git cat-file: %w: %s", err, strings.TrimSpace(g.stderr.String()))
	}
	if _, err := fmt.Sscan(head, &object, &kind, &size); err != nil || kind != "blob" || size < 0 {
		return errUnreadable(adviceResubmit, i18n.Sprintf("%s is not in its git repository", "它的 git 仓库里没有 %s", quoteName(name)))
	}

	if !imp.unpacked.spend(name, size) {
		return errUnpacksToTooMuch(imp.unpacked.usage)
	}

	data := io.LimitReader(g.out, size)
	if words[0] == link {
		target, err := io.ReadAll(io.LimitReader(data, maxName))
		if err != nil {
			return err
		}
		err = imp.add(name, entry{mode: fs.ModeSymlink, data: target})
		if err != nil {
			return err
		}
	} else if err := imp.addRegular(name, data); err != nil {
		return err
	}

	// Skip the unread rest of the object, and the newline after it.
	_, err = io.Copy(io.Discard, io.MultiReader(data, io.LimitReader(g.out, 1)))
	return err
}
