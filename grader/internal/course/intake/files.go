package intake

import (
	"archive/zip"
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
	"testing/fstest"
	"time"

	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/internal/archive"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sandbox/datafile"
	"github.com/raftlab/raftlab/internal/sim/limits"
)

// Files is an immutable submission in memory. It has the names of all files, but stores contents only for .go files,
// go.mod and the data files that the code names.
type Files struct {
	entries map[string]entry // by slash-separated path; folders have no entry
	hash    string           // set by importer.finish

	hashWithoutData string // see HashWithoutData
}

// entry is one file of a submission.
type entry struct {
	mode fs.FileMode // 0 for a regular file, ModeSymlink for a link, ModeNamedPipe for any other type
	data []byte      // contents, or the target of a link
}

func errUnreadable(advice, reason i18n.Text) *verdict.Rejection {
	return &verdict.Rejection{Verdict: verdict.Unreadable, Reason: reason, Advice: advice}
}

var (
	adviceResubmit = i18n.New(
		"Submit the folder with your Go files again, as a plain zip or tar.gz.",
		"请把装有 Go 文件的文件夹重新打包成普通的 zip 或 tar.gz，再提交一次。")
	adviceOnlyServer = i18n.New(
		"Submit only your server, without generated files.",
		"请只提交你的服务器，去掉生成的文件。")
)

// importer collects the files of one submission.
type importer struct {
	files Files
	// innerArchives holds the archives found inside the submission, by path. They are unpacked only if the submission
	// contains no Go files.
	innerArchives map[string][]byte
	depth         int    // the nesting depth of the archive being unpacked; 0 for the submission itself
	prefix        string // the folder that is prepended to the names being added, or ""

	entries, skipped budget // count names
	kept, unpacked   budget // count bytes

	innerBytes int64        // the total size of the inner archives kept so far
	innerSizes limits.Usage // the sizes of these archives, and of those that didn't fit
	oversize   error        // the rejection for the first inner archive that didn't fit into MaxArchive, or nil

	folders   map[string]bool // the visible folders, even if they are empty or have only hidden files
	dataFiles map[string]bool // the paths of the data files to keep; nil in the first pass

	// Extract keeps more than a batch does.
	keepsVendor bool
	keptNames   []string // the base names of further files whose contents are kept
}

func newImporter() *importer {
	return &importer{
		files:         Files{entries: make(map[string]entry)},
		innerArchives: make(map[string][]byte),
		entries:       newBudget(MaxEntries),
		skipped:       newBudget(maxSkipped),
		kept:          newBudget(maxKept),
		unpacked:      newBudget(MaxUnpacked),
		innerSizes:    make(limits.Usage),
		folders:       make(map[string]bool),
	}
}

