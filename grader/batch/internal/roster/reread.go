package roster

import (
	"slices"
	"strings"
	"time"
)

// This file handles a submission that the instructor passed to the grader twice, and that was read correctly only
// once. An archive couldn't be opened at first, or a Git clone was read at the wrong commit. The type occurrence
// represents one reading of a submission.

// dropMisread removes the incorrect reading of a submission if the same submission was also read correctly. Otherwise
// the student would seem to have submitted twice, and the submission time would go to the incorrect reading. It
// also removes the clones in which nothing was submitted, if their owners submitted elsewhere.
func (b *builder) dropMisread() {
	byID := make(map[string][]*occurrence) // the occurrences that may replace others, by submitter ID
	for _, o := range b.occurrences {
		if o.isPinned() || o.Unreadable != "" {
			byID[o.ID] = append(byID[o.ID], o)
		}
	}

	misread := b.findAbandonedClones()
	for _, o := range b.occurrences {
		if byID[o.ID] == nil {
			continue
		}
		at := b.statedTime(o)
		for _, other := range byID[o.ID] {
			if other.author != o.author || other.entry == o.entry {
				continue
			}

			switch {
			case b.replacesUnreadable(other, o, at), other.replacesCheckout(o, at) && !at.IsZero():
				misread[o] = true
				other.misreadHashes = append(other.misreadHashes, o.Submission)
			case other.replacesCheckout(o, at):
				// o was read from a clone's checked-out files, and has no submission time. So nothing shows which
				// commit o stood for, and o's hash is not added to other.misreadHashes.
				misread[o] = true
			}
		}
	}

	isMisread := func(o *occurrence) bool { return misread[o] }
	b.occurrences = slices.DeleteFunc(b.occurrences, isMisread)
	for _, s := range b.Students {
		s.occurrences = slices.DeleteFunc(s.occurrences, isMisread)
	}
}

// hadLabel reports whether this attempt had the given label while its code was read incorrectly. A label is a prefix
// of the code's hash, so it changed with the correct reading. The instructor's course file may still use the old
// label.
func (a *Attempt) hadLabel(label string) bool {
	return slices.ContainsFunc(a.occurrences, func(o *occurrence) bool {
		return slices.ContainsFunc(o.misreadHashes, func(hash string) bool { return strings.HasPrefix(hash, label) })
	})
}

// statedTime returns o's submission time, or zero if it is unknown. It uses only the files that the instructor passed
// together with o.
func (b *builder) statedTime(o *occurrence) time.Time {
	if commits := o.ownCommits(); len(commits) > 0 {
		return commits[0].at
	}
	if !o.Submitted.IsZero() {
		return b.Time(o.Submitted)
	}
	for _, s := range o.submitters() {
		if st := s.reportedTime(o.entry, o.Number); st.isKnown() {
			return st.at
		}
	}
	return time.Time{}
}

// replacesUnreadable reports whether o is a readable version of an old upload that couldn't be opened. The instructor
// may have repacked the archive, or upgraded the grader. The parameter `at` is the old upload's submission time, or
// zero.
func (b *builder) replacesUnreadable(o, old *occurrence, at time.Time) bool {
	if o.Unreadable != old.Submission || o.canvasFileID != old.canvasFileID {
		return false
	}
	return o.canvasFileID != 0 || (o.entry > old.entry && o.FileName() == old.FileName() && b.statedTime(o).Equal(at))
}

// replacesCheckout compares two readings of a Git clone. It reports whether o is the submitted commit and `other` is
// the wrong code: either the clone's checked-out files, or a commit that was listed as submitted by mistake. `at` is
// the submission time of `other`, or zero.
func (o *occurrence) replacesCheckout(other *occurrence, at time.Time) bool {
	switch {
	case len(o.ownCommits()) == 0: // no input file lists o's commit as submitted, or that file was withdrawn
		return false
	case other.isPinned():
		corrects := o.entry > other.entry && o.WorkTree == other.WorkTree && !slices.Contains(o.Commits, other.Commit)
		if !corrects {
			return false
		}
	case other.Commit != "" || other.System != o.System:
		return false
	case at.IsZero():
		return o.WorkTree == other.Submission
	}
	return slices.ContainsFunc(o.ownCommits(), func(st timeReport) bool { return st.at.Equal(at) })
}
