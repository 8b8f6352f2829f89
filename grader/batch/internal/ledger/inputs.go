package ledger

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"path/filepath"
	"slices"
	"time"
)

// A File is what one argument of a command contained: a download, a student's archive or a table.
type File struct {
	Source   string     // its path, if that is known; unique within an input
	Contents string     // a hash, which doesn't depend on Source
	Attempts []*Attempt // these and Tables point into the Input
	Tables   []*Table
}

// ID identifies the path and the contents of a file for the instructor.
func (f *File) ID() string { return Hash([]byte(f.Source + "\x00" + f.Contents))[:8] }

// Files splits an input, which may be nil, into its files. The input must not change afterwards.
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

// IsList reports whether the file is a class list.
func (f *File) IsList() bool { return len(f.Tables) == 1 && f.Tables[0].List }

func (f *File) isBook() bool { return len(f.Tables) == 1 && f.Tables[0].Book != nil }

func (f *File) hasTimes() bool {
	return slices.ContainsFunc(f.Tables, (*Table).HasTimes) ||
		slices.ContainsFunc(f.Attempts, func(a *Attempt) bool { return !a.Submitted.IsZero() })
}

// describesCode reports whether a file has attempts, or their times or teams.
func (f *File) describesCode() bool {
	return f.Attempts != nil || f.hasTimes() || slices.ContainsFunc(f.Tables, func(t *Table) bool { return t.Grouping != "" })
}

func (in *Input) findFile(source string) *File {
	if i := slices.IndexFunc(in.Files(), func(f *File) bool { return f.Source == source }); i >= 0 {
		return in.files[i]
	}
	return nil
}

// downloadHashes returns the contents of the files with code, except class lists.
func (in *Input) downloadHashes() (all []string) {
	for _, f := range in.Files() {
		if f.Attempts != nil && !f.IsList() {
			all = append(all, f.Contents)
		}
	}
	return all
}

// replaceFile returns the input with other contents for one of its files, or nil if nothing is left.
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

// Without returns a copy of the input that lacks the attempts and rows of some persons.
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

// replace returns a copy of all, in which others take the place of the old elements.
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

// Status says whether a file counts.
type Status string

const (
	InUse     Status = "in use"
	Corrected Status = "corrected" // a later version replaces it
	Withdrawn Status = "withdrawn"
)

// InForce returns the log as if the withdrawn files had never been given, and as if each corrected class
// list had been right in the first place. The result is for reading only.
func (l Log) InForce() Log { return l.resolve().log }

// Everything returns a log for reading, in which no file is withdrawn or corrected.
func (l Log) Everything() (all Log) {
	for _, f := range l {
		if f.Input == nil {
			continue
		}
		in := f.Input.Without(func(*Person) bool { return false })
		for i := range in.Tables {
			in.Tables[i].List = false
		}
		all = append(all, &Entry{Input: in})
	}
	return all
}

// resolution is the state of InForce.
type resolution struct {
	log               Log            // copies of the facts so far, at their original indexes
	status            map[Ref]Status // of the files that are not in use
	lastInputCorrects bool           // by the last input
}

func (l Log) resolve() *resolution {
	r := &resolution{status: make(map[Ref]Status)}
	for _, f := range l {
		for _, w := range f.Withdrawn {
			r.status[w.Ref] = Withdrawn
		}
	}
	known := make(map[string]bool) // by Attempt.Work and File.Contents
	undated := false               // the latest new code came without times
	for _, stored := range l {
		f := *stored
		for _, file := range stored.Input.Files() {
			if r.status[Ref{f.id, file.Source}] != Withdrawn {
				continue
			}
			f.DownloadWithdrawn = f.DownloadWithdrawn || file.Attempts != nil
			f.Input = f.Input.replaceFile(&File{Source: file.Source})
			if f.Input == nil {
				f.dropRestored()
			}
		}
		if f.Input != nil {
			newCode := false
			for _, a := range f.Input.Attempts {
				if work := a.Work(); !a.Failed && !known[work] {
					known[work] = true
					newCode = true
				}
			}
			r.lastInputCorrects = false
			dated := false
			for _, file := range f.Input.Files() {
				// A grade book with known contents is an old export, and not an edited one.
				newBook := file.isBook() && f.correctsBooks() && !known[file.Contents]
				correctable := file.IsList() || newBook
				corrects := correctable && r.applyCorrection(&f, file, newCode || f.DownloadWithdrawn, undated)
				known[file.Contents] = true
				if !corrects && file.hasTimes() { // the times in a correction belong to earlier code
					dated = true
				}
			}
			undated = (undated || newCode) && !dated
		}
		r.log = append(r.log, &f)
	}
	return r
}

