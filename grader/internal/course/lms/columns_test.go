package lms

import (
	"slices"
	"strings"
	"testing"
)

func TestUnusedColumns(t *testing.T) {
	const (
		canvas = "Student,ID,Section,Raft lab (77),Final Score"
		moodle = "Identifier,Full name,Status,Grade,Cut-off date"
	)
	for text, want := range map[string]string{
		"student,team,submitted,notes\nana,red,-,\nben,red,,-": "",
		"student,extension\nana,2026-10-05 23:59":              `"extension"`,
		"student,submited\nana,2026-10-05 23:59":               `"submited"`,
		"student,team,group,\nana,red,A,x":                     `"group" #4`,
		"student,section,Dropped\nana,A,yes":                   "",
		"student,Status,Notes,late\nana,left,ill,yes":          `"Status" "Notes" "late"`,

		canvas + ",Notes\nAna,812,A,,90,ill":                         "",
		canvas + ",team\nAna,812,A,,90,red":                          `"team"`,
		canvas + ",当前分数\nPoints Possible,,,50,,（只读）\nAna,812,A,,,90": "",
		moodle + "\nParticipant 5,Ana,No submission,,5 Oct 2026":     "",
		moodle + ",extended until\nParticipant 5,Ana,,,,5 Oct 2026":  `"extended until"`,
	} {
		_, cells, err := ReadTable([]byte(text))
		if err != nil {
			t.Fatalf("%q: %v", text, err)
		}
		if got := strings.Join(UnusedColumns(cells), " "); got != want {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
}

func TestStoredColumnsThatAreStandard(t *testing.T) {
	got := WithoutStandardColumns([]string{`"Department"`, `"Team name"`, "#4", `"Status"`, `"Lateness (H:M:S)"`}, nil)
	if want := []string{`"Team name"`, "#4"}; !slices.Equal(got, want) {
		t.Errorf("a roster: got %s, want %s", got, want)
	}

	book := parseGradeBook([]byte("Identifier,Grade,Online text,team\nParticipant 5,,Hello,red"))
	got = WithoutStandardColumns([]string{`"Online text"`, `"team"`}, book)
	if want := []string{`"team"`}; !slices.Equal(got, want) {
		t.Errorf("a worksheet: got %s, want %s", got, want)
	}
}
