package batch

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"math"
	"path"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/pelletier/go-toml/v2"
	"golang.org/x/mod/module"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/unicode/norm"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/internal/course/coursefile"
	"github.com/raftlab/raftlab/grader/internal/course/intake"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/grader/internal/course/table"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/courseyear"
	"github.com/raftlab/raftlab/labs"
)

// Course contains the settings of the instructor's course file, grade.toml. docs/instructors/course-file.md explains
// them. To add a setting, add a field with a toml tag, as package coursefile describes. Course.check validates ranges.
type Course struct {
	Title string `toml:"title"`
	// Assignment names the column that receives the grades, if an exported grade book has several assignments.
	Assignment string   `toml:"assignment"`
	Lab        string   `toml:"lab"`   // a built-in lab, or a lab's folder relative to the course file
	Parts      []string `toml:"parts"` // the parts to grade; empty means all
	// Edition is the course year: the version of MIT's labs that all submissions are based on, such as "6.5840-2024".
	// If it is "", the year is detected from the submissions.
	Edition string      `toml:"edition"`
	Raft    grader.Raft `toml:"raft"` // the Raft that a service such as kv runs on; "" means the student's
	// Modules are the modules that students may import, as path@version. They must be in
	// the module cache of each machine that grades.
	Modules []string `toml:"modules"`
	// Given is a folder with code that students started from, relative to the course file. By
	// default, it is the lab's skeleton.
	Given string `toml:"given"`
	Due   Time   `toml:"-"` // the deadline; zero if there is none
	// When is the deadline as written in the file: a TOML date-time with a time zone, or a string. It is parsed into
	// the field Due.
	When any `toml:"due"`
	// Deadlines maps part names to their deadlines, in the same format as the field When. Parts that aren't listed use
	// the field Due.
	Deadlines map[string]any `toml:"deadlines"`
	// TimeZone, such as "America/New_York", applies to all times without an offset.
	TimeZone string `toml:"time_zone"`
	Attempts string `toml:"attempts"` // the attempt that counts: "last" (the default) or "best"
	Groups   string `toml:"groups"`   // whether groups in rosters are "teams" or "sections"; "" to detect it
	Folder   string `toml:"folder"`   // the lab's folder inside each submission; "" to detect it
	// Encoding, such as "windows-1252" or "gbk", applies to the CSV files that are not in UTF-8 or UTF-16. If it is "",
	// those files are refused.
	Encoding string `toml:"encoding"`

	Seeds    SeedRules          `toml:"seeds"`
	Points   map[string]float64 `toml:"points"` // by "part" or "part/test"
	Limits   LimitRules         `toml:"limits"`
	Late     LateRules          `toml:"late"`
	Feedback FeedbackRules      `toml:"feedback"`
	Tests    TestRules          `toml:"tests"`
	Safety   SafetyRules        `toml:"safety"`
	// Students contains the exceptions for single students. A key is a Student.ID, or another identifier such as an
	// email address.
	Students map[string]*StudentRules `toml:"students"`

	// ReplaceGrades lets an upload replace grades of unknown origin in the learning management system (LMS). It is a
	// one-time decision, so it can't be set in the course file, which also applies to all later commands.
	ReplaceGrades bool `toml:"-"`
	// ReplaceOnly names the students whose grades in the LMS may be replaced, or is "all". Unlike ReplaceGrades, it
	// even replaces grades that were edited in the LMS after an upload.
	ReplaceOnly []string `toml:"-"`

	// Confirm names the students whose warnings the instructor has accepted, or is "all". [Report] stops repeating
	// these warnings. They are about lowered grades, and about assumptions that were made for unclear input.
	Confirm []string `toml:"-"`

	// NameNotes has a note for each name in the settings that may select an unexpected part or test, such as the name of
	// a replaced test. [Course.Validate] sets it.
	NameNotes []i18n.Text `toml:"-"`

	rawSettings coursefile.Settings  // the settings as written, to distinguish 0 from a missing setting
	zone        *time.Location       // nil without a TimeZone
	deadlines   map[string]time.Time // the field Deadlines, parsed; empty if all parts share one deadline
	file        *ledger.Course       // the file's path and text; nil unless ReadCourse read it
	ofSemester  bool                 // the file belongs to a course folder
	labFolder   string               // the name of the lab's folder while a course is graded, such as "lab3"
	stored      *ledger.Course       // the results folder's copy of the file; nil unless the course was read from it
	givenFiles  *intake.Files        // the results folder's copy of the code that students started from, or nil
}

