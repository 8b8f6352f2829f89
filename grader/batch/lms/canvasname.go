package lms

import (
	"io/fs"
	"regexp"
	"strings"
)

var (
	// lovelaceada_LATE_812_9034_lab.zip: the user's number, then the file's. Names are
	// lowercase there, but may have underscores.
	canvasFile = regexp.MustCompile(`^([^A-Z ]+?)(_LATE)?_(\d+)_(\d+)_(.+)$`)
	canvasText = regexp.MustCompile(`^(.+?)(_LATE)?_(\d+)()_((?:text|link)\.html)$`)
	canvasAnon = regexp.MustCompile(`^(?:(LATE)_)?anon_([^_]+)_(\d+)_(.+)$`)

	// typedNumbers matches numbers that people put into a file's name, from the first number on.
	typedNumbers = regexp.MustCompile(`^(` + strings.Join([]string{
		`(\d+_)?0\d`,                       // Canvas writes no leading zeros
		`20\d\d_\d\d?_`,                    // 2026_10_12
		`\d\d?_\d\d?_(20\d\d|\d\d?)(\D|$)`, // 12_10_2026, 26_10_12
		`\d+_20\d\d_\d\d?_\d\d?(\D|$)`,     // a lab's or a student's number, then a date
		`20\d\d[01]\d[0-3]\d_\d{1,6}_`,     // 20261012_2359
		`6_(824|5840)_`,                    // the numbers of MIT's course
	}, "|") + `)`)
)

// canvasName is the name of a file in a download from Canvas.
type canvasName struct {
	student        string
	userID, fileID string // a text or a link has no fileID
	original       string // the student's name for the file
	late           bool
}

// parseCanvasName reports false for a name that doesn't have Canvas's form, such as ben_2026_10_01.zip.
func parseCanvasName(name string) (canvasName, bool) {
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

// sharedNumbers returns the numbers that different submissions in a folder have in common, such as 451_3 for
// cs_451_3_ana.zip and cs_451_3_ben.zip. They are not from Canvas, which gives each file another number.
func sharedNumbers(entries []fs.DirEntry) map[string]bool {
	shared := make(map[string]bool)
	seen := make(map[string]canvasName)
	for _, e := range entries {
		n, ok := parseCanvasName(e.Name())
		if !ok || isSystemFile(e.Name()) || !(e.IsDir() || isArchive(e.Name())) {
			continue
		}

		// The instructor may have unpacked an archive, or downloaded it twice.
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
