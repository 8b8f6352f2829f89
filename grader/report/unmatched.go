package report

import (
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/wording"
)

// describeUnmatched returns the line of [Tally] that names res.UnmatchedTests, or nil if there are none.
func describeUnmatched(res *grader.Result, lang string) []string {
	if len(res.UnmatchedTests) == 0 {
		return nil
	}

	names := sanitize(strings.Join(res.UnmatchedTests, wording.Comma.In(lang)))
	line := i18n.Sprintf(
		"%s has no counterpart here. Run it with go test.",
		"%s 在这里没有对应的测试，请用 go test 运行它。", names)
	if len(res.UnmatchedTests) > 1 {
		line = i18n.Sprintf(
			"%s have no counterparts here. Run them with go test.",
			"%s 在这里没有对应的测试，请用 go test 运行它们。", names)
	}
	return []string{line.In(lang)}
}
