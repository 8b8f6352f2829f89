package batch

// This file keeps a lab's gradings in the course. As in an ordinary results folder, a grading stays until the instructor
// accepts a regrade. So a new clone grades nothing again, and an upgrade can't change a finished lab.
//
// The folder .gradings is laid out like a Store, and each run copies it into the lab's results:
//
//	records/KEY.json   the result of each grading, with its settings and its seed
//	traces/KEY.json    the first failing run, for the student's replay
//	labs/HASH.zip      the tests, which later submissions get too
//
// It has no index, so Git can merge the gradings that two assistants add. The files aren't compressed, so Git can store
// their differences. Interviews are left out, because they would double the size.

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/safewrite"
	"github.com/raftlab/raftlab/internal/shell"
)

// storedFiles returns the files of the lab's stored gradings, as in "records/KEY.json". It skips other files, such as
// those that an editor or a file manager leaves behind.
func (l *labRun) storedFiles() []string {
	names, _ := fs.Glob(os.DirFS(l.path(semester.GradingsDir)), "*/*") // the pattern is valid
	extensions := map[string]string{"records": ".json", "traces": ".json", "labs": ".zip"}
	return slices.DeleteFunc(names, func(name string) bool {
		return !isKey(keyInName(name)) || path.Ext(name) != extensions[path.Dir(name)]
	})
}

// storedKeys returns the keys of the lab's stored gradings.
func (l *labRun) storedKeys() (keys []string) {
	for _, name := range l.storedFiles() {
		if path.Dir(name) == "records" {
			keys = append(keys, keyInName(name))
		}
	}
	return keys
}

// storedTests returns the tests of the lab's stored gradings, or nil if it has none that load.
func (l *labRun) storedTests() *grader.Lab {
	if l.storedKeys() == nil && l.history.hasGradingsInResults() {
		return l.testsInResults()
	}
	if l.storedKeys() == nil {
		return nil // the gradings were deleted, so the next grading is a first one
	}
	for _, name := range l.storedFiles() {
		if path.Dir(name) == "labs" {
			tests, _ := ReadStore(l.path(semester.GradingsDir)).Lab(keyInName(name)) // readGradings reports any damage
			return tests
		}
	}
	return nil
}

func keyInName(name string) string { return strings.TrimSuffix(path.Base(name), path.Ext(name)) }

// readGradings copies the stored gradings into the lab's results, and lists them in l.kept. If a submission has run, it
// also sets l.batch.old.spec to the settings of that grading.
func (l *labRun) readGradings() error {
	var copies errgroup.Group
	copies.SetLimit(runtime.GOMAXPROCS(0))
	for _, name := range l.storedFiles() {
		copies.Go(func() error { return l.restore(name) })
	}
	if err := copies.Wait(); err != nil {
		return asInputError(err)
	}

	l.keep(l.storedKeys())
	if l.history.hasGradingsInResults() {
		l.keepGradingsInResults()
	}
	return nil
}

// restore checks one file of the stored gradings, and copies it into the lab's results.
func (l *labRun) restore(name string) error {
	from, to := filepath.Join(l.path(semester.GradingsDir), name), filepath.Join(l.store.dir, name)
	kind, key := path.Dir(name), keyInName(name)

	// Skip the checksum and the copying if neither the stored file nor its copy has changed since the last run.
	checksum, err := l.store.cache.inspect("grading", []string{from, to}, func() (string, error) {
		checksum, err := l.copyGrading(kind, from, to)
		if err != nil || kind != "labs" {
			return checksum, err
		}
		if _, err := l.store.Lab(key); err != nil { // an archive has no checksum, but its tests must have the hash
			return "", l.errDamagedGrading(from, err)
		}
		return key, nil
	})
	if err == nil && kind == "records" && l.store.outlineOf(key, checksum) == nil {
		return l.errDamagedGrading(from, i18n.Errorf("it is not the grading with this key", "它不是这个键对应的评分记录"))
	}
	return err
}

