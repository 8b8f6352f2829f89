package lms

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"io"
	"slices"
	"testing"
)

// unzip returns the contents of the files in a zip, by name.
func unzip(t *testing.T, b []byte) map[string]string {
	t.Helper()
	z, err := zip.NewReader(bytes.NewReader(b), int64(len(b)))
	if err != nil {
		t.Fatal(err)
	}

	all := make(map[string]string)
	for _, f := range z.File {
		if f.FileInfo().IsDir() {
			continue
		}
		r, err := f.Open()
		if err != nil {
			t.Fatal(err)
		}
		data, err := io.ReadAll(r)
		if err != nil {
			t.Fatal(err)
		}
		all[f.Name] = string(data)
	}
	return all
}

// Moodle parses the name of each feedback folder. The number between the first two underscores identifies the student,
// and the next two words give the kind of file. It never deletes a file, so a student without a replay gets a page too.
func TestFeedbackForMoodle(t *testing.T) {
	var b bytes.Buffer
	w := NewFeedbackWriter(&b, Moodle)
	for _, err := range []error{
		w.Add("Ada Lovelace", "9812", nil, []byte("well <done>"), nil),
		w.Add("Bob_7_Smith/..", "9813", nil, []byte("two leaders"), []byte("<html>")),
		w.Close(),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}

	got := unzip(t, b.Bytes())
	for name, want := range map[string]string{
		"Ada Lovelace_9812_assignfeedback_file_/feedback.txt":    "well <done>",
		"Ada Lovelace_9812_assignfeedback_file_/feedback.html":   "<!doctype html><meta charset=\"utf-8\"><pre>well &lt;done&gt;</pre>\n",
		"Bob 7 Smith .._9813_assignfeedback_file_/feedback.txt":  "two leaders",
		"Bob 7 Smith .._9813_assignfeedback_file_/feedback.html": "<html>",
	} {
		if got[name] != want {
			t.Errorf("%s: %q, expected %q", name, got[name], want)
		}
	}
	if len(got) != 4 {
		t.Error(got)
	}
}

// For Canvas, the feedback must have the name of a submitted file. It must also have that file's format, or the
// student couldn't open it.
func TestFeedbackForCanvas(t *testing.T) {
	var b bytes.Buffer
	w := NewFeedbackWriter(&b, Canvas)
	add := func(names ...string) {
		t.Helper()
		var submitted []File
		for _, n := range names {
			submitted = append(submitted, File{Path: "class/" + n, Name: canvasFile.FindStringSubmatch(n)[5]})
		}
		if err := w.Add("", "", submitted, []byte("text"), []byte("page")); err != nil {
			t.Fatal(err)
		}
	}

	// Canvas names each file STUDENT[_LATE]_USERID_FILEID_ORIGINALNAME.
	add("lovelaceada_812_9033_report.pdf", "lovelaceada_812_9034_lab.zip")
	add("smithbob_LATE_813_9035_raft.go")
	add("lichen_814_9036_lab.tar.gz")
	add("group1_815_9037_lab.zip")
	add("group1_815_9037_lab.zip") // the same file again, for the group's second member
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}

	got := unzip(t, b.Bytes())
	if len(got) != 4 || got["smithbob_LATE_813_9035_raft.go"] != "text" {
		t.Errorf("%q", got)
	}
	if in := unzip(t, []byte(got["lovelaceada_812_9034_lab.zip"])); in["feedback.txt"] != "text" || in["feedback.html"] != "page" {
		t.Error(in)
	}

	z, err := gzip.NewReader(bytes.NewReader([]byte(got["lichen_814_9036_lab.tar.gz"])))
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for r := tar.NewReader(z); ; {
		h, err := r.Next()
		if err == io.EOF {
			break
		}
		if err != nil {
			t.Fatal(err)
		}
		names = append(names, h.Name)
	}
	if !slices.Equal(names, []string{"feedback.html", "feedback.txt"}) {
		t.Error(names)
	}
}
