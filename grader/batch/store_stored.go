package batch

// This file reads the results folders and the records that any release has stored. Their grades must not change.
//
// The folder:
//
//   - Releases 0.1 and 0.2 stored no labs, so grader.ReleasedLab supplies their built-in labs.
//   - Releases up to 0.3 kept no ledger, only batch.json. That file is imported as a ledger entry. Today it is derived
//     from the ledger, and has Manifest.Derived set. The ledger's own formats are in ledger/stored.go.
//   - A folder without similar.txt names the students with similar programs in a note of its grade book.
//
// The records:
//
//   - Format 1 (release 0.1) has a result of format 1, and other names for one verdict and for the reference Raft.
//   - Format 2 is the current one. Record.MachineDependent, Spec.Year and Spec.Rules were added to it later. A
//     submission with a wrong path used to get the verdict Nothing.
//
// The other files named *_stored.go cover the rules for points, grades.json, highest.json and a course's history.json.

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/grader/internal/course/intake"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/safewrite"
)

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

// decodeRecord decodes a record, and converts it from format 1 if necessary. It leaves the Spec unchanged, because the
// record's key depends on the Spec.
func decodeRecord(b []byte) (*Record, error) {
	r := new(Record)
	if err := json.Unmarshal(withoutIndentation(b), r); err == nil && r.Format == RecordFormat {
		return r, nil
	}

	// FromFormat1 reads the whole text to find the format, so only old records should pay for it.
	r = new(Record)
	if err := json.Unmarshal(grader.FromFormat1(b), r); err != nil {
		return nil, err
	}
	if r.Format == 1 {
		r.Format = RecordFormat
		if r.Verdict == "nothing there" {
			r.Verdict = verdict.Nothing
		}
	}
	return r, nil
}

// dependsOnMachine reports whether another machine may reach another verdict. If a release didn't store
// Record.MachineDependent, the verdict tells. Those releases marked a killed compiler only by the reason, which they
// all worded alike.
//
// The field stays unset in their records, because they let such a regrade replace earlier test results, and
// folder.finalRecord must still choose the same record.
func (r *Record) dependsOnMachine() bool {
	if r.MachineDependent {
		return true
	}
	switch r.Verdict {
	case verdict.SlowBuild, verdict.TooSlow, verdict.OutOfSpace, verdict.Crashed:
		return true
	case verdict.NoBuild:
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

// readLedger returns the ledger, which is the log of all inputs to this results folder. Early versions of raftlab kept
// no ledger, only the file batch.json. If such a version wrote that file, its contents become an additional ledger
// entry.
func (s *Store) readLedger() (ledger.Log, error) {
	log, err := ledger.Read(s.ledgerDir())
	if err != nil {
		return nil, err
	}
	if len(log) > 0 && s.hasDerivedManifest() {
		return log, nil
	}

	m, err := s.Manifest()
	restatesFacts := err == nil && m.Derived && len(log) > 0
	if errors.Is(err, fs.ErrNotExist) || restatesFacts {
		return log, nil
	}
	if err != nil {
		return nil, err
	}
	if m.Derived {
		return nil, ledger.MissingError(s.ledgerDir())
	}
	return s.importManifest(log, m), nil
}

// hasDerivedManifest reports whether batch.json was generated from the ledger, and so contains nothing to import. It
// looks only at the first and last bytes, which is much faster than parsing the file.
func (s *Store) hasDerivedManifest() bool {
	b, _ := os.ReadFile(filepath.Join(s.dir, "batch.json")) // Store.Manifest reports the error
	return bytes.HasPrefix(b, fmt.Appendf(nil, "{\n  \"format\": %d,", RecordFormat)) &&
		bytes.HasSuffix(b, []byte("\"derived\": true\n}\n"))
}

// dropNotesAboutCopies removes the notes from grades.previous.json if they come from a release without similar.txt.
// Such a release named the students with similar programs in a note.
func (s *Store) dropNotesAboutCopies() error {
	_, noText := os.Stat(filepath.Join(s.dir, "similar.txt"))
	_, noJSON := os.Stat(filepath.Join(s.dir, "similar.json"))
	if noText == nil || noJSON != nil {
		return nil
	}

	name := filepath.Join(s.dir, "grades.previous.json")
	var book map[string]json.RawMessage
	if data, err := os.ReadFile(name); err != nil || json.Unmarshal(data, &book) != nil || book["notes"] == nil {
		return nil
	}
	delete(book, "notes")
	return safewrite.Write(name, indentedJSON(book))
}

// Manifest reads batch.json in the current or an earlier format. The error is fs.ErrNotExist if the file doesn't
// exist.
func (s *Store) Manifest() (*Manifest, error) {
	b, err := os.ReadFile(filepath.Join(s.dir, "batch.json"))
	if err != nil {
		return nil, i18n.Errorf(
			"%s is not a results folder of grade batch: %v",
			"%s 不是 grade batch 的结果文件夹：%v", s.dir, intake.Cause(err))
	}
	var m Manifest
	if err := json.Unmarshal(b, &m); err != nil {
		return nil, i18n.Errorf("%s: batch.json cannot be read: %v", "%s：无法读取 batch.json：%v", s.dir, err)
	}

	if m.Format > RecordFormat {
		return nil, i18n.Errorf(
			"%s: a newer version of grade wrote these results (format %d, this version knows %d). Use that version",
			"%s：这些结果由更新版本的 grade 写出（格式 %d，当前版本只支持到 %d）。请使用那个版本", s.dir, m.Format, RecordFormat)
	}
	if m.Format < 1 {
		return nil, i18n.Errorf("%s: batch.json has no format", "%s：batch.json 没有格式版本", s.dir)
	}
	return &m, nil
}

// upgrade converts a stored interview. It drops the kinds of questions that earlier releases asked although a run
// doesn't prove their answers. For example, a variable that has its old value after a restart may not have come from
// the disk.
func (x *Interview) upgrade() {
	isRetired := func(q recording.Question) bool { return slices.Contains([]int{1, 3, 5, 6}, q.Kind) }
	x.Questions = slices.DeleteFunc(x.Questions, isRetired)
	if x.Result != nil {
		x.Result.Upgrade()
	}
}
