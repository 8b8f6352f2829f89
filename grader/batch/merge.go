package batch

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/raftlab/raftlab/grader/batch/internal/disk"
	"github.com/raftlab/raftlab/grader/i18n"
)

// Merge adds the facts and records of other results folders, and returns how many records were new. The
// folders can come from different versions of grade, but must have the same tests and settings. Final
// records with the same key must be equal, because the same input always has the same verdict.
func Merge(s *Store, dirs []string) (int, error) {
	s, unlock, err := s.Lock(context.Background(), nil)
	if err != nil {
		return 0, err
	}
	defer unlock()
	f, err := s.open(&Course{})
	if err != nil {
		return 0, err
	}
	if len(dirs) == 0 && f.spec == nil {
		return 0, i18n.Errorf("name at least one results folder to merge", "请至少给出一个要合并的结果文件夹")
	}
	n, log, spec, first := 0, f.log, f.spec, s.dir
	for _, dir := range dirs {
		// Its files never change, and a fact is written after its code. So reading needs no lock.
		other, err := ReadStore(dir).openGraded(&Course{})
		if err != nil {
			return n, err
		}
		if spec == nil {
			spec, first = other.spec, dir
		}
		if a, b := spec.settings(), other.spec.settings(); a.Key("") != b.Key("") {
			return n, i18n.Errorf(
				"%s was graded in another way than the other folders. Different: %s. Grade it again with the tests of the others: grade batch SUBMISSIONS --out %s --lab %s --regrade=accept",
				"%s 的评分方式与其他文件夹不同。不同之处：%s。请使用其他文件夹的测试重新评分：grade batch SUBMISSIONS --out %s --lab %s --regrade=accept",
				dir, i18n.Join(a.changes(&b), i18n.New(", ", "、")), dir, first)
		}
		taken, err := s.take(other.store)
		if n += taken; err != nil {
			return n, err
		}
		if log, err = log.Union(other.log, other.store.factsDir()); err != nil {
			return n, err
		}
	}
	if err := log.Save(s.factsDir()); err != nil {
		return n, err
	}
	if f, err = s.derive(log, s.courseOrNone()); err != nil {
		return n, err
	}
	return n, f.save()
}

// take copies the files of another results folder.
func (s *Store) take(from *Store) (int, error) {
	n := 0
	for _, kind := range []string{"submissions", "traces", "costs", "labs", "records"} { // records last: see Put
		dir := filepath.Join(from.dir, kind)
		entries, err := os.ReadDir(dir)
		if errors.Is(err, fs.ErrNotExist) {
			continue // earlier releases keep no labs
		}
		if err != nil {
			return n, err
		}
		for _, e := range entries {
			key, ext, _ := strings.Cut(e.Name(), ".")
			if !isKey(key) || !e.Type().IsRegular() {
				continue
			}
			b, err := os.ReadFile(filepath.Join(dir, e.Name()))
			if err != nil {
				return n, err
			}
			to := s.path(kind, key, "."+ext)
			if kind == "records" {
				theirs, err := ParseRecord(b)
				if err != nil || theirs.Key != key {
					continue // half written: it counts as none
				}
				if ours := s.Record(key); ours != nil && ours.Verdict.Final() {
					// Attempts that can't be read share a key, although their reasons may differ.
					if theirs.Verdict.Final() && ours.Verdict != Unreadable && ours.Verdict != TooBig && !bytes.Equal(ours.JSON(), theirs.JSON()) {
						return n, i18n.Errorf(
							"the records of %s in %s and %s contradict each other. Run grade batch verify on both",
							"%s 在 %s 和 %s 中的记录互相矛盾。请对两者运行 grade batch verify", key, s.dir, from.dir)
					}
					continue
				}
				n++
			} else if _, err := os.Stat(to); err == nil {
				continue
			}
			if err := disk.Write(to, b); err != nil {
				return n, err
			}
		}
	}
	return n, nil
}
