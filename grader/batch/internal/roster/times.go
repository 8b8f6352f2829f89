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
//  1. claimTimes gives code the time that its download or a table of the same command has.
//  2. settle leaves a time with only one program, if several claim it.
//  3. matchLooseTimes pairs a time without code and code without a time, if there is only one way to do so.
//
// All other times stay unknown.

// A statement says when something was submitted.
type statement struct {
	stamp  ledger.Stamp // as the file has it
	at     time.Time    // zero if nobody said
	source string       // the file that says so
	delays string       // the file that gave the same upload to Canvas an earlier time, or ""
	number string       // of the account that it is about, or ""
	commit string       // that it is about, or ""
	fact   int          // in which it was made
	since  int          // the fact in which it was first made
	listed bool         // by a class list, which can correct a time; a system only reports one
	stale  bool         // by a table that was passed before
	firm   bool         // by the download itself
	final  bool         // by the course file
}

func (b *builder) statement(stamp ledger.Stamp, source string, fact int) statement {
	if stamp.IsZero() {
		return statement{}
	}
	return statement{stamp: stamp, at: b.Time(stamp), source: source, fact: fact, since: fact}
}

func (s statement) known() bool { return !s.at.IsZero() }

// beats reports whether s counts rather than another statement of the same command.
func (s statement) beats(other statement) bool {
	if s.known() && other.known() && s.listed != other.listed {
		return s.listed
	}
	return s.at.After(other.at)
}

// ofOtherAssignment reports whether a statement about the author of an offer comes from a worksheet that gives
// them another number. Moodle numbers people anew in each assignment.
func (s statement) ofOtherAssignment(o *offer) bool {
	otherNumber := s.number != "" && o.Number != "" && s.number != o.Number
	return !s.listed && o.System == lms.Moodle && otherNumber
}

// mayDate reports false for the time of one commit and the code of another.
func (s statement) mayDate(o *offer) bool {
	return s.commit == "" || !o.pinned() || s.commit == o.Commit
}

// corrects reports whether s counts rather than the time that an attempt has.
func (s statement) corrects(old statement) bool {
	if !s.known() || !old.known() {
		return s.known()
	}
	// Only a new class list changes a known time, and it can't undo a later list.
	overruled := old.listed && s.since < old.since
	return s.listed && !s.stale && !overruled
}

// explains reports whether a time is accounted for, so that it can't date another attempt.
func (s *Student) explains(t time.Time) bool {
	return slices.ContainsFunc(s.explained, t.Equal) ||
		slices.ContainsFunc(s.Attempts, func(a *Attempt) bool { return a.when.at.Equal(t) })
}

// said returns the statement about a student that counts in a fact. number, if not "", chooses among accounts.
func (s *Student) said(fact int, number string) (best statement) {
	var all []statement
	for _, st := range s.times {
		if st.fact == fact {
			all = append(all, st)
		}
	}
	if number != "" && slices.ContainsFunc(all, func(st statement) bool { return st.number == number }) {
		all = slices.DeleteFunc(all, func(st statement) bool { return st.number != number && st.number != "" })
	}
	anyFresh := slices.ContainsFunc(all, func(st statement) bool { return !st.stale })
	for _, st := range all {
		// Last week's table may be passed again next to this week's. Its time must not date the new code.
		aboutEarlierCode := st.stale && s.offers != nil && s.offers[0].fact <= st.since
		if !(anyFresh && aboutEarlierCode) && st.beats(best) {
			best = st
		}
	}
	return best
}

// claimTimes sets the claims of the offers. Tables have the time of an author's last submission.
func (b *builder) claimTimes() {
	type key struct {
		fact   int
		author *Student
		group  *group
	}
	var keys []key
	together := make(map[key][]*Attempt)
	for _, o := range b.offers {
		k := key{fact: o.fact, author: o.author}
		if o.author == nil {
			k.group = o.group
		}
		if o.Failed || o.team() == nil {
			continue
		}
		o.claim = b.ownTime(o)
		o.claimCommitTime()
		if together[k] == nil {
			keys = append(keys, k)
		}
		together[k] = append(together[k], &Attempt{offer: o, when: o.claim})
	}
	for _, k := range keys {
		all := sorted(together[k])
		for i, a := range all {
			next := slices.IndexFunc(all[i+1:], func(x *Attempt) bool { return x.Number == a.Number || x.Number == "" || a.Number == "" })
			if next < 0 {
				a.claimTableTime()
			} else if x := all[i+1+next]; order(a, x) == 0 && a.Submission != x.Submission && k.fact == b.last && !(a.pinned() && x.pinned()) {
				b.Twice = i18n.Errorf(
					"%q has two submissions, %s and %s. Remove one, or use a CSV file that names the right one",
					"%q 有两份提交：%s 和 %s。请删除一份，或用 CSV 文件指定其中一份", a.ID, a.Path, x.Path)
			}
			for _, s := range a.team() {
				s.explained = append(s.explained, a.claim.at)
			}
		}
	}
}

