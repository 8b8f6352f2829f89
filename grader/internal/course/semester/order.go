package semester

// This file orders labs and downloads by their names. A clone loses the modification times, so they can't be used.

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
)

var wordOrNumber = regexp.MustCompile(`[0-9]+|[^0-9]+`)

// CompareNames orders names as a person would: it ignores case, and compares numbers by value. So week2 precedes
// Week10. Only identical names are equal.
func CompareNames(a, b string) int { return cmp.Or(compareLoosely(a, b), strings.Compare(a, b)) }

// compareLoosely is like CompareNames, but takes week1 and Week01 for equal.
func compareLoosely(a, b string) int {
	return slices.CompareFunc(splitName(a), splitName(b), func(x, y string) int {
		if !isNumber(x) || !isNumber(y) {
			return strings.Compare(x, y)
		}
		// The numbers are compared as text, because they may be too long for an integer.
		x, y = strings.TrimLeft(x, "0"), strings.TrimLeft(y, "0")
		return cmp.Or(len(x)-len(y), strings.Compare(x, y))
	})
}

// splitName splits "Week10-late" into "week", "10" and "-late".
func splitName(name string) []string { return wordOrNumber.FindAllString(strings.ToLower(name), -1) }

func isNumber(piece string) bool { return '0' <= piece[0] && piece[0] <= '9' }

// isUnsortableDate matches the dates that CompareNames would put into the wrong order, because they don't begin with the
// year or have the name of a month.
var isUnsortableDate = func() func(name string) bool {
	const (
		day   = `\d\d?(st|nd|rd|th)?`
		gap   = `[-._ ]`
		month = `(jan(uary)?|feb(ruary)?|mar(ch)?|apr(il)?|may|june?|july?|aug(ust)?|sep(t|tember)?|oct(ober)?|` +
			`(nov|dec)(ember)?)`
	)
	return regexp.MustCompile(`(?i)` + strings.Join([]string{
		`^` + day + gap + `\d\d?(\D|$)`,              // 28-10
		`^` + day + gap + `?` + month + `([^a-z]|$)`, // 9-oct
		`^\D*` + day + gap + `\d\d?` + gap + `\d\d`,  // due-28.10.26
		`^\D*\d+` + gap + `?` + month + gap + `?\d`,  // 2026-oct-09
		`^\D*\d{4}20\d\d(\D|$)`,                      // 28102026
	}, "|")).MatchString
}()

// checkOrder returns an error unless the names of a lab's sorted downloads show which came first. The alphabet would
// put "final" before "first" and nov2 before oct9, so the names must agree up to their first number.
func checkOrder(downloads []*Download) error {
	for i := 1; i < len(downloads); i++ {
		a, b := downloads[i-1], downloads[i]
		prefixA, numberedA := textBeforeNumber(a.Name)
		prefixB, numberedB := textBeforeNumber(b.Name)
		isSortable := numberedA && numberedB && prefixA == prefixB && !isUnsortableDate(a.Name) && !isUnsortableDate(b.Name)
		if !isSortable || compareLoosely(a.Name, b.Name) == 0 {
			return i18n.Errorf(
				"the names don't show whether %s or %s is the earlier download. Number a lab's downloads in the same way, "+
					"such as week1 and week2, or 2026-10-01 and 2026-10-15. To ignore a folder, begin its name with _",
				"从名称看不出 %s 和 %s 哪一次下载更早。请用同一种方式为一个实验的各次下载编号，"+
					"例如 week1 和 week2，或 2026-10-01 和 2026-10-15。要忽略某个文件夹，请在名称前加上 _", a.Dir, b.Dir)
		}
	}
	return nil
}

// textBeforeNumber returns the lowercase text before the first number in a name, and whether there is a number.
func textBeforeNumber(name string) (text string, found bool) {
	pieces := splitName(name)
	i := slices.IndexFunc(pieces, isNumber)
	if i < 0 {
		return "", false
	}
	return strings.Join(pieces[:i], ""), true
}
