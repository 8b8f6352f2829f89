package steps

import (
	"strings"
)

// Suspects maps each property, such as "Election Safety", to the numbers of the exercises that may be at fault when
// the property is violated. The likeliest exercise comes first. Only the first n exercises are included.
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
