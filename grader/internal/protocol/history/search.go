package history

import (
	"cmp"
	"math"
	"slices"
	"sort"
	"strings"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
)

// maxTries limits the search for one key. A longer search is reported as undecided. The limit
// is a number of steps instead of a time, so that verdicts are the same on every machine.
const maxTries = 200_000

// search looks for an order of the operations on one key in which each of them takes effect between
// its call and its return, and has a possible result. Operations whose effect is unknown may take
// effect at any time after their call, or never.
type search struct {
	ops  []*Operation // by their calls
	done []byte       // a bit for each operation that has its place in the order
	// appendOnly means that there are only reads and appends. Then each value begins with all earlier
	// ones, and longest is the longest that was read.
	appendOnly  bool
	longestRead string
	triesLeft   int                  // that are left
	failed      map[searchState]bool // attempts that lead to no order
}

type searchState struct {
	done  string
	state keyState
}

// linearizable reports whether the operations on one key have an order. sure is false if the search
// would take more than this number of steps.
func linearizable(ops []*Operation, tries int) (ok, sure bool) {
	ops = slices.DeleteFunc(slices.Clone(ops), func(o *Operation) bool { return o.Op == "get" && o.isUncertain() })
	slices.SortStableFunc(ops, func(a, b *Operation) int { return cmp.Compare(a.callSeq, b.callSeq) })
	x := search{ops: ops, done: make([]byte, len(ops)/8+1), appendOnly: true, triesLeft: tries, failed: make(map[searchState]bool)}
	for _, o := range ops {
		x.appendOnly = x.appendOnly && (o.Op == "get" || o.Op == "append")
		if o.Op == "get" && len(o.Result) > len(x.longestRead) {
			x.longestRead = o.Result
		}
	}
	ok = x.findOrder(keyState{})
	sure = x.triesLeft >= 0
	return ok || !sure, sure
}

// effect is what an operation does to a state.
type effect struct {
	op   string
	next keyState
}

func (x *search) isDone(i int) bool { return x.done[i/8]>>(i%8)&1 != 0 }
func (x *search) flip(i int)        { x.done[i/8] ^= 1 << (i % 8) }

// findOrder reports whether the operations that are left have an order from state s.
func (x *search) findOrder(s keyState) bool {
	remaining, end := false, math.MaxInt // the next operation must have been called before the first return
	for i, o := range x.ops {
		if o.callSeq > end {
			break
		}
		if !x.isDone(i) && !o.isUncertain() {
			remaining, end = true, min(end, o.endSeq())
		}
	}
	if !remaining {
		return true
	}
	at := searchState{string(x.done), s}
	if x.failed[at] {
		return false
	}
	for _, uncertain := range []bool{false, true} {
		var tried []effect // uncertain operations with the same effect are interchangeable
		for i, o := range x.ops {
			if o.callSeq > end {
				break
			}
			if x.isDone(i) || o.isUncertain() != uncertain {
				continue
			}
			ok, next := x.apply(o, s)
			if !ok {
				continue
			}
			if uncertain {
				e := effect{o.Op, next}
				if next == s || slices.Contains(tried, e) {
					continue
				}
				tried = append(tried, e)
			}
			x.triesLeft--
			if x.triesLeft < 0 {
				return false
			}
			x.flip(i)
			found := x.findOrder(next)
			x.flip(i)
			if found {
				return true
			}
		}
	}
	x.failed[at] = true
	return false
}

// apply applies o to s. It reports whether the results of o and of the operations that are left are
// still possible.
func (x *search) apply(o *Operation, s keyState) (bool, keyState) {
	ok, next := o.applyTo(s)
	if !ok || next == s {
		return ok, next
	}
	if x.appendOnly {
		if len(next.value) > len(x.longestRead) {
			next.value = x.longestRead + "\x00" // no read shows this value or a later one, so they are all equal
		} else if !strings.HasPrefix(x.longestRead, next.value) {
			return false, next
		}
	}
	for i, later := range x.ops {
		if later != o && !x.isDone(i) && later.maxVersion() < next.version {
			return false, next
		}
	}
	return true, next
}

