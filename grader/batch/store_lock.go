package batch

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/gofrs/flock"

	"github.com/raftlab/raftlab/grader/internal/course/intake"
	"github.com/raftlab/raftlab/internal/i18n"
)

// A folderLock makes the commands that use a folder run one at a time. It is released when its process exits.
type folderLock struct {
	dir    string
	file   string          // the file that is locked, relative to dir
	notify func(i18n.Text) // receives messages for the instructor

	// readOnly is set by a command that may not write to the folder. Such commands don't wait for each other, and
	// don't create the file.
	readOnly bool
}

// acquire waits until the lock is free, and takes it.
func (l folderLock) acquire(ctx context.Context) (unlock func(), err error) {
	name := filepath.Join(l.dir, l.file)
	lock := flock.New(name, flock.SetPermissions(0o666), flock.SetFlag(os.O_CREATE|os.O_RDWR))
	try, wait := lock.TryLock, lock.TryLockContext
	if l.readOnly {
		lock = flock.New(name, flock.SetFlag(os.O_RDONLY))
		try, wait = lock.TryRLock, lock.TryRLockContext
	}

	switch ok, err := try(); {
	case errors.Is(err, errors.ErrUnsupported), errors.Is(err, syscall.ENOLCK):
		l.notify(i18n.Sprintf("The file system of %s has no locks. Run one command at a time.",
			"%s 所在的文件系统不支持加锁。请一次只运行一条命令。", l.dir))
	case err != nil:
		return nil, err
	case !ok:
		l.notify(i18n.Sprintf("Waiting for another command that uses %s.", "正在等待另一条使用 %s 的命令结束。", l.dir))
		if _, err := wait(ctx, 20*time.Millisecond); err != nil {
			return nil, err
		}
	}
	return func() { lock.Close() }, nil
}

// errCannotLock describes a failure to lock dir. It returns an interrupted wait as it is, so that callers recognize it.
func errCannotLock(dir string, err error) error {
	if errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded) {
		return err
	}
	return i18n.Errorf("cannot lock %s: %v", "无法锁定 %s：%v", dir, intake.Cause(err))
}
