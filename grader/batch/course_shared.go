package batch

// This file reads the course file of a lab together with the settings that it inherits from semester.toml.

import (
	"errors"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/internal/i18n"
)

// readSettingsFile calls decodeCourse for a file. The values can't be checked yet, because they may depend on the other
// file: a lab's deadline needs the semester's time zone, for example.
func readSettingsFile(name string) (c *Course, text []byte, err error) {
	data, err := readCourseFile(name)
	if err != nil {
		return nil, nil, err
	}
	c, text, err = decodeCourse(name, []byte(data))
	if err != nil {
		return nil, nil, err
	}
	if key := semester.CapitalizedSetting(c.rawSettings); key != "" {
		return nil, nil, &CourseError{File: name, Line: lineOf(text, key), Key: key, Msg: i18n.Sprintf(
			"in a course, settings are written in lowercase. Write %s", "课程里的设置名必须小写。请写成 %s", strings.ToLower(key))}
	}
	return c, text, nil
}

// readSharedSettings reads semester.toml.
func readSharedSettings(name string) (*Course, error) {
	c, text, err := readSettingsFile(name)
	if err != nil {
		return nil, err
	}
	if key := semester.MisplacedSetting(c.rawSettings); key != "" {
		return nil, &CourseError{File: name, Line: lineOf(text, key), Key: key, Msg: i18n.Sprintf(
			"this setting belongs to a single lab. Move it into that lab's %s",
			"这项设置只属于某一个实验。请把它移到该实验的 %s 里", semester.CourseFile)}
	}
	c.ofSemester = true
	return c, nil
}

// readCourseOfLab implements ReadCourseWithDue for a lab of a course. sharedFile is the path of semester.toml.
func readCourseOfLab(name, sharedFile string, due time.Time) (*Course, error) {
	shared, err := readSharedSettings(sharedFile)
	if err != nil {
		return nil, err
	}
	own, _, err := readSettingsFile(name)
	if err != nil {
		return nil, err
	}
	merged, err := semester.CourseText(name)
	if err != nil {
		return nil, &CourseError{File: name, Msg: i18n.Message(err)}
	}

	c, err := parseCourse(name, merged, due)
	if mistake, ok := errors.AsType[*CourseError](err); ok {
		// The instructor never sees the merged text, so point to the file and the line that have the value.
		if own.rawSettings.Text(mistake.Key) == "" && shared.rawSettings.Text(mistake.Key) != "" {
			mistake.File = sharedFile
			mistake.Msg = mistake.Msg.Add(i18n.Sprintf(" (for %s)", "（用于 %s）", name))
		}
		_, text, _ := readSettingsFile(mistake.File) // it was read without an error above
		mistake.Line = lineOf(text, mistake.Key)
	}
	if err != nil {
		return nil, err
	}

	c.ofSemester = true
	c.file = &ledger.Course{Source: absolutePath(name), Text: string(merged)}
	return c, nil
}
