package batch

import (
	"bytes"
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch/lms"
	"github.com/raftlab/raftlab/internal/class/ledger"
	"github.com/raftlab/raftlab/internal/class/roster"
)

// This file keeps the results folders of earlier releases working, with unchanged grades. Such a folder may lack its
// labs, its ledger (the log of inputs in facts/) and its course file. Releases are named by their commit hashes. The
// packages ledger and roster contain more compatibility code.

// labOfResults reconstructs a lab's list of tests from grading results, for a results folder that lacks the lab
// itself. Among the results with the given lab hash, it uses the one with the most tests. If there are none, it
// returns `given`.
func (s *Store) labOfResults(m *Manifest, hash string, given *grader.Lab) *grader.Lab {
	lab := given
	most := -1
	for _, e := range m.Entries {
		r := s.Record(e.Key)
		if r == nil || r.Result == nil || r.Spec.Hash != hash {
			continue
		}
		if n := len(testsInParts(r.Result)); n > most {
			lab = given.LabOf(r.Result)
			most = n
		}
	}
	return lab
}

// importManifest converts the batch.json of an older raftlab version to a ledger entry, and returns the ledger with
// that entry added. It adds nothing if the file was already imported.
func (s *Store) importManifest(log ledger.Log, m *Manifest) ledger.Log {
	entry := m.ledgerEntry()
	if slices.ContainsFunc(log, func(x *ledger.Entry) bool { return x.Imported == entry.Imported }) {
		return log
	}

	// If a ledger already exists, someone ran the older version after a newer one. The results in batch.json are then
	// the latest, and take precedence as in a regrade.
	entry.Results.Regrade = len(log) > 0
	entry.LostCourse = m.Spec.Seed > 1 || s.hadDeadlineOrException()
	return log.Add(entry, time.Time{})
}

// ledgerEntry converts the manifest of an earlier release to a ledger entry.
func (m *Manifest) ledgerEntry() ledger.Entry {
	results := &ledger.Results{Spec: indentedJSON(m.Spec), Keys: make(map[string]string)}
	for _, e := range m.Entries {
		results.Keys[e.Submission] = e.Key
	}
	return ledger.Entry{
		Imported: ledger.Hash(indentedJSON(m)),
		Input:    inputFromEntries(m.Entries, cmp.Or(m.Class, &Class{})),
		Results:  results,
	}
}

// hadDeadlineOrException reports whether grades.json contains a deadline, or an exception for a student. Either shows
// that the instructor used a course file.
func (s *Store) hadDeadlineOrException() bool {
	b, _ := os.ReadFile(filepath.Join(s.dir, "grades.json")) // the file is missing after an interrupted batch
	return bytes.Contains(b, []byte(`"due": `)) || bytes.Contains(b, []byte(`"exceptions": `))
}

// hasReceivedTime reports whether the ledger knows when an input file was passed. An imported batch.json has no time.
func hasReceivedTime(g *ledger.Given) bool { return g.Received.Year() > 1 }

// replacesOtherTables reports whether a deadline extension cancels the student's extensions from other input tables.
// That is true if it was stored by an old version of raftlab, which used only the last table.
func replacesOtherTables(e roster.Extension) bool { return e.Legacy }

// upgrade converts a record of format 1 to the current format. It leaves the Spec unchanged, because the record's key
// depends on the Spec.
func (r *Record) upgrade() {
	if r.Format != 1 {
		return
	}
	r.Format = RecordFormat
	if r.Verdict == "nothing there" {
		r.Verdict = Nothing
	}
}

// wasMachineDependent recognizes a verdict that depends on the machine in a record of a release that didn't store
// Record.MachineDependent. Those releases marked a killed compiler only by the reason, which they all worded alike.
func (r *Record) wasMachineDependent() bool {
	switch r.Verdict {
	case SlowBuild, TooSlow, OutOfSpace, Crashed:
		return true
	case NoBuild:
		return strings.HasPrefix(r.Reason.En, "the Go compiler gave up on this code: ")
	}
	return false
}

// currentRaft returns today's name for the Raft in a Spec. Format 1 called the reference Raft "core".
func currentRaft(r grader.Raft) grader.Raft {
	if r == "core" {
		return grader.ReferenceRaft
	}
	return r
}

