package roster

import (
	"cmp"
	"path/filepath"
	"slices"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/batch/lms"
	"github.com/raftlab/raftlab/grader/i18n"
)

// Most tables say when a student submitted, but not what. This file finds the code of each time:
//
//  1. assignTimes gives code the time that its download or a table of the same command has.
//  2. settle leaves a time with only one program, if several claim it.
//  3. matchRemainingTimes pairs a time without code and code without a time, if there is only one way to do so.
//
// All other times stay unknown.

// A timeReport says when something was submitted.
type timeReport struct {
	stamp         ledger.Stamp // as the file has it
	at            time.Time    // zero if nobody said
	source        string       // the file that says so
	earlierSource string       // the file that gave the same upload to Canvas an earlier time, or ""
	number        string       // of the account that it is about, or ""
	commit        string       // that it is about, or ""
	entry         int          // in which it was made
	originEntry   int          // the fact in which it was first made
	fromRoster    bool         // by a class list, which can correct a time; a system only reports one
	stale         bool         // by a table that was passed before
	fromDownload  bool         // by the download itself
	fromCourse    bool         // by the course file
}

func (b *builder) newTimeReport(stamp ledger.Stamp, source string, entry int) timeReport {
	if stamp.IsZero() {
		return timeReport{}
	}
	return timeReport{stamp: stamp, at: b.Time(stamp), source: source, entry: entry, originEntry: entry}
}

func (s timeReport) isKnown() bool { return !s.at.IsZero() }

// takesPrecedence reports whether s counts rather than another statement of the same command.
func (s timeReport) takesPrecedence(other timeReport) bool {
	if s.isKnown() && other.isKnown() && s.fromRoster != other.fromRoster {
		return s.fromRoster
	}
	return s.at.After(other.at)
}

// isForOtherAssignment reports whether a statement about the author of an offer comes from a worksheet that gives
// them another number. Moodle numbers people anew in each assignment.
func (s timeReport) isForOtherAssignment(o *occurrence) bool {
	otherNumber := s.number != "" && o.Number != "" && s.number != o.Number
	return !s.fromRoster && o.System == lms.Moodle && otherNumber
}

// mayApplyTo reports false for the time of one commit and the code of another.
func (s timeReport) mayApplyTo(o *occurrence) bool {
	return s.commit == "" || !o.isPinned() || s.commit == o.Commit
}

// corrects reports whether s counts rather than the time that an attempt has.
func (s timeReport) corrects(old timeReport) bool {
	if !s.isKnown() || !old.isKnown() {
		return s.isKnown()
	}
	// Only a new class list changes a known time, and it can't undo a later list.
	overruled := old.fromRoster && s.originEntry < old.originEntry
	return s.fromRoster && !s.stale && !overruled
}

// isTimeUsed reports whether a time is accounted for, so that it can't date another attempt.
func (s *Student) isTimeUsed(t time.Time) bool {
	return slices.ContainsFunc(s.usedTimes, t.Equal) ||
		slices.ContainsFunc(s.Attempts, func(a *Attempt) bool { return a.submitTime.at.Equal(t) })
}

// reportedTime returns the statement about a student that counts in a fact. number, if not "", chooses among accounts.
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
		// Last week's table may be passed again next to this week's. Its time must not date the new code.
		aboutEarlierCode := st.stale && s.occurrences != nil && s.occurrences[0].entry <= st.originEntry
		if !(anyFresh && aboutEarlierCode) && st.takesPrecedence(best) {
			best = st
		}
	}
	return best
}

// assignTimes sets the claims of the offers. Tables have the time of an author's last submission.
func (b *builder) assignTimes() {
	type key struct {
		fact   int
		author *Student
		group  *group
	}
	var keys []key
	together := make(map[key][]*Attempt)
	for _, o := range b.occurrences {
		k := key{fact: o.entry, author: o.author}
		if o.author == nil {
			k.group = o.group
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
			next := slices.IndexFunc(all[i+1:], func(x *Attempt) bool { return x.Number == a.Number || x.Number == "" || a.Number == "" })
			if next < 0 {
				a.assignTableTime()
			} else if x := all[i+1+next]; compareAttempts(a, x) == 0 && a.Submission != x.Submission && k.fact == b.lastInput && !(a.isPinned() && x.isPinned()) {
				b.Twice = i18n.Errorf(
					"%q has two submissions, %s and %s. Remove one, or use a CSV file that names the right one",
					"%q 有两份提交：%s 和 %s。请删除一份，或用 CSV 文件指定其中一份", a.ID, a.Path, x.Path)
			}
			for _, s := range a.team() {
				s.usedTimes = append(s.usedTimes, a.reported.at)
			}
		}
	}
}

