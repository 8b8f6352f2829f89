// Package ci contains only tests. They check that five successive turns of .ci/run select every test of "make
// test-all". They use stand-ins for make and git, or only print make's commands, so they run none of those tests.
package ci
