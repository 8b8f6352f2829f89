package batch

// This file reads as much of a record as a grade needs. A record of the whole Raft lab has 130 KB of JSON, nearly all of
// it for the feedback. So grades are calculated from outlines, and GradeBook.withDetails reads the rest of a record only
// for a file that has to be written.

import (
	"encoding/json"
	"fmt"
	"os"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
)

// outline is like Record, but the record may lack its Functions, and its Result may be only a [grader.Result.Outline].
// Outlines share memory, so they must not be modified.
func (s *Store) outline(key string) *Record {
	if s.cache == nil {
		return s.Record(key)
	}
	if r, ok := s.cache.records.Load(key); ok {
		return r.(*Record)
	}

	if !isKey(key) {
		return nil
	}
	data, err := os.ReadFile(s.path("records", key, ".json"))
	if err != nil {
		return nil
	}
	return s.outlineOf(key, data, ledger.Hash(data))
}

// outlineOf returns the outline of the record with the given key, whose file has the content data with the given hash.
// It returns nil if the record is damaged.
func (s *Store) outlineOf(key string, data []byte, hash string) *Record {
	stored, err := remember(&s.cache.outlines, hash, func() (storedOutline, error) { return s.cache.splitOutline(data) })
	if err != nil {
		return nil
	}

	r := stored.Record
	r.fileHash = hash
	for _, partKey := range stored.Parts {
		part, err := s.cache.part(partKey)
		if err != nil {
			return nil
		}
		r.Result.Parts = append(r.Result.Parts, part)
	}
	if r.Key != key {
		return nil
	}

	// Don't cache the record of a failed grading (verdict Ungraded), because a retry will replace it.
	if r.Verdict.Final() {
		s.cache.records.Store(key, r)
	}
	return r
}

// A storedOutline is the form of an outline in its memo. Most parts are the same for many students, so each distinct
// part is another entry of the memo, and is decoded only once.
type storedOutline struct {
	Record *Record  // its Result has no parts
	Parts  []string // their keys in the memo
}

// splitOutline parses a record, and adds the outlines of its parts to the memo.
func (c *cache) splitOutline(data []byte) (storedOutline, error) {
	r, err := ParseRecord(data)
	if err != nil {
		return storedOutline{}, err
	}

	r.Functions = nil
	stored := storedOutline{Record: r}
	if r.Result == nil {
		return stored, nil
	}
	r.Result = r.Result.Outline()
	for _, part := range r.Result.Parts {
		text := compactJSON(part)
		key := ledger.Hash(text)
		c.outlines.put(key, text)
		stored.Parts = append(stored.Parts, key)
	}
	r.Result.Parts = nil
	return stored, nil
}

// part returns the outline of a part by its key in the memo.
func (c *cache) part(key string) (part grader.PartResult, err error) {
	text, _ := c.outlines.get(key) // also keeps the entry when the memo is saved
	if known, ok := c.parts.Load(key); ok {
		return known.(grader.PartResult), nil
	}
	if err := json.Unmarshal(text, &part); err != nil {
		return part, err
	}
	c.parts.Store(key, part)
	return part, nil
}

// wholeRecord returns the record that an outline stands for.
func (s *Store) wholeRecord(outline *Record) (*Record, error) {
	r := s.Record(outline.Key)
	if r == nil {
		return nil, fmt.Errorf("%s was removed or damaged during this command", s.path("records", outline.Key, ".json"))
	}
	return r, nil
}

// forget removes a result from the cache, after its file was replaced or removed.
func (s *Store) forget(key string) {
	if s.cache != nil {
		s.cache.records.Delete(key)
	}
}

// preview makes s.outline return r instead of the stored result with the same key, until endPreview. It changes only
// the cache, so s must be locked.
func (s *Store) preview(r *Record) { s.cache.records.Store(r.Key, r) }

func (s *Store) endPreview() { s.cache.records.Clear() }
