// Package livecluster runs a student's program as a live cluster: it plays a story of gestures or a test
// piece by piece, and reads roles, votes and logs from the program's variables. A story is a
// scenario, so grade replay runs it too. The package knows neither the page nor points.
package livecluster
