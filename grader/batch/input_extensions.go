package batch

// This file finds the extensions that a Gradescope autograder would miss, because it reads no tables.

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/course/semester"
)

// An ExtensionTable is a table in a lab's folder that gives students more time.
type ExtensionTable struct {
	File     string
	Students []string // as the table names them
}

// ExtensionTables returns the tables with extensions in dir, the folder of the lab whose course file is c. It skips the
// tables that it can't read, which a batch reports.
func (c *Course) ExtensionTables(dir string) (all []ExtensionTable) {
	entries, _ := os.ReadDir(dir) // the course file was just read from this folder
	for _, e := range entries {
		isTable := slices.Contains(semester.TableSuffixes, strings.ToLower(filepath.Ext(e.Name())))
		if !isTable || strings.HasPrefix(e.Name(), "_") {
			continue
		}

		var class Class
		found := ExtensionTable{File: filepath.Join(dir, e.Name())}
		if class.addTable(found.File, c) != nil {
			continue
		}
		for _, t := range class.tables {
			for _, row := range t.Rows {
				if !row.Extension.IsZero() {
					found.Students = append(found.Students, row.ID)
				}
			}
		}
		if found.Students != nil {
			all = append(all, found)
		}
	}
	return all
}
