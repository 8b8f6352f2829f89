package batch

import (
	"archive/zip"
	"cmp"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/batch/internal/intake"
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

	listed []Student // in class lists without a path
}

// tables are the endings of tables. Excel saves "Unicode text" as .txt, and spreadsheets get an error
// that says how to save them.
var tables = []string{".csv", ".tsv", ".txt", ".tab", ".xlsx", ".xls", ".ods"}

// FindStudents reads downloads from learning management systems, folders with a folder or an
// archive for each student, exported grade books, and class lists (see ReadRoster). Every
// student of a grade book or class list is in the result.
func FindStudents(args []string) (*Class, error) {
	c := &Class{Systems: make(map[lms.System]int)}
	archives := 0
	for _, arg := range args {
		if intake.ArchiveKind(arg) != "" {
			archives++
		}
	}
	for _, arg := range args {
		info, err := os.Stat(arg)
		switch {
		case err != nil:
			return nil, i18n.Errorf(
				"%s: expected a folder of submissions, an archive or a CSV file: %v",
				"%s：应为存放提交的文件夹、压缩包或 CSV 文件：%v", arg, intake.Cause(err))
		case info.IsDir():
			err = c.folder(arg)
		case slices.Contains(tables, strings.ToLower(filepath.Ext(arg))):
			err = c.table(arg)
		case intake.ArchiveKind(arg) != "":
			err = c.archive(arg, archives == 1)
		default:
			return nil, i18n.Errorf(
				"%s: expected a folder of submissions, an archive (zip, tar, tar.gz) or a CSV file",
				"%s：应为存放提交的文件夹、压缩包（zip、tar、tar.gz）或 CSV 文件", arg)
		}
		if err != nil {
			return nil, err
		}
	}
	c.join()
	if err := c.unique(); err != nil {
		return nil, err
	}
	if len(c.Students) == 0 {
		return nil, i18n.Errorf(
			"no submissions in %s: expected a folder or an archive for each student",
			"%s 里没有提交：应为每个学生一个文件夹或压缩包", strings.Join(args, ", "))
	}
	return c, nil
}

// folder adds the submissions in a folder.
func (c *Class) folder(dir string) error {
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
	c.add(d, dir)
	return nil
}

// archive adds the submissions of a class, or a single one. A student's archive must not add
// submissions for others. So a class is the only archive, and its name isn't a student's file.
func (c *Class) archive(name string, sole bool) error {
	s := lms.Single(filepath.Base(name))
	if z, err := zip.OpenReader(name); err == nil && sole && s.System == lms.Plain {
		defer z.Close()
		if root, ok := lms.IsClass(z); ok {
			sub, err := fs.Sub(z, root)
			if err != nil {
				return err
			}
			d, err := lms.Read(sub, "")
			if err != nil {
				return err
			}
			for _, s := range d.Submissions {
				for i := range s.Files {
					s.Files[i].Path = strings.TrimPrefix(root+"/"+s.Files[i].Path, "./")
				}
			}
			c.add(d, name)
			return nil
		}
	}
	c.Systems[s.System]++
	c.Students = append(c.Students, Student{ID: safeID(s.ID), Name: s.Name, System: s.System,
		Number: s.Number, Late: s.Late, Path: name})
	return nil
}

// add adds the submissions in a download.
func (c *Class) add(d *lms.Download, from string) {
	for _, u := range d.Unused {
		u.Path = filepath.Join(from, filepath.FromSlash(u.Path))
		c.Unused = append(c.Unused, u)
	}
	c.Notes = append(c.Notes, d.Notes...)
	zipped := intake.ArchiveKind(from) != ""
	for _, s := range d.Submissions {
		c.Systems[s.System]++
		st := Student{
			ID: safeID(s.ID), Name: s.Name, Email: s.Email, Submitted: s.Submitted, LocalTime: s.LocalTime, Group: s.Group,
			System: s.System, Number: s.Number, Late: s.Late, Path: from, Files: s.Files,
		}
		switch {
		case len(s.Files) == 0:
			st.Path = ""
		case s.System == lms.Plain && !zipped:
			st.Path, st.Files = filepath.Join(from, s.Files[0].Path), nil
		}
		c.Students = append(c.Students, st)
	}
}

// table adds the students of a class list or an exported grade book.
func (c *Class) table(name string) error {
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
	if t.Sample != "" {
		c.Notes = append(c.Notes, i18n.Sprintf(
			"%s is not in UTF-8. It was read as %s, with texts such as %q. If that is wrong, save it as UTF-8",
			"%s 不是 UTF-8，已按 %s 读取，例如 %q。如果不对，请另存为 UTF-8", filepath.Base(name), t.CodePage, t.Sample))
	}
	empty := i18n.Errorf("there are no students in the table", "表格里没有学生")
	if book != nil {
		if len(book.People()) == 0 {
			return fail(empty)
		}
		c.Books = append(c.Books, book)
		return nil
	}
	all, err := roster(t, filepath.Dir(name))
	if err != nil {
		return fail(err)
	}
	if len(all) == 0 {
		return fail(empty)
	}
	for _, s := range all {
		if s.Path == "" {
			c.listed = append(c.listed, s)
		} else {
			c.Students = append(c.Students, s)
		}
	}
	return nil
}

