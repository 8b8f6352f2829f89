package batch

// This file runs a batch: it adds the input to the results folder, determines which submissions have no stored result
// (Record) yet, and grades them in parallel. A grading builds and tests one distinct submission.

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/internal/course/intake"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/internal/i18n"
)

// Options configures Run.
type Options struct {
	Class      *Class
	Course     *Course // nil means the default settings and the lab's points
	CourseFile string  // the name of the course file, for error messages
	Lab        *grader.Lab
	Store      *Store
	// DetectLab means that Lab is only a default. A new class then gets the built-in lab that fits its course file and
	// its submissions. The Store's Manifest names that lab afterwards.
	DetectLab bool

	// Command is the command line that starts a grading process. That process must call Serve.
	Command []string
	Workers int // the number of parallel gradings; 0 means one per core
	// Shard and Shards split the submissions among several batches, for example Shard 2 of 8 Shards. Shard counts from
	// 1. If Shards is 0, this batch grades everything.
	Shard, Shards int
	GoCache       string // the build cache with the compiled standard library; "" means Go's default
	Player        bool   // whether to keep runs of each submission for the HTML replays
	// Executor, if not nil, grades on other machines.
	Executor Executor
	// Progress, if not nil, is called during the work, never concurrently.
	Progress func(Progress)
	// Regrade determines whether existing results are replaced. By default, they are kept.
	Regrade Regrade
	// Remove names students to remove from the results. OnlyThese removes all students who are not in Class.
	Remove    []string
	OnlyThese bool
	// Withdraw lists input files of earlier batches that should no longer count. Each element is a path, an ID from
	// inputs.csv, or a results folder that was merged into this one. A folder stands for all files that came from it.
	Withdraw []string
	// Tell, if not nil, is called with messages for the instructor.
	Tell func(i18n.Text)
}

// An Executor grades submissions in processes that are not children of this one.
type Executor interface {
	// Grade grades the submission of each key. The callback `job` creates the Job for a key. Each reply is passed to
	// the callback `done`, never concurrently. Grade returns when all keys are done, or after an error that is not the
	// fault of a submission.
	Grade(ctx context.Context, keys []string, job func(key string) (*Job, error), done func(key string,
		r *Reply) error) error
}

// Progress describes how far a batch has advanced.
type Progress struct {
	Stage   string          // "read", "prepare", "grade"
	Done    int             // submissions read, or distinct gradings done
	Total   int             // the value of Done at the end of this phase
	Reused  int             // gradings that were already done
	Left    time.Duration   // the estimated remaining time; 0 if unknown
	Student string          // the student whose submission is being read, or was just graded
	Verdict verdict.Verdict // the verdict of the grading that just finished
}

// Summary is the outcome of a batch.
type Summary struct {
	Students    int                     `json:"students"`
	Distinct    int                     `json:"distinct"`            // distinct submissions; identical ones are graded once
	Reused      int                     `json:"reused"`              // gradings that were already done
	Graded      int                     `json:"graded"`              // gradings done now
	Kept        int                     `json:"kept,omitempty"`      // students who are only in earlier batches
	OtherShards int                     `json:"elsewhere,omitempty"` // students without a result, left to other shards
	Verdicts    map[verdict.Verdict]int `json:"verdicts"`            // students by verdict
	Changes     []Change                `json:"changes,omitempty"`   // grades that a regrade changes
	Preview     bool                    `json:"preview,omitempty"`   // whether Changes were only previewed, not applied
}

// Run adds the class to the results folder, and grades the submissions that have no stored result (Record) yet. If it
// returns no error, every submission has a result, except those that Options.Shard leaves to other batches. A bad
// submission gets a verdict and never makes Run fail. If the input is ambiguous, the error is an *InputError.
func Run(ctx context.Context, o Options) (*Summary, error) {
	if o.Workers < 1 {
		o.Workers = runtime.GOMAXPROCS(0)
	}
	o.Course = cmp.Or(o.Course, &Course{})
	o.Class = cmp.Or(o.Class, &Class{})

	store, unlock, err := o.Store.Lock(ctx, o.Tell)
	if err != nil {
		return nil, err
	}
	defer unlock()
	o.Store.export, store.export = o.Class.export, o.Class.export
	o.Store = store
	if o.Regrade == PreviewRegrade {
		defer store.endPreview()
	}

	b := &batchRun{o: &o, submissions: make(map[string]*verdict.Rejection)}
	if err := b.openResults(); err != nil {
		return nil, err
	}
	if err := b.setUp(ctx); err != nil {
		return nil, err
	}
	todo, err := b.plan()
	if err != nil {
		return nil, err
	}
	if len(todo) > 0 && b.goErr != nil {
		return nil, b.goErr
	}
	b.announceKeptResults()

	// Save the input before the slow steps, so that the folder of a killed shard can be merged. A regrade must take
	// effect only when it is complete.
	if o.Regrade == KeepResults && len(todo) > 0 {
		if err := b.updated.save(); err != nil {
			return nil, err
		}
	}

	// A regrade can overwrite stored results, so note the old grades first.
	var before *pastBook
	if o.Regrade != KeepResults && b.old.spec != nil {
		before = b.old.gradeBook(o.Lab).asPastBook()
	}
	if err := b.gradeAll(ctx, todo); err != nil {
		return nil, err
	}
	return b.saveAndSummarize(before)
}

