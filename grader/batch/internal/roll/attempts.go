package roll

import (
	"cmp"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/batch/lms"
	"github.com/raftlab/raftlab/grader/i18n"
)

// An offer is an attempt in one fact. Downloads repeat earlier attempts, so several offers can be one attempt.
type offer struct {
	*ledger.Attempt
	fact   int
	passed int      // the last fact with the same code from the same person
	serial uint64   // Canvas numbers files in the order of their upload; 0 elsewhere
	by     *mention // nil if it is named after a team
	author *Student
	group  *group
	owners []*Student // whom it counts for
}

func serial(a *ledger.Attempt) (n uint64) {
	if a.System != lms.Canvas {
		return 0
	}
	names := []string{filepath.Base(a.Path)}
	for _, f := range a.Files {
		names = append(names, path.Base(f.Path))
	}
	for _, name := range names {
		_, rest, _ := strings.Cut(name, "_"+lms.Single(name).Number+"_")
		digits, _, _ := strings.Cut(rest, "_")
		k, _ := strconv.ParseUint(digits, 10, 64) // 0 if there is none
		n = max(n, k)
	}
	return n
}

// A statement says when something was submitted.
type statement struct {
	stamp  ledger.Stamp
	at     time.Time // zero if nobody said
	source string
	listed bool // by a class list, which can correct a time; a system only reports one
	stale  bool // by a table that was passed before
}

func (b *builder) statement(stamp ledger.Stamp, t *sheet) statement {
	if stamp.IsZero() {
		return statement{}
	}
	st := statement{stamp: stamp, at: b.Time(stamp)}
	if t != nil {
		st.source, st.listed, st.stale = t.Source, t.Book == nil, !t.fresh
	}
	return st
}

func (s statement) known() bool { return !s.at.IsZero() }

// beats reports whether s counts rather than another statement of the same command.
func (s statement) beats(other statement) bool {
	if s.known() && other.known() && s.listed != other.listed {
		return s.listed
	}
	return s.at.After(other.at)
}

// Attempt is one of a student's attempts.
type Attempt struct {
	*offer
	Received time.Time
	when     statement
}

// When returns the time of the submission, from whichever file knows it.
func (a *Attempt) When() ledger.Stamp { return a.when.stamp }

// Author returns who submitted the attempt, or nil if it carries the name of a team.
func (a *Attempt) Author() *Student { return a.author }

// order compares when two attempts were submitted. It returns 0 if that is unknown.
func order(a, b *Attempt) int {
	switch {
	case a.serial != 0 && b.serial != 0:
		return cmp.Compare(a.serial, b.serial)
	case a.when.known() && b.when.known():
		return a.when.at.Compare(b.when.at)
	}
	return 0
}

// sorted returns attempts in the order of their submission or, if that is unknown, of their arrival.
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

// timeIn returns what the tables of a fact say about the time of an attempt. A team has one time.
func (o *offer) timeIn(fact int) (st statement) {
	if o.author != nil && o.author.times[fact].known() {
		return o.author.times[fact]
	}
	for _, s := range o.owners {
		if (len(o.owners) == 1 || s.groupAt(fact) == o.group) && s.times[fact].beats(st) {
			st = s.times[fact]
		}
	}
	return st
}

// replay determines a student's attempts.
func (b *builder) replay(s *Student) {
	offers := slices.DeleteFunc(slices.Clone(s.offers), func(o *offer) bool { return o.Failed })
	if n := len(s.offers); len(offers) == 0 && n > 0 { // a wrong path replaces no result, and is no zero
		offers = s.offers[n-1:]
	}
	var h history
	for fact := range b.log {
		n := 0
		for n < len(offers) && offers[n].fact == fact {
			n++
		}
		for _, a := range b.dated(s, offers[:n]) {
			h.add(a)
		}
		if last := h.last(); n == 0 && last != nil {
			h.restate(last, last.timeIn(fact))
		} else if n == 0 && s.times[fact].beats(h.next) {
			h.next = s.times[fact]
		}
		offers = offers[n:]
	}
	s.Attempts, s.Outdated = sorted(h.arrived), h.next.known() && !h.next.listed
	if n := len(s.Attempts); n > 1 && !s.Removed {
		x, y := s.Attempts[n-2], s.Attempts[n-1]
		if order(x, y) == 0 && x.Received.Equal(y.Received) && x.Submission != y.Submission {
			b.Notes = append(b.Notes, i18n.Sprintf(
				"The order of the last two attempts of %s is unknown, so %.8s is taken as the later one. To choose, set attempt in the course file",
				"无法确定 %s 最后两次提交的先后，所以把 %.8s 当作较晚的一次。要自己选择，请在课程文件里设置 attempt", s.ID, y.Submission))
		}
	}
}

