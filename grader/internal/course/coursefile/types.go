package coursefile

// This file describes a value of the wrong type in the terms of a course file. The TOML decoder's own errors name Go
// types, which mean nothing to an instructor.

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/pelletier/go-toml/v2"

	"github.com/raftlab/raftlab/internal/i18n"
)

// WrongType finds a setting whose value doesn't fit into the struct type target. It returns the setting's key, such as
// "feedback.hidden", and a description of the values that fit. The key is "" if all values fit.
//
// The search is limited to the setting or table at the given path, such as {"feedback"}.
func (s Settings) WrongType(target reflect.Type, path []string) (key string, expected i18n.Text) {
	found, t := findMisfit(map[string]any(s), target, path)
	if t == nil {
		return "", i18n.Text{}
	}
	return strings.Join(found, "."), describeType(t)
}

// UnknownKey returns the whole path of a key that the decoder has reported as unknown. The decoder leaves out the names
// of inline tables, and so reports only per_dya for late = {per_dya = 3}.
func (s Settings) UnknownKey(target reflect.Type, reported []string) []string {
	all := unknownKeys(s, target)
	isReported := func(key []string) bool { return slices.Equal(key, reported) }
	endsAlike := func(key []string) bool { return key[len(key)-1] == reported[len(reported)-1] }
	if i := slices.IndexFunc(all, endsAlike); i >= 0 && !slices.ContainsFunc(all, isReported) {
		return all[i]
	}
	return reported
}

// unknownKeys returns the paths of the keys in a table, and in its inner tables, that the type t doesn't declare.
func unknownKeys(table map[string]any, t reflect.Type) (all [][]string) {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if !isTable(t) {
		return nil
	}
	for _, key := range slices.Sorted(maps.Keys(table)) {
		member := memberType(t, key)
		if member == nil {
			all = append(all, []string{key})
			continue
		}
		inner, _ := table[key].(map[string]any)
		for _, path := range unknownKeys(inner, member) {
			all = append(all, append([]string{key}, path...))
		}
	}
	return all
}

// findMisfit returns the path and the required type of the first value that doesn't fit, or nil. The search starts at
// value, which must fit into t, and follows the path `within` before it branches out.
func findMisfit(value any, t reflect.Type, within []string) ([]string, reflect.Type) {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	table, ok := value.(map[string]any)
	if !ok || !isTable(t) {
		if fits(value, t) {
			return nil, nil
		}
		return nil, t
	}

	keys := slices.Sorted(maps.Keys(table))
	if len(within) > 0 && table[within[0]] != nil {
		keys, within = within[:1], within[1:]
	}
	for _, key := range keys {
		member := memberType(t, key)
		if member == nil {
			continue
		}
		if path, required := findMisfit(table[key], member, within); required != nil {
			return append([]string{key}, path...), required
		}
	}
	return nil, nil
}

// fits reports whether the TOML decoder can store value in a variable of type t.
func fits(value any, t reflect.Type) bool {
	b, err := toml.Marshal(map[string]any{"value": value})
	target := reflect.New(reflect.MapOf(reflect.TypeFor[string](), t))
	return err == nil && toml.Unmarshal(b, target.Interface()) == nil
}

func isTable(t reflect.Type) bool {
	return t.Kind() == reflect.Map || (t.Kind() == reflect.Struct && !isDuration(t))
}

func isDuration(t reflect.Type) bool { return t.Name() == "Duration" }

// memberType returns the type of a key in a table of type t, or nil if the table has no such key.
func memberType(t reflect.Type, key string) reflect.Type {
	if t.Kind() == reflect.Map {
		return t.Elem()
	}
	for _, field := range reflect.VisibleFields(t) {
		if strings.EqualFold(field.Tag.Get("toml"), key) {
			return field.Type
		}
	}
	return nil
}

func describeType(t reflect.Type) i18n.Text {
	if isDuration(t) {
		return i18n.New(`expected a duration such as "90s" or "10m"`, `应为时长，例如 "90s" 或 "10m"`)
	}

	switch t.Kind() {
	case reflect.String:
		return i18n.New("expected a text in quotation marks", "应为加引号的文本")
	case reflect.Bool:
		return i18n.New("expected true or false, without quotation marks", "应为 true 或 false，不加引号")
	case reflect.Int:
		return i18n.New("expected a whole number without quotation marks", "应为不带引号的整数")
	case reflect.Uint64:
		return i18n.New("expected a whole number from 0 up, without quotation marks", "应为不带引号的非负整数")
	case reflect.Float64:
		return i18n.New("expected a number without quotation marks", "应为不带引号的数")
	case reflect.Slice:
		return i18n.New(`expected a list of texts, such as ["a", "b"]`, `应为文本的列表，例如 ["a", "b"]`)
	}
	return i18n.New("expected a table: a [heading] in single brackets, followed by lines of the form name = value",
		"应为表：先写用单层方括号括起的 [标题]，再写若干行“名称 = 值”")
}
