package ledger

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"iter"
	"path/filepath"
	"slices"
	"time"
)

// This file decides which of the instructor's input files still count after later commands withdrew or corrected some
// of them. The package comment states the rules. The code uses these terms:
//
//   - A download is an archive or a folder with students' code, and an attempt is one submission in it.
//   - A table is a spreadsheet, such as a book or a list.
//   - A book is a grade book that was exported from a system such as Canvas.
//   - A list is a roster file, which the instructor can edit.

// A File holds the data from one path on the instructor's command line: the submissions of a class, one student's
// archive, or a spreadsheet.
type File struct {
	Source   string     // the path, or "" if it is unknown; unique within an input
	Contents string     // a hash of the contents, independent of Source
	Attempts []*Attempt // pointers into Input.Attempts
	Tables   []*Table   // pointers into Input.Tables
}

// ID returns a short hash of the file's path and contents. The instructor sees it in inputs.csv.
func (f *File) ID() string { return Hash([]byte(f.Source + "\x00" + f.Contents))[:8] }

// Files groups the submissions and spreadsheets of a command by the file that they came from. The Input may be nil.
// The result is cached, so the Input must not change afterwards.
func (in *Input) Files() []*File {
	if in == nil {
		return nil
	}
	if in.files != nil {
		return in.files
	}

	bySource := make(map[string]*File)
	file := func(source string) *File {
		if bySource[source] == nil {
			bySource[source] = &File{Source: source}
			in.files = append(in.files, bySource[source])
		}
		return bySource[source]
	}

	for i := range in.Attempts {
		f := file(in.Attempts[i].Source)
		f.Attempts = append(f.Attempts, &in.Attempts[i])
	}
	for i := range in.Tables {
		f := file(in.Tables[i].Source)
		f.Tables = append(f.Tables, &in.Tables[i])
	}

	for _, f := range in.files {
		f.Contents = f.hash()
	}
	return in.files
}

func (f *File) hash() string {
	h := sha256.New()
	for _, a := range f.Attempts {
		fmt.Fprintln(h, a.Key(), a.Submission, a.Submitted.Time.Unix(), a.Submitted.Local, a.Late, a.Commit)
		if len(a.Files) == 0 {
			fmt.Fprintln(h, filepath.Base(a.Path))
		}
		for _, file := range a.Files {
			fmt.Fprintln(h, file.Path)
		}
	}
	for _, t := range f.Tables {
		fmt.Fprintln(h, t.Hash())
	}
	return hex.EncodeToString(h.Sum(nil))
}

// IsList reports whether the file is a roster file.
func (f *File) IsList() bool { return len(f.Tables) == 1 && f.Tables[0].List }

func (f *File) isBook() bool { return len(f.Tables) == 1 && f.Tables[0].Book != nil }

func (f *File) hasTimes() bool {
	return slices.ContainsFunc(f.Tables, (*Table).HasTimes) ||
		slices.ContainsFunc(f.Attempts, func(a *Attempt) bool { return !a.Submitted.IsZero() })
}

// describesCode reports whether the file contains submissions, submission times or groups.
func (f *File) describesCode() bool {
	hasGroups := func(t *Table) bool { return t.Grouping != "" }
	return f.Attempts != nil || f.hasTimes() || slices.ContainsFunc(f.Tables, hasGroups)
}

func (in *Input) findFile(source string) *File {
	if i := slices.IndexFunc(in.Files(), func(f *File) bool { return f.Source == source }); i >= 0 {
		return in.files[i]
	}
	return nil
}

// downloadHashes returns the hashes of the input files that contain submissions, except for roster files.
func (in *Input) downloadHashes() (all []string) {
	for _, f := range in.Files() {
		if f.Attempts != nil && !f.IsList() {
			all = append(all, f.Contents)
		}
	}
	return all
}

// replaceFile returns a copy of the input in which f replaces the file with the same path. An empty f deletes that
// file. The result is nil if no submissions or spreadsheets are left.
func (in *Input) replaceFile(f *File) *Input {
	out := *in
	out.Attempts = replace(in.Attempts, func(a Attempt) bool { return a.Source == f.Source }, f.Attempts)
	out.Tables = replace(in.Tables, func(t Table) bool { return t.Source == f.Source }, f.Tables)
	out.files = nil

	if len(out.Attempts)+len(out.Tables) == 0 {
		return nil
	}
	return &out
}

