package roster

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/raftlab/raftlab/grader/internal/course/table"
)

// normalizeIDs prepares identifiers such as logins for comparison. It converts them to lowercase, strips leading zeros
// from numbers, and drops empty and duplicate values.
func normalizeIDs(names []string) []string {
	var all []string
	for _, n := range names {
		n = strings.ToLower(table.ID(n))
		if strings.Trim(n, "0123456789") == "" {
			n = strings.TrimLeft(n, "0")
		}
		if n != "" && !slices.Contains(all, n) {
			all = append(all, n)
		}
	}
	return all
}

// spellings returns every rotation of a name's words, normalized by table.Fold. "Ada Lovelace" gives "adalovelace" and
// "lovelaceada", so it matches Canvas's "Lovelace, Ada".
func spellings(name string) []string {
	words := strings.FieldsFunc(name, func(r rune) bool { return r == ' ' || r == ',' })
	var all []string
	for i := range words {
		s := table.Fold(strings.Join(words[i:], "") + strings.Join(words[:i], ""))
		if s != "" && !slices.Contains(all, s) {
			all = append(all, s)
		}
	}
	return all
}

// reservedNames are file names that Windows uses for devices.
var reservedNames = []string{"con", "prn", "aux", "nul", "com1", "com2", "com3", "com4", "lpt1", "lpt2", "lpt3"}

// SafeID converts s to a name that is valid for a folder on every operating system. The result contains no control
// characters, and can't point to another folder.
func SafeID(s string) string {
	var b strings.Builder
	for _, r := range s {
		if r == utf8.RuneError || !unicode.IsPrint(r) || strings.ContainsRune(`/\:*?"<>|`, r) {
			r = '_'
		}
		b.WriteRune(r)
		if b.Len() > 100 {
			break
		}
	}

	out := strings.TrimRight(b.String(), ". ")
	stem, _, _ := strings.Cut(out, ".")
	reserved := slices.Contains(reservedNames, strings.ToLower(stem))
	if strings.HasPrefix(out, ".") || strings.HasPrefix(out, "-") || reserved {
		out = "_" + out
	}
	return out
}
