package roster

import (
	"cmp"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
)

// This file turns the code in all downloads into each student's list of attempts. Instructors download the whole class
// repeatedly, so one submission can occur in many ledger entries. (The ledger has one entry for each "grade batch"
// command.) The occurrences are first grouped by author and code. Each group is then split by submission time, and
// each resulting attempt is given to all members of its team.

// An occurrence is one appearance of submitted code in the input of a "grade batch" command. Each download of the
// class's submissions repeats the earlier ones, so one attempt can have several occurrences.
type occurrence struct {
	*ledger.Attempt
	entry         int        // the command's index in builder.log
	download      string     // a hash of the input file that contains the code
	canvasFileID  uint64     // increases with each upload to Canvas; 0 for other systems
	reverted      bool       // the file changed back to code that was seen before
	authorMention *mention   // nil if the submission is named after a team
	author        *Student   // nil if the submission is named after a team
	group         *group     // the submitter's group at that time; nil if there is none or it is ambiguous
	reported      timeReport // the submission time according to the files of the same command
	misreadHashes []string   // hashes of wrongly read copies of this submission (see reread.go)

	// These fields are empty unless a table names the repository that the code was read from.
	repository string     // as in ledger.Commit
	credits    []credit   // the submitted commits of the repository, according to all tables
	credited   []*Student // the students who submitted this code according to any table
	disputed   []*Student // the credited students whom another command's table doesn't name for this code
}

// findCanvasFileID returns the highest Canvas file ID among the files of an attempt, or 0 if there is none. In
// lovelaceada_812_9034_lab.zip, the user ID is 812 and the file ID is 9034.
func findCanvasFileID(a *ledger.Attempt) (n uint64) {
	if a.System != lms.Canvas {
		return 0
	}

	names := []string{filepath.Base(a.Path)}
	for _, f := range a.Files {
		names = append(names, path.Base(f.Path))
	}

	for _, name := range names {
		if !strings.Contains(name, "_") {
			continue // such as the download's own name, submissions.zip
		}

		// A stored attempt can have a Canvas user ID although lms.Single doesn't parse its file name. In that case
		// use the stored ID to find the file ID, so that the order of the attempts doesn't change.
		user := a.Number
		if !strings.HasPrefix(name, a.ID+"_"+a.Number+"_") { // see withTeamName
			user = cmp.Or(lms.Single(name).Number, a.Number)
		}
		_, rest, _ := strings.Cut(name, "_"+user+"_")
		digits, _, _ := strings.Cut(rest, "_")
		k, _ := strconv.ParseUint(digits, 10, 64) // 0 if there is none
		n = max(n, k)
	}
	return n
}

// A codeVersion collects all appearances of the same code by the same author in the input files. It becomes one
// attempt, or several if the author submitted the same code again.
type codeVersion struct{ occurrences []*occurrence }

// Attempt is code that a student or a team submitted at one time. Teammates share it.
type Attempt struct {
	*occurrence // of the code's appearances in the input, the one that determines the team
	// Label identifies the attempt in the course file. It is the first 8 digits of the code's hash, with a suffix such
	// as "-2" if the same code was submitted before.
	Label    string
	Team     []*Student // the members of the submitting team, or only the author
	TeamName string     // "" if there is no team, or if SetTeam was called
	TeamSet  bool       // SetTeam was called
	// TimeApart means that the instructor passed the code and its submission time in separate commands.
	TimeApart bool
	// FollowedUp marks the expected case of TimeApart. The code came from a source without times (Canvas, or a single
	// student's file), and the instructor's very next input was a roster file with the time.
	FollowedUp bool
	// Repacked means that the attempt has the time of an upload that can't be graded, because the student's row in the
	// same table is unchanged. This assumes that it is a repacked copy, and not a later submission.
	Repacked bool

	occurrences []*occurrence // all appearances of the code in the input, oldest first
	firstEntry  int           // the ledger index of the first command whose input contains the attempt
	submitTime  timeReport    // zero if the time is unknown
	original    *Attempt      // the unusable upload that this attempt is a repacked copy of, or nil
}

// When returns the time of the submission, which is zero if it is unknown.
func (a *Attempt) When() ledger.Stamp { return a.submitTime.stamp }