// timeInSource returns the time that the file of an offer gives it.
func (b *builder) timeInSource(o *occurrence) timeReport {
	st := b.newTimeReport(o.Submitted, o.Source, o.entry)
	if !st.isKnown() {
		return st
	}
	for _, t := range b.inputTables {
		// A file with code and a table counts as a class list with paths. Downloads from Gradescope and
		// Blackboard, and an imported batch.json, can have both too, but they only report times.
		sameFile := t.entry == o.entry && t.Source == o.Source
		reports := o.System == lms.Gradescope || o.System == lms.Blackboard || isImported(b.log[o.entry])
		if sameFile && !reports {
			st.fromRoster = true
			st.stale = !t.fresh
		}
	}
	st.fromDownload = !st.fromRoster
	return st
}

// assignTableTime gives an offer the time of its author in the tables of its fact. A team has one time, so
// the row of a member who submitted nothing will do.
func (o *occurrence) assignTableTime() {
	var st timeReport
	var members []*Student
	for _, s := range o.team() {
		if s == o.author || !slices.ContainsFunc(s.occurrences, func(x *occurrence) bool { return x.entry == o.entry && !x.Failed }) {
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
	for _, s := range members {
		for _, x := range s.times {
			if overruled := !x.fromRoster && (o.reported.fromRoster || o.reported.fromDownload); x.entry == o.entry && (overruled || s != o.author) {
				s.usedTimes = append(s.usedTimes, x.at)
			}
		}
	}
}

// resolveTimeConflicts takes a time away from code if other code of the same team has a better claim to it. That happens
// if a download is passed with the table of another week.
func resolveTimeConflicts(versions []*codeVersion) {
	type studentTime struct {
		student *Student
		unix    int64
	}
	type claim struct {
		*codeVersion
		*occurrence
	}
	var contested [][]claim
	claims := make(map[studentTime][]claim)
	var keys []studentTime
	for _, w := range versions {
		for _, o := range w.occurrences {
			if !o.reported.isKnown() {
				continue
			}
			for _, s := range o.team() {
				m := studentTime{s, o.reported.at.Unix()}
				if claims[m] == nil {
					keys = append(keys, m)
				}
				claims[m] = append(claims[m], claim{w, o})
			}
		}
	}
	for _, m := range keys {
		if all := claims[m]; slices.ContainsFunc(all, func(c claim) bool { return c.Submission != all[0].Submission }) {
			contested = append(contested, all)
		}
	}
	// drop removes the claims that lose against a rival, and reports whether there were any.
	drop := func(loses func(c, rival claim) bool) (changed bool) {
		for _, all := range contested {
			for _, c := range all {
				beaten := slices.ContainsFunc(all, func(r claim) bool { return r.Submission != c.Submission && r.reported.isKnown() && loses(c, r) })
				if c.reported.isKnown() && !c.reported.fromDownload && beaten {
					c.occurrence.reported = timeReport{}
					changed = true
				}
			}
		}
		return changed
	}
	hasOtherTime := func(c claim) bool {
		return slices.ContainsFunc(c.occurrences, func(o *occurrence) bool { return o.reported.isKnown() && !o.reported.at.Equal(c.reported.at) })
	}
	// Code that has another time loses to code that has only this one. Each loss can decide another contest.
	for drop(func(c, rival claim) bool { return hasOtherTime(c) && !hasOtherTime(rival) }) {
	}
	drop(func(c, rival claim) bool {
		// Among the rest of an author's code, the first claim wins.
		first := slices.IndexFunc(c.occurrences, func(o *occurrence) bool { return o.reported.at.Equal(c.reported.at) })
		return c.author == rival.author && first >= 0 && rival.entry < c.occurrences[first].entry
	})
}

// unmatchedTimes returns the statements about a student that belong to no code so far, each time once.
func (s *Student) unmatchedTimes() (all []timeReport) {
	for _, st := range s.times {
		overruled := !st.fromRoster && s.reportedTime(st.entry, st.number).fromRoster
		if !overruled && !s.isTimeUsed(st.at) && !slices.ContainsFunc(all, func(x timeReport) bool { return x.at.Equal(st.at) }) {
			all = append(all, st)
		}
	}
	return all
}

// matchRemainingTimes dates a student's attempts with the times that came in other commands.
func (b *builder) matchRemainingTimes(s *Student) {
	unmatched := s.unmatchedTimes()
	if unmatched == nil {
		return
	}
	// candidates returns the attempts up to a fact that the student's row can be about.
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
			a.submitTime, a.Apart = st, true
		}
	}
	// Go through the facts in order, so that later files can't make an earlier match ambiguous.
	for entry := range b.log {
		undated := slices.DeleteFunc(candidates(entry), func(a *Attempt) bool { return a.submitTime.isKnown() })
		for _, a := range undated {
			times := slices.DeleteFunc(slices.Clone(unmatched), func(st timeReport) bool { return st.entry > entry || s.isTimeUsed(st.at) || !s.timeFits(a, st) })
			if len(times) == 1 && !slices.ContainsFunc(undated, func(x *Attempt) bool { return x != a && s.timeFits(x, times[0]) }) {
				use(a, times[0])
			}
		}
	}
	for _, st := range unmatched { // a class list corrects the time of the only attempt
		all := sortBySubmission(candidates(st.entry))
		n := len(all)
		hasTarget := n == 1 || correctsLastAttempt(b.log[st.entry], st, all)
		if st.fromRoster && !s.isTimeUsed(st.at) && hasTarget && st.mayApplyTo(all[n-1].occurrence) && !b.isAboutMissingCode(st, all[n-1]) {
			use(all[n-1], st)
		}
	}
}

