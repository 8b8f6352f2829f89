package batch

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// The test isn't parallel, because it replaces Version.
func TestMemoComputesOnlyWhatItsFileLacks(t *testing.T) {
	file := filepath.Join(t.TempDir(), "memo")
	flipLastBit := func() {
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		data[len(data)-2] ^= 1
		writeFile(t, file, data)
	}

	for _, command := range []struct {
		name           string
		before         func()
		keys, computed []string
	}{
		{"the first command", func() {}, []string{"a", "b", "a"}, []string{"a", "b"}},
		{"a new key", func() {}, []string{"a", "c"}, []string{"c"}},
		{"a key that the last command didn't use", func() {}, []string{"a", "b"}, []string{"b"}},
		{"a damaged file", flipLastBit, []string{"a", "b"}, []string{"a", "b"}},
		{"another version", func() { useVersion(t, "v9") }, []string{"a"}, []string{"a"}},
	} {
		command.before()
		m := &memo{file: file}
		var computed []string
		for _, key := range command.keys {
			value, err := remember(m, key, func() (string, error) {
				computed = append(computed, key)
				return key + key, nil
			})
			if err != nil || value != key+key {
				t.Errorf("%s: the value of %s is %q (%v), expected %q", command.name, key, value, err, key+key)
			}
		}
		if diff := cmp.Diff(command.computed, computed); diff != "" {
			t.Errorf("%s: computed keys (-want +got):\n%s", command.name, diff)
		}
		if err := m.save(); err != nil {
			t.Fatal(err)
		}
	}
}

func TestEditedMemoChangesNoGrade(t *testing.T) {
	t.Parallel()
	c, dir, out := newStampedCourse(t)
	want, _ := c.grades()

	m := &memo{file: filepath.Join(out, "lab1", memoDir, "outlines")}
	m.load()
	for key, value := range m.entries {
		m.put(key, bytes.ReplaceAll(value, []byte(`"status":"passed"`), []byte(`"status":"failed"`)))
	}
	m.isDirty = true
	if err := m.save(); err != nil {
		t.Fatal(err)
	}

	if _, err := gradeCourse(dir, out, c.adjust); err == nil {
		t.Error("the run with the edited memo succeeded, expected an error")
	}
	outcome, err := gradeCourse(dir, out, c.adjust)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, pointsIn(outcome)); diff != "" || outcome.Labs[0].Changes != nil {
		t.Errorf("the next run lists %v, and has other grades (-want +got):\n%s", outcome.Labs[0].Changes, diff)
	}
}

// An autograder grades one student at a time, and may lack the folder with the starter code.
func TestSingleStudentNeedsNoStarterCode(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	writeFiles(t, dir, map[string]string{"ada.zip": string(submissionZip(t, "++++")), "grade.toml": "given = 'missing'\n"})
	if _, err := runCommand(t.TempDir(), filepath.Join(dir, "ada.zip"), filepath.Join(dir, "grade.toml")); err != nil {
		t.Error(err)
	}
}
