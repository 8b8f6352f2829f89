package student

// This file keeps grade watch in good order while it waits, which may be for hours.

import (
	"context"
	"os"
	"runtime"
	"runtime/debug"
	"time"

	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/i18n"
)

// idleTime is how long grade watch keeps the memory of a grading, in case the next save follows at once.
const idleTime = 5 * time.Second

// idle waits until ctx ends, and meanwhile gives the unused memory back to the system. The garbage collector alone would
// keep most of it, because a waiting process allocates almost nothing.
func idle(ctx context.Context) {
	select {
	case <-ctx.Done():
		return
	case <-time.After(idleTime):
	}

	// In the background, so that a save never waits for it.
	go func() {
		runtime.GC() // a sync.Pool keeps its contents for one more collection
		debug.FreeOSMemory()
	}()
	<-ctx.Done()
}

// A workingFolder is the path of the folder in which the command was started, or "" if that is unknown.
type workingFolder string

func currentFolder() workingFolder {
	dir, _ := os.Getwd()
	return workingFolder(dir)
}

// follow enters the folder that has this path now. If a student restores a backup, the process would otherwise stay in
// the deleted or renamed folder. follow returns an error for the report while there is no folder to work in.
func (dir workingFolder) follow() error {
	if dir == "" || os.Chdir(string(dir)) == nil {
		return nil
	}
	if _, err := os.Getwd(); err == nil {
		return nil // the folder has only been renamed
	}
	return &submission.Error{Kind: submission.Usage, Problems: []submission.Problem{{
		Reason: i18n.Sprintf("the folder %s has been deleted", "文件夹 %s 已被删除", string(dir)),
		Advice: i18n.New("The tests run again as soon as it is back.", "文件夹恢复之后，测试会立即重新运行。"),
	}}}
}
