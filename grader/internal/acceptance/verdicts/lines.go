package verdicts

import "strings"

// Nearby is the maximum distance, in lines, at which a reported line still counts as the location of a bug.
const Nearby = 3

// Near reports whether a line of a buggy file is close to the planted bug, which it locates by comparing the correct
// and the wrong source text. The line may be up to Nearby lines away from any change.
//
// Changes to comments, blank lines and indentation are ignored. A deletion is attributed to the line that follows it.
func Near(correct, wrong string, line int) bool {
	a := codeLines(correct)
	b := codeLines(wrong)

	// common[i][k] is the length of the longest common subsequence of a[i:] and b[k:].
	common := make([][]int, len(a)+1)
	for i := len(a); i >= 0; i-- {
		common[i] = make([]int, len(b)+1)
		for k := len(b) - 1; k >= 0 && i < len(a); k-- {
			common[i][k] = max(common[i+1][k], common[i][k+1])
			if a[i] == b[k] {
				common[i][k] = common[i+1][k+1] + 1
			}
		}
	}

	// Walk through the diff of a and b.
	for i, k := 0, 0; i < len(a) || k < len(b); {
		changed := ""
		at := k + 1
		switch {
		case i < len(a) && k < len(b) && a[i] == b[k]:
			i, k = i+1, k+1
		case k == len(b) || (i < len(a) && common[i+1][k] >= common[i][k+1]):
			changed = a[i] // a deleted line
			i++
		default:
			changed = b[k] // an inserted line
			k++
		}
		if changed != "" && max(at-line, line-at) <= Nearby {
			return true
		}
	}
	return false
}

// codeLines returns the lines of a source text without comments and surrounding white space.
func codeLines(text string) (lines []string) {
	for line := range strings.Lines(text) {
		code, _, _ := strings.Cut(line, "//")
		lines = append(lines, strings.TrimSpace(code))
	}
	return lines
}
