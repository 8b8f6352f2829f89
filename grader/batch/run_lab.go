package batch

import (
	"archive/zip"
	"bytes"
	"cmp"
	"maps"
	"os"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim/limits"
	"github.com/raftlab/raftlab/labs"
)

// maxLab limits the size in bytes of the zipped lab that is sent to each grading process.
const maxLab = 16 << 20

// OpenLab opens a built-in lab by its name, or a custom lab by its folder. For a results folder, it opens the lab that
// the results were graded with. "" means the Raft lab.
func OpenLab(name string) (*grader.Lab, error) {
	if _, ok := labs.Named(cmp.Or(name, labs.Names[0])); ok {
		return grader.OpenLab(cmp.Or(name, labs.Names[0]))
	}
	if info, err := os.Stat(name); err != nil || !info.IsDir() {
		return nil, i18n.Errorf(
			"%s: expected a folder with a lab.star file, found none",
			"%s：应为含有 lab.star 的文件夹，但没有找到", name)
	}
	if m, err := ReadStore(name).Manifest(); err == nil {
		return ReadStore(name).Lab(m.LabHash)
	}
	return grader.ReadLab(os.DirFS(name))
}

// packLab returns a zip archive with the files that this or a later release needs to run the lab's tests.
func packLab(lab *grader.Lab) ([]byte, error) {
	files, err := lab.KeepFiles()
	if err != nil {
		return nil, err
	}

	var buf bytes.Buffer
	z := zip.NewWriter(&buf)
	sizes := make(limits.Usage)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		sizes[name] = int64(len(files[name]))
		w, err := z.Create(name)
		if err == nil {
			_, err = w.Write(files[name])
		}
		if err != nil {
			return nil, err
		}
		if buf.Len() > maxLab {
			return nil, i18n.Errorf("the zipped files of the lab %s have more than %s, the limit. Most of that is in %s",
				"实验 %s 的文件压缩后超过 %s 的上限，大部分在 %s 里", lab.Name, limits.Size(maxLab), sizes.Most())
		}
	}

	if err := z.Close(); err != nil {
		return nil, err
	}
	return buf.Bytes(), nil
}
