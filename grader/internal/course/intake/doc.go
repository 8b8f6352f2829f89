// Package intake reads an untrusted submission into memory, as a [Files] value. The source can be a folder or an
// archive ([ReadSubmission]), part of a class's download ([DownloadReader]), or a Git commit ([ReadCommit]).
//
// All sources pass through an importer, which validates file names and limits the number and size of the files. An
// error of type *verdict.Rejection means that the submission is at fault. Other errors, such as a missing permission,
// must not cost the student points.
//
// The package doesn't know who submitted the code, or how it is graded.
package intake
