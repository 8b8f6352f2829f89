// Package datafile decides which of a checkout's files a graded program can read, and explains what it can't.
//
// Under "go test", a program sees the whole machine. In the sandbox, it sees only its data files: the small files of
// its module whose names appear in its strings, such as config.json. Logs and private files thus stay out of the
// program's hash, of saved failures and of results folders.
//
// The steps are:
//
//  1. A [Usage] collects the names from the source code. A batch uses it too, to store these files with a submission.
//  2. [Read] takes the named files from the module, and remembers why it left out each of the others.
//  3. Package submission compiles the files into the program, and redirects each [Call] such as os.ReadFile to a
//     wrapper. So hashes, caches and saved failures cover the files, and a program without such calls is unchanged.
//  4. During a run, the wrappers and the sandbox report each [Request] that may have failed.
//  5. A [Monitor] keeps the requests that "go test" would have granted. A failure's report begins with them.
package datafile