// Without returns a copy of the input without the submissions and spreadsheet rows of the people for whom `gone`
// returns true.
func (in *Input) Without(gone func(*Person) bool) *Input {
	out := *in
	out.Attempts = slices.DeleteFunc(slices.Clone(in.Attempts), func(a Attempt) bool { return gone(&a.Person) })
	out.Tables, out.files = nil, nil
	for _, t := range in.Tables {
		t = t.without(gone)
		if len(t.Rows) > 0 {
			out.Tables = append(out.Tables, t)
		}
	}
	return &out
}

// replace returns a copy of the slice `all`, without the elements that satisfy the predicate `old`. The elements of
// `others` are inserted where the first element was removed, or at the end if none was removed.
func replace[T any](all []T, old func(T) bool, others []*T) []T {
	i := slices.IndexFunc(all, old)
	if i < 0 {
		i = len(all)
	}
	out := slices.Clone(all[:i])
	for _, x := range others {
		out = append(out, *x)
	}
	return append(out, slices.DeleteFunc(slices.Clone(all[i:]), old)...)
}

// Status tells whether an input file still counts for the grades.
type Status string

const (
	InUse     Status = "in use"
	Corrected Status = "corrected" // a later version replaces it
	Withdrawn Status = "withdrawn"
)

// Effective returns the log as if the instructor had never passed the files that were later withdrawn, and had passed
// the corrected version of each spreadsheet from the start. The entries are shallow copies at their original indexes,
// and must not be saved.
func (l Log) Effective() Log { return l.resolve().log }

// Everything returns a log of all inputs that were ever passed, including withdrawn files and old versions of roster
// files. It is used to find all data about a student who is being erased. The result must not be saved.
func (l Log) Everything() (all Log) {
	for _, e := range l {
		if e.Input == nil {
			continue
		}
		in := e.Input.Without(func(*Person) bool { return false })
		for i := range in.Tables {
			in.Tables[i].List = false
		}
		all = append(all, &Entry{Input: in})
	}
	return all
}

// A resolution is a log from which withdrawn input files were removed, and in which corrected files replace their old
// versions.
type resolution struct {
	log               Log            // copies of the entries processed so far, at their original indexes
	status            map[Ref]Status // contains only the withdrawn and corrected files
	lastInputCorrects bool           // the most recent input files corrected an earlier spreadsheet
}

// resolve replays the log from the start, and applies all withdrawals and corrections.
func (l Log) resolve() *resolution {
	r := &resolution{status: make(map[Ref]Status)}
	for _, e := range l {
		for _, w := range e.Withdrawn {
			r.status[w.Ref] = Withdrawn
		}
	}

	known := make(map[string]bool) // every Attempt.CodeKey and File.Contents seen so far
	undated := false               // the newest code has no submission times yet
	for _, stored := range l {
		e := *stored
		for _, file := range stored.Input.Files() {
			if r.status[Ref{e.id, file.Source}] != Withdrawn {
				continue
			}
			e.DownloadWithdrawn = e.DownloadWithdrawn || file.Attempts != nil
			e.Input = e.Input.replaceFile(&File{Source: file.Source})
			if e.Input == nil {
				e.Restored = nil // the files that brought these students back are all withdrawn
			}
		}

		if e.Input != nil {
			newCode := false
			for _, a := range e.Input.Attempts {
				if work := a.CodeKey(); !a.Failed && !known[work] {
					known[work] = true
					newCode = true
				}
			}

			r.lastInputCorrects = false
			dated := false
			for _, file := range e.Input.Files() {
				// A grade book whose contents were seen before is an old export, so it can't be a correction.
				newBook := file.isBook() && !e.Rules().KeepsBooks && !known[file.Contents]
				correctable := file.IsList() || newBook
				corrects := correctable && r.applyCorrection(&e, file, newCode || e.DownloadWithdrawn, undated)
				known[file.Contents] = true
				if !corrects && file.hasTimes() { // the times in a correction belong to earlier code
					dated = true
				}
			}
			undated = (undated || newCode) && !dated
		}
		r.log = append(r.log, &e)
	}
	return r
}

