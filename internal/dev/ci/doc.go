// Package ci tests that .ci/run and GitHub's workflow leave out no step of "make check". The tests use stand-ins for
// make and git, so they run none of those steps.
package ci
