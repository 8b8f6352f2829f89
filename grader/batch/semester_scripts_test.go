package batch

// This file runs histories: scripts that create input files, run a sequence of batch commands, and check the grades
// and messages. The top of testdata/histories.txtar describes the script language.

import (
	"archive/zip"
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/internal/course/intake"
	"github.com/raftlab/raftlab/internal/dev/tier"
	"github.com/raftlab/raftlab/internal/i18n"
)

// TestHistories runs the scripts for ordinary semesters.
func TestHistories(t *testing.T) { playHistories(t, "testdata/histories.txtar") }

// TestMistakes runs scripts in which the instructor makes a mistake and undoes it.
func TestMistakes(t *testing.T) {
	tier.Long(t)
	playHistories(t, "testdata/mistakes.txtar")
}

// TestUnclearInputsAreReported runs scripts in which an input is unclear or has no effect, and checks the resulting
// messages.
func TestUnclearInputsAreReported(t *testing.T) {
	tier.Long(t)
	playHistories(t, "testdata/guesses.txtar")
}

// TestSources runs scripts with Git clones, emailed files, and grades that were edited by hand in Canvas or Moodle.
func TestSources(t *testing.T) {
	tier.Long(t)
	playHistories(t, "testdata/sources.txtar")
}

// TestCorrections runs scripts in which teams, submissions or uploads change after the first batch.
func TestCorrections(t *testing.T) { playHistories(t, "testdata/corrections.txtar") }

func playHistories(t *testing.T, file string) {
	t.Parallel()
	all, err := txtar.ParseFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for _, h := range all.Files {
		t.Run(h.Name, func(t *testing.T) {
			t.Parallel()
			p := &historyRunner{T: t, dir: t.TempDir(), out: "results"}
			for line := range strings.Lines(strings.TrimSpace(string(h.Data))) {
				p.play(strings.TrimSpace(line))
			}
		})
	}
}

// A historyRunner executes one script.
type historyRunner struct {
	*testing.T
	dir, out string
	output   string // the messages of the last command
}

func (p *historyRunner) path(name string) string { return filepath.Join(p.dir, name) }

// play executes one line of a script.
func (p *historyRunner) play(line string) {
	left, right, _ := strings.Cut(line, ": ")
	switch words := strings.Fields(left); words[0] {
	case "$": // run a command, and check its grades or its error
		if got := p.run(words[1:]); got != right && !(strings.HasPrefix(right, "error: ") && strings.HasPrefix(got, "error: ") && strings.Contains(got, right[7:])) {
			p.Fatalf("%s\ngot %s\n%s", line, got, p.output)
		}
		p.repeatIfCommits(strings.Fields(left)[1:], right)
	case "?", "!": // the output or a file must match a regular expression (?), or must not (!)
		text := p.output
		if len(words) > 1 {
			text = p.read(words[1])
		}
		if regexp.MustCompile(right).MatchString(text) != (words[0] == "?") {
			p.Fatalf("%s\ngot %.3000s", line, text)
		}
	case "out":
		p.out = right
	case "move":
		to := filepath.Join(p.TempDir(), right)
		if err := os.Rename(p.dir, to); err != nil {
			p.Fatal(err)
		}
		p.dir = to
	case "format":
		p.downgrade()
	case "push":
		p.push(p.path(words[1]), strings.Fields(p.expand(right)))
	case "pack":
		p.pack(p.path(words[1]), p.path(right))
	case "delete":
		if err := os.Remove(p.path(p.expand(right))); err != nil {
			p.Fatal(err)
		}
	case "raw":
		writeFile(p.T, p.path(words[1]), []byte(right))
	case "lose":
		p.deleteEntries(right)
	default:
		if strings.HasSuffix(left, ".zip") {
			writeFile(p.T, p.path(left), submissionZip(p.T, right))
		} else {
			writeFile(p.T, p.path(left), []byte(p.expand(right)))
		}
	}
}

