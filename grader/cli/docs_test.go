package cli

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/vet"
	"github.com/raftlab/raftlab/internal/dev/corpus"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

// guides lists the documents for users.
func guides(t *testing.T) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(repository, "docs", "*", "*.md"))
	if err != nil || len(files) == 0 {
		t.Fatalf("no guides: %v", err)
	}
	return append(files, filepath.Join(repository, "README.md"), filepath.Join(repository, "README.zh.md"))
}

// TestGuides runs the commands in the guides and compares their output with the output that the guides show. With
// -update, it rewrites the guides instead. It understands this markup:
//
//   - A "console" code block contains commands after "$ ", each followed by its output. A line "..." stands for
//     omitted lines. A command that is shown without output only has to exit with 0 or 1.
//   - <!-- file: NAME --> writes the next code block to a file.
//   - <!-- run: COMMAND --> runs a setup command that readers don't see.
func TestGuides(t *testing.T) {
	t.Parallel()
	for _, file := range guides(t) {
		b, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if !bytes.Contains(b, []byte("```console\n")) {
			continue
		}

		t.Run(strings.TrimSuffix(filepath.Base(file), ".md"), func(t *testing.T) {
			t.Parallel()
			g := newGuide(t)
			if strings.HasSuffix(file, ".zh.md") {
				g.env = append(g.env, "LC_ALL=zh_CN.UTF-8")
			}
			text := g.run(string(b))
			if text != string(b) && *update {
				write(t, file, text)
			}
		})
	}
}

// A guide holds the working folder and the environment for one document's commands.
type guide struct {
	t   *testing.T
	dir string
	env []string
}

func newGuide(t *testing.T) *guide {
	tier.Long(t)
	root, err := filepath.Abs(repository)
	if err != nil {
		t.Fatal(err)
	}
	// TestMain put grade into PATH.
	env := append(os.Environ(), "RAFTLAB="+root, "LC_ALL=en_US.UTF-8", "BROWSER=true", "CI=")
	return &guide{t, t.TempDir(), env}
}

// run executes the commands in a document. It returns the document, updated with the commands' current output.
func (g *guide) run(text string) string {
	var out []string
	lines := strings.Split(text, "\n")
	for i := 0; i < len(lines); i++ {
		line := lines[i]
		out = append(out, line)
		if command, ok := strings.CutPrefix(line, "<!-- run: "); ok {
			if said, err := g.shell(strings.TrimSuffix(command, " -->")); err != nil {
				g.t.Fatalf("%s: %v\n%s", line, err, said)
			}
		}
		if name, ok := strings.CutPrefix(line, "<!-- file: "); ok {
			name = filepath.Join(g.dir, strings.TrimSuffix(name, " -->"))
			from := i + 1 + slices.IndexFunc(lines[i+1:], func(l string) bool { return strings.HasPrefix(l, "```") }) + 1
			to := from + slices.Index(lines[from:], "```")
			if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
				g.t.Fatal(err)
			}
			write(g.t, name, strings.Join(lines[from:to], "\n")+"\n")
		}

		if line != "```console" {
			continue
		}
		for i++; lines[i] != "```"; {
			command := lines[i]
			shown := []string{}
			for i++; lines[i] != "```" && !strings.HasPrefix(lines[i], "$ "); i++ {
				shown = append(shown, lines[i])
			}
			out = append(append(out, command), g.command(strings.TrimPrefix(command, "$ "), shown)...)
		}
		out = append(out, "```")
	}
	return strings.Join(out, "\n")
}