// TimeSource returns the file that provided the submission time.
func (a *Attempt) TimeSource() string { return a.submitTime.source }

// Status returns Moodle's status next to the attempt's time. It is "" unless a worksheet provided that time.
func (a *Attempt) Status() MoodleStatus { return a.submitTime.status }

// EntryIndex returns the ledger index of the command whose input determines the attempt's team.
func (a *Attempt) EntryIndex() int { return a.entry }

// Author returns the student who submitted the attempt, or nil if the submission is named after a team.
func (a *Attempt) Author() *Student { return a.author }

// CompetesWith reports whether two attempts are from one team that a table defines, and whether the input of one
// command contains both.
func (a *Attempt) CompetesWith(other *Attempt) bool {
	if a.group == nil || a.group != other.group || !a.group.isTeam {
		return false
	}
	return slices.ContainsFunc(a.occurrences, func(x *occurrence) bool {
		return slices.ContainsFunc(other.occurrences, func(y *occurrence) bool { return x.entry == y.entry })
	})
}

// compareAttempts returns -1 if the first attempt was submitted before the second, +1 if it was submitted later, and 0
// for a tie or an unknown order.
func compareAttempts(a, b *Attempt) int {
	// Canvas's file IDs increase with each upload, and are part of the code's file names. So they are more reliable
	// than the times in separate tables. Only a time from the course file overrides them.
	numbered := a.canvasFileID != 0 && b.canvasFileID != 0
	corrected := a.submitTime.fromCourse || b.submitTime.fromCourse
	switch {
	case numbered && !corrected:
		return cmp.Compare(a.canvasFileID, b.canvasFileID)
	case a.submitTime.isKnown() && b.submitTime.isKnown():
		return a.submitTime.at.Compare(b.submitTime.at)
	}
	return 0
}

// sortBySubmission returns the attempts in the order of submission. Attempts whose order is unknown keep the given
// order. A library sort wouldn't work, because compareAttempts treats an unknown order as a tie, and such ties are not
// transitive.
func sortBySubmission(arrived []*Attempt) (all []*Attempt) {
	for _, a := range arrived {
		i := slices.IndexFunc(all, func(x *Attempt) bool { return compareAttempts(a, x) < 0 })
		if i < 0 {
			i = len(all)
		}
		all = slices.Insert(all, i, a)
	}
	return all
}

// buildAttempts sets the attempts and the team of each student, and records the assumptions behind them.
func (b *builder) buildAttempts() {
	groups := b.readGroups()
	for _, o := range b.occurrences {
		if o.authorMention == nil {
			o.group = findNamedGroup(o, groups[groupKey(o.ID)])
			continue
		}
		o.author = o.authorMention.root().student
		o.group = o.author.groupAt(o.entry)
		o.author.occurrences = append(o.author.occurrences, o)
		o.author.InLast = o.author.InLast || o.entry == b.lastInput
	}

	b.creditCommits()
	b.listCommits()
	b.dropMisread()
	versions := b.groupByCode()
	all := b.findTeams(groups, versions)
	b.assignTimes()
	resolveTimeConflicts(versions)

	var attempts []*Attempt
	for _, v := range versions {
		attempts = append(attempts, v.splitIntoAttempts()...)
	}
	slices.SortStableFunc(attempts, func(x, y *Attempt) int { return x.firstEntry - y.firstEntry })
	for _, a := range attempts {
		b.assignToTeam(a)
	}

	// Code may be unreadable through no fault of the student, for example because a path is wrong. Unreadable code
	// must not replace a real attempt, so it only becomes an attempt if the team has no other. The team then shows as
	// not graded, instead of getting zero points.
	for _, o := range slices.Backward(b.occurrences) {
		if o.Failed && !slices.ContainsFunc(o.team(), func(s *Student) bool { return s.Attempts != nil }) {
			b.assignToTeam(&Attempt{
				occurrences: []*occurrence{o},
				firstEntry:  o.entry,
				submitTime:  b.newTimeReport(o.Submitted, o.Source, o.entry),
			})
		}
	}

	b.setMates(all)
	for _, s := range b.Students {
		b.dateRepackedCopies(s)
		b.matchRemainingTimes(s)
		b.dateRepackedCopies(s) // the original may have received its time only now
	}

	for _, s := range b.Students {
		s.sortAttempts()
		s.joinRepositoryTeam()
		s.markMissingCode()
		b.markUnmatchedTimes(s)
		s.markUnreadCommits()
		b.markTeam(s, groups)
		if n := len(s.Attempts); s.draft && n > 0 {
			s.assume(Draft, s.Attempts[n-1].Label)
		}
	}
}

