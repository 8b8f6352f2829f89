package batch

import (
	"maps"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/script"
)

// Further tests are those that the student's course doesn't have. A course file can turn them into advice.
// Then its edition says which tests they are, because a submission must not choose what costs points.

// The values of TestRules.Further.
const (
	extraCount  = "count"
	extraAdvice = "advice"
)

// isAdvisory reports whether t is a further test that costs no points.
func (c *Course) isAdvisory(lab *grader.Lab, t *script.Test) bool {
	return c.Tests.Further == extraAdvice && !lab.InCourse(t, c.Profile)
}

// labPoints returns the points that the lab gives a test. A part keeps its points if some of its tests are
// advisory, so the others share theirs.
func (c *Course) labPoints(lab *grader.Lab, t *script.Test) float64 {
	all, counted := 0.0, 0.0
	for _, other := range t.Part.Tests {
		all += other.Points
		if !c.isAdvisory(lab, other) {
			counted += other.Points
		}
	}
	if counted == all || counted == 0 {
		return t.Points
	}
	return t.Points * all / counted
}

// validateExtraTests checks that everything which the course file grades by name has a test that costs points.
func (c *Course) validateExtraTests(file string, lab *grader.Lab) error {
	if c.Tests.Further != extraAdvice {
		return nil
	}
	var counted []*script.Test
	for _, p := range lab.Parts {
		counted = append(counted, slices.DeleteFunc(slices.Clone(p.Tests), func(t *script.Test) bool { return c.isAdvisory(lab, t) })...)
	}
	if len(counted) == 0 {
		return &CourseError{File: file, Key: "tests.further", Msg: i18n.Sprintf(
			"%s has none of the tests of the lab %s, so nothing would count. Choose another lab or edition, or remove the setting",
			"%s 没有实验 %s 的任何一项测试，所以没有测试可以计分。请换一个实验或 edition，或删除这项设置", c.Profile, lab.Name)}
	}
	for _, list := range []struct {
		key   string
		names []string
	}{{"parts", c.Parts}, {"points", slices.Sorted(maps.Keys(c.Points))}} {
		for _, name := range list.names {
			worthNothing := list.key == "points" && c.Points[name] == 0
			if worthNothing || slices.ContainsFunc(counted, func(t *script.Test) bool {
				// A part may still be listed after its only test from the course has moved elsewhere.
				inPart := func(old string) bool { return strings.HasPrefix(old, name+"/") }
				if list.key == "parts" && slices.ContainsFunc(t.Replaces, inPart) {
					return true
				}
				return t.Part.HasName(name) || slices.Contains(t.Names(), name) || slices.Contains(t.Replaces, name)
			}) {
				continue
			}
			en := "%s has none of the tests of the part %s"
			zh := "%s 没有 %s 部分的任何一项测试"
			if strings.Contains(name, "/") {
				en = "%s has no test like %s"
				zh = "%s 没有与 %s 对应的测试"
			}
			return &CourseError{File: file, Key: list.key, Msg: i18n.Sprintf(en, zh, c.Profile, name).Add(i18n.New(
				", and further tests cost no points. Remove it here, or remove tests.further",
				"，而额外的测试不计分。请在这里删除它，或删除 tests.further"))}
		}
	}
	return nil
}

// visibleExtraTests returns the advisory tests that have run, without hidden ones. It returns nil if
// further tests count.
func (g *Grade) visibleExtraTests(hideTests bool) []grader.TestResult {
	if g.extraTests == nil {
		return nil
	}
	tests := []grader.TestResult{}
	for _, t := range g.extraTests {
		if t.result != nil && !(hideTests && t.Hidden) {
			res := *t.result
			res.Points = 0
			res.Max = 0
			res.InCourse = new(false)
			tests = append(tests, res)
		}
	}
	return tests
}
