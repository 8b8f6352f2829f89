package ledger

import (
	"path/filepath"
	"slices"
)

// Moved returns where a path is after it has moved along with the results folder.
func Moved(path, oldHome, home string) string {
	rel, err := filepath.Rel(oldHome, path)
	if err != nil || oldHome == "" {
		return path
	}
	return filepath.Join(home, rel)
}

// Paths returns a function that finds the path under which the log knows a file or a merged folder. That is
// the path itself, or the same place relative to an earlier home. home is where the results folder is now.
func (l Log) Paths(home string) func(path string) string {
	known := make(map[string]bool)
	homes := []string{home}
	for _, f := range slices.Backward(l) {
		if f.Home != "" && !slices.Contains(homes, f.Home) {
			homes = append(homes, f.Home)
		}
		for _, dir := range f.From {
			known[dir] = true
		}
		for _, file := range f.Input.Files() {
			known[file.Source] = true
		}
	}
	return func(path string) string {
		for _, old := range homes {
			if was := Moved(path, home, old); known[was] {
				return was
			}
		}
		return path
	}
}
