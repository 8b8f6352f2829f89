package batch

// This file reads the code of each attempt, and stores it in the results folder. It doesn't unpack an upload again whose
// bytes it has seen in the last command.

import (
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/internal/course/intake"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/internal/i18n"
)

// storedCode describes a submission whose files are in the results folder.
type storedCode struct {
	Hash        string
	WithoutData string // see ledger.Attempt
	HasGoFile   bool
}

// readAttempt reads and stores the code of an attempt, and sets a.Submission to its hash. Unreadable code is recorded
// as a rejection and is not an error.
func (b *batchRun) readAttempt(ctx context.Context, a *ledger.Attempt) error {
	if err := ctx.Err(); err != nil {
		return err
	}

	uploads := &b.o.Store.cache.uploads
	key, isKeyed := b.uploadKey(a)
	if code, known := recall[storedCode](uploads, key); isKeyed && known && b.o.Store.hasSubmission(code.Hash) {
		b.setCode(a, code)
		return nil
	}

	files, err := (&Student{Path: a.Path, Files: a.Files, Commit: a.Commit, Folder: a.Folder}).read(ctx, &b.downloads)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if isKeyed && err == nil {
		uploads.put(key, compactJSON(describeCode(files)))
	}
	return b.storeAttempt(a, files, err)
}

// uploadKey returns a hash of everything that decides an attempt's code. There is none for a folder, whose hash would
// take as long as reading it.
func (b *batchRun) uploadKey(a *ledger.Attempt) (key string, ok bool) {
	if a.Commit != "" {
		return "", false
	}
	// The attempt is an archive, files inside an archive, or files in the folder of a download.
	names := []string{a.Path}
	if _, err := b.hashOfFile(a.Path); err != nil {
		names = pathsOf(a) // a.Path may be a download's folder, so hash the attempt's files in it
	}

	inputs := []any{filepath.Base(a.Path), a.Files}
	for _, name := range names {
		hash, err := b.hashOfFile(name)
		if err != nil {
			return "", false
		}
		inputs = append(inputs, hash)
	}
	return ledger.Hash(compactJSON(inputs)), true
}

// maxHashedFile keeps a huge upload from being read only for its hash. The download of a large class is smaller.
const maxHashedFile = 2 << 30

var errNotHashed = errors.New("not a regular file of a usual size")

// hashOfFile returns the SHA-256 of a regular file. It reads each file once, because a download has many attempts.
func (b *batchRun) hashOfFile(name string) ([]byte, error) {
	if hash := b.fileHashes[name]; hash != nil {
		return hash, nil
	}
	if info, err := os.Lstat(name); err != nil || !info.Mode().IsRegular() || info.Size() > maxHashedFile {
		return nil, errNotHashed
	}

	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	h := sha256.New()
	if _, err := io.Copy(h, f); err != nil {
		return nil, err
	}

	if b.fileHashes == nil {
		b.fileHashes = make(map[string][]byte)
	}
	b.fileHashes[name] = h.Sum(nil)
	return b.fileHashes[name], nil
}

// pathsOf returns the files and folders of an attempt. Those inside an archive don't exist on disk.
func pathsOf(a *ledger.Attempt) []string {
	if len(a.Files) == 0 {
		return []string{a.Path}
	}
	var all []string
	for _, f := range a.Files {
		all = append(all, filepath.Join(a.Path, filepath.FromSlash(f.Path)))
	}
	return all
}

func describeCode(files *intake.Files) storedCode {
	return storedCode{files.Hash(), intake.HashWithoutData(files), slices.ContainsFunc(intake.Names(files), isGoFile)}
}

// storeAttempt records the outcome of reading an attempt and sets a.Submission. If err is nil, it stores the files in
// the results folder. Otherwise it adds a rejection to b.submissions.
func (b *batchRun) storeAttempt(a *ledger.Attempt, files *intake.Files, err error) error {
	if err == nil {
		b.setCode(a, describeCode(files))
		if b.o.Store.hasSubmission(a.Submission) {
			return nil
		}
		return b.o.Store.putSubmission(a.Submission, files.Zip())
	}

	var rejection *verdict.Rejection
	if !errors.As(err, &rejection) {
		// The student is not at fault: the machine failed, or the roster has a wrong path. Leave this student ungraded
		// and continue with the others.
		b.notify(i18n.Sprintf("The submission of %s can't be read: %v", "无法读取 %s 的提交：%v", a.ID, err))
		a.Failed = true
		rejection = &verdict.Rejection{Verdict: verdict.Ungraded, Reason: i18n.Message(err), Advice: i18n.New(
			"Fix the roster or the folder, and run the batch again.",
			"请修正名单或文件夹，然后重新运行。")}
	}
	a.Submission = rejectionHash(a.ID, rejection.Verdict)
	b.submissions[a.Submission] = rejection
	return nil
}

// setCode records that an attempt has readable code.
func (b *batchRun) setCode(a *ledger.Attempt, code storedCode) {
	// If an earlier upload of this student could not be opened, these files may be a readable copy of it. Remember
	// the earlier hash, so that the two can be recognized as one attempt.
	if hash := rejectionHash(a.ID, verdict.Unreadable); b.old.recordKeys[hash] != nil {
		a.Unreadable = hash
	}
	a.Submission, a.WithoutData = code.Hash, code.WithoutData
	b.submissions[a.Submission] = nil
	b.old.hasCodeCache[a.Submission] = code.HasGoFile
	b.o.Store.cache.goFiles.Store(code.Hash, code.HasGoFile)
}
