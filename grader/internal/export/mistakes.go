package export

// This file groups the failures of a class by the rule that the students broke.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
)

// A Topic describes a failure in terms that are the same for all programs with the same mistake. It is the zero value
// if only the violated property is known.
type Topic struct {
	ID, Title string
	Hint      string // explains the broken rule; may be empty
	Example   string // the mistake in this run; may be empty
}

// panicKinds recognizes panics by the messages of Go's runtime.
var panicKinds = []struct {
	message string
	title   i18n.Text
}{
	{" out of range", i18n.New("An index is outside of its slice", "索引越界")},
	{"nil pointer dereference", i18n.New("A pointer is used although it is nil", "解引用了 nil 指针")},
	{"entry in nil map", i18n.New("A map is used before it is made", "map 没有初始化就被写入")},
	{"closed channel", i18n.New("A closed channel is used", "使用了已关闭的通道")},
	{"interface conversion", i18n.New("A type assertion fails", "类型断言失败")},
	{"of unlocked", i18n.New("A mutex is unlocked although it isn't locked", "对没有加锁的互斥锁解锁")},
}

func topicOf(f *grader.Failure, lang string) Topic {
	if s := view.Summarize(f.Cause); s.ID != "" {
		return Topic{ID: s.ID, Title: s.Title.In(lang), Hint: s.Hint.In(lang), Example: f.Cause.What.In(lang)}
	}
	for _, kind := range panicKinds {
		if f.Property == string(check.NoPanic) && strings.Contains(f.Found.En, kind.message) {
			return Topic{ID: kind.message, Title: kind.title.In(lang)}
		}
	}
	return Topic{}
}

// addMistakes adds the student in `row` to each mistake in their sheet, once.
func (c *Class) addMistakes(s *Sheet, row Row) {
	for i := range s.Tests {
		t := &s.Tests[i]
		if t.Cause == "" || t.Kind == check.Engine {
			continue
		}

		// The grader doesn't find the cause in every run. If it explained another violation of the same property, a
		// second row for this student would add nothing.
		explains := func(other Test) bool { return other.Topic.ID != "" && other.Property == t.Property }
		if t.Topic.ID == "" && slices.ContainsFunc(s.Tests, explains) {
			continue
		}

		m := c.mistakeFor(t)
		if n := len(m.Students); n == 0 || m.Students[n-1] != row {
			m.Students = append(m.Students, row)
		}
		if m.Player == "" && s.Player == t.ID() {
			m.Player = s.Page
		}
	}
}

// mistakeFor returns the entry of c.Mistakes for a failed test. If there is none, it adds one with t as its example.
func (c *Class) mistakeFor(t *Test) *Mistake {
	id := cmp.Or(t.Topic.ID, t.Property)
	if i := slices.IndexFunc(c.Mistakes, func(m Mistake) bool { return m.id == id }); i >= 0 {
		return &c.Mistakes[i]
	}

	property := cmp.Or(t.LocalProperty, t.Property)
	m := Mistake{
		id:       id,
		Property: property,
		Message:  cmp.Or(t.Topic.Title, i18n.Sprintf("Failed check: %s", "未通过的检查：%s", property).In(c.Lang)),
		Explain:  t.Hints[:min(2, len(t.Hints))],
		example:  i18n.Sprintf("Example: %s", "例如：%s", cmp.Or(t.Topic.Example, t.Message)).In(c.Lang),
	}
	if t.Topic.Hint != "" {
		m.Explain = []string{t.Topic.Hint}
	}
	c.Mistakes = append(c.Mistakes, m)
	return &c.Mistakes[len(c.Mistakes)-1]
}
