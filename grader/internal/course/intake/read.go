package intake

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"cmp"
	"compress/bzip2"
	"compress/gzip"
	"errors"
	"io"
	"io/fs"
	"os"
	"path"
	"strings"

	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/course/lms"
	"github.com/raftlab/raftlab/internal/archive"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim/limits"
)

// ReadSubmission reads a submission from a folder, a zip, a tar or a tar.gz. It follows no links inside the
// submission, writes nothing, and enforces the size limits. A *verdict.Rejection means that the submission is at
// fault. Any other error is a problem of this machine.
func ReadSubmission(name string) (*Files, error) {
	info, err := os.Stat(name)
	if err != nil {
		return nil, err
	}
	if info.IsDir() {
		return readFolder(name)
	}

	b, err := readArchive(name)
	if err != nil {
		return nil, err
	}
	return Unpack(archive.ByName(name), b)
}

// readArchive returns the bytes of a submission that consists of one archive.
func readArchive(name string) ([]byte, error) {
	info, err := os.Stat(name)
	switch {
	case err != nil:
		return nil, err
	case !info.Mode().IsRegular():
		return nil, errUnreadable(adviceResubmit, i18n.New("it is neither a folder nor a file", "它既不是文件夹也不是文件"))
	}

	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	if info.Size() > MaxArchive {
		return nil, errArchiveTooBig(f, info.Size())
	}
	return io.ReadAll(io.LimitReader(f, MaxArchive))
}

// Unpack reads an archive of the kind "zip", "tar" or "tar.gz". Its errors are of type *verdict.Rejection.
func Unpack(kind string, b []byte) (*Files, error) {
	return collect(func(t *importer) error { return t.unpack(kind, b) })
}

// unpack adds the files in an archive. The contents decide its format. The claimed `kind` matters only if they are
// inconclusive, as in a damaged archive.
func (t *importer) unpack(kind string, b []byte) (err error) {
	// Untrusted bytes may make an archive library panic. That must not stop the grading of the other submissions.
	defer func() {
		if r := recover(); r != nil {
			err = errUnreadable(adviceResubmit, i18n.Sprintf("it can't be unpacked: %v", "无法解压：%v", r))
		}
	}()

	switch format := cmp.Or(archive.Detect(b), kind); format {
	case archive.Zip:
		return t.addZip(b)
	case archive.Tar:
		return t.addTar(bytes.NewReader(b))
	case archive.TarGz:
		z, err := gzip.NewReader(bytes.NewReader(b))
		if err != nil {
			return errUnreadable(adviceResubmit, i18n.Sprintf("it is not a tar.gz: %v", "它不是 tar.gz：%v", err))
		}
		return t.addTar(z)
	case archive.TarBz2:
		return t.addTar(bzip2.NewReader(bytes.NewReader(b)))
	case "":
		return errUnreadable(adviceResubmit, i18n.New(
			"it is neither a folder nor a zip, tar or tar.gz",
			"它既不是文件夹，也不是 zip、tar 或 tar.gz"))
	default:
		return verdict.Unsupported(i18n.Sprintf(
			"its format is %s, but grade reads zip, tar, tar.gz and tar.bz2",
			"它的格式是 %s，但 grade 只能读取 zip、tar、tar.gz 和 tar.bz2", format), adviceResubmit)
	}
}

// A folderFS is like the result of os.Root.FS, but also opens names that aren't UTF-8. A folder has such names after
// a zip from Windows was unpacked into it.
type folderFS struct{ *os.Root }

func (f folderFS) Open(name string) (fs.File, error)    { return f.Root.Open(name) }
func (f folderFS) ReadLink(name string) (string, error) { return f.Readlink(name) }

func readFolder(name string) (*Files, error) {
	root, err := os.OpenRoot(name)
	if err != nil {
		return nil, err
	}
	defer root.Close()
	return collect(func(t *importer) error { return t.addFolder(folderFS{root}, ".") })
}

