package roster

import (
	"cmp"
	"path/filepath"
	"slices"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/internal/i18n"
)

// This file matches submission times to code. The code comes in "downloads", which are archives or folders. The times
// mostly come in "tables", spreadsheets that say when a student submitted, but not which code. An "attempt" is one
// submission, and an "occurrence" is its appearance in the files of one "grade batch" command. Each command has an
// entry in the ledger, and is identified by that entry's index. The matching has three phases:
//
//  1. assignTimes gives each occurrence the time from its download, or from a table of the same command.
//  2. resolveTimeConflicts picks one version of the code if several versions received the same time.
//  3. matchRemainingTimes pairs leftover times with attempts that lack a time, if the pairing is unambiguous.
//
// Any other attempt has an unknown time. A learning management system (LMS) such as Moodle only reports times,
// whereas a roster file, which the instructor can edit, can also correct them.

// A timeReport is a submission time together with its origin. The zero value means that the time is unknown.
type timeReport struct {
	stamp         ledger.Stamp // the time as written in the file
	at            time.Time    // the same time with its zone resolved; zero if unknown
	source        string       // the file that contains the time
	earlierSource string       // a file that gave the same Canvas upload an earlier time, or ""
	number        string       // the LMS user number in the same row, or ""
	status        MoodleStatus // the status in the same row of a worksheet
	commit        string       // the Git commit that was submitted at this time, or ""
	repository    string       // the commit's ledger.Commit.Repository
	cloned        bool         // a clone in the same command has the repository's name
	entry         int          // the index of the ledger entry that contains the source file
	originEntry   int          // the index of the entry that introduced or corrected this time
	fromRoster    bool         // the source is a roster file
	stale         bool         // the source is a spreadsheet that an earlier command already passed
	fromDownload  bool         // the source is the archive or folder that contains the code
	fromCourse    bool         // the source is the course file
}

func (b *builder) newTimeReport(stamp ledger.Stamp, source string, entry int) timeReport {
	if stamp.IsZero() {
		return timeReport{}
	}
	return timeReport{stamp: stamp, at: b.Time(stamp), source: source, entry: entry, originEntry: entry}
}

func (s timeReport) isKnown() bool { return !s.at.IsZero() }

// takesPrecedence reports whether s wins over `other`, if the files of one command give a student two submission
// times. The instructor's roster file wins over a system such as Moodle. Otherwise the later time wins.
func (s timeReport) takesPrecedence(other timeReport) bool {
	if s.isKnown() && other.isKnown() && s.fromRoster != other.fromRoster {
		return s.fromRoster
	}
	return s.at.After(other.at)
}

// isForOtherAssignment reports whether the time s and the submission o, which belong to the same student, come from
// different Moodle assignments. It can tell because Moodle gives a student a different number in each assignment.
func (s timeReport) isForOtherAssignment(o *occurrence) bool {
	otherNumber := s.number != "" && o.Number != "" && s.number != o.Number
	return !s.fromRoster && o.System == lms.Moodle && otherNumber
}

// mayApplyTo reports whether s can be the time of the submission o. It can't if the two refer to different Git
// commits or repositories.
func (s timeReport) mayApplyTo(o *occurrence) bool {
	return (s.commit == "" || !o.isPinned() || s.commit == o.Commit) && !s.isForOtherRepository(o)
}

// isForOtherRepository reports whether s is known to be about another repository than the one that o was read from.
func (s timeReport) isForOtherRepository(o *occurrence) bool {
	return s.repository != "" && o.repository != "" && s.repository != o.repository
}

// corrects reports whether s should replace an attempt's old submission time.
func (s timeReport) corrects(old timeReport) bool {
	if !s.isKnown() || !old.isKnown() {
		return s.isKnown()
	}

	// Only a roster file can change a known time. It must not be a file that was merely passed again, or be older than
	// the roster file that set the time.
	overruled := old.fromRoster && s.originEntry < old.originEntry
	return s.fromRoster && !s.stale && !overruled
}

