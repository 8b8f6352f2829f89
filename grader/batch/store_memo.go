package batch

// This file remembers the results of slow functions from one command to the next, such as the outline of a record.
//
// A memo's key changes whenever an input of the function does, so entries never have to be invalidated. If a memo's
// file is missing, damaged or from another version of grade, the values are computed again.

import (
	"bytes"
	"encoding/binary"
	"encoding/gob"
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/raftlab/raftlab/internal/safewrite"
)

// memoDir is the folder of the memos in a results folder. It is hidden, because nobody needs to read or keep it.
const memoDir = ".memos"

// A cache has what a Store remembers.
type cache struct {
	records sync.Map // the outlines that this command has read, by key
	parts   sync.Map // the decoded parts that these outlines share, by their keys in the memo
	labs    sync.Map // the results of Store.Lab, by hash
	goFiles sync.Map // the results of Store.hasGoFile for the submissions that this command has read, by hash

	dir     string    // the results folder
	started time.Time // when the command began to use the Store

	books    memo // see Store.readPastBook
	files    memo // see cache.inspect
	outlines memo // see Store.outline
	uploads  memo // see batchRun.readAttempt
	programs memo // see workReader.read
	sheets   memo // see GradeBook.classSheet
	worths   memo // see GradeBook.worthOf
}

func newCache(resultsDir string) *cache {
	c := &cache{dir: resultsDir, started: time.Now()}
	for name, m := range map[string]*memo{
		"books": &c.books, "files": &c.files, "outlines": &c.outlines, "uploads": &c.uploads,
		"programs": &c.programs, "sheets": &c.sheets, "worths": &c.worths,
	} {
		m.file = filepath.Join(resultsDir, memoDir, name)
	}
	return c
}

// A memo is a map that is stored in one file. It reads that file when it is first used, and is safe for concurrent use.
type memo struct {
	file string

	mu      sync.Mutex
	entries map[string][]byte // nil until the file is read
	used    map[string]bool
	isDirty bool // entries has a key that the file lacks
}

type memoEntry struct {
	Key   string
	Value []byte
}

// remember returns the value that m has for the key. If there is none, it calls compute, and adds the result. That result
// is encoded and decoded too, so that the value is the same in both cases.
func remember[V any](m *memo, key string, compute func() (V, error)) (value V, err error) {
	data, known := m.get(key)
	if !known {
		computed, err := compute()
		if err != nil {
			return value, err
		}
		data = compactJSON(computed)
		m.put(key, data)
	}
	err = json.Unmarshal(data, &value)
	return value, err
}

// recall returns the value that m has for the key, if any.
func recall[V any](m *memo, key string) (value V, known bool) {
	data, known := m.get(key)
	known = known && json.Unmarshal(data, &value) == nil
	return value, known
}

func (m *memo) get(key string) (value []byte, known bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.load()
	value, known = m.entries[key]
	if known {
		m.used[key] = true
	}
	return value, known
}

func (m *memo) put(key string, value []byte) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.load()
	m.isDirty = m.isDirty || !hasKey(m.entries, key)
	m.entries[key] = value
	m.used[key] = true
}

// markUnused marks all entries as unused. The next save keeps only the entries that are read or written after this call.
func (m *memo) markUnused() {
	m.mu.Lock()
	defer m.mu.Unlock()
	clear(m.used)
}

// load reads the file, unless that has happened already.
func (m *memo) load() {
	if m.entries != nil {
		return
	}
	m.entries, m.used = make(map[string][]byte), make(map[string]bool)

	data, _ := os.ReadFile(m.file)
	if len(data) < memoHeaderSize || !bytes.Equal(data[:memoHeaderSize], memoHeader(data[memoHeaderSize:])) {
		return
	}
	var list []memoEntry
	if gob.NewDecoder(bytes.NewReader(data[memoHeaderSize:])).Decode(&list) == nil {
		for _, e := range list {
			m.entries[e.Key] = e.Value
		}
	}
}

// save stores the entries that were used since the file was read, and frees the memory. It drops all other entries, so
// the file doesn't grow over a semester, and keeps nothing of a student whose files are gone.
func (m *memo) save() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	entries, used, isDirty := m.entries, m.used, m.isDirty
	m.entries, m.used, m.isDirty = nil, nil, false
	if !isDirty && len(used) == len(entries) {
		return nil
	}

	var list []memoEntry
	for _, key := range slices.Sorted(maps.Keys(used)) {
		list = append(list, memoEntry{key, entries[key]})
	}
	var content bytes.Buffer
	if err := gob.NewEncoder(&content).Encode(list); err != nil {
		return err
	}
	return safewrite.WriteDerived(m.file, append(memoHeader(content.Bytes()), content.Bytes()...))
}

const memoHeaderSize = 8

// memoHeader returns the first bytes of a memo's file. They reveal damage, and another version of grade, which may
// compute other values.
func memoHeader(content []byte) []byte {
	seal := binary.BigEndian.AppendUint32(nil, checksumOf([]byte(Version())))
	return binary.BigEndian.AppendUint32(seal, checksumOf(content))
}
