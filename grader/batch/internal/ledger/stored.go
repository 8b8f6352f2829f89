package ledger

// This file reads the entries that any release has stored. An entry is named after its hash, so it is never converted.
// Every command derives the grades from scratch, so an entry must keep its meaning, or an upgrade would change grades.
// Other code learns that meaning from Entry.Rules, and never looks at Entry.Format.
//
//   - Releases up to 0.3 wrote a file batch.json instead of a ledger. Package batch converts it to an entry that has
//     Imported set.
//   - Format 1 (release 0.4) has other rules for teams, extensions and corrections, and lists Entry.Restored. It
//     doesn't mark roster files.
//   - Format 2 (releases 0.5 to 0.11) has today's rules, but its submissions lack their data files.
//   - Format 3 is the current one.
//
// Some fields were added without a new format. Results.NamesByYear is missing up to release 0.9, and Row.TotalFreeDays
// in release 0.11. Entry.Home and Results.LabNamed can be missing too.

import "slices"

// Rules describes how an entry is interpreted. A new entry has the zero value.
type Rules struct {
	// GeneratedTables means that the entry's Tables don't correspond to any of the instructor's files.
	GeneratedTables bool
	// OmitsDataFiles means that the submissions were read and hashed without their data files.
	OmitsDataFiles bool
	// ListsRestored means that only the students in Entry.Restored rejoin the class after being removed. Otherwise all
	// students in Entry.Input do.
	ListsRestored bool

	// KeepsBooks means that a grade book in the entry never replaces an earlier grade book as its correction.
	KeepsBooks bool
	// KeepsUnlisted means that deleting a student's row from a roster file undoes nothing. The student stays in their
	// group, and keeps an extension that the row granted for an earlier part of the lab.
	KeepsUnlisted bool
	// SingleExtension means that a table gives each student one extension, which cancels those from other tables.
	SingleExtension bool
	// CorrectsLastAttempt means that a time in a roster file may replace the time of a student's last attempt, even if
	// the student has several attempts.
	CorrectsLastAttempt bool

	// BackdatesTeams means that a student's first team also gets the student's earlier attempts, even if the list of
	// teams came together with new submissions.
	BackdatesTeams bool
	// RepeatCorrectsTeams means that submissions that the instructor passes again are reassigned to the current teams,
	// even without a new list of teams.
	RepeatCorrectsTeams bool
}

// Rules returns the rules of the release that wrote the entry.
func (e *Entry) Rules() Rules {
	var r Rules
	if e.Format == 1 {
		r = Rules{
			ListsRestored: true, KeepsBooks: true, KeepsUnlisted: true, SingleExtension: true,
			CorrectsLastAttempt: true, BackdatesTeams: true, RepeatCorrectsTeams: true,
		}
	}
	r.GeneratedTables = e.Imported != ""
	r.OmitsDataFiles = e.Format < 3 || e.Imported != ""
	return r
}

// hasKnownFormat reports whether this release can interpret the entry.
func (e *Entry) hasKnownFormat() bool { return e.Format >= 1 && e.Format <= Format }

// ReadsNamesInAnyYear reports whether a name such as 4A in the class's course file selects the parts of all years,
// because the class was graded without Results.NamesByYear. The folder's own latest batch decides, so that a merge
// changes none of its grades. Without such a batch, all merged folders must lack the field.
func (l Log) ReadsNamesInAnyYear() bool {
	anyYear := true
	for _, e := range slices.Backward(l) {
		switch {
		case e.Results == nil:
		case e.From == nil:
			return !e.Results.NamesByYear
		case e.Results.NamesByYear:
			anyYear = false
		}
	}
	return anyYear
}
