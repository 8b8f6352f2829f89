package roster

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/internal/course/table"
)

// This file finds the teams that share a Git repository. In a group assignment of Classroom 50, the download has one
// clone for each team, and scores.csv repeats the row of each submitted commit for every member. The table names no
// teams, and the members can differ from commit to commit. So each commit counts for the students whose rows name it.
// A team from a roster file takes precedence, which lets the instructor correct the members.

// A credit is a table's statement that a student submitted a commit.
type credit struct {
	timeReport
	student *Student
}

// findRepositories maps the ledger.RepositoryKey of a clone's name to the repository that the tables list under that
// name. It omits ambiguous names: those of several repositories, such as ana/raft and ben/raft, or of several
// students' clones in one command.
func findRepositories(log ledger.Log) map[string]string {
	repositories := make(map[string]string)
	ambiguous := make(map[string]bool)
	for row := range log.Rows() {
		for _, commit := range row.Commits {
			repositories[commit.Clone] = cmp.Or(repositories[commit.Clone], commit.Repository)
			ambiguous[commit.Clone] = ambiguous[commit.Clone] || repositories[commit.Clone] != commit.Repository
		}
	}

	for _, e := range log {
		if e.Input == nil {
			continue
		}
		owners := make(map[string]string)
		for _, a := range e.Input.Attempts {
			name := ledger.RepositoryKey(a.FileName())
			owners[name] = cmp.Or(owners[name], a.ID)
			ambiguous[name] = ambiguous[name] || owners[name] != a.ID
		}
	}

	maps.DeleteFunc(repositories, func(name, _ string) bool { return ambiguous[name] })
	return repositories
}

// repositoryOf returns the repository that a clone is named after, or "".
func (b *builder) repositoryOf(a *ledger.Attempt) string {
	return b.repositories[ledger.RepositoryKey(a.FileName())]
}

// findTeamClones returns the IDs of the clones that a table names as a repository, and that are named after no
// student, such as "group-1". Such a clone must not create a student.
func (b *builder) findTeamClones() map[string]bool {
	people := make(map[string]bool)
	for row := range b.log.Rows() {
		for _, name := range append([]string{row.ID}, row.Names...) {
			people[idKey(name)] = true
		}
	}

	clones := make(map[string]bool)
	for _, a := range b.log.Attempts() {
		if !people[idKey(a.ID)] && b.repositoryOf(a) != "" {
			clones[a.ID] = true
		}
	}
	return clones
}

// isNamedAfterTeam reports whether a submission has the name of a team, and not that of a student.
func (b *builder) isNamedAfterTeam(a *ledger.Attempt) bool {
	return !a.MemberCopy && (b.teamNames[table.Fold(a.ID)] || b.teamClones[a.ID])
}

// creditCommits sets the fields repository, credits, credited and disputed of each occurrence.
func (b *builder) creditCommits() {
	cloned := make(map[int][]string) // by ledger entry, the repositories that a clone is named after
	for _, o := range b.occurrences {
		o.repository = cmp.Or(o.ClonedFrom, b.repositoryOf(o.Attempt))
		if o.repository != "" {
			cloned[o.entry] = append(cloned[o.entry], o.repository)
		}
	}

	byRepository := make(map[string][]credit)
	for _, s := range b.Students {
		for i, st := range s.commits {
			if st.repository != "" {
				s.commits[i].cloned = slices.Contains(cloned[st.entry], st.repository)
				byRepository[st.repository] = append(byRepository[st.repository], credit{st, s})
			}
		}
	}

	for _, o := range b.occurrences {
		if o.repository == "" {
			o.repository = o.repositoryInAuthorRows(cloned[o.entry])
		}
		o.credits = byRepository[o.repository]
		if o.credits != nil {
			o.findCredited()
		}
	}
}

// repositoryInAuthorRows finds the repository of a clone that the instructor renamed, in the author's rows of the same
// commit. It returns "" unless they name exactly one repository that has no separate clone.
func (o *occurrence) repositoryInAuthorRows(cloned []string) (repository string) {
	if o.author == nil {
		return ""
	}
	for _, st := range o.author.commits {
		if st.commit != o.Commit || st.repository == "" || slices.Contains(cloned, st.repository) {
			continue
		}
		if repository != "" && repository != st.repository {
			return ""
		}
		repository = st.repository
	}
	return repository
}

