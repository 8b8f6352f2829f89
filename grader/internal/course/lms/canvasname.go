package lms

import (
	"io/fs"
	"regexp"
	"strings"
)

// This file recognizes the names that Canvas gives to the files in a download, and tells them apart from similar names
// that people typed.

var (
	// canvasFile matches a name such as lovelaceada_LATE_812_9034_lab.zip, where 812 is the user ID and 9034 the file
	// ID. The student's name is lowercase, and may contain underscores.
	canvasFile = regexp.MustCompile(`^([^A-Z ]+?)(_LATE)?_(\d+)_(\d+)_(.+)$`)
	// canvasText matches the file for a submitted text or link. That name has no file ID, so an empty capture group
	// keeps the group numbers the same as in canvasFile.
	canvasText = regexp.MustCompile(`^(.+?)(_LATE)?_(\d+)()_((?:text|link)\.html)$`)
	// canvasAnon matches a file of an anonymously graded assignment.
	canvasAnon = regexp.MustCompile(`^(?:(LATE)_)?anon_([^_]+)_(\d+)_(.+)$`)

	// typedNumbers matches numbers that a person typed, such as dates, and that could be mistaken for Canvas's IDs.
	// Its input starts where Canvas would put the user ID: for ben_2026_10_01.zip, the input is "2026_10_01.zip".
	typedNumbers = regexp.MustCompile(`^(` + strings.Join([]string{
		`(\d+_)?0\d`,                       // Canvas writes no leading zeros
		`20\d\d_\d\d?_`,                    // 2026_10_12
		`\d\d?_\d\d?_(20\d\d|\d\d?)(\D|$)`, // 12_10_2026, 26_10_12
		`\d+_20\d\d_\d\d?_\d\d?(\D|$)`,     // a lab's or a student's number, then a date
		`20\d\d[01]\d[0-3]\d_\d{1,6}_`,     // 20261012_2359
		`6_(824|5840)_`,                    // the numbers of MIT's course
	}, "|") + `)`)
)

// A canvasName is the parsed name of a file in a download from Canvas.
type canvasName struct {
	student        string
	userID, fileID string // a text or a link has no fileID
	original       string // the file name that the student uploaded
	late           bool
}

// parseCanvasName splits a file name into its parts. It returns false if the name is not from Canvas, such as
// ben_2026_10_01.zip.
func parseCanvasName(name string) (canvasName, bool) {
	if !strings.Contains(name, "_") {
		return canvasName{}, false
	}

	m := canvasFile.FindStringSubmatch(name)
	if m == nil {
		m = canvasText.FindStringSubmatch(name)
	}
	if m == nil {
		return canvasName{}, false
	}

	n := canvasName{student: m[1], late: m[2] != "", userID: m[3], fileID: m[4], original: m[5]}
	return n, n.late || !typedNumbers.MatchString(strings.Join(m[3:], "_"))
}

func (n canvasName) numbers() string { return n.userID + "_" + n.fileID }

// sharedNumbers returns the pairs of numbers that appear in several different submissions of a folder, such as 451_3
// for cs_451_3_ana.zip and cs_451_3_ben.zip. Such files are not from Canvas, whose file IDs are unique.
func sharedNumbers(entries []fs.DirEntry) map[string]bool {
	shared := make(map[string]bool)
	seen := make(map[string]canvasName)
	for _, e := range entries {
		n, ok := parseCanvasName(e.Name())
		if !ok || isSystemFile(e.Name()) || !(e.IsDir() || isArchive(e.Name())) {
			continue
		}

		// Copies of one submission don't count as different. The instructor may have unpacked an archive, or
		// downloaded it twice.
		n.original = copySuffix.ReplaceAllString(stem(n.original), "")
		n.late = false
		if other, ok := seen[n.numbers()]; ok && other != n {
			shared[n.numbers()] = true
		}
		seen[n.numbers()] = n
	}
	return shared
}

// copySuffix matches the end of names such as "lab (1)", "lab 2" and "lab-1".
var copySuffix = regexp.MustCompile(`( ?\(\d+\)|[ -]\d)$`)
