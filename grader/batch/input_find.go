package batch

import (
	"cmp"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/batch/internal/intake"
	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/batch/lms"
	"github.com/raftlab/raftlab/grader/batch/table"
	"github.com/raftlab/raftlab/grader/i18n"
)

// Class is what a class handed in.
type Class struct {
	Students []Student `json:"-"`
	// Systems counts the submissions by the system whose download they come from.
	Systems map[lms.System]int `json:"systems,omitempty"`
	// Unused are the files that are not graded.
	Unused []lms.Unused `json:"unused,omitempty"`
	// Books are the exported grade books.
	Books []*lms.GradeBook `json:"gradeBooks,omitempty"`
	// Notes say what the instructor should check in the files.
	Notes []i18n.Text `json:"notes,omitempty"`

	// The files as they are. A results folder may know more about their students.
	attempts         []ledger.Attempt
	tables           []ledger.Table
	originalStudents []Student       // Students as FindStudents left them; if a caller changes those, they count instead
	removed          []ledger.Person // by Store.Remove
}

// tableSuffixes are the endings of tables. Excel saves "Unicode text" as .txt, and .xls and .ods get an error
// that says how to save them.
var tableSuffixes = []string{".csv", ".tsv", ".txt", ".tab", ".xlsx", ".xls", ".ods"}

// FindStudents reads downloads from learning management systems, folders with a folder or an
// archive for each student, exported grade books, and class lists (see ReadRoster). Every
// student of a grade book or class list is in the result.
func FindStudents(args []string) (*Class, error) {
	c := &Class{Systems: make(map[lms.System]int)}
	downloads := areDownloads(args)
	seen := make(map[string]bool)
	for _, arg := range args {
		path := absolutePath(arg)
		if seen[path] {
			continue
		}
		seen[path] = true
		info, err := os.Stat(arg)
		before := len(c.attempts) + len(c.tables)
		switch {
		case err != nil:
			return nil, i18n.Errorf(
				"%s: expected a folder of submissions, an archive or a CSV file: %v",
				"%s：应为存放提交的文件夹、压缩包或 CSV 文件：%v", arg, intake.Cause(err))
		case info.IsDir():
			err = c.addFolder(arg)
		case slices.Contains(tableSuffixes, strings.ToLower(filepath.Ext(arg))):
			err = c.addTable(arg)
		case intake.ArchiveKind(arg) != "":
			err = c.addArchive(arg, downloads)
		default:
			return nil, i18n.Errorf(
				"%s: expected a folder of submissions, an archive (zip, tar, tar.gz) or a CSV file",
				"%s：应为存放提交的文件夹、压缩包（zip、tar、tar.gz）或 CSV 文件", arg)
		}
		if err != nil {
			return nil, err
		}
		if len(c.attempts)+len(c.tables) == before {
			c.Unused = append(c.Unused, lms.Unused{Path: arg, Reason: i18n.New("it has no submissions", "里面没有提交")})
		}
	}
	// A table inside a download is used if it is also an argument.
	c.Unused = slices.DeleteFunc(c.Unused, func(u lms.Unused) bool {
		path := absolutePath(u.Path)
		return slices.ContainsFunc(c.tables, func(t ledger.Table) bool { return t.Source == path })
	})

	c.Students = []Student{}
	c.originalStudents = []Student{}
	r := new(Course).buildRoster(ledger.Log{c.trialEntry()})
	if r.Twice != nil {
		return nil, r.Twice
	}
	c.setStudents(r)
	if len(c.Students) == 0 {
		return nil, i18n.Errorf(
			"no submissions in %s: expected a folder or an archive for each student",
			"%s 里没有提交：应为每个学生一个文件夹或压缩包", strings.Join(args, ", "))
	}
	return c, nil
}

// addFolder adds the submissions in a folder.
func (c *Class) addFolder(dir string) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return i18n.Errorf("cannot read %s: %v", "无法读取 %s：%v", dir, intake.Cause(err))
	}
	defer root.Close()
	abs, err := filepath.Abs(dir)
	if err != nil {
		return err
	}
	d, err := lms.Read(root.FS(), filepath.Base(abs))
	if err != nil {
		return i18n.Errorf("cannot read %s: %v", "无法读取 %s：%v", dir, intake.Cause(err))
	}
	for _, u := range d.Unused {
		if intake.IsSource(u.Path) && !d.Recognised() {
			return i18n.Errorf(
				"%s contains %s, so it is a submission and not a folder of submissions. To grade it: grade %s",
				"%s 里有 %s，所以它是一份提交，而不是存放提交的文件夹。要为它评分：grade %s", dir, u.Path, dir)
		}
	}
	c.addDownload(d, dir)
	return nil
}

// areDownloads reports whether the archives among the arguments are downloads of classes, except those that
// a system has named after a student. A student's archive must not add submissions for others, so it takes
// only one ordinary archive to make them all students'.
func areDownloads(args []string) bool {
	return !slices.ContainsFunc(args, func(name string) bool {
		if intake.ArchiveKind(name) == "" || lms.Single(filepath.Base(name)).System != lms.Plain {
			return false
		}
		z, err := intake.OpenZip(name)
		if err != nil {
			return true
		}
		defer z.Close()
		_, ok := lms.IsClass(z)
		return !ok
	})
}

