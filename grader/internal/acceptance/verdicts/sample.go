package verdicts

import (
	"path"
	"slices"
	"strings"
)

// Sample returns a few of the rows of bugs, in their order. Together they have each test, property, rule and
// set of bugs that the given rows have. labOf returns the lab of a program, because labs share names of tests.
func Sample(rows []Row, labOf func(program string) string) []Row {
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
		return append(list, trait{"set", path.Dir(r.Program)})
	}

	// The rows that add the most go first, which keeps the sample small.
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
