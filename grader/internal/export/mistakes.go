package export

// This file groups the failures of a class by the rule that the students broke.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/diagnosis"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
)

// A topic describes a failure in terms that are the same for all programs with the same mistake. It is the zero value
// if only the violated property is known.
type topic struct {
	id, title string
	hint      string // explains the broken rule; may be empty
	example   string // the mistake in this run; may be empty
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

func topicOf(f *grader.Failure, lang string) topic {
	if id, title, hint := diagnosis.Summarize(f.Cause); id != "" {
		return topic{id: id, title: title.In(lang), hint: hint.In(lang), example: f.Cause.What.In(lang)}
	}
	for _, kind := range panicKinds {
		if f.Property == string(check.NoPanic) && strings.Contains(f.Found.En, kind.message) {
			return topic{id: kind.message, title: kind.title.In(lang)}
		}
	}
	return topic{}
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
		explains := func(other Test) bool { return other.topic.id != "" && other.Property == t.Property }
		if t.topic.id == "" && slices.ContainsFunc(s.Tests, explains) {
			continue
		}

		m := c.mistakeFor(t)
		if !slices.Contains(m.Students, row) {
			m.Students = append(m.Students, row)
		}
		if m.Player == "" && s.Player == t.ID() {
			m.Player = s.Page
		}
	}
}

// mistakeFor returns the entry of c.Mistakes for a failed test. If there is none, it adds one with t as its example.
func (c *Class) mistakeFor(t *Test) *Mistake {
	id := cmp.Or(t.topic.id, t.Property)
	if i := slices.IndexFunc(c.Mistakes, func(m Mistake) bool { return m.id == id }); i >= 0 {
		return &c.Mistakes[i]
	}

	property := cmp.Or(t.localProperty, t.Property)
	m := Mistake{
		id:       id,
		Property: property,
		Message:  cmp.Or(t.topic.title, i18n.Sprintf("Failed check: %s", "未通过的检查：%s", property).In(c.Lang)),
		Explain:  t.Hints[:min(2, len(t.Hints))],
		example:  i18n.Sprintf("Example: %s", "例如：%s", cmp.Or(t.topic.example, t.Message)).In(c.Lang),
	}
	if t.topic.hint != "" {
		m.Explain = []string{t.topic.hint}
	}
	c.Mistakes = append(c.Mistakes, m)
	return &c.Mistakes[len(c.Mistakes)-1]
}