// isTimeUsed reports whether the time t was already assigned to one of the student's submissions, or was overridden by
// another file. No other submission can get it then.
func (s *Student) isTimeUsed(t time.Time) bool {
	return slices.ContainsFunc(s.usedTimes, t.Equal) ||
		slices.ContainsFunc(s.Attempts, func(a *Attempt) bool { return a.submitTime.at.Equal(t) })
}

// reportedTime returns the student's submission time according to the spreadsheets in one ledger entry, or the zero
// value. If the student has several accounts, a nonempty user number selects one of them.
func (s *Student) reportedTime(entry int, number string) (best timeReport) {
	var all []timeReport
	for _, st := range s.times {
		if st.entry == entry {
			all = append(all, st)
		}
	}

	if number != "" && slices.ContainsFunc(all, func(st timeReport) bool { return st.number == number }) {
		all = slices.DeleteFunc(all, func(st timeReport) bool { return st.number != number && st.number != "" })
	}

	anyFresh := slices.ContainsFunc(all, func(st timeReport) bool { return !st.stale })
	for _, st := range all {
		// The instructor may pass last week's spreadsheet again, together with this week's. Last week's time must not
		// be applied to the new code.
		aboutEarlierCode := st.stale && len(s.occurrences) > 0 && s.occurrences[0].entry <= st.originEntry
		if !(anyFresh && aboutEarlierCode) && st.takesPrecedence(best) {
			best = st
		}
	}
	return best
}

// assignTimes gives each submission a time (occurrence.reported), using only the files that were passed in the same
// command. A spreadsheet shows only the time of an author's last submission. So if a command contains several
// submissions by one author, only the last one gets that time.
func (b *builder) assignTimes() {
	type key struct {
		entry  int
		author *Student
		group  *group
		clone  string // the name of a team's clone, if no roster names that team
	}

	// Group the submissions by command and submitter. Wrap each in a temporary Attempt, which sortBySubmission needs.
	var keys []key
	together := make(map[key][]*Attempt)
	for _, o := range b.occurrences {
		k := key{entry: o.entry, author: o.author}
		if o.author == nil {
			k.group = o.group
		}
		if o.author == nil && o.group == nil {
			k.clone = o.ID
		}
		if o.Failed || o.team() == nil {
			continue
		}

		o.reported = b.timeInSource(o)
		o.assignCommitTime()
		if together[k] == nil {
			keys = append(keys, k)
		}
		together[k] = append(together[k], &Attempt{occurrence: o, submitTime: o.reported})
	}

	for _, k := range keys {
		all := sortBySubmission(together[k])
		for i, a := range all {
			// Look for a later submission from the same LMS account.
			next := slices.IndexFunc(all[i+1:], func(x *Attempt) bool {
				return x.Number == a.Number || x.Number == "" || a.Number == ""
			})
			if next < 0 {
				a.assignTableTime()
			} else {
				x := all[i+1+next]
				unordered := compareAttempts(a, x) == 0 && a.Submission != x.Submission
				bothPinned := a.isPinned() && x.isPinned()
				if unordered && k.entry == b.lastInput && !bothPinned {
					b.DuplicateErr = i18n.Errorf(
						"%q has two submissions, %s and %s. Remove one, or use a CSV file that names the right one",
						"%q 有两份提交：%s 和 %s。请删除一份，或用 CSV 文件指定其中一份", a.ID, a.Path, x.Path)
				}
			}

			for _, s := range a.team() {
				s.usedTimes = append(s.usedTimes, a.reported.at)
			}
		}
	}
}

// timeInSource returns the time of the submission o according to the file that o itself came from, or the zero value.
func (b *builder) timeInSource(o *occurrence) timeReport {
	st := b.newTimeReport(o.Submitted, o.Source, o.entry)
	if !st.isKnown() {
		return st
	}

	for _, t := range b.inputTables {
		// If one file provides both code and rows about students, it is normally the instructor's roster file with a
		// column of paths. Its times can then override other times. Downloads from Gradescope and Blackboard and an
		// imported batch.json also provide both, but their times override nothing.
		sameFile := t.entry == o.entry && t.Source == o.Source
		reports := o.System == lms.Gradescope || o.System == lms.Blackboard || b.log[o.entry].Rules().GeneratedTables
		if sameFile && !reports {
			st.fromRoster = true
			st.stale = !t.fresh
		}
	}
	st.fromDownload = !st.fromRoster
	return st
}

