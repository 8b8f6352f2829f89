package verdicts

import (
	"path"
	"slices"
	"strings"
)

// Sample returns a small subset of the rows of planted bugs, in their original order. The subset covers every test,
// property, diagnosis rule and folder of bugs that occurs in rows. labOf returns the lab of a program, which is needed
// because different labs have tests with the same name.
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