// addFolder adds the files in a folder.
func (t *importer) addFolder(fsys fs.FS, dir string) error {
	return fs.WalkDir(fsys, dir, func(p string, e fs.DirEntry, err error) error {
		rel := "."
		if p != dir {
			rel = strings.TrimPrefix(p, dir+"/")
		}
		if err != nil {
			if p == dir {
				return err
			}
			return cannotRead(rel, err)
		}

		clean, wanted, err := t.checkName(rel)
		switch {
		case err != nil:
			return err
		case !wanted && e.IsDir() && p != dir:
			return fs.SkipDir
		case !wanted:
			return nil
		case e.IsDir():
			t.folders[clean] = true
			return nil
		case e.Type()&fs.ModeSymlink != 0:
			target, _ := fs.ReadLink(fsys, p)
			return t.add(clean, entry{mode: fs.ModeSymlink, data: []byte(target)})
		case !e.Type().IsRegular():
			return t.add(clean, entry{mode: fs.ModeNamedPipe}) // this mode stands for any special file
		case !t.needsContents(clean):
			return t.add(clean, entry{}) // keep only the name
		}

		f, err := fsys.Open(p)
		if err != nil {
			return cannotRead(rel, err)
		}
		defer f.Close()
		return t.addRegular(clean, f)
	})
}

// cannotRead returns the error for a file that can't be read. A missing permission is the
// machine's fault and costs no points.
func cannotRead(name string, err error) error {
	if errors.Is(err, fs.ErrPermission) {
		return err
	}
	return errUnreadable(adviceResubmit, i18n.Sprintf("%s can't be read: %v", "%s 无法读取：%v", quoteName(name), Cause(err)))
}

// A DownloadReader reads students' files from downloads, which are folders or zips with the submissions of a whole
// class. It keeps the last download open, because opening a zip reads the names of all students' files. The zero value
// is ready to use, also after Close.
type DownloadReader struct {
	name   string
	fsys   fs.FS
	closer io.Closer // nil if no download is open
}

// ReadFiles reads one student's files from the download at the path `name`.
func (r *DownloadReader) ReadFiles(name string, files []lms.File) (*Files, error) {
	if r.closer == nil || r.name != name {
		r.Close()
		fsys, closer, err := openDownload(name)
		if err != nil {
			return nil, err
		}
		*r = DownloadReader{name, fsys, closer}
	}
	return collect(func(t *importer) error { return t.addUploads(r.fsys, files) })
}

// Close closes the open download, if there is one.
func (r *DownloadReader) Close() {
	if r.closer != nil {
		r.closer.Close() // nothing was written
	}
	*r = DownloadReader{}
}

// addUploads adds one student's files and folders from the download of a whole class.
func (t *importer) addUploads(fsys fs.FS, files []lms.File) error {
	for _, f := range files {
		t.prefix = f.Name
		if f.Name == "." {
			t.prefix = ""
		}

		info, err := fs.Stat(fsys, f.Path)
		switch {
		case err != nil:
			return cannotRead(f.Path, err)
		case info.IsDir():
			err = t.addFolder(fsys, f.Path)
		default:
			t.prefix = ""
			err = t.addFile(fsys, f)
		}
		if err != nil {
			return err
		}
	}

	t.prefix = ""
	return nil
}

// addFile adds one file from the download of a whole class. The file gets the name under which the student uploaded
// it.
func (t *importer) addFile(fsys fs.FS, f lms.File) error {
	name, wanted, err := t.checkName(path.Base(f.Name))
	if err != nil || !wanted {
		return err
	}

	r, err := fsys.Open(f.Path)
	if err != nil {
		return cannotRead(f.Name, err)
	}
	defer r.Close()
	return t.addRegular(name, r)
}

// openDownload opens a folder or a zip.
func openDownload(name string) (fs.FS, io.Closer, error) {
	info, err := os.Stat(name)
	if err != nil {
		return nil, nil, err
	}
	if !info.IsDir() {
		z, err := OpenZip(name)
		return z, z, err
	}
	root, err := os.OpenRoot(name)
	if err != nil {
		return nil, nil, err
	}
	return folderFS{root}, root, nil
}

// OpenZip opens a zip file, and decodes its names. Otherwise package zip would hide the contents of a folder whose
// name ends with a backslash or isn't UTF-8.
func OpenZip(name string) (*zip.ReadCloser, error) {
	z, err := zip.OpenReader(name)
	if err != nil {
		return nil, err
	}

	for _, f := range z.File {
		f.Name = archive.DecodeName(f.Name)
	}
	return z, nil
}

// Cause removes the operation and the path that package os adds to an error.
func Cause(err error) error {
	if pe, ok := errors.AsType[*fs.PathError](err); ok {
		return pe.Err
	}
	return err
}

// encryptedFlag marks an encrypted file in a zip.
const encryptedFlag = 1

