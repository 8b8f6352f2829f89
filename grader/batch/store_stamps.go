package batch

// This file lets a command skip the reports that are up to date. Most edits, such as an extension, change the feedback of
// only a few students, and don't affect the check for copied code.
//
// As in a build tool, each expensive step of Report has a stamp, with a hash of the step's inputs and one of the files
// that it wrote. A step is skipped only if today's inputs and files give the same hashes again. So a stamp never has to be
// invalidated: after an interruption, or after someone has edited or deleted a file, it just doesn't match.
//
// report_steps.go lists the inputs of each step.

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"hash"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/safewrite"
)

// stampsFile is in a results folder. It has the stamps of the last complete Report, by the steps' names.
const stampsFile = "stamps.json"

// A step is a part of Report that can be skipped.
type step struct {
	name    string
	inputs  func(*hasher) // adds everything that the step reads, apart from the version of grade
	outputs []string      // the files and folders that the step may write, in the form of hasher.addFiles
}

// A stepResult holds the values that a step stores in the GradeBook. They are saved with the stamp, so that they can be
// restored when the step is skipped.
type stepResult struct {
	Listed []string    `json:"listed,omitempty"` // its entries in GradeBook.Files; set by runStep
	Notes  []i18n.Text `json:"notes,omitempty"`  // GradeBook.copyNotes
	// Parcels has a hash of the inputs of each parcel in a feedback archive, in the archive's order.
	Parcels []string `json:"parcels,omitempty"`

	// These are the fields of Grade with the same names.
	ReplayTest    string `json:"replayTest,omitempty"`
	InterviewPage string `json:"interviewPage,omitempty"`
}

// A stamp records a finished step.
type stamp struct {
	Inputs  string `json:"inputs"`
	Outputs string `json:"outputs"` // covers the files and the stepResult
	stepResult
}

// stamps holds one lab's stamps from the previous Report, and collects those of the current one.
type stamps struct {
	previous, current map[string]stamp
	hasher            *hasher
	settings          string // the hash of addSettings, computed once for all students
}

func (s *Store) writeStamps(all *stamps) error {
	return safewrite.WriteDerived(filepath.Join(s.dir, stampsFile), indentedJSON(all.current))
}

// A hasher hashes values, and the files of a results folder. The hashes stay the same if that folder moves.
type hasher struct {
	store  *Store
	state  hash.Hash
	buffer []byte
	err    error // the first error; the hashes are meaningless after it
}

func newHasher(s *Store) *hasher {
	return &hasher{store: s, state: sha256.New(), buffer: make([]byte, 64<<10)}
}

// add adds values as JSON, which omits unexported fields.
func (h *hasher) add(values ...any) {
	h.err = cmp.Or(h.err, json.NewEncoder(h.state).Encode(values))
}

// addFiles adds the names and contents of files, and of all files in the folders whose names end with a slash. The names
// are relative to the results folder, and needn't exist.
func (h *hasher) addFiles(names ...string) {
	for _, name := range names {
		if !strings.HasSuffix(name, "/") {
			h.addFile(name)
			continue
		}

		entries, _ := os.ReadDir(filepath.Join(h.store.dir, name)) // a missing folder has no files
		for _, e := range entries {
			if e.IsDir() {
				h.addFiles(name + e.Name() + "/")
			} else {
				h.addFile(name + e.Name())
			}
		}
	}
}

func (h *hasher) addFile(name string) {
	path := filepath.Join(h.store.dir, name)
	checksum, err := h.store.cache.inspect("checksum", []string{path}, func() (string, error) { return h.checksum(path) })
	if err == nil {
		fmt.Fprintf(h.state, "%s\x00%s\n", name, checksum)
	}
}

// checksum returns the size and the CRC of a file.
func (h *hasher) checksum(path string) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer f.Close()

	crc := crc32.New(castagnoli)
	size, err := io.CopyBuffer(crc, struct{ io.Reader }{f}, h.buffer) // File.WriteTo would allocate a buffer for each file
	return fmt.Sprintf("%d %x", size, crc.Sum32()), err
}

// The files that grade has written are checked with a CRC, which processors compute ten times as fast as SHA-256. It
// only has to reveal accidents, because anyone who can edit these files can also edit their stamps.
var castagnoli = crc32.MakeTable(crc32.Castagnoli)

func checksumOf(data []byte) uint32 { return crc32.Checksum(data, castagnoli) }

// sum returns the hash of everything that was added since the previous call.
func (h *hasher) sum() string {
	defer h.state.Reset()
	return hex.EncodeToString(h.state.Sum(nil))
}
