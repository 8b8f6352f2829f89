// Package i18n holds text in English and Chinese.
//
// The code that detects a problem writes its message in both languages, as a [Text]. A report later picks one language
// with [Text.In]. There is no catalog of message keys, because a lookup would only add a way to fail. Formatting uses
// package fmt, because golang.org/x/text/message would print term 1001 as "1,001".
//
// Messages are only for people. Code must not match their wording, and rewording a message never changes the hash of a
// run.
package i18n

import (
	"fmt"
	"runtime"
)

// Text is a text in English and Chinese.
type Text struct {
	En string `json:"en"`
	Zh string `json:"zh"`
}

// Reword, if not nil, is applied to each text that [New] or [Sprintf] creates. Only tests set it, to check that run
// hashes and stored data don't depend on the wording of messages.
var Reword func(string) string

// New returns the Text with the given English and Chinese versions.
func New(en, zh string) Text {
	if Reword != nil {
		en, zh = Reword(en), Reword(zh)
	}
	return Text{en, zh}
}

// ByFrontEnd returns the version of an instruction that its reader can follow. The grade command has flags, and the
// website, whose grader is compiled for JavaScript, has none.
func ByFrontEnd(terminal, website Text) Text {
	if runtime.GOOS == "js" {
		return website
	}
	return terminal
}

// Verbatim returns a text that is the same in all languages, such as the
// compiler's output or what a student's program printed.
func Verbatim(s string) Text { return Text{s, s} }

// Sprintf formats the English and the Chinese text like [fmt.Sprintf]. If an argument is a Text, its English version
// goes into the English text, and its Chinese version into the Chinese text.
func Sprintf(en, zh string, args ...any) Text {
	return New(fmt.Sprintf(en, localizeArgs("en", args)...), fmt.Sprintf(zh, localizeArgs("zh", args)...))
}

// localizeArgs returns a copy of args in which each Text is replaced by its string in the language lang.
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

// In returns the text in the language lang, "en" or "zh". It falls back to English if there is no Chinese text.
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

// Join concatenates parts with separator between them, like strings.Join.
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
