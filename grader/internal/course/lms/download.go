package lms

import (
	"cmp"
	"io"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/raftlab/raftlab/grader/internal/course/table"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/textfile"
)

// This file splits a download, the folder or archive with a whole class's work, into submissions. Each file's name
// reveals the student, and whether the file comes from Canvas, Moodle or another system.

// A System is the learning management system that a file comes from.
type System string

const (
	Canvas     System = "Canvas"
	Moodle     System = "Moodle"
	Gradescope System = "Gradescope"
	Blackboard System = "Blackboard"
	Classroom  System = "GitHub Classroom"
	Plain      System = "" // one folder or archive for each student
)

// A Submission is the files that one student or group handed in.
type Submission struct {
	System   System
	Identity        // its ID is the student's or group's name in the file names
	Number   string // identifies the student in the system; "" if unknown
	// Late means that the system marked the submission as late.
	Late      bool
	Submitted time.Time // zero unless the download gives the time with a time zone
	LocalTime string    // the submission time if its zone is unknown, such as "2026-10-01T21:40:00"
	Group     string    // identifies the group that shares the submission, or ""
	Files     []File

	attempt string // the timestamp in Blackboard's file names, which orders attempts; otherwise ""
}

// File is a file or folder of a submission.
type File struct {
	Path string `json:"path"` // relative to the root of the download
	Name string `json:"name"` // as the student named it; "." is the whole submission
	dir  bool
}

// Unused is a file that is not graded.
type Unused struct {
	Path   string    `json:"path"`
	Reason i18n.Text `json:"reason"`
}

// A Download holds the submissions of a class.
type Download struct {
	Submissions []*Submission
	// Earlier lists the attempts that were superseded by a later attempt in Submissions. Their files are also listed
	// in Unused.
	Earlier []*Submission
	Unused  []Unused
	Notes   []i18n.Text // warnings for the instructor

	byAttempt map[attemptID]*Submission // the results of findOrAdd
}

// An attemptID identifies one attempt of one student. Files with the same attemptID form one Submission.
type attemptID struct {
	system              System
	id, number, attempt string
}

func newDownload() *Download { return &Download{byAttempt: make(map[attemptID]*Submission)} }

// Recognised reports whether any submission follows the naming convention of a known system.
func (d *Download) Recognised() bool {
	return slices.ContainsFunc(d.Submissions, func(s *Submission) bool { return s.System != Plain })
}

var (
	// moodleEntry matches "Ada Lovelace_812345_assignsubmission_file", either as a folder or as the start of a file
	// name. For Moodle's default group, the number is missing.
	moodleEntry = regexp.MustCompile(`^(.+?)(?:_(\d+))?_assignsubmission_[a-z]+_?(.*)$`)
	// blackboardFile matches "Raft lab_ada_attempt_2026-10-01-21-40-00_lab.zip". It also matches the attempt's
	// receipt, whose name ends with ".txt" right after the time.
	blackboardFile = regexp.MustCompile(`^(.+?)_attempt_(\d{4}(?:-\d\d){5})(?:_(.+)|\.txt)$`)
	// clonesFolder matches the folder that contains the students' repositories. GitHub Classroom calls it
	// ASSIGNMENT-submissions, and the tool Classroom 50 calls it
	// CLASSROOM-ASSIGNMENT_submissions_2026_10_01_T_21_40_00. A repository's name consists of the captured prefix and
	// the user name, as in ASSIGNMENT-ada.
	clonesFolder = regexp.MustCompile(`^(.+?)(?:-submissions|_submissions_[\d_T]+)$`)
	// numberedName splits a name such as lab-1.zip into stem, optional number and extension. Canvas adds the number
	// when a file is submitted again.
	numberedName = regexp.MustCompile(`^(.*?)(?:-(\d+))?(\.[^.]+|\.tar\.gz)$`)
)

// Reasons why a file is not used.
var (
	reasonNoStudent   = i18n.New("it doesn't belong to any student", "不属于任何学生")
	reasonNoCode      = i18n.New("neither Go code nor an archive", "既不是 Go 代码，也不是压缩包")
	reasonNotOpened   = i18n.New("there are Go files next to it, so it was not opened", "旁边已有 Go 文件，所以没有打开")
	reasonResubmitted = i18n.New("the student submitted again later", "学生之后重新提交过")
)

// Read lists the submissions in fsys, which holds a class's downloaded work. `name` is the name of that folder.
func Read(fsys fs.FS, name string) (*Download, error) {
	d, err := readFolder(fsys, ".", name)
	if err != nil || d.Recognised() {
		return d, err
	}

	// Most systems and archivers wrap everything in a single top-level folder, so look inside it.
	if entries := visibleEntries(fsys, "."); len(entries) == 1 && entries[0].IsDir() {
		inner, err := readFolder(fsys, entries[0].Name(), entries[0].Name())
		if err == nil && inner.Recognised() {
			return inner, nil
		}
	}
	return d, nil
}

