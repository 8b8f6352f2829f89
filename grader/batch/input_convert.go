package batch

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/grader/internal/course/table"
)

// This file converts between the exported types Student and Class and the types of the ledger, the log in which a
// results folder stores the input of each command.

func (s *Student) person() ledger.Person {
	return ledger.Person{Identity: s.Identity, System: s.System, Number: s.Number, Names: s.Names}
}

func (s *Student) stamp() ledger.Stamp { return ledger.Stamp{Time: s.Submitted, Local: s.LocalTime} }

func (s *Student) attempt(source string) ledger.Attempt {
	return ledger.Attempt{Person: s.person(), Source: source, Submitted: s.stamp(), Late: s.Late,
		Path: s.Path, Files: s.Files, Commit: s.Commit, Folder: s.Folder}
}

func (s *Student) row() ledger.Row {
	return ledger.Row{Person: s.person(), Group: s.Group,
		Extension:      ledger.Stamp{Time: s.Extension, Local: s.localExtension},
		MoreExtensions: s.moreExtensions, OtherTeam: s.otherTeam, Commits: s.commits,
		FreeDays: s.freeDays, TotalFreeDays: s.totalFreeDays}
}

// studentOf converts a roster.Student to the public type Student. If the attempt `a` is not nil, the result includes
// that attempt's path and submission time.
func studentOf(s *roster.Student, a *roster.Attempt) Student {
	out := Student{Identity: s.Identity, Group: s.Team,
		System: s.System, Number: s.Number, Names: s.Names}
	if a != nil {
		out.System = a.System
		out.Number = s.Numbers[a.System]
		out.Late = a.Late
		out.Path = a.Path
		out.Files = a.Files
		out.Commit = a.Commit
		out.Folder = a.Folder
		out.Submitted = a.When().Time
		out.LocalTime = a.When().Local
	}
	return out
}

// withSafeID returns p with an ID that can name a folder.
func withSafeID(p lms.Identity) lms.Identity {
	p.ID = roster.SafeID(p.ID)
	return p
}

// bookTable converts a grade book from a system such as Canvas to a ledger.Table. It also returns the text of each
// cell that should hold a time, but can't be parsed.
func bookTable(book *lms.GradeBook) (t ledger.Table, unknown []string) {
	stamp := func(text string) (s ledger.Stamp) {
		if text != "" {
			var err error
			s.Time, s.Local, err = table.Time(text)
			if err != nil {
				unknown = append(unknown, text)
			}
		}
		return s
	}

	t.Book = book
	for _, p := range book.People() {
		var names []string
		for _, name := range p.Names {
			if name != "" && !slices.Contains([]string{p.Name, p.ID, p.Number, p.Email}, name) {
				names = append(names, name)
			}
		}
		t.Rows = append(t.Rows, ledger.Row{
			Person:     ledger.Person{Identity: withSafeID(p.Identity), System: book.System, Number: p.Number, Names: names},
			Group:      p.Group,
			Submitted:  stamp(p.Submitted),
			Extension:  stamp(p.Extension),
			EarlierDue: stamp(p.EarlierDue),
			Draft:      p.Draft,
		})
		// Moodle exports a group column only if students submit in groups, so these groups are teams.
		if p.Group != "" {
			t.Grouping = ledger.Teams
		}
	}
	return t, unknown
}

// inputFromEntries builds a ledger.Input from students who are already matched with their submissions. The entries
// come from an imported batch.json, or from a caller that filled in Class.Students.
func inputFromEntries(entries []Entry, c *Class) *ledger.Input {
	// A group is a team if all its members have the same submission. Otherwise it is a section of the class.
	location := func(e *Entry) string { return fmt.Sprint(e.Path, e.Files, e.Commit, e.Folder) }
	first := make(map[string]string)
	section := make(map[string]bool)
	for _, e := range entries {
		first[e.Group] = cmp.Or(first[e.Group], location(&e))
		section[e.Group] = section[e.Group] || first[e.Group] != location(&e)
	}

	in := &ledger.Input{Systems: c.Systems, Unused: c.Unused, Notes: c.Notes}
	var all ledger.Table
	teams := ledger.Table{Grouping: ledger.Teams}
	withoutCode := ledger.Table{Grouping: ledger.LikelyTeams}
	for _, e := range entries {
		row := e.row()
		switch {
		case e.Group == "" || section[e.Group]:
		case e.Path == "":
			withoutCode.Rows = append(withoutCode.Rows, row)
		default:
			teams.Rows = append(teams.Rows, row)
		}
		row.Group = ""
		all.Rows = append(all.Rows, row)

		if e.Path != "" {
			a := e.attempt("")
			a.Submission = e.Submission
			a.MemberCopy = true
			a.Failed = e.wasNotRead()
			in.Attempts = append(in.Attempts, a)
		}
	}
	in.Tables = slices.DeleteFunc([]ledger.Table{all, teams, withoutCode}, func(t ledger.Table) bool {
		return t.Rows == nil
	})

	for _, book := range c.Books {
		t, _ := bookTable(book)
		t.Source = string(book.System)
		t.Grouping = ""
		t.UploadOnly = true
		in.Tables = append(in.Tables, t)
	}
	return in
}