// bestAttempt is the value of Course.Attempts that lets the best attempt count instead of the last.
const bestAttempt = "best"

// SafetyRules cap the points of a submission that violates a safety property. Each cap is a percentage of the maximum
// points, and nil means no cap.
type SafetyRules struct {
	PartCap  *float64 `toml:"part_cap"`  // caps each part that has a violation
	TotalCap *float64 `toml:"total_cap"` // caps the sum of all parts
}

// SeedRules choose the random seeds that the tests run with.
type SeedRules struct {
	First uint64 `toml:"first"` // the first seed of each test; 0 means 1
	// FirstEnv names an environment variable that contains the first seed, or a text from which the seed is derived.
	// This keeps the seed secret even if the course file is published.
	FirstEnv string `toml:"first_env"`
	Count    int    `toml:"count"` // runs per test; 0 means each test's default
}

// minSecretLength is the minimum length of a text from which a seed is derived. A shorter text is easy to guess.
const minSecretLength = 16

// FirstSeed returns the first seed of each test. The seed comes from r.First, or from the environment variable
// r.FirstEnv, which is read with getenv. A number in the variable is used as it is. Any other text is hashed to 53
// bits, because some JSON parsers round larger integers.
func (r *SeedRules) FirstSeed(getenv func(string) string) (uint64, error) {
	if r.FirstEnv == "" {
		return max(1, r.First), nil
	}

	text := strings.TrimSpace(getenv(r.FirstEnv))
	if n, err := strconv.ParseUint(text, 10, 64); err == nil && n > 0 {
		return n, nil
	}
	if len(text) < minSecretLength {
		// Don't quote the text in the error, because it may be a secret.
		return 0, &CourseError{Key: "seeds.first_env", Msg: i18n.Sprintf(
			"the environment variable %s must contain a number from 1, or a text of at least %d characters. Set it: export %s=$(openssl rand -hex 16)",
			"环境变量 %s 必须是从 1 开始的数，或至少 %d 个字符的文本。请设置它：export %s=$(openssl rand -hex 16)",
			r.FirstEnv, minSecretLength, r.FirstEnv)}
	}

	sum := sha256.Sum256([]byte("raftlab first seed 1\n" + text))
	return max(1, binary.BigEndian.Uint64(sum[:])>>11), nil
}

// LateRules are the penalties for late submissions.
type LateRules struct {
	Grace    Duration `toml:"grace"`     // no penalty within this time after the deadline
	PerDay   float64  `toml:"per_day"`   // percent of the earned points lost for each started day
	MaxDays  int      `toml:"max_days"`  // work with more late days, after the free ones, earns nothing; 0 means no limit
	FreeDays int      `toml:"free_days"` // late days without a penalty, for all deadlines together
}

// dayBasedSetting returns the name of the first nonzero setting that needs a count of late days, or "".
func (r LateRules) dayBasedSetting() string {
	switch {
	case r.PerDay > 0:
		return "late.per_day"
	case r.MaxDays > 0:
		return "late.max_days"
	case r.FreeDays > 0:
		return "late.free_days"
	}
	return ""
}

// FeedbackRules control the feedback that students receive.
type FeedbackRules struct {
	Lang  string `toml:"lang"`  // "en" or "zh"
	Hints *int   `toml:"hints"` // the number of hint levels that students see; nil means 1
	// Hidden lists parts and tests that students see only once no work can earn points any more. A name may contain the
	// wildcard *. The points of hidden tests always count.
	Hidden []string `toml:"hidden" kind:"tests"`
	// HideSeeds hides seeds, and everything that reveals them, for as long as the tests in Hidden. A seed from
	// SeedRules.FirstEnv is hidden too, unless the course file sets hide_seeds to false.
	HideSeeds bool `toml:"hide_seeds"`
	// HideLines withholds the source lines that caused a failure, even after the deadline.
	HideLines bool `toml:"hide_lines"`
}

// Time is a point in time with its time zone.
type Time struct{ time.Time }

func parseTime(s string) (time.Time, error) {
	for _, layout := range []string{time.RFC3339, "2006-01-02 15:04:05Z07:00", "2006-01-02 15:04:05 -0700"} {
		if t, err := time.Parse(layout, s); err == nil {
			return t, nil
		}
	}
	return time.Time{}, i18n.Errorf(
		"expected a time with a time zone, such as 2026-10-01T23:59:00-04:00, found %q",
		"应为带时区的时间，例如 2026-10-01T23:59:00-04:00，实为 %q", s)
}

