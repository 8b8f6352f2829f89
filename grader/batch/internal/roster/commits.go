package roster

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// A table such as the scores.csv of Classroom 50 names each submitted commit with its time. An offer that was read
// from such a commit is pinned: its time is known, so the rules in times.go don't have to find it.

func (o *occurrence) isPinned() bool { return o.Commits != nil }

// submitters returns the author of an offer, or the members of the group that it is named after.
func (o *occurrence) submitters() []*Student {
	if o.author != nil {
		return []*Student{o.author}
	}
	return o.team()
}

// namedCommits returns the commits that the tables of an offer's command name for it, the oldest first.
func (o *occurrence) namedCommits() (all []timeReport) {
	for _, s := range o.submitters() {
		for _, st := range s.commits {
			if st.entry == o.entry {
				all = append(all, st)
			}
		}
	}
	slices.SortStableFunc(all, func(x, y timeReport) int { return x.at.Compare(y.at) })
	return all
}

// ownCommits returns the commits from namedCommits that contain this submission's code.
func (o *occurrence) ownCommits() []timeReport {
	return slices.DeleteFunc(o.namedCommits(), func(st timeReport) bool { return !slices.Contains(o.Commits, st.commit) })
}

// listCommits sets Roll.Commits.
func (b *builder) listCommits() {
	b.Commits = make(map[string][]string)
	for _, o := range b.occurrences {
		if o.entry != b.lastInput || o.Failed || o.Commit != "" {
			continue
		}
		for _, st := range o.namedCommits() {
			if !slices.Contains(b.Commits[o.Work()], st.commit) {
				b.Commits[o.Work()] = append(b.Commits[o.Work()], st.commit)
			}
		}
	}
}

// assignCommitTime gives a pinned offer the time at which its code was first submitted.
func (o *occurrence) assignCommitTime() {
	for _, st := range o.ownCommits() {
		if !o.reported.isKnown() && st.isKnown() {
			o.reported = st
		}
		for _, s := range o.team() {
			s.usedTimes = append(s.usedTimes, st.at)
		}
	}
}

// LastChange returns the date of the attempt's Go code according to Git, or zero.
func (a *Attempt) LastChange() (t time.Time) {
	for _, o := range a.occurrences {
		t = cmp.Or(t, o.Committed)
	}
	return t
}

// markUnreadCommits marks a student who has code, but not that of each commit in the tables.
func (s *Student) markUnreadCommits() {
	if s.commits == nil || s.Attempts == nil {
		return
	}

	seen := make(map[string]bool)
	for _, a := range s.Attempts {
		for _, o := range a.occurrences {
			seen[o.Commit] = true
			for _, name := range o.Commits {
				seen[name] = true
			}
		}
	}

	var unread []string
	for _, st := range s.commits {
		corrected := slices.ContainsFunc(s.commits, func(x timeReport) bool {
			return x.entry > st.entry && x.at.Equal(st.at) && seen[x.commit]
		})
		if !seen[st.commit] && !corrected && !slices.Contains(unread, st.commit) {
			unread = append(unread, st.commit)
		}
	}
	if unread != nil {
		s.assume(UnreadCommit, strings.Join(unread, " "))
	}
}