// keepCanvasAuthors handles submitted files that an older version of raftlab already imported. It changes the attempts
// in `in` so that each such file stays with the same student.
//
// Older versions mistook some ordinary file names for names from Canvas. They read ben_2026_10_01.zip as student "ben"
// with user ID 2026. Passing that file again must not create a second student "ben_2026_10_01". However,
// cyd_2026_10_01.zip got the same user ID, which may have merged two students. So if different names share a user ID,
// the old author is not kept.
func keepCanvasAuthors(log ledger.Log, in *ledger.Input) {
	authors := make(map[string]*ledger.Attempt) // by file name
	firstName := make(map[string]string)
	shared := make(map[string]bool)
	for _, a := range log.Effective().Attempts() {
		if a.System == lms.Canvas && a.Number != "" {
			authors[a.FileName()] = a
			name := roster.Letters(a.FileName())
			firstName[a.Number] = cmp.Or(firstName[a.Number], name)
			shared[a.Number] = shared[a.Number] || firstName[a.Number] != name
		}
	}

	for i := range in.Attempts {
		a := &in.Attempts[i]
		old := authors[a.FileName()]
		if old == nil || shared[old.Number] {
			continue
		}

		// Change only an author that was derived from the file name. A roster may assign the file to someone else.
		now := lms.Single(a.FileName())
		if now.System == lms.Plain && a.ID == roster.SafeID(now.ID) {
			a.Person = old.Person
			a.Late = old.Late
		}
	}
}

// releasedNoteNames maps the ID of each warning (note) to its English text in older versions of raftlab. When an
// instructor confirmed a warning, those versions stored a hash of the text. The map keeps these confirmations valid,
// so its texts must never change. They aren't shown anywhere, and a new warning needs no entry.
var releasedNoteNames = map[string]string{
	"stranger":                "A row fits nobody in the grade book or the downloads, so it counts as another student",
	"dropout":                 "Not in the newest grade book, so the upload has their rows from an older one",
	"other-assignment":        "A worksheet may belong to another assignment, because it has other numbers",
	"twin-list":               "An extension still counts, although a later list with the same name lacks it",
	"group-kind":              "A group counts as a team if one member submitted, and as a section if several did",
	"unlisted-member":         "A list names only a part of a team, so nobody else joins or leaves it",
	"other-group":             "Canvas names a file after another group than the team that it counts for",
	"former-team":             "The last attempt counts for a former team",
	"unreadable-attempt":      "One of several attempts can't be opened, or has an unknown layout",
	"unknown-order":           "The order of the last two attempts is unknown, and this one counts as the later",
	"draft":                   "Graded, although it is only a draft",
	"outdated-download":       "The worksheet shows a newer attempt, so download the submissions again",
	"redated":                 "An attempt has a new time, but the same code",
	"late-without-penalty":    "Late, but the course has no late penalty",
	"stray-time":              "A table has a time that fits no attempt, so it is not used",
	"time-apart":              "The code and its time come from separate commands",
	"late-before-deadline":    "Marked as late, but the time in the class list is before the deadline",
	"late-without-mark":       "Counted as late, but Canvas doesn't mark the file as late",
	"clock-change":            "A change of the clocks may decide about a late day",
	"backdated-teams":         "Teams that came without a download count for all earlier attempts",
	"lapsed-extension":        "An extension is no longer in its table, but still counts for an earlier part",
	"unmoved-deadline":        "Still late, because an extension moves only one deadline, and only for that part's team",
	"exception-for-all-parts": "An exception counts for all parts, also later ones",
	"overridden":              "No effect, because another setting overrides it, or its tests don't count",
	"unknown-student":         "No effect, because the student is not in grades.csv",
	"no-teams":                "No effect, because nobody is in a team",
	"earlier-deadline":        "An extension makes the deadline earlier",
	"unused-extension":        "No effect, because the extension moves no deadline, or a longer one counts",
	"free-lateness":           "No effect, because lateness costs nothing without late.per_day",
	"empty-exception":         "No effect, because the exception changes nothing",
	"no-late-limit":           "0 sets no limit, so late work is accepted forever",
	"below-one-percent":       "Less than one percent",
	"means-default":           "No effect, because 0 or an empty list means the default",
	"not-a-number":            "No effect, because nan is not a number",
	"cap-of-100":              "No effect, because a cap of 100 leaves all points",
}
