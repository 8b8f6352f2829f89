package batch

import (
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/i18n"
)

// classWithNotes grades a class that causes two unresolved notes, which are warnings that the instructor can confirm.
// One is about the suspiciously low part_cap, and one is about the unknown student Zed Nobody.
func classWithNotes(t *testing.T) workspace {
	a := workspace{T: t, dir: t.TempDir()}
	writeFile(t, filepath.Join(a.dir, "x.zip"), submissionZip(t, "++++"))
	a.write("class.csv", "student,path,submitted\nana,x.zip,2026-10-09 12:00")
	a.write("extensions.csv", "student,extended until\nZed Nobody,2026-10-11 12:00")
	a.write("c.toml", "time_zone = 'UTC'\ndue = 2026-10-10T12:00:00\nlate.per_day = 10\nsafety.part_cap = 0.5")
	a.run("c.toml", "class.csv")
	if b := a.run("extensions.csv"); len(b.Unresolved) != 2 {
		t.Fatalf("want two notes, got %v", b.Unresolved)
	}
	return a
}

// A warning that the instructor confirmed must stay confirmed when its wording changes. The hook i18n.Reword simulates
// that change. It affects the whole process, so this test isn't parallel.
func TestRewordingKeepsConfirmations(t *testing.T) {
	a := classWithNotes(t)
	defer func() { i18n.Reword = nil }()

	i18n.Reword = strings.ToUpper
	if b := a.run("--confirm=all"); b.Unresolved != nil {
		t.Errorf("notes that were shown in other words can't be confirmed: %v", b.Unresolved)
	}

	i18n.Reword = func(s string) string { return "in other words: " + s }
	if b := a.run(); b.Unresolved != nil {
		t.Errorf("the confirmations are lost: %v", b.Unresolved)
	}
}

func TestConfirmationsOfEarlierReleasesCount(t *testing.T) {
	a := classWithNotes(t)
	// An older version of raftlab (commit d35a2f3d) stored this when the instructor confirmed both warnings.
	a.write("results/highest.json", `{"": {"notes": {"9141bd225a53": true}}, "Zed Nobody": {"notes": {"edcd99c23e28": true}}}`)
	if b := a.run(); b.Unresolved != nil {
		t.Errorf("the confirmations are lost: %v", b.Unresolved)
	}
}

// The instructor's confirmations of warnings are stored by the warning's ID. So every ID that was ever released must
// still appear in the source, exactly once.
func TestReleasedNotesKeepTheirIDs(t *testing.T) {
	source := readFile(t, "review_assumptions.go") + readFile(t, "review_settings.go") + readFile(t, "review_lms.go") +
		readFile(t, "../internal/course/coursefile/coursefile.go")
	for id := range releasedNoteNames {
		if n := strings.Count(source, strconv.Quote(id)); n != 1 {
			t.Errorf("%d notes have the ID %q, want one", n, id)
		}
	}
}

// The warning "time-apart" says that a student's code and its submission time came from separate commands. It is no
// longer shown if the first command asked the instructor for the time. Older versions did show it, and the
// instructor's stored confirmation must not be deleted.
func TestDroppedNoteKeepsItsConfirmation(t *testing.T) {
	a := workspace{T: t, dir: t.TempDir()}
	writeFile(t, filepath.Join(a.dir, "ana_LATE_801_9001_lab.zip"), submissionZip(t, "++++"))
	a.write("c.toml", abbreviations.Replace("LATE"))
	a.write("times.csv", "student,submitted\nana,2026-10-11 10:00")
	key := noteKey("time-apart", a.run("c.toml", "ana_LATE_801_9001_lab.zip").Students[0].attempt.Label)
	a.run("times.csv")

	a.write("results/highest.json", `{"ana": {"notes": {"`+key+`": true}}}`)
	a.run()
	if stored := readFile(t, filepath.Join(a.dir, "results/highest.json")); !strings.Contains(stored, key+`":true`) {
		t.Errorf("the confirmation is lost: %s", stored)
	}
}