// Linearize searches for a key whose operations are not linearizable. The violation holds the
// smallest part of the history that shows this. undecided lists the keys for which the search was
// too long.
func (h *History) Linearize() (v *check.Violation, undecided []string) {
	byKey := map[string][]*Operation{}
	var keys []string
	for _, o := range h.ops {
		if o.Op == "acquire" || o.Op == "release" || o.Op == "ask" {
			continue
		}
		if byKey[o.Key] == nil {
			keys = append(keys, o.Key)
		}
		byKey[o.Key] = append(byKey[o.Key], o)
	}
	slices.Sort(keys)
	for _, k := range keys {
		ok, sure := linearizable(byKey[k], maxTries)
		if !sure {
			undecided = append(undecided, k)
		}
		if ok {
			continue
		}
		ops := addSourceWrites(minimize(byKey[k]), byKey[k])
		if v != nil && len(v.History) <= len(ops) {
			continue
		}
		var rows []string
		for _, o := range ops {
			rows = append(rows, o.String())
		}
		v = &check.Violation{
			Property: check.Linearizability, Server: -1, Peer: -1,
			Message: i18n.Sprintf(
				"no order of the operations on %q explains what the clients saw",
				"对 %q 的操作，没有任何一种顺序能解释客户端看到的结果", k),
			Expected: i18n.New(
				"each operation takes effect at one moment between its call and its return",
				"每个操作在调用与返回之间的某一时刻生效"),
			Found: i18n.Verbatim(strings.Join(rows, "\n")), History: sortedByCall(ops...),
		}
	}
	return v, undecided
}

// addSourceWrites adds to a single read the last few writes whose values appear in its result. The read is wrong
// by itself, but one of them has probably gone wrong.
func addSourceWrites(shown, all []*Operation) []*Operation {
	const few = 3
	if len(shown) != 1 || shown[0].Op != "get" {
		return shown
	}
	writes := slices.DeleteFunc(slices.Clone(all), func(o *Operation) bool {
		return o.Value == "" || o.callSeq > shown[0].endSeq() || !strings.Contains(shown[0].Result, o.Value)
	})
	return append(writes[max(0, len(writes)-few):], shown...)
}

// minimize returns the operations that show why a history has no order. It leaves out an operation
// if the others have no order either, whenever its write took effect.
func minimize(ops []*Operation) []*Operation {
	hasNoOrder := func(ops []*Operation) bool { ok, _ := linearizable(ops, maxTries/100); return !ok }

	// Leave out everything after the first wrong result.
	var ends []int
	for _, o := range ops {
		if o.returnSeq > 0 {
			ends = append(ends, o.returnSeq)
		}
	}
	slices.Sort(ends)
	prefixUntil := func(end int) []*Operation {
		var part []*Operation
		for _, o := range ops {
			if o.callSeq > end {
				continue
			}
			if o.returnSeq > end {
				o = o.asPending()
			}
			part = append(part, o)
		}
		return part
	}
	// If a part of a history has no order, no longer part has one.
	n := sort.Search(len(ends), func(i int) bool { return hasNoOrder(prefixUntil(ends[i])) })
	if n < len(ends) {
		ops = prefixUntil(ends[n])
	}

	var omitted []*Operation
	for size := (len(ops) + 1) / 2; size > 0; size /= 2 {
		for from := 0; from < len(ops); {
			to := min(from+size, len(ops))
			rest := slices.Concat(ops[:from], ops[to:])
			nextOmitted := omitted[:len(omitted):len(omitted)]
			for _, o := range ops[from:to] {
				if o.Op != "get" {
					o = o.asPending()
					o.callSeq = 0
					nextOmitted = append(nextOmitted, o)
				}
			}
			if hasNoOrder(slices.Concat(nextOmitted, rest)) {
				ops, omitted = rest, nextOmitted
			} else {
				from = to
			}
		}
	}
	return ops
}
