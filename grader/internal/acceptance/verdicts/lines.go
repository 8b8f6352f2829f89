package verdicts

import "strings"

// Nearby is how far a line may be from a bug to count as its line.
const Nearby = 3

// Near reports whether a line of a file is at most Nearby lines from code that differs from the correct file.
// Comments, empty lines and indentation make no difference. Removed code counts as the line after it.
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
	for i, k := 0, 0; i < len(a) || k < len(b); {
		changed, at := "", k+1
		switch {
		case i < len(a) && k < len(b) && a[i] == b[k]:
			i, k = i+1, k+1
		case k == len(b) || (i < len(a) && common[i+1][k] >= common[i][k+1]):
			changed, i = a[i], i+1
		default:
			changed, k = b[k], k+1
		}
		if changed != "" && max(at-line, line-at) <= Nearby {
			return true
		}
	}
	return false
}

func codeLines(text string) (lines []string) {
	for line := range strings.Lines(text) {
		code, _, _ := strings.Cut(line, "//")
		lines = append(lines, strings.TrimSpace(code))
	}
	return lines
}
