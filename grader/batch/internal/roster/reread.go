package roster

import (
	"slices"
	"strings"
	"time"
)

// dropMisread removes the offers whose submission another command has read correctly. Otherwise both would be
// attempts, and the misread one would keep the time.
func (b *builder) dropMisread() {
	byID := make(map[string][]*offer)
	for _, o := range b.offers {
		if o.pinned() || o.Unreadable != "" {
			byID[o.ID] = append(byID[o.ID], o)
		}
	}

	misread := make(map[*offer]bool)
	for _, o := range b.offers {
		if byID[o.ID] == nil {
			continue
		}
		at := b.statedTime(o)
		for _, x := range byID[o.ID] {
			if x.author != o.author || x.fact == o.fact {
				continue
			}

			switch {
			case b.opens(x, o, at), x.pins(o, at) && !at.IsZero():
				misread[o] = true
				x.misread = append(x.misread, o.Submission)
			case x.pins(o, at): // without a time, the clone stood for no particular commit
				misread[o] = true
			}
		}
	}

	isMisread := func(o *offer) bool { return misread[o] }
	b.offers = slices.DeleteFunc(b.offers, isMisread)
	for _, s := range b.Students {
		s.offers = slices.DeleteFunc(s.offers, isMisread)
	}
}

// hadLabel reports whether the attempt had a label while it was misread. The course file may still use that label.
func (a *Attempt) hadLabel(label string) bool {
	return slices.ContainsFunc(a.offers, func(o *offer) bool {
		return slices.ContainsFunc(o.misread, func(hash string) bool { return strings.HasPrefix(hash, label) })
	})
}

// statedTime returns the time that the files of an offer's own command give it, or zero.
func (b *builder) statedTime(o *offer) time.Time {
	if commits := o.ownCommits(); len(commits) > 0 {
		return commits[0].at
	}
	if !o.Submitted.IsZero() {
		return b.Time(o.Submitted)
	}
	for _, s := range o.submitters() {
		if st := s.said(o.fact, o.Number); st.known() {
			return st.at
		}
	}
	return time.Time{}
}

// opens reports whether o has the code of an upload that couldn't be opened before. The instructor may have
// packed it again, or upgraded grade. at is the statedTime of old.
func (b *builder) opens(o, old *offer, at time.Time) bool {
	if o.Unreadable != old.Submission || o.serial != old.serial {
		return false
	}
	return o.serial != 0 || (o.fact > old.fact && o.FileName() == old.FileName() && b.statedTime(o).Equal(at))
}

// pins reports whether o is the commit that was submitted, while other is only the checked-out files of the
// clone, or a commit that a table has named by mistake. at is the statedTime of other.
func (o *offer) pins(other *offer, at time.Time) bool {
	switch {
	case len(o.ownCommits()) == 0: // o is not pinned, or its table is withdrawn
		return false
	case other.pinned():
		corrects := o.fact > other.fact && o.WorkTree == other.WorkTree && !slices.Contains(o.Commits, other.Commit)
		if !corrects {
			return false
		}
	case other.Commit != "" || other.System != o.System:
		return false
	case at.IsZero():
		return o.WorkTree == other.Submission
	}
	return slices.ContainsFunc(o.ownCommits(), func(st statement) bool { return st.at.Equal(at) })
}