// dated returns a student's offers of one fact with their times. The student's own come last.
func (b *builder) dated(s *Student, offers []*offer) []*Attempt {
	var all, own []*Attempt
	for _, o := range offers {
		var list *sheet
		for _, t := range b.sheets {
			if t.fact == o.fact && t.Source == o.Source && o.System != lms.Gradescope && b.log[o.fact].Imported == "" {
				list = t
			}
		}
		a := &Attempt{o, b.log[o.fact].Received, b.statement(o.Submitted, list)}
		if o.author == s {
			own = append(own, a)
		} else {
			all = append(all, a)
		}
	}
	all = sorted(append(all, own...))
	for i, a := range all {
		k := slices.IndexFunc(all[i+1:], func(x *Attempt) bool { return x.author == a.author })
		if k < 0 { // tables have the time of the last one
			if st := a.timeIn(a.fact); st.listed || !a.when.known() {
				a.when = st
			}
		} else if x := all[i+1+k]; order(a, x) == 0 && a.Submission != x.Submission && a.fact == b.last {
			b.Twice = i18n.Errorf(
				"%q has two submissions, %s and %s. Remove one, or use a CSV file that names the right one",
				"%q 有两份提交：%s 和 %s。请删除一份，或用 CSV 文件指定其中一份", a.ID, a.Path, x.Path)
		}
	}
	return all
}

// history pairs a student's code with its times, which can arrive before it, with it or after it.
type history struct {
	arrived []*Attempt
	// next is a time that may belong to code that hasn't arrived yet. If it was taken as a correction in
	// the meantime, corrected had the time before.
	next, before statement
	corrected    *Attempt
}

func (h *history) last() *Attempt {
	if len(h.arrived) == 0 {
		return nil
	}
	return sorted(h.arrived)[len(h.arrived)-1]
}

// isNews reports whether a statement has a time that no attempt has.
func (h *history) isNews(st statement) bool {
	return st.known() && !slices.ContainsFunc(h.arrived, func(a *Attempt) bool { return a.when.at.Equal(st.at) })
}

// add adds an attempt, unless it repeats one.
func (h *history) add(a *Attempt) {
	var same *Attempt
	for _, x := range h.arrived {
		if x.Submission == a.Submission && (x.serial == a.serial || x.serial == 0 || a.serial == 0) {
			same = x
		}
	}
	if same != nil && !h.resubmitted(same, a) {
		if same.Own { // an earlier release didn't keep the name and number of the team
			same.offer = a.offer
		}
		if last := h.last(); same.when.known() && a.when.at.After(same.when.at) && a.when.at.After(last.when.at) {
			same = last // an old download with a new table
		}
		h.restate(same, a.when)
		return
	}
	if !a.when.known() {
		a.when = h.next
	}
	if h.corrected != nil && a.when.at.Equal(h.next.at) {
		h.corrected.when = h.before
	}
	if !a.when.at.Before(h.next.at) {
		h.next, h.corrected = statement{}, nil
	}
	h.arrived = append(h.arrived, a)
}

// resubmitted reports whether a is another attempt than old, although the code is the same.
func (h *history) resubmitted(old, a *Attempt) bool {
	switch {
	case a.Reverted && old != h.last():
		return true
	case a.serial != 0:
		return false
	case !old.when.known() || !h.last().when.known() || !h.isNews(a.when) || a.when.stale:
		return false
	case !a.when.listed:
		return !old.when.listed
	}
	edited := old.fact != a.fact && old.when.source == a.when.source && old.Source == a.Source
	return a.when.at.After(old.when.at) && !edited
}

// restate applies a time that arrived without new code.
func (h *history) restate(a *Attempt, st statement) {
	switch {
	case !h.isNews(st):
	case !a.when.known():
		a.when = st
	case st.stale:
	case st.listed:
		h.next, h.corrected = statement{}, nil
		if st.at.After(a.when.at) {
			h.next, h.before, h.corrected = st, a.when, a
		}
		a.when = st
	case st.at.After(a.when.at) && !a.when.listed:
		h.next, h.corrected = st, nil
	}
}