// checkName validates the name of a file or folder, and returns its path within the submission. wanted is false for
// names that a build never reads, such as dot files and vendored packages.
func (t *importer) checkName(name string) (clean string, wanted bool, err error) {
	clean = strings.TrimSuffix(strings.TrimPrefix(archive.DecodeName(name), "./"), "/")
	full := clean
	if t.prefix != "" {
		full = t.prefix + "/" + clean
	}

	hasControl := strings.ContainsFunc(clean, func(r rune) bool { return r < ' ' || r == 0x7f })
	switch {
	case clean == "" || clean == ".":
		return "", false, t.countSkipped(t.prefix)
	case hasControl && !IsSource(clean): // such as "Icon\r", in which macOS stores a folder's icon
		return "", false, t.countSkipped(t.prefix)
	case len(full) > maxName || strings.Count(full, "/") >= maxDepth:
		return "", false, errUnreadable(adviceResubmit, i18n.Sprintf(
			"the name %s is longer than %d bytes or deeper than %d folders",
			"名字 %s 长于 %d 字节，或深于 %d 层文件夹", quoteName(clean), maxName, maxDepth))
	case hasControl:
		return "", false, errUnreadable(adviceResubmit, i18n.Sprintf(
			"the name %s contains control characters",
			"名字 %s 含有控制字符", quoteName(clean)))
	case hasDrive(clean):
		return "", false, errUnreadable(adviceResubmit, i18n.Sprintf("the name %s has a drive letter", "名字 %s 含有盘符", quoteName(clean)))
	case !fs.ValidPath(clean):
		return "", false, errUnreadable(adviceResubmit, i18n.Sprintf(
			"the name %s points outside of the submission",
			"名字 %s 指向提交内容之外", quoteName(name)))
	}

	visible := t.prefix
	for dir := range strings.SplitSeq(clean, "/") {
		switch {
		case dir[0] == '.', dir == "__MACOSX", dir == "node_modules", dir == "vendor" && !t.keepsVendor:
			return clean, false, t.skip(visible, dir)
		}
		visible = path.Join(visible, dir)
	}
	if strings.HasSuffix(name, `\`) { // a folder, even if the archive doesn't mark it as one
		t.folders[full] = true
		return clean, false, t.countEntry(full)
	}
	return full, true, t.countEntry(full)
}

// skip notes a name that lies in the skipped entry `base` of the visible folder dir.
func (t *importer) skip(dir, base string) error {
	if t.folders[dir] {
		return t.countSkipped(path.Join(dir, base))
	}
	// An archive needn't list its folders, so this name may be all that shows the folder.
	t.folders[dir] = true
	return t.countEntry(dir)
}

func hasDrive(name string) bool { return len(name) > 1 && name[1] == ':' }

// quoteName quotes an untrusted name for an error message, and shortens it if necessary.
func quoteName(name string) string {
	if len(name) > 100 {
		name = name[:100] + "…"
	}
	return fmt.Sprintf("%q", name)
}

// IsSource reports whether a build may read the contents of a file.
func IsSource(name string) bool { return path.Ext(name) == ".go" || path.Base(name) == "go.mod" }

// keeps reports whether the contents of the named file become part of the submission.
func (t *importer) keeps(name string) bool {
	return IsSource(name) || t.dataFiles[name] || slices.Contains(t.keptNames, path.Base(name))
}

// namesOtherFormat reports whether a file's extension claims an archive format that can't be unpacked.
func namesOtherFormat(name string) bool {
	return slices.Contains([]string{".rar", ".7z", ".xz", ".txz", ".bz2", ".zst"}, strings.ToLower(path.Ext(name)))
}

// needsContents reports whether the named file is source code, or an archive that may have to be unpacked.
func (t *importer) needsContents(name string) bool {
	mayBeArchive := archive.ByName(name) != "" || namesOtherFormat(name) || strings.EqualFold(path.Ext(name), ".gz")
	return t.keeps(name) || (mayBeArchive && t.depth < maxArchives)
}

// add adds a file. It rejects a duplicate name, because archive tools disagree on which of the two files counts.
func (t *importer) add(name string, e entry) error {
	if _, twice := t.files.entries[name]; twice {
		return errUnreadable(adviceResubmit, i18n.Sprintf("it contains two files named %s", "其中有两个名为 %s 的文件", quoteName(name)))
	}

	if !t.kept.spend(name, int64(len(e.data))) {
		return errTooMuchCode(t.kept.usage)
	}
	t.files.entries[name] = e
	return nil
}

// addRegular adds a regular file with the contents in r. Only source files, data files and nested archives are read.
// For other files, only the name is kept.
func (t *importer) addRegular(name string, r io.Reader) error {
	switch {
	case !t.needsContents(name):
		return t.add(name, entry{})
	case !t.keeps(name):
		// A file such as lab.gz or lab.rar counts only if its contents have a format that can be unpacked.
		contents := bufio.NewReaderSize(r, archive.HeadSize)
		if archive.ByName(name) == "" {
			if head, _ := contents.Peek(archive.HeadSize); !archive.CanUnpack(archive.Detect(head)) {
				return t.add(name, entry{})
			}
		}

		// The file is an archive inside the submission. If it is too large, just note its size. That becomes an error
		// only if unpackInner has to open it.
		limit := MaxArchive - t.innerBytes
		b, err := io.ReadAll(io.LimitReader(contents, limit+1))
		if err != nil {
			return errUnreadable(adviceResubmit, i18n.Sprintf("%s can't be read: %v", "%s 无法读取：%v", quoteName(name), err))
		}

		if size := int64(len(b)); size > limit {
			if hasUsualExtension(name) && t.oversize == nil {
				t.innerSizes[name] = size
				t.oversize = errInnerTooBig(r, io.MultiReader(bytes.NewReader(b), contents), t.innerSizes)
			}
		} else if len(b) > 0 {
			// Don't try to unpack an empty archive. Empty archives occur in stored submissions, because Files.Zip
			// writes only the name of an archive that wasn't opened.
			t.innerArchives[name] = b
			t.innerSizes[name] = size
			t.innerBytes += size
		}
		return t.add(name, entry{})
	}

	limit := int64(maxFile)
	if t.dataFiles[name] {
		limit = datafile.MaxSize + 1 // enough for the build to see that the file is too large
	}
	b, err := io.ReadAll(io.LimitReader(r, limit))
	if err != nil {
		return errUnreadable(adviceResubmit, i18n.Sprintf("%s can't be read: %v", "%s 无法读取：%v", quoteName(name), err))
	}
	return t.add(name, entry{data: b})
}

// unpackInner handles a submission whose code is in nested archives, such as a zip inside a zip. It unpacks one level
// at a time, and stops as soon as the submission contains a Go file.
func (t *importer) unpackInner() error {
	for t.depth = 1; t.depth <= maxArchives; t.depth++ {
		for name := range t.files.entries {
			if path.Ext(name) == ".go" {
				return nil
			}
		}
		if t.oversize != nil {
			return t.oversize
		}

		inner := t.takeInnerArchives()
		for _, name := range slices.Sorted(maps.Keys(inner)) {
			delete(t.files.entries, name)
			// A single archive is unpacked in place. Several archives each get a folder with the archive's name.
			t.prefix = name
			if len(inner) == 1 {
				t.prefix = strings.TrimPrefix(path.Dir(name), ".")
			}
			if err := t.unpack(archive.ByName(name), inner[name]); err != nil {
				return err
			}
		}
	}

	for _, name := range t.files.names() {
		if namesOtherFormat(name) {
			return verdict.Unsupported(i18n.Sprintf(
				"%s can't be opened: grade reads zip, tar, tar.gz and tar.bz2",
				"无法打开 %s：grade 只能读取 zip、tar、tar.gz 和 tar.bz2", quoteName(name)), adviceResubmit)
		}
	}
	return nil
}

// takeInnerArchives removes the archives to unpack next from t.innerArchives, and returns them. Those with a usual
// extension go first. So logs.tar.bz2 next to lab.zip stays closed, and the submission keeps the hash that it has in
// stored classes.
func (t *importer) takeInnerArchives() map[string][]byte {
	next := maps.Clone(t.innerArchives)
	maps.DeleteFunc(next, func(name string, _ []byte) bool { return !hasUsualExtension(name) })
	if len(next) == 0 {
		maps.Copy(next, t.innerArchives)
	}
	for name := range next {
		delete(t.innerArchives, name)
	}
	return next
}

func hasUsualExtension(name string) bool {
	return slices.Contains([]string{archive.Zip, archive.Tar, archive.TarGz}, archive.ByName(name))
}

// finish opens archives in the submission, checks that no name is both a file and a folder, and
// computes the hash.
func (t *importer) finish() (*Files, error) {
	if err := t.unpackInner(); err != nil {
		return nil, err
	}

	f := &t.files
	for _, name := range f.names() {
		for dir := path.Dir(name); dir != "."; dir = path.Dir(dir) {
			if _, file := f.entries[dir]; file {
				return nil, errUnreadable(adviceResubmit, i18n.Sprintf(
					"%s is both a file and a folder",
					"%s 既是文件又是文件夹", quoteName(dir)))
			}
		}
	}

	h := sha256.New()
	io.WriteString(h, "raftlab submission 1\n")
	for _, name := range f.names() {
		e := f.entries[name]
		fmt.Fprintf(h, "%q %d %d\n", name, e.mode, len(e.data))
		h.Write(e.data)
	}
	f.hash = hex.EncodeToString(h.Sum(nil))
	return f, nil
}

func (f *Files) names() []string { return slices.Sorted(maps.Keys(f.entries)) }

// Hash returns the SHA-256 of names, modes and contents, in hex.
func (f *Files) Hash() string { return f.hash }

// FS returns the submission as a file system.
func (f *Files) FS() fs.FS {
	fsys := make(fstest.MapFS, len(f.entries))
	for name, e := range f.entries {
		fsys[name] = &fstest.MapFile{Data: e.data, Mode: e.mode | 0o444}
	}
	return fsys
}

// Zip returns the submission as a zip archive. The output is deterministic.
func (f *Files) Zip() []byte {
	var buf bytes.Buffer
	z := zip.NewWriter(&buf)
	for _, name := range f.names() {
		e := f.entries[name]
		h := &zip.FileHeader{Name: name, Method: zip.Deflate, Modified: time.Unix(0, 0).UTC()}
		h.SetMode(e.mode | 0o444)
		w, err := z.CreateHeader(h)
		if err == nil {
			_, err = w.Write(e.data)
		}
		if err != nil {
			panic(err) // writing to a bytes.Buffer can't fail
		}
	}

	if err := z.Close(); err != nil {
		panic(err)
	}
	return buf.Bytes()
}

// Names returns the names of a submission's files, sorted.
func Names(f *Files) []string { return f.names() }

// Contents returns the stored contents of a source or data file, or the target of a link. It returns nil for other files.
func Contents(f *Files, name string) []byte { return f.entries[name].data }
