package ledger

import (
	"path/filepath"
	"slices"
)

// The ledger identifies input files by their absolute paths. The functions here still recognize a file after the
// instructor has moved it together with the results folder. "Home" is the path of the results folder.

// MovePath returns the new path of a file that moved along with the results folder. For example, if the folder moves
// from /a/results to /b/results, then /a/teams.csv becomes /b/teams.csv.
func MovePath(path, oldHome, home string) string {
	rel, err := filepath.Rel(oldHome, path)
	if err != nil || oldHome == "" {
		return path
	}
	return filepath.Join(home, rel)
}

// Paths returns a function that translates today's path of an input file (or of a merged folder) to the path under
// which the log knows it. The parameter `home` is the current path of the results folder.
//
// For example, suppose that the results folder moved from /a/results to /b/results, and the log knows only
// /a/teams.csv. The function then translates /b/teams.csv to /a/teams.csv. It leaves a path unchanged if the log knows
// that very path, or none of its earlier locations.
func (l Log) Paths(home string) func(path string) string {
	known := make(map[string]bool)
	homes := []string{home}
	for _, e := range slices.Backward(l) {
		if e.Home != "" && !slices.Contains(homes, e.Home) {
			homes = append(homes, e.Home)
		}
		for _, dir := range e.From {
			known[dir] = true
		}
		for _, file := range e.Input.Files() {
			known[file.Source] = true
		}
	}

	return func(path string) string {
		for _, old := range homes {
			if was := MovePath(path, home, old); known[was] {
				return was
			}
		}
		return path
	}
}
