package payload

// This file formats a decoded Value as one line of text.

import (
	"fmt"
	"strconv"
	"strings"
)

// String formats the value on one line in a Go-like syntax. It skips the fields that were not sent because they are
// zero.
func (v Value) String() string {
	var parts []string
	switch v.Kind {
	case "struct":
		for _, f := range v.Fields {
			if !f.Value.Omitted {
				parts = append(parts, f.Name+":"+f.Value.String())
			}
		}
		return v.Type + "{" + strings.Join(parts, " ") + "}"
	case "slice", "array":
		for _, e := range v.Elems {
			parts = append(parts, e.String())
		}
		return "[" + strings.Join(parts, " ") + "]"
	case "map":
		for _, e := range v.Entries {
			parts = append(parts, e.Key.String()+":"+e.Value.String())
		}
		return "map[" + strings.Join(parts, " ") + "]"
	}
	return v.Text
}

// Brief formats the value on one line of at most maxLen characters, such as "Term:3 Entries:[12×] Commit:0". It
// includes fields that are zero, but no type names. A slice that doesn't fit is shown as its length.
func (v Value) Brief(maxLen int) string {
	s := v.brief(maxLen)
	if r := []rune(s); len(r) > maxLen {
		s = string(r[:maxLen-1]) + "…"
	}
	return s
}

// AllFields is like Brief, but limits the length of each field of a struct instead of the whole line, so that the last
// fields are not cut off.
func (v Value) AllFields() string { return v.allFields(false) }

// WithLongStrings is like AllFields, but shows up to maxText bytes of a field that is a string.
func (v Value) WithLongStrings() string { return v.allFields(true) }

func (v Value) allFields(longStrings bool) string {
	const (
		listRoom  = 32 // characters; a longer list shows only its length
		fieldRoom = 120
		maxFields = 50 // more than any real message has
	)
	if v.Kind != "struct" {
		return v.Brief(fieldRoom)
	}
	var parts []string
	for _, f := range v.Fields[:min(len(v.Fields), maxFields)] {
		text := f.Value.Brief(listRoom)
		if f.Value.Kind == "struct" {
			text = "{" + f.Value.Brief(fieldRoom) + "}"
		} else if f.Value.Kind == "string" && longStrings {
			text = f.Value.Text
		}
		parts = append(parts, fmt.Sprintf("%.*s:%s", fieldRoom, f.Name, text))
	}
	return strings.Join(parts, " ")
}

// Uncut is like Brief, but never cuts off the last fields. If the line would exceed maxLen, it returns v.AllFields().
func (v Value) Uncut(maxLen int) string {
	if s := v.brief(maxLen); len([]rune(s)) <= maxLen {
		return s
	}
	return v.AllFields()
}

// brief is Brief without the final truncation, so its result may exceed maxLen.
func (v Value) brief(maxLen int) string {
	switch v.Kind {
	case "struct":
		var parts []string
		for _, f := range v.Fields {
			parts = append(parts, f.Name+":"+f.Value.briefNested(maxLen/2))
		}
		return strings.Join(parts, " ")
	}
	return v.briefNested(maxLen)
}

// briefNested is like the method brief, but for a field or an element. It puts braces around a struct.
func (v Value) briefNested(maxLen int) string {
	switch v.Kind {
	case "struct":
		return "{" + v.brief(maxLen) + "}"
	case "slice", "array":
		var parts []string
		for _, e := range v.Elems {
			parts = append(parts, e.briefNested(maxLen))
		}
		if s := "[" + strings.Join(parts, " ") + "]"; len(s) <= maxLen {
			return s
		}
		return "[" + strconv.Itoa(len(v.Elems)) + "×]"
	case "map":
		if len(v.Entries) == 0 {
			return "{}"
		}
		return "{" + strconv.Itoa(len(v.Entries)) + "×}"
	}
	if v.Text == "" {
		return "-"
	}
	return v.Text
}
