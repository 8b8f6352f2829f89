package main

// This file supplies the gradings of a large class. Grading thousands of submissions would take hours, so it grades two
// programs, and stores copies of these gradings for all others. The commands then pay for everything except the tests.

import (
	"archive/zip"
	"bytes"
	"cmp"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/internal/course/intake"
)

// The folders of the two programs in testdata.
const (
	correctProgram = "correct"
	buggyProgram   = "example-bug"
)

// samples holds the real gradings, by program.
type samples map[string]sample

// A sample is the stored form of a grading.
type sample struct {
	*batch.Record
	files       map[string][]byte // the JSON objects without a checksum, by folder: "records" and perhaps "traces"
	hasChecksum bool              // the files come from a course
}

// gradeSampleCourse grades both programs in a small course.
func gradeSampleCourse(w *workspace) (samples, error) {
	err := cmp.Or(
		w.write("sample/semester.toml", nil),
		w.write("sample/roster.csv", []byte("student\n"+correctProgram+"\n"+buggyProgram+"\n")),
		w.write("sample/lab/grade.toml", []byte("lab = 'raft'\n")))
	for _, program := range []string{correctProgram, buggyProgram} {
		upload, _, packErr := pack(testdata(program))
		err = cmp.Or(err, packErr, w.write("sample/lab/week1/"+program+".zip", upload))
	}
	if err != nil {
		return nil, err
	}
	return gradeSamples(w, "batch sample", "sample/lab/.gradings")
}

// gradeSampleBatch grades the download of that small course as an ordinary batch.
func gradeSampleBatch(w *workspace) (samples, error) {
	return gradeSamples(w, "batch sample/lab/week1 --lab raft --out sample-results", "sample-results")
}

// gradeSamples runs a command, and reads the gradings that it has stored in the folder dir.
func gradeSamples(w *workspace, args, dir string) (samples, error) {
	if _, err := w.run(args, 0); err != nil {
		return nil, err
	}

	all := make(samples)
	gradings := os.DirFS(filepath.Join(w.dir, dir))
	records, _ := fs.Glob(gradings, "records/*.json") // the pattern is valid
	for _, name := range records {
		s, err := readSample(gradings, path.Base(name))
		if err != nil {
			return nil, err
		}
		if s.Result.Points < s.Result.Max {
			all[buggyProgram] = s
		} else {
			all[correctProgram] = s
		}
	}
	return all, nil
}

const checksumField = `{"sha256":"`

func readSample(gradings fs.FS, name string) (s sample, err error) {
	s.files = make(map[string][]byte)
	for _, folder := range []string{"records", "traces"} {
		data, err := fs.ReadFile(gradings, path.Join(folder, name))
		if err != nil {
			continue // a course stores no trace of a program that passes
		}
		s.hasChecksum = bytes.HasPrefix(data, []byte(checksumField))
		if s.hasChecksum {
			_, fields, _ := bytes.Cut(bytes.TrimSpace(data), []byte(","))
			data = append([]byte("{"), fields...)
		}
		s.files[folder] = data
	}

	s.Record, err = batch.ParseRecord(s.files["records"])
	if err == nil && s.Result == nil {
		err = fmt.Errorf("a sample could not be graded: %s", s.Reason.En)
	}
	return s, err
}

// storeAs stores s in the folder dir, as the grading of the submission with the given hash.
func (s sample) storeAs(w *workspace, dir, submission string) error {
	key := s.Spec.Key(submission)
	for folder, data := range s.files {
		text := strings.ReplaceAll(strings.ReplaceAll(string(data), s.Key, key), s.Submission, submission)
		if s.hasChecksum {
			text = fmt.Sprintf("%s%x\",%s\n", checksumField, sha256.Sum256([]byte(text)), text[1:])
		}
		if err := w.write(path.Join(dir, folder, key+".json"), []byte(text)); err != nil {
			return err
		}
	}
	return nil
}

// pack returns a program as a zip, and its hash as a submission.
func pack(files fs.FS) (upload []byte, hash string, err error) {
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	if err := cmp.Or(z.AddFS(files), z.Close()); err != nil {
		return nil, "", err
	}
	submission, err := intake.Unpack("zip", b.Bytes())
	if err != nil {
		return nil, "", err
	}
	return b.Bytes(), submission.Hash(), nil
}
