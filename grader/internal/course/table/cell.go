package table

import (
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/raftlab/raftlab/internal/i18n"
)

// Clean trims s, collapses each run of white space to one space, and normalizes the result to Unicode NFC.
func Clean(s string) string {
	if isASCIIWord(s) {
		return s
	}
	return norm.NFC.String(strings.Join(strings.Fields(s), " "))
}

// isASCIIWord reports whether s has only visible ASCII characters, as most IDs and addresses do.
func isASCIIWord(s string) bool {
	return !strings.ContainsFunc(s, func(r rune) bool { return r <= ' ' || r > '~' })
}

// Fold normalizes s for comparison. It keeps only letters and digits, in lowercase and without accents. For example,
// "José O'Neil" becomes "joseoneil".
func Fold(s string) string {
	return strings.Map(func(r rune) rune {
		accent := r >= 0x300 && r < 0x370 // other combining marks stay, because some scripts use them as vowels
		inWord := unicode.IsLetter(r) || unicode.IsDigit(r) || unicode.IsMark(r)
		if accent || !inWord {
			return -1
		}
		return unicode.ToLower(r)
	}, norm.NFKD.String(s))
}

var (
	// decimal captures the integer part, the fraction and the exponent of a number.
	decimal = regexp.MustCompile(`^[+-]?(\d+)(?:[.,](\d*))?(?:[eE]([+-]?\d+))?$`)
	// groupedNumber matches a number with thousands separators, such as 1,234.5. It captures the first group of
	// digits, the separator, and the decimals.
	groupedNumber = regexp.MustCompile(`^[+-]?([1-9]\d{0,2})(?:([.,'’ ])\d{3})+([.,]\d+)?$`)
)

// Number parses a number with a decimal point or a decimal comma. ok is false for other text, and for an ambiguous
// number such as 1,234, which can mean 1234 or 1.234.
func Number(s string) (f float64, ok bool) {
	s = strings.TrimPrefix(Clean(norm.NFKC.String(s)), "'")
	if m := groupedNumber.FindStringSubmatch(s); m != nil {
		separator := m[2]
		decimals := m[3]
		if decimals == "" && strings.Count(s, separator) == 1 && strings.Contains(".,", separator) {
			return 0, false
		}
		s = strings.ReplaceAll(strings.TrimSuffix(s, decimals), separator, "") + decimals
	}

	if !decimal.MatchString(s) {
		return 0, false
	}
	f, err := strconv.ParseFloat(strings.Replace(s, ",", ".", 1), 64)
	return f, err == nil && !math.IsInf(f, 0)
}

// ID restores an identifier that a spreadsheet or pandas formatted as a number. For example, "812.0" becomes "812". It
// returns "" if digits were lost, as in "1.0812E+13".
func ID(s string) string {
	s = strings.Trim(strings.TrimPrefix(Clean(norm.NFKC.String(s)), "="), `'"`)
	if m := groupedNumber.FindStringSubmatch(s); m != nil && m[2] == " " {
		s = strings.ReplaceAll(s, " ", "")
	}
	m := decimal.FindStringSubmatch(s)
	if m == nil {
		return s
	}

	whole := m[1]
	fraction := m[2]
	exponent := 0
	if m[3] != "" {
		var err error
		exponent, err = strconv.Atoi(m[3])
		if err != nil || exponent < 0 || exponent > len(fraction) {
			return ""
		}
	}

	// An ID has no fraction, so the comma in "100,812" must be a thousands separator.
	if strings.Trim(fraction[exponent:], "0") != "" {
		return strings.NewReplacer(".", "", ",", "").Replace(s)
	}
	// "812,000" is ambiguous: it can mean 812 or 812000.
	if len(fraction)-exponent > 2 {
		return ""
	}
	return whole + fraction[:exponent]
}

// Local is the layout for a time without a time zone, such as 2026-10-01T21:40:00.
const Local = "2006-01-02T15:04:05"

var weekday = regexp.MustCompile(`(?i)\b(?:mon|tues?|wed(?:nes)?|thu(?:rs)?|fri|sat(?:ur)?|sun)(?:day)?\b|星期.|周[一二三四五六日]`)

var dateT = regexp.MustCompile(`(\d)T(\d)`)

// Time parses a date with a time of day. If s includes a time zone, the first result is set. Otherwise only the caller
// knows the zone, so the second result is set instead, to a string in the layout Local. An ambiguous date such as
// 1/2/2026 is an error.
func Time(s string) (t time.Time, local string, err error) {
	text := Clean(norm.NFKC.String(s))
	// Most tables have the form that the manual shows, and trying all others takes 100 times as long.
	if t, err := time.Parse("2006-01-02 15:04", text); err == nil {
		return time.Time{}, t.Format(Local), nil
	}

	for _, layout := range []string{
		time.RFC3339, "2006-01-02T15:04Z07:00", "2006-01-02 15:04:05Z07:00", "2006-01-02 15:04:05 -0700",
		"2006-01-02 15:04:05 Z07:00", "2006-01-02 15:04:05 UTC", "2006-01-02T15:04:05-0700",
		"2006-01-02T15:04-0700", "2006-01-02 15:04 -0700", "2006-01-02 15:04Z07:00",
	} {
		if t, err := time.Parse(layout, text); err == nil {
			return t, "", nil
		}
	}

	// The time has no zone. Remove weekdays and convert Chinese notation, and then try all local layouts. Canvas shows
	// "Sep 19, 2026 at 9:05am", and leaves out the minutes of a full hour.
	text = weekday.ReplaceAllString(text, "")
	text = strings.NewReplacer("上午", "AM ", "下午", "PM ", "年", "-", "月", "-", "日", " ", ",", " ").Replace(text)
	text = strings.ToUpper(Clean(dateT.ReplaceAllString(text, "$1 $2")))
	text = strings.Replace(text, " AT ", " ", 1)

	var found []time.Time
	for _, date := range []string{
		"2 January 2006", "January 2 2006", "2 Jan 2006", "Jan 2 2006",
		"2006-1-2", "2006/1/2", "2.1.2006", "2/1/2006", "1/2/2006",
	} {
		for _, clock := range []string{"15:04", "15:04:05", "3:04 PM", "3:04:05 PM", "3:04PM", "3PM", "3 PM", "PM 3:04"} {
			if t, err := time.Parse(date+" "+clock, text); err == nil && (len(found) == 0 || !found[0].Equal(t)) {
				found = append(found, t)
			}
		}
	}

	if m := slashDate.FindStringSubmatch(text); m != nil && len(m[3]) == 2 {
		return time.Time{}, "", i18n.Errorf(
			"can't tell which number in %q is the year. Write the year first, with four digits",
			"无法确定 %q 里哪个数是年份。请把四位数的年份写在最前面", s)
	}

	switch len(found) {
	case 0:
		return time.Time{}, "", i18n.Errorf(
			"expected a time such as 2026-10-01 23:59 or, with its time zone, 2026-10-01T23:59:00-04:00, found %q",
			"应为时间，例如 2026-10-01 23:59，或带时区的 2026-10-01T23:59:00-04:00，实为 %q", s)
	case 1:
		return time.Time{}, found[0].Format(Local), nil
	}
	return time.Time{}, "", i18n.Errorf("%q can be %s or %s. Write the year first", "%q 可能是 %s，也可能是 %s。请把年份写在最前面",
		s, found[0].Format("2 January"), found[1].Format("2 January"))
}
