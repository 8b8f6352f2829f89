package batch

// This file finds the submissions and tables in a command's arguments. A download is an archive or a folder with the
// submissions of a class, usually from a learning management system (LMS) such as Canvas. A table is a roster or a
// grade book that was exported from the LMS.

import (
	"cmp"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/intake"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/grader/internal/course/table"
	"github.com/raftlab/raftlab/internal/archive"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/shell"
)

// Class describes the files that the instructor passed to one command: the students, the locations of their
// submissions, and spreadsheets such as rosters.
type Class struct {
	Students []Student `json:"-"`
	// Systems counts the submissions that come from each learning management system.
	Systems map[lms.System]int `json:"systems,omitempty"`
	// Unused are the files that are not graded.
	Unused []lms.Unused `json:"unused,omitempty"`
	// Books are the grade books that the instructor exported from the LMS.
	Books []*lms.GradeBook `json:"gradeBooks,omitempty"`
	// Notes are messages about things that the instructor should check in the files.
	Notes []i18n.Text `json:"notes,omitempty"`

	// The next two fields hold the submissions and spreadsheets as they were read, before they are matched to
	// students. [Run] matches them again instead of using Students, because files from earlier commands may improve
	// the matching.
	attempts []ledger.Attempt
	tables   []ledger.Table
	// originalStudents is a copy of the field Students as FindStudents returned it. If the caller has changed that
	// field since, [Run] uses the changed list and ignores the two fields above.
	originalStudents []Student
	// removed lists the students that Store.Remove took out of the class.
	removed []ledger.Person
	// export is the export from Canvas among the arguments, or nil.
	export *givenExport
	// lastTable has the cells of the spreadsheet that was read last.
	lastTable *table.Table
}

var errEmptyTable = i18n.Errorf("there are no students in the table. To take back an earlier version, use --withdraw",
	"表格里没有学生。要撤回它之前的版本，请使用 --withdraw")

// FindStudents reads the files and folders in args. Each is one of the following:
//
//   - a download from a learning management system
//   - a folder that contains a folder or an archive for each student
//   - the archive of a single student
//   - an exported grade book, or a roster
//
// The result includes every student in a grade book or a roster, even without a submission. At most one of the files may
// be an export from Canvas.
func FindStudents(args []string) (*Class, error) { return findStudents(args, new(Course)) }

// FindStudents is like the function [FindStudents], but also reads tables in the course's encoding.
func (c *Course) FindStudents(args []string) (*Class, error) { return findStudents(args, c) }

func findStudents(args []string, course *Course) (*Class, error) {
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
		case slices.Contains(semester.TableSuffixes, strings.ToLower(filepath.Ext(arg))):
			if err = c.addTable(arg, course); err == nil {
				err = c.noteExport(arg, info.ModTime())
			}
		case archive.ByName(arg) != "":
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

	// A spreadsheet inside a folder of submissions was marked as unused. Undo that if it was also passed in args.
	c.Unused = slices.DeleteFunc(c.Unused, func(u lms.Unused) bool {
		path := absolutePath(u.Path)
		return slices.ContainsFunc(c.tables, func(t ledger.Table) bool { return t.Source == path })
	})

	c.Students = []Student{}
	c.originalStudents = []Student{}
	r := new(Course).buildRoster(ledger.Log{c.trialEntry()}, nil)
	if r.DuplicateErr != nil {
		return nil, r.DuplicateErr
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
				"%s 里有 %s，所以它是一份提交，而不是存放提交的文件夹。要为它评分：grade %s", dir, u.Path, shell.Quote(dir))
		}
	}
	c.addDownload(d, dir)
	return nil
}

// areDownloads reports whether each archive in args may be read as the submissions of a whole class. All of them must
// look like that, except for archives that a system such as Canvas named after one student. Otherwise each archive
// counts as one submission. This keeps a student from submitting for others with an archive that imitates that of a
// class.
func areDownloads(args []string) bool {
	archives := slices.DeleteFunc(slices.Clone(args), func(name string) bool {
		return archive.ByName(name) == "" || lms.Single(filepath.Base(name)).System != lms.Plain
	})
	if len(archives) == 1 {
		return true // addArchive itself checks whether the archive holds a class
	}

	return !slices.ContainsFunc(archives, func(name string) bool {
		z, err := intake.OpenZip(name)
		if err != nil {
			return true
		}
		defer z.Close()
		_, ok := lms.IsClass(z)
		return !ok
	})
}

// addArchive adds an archive as one student's submission. But if `download` is true and the archive seems to hold the
// submissions of a whole class, it adds each of these instead.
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
			c.noteSingleClone(d, name, s.ID)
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