// IsClass reports whether an archive contains the submissions of a whole class, and returns their folder. It
// recognizes a class by a known system's file names, or by finding several submissions. Each inner archive counts as a
// submission, and so do the folders that countSolutions finds.
func IsClass(fsys fs.FS) (root string, ok bool) {
	if d, err := Read(fsys, ""); err == nil && d.Recognised() {
		return ".", true
	}

	// Count the submissions at the top level and, if that is a single folder, one level below.
	root = "."
	for range 2 {
		entries := visibleEntries(fsys, root)
		var folders []string
		n := 0
		for _, e := range entries {
			switch {
			case isCode(e.Name()):
				return "", false
			case e.IsDir():
				folders = append(folders, path.Join(root, e.Name()))
			case isArchive(e.Name()):
				n++
			}
		}
		if n+countSolutions(fsys, folders) > 1 {
			return root, true
		}

		if len(entries) != 1 || !entries[0].IsDir() {
			return "", false
		}
		root = path.Join(root, entries[0].Name())
	}
	return "", false
}

// countSolutions returns how many of the folders look like a student's whole solution: those with a raft.go, and those
// that have the same file of the same package as another folder, as in ada/kvsrv/server.go and bob/kvsrv/server.go. The
// packages of one solution, such as kvraft and shardkv, share only the names of their files.
func countSolutions(fsys fs.FS, folders []string) int {
	solutions := make(map[string]bool)
	holders := make(map[string]string) // a folder that has each package/file.go
	for _, folder := range folders {
		fs.WalkDir(fsys, folder, func(name string, e fs.DirEntry, err error) error {
			if err != nil || path.Ext(name) != ".go" || e.Name() == "main.go" {
				return nil
			}
			if e.Name() == "raft.go" {
				solutions[folder] = true
			}
			if dir := path.Dir(name); dir != folder {
				file := path.Join(path.Base(dir), e.Name())
				if other := holders[file]; other != "" && other != folder {
					solutions[folder], solutions[other] = true, true
				}
				holders[file] = folder
			}
			return nil
		})
	}
	return len(solutions)
}

// readFolder lists the submissions directly inside dir. The folder's name is passed separately, because dir may be
// ".".
func readFolder(fsys fs.FS, dir, name string) (*Download, error) {
	entries, err := fs.ReadDir(fsys, dir)
	if err != nil {
		return nil, err
	}

	d := newDownload()
	meta, err := gradescopeMetadata(fsys, path.Join(dir, gradescopeFile))
	if err != nil {
		d.Notes = append(d.Notes, i18n.Sprintf("%s can't be read to the end: %v", "%s 无法完整读取：%v", gradescopeFile, err))
	}

	var unnamed []string
	notCanvas := sharedNumbers(entries)
	for _, e := range entries {
		p := path.Join(dir, e.Name())
		switch people := meta[e.Name()]; {
		case isSystemFile(e.Name()):
		case e.Name() == gradescopeFile && meta != nil: // already read
		case people != nil:
			for _, s := range people {
				s.Files = []File{{Path: p, Name: ".", dir: true}}
				d.Submissions = append(d.Submissions, s)
			}
		default:
			if meta != nil && e.IsDir() {
				unnamed = append(unnamed, e.Name())
			}
			d.add(fsys, p, e.IsDir(), name, notCanvas)
		}
	}

	// A student whose folder is missing from a Gradescope export has still submitted, and gets a submission without
	// files.
	if d.Recognised() {
		for _, folder := range slices.Sorted(maps.Keys(meta)) {
			if !slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return e.Name() == folder }) {
				d.Submissions = append(d.Submissions, meta[folder]...)
			}
		}
	}

	if len(unnamed) > 0 {
		d.Notes = append(d.Notes, i18n.Sprintf(
			"%s doesn't name the students of %d folders, such as %s",
			"%s 没有写出 %d 个文件夹的学生，例如 %s", gradescopeFile, len(unnamed), unnamed[0]))
	}

	d.keepLatest()
	for _, s := range d.Submissions {
		d.listUnusedFiles(s)
	}
	return d, nil
}

// Single describes one student's archive, using only its file name.
func Single(name string) *Submission {
	d := newDownload()
	d.add(nil, name, false, "", nil)
	// Blackboard names the download of a class gradebook_..., which may look like a file name from Canvas.
	if len(d.Submissions) == 0 || strings.HasPrefix(name, "gradebook_") {
		return &Submission{ID: stem(name)}
	}
	return d.Submissions[0]
}