// batchRun is the state of one Run.
type batchRun struct {
	o           *Options
	lab         *grader.Lab // the lab for new gradings, which may be the folder's stored version
	assignment  *assignment // the assignment in that lab; set by prepare
	packedLab   []byte      // the same lab as a zip archive, for Job.Lab
	spec        Spec        // the Spec for new gradings
	wantedSpec  Spec        // the Spec that a regrade would use
	keepResults bool        // whether the folder keeps its existing results and settings
	goErr       error       // the reason why this machine has no usable Go, or nil

	old, updated *folder                       // the folder before and after this batch
	entry        ledger.Entry                  // the ledger entry that this batch adds
	submissions  map[string]*verdict.Rejection // this batch's submissions by hash; nil for a readable submission
	downloads    intake.DownloadReader         // has a download open while the input is read
	fileHashes   map[string][]byte             // see hashOfFile

	mu           sync.Mutex // guards `done`, `graded`, and the calls of Options.Progress during grading
	begin        time.Time  // when grading started, for Progress.Left
	done         int        // gradings finished so far in this call of gradeAll
	total        int        // gradings that this call of gradeAll has to do
	graded       int        // gradings finished in all calls of gradeAll
	reused       int        // gradings whose stored result is reused
	keptStudents int        // students who are only in earlier batches
}

// A grading is the task of grading one distinct submission.
type grading struct {
	key, submission string // the key under which the result is stored, and the submission's hash
	student         string // the ID of one student with this submission, for messages
}

// setUp adds the command's input, and chooses the tests and settings.
func (b *batchRun) setUp(ctx context.Context) error {
	// A class that keeps its results also keeps its lab and year, so a mistake in the settings can be reported before
	// any submission is stored. Otherwise the submissions have to be read first.
	if b.keepResults {
		if err := b.prepare(ctx, b.old.spec.Year); err != nil {
			return err
		}
	}
	announce, err := b.addInput(ctx)
	if err != nil {
		return err
	}
	if !b.keepResults {
		year, err := b.chooseAssignment()
		if err != nil {
			return err
		}
		if err := b.prepare(ctx, year); err != nil {
			return err
		}
	}

	if err := b.checkInput(); err != nil {
		return &InputError{i18n.Message(err)}
	}
	announce()
	return nil
}

// prepare builds the assignment for the given Spec.Year, zips the lab for the grading processes, and chooses the
// settings to grade with (b.spec).
func (b *batchRun) prepare(ctx context.Context, year string) error {
	o := b.o
	if err := b.buildAssignment(year); err != nil {
		return err
	}
	// Copy detection will need the code that students started from. If that code can't be read, fail now instead of
	// after hours of grading.
	if len(o.Class.Students) > 1 {
		if _, err := o.Course.givenCode(b.lab); err != nil {
			return err
		}
	}

	version, err := Prepare(ctx, o.Command, o.GoCache, false)
	if err != nil && b.keepResults {
		// A command such as one that moves a deadline compiles nothing, and so needs no Go.
		b.goErr = err
		version = b.old.spec.Go
	} else if err != nil {
		return err
	}
	b.packedLab, err = packLab(b.lab)
	if err != nil {
		return err
	}
	return b.chooseSettings(version)
}

// Prepare returns the Go release on this machine. If `grade` is true, it also precompiles the packages that all
// gradings share. `command` is the command line of a process that calls Serve.
func Prepare(ctx context.Context, command []string, goCache string, grade bool) (goRelease string, err error) {
	opt := build.Options{CacheDir: goCache, CacheServer: command}
	version, err := build.Release(ctx, opt)
	if err == nil && grade {
		err = grader.Warm(ctx, opt)
	}
	return version, err
}

// NewSpec returns the Spec for grading a lab with a course's settings and this version of the grader.
func NewSpec(c *Course, lab *grader.Lab, goRelease string) (Spec, error) {
	return c.assignmentFor(lab).wantedSpec(goRelease, nil)
}