// assignTableTime gives the submission o the time that the spreadsheets of the same command list for its author. If
// they list none, it uses the time of a teammate who submitted no code in this command.
func (o *occurrence) assignTableTime() {
	var st timeReport
	var members []*Student
	for _, s := range o.team() {
		submitted := slices.ContainsFunc(s.occurrences, func(x *occurrence) bool {
			return x.entry == o.entry && !x.Failed
		})
		if s == o.author || !submitted {
			members = append(members, s)
			if s.reportedTime(o.entry, "").takesPrecedence(st) {
				st = s.reportedTime(o.entry, "")
			}
		}
	}

	if o.author != nil {
		own := o.author.reportedTime(o.entry, o.Number)
		st = cmp.Or(own, st)
		if own.isForOtherAssignment(o) {
			st = timeReport{}
		}
	}
	if st.mayApplyTo(o) && (st.fromRoster || !o.reported.isKnown()) {
		o.reported = st
	}

	// The teammates' times, and any times that were just overridden, describe this same submission. Mark them as used,
	// so that they aren't assigned to another submission.
	for _, s := range members {
		for _, x := range s.times {
			overruled := !x.fromRoster && (o.reported.fromRoster || o.reported.fromDownload)
			if x.entry == o.entry && (overruled || s != o.author) {
				s.usedTimes = append(s.usedTimes, x.at)
			}
		}
	}
}

// resolveTimeConflicts handles different versions of a team's code that received the same submission time. That
// happens if the instructor passes one week's code with another week's spreadsheet. The most likely version keeps the
// time, and the others get an unknown time. A time that came in the same download as the code is always kept.
func resolveTimeConflicts(versions []*codeVersion) {
	type studentTime struct {
		student *Student
		unix    int64
	}
	// A claim says that one command assigned a submission time (occurrence.reported) to this version of the code.
	type claim struct {
		*codeVersion
		*occurrence
	}

	var contested [][]claim // one list for each time that different versions of code claim
	claims := make(map[studentTime][]claim)
	var keys []studentTime
	for _, v := range versions {
		for _, o := range v.occurrences {
			if !o.reported.isKnown() {
				continue
			}
			for _, s := range o.team() {
				key := studentTime{s, o.reported.at.Unix()}
				if claims[key] == nil {
					keys = append(keys, key)
				}
				claims[key] = append(claims[key], claim{v, o})
			}
		}
	}

	for _, key := range keys {
		if all := claims[key]; slices.ContainsFunc(all, func(c claim) bool { return c.Submission != all[0].Submission }) {
			contested = append(contested, all)
		}
	}

	// drop compares the versions of code that got the same time. It clears the time of c if loses(c, rival) is true
	// for some other version. It reports whether it cleared any.
	drop := func(loses func(c, rival claim) bool) (changed bool) {
		for _, all := range contested {
			for _, c := range all {
				beaten := slices.ContainsFunc(all, func(r claim) bool {
					return r.Submission != c.Submission && r.reported.isKnown() && loses(c, r)
				})
				if c.reported.isKnown() && !c.reported.fromDownload && beaten {
					c.occurrence.reported = timeReport{}
					changed = true
				}
			}
		}
		return changed
	}

	hasOtherTime := func(c claim) bool {
		return slices.ContainsFunc(c.occurrences, func(o *occurrence) bool {
			return o.reported.isKnown() && !o.reported.at.Equal(c.reported.at)
		})
	}
	// Suppose that versions A and B both got 10:00, but another command gave A 12:00. Then 10:00 goes to B, which has
	// no alternative. Repeat until nothing changes, because clearing one time can decide another conflict.
	for drop(func(c, rival claim) bool { return hasOtherTime(c) && !hasOtherTime(rival) }) {
	}

	drop(func(c, rival claim) bool {
		// In the remaining conflicts between one author's versions, the version that received the time first keeps it.
		first := slices.IndexFunc(c.occurrences, func(o *occurrence) bool { return o.reported.at.Equal(c.reported.at) })
		return c.author == rival.author && first >= 0 && rival.entry < c.occurrences[first].entry
	})
}

