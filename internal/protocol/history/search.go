package history

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"sort"
	"strings"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
)

// This file checks linearizability with a backtracking search, separately for each key. If a key's history is not
// linearizable, it is reduced to a few operations for the report.

// maxTries limits the search for a linearization of one key's operations. Each operation that the search adds to a
// candidate order is one try. If the tries run out, the key is reported as undecided. Unlike a timeout, this limit
// gives the same verdicts on every machine.
const maxTries = 200_000

// A search looks for a linearization of the operations on one key: a sequential order that explains all results, and
// in which each operation takes effect between its call and its return. An uncertain operation, such as a Put that
// never returned, may take effect at any time after its call, or never.
type search struct {
	ops  []*Operation // in the order of their calls
	done []byte       // bit i is set if ops[i] is already placed in the order
	// appendOnly means that only appends change the value. Each value is then a prefix of all later values, which
	// lets the search reject most orders early.
	appendOnly  bool
	longestRead string               // the longest value that a read returned
	triesLeft   int                  // negative once the search has given up
	failed      map[searchState]bool // states that are known dead ends
}

// A searchState is the set of operations that are already in the order (a copy of search.done), and the state of the
// key after them.
type searchState struct {
	done  string
	state keyState
}

// linearizable reports whether the operations on one key are linearizable. If the search runs out of tries, it returns
// ok = true and sure = false.
func linearizable(ops []*Operation, tries int) (ok, sure bool) {
	// A read without a result puts no constraint on the order.
	ops = slices.DeleteFunc(slices.Clone(ops), func(o *Operation) bool { return o.Op == "get" && o.isUncertain() })
	slices.SortStableFunc(ops, func(a, b *Operation) int { return cmp.Compare(a.callSeq, b.callSeq) })

	x := search{
		ops:        ops,
		done:       make([]byte, len(ops)/8+1),
		appendOnly: true,
		triesLeft:  tries,
		failed:     make(map[searchState]bool),
	}
	for i, o := range ops {
		x.appendOnly = x.appendOnly && (o.Op == "get" || o.Op == "append" || (i == 0 && beginsWithEmptyPut(ops)))
		if o.Op == "get" && len(o.Result) > len(x.longestRead) {
			x.longestRead = o.Result
		}
	}

	ok = x.findOrder(keyState{})
	sure = x.triesLeft >= 0
	return ok || !sure, sure
}

// beginsWithEmptyPut reports whether the first operation only creates the key, and ends before the others begin.
func beginsWithEmptyPut(ops []*Operation) bool {
	first := ops[0]
	return first.Op == "put" && first.Value == "" && !first.isUncertain() && len(ops) > 1 && first.endSeq() < ops[1].callSeq
}

// An effect is a kind of operation, such as "put", and the state of the key after it.
type effect struct {
	op   string
	next keyState
}

func (x *search) isDone(i int) bool { return x.done[i/8]>>(i%8)&1 != 0 }
func (x *search) flip(i int)        { x.done[i/8] ^= 1 << (i % 8) }

// findOrder reports whether the order found so far can be completed with the remaining operations. s is the key's
// state at the end of that order.
func (x *search) findOrder(s keyState) bool {
	// Find the earliest return among the operations that must still be placed. Only an operation that was called
	// before that return can come next.
	remaining, end := false, math.MaxInt
	for i, o := range x.ops {
		if o.callSeq > end {
			break
		}
		if !x.isDone(i) && !o.isUncertain() {
			remaining = true
			end = min(end, o.endSeq())
		}
	}
	if !remaining {
		return true
	}

	at := searchState{string(x.done), s}
	if x.failed[at] {
		return false
	}

	// Try each candidate as the next operation. Uncertain operations, which may never have taken effect, come last.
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

// apply returns the key's state after executing o in state s. It returns false if o's result is impossible in state s,
// or if the new state makes the result of a remaining operation impossible.
func (x *search) apply(o *Operation, s keyState) (bool, keyState) {
	ok, next := o.applyTo(s)
	if !ok || next == s {
		return ok, next
	}

	if x.appendOnly {
		if len(next.value) > len(x.longestRead) {
			// The value is longer than every value that was read, so no read can follow, and its content no longer
			// matters. Replace it with a placeholder, so that the search has fewer states to visit.
			next.value = x.longestRead + "\x00"
		} else if !strings.HasPrefix(x.longestRead, next.value) {
			return false, next
		}
	}

	// A key's version only increases. Give up on this order if a remaining operation needs a lower version.
	for i, later := range x.ops {
		if later != o && !x.isDone(i) && later.maxVersion() < next.version {
			return false, next
		}
	}
	return true, next
}

// Linearize returns a violation if the operations on some key are not linearizable, and otherwise nil. The violation
// lists a minimal set of contradicting operations. The second result lists the keys for which the search gave up.
func (h *History) Linearize() (v *check.Violation, undecided []string) {
	byKey := map[string][]*Operation{}
	for _, o := range h.ops {
		if o.Op == "acquire" || o.Op == "release" || o.Op == "ask" {
			continue
		}
		byKey[o.Key] = append(byKey[o.Key], o)
	}

	for _, k := range slices.Sorted(maps.Keys(byKey)) {
		ok, sure := linearizable(byKey[k], maxTries)
		if !sure {
			undecided = append(undecided, k)
		}
		if ok {
			continue
		}

		// If several keys fail, report the key with the fewest contradicting operations.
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
		if len(ops) == 1 {
			explainAlone(v, ops[0], byKey[k])
		}
	}
	return v, undecided
}

// addSourceWrites adds context to a counterexample that consists of a single read. It adds the last few writes whose
// values appear in the read's result, because the service probably mishandled one of them.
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

// minimize reduces a history that is not linearizable to the operations that are needed to show the contradiction.
func minimize(ops []*Operation) []*Operation {
	hasNoOrder := func(ops []*Operation) bool { ok, _ := linearizable(ops, maxTries/100); return !ok }

	// Leave out everything after the first wrong result.
	var ends []int
	for _, o := range ops {
		if o.returnSeq > 0 { // 0 means that o never returned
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

	// If a prefix of a history is not linearizable, then neither are the longer prefixes. So a binary search finds the
	// shortest prefix that fails.
	n := sort.Search(len(ends), func(i int) bool { return hasNoOrder(prefixUntil(ends[i])) })
	if n < len(ends) {
		ops = prefixUntil(ends[n])
	}

	// Try to remove chunks of operations, in decreasing sizes. A removed write is no longer shown, but the check still
	// lets it take effect at any time. Otherwise, a correct read of its value would look like a contradiction.
	var omitted []*Operation
	for size := (len(ops) + 1) / 2; size > 0; size /= 2 {
		for from := 0; from < len(ops); {
			to := min(from+size, len(ops))
			rest := slices.Concat(ops[:from], ops[to:])
			nextOmitted := omitted[:len(omitted):len(omitted)]
			for _, o := range ops[from:to] {
				if o.Op != "get" {
					o = o.asPending()
					o.callSeq = 0 // before all other calls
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
