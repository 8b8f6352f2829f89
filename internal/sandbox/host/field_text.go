package host

// This file parses the text in Field.Value. The kit prints a struct as {3 "x"} and a slice as [a b c]. It abbreviates a
// long slice as [a b ...20 more... c d e f g h], and cuts off a text that is too long.

import (
	"slices"
	"strconv"
	"strings"
)

// shownLast is the number of elements that follow "...N more..." in the printed value of a long slice.
const shownLast = 6

// ParseList returns the elements of a printed slice, with "" for each omitted element. It returns nil if the text is
// cut off so early that the length is unknown, or if more than `limit` elements are omitted.
func ParseList(list string, limit int) []string {
	items, whole := SplitBracketed(list)
	for i, item := range items {
		count, ok := strings.CutSuffix(strings.TrimPrefix(item, "..."), " more...")
		if n, err := strconv.Atoi(count); ok && err == nil {
			if n < 0 || n > limit {
				return nil
			}
			all := make([]string, i+n+shownLast)
			copy(all, items[:i])
			copy(all[i+n:], items[i+1:])
			return all
		}
	}

	if !whole {
		return nil
	}
	return items
}

// units are the words that continue a printed value, as in "13 bytes" and "holds 1 of 8".
var units = []string{"s", "bytes", "more...", "of", "at", "date"}

// needsMore reports whether item is only the beginning of a printed channel or lock.
func needsMore(item string) bool {
	return item == "holds" || item == "locked at" || strings.HasSuffix(item, " of")
}

// SplitBracketed splits a printed slice or struct into its top-level values. The result `whole` reports whether the
// closing bracket was found. If the text is cut off, the incomplete last value is dropped.
func SplitBracketed(text string) (items []string, whole bool) {
	depth, begin := 0, 1
	add := func(end int) {
		switch item := text[begin:end]; {
		case len(items) > 0 && (slices.Contains(units, item) || needsMore(items[len(items)-1])):
			items[len(items)-1] += " " + item
		case item != "":
			items = append(items, item)
		}
		begin = end + 1
	}

	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '[' || c == '{':
			depth++
		case depth == 0:
			return nil, false
		case c == '"':
			quoted, err := strconv.QuotedPrefix(text[i:])
			if err != nil {
				return items, false
			}
			i += len(quoted) - 1
		case c == ' ' && depth == 1:
			add(i)
		case c == ']' || c == '}':
			depth--
			if depth == 0 {
				add(i)
				return items, true
			}
		}
	}
	return items, false
}

// maxOmitted limits the length that ElementInText accepts from a program's text.
const maxOmitted = 1 << 16

// ElementInText is like Inspector.Element, but uses only the text of the fields. It returns Unknown unless the path
// selects an element of a slice, and the text shows that element.
func ElementInText(fields []Field, path []string) string {
	at := slices.IndexFunc(fields, func(f Field) bool { return f.Name == path[0] })
	if at < 0 {
		return Absent
	}
	list := fields[at].Value
	index, err := strconv.Atoi(path[len(path)-1])
	if err != nil || len(path) != 2 || !strings.HasPrefix(list, "[") {
		return Unknown
	}

	items := ParseList(list, maxOmitted)
	hasLength := items != nil || list == "[]"
	if !hasLength && !strings.Contains(list, " more...") {
		items, _ = SplitBracketed(list) // the elements before the cut
	}
	switch {
	case index < 0 || (hasLength && index >= len(items)):
		return Absent
	case index >= len(items) || items[index] == "" || strings.HasPrefix(items[index], "..."):
		return Unknown
	}
	return items[index]
}
