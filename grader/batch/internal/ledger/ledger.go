package ledger

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/safewrite"
)

// This file reads, extends and saves the ledger, a log of what the instructor's commands did to a folder of grading
// results. Each entry is a JSON file named after its hash, and that hash is the entry's ID. An entry can also contain
// ("embed") older entries, which then need no separate files.

// A Log is a list of entries, the oldest first.
type Log []*Entry

// Hash returns the SHA-256 of b in hex.
func Hash(b []byte) string {
	sum := sha256.Sum256(b)
	return hex.EncodeToString(sum[:])
}

func encode(v any) []byte {
	b, err := json.Marshal(v)
	if err != nil {
		panic(err) // entries can always be encoded
	}
	return b
}

// latestFile is the file that lists the IDs of the newest entries. Read notices the loss of an older entry because a
// later entry refers to it. For the newest entries, it needs this list.
const latestFile = "latest.txt"

// Read reads the entries in dir, which needn't exist. A damaged or missing entry is an error, because skipping it
// would change grades.
func Read(dir string) (Log, error) {
	// Read latestFile before the entries. In the other order, an entry that a concurrent command adds in between would
	// seem to be missing.
	latest, err := os.ReadFile(filepath.Join(dir, latestFile))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	files, err := readFiles(dir)
	if err != nil {
		return nil, err
	}

	byID := make(map[string]*Entry)
	needed := strings.Fields(string(latest))
	for _, e := range files {
		byID[e.id] = e
	}
	for _, e := range files {
		for id, embedded := range e.Embedded {
			// This entry is now stored inside e. An interrupted Save may have left its old file behind, so let the
			// version inside e win.
			embedded.id = id
			byID[id] = embedded
		}
		needed = append(needed, e.After...)
	}

	for _, id := range needed {
		if byID[id] == nil {
			return nil, MissingError(filepath.Join(dir, id+".json"))
		}
	}
	return slices.SortedFunc(maps.Values(byID), compareEntries), nil
}

// MissingError returns the error to report if the named ledger file or folder no longer exists.
func MissingError(name string) error {
	return i18n.Errorf(
		"%s is missing, and grades depend on it. Restore it from a backup, or pass all files again with a new folder for the results",
		"缺少 %s，而成绩依赖于它。请从备份中恢复，或换一个结果文件夹，重新给出所有文件", name)
}

// readFiles reads and verifies the entry files in dir. It returns one entry per file, and doesn't unpack
// Entry.Embedded.
func readFiles(dir string) (files Log, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}

	for _, file := range entries {
		id, ok := strings.CutSuffix(file.Name(), ".json")
		if !ok || !isEntryID(id) {
			continue
		}
		name := filepath.Join(dir, file.Name())
		b, err := os.ReadFile(name)
		if err != nil {
			return nil, err
		}

		entry := &Entry{id: id}
		readable := json.Unmarshal(b, entry) == nil && entry.hasKnownFormat()
		if Hash(b) != id || !hasValidEmbedded(entry) {
			return nil, i18n.Errorf("%s is damaged or was edited. Restore it from a backup", "%s 已损坏或被改动过。请从备份中恢复", name)
		}
		if !readable {
			return nil, i18n.Errorf("a newer version of grade wrote %s. Use that version", "%s 由更新版本的 grade 写出。请使用那个版本", name)
		}
		files = append(files, entry)
	}

	slices.SortFunc(files, compareEntries)
	return files, nil
}

var isEntryID = regexp.MustCompile(`^[0-9a-f]{64}$`).MatchString

func hasValidEmbedded(e *Entry) bool {
	for id, embedded := range e.Embedded {
		if embedded == nil || !isEntryID(id) {
			return false
		}
	}
	return true
}

func compareEntries(a, b *Entry) int {
	return cmp.Or(a.Received.Compare(b.Received), cmp.Compare(a.id, b.id))
}