// Duration is a duration such as 90s or 10m.
type Duration struct{ time.Duration }

// UnmarshalText parses a duration as time.ParseDuration does.
func (d *Duration) UnmarshalText(b []byte) (err error) {
	d.Duration, err = time.ParseDuration(string(b))
	if err != nil || d.Duration < 0 {
		return fmt.Errorf("expected a duration such as 90s or 10m, found %q", b)
	}
	return nil
}

// CourseError is an error in a course file.
type CourseError struct {
	File string // "" if it is not known
	Line int    // 0 if it is not known
	Key  string // such as "seeds.count"; "" if the problem is the file itself
	Msg  i18n.Text
}

func (e *CourseError) Error() string { return e.Message().En }

// Message returns the error in both languages, prefixed with the file, line and key.
func (e *CourseError) Message() i18n.Text {
	at := ""
	if e.File != "" {
		at = e.File + ": "
		if e.Line > 0 {
			at = fmt.Sprintf("%s:%d: ", e.File, e.Line)
		}
	}
	if e.Key != "" {
		at += e.Key + ": "
	}
	return i18n.Verbatim(at).Add(e.Msg)
}

// ReadCourse reads a course file. If it belongs to a lab of a course folder, the result also has the settings that the
// lab inherits from semester.toml.
func ReadCourse(name string) (*Course, error) { return ReadCourseWithDue(name, time.Time{}) }

// ReadCourseWithDue is like ReadCourse, but uses the deadline `due` if the file sets none. It serves a system such as
// Gradescope, which has its own deadline.
func ReadCourseWithDue(name string, due time.Time) (*Course, error) {
	if shared := semester.SharedSettingsOf(name); shared != "" {
		return readCourseOfLab(name, shared, due)
	}
	text, err := readCourseFile(name)
	if err != nil {
		return nil, err
	}
	c, err := parseCourse(name, []byte(text), due)
	if err == nil {
		c.file = &ledger.Course{Source: absolutePath(name), Text: text}
	}
	return c, err
}

func readCourseFile(name string) (string, error) {
	text, err := coursefile.Read(name)
	if err != nil {
		return "", &CourseError{File: name, Msg: i18n.Message(err)}
	}
	return text, nil
}

// decodeCourse checks the syntax, the keys and the types of a course file, but not its values. It also returns the
// file's text, as lineOf expects it.
func decodeCourse(name string, b []byte) (*Course, []byte, error) {
	text, err := coursefile.Text(b)
	if err != nil {
		return nil, nil, &CourseError{File: name, Msg: i18n.Message(err)}
	}
	b = coursefile.CleanPasted(text)

	var c Course
	d := toml.NewDecoder(bytes.NewReader(b)).DisallowUnknownFields()
	if err := d.Decode(&c); err != nil {
		return nil, nil, courseError(name, text, reflect.TypeFor[Course](), err)
	}

	c.rawSettings, err = coursefile.Decode(norm.NFC.String(text))
	if err != nil {
		// Unicode normalization merged two keys that differ only in how they encode an accent. Use the original text.
		c.rawSettings, _ = coursefile.Decode(text)
	}
	return &c, b, nil
}

// ParseCourse parses the contents b of a course file. The file's name is used in messages and to resolve relative
// paths. Unknown settings are errors, because a misspelled deadline would otherwise be ignored silently.
func ParseCourse(name string, b []byte) (*Course, error) { return parseCourse(name, b, time.Time{}) }