// command runs a command and compares its output with the parameter `shown`, the lines that the guide shows for it. It
// returns the lines that the guide should contain, which change only with -update.
func (g *guide) command(command string, shown []string) []string {
	said, err := g.shell(command)
	if exit, ok := err.(*exec.ExitError); ok && exit.ExitCode() == session.ExitFailed {
		err = nil
	}
	if err != nil && len(shown) == 0 {
		g.t.Errorf("%s: %v\n%s", command, err, said)
	}
	if len(shown) == 0 {
		return nil
	}

	now, ok := updateExcerpt(shown, strings.Split(strings.TrimRight(said, "\n"), "\n"))
	if slices.EqualFunc(now, shown, sameLine) {
		return shown
	}
	if !ok || (!slices.Equal(now, shown) && !*update) {
		g.t.Errorf("the guide shows for %s\n%s\nand the command says\n%s\nrun make golden",
			command, strings.Join(shown, "\n"), said)
		return shown
	}
	return now
}

// volatileText matches output that may differ from the guide: the duration of a grading, and line numbers.
var volatileText = regexp.MustCompile(`  \d+\.\d s$|\.star:\d+$|^ +\d+ │`)

// sameLine reports whether two lines of output are equal, apart from their volatile text.
func sameLine(a, b string) bool {
	return volatileText.ReplaceAllString(a, "") == volatileText.ReplaceAllString(b, "")
}

// indexOfLine returns the index of the first of lines that is the same as line. If there is none, line may have been
// reworded. Then it returns the index of the line that shares the longest prefix and suffix with it, or -1 if these
// cover at most half of line.
func indexOfLine(lines []string, line string) int {
	if i := slices.IndexFunc(lines, func(l string) bool { return sameLine(l, line) }); i >= 0 {
		return i
	}

	best, most := -1, len(line)/2
	for i, l := range lines {
		n, prefix, suffix := min(len(l), len(line)), 0, 0
		for prefix < n && l[prefix] == line[prefix] {
			prefix++
		}
		for prefix+suffix < n && l[len(l)-1-suffix] == line[len(line)-1-suffix] {
			suffix++
		}
		if prefix+suffix > most {
			best, most = i, prefix+suffix
		}
	}
	return best
}

func TestAnExcerptFollowsARewordedLine(t *testing.T) {
	shown := []string{"...", "Server 2 ran this code at 1.179 s.", "..."}
	for line, want := range map[string]bool{"Server 2 executed this at 1.179 s.": true, "Server 2 crashes.": false} {
		got, ok := updateExcerpt(shown, []string{"first", line, "last"})
		if ok != want || (ok && !slices.Equal(got, []string{"...", line, "..."})) {
			t.Errorf("%s: got %q, %t", line, got, ok)
		}
	}
}

// shell runs a command in the guide's folder. It returns the standard output or, if that is empty, the standard error.
// The special command "plant BUG DIR" writes a server with a planted bug.
func (g *guide) shell(command string) (string, error) {
	if dir, ok := strings.CutPrefix(command, "cd "); ok {
		g.dir = filepath.Join(g.dir, dir)
		return "", nil
	}
	if words := strings.Fields(command); words[0] == "plant" {
		return "", writePlantedBug(filepath.Join(g.dir, words[2]), words[1])
	}

	cmd := exec.Command("bash", "-c", command)
	var stdout, stderr bytes.Buffer
	cmd.Dir = g.dir
	cmd.Env = g.env
	cmd.Stdout = &stdout
	cmd.Stderr = &stderr
	err := cmd.Run()
	if stdout.Len() == 0 {
		return stderr.String(), err
	}
	return strings.TrimPrefix(stdout.String(), "\ufeff"), err // a terminal doesn't show a byte order mark
}

// updateExcerpt updates a guide's excerpt of a command's output. The parameter `shown` is the old excerpt, and `now`
// is the complete current output. An excerpt consists of groups of lines, separated by "...". Each group is located in
// the output by its first and last line. The second result is false if a group can't be found.
func updateExcerpt(shown, now []string) ([]string, bool) {
	if !slices.Contains(shown, "...") {
		return now, true
	}

	var out []string
	for len(shown) > 0 {
		end := slices.Index(shown, "...")
		if end < 0 {
			end = len(shown)
		}
		if run := shown[:end]; len(run) > 0 {
			from := indexOfLine(now, run[0])
			if from < 0 {
				return nil, false
			}
			now = now[from:]
			to := indexOfLine(now[min(1, len(run)-1):], run[len(run)-1]) + min(1, len(run)-1)
			if to < min(1, len(run)-1) {
				return nil, false
			}
			out = append(out, now[:to+1]...)
			now = now[to+1:]
		}
		if end < len(shown) {
			out = append(out, "...")
			end++
		}
		shown = shown[end:]
	}
	return out, true
}