// Add returns the log with e appended, or the unchanged log if e is empty. The new entry gets the time `now`. If a
// wrong clock would keep it from sorting last, it gets the previous entry's time plus 1 ns instead.
func (l Log) Add(e Entry, now time.Time) Log {
	if e.isEmpty() {
		return l
	}

	e.Format = Format
	e.Received = now.UTC()
	e.After = l.headIDs()
	if n := len(l); n > 0 && !e.Received.After(l[n-1].Received) {
		e.Received = l[n-1].Received.Add(1)
	}

	e.data = encode(e)
	e.id = Hash(e.data)
	return append(slices.Clip(l), &e)
}

// isEmpty reports whether storing the entry would change nothing.
func (e *Entry) isEmpty() bool {
	adds := e.Input != nil || e.Course != nil || e.Results != nil
	return !adds && len(e.Removed)+len(e.Restored)+len(e.Withdrawn)+len(e.Embedded) == 0
}

// headIDs returns the IDs of the newest entries: the ones that no other entry lists as a predecessor in Entry.After.
func (l Log) headIDs() (ids []string) {
	referenced := make(map[string]bool)
	for _, e := range slices.Backward(l) {
		if !referenced[e.id] {
			ids = append(ids, e.id)
		}
		for _, id := range e.After {
			referenced[id] = true
		}
	}
	return ids
}

// Embed is like Add, but also stores the given entries inside the new entry e, so that all of them are saved in one
// file. The embedded entries replace the log's entries with the same IDs.
func (l Log) Embed(e Entry, entries Log, now time.Time) Log {
	e.Embedded = make(map[string]*Entry)
	for _, embedded := range entries {
		embedded.Embedded = nil
		embedded.data = nil
		e.Embedded[embedded.id] = embedded
	}

	all := append(slices.DeleteFunc(slices.Clone(l), func(x *Entry) bool { return e.Embedded[x.id] != nil }), entries...)
	slices.SortFunc(all, compareEntries)
	return all.Add(e, now)
}

// Rewrite edits all entries of the log, in order to erase a student's data. It passes a copy of each entry to the
// callback, and embeds the edited copies in a new last entry, `next`. Saving the returned log deletes the files of the
// original entries.
//
// The copies are shallow, so the callback must assign new values to their fields instead of changing shared data.
func (l Log) Rewrite(next Entry, edit func(*Entry), now time.Time) Log {
	var all Log
	for _, e := range l {
		edited := *e
		edit(&edited)
		all = append(all, &edited)
	}

	// Entry.Withdrawn lists the input files that the instructor took back. If the callback deleted such a file, drop
	// it from that list too, because its path may include the erased student's name.
	stored := make(map[Ref]bool)
	for _, e := range all {
		for _, file := range e.Input.Files() {
			stored[Ref{e.id, file.Source}] = true
		}
	}
	for _, e := range all {
		e.Withdrawn = slices.DeleteFunc(slices.Clone(e.Withdrawn), func(w Withdrawal) bool { return !stored[w.Ref] })
	}

	return l.Embed(next, all, now)
}

// EntriesToMerge returns copies of the entries that are in `other` but not in l, to be passed to Embed. `from` is the
// path of the results folder that `other` belongs to.
//
// The copies keep their input files and results. They keep their course settings only if `courses` is true. They never
// remove a student, or withdraw a file that the instructor added directly to l.
func (l Log) EntriesToMerge(other Log, from string, courses bool) (taken Log) {
	known := make(map[string]bool)
	own := make(map[string]bool)
	for _, e := range l {
		known[e.id] = true
		own[e.id] = e.From == nil
		// Two copies of a folder may each have converted the same batch.json into an entry. Treat both entries as the
		// same.
		if e.Imported != "" {
			known[e.Imported] = true
		}
	}

	for _, e := range other {
		if known[e.id] || known[e.Imported] {
			continue
		}

		withdrawsOwnFile := func(w Withdrawal) bool { return own[w.EntryID] }
		copied := &Entry{
			Format:    e.Format,
			Received:  e.Received,
			From:      append([]string{from}, e.From...),
			Imported:  e.Imported,
			Input:     e.Input,
			Results:   e.Results,
			id:        e.id,
			Withdrawn: slices.DeleteFunc(slices.Clone(e.Withdrawn), withdrawsOwnFile),
		}
		if courses {
			copied.Course = e.Course
			copied.LostCourse = e.LostCourse
		}
		taken = append(taken, copied)
	}
	return taken
}

