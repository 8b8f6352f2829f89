package lms

import "github.com/raftlab/raftlab/grader/internal/course/table"

// These variables describe the columns of the grade books that Canvas, Moodle and GitHub Classroom export. A file must
// have at least one column from each inner list of Needs. Moodle translates its column names, so the translations that
// we know are listed too.
var (
	canvasTable = &table.Kind{
		Name:  string(Canvas),
		Needs: [][]string{{"name", "last"}, {"id"}, {"section", "sis", "login"}},
		Columns: []table.Column{
			{Key: "name", Names: []string{"Student"}},
			{Key: "last", Names: []string{"LastName"}},
			{Key: "first", Names: []string{"FirstName"}},
			{Key: "id", Names: []string{"ID"}},
			{Key: "sis", Names: []string{"SIS User ID"}},
			{Key: "login", Names: []string{"SIS Login ID"}},
			{Key: "integration", Names: []string{"Integration ID"}},
			{Key: "root", Names: []string{"Root Account"}},
			{Key: "section", Names: []string{"Section"}},
		},
	}
	moodleTable = &table.Kind{
		Name:  string(Moodle),
		Needs: [][]string{{"id"}, {"grade"}},
		Columns: []table.Column{
			{Key: "id", Names: []string{"Identifier", "标识符", "编号"}},
			{Key: "name", Names: []string{"Full name", "全名", "姓名"}},
			{Key: "number", Names: []string{"ID number", "学号"}},
			{Key: "login", Names: []string{"Username", "用户名"}},
			{Key: "email", Names: []string{"Email address", "电子邮件地址", "Email地址"}},
			{Key: "group", Names: []string{"Group"}},
			{Key: "grade", Names: []string{"Grade", "成绩"}},
			{Key: "maximum", Names: []string{"Maximum Grade", "最高分"}},
			{Key: "open", Names: []string{"Grade can be changed"}},
			{Key: "submitted", Names: []string{"Last modified (submission)"}, Times: true},
			{Key: "modified", Names: []string{"Last modified (grade)", "最后修改（成绩）"}},
			{Key: "comments", Names: []string{"Feedback comments"}},
		},
	}
	classroomTable = &table.Kind{
		Name:  string(Classroom),
		Needs: [][]string{{"id"}, {"login"}},
		Columns: []table.Column{
			{Key: "id", Names: []string{"identifier"}},
			{Key: "login", Names: []string{"github_username"}},
			{Key: "name", Names: []string{"name"}},
		},
	}
)

// ClassList describes the columns of a roster, which is any spreadsheet of students other than a grade book. It covers
// raftlab's own format and the exports of Canvas (groups), Moodle (participants), Gradescope (grades), Blackboard
// (grade center), GitHub Classroom (grades) and Classroom 50.
var ClassList = &table.Kind{
	Name:  "class list",
	Needs: [][]string{{"student", "login", "number", "canvas", "name", "last", "email"}},
	Columns: []table.Column{
		{Key: "student", Names: []string{"student", "学生"}},
		{Key: "name", Names: []string{"name", "full name", "student name", "姓名", "全名"}},
		{Key: "last", Names: []string{"last name", "surname", "family name", "姓"}},
		{Key: "first", Names: []string{"first name", "given name", "名"}},
		{Key: "email", Names: []string{"email", "email address", "邮箱", "电子邮件", "电子邮件地址"}},
		{Key: "login", Names: []string{"username", "github_username", "login_id", "login", "用户名"}},
		{Key: "number", Names: []string{"SID", "student id", "student number", "ID number", "roster_identifier",
			"user_id", "学号"}},
		{Key: "canvas", Names: []string{"canvas_user_id"}},
		{Key: "group", Names: []string{"team", "group", "group_name", "groups", "小组", "组"}},
		{Key: "role", Names: []string{"role", "roles"}},
		{Key: "path", Names: []string{"path"}},
		{Key: "commit", Names: []string{"commit", "submission_tag"}},
		{Key: "review", Names: []string{"review_url"}},
		{Key: "folder", Names: []string{"folder"}},
		{Key: "submitted", Names: []string{"submitted", "submission time", "submission_timestamp", "datetime",
			"submitted_at", "提交时间"}, Times: true},
		{Key: "extension", Names: []string{"extended until", "延期至"}, Times: true},
		{Key: "free days", Names: []string{"free days left", "剩余免罚天数"}},
		{Key: "total free days", Names: []string{"free days in all", "免罚总天数"}},
	},
}
