// Package similar finds passages of code that two students' programs share. It reports what matched, and can't tell
// why it did.
//
// [Read] reduces each function to a sequence of nodes without names, values, logging and locking, and hashes each
// window of 16 consecutive nodes. An edit therefore changes only the windows around it. [Find] counts the windows that
// two programs share, except for those with an innocent explanation:
//
//   - Given code, which the caller passes to Read, and the files that MIT hands out complete.
//   - Presumed starter code, which most of the class has. See [Starter].
//   - Idioms, which many otherwise different programs have. Programs that are nearly equal count as one here, so that
//     copied code doesn't become an idiom by being copied often.
//   - Code that both programs inherited from a team.
//
// [FindIdentical] needs none of these thresholds, and so also finds the copies of a short program.
//
// The simulation is deterministic, so copies also send their messages at the same times. But so can independent
// programs with prescribed timeouts. Equal behavior therefore only supports a match of code.
package similar

import (
	"cmp"
	"slices"
	"strings"
)

// Similar is a group of students who are connected by matching code.
type Similar struct {
	Students []string `json:"students"`
	// Pairs lists just enough pairs to connect all students of the group, the most similar first.
	Pairs []SimilarPair `json:"pairs"`
}

// Work is one attempt of a student or a team, as input to Find.
type Work struct {
	Authors    []string // the IDs of the team's members, sorted; the first stands for the team
	Submission string   // the hash of the submitted files
	Code       *Code
	Behaviors  Behaviors // nil if the code didn't run
	// EarnsPoints is set if the code passes some test.
	EarnsPoints bool
	// Inherited has the code of the teams' attempts that the authors could build on. The key for an attempt begins with
	// the hash of its files.
	Inherited map[string]*Code
}

// Starter describes how much is known about the code that students started from.
type Starter int

const (
	// Unknown means that students started from code that raftlab doesn't have, such as MIT's. Code that most of a
	// large class or all of a small class has is presumed to be starter code.
	Unknown Starter = iota
	// Skeleton means that they started from the lab's skeleton. The instructor may have added to it, so code that
	// most of a large class has is still presumed to be starter code.
	Skeleton
	// Declared means that the instructor supplied the starter code, so nothing is presumed.
	Declared
)

// smallClass is the largest class in which code isn't starter code just because a majority has it. So an author and
// five copiers are found in any larger class.
const smallClass = 6

// maxHolders returns how many of n students may have a window before it is presumed to be starter code.
func (s Starter) maxHolders(n int) int {
	switch s {
	case Declared:
		return n
	case Skeleton:
		return max(smallClass, n/2)
	}
	return min(max(smallClass, n/2), n-1)
}

// A program is a Work during the comparison.
type program struct {
	*Work
	team    int      // equal for programs with the same authors
	windows []window // those of Code.windows that still count
}

// Find returns the groups of students with matching code. undecided reports that it presumed so much code to be
// starter code that a match may have been missed.
func Find(all []Work, starter Starter) (groups []Similar, undecided bool) {
	var programs []*program
	teams := make(map[string]int)
	for i, w := range all {
		if len(w.Code.windows) == 0 {
			continue
		}
		key := strings.Join(w.Authors, "\x00")
		if _, known := teams[key]; !known {
			teams[key] = len(teams)
		}
		programs = append(programs, &program{&all[i], teams[key], w.Code.windows})
	}
	if len(teams) < 2 {
		return nil, false
	}

	presumed := commonWindows(programs, newPartition(len(teams)), starter.maxHolders(len(teams)))
	for _, p := range programs {
		undecided = undecided || isLargePart(p.count(presumed), len(p.windows), minProgramShare)
		p.windows = p.Code.without(p.windows, func(hash uint64) bool { return presumed[hash] })
	}
	// If there is much unknown starter code, one student who rewrote a part of it would make all others match.
	if undecided && len(teams) <= smallClass {
		return nil, true
	}

	families := newPartition(len(teams))
	connect(programs, families, func(p, q *program) bool {
		return 2*len(intersect(p.windows, q.windows)) >= max(len(p.windows), len(q.windows))
	})
	idioms := commonWindows(programs, families, max(smallClass, len(teams)/20))
	for _, p := range programs {
		p.windows = slices.DeleteFunc(p.windows, func(w window) bool { return idioms[w.hash] })
	}
	return findGroups(programs, len(teams)), undecided
}

// count returns the number of p's windows that have one of the hashes.
func (p *program) count(hashes map[uint64]bool) (n int) {
	for _, w := range p.windows {
		if hashes[w.hash] {
			n++
		}
	}
	return n
}

func findGroups(programs []*program, teams int) (groups []Similar) {
	type link struct {
		team int
		pair SimilarPair
	}
	var links []link
	connected := newPartition(teams)
	connect(programs, connected, func(p, q *program) bool {
		pair, ok := compare(p, q)
		if ok {
			links = append(links, link{p.team, pair})
		}
		return ok
	})
	slices.SortStableFunc(links, func(a, b link) int { return cmp.Compare(b.pair.percent(), a.pair.percent()) })

	index := make(map[int]int) // into groups, by the root of the group's teams
	for _, l := range links {
		root := connected.root(l.team)
		if _, known := index[root]; !known {
			index[root] = len(groups)
			groups = append(groups, Similar{})
		}
		g := &groups[index[root]]
		g.Pairs = append(g.Pairs, l.pair)
		g.Students = append(g.Students, l.pair.Students[:]...)
	}

	for i := range groups {
		slices.Sort(groups[i].Students)
		groups[i].Students = slices.Compact(groups[i].Students)
	}
	return groups
}
