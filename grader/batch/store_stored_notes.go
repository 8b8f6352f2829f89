package batch

// This file keeps the confirmations in highest.json valid, whose keys used to be hashes of the notes' English texts.

import (
	"cmp"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
)

// noteKey returns the key of a note in reviewState.Notes. It doesn't depend on the note's wording.
func noteKey(noteID, subject string) string {
	name := cmp.Or(releasedNoteNames[noteID], noteID)
	return ledger.Hash([]byte(name + subject))[:12]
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
