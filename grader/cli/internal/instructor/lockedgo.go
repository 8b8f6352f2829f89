package instructor

import (
	"context"
	"os"
	"path/filepath"

	"github.com/pelletier/go-toml/v2"

	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/internal/course/semester"
	"github.com/raftlab/raftlab/internal/sandbox/gorelease"
)

// useLockedGo keeps a course on the older Go that its semester.lock names, if that release is installed, so that late
// submissions get the same runs as the others. Like the course's CI job, it sets GOTOOLCHAIN, which the grading
// processes inherit. A regrade of all labs is the occasion to move on, and so ignores the lock. A regrade of one lab
// must not, because it would rewrite the lock for the other labs too.
//
// In all other cases, the grading warns that the release has changed.
func useLockedGo(ctx context.Context, course string, regradesAll bool) error {
	var lock struct{ Go string }
	text, err := os.ReadFile(filepath.Join(course, semester.VersionsFile))
	if regradesAll || err != nil || toml.Unmarshal(text, &lock) != nil {
		return nil
	}

	release := gorelease.Name(lock.Go)
	if gorelease.CompareToTested(release) >= 0 || !build.CanSelect(ctx, release) {
		return nil
	}
	return os.Setenv("GOTOOLCHAIN", release)
}
