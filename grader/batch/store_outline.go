package batch

// This file reads as much of a record as a grade needs. A record of the whole Raft lab has 130 KB of JSON, nearly all of
// it for the feedback. So grades are calculated from outlines, and GradeBook.withDetails reads the rest of a record only
// for a file that has to be written.

import (
	"bytes"
	"cmp"
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/internal/i18n"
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
	name := s.path("records", key, ".json")
	readHash := func() (string, error) {
		data, err := os.ReadFile(name)
		return ledger.Hash(data), err
	}
	hash, err := s.cache.inspect("record", []string{name}, readHash)
	if err != nil {
		return nil
	}
	if r := s.outlineOf(key, hash); r != nil {
		return r
	}

	// The record is damaged, or its remembered hash is wrong. A memo must never cost a grade, so ask the file.
	hash, err = readHash()
	if err != nil {
		return nil
	}
	return s.outlineOf(key, hash)
}

// outlineOf is like outline, for a caller that knows the hash of the record's file. It returns nil if the record is
// damaged, or has another key.
func (s *Store) outlineOf(key, hash string) *Record {
	stored, err := remember(&s.cache.outlines, hash, func() (storedOutline, error) {
		data, err := os.ReadFile(s.path("records", key, ".json"))
		// Another process may have replaced the file, whose outline must not be stored under the old hash.
		if err != nil || ledger.Hash(data) != hash {
			return storedOutline{}, cmp.Or(err, fs.ErrNotExist)
		}
		return s.cache.splitOutline(data)
	})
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

	r = r.reduced()
	stored := storedOutline{Record: r}
	if r.Result == nil {
		return stored, nil
	}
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

// wholeRecord returns the record that an outline stands for. It returns an error if the two disagree. Every grade that
// changes gets new feedback and so comes here, which keeps an edited memo from changing a grade.
func (s *Store) wholeRecord(outline *Record) (*Record, error) {
	if outline.fileHash == "" {
		return outline, nil // it has no file, because the student has submitted nothing
	}

	r := s.Record(outline.Key)
	if r == nil || !r.hasOutline(outline) {
		os.RemoveAll(filepath.Join(s.dir, memoDir)) // if that fails, the next command stops here too
		return nil, i18n.Errorf("%s differs from its summary in %s. Run the command again",
			"%s 与 %s 里的摘要不一致。请再运行一次命令", s.path("records", outline.Key, ".json"), memoDir)
	}
	r.store = s
	return r, nil
}

// hasOutline reports whether an outline from the memo is that of r.
func (r *Record) hasOutline(outline *Record) bool {
	var expected Record // decoded like the memo's, because decoding fills in some fields
	err := json.Unmarshal(compactJSON(r.reduced()), &expected)
	return err == nil && bytes.Equal(compactJSON(expected), compactJSON(outline))
}

// reduced returns the outline of r.
func (r *Record) reduced() *Record {
	outline := *r
	outline.Functions = nil
	if r.Result != nil {
		outline.Result = r.Result.Outline()
	}
	return &outline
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
