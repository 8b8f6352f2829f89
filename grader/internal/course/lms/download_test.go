package lms

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

// formatDownload lists the submissions and unused files of a download, one per line. A submission has the form
// "SYSTEM|ID|NAME|NUMBER|late|FILE|FILE...", in which fields can be empty.
func formatDownload(d *Download) string {
	var lines []string
	for _, s := range d.Submissions {
		line := fmt.Sprintf("%s|%s|%s|%s|", s.System, s.ID, s.Name, s.Number)
		if s.Late {
			line += "late"
		}
		for _, f := range s.Files {
			line += "|" + f.Name
		}
		lines = append(lines, line)
	}

	for _, u := range d.Unused {
		lines = append(lines, "unused "+u.Path+": "+u.Reason.En)
	}

	slices.Sort(lines)
	return strings.Join(lines, "\n")
}

// folder returns a file system with the given files. Each argument is "path" or "path=contents".
func folder(names ...string) fstest.MapFS {
	fsys := make(fstest.MapFS)
	for _, n := range names {
		name, data, _ := strings.Cut(n, "=")
		fsys[name] = &fstest.MapFile{Data: []byte(data)}
	}
	return fsys
}

// Read must recognize each learning management system by its file names. For example, Canvas names a file
// NAME_USERID_FILEID_ORIGINALNAME, and inserts LATE after the student's name if the file is late.
func TestRead(t *testing.T) {
	const metadata = gradescopeFile + `=
submission_71:
  :submitters:
  - :name: Ada Lovelace
    :sid: 812
    :email: ada@x.edu
  - :name: Bob Smith
    :sid: '813'
    :email: bob@x.edu
  :created_at: 2026-10-01 19:40:00.123456 Z
  :status: processed
submission_72:
  :submitters:
  - :name: Cy
    :sid: ''
    :email: cy@x.edu
  :created_at: 2026-10-01 12:40:00.123456000 -07:00
`

	for _, c := range []struct {
		name  string
		files []string
		want  string
	}{
		{"Canvas", []string{
			"lovelaceada_812_9034_lab.zip", "lovelaceada_812_9035_report.pdf", "smithbob_LATE_813_9036_raft.go", "smithbob_LATE_813_9037_node.go",
			"group_a_814_9038_lab.tar.gz", "李明_815_9039_实验_1_2.zip", "dora_816_text.html", "emil_817_9040_lab.zip", "emil_817_9041_lab-1.zip", "LATE_anon_x7Yz_9042_lab.zip",
			"fay_818_9043_lab.rar", "list.txt", ".DS_Store", "__MACOSX/x",
		}, `Canvas|anon_x7Yz|||late|lab.zip
Canvas|dora||816||text.html
Canvas|emil||817||lab-1.zip
Canvas|fay||818||lab.rar
Canvas|group_a||814||lab.tar.gz
Canvas|lovelaceada||812||lab.zip|report.pdf
Canvas|smithbob||813|late|raft.go|node.go
Canvas|李明||815||实验_1_2.zip
unused dora_816_text.html: neither Go code nor an archive
unused emil_817_9040_lab.zip: the student submitted again later
unused list.txt: it doesn't belong to any student
unused lovelaceada_812_9035_report.pdf: neither Go code nor an archive`},
		{"Moodle", []string{
			"Ada Lovelace_812345_assignsubmission_file/lab.zip", "Ada Lovelace_812345_assignsubmission_file/notes.txt", "Bob Smith_812346_assignsubmission_file_/raft/raft.go",
			"Cy_812347_assignsubmission_file_lab.zip", "Dora_812348_assignsubmission_onlinetext/onlinetext.html", "Dora_812348_assignsubmission_file/raft.go",
			"Dora_812348_assignsubmission_file/old.zip",
		}, `Moodle|Ada Lovelace|Ada Lovelace|812345||lab.zip|notes.txt
Moodle|Bob Smith|Bob Smith|812346||raft
Moodle|Cy|Cy|812347||lab.zip
Moodle|Dora|Dora|812348||old.zip|raft.go|onlinetext.html
unused Ada Lovelace_812345_assignsubmission_file/notes.txt: neither Go code nor an archive
unused Dora_812348_assignsubmission_file/old.zip: there are Go files next to it, so it was not opened
unused Dora_812348_assignsubmission_onlinetext/onlinetext.html: neither Go code nor an archive`},
		{"Gradescope, in a folder", []string{
			"assignment_5_export/" + metadata, "assignment_5_export/submission_71/raft.go", "assignment_5_export/submission_72/raft.go",
		}, `Gradescope|Ada Lovelace|Ada Lovelace|812||.
Gradescope|Bob Smith|Bob Smith|813||.
Gradescope|Cy|Cy|||.`},
		{"Blackboard", []string{
			"Raft lab_ada_attempt_2026-10-01-21-40-00.txt", "Raft lab_ada_attempt_2026-10-01-21-40-00_lab.zip",
			"Raft lab_ada_attempt_2026-10-02-08-00-00.txt", "Raft lab_ada_attempt_2026-10-02-08-00-00_lab.zip", "Raft lab_bob_attempt_2026-10-02-08-00-00.txt",
		}, `Blackboard|ada||ada||lab.zip
Blackboard|bob||bob|
unused Raft lab_ada_attempt_2026-10-01-21-40-00_lab.zip: the student submitted again later`},
		{"GitHub Classroom", []string{"raft-ada/.git/HEAD", "raft-ada/raft.go", "raft-bob/.git/HEAD"}, `GitHub Classroom|ada||ada||.
GitHub Classroom|bob||bob||.`},
		{"Classroom 50", []string{"os-raft_submissions_2026_10_01_T_21_40_00/os-raft-ada/.git/HEAD", "os-raft_submissions_2026_10_01_T_21_40_00/scores.csv"},
			`GitHub Classroom|ada||ada||.
unused os-raft_submissions_2026_10_01_T_21_40_00/scores.csv: it doesn't belong to any student`},
		{"mixed", []string{"ada/raft.go", "bob.zip", "cy_1_2_lab.zip", "Dora_3_assignsubmission_file_lab.zip", "hans.7z"}, `Canvas|cy||1||lab.zip
Moodle|Dora|Dora|3||lab.zip
|ada||||.
|bob||||bob.zip
|hans||||hans.7z`},
	} {
		d, err := Read(folder(c.files...), "raft-submissions")
		if err != nil {
			t.Fatal(err)
		}

		if got := formatDownload(d); got != c.want {
			t.Errorf("%s:\n%s\nexpected\n%s", c.name, got, c.want)
		}
		if strings.HasPrefix(c.name, "Gradescope") && (d.Submissions[0].Submitted.IsZero() || d.Submissions[2].Submitted.UTC().Hour() != 19) {
			t.Errorf("submitted at %v and %v", d.Submissions[0].Submitted, d.Submissions[2].Submitted)
		}
	}
}

