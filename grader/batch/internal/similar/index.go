package similar

// This file finds the programs that share windows, without comparing every pair.

import (
	"iter"
	"slices"
)

// A partition divides the teams into sets. Each element is the parent of a team in a union-find forest.
type partition []int

func newPartition(teams int) partition {
	p := make(partition, teams)
	for i := range p {
		p[i] = i
	}
	return p
}

func (p partition) root(team int) int {
	for p[team] != team {
		p[team] = p[p[team]]
		team = p[team]
	}
	return team
}

// sharedWindows yields each hash that several programs have, with their indexes in ascending order. It sorts a flat
// list, which needs a fraction of the memory of a map.
func sharedWindows(programs []*program) iter.Seq2[uint64, []int32] {
	const indexBits = 64 - hashBits
	total := 0
	for _, p := range programs {
		total += len(p.windows)
	}
	entries := make([]uint64, 0, total)
	for i, p := range programs {
		for _, w := range p.windows {
			entries = append(entries, w.hash<<indexBits|uint64(i))
		}
	}
	slices.Sort(entries)

	return func(yield func(uint64, []int32) bool) {
		var holders []int32
		for i, e := range entries {
			holders = append(holders, int32(e%(1<<indexBits)))
			if i+1 < len(entries) && entries[i+1]>>indexBits == e>>indexBits {
				continue
			}
			if len(holders) > 1 && !yield(e>>indexBits, slices.Clone(holders)) {
				return
			}
			holders = holders[:0]
		}
	}
}

// commonWindows returns the hashes that occur in more than `limit` of the sets.
func commonWindows(programs []*program, sets partition, limit int) map[uint64]bool {
	common := make(map[uint64]bool)
	for hash, holders := range sharedWindows(programs) {
		if len(holders) <= limit {
			continue
		}
		roots := make([]int, len(holders))
		for i, holder := range holders {
			roots[i] = sets.root(programs[holder].team)
		}
		slices.Sort(roots)
		if len(slices.Compact(roots)) > limit {
			common[hash] = true
		}
	}
	return common
}

// maxCounted is the number of a window's holders that later programs are compared with. If more programs are copies of
// each other, the first ones stand in for the rest. Otherwise the time would be quadratic.
const maxCounted = 50

// connect joins the sets of the programs that match. It tries each program with the earlier ones that share enough
// windows with it, the closest first, unless they are in its set already.
func connect(programs []*program, sets partition, match func(earlier, later *program) bool) {
	var holdersOf [][]int32
	shared := make([][]int32, len(programs)) // each program's windows, as indexes into holdersOf
	for _, holders := range sharedWindows(programs) {
		for _, i := range holders[1:] {
			shared[i] = append(shared[i], int32(len(holdersOf)))
		}
		holdersOf = append(holdersOf, holders[:min(len(holders), maxCounted)])
	}

	counts := make([]int, len(programs))
	for i, p := range programs {
		clear(counts)
		for _, w := range shared[i] {
			for _, holder := range holdersOf[w] {
				counts[holder]++
			}
		}

		var candidates []int
		for k, count := range counts[:i] {
			if count >= minInFunction {
				candidates = append(candidates, k)
			}
		}
		slices.SortStableFunc(candidates, func(a, b int) int { return counts[b] - counts[a] })
		for _, k := range candidates {
			if a, b := sets.root(programs[k].team), sets.root(p.team); a != b && match(programs[k], p) {
				sets[b] = a
			}
		}
	}
}