// unmatchedTimes returns the student's submission times that aren't assigned to any code yet, without duplicates.
func (s *Student) unmatchedTimes() (all []timeReport) {
	for _, st := range s.times {
		overruled := !st.fromRoster && s.reportedTime(st.entry, st.number).fromRoster
		sameTime := func(x timeReport) bool { return x.at.Equal(st.at) }
		if !overruled && !s.isTimeUsed(st.at) && !slices.ContainsFunc(all, sameTime) {
			all = append(all, st)
		}
	}
	return all
}

// matchRemainingTimes handles the case that the instructor passed the code in one command, and its submission time in
// another. It tries to find a submission for each of the student's unassigned times.
func (b *builder) matchRemainingTimes(s *Student) {
	unmatched := s.unmatchedTimes()
	if unmatched == nil {
		return
	}

	// candidates returns the submissions, up to the given ledger entry, that the student's times can refer to. A
	// teammate's submission is excluded if the spreadsheets list separate times for that teammate.
	candidates := func(entry int) []*Attempt {
		return slices.DeleteFunc(slices.Clone(s.Attempts), func(a *Attempt) bool {
			datedByMate := a.author != nil && a.author != s && a.author.times != nil
			return a.firstEntry > entry || datedByMate
		})
	}

	use := func(a *Attempt, st timeReport) {
		for _, m := range a.Team {
			m.usedTimes = append(m.usedTimes, st.at, a.submitTime.at)
		}
		if st.corrects(a.submitTime) {
			a.FollowedUp = !a.submitTime.isKnown() && b.isFollowUp(st, a)
			a.submitTime = st
			a.TimeApart = true
		}
	}

	// Assign a time to a submission that has none, if neither of them has another possible match. Go through the
	// ledger entries in order, so that later files can't make an earlier match ambiguous.
	for entry := range b.log {
		undated := slices.DeleteFunc(candidates(entry), func(a *Attempt) bool { return a.submitTime.isKnown() })
		for _, a := range undated {
			times := slices.DeleteFunc(slices.Clone(unmatched), func(st timeReport) bool {
				return st.entry > entry || s.isTimeUsed(st.at) || !s.timeFits(a, st)
			})
			alsoFits := func(x *Attempt) bool { return x != a && s.timeFits(x, times[0]) }
			if len(times) == 1 && !slices.ContainsFunc(undated, alsoFits) {
				use(a, times[0])
			}
		}
	}

	// If the student submitted only once, a leftover time in a roster file must be meant to correct the time of that
	// submission.
	for _, st := range unmatched {
		all := sortBySubmission(candidates(st.entry))
		n := len(all)
		staysLast := n > 1 && st.at.After(all[n-2].submitTime.at)
		hasTarget := n == 1 || (staysLast && b.log[st.entry].Rules().CorrectsLastAttempt)
		mayCorrect := st.fromRoster && !s.isTimeUsed(st.at) && hasTarget
		if mayCorrect && st.mayApplyTo(all[n-1].occurrence) && !b.isAboutMissingCode(st, all[n-1]) {
			use(all[n-1], st)
		}
	}
}

// isFollowUp reports whether the submission came without a time, and the instructor supplied the time st right
// afterwards: in a roster file, with no other input files in between.
func (b *builder) isFollowUp(st timeReport, a *Attempt) bool {
	fromLaterRoster := st.fromRoster && !st.stale && st.entry > a.firstEntry
	if !fromLaterRoster || b.commands[st.entry].newCode || b.log[st.entry].DownloadWithdrawn {
		return false
	}

	hasNoTable := a.System == lms.Canvas || filepath.Base(a.Source) == a.FileName()
	hasInput := func(e *ledger.Entry) bool { return e.Input != nil }
	inputBetween := slices.ContainsFunc(b.log[a.firstEntry+1:st.entry], hasInput)
	return hasNoTable && !inputBetween
}

