// Package semester describes a course folder, from which "grade batch COURSE" calculates the grades of all labs.
//
//	course/
//	  semester.toml     marks the course, and has the settings that all labs share
//	  semester.lock     the versions of grade and Go
//	  roster.csv        the students
//	  lab3/
//	    grade.toml      the lab's course file
//	    grade.lock      the hash of the tests, and the settings that they run with
//	    history.json    the last grades, the confirmations, and the grades that were written for upload
//	    extensions.csv  a table for the whole lab
//	    week1/          a download and its tables
//
// The package finds these files ([Read]), merges their settings ([CourseText]), marks the results folders that a course
// may rebuild ([Marker]), and formats the tables for the whole semester ([Outcome]). Package batch does the grading.
//
// # Design
//
// Grades follow from the files alone, as the output of a build does. So they are the same on a laptop and in a new
// clone, and the results folder is only a cache. Nothing here may depend on modification times or on the machine's
// time zone.
//
// The two locks and the history are the only files that grade writes into the course, because they can't be calculated
// again. A missing lock or history changes no points. A CI job that can't commit them therefore has the right grades.
//
// A file that the instructor misplaced would cost a student points if it were skipped. So every file in a course must
// have a known purpose, or a name that marks it as ignored.
package semester

// The names of the files in a course folder, and in the folder of each lab.
const (
	SettingsFile = "semester.toml"
	VersionsFile = "semester.lock"
	CourseFile   = "grade.toml"
	LabLockFile  = "grade.lock"
	HistoryFile  = "history.json"
)

// The names of the files at the top of a course's results folder.
const (
	GradesFile    = "grades.csv"
	QuestionsFile = "unresolved.txt"
	SummaryFile   = "summary.md"
	PreviewFile   = "preview.md"
)
