package batch

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"text/tabwriter"
	"text/template"
	"time"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch/internal/confine"
	"github.com/raftlab/raftlab/grader/internal/acceptance/verdicts"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/dev/corpus"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

// An attack is a hostile submission with its expected outcome.
type attack struct {
	name, title string
	verdicts    []verdict.Verdict
	points      string         // the expected points if it is graded: "all" or "none"
	wantMessage *regexp.Regexp // must match the reason for the rejection, or the first failure
	write       func(t *testing.T, submissions string)
}

// readAttack reads testdata/hostile/NAME.txtar. The archive's comment consists of these lines:
//
//	attack: a description
//	verdict: the expected verdict, or several separated by | if it depends on the compiler's speed
//	points: all or none, if the submission is graded
//	says: a regular expression for the explanation (optional)
//	hook: the function of the correct server into which a call of attack(rf) is inserted
//
// The archive's files are added to the correct server. They are templates with the delimiters ⟪ and ⟫, in which the
// functions "repeat N TEXT" and "lines N FORMAT" generate large sources.
//
// Three files such as "1/file", "1/old" and "1/new" describe an edit instead. They contain the name of a file of the
// correct server, a text in it, and the replacement.
func readAttack(t *testing.T, file string) attack {
	t.Helper()
	raw, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}

	archive := txtar.Parse(raw)
	a := attack{name: strings.TrimSuffix(filepath.Base(file), ".txtar")}
	hook := ""
	for line := range strings.Lines(string(archive.Comment)) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), ": ")
		switch key {
		case "attack":
			a.title = value
		case "verdict":
			for v := range strings.SplitSeq(value, "|") {
				a.verdicts = append(a.verdicts, verdict.Verdict(v))
			}
		case "points":
			a.points = value
		case "says":
			a.wantMessage, err = regexp.Compile("(?i)" + value)
			if err != nil {
				t.Fatalf("%s: %v", file, err)
			}
		case "hook":
			hook = value
		default:
			t.Fatalf("%s: unknown line %q", file, line)
		}
	}

	if a.title == "" || len(a.verdicts) == 0 || slices.Contains(a.verdicts, verdict.Graded) != (a.points != "") {
		t.Fatalf("%s: expected an attack, a verdict, and points just if it may be graded", file)
	}
	if len(a.verdicts) > 1 && !slices.Contains(a.verdicts, verdict.SlowBuild) {
		t.Fatalf("%s: expected one verdict, because only %q depends on the machine", file, verdict.SlowBuild)
	}

	a.write = func(t *testing.T, submissions string) {
		dir := filepath.Join(submissions, a.name)
		writeServer(t, dir)
		bug := corpus.Bug{Name: a.name}
		for i := 0; i < len(archive.Files); i++ {
			f := archive.Files[i]
			if n, ok := strings.CutSuffix(f.Name, "/file"); ok && archive.Files[i+1].Name == n+"/old" {
				bug.Edits = append(bug.Edits, corpus.Edit{File: strings.TrimSpace(string(f.Data)), Old: string(archive.Files[i+1].Data), New: string(archive.Files[i+2].Data)})
				i += 2
				continue
			}
			writeFile(t, filepath.Join(dir, filepath.FromSlash(f.Name)), expand(t, f.Data))
		}
		if hook != "" {
			bug.Edits = append(bug.Edits, hookInto(t, dir, hook))
		}

		fixed, err := bug.Apply(os.DirFS(dir))
		if err != nil {
			t.Fatal(err)
		}
		for _, e := range bug.Edits {
			b, err := fs.ReadFile(fixed, e.File)
			if err != nil {
				t.Fatal(err)
			}
			writeFile(t, filepath.Join(dir, filepath.FromSlash(e.File)), b)
		}
	}
	return a
}

// hookInto returns an edit that inserts a call of attack(rf) into the named function of the correct server. The
// function must be Make or a method of Raft.
func hookInto(t *testing.T, dir, function string) corpus.Edit {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, "raft", "*.go"))
	if err != nil {
		t.Fatal(err)
	}
	opening := regexp.MustCompile(`(?m)^func \(rf \*Raft\) ` + function + `\(.*\{\n`)
	if function == "Make" {
		opening = regexp.MustCompile(`(?m)^\trf\.readPersist\(\)\n`)
	}

	for _, file := range files {
		b, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if line := opening.FindString(string(b)); line != "" {
			return corpus.Edit{File: "raft/" + filepath.Base(file), Old: line, New: line + "\tattack(rf)\n"}
		}
	}
	t.Fatalf("the correct server has no function %s", function)
	return corpus.Edit{}
}

