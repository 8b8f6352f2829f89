package roster

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"
)

// This file handles submissions that are Git commits. Some input tables list each submitted commit with its time. An
// example is scores.csv from the tool "Classroom 50". Such a table gives the submission time directly, so the matching
// in times.go isn't needed.
//
// An occurrence is one submission as it was passed to the grader in one command.

// isPinned reports whether o's code was read from a commit that an input table lists as submitted.
func (o *occurrence) isPinned() bool { return o.Commits != nil }

// submitters returns the author of o or, if the submission is named after a group, the group's members.
func (o *occurrence) submitters() []*Student {
	if o.author != nil {
		return []*Student{o.author}
	}
	return o.team()
}

// namedCommits returns all commits that o's authors submitted, the oldest first. It uses only the lists of commits
// that the instructor passed together with o.
func (o *occurrence) namedCommits() (all []timeReport) {
	for _, s := range o.submitters() {
		for _, st := range s.commits {
			if st.entry == o.entry && (st.repository == "" || (o.credits == nil && !st.cloned)) {
				all = append(all, st)
			}
		}
	}
	// If the repository is known, its commits count no matter whose rows name them.
	for _, c := range o.credits {
		if c.entry == o.entry {
			all = append(all, c.timeReport)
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

// assignCommitTime sets the submission time (o.reported) for code that was read from a submitted Git commit. If
// several submitted commits have this code, the first one gives the time. The times of all these commits are marked as
// used, so that no other submission gets them.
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

// submitTag matches the tags that Classroom 50 gives to pushes, such as submit/2026-10-05T10-00-00Z-4f2a91c, and
// captures the time in UTC. The hyphens are optional.
var submitTag = regexp.MustCompile(`^submit/(\d{4}(?:-?\d\d){2}T\d\d(?:-?\d\d){2})Z`)

// FirstTag returns the earliest of Classroom 50's tags that were submitted with the attempt's code, and the time in the
// tag's name. It returns zero values if there is none.
func (a *Attempt) FirstTag() (tag string, at time.Time) {
	for _, o := range a.occurrences {
		for _, name := range append([]string{o.Commit}, o.Commits...) {
			match := submitTag.FindStringSubmatch(name)
			if match == nil {
				continue
			}
			t, err := time.Parse("20060102T150405", strings.ReplaceAll(match[1], "-", ""))
			if err == nil && (tag == "" || t.Before(at)) {
				tag, at = name, t
			}
		}
	}
	return tag, at
}

// markUnreadCommits adds the note UnreadCommit if an input file lists a commit as submitted, but that commit's code
// was never read. It skips a student who has no code at all.
func (s *Student) markUnreadCommits() {
	if len(s.commits) == 0 || len(s.Attempts) == 0 {
		return
	}

	isRead := func(st timeReport) bool {
		return slices.ContainsFunc(s.Attempts, func(a *Attempt) bool {
			return slices.ContainsFunc(a.occurrences, func(o *occurrence) bool {
				return (o.Commit == st.commit || slices.Contains(o.Commits, st.commit)) && !st.isForOtherRepository(o)
			})
		})
	}

	var unread []string
	for _, st := range s.commits {
		// The instructor may have corrected a wrong commit, by passing a later file that lists another commit for the
		// same time.
		corrected := slices.ContainsFunc(s.commits, func(x timeReport) bool {
			return x.entry > st.entry && x.at.Equal(st.at) && isRead(x)
		})
		if !isRead(st) && !corrected && !slices.Contains(unread, st.commit) {
			unread = append(unread, st.commit)
		}
	}
	if unread != nil {
		s.assume(UnreadCommit, strings.Join(unread, " "))
	}
}