// applyCorrection checks whether the spreadsheet `list`, from the new entry `next`, corrects an earlier spreadsheet
// with the same path. If so, it replaces the earlier version in r.log and returns true. A changed spreadsheet is not
// always a correction, because instructors overwrite the same file with each week's data.
//
// newCode means that `next` contains new code. `undated` means that the latest code in earlier entries has no
// submission times yet.
func (r *resolution) applyCorrection(next *Entry, list *File, newCode, undated bool) bool {
	var old *File        // the latest version that `list` can replace
	var entries []*Entry // the entries that contain that version

	downloads := next.Input.downloadHashes()
	sameDownload := false // both versions were passed together with the same submissions
	for _, e := range slices.Backward(r.log) {
		file := e.Input.findFile(list.Source)
		// Entries can be merged in from another results folder, which may have used the same path for an unrelated
		// file. So a spreadsheet that was merged in can correct only spreadsheets from the same folder.
		sameFolder := len(e.From) >= len(next.From) && slices.Equal(e.From[:len(next.From)], next.From)
		if file == nil || !sameFolder {
			continue
		}

		theirs := e.Input.downloadHashes()
		together := slices.ContainsFunc(theirs, func(d string) bool { return slices.Contains(downloads, d) })
		otherDownloads := downloads != nil && theirs != nil && !together
		// The two versions were passed together with different code. Their times and teams then describe different
		// submissions, so neither corrects the other.
		if otherDownloads && (list.describesCode() || file.describesCode()) {
			continue
		}

		old = cmp.Or(old, file)
		if file.Contents == old.Contents {
			entries = append(entries, e)
			sameDownload = sameDownload || together
		}
	}

	switch {
	case old == nil || old.Contents == list.Contents:
		return false
	case list.isBook() && !hasEarlierTime(old, list): // a new export, not an edit by hand
		return false
	case list.describesCode() || old.describesCode():
		withOtherDownload := downloads != nil && !sameDownload
		if newCode || withOtherDownload {
			return false
		}
		// If the latest code has no times yet, an added or later time may describe that code instead of correcting an
		// earlier submission.
		if undated && hasLaterTime(old, list) {
			return false
		}
	case newCode && isOtherSection(old, list):
		return false
	}

	for _, e := range entries {
		e.Input = e.Input.replaceFile(markCorrectedRows(e.Input.findFile(list.Source), list, len(r.log)))
		r.status[Ref{e.id, list.Source}] = Corrected
		r.lastInputCorrects = true
	}
	return true
}

// hasLaterTime compares two versions of a spreadsheet. It reports whether the new version, `table`, adds a submission
// time or makes one later.
func hasLaterTime(old, table *File) bool {
	before := old.rowsByPerson()
	return slices.ContainsFunc(table.Tables[0].Rows, func(r Row) bool {
		now := r.Submitted
		was := before[r.Key()].Submitted
		return now.Local > was.Local || now.Time.After(was.Time)
	})
}

// hasEarlierTime compares two versions of a spreadsheet. It reports whether the new version, `table`, makes a
// submission time earlier. Exporting a grade book again never does that, so it reveals an edit by hand.
func hasEarlierTime(old, table *File) bool {
	before := old.rowsByPerson()
	return slices.ContainsFunc(table.Tables[0].Rows, func(r Row) bool {
		now := r.Submitted
		was := before[r.Key()].Submitted
		earlierLocal := now.Local != "" && now.Local < was.Local // these strings sort chronologically
		earlierZoned := !now.Time.IsZero() && now.Time.Before(was.Time)
		return earlierLocal || earlierZoned
	})
}

// rowsByPerson returns the rows of a file by Person.Key.
func (f *File) rowsByPerson() map[string]Row {
	all := make(map[string]Row)
	for _, t := range f.Tables {
		for _, row := range t.Rows {
			all[row.Key()] = row
		}
	}
	return all
}

// isOtherSection reports whether two versions of a file look like the rosters of different course sections: they share
// no student, and the old version grants no extensions.
func isOtherSection(old, list *File) bool {
	ids := make(map[string]bool)
	for _, row := range list.Tables[0].Rows {
		ids[row.ID] = true
	}

	return !slices.ContainsFunc(old.Tables, func(t *Table) bool {
		return slices.ContainsFunc(t.Rows, func(r Row) bool { return ids[r.ID] || !r.Extension.IsZero() })
	})
}

// markCorrectedRows returns a copy of `list`, the corrected version of the spreadsheet `old`. In each row whose
// submission time changed, it sets Row.CorrectedBy to `entry`, the correction's index in the log.
func markCorrectedRows(old, list *File, entry int) *File {
	before := old.rowsByPerson()
	t := *list.Tables[0]
	t.Rows = slices.Clone(t.Rows)

	for i, row := range t.Rows {
		t.Rows[i].CorrectedBy = entry
		if was := before[row.Key()]; was.Submitted.Equal(row.Submitted) {
			t.Rows[i].CorrectedBy = was.CorrectedBy
		}
	}
	return &File{Source: list.Source, Attempts: list.Attempts, Tables: []*Table{&t}}
}