// withBooks returns the class with grade books of an earlier batch, for the systems that have no newer one.
func (c *Class) withBooks(old []*lms.GradeBook) *Class {
	all := *c
	all.Books, all.Notes = slices.Clone(c.Books), slices.Clone(c.Notes)
	for _, book := range old {
		if slices.ContainsFunc(c.Books, func(b *lms.GradeBook) bool { return b.System == book.System }) {
			continue
		}
		all.Books = append(all.Books, book)
		if slices.Contains(uploadSystems, book.System) {
			all.Notes = append(all.Notes, i18n.Sprintf(
				"The grade book of %s is from an earlier batch. If grades have changed there since, export it again and pass it, too",
				"%s 的成绩册来自之前的批次。如果之后那里的成绩有变化，请重新导出，并同时给出", book.System))
		}
	}
	return &all
}

// join combines the submissions with the class lists and grade books. Students who handed in
// nothing are added.
func (c *Class) join() {
	c.share()
	var unknown []string // times
	rows := match(lms.Plain, persons(c.listed), c.Students)
	if len(rows) == 0 && len(c.listed) > 0 && len(c.Students) > 0 {
		c.Notes = append(c.Notes, i18n.Sprintf(
			"The class list names none of the students who submitted. It has %s, and a submission is from %s. Add a column with the names in the submissions",
			"学生名单里没有任何提交了作业的学生。名单里有 %s，而有一份提交来自 %s。请加上一列，写上提交里的名称", c.listed[0].ID, c.Students[0].ID))
	}
	for i, l := range c.listed {
		if k, ok := rows[i]; ok {
			c.Students[k].describe(l)
		} else {
			c.Students = append(c.Students, l)
		}
	}
	for _, b := range c.Books {
		people := b.People()
		rows := match(b.System, people, c.Students)
		for i, p := range people {
			l := Student{ID: safeID(p.ID), Name: p.Name, Email: p.Email, System: b.System, Number: p.Number, Group: p.Group}
			k, submitted := rows[i]
			if !submitted {
				c.Students = append(c.Students, l)
				continue
			}
			if s := &c.Students[k]; s.Submitted.IsZero() && s.LocalTime == "" { // a class list knows better
				var err error
				if l.Submitted, l.LocalTime, err = table.Time(p.Submitted); err != nil && strings.ContainsAny(p.Submitted, "0123456789") {
					unknown = append(unknown, p.Submitted)
				}
			}
			c.Students[k].describe(l)
		}
	}
	if len(unknown) > 0 {
		c.Notes = append(c.Notes, i18n.Sprintf(
			"%d times of submissions can't be read, such as %q. Switch the system to English and download the file again",
			"有 %d 个提交时间无法读取，例如 %q。请把系统切换成英文，再重新下载文件", len(unknown), unknown[0]))
	}
}

// persons returns the students of a class list as people.
func persons(listed []Student) []lms.Person {
	all := make([]lms.Person, len(listed))
	for i, s := range listed {
		all[i] = lms.Person{ID: s.ID, Name: s.Name, Email: s.Email, Number: cmp.Or(s.Number, s.ID), Group: s.Group,
			Names: append([]string{s.ID, s.Email}, s.Names...)}
	}
	return all
}

// describe adds what a class list or grade book says about the student.
func (s *Student) describe(l Student) {
	s.Name, s.Email, s.Group = cmp.Or(l.Name, s.Name), cmp.Or(l.Email, s.Email), cmp.Or(l.Group, s.Group)
	for _, name := range l.Names {
		if !slices.Contains(s.Names, name) {
			s.Names = append(s.Names, name)
		}
	}
	if s.System == l.System || s.Path == "" && s.Number == "" {
		s.System, s.Number = l.System, cmp.Or(s.Number, l.Number)
	}
	if !l.Submitted.IsZero() || l.LocalTime != "" {
		s.Submitted, s.LocalTime = l.Submitted, l.LocalTime
	}
}

// unique gives each student a name that nobody else has.
func (c *Class) unique() error {
	count := make(map[string]int)
	for _, s := range c.Students {
		count[strings.ToLower(s.ID)]++ // each student gets a folder, and some file systems ignore case
	}
	for i := range c.Students {
		if s := &c.Students[i]; count[strings.ToLower(s.ID)] > 1 && s.Number != "" {
			s.ID = safeID(s.ID + " " + s.Number)
		}
	}
	slices.SortStableFunc(c.Students, func(a, b Student) int { return strings.Compare(a.ID, b.ID) })
	seen := make(map[string]string)
	for _, s := range c.Students {
		if other, twice := seen[strings.ToLower(s.ID)]; twice {
			return i18n.Errorf(
				"%q has two submissions, %s and %s. Remove one, or use a CSV file that names the right one",
				"%q 有两份提交：%s 和 %s。请删除一份，或用 CSV 文件指定其中一份", s.ID, other, s.Path)
		}
		seen[strings.ToLower(s.ID)] = s.Path
	}
	return nil
}
