// Package lms reads and writes the files of learning management systems (LMS): Canvas, Moodle, Gradescope, Blackboard
// and GitHub Classroom.
//
// [Read] splits a download, the folder or archive with a whole class's work, into one [Submission] per student or
// group. [ReadTable] parses an exported [GradeBook] or a roster. After grading, [GradeBook.Upload] fills in the grades
// and a [FeedbackWriter] packs the feedback, in the formats that the LMS imports. The package knows nothing about how
// submissions are graded.
//
// The LMS is recognized from the names of files and columns. For example, a file is from Canvas if its name has the
// form lovelaceada_812_9034_lab.zip, the two numbers don't look like a date, and no other archive in the folder has
// the same two numbers.
//
// # Adding an LMS
//
// Add the system's name and the pattern of its file names to download.go, and its columns to tables.go. Read its grade
// book in gradebook.go, and fill in the grades in upload.go. If the system imports grades from a file, also add it to
// uploadSystems in grader/batch/folder.go.
package lms