// input converts the class to the form in which the ledger stores a command's input. The attempts have no hashes yet,
// because their code has not been read.
func (c *Class) input() *ledger.Input {
	// If the caller built or edited c.Students, use that list instead of the data that FindStudents read.
	if c.originalStudents == nil || !reflect.DeepEqual(c.Students, c.originalStudents) {
		entries := make([]Entry, len(c.Students))
		for i, s := range c.Students {
			entries[i].Student = s
		}
		return inputFromEntries(entries, c)
	}

	return &ledger.Input{Attempts: slices.Clone(c.attempts), Tables: slices.Clone(c.tables),
		Systems: c.Systems, Unused: c.Unused, Notes: c.Notes}
}

// trialEntry converts the class to a ledger.Entry, so that a roster can be built without reading the students' code.
// Submissions are normally identified by a hash of their code. Here they are simply numbered.
func (c *Class) trialEntry() *ledger.Entry {
	in := c.input()
	for i := range in.Attempts {
		in.Attempts[i].Submission = strconv.Itoa(i)
	}
	return &ledger.Entry{Input: in, Removed: c.removed}
}

// setStudents sets c.Students to the enrolled students of r, each with their last attempt.
func (c *Class) setStudents(r *roster.Roster) {
	c.Students = []Student{}
	for _, s := range enrolledStudents(r) {
		var last *roster.Attempt
		if n := len(s.Attempts); n > 0 {
			last = s.Attempts[n-1]
		}
		c.Students = append(c.Students, studentOf(s, last))
	}
	c.originalStudents = slices.Clone(c.Students)
}

// Entry is a student with the hash of their submission, and the key of the grading result in records/.
type Entry struct {
	Student
	Key        string `json:"key"`
	Submission string `json:"submission"`
}

// buildRoster derives the students, teams and attempts from a ledger, using the course's settings. `unusable` reports
// whether a submission can't be graded, so that a repacked copy can inherit its time. Pass nil if times don't matter.
func (c *Course) buildRoster(log ledger.Log, unusable func(submission string) bool) *roster.Roster {
	var same [][2]string
	for _, name := range slices.Sorted(maps.Keys(c.Students)) {
		if other := c.Students[name].SameAs; other != "" {
			same = append(same, [2]string{name, other})
		}
	}

	resolve := func(s ledger.Stamp) time.Time {
		at, _ := c.resolveTime(s)
		return at
	}
	return roster.Build(log, roster.Options{Groups: c.Groups, Same: same, Time: resolve, Unusable: unusable})
}

// enrolledStudents returns the students who were not removed.
func enrolledStudents(r *roster.Roster) []*roster.Student {
	return slices.DeleteFunc(slices.Clone(r.Students), func(s *roster.Student) bool { return s.Removed })
}

// wasNotRead reports whether the student's code couldn't be read, through no fault of the student. That includes the
// verdict `Nothing`, which an imported batch.json has for a wrong path.
func (e *Entry) wasNotRead() bool {
	return e.Submission == rejectionHash(e.ID, verdict.Ungraded) || e.Submission == rejectionHash(e.ID, verdict.Nothing)
}

// rejectionHash returns a stand-in for Record.Submission if a student's submission is missing or unreadable, so that
// there are no files to hash. The hash doesn't depend on the error message. The stored message stays up to date
// anyway, because each batch that sees the submission overwrites its Record.
func rejectionHash(student string, v verdict.Verdict) string {
	return ledger.Hash(fmt.Appendf(nil, "raftlab unfit 1\n%s\n%s", v, student))
}
