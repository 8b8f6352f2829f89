// Package ci tests that .ci/run and GitHub's workflows leave out no step and no slice of "make check". The tests use
// stand-ins for make or its shell, so they run none of those steps.
package ci
