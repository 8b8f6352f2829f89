package roster

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// This file handles submissions that are Git commits. Some tables, such as the file scores.csv of the tool Classroom
// 50, list each submitted commit with its time. An occurrence (one appearance of submitted code in a command) is
// "pinned" if its code was read from a listed commit. The table then gives the submission time directly, so the
// matching in times.go isn't needed.

func (o *occurrence) isPinned() bool { return o.Commits != nil }

// submitters returns the author of o or, if the submission is named after a group, the group's members.
func (o *occurrence) submitters() []*Student {
	if o.author != nil {
		return []*Student{o.author}
	}
	return o.team()
}

// namedCommits returns the commits of o's submitters, the oldest first. It uses only the tables that were passed in
// the same command as o.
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

// listCommits sets Roster.Commits, which tells package batch which commits to read from each clone.
func (b *builder) listCommits() {
	b.Commits = make(map[string][]string)
	for _, o := range b.occurrences {
		if o.entry != b.lastInput || o.Failed || o.Commit != "" {
			continue
		}
		for _, st := range o.namedCommits() {
			if !slices.Contains(b.Commits[o.CodeKey()], st.commit) {
				b.Commits[o.CodeKey()] = append(b.Commits[o.CodeKey()], st.commit)
			}
		}
	}
}

// assignCommitTime applies to code that was read from a commit listed in a table. It sets o.reported to the time of
// the first submitted commit with this code. The times of all commits with this code are marked as used, so that no
// other attempt gets them.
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

// LastChange returns when the attempt's Go code last changed according to Git, or zero if that is unknown.
func (a *Attempt) LastChange() (t time.Time) {
	for _, o := range a.occurrences {
		t = cmp.Or(t, o.Committed)
	}
	return t
}

// markUnreadCommits records UnreadCommit if the student has attempts, but a commit listed in a table is not among
// them.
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
		// A later table may have corrected a wrong commit by naming another one for the same time.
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
