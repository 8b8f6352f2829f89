package lms

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"cmp"
	"compress/gzip"
	"html"
	"io"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing/fstest"
	"time"
)

// FeedbackSystems lists the systems that can import the feedback for a whole class from one zip archive.
var FeedbackSystems = []System{Canvas, Moodle}

// A FeedbackWriter writes a zip archive with each student's feedback, for upload to Canvas or Moodle.
type FeedbackWriter struct {
	system  System
	zip     *zip.Writer
	written map[string]bool // the files and folders that are already in the archive
}

// NewFeedbackWriter returns a writer for one of the FeedbackSystems. Close it at the end.
func NewFeedbackWriter(w io.Writer, system System) *FeedbackWriter {
	return &FeedbackWriter{system, zip.NewWriter(w), make(map[string]bool)}
}

// Close writes the end of the archive.
func (f *FeedbackWriter) Close() error { return f.zip.Close() }

// Add adds a student's feedback as plain text and as an HTML page, which may be nil. Moodle identifies the student by
// name and number. Canvas identifies the student by the names of the submitted files.
func (f *FeedbackWriter) Add(name, number string, submitted []File, text, page []byte) error {
	// Moodle never deletes a feedback file, so overwrite the replay of a failure that the student has fixed since.
	if page == nil && f.system == Moodle {
		page = []byte(`<!doctype html><meta charset="utf-8"><pre>` + html.EscapeString(string(text)) + "</pre>\n")
	}
	files := fstest.MapFS{"feedback.txt": {Data: text, ModTime: zipEpoch}}
	if page != nil {
		files["feedback.html"] = &fstest.MapFile{Data: page, ModTime: zipEpoch}
	}

	// Moodle expects a folder such as "Ada Lovelace_812345_assignfeedback_file_".
	if f.system == Moodle {
		dir := nameSeparators.ReplaceAllString(name, " ") + "_" + number + "_assignfeedback_file_"
		if f.written[dir] { // the members of a group share one folder
			return nil
		}
		f.written[dir] = true

		all := make(fstest.MapFS)
		for name, file := range files {
			all[dir+"/"+name] = file
		}
		return f.zip.AddFS(all)
	}

	if len(submitted) == 0 {
		return nil
	}
	// For Canvas, the feedback must have the same name as one of the student's files in the download. The student then
	// sees it under the original file name, so the feedback for lab.zip must be a zip too.
	best := slices.MinFunc(submitted, func(a, b File) int {
		return cmp.Compare(feedbackRank(a.Name), feedbackRank(b.Name))
	})
	fileName := path.Base(best.Path)
	if f.written[fileName] { // the members of a group share one file
		return nil
	}
	f.written[fileName] = true

	if data, err := pack(fileName, files); err != nil {
		return err
	} else if data != nil {
		text = data
	}
	return f.zip.AddFS(fstest.MapFS{fileName: {Data: text, ModTime: zipEpoch}})
}

// zipEpoch is the earliest time that a zip can store. All files get this time, so that archives are reproducible.
var zipEpoch = time.Date(1980, 1, 1, 0, 0, 0, 0, time.UTC)

var nameSeparators = regexp.MustCompile(`[_/\\]+`)

// feedbackRank rates a submitted file's name for reuse as the name of the feedback file. Lower is better. Archives are
// best, because they can hold both the text and the HTML page.
func feedbackRank(name string) int {
	switch {
	case zipName.MatchString(name):
		return 0
	case tarName.MatchString(name):
		return 1
	case isCode(name):
		return 2
	}
	return 3
}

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
