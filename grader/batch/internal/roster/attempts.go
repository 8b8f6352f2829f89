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

// An offer is code in one fact. Downloads repeat earlier attempts, so several offers can be one attempt.
type offer struct {
	*ledger.Attempt
	fact     int       // an index in builder.log, like every fact in this package
	download string    // the hash of its file, see ledger.File.Contents
	serial   uint64    // Canvas numbers files in the order of their upload; 0 elsewhere
	reverted bool      // its file has changed back to code that the folder already knows
	by       *mention  // nil if it is named after a team
	author   *Student  // the student that by means; nil if by is
	group    *group    // at the time of the fact; nil without a group, or if its name is ambiguous
	claim    statement // the time that its command gives it
	misread  []string  // the hashes of the offers that it replaces, see dropMisread
}

// serial returns the highest number that Canvas gave to a file of an attempt, or 0.
func serial(a *ledger.Attempt) (n uint64) {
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

// A work is the offers with the same code from the same author. It is one attempt, unless the author
// submitted it again.
type work struct{ offers []*offer }

// Attempt is code that a student or a team submitted at one time. Teammates share it.
type Attempt struct {
	*offer // see builder.home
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

	offers  []*offer  // in the order of their facts
	arrived int       // the fact that brought it
	when    statement // zero if the time is unknown
}

// When returns the time of the submission, which is zero if it is unknown.
func (a *Attempt) When() ledger.Stamp { return a.when.stamp }

// TimeSource returns the file that has the time.
func (a *Attempt) TimeSource() string { return a.when.source }

// Fact returns the index of the fact that decides the attempt's team.
func (a *Attempt) Fact() int { return a.fact }

// Author returns who submitted the attempt, or nil if it carries the name of a team.
func (a *Attempt) Author() *Student { return a.author }

// order compares when two attempts were submitted. It returns 0 if that is unknown.
func order(a, b *Attempt) int {
	// Canvas's numbers come with the code, so they outrank the times in tables. Only the course file overrules them.
	numbered := a.serial != 0 && b.serial != 0
	corrected := a.when.final || b.when.final
	switch {
	case numbered && !corrected:
		return cmp.Compare(a.serial, b.serial)
	case a.when.known() && b.when.known():
		return a.when.at.Compare(b.when.at)
	}
	return 0
}

// sorted returns attempts in the order of their submission or, if that is unknown, of their arrival.
// It can't use an ordinary sort, because an unknown order is not transitive.
func sorted(arrived []*Attempt) (all []*Attempt) {
	for _, a := range arrived {
		i := slices.IndexFunc(all, func(x *Attempt) bool { return order(a, x) < 0 })
		if i < 0 {
			i = len(all)
		}
		all = slices.Insert(all, i, a)
	}
	return all
}

// joinAttempts gives the students their attempts.
func (b *builder) joinAttempts() {
	groups := b.groups()
	for _, o := range b.offers {
		if o.by == nil {
			o.group = named(o, groups[groupKey(o.ID)])
			continue
		}
		o.author = o.by.root().student
		o.group, o.author.offers = o.author.groupAt(o.fact), append(o.author.offers, o)
		o.author.InLast = o.author.InLast || o.fact == b.last
	}
	b.listCommits()
	b.dropMisread()
	works := b.findWorks()
	all := b.findTeams(groups, works)
	b.claimTimes()
	settle(works)

	var attempts []*Attempt
	for _, w := range works {
		attempts = append(attempts, w.attempts()...)
	}
	slices.SortStableFunc(attempts, func(x, y *Attempt) int { return x.arrived - y.arrived })
	for _, a := range attempts {
		b.share(a)
	}
	for _, o := range slices.Backward(b.offers) { // a wrong path replaces no result, and is no zero
		if o.Failed && !slices.ContainsFunc(o.team(), func(s *Student) bool { return s.Attempts != nil }) {
			b.share(&Attempt{offers: []*offer{o}, arrived: o.fact, when: b.statement(o.Submitted, o.Source, o.fact)})
		}
	}
	b.setMates(all)
	for _, s := range b.Students {
		b.matchLooseTimes(s)
	}
	for _, s := range b.Students {
		s.sortAttempts()
		b.markStrayTimes(s)
		s.markUnreadCommits()
		b.markTeam(s, groups)
		if n := len(s.Attempts); s.draft && n > 0 {
			s.mark(Draft, s.Attempts[n-1].Label)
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
	slices.SortStableFunc(s.Attempts, func(x, y *Attempt) int { return cmp.Or(x.arrived-y.arrived, own(x)-own(y)) })
	s.Attempts = sorted(s.Attempts)
}

// findWorks groups the offers that could be read.
func (b *builder) findWorks() (all []*work) {
	type key struct {
		author           *Student
		team, submission string
	}
	similar := make(map[key][]*work)
	for _, o := range b.offers {
		if o.Failed {
			continue
		}
		k := key{author: o.author, submission: o.Submission}
		if o.author == nil {
			k.team = groupKey(o.ID)
		}
		i := slices.IndexFunc(similar[k], func(w *work) bool { return o.repeats(w.offers[0]) })
		if i < 0 {
			w := &work{}
			i = len(similar[k])
			all = append(all, w)
			similar[k] = append(similar[k], w)
		}
		similar[k][i].offers = append(similar[k][i].offers, o)
	}
	return all
}

// repeats reports whether two offers with the same name and code can be the same submission.
func (o *offer) repeats(old *offer) bool {
	if o.serial != 0 && old.serial != 0 {
		return o.serial == old.serial
	}
	// Each section may have its own "team 1", but a system's number stays with a team whose members change.
	bothOfGroups := o.author == nil && o.group != nil && old.group != nil
	otherMembers := bothOfGroups && o.group != old.group
	sameNumber := o.Number != "" && o.Number == old.Number
	return !otherMembers || o.Source == old.Source || sameNumber
}

// attempts splits a work by the times of its offers.
func (w *work) attempts() (all []*Attempt) {
	for _, o := range w.offers {
		i := slices.IndexFunc(all, func(a *Attempt) bool { return o.claim.known() && a.when.at.Equal(o.claim.at) })
		if i < 0 {
			i = len(all) - 1
			if i < 0 || o.resubmits(all[i]) {
				i = i + 1
				all = append(all, &Attempt{arrived: o.fact})
			}
			if o.claim.corrects(all[i].when) {
				old := all[i].when
				all[i].when = o.claim
				if o.serial != 0 && old.known() && o.claim.at.After(old.at) {
					all[i].when.delays = old.source
				}
			}
		}
		all[i].offers = append(all[i].offers, o)
	}
	return all
}

// resubmits reports whether an offer is another attempt than a, although the code is the same.
func (o *offer) resubmits(a *Attempt) bool {
	switch first := a.offers[0]; {
	case o.serial != 0: // a new upload has a new number, so findWorks has already told them apart
		return false
	case o.pinned() && first.pinned():
		return o.Commit != first.Commit
	case !o.claim.known() || !a.when.known(): // without times, only other code in between shows it
		return o.reverted
	case !o.claim.listed: // a system goes on reporting the time that a class list has corrected
		return !a.when.listed
	case o.claim.source == a.when.source && o.Source == first.Source && o.fact != first.fact: // the list was edited
		return o.reverted
	}
	return !o.claim.stale && o.claim.at.After(a.when.at)
}

// share gives an attempt its team, and adds it to the attempts of the members.
func (b *builder) share(a *Attempt) {
	a.offer = b.home(a.offers)
	a.Team = a.team()
	if a.group != nil && a.group.team {
		a.TeamName = a.group.name
	}
	owners := a.Team
	if a.Own {
		owners = []*Student{a.author}
	}
	n := 0
	for _, s := range owners {
		if i := slices.IndexFunc(s.Attempts, a.isTwin); i < 0 {
			s.Attempts = append(s.Attempts, a)
		} else if twin := s.Attempts[i]; a.outranks(twin) {
			s.Attempts[i], a.when = a, cmp.Or(a.when, twin.when)
		}
		same := 0
		for _, x := range s.Attempts {
			if x.Submission == a.Submission {
				same++
			}
		}
		n = max(n, same)
		if !s.Removed && a.offers[len(a.offers)-1].fact == b.last {
			s.InLast = true
			s.Passed = append(s.Passed, a.Submission)
		}
	}
	a.Label = fmt.Sprintf("%.8s", a.Submission)
	if n > 1 {
		a.Label += "-" + strconv.Itoa(n)
	}
}

// isTwin reports whether x is the same submission as a, under the name of a teammate.
func (a *Attempt) isTwin(x *Attempt) bool {
	otherTime := a.when.known() && x.when.known() && !a.when.at.Equal(x.when.at)
	copied := a.Submission == x.Submission && a.author != x.author
	return copied && (!otherTime || a.widens(x.offer))
}

// outranks reports whether an attempt knows more than its twin about the team or the time, and so replaces it.
func (a *Attempt) outranks(twin *Attempt) bool {
	addsTime := !twin.when.known() && a.when.known()
	return a.widens(twin.offer) || addsTime
}

// widens reports whether o counts for a whole team, while x, which has the same code, is one member's copy.
func (o *offer) widens(x *offer) bool { return x.Own && !o.Own }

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

// copies calls visit for each member of the team, with the index of the attempt. Some systems give each
// member a copy.
func (a *Attempt) copies(visit func(s *Student, i int)) {
	for _, s := range a.Team {
		if i := slices.IndexFunc(s.Attempts, func(x *Attempt) bool { return x == a || x.Label == a.Label }); i >= 0 {
			visit(s, i)
		}
	}
}

// SetTime corrects the time of an attempt, for all members of its team. source is the file that says so.
func (a *Attempt) SetTime(t time.Time, source string) {
	a.copies(func(s *Student, i int) {
		x := s.Attempts[i]
		x.when = statement{stamp: ledger.Stamp{Time: t}, at: t, source: source, final: true}
		x.Apart = false
		s.Attempts = sorted(s.Attempts)
		delete(s.Guesses, StrayTime)
	})
}

// SetTeam corrects whom an attempt counts for.
func (a *Attempt) SetTeam(team []*Student) {
	a.copies(func(s *Student, i int) { s.Attempts = slices.Delete(s.Attempts, i, i+1) })
	a.Team = team
	a.TeamName = ""
	a.TeamSet = true
	for _, s := range team {
		i := slices.IndexFunc(s.Attempts, func(x *Attempt) bool { return x.arrived > a.arrived })
		if i < 0 {
			i = len(s.Attempts)
		}
		s.Attempts = sorted(slices.Insert(s.Attempts, i, a))
	}
}

// UnknownOrder reports whether nothing says which of two attempts is the later one.
func UnknownOrder(x, y *Attempt) bool {
	return order(x, y) == 0 && x.arrived == y.arrived && x.Submission != y.Submission
}

// LastInCanvas returns the upload that Canvas shows as the student's submission, or nil. A teammate's upload
// is that only in a group assignment, whose files don't have the names of their authors.
func (s *Student) LastInCanvas() *ledger.Attempt {
	all := slices.Clone(s.offers)
	for _, a := range s.Attempts {
		ofGroup := a.author == nil || !Resembles(a.ID, cmp.Or(a.author.Name, a.ID))
		if ofGroup && s.StillIn(a) {
			all = append(all, a.offer)
		}
	}
	last := &offer{}
	for _, o := range all {
		later := o.serial > last.serial
		if o.serial == 0 || last.serial == 0 { // a link has no number
			later = o.fact >= last.fact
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
