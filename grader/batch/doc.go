// Package batch grades the untrusted submissions of a whole class, over a whole semester. It implements the
// command "grade batch".
//
// [FindStudents] turns a command's arguments into a [Class]. [Run] adds the class to a results folder (a [Store])
// and grades each new submission in a child process, which calls [Serve] and returns a [Record]. [Report] applies the
// instructor's course file (a [Course]) to the records, and writes the [GradeBook], the feedback and the uploads.
//
// # Terms
//
//   - An LMS is a learning management system, such as Canvas or Moodle.
//   - A download is an archive or a folder with the submissions of a class.
//   - A table is a spreadsheet with a row for each student: a roster, or a grade book that was exported from an LMS.
//     Tables supply names, teams, submission times, extensions and remaining free late days.
//   - A submission is a set of files, identified by its hash.
//   - An attempt is a submission that a student or a team handed in at a certain time.
//   - A grading builds and tests one submission. A record is its stored result.
//   - A part is a group of a lab's tests, such as "election". Each part can have a separate deadline.
//   - An assignment is what a class is graded on: a lab, a course year, and the course file's names and points.
//   - An exception is a [students.NAME] table in the course file, such as an extension for one student.
//
// # Design
//
// A results folder contains an append-only log, the ledger. If each command merged its input into the previous output,
// grades would depend on the order of the commands. Instead, a command adds its input as one immutable ledger entry.
// Students and attempts are derived from the whole ledger, and grades from the attempts, the records and the course
// file. Commands can therefore be repeated, interrupted and started at the same time. A later entry can withdraw an
// earlier input, so undoing a mistake needs no code that reverses its effects.
//
// The file highest.json is not derived from the ledger. It remembers earlier grades, earlier uploads, and the warnings
// that the instructor confirmed. It changes no points, but it decides which warnings appear and which grades in the
// LMS an upload may replace.
//
// A course folder holds the files of a whole semester. [RunSemester] keeps no history of commands for it, but rebuilds
// each lab's ledger from these files in every run. The course also stores the records, so a new clone has the same
// grades, and grades nothing again.
//
// A record depends on the submission and on the settings that affect how the tests run (a [Spec]). Identical
// submissions are therefore graded once. Points, deadlines and feedback settings such as hide_lines are applied to
// the stored records, so changing them needs no regrade.
//
// Input files often leave something open, such as which attempt a time belongs to. [Report] lists every assumption
// that a grade rests on, because a wrong assumption would otherwise change the grade silently. The instructor can
// confirm an assumption only after a command has shown it. A suspicious setting such as max_days = 0 causes a warning
// instead of an error, because course files that are already stored must still open.
//
// # Files
//
// Reading the course file:
//
//	course.go                 defines, parses and validates the settings
//	course_deadlines.go       handles deadlines and time zones
//	course_exceptions.go      handles exceptions for single tests and students
//	course_extra_tests.go     can make the tests that MIT's lab lacks cost no points
//	course_names.go           translates names such as 4A to the lab's parts and tests
//	course_renamed.go         accepts the former names of settings
//	course_stored.go          keeps a copy of the course file in the results folder
//
// Combining the course file with a lab and a course year:
//
//	assignment.go             defines the assignment, and decides which year applies
//	assignment_legacy.go      builds the assignment of a class whose names an earlier release misread
//
// Reading a command's arguments:
//
//	input_find.go             finds the submissions and tables
//	input_roster.go           parses rosters
//	input_roster_rows.go      merges repeated roster rows and reports suspicious cells
//	input_git.go              reads the submitted commits of Git repositories
//	input_convert.go          converts between Class and the types of the ledger
//
// Running the tests:
//
//	run.go                    plans and performs the gradings
//	run_assignment.go         chooses the lab and the course year of a class
//	run_settings.go           chooses the tests and settings for new gradings
//	run_add_input.go          stores the submissions and builds the command's ledger entry
//	run_announce.go           tells the instructor how each file was interpreted
//	run_process.go            grades one submission in a child process
//	run_machine.go            keeps a fault of the machine from costing points
//	run_lab.go                opens and packs labs
//
// Storing the results:
//
//	store.go                  reads and writes the files of a results folder
//	store_ledger.go           locks the folder and derives its state from the ledger
//	store_record.go           defines the stored result of a grading
//	store_legacy.go           reads the folders of earlier releases
//
// Changing a results folder afterwards:
//
//	edit_merge.go             merges other results folders into it
//	edit_withdraw.go          withdraws input files
//	edit_remove.go            leaves students out of the grades
//	edit_erase.go             deletes a student's data for good
//	edit_redact.go            removes an erased student's names from paths
//
// Computing the grades:
//
//	grade_book.go             collects the grades of the class
//	grade_points.go           decides how many points each test is worth
//	grade_tests.go            converts one attempt's test results to the course's points
//	grade_course_years.go     leaves out the parts that a course year lacks
//	grade_legacy.go           keeps the grades of classes with earlier rules for points
//	grade_corrections.go      applies the instructor's corrections to single attempts
//	grade_extensions.go       applies extensions to deadlines
//	grade_team_deadlines.go   decides whose extensions apply when teams change between parts
//	grade_free_days.go        carries free late days from one lab to the next
//	grade_final.go            chooses the attempts that count, and applies caps and late penalties
//
// Listing the grades that may be wrong:
//
//	review.go                 collects the notes and remembers confirmations
//	review_assignment.go      lists submissions of another lab or year
//	review_assumptions.go     lists the assumptions that grades rest on
//	review_canvas.go          compares Canvas's file names with the deadlines and teams
//	review_free_days.go       lists missing and outdated tables of late days
//	review_imports.go         lists refused imports
//	review_lowered.go         lists lowered grades
//	review_settings.go        lists settings that have no effect
//	review_tables.go          lists tables that have no effect
//	review_withheld.go        lists failures that the sandbox may have caused
//
// Writing the output:
//
//	report.go                 drives the writing of all files
//	report_changes.go         explains grades and their changes
//	report_copies.go          reports matching code
//	report_copies_attempts.go chooses the attempts to compare
//	report_copies_given.go    collects the code that students were given
//	report_feedback.go        writes each student's feedback
//	report_formats.go         writes the class report, JUnit, Gradescope and other formats
//	report_interview.go       prepares questions for oral exams
//	report_lists.go           writes attempts.csv, inputs.csv and unresolved.txt
//	upload_grades.go          fills in the grade books of Canvas and Moodle
//	upload_history.go         recognizes grades that were edited in the LMS
//	upload_repeated.go        handles students who are twice in a grade book
//	upload_unmatched.go       handles students who are in no grade book
//	upload_feedback.go        packs the feedback for Canvas and Moodle
//
// Grading a course folder:
//
//	semester.go               runs all labs, and writes the files for the whole semester
//	semester_settings.go      adds the shared settings to a lab's course file
//	semester_roster.go        decides who gets a grade, and passes free late days on
//	semester_input.go         turns a lab's files into ledger entries
//	semester_gradings.go      keeps the records in the course folder
//	semester_lab.go           grades one lab, and rebuilds its results folder
//	semester_history.go       keeps grades, confirmations and uploads in the course folder
//	semester_review.go        asks the questions that arise only in a course
//	semester_uploads.go       keeps the upload files from overwriting newer grades
//	semester_stamps.go        skips the steps of Report whose files are up to date
//	semester_steps.go         lists the inputs and outputs of those steps
//
// Other files:
//
//	verify.go                 checks a stored result by grading again
//	verify_interpreter.go     repeats failing runs in the WebAssembly interpreter
//	aliases.go                exports names of the internal packages
//	version.go                identifies this build of the grader
//
// The internal packages read untrusted archives (intake), limit processes (confine), store the ledger (ledger),
// derive students and attempts (roster), count late days (policy), detect copies (similar), name the outcomes of a
// grading (verdict) and write files atomically (disk). None of them builds or runs a submission.
package batch
