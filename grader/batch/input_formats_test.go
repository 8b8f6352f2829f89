package batch

import (
	"reflect"
	"regexp"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/unicode/norm"

	"github.com/raftlab/raftlab/grader/internal/course/lms"
)

// textForms convert a text to the encodings and line endings that instructors' files come in.
var textForms = map[string]func(string) string{
	"as it is":            func(s string) string { return s },
	"UTF-8 with a mark":   func(s string) string { return "\ufeff" + s },
	"UTF-16":              encoded(unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String),
	"UTF-16, big-endian":  encoded(unicode.UTF16(unicode.BigEndian, unicode.UseBOM).NewEncoder().String),
	"Windows line ends":   func(s string) string { return strings.ReplaceAll(s, "\n", "\r\n") },
	"old Mac line ends":   func(s string) string { return strings.ReplaceAll(s, "\n", "\r") },
	"no last line end":    func(s string) string { return strings.TrimSuffix(s, "\n") },
	"copied from a chat":  func(s string) string { return "```\n" + s + "```\n" },
	"accents from macOS":  norm.NFD.String,
	"no-break spaces":     func(s string) string { return strings.ReplaceAll(s, " ", "\u00a0") },
	"blank lines below":   func(s string) string { return s + "\n\n" },
	"a NUL after a value": func(s string) string { return strings.Replace(s, "Ada", "Ada\x00", 1) },
}

func encoded(f func(string) (string, error)) func(string) string {
	return func(s string) string {
		out, err := f(s)
		if err != nil {
			panic(err)
		}
		return out
	}
}

// tableForms convert a CSV table to the dialects that instructors' files come in. The input must contain no quotation
// marks, and commas only between cells.
var tableForms = map[string]func(string) string{
	"semicolons":            func(s string) string { return strings.ReplaceAll(s, ",", ";") },
	"semicolons and commas": func(s string) string { return decimal.ReplaceAllString(strings.ReplaceAll(s, ",", ";"), "$1,$2") },
	"tabs":                  func(s string) string { return strings.ReplaceAll(s, ",", "\t") },
	"a line for Excel":      func(s string) string { return "sep=;\n" + strings.ReplaceAll(s, ",", ";") },
	"all in quotes": func(s string) string {
		return eachLine(s, func(l string) string { return `"` + strings.ReplaceAll(l, ",", `","`) + `"` })
	},
	"a space after commas": func(s string) string { return strings.ReplaceAll(s, ",", ", ") },
	"a title":              func(s string) string { return "Distributed systems, autumn\n\n" + s },
	"export details":       func(s string) string { return "# Exported: 2026-10-02\n# By: Grace Hopper\n" + s },
	"blank rows":           func(s string) string { return strings.Replace(s, "\n", "\n,,,\n", 2) + ",,,\n,,,\n" },
	"a total":              func(s string) string { return s + "Total,,,\n" },
	"an empty column":      func(s string) string { return eachLine(s, func(l string) string { return l + "," }) },
	"one more column":      func(s string) string { return eachLine(s, func(l string) string { return l + ",x" }) },
	"columns reversed": func(s string) string {
		return eachLine(s, func(l string) string {
			cells := strings.Split(l, ",")
			for i := range len(cells) / 2 {
				cells[i], cells[len(cells)-1-i] = cells[len(cells)-1-i], cells[i]
			}
			return strings.Join(cells, ",")
		})
	},
	"header in capitals": func(s string) string {
		head, rest, _ := strings.Cut(s, "\n")
		return strings.ToUpper(head) + "\n" + rest
	},
	"numbers from pandas": func(s string) string { return cellNumber.ReplaceAllString(s, "${1}8$2.0,") },
	"numbers from Excel":  func(s string) string { return cellNumber.ReplaceAllString(s, "${1}8.${2}E+02,") },
}

var (
	decimal    = regexp.MustCompile(`(\d)\.(\d)`)
	cellNumber = regexp.MustCompile(`(?m)(^|,)8(1\d),`) // a cell with a student number, such as 812
)

func eachLine(s string, f func(string) string) string {
	lines := strings.Split(strings.TrimSuffix(s, "\n"), "\n")
	for i, l := range lines {
		lines[i] = f(l)
	}
	return strings.Join(lines, "\n") + "\n"
}

// Canvas's grade book, Moodle's grading worksheet, a roster and a course file each parse to the same value in every
// encoding and CSV dialect.
func TestForms(t *testing.T) {
	// upload parses a grade book, fills in made-up grades, and returns the CSV file that an instructor would upload.
	upload := func(b []byte) (any, error) {
		g, _, err := lms.ReadTable(b)
		if err != nil || g == nil {
			return nil, err
		}
		grades := make([]*lms.Grade, len(g.People()))
		for i := range grades {
			grades[i] = &lms.Grade{Points: lms.Points{Points: 90 - float64(i), Max: 100}}
		}
		u, err := g.Upload("raft", grades)
		if err != nil {
			return nil, err
		}
		return strings.ToLower(string(u.CSV)), nil // the dialect "header in capitals" changes the assignment's name
	}

	for _, c := range []struct {
		name, text string
		read       func([]byte) (any, error)
		forms      map[string]func(string) string
	}{
		{"Canvas", "Student,ID,SIS User ID,Section,Raft lab (77)\n    Points Possible,,,,50.50\nChloé Müller,812,s1,A,\nAda Lovelace,813,s2,A,41.25\nBob Smith,814,s3,B,EX\n", upload, tableForms},
		{"Moodle", "Identifier,Full name,Grade,Maximum Grade,Last modified (grade)\nParticipant 812,Chloé Müller,,50.50,-\nParticipant 813,Ada Lovelace,41.25,50.50,-\n", upload, tableForms},
		{"class list", "student,name,email,submitted\nchloe,Chloé Müller,c@example.org,2026-10-01T21:40:00+02:00\nada,Ada Lovelace,a@example.org,\n812,Bob Smith,b@example.org,\n", func(b []byte) (any, error) {
			return parseRoster(strings.NewReader(string(b)), ".")
		}, tableForms},
		{"course file", "title = \"Systèmes, Ada\"\ndue = 2026-10-01T23:59:00+02:00\n\n[late]\nper_day = 10\n", func(b []byte) (any, error) {
			return ParseCourse("grade.toml", b)
		}, nil},
	} {
		want, err := c.read([]byte(c.text))
		if err != nil || want == nil {
			t.Fatalf("%s: %v, %v", c.name, want, err)
		}
		for _, forms := range []map[string]func(string) string{textForms, c.forms} {
			for form, save := range forms {
				got, err := c.read([]byte(save(c.text)))
				if err != nil || !reflect.DeepEqual(got, want) {
					t.Errorf("%s, %s: %v\n%v\nexpected\n%v", c.name, form, err, got, want)
				}
			}
		}
	}
}
