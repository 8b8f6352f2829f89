package lms

import (
	"cmp"
	"strings"
	"testing"
)

func TestGradeBooks(t *testing.T) {
	const canvas = "\ufeffStudent,ID,SIS User ID,SIS Login ID,Section,Homework 1 (70),Raft lab (77),Final Score\n" +
		"    Points Possible,,,,,10,50,(read only)\n" +
		"\"Lovelace, Ada\",812,s1,ada,A,9,,90\n\"Smith, Bob\",813,s2,bob,A,8,3,80\n\"Student, Test\",814,,,A,,,\n"
	const moodle = "Identifier,\"Full name\",\"Email address\",Status,Grade,\"Maximum Grade\",\"Grade can be changed\",\"Last modified (grade)\"\n" +
		"\"Participant 9812\",\"Ada Lovelace\",ada@x.edu,\"Submitted for grading - \",,100.00,Yes,-\n" +
		"\"Participant 9813\",\"Bob Smith\",bob@x.edu,\"No submission - \",,100.00,Yes,-\n"

	for _, c := range []struct {
		name, book string
		titles     []string
		want       string
	}{
		{"the column of this lab, scaled to 50 points; no other column", canvas, []string{"", "raft"}, `Student,ID,SIS User ID,SIS Login ID,Section,Raft lab (77)
Points Possible,,,,,50
"Lovelace, Ada",812,s1,ada,A,48.41
`},
		{"semicolons, which Moodle doesn't read", strings.ReplaceAll(moodle, ",", ";"), nil, `Identifier,Full name,Email address,Grade,Maximum Grade,Grade can be changed,Last modified (grade)
Participant 9812,Ada Lovelace,ada@x.edu,96.82,100,Yes,-
`},
	} {
		g := parseGradeBook([]byte(c.book))
		if g == nil {
			t.Fatalf("%s: not recognised", c.name)
		}
		people := g.People()
		if len(people) != 2 || people[0].Number[len(people[0].Number)-3:] != "812" {
			t.Fatalf("%s: %+v", c.name, people)
		}

		// Ada gets 96.82 of 100 points. Bob's grade is nil, so he gets no row.
		got, err := fill(g, c.titles, []*Points{{96.82, 100}, nil})
		if err != nil || string(got) != c.want {
			t.Errorf("%s: %v\n%s\nexpected\n%s", c.name, err, got, c.want)
		}
	}

	_, err := fill(parseGradeBook([]byte(canvas)), []string{"kv"}, make([]*Points, 2))
	if err == nil || !strings.Contains(err.Error(), "The grade book has: Homework 1 (70), Raft lab (77). Write") {
		t.Error(err)
	}

	if parseGradeBook([]byte("student,path\nada,x\n")) != nil {
		t.Error("a class list was taken for a grade book")
	}
}

// Filling in the grades must keep a cell with "N/A", but overwrite "#N/A". Canvas exports "N/A" if the assignment
// doesn't apply to the student (lib/gradebook_exporter.rb in https://github.com/instructure/canvas-lms, at commit
// 0140a2ef). "#N/A" is just a failed lookup in a spreadsheet.
func TestOnlyAFailedLookupIsNoGrade(t *testing.T) {
	g := parseGradeBook([]byte("Student,ID,Section,Raft (77)\nPoints Possible,,,100\nAda,812,A,N/A\nBob,813,A,#N/A\n"))
	out, err := fill(g, []string{"raft"}, []*Points{{90, 100}, {80, 100}})
	if err != nil || !strings.HasSuffix(string(out), ",100\nBob,813,A,80\n") {
		t.Errorf("%v\n%s", err, out)
	}
}

func TestPlaceholdersIdentifyNobody(t *testing.T) {
	g := parseGradeBook([]byte("Identifier,Full name,ID number,Email address,Group,Grade\nParticipant 5,Ada,-,#N/A,-,\n"))
	if p := g.People()[0]; p.Email+p.Group+p.Names[0] != "" {
		t.Errorf("%+v", p)
	}
}

// parseGradeBook returns nil if the file is not a grade book.
func parseGradeBook(b []byte) *GradeBook {
	g, _, _ := ReadTable(b)
	return g
}

// fill returns an upload that replaces old grades. The points are in the order of g.People(), and nil keeps a grade.
func fill(g *GradeBook, titles []string, points []*Points) ([]byte, error) {
	grades := make([]*Grade, len(points))
	for i, p := range points {
		if p != nil {
			grades[i] = &Grade{Points: *p, Replace: true}
		}
	}

	u, err := g.Upload(cmp.Or(g.Assignments().Mentioning(titles...), g.Ungraded()), grades)
	if err != nil {
		return nil, err
	}
	return u.CSV, nil
}
