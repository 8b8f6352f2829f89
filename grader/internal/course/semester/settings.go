package semester

// This file adds the settings in semester.toml to the course file of a lab.

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/pelletier/go-toml/v2"

	"github.com/raftlab/raftlab/grader/internal/course/coursefile"
)

// labSettings make sense only for a single lab. For example, an exception with points = 0 in semester.toml would take a
// student's points in all labs.
var labSettings = []string{"lab", "parts", "assignment", "given", "due", "deadlines", "points", "students"}

// SharedSettingsOf returns the path of the semester.toml that applies to a course file, or "" if there is none.
func SharedSettingsOf(courseFile string) string {
	if filepath.Base(courseFile) != CourseFile {
		return ""
	}
	course := CourseOfLab(filepath.Dir(courseFile))
	if course == "" {
		return ""
	}
	return filepath.Join(course, SettingsFile)
}

// MisplacedSetting returns the first key in the settings of semester.toml that belongs into a lab's file, or "".
func MisplacedSetting(shared coursefile.Settings) string {
	i := slices.IndexFunc(labSettings, func(key string) bool { return shared[key] != nil })
	if i < 0 {
		return ""
	}
	return labSettings[i]
}

// CapitalizedSetting returns the first key of a setting that has a capital letter, or "". The decoder of course files
// ignores case, but MisplacedSetting and CourseText compare keys exactly, so the files of a course must use lowercase.
func CapitalizedSetting(settings coursefile.Settings) string {
	for _, key := range slices.Sorted(maps.Keys(settings)) {
		if key != strings.ToLower(key) {
			return key
		}
		// The keys in a table such as [students] are names. Those tables are never merged.
		inner, _ := settings[key].(map[string]any)
		if found := CapitalizedSetting(inner); found != "" && !slices.Contains(labSettings, key) {
			return key + "." + found
		}
	}
	return ""
}

// CourseText returns the text of a course file. If the file belongs to a lab of a course, the result is a course
// file that also has the shared settings, and so works anywhere.
func CourseText(courseFile string) ([]byte, error) {
	sharedFile := SharedSettingsOf(courseFile)
	if sharedFile == "" {
		text, err := coursefile.Read(courseFile)
		return []byte(text), err
	}
	shared, err := readSettings(sharedFile)
	if err != nil {
		return nil, err
	}
	own, err := readSettings(courseFile)
	if err != nil {
		return nil, err
	}

	// A lab's title names its assignment in Canvas, so a shared title would send all grades to one column.
	delete(shared, "title")
	return toml.Marshal(merge(shared, own))
}

// merge returns the union of two TOML tables. Where both set a value, that of `own` counts.
func merge(shared, own map[string]any) map[string]any {
	all := make(map[string]any)
	maps.Copy(all, shared)
	for key, value := range own {
		sharedTable, _ := all[key].(map[string]any)
		if ownTable, ok := value.(map[string]any); ok {
			value = merge(sharedTable, ownTable)
		}
		all[key] = value
	}
	return all
}

func readSettings(file string) (coursefile.Settings, error) {
	text, err := coursefile.Read(file)
	if err != nil {
		return nil, err
	}
	return coursefile.Decode(text)
}
