// Package wording has the phrases that the terminal's report and the export formats share.
package wording

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/shell"
	"github.com/raftlab/raftlab/internal/sim"
)

// Comma separates the items of a list.
var Comma = i18n.Text{En: ", ", Zh: "，"}

// Time formats a virtual time in seconds.
func Time(t sim.Time) string {
	return fmt.Sprintf("%d.%06d s", t/sim.Second, t%sim.Second/sim.Microsecond)
}

// Milliseconds formats a virtual time as the sentences of a report do, such as "1.179 s".
func Milliseconds(t sim.Time) string { return fmt.Sprintf("%.3f s", float64(t)/float64(sim.Second)) }

// Number formats a number with at most two decimals.
func Number(f float64) string {
	s := strconv.FormatFloat(math.Round(f*100)/100, 'f', 2, 64) // 30.625 is 30.63, as in grade books and on the website
	return strings.TrimSuffix(strings.TrimRight(s, "0"), ".")
}

// RunArguments returns the arguments that select a test and its first seed in a suggested command, such as
// "agreement/basic --seed 2". Seed 1 is the default, and needs no flag.
func RunArguments(test string, seed uint64) string {
	if seed == 1 {
		return shell.Quote(test)
	}
	return fmt.Sprintf("%s --seed %d", shell.Quote(test), seed)
}

// SameWay returns a sentence that says that n tests fail in the same way, and ends with the given list of their names.
func SameWay(n int, names string) i18n.Text {
	return i18n.Sprintf("%d tests fail in the same way: %s", "%d 项测试以同样的方式失败：%s", n, names)
}