// IsClass must distinguish the archive of a whole class from one student's project. The expected value is the folder
// with the class's submissions, or "" for a single project.
func TestIsClass(t *testing.T) {
	for _, c := range []struct {
		files []string
		want  string
	}{
		{[]string{"a_1_2_lab.zip"}, "."},
		{[]string{"all/a_1_2_lab.zip"}, "."},
		{[]string{"ada.zip", "bob.rar"}, "."},
		{[]string{"all/ada/raft.go", "all/bob/lab/raft/raft.go"}, "all"},
		{[]string{"ada/go.mod", "ada/kvsrv/kvsrv.go", "bob/lab/kvsrv/kvsrv.go"}, "."},
		{[]string{"src/kvraft/server.go", "src/shardkv/server.go", "src/kvsrv/rpc/rpc.go", "src/kvraft/rsm/rsm.go"}, ""},
		{[]string{"kvsrv/cmd/main.go", "kvsrv/server.go", "lock/cmd/main.go"}, ""},
		{[]string{"lab.zip"}, ""},
		{[]string{"raft/raft.go", "kv/kv.go"}, ""},
		{[]string{"go.mod", "raft/raft.go", "old/raft.go"}, ""},
		{[]string{"6.5840/src/raft1/raft.go", "6.5840/src/kvraft1/server.go", "6.5840/Makefile"}, ""},
	} {
		if got, _ := IsClass(folder(c.files...)); got != c.want {
			t.Errorf("%v: %q, expected %q", c.files, got, c.want)
		}
	}
}

func TestBlackboardUsersWithUnderscores(t *testing.T) {
	d, err := Read(folder(
		"Lab_2_ada_l_attempt_2026-10-01-21-40-00.txt=Name: Ada Lovelace (ada_l)\n", "Lab_2_ada_l_attempt_2026-10-01-21-40-00_lab.zip",
		"Lab_2_bob_l_attempt_2026-10-02-09-05-00.txt=Name: Bob (Rob) Li (bob_l)\n", "Lab_2_bob_l_attempt_2026-10-02-09-05-00_lab.zip",
	), "")
	const want = "Blackboard|ada_l|Ada Lovelace|ada_l||lab.zip\nBlackboard|bob_l|Bob (Rob) Li|bob_l||lab.zip"
	if err != nil || formatDownload(d) != want {
		t.Errorf("%v\n%s\nexpected\n%s", err, formatDownload(d), want)
	}
}

func TestOnlyNamesFromCanvasHaveAUserID(t *testing.T) {
	for name, want := range map[string]string{
		"ben_2026_10_01.zip":                  "",
		"ben_2026_10_12_lab.tar.gz":           "",
		"ben_12_10_2026.zip":                  "",
		"ben_26_10_12_lab.zip":                "",
		"ben_03_1_lab.zip":                    "",
		"ben_lab_3_2026_10_12.zip":            "",
		"ben_20261012_2359_lab.zip":           "",
		"ben_6_5840_lab3.zip":                 "",
		"Ben Birch_451_3_lab.zip":             "",
		"birchben_2026_9034_lab.zip":          "2026",
		"birchben_812_9034_2026_10_01.zip":    "812",
		"birchben_20261012_190340021_A B.zip": "20261012",
	} {
		if got := Single(name).Number; got != want {
			t.Errorf("%s has the user ID %q, want %q", name, got, want)
		}
	}
}
