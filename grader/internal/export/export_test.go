package export

// This file tests every export format with sheets that contain hostile text. A Sheet holds the grading of one
// submission. Each checkX function parses one format in the same way as the tool that consumes the format, and
// compares the contents with the sheet.

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"encoding/xml"
	"errors"
	"fmt"
	"math"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	east "github.com/yuin/goldmark/extension/ast"
	"github.com/yuin/goldmark/text"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
)

// hostileTexts are strings with which a submission could try to break a format or fake a result.
var hostileTexts = []string{
	"plain", "", "\x00\x01\x1b[31mred", "a\r\nb\nc", "::error file=x::forged", "\n::set-output name=a::b", "##[error]old", "%0A::error::x",
	"]]>", "<script>alert(1)</script>", "</failure><testcase/>", "&amp;&#0;", "a|b||c\\|d", "`x` ```\n# heading\n``````", "~~~", "</details><h1>out",
	"[link](https://evil.example) <https://evil.example> https://evil.example www.evil.example a@evil.example", "![x](https://evil.example/x.png)",
	"1. list", "- list", "+ list", "# head", "> quote", "===", "---", "| a | b |\n| - | - |", "\u202eevil\u2066", "\ufeff\uffff\ufffe\u0085\u2028", "\xff\xfe bad utf-8",
	"$x$ $$y$$", "*a* _b_ ~~c~~", "\\", "trailing\\", strings.Repeat("x", 100_000), strings.Repeat("`", 300), strings.Repeat("é|\n", 40_000),
	"任期 2 有两个领导者", "<!-- ", "-->", "<![CDATA[", "\t tab", "#1 @user :smile: GH-1",
}

// sheetOf returns a Sheet with s in its text fields.
func sheetOf(s string, state State) *Sheet {
	x := &Sheet{
		Student: "", Title: s, Lang: "en", State: state, Verdict: "does not build", Why: s, Points: 1, Max: 4, Final: 0.9, LateDays: 1, Secret: true,
		Where: []Place{{s, 3, 4, s}, {"raft/raft.go", 7, 0, s}},
		Facts: []Fact{{s, s}, {"hash", "abc"}},
		Tests: []Test{
			{Part: "election", Name: "initial", Title: s, Status: grader.Passed, Points: 1, Max: 1, Virtual: time.Second},
			{Part: "election", Name: "x", Title: s, Status: grader.Failed, Max: 1, Property: s, Message: s, Story: s, Again: s, File: s, Line: 12},
			{Part: "hard", Name: "y", Title: "t", Status: grader.Failed, Max: 1, Property: "P", Message: "m" + s, Story: "story " + s, Hidden: true},
			{Part: "hard", Name: "z", Title: s, Status: grader.Failed, Max: 1, Kind: check.Engine, Property: "engine", Message: s, Story: s + s},
		},
	}
	if state == Graded {
		x.Verdict = "graded"
		x.Why = ""
		x.Where = nil
		x.Parts = []Part{{"election", 1, 2, 1, 2}, {"hard", 0, 1, 0, 1}}
	} else {
		for i := range x.Tests {
			x.Tests[i] = Test{Part: x.Tests[i].Part, Name: x.Tests[i].Name, Title: s, Status: grader.Skipped, Max: 1}
		}
	}
	return x
}

// Even if a submission's output contains hostile text, each export format stays valid and reports the true results.
func TestFormatsSurviveHostileTexts(t *testing.T) {
	c := newChecker(t)
	for _, s := range hostileTexts {
		for _, state := range []State{Graded, Rejected, Ungraded} {
			if err := c.checkAllFormats(sheetOf(s, state)); err != nil {
				t.Errorf("%.60q, state %d: %v", s, state, err)
			}
		}
	}
}

func FuzzFormats(f *testing.F) {
	for _, s := range hostileTexts {
		if len(s) < 1000 {
			f.Add(s)
		}
	}
	c := newChecker(f)
	f.Fuzz(func(t *testing.T, s string) {
		for _, state := range []State{Graded, Rejected} {
			if err := c.checkAllFormats(sheetOf(s, state)); err != nil {
				t.Fatalf("state %d: %v", state, err)
			}
		}
	})
}

type checker struct{ junit *schema }

func newChecker(t testing.TB) *checker { return &checker{readSchema(t)} }

