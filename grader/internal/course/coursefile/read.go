package coursefile

import (
	"io"
	"os"

	"github.com/raftlab/raftlab/grader/internal/course/intake"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/textfile"
)

// maxSize is the largest course file in bytes. An exception for each of 3,000 students takes less than 1 MiB.
const maxSize = 4 << 20

// Read returns the text of a course file.
func Read(name string) (string, error) {
	fail := func(err error) (string, error) {
		return "", i18n.Errorf("cannot read the course file: %v", "无法读取课程文件：%v", intake.Cause(err))
	}
	f, err := os.Open(name)
	if err != nil {
		return fail(err)
	}
	defer f.Close()

	b, err := io.ReadAll(io.LimitReader(f, maxSize+1))
	if err != nil {
		return fail(err)
	}
	if len(b) > maxSize {
		return "", i18n.Errorf("the course file is larger than the limit of %d MiB", "课程文件超过了 %d MiB 的上限", maxSize>>20)
	}
	return Text(b)
}

// Text converts the bytes of a course file to text. The setting "encoding" doesn't apply, because TOML is always UTF-8.
func Text(b []byte) (string, error) {
	text, err := textfile.Decode(b)
	if err != nil {
		return "", i18n.Errorf("%v. Save the course file as UTF-8", "%v。请把课程文件另存为 UTF-8", err)
	}
	return textfile.Clean(text), nil
}