// UndoMergeWithdrawals handles this sequence: the instructor merges other results folders into this one, withdraws
// them, and then merges them again. `others` holds the logs of these folders.
//
// It returns edited copies of the entries that withdrew the folders, to be passed to Embed. The copies no longer
// withdraw any file that is still in use in `others`.
func (l Log) UndoMergeWithdrawals(others []Log) (changed Log) {
	used := make(map[Ref]bool)
	for _, other := range others {
		for _, g := range other.Given() {
			for _, ref := range g.Refs {
				used[ref] = true
			}
		}
	}

	for _, e := range l {
		g := *e
		g.Withdrawn = slices.DeleteFunc(slices.Clone(e.Withdrawn), func(w Withdrawal) bool {
			return w.Folder && used[w.Ref]
		})
		if len(g.Withdrawn) < len(e.Withdrawn) {
			changed = append(changed, &g)
		}
	}
	return changed
}

// Save writes the new entries to dir, and removes the files of entries that are now embedded in others.
func (l Log) Save(dir string) error {
	embedded := make(map[string]bool)
	for _, e := range l {
		if e.data != nil {
			if err := safewrite.Write(filepath.Join(dir, e.id+".json"), e.data); err != nil {
				return err
			}
			e.data = nil
		}
		for id := range e.Embedded {
			embedded[id] = true
		}
	}

	// Remove files only after all writes, so that an interruption loses no entry.
	for id := range embedded {
		if err := safewrite.Remove(filepath.Join(dir, id+".json")); err != nil {
			return err
		}
	}

	if len(l) == 0 {
		return nil
	}
	return safewrite.Write(filepath.Join(dir, latestFile), []byte(strings.Join(l.headIDs(), "\n")+"\n"))
}

// Courses returns the course files (the instructor's grading settings) that are in use. There can be several after
// results folders were merged. It also returns the IDs of their ledger entries, which a newer course file must list in
// Course.Replaces.
func (l Log) Courses() (current []*Course, ids []string) {
	replaced := make(map[string]bool) // by entry ID
	outdated := make(map[string]bool) // by the text of the course file
	for _, e := range slices.Backward(l) {
		switch {
		case e.Course == nil:
			continue
		case replaced[e.id]:
			outdated[e.Course.Text] = true
		default:
			current = append(current, e.Course)
			ids = append(ids, e.id)
		}
		for _, id := range e.Course.Replaces {
			replaced[id] = true
		}
	}

	// Suppose that two folders started with the same course file, one folder updated it, and then they were merged.
	// That is not a conflict, so keep only the updated version.
	current = slices.DeleteFunc(current, func(c *Course) bool { return c.Replaces == nil && outdated[c.Text] })
	return slices.CompactFunc(current, func(a, b *Course) bool { return a.Text == b.Text }), ids
}

// Results returns the current test settings, or nil if there are none yet. It also maps each submission's hash to the
// keys under which its results are stored. The preferred results come first: regrades from newest to oldest, then the
// others from oldest to newest.
func (l Log) Results() (spec json.RawMessage, keys map[string][]string) {
	keys = make(map[string][]string)
	for _, e := range l {
		if e.Results == nil {
			continue
		}

		spec = e.Results.Spec
		for submission, key := range e.Results.Keys {
			if e.Results.Regrade {
				keys[submission] = slices.Insert(keys[submission], 0, key)
			} else if !slices.Contains(keys[submission], key) {
				keys[submission] = append(keys[submission], key)
			}
		}
	}
	return spec, keys
}

// HasNamedLab reports whether the instructor chose the lab in any batch.
func (l Log) HasNamedLab() bool {
	return slices.ContainsFunc(l, func(e *Entry) bool { return e.Results != nil && e.Results.LabNamed })
}

// HasDetectedLab reports whether a batch chose a built-in lab, and the instructor never named a lab.
func (l Log) HasDetectedLab() bool {
	detected := slices.ContainsFunc(l, func(e *Entry) bool { return e.Results != nil && e.Results.LabDetected })
	return detected && !l.HasNamedLab()
}