func (c *checker) checkAllFormats(s *Sheet) error {
	student := *s
	student.Student = "ann " + s.Title
	for _, check := range []func() error{
		func() error { return c.checkJUnit(s) },
		func() error { return c.checkJUnit(s, &student) },
		func() error { return checkGradescope(s) },
		func() error { return checkClassroom(s) },
		func() error { return checkClassroom50(s) },
		func() error { return checkAnnotations(s) },
		func() error { return checkAnnotations(&student, s) },
		func() error { return checkMarkdown(s) },
		func() error { return checkMarkdown(&student) },
		func() error { return checkFeedbackPage(&student) },
		func() error { return checkSummary(s) },
		func() error { return checkSummary(&student, &student) },
		func() error { return checkClass(&student, &student) },
	} {
		if err := check(); err != nil {
			return err
		}
	}
	return nil
}

// checkJUnit checks that the JUnit output conforms to testdata/junit.xsd, and that its totals match its test cases.
func (c *checker) checkJUnit(sheets ...*Sheet) error {
	var b bytes.Buffer
	if err := WriteJUnit(&b, "name", sheets); err != nil {
		return err
	}
	if err := c.junit.check(b.Bytes(), "testsuites"); err != nil {
		return fmt.Errorf("junit: %w\n%.2000s", err, b.String())
	}

	var got suites
	if err := xml.Unmarshal(b.Bytes(), &got); err != nil {
		return err
	}

	tests, failures, bad := 0, 0, 0
	for _, x := range got.Suites {
		if x.Tests != len(x.Cases) {
			return fmt.Errorf("junit: suite %q counts %d tests of %d", x.Name, x.Tests, len(x.Cases))
		}
		tests += len(x.Cases)
		for _, k := range x.Cases {
			if k.Failure != nil {
				failures++
			}
			if k.Error != nil {
				bad++
			}
		}
	}
	if tests != got.Tests || failures != got.Failures || bad != got.Errors {
		return fmt.Errorf("junit: counts %d/%d/%d, found %d/%d/%d", got.Tests, got.Failures, got.Errors, tests, failures, bad)
	}

	want := 0
	for _, s := range sheets {
		want += len(s.Tests)
		if s.State != Graded {
			want++ // an additional test case explains why there is no result
		}
	}
	if tests != want {
		return fmt.Errorf("junit: expected %d cases, found %d", want, tests)
	}
	return nil
}

// checkGradescope checks the output for s against https://gradescope-autograders.readthedocs.io/en/latest/specs/.
func checkGradescope(s *Sheet) error {
	var b bytes.Buffer
	err := WriteGradescope(&b, s)
	if s.State == Ungraded {
		if !errors.Is(err, ErrUngraded) || b.Len() > 0 {
			return fmt.Errorf("gradescope: what is not graded was written: %v %s", err, b.String())
		}
		return nil
	}
	if err != nil {
		return err
	}

	if !utf8.Valid(b.Bytes()) {
		return errors.New("gradescope: not UTF-8")
	}
	var got map[string]any
	if err := json.Unmarshal(b.Bytes(), &got); err != nil {
		return fmt.Errorf("gradescope: %w", err)
	}

	rule := map[string]func(any) bool{
		"score": isNumber, "execution_time": isNumber, "output": isText, "output_format": isOneOf("text", "html", "simple_format", "md", "ansi"),
		"test_output_format": isOneOf("text", "html", "simple_format", "md", "ansi"), "test_name_format": isOneOf("text", "html", "simple_format", "md", "ansi"),
		"visibility": isOneOf("hidden", "after_due_date", "after_published", "visible"), "stdout_visibility": isOneOf("hidden", "after_due_date", "after_published", "visible"),
		"extra_data": isObject, "tests": isList, "leaderboard": isList,
	}
	if err := checkFields(got, rule, "score"); err != nil {
		return fmt.Errorf("gradescope: %w", err)
	}

	testRule := map[string]func(any) bool{
		"score": isNumber, "max_score": isNumber, "status": isOneOf("passed", "failed"), "name": isText, "name_format": isOneOf("text"), "number": isText, "output": isText,
		"output_format": isOneOf("text"), "tags": isList, "visibility": isOneOf("hidden", "after_due_date", "after_published", "visible"), "extra_data": isObject,
	}
	tests := got["tests"].([]any)
	if len(tests) != len(s.Tests) {
		return fmt.Errorf("gradescope: expected %d tests, found %d", len(s.Tests), len(tests))
	}
	for i, x := range tests {
		m := x.(map[string]any)
		if err := checkFields(m, testRule, "score", "max_score", "status", "name", "number", "visibility"); err != nil {
			return fmt.Errorf("gradescope: test %d: %w", i, err)
		}
		if later := m["visibility"] == "after_published"; later != s.Tests[i].Hidden {
			return fmt.Errorf("gradescope: test %d is %v, hidden %v", i, m["visibility"], s.Tests[i].Hidden)
		}
		if strings.ContainsAny(m["name"].(string), "\n\r\x00") {
			return fmt.Errorf("gradescope: test %d has a name of several lines", i)
		}
	}

	if got["score"] != s.Final || len(b.String()) > 2<<20 {
		return fmt.Errorf("gradescope: the score is %v, in %d bytes", got["score"], b.Len())
	}
	return nil
}

