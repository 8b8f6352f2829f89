package student

import (
	"errors"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch"
)

func TestAStudentsCopyMayLackOnlyHiddenTests(t *testing.T) {
	lab, err := grader.ReadLab(fstest.MapFS{
		"lab.star":  {Data: []byte(`lab(name = "ours", parts = ["mine.star"])`)},
		"mine.star": {Data: []byte("part(\"mine\", points = 10)\ntest(lambda c: c.commit(), name = \"public\")\n")},
	})
	if err != nil {
		t.Fatal(err)
	}

	for _, x := range []struct {
		hidden, settings string
		refused          string // the setting that is refused, or ""
	}{
		{"mine/secret", ``, ""},
		{"mine/secret", `points."mine/secret" = 5`, ""},
		{"mine/s*", `tests = {drop = ["mine/s1"], full_marks = ["mine/s2"], enforce_advice = ["mine/s*"]}`, ""},
		{"mine/secret", `tests.drop = ["mine/s*"]`, ""},
		{"extra", `points = {extra = 5, "extra/one" = 2}`, ""},
		{"extra/*", `parts = ["mine", "extra"]`, ""},
		{"mine/secret", `points."mine/pubic" = 5`, "points"},
		{"mine/secret", `tests.drop = ["other"]`, "tests.drop"},
		{"extra", `deadlines.other = 2099-02-01T00:00:00Z`, "deadlines"},
		{"extra", `parts = ["extra"]`, "parts"},
	} {
		text := "due = 2099-01-20T23:59:59Z\nfeedback.hidden = [\"" + x.hidden + "\"]\n" + x.settings
		course, err := batch.ParseCourse("grade.toml", []byte(text))
		if err != nil {
			t.Fatal(err)
		}

		rest, missing := withoutRemovedTests(course, lab)
		err = rest.Validate("grade.toml", lab)
		refused := ""
		if ce, ok := errors.AsType[*batch.CourseError](err); ok {
			refused = ce.Key
		}
		if refused != x.refused || strings.Join(missing, " ") != x.hidden {
			t.Errorf("%s\ngot %q and the error %v, want %q and an error for %q", text, missing, err, x.hidden, x.refused)
		}
		if course.Validate("grade.toml", lab) == nil {
			t.Errorf("%s\nValidate accepts a hidden test that the lab lacks", text)
		}
	}
}
