package main

// This file lists the instructors' commands, and creates the classes that they grade.

import (
	"archive/zip"
	"bytes"
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/raftlab/raftlab/internal/dev/corpus"
)

const (
	labsInCourse = 4
	downloads    = 3 // each has a new attempt of every student
)

func classInputs(students int) []input {
	c := &class{students: students, latest: make(map[int]string)}
	const course = "batch course"
	const single = "batch course/lab1/week3/submissions.zip export.csv --lab raft --out results"
	return []input{{
		name:    fmt.Sprint("batch/", students),
		create:  c.createBatch,
		opening: &command{"all reports, once", c.storeGradings, single, 0},
		commands: []command{
			{"nothing new", nil, single, 0},
			{"--explain", nil, "batch --out results --explain " + c.id(1), 0},
		},
	}, {
		name:    fmt.Sprint("course/", students),
		create:  c.createCourse,
		opening: &command{"all reports, once", nil, course, 0},
		commands: []command{
			{"nothing new", nil, course, 0},
			{"one extension", c.extend, course, 0},
			{"one late submission, without its tests", c.submitLate, course, 0},
			{"--explain", nil, course + " --explain " + c.id(1), 0},
		},
	}}
}

// A class has students who hand in variants of our Raft through Canvas. Every third student has a bug, and every tenth
// is late with the last attempt.
type class struct {
	students int
	samples  samples        // those of the first build, which a course keeps after an upgrade
	latest   map[int]string // the hash of each student's last submission
}

// id returns the ID of the nth student, which is also the student's name. Canvas drops the digits of a name.
func (c *class) id(n int) string {
	return fmt.Sprintf("kim%c%c%c", 'a'+n/26/26%26, 'a'+n/26%26, 'a'+n%26)
}

func (c *class) program(n int) string {
	if n%3 == 0 {
		return buggyProgram
	}
	return correctProgram
}

func (c *class) createCourse(w *workspace) error { return c.create(w, labsInCourse) }

// createBatch creates one lab of a course, whose last download is then graded as an ordinary batch.
func (c *class) createBatch(w *workspace) error { return c.create(w, 1) }

func (c *class) create(w *workspace, labs int) (err error) {
	c.samples, err = gradeSampleCourse(w)
	if err != nil {
		return err
	}

	roster := "student,name,canvas_user_id\n"
	export := "Student,ID,SIS Login ID,Section"
	for lab := 1; lab <= labs; lab++ {
		export += fmt.Sprintf(",Lab %d (3%[1]d)", lab)
	}
	export += "\nPoints Possible,,," + strings.Repeat(",100", labs) + "\n"
	for n := range c.students {
		roster += fmt.Sprintf("%s,%[1]s,%d\n", c.id(n), canvasID(n))
		export += fmt.Sprintf("%s,%d,%[1]s,A", c.id(n), canvasID(n)) + strings.Repeat(",", labs) + "\n"
	}
	const settings = "time_zone = 'UTC'\nlate = {per_day = 10, free_days = 3}\n"
	err = cmp.Or(w.write("course/roster.csv", []byte(roster)), w.write("course/semester.toml", []byte(settings)),
		w.write("export.csv", []byte(export)), w.write("course/canvas-export.csv", []byte(export)))
	for lab := 1; lab <= labs && err == nil; lab++ {
		err = c.createLab(w, lab)
	}
	return err
}

func canvasID(student int) int { return 10_000 + student }

// createLab writes a lab that is due on the tenth day of the month with the lab's number.
func (c *class) createLab(w *workspace, lab int) error {
	dir := fmt.Sprint("course/lab", lab)
	settings := fmt.Sprintf("lab = 'raft'\nassignment = 'Lab %d'\ndue = 2026-%02[1]d-10T17:00:00\n", lab)
	everyone := make([]int, c.students)
	for n := range everyone {
		everyone[n] = n
	}

	tests := os.DirFS(filepath.Join(w.dir, "sample/lab/.gradings/labs"))
	err := cmp.Or(w.write(dir+"/grade.toml", []byte(settings)), os.CopyFS(filepath.Join(w.dir, dir, ".gradings/labs"), tests))
	for week := 1; week <= downloads && err == nil; week++ {
		err = c.download(w, lab, week, everyone)
	}
	return err
}

// download writes a download with a new attempt of each given student, and stores the gradings of these attempts.
func (c *class) download(w *workspace, lab, week int, students []int) error {
	var archive bytes.Buffer
	z := zip.NewWriter(&archive)
	times := "student,submitted\n"
	for _, n := range students {
		number := (100*lab+week)*c.students + n // differs for all attempts in the course
		files, err := corpus.Variant(testdata(c.program(n)), number)
		if err != nil {
			return err
		}
		upload, hash, err := pack(files)
		if err != nil {
			return err
		}

		day, late := week, ""
		if week > downloads || (week == downloads && n%10 == 0) {
			day, late = 8+week, "LATE_"
		}
		times += fmt.Sprintf("%s,2026-%02d-%02d 09:00\n", c.id(n), lab, day)
		entry, err := z.Create(fmt.Sprintf("%s_%s%d_%d_lab.zip", c.id(n), late, canvasID(n), number))
		if err != nil {
			return err
		}
		entry.Write(upload) // writing to a buffer can't fail
		c.latest[n] = hash
		if err := c.samples[c.program(n)].storeAs(w, fmt.Sprintf("course/lab%d/.gradings", lab), hash); err != nil {
			return err
		}
	}

	dir := fmt.Sprintf("course/lab%d/week%d/", lab, week)
	return cmp.Or(z.Close(), w.write(dir+"submissions.zip", archive.Bytes()), w.write(dir+"times.csv", []byte(times)))
}

// extend grants an extension in the first lab. The student keeps a free late day, which reaches all later labs.
func (c *class) extend(w *workspace, round int) error {
	const name = "course/lab1/grade.toml"
	settings, err := os.ReadFile(filepath.Join(w.dir, name))
	if err != nil {
		return err
	}
	const exception = "[students.%s]\ndue = 2026-01-14T17:00:00\nreason = 'ill'\n"
	return w.write(name, fmt.Appendf(settings, exception, c.id(10*round%c.students)))
}

// submitLate adds a download with one late attempt to the first lab.
func (c *class) submitLate(w *workspace, round int) error {
	return c.download(w, 1, downloads+1+round, []int{1 + round})
}

// storeGradings creates a results folder for the ordinary batch that has nothing but the gradings. A new batch
// reuses only the gradings of its own build, so each build grades the samples itself.
func (c *class) storeGradings(w *workspace, _ int) error {
	own, err := gradeSampleBatch(w)
	if err != nil {
		return err
	}
	for n, hash := range c.latest {
		if err := own[c.program(n)].storeAs(w, "results", hash); err != nil {
			return err
		}
	}
	return nil
}