func isNumber(v any) bool { f, ok := v.(float64); return ok && !math.IsNaN(f) && f >= 0 }
func isText(v any) bool   { _, ok := v.(string); return ok }
func isObject(v any) bool { _, ok := v.(map[string]any); return ok }
func isList(v any) bool   { _, ok := v.([]any); return ok }
func isOneOf(words ...string) func(any) bool {
	return func(v any) bool { s, ok := v.(string); return ok && slices.Contains(words, s) }
}

// checkFields checks the JSON object m. The map `rule` contains a validator for each allowed field, and `need` lists
// the required fields.
func checkFields(m map[string]any, rule map[string]func(any) bool, need ...string) error {
	for k, v := range m {
		if rule[k] == nil {
			return fmt.Errorf("there is no field %q", k)
		}
		if !rule[k](v) {
			return fmt.Errorf("the field %q cannot be %v", k, v)
		}
	}
	for _, k := range need {
		if _, ok := m[k]; !ok {
			return fmt.Errorf("the field %q is missing", k)
		}
	}
	return nil
}

// checkClassroom checks that GitHub Classroom's reporter can read the output for s, and that the tests' scores add
// up to the total. The reporter is at
// https://github.com/classroom-resources/autograding-grading-reporter.
func checkClassroom(s *Sheet) error {
	name, value, _ := strings.Cut(ClassroomOutput(s), "=")
	if name != "result" || strings.Count(value, "\n") != 1 {
		return fmt.Errorf("classroom: expected one line result=…, found %.100q", value)
	}
	b, err := base64.StdEncoding.DecodeString(strings.TrimSuffix(value, "\n"))
	if err != nil {
		return fmt.Errorf("classroom: %w", err)
	}

	var got map[string]any
	if err := json.Unmarshal(b, &got); err != nil {
		return fmt.Errorf("classroom: %w", err)
	}
	if err := checkFields(got, map[string]func(any) bool{"version": isNumber, "status": isOneOf("pass", "fail", "error"), "max_score": isNumber, "tests": isList},
		"version", "status", "max_score", "tests"); err != nil {
		return fmt.Errorf("classroom: %w", err)
	}

	tests := got["tests"].([]any)
	sum := 0.0
	for _, x := range tests {
		m := x.(map[string]any)
		if err := checkFields(m, map[string]func(any) bool{
			"name": isText, "status": isOneOf("pass", "fail", "error"), "score": isNumber, "message": isText, "test_code": isText, "filename": isText, "line_no": isNumber, "duration": isNumber,
		}, "name", "status", "score", "message", "test_code", "filename", "line_no", "duration"); err != nil {
			return fmt.Errorf("classroom: %w", err)
		}
		sum += m["score"].(float64)
	}

	if most := got["max_score"].(float64); sum != math.Round(s.Final) || most != s.Max || len(tests) != len(s.Tests) {
		return fmt.Errorf("classroom: %v of %v points, expected %v of %v", sum, most, s.Final, s.Max)
	}
	if (got["status"] == "pass") != (s.State == Graded && s.Passed() == len(s.Tests)) {
		return fmt.Errorf("classroom: the status is %v", got["status"])
	}
	if strings.Contains(string(b), "story") {
		return errors.New("classroom: a hidden test tells its story")
	}
	return nil
}

