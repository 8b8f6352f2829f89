package lms

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"errors"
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
// and the next two words give the kind of file.
func TestFeedbackForMoodle(t *testing.T) {
	var b bytes.Buffer
	w := NewFeedbackWriter(&b, Moodle, nil)
	for _, err := range []error{
		w.Add(Recipient{Name: "Ada Lovelace", Number: "9812"}, []byte("well <done>"), []byte("<p>")),
		w.Add(Recipient{Name: "Bob_7_Smith/..", Number: "9813"}, []byte("two leaders"), []byte("<html>")),
		w.Close(),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}

	got := unzip(t, b.Bytes())
	for name, want := range map[string]string{
		"Ada Lovelace_9812_assignfeedback_file_/feedback.txt":    "well <done>",
		"Ada Lovelace_9812_assignfeedback_file_/feedback.html":   "<p>",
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
	w := NewFeedbackWriter(&b, Canvas, nil)
	// Canvas names each file STUDENT[_LATE]_USERID_FILEID_ORIGINALNAME.
	for _, name := range []string{
		"lovelaceada_812_9034_lab.zip", "smithbob_LATE_813_9035_raft.go", "lichen_814_9036_lab.tar.gz", "group1_815_9037_lab.zip",
	} {
		if err := w.Add(Recipient{File: name}, []byte("text"), []byte("page")); err != nil {
			t.Fatal(err)
		}
	}
	if !w.Has(Recipient{Name: "second member", File: "group1_815_9037_lab.zip"}) {
		t.Error("a group's second member would get the same file again")
	}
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

func TestCopiedFeedbackHasTheSameBytes(t *testing.T) {
	ada := Recipient{Name: "Ada Lövelace", Number: "812", File: "lovelaceada_812_9034_lab.zip"}
	bob := Recipient{Name: "Bob", Number: "813", File: "bob_813_9035_raft.go"}
	page := bytes.Repeat([]byte("<p>"), 1000)

	for _, system := range FeedbackSystems {
		var added, copied bytes.Buffer
		w := NewFeedbackWriter(&added, system, nil)
		if err := errors.Join(w.Add(ada, []byte("a"), page), w.Add(bob, []byte("b"), page), w.Close()); err != nil {
			t.Fatal(err)
		}

		earlier, err := zip.NewReader(bytes.NewReader(added.Bytes()), int64(added.Len()))
		if err != nil {
			t.Fatal(err)
		}
		w = NewFeedbackWriter(&copied, system, earlier.File)
		if err := errors.Join(w.Copy(ada), w.Add(bob, []byte("b"), page), w.Close()); err != nil {
			t.Fatal(err)
		}
		if !bytes.Equal(added.Bytes(), copied.Bytes()) {
			t.Errorf("%s: the archive with a copied entry differs from the original", system)
		}
	}
}
