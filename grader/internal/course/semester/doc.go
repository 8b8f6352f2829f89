// Package semester describes a course folder, from which "grade batch COURSE" calculates the grades of all labs.
//
//	course/
//	  semester.toml     marks the course, and has the settings that all labs share
//	  semester.lock     the versions of grade and Go that a CI job installs
//	  canvas-export.csv the last export from Canvas that grade was given: the students, the excuses and the edits
//	  roster.csv        the students, or their teams and other columns if there is an export
//	  history.json      the time of that export, and the students who have been in an export
//	  results/          the reports and the uploads, which Git ignores
//	  .lock/            makes a second run wait for the first; Git ignores it too
//	  lab3/
//	    grade.toml      the lab's course file
//	    .gradings/      the test results of each submission, and the tests
//	    history.json    the last grades, the confirmations, the uploaded grades, and the edits in the LMS
//	    extensions.csv  a table for the whole lab
//	    week1/          a download and its tables
//
// The package finds these files ([Read]), merges their settings ([CourseText]), marks the results folders that a course
// may rebuild ([Marker]), and formats the tables for the whole semester ([Outcome]). Package batch does the grading.
//
// # Design
//
// A course keeps facts, and calculates only the policy again. The roster says who a student was, the downloads say what
// was submitted when, and the gradings say how the tests ended. Each run applies the deadlines, the free late days and
// the exceptions to these facts. So the grades are the same on a laptop and in a new clone, and the results folder can
// be deleted. Nothing here may depend on the modification times of the course's files, or on the machine's time zone.
//
// Besides the results and .lock, grade writes only the gradings, the histories, the export, semester.lock and a missing
// .gitattributes into the course. It never edits the instructor's files.
//
// A file that the instructor misplaced would cost a student points if it were skipped. So every file in a course must
// have a known purpose, or a name that marks it as ignored.
package semester

// The names of the files in a course folder, and in the folder of each lab.
const (
	SettingsFile = "semester.toml"
	VersionsFile = "semester.lock"
	ResultsDir   = "results" // unless --out names another folder
	LockDir      = ".lock"
	LockFile     = LockDir + "/lock"
	CourseFile   = "grade.toml"
	GradingsDir  = ".gradings"
	LabLockFile  = "grade.lock" // obsolete: grade batch accepts it, and deletes it
	HistoryFile  = "history.json"
	ExportFile   = "canvas-export.csv"
)

// GitAttributes is the content of the .gitattributes that grade adds to a course without one.
const GitAttributes = `# Git must not convert line endings, so that every machine grades the same files.
* -text
# A grading is one long line of JSON, which nobody reads in a diff.
**/.gradings/** -diff
`

// The names of the files at the top of a course's results folder.
const (
	GradesFile    = "grades.csv"
	QuestionsFile = "unresolved.txt"
	SummaryFile   = "summary.md"
	PreviewFile   = "preview.md"
)
