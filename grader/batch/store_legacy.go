package batch

import (
	"bytes"
	"cmp"
	"embed"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/batch/lms"
	"github.com/raftlab/raftlab/labs"
)

// This file has the rules for the results folders of earlier releases, which must keep their grades. Such a
// folder may lack its labs, its facts and its course file. Packages ledger and roll have a legacy.go too.

// released contains the tests of the built-in labs in the releases whose results folders don't
// contain them: labs/*/*.star of each commit.
//
//go:embed released/*.zip
var released embed.FS

// releasedLab returns a built-in lab of a former release by its Hash, or nil.
func releasedLab(hash string) *grader.Lab {
	releases, _ := fs.Glob(released, "released/*.zip") // the pattern is valid
	for _, name := range releases {
		b, err := released.ReadFile(name)
		if err != nil {
			panic(err) // it was listed a moment ago
		}
		all, err := zipFS(b)
		if err != nil {
			panic(err) // a test opens them all
		}
		alone := path.Base(name) == "2a099c0.zip" // what they extend had no name then, and is today's lab
		for _, name := range labs.Names {
			lab, err := grader.ReadLab(releasedFiles{all, name, alone})
			if err == nil && lab.Hash == hash {
				return lab
			}
		}
	}
	return nil
}

// releasedFiles is the folder of a lab as Lab.KeepFiles arranges it. all has a folder for each lab.
type releasedFiles struct {
	all       fs.FS
	name      string
	noExtends bool // its labs can't extend each other
}

func (r releasedFiles) Open(name string) (fs.File, error) {
	if base, ok := strings.CutPrefix(name, "extends/"); ok {
		if r.noExtends {
			return nil, &fs.PathError{Op: "open", Path: name, Err: fs.ErrNotExist}
		}
		return r.all.Open(base)
	}
	return r.all.Open(path.Join(r.name, name))
}

// labOfResults returns a lab that the folder doesn't contain, as the result with the most tests shows it.
func (s *Store) labOfResults(m *Manifest, hash string, given *grader.Lab) *grader.Lab {
	lab, most := given, -1
	for _, e := range m.Entries {
		r := s.Record(e.Key)
		if r == nil || r.Result == nil || r.Spec.Hash != hash {
			continue
		}
		n := 0
		for _, p := range r.Result.Parts {
			n += len(p.Tests)
		}
		if n > most {
			lab = given.LabOf(r.Result)
			most = n
		}
	}
	return lab
}

// importManifest returns the log with a fact for a batch.json that an earlier release wrote.
func (s *Store) importManifest(log ledger.Log, m *Manifest) ledger.Log {
	f := m.ledgerEntry()
	if slices.ContainsFunc(log, func(x *ledger.Entry) bool { return x.Imported == f.Imported }) {
		return log
	}
	// If there are facts, the earlier release has used the folder after them, so its results are the latest.
	f.Results.Regrade = len(log) > 0
	f.LostCourse = m.Spec.Seed > 1 || s.hadDeadlineOrException()
	return log.Add(f, time.Time{})
}

// ledgerEntry converts the manifest of an earlier release.
func (m *Manifest) ledgerEntry() ledger.Entry {
	results := &ledger.Results{Spec: indentedJSON(m.Spec), Keys: make(map[string]string)}
	for _, e := range m.Entries {
		results.Keys[e.Submission] = e.Key
	}
	return ledger.Entry{Imported: ledger.Hash(indentedJSON(m)), Input: inputFromEntries(m.Entries, cmp.Or(m.Class, &Class{})), Results: results}
}

// hadDeadlineOrException reports whether the folder's grades have a deadline or an exception.
func (s *Store) hadDeadlineOrException() bool {
	b, _ := os.ReadFile(filepath.Join(s.dir, "grades.json")) // an interrupted batch has none
	return bytes.Contains(b, []byte(`"due": `)) || bytes.Contains(b, []byte(`"exceptions": `))
}

// hasReceivedTime reports whether the folder knows when it was given a file. batch.json didn't say.
func hasReceivedTime(g *ledger.Given) bool { return g.Received.Year() > 1 }

// wasNotRead reports whether the code at an entry's path couldn't be read, through no fault of the student.
// Earlier releases took a wrong path for an empty submission.
func (e *Entry) wasNotRead() bool {
	return e.Submission == rejectionHash(e.ID, Ungraded) || e.Submission == rejectionHash(e.ID, Nothing)
}

// replacesOtherTables reports whether an extension ends those of other tables. In release 47a1d1d5, the last
// table decided.
func replacesOtherTables(e roster.Extension) bool { return e.Legacy }

// upgrade converts a record of format 1. It leaves the Spec alone, because the key is made from it.
func (r *Record) upgrade() {
	if r.Format != 1 {
		return
	}
	r.Format = RecordFormat
	if r.Verdict == "nothing there" {
		r.Verdict = Nothing
	}
}

// currentRaft returns today's name for the Raft in a Spec. Format 1 called the reference Raft "core".
func currentRaft(r grader.Raft) grader.Raft {
	if r == "core" {
		return grader.ReferenceRaft
	}
	return r
}

// keepCanvasAuthors leaves a file that is passed again with the student who has it. Releases up to d35a2f3d took
// more names for Canvas's, so ben_2026_10_01.zip belongs to "ben" there, and must not become a second student.
// If several names share the number, the old reading may have joined different students, and is not kept.
func keepCanvasAuthors(log ledger.Log, in *ledger.Input) {
	authors := make(map[string]*ledger.Attempt) // by file name
	firstName := make(map[string]string)
	shared := make(map[string]bool)
	for _, entry := range log.InForce() {
		if entry.Input == nil {
			continue
		}
		for _, a := range entry.Input.Attempts {
			if a.System == lms.Canvas && a.Number != "" {
				authors[a.FileName()] = &a
				name := roster.Letters(a.FileName())
				firstName[a.Number] = cmp.Or(firstName[a.Number], name)
				shared[a.Number] = shared[a.Number] || firstName[a.Number] != name
			}
		}
	}

	for i := range in.Attempts {
		a := &in.Attempts[i]
		old := authors[a.FileName()]
		if old == nil || shared[old.Number] {
			continue
		}

		// A class list may give the file to someone else.
		now := lms.Single(a.FileName())
		if now.System == lms.Plain && a.ID == roster.SafeID(now.ID) {
			a.Person = old.Person
			a.Late = old.Late
		}
	}
}

// importUploads adds the uploads in a past grade book, which may be nil, to the students' histories. Releases up to
// d35a2f3d kept no histories, so only their last two grade books tell what they wrote.
func importUploads(histories map[string]uploadHistory, past *pastBook) {
	if past == nil {
		return
	}

	for _, u := range past.uploads {
		b := lmsBook{GradeBook: &lms.GradeBook{System: u.System}, exportID: "unknown"}
		for _, s := range u.Students {
			h := histories[s.ID]
			if h == nil {
				continue
			}
			if s.Outcome == lms.Changed { // the instructor has already agreed to replace the old grade
				h.add(b, lms.Change{New: s.Old})
			}
			h.add(b, s.Change)
		}
	}
}

// releasedNoteNames has the names under which highest.json stores the notes that are older than their IDs. Each name
// was the note's English text at that time. The names are never shown, and must not change when a note is reworded.
// A new note needs no entry.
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