// sortAttempts sorts s.Attempts, the oldest first. As the last tiebreaker, the student's own attempt comes after a
// teammate's.
func (s *Student) sortAttempts() {
	own := func(a *Attempt) int {
		if a.author == s {
			return 1
		}
		return 0
	}
	slices.SortStableFunc(s.Attempts, func(x, y *Attempt) int { return cmp.Or(x.firstEntry-y.firstEntry, own(x)-own(y)) })
	s.Attempts = sortBySubmission(s.Attempts)
	s.sortCopiesLast()
}

// groupByCode groups the submissions in all input files by author and code. It skips those that could not be read.
func (b *builder) groupByCode() (all []*codeVersion) {
	type key struct {
		author           *Student
		team, submission string
	}

	byKey := make(map[key][]*codeVersion)
	for _, o := range b.occurrences {
		if o.Failed {
			continue
		}

		k := key{author: o.author, submission: o.Submission}
		if o.author == nil {
			k.team = groupKey(o.ID)
		}

		i := slices.IndexFunc(byKey[k], func(v *codeVersion) bool { return o.mayRepeat(v.occurrences[0]) })
		if i < 0 {
			v := &codeVersion{}
			i = len(byKey[k])
			all = append(all, v)
			byKey[k] = append(byKey[k], v)
		}
		byKey[k][i].occurrences = append(byKey[k][i].occurrences, o)
	}
	return all
}

// mayRepeat reports whether o and old can be the same submission, downloaded twice. The caller has checked that they
// have the same submitter name and code.
func (o *occurrence) mayRepeat(old *occurrence) bool {
	if o.canvasFileID != 0 && old.canvasFileID != 0 {
		return o.canvasFileID == old.canvasFileID
	}

	// Each course section may have its own "team 1", so different groups normally mean different submissions. But the
	// same path or the same group number shows that it is one team whose members changed.
	bothOfGroups := o.author == nil && o.group != nil && old.group != nil
	otherMembers := bothOfGroups && o.group != old.group
	sameNumber := o.Number != "" && o.Number == old.Number
	return !otherMembers || o.Source == old.Source || sameNumber
}

// splitIntoAttempts returns one attempt for each time that the code was submitted.
func (v *codeVersion) splitIntoAttempts() (all []*Attempt) {
	for _, o := range v.occurrences {
		i := slices.IndexFunc(all, func(a *Attempt) bool {
			return o.reported.isKnown() && a.submitTime.at.Equal(o.reported.at)
		})
		if i < 0 {
			// No attempt has o's submission time. So o either starts a new attempt, or repeats the last one and may
			// correct its time.
			i = len(all) - 1
			if i < 0 || o.isResubmission(all[i]) {
				i = i + 1
				all = append(all, &Attempt{firstEntry: o.entry})
			}
			if o.reported.corrects(all[i].submitTime) {
				old := all[i].submitTime
				all[i].submitTime = o.reported
				if o.canvasFileID != 0 && old.isKnown() && o.reported.at.After(old.at) {
					all[i].submitTime.earlierSource = old.source
				}
			}
		}

		all[i].occurrences = append(all[i].occurrences, o)
	}
	return all
}

// isResubmission reports whether o is a new attempt, although it has the same code as the given earlier attempt.
func (o *occurrence) isResubmission(a *Attempt) bool {
	switch first := a.occurrences[0]; {
	case o.canvasFileID != 0:
		// Each upload to Canvas has a new file ID, so groupByCode already separated resubmissions.
		return false
	case o.isPinned() && first.isPinned(): // both name a Git commit
		return o.Commit != first.Commit
	case !o.reported.isKnown() || !a.submitTime.isKnown():
		// Without times, a resubmission is only visible if the file contained other code in between.
		return o.reverted
	case !o.reported.fromRoster:
		// A different time from a grade book or a download normally means a resubmission. But if a roster file
		// corrected the earlier attempt's time, the difference only means that the export still shows the uncorrected
		// time.
		return !a.submitTime.fromRoster
	case o.reported.source == a.submitTime.source && o.Source == first.Source && o.entry != first.entry:
		// The same roster file and download were passed again with another time, so the instructor edited the time.
		return o.reverted
	}
	return !o.reported.stale && o.reported.at.After(a.submitTime.at)
}

