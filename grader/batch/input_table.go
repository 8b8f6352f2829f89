package batch

// This file reads the file of a roster or a grade book.

import (
	"errors"
	"io"

	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/grader/internal/course/table"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/textfile"
)

// readTable is like lms.ReadTable for a file. The setting "encoding" applies only if the file is not in UTF-8 or
// UTF-16, because a course with one roster from Excel still gets UTF-8 from its LMS, and from our own late-days.csv.
func (c *Course) readTable(r io.Reader) (*lms.GradeBook, *table.Table, error) {
	b, err := io.ReadAll(io.LimitReader(r, table.MaxSize+1))
	if err != nil {
		return nil, nil, err
	}
	book, t, err := lms.ReadTable(b)
	if _, ok := errors.AsType[*textfile.EncodingError](err); !ok {
		return book, t, err
	}

	if c.Encoding == "" {
		where := i18n.New("the course file", "课程文件")
		if c.ofSemester {
			where = i18n.Verbatim(semester.SettingsFile)
		}
		return nil, nil, i18n.Errorf(
			`%v. Or name the file's encoding at the top of %s, such as encoding = "windows-1252" or encoding = "gbk"`,
			`%v。也可以在 %s 的开头写明文件的编码，例如 encoding = "gbk" 或 encoding = "windows-1252"`, err, where)
	}

	fallback, err := c.tableEncoding()
	if err != nil {
		return nil, nil, err
	}
	text, err := textfile.DecodeAs(b, fallback)
	if err != nil {
		return nil, nil, i18n.Errorf(
			`%v, or in the course's encoding %q. Save the file as "CSV UTF-8", or correct that setting`,
			`%v，也不是课程设置的编码 %q。请把文件另存为“CSV UTF-8”，或改正这项设置`, err, c.Encoding)
	}
	return lms.ReadTable([]byte(text))
}
