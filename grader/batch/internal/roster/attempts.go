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
	"github.com/raftlab/raftlab/grader/batch/lms"
)

// An occurrence is code in one fact. Downloads repeat earlier attempts, so several offers can be one attempt.
type occurrence struct {
	*ledger.Attempt
	entry         int        // an index in builder.log, like every fact in this package
	download      string     // the hash of its file, see ledger.File.Contents
	canvasFileID  uint64     // Canvas numbers files in the order of their upload; 0 elsewhere
	reverted      bool       // its file has changed back to code that the folder already knows
	authorMention *mention   // nil if it is named after a team
	author        *Student   // the student that by means; nil if by is
	group         *group     // at the time of the fact; nil without a group, or if its name is ambiguous
	reported      timeReport // the time that its command gives it
	misreadHashes []string   // the hashes of the offers that it replaces, see dropMisread
}

// findCanvasFileID returns the highest number that Canvas gave to a file of an attempt, or 0.
func findCanvasFileID(a *ledger.Attempt) (n uint64) {
	if a.System != lms.Canvas {
		return 0
	}
	names := []string{filepath.Base(a.Path)}
	for _, f := range a.Files {
		names = append(names, path.Base(f.Path))
	}
	for _, name := range names {
		// Earlier releases took more names for Canvas's, and those attempts keep their order.
		user := cmp.Or(lms.Single(name).Number, a.Number)
		_, rest, _ := strings.Cut(name, "_"+user+"_")
		digits, _, _ := strings.Cut(rest, "_")
		k, _ := strconv.ParseUint(digits, 10, 64) // 0 if there is none
		n = max(n, k)
	}
	return n
}

// A codeVersion is the offers with the same code from the same author. It is one attempt, unless the author
// submitted it again.
type codeVersion struct{ occurrences []*occurrence }

// Attempt is code that a student or a team submitted at one time. Teammates share it.
type Attempt struct {
	*occurrence // see builder.home
	// Label names it in the course file: the beginning of the code's hash, and a number if that isn't unique.
	Label    string
	Team     []*Student // who made it; only the author without a team
	TeamName string     // "" without a team, and after SetTeam
	TeamSet  bool       // by SetTeam
	// Apart means that the time comes from another command than the code.
	Apart bool
	// FollowedUp means that a class list brought the missing time in the next input after the code, and that the
	// code came without a table, as a download from Canvas or a single file does.
	FollowedUp bool

	occurrences []*occurrence // in the order of their facts
	firstEntry  int           // the fact that brought it
	submitTime  timeReport    // zero if the time is unknown
}

// When returns the time of the submission, which is zero if it is unknown.
func (a *Attempt) When() ledger.Stamp { return a.submitTime.stamp }

// TimeSource returns the file that has the time.
func (a *Attempt) TimeSource() string { return a.submitTime.source }

// Fact returns the index of the fact that decides the attempt's team.
func (a *Attempt) Fact() int { return a.entry }

// Author returns who submitted the attempt, or nil if it carries the name of a team.
func (a *Attempt) Author() *Student { return a.author }

