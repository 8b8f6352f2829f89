package intake

// This file keeps the data files that a submission's code names, such as config.json.

import (
	"errors"
	"maps"
	"path"
	"slices"

	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/internal/sandbox/datafile"
)

// placeholder is the name of the file that stands for an empty folder, because Files has no entries for folders. Servers
// never get a log.
const placeholder = "raftlab-empty.log"

// collect returns the submission whose files the function `add` passes to an importer.
//
// Only the code tells which other files matter, and an archive may have them first. So if the code names any, collect
// calls `add` a second time.
func collect(add func(*importer) error) (*Files, error) {
	first := newImporter()
	code, err := first.run(add)
	if err != nil {
		return nil, err
	}

	dataFiles, emptyFolders := first.findData()
	if len(dataFiles)+len(emptyFolders) == 0 {
		return code, nil
	}

	second := newImporter()
	second.dataFiles = dataFiles
	for dir := range emptyFolders {
		second.files.entries[path.Join(dir, placeholder)] = entry{}
	}
	whole, err := second.run(add)
	if errors.As(err, new(*verdict.Rejection)) {
		// A damaged or huge data file must not cost all points. If a test fails without it, the report says so.
		return code, nil
	}
	if err == nil && whole.hash != code.hash {
		whole.hashWithoutData = code.hash
	}
	return whole, err
}

func (t *importer) run(add func(*importer) error) (*Files, error) {
	if err := add(t); err != nil {
		return nil, err
	}
	return t.finish()
}

// findData returns the paths of the data files that the code names, and of the named folders that have no files.
func (t *importer) findData() (dataFiles, emptyFolders map[string]bool) {
	usage := datafile.Scan(func(yield func(string, []byte) bool) {
		for name, e := range t.files.entries {
			if e.mode.IsRegular() && !yield(name, e.data) {
				return
			}
		}
	})

	dataFiles = make(map[string]bool)
	emptyFolders = maps.Clone(t.folders)
	maps.DeleteFunc(emptyFolders, func(dir string, _ bool) bool { return dir == "" || !usage.Names(dir) })
	for name, e := range t.files.entries {
		if e.mode.IsRegular() && !t.keeps(name) && usage.Names(name) {
			dataFiles[name] = true
		}
		for at := name; at != "."; at = path.Dir(at) {
			delete(emptyFolders, at)
		}
	}
	return dataFiles, emptyFolders
}

// HashWithoutData returns the hash of a submission without its data files, or "" if that equals f.Hash(). See
// ledger.Attempt.WithoutData.
func HashWithoutData(f *Files) string { return f.hashWithoutData }

// DataFiles returns the names of the data files that a submission contains.
func DataFiles(f *Files) []string {
	return slices.DeleteFunc(f.names(), func(name string) bool {
		e := f.entries[name]
		return IsSource(name) || !e.mode.IsRegular() || len(e.data) == 0
	})
}
