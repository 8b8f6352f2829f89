package batch

import (
	"maps"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/script"
)

// This file handles extra tests, which have no counterpart in MIT's lab. If the instructor's course file sets
// tests.further = "advice", they are advisory: students see their failures but lose no points.
//
// MIT's tests differ from year to year, so the course file must then also set the year. If the year were detected from
// the submission, students could choose which tests cost points.

// The values of TestRules.Further.
const (
	extraCount  = "count"
	extraAdvice = "advice"
)

// isAdvisory reports whether t costs no points because MIT's lab lacks it and the course file sets tests.further =
// "advice".
func (a *assignment) isAdvisory(lab *grader.Lab, t *script.Test) bool {
	return a.course.Tests.Further == extraAdvice && !lab.InCourse(t, a.course.Profile)
}

// coursePoints returns the points of t if only MIT's tests count. The tests of one MIT part have equal shares of the
// points of the lab's parts in which they are. For example, the eight tests of 3C share the 35 points of "persistence"
// and "partition", even if the course grades only one of the two.
func (a *assignment) coursePoints(lab *grader.Lab, t *script.Test) float64 {
	year := a.course.Profile
	points, tests := 0.0, 0
	for _, p := range lab.Parts {
		isShared := func(alias string) bool {
			return t.Part.HasName(alias) && t.Part.AliasInEdition(alias, year) && p.AliasInEdition(alias, year)
		}
		if p.Name != t.Part.Name && !slices.ContainsFunc(p.Aliases, isShared) {
			continue
		}

		partPoints, counted := 0.0, 0
		for _, other := range p.Tests {
			partPoints += other.Points
			if !a.isAdvisory(lab, other) && other.Points > 0 {
				counted++
			}
		}
		if counted > 0 {
			points += partPoints
			tests += counted
		}
	}
	return points / float64(tests)
}

// validateExtraTests checks a course file that counts only MIT's tests. It returns an error if no test of the lab
// would count, or if the setting "parts" or "points" names a part or test that would not count at all.
func (a *assignment) validateExtraTests(file string) error {
	if a.course.Tests.Further != extraAdvice {
		return nil
	}

	var counted []*script.Test
	for _, p := range a.lab.Parts {
		tests := slices.DeleteFunc(slices.Clone(p.Tests), func(t *script.Test) bool { return a.isAdvisory(a.lab, t) })
		counted = append(counted, tests...)
	}
	if len(counted) == 0 {
		return &CourseError{File: file, Key: "tests.further", Msg: i18n.Sprintf(
			"%s has none of the tests of the lab %s, so nothing would count. Choose another lab or course year (edition), or remove this setting",
			"%s 没有实验 %s 的任何一项测试，所以没有测试可以计分。请换一个实验或课程年份（edition），或删除这项设置", a.course.Profile, a.lab.Name)}
	}

	for _, list := range []struct {
		key   string
		names []string
	}{{"parts", a.course.Parts}, {"points", slices.Sorted(maps.Keys(a.course.Points))}} {
		for _, name := range list.names {
			worthNothing := list.key == "points" && a.course.Points[name] == 0
			if worthNothing || slices.ContainsFunc(counted, func(t *script.Test) bool {
				// The test t may have replaced an MIT test that was in another part. The setting "parts" may still
				// name that old part.
				inPart := func(old string) bool { return strings.HasPrefix(old, name+"/") }
				if list.key == "parts" && slices.ContainsFunc(t.Replaces, inPart) {
					return true
				}
				return a.namesPart(name, t.Part) || a.namesTest(name, t)
			}) {
				continue
			}

			en := "%s has none of the tests of the part %s"
			zh := "%s 没有 %s 部分的任何一项测试"
			if strings.Contains(name, "/") {
				en = "%s has no test like %s"
				zh = "%s 没有与 %s 对应的测试"
			}
			return &CourseError{File: file, Key: list.key, Msg: i18n.Sprintf(en, zh, a.course.Profile, name).Add(i18n.New(
				", and extra tests cost no points. Remove it here, or remove tests.further",
				"，而额外测试不计分。请在这里删除它，或删除 tests.further"))}
		}
	}
	return nil
}

// visibleExtraTests returns the results of the extra tests, which cost no points because MIT's lab doesn't have them.
// If hideTests is set, it omits the hidden tests. It returns nil only if the course file counts extra tests like all
// others.
func (g *Grade) visibleExtraTests(hideTests bool) []grader.TestResult {
	if g.extraTests == nil {
		return nil
	}

	tests := []grader.TestResult{}
	for _, t := range g.extraTests {
		if t.result != nil && !(hideTests && t.Hidden) {
			res := *withoutWaiver(t.result)
			res.FloorPoints = 0
			res.Points = 0
			res.Max = 0
			res.InCourse = new(false)
			tests = append(tests, res)
		}
	}
	return tests
}
