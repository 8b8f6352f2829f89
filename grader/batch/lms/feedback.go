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

// FeedbackSystems take feedback files for the whole class in one archive.
var FeedbackSystems = []System{Canvas, Moodle}

// FeedbackWriter writes such an archive.
type FeedbackWriter struct {
	system  System
	zip     *zip.Writer
	written map[string]bool // by name in the archive
}

// NewFeedbackWriter returns a writer for one of the FeedbackSystems. Close it at the end.
func NewFeedbackWriter(w io.Writer, system System) *FeedbackWriter {
	return &FeedbackWriter{system, zip.NewWriter(w), make(map[string]bool)}
}

// Close writes the end of the archive.
func (f *FeedbackWriter) Close() error { return f.zip.Close() }

// Add adds the feedback for a student: a text and, if it isn't nil, a page. submitted are the student's
// files in the download.
func (f *FeedbackWriter) Add(name, number string, submitted []File, text, page []byte) error {
	files := fstest.MapFS{"feedback.txt": {Data: text, ModTime: zipEpoch}}
	if page != nil {
		files["feedback.html"] = &fstest.MapFile{Data: page, ModTime: zipEpoch}
	}
	if f.system == Moodle { // in a folder such as Ada Lovelace_812345_assignfeedback_file_
		dir := nameSeparators.ReplaceAllString(name, " ") + "_" + number + "_assignfeedback_file_"
		if f.written[dir] { // a group has one folder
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
	// Canvas finds the student by the name that a submitted file has in the download, and shows the feedback
	// under the name that the student gave to the file. So both must have the same type.
	fileName := path.Base(slices.MinFunc(submitted, func(a, b File) int { return cmp.Compare(feedbackRank(a.Name), feedbackRank(b.Name)) }).Path)
	if f.written[fileName] { // a group has one file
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

// zipEpoch is the first time that a zip can store. The same feedback gives the same archive.
var zipEpoch = time.Date(1980, 1, 1, 0, 0, 0, 0, time.UTC)

var nameSeparators = regexp.MustCompile(`[_/\\]+`)

// feedbackRank orders submitted files by how well feedback can have the same type.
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

// pack returns files as an archive of the type that a name has, or nil if it is no archive's.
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

// moodleComment returns plain text as Moodle shows it unchanged. It is one line, and never a formula.
func moodleComment(text string) string {
	return commentStart + strings.ReplaceAll(html.EscapeString(strings.TrimSpace(text)), "\n", "<br>") + "</pre>"
}

// commentStart marks our comments in a worksheet.
const commentStart = `<pre class="raftlab">`

// isOurComment reports whether moodleComment has written a cell, and no teacher has added text around it.
func isOurComment(cell string) bool {
	marked := strings.HasPrefix(cell, commentStart) && strings.HasSuffix(cell, "</pre>") && !strings.Contains(cell, "\n")
	return marked || unmarkedComment.MatchString(cell)
}
