// Package ci contains only tests. They check how .ci/run selects its share, and that the five shares cover every test
// of "make test-all". They use stand-ins for make and git, or only print make's commands, so they run none of those
// tests.
package ci
