package batch

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader/i18n"
)

// TestHistories plays the short semesters in testdata/histories.txtar, which explains their form.
func TestHistories(t *testing.T) {
	t.Parallel()
	all, err := txtar.ParseFile("testdata/histories.txtar")
	if err != nil {
		t.Fatal(err)
	}
	for _, h := range all.Files {
		t.Run(h.Name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			out := filepath.Join(dir, "results")
			for line := range strings.Lines(strings.TrimSpace(string(h.Data))) {
				left, right, _ := strings.Cut(strings.TrimSpace(line), ": ")
				switch words := strings.Fields(left); {
				case words[0] == "$":
					for i, arg := range words {
						words[i] = filepath.Join(dir, arg)
					}
					got := gradesOrError(t, out, words[1:])
					if got != right && !strings.Contains(got, "error: "+strings.TrimPrefix(right, "error: ")) {
						t.Fatalf("%sgot %s", line, got)
					}
				case words[0] == "?":
					if b, err := os.ReadFile(filepath.Join(out, words[1])); !bytes.Contains(b, []byte(right)) {
						t.Fatalf("%sgot %s, %v", line, b, err)
					}
				case strings.HasSuffix(left, ".zip"):
					put(t, filepath.Join(dir, left), lab(t, right))
				default:
					put(t, filepath.Join(dir, left), []byte(abbreviations.Replace(right)))
				}
			}
		})
	}
}

var abbreviations = strings.NewReplacer(" | ", "\n", "@@", "2026-10-",
	"LATE", "time_zone = 'UTC'\ndue = 2026-10-10T12:00:00\nlate.per_day = 10",
	"WORKSHEET", "Identifier,Full name,Email address,Grade,Last modified (submission),Status")

func gradesOrError(t *testing.T, out string, args []string) string {
	b, err := command(out, args...)
	if err != nil {
		return "error: " + err.Error()
	}
	if file, err := os.ReadFile(filepath.Join(out, "grades.json")); !bytes.Equal(file, b.JSON()) {
		t.Errorf("grades.json differs from GradeBook.JSON: %v\n%s", err, file)
	}
	var all []string
	for _, g := range b.Students {
		all = append(all, fmt.Sprint(g.ID, "=", g.Final))
	}
	return strings.Join(all, " ")
}

// A folder warns when the Go release changes, and refuses to go on without one of its facts.
func TestChangesUnderAFolder(t *testing.T) {
	store, course, lab := openRelease(t, "b0086f2", "results", "course.toml")
	var told string
	b := &batch{o: &Options{Store: store, Course: course, Lab: lab, Tell: func(m i18n.Text) { told += m.En }}}
	if err := cmp.Or(b.openResults(), b.chooseSettings(b.old.spec.Go)); err != nil || told != "" {
		t.Fatal(told, err)
	}
	if err := b.chooseSettings("go1.99.0"); err != nil || !strings.Contains(told, b.old.spec.Go+", and this machine has go1.99.0") {
		t.Error(told, err)
	}

	if err := b.old.save(); err != nil {
		t.Fatal(err)
	}
	for name, data := range snapshot(t, store.factsDir()) {
		put(t, name, bytes.ReplaceAll(data, []byte("bob"), []byte("rob")))
	}
	if _, err := MakeGradeBook(store, course, lab); err == nil || !strings.Contains(err.Error(), "damaged") {
		t.Error(err)
	}
}
