package export

import "github.com/raftlab/raftlab/grader/explain/view"

// selectAdvice returns the advice to show for each of s.Tests. Like the terminal's report, it mentions each kind of
// mistake only once. Hidden tests get no advice here, and don't affect the advice for other tests.
func (s *Sheet) selectAdvice() [][]string {
	findings := make([]view.Advice, len(s.Tests))
	for i, t := range s.Tests {
		if !(t.Hidden && s.Secret) {
			findings[i] = t.findings
		}
	}
	return view.SelectAdvice(findings, s.Lang)
}

// adviceItems returns the remarks that cost no points, each with the name of its test.
func (s *Sheet) adviceItems() (items []string) {
	for i, lines := range s.selectAdvice() {
		for _, line := range lines {
			items = append(items, s.Tests[i].ID()+": "+line)
		}
	}
	return items
}

// writeAdvice writes the Markdown sections with the remarks that cost no points, if there are any.
func (s *Sheet) writeAdvice(p *limitedPage) {
	p.putList(view.AdviceHeading().In(s.Lang), s.adviceItems())
	p.putList(extraHeading.In(s.Lang), s.Further)
}
