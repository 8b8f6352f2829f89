package score

import (
	"math"
	"slices"

	"github.com/raftlab/raftlab/internal/i18n"
)

// A ShownPart holds the scores of the tests that a report shows for one part.
type ShownPart struct {
	Name   string
	Scores []Score
}

// Explain puts the reasons in the scores into words, with one note for each rule that added points. It is separate
// from [Part], because a report may hide tests, or take its parts from several attempts.
func Explain(parts []ShownPart) (notes []i18n.Text) {
	spared := 0
	var failed, raised []i18n.Text
	for _, p := range parts {
		floor := 0.0
		for _, s := range p.Scores {
			floor += s.Floor
			if s.SameMistakeAs == "" {
				continue
			}
			spared++
			if name := i18n.Verbatim(s.SameMistakeAs); !slices.Contains(failed, name) {
				failed = append(failed, name)
			}
		}

		// Round before subtracting, so that the printed numbers add up.
		after := twoDecimals(total(p.Scores))
		before := twoDecimals(total(p.Scores) - floor)
		if after > before {
			raised = append(raised, i18n.Sprintf("%g points to %s (%g → %g)", "%[2]s 加了 %[1]g 分（%[3]g → %[4]g）",
				twoDecimals(after-before), p.Name, before, after))
		}
	}

	comma := i18n.New(", ", "、")
	if spared > 0 {
		notes = append(notes, i18n.Sprintf(
			"%d of the passing tests kept their points because another test already failed for their latent "+
				"mistake (%v). Each fails if you run it alone.",
			"有 %d 项测试没有扣分，因为它们的潜在错误已经让别的测试失败（%v）。单独运行时，它们仍会失败。", spared, i18n.Join(failed, comma)))
	}
	if raised != nil {
		notes = append(notes, i18n.Sprintf(
			"A part earns at least three quarters of what it would earn without its extra tests, which adds %v.",
			"每个部分至少得到不计额外测试时得分的四分之三，因此 %v。", i18n.Join(raised, comma)))
	}
	return notes
}

// twoDecimals rounds points as reports do. A sum that falls short of 13.125 only by a rounding error becomes 13.13.
func twoDecimals(points float64) float64 { return math.Round(math.Round(points*1e9)/1e9*100) / 100 }
