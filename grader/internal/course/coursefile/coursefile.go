// Package coursefile finds settings in an instructor's course file (grade.toml) that have no effect, or a different
// effect than they seem to have. These get a warning instead of an error, because stored course files must still open.
//
// The package looks only at the file, and must know neither the lab nor the class. Package batch adds the warnings
// that depend on them.
package coursefile

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/pelletier/go-toml/v2"

	"github.com/raftlab/raftlab/internal/i18n"
)

// Settings are the raw TOML tables and values of a course file, without any defaults.
type Settings map[string]any

// fences matches the lines that open and close a Markdown code block.
var fences = regexp.MustCompile("(?m)^```.*$")

// CleanPasted repairs a course file that was pasted from a web page. It removes Markdown code fences, and replaces
// non-breaking spaces with ordinary ones.
func CleanPasted(text string) []byte {
	return []byte(fences.ReplaceAllString(strings.ReplaceAll(text, "\u00a0", " "), ""))
}

// Decode returns the settings in a course file without checking them.
func Decode(text string) (all Settings, err error) {
	err = toml.Unmarshal(CleanPasted(text), &all)
	return all, err
}

func (s Settings) table(name string) Settings {
	t, _ := s[name].(map[string]any)
	return t
}

// Text returns the value of a key such as "late.per_day", or "" if it is not set.
func (s Settings) Text(key string) string {
	if s[key] != nil {
		return fmt.Sprint(s[key])
	}

	// Try each dot as the end of the table's name, because a student's name can contain dots too.
	for i, r := range key {
		if t := s.table(key[:i]); r == '.' && t != nil {
			if text := t.Text(key[i+1:]); text != "" {
				return text
			}
		}
	}
	return ""
}

// A Finding is a warning about settings that are ineffective or misleading for the same reason.
type Finding struct {
	// ID identifies the reason. An ID must never change, because results folders store the IDs of the warnings that
	// the instructor confirmed.
	ID           string
	Keys         []string // the affected settings; empty if the warning doesn't apply
	What, Remedy i18n.Text
}

// NoEffect returns a finding for settings that have no effect, for the given reason.
func NoEffect(id string, keys []string, because i18n.Text) Finding {
	return Finding{
		ID: id, Keys: keys,
		What:   i18n.Sprintf("No effect, because %s", "没有效果，因为%s", because),
		Remedy: i18n.New("Correct or delete that", "请改正或删除"),
	}
}

// FreeLateness returns the finding for settings such as late.grace, which have no effect in a course without a late
// penalty.
func FreeLateness(keys []string) Finding {
	return NoEffect("free-lateness", keys, i18n.New("lateness costs nothing without late.per_day", "没有 late.per_day，迟交不扣分"))
}

// keysMatching returns the keys whose whole value, as text, matches the regular expression pattern.
func (s Settings) keysMatching(pattern string, keys ...string) []string {
	fits := regexp.MustCompile("^(" + pattern + ")$").MatchString
	return slices.DeleteFunc(keys, func(key string) bool { return !fits(s.Text(key)) })
}

// Check returns findings for values that are easily misunderstood, such as late.max_days = 0. The result includes
// findings without Keys, which don't apply to this file.
func (s Settings) Check() []Finding {
	const positive = `.*[1-9].*`
	all := []Finding{
		{"no-late-limit", s.keysMatching("0", "late.max_days"),
			i18n.New("0 sets no limit, so late work is accepted forever", "0 表示不设上限，迟交多久都会接受"),
			i18n.New("Delete it. To accept no late work, write per_day = 100", "请删除它。如果不接受迟交，请写 per_day = 100")},
		{"below-one-percent", s.keysMatching(`0\.\d+`, "late.per_day", "safety.part_cap", "safety.total_cap"),
			i18n.New("Less than one percent", "不到百分之一"),
			i18n.New("For 20%, write 20", "20% 应写成 20")},
		NoEffect("means-default",
			s.keysMatching(`0[smh]?|\[\]`, "parts", "seeds.first", "seeds.count", "limits.work", "limits.cpu", "limits.time"),
			i18n.New("0 or an empty list means the default", " 0 或空列表表示使用默认值")),
		NoEffect("not-a-number", s.keysMatching("NaN", "late.per_day", "limits.work"), i18n.New("nan is not a number", " nan 不是数字")),
		NoEffect("cap-of-100", s.keysMatching("100", "safety.part_cap", "safety.total_cap"),
			i18n.New("a cap of 100 leaves all points", "上限 100 会保留全部分数")),
	}

	if len(s.keysMatching(positive, "late.per_day", "late.max_days")) == 0 {
		all = append(all, FreeLateness(s.keysMatching(positive, "late.grace", "late.free_days")))
	}
	return all
}

// Gradescope returns a finding for the settings that change a grade, but that a Gradescope autograder would ignore. It
// sees only one team's submissions, and must give each a score.
func (s Settings) Gradescope() Finding {
	keys := s.keysMatching(".+", "groups")
	students := s.table("students")
	for _, name := range slices.Sorted(maps.Keys(students)) {
		rules := students.table(name)
		ignored := rules.keysMatching(".+", "attempt", "attempts", "submitted", "team", "same_as")
		for _, key := range append(ignored, rules.keysMatching("true", "excused")...) {
			keys = append(keys, "students."+name+"."+key)
		}
	}
	return Finding{"not-on-gradescope", keys, i18n.New("The autograder can't apply these settings", "自动评分器无法采用这些设置"),
		i18n.New("Delete them. Choose submissions and teams in Gradescope, excuse students in your grade book, or set their due or points",
			"请删除它们。请在 Gradescope 里选择提交和小组，在成绩册里设置免修，或为学生设置 due 或 points")}
}

// GradescopeNames returns a finding for the exceptions that an autograder may fail to match to their students. A batch
// knows logins and other spellings from its tables, and reports a name that matches nobody. An autograder can do
// neither, because it sees only the authors of one submission.
func (s Settings) GradescopeNames() Finding {
	var keys []string
	students := s.table("students")
	for _, name := range slices.Sorted(maps.Keys(students)) {
		applied := students.table(name).keysMatching(".+", "due", "deadlines", "points", "adjust")
		if len(applied) > 0 && !strings.Contains(name, "@") {
			keys = append(keys, "students."+name)
		}
	}
	return Finding{
		ID: "not-an-email", Keys: keys,
		What: i18n.New(
			"Warning: the autograder knows no logins, and ignores these exceptions unless Gradescope has that full name "+
				"or student ID",
			"警告：自动评分器不知道用户名。除非 Gradescope 里有相同的全名或学号，否则这些例外会被忽略"),
		Remedy: i18n.New(`Use each student's email address in Gradescope, as in [students."ada@example.org"]`,
			`请改用学生在 Gradescope 里的邮箱，例如 [students."ada@example.org"]`),
	}
}

// Message returns the finding as a sentence and its remedy.
func (f Finding) Message() i18n.Text {
	return i18n.Sprintf("%s: %s. %s", "%s：%s。%s", f.What, strings.Join(f.Keys, ", "), f.Remedy)
}
