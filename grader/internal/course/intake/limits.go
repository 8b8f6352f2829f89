package intake

// This file has the limits on a submission, and the rejections for exceeding them.

import (
	"archive/zip"
	"bufio"
	"bytes"
	"io"
	"io/fs"
	"path"
	"slices"

	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/internal/archive"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim/limits"
)

// Limits on a submission. A larger one is not graded.
const (
	MaxEntries  = 10_000    // files and folders, without those that are skipped, such as .git
	maxSkipped  = 200_000   // skipped names; they cost time, and a Git commit can have any number of them
	MaxUnpacked = 256 << 20 // bytes that an archive unpacks to
	MaxArchive  = 64 << 20  // bytes of an archive
	maxKept     = 32 << 20  // bytes of Go files and go.mod kept
	maxFile     = 2 << 20   // bytes kept of one file; the build refuses more than 1 MiB
	maxName     = 512       // bytes of a path
	maxDepth    = 32        // folders in a path
	maxArchives = 3         // nesting depth of archives
)

// A budget tracks one limit, and the files that use it.
type budget struct {
	left  int64
	usage limits.Usage
}

func newBudget(limit int64) budget { return budget{limit, make(limits.Usage)} }

// spend adds an amount to the usage of the named file, and reports whether the total is still within the limit.
func (b *budget) spend(name string, amount int64) bool {
	b.usage[name] += amount
	b.left -= amount
	return b.left >= 0
}

// countEntry counts a file or folder of the submission.
func (t *importer) countEntry(name string) error {
	if t.entries.spend(name, 1) {
		return nil
	}
	return errTooBig(adviceOnlyServer, i18n.Sprintf(
		"it contains more than %d files and folders, the limit. Most are in %s",
		"文件和文件夹超过 %d 个的上限，大部分在 %s 里", MaxEntries, t.entries.usage.Most()))
}

// countSkipped counts a name that is no part of the submission. `root` is the skipped folder that contains it, or else
// the name itself.
func (t *importer) countSkipped(root string) error {
	if t.skipped.spend(root, 1) {
		return nil
	}
	return errTooBig(adviceOnlyServer, i18n.Sprintf(
		"it contains more than %d hidden or vendored files, the limit. Most are in %s",
		"隐藏文件和第三方文件超过 %d 个的上限，大部分在 %s 里", maxSkipped, t.skipped.usage.Most()))
}

func errTooBig(advice, reason i18n.Text) *verdict.Rejection {
	return &verdict.Rejection{Verdict: verdict.TooBig, Reason: reason, Advice: advice}
}

// errArchiveTooBig returns the rejection for an archive of more than MaxArchive bytes, which it reads from r.
func errArchiveTooBig(r io.Reader, size int64) *verdict.Rejection {
	reason := i18n.Sprintf(
		"the archive has %s, but the limit is %s",
		"压缩包有 %s，而上限为 %s", limits.Size(size), limits.Size(MaxArchive))

	// The list of files is incomplete if the archive is damaged, and then it may lack the large ones.
	if sizes := sizesInLargeArchive(r, size); sizes.Total() > MaxArchive/2 {
		reason = reason.Add(i18n.Sprintf(". Most of that is in %s", "，大部分在 %s 里", sizes.Most()))
	}
	return errTooBig(adviceOnlyServer, reason)
}

// sizesInLargeArchive returns the sizes of the files in an archive, as far as a bounded part of it shows them.
func sizesInLargeArchive(r io.Reader, size int64) limits.Usage {
	const (
		largestZip   = 1 << 30 // reading up to the index takes a few seconds
		largestIndex = 8 << 20
	)
	contents := bufio.NewReaderSize(r, archive.HeadSize)
	if head, _ := contents.Peek(archive.HeadSize); archive.Detect(head) != archive.Zip {
		// A tar has each file's size before its contents, so its beginning shows the files that reach the limit.
		b, _ := io.ReadAll(io.LimitReader(contents, MaxArchive))
		t := newImporter()
		t.unpack("", b) // fails where b ends
		return t.unpacked.usage
	}

	// A zip ends with its index, which can be read without the rest.
	if size > largestZip {
		return nil
	}
	io.CopyN(io.Discard, contents, size-largestIndex)
	end, _ := io.ReadAll(io.LimitReader(contents, largestIndex))
	z, err := zip.NewReader(bytes.NewReader(end), int64(len(end)))
	if err != nil {
		return nil
	}
	sizes := make(limits.Usage)
	for _, f := range z.File {
		sizes[archive.DecodeName(f.Name)] += int64(min(f.CompressedSize64, largestZip))
	}
	return sizes
}

// errInnerTooBig returns the rejection for an archive inside a submission that didn't fit next to the others in `sizes`.
// `contents` reads all of `file` from its beginning.
func errInnerTooBig(file, contents io.Reader, sizes limits.Usage) *verdict.Rejection {
	// In the download of a class, the archive is the student's upload, whose size is known.
	if f, ok := file.(fs.File); ok {
		if info, err := f.Stat(); err == nil && info.Size() > MaxArchive {
			return errArchiveTooBig(contents, info.Size())
		}
	}
	return errTooBig(adviceOnlyServer, i18n.Sprintf(
		"its archives have more than %s, the limit. Most of that is in %s",
		"其中的压缩包超过 %s 的上限，大部分在 %s 里", limits.Size(MaxArchive), sizes.Most()))
}

func errUnpacksToTooMuch(sizes limits.Usage) *verdict.Rejection {
	return errTooBig(adviceOnlyServer, i18n.Sprintf(
		"it unpacks to more than %s, the limit. Most of that is in %s",
		"解压后超过 %s 的上限，大部分在 %s 里", limits.Size(MaxUnpacked), sizes.Most()))
}

func errTooMuchCode(sizes limits.Usage) *verdict.Rejection {
	return errTooBig(i18n.New("Remove generated code.", "请去掉生成的代码。"), i18n.Sprintf(
		"its Go files have more than %s, the limit. Most of that is in %s",
		"Go 文件总共超过 %s 的上限，大部分在 %s 里", limits.Size(maxKept), sizes.Most()))
}

// CheckUnpacked returns a rejection if a submission has no Go file, but has an archive that stayed closed. Otherwise it
// returns nil.
//
// Reading such a submission succeeds, because stored classes know it by the hash of its files. These have only the
// archive's name, so the reason can't tell a deeply nested archive from an empty one.
func CheckUnpacked(f *Files) *verdict.Rejection {
	names := f.names()
	closed := slices.IndexFunc(names, func(name string) bool {
		return archive.ByName(name) != "" && f.entries[name].mode.IsRegular()
	})
	if closed < 0 || slices.ContainsFunc(names, func(name string) bool { return path.Ext(name) == ".go" }) {
		return nil
	}
	return &verdict.Rejection{Verdict: verdict.Nothing, Advice: adviceResubmit, Reason: i18n.Sprintf(
		"the archive %s is nested too deeply, or empty. The limit is %d levels of archives inside a submission, "+
			"and none inside a Git commit",
		"压缩包 %s 嵌套太深，或者是空的。一份提交里的压缩包最多嵌套 %d 层，Git 提交（commit）里的压缩包则不会解压",
		quoteName(names[closed]), maxArchives)}
}
