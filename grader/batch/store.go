package batch

import (
	"archive/zip"
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch/internal/confine"
	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/grader/internal/course/intake"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/safewrite"
	"github.com/raftlab/raftlab/internal/shell"
)

// Store is a results folder. Files are written under a temporary name and then renamed, so every file is complete,
// even if its writer was killed.
//
//	facts/HASH.json        the ledger, with one entry for the input of each command
//	records/KEY.json       the result of each grading
//	submissions/HASH.zip   the code of each submission
//	traces/KEY.json        the first failing run and the interview, for the HTML replays
//	costs/KEY.json         the time and memory that each grading used
//	labs/HASH.zip          the tests that the results were graded with
//	batch.json             the students and their submissions, derived from the ledger
//	highest.json           each student's best grade, confirmed notes, uploaded grades, and edits in the LMS
//
// Report derives all other files from these. stamps.json and .memos only let it skip work.
type Store struct {
	dir    string
	cache  *cache          // nil in a Store that isn't locked
	notify func(i18n.Text) // receives messages for the instructor; set by Lock
	// ofCourse makes Put write a record on one line, as the course will store it. The record then keeps its hash when the
	// next run copies it back.
	ofCourse bool
	// export is the export from Canvas that the last Run with this Store was given, or nil. Report fills it in.
	export *givenExport
}

func hasKey[V any](all map[string]V, key string) bool {
	_, ok := all[key]
	return ok
}

// isKey reports whether a string is a SHA-256 in hex, as all record keys and hashes are.
func isKey(s string) bool { return len(s) == 64 && strings.Trim(s, "0123456789abcdef") == "" }

// OpenStore creates or opens a results folder. It rejects an existing folder that is neither empty nor a results
// folder.
func OpenStore(dir string) (*Store, error) {
	if err := rejectResultsOfCourse(dir); err != nil {
		return nil, err
	}
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, i18n.Errorf("%s: expected a folder for the results: %v", "%s：应为存放结果的文件夹：%v", dir, intake.Cause(err))
	}
	if len(entries) > 0 {
		if info, err := os.Stat(filepath.Join(dir, "records")); err != nil || !info.IsDir() {
			return nil, i18n.Errorf(
				"%s is not a results folder: it contains %s. Name a new folder",
				"%s 不是结果文件夹，里面有 %s。请给出一个新文件夹", dir, entries[0].Name())
		}
	}

	s := &Store{dir: dir}
	if err := s.createFolders(); err != nil {
		return nil, err
	}
	return s, nil
}

// rejectResultsOfCourse returns an *InputError if dir has results of a course folder. The next run on that course would
// discard whatever another command changes there.
func rejectResultsOfCourse(dir string) error {
	marker := semester.ReadMarker(dir)
	if marker == nil {
		return nil
	}
	return &InputError{i18n.Sprintf(
		"%s belongs to the course %s, whose grades follow from its files. Edit those, or name another folder",
		"%s 属于课程 %s，其中的成绩由课程的文件决定。请修改那些文件，或另选一个文件夹", dir, marker.CourseDir(dir))}
}

func (s *Store) createFolders() error {
	for _, sub := range semester.CacheFolders {
		if err := os.MkdirAll(filepath.Join(s.dir, sub), 0o777); err != nil {
			return errCreateResults(s.dir, err)
		}
	}
	safewrite.Sweep(s.dir)
	return nil
}

func errCreateResults(dir string, err error) error {
	return i18n.Errorf("cannot create the results folder %s: %v", "无法创建结果文件夹 %s：%v", dir, intake.Cause(err))
}

// ReadStore returns a results folder for reading. It changes nothing and checks nothing.
func ReadStore(dir string) *Store { return &Store{dir: dir} }

// Dir returns the path of the folder.
func (s *Store) Dir() string { return s.dir }

// withExport returns the arguments for a proposed command: a path, and the export of the running command, if it has one.
func (s *Store) withExport(path string) string {
	if s.export == nil {
		return shell.Quote(path)
	}
	return shell.Quote(path) + " " + shell.Quote(s.export.path)
}

// indentedJSON returns v as indented JSON with a final newline. It panics if v can't be encoded.
func indentedJSON(v any) []byte {
	b, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		panic(err)
	}
	return append(b, '\n')
}

