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
// The file highest.json is not derived from the ledger. It remembers earlier grades, earlier uploads, the grades that were
// edited in the LMS, and the warnings that the instructor confirmed. It decides which warnings appear and which grades in
// the LMS an upload may replace. It changes no points, except that a remembered EX excuses a student.
//
// Nothing stored tells which grades Canvas has now. So Report writes an upload for Canvas only if the last Run with the
// same Store was given an export of the last hour.
//
// A course folder holds the files of a whole semester. [RunSemester] keeps no history of commands for it, but rebuilds
// each lab's ledger from these files in every run. The course also stores the records, so a new clone has the same
// grades, and grades nothing again.
//
// A record depends on the submission and on the settings that affect how the tests run (a [Spec]). Identical
// submissions are therefore graded once. Points, deadlines and feedback settings such as hide_lines are applied to
// the stored records, so changing them needs no regrade.
//
// Every command calculates all grades again, but avoids the slow work around that. A grade needs only the outline of a
// record. Memos keep the outlines, the hashes of uploads and the parsed programs, each under a hash of its inputs. And
// stamps tell which reports are up to date. All of these depend on the contents of files. A file's times only tell whether
// it must be read again. So a results folder can make a command faster, but can't change its output.
//
// Input files often leave something open, such as which attempt a time belongs to. [Report] lists every assumption
// that a grade rests on, because a wrong assumption would otherwise change the grade silently. The instructor can
// confirm an assumption only after a command has shown it. Until then, the uploads leave out the students whom it may
// affect. A suspicious setting such as max_days = 0 causes a warning instead of an error, because course files that are
// already stored must still open.
//
// # Stages
//
// A file's name begins with its stage, and each stage uses only the earlier ones. TestStagesOfGrader lists them.
//
// # Other packages
//
// The packages in grader/internal/course read the instructor's files. In grader/batch/internal, package ledger stores
// the inputs, roster derives the students, policy applies the late policy, similar compares code, and confine limits a
// grading's process. Packages queue and gradescope grade on other machines.
package batch