// isFollowUp reports whether a time makes an attempt FollowedUp.
func (b *builder) isFollowUp(st timeReport, a *Attempt) bool {
	if !st.fromRoster || st.stale || st.entry <= a.firstEntry || b.commands[st.entry].newCode || b.log[st.entry].DownloadWithdrawn {
		return false
	}

	hasNoTable := a.System == lms.Canvas || filepath.Base(a.Source) == a.FileName()
	inputBetween := slices.ContainsFunc(b.log[a.firstEntry+1:st.entry], func(f *ledger.Entry) bool { return f.Input != nil })
	return hasNoTable && !inputBetween
}

// isAboutMissingCode reports whether a time is later than that of an attempt, and came with a download that lacks
// the code for it. Then it belongs to another submission, and corrects nothing.
func (b *builder) isAboutMissingCode(st timeReport, a *Attempt) bool {
	withDownload := b.commands[st.entry].newCode || b.log[st.entry].DownloadWithdrawn
	return withDownload && a.submitTime.isKnown() && st.at.After(a.submitTime.at)
}

// timeFits reports whether a time keeps an attempt in its place among the others of its author.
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

// markUnmatchedTimes marks the times that are left over. The attempts are in order.
func (b *builder) markUnmatchedTimes(s *Student) {
	for _, st := range s.unmatchedTimes() {
		// The next export may have the same name, and a confirmation must not cover its time.
		n, about := len(s.Attempts), filepath.Base(st.source)+", "+st.at.Format("2006-01-02 15:04")
		switch {
		case n > 0 && s.Attempts[n-1].Failed:
		case !st.fromRoster && s.allAttemptsBefore(st.at):
			s.assume(Outdated, about)
		case st.fromRoster || st.entry == b.lastInput: // a worksheet may know of an attempt that was never downloaded
			s.assume(StrayTime, about+s.formatTeamWithoutCode(st.entry))
		}
	}
}

// formatTeamWithoutCode names the student's team at the time of a fact and its list, if it has no attempt.
func (s *Student) formatTeamWithoutCode(entry int) string {
	g := s.groupAt(entry)
	if g == nil || !g.isTeam || g.rosterFile == nil || slices.ContainsFunc(s.Attempts, func(a *Attempt) bool { return a.group == g }) {
		return ""
	}
	return "; " + filepath.Base(g.rosterFile.Source) + ": " + g.name
}

// allAttemptsBefore reports whether the student has no attempt, or the last one is known to be earlier than t.
func (s *Student) allAttemptsBefore(t time.Time) bool {
	if len(s.Attempts) == 0 {
		return true
	}
	last := s.Attempts[len(s.Attempts)-1].submitTime
	return last.isKnown() && t.After(last.at)
}

// Redated names an attempt whose code had an earlier time, or returns "". Either two tables disagree about
// one upload to Canvas, or only a table says that the last attempt was submitted again.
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