// repeatIfCommits runs a command again if it passed a table from Classroom 50. Neither the grades nor unresolved.txt may
// change.
func (p *historyRunner) repeatIfCommits(args []string, want string) {
	namesCommits := func(name string) bool {
		data, _ := os.ReadFile(p.path(name)) // a folder or a flag reads as empty
		return bytes.Contains(data, []byte("submission_tag"))
	}
	if !slices.ContainsFunc(args, namesCommits) {
		return
	}

	before := p.read("unresolved.txt")
	output := p.output
	if got := p.run(slices.Clone(args)); got != want || p.read("unresolved.txt") != before {
		p.Fatalf("%s, repeated: got %s, want %s\n%s\nwas:\n%s", args, got, want, p.read("unresolved.txt"), before)
	}
	p.output = output
}

// run runs a command, and returns the grades or the error.
func (p *historyRunner) run(args []string) string {
	for i, arg := range args {
		name, value, isFlag := strings.Cut(arg, "=")
		if !isFlag {
			args[i] = p.path(arg)
		} else if name == "--merge" || (name == "--withdraw" && !strings.HasPrefix(value, "#")) {
			args[i] = name + "=" + p.path(value)
		} else if name == "--withdraw" {
			// --withdraw=#N stands for the ID in row N of inputs.csv.
			n, _ := strconv.Atoi(value[1:])
			args[i] = name + "=" + strings.Split(p.read("inputs.csv"), "\n")[n][:8]
		}
	}

	b, err := runCommand(p.path(p.out), args...)
	if err != nil {
		return "error: " + err.Error()
	}

	var all []string
	for _, g := range b.Students {
		if g.Excused {
			all = append(all, g.ID+"=excused")
		} else {
			all = append(all, fmt.Sprint(g.ID, "=", g.Final))
		}
	}

	var stored GradeBook
	file := p.read("grades.json")
	p.output = i18n.Join(b.Notes, i18n.Verbatim("\n")).En
	if err := json.Unmarshal([]byte(file), &stored); err != nil {
		p.Fatal(err)
	}
	b.Notes = stored.Notes
	if file != string(indentedJSON(b)) && !slices.ContainsFunc(b.Students, func(g *Grade) bool { return g.Excused }) {
		p.Errorf("grades.json differs from the grade book:\n%s", file)
	}
	return strings.Join(all, " ")
}

// read returns the contents of a file in the results folder. For "*", it returns the names and unpacked contents of
// all files. For "NAME.zip/", it returns the unpacked contents of that archive.
func (p *historyRunner) read(name string) string {
	if archive, ok := strings.CutSuffix(name, "/"); ok {
		return unpackAll([]byte(p.read(archive)))
	}
	if name != "*" {
		b, _ := os.ReadFile(p.path(filepath.Join(p.out, name))) // a missing file reads as empty
		return string(b)
	}
	var all strings.Builder
	for name, data := range snapshot(p.T, p.path(p.out)) {
		all.WriteString(name + "\n" + unpackAll(data) + "\n")
	}
	return strings.ReplaceAll(all.String(), p.dir, "")
}

// unpackAll returns data as searchable text. For a zip file, that is the names and contents of its files, including
// nested zip files. The compressed bytes are left out, because they can spell a short name such as "ana" by chance.
func unpackAll(data []byte) string {
	z, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return string(data)
	}

	text := z.Comment
	for _, f := range z.File {
		data, _ := fs.ReadFile(z, f.Name) // a folder reads as empty
		text += "\n" + f.Name + "\n" + f.Comment + "\n" + unpackAll(data)
	}
	return text
}

// push commits raft.go and a new Markdown file to a repository. args[0] is the content of raft.go, such as "++-+",
// from which the fake grader reads the test outcomes. args[1] is the commit date, and the optional args[2] is a tag.
func (p *historyRunner) push(repo string, args []string) {
	if _, err := exec.LookPath("git"); err != nil {
		p.Skip("no git here")
	}
	writeFile(p.T, filepath.Join(repo, "lab/raft/raft.go"), []byte(args[0]))
	writeFile(p.T, filepath.Join(repo, args[1]+".md"), nil)

	commands := []string{"init", "add -A", "-c user.name=x -c user.email=x@example.org commit -m work"}
	if len(args) > 2 {
		commands = append(commands, "tag "+args[2])
	}
	for _, command := range commands {
		cmd := exec.Command("git", strings.Fields(command)...)
		cmd.Dir = repo
		cmd.Env = []string{"GIT_CONFIG_NOSYSTEM=1", "GIT_COMMITTER_DATE=" + args[1] + "T10:00:00Z"}
		if out, err := cmd.CombinedOutput(); err != nil {
			p.Fatalf("git %s: %v\n%s", command, err, out)
		}
	}
}