// assignToTeam sets the team and the label of an attempt, and adds it to the attempts of the members.
func (b *builder) assignToTeam(a *Attempt) {
	a.occurrence = b.primaryOccurrence(a.occurrences)
	a.Team = a.team()
	if a.group != nil && a.group.isTeam {
		a.TeamName = a.group.name
	} else if len(a.Team) > 1 && a.hasRepositoryTeam() {
		a.TeamName = a.ID
	}

	owners := a.Team
	if a.MemberCopy {
		owners = []*Student{a.author}
	}

	n := 0 // the most attempts with this code that any of the owners has
	for _, s := range owners {
		if i := slices.IndexFunc(s.Attempts, a.isTeammateCopy); i < 0 {
			s.Attempts = append(s.Attempts, a)
		} else if duplicate := s.Attempts[i]; a.supersedes(duplicate) {
			s.Attempts[i] = a
			a.submitTime = cmp.Or(a.submitTime, duplicate.submitTime)
		}

		same := 0
		for _, x := range s.Attempts {
			if x.Submission == a.Submission {
				same++
			}
		}
		n = max(n, same)

		if !s.Removed && a.occurrences[len(a.occurrences)-1].entry == b.lastInput {
			s.InLast = true
			s.LastSubmissions = append(s.LastSubmissions, a.Submission)
		}
	}

	a.Label = fmt.Sprintf("%.8s", a.Submission)
	if n > 1 {
		a.Label += "-" + strconv.Itoa(n)
	}
}

// isTeammateCopy reports whether the two attempts are the same submission, filed under the names of different
// teammates.
func (a *Attempt) isTeammateCopy(x *Attempt) bool {
	otherTime := a.submitTime.isKnown() && x.submitTime.isKnown() && !a.submitTime.at.Equal(x.submitTime.at)
	copied := a.Submission == x.Submission && a.author != x.author
	return copied && (!otherTime || a.coversWholeTeam(x.occurrence))
}

// supersedes reports whether this attempt should replace a duplicate of the same submission. It should if it adds
// information: it counts for the whole team instead of one member, or it provides the missing submission time.
func (a *Attempt) supersedes(duplicate *Attempt) bool {
	addsTime := !duplicate.submitTime.isKnown() && a.submitTime.isKnown()
	return a.coversWholeTeam(duplicate.occurrence) || addsTime
}

// coversWholeTeam compares two copies of the same code. It reports whether o counts for the whole team, and x for only
// one member.
func (o *occurrence) coversWholeTeam(x *occurrence) bool { return x.MemberCopy && !o.MemberCopy }

// Attempt returns the student's attempt with the given label, or nil. It also accepts a prefix of the code's hash with
// at least 8 digits.
func (s *Student) Attempt(label string) *Attempt {
	label = strings.ToLower(label)
	for _, fits := range []func(*Attempt) bool{
		func(a *Attempt) bool { return a.Label == label },
		func(a *Attempt) bool { return len(label) >= 8 && strings.HasPrefix(a.Submission, label) },
		func(a *Attempt) bool { return len(label) >= 8 && a.hadLabel(label) },
	} {
		if i := slices.IndexFunc(s.Attempts, fits); i >= 0 {
			return s.Attempts[i]
		}
	}
	return nil
}

// forEachCopy runs the callback for each team member who has the attempt, and passes the attempt's index in
// Student.Attempts. An attempt with the same label also matches, because some downloads contain a separate copy for
// each member.
func (a *Attempt) forEachCopy(visit func(s *Student, i int)) {
	for _, s := range a.Team {
		if i := slices.IndexFunc(s.Attempts, func(x *Attempt) bool { return x == a || x.Label == a.Label }); i >= 0 {
			visit(s, i)
		}
	}
}

