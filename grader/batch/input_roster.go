package batch

import (
	"cmp"
	"context"
	"errors"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/intake"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/grader/internal/course/table"
	"github.com/raftlab/raftlab/internal/i18n"
)

// Student identifies a student and the location of their submission.
type Student struct {
	// Identity has the fields ID, Name and Email. The ID is unique, and also names the folder with the feedback.
	lms.Identity
	// Submitted is the time of the submission, or zero if it is unknown.
	Submitted time.Time `json:"submitted,omitzero"`
	// LocalTime is set instead of Submitted if the input gives the time without a zone. It has the layout table.Local,
	// and is read in the time zone of the deadline.
	LocalTime string `json:"localTime,omitempty"`
	// Group is the name of the group that shares the submission.
	Group string `json:"group,omitempty"`

	// System is the learning management system that the submission comes from, and Number is the student's ID there.
	System lms.System `json:"system,omitempty"`
	Number string     `json:"number,omitempty"`
	Late   bool       `json:"late,omitempty"` // whether System marked the submission as late

	// Files lists the student's files if Path is the download of a whole class. If it is empty, all of Path is the
	// submission.
	Files  []lms.File `json:"files,omitempty"`
	Path   string     `json:"path"`             // a folder, an archive, or a git repository
	Commit string     `json:"commit,omitempty"` // the commit to read from the repository at Path
	Folder string     `json:"folder,omitempty"` // the folder to read within Commit

	// Names are the student's other identifiers in a roster, such as a login or a university ID.
	Names []string `json:"names,omitempty"`

	// Extension is the student's extended deadline, or zero if there is none.
	Extension time.Time `json:"extension,omitzero"`

	localExtension string // set instead of Extension if the roster gives the time without a zone
	freeDays       *int   // the free late days that earlier labs have left, or nil
	totalFreeDays  *int   // freeDays plus the days that those labs used, or nil

	// These fields collect data from all roster rows of the student.
	commits        []ledger.Commit // the submitted commits, from rows without a path
	moreExtensions []ledger.Stamp  // the extensions after the first
	otherTeam      string          // a different team in a later row, which causes a warning but is not used
}

func nothingSubmitted() *verdict.Rejection {
	return &verdict.Rejection{Verdict: verdict.Nothing, Reason: i18n.New("nothing was submitted", "没有提交任何内容")}
}

// read returns the student's submitted files.
func (s *Student) read(ctx context.Context, downloads *intake.DownloadReader) (*intake.Files, error) {
	switch _, err := os.Stat(s.Path); {
	case s.Path == "":
		return nil, nothingSubmitted()
	case errors.Is(err, os.ErrNotExist):
		return nil, i18n.Errorf("%s does not exist", "%s 不存在", s.Path)
	case s.Commit != "":
		return intake.ReadCommit(ctx, s.Path, s.Commit, s.Folder)
	case len(s.Files) > 0:
		return downloads.ReadFiles(s.Path, s.Files)
	}
	return intake.ReadSubmission(s.Path)
}

// studentsInRoster parses a roster, which is a table with a row for each student. It has the column "student" and,
// optionally, "path", "name", "email", "group", "commit", "folder" and "submitted". [lms.ClassList] defines the other
// accepted column names. Paths are relative to dir.
func studentsInRoster(t *table.Table, dir string) ([]Student, error) {
	if t.Column("total free days") >= 0 && t.Column("free days") < 0 {
		return nil, i18n.Errorf("the column %q needs the column %q. Add it, or check its spelling",
			"列 %q 必须和列 %q 一起使用。请添加该列，或检查它的拼写", totalFreeDaysColumn, freeDaysColumn)
	}

	var all []Student
	// A student can have several rows, one for each section or attempt. To merge repeated rows, map each {person,
	// path, commit} to its index in the result.
	seen := make(map[[3]string]int)
	var rows rosterRows
	for _, r := range t.Rows {
		s, err := parseRosterRow(t, r, dir)
		if err != nil {
			return nil, i18n.Errorf("line %d: %v", "第 %d 行：%v", r.Line, err)
		}

		p := s.person()
		key := [3]string{p.Key(), s.Path, s.Commit}
		// A row with a commit but no path refers to a repository that the instructor passes separately. Leave the
		// commit out of the key, so that all of the student's commits are collected in one Student.
		if s.Path == "" && s.Commit != "" {
			commit := ledger.Commit{Name: s.Commit, Submitted: s.stamp()}
			if address := repositoryIn(t.Get(r, "review")); address != "" {
				commit.Repository = ledger.RepositoryKey(address)
				commit.Clone = ledger.RepositoryKey(path.Base(address))
			}
			s.commits = []ledger.Commit{commit}
			key = [3]string{p.Key()}
		}

		i, again := seen[key]
		if again {
			rows.mergeRow(&all[i], &s, r.Line)
		}
		switch {
		case s.ID == "":
			rows.skip(&s, r.Line)
		case !again:
			rows.add(&s, r.Line)
			seen[key] = len(all)
			all = append(all, s)
		case s.freeDays != nil && *s.freeDays != *all[i].freeDays:
			return nil, i18n.Errorf("line %d: %s has %d free days left here, and %d in an earlier row. Keep one of them",
				"第 %d 行：%s 在这里剩余 %d 天免罚天数，而前面一行是 %d 天。请只保留一个", r.Line, s.ID, *s.freeDays, *all[i].freeDays)
		case s.totalFreeDays != nil && *s.totalFreeDays != *all[i].totalFreeDays:
			return nil, i18n.Errorf("line %d: %s has %d free days in all here, and %d in an earlier row. Keep one of them",
				"第 %d 行：%s 在这里的免罚总天数是 %d 天，而前面一行是 %d 天。请只保留一个",
				r.Line, s.ID, *s.totalFreeDays, *all[i].totalFreeDays)
		case mixesZones(&s, &all[i]) || mixesZones(&all[i], &s):
			return nil, i18n.Errorf("line %d: %s has times with and without a time zone. Write them in the same way",
				"第 %d 行：%s 的时间有的带时区，有的不带。请统一写法", r.Line, s.ID)
		case s.LocalTime > all[i].LocalTime || s.Submitted.After(all[i].Submitted):
			// The rows give several times for one submission. The code is from the last attempt, so keep the latest
			// time.
			all[i].Submitted = s.Submitted
			all[i].LocalTime = s.LocalTime
		}
	}

	// A course ignores a table without students, so no question could be asked about this one.
	if all == nil && rows.unnamedLines != nil {
		return nil, i18n.Errorf("line %d: the row names no student. Name the student, or delete the row",
			"第 %d 行：没有写学生。请写上学生，或删除这一行", rows.unnamedLines[0])
	}
	return all, rows.report(t)
}

