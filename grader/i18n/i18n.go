// Package i18n holds text in English and Chinese.
//
// A message is written in both languages where it is made, and a report picks one
// with [Text.In]. So nothing ever has to be translated afterwards.
package i18n

import (
	"encoding/json"
	"fmt"
)

// Text is a text in English and Chinese.
type Text struct {
	En string `json:"en"`
	Zh string `json:"zh"`
}

// UnmarshalJSON also reads a plain string, as files of format 1 have it.
func (t *Text) UnmarshalJSON(b []byte) error {
	if len(b) > 0 && b[0] == '"' {
		var s string
		err := json.Unmarshal(b, &s)
		*t = Verbatim(s)
		return err
	}
	type plain Text
	return json.Unmarshal(b, (*plain)(t))
}

// Reword, if not nil, changes each text as it is made. Only a test sets it: whatever the
// words are, a run must have the same hash.
var Reword func(string) string

// New returns a text without arguments.
func New(en, zh string) Text {
	if Reword != nil {
		en, zh = Reword(en), Reword(zh)
	}
	return Text{en, zh}
}

// Verbatim returns a text that is the same in all languages, such as the
// compiler's output or what a student's program printed.
func Verbatim(s string) Text { return Text{s, s} }

// Sprintf formats a text as [fmt.Sprintf] does. An argument that is itself a Text
// appears in the language of the format around it.
func Sprintf(en, zh string, args ...any) Text {
	return New(fmt.Sprintf(en, localizeArgs("en", args)...), fmt.Sprintf(zh, localizeArgs("zh", args)...))
}

// Renamed returns a hint for a user who wrote an old name. at is its place, such as "grade.toml:2",
// or "".
func Renamed(at, old, current string) Text {
	hint := Sprintf("%s is now %s", "%s 现在写作 %s", old, current)
	if at == "" {
		return hint
	}
	return Text{at + ": ", at + "："}.Add(hint)
}

func localizeArgs(lang string, args []any) []any {
	out := make([]any, len(args))
	for i, a := range args {
		if t, ok := a.(Text); ok {
			a = t.In(lang)
		}
		out[i] = a
	}
	return out
}

// In returns the text in a language, "en" or "zh". Without a Chinese text it is English.
func (t Text) In(lang string) string {
	if lang == "zh" && t.Zh != "" {
		return t.Zh
	}
	return t.En
}

// String returns the English text.
func (t Text) String() string { return t.En }

// IsZero reports whether there is no text.
func (t Text) IsZero() bool { return t == Text{} }

// Add returns t followed by u.
func (t Text) Add(u Text) Text { return Text{t.En + u.En, t.Zh + u.Zh} }

// Join puts a separator between texts.
func Join(parts []Text, separator Text) Text {
	var out Text
	for i, p := range parts {
		if i > 0 {
			out = out.Add(separator)
		}
		out = out.Add(p)
	}
	return out
}