// ownTime returns the time that the file of an offer gives it.
func (b *builder) ownTime(o *offer) statement {
	st := b.statement(o.Submitted, o.Source, o.fact)
	if !st.known() {
		return st
	}
	for _, t := range b.sheets {
		// A file with code and a table counts as a class list with paths. Downloads from Gradescope and
		// Blackboard, and an imported batch.json, can have both too, but they only report times.
		sameFile := t.fact == o.fact && t.Source == o.Source
		reports := o.System == lms.Gradescope || o.System == lms.Blackboard || imported(b.log[o.fact])
		if sameFile && !reports {
			st.listed = true
			st.stale = !t.fresh
		}
	}
	st.firm = !st.listed
	return st
}

// claimTableTime gives an offer the time of its author in the tables of its fact. A team has one time, so
// the row of a member who submitted nothing will do.
func (o *offer) claimTableTime() {
	var st statement
	var about []*Student
	for _, s := range o.team() {
		if s == o.author || !slices.ContainsFunc(s.offers, func(x *offer) bool { return x.fact == o.fact && !x.Failed }) {
			about = append(about, s)
			if s.said(o.fact, "").beats(st) {
				st = s.said(o.fact, "")
			}
		}
	}
	if o.author != nil {
		own := o.author.said(o.fact, o.Number)
		st = cmp.Or(own, st)
		if own.ofOtherAssignment(o) {
			st = statement{}
		}
	}
	if st.mayDate(o) && (st.listed || !o.claim.known()) {
		o.claim = st
	}
	for _, s := range about {
		for _, x := range s.times {
			if overruled := !x.listed && (o.claim.listed || o.claim.firm); x.fact == o.fact && (overruled || s != o.author) {
				s.explained = append(s.explained, x.at)
			}
		}
	}
}

// settle takes a time away from code if other code of the same team has a better claim to it. That happens
// if a download is passed with the table of another week.
func settle(works []*work) {
	type moment struct {
		student *Student
		unix    int64
	}
	type claim struct {
		*work
		*offer
	}
	var contested [][]claim
	at := make(map[moment][]claim)
	var moments []moment
	for _, w := range works {
		for _, o := range w.offers {
			if !o.claim.known() {
				continue
			}
			for _, s := range o.team() {
				m := moment{s, o.claim.at.Unix()}
				if at[m] == nil {
					moments = append(moments, m)
				}
				at[m] = append(at[m], claim{w, o})
			}
		}
	}
	for _, m := range moments {
		if all := at[m]; slices.ContainsFunc(all, func(c claim) bool { return c.Submission != all[0].Submission }) {
			contested = append(contested, all)
		}
	}
	// drop removes the claims that lose against a rival, and reports whether there were any.
	drop := func(loses func(c, rival claim) bool) (changed bool) {
		for _, all := range contested {
			for _, c := range all {
				beaten := slices.ContainsFunc(all, func(r claim) bool { return r.Submission != c.Submission && r.claim.known() && loses(c, r) })
				if c.claim.known() && !c.claim.firm && beaten {
					c.offer.claim = statement{}
					changed = true
				}
			}
		}
		return changed
	}
	hasOtherTime := func(c claim) bool {
		return slices.ContainsFunc(c.offers, func(o *offer) bool { return o.claim.known() && !o.claim.at.Equal(c.claim.at) })
	}
	// Code that has another time loses to code that has only this one. Each loss can decide another contest.
	for drop(func(c, rival claim) bool { return hasOtherTime(c) && !hasOtherTime(rival) }) {
	}
	drop(func(c, rival claim) bool {
		// Among the rest of an author's code, the first claim wins.
		first := slices.IndexFunc(c.offers, func(o *offer) bool { return o.claim.at.Equal(c.claim.at) })
		return c.author == rival.author && first >= 0 && rival.fact < c.offers[first].fact
	})
}

// looseTimes returns the statements about a student that belong to no code so far, each time once.
func (s *Student) looseTimes() (all []statement) {
	for _, st := range s.times {
		overruled := !st.listed && s.said(st.fact, st.number).listed
		if !overruled && !s.explains(st.at) && !slices.ContainsFunc(all, func(x statement) bool { return x.at.Equal(st.at) }) {
			all = append(all, st)
		}
	}
	return all
}