// SetTime overrides the submission time for all members of the team. source names the file that provides t.
func (a *Attempt) SetTime(t time.Time, source string) {
	a.forEachCopy(func(s *Student, i int) {
		x := s.Attempts[i]
		x.submitTime = timeReport{stamp: ledger.Stamp{Time: t}, at: t, source: source, fromCourse: true}
		x.TimeApart = false
		x.Repacked = false
		s.Attempts = sortBySubmission(s.Attempts)
		delete(s.Assumptions, UnmatchedTime)
	})
}

// SetTeam moves the attempt from its current team to the given students.
func (a *Attempt) SetTeam(team []*Student) {
	a.forEachCopy(func(s *Student, i int) { s.Attempts = slices.Delete(s.Attempts, i, i+1) })

	a.Team = team
	a.TeamName = ""
	a.TeamSet = true

	for _, s := range team {
		i := slices.IndexFunc(s.Attempts, func(x *Attempt) bool { return x.firstEntry > a.firstEntry })
		if i < 0 {
			i = len(s.Attempts)
		}
		s.Attempts = sortBySubmission(slices.Insert(s.Attempts, i, a))
	}
}

// UnknownOrder reports whether x and y have different code, and neither file IDs, times nor the order of the commands
// show which is later.
func UnknownOrder(x, y *Attempt) bool {
	return compareAttempts(x, y) == 0 && x.firstEntry == y.firstEntry && x.Submission != y.Submission
}

// LastInCanvas returns the upload that Canvas shows as the student's submission, or nil. In a group assignment, this
// can be a teammate's upload. An upload is taken to belong to a group assignment if the file is not named after its
// author.
func (s *Student) LastInCanvas() *ledger.Attempt {
	all := slices.Clone(s.occurrences)
	for _, a := range s.Attempts {
		if a.hasGroupName() && s.StillIn(a) {
			all = append(all, a.occurrence)
		}
	}

	last := &occurrence{}
	for _, o := range all {
		later := o.canvasFileID > last.canvasFileID
		if o.canvasFileID == 0 || last.canvasFileID == 0 { // a submitted link has no file ID
			later = o.entry >= last.entry
		}
		if o.System == lms.Canvas && later {
			last = o
		}
	}
	return last.Attempt
}

// setCanvasMates sets Student.CanvasMates.
func (b *builder) setCanvasMates() {
	type upload struct {
		fileID     uint64
		submission string
	}
	groups := make(map[upload][]*Student)
	for _, s := range b.Students {
		if a := s.LastInCanvas(); a != nil && findCanvasFileID(a) != 0 {
			key := upload{findCanvasFileID(a), a.Submission}
			groups[key] = append(groups[key], s)
		}
	}
	for _, group := range groups {
		removed := slices.DeleteFunc(slices.Clone(group), func(s *Student) bool { return !s.Removed })
		group = append(slices.DeleteFunc(group, func(s *Student) bool { return s.Removed }), removed...)
		for _, s := range group {
			s.CanvasMates = group
		}
	}
}

// hasGroupName reports whether the submission seems to be named after a group, and not after its author.
func (o *occurrence) hasGroupName() bool {
	return o.author == nil || !Resembles(o.ID, cmp.Or(o.author.Name, o.ID))
}

// IsNamedAfterAuthor reports whether the attempt's file has the name of one student, and not that of a group.
func (a *Attempt) IsNamedAfterAuthor() bool { return !a.hasGroupName() }

// CanvasGroup returns the name of the group in the student's file from the newest download from Canvas, or "". Canvas
// names a file after a group only if it gives one grade to all members.
func (s *Student) CanvasGroup() string {
	all := slices.Clone(s.occurrences)
	for _, a := range s.Attempts {
		all = append(all, a.occurrences...)
	}
	all = slices.DeleteFunc(all, func(o *occurrence) bool { return o.canvasFileID == 0 || o.Number == "" })
	if len(all) == 0 {
		return ""
	}
	if newest := slices.MaxFunc(all, func(x, y *occurrence) int { return x.entry - y.entry }); newest.hasGroupName() {
		return newest.ID
	}
	return ""
}

// StillIn reports whether the student is still in the group that submitted an attempt.
func (s *Student) StillIn(a *Attempt) bool {
	return a.group != nil && groupKey(a.group.name) == groupKey(s.Team)
}