var (
	codeSpan   = regexp.MustCompile("`(grade [^`]+)`")
	gradeLine  = regexp.MustCompile(`(?m)^(?:    |\$ )?(grade .+)$`)
	makeTarget = regexp.MustCompile("(?m)(?:`|^ *|&& )make ([a-z][\\w-]*)")
)

// TestDocsNameRealCommands checks that each command, flag and make target in the documents
// exists.
func TestDocsNameRealCommands(t *testing.T) {
	files, err := filepath.Glob(filepath.Join(repository, "docs", "*.md"))
	if err != nil {
		t.Fatal(err)
	}
	makefile := repositoryFile(t, "Makefile")

	for _, file := range append(append(guides(t), files...), filepath.Join(repository, "CONTRIBUTING.md")) {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range append(codeSpan.FindAllStringSubmatch(string(text), -1), gradeLine.FindAllStringSubmatch(string(text), -1)...) {
			if err := checkCommandLine(m[1]); err != nil {
				t.Errorf("%s: %s: %v", strings.TrimPrefix(file, repository), m[1], err)
			}
		}
		for _, m := range makeTarget.FindAllStringSubmatch(string(text), -1) {
			if !strings.Contains(makefile, "\n"+m[1]+": ") {
				t.Errorf("%s: the Makefile has no target %s", strings.TrimPrefix(file, repository), m[1])
			}
		}
	}
}

// checkCommandLine checks that a command line names a command and flags that exist. It runs nothing.
func checkCommandLine(line string) error {
	var args []string
	for _, word := range strings.Fields(line)[1:] {
		if strings.ContainsAny(word[:1], "#|>&") || word == "..." {
			break
		}
		args = append(args, strings.Trim(word, "'\"[],"))
	}

	c := session.New(nil, io.Discard, io.Discard)
	defer c.Close()
	cmd, rest, err := newCommands(c).root().Find(args)
	if err != nil {
		return err
	}

	var flags []string
	for _, a := range rest {
		if name, _, _ := strings.Cut(a, "="); strings.HasPrefix(name, "--") {
			cmd.InheritedFlags()
			if cmd.Flag(strings.TrimPrefix(name, "--")) == nil {
				flags = append(flags, name)
			}
		}
	}
	if len(flags) > 0 {
		return fmt.Errorf("%s has no flag %s", cmd.CommandPath(), strings.Join(flags, ", "))
	}
	return nil
}

// anchors returns the anchors that GitHub gives to the headings of a Markdown text.
func anchors(text string) (all []string) {
	text = regexp.MustCompile("(?ms)^```.*?^```").ReplaceAllString(text, "")
	dropped := regexp.MustCompile(`\]\([^)]*\)|[^\pL\pN _-]`)
	for _, m := range regexp.MustCompile(`(?m)^#+ +(.*\S)`).FindAllStringSubmatch(text, -1) {
		name := strings.ReplaceAll(dropped.ReplaceAllString(strings.ToLower(m[1]), ""), " ", "-")
		anchor := name
		for n := 1; slices.Contains(all, anchor); n++ {
			anchor = fmt.Sprintf("%s-%d", name, n)
		}
		all = append(all, anchor)
	}
	return all
}