// neededGradings lists the submissions that must have a result, including those that already have one. This batch's
// submissions come first. The order is deterministic, so that all shards agree on it.
func (b *batchRun) neededGradings() []*grading {
	students := make(map[string]string) // a student ID for each submission hash
	for _, s := range enrolledStudents(b.updated.Roster) {
		candidates := b.updated.candidates(s)
		for _, a := range s.Attempts {
			if slices.Contains(candidates, a) || b.submissions[a.Submission] != nil || !b.updated.hasCode(a.Submission) {
				students[a.Submission] = cmp.Or(students[a.Submission], s.ID)
			}
		}
		if len(s.Attempts) == 0 {
			hash := rejectionHash(s.ID, verdict.Nothing)
			students[hash] = s.ID
			b.submissions[hash] = nothingSubmitted()
		}
	}

	// A regrade covers everything that was graded before, because a superseded attempt can count again, and a removed
	// student can return.
	for _, s := range b.updated.Students {
		for _, a := range s.Attempts {
			if !b.keepResults && b.old.recordKeys[a.Submission] != nil {
				students[a.Submission] = cmp.Or(students[a.Submission], s.ID)
			}
		}
	}

	var all, earlier []*grading
	for _, hash := range slices.Sorted(maps.Keys(students)) {
		g := &grading{key: b.spec.Key(hash), submission: hash, student: students[hash]}
		if _, ok := b.submissions[hash]; ok {
			all = append(all, g)
		} else {
			earlier = append(earlier, g)
		}
	}
	return append(all, earlier...)
}

// plan returns the submissions that this batch still has to grade. It notes in b.entry the key under which each result
// is stored. For unreadable submissions, which need no grading, it writes the result immediately.
func (b *batchRun) plan() (todo []*grading, err error) {
	o := b.o
	results := &ledger.Results{
		Spec:        indentedJSON(b.spec),
		Keys:        make(map[string]string),
		Regrade:     !b.keepResults && b.old.spec != nil,
		NamesByYear: b.assignment.readsNamesByYear(),
		LabNamed:    !o.DetectLab,
		LabDetected: b.mayChooseLab(),
	}
	position := 0 // assigns the gradings to shards in round-robin order
	for _, g := range b.neededGradings() {
		spec := &b.spec
		kept := b.old.finalRecord(g.submission)
		if b.keepResults && kept != nil {
			spec = &kept.Spec
			g.key = kept.Key
		}

		// A submission can have several stored results, each with its own key, and the first key in its list counts.
		// If a regrade goes back to an older result, add that result's key again to move it to the front.
		i := slices.Index(b.old.recordKeys[g.submission], g.key)
		movesUp := i > 0 && results.Regrade
		if i < 0 || movesUp {
			results.Keys[g.submission] = g.key
		}

		if !o.Store.hasSubmission(g.submission) {
			rejection := b.submissions[g.submission]
			// The submission's code was never stored, so it can't be graded again. Copy its earlier rejection to the
			// new key.
			rejectedBefore := kept != nil && kept.Result == nil && kept.Key != g.key
			if rejection == nil && rejectedBefore {
				rejection = &verdict.Rejection{Verdict: kept.Verdict, Reason: kept.Reason, Advice: kept.Advice}
			}
			if rejection != nil {
				record := newRecord(spec, g.submission)
				if kept == nil {
					record.rejectNew(rejection)
				} else {
					record.reject(rejection) // a stored verdict stays
				}
				if err := o.Store.Put(g.key, &Reply{Record: record.JSON()}); err != nil {
					return nil, err
				}
			}
			continue
		}

		if b.canReuse(o.Store.outline(g.key)) {
			b.reused++
		} else if o.Shards == 0 || position%o.Shards == o.Shard-1 {
			todo = append(todo, g)
		}
		// Count finished gradings too, so that all shards agree on the assignment regardless of their progress.
		position++
	}

	confirmsLab := results.LabNamed && b.old.log.HasDetectedLab()
	if len(results.Keys) > 0 || b.old.spec == nil || b.old.spec.Hash != b.spec.Hash || b.correctsNames() || confirmsLab {
		b.entry.Results = results
	}
	return todo, cmp.Or(o.Store.putLab(b.lab.Hash, b.packedLab), b.updated.setLog(b.old.log.Add(b.entry, time.Now())))
}

// gradeAll performs the gradings with Options.Executor if it is set, and otherwise in child processes.
func (b *batchRun) gradeAll(ctx context.Context, todo []*grading) error {
	if b.o.Executor == nil && len(todo) > 0 {
		b.progress(Progress{Stage: "prepare"})
		if _, err := Prepare(ctx, b.o.Command, b.o.GoCache, true); err != nil {
			return err
		}
	}

	b.begin = time.Now()
	b.done, b.total = 0, len(todo)
	b.progress(Progress{Stage: "grade", Total: b.total, Reused: b.reused})
	if b.o.Executor != nil {
		keys := make([]string, len(todo))
		byKey := make(map[string]*grading)
		for i, g := range todo {
			keys[i] = g.key
			byKey[g.key] = g
		}
		err := b.o.Executor.Grade(ctx, keys,
			func(key string) (*Job, error) { return b.newJob(byKey[key]) },
			func(key string, r *Reply) error { return b.storeReply(byKey[key], r) })
		return cmp.Or(err, b.checkStored(todo))
	}

	g, running := errgroup.WithContext(ctx)
	g.SetLimit(max(b.o.Workers, 1))
	for _, task := range todo {
		g.Go(func() error {
			if running.Err() != nil {
				return running.Err()
			}
			r, err := b.grade(running, task)
			if err != nil {
				return err
			}
			return b.storeReply(task, r)
		})
	}
	err := g.Wait()
	return cmp.Or(context.Cause(ctx), err, b.checkStored(todo))
}

