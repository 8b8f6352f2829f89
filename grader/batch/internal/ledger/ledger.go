// Package ledger stores what a results folder was given. Each command adds at most one file, which never
// changes and is named by its hash. So a command takes effect completely or not at all, and the union of
// two folders is the union of their files.
//
// It must not know who is who, or what anything is worth.
package ledger

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/disk"
	"github.com/raftlab/raftlab/grader/i18n"
)

// Log is a list of facts, the oldest first.
type Log []*Fact

// Hash returns the SHA-256 of b in hex.
func Hash(b []byte) string {
	sum := sha256.Sum256(b)
	return hex.EncodeToString(sum[:])
}

func encode(v any) []byte {
	b, err := json.Marshal(v)
	if err != nil {
		panic(err) // facts can always be encoded
	}
	return b
}

// Read reads the facts in a folder, which needn't exist. A damaged fact is an error, because skipping it
// would change grades.
func Read(dir string) (Log, error) {
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	var log Log
	for _, e := range entries {
		id, ok := strings.CutSuffix(e.Name(), ".json")
		if !ok || len(id) != 2*sha256.Size {
			continue
		}
		name := filepath.Join(dir, e.Name())
		b, err := os.ReadFile(name)
		if err != nil {
			return nil, err
		}
		f := &Fact{id: id}
		if Hash(b) != id {
			return nil, i18n.Errorf("%s is damaged or was edited. Restore it from a backup", "%s 已损坏或被改动过。请从备份中恢复", name)
		}
		if json.Unmarshal(b, f) != nil || f.Format != Format {
			return nil, i18n.Errorf("a newer version of grade wrote %s. Use that version", "%s 由更新版本的 grade 写出。请使用那个版本", name)
		}
		log = append(log, f)
	}
	slices.SortFunc(log, compare)
	return log, nil
}

func compare(a, b *Fact) int { return cmp.Or(a.Received.Compare(b.Received), cmp.Compare(a.id, b.id)) }

// Add returns the log with one more fact, unless that is empty. The fact is the last one even if a clock
// was wrong.
func (l Log) Add(f Fact, now time.Time) Log {
	if f.Input == nil && f.Course == nil && f.Results == nil && len(f.Removed)+len(f.Restored) == 0 {
		return l
	}
	f.Format, f.Received = Format, now.UTC()
	if n := len(l); n > 0 && !f.Received.After(l[n-1].Received) {
		f.Received = l[n-1].Received.Add(1)
	}
	f.data = encode(f)
	f.id = Hash(f.data)
	return append(slices.Clip(l), &f)
}

// Union returns the facts of both logs. other was read from dir.
func (l Log) Union(other Log, dir string) (Log, error) {
	all := slices.Clone(l)
	for _, f := range other {
		i, known := slices.BinarySearchFunc(all, f, compare)
		if known {
			continue
		}
		if f.data == nil {
			var err error
			if f.data, err = os.ReadFile(filepath.Join(dir, f.id+".json")); err != nil {
				return nil, err
			}
		}
		all = slices.Insert(all, i, f)
	}
	return all, nil
}

// Save writes the facts that Add and Union have added.
func (l Log) Save(dir string) error {
	for _, f := range l {
		if f.data != nil {
			if err := disk.Write(filepath.Join(dir, f.id+".json"), f.data); err != nil {
				return err
			}
			f.data = nil
		}
	}
	return nil
}

// each calls visit for each attempt and table, with the place where it was found and its contents.
func (in *Input) each(visit func(place, contents string, reverted *bool)) {
	for i := range in.Attempts {
		if a := &in.Attempts[i]; !a.Failed {
			who := a.ID + "\x00" + a.Number
			visit(a.Source+"\x00"+who, who+a.Submission, &a.Reverted)
		}
	}
	for i := range in.Tables {
		t := &in.Tables[i]
		visit(t.Source, t.Hash(), &t.Reverted)
	}
}

// IsNew reports whether an input adds anything. Passing an old file again doesn't, but changing a file
// back does. IsNew marks those parts of the input as Reverted.
func (l Log) IsNew(in *Input) bool {
	known := make(map[string]bool)
	last := make(map[string][]string) // contents by place
	plain, isNew := string(encode(in)), len(in.Attempts)+len(in.Tables) > 0
	for _, f := range l {
		if f.Input == nil {
			continue
		}
		old := *f.Input
		old.Attempts, old.Tables = slices.Clone(old.Attempts), slices.Clone(old.Tables)
		now := make(map[string][]string)
		old.each(func(place, contents string, reverted *bool) {
			now[place] = append(now[place], contents)
			known[contents], last[place], *reverted = true, now[place], false
		})
		isNew = isNew && string(encode(old)) != plain
	}
	in.each(func(place, contents string, reverted *bool) {
		*reverted = known[contents] && last[place] != nil && !slices.Contains(last[place], contents)
		isNew = isNew || *reverted
	})
	return isNew
}

// Courses returns the course files in use, and the names of their facts for Course.Replaces. There are
// several if merged folders disagree.
func (l Log) Courses() (current []*Course, ids []string) {
	replaced, outdated := make(map[string]bool), make(map[string]bool)
	for _, f := range slices.Backward(l) {
		switch {
		case f.Course == nil:
			continue
		case replaced[f.id]:
			outdated[f.Course.Text] = true
		default:
			current, ids = append(current, f.Course), append(ids, f.id)
		}
		for _, id := range f.Course.Replaces {
			replaced[id] = true
		}
	}
	// A folder that was started with an older version doesn't disagree.
	current = slices.DeleteFunc(current, func(c *Course) bool { return c.Replaces == nil && outdated[c.Text] })
	return slices.CompactFunc(current, func(a, b *Course) bool { return a.Text == b.Text }), ids
}

// Results returns the current settings, or nil, and the keys of each submission's records in the order of
// their precedence.
func (l Log) Results() (spec json.RawMessage, keys map[string][]string) {
	keys = make(map[string][]string)
	for _, f := range l {
		if f.Results == nil {
			continue
		}
		spec = f.Results.Spec
		for submission, key := range f.Results.Keys {
			if f.Results.Regrade {
				keys[submission] = slices.Insert(keys[submission], 0, key)
			} else if !slices.Contains(keys[submission], key) {
				keys[submission] = append(keys[submission], key)
			}
		}
	}
	return spec, keys
}