// copyGrading copies a file in the folder `kind` of the stored gradings. It checks and returns the file's checksum.
func (l *labRun) copyGrading(kind, from, to string) (checksum string, err error) {
	buffer := fileBuffers.Get().(*bytes.Buffer)
	defer fileBuffers.Put(buffer)

	data, err := readInto(buffer, from)
	if err == nil && kind != "labs" {
		data, checksum, err = withoutChecksum(data)
	}
	switch {
	case err != nil:
		return "", l.errDamagedGrading(from, err)
	case kind != "traces":
		return checksum, safewrite.Write(to, data)
	case l.batch.o.Player:
		return checksum, safewrite.WriteOnce(to, data) // an existing file also has the interview
	}
	return checksum, nil
}

func (l *labRun) errDamagedGrading(name string, cause error) error {
	return i18n.Errorf(
		"%s is damaged or was edited: %v. Restore it from Git or a backup. Otherwise delete it, and regrade the lab: %s. "+
			"To change a grade, set the student's points in %s",
		"%s 已损坏或被改动过：%v。请从 Git 或备份中恢复；否则请删除它，再为这个实验重新评分：%s。"+
			"要修改成绩，请在 %s 里设置该学生的 points",
		name, cause, l.regradeCommand(), l.path(semester.CourseFile))
}

// keep adds the gradings with the given keys to l.kept, unless their submissions already have one. It skips a grading
// that the next run must repeat, and a rejected upload, which every run reads again.
func (l *labRun) keep(keys []string) {
	for _, key := range keys {
		r := l.store.outline(key)
		if r == nil || l.kept[r.Submission] != "" || l.batch.submissions[r.Submission] != nil {
			continue
		}
		if r.Verdict.Final() || r.Unrecognized {
			l.kept[r.Submission] = key
		}
		// Until a submission has run, perhaps because of a mistake in the lab, the settings may change freely.
		if r.Result != nil && l.batch.old.spec == nil {
			l.batch.old.spec = &r.Spec
		}
	}
}

// checkMixedGradings returns an error if the stored gradings have different settings, and so treat students differently.
func (l *labRun) checkMixedGradings() error {
	b := l.batch
	for _, key := range append(l.storedKeys(), slices.Sorted(maps.Values(l.kept))...) {
		spec := l.store.outline(key).Spec.settings()
		if changes := spec.changes(new(l.spec.settings())); changes != nil && b.keepResults {
			return i18n.Errorf("the gradings in %s differ in %v, perhaps after a merge. To grade everyone in the same way: %s",
				"%s 里的评分记录在这些方面不一致（可能是合并造成的）：%v。要用同样的方式为所有人评分：%s",
				l.path(semester.GradingsDir), i18n.Join(changes, comma), l.regradeCommand())
		}
	}
	return nil
}

// checkLostGradings returns an error if a recorded grade has lost its grading, and this run would replace that with one
// of other versions or settings.
func (l *labRun) checkLostGradings() error {
	b := l.batch
	for submission, key := range l.history.gradings() {
		_, isPresent := b.submissions[submission]
		// Grading is deterministic, so a lost grading can be repeated if its key is still the same.
		if isPresent && l.kept[submission] == "" && key != b.spec.Key(submission) {
			return i18n.Errorf(
				"%s has grades whose gradings are missing, and can't be repeated with the current versions, settings and seed. "+
					"%v. To grade the lab again instead: %s",
				"%s 里有些成绩缺少评分记录，而且用现在的版本、设置和种子无法重现。%v。也可以重新为这个实验评分：%s",
				l.path(semester.HistoryFile), l.howToRestore(key), l.regradeCommand())
		}
	}
	return nil
}

// checkSuccessors returns an error if an accepted regrade would delete a grading, and has no result to replace it.
func (l *labRun) checkSuccessors() error {
	if l.batch.o.Regrade != AcceptRegrade {
		return nil
	}
	for _, old := range l.storedKeys() {
		submission := l.store.outline(old).Submission
		if key := l.keys[submission]; key != "" && l.kept[submission] == "" {
			return l.inputError(i18n.Errorf(
				"the regrade was not accepted, because it gives no result for a submission that has one: %v. "+
					"To see who is affected: %s",
				"没有采用重新评分的结果，因为有一份已评过的提交这次没有结果：%v。要查看哪些学生受到影响：%s",
				l.store.outline(key).Reason, l.regradeCommand()))
		}
	}
	return nil
}