// Repeats reports whether a command's input files add nothing to the log. That is so if there are no files, or if an
// earlier command passed the same files and passing them again corrects nothing.
func (l Log) Repeats(in *Input) bool {
	r := append(slices.Clip(l), &Entry{Input: in}).resolve()
	if in.Files() == nil {
		return true
	}

	if r.lastInputCorrects || slices.ContainsFunc(in.Files(), r.log[:len(l)].hasOtherIgnoredParts) {
		return false
	}
	return slices.ContainsFunc(r.log[:len(l)], func(e *Entry) bool {
		sameFile := func(a, b *File) bool { return a.Source == b.Source && a.Contents == b.Contents }
		sameHistory := func(a, b Attempt) bool { return a.Committed.Equal(b.Committed) && a.WorkTree == b.WorkTree }
		return slices.EqualFunc(e.Input.Files(), in.Files(), sameFile) &&
			slices.EqualFunc(e.Input.Attempts, in.Attempts, sameHistory) &&
			slices.Equal(e.Input.Unused, in.Unused) && slices.Equal(e.Input.Notes, in.Notes)
	})
}

// hasOtherIgnoredParts reports whether the instructor has changed only the ignored parts of a table since it was last
// passed. That leaves File.Contents as it is, but opens or closes a question.
func (l Log) hasOtherIgnoredParts(file *File) bool {
	for _, e := range slices.Backward(l) {
		if old := e.Input.findFile(file.Source); old != nil && old.Contents == file.Contents {
			return !slices.EqualFunc(old.Tables, file.Tables, func(a, b *Table) bool {
				return slices.Equal(a.UnusedColumns, b.UnusedColumns) && slices.Equal(a.Doubts, b.Doubts)
			})
		}
	}
	return false
}

// HasOneMergedDownload reports whether all submissions were merged in from other results folders, and all commands that
// passed submissions there passed the same ones. That is so after merging the shards of a single batch.
func (l Log) HasOneMergedDownload() bool {
	var first []string
	for _, e := range l.Effective() {
		var contents []string
		for _, f := range e.Input.Files() {
			if f.Attempts != nil {
				contents = append(contents, f.Contents)
			}
		}

		switch {
		case contents == nil:
		case e.From == nil, first != nil && !slices.Equal(first, contents):
			return false
		default:
			first = contents
		}
	}
	return first != nil
}

// Given describes one version of an input file, which several commands may have passed.
type Given struct {
	*File
	Received time.Time // when the file was first passed
	From     string    // the results folder that the file was merged from, or ""
	Status   Status
	Refs     []Ref // one for each command that passed the file, unless withdrawn
}

// Rows iterates over the rows of all tables in all entries, the oldest entry first.
func (l Log) Rows() iter.Seq[Row] {
	return func(yield func(Row) bool) {
		for _, e := range l {
			if e.Input == nil {
				continue
			}
			for _, t := range e.Input.Tables {
				for _, row := range t.Rows {
					if !yield(row) {
						return
					}
				}
			}
		}
	}
}

// Attempts returns the attempts of all entries, the oldest entry first.
func (l Log) Attempts() (all []*Attempt) {
	for _, e := range l {
		if e.Input == nil {
			continue
		}
		for i := range e.Input.Attempts {
			all = append(all, &e.Input.Attempts[i])
		}
	}
	return all
}

// Given lists the files of all entries, the oldest first.
func (l Log) Given() (all []*Given) {
	status := l.resolve().status
	byID := make(map[string]*Given)
	for _, e := range l {
		from := ""
		if e.From != nil {
			from = e.From[0]
		}

		for _, file := range e.Input.Files() {
			ref := Ref{e.id, file.Source}
			key := file.ID() + from
			g := byID[key]
			if g == nil {
				g = &Given{File: file, Received: e.Received, From: from, Status: Withdrawn}
				all = append(all, g)
				byID[key] = g
			}

			if status[ref] == Withdrawn {
				continue
			}
			g.Refs = append(g.Refs, ref)
			if g.Status != InUse {
				g.Status = cmp.Or(status[ref], InUse)
			}
		}
	}
	return all
}