// noteSingleClone warns if an archive was read as a class although it may be one student's clone. The folder inside
// then names the student, instead of the archive's stem.
func (c *Class) noteSingleClone(d *lms.Download, name, stem string) {
	if len(d.Submissions) != 1 || semester.IsClassArchive(name) {
		return
	}
	if s := d.Submissions[0]; s.System == lms.Classroom && s.ID != stem {
		c.Notes = append(c.Notes, i18n.Sprintf(
			"%s has only the Git clone %q, so it counts for the student of that name. If it is the work of %q, put it into a folder, and pass that folder",
			"%s 里只有 Git 克隆 %q，所以它算作这个名字的学生的提交。如果它是 %q 的作业，请把它放进一个文件夹，再给出该文件夹",
			name, s.ID, stem))
	}
}

// addDownload adds the submissions of a class, which were read from the folder or archive at the path `from`.
func (c *Class) addDownload(d *lms.Download, from string) {
	// A student's earlier submissions are kept too, so don't report their files as unused.
	earlier := make(map[string]bool)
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

	zipped := archive.ByName(from) != ""
	for _, s := range d.Submissions {
		c.Systems[s.System]++
	}

	people := ledger.Table{Source: absolutePath(from)}
	for _, s := range slices.Concat(d.Earlier, d.Submissions) {
		st := Student{
			Identity:  withSafeID(s.Identity),
			Submitted: s.Submitted, LocalTime: s.LocalTime, Group: s.Group,
			System: s.System, Number: s.Number, Late: s.Late, Path: from, Files: s.Files,
		}
		switch {
		case len(s.Files) == 0:
			st.Path = ""
		case s.System == lms.Plain && !zipped:
			st.Path = filepath.Join(from, s.Files[0].Path)
			st.Files = nil
		}

		// In Gradescope, a group consists of the students who share one submission. So it is a team, and not a section
		// of the class.
		if s.System == lms.Gradescope {
			people.Grouping = ledger.Teams
		}
		if st.Path == "" || s.System == lms.Gradescope {
			people.Rows = append(people.Rows, st.row())
		}
		if a := st.attempt(people.Source); st.Path != "" {
			a.MemberCopy = s.Group != ""
			c.attempts = append(c.attempts, a)
		}
	}

	if people.Rows != nil {
		c.tables = slices.Insert(c.tables, 0, people)
	}
}

// addTable adds the students of a roster or an exported grade book.
func (c *Class) addTable(name string, course *Course) error {
	fail := func(err error) error { return i18n.Errorf("%s: %v", "%s：%v", name, err) }
	f, err := os.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()

	book, t, err := course.readTable(f)
	if err != nil {
		return fail(err)
	}
	c.lastTable = t
	defer c.noteTable(name, t) // deferred, because parsing the rows adds notes to t

	if book != nil {
		if len(book.People()) == 0 {
			return fail(errEmptyTable)
		}
		c.addGradeBook(book, t, absolutePath(name))
		return nil
	}

	all, err := studentsInRoster(t, filepath.Dir(name))
	if err != nil {
		return fail(err)
	}
	if len(all) == 0 {
		return fail(errEmptyTable)
	}
	c.addRoster(t, all, absolutePath(name))
	return nil
}

// addRoster adds the students who were parsed from the roster t. source is the roster's absolute path.
func (c *Class) addRoster(t *table.Table, all []Student, source string) {
	list := ledger.Table{Source: source, List: true, HasFreeDays: t.Column("free days") >= 0}
	list.ExportedGroups = hasExportedGroups(t)
	list.CarriedOver = t.Column("total free days") >= 0
	list.UnusedColumns, list.Doubts = lms.UnusedColumns(t), t.Doubts
	// Choose the column that identifies a student. If the roster has several of these columns, the last in this list
	// wins.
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

	// A student's ID comes from the first spreadsheet that mentions them. Insert rosters before the grade books, so
	// that a roster's IDs win.
	c.tables = slices.Insert(c.tables, len(c.tables)-len(c.Books), list)
}

// addGradeBook adds the students of a grade book, which was read from `cells`.
func (c *Class) addGradeBook(book *lms.GradeBook, cells *table.Table, source string) {
	t, unknown := bookTable(book)
	t.UnusedColumns, t.Doubts = lms.UnusedColumns(cells), cells.Doubts
	t.Source = source
	c.Books = append(c.Books, book)
	c.tables = append(c.tables, t)
	if len(unknown) > 0 {
		c.Notes = append(c.Notes, i18n.Sprintf(
			"%d times of submissions can't be read, such as %q. Switch the system to English and download the file again",
			"有 %d 个提交时间无法读取，例如 %q。请把系统切换成英文，再重新下载文件", len(unknown), unknown[0]))
	}
}

func namesCommits(t ledger.Table) bool {
	return slices.ContainsFunc(t.Rows, func(r ledger.Row) bool { return r.Commits != nil })
}