// findCredited sets o.credited and o.disputed. If the code is not from a listed commit, such as the clone's checked-out
// files, it counts for the students who submitted the repository's latest commit.
func (o *occurrence) findCredited() {
	commits := o.Commits
	if !slices.ContainsFunc(o.credits, func(c credit) bool { return slices.Contains(commits, c.commit) }) {
		latest := slices.MaxFunc(o.credits, func(x, y credit) int { return cmp.Or(x.at.Compare(y.at), x.entry-y.entry) })
		commits = []string{latest.commit}
	}

	named := make(map[int][]*Student) // by ledger entry
	for _, c := range o.credits {
		if slices.Contains(commits, c.commit) {
			named[c.entry] = append(named[c.entry], c.student)
			if !slices.Contains(o.credited, c.student) {
				o.credited = append(o.credited, c.student)
			}
		}
	}

	for _, students := range named {
		for _, s := range o.credited {
			if !slices.Contains(students, s) {
				o.disputed = append(o.disputed, s)
			}
		}
	}

	// A clone is named after the student who created the repository, even if that student has moved to another team.
	// So that student gets the commit only if the tables list no commits for them, or list this commit without a
	// repository.
	if o.author != nil && !slices.Contains(o.credited, o.author) {
		unlinked := func(st timeReport) bool { return st.repository == "" && slices.Contains(commits, st.commit) }
		if len(o.author.commits) == 0 || slices.ContainsFunc(o.author.commits, unlinked) {
			o.credited = slices.Insert(o.credited, 0, o.author)
		}
	}
}

// hasRepositoryTeam reports whether o's team consists of the students whose rows name its commit.
func (o *occurrence) hasRepositoryTeam() bool {
	inListedTeam := o.group != nil && (o.group.isTeam || o.author == nil)
	return o.credited != nil && !inListedTeam
}

// findAbandonedClones returns the clones of students who accepted the assignment alone, but submitted in a teammate's
// repository. No table of the same command names a commit of such a clone, so its files are not a submission.
func (b *builder) findAbandonedClones() map[*occurrence]bool {
	abandoned := make(map[*occurrence]bool)
	for _, shared := range b.occurrences {
		if !shared.isPinned() {
			continue
		}
		for _, s := range shared.credited {
			for _, o := range s.occurrences {
				submitted := o.Commit != "" || slices.ContainsFunc(o.credits, func(c credit) bool { return c.entry == o.entry })
				sameTeam := shared.group == nil || shared.group == o.group
				if o.entry == shared.entry && o.Source == shared.Source && sameTeam && !submitted {
					abandoned[o] = true
				}
			}
		}
	}
	return abandoned
}

// joinRepositoryTeam sets s.Team and s.Mates if the student's last attempt comes from a shared repository. The team
// has the name of the clone. s.Attempts must be sorted.
func (s *Student) joinRepositoryTeam() {
	if s.Team != "" || len(s.Attempts) == 0 {
		return
	}
	if last := s.Attempts[len(s.Attempts)-1]; last.hasRepositoryTeam() && len(last.Team) > 1 {
		s.Team = last.ID
		s.Mates = last.Team
	}
}

// Repository returns the attempt's repository as in ledger.Commit, or "" if no table names it.
func (a *Attempt) Repository() string { return a.repository }

// IsDisputed reports whether the attempt counts for s because one table names its commit for s, although the table of
// another command names it only for others. That happens if the student joined or left the repository in between.
func (a *Attempt) IsDisputed(s *Student) bool {
	return !a.TeamSet && a.hasRepositoryTeam() && slices.Contains(a.disputed, s)
}

// OwnTime returns the first time at which the student's own rows name the attempt's code, or zero if the team doesn't
// come from such rows. It is later than the attempt's time if the student joined after the code was first submitted.
func (a *Attempt) OwnTime(s *Student) (first time.Time) {
	if a.TeamSet || !a.hasRepositoryTeam() {
		return first
	}
	for _, o := range a.occurrences {
		for _, c := range o.credits {
			own := c.student == s && c.isKnown() && slices.Contains(o.Commits, c.commit)
			if own && (first.IsZero() || c.at.Before(first)) {
				first = c.at
			}
		}
	}
	return first
}

// InOtherRepositories reports whether two attempts come from different Git repositories, of which a table names at
// least one.
func InOtherRepositories(x, y *Attempt) bool {
	if x.repository != "" && y.repository != "" && x.repository != y.repository {
		return true
	}
	isClone := func(a *Attempt) bool { return a.Commit != "" || !a.LastChange().IsZero() }
	named := x.repository != "" || y.repository != ""
	return named && isClone(x) && isClone(y) && x.ID != y.ID && x.Submission != y.Submission
}