// isAboutMissingCode reports whether the time st belongs to a newer submission whose code is missing, rather than
// correcting the time of `a`. It assumes so if st is later than a's time, and the command that passed st also passed
// code that was new or was withdrawn later.
func (b *builder) isAboutMissingCode(st timeReport, a *Attempt) bool {
	withDownload := b.commands[st.entry].newCode || b.log[st.entry].DownloadWithdrawn
	return withDownload && a.submitTime.isKnown() && st.at.After(a.submitTime.at)
}

// timeFits reports whether st can be the submission time of the given attempt. The time must agree with the known
// order of the author's attempts.
func (s *Student) timeFits(a *Attempt, st timeReport) bool {
	if !st.mayApplyTo(a.occurrence) || (a.author == s && st.isForOtherAssignment(a.occurrence)) {
		return false
	}

	return !slices.ContainsFunc(s.Attempts, func(x *Attempt) bool {
		place := cmp.Or(compareAttempts(a, x), cmp.Compare(a.firstEntry, x.firstEntry))
		ordered := x.author == a.author && x.submitTime.isKnown() && place != 0
		return ordered && place != st.at.Compare(x.submitTime.at)
	})
}

// markUnmatchedTimes warns the instructor, through s.assume, about times that fit none of the student's submissions.
// s.Attempts must be sorted.
func (b *builder) markUnmatchedTimes(s *Student) {
	for _, st := range s.unmatchedTimes() {
		n := len(s.Attempts)
		// The instructor's confirmation of a warning is stored with this text, so include the time. Otherwise the
		// confirmation would also cover a different time in a later export with the same file name.
		about := filepath.Base(st.source) + ", " + st.at.Format("2006-01-02 15:04")
		switch {
		case n > 0 && s.Attempts[n-1].Failed: // the unreadable file is reported instead
		case !st.fromRoster && s.allAttemptsBefore(st.at):
			s.assume(Outdated, about)
		case st.fromRoster || st.entry == b.lastInput:
			// Don't warn about the grade books of earlier commands. They may list a submission that the instructor
			// never downloaded.
			s.assume(UnmatchedTime, about+s.formatTeamWithoutCode(st.entry))
		}
	}
}

// formatTeamWithoutCode returns a suffix such as "; teams.csv: Team 3" if a roster file put the student into a team
// that submitted nothing. Otherwise it returns "". It checks the student's team as of the given ledger entry.
func (s *Student) formatTeamWithoutCode(entry int) string {
	g := s.groupAt(entry)
	ofGroup := func(a *Attempt) bool { return a.group == g }
	if g == nil || !g.isTeam || g.rosterFile == nil || slices.ContainsFunc(s.Attempts, ofGroup) {
		return ""
	}
	return "; " + filepath.Base(g.rosterFile.Source) + ": " + g.name
}

// allAttemptsBefore reports whether the student submitted nothing, or is known to have last submitted before t.
func (s *Student) allAttemptsBefore(t time.Time) bool {
	if len(s.Attempts) == 0 {
		return true
	}
	last := s.Attempts[len(s.Attempts)-1].submitTime
	return last.isKnown() && t.After(last.at)
}

// Redated describes a submission that got a later time although its code didn't change, or returns "". There are two
// cases: two spreadsheets give different times for one upload to Canvas, or only a spreadsheet suggests that the
// student submitted the same code again.
func (s *Student) Redated() string {
	for _, a := range slices.Backward(s.Attempts) {
		if a.submitTime.earlierSource != "" {
			return a.Label + ", " + filepath.Base(a.submitTime.earlierSource) + " → " + filepath.Base(a.submitTime.source)
		}
	}

	n := len(s.Attempts)
	if n < 2 {
		return ""
	}

	last := s.Attempts[n-1]
	before := s.Attempts[n-2]
	datedByTable := last.submitTime.isKnown() && !last.submitTime.fromDownload && !last.submitTime.fromCourse
	if last.Submission == before.Submission && last.canvasFileID == 0 && datedByTable {
		return last.Label
	}
	return ""
}
