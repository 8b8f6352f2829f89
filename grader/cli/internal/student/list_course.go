package student

// This file implements grade list --course, which previews the points that a course file gives each test.

import (
	"cmp"
	"encoding/json"
	"slices"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/internal/courselabs"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/script"
)

// useCoursePoints gives the tests of g.lab the points that they have in a new class, and removes the dropped tests. It
// scores a result in which every test passes, so the preview can't differ from a grading.
func (g *grading) useCoursePoints(year string) error {
	spec, err := batch.NewSpec(g.course, g.lab, "")
	if err != nil {
		return err
	}
	absent := courselabs.AbsentParts(g.lab, year)
	perfect := &grader.Result{Rules: spec.Rules}
	for _, p := range g.lab.Parts {
		part := grader.PartResult{Name: p.Name}
		for _, t := range p.Tests {
			part.Tests = append(part.Tests, grader.TestResult{Part: p.Name, Name: t.Name, Status: grader.Passed})
		}
		if !slices.Contains(absent, p.Name) {
			perfect.Parts = append(perfect.Parts, part)
		}
	}

	course := *g.course
	course.Feedback.Hidden = nil // hidden tests count too
	scored, _ := course.Apply(g.lab, perfect, time.Time{})
	results := scored.Further
	for _, p := range scored.Parts {
		results = append(results, p.Tests...)
	}

	for _, p := range g.lab.Parts {
		var kept []*script.Test
		p.Points = 0
		for _, t := range p.Tests {
			i := slices.IndexFunc(results, func(r grader.TestResult) bool { return r.Part == p.Name && r.Name == t.Name })
			if i >= 0 {
				t.Points = results[i].Max
				p.Points += t.Points
				kept = append(kept, t)
			}
		}
		p.Tests = kept
	}
	return nil
}

// mitName returns the name of MIT's counterpart of t without its suffix, such as "TestBackup" for TestBackup3B. It
// returns "" for an extra test. Unless `year` is one of MIT's, the tests of all years count.
func mitName(lab *grader.Lab, t *script.Test, year string) string {
	years := submission.Editions()[1:] // the first is raftlab's own
	if slices.Contains(years, year) {
		years = []string{year}
	}

	switch {
	case !slices.ContainsFunc(years, func(y string) bool { return lab.InCourse(t, y) }):
		return ""
	case t.Part.Editions == nil && len(t.CourseNamesIn("")) > 1:
		return t.CourseTest[:len(t.CourseTest)-1] // the last letter names the part
	}
	return cmp.Or(t.CourseTest, t.Name)
}

// showMITNames replaces the title of each course test with its MIT name, and marks the extra tests.
func showMITNames(lab *grader.Lab, year string) {
	for _, p := range lab.Parts {
		for _, t := range p.Tests {
			if name := mitName(lab, t, year); name != "" {
				t.Title = i18n.Verbatim(name)
			} else {
				t.Title = i18n.Sprintf("extra: %v", "额外：%v", t.Title)
			}
		}
	}
}

// labJSONWithMITNames is like report.LabJSON, but each test also has the keys "mitName" and "inCourse".
func labJSONWithMITNames(lab *grader.Lab, year string) ([]byte, error) {
	type object = map[string]any
	var list object
	if err := json.Unmarshal(report.LabJSON(lab), &list); err != nil {
		return nil, err
	}

	for i, p := range lab.Parts {
		tests := list["parts"].([]any)[i].(object)["tests"].([]any)
		for k, t := range p.Tests {
			name := mitName(lab, t, year)
			tests[k].(object)["mitName"] = name
			tests[k].(object)["inCourse"] = name != ""
		}
	}
	b, err := json.MarshalIndent(list, "", "  ")
	return append(b, '\n'), err
}
