package student

// This file carries out a searchPlan. It skips the runs that are counted already, so a search goes on where the last
// one stopped, and it stores the new runs after each task.

import (
	"context"
	"slices"

	"github.com/raftlab/raftlab/grader/cli/internal/evidence"
)

// A search looks for rare bugs in one version of the code.
type search struct {
	plan searchPlan
	// try is finder.try.
	try   func(ctx context.Context, task searchTask, clean *evidence.Record) (*find, error)
	store evidence.Store

	record evidence.Record           // the finished runs, including those that the store couldn't keep
	errs   map[evidence.Method]error // the reasons why the search has given up some methods
}

// A searchProgress tells how far a lap has got, in units of work.
type searchProgress struct {
	total, left float64
	worked      float64 // what this command has done in the lap
}

// run runs the tasks of a lap until one finds something or ctx ends. It calls `show` before each task.
func (s *search) run(ctx context.Context, lap int, show func(searchProgress)) *find {
	s.record.Merge(s.store.Read())
	planned := s.plan.tasks(lap)

	var progress searchProgress
	for _, task := range planned {
		progress.total += task.work()
	}

	for _, task := range slices.Concat(s.knownFinds(), planned) {
		for _, part := range task.without(&s.record) {
			if s.errs[part.method] != nil || ctx.Err() != nil {
				break
			}
			progress.left = s.workLeft(planned)
			show(progress)

			if found := s.runTask(ctx, part); found != nil {
				return found
			}
			progress.worked += part.work()
		}
	}
	return nil
}

func (s *search) runTask(ctx context.Context, task searchTask) *find {
	var finished evidence.Record
	found, err := s.try(ctx, task, &finished)
	if found != nil {
		finished.Merge(found.record())
	} else if err != nil && ctx.Err() == nil {
		if s.errs == nil {
			s.errs = map[evidence.Method]error{}
		}
		s.errs[task.method] = err
	}

	s.store.Add(finished)
	s.record.Merge(finished)
	s.record.Merge(s.store.Read()) // another command may have added runs
	return found
}

// knownFinds returns a task for each test and hunt in which an earlier command has found something. The store has no
// reports, so the search repeats such a run to explain it.
func (s *search) knownFinds() (tasks []searchTask) {
	hunts := searchTask{method: evidence.Hunt}
	if s.plan.hunt.count > 0 {
		for _, hunt := range s.record.Series(evidence.Failed, evidence.Hunt) {
			hunts.series = append(hunts.series, searchSeries{name: hunt.Name})
		}
	}

	for _, all := range []searchTask{s.plan.courseTests, s.plan.otherTests, hunts, s.plan.races} {
		for _, series := range all.series {
			if failed := s.record.Set(evidence.Failed, evidence.Series{Method: all.method, Name: series.name}); failed != nil {
				tasks = append(tasks, searchTask{all.method, []searchSeries{series}, failed[0].First, 1})
			}
		}
	}
	return tasks
}

func (s *search) workLeft(tasks []searchTask) (sum float64) {
	for _, task := range tasks {
		if s.errs[task.method] != nil {
			continue
		}
		for _, part := range task.without(&s.record) {
			sum += part.work()
		}
	}
	return sum
}

// nextLap returns the first lap after the given one that an earlier command hasn't finished. It also gives the methods
// that have ended with an error another chance.
func (s *search) nextLap(lap int) int {
	s.errs = nil
	for lap++; s.workLeft(s.plan.tasks(lap)) == 0; {
		lap++
	}
	return lap
}