// checkAnnotations checks that each output line is one valid workflow command of GitHub Actions, and that the commands
// match the sheets. There must be at most ten errors, ten warnings and ten notices. The syntax is defined by:
//
//	https://docs.github.com/actions/reference/workflow-commands-for-github-actions
//	https://github.com/actions/runner/blob/main/src/Runner.Common/ActionCommand.cs
func checkAnnotations(sheets ...*Sheet) error {
	var b bytes.Buffer
	if err := WriteAnnotations(&b, "lab", sheets); err != nil {
		return err
	}

	count := make(map[string]int)
	for l := range strings.Lines(b.String()) {
		c, ok := readCommand(strings.TrimSuffix(l, "\n"))
		if !ok || !slices.Contains([]string{"error", "warning", "notice"}, c.name) {
			return fmt.Errorf("annotations: not a command: %.200q", l)
		}
		for p, v := range c.props {
			if !slices.Contains([]string{"file", "line", "col", "title"}, p) || strings.ContainsAny(v, "\r\n\x00") {
				return fmt.Errorf("annotations: the property %q of %.200q", p, l)
			}
		}
		if f, ok := c.props["file"]; ok && !strings.HasPrefix(f, "lab") {
			return fmt.Errorf("annotations: a file outside the folder: %q", f)
		}
		if len(c.data) > 5<<10 {
			return fmt.Errorf("annotations: a message of %d bytes", len(c.data))
		}
		count[c.name]++
	}

	for name, n := range count {
		if n > maxAnnotations {
			return fmt.Errorf("annotations: %d of %s", n, name)
		}
	}
	// If the state is Graded, sheetOf creates two failing tests that aren't hidden. Expect an error for each, and one
	// notice with the score.
	if s := sheets[0]; len(sheets) == 1 && s.Student == "" && s.State == Graded && (count["error"] != 2 || count["notice"] != 1) {
		return fmt.Errorf("annotations: %v in\n%.2000s", count, b.String())
	}
	return nil
}

type command struct {
	name  string
	props map[string]string
	data  string
}

// readCommand parses "::name key=value,key=value::message" like the runner of GitHub Actions, which ignores leading
// whitespace.
func readCommand(l string) (*command, bool) {
	rest, ok := strings.CutPrefix(strings.TrimLeft(l, " \t"), "::")
	if !ok {
		return nil, false
	}
	info, data, ok := strings.Cut(rest, "::")
	if !ok {
		return nil, false
	}

	name, list, _ := strings.Cut(info, " ")
	c := &command{name: name, props: map[string]string{}}
	for p := range strings.SplitSeq(list, ",") {
		if k, v, ok := strings.Cut(p, "="); ok {
			for _, e := range [][2]string{{"%0D", "\r"}, {"%0A", "\n"}, {"%3A", ":"}, {"%2C", ","}, {"%25", "%"}} {
				v = strings.ReplaceAll(v, e[0], e[1])
			}
			c.props[k] = v
		} else if p != "" {
			return nil, false
		}
	}

	for _, e := range [][2]string{{"%0D", "\r"}, {"%0A", "\n"}, {"%25", "%"}} {
		data = strings.ReplaceAll(data, e[0], e[1])
	}
	c.data = data
	return c, true
}

// Escaping an annotation and parsing it again returns the original text.
func TestAnnotationsComeBack(t *testing.T) {
	for _, s := range hostileTexts {
		if len(s) > 150 {
			continue
		}
		a := annotation{level: "error", title: s, message: s, file: "lab/" + s, line: 3}
		c, ok := readCommand(strings.TrimSuffix(a.command(), "\n"))
		if !ok {
			t.Errorf("%q: can't read the command %q", s, a.command())
			continue
		}
		want := []string{sanitize(s), safeLine("lab/" + s), safeLine(s)}
		if diff := cmp.Diff(want, []string{c.data, c.props["file"], c.props["title"]}); diff != "" {
			t.Errorf("%q: message, file and title (-want +got):\n%s", s, diff)
		}
	}
}

var gfm = goldmark.New(goldmark.WithExtensions(extension.GFM))

