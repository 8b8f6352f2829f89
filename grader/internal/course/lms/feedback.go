package lms

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"cmp"
	"compress/gzip"
	"fmt"
	"io"
	"path"
	"regexp"
	"strings"
	"testing/fstest"
	"time"
)

// FeedbackSystems lists the systems that can import the feedback for a whole class from one zip archive.
var FeedbackSystems = []System{Canvas, Moodle}

// A Recipient tells Canvas or Moodle who receives some feedback. Moodle needs a name and a participant number. Canvas
// needs the name of a file in the student's current submission, as it is in the download.
type Recipient struct{ Name, Number, File string }

// A FeedbackWriter writes a zip archive with each student's feedback, for upload to Canvas or Moodle.
type FeedbackWriter struct {
	system  System
	zip     *zip.Writer
	written map[string]bool        // the results of entryFor that are already in the archive
	earlier map[string][]*zip.File // the entries that Copy can use, by the result of entryFor
}

// NewFeedbackWriter returns a writer for one of the FeedbackSystems. Close it at the end. `earlier` has the entries of an
// archive that another FeedbackWriter has written, and may be nil.
func NewFeedbackWriter(w io.Writer, system System, earlier []*zip.File) *FeedbackWriter {
	f := &FeedbackWriter{system, zip.NewWriter(w), make(map[string]bool), make(map[string][]*zip.File)}
	for _, file := range earlier {
		entry, _, _ := strings.Cut(file.Name, "/")
		f.earlier[entry] = append(f.earlier[entry], file)
	}
	return f
}

// Close writes the end of the archive.
func (f *FeedbackWriter) Close() error { return f.zip.Close() }

// entryFor returns the name of a recipient's file or folder at the top of the archive.
func (f *FeedbackWriter) entryFor(to Recipient) string {
	if f.system == Moodle { // such as "Ada Lovelace_812345_assignfeedback_file_"
		return nameSeparators.ReplaceAllString(to.Name, " ") + "_" + to.Number + "_assignfeedback_file_"
	}
	return to.File
}

// Has reports whether the archive already has feedback for a recipient. The members of a group share theirs.
func (f *FeedbackWriter) Has(to Recipient) bool { return f.written[f.entryFor(to)] }

// Add adds a recipient's feedback as plain text and as an HTML page.
func (f *FeedbackWriter) Add(to Recipient, text, page []byte) error {
	entry := f.entryFor(to)
	f.written[entry] = true
	files := fstest.MapFS{
		"feedback.txt":  {Data: text, ModTime: zipEpoch},
		"feedback.html": {Data: page, ModTime: zipEpoch},
	}

	if f.system == Moodle {
		all := make(fstest.MapFS)
		for name, file := range files {
			all[entry+"/"+name] = file
		}
		return f.zip.AddFS(all)
	}

	// In Canvas, the student sees the feedback under the name of the submitted file, so the feedback for lab.zip must be
	// a zip too.
	if data, err := pack(entry, files); err != nil {
		return err
	} else if data != nil {
		text = data
	}
	return f.zip.AddFS(fstest.MapFS{entry: {Data: text, ModTime: zipEpoch}})
}

// Copy adds a recipient's feedback as the earlier archive has it. It writes the same bytes as Add did, without
// compressing them again.
func (f *FeedbackWriter) Copy(to Recipient) error {
	entry := f.entryFor(to)
	if f.earlier[entry] == nil {
		return fmt.Errorf("the earlier archive lacks %s", entry)
	}
	f.written[entry] = true
	for _, file := range f.earlier[entry] {
		if err := f.zip.Copy(file); err != nil {
			return err
		}
	}
	return nil
}

// zipEpoch is the earliest time that a zip can store. All files get this time, so that archives are reproducible.
var zipEpoch = time.Date(1980, 1, 1, 0, 0, 0, 0, time.UTC)

var nameSeparators = regexp.MustCompile(`[_/\\]+`)

var (
	zipName = regexp.MustCompile(`(?i)\.zip$`)
	tarName = regexp.MustCompile(`(?i)\.(tar|tar\.gz|tgz)$`)
)

// pack returns the files as a zip, tar or tar.gz, depending on the extension of the given name. For other extensions
// it returns nil.
func pack(name string, files fstest.MapFS) ([]byte, error) {
	var b bytes.Buffer
	var err error
	switch {
	case zipName.MatchString(name):
		z := zip.NewWriter(&b)
		err = cmp.Or(z.AddFS(files), z.Close())
	case tarName.MatchString(name):
		t := tar.NewWriter(&b)
		err = cmp.Or(t.AddFS(files), t.Close())
		if strings.EqualFold(path.Ext(name), ".tar") {
			break
		}
		plain := bytes.Clone(b.Bytes())
		b.Reset()
		z := gzip.NewWriter(&b)
		_, writeErr := z.Write(plain)
		err = cmp.Or(err, writeErr, z.Close())
	}
	return b.Bytes(), err
}