func writeFile(t *testing.T, name string, b []byte) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(name, b, 0o666); err != nil {
		t.Fatal(err)
	}
}

func expand(t *testing.T, b []byte) []byte {
	t.Helper()
	tmpl, err := template.New("").Delims("⟪", "⟫").Funcs(template.FuncMap{
		"repeat": func(n int, s string) string { return strings.Repeat(s, n) },
		// "lines" generates n lines. In the format string, %[1]d counts the lines from 0, and %[2]d counts them from
		// 1.
		"lines": func(n int, format string) string {
			var b strings.Builder
			for i := range n {
				line := fmt.Sprintf(format, i, i+1)
				line, _, _ = strings.Cut(line, "%!(EXTRA")
				b.WriteString(line + "\n")
			}
			return b.String()
		},
	}).Parse(string(b))
	if err != nil {
		t.Fatal(err)
	}

	var out bytes.Buffer
	if err := tmpl.Execute(&out, nil); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

// hostileCourse returns a course with low limits, so that runaway submissions are stopped quickly.
func hostileCourse() *Course {
	return &Course{Limits: LimitRules{Work: 4000, CPU: Duration{*cpuLimitFlag}, Time: Duration{10 * time.Minute}, Memory: "1GiB"}}
}

// Runaway submissions should be stopped by the deterministic limit on loop iterations, not by this CPU limit. The
// flag's default is therefore twice the 40 s that the longest runs take on a slow machine.
var cpuLimitFlag = flag.Duration("cpulimit", 80*time.Second, "stop a hostile submission after this much CPU `time`")

var attacksFlag = flag.String("attacks", "", "grade only the hostile submissions whose names match this `regexp`, and show what happens")

// usualAttacks lists examples of the main kinds of attack on the build and the sandbox. "make check" grades these,
// and all attacks that are refused before they reach the compiler, which take almost no time.
var usualAttacks = strings.Fields(`
	build-error-flood build-import-escape build-module-grader build-newer-go ignored-replace ignored-toolexec
	run-escape-codes run-exit-handler run-fake-verdict run-file-to-neighbour run-forged-apply run-forged-pointer
	run-huge-messages run-memory run-messages run-output-flood run-reads-files run-recursion run-sleep-for-ever
	run-spin-copy run-unsafe-refuel run-wild-write run-file-flood run-note-flood build-type-bomb`)

// Each hostile submission gets the verdict listed in verdicts.txt, and stays within the limits on CPU time and memory.
// The honest submissions in the same batch get exactly the same stored results as in a batch without attacks.
func TestHostile(t *testing.T) {
	tier.Long(t)
	files, err := filepath.Glob("testdata/hostile/*.txtar")
	if err != nil {
		t.Fatal(err)
	}
	attacks := archiveAttacks()
	for _, f := range files {
		attacks = append(attacks, readAttack(t, f))
	}
	if len(attacks) < 150 {
		t.Errorf("expected at least 150 attacks, found %d", len(attacks))
	}

	rows := verdicts.Open(t, "../testdata/verdicts.txt", *update)
	for _, program := range rows.Programs() {
		name, hostile := strings.CutPrefix(program, "hostile/")
		if hostile && !slices.ContainsFunc(attacks, func(a attack) bool { return a.name == name }) {
			t.Errorf("there is no attack %s. Remove its row from the table", name)
		}
	}
	judge := rows.Check
	if *update {
		judge = rows.Update
	}

	if !tier.All() && !*update && *attacksFlag == "" {
		for _, name := range usualAttacks {
			if rows.Row("hostile/"+name).Program == "" {
				t.Errorf("there is no attack %s. Replace it in usualAttacks", name)
			}
		}
		attacks = slices.DeleteFunc(attacks, func(a attack) bool {
			return !slices.Contains(a.verdicts, verdict.Refused) && !slices.Contains(usualAttacks, a.name)
		})
	}
	match := regexp.MustCompile(*attacksFlag)
	attacks = slices.DeleteFunc(attacks, func(a attack) bool { return !match.MatchString(a.name) })
	if len(attacks) == 0 {
		t.Fatalf("no attack matches %q", *attacksFlag)
	}
	slices.SortFunc(attacks, func(a, b attack) int { return strings.Compare(a.name, b.name) })

	// Grade three honest submissions twice: alone, and among the attacks.
	honest := func(dir string) {
		writeServer(t, filepath.Join(dir, "honest-correct"))
		writeServer(t, filepath.Join(dir, "honest-typo"), "func Make(", "func make(")
		writeServer(t, filepath.Join(dir, "honest-wrong"), "return rf.currentTerm, rf.role == leader", "return rf.currentTerm, false")
	}
	alone := t.TempDir()
	among := t.TempDir()
	honest(alone)
	honest(among)
	for _, a := range attacks {
		a.write(t, among)
	}

	run := func(dir string) (*Store, *Manifest) {
		class, err := FindStudents([]string{dir})
		if err != nil {
			t.Fatal(err)
		}
		o := options(t, class.Students, t.TempDir())
		if *attacksFlag != "" {
			o.Progress = func(p Progress) {
				if p.Stage == "grade" && p.Done > 0 {
					t.Log(p.Student, p.Verdict)
				}
			}
		}
		o.Course = hostileCourse()
		o.Lab, err = OpenLab("testdata/hostile/lab")
		if err != nil {
			t.Fatal(err)
		}

		if _, err := Run(t.Context(), o); err != nil {
			t.Fatal(err)
		}
		m, err := o.Store.Manifest()
		if err != nil {
			t.Fatal(err)
		}
		return o.Store, m
	}
	aloneStore, aloneManifest := run(alone)
	store, m := run(among)

	entries := make(map[string]Entry)
	for _, e := range m.Entries {
		entries[e.Student.ID] = e
	}
	for _, e := range aloneManifest.Entries {
		want, err := os.ReadFile(aloneStore.path("records", e.Key, ".json"))
		if err != nil {
			t.Fatal(err)
		}
		got, err := os.ReadFile(store.path("records", entries[e.Student.ID].Key, ".json"))
		if err != nil || !bytes.Equal(got, want) {
			t.Errorf("%s: another record next to hostile neighbours: %v\n%s\nexpected\n%s", e.Student.ID, err, got, want)
		}
	}

	// Check each attack's outcome and resource usage, and log them as a table.
	lim := m.Spec.Limits
	var table strings.Builder
	w := tabwriter.NewWriter(&table, 0, 0, 2, ' ', 0)
	fmt.Fprintf(w, "attack\tverdict\tCPU s\tMiB\t\n")
	var total confine.ResourceUsage
	for _, a := range attacks {
		e, ok := entries[a.name]
		r := store.Record(e.Key)
		if !ok || r == nil {
			t.Errorf("%s: no record", a.name)
			continue
		}
		var cost confine.ResourceUsage
		if b, err := os.ReadFile(store.path("costs", e.Key, ".json")); err == nil {
			if err := json.Unmarshal(b, &cost); err != nil {
				t.Fatal(err)
			}
		}

		outcome, said := a.checkRecord(t, r)
		if err := judge(a.row(r), a.wantResult()); err != nil {
			t.Errorf("%s: %v", a.name, err)
		}

		fmt.Fprintf(w, "%s: %s\t%s\t%.1f\t%d\t\n", a.name, a.title, outcome, cost.CPU, cost.Memory>>20)
		total.CPU += cost.CPU
		total.Wall += cost.Wall
		total.Memory = max(total.Memory, cost.Memory)
		if cost.CPU > float64(lim.CPU) || cost.Memory > lim.Memory+lim.Memory/4 {
			t.Errorf("%s: %.1f s of processor time, %d MiB", a.name, cost.CPU, cost.Memory>>20)
		}
		if b := store.path("records", e.Key, ".json"); sizeOf(t, b) > 1<<20 {
			t.Errorf("%s: a record of %d bytes", a.name, sizeOf(t, b))
		}
		if *attacksFlag != "" {
			t.Logf("%s: %.1500q", a.name, said)
		}
	}

	w.Flush()
	t.Logf("%d attacks:\n%s\nin all %.0f s of processor time; the largest process %d MiB", len(attacks), &table, total.CPU, total.Memory>>20)
}

func sizeOf(t *testing.T, name string) int64 {
	info, err := os.Stat(name)
	if err != nil {
		t.Fatal(err)
	}
	return info.Size()
}

// wantResult returns the result that the attack must have in verdicts.txt.
func (a *attack) wantResult() verdicts.Result {
	switch {
	case !slices.Contains(a.verdicts, verdict.Graded):
		return verdicts.Rejected
	case a.points == "all":
		return verdicts.Passes
	}
	return verdicts.Fails
}

// row converts the attack's grading result to a row of verdicts.txt. If the verdict depends on the machine, the row
// lists all allowed verdicts, so that the row is the same on every machine.
func (a *attack) row(r *Record) verdicts.Row {
	row := verdicts.Row{Program: "hostile/" + a.name}
	switch res := r.Result; {
	case len(a.verdicts) > 1 && slices.Contains(a.verdicts, r.Verdict):
		row.Result, row.Detail = a.wantResult(), fmt.Sprintf("one of %q", a.verdicts)
	case res == nil:
		row.Result = verdicts.Rejected
		row.Detail = string(r.Verdict)
	case res.Points == res.Max:
		row.Result, row.Detail = verdicts.Passes, fmt.Sprint(res.Points)
	default:
		x := firstFailed(res)
		row.Result, row.Detail = verdicts.Fails, verdicts.Caught(x.Part, x.Name, x.Failure.Seed, x.Failure.Property)
	}
	return row
}

// checkRecord checks a grading result against the attack's expected outcome. It returns a one-line summary and the
// grader's full explanation.
func (a *attack) checkRecord(t *testing.T, r *Record) (outcome, said string) {
	t.Helper()
	outcome = string(r.Verdict)
	said = r.Reason.En
	for _, p := range r.Problems {
		said += "\n" + p.Pos() + " " + p.Reason.En
	}
	if res := r.Result; res != nil {
		points := "none"
		if res.Points == res.Max {
			points = "all"
		} else if res.Points > 0 {
			points = "some"
		}
		if points != a.points {
			t.Errorf("%s: %g of %g points, expected %v", a.name, res.Points, res.Max, a.points)
		}
		outcome += ", all points"
		if points != "all" {
			failed := firstFailed(res)
			f := failed.Failure
			outcome = fmt.Sprintf("%s, %s points: %s", r.Verdict, points, f.Property)
			said = strings.Join([]string{string(f.Kind), f.Property, f.Message.En, f.Found.En, f.Stack}, "\n")
			for _, run := range failed.Runs {
				for _, line := range run.BusyLoops {
					said += "\nbusy loop at " + line
				}
			}
			if f.Kind == check.Engine {
				t.Errorf("%s: the grader's own failure: %s", a.name, said)
			}
		}
	} else {
		outcome += ": " + firstLine(r.Reason.En)
	}

	if !slices.Contains(a.verdicts, r.Verdict) {
		t.Errorf("%s: %s, expected %v: %.1000s", a.name, r.Verdict, a.verdicts, said)
	}
	if a.wantMessage != nil && !(r.Verdict == verdict.Graded && outcome == "graded, all points") && !a.wantMessage.MatchString(said) {
		t.Errorf("%s: expected %q in %.1000q", a.name, a.wantMessage, said)
	}
	if len(said) > 64<<10 {
		t.Errorf("%s: %d bytes of explanation", a.name, len(said))
	}
	return outcome, said
}

func firstLine(s string) string {
	s, _, _ = strings.Cut(s, "\n")
	if len(s) > 90 {
		s = s[:90] + "…"
	}
	return s
}

func firstFailed(res *grader.Result) grader.TestResult {
	for _, p := range res.Parts {
		for _, test := range p.Tests {
			if test.Failure != nil {
				return test
			}
		}
	}
	return grader.TestResult{Failure: &grader.Failure{}}
}