// add adds the file or folder at path p to its student's submission, or to d.Unused. dir is true if p is a folder, and
// `folder` is the name of p's parent. notCanvas holds pairs of numbers that look like Canvas's IDs but aren't, such as
// 451_3 in cs_451_3_ana.zip.
func (d *Download) add(fsys fs.FS, p string, dir bool, folder string, notCanvas map[string]bool) {
	name := path.Base(p)
	if m := matchIfContains(moodleEntry, "_assignsubmission_", name); m != nil {
		s := d.findOrAdd(Submission{System: Moodle, ID: m[1], Name: m[1], Number: m[2]})
		if !dir {
			s.Files = append(s.Files, File{Path: p, Name: cmp.Or(m[3], name)})
			return
		}
		for _, in := range visibleEntries(fsys, p) {
			s.Files = append(s.Files, File{Path: path.Join(p, in.Name()), Name: in.Name(), dir: in.IsDir()})
		}
		return
	}

	if m := matchIfContains(blackboardFile, "_attempt_", name); m != nil && !dir {
		fullName, user := readReceipt(fsys, path.Join(path.Dir(p), m[1]+"_attempt_"+m[2]+".txt"))
		if user == "" || !strings.HasSuffix(m[1], "_"+user) {
			// Without a matching receipt, split ASSIGNMENT_USER at the last underscore. That is wrong if the user name
			// contains an underscore. But the assignment's name may contain underscores too, so no split is always
			// right.
			fullName = ""
			user = m[1][strings.LastIndex(m[1], "_")+1:]
		}
		s := d.findOrAdd(Submission{System: Blackboard, ID: user, Name: fullName, Number: user, attempt: m[2]})
		if at, err := time.Parse("2006-01-02-15-04-05", m[2]); err == nil {
			s.LocalTime = at.Format(table.Local)
		}
		if m[3] != "" {
			s.Files = append(s.Files, File{Path: p, Name: m[3]})
		}
		return
	}

	if m := canvasAnon.FindStringSubmatch(name); m != nil {
		s := d.findOrAdd(Submission{System: Canvas, ID: "anon_" + m[2], Late: m[1] != ""})
		s.Files = append(s.Files, File{Path: p, Name: m[4], dir: dir})
		return
	}

	n, fromCanvas := parseCanvasName(name)
	switch {
	case fromCanvas && !notCanvas[n.numbers()] && !(dir && clonesFolder.MatchString(name)):
		s := d.findOrAdd(Submission{System: Canvas, ID: n.student, Number: n.userID, Late: n.late})
		s.Files = append(s.Files, File{Path: p, Name: n.original, dir: dir})
	case dir && exists(fsys, path.Join(p, ".git")):
		if m := clonesFolder.FindStringSubmatch(folder); m != nil {
			name = strings.TrimPrefix(name, m[1]+"-")
		}
		s := d.findOrAdd(Submission{System: Classroom, ID: name, Number: name})
		s.Files = []File{{Path: p, Name: ".", dir: true}}
	case dir:
		d.Submissions = append(d.Submissions, &Submission{ID: name, Files: []File{{Path: p, Name: ".", dir: true}}})
	case isArchive(name):
		d.Submissions = append(d.Submissions, &Submission{ID: stem(name), Files: []File{{Path: p, Name: name}}})
	default:
		d.Unused = append(d.Unused, Unused{p, reasonNoStudent})
	}
}

// matchIfContains is like pattern.FindStringSubmatch, for a pattern that needs the given word. It is much faster if the
// name lacks that word.
func matchIfContains(pattern *regexp.Regexp, word, name string) []string {
	if !strings.Contains(name, word) {
		return nil
	}
	return pattern.FindStringSubmatch(name)
}

// readReceipt returns the student's full name and user name from the text file that Blackboard adds to each attempt.
// The file begins with a line such as "Name: Ada Lovelace (ada)", in any language. Both results are "" if the file is
// missing or malformed.
func readReceipt(fsys fs.FS, name string) (fullName, user string) {
	if fsys == nil {
		return "", ""
	}
	f, err := fsys.Open(name)
	if err != nil {
		return "", ""
	}
	defer f.Close()

	b, _ := io.ReadAll(io.LimitReader(f, 4096)) // on an error, the caller falls back on the file name
	// Only the first line must be valid. The limit may have cut a later character in two.
	text, _ := textfile.Decode(b)
	line, _, _ := strings.Cut(strings.TrimSpace(textfile.Clean(text)), "\n")
	if !utf8.ValidString(line) {
		return "", ""
	}
	_, line, _ = strings.Cut(strings.Replace(line, "：", ":", 1), ":")
	line, ok := strings.CutSuffix(table.Clean(line), ")")
	i := strings.LastIndex(line, "(")
	if !ok || i < 0 {
		return "", ""
	}
	return strings.TrimSpace(line[:i]), line[i+1:]
}

