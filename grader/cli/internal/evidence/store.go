package evidence

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/sandbox/cache"
)

// maxSize limits the folder, in bytes. A record takes about 10 KB.
const maxSize = 5_000_000

// A Store keeps the record of one version of the code in a cache folder. The zero value keeps nothing.
//
// The record is the union of all intact files whose names begin with the store's key. Normally there is one. A writer
// adds a file, which is named after its contents, and only then deletes the files that it has merged into that one. So
// two writers need no lock: each leaves a file, and the next writer merges both.
type Store struct{ dir, prefix string }

// Open returns the store in the folder dir for a key, which must identify everything that a run's outcome depends on.
// If dir or the key is "", the store keeps nothing.
func Open(dir, key string) Store {
	if dir == "" || key == "" {
		return Store{}
	}
	return Store{dir, fmt.Sprintf("%.16x-", sha256.Sum256([]byte(key)))}
}

// Read returns the stored record. The runs in a damaged file are forgotten.
func (s Store) Read() Record {
	r, _ := s.read()
	return r
}

// read also returns the files that the record comes from.
func (s Store) read() (r Record, merged []string) {
	// A file can vanish after it was listed, because a writer has merged it into a new one. So list the files again,
	// until none is new.
	seen := map[string]bool{}
	for isComplete := false; !isComplete; {
		isComplete = true
		for _, file := range s.files() {
			if seen[file] {
				continue
			}
			seen[file], isComplete = true, false

			var part Record
			if json.Unmarshal(cache.Read(file), &part) == nil {
				r.Merge(part)
				merged = append(merged, file)
			}
		}
	}
	return r, merged
}

func (s Store) files() (files []string) {
	entries, _ := os.ReadDir(s.dir) // a missing folder has no files
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), s.prefix) {
			files = append(files, filepath.Join(s.dir, e.Name()))
		}
	}
	return files
}

// Add adds runs to the stored record. It does nothing if the folder is read-only or the disk is full.
func (s Store) Add(runs Record) {
	if s.dir == "" || runs.Runs == nil {
		return
	}
	r, merged := s.read()
	r.Merge(runs)
	data, _ := json.Marshal(r) // a record has only strings and numbers
	file := filepath.Join(s.dir, fmt.Sprintf("%s%.8x", s.prefix, sha256.Sum256(data)))

	if !slices.Contains(merged, file) {
		cache.Write(file, data)
		if cache.Read(file) == nil {
			return
		}
	}
	for _, old := range merged {
		if old != file {
			os.Remove(old)
		}
	}
	if merged == nil { // a new version of the code
		cache.Trim(s.dir, maxSize)
	}
}