// TestDocsLinkToFiles checks the links between the project's documents, including their anchors. It also checks that
// docs/README.md lists every document.
func TestDocsLinkToFiles(t *testing.T) {
	link := regexp.MustCompile(`\]\(([^):#\s]*)(?:#([^)\s]*))?\)`)
	files, err := filepath.Glob(filepath.Join(repository, "docs", "*.md"))
	if err != nil {
		t.Fatal(err)
	}
	files = append(files, filepath.Join(repository, "CHANGELOG.md"), filepath.Join(repository, "SECURITY.md"))
	index := repositoryFile(t, "docs/README.md")

	for _, file := range append(append(guides(t), files...), filepath.Join(repository, "CONTRIBUTING.md")) {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if name, ok := strings.CutPrefix(filepath.ToSlash(file), repository+"/docs/"); ok && name != "README.md" &&
			!strings.Contains(index, "]("+name+")") {
			t.Errorf("docs/README.md doesn't list %s", name)
		}

		for _, m := range link.FindAllStringSubmatch(string(text), -1) {
			from := strings.TrimPrefix(file, repository)
			target := file
			if m[1] != "" {
				target = filepath.Join(filepath.Dir(file), filepath.FromSlash(m[1]))
			}
			if _, err := os.Stat(target); err != nil {
				t.Errorf("%s: %v", from, err)
			} else if m[2] != "" && filepath.Ext(target) == ".md" {
				page, err := os.ReadFile(target)
				if err != nil {
					t.Fatal(err)
				}
				if all := anchors(string(page)); !slices.Contains(all, m[2]) {
					t.Errorf("%s: %s#%s is not a heading. Use one of %v", from, m[1], m[2], all)
				}
			}
		}
	}
}

// The README must stay short. The guides must list every check of "grade vet".
func TestGuidesAreComplete(t *testing.T) {
	if n := strings.Count(repositoryFile(t, "README.md"), "\n"); n > 100 {
		t.Errorf("README.md has %d lines, expected at most 100", n)
	}

	page := repositoryFile(t, "docs/students/vet.md")
	for _, a := range vet.Analyzers() {
		if !strings.Contains(page, "\n| `"+a.Name+"` | ") {
			t.Errorf("docs/students/vet.md has no row for %s", a.Name)
		}
	}
}

// Readers copy whole blocks, so the settings in each block of the course file's page must be valid together. TestGuides
// runs the course files of the other pages.
func TestEachExampleOfACourseFileIsValid(t *testing.T) {
	lab, err := batch.OpenLab("raft")
	if err != nil {
		t.Fatal(err)
	}
	page := repositoryFile(t, "docs/instructors/course-file.md")
	blocks := regexp.MustCompile("(?s)```toml\n(.*?)```").FindAllStringSubmatch(page, -1)
	if len(blocks) == 0 {
		t.Fatal("the page has no example")
	}

	for i, block := range blocks {
		text := block[1]
		if i > 0 {
			// Only the first example is a complete file.
			text = "time_zone = \"America/New_York\"\ndue = 2026-10-01T23:59:59\n" + text
		}
		course, err := batch.ParseCourse("grade.toml", []byte(text))
		if err == nil {
			err = course.Validate("grade.toml", lab)
		}
		if err != nil {
			t.Errorf("%v\n%s", err, text)
		}
	}
}

// writePlantedBug writes a copy of the correct server with the named bug to dir. The name "none" adds no bug.
func writePlantedBug(dir, name string) error {
	if name == "none" {
		return os.CopyFS(dir, os.DirFS(filepath.Join(repository, "grader/testdata/correct")))
	}
	bugs, err := corpus.Load(os.DirFS(filepath.Join(repository, "grader/testdata/bugs")))
	if err != nil {
		return err
	}
	i := slices.IndexFunc(bugs, func(b corpus.Bug) bool { return b.Name == name })
	if i < 0 {
		return fmt.Errorf("there is no planted bug %s", name)
	}
	code, err := bugs[i].Apply(os.DirFS(filepath.Join(repository, "grader/testdata/correct")))
	if err != nil {
		return err
	}
	return os.CopyFS(dir, code)
}