// matchLooseTimes dates a student's attempts with the times that came in other commands.
func (b *builder) matchLooseTimes(s *Student) {
	loose := s.looseTimes()
	if loose == nil {
		return
	}
	// mine returns the attempts up to a fact that the student's row can be about.
	mine := func(fact int) []*Attempt {
		return slices.DeleteFunc(slices.Clone(s.Attempts), func(a *Attempt) bool {
			datedByMate := a.author != nil && a.author != s && a.author.times != nil
			return a.arrived > fact || datedByMate
		})
	}
	use := func(a *Attempt, st statement) {
		for _, m := range a.Team {
			m.explained = append(m.explained, st.at, a.when.at)
		}
		if st.corrects(a.when) {
			a.FollowedUp = !a.when.known() && b.followsUp(st, a)
			a.when, a.Apart = st, true
		}
	}
	// Go through the facts in order, so that later files can't make an earlier match ambiguous.
	for fact := range b.log {
		undated := slices.DeleteFunc(mine(fact), func(a *Attempt) bool { return a.when.known() })
		for _, a := range undated {
			times := slices.DeleteFunc(slices.Clone(loose), func(st statement) bool { return st.fact > fact || s.explains(st.at) || !s.fits(a, st) })
			if len(times) == 1 && !slices.ContainsFunc(undated, func(x *Attempt) bool { return x != a && s.fits(x, times[0]) }) {
				use(a, times[0])
			}
		}
	}
	for _, st := range loose { // a class list corrects the time of the only attempt
		all := sorted(mine(st.fact))
		n := len(all)
		hasTarget := n == 1 || correctsLastAttempt(b.log[st.fact], st, all)
		if st.listed && !s.explains(st.at) && hasTarget && st.mayDate(all[n-1].offer) && !b.aboutMissingCode(st, all[n-1]) {
			use(all[n-1], st)
		}
	}
}

// followsUp reports whether a time makes an attempt FollowedUp.
func (b *builder) followsUp(st statement, a *Attempt) bool {
	if !st.listed || st.stale || st.fact <= a.arrived || b.commands[st.fact].newCode || b.log[st.fact].LostCode {
		return false
	}

	hasNoTable := a.System == lms.Canvas || filepath.Base(a.Source) == a.FileName()
	inputBetween := slices.ContainsFunc(b.log[a.arrived+1:st.fact], func(f *ledger.Entry) bool { return f.Input != nil })
	return hasNoTable && !inputBetween
}

// aboutMissingCode reports whether a time is later than that of an attempt, and came with a download that lacks
// the code for it. Then it belongs to another submission, and corrects nothing.
func (b *builder) aboutMissingCode(st statement, a *Attempt) bool {
	withDownload := b.commands[st.fact].newCode || b.log[st.fact].LostCode
	return withDownload && a.when.known() && st.at.After(a.when.at)
}

// fits reports whether a time keeps an attempt in its place among the others of its author.
func (s *Student) fits(a *Attempt, st statement) bool {
	if !st.mayDate(a.offer) || (a.author == s && st.ofOtherAssignment(a.offer)) {
		return false
	}
	return !slices.ContainsFunc(s.Attempts, func(x *Attempt) bool {
		place := cmp.Or(order(a, x), cmp.Compare(a.arrived, x.arrived))
		ordered := x.author == a.author && x.when.known() && place != 0
		return ordered && place != st.at.Compare(x.when.at)
	})
}

// markStrayTimes marks the times that are left over. The attempts are in order.
func (b *builder) markStrayTimes(s *Student) {
	for _, st := range s.looseTimes() {
		// The next export may have the same name, and a confirmation must not cover its time.
		n, about := len(s.Attempts), filepath.Base(st.source)+", "+st.at.Format("2006-01-02 15:04")
		switch {
		case n > 0 && s.Attempts[n-1].Failed:
		case !st.listed && s.allBefore(st.at):
			s.mark(Outdated, about)
		case st.listed || st.fact == b.last: // a worksheet may know of an attempt that was never downloaded
			s.mark(StrayTime, about+s.teamWithoutCode(st.fact))
		}
	}
}

// teamWithoutCode names the student's team at the time of a fact and its list, if it has no attempt.
func (s *Student) teamWithoutCode(fact int) string {
	g := s.groupAt(fact)
	if g == nil || !g.team || g.list == nil || slices.ContainsFunc(s.Attempts, func(a *Attempt) bool { return a.group == g }) {
		return ""
	}
	return "; " + filepath.Base(g.list.Source) + ": " + g.name
}

// allBefore reports whether the student has no attempt, or the last one is known to be earlier than t.
func (s *Student) allBefore(t time.Time) bool {
	if len(s.Attempts) == 0 {
		return true
	}
	last := s.Attempts[len(s.Attempts)-1].when
	return last.known() && t.After(last.at)
}

// Redated names an attempt whose code had an earlier time, or returns "". Either two tables disagree about
// one upload to Canvas, or only a table says that the last attempt was submitted again.
func (s *Student) Redated() string {
	for _, a := range slices.Backward(s.Attempts) {
		if a.when.delays != "" {
			return a.Label + ", " + filepath.Base(a.when.delays) + " → " + filepath.Base(a.when.source)
		}
	}
	n := len(s.Attempts)
	if n < 2 {
		return ""
	}
	last := s.Attempts[n-1]
	before := s.Attempts[n-2]
	datedByTable := last.when.known() && !last.when.firm && !last.when.final
	if last.Submission == before.Submission && last.serial == 0 && datedByTable {
		return last.Label
	}
	return ""
}