// addArchive adds the submissions of a class, or a single one.
func (c *Class) addArchive(name string, download bool) error {
	s := lms.Single(filepath.Base(name))
	if z, err := intake.OpenZip(name); err == nil {
		defer z.Close()
		if root, ok := lms.IsClass(z); ok && s.System == lms.Plain && !download {
			c.Notes = append(c.Notes, i18n.Sprintf(
				"%s was graded as one student's archive. If it is the download of a class, pass it in a separate command",
				"%s 被当作一名学生的压缩包评分。如果它是全班的下载文件，请用单独的命令给出", name))
		} else if ok && s.System == lms.Plain {
			sub, err := fs.Sub(z, root)
			if err != nil {
				return err
			}
			d, err := lms.Read(sub, "")
			if err != nil {
				return err
			}
			for _, s := range slices.Concat(d.Earlier, d.Submissions) {
				for i := range s.Files {
					s.Files[i].Path = strings.TrimPrefix(root+"/"+s.Files[i].Path, "./")
				}
			}
			c.addDownload(d, name)
			return nil
		}
	}
	c.Systems[s.System]++
	st := Student{ID: roster.SafeID(s.ID), Name: s.Name, System: s.System,
		Number: s.Number, Late: s.Late, Path: name, LocalTime: s.LocalTime}
	c.attempts = append(c.attempts, st.attempt(absolutePath(name)))
	return nil
}

// addDownload adds the submissions in a download.
func (c *Class) addDownload(d *lms.Download, from string) {
	earlier := make(map[string]bool) // these files are attempts, too
	for _, s := range d.Earlier {
		for _, f := range s.Files {
			earlier[f.Path] = true
		}
	}
	for _, u := range d.Unused {
		if earlier[u.Path] {
			continue
		}
		u.Path = filepath.Join(from, filepath.FromSlash(u.Path))
		c.Unused = append(c.Unused, u)
	}
	c.Notes = append(c.Notes, d.Notes...)
	zipped := intake.ArchiveKind(from) != ""
	for _, s := range d.Submissions {
		c.Systems[s.System]++
	}
	people := ledger.Table{Source: absolutePath(from)}
	for _, s := range slices.Concat(d.Earlier, d.Submissions) {
		st := Student{
			ID: roster.SafeID(s.ID), Name: s.Name, Email: s.Email, Submitted: s.Submitted, LocalTime: s.LocalTime, Group: s.Group,
			System: s.System, Number: s.Number, Late: s.Late, Path: from, Files: s.Files,
		}
		switch {
		case len(s.Files) == 0:
			st.Path = ""
		case s.System == lms.Plain && !zipped:
			st.Path = filepath.Join(from, s.Files[0].Path)
			st.Files = nil
		}
		if s.System == lms.Gradescope { // it lists each member of a team with the submission
			people.Grouping = ledger.Teams
		}
		if st.Path == "" || s.System == lms.Gradescope {
			people.Rows = append(people.Rows, st.row())
		}
		if a := st.attempt(people.Source); st.Path != "" {
			a.Own = s.Group != ""
			c.attempts = append(c.attempts, a)
		}
	}
	if people.Rows != nil {
		c.tables = slices.Insert(c.tables, 0, people)
	}
}

// addTable adds the students of a class list or an exported grade book.
func (c *Class) addTable(name string) error {
	fail := func(err error) error { return i18n.Errorf("%s: %v", "%s：%v", name, err) }
	f, err := os.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	b, err := io.ReadAll(io.LimitReader(f, table.MaxSize+1))
	if err != nil {
		return fail(err)
	}
	book, t, err := lms.ReadTable(b)
	if err != nil {
		return fail(err)
	}
	defer c.noteTable(name, t) // reading the rows adds notes
	if t.Sample != "" {
		c.Notes = append(c.Notes, i18n.Sprintf(
			"%s is not in UTF-8. It was read as %s, with texts such as %q. If that is wrong, save it as UTF-8",
			"%s 不是 UTF-8，已按 %s 读取，例如 %q。如果不对，请另存为 UTF-8", filepath.Base(name), t.CodePage, t.Sample))
	}
	empty := i18n.Errorf("there are no students in the table. To take back an earlier version, use --withdraw",
		"表格里没有学生。要撤回它之前的版本，请使用 --withdraw")
	if book != nil {
		if len(book.People()) == 0 {
			return fail(empty)
		}
		c.addGradeBook(book, absolutePath(name))
		return nil
	}
	all, err := studentsInRoster(t, filepath.Dir(name))
	if err != nil {
		return fail(err)
	}
	if len(all) == 0 {
		return fail(empty)
	}
	c.addRoster(t, all, absolutePath(name))
	return nil
}

// addRoster adds the students of a class list.
func (c *Class) addRoster(t *table.Table, all []Student, source string) {
	list := ledger.Table{Source: source, List: true}
	for _, key := range []string{"email", "number", "login", "student"} {
		if t.Column(key) >= 0 {
			list.KeyColumn = key
		}
	}
	if i := t.Column("group"); i >= 0 {
		meant := map[string]ledger.Grouping{"team": ledger.Teams, "groups": ledger.LikelySections}
		list.Grouping = cmp.Or(meant[table.Fold(t.Header[i])], ledger.LikelyTeams)
	}
	for _, s := range all {
		row := s.row()
		if s.Path == "" {
			row.Submitted = s.stamp()
		} else {
			c.attempts = append(c.attempts, s.attempt(source))
		}
		list.Rows = append(list.Rows, row)
	}
	// Class lists come before grade books, so that their names become the IDs.
	c.tables = slices.Insert(c.tables, len(c.tables)-len(c.Books), list)
}

// addGradeBook adds the students of a grade book.
func (c *Class) addGradeBook(book *lms.GradeBook, source string) {
	t, unknown := bookTable(book)
	t.Source = source
	c.Books = append(c.Books, book)
	c.tables = append(c.tables, t)
	if len(unknown) > 0 {
		c.Notes = append(c.Notes, i18n.Sprintf(
			"%d times of submissions can't be read, such as %q. Switch the system to English and download the file again",
			"有 %d 个提交时间无法读取，例如 %q。请把系统切换成英文，再重新下载文件", len(unknown), unknown[0]))
	}
}