// compactJSON returns v as JSON on one line. It panics if v can't be encoded.
func compactJSON(v any) []byte {
	b, err := json.Marshal(v)
	if err != nil {
		panic(err)
	}
	return b
}

// writeInPieces writes a large value in the format of indentedJSON, without holding all of its JSON in memory. The
// parameter `frame` is a copy of the value in which each large array element is replaced by nil. These placeholders
// must all be at the given nesting depth. The items are encoded one at a time, and replace the placeholders in order.
func writeInPieces[T any](out io.Writer, frame any, depth int, items []T) error {
	w := bufio.NewWriter(out)
	prefix := strings.Repeat("  ", depth)
	around := bytes.Split(indentedJSON(frame), []byte("\n"+prefix+"null"))
	for i, item := range items {
		data, err := json.MarshalIndent(item, prefix, "  ")
		if err != nil {
			return err
		}
		fmt.Fprintf(w, "%s\n%s%s", around[i], prefix, data)
	}
	w.Write(around[len(items)])
	return w.Flush()
}

// referencedHashes returns the hashes of all submissions, and the keys of all grading results, that the ledger refers
// to.
func referencedHashes(log ledger.Log, spec *Spec) map[string]bool {
	all := make(map[string]bool)
	_, keys := log.Results()
	for submission, records := range keys {
		for _, name := range append(records, submission) {
			all[name] = true
		}
	}

	for _, entry := range log {
		if entry.Course != nil {
			all[entry.Course.Given] = true
		}
	}
	for _, a := range log.Attempts() {
		all[a.Submission] = true
		all[spec.Key(a.Submission)] = true
	}
	return all
}

func (s *Store) path(kind, key, ext string) string { return filepath.Join(s.dir, kind, key+ext) }

// Record returns the grading result stored under a key, or nil if it is missing or damaged.
func (s *Store) Record(key string) *Record {
	if !isKey(key) {
		return nil
	}
	b, err := os.ReadFile(s.path("records", key, ".json"))
	if err != nil {
		return nil
	}
	r, err := ParseRecord(b)
	if err != nil || r.Key != key {
		return nil
	}
	return r
}

// Put stores the output of one grading under a key. It writes records/KEY.json last, so if that file exists, the trace
// and the resource usage are stored too.
func (s *Store) Put(key string, r *Reply) error {
	if !isKey(key) {
		return fmt.Errorf("%q is not a record key", key)
	}
	if err := s.removeDetails(key); err != nil {
		return err
	}

	if r.Trace != nil || r.Interview != nil {
		b, err := json.Marshal(storedTrace{r.TraceTest, r.TraceSeed, r.Trace, r.Variables, r.Interview})
		if err == nil {
			err = safewrite.Write(s.path("traces", key, ".json"), b)
		}
		if err != nil {
			return err
		}
	}

	if r.Usage != (confine.ResourceUsage{}) {
		b, err := json.Marshal(r.Usage)
		if err == nil {
			err = safewrite.Write(s.path("costs", key, ".json"), append(b, '\n'))
		}
		if err != nil {
			return err
		}
	}

	record := r.Record
	if s.ofCourse {
		var line bytes.Buffer
		if err := json.Compact(&line, record); err != nil {
			return err
		}
		record = line.Bytes()
	}
	defer s.forget(key)
	return safewrite.Write(s.path("records", key, ".json"), record)
}

// detailFolders are the folders whose files describe the same grading as the record with their key.
var detailFolders = []string{"traces", "costs"}

// removeDetails removes the trace and the cost of a grading whose record is about to be replaced.
func (s *Store) removeDetails(key string) error {
	for _, kind := range detailFolders {
		if err := safewrite.Remove(s.path(kind, key, ".json")); err != nil {
			return err
		}
	}
	return nil
}

// A storedTrace is the content of traces/KEY.json: the failing run that the student should look at first, and the run
// and questions for an oral exam.
type storedTrace struct {
	Test      string               `json:"test,omitempty"` // part/test; "" if no run failed
	Seed      uint64               `json:"seed,omitempty"`
	Trace     []byte               `json:"trace,omitempty"`
	Variables *recording.Variables `json:"variables,omitempty"`
	Interview *Interview           `json:"interview,omitempty"`
}

