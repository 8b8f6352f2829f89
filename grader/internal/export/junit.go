package export

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"io"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
)

// The elements of JUnit XML that we write. Times are virtual, so the same submission always
// gives the same file.
type (
	suites struct {
		XMLName  xml.Name `xml:"testsuites"`
		Name     string   `xml:"name,attr"`
		Tests    int      `xml:"tests,attr"`
		Failures int      `xml:"failures,attr"`
		Errors   int      `xml:"errors,attr"`
		Skipped  int      `xml:"skipped,attr"`
		Time     string   `xml:"time,attr"`
		Suites   []*suite `xml:"testsuite"`
	}
	suite struct {
		Name       string      `xml:"name,attr"`
		Tests      int         `xml:"tests,attr"`
		Failures   int         `xml:"failures,attr"`
		Errors     int         `xml:"errors,attr"`
		Skipped    int         `xml:"skipped,attr"`
		Time       string      `xml:"time,attr"`
		Properties *properties `xml:"properties"` // nil omits the element
		Cases      []testcase  `xml:"testcase"`
		seconds    float64
	}
	properties struct {
		Property []property `xml:"property"`
	}
	property struct {
		Name  string `xml:"name,attr"`
		Value string `xml:"value,attr"`
	}
	testcase struct {
		Name    string   `xml:"name,attr"`
		Class   string   `xml:"classname,attr"`
		Time    string   `xml:"time,attr"`
		File    string   `xml:"file,attr,omitempty"`
		Line    int      `xml:"line,attr,omitempty"`
		Skipped *skipped `xml:"skipped"`
		Error   *problem `xml:"error"`
		Failure *problem `xml:"failure"`
	}
	skipped struct {
		Message string `xml:"message,attr"`
	}
	problem struct {
		Message string `xml:"message,attr"`
		Type    string `xml:"type,attr"`
		Text    string `xml:",chardata"`
	}
)

// WriteJUnit writes grading results as JUnit XML. Each Sheet holds the results of one submission. A Sheet with a
// student ID becomes one test suite, and any other Sheet becomes one suite for each part of the lab. The property
// "final" is the total. The file includes the hidden tests, so pass [Sheet.Redacted] if students will see it.
func WriteJUnit(w io.Writer, name string, sheets []*Sheet) error {
	all := &suites{Name: safeLine(name)}
	total := 0.0
	for _, s := range sheets {
		for _, one := range s.suites() {
			all.Tests += one.Tests
			all.Failures += one.Failures
			all.Errors += one.Errors
			all.Skipped += one.Skipped
			all.Suites = append(all.Suites, one)
			total += one.seconds
		}
	}
	all.Time = formatSeconds(total)

	if _, err := io.WriteString(w, xml.Header); err != nil {
		return err
	}
	enc := xml.NewEncoder(w)
	enc.Indent("", "  ")
	if err := enc.Encode(all); err != nil {
		return err
	}
	_, err := io.WriteString(w, "\n")
	return err
}

func formatSeconds(f float64) string { return fmt.Sprintf("%.3f", f) }

// suites converts s to JUnit test suites: a single suite if s has a student ID, and otherwise one for each part.
func (s *Sheet) suites() []*suite {
	var out []*suite
	var current *suite
	begin := func(name string) {
		current = &suite{Name: safeLine(name), Time: formatSeconds(0)}
		if len(out) == 0 {
			current.Properties = s.properties()
		}
		out = append(out, current)
	}

	if (s.State != Graded && len(s.Tests) == 0) || s.Student != "" {
		begin(s.name())
	}
	if s.State != Graded || s.hasUnlistedBuildError() {
		// Some or all results are missing. Add an artificial test case whose error gives the reason.
		if current == nil {
			begin(s.name())
		}
		title := safeLine(s.errorTitle())
		current.add(testcase{Name: title, Class: safeLine(s.name()), Time: formatSeconds(0),
			Error: &problem{safeLine(s.briefError()), title, safeBlock(s.Why)}})
	}

	part := ""
	for i := range s.Tests {
		t := &s.Tests[i]
		if s.Student == "" && t.Part != part {
			begin(t.Part)
			part = t.Part
		}

		class := t.Part
		if s.Student != "" {
			class = s.Student + "." + t.Part
		}
		c := testcase{
			Name:  safeLine(t.Name),
			Class: safeLine(class),
			Time:  formatSeconds(t.Virtual.Seconds()),
			File:  safeLine(t.File),
			Line:  t.Line,
		}
		switch {
		case t.Status == grader.Passed:
		case s.State != Graded && t.Story == "", t.Status == grader.Skipped:
			c.Skipped = &skipped{safeLine(s.Verdict)}
		case t.Kind == check.Engine || t.Status == grader.NotGraded:
			c.Error = &problem{safeLine(t.Message), safeLine(t.Property), safeBlock(t.Story)}
		default:
			c.Failure = &problem{safeLine(t.Message), safeLine(t.Property), safeBlock(t.Story)}
		}
		current.seconds += t.Virtual.Seconds()
		current.add(c)
	}
	return out
}

// add appends a test case to the suite and updates the suite's totals.
func (x *suite) add(c testcase) {
	x.Cases = append(x.Cases, c)
	x.Tests++
	switch {
	case c.Failure != nil:
		x.Failures++
	case c.Error != nil:
		x.Errors++
	case c.Skipped != nil:
		x.Skipped++
	}
	x.Time = formatSeconds(x.seconds)
}

// name returns the student's ID, or the sheet's title if it has no student.
func (s *Sheet) name() string { return cmp.Or(s.Student, s.Title) }

// briefError returns the reason why s has no result. If the build failed, it returns only the first problem.
func (s *Sheet) briefError() string {
	if len(s.Where) > 0 {
		return s.Where[0].Message
	}
	return s.Why
}

func (s *Sheet) properties() *properties {
	p := &properties{[]property{{"points", formatPoints(s.Points)}, {"max", formatPoints(s.Max)}}}
	if s.LateDays > 0 {
		p.Property = append(p.Property, property{"lateDays", fmt.Sprint(s.LateDays)})
	}
	if s.Excused {
		p.Property[0] = property{"excused", "true"} // instead of the points
	} else if s.State != Ungraded {
		p.Property = append(p.Property, property{"final", formatPoints(s.Final)})
	}
	for _, f := range s.Facts {
		p.Property = append(p.Property, property{safeLine(f.Name), safeLine(f.Value)})
	}
	return p
}