// compareAttempts compares when two attempts were submitted. It returns 0 if that is unknown.
func compareAttempts(a, b *Attempt) int {
	// Canvas's numbers come with the code, so they outrank the times in tables. Only the course file overrules them.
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

// sortBySubmission returns attempts in the order of their submission or, if that is unknown, of their arrival.
// It can't use an ordinary sort, because an unknown order is not transitive.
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

// buildAttempts gives the students their attempts.
func (b *builder) buildAttempts() {
	groups := b.readGroups()
	for _, o := range b.occurrences {
		if o.authorMention == nil {
			o.group = findNamedGroup(o, groups[groupKey(o.ID)])
			continue
		}
		o.author = o.authorMention.root().student
		o.group, o.author.occurrences = o.author.groupAt(o.entry), append(o.author.occurrences, o)
		o.author.InLast = o.author.InLast || o.entry == b.lastInput
	}
	b.listCommits()
	b.dropMisread()
	versions := b.groupByCode()
	all := b.findTeams(groups, versions)
	b.assignTimes()
	resolveTimeConflicts(versions)

	var attempts []*Attempt
	for _, w := range versions {
		attempts = append(attempts, w.splitIntoAttempts()...)
	}
	slices.SortStableFunc(attempts, func(x, y *Attempt) int { return x.firstEntry - y.firstEntry })
	for _, a := range attempts {
		b.assignToTeam(a)
	}
	for _, o := range slices.Backward(b.occurrences) { // a wrong path replaces no result, and is no zero
		if o.Failed && !slices.ContainsFunc(o.team(), func(s *Student) bool { return s.Attempts != nil }) {
			b.assignToTeam(&Attempt{occurrences: []*occurrence{o}, firstEntry: o.entry, submitTime: b.newTimeReport(o.Submitted, o.Source, o.entry)})
		}
	}
	b.setMates(all)
	for _, s := range b.Students {
		b.matchRemainingTimes(s)
	}
	for _, s := range b.Students {
		s.sortAttempts()
		b.markUnmatchedTimes(s)
		s.markUnreadCommits()
		b.markTeam(s, groups)
		if n := len(s.Attempts); s.draft && n > 0 {
			s.assume(Draft, s.Attempts[n-1].Label)
		}
	}
}

// sortAttempts orders the attempts. If nothing else decides, the student's own comes after a teammate's.
func (s *Student) sortAttempts() {
	own := func(a *Attempt) int {
		if a.author == s {
			return 1
		}
		return 0
	}
	slices.SortStableFunc(s.Attempts, func(x, y *Attempt) int { return cmp.Or(x.firstEntry-y.firstEntry, own(x)-own(y)) })
	s.Attempts = sortBySubmission(s.Attempts)
}

// groupByCode groups the offers that could be read.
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
		i := slices.IndexFunc(byKey[k], func(w *codeVersion) bool { return o.mayRepeat(w.occurrences[0]) })
		if i < 0 {
			w := &codeVersion{}
			i = len(byKey[k])
			all = append(all, w)
			byKey[k] = append(byKey[k], w)
		}
		byKey[k][i].occurrences = append(byKey[k][i].occurrences, o)
	}
	return all
}

// mayRepeat reports whether two offers with the same name and code can be the same submission.
func (o *occurrence) mayRepeat(old *occurrence) bool {
	if o.canvasFileID != 0 && old.canvasFileID != 0 {
		return o.canvasFileID == old.canvasFileID
	}
	// Each section may have its own "team 1", but a system's number stays with a team whose members change.
	bothOfGroups := o.author == nil && o.group != nil && old.group != nil
	otherMembers := bothOfGroups && o.group != old.group
	sameNumber := o.Number != "" && o.Number == old.Number
	return !otherMembers || o.Source == old.Source || sameNumber
}

