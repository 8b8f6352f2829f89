package semester

import (
	"os"
	"path/filepath"
)

// OtherCourseFiles returns the course files of the labs next to the lab in labDir, which must be an absolute path. It
// includes the labs that are set aside.
func OtherCourseFiles(labDir string) (names []string, err error) {
	course := filepath.Dir(labDir)
	entries, err := os.ReadDir(course)
	for _, e := range entries {
		if name := filepath.Join(course, e.Name(), CourseFile); e.Name() != filepath.Base(labDir) && exists(name) {
			names = append(names, name)
		}
	}
	return names, err
}