// applyCorrection puts a table of the next fact in the place of its earlier version, unless it is about other code
// than that version. Instructors overwrite the same file each week. A new export of a grade book corrects
// nothing, but one that was edited does. correct reports whether the table was a correction.
func (r *resolution) applyCorrection(next *Entry, list *File, newCode, undated bool) bool {
	var old *File        // the latest version that the table can replace
	var entries []*Entry // each fact that has this version
	downloads := next.Input.downloadHashes()
	sameDownload := false // a version that came with one of the downloads
	for _, f := range slices.Backward(r.log) {
		file := f.Input.findFile(list.Source)
		// A merged folder may have used the same path for another list, so its facts correct only each other.
		sameFolder := len(f.From) >= len(next.From) && slices.Equal(f.From[:len(next.From)], next.From)
		if file == nil || !sameFolder {
			continue
		}
		theirs := f.Input.downloadHashes()
		together := slices.ContainsFunc(theirs, func(d string) bool { return slices.Contains(downloads, d) })
		otherDownloads := downloads != nil && theirs != nil && !together
		if otherDownloads && (list.describesCode() || file.describesCode()) {
			continue
		}
		old = cmp.Or(old, file)
		if file.Contents == old.Contents {
			entries = append(entries, f)
			sameDownload = sameDownload || together
		}
	}
	switch {
	case old == nil || old.Contents == list.Contents:
		return false
	case list.isBook() && !hasEarlierTime(old, list): // a new export
		return false
	case list.describesCode() || old.describesCode():
		withOtherDownload := downloads != nil && !sameDownload
		if newCode || withOtherDownload {
			return false
		}
		if undated && hasLaterTime(old, list) { // it may be about the code that has no times yet
			return false
		}
	case newCode && isOtherSection(old, list):
		return false
	}
	for _, f := range entries {
		f.Input = f.Input.replaceFile(markCorrectedRows(f.Input.findFile(list.Source), list, len(r.log)))
		r.status[Ref{f.id, list.Source}] = Corrected
		r.lastInputCorrects = true
	}
	return true
}

// hasLaterTime reports whether a table has a time for someone that its old version lacks, or a later one.
func hasLaterTime(old, table *File) bool {
	before := old.rowsByPerson()
	return slices.ContainsFunc(table.Tables[0].Rows, func(r Row) bool {
		now, was := r.Submitted, before[r.Key()].Submitted
		return now.Local > was.Local || now.Time.After(was.Time)
	})
}

// hasEarlierTime reports whether a table has an earlier time for someone than its old version. No export does.
func hasEarlierTime(old, table *File) bool {
	before := old.rowsByPerson()
	return slices.ContainsFunc(table.Tables[0].Rows, func(r Row) bool {
		now, was := r.Submitted, before[r.Key()].Submitted
		earlierLocal := now.Local != "" && now.Local < was.Local // the layout sorts by time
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

// isOtherSection reports whether two versions of a plain list of names have nobody in common.
func isOtherSection(old, list *File) bool {
	ids := make(map[string]bool)
	for _, row := range list.Tables[0].Rows {
		ids[row.ID] = true
	}
	return !slices.ContainsFunc(old.Tables, func(t *Table) bool {
		return slices.ContainsFunc(t.Rows, func(r Row) bool { return ids[r.ID] || !r.Extension.IsZero() })
	})
}

// markCorrectedRows returns a copy of a list, in which each time that differs from the old one names the fact.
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

// Repeats reports whether an earlier command had the same input, and passing it again corrects nothing.
func (l Log) Repeats(in *Input) bool {
	r := append(slices.Clip(l), &Entry{Input: in}).resolve()
	if in.Files() == nil {
		return true
	}
	return !r.lastInputCorrects && slices.ContainsFunc(r.log[:len(l)], func(f *Entry) bool {
		sameFile := func(a, b *File) bool { return a.Source == b.Source && a.Contents == b.Contents }
		sameHistory := func(a, b Attempt) bool { return a.Committed.Equal(b.Committed) && a.WorkTree == b.WorkTree }
		return slices.EqualFunc(f.Input.Files(), in.Files(), sameFile) &&
			slices.EqualFunc(f.Input.Attempts, in.Attempts, sameHistory) &&
			slices.Equal(f.Input.Unused, in.Unused) && slices.Equal(f.Input.Notes, in.Notes)
	})
}

// Given is a version of a file that the folder was given.
type Given struct {
	*File
	Received time.Time // the first time
	From     string    // the folder that it was merged from, or ""
	Status   Status
	Refs     []Ref // the times that it was given, except withdrawn ones
}

// Given lists the files of all facts, the oldest first.
func (l Log) Given() (all []*Given) {
	status := l.resolve().status
	byID := make(map[string]*Given)
	for _, f := range l {
		from := ""
		if f.From != nil {
			from = f.From[0]
		}
		for _, file := range f.Input.Files() {
			ref, key := Ref{f.id, file.Source}, file.ID()+from
			g := byID[key]
			if g == nil {
				g = &Given{File: file, Received: f.Received, From: from, Status: Withdrawn}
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
