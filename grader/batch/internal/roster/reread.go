package roster

import (
	"slices"
	"strings"
	"time"
)

// dropMisread removes the offers whose submission another command has read correctly. Otherwise both would be
// attempts, and the misread one would keep the time.
func (b *builder) dropMisread() {
	byID := make(map[string][]*occurrence)
	for _, o := range b.occurrences {
		if o.isPinned() || o.Unreadable != "" {
			byID[o.ID] = append(byID[o.ID], o)
		}
	}

	misread := make(map[*occurrence]bool)
	for _, o := range b.occurrences {
		if byID[o.ID] == nil {
			continue
		}
		at := b.statedTime(o)
		for _, x := range byID[o.ID] {
			if x.author != o.author || x.entry == o.entry {
				continue
			}

			switch {
			case b.replacesUnreadable(x, o, at), x.replacesCheckout(o, at) && !at.IsZero():
				misread[o] = true
				x.misreadHashes = append(x.misreadHashes, o.Submission)
			case x.replacesCheckout(o, at): // without a time, the clone stood for no particular commit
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

// hadLabel reports whether the attempt had a label while it was misread. The course file may still use that label.
func (a *Attempt) hadLabel(label string) bool {
	return slices.ContainsFunc(a.occurrences, func(o *occurrence) bool {
		return slices.ContainsFunc(o.misreadHashes, func(hash string) bool { return strings.HasPrefix(hash, label) })
	})
}

// statedTime returns the time that the files of an offer's own command give it, or zero.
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

// replacesUnreadable reports whether o has the code of an upload that couldn't be opened before. The instructor may have
// packed it again, or upgraded grade. at is the statedTime of old.
func (b *builder) replacesUnreadable(o, old *occurrence, at time.Time) bool {
	if o.Unreadable != old.Submission || o.canvasFileID != old.canvasFileID {
		return false
	}
	return o.canvasFileID != 0 || (o.entry > old.entry && o.FileName() == old.FileName() && b.statedTime(o).Equal(at))
}

// replacesCheckout reports whether o is the commit that was submitted, while other is only the checked-out files of the
// clone, or a commit that a table has named by mistake. at is the statedTime of other.
func (o *occurrence) replacesCheckout(other *occurrence, at time.Time) bool {
	switch {
	case len(o.ownCommits()) == 0: // o is not pinned, or its table is withdrawn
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