// repositoryPage matches the path of a page in a repository on GitHub or GitLab, and captures the repository's path.
var repositoryPage = regexp.MustCompile(`^((?:/[^/]+){2,}?)/(?:-|commits?|compare|pull|releases|tree)/`)

// repositoryIn returns "HOST/OWNER/REPOSITORY" for a link such as https://HOST/OWNER/REPOSITORY/commit/HASH. It returns
// "" for any other text, because unrelated students can share the start of other links.
func repositoryIn(link string) string {
	u, err := url.Parse(link)
	if err != nil || u.Host == "" {
		return ""
	}
	match := repositoryPage.FindStringSubmatch(u.Path)
	if match == nil {
		return ""
	}
	return u.Host + match[1]
}

// mixesZones reports whether the first submission time lacks a time zone and the second has one. The two can't be
// compared here, because the course's time zone is not known yet.
func mixesZones(a, b *Student) bool { return a.LocalTime != "" && !b.Submitted.IsZero() }

// staffRoles are the words in a roster's role column that mark a person as staff.
var staffRoles = []string{
	"teacher", "instructor", "assistant", "staff", "admin", "manager", "designer", "observer", "owner",
	"教师", "老师", "助教", "管理员",
}

// onlyDots matches paths such as "." and "../..".
var onlyDots = regexp.MustCompile(`^\.\.?(/\.\.?)*/?$`)

// pathIn returns the file path that row r has in the column `key`. Unlike Table.Get, it does not treat "." or ".." as
// an empty cell.
func pathIn(t *table.Table, r table.Row, key string) string {
	if i := t.Column(key); i >= 0 && onlyDots.MatchString(table.Clean(r.Cells[i])) {
		return table.Clean(r.Cells[i])
	}
	return t.Get(r, key)
}

// parseRosterRow returns the student in a row. The ID is "" if the row names a staff member, or if it names nobody.
func parseRosterRow(t *table.Table, r table.Row, dir string) (s Student, err error) {
	get := func(key string) string { return t.Get(r, key) }
	if slices.ContainsFunc(staffRoles, func(role string) bool { return strings.Contains(table.Fold(get("role")), role) }) {
		return s, nil
	}

	s = Student{Identity: lms.ReadIdentity(t, r), Path: pathIn(t, r, "path"), Commit: get("commit"),
		Folder: filepath.ToSlash(pathIn(t, r, "folder")), Group: teamIn(get("group"))}
	for _, key := range []string{"student", "login", "number"} {
		if id := table.ID(get(key)); id != "" {
			s.Names = append(s.Names, id)
		}
	}
	if id := table.ID(get("canvas")); id != "" {
		s.System = lms.Canvas
		s.Number = id
	}

	if id := get("student"); id != "" {
		s.ID = table.ID(id)
		if s.ID != roster.SafeID(s.ID) {
			return s, i18n.Errorf("the student %q can't be used as a folder's name", "学生 %q 不能用作文件夹的名称", id)
		}
	} else {
		s.ID = roster.SafeID(cmp.Or(table.ID(get("login")), s.Name, s.Email, table.ID(get("number")), s.Number))
	}
	if s.ID == "" && s.Path != "" {
		return s, i18n.Errorf("the column %q is empty", "列 %q 是空的", "student")
	}

	if s.Path != "" && !filepath.IsAbs(s.Path) {
		s.Path = filepath.Join(dir, filepath.FromSlash(s.Path))
	}
	if s.Folder != "" && (s.Commit == "" || !filepath.IsLocal(s.Folder)) {
		return s, i18n.Errorf("expected a folder inside a commit, found %q", "应为提交（commit）中的文件夹，实为 %q", s.Folder)
	}

	if at := get("submitted"); at != "" {
		s.Submitted, s.LocalTime, err = table.Time(at)
	}
	if at := get("extension"); at != "" && err == nil {
		s.Extension, s.localExtension, err = table.Time(at)
	}
	if days := get("free days"); days != "" && err == nil {
		s.freeDays, err = parseFreeDays(days)
	}
	if days := get("total free days"); days != "" && err == nil {
		s.totalFreeDays, err = parseFreeDays(days)
	}
	return s, err
}