// pack writes the contents of a folder as a zip.
func (p *historyRunner) pack(name, dir string) {
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	if err := cmp.Or(z.AddFS(os.DirFS(dir)), z.Close()); err != nil {
		p.Fatal(err)
	}
	writeFile(p.T, name, b.Bytes())
}

// deleteEntries deletes the ledger files that contain the given text.
func (p *historyRunner) deleteEntries(text string) {
	for name, data := range snapshot(p.T, p.path(p.out+"/facts")) {
		if bytes.Contains(data, []byte(text)) {
			os.Remove(name)
		}
	}
}

// downgrade rewrites the ledger in format 1, as an older version of raftlab would have written it.
func (p *historyRunner) downgrade() {
	dir := p.path(p.out + "/facts")
	log, err := ledger.Read(dir)
	if err := cmp.Or(err, os.RemoveAll(dir), os.Remove(p.path(p.out+"/highest.json"))); err != nil {
		p.Fatal(err)
	}

	for _, entry := range log {
		entry.Format = 1
		entry.After = nil
		entry.Home = ""
		data, _ := json.Marshal(entry) // cannot fail, because the entry was decoded from JSON
		data = bytes.ReplaceAll(data, []byte(`,"list":true`), nil)
		writeFile(p.T, filepath.Join(dir, ledger.Hash(data)+".json"), data)
	}
}

var codeOf = regexp.MustCompile(`<(.*?\.zip)>`)

// expand replaces the abbreviations in a text. It also replaces each <NAME.zip> with the attempt ID of that archive.
func (p *historyRunner) expand(text string) string {
	if strings.HasPrefix(text, "WORKSHEET") {
		text = "Maximum Grade," + strings.ReplaceAll(text, " | ", " | 100.00,")
	}
	return codeOf.ReplaceAllStringFunc(abbreviations.Replace(text), func(name string) string {
		files, err := intake.ReadSubmission(p.path(strings.Trim(name, "<>")))
		if err != nil {
			p.Fatal(err)
		}
		return files.Hash()[:8]
	})
}

// abbreviations expands the shorthand that lets a test write a whole course file or table on one line.
var abbreviations = strings.NewReplacer(" | ", "\n", "@@", "2026-10-",
	"LATE", "time_zone = 'UTC'\ndue = 2026-10-10T12:00:00\nlate.per_day = 10",
	"PARTS", "time_zone = 'UTC'\ndeadlines = {a = 2026-10-01T12:00:00, b = 2026-10-15T12:00:00}\nlate.per_day = 20",
	"BOOK", "Student,ID,SIS User ID,SIS Login ID,Section,Raft (7)\nPoints Possible,,,,,100",
	"GROUPSCORES", "username,datetime,submission_tag,review_url", "URL/", "https://example.org/course/",
	"SCORES", "username,datetime,submission_tag,score",
	"WORKSHEET", "Identifier,Full name,Email address,Grade,Last modified (submission),Status")

// Batch grading warns if the results folder was graded with another Go version, and fails if a file in the folder's
// ledger was modified.
func TestChangesUnderAFolder(t *testing.T) {
	store, course, lab := openRelease(t, "b0086f2", "results", "course.toml")
	var told string
	b := &batchRun{o: &Options{Store: store, Course: course, Lab: lab, Tell: func(m i18n.Text) { told += m.En }}}
	if err := cmp.Or(b.openResults(), b.buildAssignment(""), b.chooseSettings(b.old.spec.Go)); err != nil || told != "" {
		t.Fatal(told, err)
	}
	if err := b.chooseSettings("go1.99.0"); err != nil || !strings.Contains(told, b.old.spec.Go+", and this machine has go1.99.0") {
		t.Error(told, err)
	}

	if err := b.old.save(); err != nil {
		t.Fatal(err)
	}
	for name, data := range snapshot(t, store.ledgerDir()) {
		writeFile(t, name, bytes.ReplaceAll(data, []byte("bob"), []byte("rob")))
	}
	if _, err := MakeGradeBook(store, course, lab); err == nil || !strings.Contains(err.Error(), "damaged") {
		t.Error(err)
	}
}