// parseCourse implements ParseCourse. `due` is the deadline if the file sets none.
func parseCourse(name string, b []byte, due time.Time) (*Course, error) {
	c, b, err := decodeCourse(name, b)
	if err != nil {
		return nil, err
	}
	for _, x := range []*float64{&c.Late.PerDay, &c.Limits.Work} {
		// Treat NaN as unset instead of rejecting it, because stored course files must still open. The method
		// review.checkSettings warns about the NaN later.
		if math.IsNaN(*x) {
			*x = 0
		}
	}

	c.Title = table.Clean(c.Title)
	if c.Folder != "" {
		c.Folder = path.Clean(strings.ReplaceAll(c.Folder, `\`, "/"))
	}

	err = c.readDeadlines()
	if c.Due.IsZero() {
		c.Due.Time = due
	}
	if err == nil {
		err = c.readExceptions()
	}
	if err == nil {
		err = c.check()
	}
	if ce, ok := errors.AsType[*CourseError](err); ok {
		ce.File = name
		ce.Line = lineOf(b, ce.Key)
	}
	if err != nil {
		return nil, err
	}

	// Paths are relative to the course file.
	if _, ours := labs.Named(c.Lab); c.Lab != "" && !ours && !filepath.IsAbs(c.Lab) {
		c.Lab = filepath.Join(filepath.Dir(name), filepath.FromSlash(c.Lab))
	}
	if c.Given != "" && !filepath.IsAbs(c.Given) {
		c.Given = filepath.Join(filepath.Dir(name), filepath.FromSlash(c.Given))
	}
	return c, nil
}

// courseError converts an error of the TOML decoder to a *CourseError. name and text are those of the course file, and
// target is the type into which it was decoded.
func courseError(name, text string, target reflect.Type, err error) error {
	var missing *toml.StrictMissingError
	var decode *toml.DecodeError
	switch {
	case errors.As(err, &missing) && len(missing.Errors) > 0:
		e := missing.Errors[0]
		line, _ := e.Position()
		settings, _ := coursefile.Decode(text) // the decoder has accepted the syntax
		key := settings.UnknownKey(target, e.Key())
		return &CourseError{File: name, Line: line, Msg: i18n.Sprintf(
			"unknown setting %s; expected one of %s",
			"没有设置项 %s；应为 %s 之一", strings.Join(key, "."),
			coursefile.SiblingKeys(reflect.TypeFor[Course](), key))}
	case errors.As(err, &decode):
		line, _ := decode.Position()
		if settings, err := coursefile.Decode(text); err == nil { // the syntax is right, so a value must be wrong
			key, expected := settings.WrongType(target, decode.Key())
			if key == "tests.further" {
				expected = i18n.Sprintf(
					"expected one of %s, in quotation marks", "应为 %s 之一，并加上引号", extraCount+", "+extraAdvice)
			}
			if key != "" {
				return &CourseError{File: name, Line: line, Key: key, Msg: expected}
			}
		}
		return &CourseError{File: name, Line: line, Msg: i18n.Verbatim(strings.TrimPrefix(decode.Error(), "toml: "))}
	}
	return &CourseError{File: name, Msg: i18n.Verbatim(strings.TrimPrefix(err.Error(), "toml: "))}
}

// lineOf returns the line number of a setting such as "late.per_day" in the course file b, or 0 if it is not found.
func lineOf(b []byte, key string) int {
	table, name, ok := strings.Cut(key, ".")
	if !ok {
		table, name = "", key
	}

	at := "" // the TOML table that the current line is in
	n := 0
	for line := range strings.Lines(string(b)) {
		n++
		line = strings.TrimSpace(line)
		if strings.HasPrefix(line, "[") {
			at = strings.ReplaceAll(strings.Trim(line, "[] "), `"`, "")
			if at == key {
				return n
			}
			continue
		}

		k, _, _ := strings.Cut(line, "=")
		k = strings.Trim(strings.TrimSpace(k), `"'`)
		inTable := at == table && k == name
		dotted := at == "" && k == key
		if inTable || dotted {
			return n
		}
	}
	return 0
}

// check rejects values that are out of range or contradict each other.
func (c *Course) check() error {
	bad := func(key, en, zh string, args ...any) error {
		return &CourseError{Key: key, Msg: i18n.Sprintf(en, zh, args...)}
	}
	choice := func(key string, choices []string, found any) error {
		return bad(key, "expected one of %s, found %q", "应为 %s 之一，实为 %q", strings.Join(choices, ", "), found)
	}
	between := func(key string, least, most, found any) error {
		return bad(key, "expected a number from %v to %v, found %v", "应为 %v 到 %v 之间的数，实为 %v", least, most, found)
	}

	switch {
	case c.Edition != "" && !slices.Contains(submission.Editions(), c.Edition):
		return choice("edition", submission.Editions(), c.Edition)
	case !c.Raft.Known():
		return choice("raft", grader.Rafts(), c.Raft)
	case c.Seeds.First != 0 && c.Seeds.FirstEnv != "":
		return bad("seeds.first_env", "set either first or first_env, not both", "first 和 first_env 只能设置一个")
	case c.Seeds.Count < 0 || c.Seeds.Count > 10_000:
		return between("seeds.count", 1, 10_000, c.Seeds.Count)
	case isOutOfRange(&c.Limits.Work, 0, 1e9):
		return between("limits.work", 1, 1e9, c.Limits.Work)
	case isOutOfRange(&c.Late.PerDay, 0, 100):
		return between("late.per_day", 0, 100, c.Late.PerDay)
	case c.Late.FreeDays < 0 || c.Late.FreeDays > maxFreeDays:
		return between("late.free_days", 0, maxFreeDays, c.Late.FreeDays)
	case c.Attempts != "" && c.Attempts != "last" && c.Attempts != bestAttempt:
		return choice("attempts", []string{"last", bestAttempt}, c.Attempts)
	case c.Groups != "" && c.Groups != "teams" && c.Groups != "sections":
		return choice("groups", []string{"teams", "sections"}, c.Groups)
	case c.Tests.Further != "" && c.Tests.Further != extraCount && c.Tests.Further != extraAdvice:
		return choice("tests.further", []string{extraCount, extraAdvice}, c.Tests.Further)
	case c.Tests.Further == extraAdvice && c.Edition == "":
		return bad("tests.further", "the course's tests differ from year to year. Set the course year, such as edition = %q",
			"课程的测试每年不同。请设置课程年份，例如 edition = %q", courseyear.Newest)
	case isOutOfRange(c.Safety.PartCap, 0, 100):
		return between("safety.part_cap", 0, 100, *c.Safety.PartCap)
	case isOutOfRange(c.Safety.TotalCap, 0, 100):
		return between("safety.total_cap", 0, 100, *c.Safety.TotalCap)
	case c.Folder != "" && !fs.ValidPath(c.Folder):
		return bad("folder",
			"expected a folder inside a submission, such as src/raft, found %q",
			"应为提交里的文件夹，例如 src/raft，实为 %q", c.Folder)
	case c.Late.MaxDays < 0:
		return bad("late.max_days", "expected a number of days, found %d", "应为天数，实为 %d", c.Late.MaxDays)
	case c.Late.dayBasedSetting() != "" && !c.hasDeadline():
		return bad(c.Late.dayBasedSetting(), "a late policy needs a deadline. Set due", "迟交规则需要截止时间，请设置 due")
	case len(c.Feedback.Hidden) > 0 && !c.hasDeadline():
		return bad("feedback.hidden", "tests are hidden until the deadline, so set due", "测试会隐藏到截止时间，请设置 due")
	case c.Feedback.Lang != "" && c.Feedback.Lang != "en" && c.Feedback.Lang != "zh":
		return choice("feedback.lang", []string{"en", "zh"}, c.Feedback.Lang)
	case c.Feedback.Hints != nil && (*c.Feedback.Hints < 0 || *c.Feedback.Hints > 9):
		return between("feedback.hints", 0, 9, *c.Feedback.Hints)
	}

	for _, m := range c.Modules {
		if p, version, _ := strings.Cut(m, "@"); module.Check(p, version) != nil {
			return bad("modules",
				"expected a module with its version, such as go.uber.org/zap@v1.27.0, found %q",
				"应为模块及其版本，例如 go.uber.org/zap@v1.27.0，实为 %q", m)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(c.Points)) {
		if points := c.Points[name]; points < 0 || math.IsInf(points, 0) || math.IsNaN(points) {
			return bad("points."+name, "points can't be %g", "分值不能是 %g", points)
		}
	}
	for _, p := range c.Feedback.Hidden {
		if _, err := path.Match(p, ""); err != nil {
			return bad("feedback.hidden", "%q is not a valid pattern", "%q 不是有效的模式", p)
		}
	}

	if c.Encoding != "" {
		if _, err := c.tableEncoding(); err != nil {
			return err
		}
	}
	_, err := c.limits()
	return err
}

// tableEncoding returns the encoding that c.Encoding names.
func (c *Course) tableEncoding() (encoding.Encoding, error) {
	e, err := htmlindex.Get(c.Encoding)
	if err != nil {
		return nil, &CourseError{Key: "encoding", Msg: i18n.Sprintf(
			"expected an encoding such as windows-1252, gbk or shift_jis, found %q",
			"应为编码的名称，例如 gbk、big5 或 windows-1252，实为 %q", c.Encoding)}
	}
	return e, nil
}

// isOutOfRange reports whether x is set and lies outside [least, most]. NaN is out of range.
func isOutOfRange(x *float64, least, most float64) bool {
	return x != nil && !(*x >= least && *x <= most)
}

// The values of TestRules.Further.
const (
	extraCount  = "count"
	extraAdvice = "advice"
)

// absolutePath is like filepath.Abs, but returns name unchanged on failure.
func absolutePath(name string) string {
	if abs, err := filepath.Abs(name); err == nil {
		return abs
	}
	return name
}
