package roster

import (
	"cmp"
	"slices"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/batch/table"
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

// findTeamClones returns the IDs of the clones that a table names as a repository, and that are named after no
// student, such as "group-1". Such a clone must not create a student.
func findTeamClones(log ledger.Log) map[string]bool {
	repositories := make(map[string]bool)
	people := make(map[string]bool)
	var attempts []*ledger.Attempt
	for _, e := range log {
		for _, file := range e.Input.Files() {
			attempts = append(attempts, file.Attempts...)
			for _, t := range file.Tables {
				for _, row := range t.Rows {
					for _, name := range append([]string{row.ID}, row.Names...) {
						people[idKey(name)] = true
					}
					for _, commit := range row.Commits {
						repositories[commit.Repository] = true
					}
				}
			}
		}
	}

	clones := make(map[string]bool)
	for _, a := range attempts {
		if !people[idKey(a.ID)] && repositories[ledger.RepositoryKey(a.FileName())] {
			clones[a.ID] = true
		}
	}
	return clones
}

// isNamedAfterTeam reports whether a submission has the name of a team, and not that of a student.
func (b *builder) isNamedAfterTeam(a *ledger.Attempt) bool {
	return !a.MemberCopy && (b.teamNames[table.Fold(a.ID)] || b.teamClones[a.ID])
}

// creditCommits sets the fields credits, credited and disputed of each occurrence.
func (b *builder) creditCommits() {
	byRepository := make(map[string][]credit)
	for _, s := range b.Students {
		for _, st := range s.commits {
			if st.repository != "" {
				byRepository[st.repository] = append(byRepository[st.repository], credit{st, s})
			}
		}
	}

	for _, o := range b.occurrences {
		o.credits = byRepository[ledger.RepositoryKey(o.FileName())]
		// The instructor may have renamed the clone. The author's row of the same commit then names the repository.
		if o.credits == nil && o.author != nil {
			if i := slices.IndexFunc(o.author.commits, func(st timeReport) bool {
				return st.commit == o.Commit && st.repository != ""
			}); i >= 0 {
				o.credits = byRepository[o.author.commits[i].repository]
			}
		}
		if o.credits != nil {
			o.findCredited()
		}
	}
}

// findCredited sets o.credited and o.disputed. If the code is not from a listed commit, such as the clone's checked-out
// files, it counts for the students who submitted the repository's latest commit.
func (o *occurrence) findCredited() {
	commits := o.Commits
	if !slices.ContainsFunc(o.credits, func(c credit) bool { return slices.Contains(commits, c.commit) }) {
		latest := slices.MaxFunc(o.credits, func(x, y credit) int { return cmp.Or(x.at.Compare(y.at), x.entry-y.entry) })
		commits = []string{latest.commit}
	}

	if o.author != nil {
		o.credited = []*Student{o.author}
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
			if s != o.author && !slices.Contains(students, s) {
				o.disputed = append(o.disputed, s)
			}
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

// IsDisputed reports whether the attempt counts for s because one table names its commit for s, although the table of
// another command names it only for others. That happens if the student joined or left the repository in between.
func (a *Attempt) IsDisputed(s *Student) bool {
	return !a.TeamSet && a.hasRepositoryTeam() && slices.Contains(a.disputed, s)
}
