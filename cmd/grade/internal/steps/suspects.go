package steps

import (
	"strings"
)

// Suspects returns, for each property, the numbers of the steps up to n that can break it. The likeliest comes first.
func Suspects(n int) map[string][]int {
	suspects := make(map[string][]int)
	for line := range strings.Lines(read("suspects.txt")) {
		property, names, _ := strings.Cut(line, ":")
		for name := range strings.FieldsSeq(names) {
			if s := findByName(All(), name); s.Number <= n {
				suspects[property] = append(suspects[property], s.Number)
			}
		}
	}
	return suspects
}
