package safewrite

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
)

var errFault = errors.New("injected fault")

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// enter makes the current folder a new one with the given files.
func enter(t *testing.T, files map[string]string) {
	t.Chdir(t.TempDir())
	for name, text := range files {
		must(t, os.WriteFile(name, []byte(text), 0o666))
	}
}

// contents returns all files below the current folder. A folder's name ends with a slash.
func contents(t *testing.T) map[string]string {
	all := make(map[string]string)
	must(t, fs.WalkDir(os.DirFS("."), ".", func(name string, e fs.DirEntry, err error) error {
		switch {
		case err != nil || name == ".":
		case e.IsDir():
			all[name+"/"] = ""
		default:
			var b []byte
			b, err = os.ReadFile(name)
			all[name] = string(b)
		}
		return err
	}))
	return all
}

func checkContents(t *testing.T, want map[string]string) {
	t.Helper()
	if diff := cmp.Diff(want, contents(t)); diff != "" {
		t.Fatalf("the folder (-want +got):\n%s", diff)
	}
}

// failAt returns a Writer whose nth operation fails.
func failAt(n int) Writer {
	return Writer{Fault: func() error {
		if n--; n == 0 {
			return errFault
		}
		return nil
	}}
}

func TestApplyMakesAllEditsOrNone(t *testing.T) {
	before := map[string]string{"put": "old", "updated": "old", "deleted": "old"}
	enter(t, before)
	edits := []Edit{
		Put("put", []byte("new")), Add("a/b/added", []byte("new")), Delete("deleted"),
		Update("updated", []byte("old"), []byte("new")), Update("a/created", nil, []byte("new")),
	}

	n := 1
	for ; ; n++ {
		err := failAt(n).Apply(edits...)
		if err == nil {
			break
		}
		if !errors.Is(err, errFault) || strings.Contains(err.Error(), ".writing") {
			t.Fatalf("fault %d: got the error %q, want the fault and the name of the real file", n, err)
		}
		checkContents(t, before)
	}

	if n <= len(edits) {
		t.Errorf("only %d operations could fail", n-1)
	}
	checkContents(t, map[string]string{
		"put": "new", "updated": "new", "a/": "", "a/b/": "", "a/b/added": "new", "a/created": "new",
	})
}

// A process can be killed while it writes. It must not have created a folder by then.
func TestNothingIsVisibleUntilAllIsWritten(t *testing.T) {
	enter(t, nil)
	last := Edit{name: "lab/last", perm: 0o666, write: func(io.Writer) error {
		for name := range contents(t) {
			if !strings.HasPrefix(name, ".") {
				t.Errorf("%s is visible", name)
			}
		}
		return nil
	}}
	must(t, Writer{}.Apply(Add("lab/raft/first", nil), last))
}

func TestAnEditKeepsWorkThatItHasNotSeen(t *testing.T) {
	for name, edit := range map[string]Edit{
		"add":                      Add("mine", []byte("new")),
		"update":                   Update("mine", []byte("old"), []byte("new")),
		"update of a missing file": Update("mine", nil, []byte("new")),
	} {
		t.Run(name, func(t *testing.T) {
			before := map[string]string{"mine": "just saved", "other": "old"}
			enter(t, before)
			if err := (Writer{}).Apply(Put("other", []byte("new")), edit); err == nil {
				t.Error("the edit succeeded")
			}
			checkContents(t, before)
		})
	}
}

func TestAFailedCallbackKeepsTheFile(t *testing.T) {
	before := map[string]string{"grades.json": "old"}
	enter(t, before)
	err := Create("grades.json", func(w io.Writer) error {
		io.WriteString(w, "half")
		return errFault
	})
	if err != errFault {
		t.Errorf("got the error %v, want that of the callback", err)
	}
	checkContents(t, before)
}

func TestWriteFileCreatesNoFolder(t *testing.T) {
	enter(t, nil)
	if err := (Writer{}).WriteFile(filepath.Join("typo", "run.html"), nil, 0o666); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("got the error %v, want a missing folder", err)
	}
	checkContents(t, map[string]string{})
}

func TestAppend(t *testing.T) {
	enter(t, nil)
	must(t, Writer{}.Append("summary", []byte("one ")))
	must(t, Writer{}.Append("summary", []byte("two")))

	halfway := Writer{Fault: func() error {
		must(t, os.WriteFile("summary", []byte("one two thr"), 0o666))
		return errFault
	}}
	if err := halfway.Append("summary", []byte(" three")); !errors.Is(err, errFault) {
		t.Errorf("got the error %v, want the fault", err)
	}
	checkContents(t, map[string]string{"summary": "one two"})
}

func TestRetry(t *testing.T) {
	errBusy := errors.New("in use")
	for _, tc := range []struct {
		name       string
		busy       time.Duration // how long the file is in use
		then, want error
	}{
		{"a scanner lets go", patience / 2, nil, nil},
		{"the file stays open", time.Hour, nil, errBusy},
		{"another error", 0, errFault, errFault},
	} {
		synctest.Test(t, func(t *testing.T) {
			start := time.Now()
			err := retry(func(err error) bool { return err == errBusy }, func() error {
				if time.Since(start) < tc.busy {
					return errBusy
				}
				return tc.then
			})
			limit := min(2*tc.busy, patience)
			if waited := time.Since(start); err != tc.want || waited > limit {
				t.Errorf("%s: got %v after %v, want %v within %v", tc.name, err, waited, tc.want, limit)
			}
		})
	}
}

func TestADerivedFileIsNotFlushed(t *testing.T) {
	operations := func(isDerived bool) (n int) {
		e := Put(filepath.Join(t.TempDir(), "report"), []byte("text"))
		e.isDerived = isDerived
		if err := (Writer{Fault: func() error { n++; return nil }}).Apply(e); err != nil {
			t.Fatal(err)
		}
		return n
	}
	if derived, other := operations(true), operations(false); derived != other-1 {
		t.Errorf("a derived file takes %d operations and another file %d, expected one fewer", derived, other)
	}
}
