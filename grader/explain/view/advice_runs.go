package view

import "github.com/raftlab/raftlab/internal/i18n"

// PassedRuns says how many runs of a repeated test have passed. A single run gets a warning.
func PassedRuns(n int) i18n.Text {
	if n == 1 {
		return i18n.New("1 run passed. A single run can miss a bug, so try --seeds 100.",
			"1 次运行通过。单次运行可能错过错误，请试试 --seeds 100。")
	}
	return i18n.Sprintf("%d runs passed.", "%d 次运行通过。", n)
}