// readTrace reads traces/KEY.json. It returns nil if the file is missing or damaged.
func (s *Store) readTrace(key string) *storedTrace {
	var t storedTrace
	b, err := os.ReadFile(s.path("traces", key, ".json"))
	if err != nil || json.Unmarshal(b, &t) != nil {
		return nil
	}
	if t.Interview != nil {
		t.Interview.upgrade()
	}
	return &t
}

// putSubmission stores a submission.
func (s *Store) putSubmission(hash string, zip []byte) error {
	return safewrite.WriteOnce(s.path("submissions", hash, ".zip"), zip)
}

func (s *Store) hasSubmission(hash string) bool {
	_, err := os.Stat(s.path("submissions", hash, ".zip"))
	return err == nil
}

// hasGoFile reports whether a stored submission contains a Go file that isn't a test.
func (s *Store) hasGoFile(hash string) (bool, error) {
	if s.cache != nil {
		if has, known := s.cache.goFiles.Load(hash); known {
			return has.(bool), nil
		}
	}
	z, err := zip.OpenReader(s.path("submissions", hash, ".zip"))
	if err != nil {
		return false, err
	}
	defer z.Close()
	return slices.ContainsFunc(z.File, func(file *zip.File) bool { return isGoFile(file.Name) }), nil
}

func isGoFile(name string) bool {
	return filepath.Ext(name) == ".go" && !strings.HasSuffix(name, "_test.go")
}

// Submission returns a stored submission.
func (s *Store) Submission(hash string) (*intake.Files, error) {
	if !isKey(hash) {
		return nil, fmt.Errorf("%q is not a submission hash", hash)
	}
	b, err := os.ReadFile(s.path("submissions", hash, ".zip"))
	if err != nil {
		return nil, err
	}

	f, err := intake.Unpack("zip", b)
	if err != nil {
		return nil, err
	}
	if f.Hash() != hash {
		return nil, fmt.Errorf("submissions/%s.zip was altered: its hash is %s", hash, f.Hash())
	}
	return f, nil
}

// putLab stores a lab's archive, as returned by packLab.
func (s *Store) putLab(hash string, packed []byte) error {
	return safewrite.WriteOnce(s.path("labs", hash, ".zip"), packed)
}

// Lab returns the stored version of a lab, by its hash. If the folder has no copy of the lab, Lab finds only built-in
// labs, and returns fs.ErrNotExist for a custom lab.
func (s *Store) Lab(hash string) (*grader.Lab, error) {
	if s.cache == nil {
		return s.readLab(hash)
	}
	if lab, known := s.cache.labs.Load(hash); known {
		return lab.(*grader.Lab), nil
	}
	lab, err := s.readLab(hash)
	if err == nil {
		s.cache.labs.Store(hash, lab)
	}
	return lab, err
}

func (s *Store) readLab(hash string) (*grader.Lab, error) {
	if !isKey(hash) {
		return nil, fmt.Errorf("%q is not a lab hash", hash)
	}

	name := s.path("labs", hash, ".zip")
	b, err := os.ReadFile(name)
	if errors.Is(err, fs.ErrNotExist) {
		if lab := grader.ReleasedLab(hash); lab != nil {
			return lab, nil
		}
	}
	if err != nil {
		return nil, err
	}

	files, err := zipFS(b)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	lab, err := grader.ReadStoredLab(files, func(lab *grader.Lab) bool { return lab.Hash == hash })
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	if lab.Hash != hash {
		return nil, i18n.Errorf("%s was changed: its tests have the hash %s", "%s 被改动过：其中测试的哈希是 %s", name, lab.Hash)
	}
	return lab, nil
}

// Manifest is the content of batch.json. It lists the students and their submissions.
type Manifest struct {
	Format  int     `json:"format"`
	Course  string  `json:"course,omitempty"` // the course's title
	Lab     string  `json:"lab"`
	LabHash string  `json:"labHash"`
	Spec    Spec    `json:"spec"`
	Class   *Class  `json:"class,omitempty"`
	Entries []Entry `json:"students"`
	// Derived means that the manifest was generated from the ledger in facts/. Otherwise readLedger imports
	// it.
	Derived bool `json:"derived,omitempty"`
}

func zipFS(b []byte) (fs.FS, error) { return zip.NewReader(bytes.NewReader(b), int64(len(b))) }
