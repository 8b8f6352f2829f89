package limits

// This file helps a refusal to name its limit, and the files that use most of it.

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
)

// Size formats a number of bytes, as in "4 MiB" or "64.1 MiB". It rounds up, so that a size just above a limit doesn't
// look like the limit.
func Size(bytes int64) string {
	unit, name := 1<<20, " MiB"
	if bytes < 1<<20 {
		unit, name = 1<<10, " KiB"
	}
	return strconv.FormatFloat(math.Ceil(float64(bytes)/float64(unit)*10)/10, 'f', -1, 64) + name
}

// Usage records how much of a limit each file uses, by its slash-separated path. The unit may be bytes or files.
type Usage map[string]int64

// Total returns the usage of all files together.
func (u Usage) Total() (total int64) {
	for _, n := range u {
		total += n
	}
	return total
}

// Most returns a quoted list of the files or folders that together have more than half of the usage, as in
// `"raft/gen1.go", "raft/gen2.go"`. If no few entries of a folder have that much, it names the folder, as in `"logs/"`.
//
// It gives no amounts, because a reader stops at its limit, and so doesn't know the true ones.
func (u Usage) Most() string {
	const (
		mostNames     = 5
		smallestShare = 20  // the list leaves out an entry with less than a twentieth
		longestPath   = 200 // the paths are untrusted, and each folder in them costs a pass over all files
	)
	total := u.Total()
	for dir := ""; ; {
		entries := u.entriesOf(dir)
		names := slices.SortedFunc(maps.Keys(entries), func(a, b string) int {
			return cmp.Or(cmp.Compare(entries[b], entries[a]), cmp.Compare(a, b))
		})
		isInOneFolder := len(names) > 0 && strings.HasSuffix(names[0], "/") && entries[names[0]] > total/2
		if isInOneFolder && len(names[0]) < longestPath {
			dir = names[0]
			continue
		}

		var quoted []string
		var listed int64
		for _, name := range names[:min(len(names), mostNames)] {
			if entries[name]*smallestShare >= total {
				quoted = append(quoted, fmt.Sprintf("%.*q", longestPath, name))
				listed += entries[name]
			}
		}
		if listed > total/2 {
			return strings.Join(quoted, ", ")
		}
		return fmt.Sprintf("%q", cmp.Or(dir, "./"))
	}
}

// entriesOf returns the usage of each file and folder directly in dir. The paths of folders end with a slash, and so
// does dir, unless it is "" for the top.
func (u Usage) entriesOf(dir string) map[string]int64 {
	entries := make(map[string]int64)
	for name, n := range u {
		rest, isInside := strings.CutPrefix(name, dir)
		if !isInside || rest == "" {
			continue
		}
		if first, _, isFolder := strings.Cut(rest, "/"); isFolder {
			name = dir + first + "/"
		}
		entries[name] += n
	}
	return entries
}