// checkStored returns an error unless each of the gradings has a result. Otherwise its students would get an empty cell
// in the grade book, as if another shard were to grade them.
func (b *batchRun) checkStored(graded []*grading) error {
	for _, g := range graded {
		if b.o.Store.outline(g.key) == nil {
			return i18n.Errorf("the submission of %s was graded, but %s is missing or damaged. Run the command again",
				"%s 的提交已经评分，但 %s 丢失或损坏。请再运行一次命令", g.student, b.o.Store.path("records", g.key, ".json"))
		}
	}
	return nil
}

// newJob returns the Job for a grading.
func (b *batchRun) newJob(g *grading) (*Job, error) {
	zip, err := os.ReadFile(b.o.Store.path("submissions", g.submission, ".zip"))
	if err != nil {
		return nil, err
	}
	j := &Job{Key: g.key, Submission: g.submission, Spec: b.spec, Zip: zip, Lab: b.packedLab, Player: b.o.Player}
	if b.o.GoCache != "" {
		j.CacheDir, err = filepath.Abs(b.o.GoCache)
		if err != nil {
			return nil, err
		}
	}
	return j, nil
}

func (b *batchRun) grade(ctx context.Context, g *grading) (*Reply, error) {
	j, err := b.newJob(g)
	if err != nil {
		return nil, err
	}
	return Attempt(ctx, b.o.Command, j)
}

// storeReply stores a reply and reports progress.
func (b *batchRun) storeReply(g *grading, r *Reply) error {
	rec, err := ParseRecord(r.Record)
	if err != nil {
		return err
	}

	// A regrade repeats a machine-dependent verdict under the same key, so the stored result may be in use.
	switch stored := b.o.Store.outline(g.key).certainty(); {
	case rec.certainty() < stored:
		// The repetition failed, so the stored result stays.
	case b.o.Regrade == PreviewRegrade && stored != noVerdict:
		b.o.Store.preview(rec)
	default:
		if err := b.o.Store.Put(g.key, r); err != nil {
			return fmt.Errorf("cannot write into the results folder: %w", err)
		}
	}

	b.mu.Lock()
	defer b.mu.Unlock()
	b.done++
	b.graded++
	p := Progress{Stage: "grade", Done: b.done, Total: b.total, Reused: b.reused, Student: g.student,
		Verdict: rec.Verdict}
	p.Left = time.Duration(float64(time.Since(b.begin)) / float64(b.done) * float64(b.total-b.done)).Round(time.Second)
	b.progress(p)
	return nil
}

func (b *batchRun) progress(p Progress) {
	if b.o.Progress != nil {
		b.o.Progress(p)
	}
}

func (b *batchRun) notify(t i18n.Text) {
	if b.o.Tell != nil {
		b.o.Tell(t)
	}
}

// saveAndSummarize saves the batch, unless it is a preview of a regrade, and returns its summary. `before` has the
// grades before a regrade, and is nil for other batches.
func (b *batchRun) saveAndSummarize(before *pastBook) (*Summary, error) {
	o := b.o
	f := b.updated
	var changes []Change
	if before != nil {
		changes = f.gradeBook(o.Lab).changesSince(before)
	}

	if o.Regrade == PreviewRegrade && b.old.spec != nil {
		f = b.old
		o.Store.endPreview()
	} else if err := f.save(); err != nil {
		return nil, err
	} else if err := b.acceptRequestedReductions(); err != nil {
		return nil, err
	}

	s := Count(o.Store, f.manifest())
	s.Reused = b.reused
	s.Graded = b.graded
	s.Kept = b.keptStudents
	s.Changes = changes
	s.Preview = f == b.old
	return s, nil
}

// Count summarizes a results folder.
func Count(store *Store, m *Manifest) *Summary {
	s := &Summary{Students: len(m.Entries), Verdicts: make(map[verdict.Verdict]int)}
	keys := make(map[string]bool)
	for _, e := range m.Entries {
		keys[e.Key] = true
		if r := store.outline(e.Key); r != nil {
			s.Verdicts[r.Verdict]++
		} else {
			s.OtherShards++
		}
	}
	s.Distinct = len(keys)
	return s
}
