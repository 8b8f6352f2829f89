package verdicts

import (
	"path"
	"regexp"
	"slices"
	"strings"
)

// Sample picks a small, representative subset of the rows, in their original order. Each row is the expected verdict
// for a program with a deliberate bug. The subset covers every test, property, diagnosis rule and folder of bugs that
// occurs in the input, and a report with several mistakes. labOf returns a program's lab, to distinguish tests that have
// the same name in different labs.
func Sample(rows []Row, labOf func(program string) string) []Row {
	// A trait is something that the sample must cover. Most rows have four: a test, property, rule and folder.
	type trait struct{ kind, value string }
	const kinds = 4
	traits := func(r Row) (list []trait) {
		words := strings.SplitN(r.Detail, " ", 3) // the test, the seed and the property
		if len(words) == 3 {
			list = append(list, trait{"test", labOf(r.Program) + "/" + words[0]}, trait{"property", words[2]})
		}
		if r.Rule != "" {
			list = append(list, trait{"rule", r.Rule})
		}
		if r.Also != "" {
			list = append(list, trait{"several mistakes", ""})
		}
		return append(list, trait{"set", path.Dir(r.Program)})
	}

	// Choose greedily to keep the sample small: first the rows that cover four new traits, then three, and so on.
	covered := make(map[trait]bool)
	chosen := make(map[string]bool)
	for wanted := kinds; wanted > 0; wanted-- {
		for _, r := range rows {
			added := slices.DeleteFunc(traits(r), func(x trait) bool { return covered[x] })
			if len(added) < wanted {
				continue
			}
			chosen[r.Program] = true
			for _, x := range added {
				covered[x] = true
			}
		}
	}
	return slices.DeleteFunc(slices.Clone(rows), func(r Row) bool { return !chosen[r.Program] })
}

// DemandingTests lists the tests that the sample runs on the valid programs of the two slow labs, where one seed of all
// tests takes up to a minute. These tests limit time or space, or combine many faults, so they are the most likely to
// reject a valid design. The sample runs all tests of the other labs.
var DemandingTests = map[string][]string{
	"kvraft": {
		"rsm/leader_partition", "rsm/shutdown", "rsm/crash", "rsm/lossy", "service/speed", "service/one_partition",
		"service/old_leader", "rsm_snapshots/snapshot", "snapshots/install", "snapshots/recover_partition",
		"rsm_snapshots/bursts", "snapshots/walk",
	},
	"shardkv": {
		"shards/walk", "shards/interrupted",
		// until 2024
		"controller/concurrent", "shards/crashes", "shards/unreliable", "challenges/delete", "challenges/partial",
		// since 2025
		"shards/many_clerks_unreliable", "recovery/group_down", "recovery/sweep_leave", "fencing/rivals_unreliable",
		"fencing/replaced_unreliable", "fencing/sweep_late", "challenges/stuck_change",
	},
}

// AnyOf returns a regular expression that matches exactly the given names.
func AnyOf(names []string) string {
	var quoted []string
	for _, name := range names {
		quoted = append(quoted, regexp.QuoteMeta(name))
	}
	return "^(" + strings.Join(quoted, "|") + ")$"
}
