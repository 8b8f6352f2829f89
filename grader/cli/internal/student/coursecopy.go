package student

// This file lets a course file work with the students' copy of a lab, from which the instructor has removed the hidden
// tests.

import (
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch"
)

// validateCourse checks the names in a course file. If a course's own lab lacks a hidden test, it only warns.
//
// But a removed test looks the same as a misspelled name, which would leave the real test visible. Nobody reads an
// autograder's warnings, so with --json or --format a missing test is an error, except in a bundled lab.
func (c *Commands) validateCourse(course *batch.Course, file string, lab *grader.Lab) error {
	if isBuiltinLab(c.Lab) || (c.writesForProgram() && filepath.Base(c.Lab) != bundledLabDir) {
		return c.ValidateCourse(course, file, lab)
	}

	rest, missing := withoutRemovedTests(course, lab)
	if err := c.ValidateCourse(&rest, file, lab); err != nil {
		return err
	}
	if len(missing) > 0 {
		c.Note("%s hides %s, which this copy of the lab lacks. The final points may differ.\n",
			"%s 隐藏了 %s，而这份实验里没有这些测试。最终得分可能不同。\n", file, strings.Join(missing, ", "))
	}
	return nil
}

// withoutRemovedTests returns a copy of course without the names that feedback.hidden covers and the lab lacks. It also
// returns the entries of feedback.hidden that it left out.
func withoutRemovedTests(course *batch.Course, lab *grader.Lab) (rest batch.Course, missing []string) {
	removed := func(name string) bool {
		return mayHide(course.Feedback.Hidden, name) && !hasMatch(lab, course.Edition, name)
	}
	for _, pattern := range course.Feedback.Hidden {
		if removed(pattern) {
			missing = append(missing, pattern)
		}
	}
	return course.Without(removed), missing
}

// mayHide reports whether a pattern in hidden covers a name from another setting, judging by the names alone. For
// example, "mine/secret" covers itself, the pattern "mine/s*" and the part "mine", which may have no other test.
func mayHide(hidden []string, name string) bool {
	overlap := func(a, b string) bool {
		aMatches, _ := path.Match(a, b)
		bMatches, _ := path.Match(b, a)
		return a == b || aMatches || bMatches
	}

	part, test, isTest := strings.Cut(name, "/")
	return slices.ContainsFunc(hidden, func(pattern string) bool {
		hiddenPart, hiddenTest, hidesTest := strings.Cut(pattern, "/")
		return overlap(part, hiddenPart) && (!isTest || !hidesTest || overlap(test, hiddenTest))
	})
}

// hasMatch reports whether a name or pattern from a course file matches a part or a test of the lab.
func hasMatch(lab *grader.Lab, year, pattern string) bool {
	course := batch.Course{Edition: year}
	course.Feedback.Hidden = []string{pattern}
	return course.Validate("", lab) == nil
}
