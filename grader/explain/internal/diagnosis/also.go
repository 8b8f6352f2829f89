package diagnosis

// This file lists further mistakes next to a cause. A real program often has several, and a run shows only that each
// can have led to the failure, not which one did.

import (
	"slices"

	"github.com/raftlab/raftlab/grader"
)

// maxAlso is the maximum length of Failure.Also.
const maxAlso = 2

// addAlso lists another mistake from the same trace next to c, unless the list is full or has that mistake already.
// The caller must make sure that `other` is wrong by itself, because correct code breaks rules too after a mistake.
// A list consists of sentences, so addAlso does nothing if either cause lacks one.
func (c *Cause) addAlso(other *Cause) {
	if len(c.also) == maxAlso || c.What.IsZero() || other.What.IsZero() {
		return
	}
	if !c.isSameAs(other) && !slices.ContainsFunc(c.also, other.isSameAs) {
		c.also = append(c.also, other)
	}
}

// isSameAs reports whether two causes have the same title or mark the same line. One repair then covers both.
func (c *Cause) isSameAs(other *Cause) bool {
	title, _ := TitleOf(c.Rule)
	otherTitle, _ := TitleOf(other.Rule)
	return title == otherTitle || (c.Place != nil && other.Place != nil && c.Place.String() == other.Place.String())
}

// storedAlso returns the value of Failure.Also for the cause c.
func (c *Cause) storedAlso() (list []grader.Cause) {
	for _, other := range c.also {
		list = append(list, *other.Stored())
	}
	return list
}
