// Package roster derives a class from the files that an instructor passed to "grade batch": the students, their teams,
// and their attempts. An attempt is the code that a student or a team submitted at one time.
//
// [Build] is a pure function from a ledger.Log, which has one entry for each command, to a [Roster]. The package knows
// nothing about test results, points or deadlines.
//
// The input is hard to combine. A download from a learning management system (LMS) contains code, but often no times.
// A grade book (Moodle calls it a worksheet) or a roster file contains times, but doesn't identify the code. Each file
// may name a student differently, and each week's download repeats older submissions. Build proceeds in this order:
//
//  1. Decide which names refer to the same student (identity.go), and who was removed (removals.go).
//  2. Collect each student's times and extensions from the tables (tables.go).
//  3. Decide which groups are teams (teams.go), and who shares a Git repository (repositories.go).
//  4. Match times to code (times.go, commits.go), and combine repeated code into attempts (attempts.go).
//  5. Record the conclusions that the files don't prove (assumptions.go).
//
// # Rules
//
// These rules always hold. Package ledger states when a table replaces its earlier version, and package lms states how
// a file from Canvas is recognized.
//
//   - Students are matched by their user number in the LMS, then by email address or login, and then by name, with the
//     family name first or last. If a name fits several students, Roster.Questions reports it and the command stops.
//   - A typed name can have any form that grade or a file name shows, such as "lichen 814" (lookup.go). A row with a
//     team's name applies to all members (teamrows.go).
//   - A file belongs to a team if it has the name of a group, and not that of a student. If several groups fit, the
//     command stops.
//   - If a table names the repository of each commit, as Classroom 50's does, a commit counts for all students whose
//     rows name it, unless a roster file puts the repository's owner into a team.
//   - An attempt is new if it has different code, a new file ID in Canvas, or a later time. Each commit that a table
//     names is an attempt with its own time, unless it changes only files such as a README.
//   - An attempt that Moodle shows as reopened has no time. An upload without Go code replaces no code; package batch
//     applies this rule.
//   - Attempts are ordered by Canvas's file IDs, then by their times, and then by the order of the commands. A time
//     from the course file overrides the file IDs.
//   - A table describes the download in the same command, even if that download was passed before or is withdrawn
//     later. The table's teams apply from that download on.
//   - A time from the course file overrides a time from a roster file, which overrides a time from the LMS. A
//     teammate's row can provide the time of the team's code. A time from a table applies to at most one version of a
//     student's code, except that a repacked copy shares the time of an upload that can't be graded (repacked.go).
//   - A removed student returns if a later file names them. Merging another results folder restores nobody.
//
// # Assumptions
//
// Every other conclusion is an assumption. A wrong assumption would change a grade silently, so package batch lists
// each one in unresolved.txt until the instructor corrects the input or confirms it. The constants of type
// [Assumption] describe the assumptions that Build records. Package batch detects the following ones in the finished
// Roster:
//
//   - A student who is missing from a newer worksheet is still in the class.
//   - Students with the same word in the column of teams are a team, even if one download has different code by them.
//   - A time is right, even if it is months from the deadline.
//   - A change of teams doesn't apply to earlier attempts.
//   - If tables disagree about who submitted a commit, it counts for everyone whom one of them names.
//   - A student who submitted in several repositories has the attempts of all of them.
//   - A student who joins a repository shares the time at which its code was first submitted.
//   - Code that follows an unusable upload with an unchanged row of times is a repacked copy (repacked.go).
//   - The instructor's teams count, even if Canvas names a file after another group or member.
//   - A time from a separate command belongs to the only attempt that it fits. This needs no confirmation if a roster
//     file directly follows a download from Canvas or a single student's file.
//   - The same code with a later time was submitted again.
//   - If a second table gives the same Canvas upload a later time, the later time counts.
//   - The instructor's times and deadlines count, even if Git's dates or the LMS's mark for late work disagree.
//   - If the order of two attempts is unknown, the student's own attempt is later than a teammate's.
//   - The latest submission from Gradescope counts, even if another export has an earlier one as active (active.go).
//   - An archive that can't be opened is an attempt.
//   - An extension moves one deadline for one team, and remains valid after the next submission.
//   - An attempt without a time is on time. This assumption can't be confirmed.
package roster
