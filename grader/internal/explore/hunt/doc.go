// Package hunt runs random scenarios until a server violates a property, and then simplifies the
// scenario to a short script.
//
// A [Scenario] is a list of actions. Package script runs it from a scenario file. The package does
// not know whose server it tests, or how a result is displayed.
package hunt