// regradeCommand returns the command that previews a regrade of this lab alone.
func (l *labRun) regradeCommand() string {
	return fmt.Sprintf("grade batch %s --out %s --regrade", l.store.withExport(l.files.Dir), shell.Quote(l.semester.o.Store.dir))
}

// writeGradings makes the stored gradings equal to l.kept, and reports whether that changed a file.
func (l *labRun) writeGradings() (changed bool, err error) {
	stored := l.storedFiles()
	var wanted []string
	for _, key := range l.kept {
		wanted = append(wanted, "records/"+key+".json", "traces/"+key+".json", "labs/"+l.spec.Hash+".zip")
	}
	slices.Sort(wanted)
	wanted = slices.Compact(wanted)

	for _, name := range wanted {
		// A regrade can give another result under the same key, if the first one depended on the machine.
		if _, exists := slices.BinarySearch(stored, name); exists && !l.isRegraded() {
			continue
		}
		data, err := l.storedForm(name)
		if err != nil {
			return changed, err
		} else if data == nil {
			continue
		}
		wrote, err := keptFile{filepath.Join(l.path(semester.GradingsDir), name), data}.write()
		if err != nil {
			return changed, err
		}
		changed = changed || wrote
	}

	// The old gradings go last, when all their successors are stored.
	for _, name := range stored {
		if _, isWanted := slices.BinarySearch(wanted, name); !isWanted {
			changed = true
			err = cmp.Or(err, safewrite.Remove(filepath.Join(l.path(semester.GradingsDir), name)))
		}
	}
	return changed, err
}

// maxStoredTrace limits the bytes of a trace that the course stores. A rare trace with large snapshots would otherwise
// take more room in Git than twenty gradings.
const maxStoredTrace = 1 << 20

// storedForm returns a file of the lab's results in the form in which the course stores it. It returns nil for a trace
// that is too large, or whose grading has no failing run.
func (l *labRun) storedForm(name string) ([]byte, error) {
	if path.Dir(name) == "traces" {
		// The trace file of a passing submission has only the interview, which isn't stored. It is large, so don't parse it.
		if !l.store.outline(keyInName(name)).hasFailure() {
			return nil, nil
		}
		t := l.store.readTrace(keyInName(name))
		if t == nil || t.Trace == nil {
			return nil, nil
		}
		t.Interview = nil
		data, err := withChecksum(indentedJSON(t))
		if len(data) > maxStoredTrace {
			return nil, nil
		}
		return data, err
	}

	data, err := os.ReadFile(filepath.Join(l.store.dir, name))
	if err != nil || path.Dir(name) == "labs" {
		return data, err
	}
	return withChecksum(data)
}

// checksumField is the first field of a stored JSON object. It has the hash of the object without that field. It reveals
// damage and careless edits. Only "grade batch verify" can reveal a forgery.
const checksumField = `{"sha256":"`

// withChecksum returns a JSON object on one line, with checksumField.
func withChecksum(object []byte) ([]byte, error) {
	var line bytes.Buffer
	if err := json.Compact(&line, object); err != nil {
		return nil, err
	}
	return fmt.Appendf(nil, "%s%s\",%s\n", checksumField, ledger.Hash(line.Bytes()), line.Bytes()[1:]), nil
}

// withoutChecksum is the inverse of withChecksum, and overwrites its argument. It returns an error if the checksum is
// wrong.
func withoutChecksum(data []byte) (object []byte, checksum string, err error) {
	data = bytes.TrimSpace(data) // Git may have changed the line ending
	field, _, found := bytes.Cut(data, []byte(`",`))
	if found {
		object = data[len(field)+1:]
		object[0] = '{' // replaces the comma
		checksum = ledger.Hash(object)
	}
	if !found || string(field) != checksumField+checksum {
		return nil, "", i18n.Errorf("its checksum doesn't match", "校验和不符")
	}
	return object, checksum, nil
}

// fileBuffers has the buffers for reading stored gradings. A new clone reads all of them, which is 500 MB for 300 students.
var fileBuffers = sync.Pool{New: func() any { return new(bytes.Buffer) }}

// readInto is like os.ReadFile, but reuses the memory of a buffer.
func readInto(buffer *bytes.Buffer, name string) ([]byte, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	buffer.Reset()
	_, err = buffer.ReadFrom(f)
	return buffer.Bytes(), err
}