// findOrAdd returns the submission with the same student and attempt as s. If there is none, it adds s.
func (d *Download) findOrAdd(s Submission) *Submission {
	id := attemptID{s.System, s.ID, s.Number, s.attempt}
	if x := d.byAttempt[id]; x != nil {
		x.Late = x.Late || s.Late
		return x
	}
	d.byAttempt[id] = &s
	d.Submissions = append(d.Submissions, &s)
	return &s
}

// keepLatest keeps the last attempt of each student, and the last version of each file.
func (d *Download) keepLatest() {
	type student struct {
		System
		id, number string
	}
	last := make(map[student]*Submission)
	for _, s := range d.Submissions {
		if k := (student{s.System, s.ID, s.Number}); s.attempt != "" && (last[k] == nil || last[k].attempt < s.attempt) {
			last[k] = s
		}
	}

	d.Submissions = slices.DeleteFunc(d.Submissions, func(s *Submission) bool {
		l := last[student{s.System, s.ID, s.Number}]
		if s.attempt == "" || l == s {
			return false
		}
		d.markResubmitted(s.Files)
		d.Earlier = append(d.Earlier, s)
		return true
	})

	for _, s := range d.Submissions {
		if s.System != Canvas {
			continue
		}
		s.Files = slices.DeleteFunc(s.Files, func(f File) bool {
			again := slices.ContainsFunc(s.Files, func(g File) bool { return replaces(g.Name, f.Name) })
			if again {
				d.markResubmitted([]File{f})
			}
			return again
		})
	}
}

func (d *Download) markResubmitted(files []File) {
	for _, f := range files {
		d.Unused = append(d.Unused, Unused{f.Path, reasonResubmitted})
	}
}

// replaces reports whether a file name is Canvas's name for a resubmission of an older file. For example, lab-1.zip
// replaces lab.zip. But node-2.go doesn't replace node-1.go, because students may number their source files
// themselves.
func replaces(name, old string) bool {
	if name == old {
		return false
	}
	a := numberedName.FindStringSubmatch(name)
	b := numberedName.FindStringSubmatch(old)
	if a == nil || b == nil {
		return false
	}

	sameName := a[1] == b[1] && a[3] == b[3] // apart from the number
	numberedByStudent := b[2] != "" && !isArchive(old)
	if !sameName || numberedByStudent {
		return false
	}

	n, _ := strconv.Atoi(a[2])
	m, _ := strconv.Atoi(b[2])
	return n > m
}

// listUnusedFiles adds the files of s that won't be graded to d.Unused.
func (d *Download) listUnusedFiles(s *Submission) {
	code := slices.ContainsFunc(s.Files, func(f File) bool { return isCode(f.Name) })
	for _, f := range s.Files {
		switch {
		case f.dir || isCode(f.Name):
		case code && isArchive(f.Name):
			d.Unused = append(d.Unused, Unused{f.Path, reasonNotOpened})
		case !isArchive(f.Name):
			d.Unused = append(d.Unused, Unused{f.Path, reasonNoCode})
		}
	}
}

func visibleEntries(fsys fs.FS, dir string) []fs.DirEntry {
	entries, _ := fs.ReadDir(fsys, dir) // a folder that can't be read is reported when it is graded
	return slices.DeleteFunc(entries, func(e fs.DirEntry) bool { return isSystemFile(e.Name()) })
}

func exists(fsys fs.FS, name string) bool {
	_, err := fs.Stat(fsys, name)
	return err == nil
}

// isSystemFile reports whether a file belongs to the operating system or an editor.
func isSystemFile(name string) bool {
	return name[0] == '.' || slices.Contains([]string{"__MACOSX", "Thumbs.db", "desktop.ini"}, name)
}

func isCode(name string) bool { return path.Ext(name) == ".go" || name == "go.mod" }

// archiveExtensions also includes formats that the grader can't open, so that students who submit them still appear in
// the results.
var archiveExtensions = []string{".zip", ".tar.gz", ".tgz", ".tar", ".rar", ".7z", ".tar.xz", ".txz", ".tar.bz2",
	".tbz2", ".tar.zst", ".gz", ".xz", ".bz2", ".zst"}

func isArchive(name string) bool { return stem(name) != name }

// stem returns name without its archive extension, if it has one.
func stem(name string) string {
	for _, ext := range archiveExtensions {
		if n := len(name) - len(ext); n > 0 && strings.EqualFold(name[n:], ext) {
			return name[:n]
		}
	}
	return name
}
