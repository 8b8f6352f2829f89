package export

import (
	"encoding/json"
	"fmt"
	"io"
	"math"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/wording"
)

// The lengths in bytes at which texts are truncated.
const (
	maxLine  = 1 << 10  // for single lines, such as table cells, XML attributes and titles
	maxBlock = 64 << 10 // for texts with several lines
)

// safeLine returns untrusted text as a single line of limited length, without control characters.
func safeLine(s string) string {
	s = sanitize(s)
	return strings.Join(strings.Fields(truncate(s, maxLine)), " ")
}

// safeBlock limits the length of untrusted text, and replaces all control characters except newlines and tabs.
func safeBlock(s string) string { return truncate(sanitize(s), maxBlock) }

// sanitize replaces invalid bytes and characters that would move a cursor, reverse the writing
// direction, or be invalid in XML.
func sanitize(s string) string {
	s = strings.ReplaceAll(strings.ToValidUTF8(s, "\ufffd"), "\r\n", "\n")
	return strings.Map(func(r rune) rune {
		switch {
		case r == '\n', r == '\t', ' ' <= r && r <= '~':
			return r
		case unicode.IsControl(r),
			unicode.In(r, unicode.Cf, unicode.Zl, unicode.Zp, unicode.Co, unicode.Noncharacter_Code_Point):
			return utf8.RuneError
		}
		return r
	}, s)
}

// truncate cuts s, which must be valid UTF-8, to at most n bytes. If it cuts, it appends the number of omitted bytes.
func truncate(s string, n int) string {
	if len(s) <= n {
		return s
	}
	at := n
	for at > 0 && !utf8.RuneStart(s[at]) {
		at--
	}
	return fmt.Sprintf("%s … (+%d bytes)", s[:at], len(s)-at)
}

// formatPoints formats points with at most two decimals.
func formatPoints(f float64) string { return wording.Number(f) }

// round rounds points to four decimals, which removes the floating-point errors of sums.
func round(f float64) float64 { return math.Round(f*1e4) / 1e4 }

// writeJSON writes v as indented JSON.
func writeJSON(w io.Writer, v any) error {
	enc := json.NewEncoder(w)
	enc.SetIndent("", "  ")
	return enc.Encode(v)
}

// The texts that several formats share.
var (
	notBuilt      = i18n.New("does not build", "无法编译")
	notGraded     = i18n.New("not graded", "未评分")
	extraHeading  = i18n.New("Advice from extra tests (costs no points)", "来自额外测试的建议（不扣分）")
	partHeading   = i18n.New("Part", "部分")
	pointsHeading = i18n.New("Points", "分数")
	testsHeading  = i18n.New("Tests", "测试")
	tooLong       = i18n.New("The rest is left out, because GitHub accepts only 1 MiB. The results folder has everything.",
		"其余内容从略，因为 GitHub 最多接受 1 MiB。完整内容在结果文件夹里。")
)

// tr formats a message in the sheet's language.
func (s *Sheet) tr(en, zh string, args ...any) string {
	return i18n.Sprintf(en, zh, args...).In(s.Lang)
}

func (s *Sheet) formatScore() string {
	return s.tr("%s / %s points", "%s / %s 分", formatPoints(s.Final), formatPoints(s.Max))
}

// describeHidden returns a sentence that says that n tests are hidden.
func (s *Sheet) describeHidden(n int) string {
	if n == 1 {
		return s.tr("1 test is hidden until submissions close.", "有 1 项测试在停止接受提交之后才显示。")
	}
	return s.tr("%d tests are hidden until submissions close.", "有 %d 项测试在停止接受提交之后才显示。", n)
}
