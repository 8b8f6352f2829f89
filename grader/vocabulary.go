package grader

import (
	"context"
	"slices"
	"sync"

	"github.com/raftlab/raftlab/grader/internal/facts"
	"github.com/raftlab/raftlab/grader/internal/host"
	"github.com/raftlab/raftlab/grader/script"
)

// learner returns a function that learns the vocabulary of a module on its first call. It returns nil for the lab
// of a service, because the experiments need to call Start.
func learner(ctx context.Context, lab *Lab, h *host.Module) func() *facts.Vocabulary {
	if lab.Service.Model != "" {
		return nil
	}
	// A cancelled run must not spoil the vocabulary for later ones. The fuel of one run limits the work instead.
	ctx = context.WithoutCancel(ctx)
	return sync.OnceValue(func() *facts.Vocabulary {
		factory, _ := h.FactoryWithFuel(ctx, host.RunFuel)
		return facts.Learn(factory)
	})
}

// vocabulary returns what the program's messages mean. It may be nil, which is a valid vocabulary.
func (p *Program) vocabulary() *facts.Vocabulary {
	if p.learned == nil {
		return nil
	}
	return p.learned()
}

func (p *Program) withVocabulary(v *facts.Vocabulary) *Program {
	q := *p
	q.learned = func() *facts.Vocabulary { return v }
	return &q
}

// runTest runs a test with the program's vocabulary. Tests aim their faults with it, so p.lab.Run alone may give
// another run.
func (p *Program) runTest(t *script.Test, c script.RunConfig) *script.Outcome {
	c.LeaderTerm = p.leaderTerm
	if v := p.vocabulary(); v != nil {
		c.Watch = append(slices.Clip(c.Watch), v)
	}
	return p.lab.Run(t, c)
}

// leaderTerm is the LeaderTerm of script.RunConfig.
func (p *Program) leaderTerm(method string, body []byte) (uint64, bool) {
	if p.types == nil {
		return 0, false
	}
	return p.vocabulary().LeaderTerm(method, body)
}

// asRecorded returns p without its vocabulary if only that repeats r. Earlier releases read messages by their names
// alone, so their tests aimed other faults at a program with unusual names.
func (r *Reproducer) asRecorded(ctx context.Context, p *Program) *Program {
	repeats := func(p *Program) bool {
		p, t, err := r.target(p)
		if err != nil {
			return false
		}
		out, err := p.run(ctx, t, r.Seed, runOptions{})
		return err == nil && out.Run.Hash == r.Hash
	}
	if p.learned == nil || r.Grader == Version() || repeats(p) {
		return p
	}
	for _, v := range []*facts.Vocabulary{nil, facts.Trusting} {
		if byNames := p.withVocabulary(v); repeats(byNames) {
			return byNames
		}
	}
	return p
}