// checkMarkdown checks that the Markdown for s has the expected numbers of headings and table rows, and that the
// sheet's texts add no links, images or HTML.
func checkMarkdown(s *Sheet) error {
	var b bytes.Buffer
	if err := WriteMarkdown(&b, s); err != nil {
		return err
	}
	headings, rows, err := readMarkdown(b.Bytes())
	if err != nil {
		return fmt.Errorf("markdown: %w\n%.3000s", err, b.String())
	}

	// Expect one heading each for the title, the first failure, and the list of other failures.
	failures := s.failures()
	want := 1 + min(2, len(failures))
	if headings != want {
		return fmt.Errorf("markdown: expected %d headings, found %d\n%.3000s", want, headings, b.String())
	}

	// Count the rows of three tables, including their header rows: the parts, the other failures, and s.Facts.
	want = 1 + 2 + 1 + len(s.Facts)
	if len(failures) > 1 {
		want += len(failures) // a header row, and a row for each failure except the first
	}
	if s.State == Graded && rows != want {
		return fmt.Errorf("markdown: expected %d rows, found %d\n%.3000s", want, rows, b.String())
	}

	if strings.Contains(b.String(), "hard/y") || strings.Contains(b.String(), "story") {
		return errors.New("markdown: a hidden test is named")
	}
	return nil
}

// readMarkdown counts the headings and table rows in src. It returns an error for markup that could only come from
// unescaped text, such as a link.
func readMarkdown(src []byte) (headings, rows int, err error) {
	if !utf8.Valid(src) {
		return 0, 0, errors.New("not UTF-8")
	}
	doc := gfm.Parser().Parse(text.NewReader(src))
	err = ast.Walk(doc, func(n ast.Node, entering bool) (ast.WalkStatus, error) {
		if !entering {
			return ast.WalkContinue, nil
		}
		switch n := n.(type) {
		case *ast.Heading:
			headings++
		case *east.TableRow, *east.TableHeader:
			rows++
			if row, ok := n.(*east.TableRow); ok && row.ChildCount() != row.Parent().FirstChild().ChildCount() {
				return ast.WalkStop, fmt.Errorf("a row has %d cells", row.ChildCount())
			}
		case *ast.Link, *ast.AutoLink, *ast.Image, *ast.Blockquote, *ast.List, *ast.ThematicBreak, *ast.CodeSpan, *east.Strikethrough, *ast.RawHTML:
			return ast.WalkStop, fmt.Errorf("a %s", n.Kind())
		case *ast.Emphasis:
			if n.Level != 2 {
				return ast.WalkStop, errors.New("emphasis")
			}
		case *ast.HTMLBlock:
			var h bytes.Buffer
			for i := range n.Lines().Len() {
				l := n.Lines().At(i)
				h.Write(l.Value(src))
			}
			tags := strings.NewReplacer("<details><summary>", "", "</summary>", "", "</details>", "").Replace(h.String())
			if strings.ContainsAny(tags, "<>") {
				return ast.WalkStop, fmt.Errorf("HTML: %.200q", h.String())
			}
		}
		return ast.WalkContinue, nil
	})
	return headings, rows, err
}

// checkSummary checks that the GitHub job summary is never longer than the size passed to WriteSummary.
func checkSummary(sheets ...*Sheet) error {
	for _, room := range []int{MaxSummary, 3000, 100, 0} {
		var b bytes.Buffer
		if err := WriteSummary(&b, ClassOf(sheets[0].Title, sheets), sheets, room); err != nil {
			return err
		}
		if b.Len() > room {
			return fmt.Errorf("summary: %d bytes, there is room for %d", b.Len(), room)
		}

		_, rows, err := readMarkdown(b.Bytes())
		if err != nil {
			return fmt.Errorf("summary: %w\n%.3000s", err, b.String())
		}
		if room == MaxSummary && len(sheets) > 1 { // the last table lists the students
			_, rows, err = readMarkdown(b.Bytes()[bytes.LastIndex(b.Bytes(), []byte("\n## ")):])
		}
		if room == MaxSummary && len(sheets) > 1 && (err != nil || rows != 1+len(sheets)) {
			return fmt.Errorf("summary: expected %d rows, found %d\n%.3000s", 1+len(sheets), rows, b.String())
		}
	}
	return nil
}

// The job summary for 5000 students would exceed GitHub's size limit. The summary must contain the rows that fit, and
// a note about the rest.
func TestSummaryIsBounded(t *testing.T) {
	var sheets []*Sheet
	for i := range 5000 {
		s := sheetOf(strings.Repeat("<&|`", 100), Rejected)
		s.Student = fmt.Sprintf("student%04d", i)
		sheets = append(sheets, s)
	}

	var b bytes.Buffer
	if err := WriteSummary(&b, ClassOf("course", sheets), sheets, MaxSummary); err != nil {
		t.Fatal(err)
	}
	if least := MaxSummary * 9 / 10; b.Len() < least || b.Len() > MaxSummary {
		t.Errorf("got %d bytes, want %d to %d", b.Len(), least, MaxSummary)
	}
	if !strings.Contains(b.String(), tooLong.En) {
		t.Errorf("want %q in the summary", tooLong.En)
	}
}