// addZip adds the files in a zip archive.
func (t *importer) addZip(b []byte) error {
	// zip.NewReader loads all entries before we can count them. So first estimate their number from the signature that
	// starts each entry of the central directory. The margin lets the exact count reject most archives, because it can
	// name the folder.
	if bytes.Count(b, []byte("PK\x01\x02")) > 2*maxSkipped {
		return errTooBig(adviceOnlyServer, i18n.Sprintf(
			"it contains more than %d files and folders, the limit with hidden and vendored ones",
			"连同隐藏文件和第三方文件在内，文件和文件夹超过 %d 个的上限", MaxEntries+maxSkipped))
	}

	z, err := zip.NewReader(bytes.NewReader(b), int64(len(b)))
	if err != nil {
		return errUnreadable(adviceResubmit, i18n.Sprintf("it is not a zip: %v", "它不是 zip：%v", err))
	}

	for _, f := range z.File {
		name, wanted, err := t.checkName(f.Name)
		if err != nil {
			return err
		}
		mode := f.Mode()
		switch {
		case !wanted:
		case mode.IsDir() || strings.HasSuffix(f.Name, "/"):
			t.folders[name] = true
		case mode&fs.ModeSymlink == 0 && !mode.IsRegular():
			err = t.add(name, entry{mode: fs.ModeNamedPipe}) // this mode stands for any special file
		case mode.IsRegular() && !t.needsContents(name):
			err = t.add(name, entry{}) // keep only the name
		case f.Flags&encryptedFlag != 0:
			return errUnreadable(adviceResubmit, i18n.New("it is protected by a password", "它有密码保护"))
		default:
			var r io.ReadCloser
			r, err = f.Open()
			if err != nil {
				return errUnreadable(adviceResubmit, i18n.Sprintf("%s can't be unpacked: %v", "%s 无法解压：%v", quoteName(name), err))
			}
			if mode.IsRegular() {
				err = t.addRegular(name, r)
			} else {
				var target []byte
				target, _ = io.ReadAll(io.LimitReader(r, maxName))
				err = t.add(name, entry{mode: fs.ModeSymlink, data: target})
			}
			r.Close()
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// A boundedReader returns errUnpacked once its remaining bytes are used up. It guards against a small archive that
// unpacks to a huge size.
type boundedReader struct {
	r         io.Reader
	remaining int64
}

var errUnpacked = errors.New("the archive unpacks to more than " + limits.Size(MaxUnpacked) + ", the limit")

func (b *boundedReader) Read(p []byte) (int, error) {
	if b.remaining <= 0 {
		return 0, errUnpacked
	}
	n, err := b.r.Read(p[:min(int64(len(p)), b.remaining)])
	b.remaining -= int64(n)
	return n, err
}

// addTar adds the files in a tar archive.
func (t *importer) addTar(r io.Reader) error {
	limit := &boundedReader{r: r, remaining: t.unpacked.left}
	defer func() { t.unpacked.left = limit.remaining }()

	in := tar.NewReader(limit)
	for {
		h, err := in.Next()
		switch {
		case err == io.EOF:
			return nil
		case errors.Is(err, errUnpacked):
			return errUnpacksToTooMuch(t.unpacked.usage)
		case err != nil:
			return errUnreadable(adviceResubmit, i18n.Sprintf(
				"it is not a tar archive, or it is incomplete: %v",
				"它不是 tar 归档，或不完整：%v", err))
		case h.Typeflag == tar.TypeXGlobalHeader: // metadata written by git archive, not a file
			continue
		case h.Typeflag == tar.TypeLink && h.Linkname == h.Name: // a repeated file, as in "tar cf x.tar src src/raft"
			continue
		}

		name, wanted, err := t.checkName(h.Name)
		if err != nil {
			return err
		}
		// A tar has no index, so even a skipped file is unpacked. The reader enforces the limit, headers included.
		t.unpacked.usage[name] += min(h.Size, MaxUnpacked)
		if !wanted {
			continue
		}

		switch h.Typeflag {
		case tar.TypeDir:
			t.folders[name] = true
		case tar.TypeReg:
			err = t.addRegular(name, in)
		case tar.TypeSymlink, tar.TypeLink:
			err = t.add(name, entry{mode: fs.ModeSymlink, data: []byte(h.Linkname[:min(len(h.Linkname), maxName)])})
		default:
			err = t.add(name, entry{mode: fs.ModeNamedPipe}) // this mode stands for any special file
		}
		if err != nil {
			if _, ok := errors.AsType[*verdict.Rejection](err); !ok {
				err = errUnreadable(adviceResubmit, i18n.Sprintf("%s can't be unpacked: %v", "%s 无法解压：%v", quoteName(name), err))
			}
			return err
		}
	}
}