// splitIntoAttempts splits a work by the times of its offers.
func (w *codeVersion) splitIntoAttempts() (all []*Attempt) {
	for _, o := range w.occurrences {
		i := slices.IndexFunc(all, func(a *Attempt) bool { return o.reported.isKnown() && a.submitTime.at.Equal(o.reported.at) })
		if i < 0 {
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

// isResubmission reports whether an offer is another attempt than a, although the code is the same.
func (o *occurrence) isResubmission(a *Attempt) bool {
	switch first := a.occurrences[0]; {
	case o.canvasFileID != 0: // a new upload has a new number, so groupByCode has already told them apart
		return false
	case o.isPinned() && first.isPinned():
		return o.Commit != first.Commit
	case !o.reported.isKnown() || !a.submitTime.isKnown(): // without times, only other code in between shows it
		return o.reverted
	case !o.reported.fromRoster: // a system goes on reporting the time that a class list has corrected
		return !a.submitTime.fromRoster
	case o.reported.source == a.submitTime.source && o.Source == first.Source && o.entry != first.entry: // the list was edited
		return o.reverted
	}
	return !o.reported.stale && o.reported.at.After(a.submitTime.at)
}

// assignToTeam gives an attempt its team, and adds it to the attempts of the members.
func (b *builder) assignToTeam(a *Attempt) {
	a.occurrence = b.primaryOccurrence(a.occurrences)
	a.Team = a.team()
	if a.group != nil && a.group.isTeam {
		a.TeamName = a.group.name
	}
	owners := a.Team
	if a.Own {
		owners = []*Student{a.author}
	}
	n := 0
	for _, s := range owners {
		if i := slices.IndexFunc(s.Attempts, a.isTeammateCopy); i < 0 {
			s.Attempts = append(s.Attempts, a)
		} else if duplicate := s.Attempts[i]; a.supersedes(duplicate) {
			s.Attempts[i], a.submitTime = a, cmp.Or(a.submitTime, duplicate.submitTime)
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
			s.Passed = append(s.Passed, a.Submission)
		}
	}
	a.Label = fmt.Sprintf("%.8s", a.Submission)
	if n > 1 {
		a.Label += "-" + strconv.Itoa(n)
	}
}

// isTeammateCopy reports whether x is the same submission as a, under the name of a teammate.
func (a *Attempt) isTeammateCopy(x *Attempt) bool {
	otherTime := a.submitTime.isKnown() && x.submitTime.isKnown() && !a.submitTime.at.Equal(x.submitTime.at)
	copied := a.Submission == x.Submission && a.author != x.author
	return copied && (!otherTime || a.coversWholeTeam(x.occurrence))
}

// supersedes reports whether an attempt knows more than its twin about the team or the time, and so replaces it.
func (a *Attempt) supersedes(duplicate *Attempt) bool {
	addsTime := !duplicate.submitTime.isKnown() && a.submitTime.isKnown()
	return a.coversWholeTeam(duplicate.occurrence) || addsTime
}

// coversWholeTeam reports whether o counts for a whole team, while x, which has the same code, is one member's copy.
func (o *occurrence) coversWholeTeam(x *occurrence) bool { return x.Own && !o.Own }

// Attempt returns the student's attempt with a label, or with a hash that begins with it, or nil.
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

// forEachCopy calls visit for each member of the team, with the index of the attempt. Some systems give each
// member a copy.
func (a *Attempt) forEachCopy(visit func(s *Student, i int)) {
	for _, s := range a.Team {
		if i := slices.IndexFunc(s.Attempts, func(x *Attempt) bool { return x == a || x.Label == a.Label }); i >= 0 {
			visit(s, i)
		}
	}
}

// SetTime corrects the time of an attempt, for all members of its team. source is the file that says so.
func (a *Attempt) SetTime(t time.Time, source string) {
	a.forEachCopy(func(s *Student, i int) {
		x := s.Attempts[i]
		x.submitTime = timeReport{stamp: ledger.Stamp{Time: t}, at: t, source: source, fromCourse: true}
		x.Apart = false
		s.Attempts = sortBySubmission(s.Attempts)
		delete(s.Guesses, StrayTime)
	})
}

// SetTeam corrects whom an attempt counts for.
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

// UnknownOrder reports whether nothing says which of two attempts is the later one.
func UnknownOrder(x, y *Attempt) bool {
	return compareAttempts(x, y) == 0 && x.firstEntry == y.firstEntry && x.Submission != y.Submission
}

// LastInCanvas returns the upload that Canvas shows as the student's submission, or nil. A teammate's upload
// is that only in a group assignment, whose files don't have the names of their authors.
func (s *Student) LastInCanvas() *ledger.Attempt {
	all := slices.Clone(s.occurrences)
	for _, a := range s.Attempts {
		ofGroup := a.author == nil || !Resembles(a.ID, cmp.Or(a.author.Name, a.ID))
		if ofGroup && s.StillIn(a) {
			all = append(all, a.occurrence)
		}
	}
	last := &occurrence{}
	for _, o := range all {
		later := o.canvasFileID > last.canvasFileID
		if o.canvasFileID == 0 || last.canvasFileID == 0 { // a link has no number
			later = o.entry >= last.entry
		}
		if o.System == lms.Canvas && later {
			last = o
		}
	}
	return last.Attempt
}

// StillIn reports whether the student is still in the group that submitted an attempt.
func (s *Student) StillIn(a *Attempt) bool {
	return a.group != nil && groupKey(a.group.name) == groupKey(s.Team)
}