// A compiler error gets an annotation at its source position, and the submission gets no points.
func TestBuildErrorsAreAnnotated(t *testing.T) {
	err := &submission.Error{Kind: submission.Compile, Problems: []submission.Problem{{File: "raft/raft.go", Line: 7, Col: 3, Reason: i18n.Verbatim("undefined: x")}}}
	lab, e := grader.OpenLab("raft")
	if e != nil {
		t.Fatal(e)
	}

	s := OfError(err, lab, report.Options{Lang: "en"})
	if s.State != Rejected {
		t.Errorf("got the state %v, want %v", s.State, Rejected)
	}
	if s.Final != 0 || s.Max != 100 {
		t.Errorf("got %v of %v points, want 0 of 100", s.Final, s.Max)
	}
	if len(s.Tests) < 50 {
		t.Errorf("got %d tests, want at least 50", len(s.Tests))
	}

	var b bytes.Buffer
	if err := WriteAnnotations(&b, "student", []*Sheet{s}); err != nil {
		t.Fatal(err)
	}
	if want := "::error file=student/raft/raft.go,line=7,col=3,title=does not build::undefined: x\n"; b.String() != want {
		t.Errorf("got  %qwant %q", b.String(), want)
	}

	c := newChecker(t)
	if err := c.checkJUnit(s); err != nil {
		t.Error(err)
	}
	if err := checkGradescope(s); err != nil {
		t.Error(err)
	}
}

// If xmllint is installed, it validates the JUnit output too, as a cross-check of the validator in schema_test.go.
func TestJUnitByXmllint(t *testing.T) {
	lint, err := exec.LookPath("xmllint")
	if err != nil {
		t.Skip("no xmllint here")
	}
	for _, s := range hostileTexts {
		var b bytes.Buffer
		if err := WriteJUnit(&b, s, []*Sheet{sheetOf(s, Graded), sheetOf(s, Rejected)}); err != nil {
			t.Fatal(err)
		}
		cmd := exec.Command(lint, "--noout", "--schema", "testdata/junit.xsd", "-")
		cmd.Stdin = &b
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Errorf("%.50q: %v\n%s", s, err, out)
		}
	}
}

// A student's Markdown feedback has fewer than 100 lines, however many tests fail. It explains the first failure, and
// only names the tests that fail for the same reason.
func TestMarkdownIsShort(t *testing.T) {
	const message = "two leaders in term 2: server 1, and now server 2 says so"
	s := &Sheet{Student: "ann", Lang: "en", Verdict: "graded", Max: 70, Tests: []Test{
		{Part: "a", Name: "last", Status: grader.Failed, Max: 1, Kind: check.Liveness, Property: "Leader Elected", Message: "too late", Cause: "late", Story: "the other story"},
	}}
	for i := range 69 {
		name := fmt.Sprintf("test%d", i)
		s.Tests = append(s.Tests, Test{Part: "a", Name: name, Status: grader.Failed, Max: 1, Kind: check.Safety, Property: "Election Safety",
			Message: message, Cause: "two leaders",
			Story: "\n── a/" + name + " ──── safety ──\n  two leaders in term 2: server 1, and now\n  server 2 says so\n"})
	}

	var b strings.Builder
	if err := WriteMarkdown(&b, s); err != nil {
		t.Fatal(err)
	}

	page := b.String()
	if n := strings.Count(page, "\n"); n >= 100 {
		t.Errorf("the page has %d lines", n)
	}
	for text, want := range map[string]int{
		"## a/test0\n": 1, "69 tests fail in the same way: a/test0, a/test1, ": 1, ", a/test68\n": 1,
		"server 2 says so": 1, message: 0, "──": 0, "| too late | a/last |": 1, "the other story": 0,
	} {
		if n := strings.Count(page, text); n != want {
			t.Errorf("%q stands %d times on the page, expected %d:\n%s", text, n, want, page)
		}
	}
}
